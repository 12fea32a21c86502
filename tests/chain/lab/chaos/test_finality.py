"""When conflicting final blocks are the protocol's own limit, and not a bug."""

import pytest

from chain.consensus.validators import Holdings
from chain.lab.chaos.finality import have_separate_quorums


def hold(*stakes: int) -> Holdings:
    return Holdings("stake", stakes, 1, 3, is_reached_by_equal=True, nodes=tuple(range(len(stakes))))


@pytest.mark.parametrize(
    ("one", "other", "traitors", "is_excused"),
    [
        (hold(32, 32, 32, 32), hold(32, 32, 32, 32), {0}, False),
        (hold(96, 32, 32, 32), hold(0, 32, 32, 32), set(), True),  # a deposit on one side, an exit on the other
        (hold(95, 32, 32, 32), hold(0, 32, 32, 32), set(), False),
        (hold(95, 32, 32, 32), hold(0, 32, 32, 32), {1}, True),
        (hold(32, 32, 16, 16), hold(16, 16, 32, 32), set(), True),  # the inactivity leak
        (hold(32, 32, 17, 16), hold(16, 16, 32, 32), set(), False),
        (hold(32, 32), hold(0, 0), set(), False),
    ],
)
def test_stake_excuses_a_conflict_only_if_two_quorums_share_no_honest_node(one, other, traitors, is_excused) -> None:
    assert have_separate_quorums(one, other, traitors) is is_excused
