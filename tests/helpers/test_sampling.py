"""Sampling drops no test function from a run, and no case for good."""

from typing import NamedTuple

import pytest

from tests.helpers.sampling import TURNS, iter_sample


class Case(NamedTuple):
    function: str
    number: int
    is_sampled: bool = True

    def get_closest_marker(self, name):
        return self.is_sampled


@pytest.mark.parametrize(("count", "most"), [(1, 1), (2, 1), (3, 1), (4, 2), (9, 3)])
@pytest.mark.parametrize("first", [0, 1, 5])
def test_consecutive_turns_share_out_all_cases(count, most, first):
    cases = [Case("walk", number) for number in range(count)]
    samples = [set(iter_sample(cases, first + turn)) for turn in range(TURNS)]
    assert all(1 <= len(sample) <= most for sample in samples)
    assert set.union(*samples) == set(cases)


@pytest.mark.parametrize("turn", range(TURNS))
def test_unmarked_cases_always_run(turn):
    unmarked = [Case("walk", 0, is_sampled=False), Case("pay", 0, is_sampled=False), Case("pay", 1, is_sampled=False)]
    marked = [Case("walk", number) for number in range(1, 4)]
    assert set(unmarked) < set(iter_sample([*unmarked, *marked], turn))
