"""Tendermint's proposer selection: the examples of CometBFT's spec/consensus/proposer-selection.md, and its rules."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.consensus.proposer_priority import Seat, Seats, build_seats, elect, update_seats


def take(seats: Seats, count: int) -> tuple[Seats, list[str]]:
    """Return the queue after a number of elections, and the elected validators."""
    names = []
    for _ in range(count):
        seats, address = elect(seats)
        names.append(address.decode())
    return seats, names


def get_priorities(seats: Seats) -> dict[str, int]:
    return {seat.address.decode(): seat.priority for seat in seats}


def test_a_stable_set_matches_the_specification() -> None:
    seats, names = take(build_seats({b"p1": 1, b"p2": 3}), 8)
    assert names == ["p2", "p1", "p2", "p2"] * 2
    assert get_priorities(seats) == {"p1": 0, "p2": 0}


def test_the_lower_address_wins_a_priority_tie() -> None:
    assert take(build_seats({b"y": 7, b"z": 7, b"x": 7}), 4)[1] == ["x", "y", "z", "x"]


def test_an_election_centres_priorities_on_their_mean_rounded_down() -> None:
    after, _ = elect((Seat(b"x", 5, -20), Seat(b"y", 5, -11)))  # the mean is −15.5
    assert get_priorities(after) == {"x": -20 + 16 + 5, "y": -11 + 16 + 5 - 10}


@pytest.mark.parametrize(("highest", "scaled"), [(9, (-11, 9)), (10, (-5, 5))])
def test_priorities_are_scaled_towards_zero_beyond_twice_the_total_power(highest: int, scaled: tuple[int, int]) -> None:
    after = update_seats((Seat(b"x", 5, -11), Seat(b"y", 5, highest)), {})
    mean = sum(scaled) // 2
    assert [seat.priority + mean for seat in after] == list(scaled)


@pytest.mark.parametrize("times", range(1, 15))
def test_batched_elections_equal_single_elections(times: int) -> None:
    seats = build_seats({b"x": 2, b"y": 7, b"z": 4})
    singly, names = take(seats, times)
    assert elect(seats, times) == (singly, names[-1].encode())


def test_a_power_change_keeps_the_queue_position() -> None:
    """The specification's "Voting Power Change": p1 goes from 1 to 4 while p1 is at 1 and p2 at −1."""
    seats, _ = take(build_seats({b"p1": 1, b"p2": 3}), 1)
    assert get_priorities(seats) == {"p1": 1, "p2": -1}
    seats = update_seats(seats, {b"p1": 4})
    assert get_priorities(seats) == {"p1": 1, "p2": -1}
    seats, names = take(seats, 1)
    assert (names, get_priorities(seats)) == (["p1"], {"p1": -2, "p2": 2})


def test_removing_a_validator_recenters_priorities() -> None:
    """The specification's "Validator Removal": p1, p2, p3 have priorities 1, 2, −3 when p2 leaves; the mean is −1."""
    seats, names = take(build_seats({b"p1": 1, b"p2": 2, b"p3": 3}), 1)
    assert (names, get_priorities(seats)) == (["p3"], {"p1": 1, "p2": 2, "p3": -3})
    seats = update_seats(seats, {b"p2": 0})
    assert get_priorities(seats) == {"p1": 2, "p3": -2}
    seats, names = take(seats, 1)
    assert (names, get_priorities(seats)) == (["p1"], {"p1": -1, "p3": 1})


def test_a_new_validator_starts_with_low_priority() -> None:
    """The specification's "New Validator": p3 with 8 joins 1 and 3, at −1.125 · 12 = −13, behind both."""
    seats, _ = take(build_seats({b"p1": 1, b"p2": 3}), 2)
    assert get_priorities(seats) == {"p1": -2, "p2": 2}
    seats = update_seats(seats, {b"p3": 8})
    assert get_priorities(seats) == {"p1": -2 + 5, "p2": 2 + 5, "p3": -13 + 5}  # the mean −13/3 is rounded down
    seats, names = take(seats, 12)
    assert names[0] == "p2"
    assert names.index("p3") > 0
    assert Counter(take(seats, 1200)[1]) == {"p1": 100, "p2": 300, "p3": 800}


def test_rejoining_gives_no_advantage() -> None:
    seats, names = take(build_seats({b"big": 10, b"mid": 9, b"sly": 1}), 1)
    stayed = take(seats, 40)[1]
    for _ in range(10):
        seats = update_seats(update_seats(seats, {b"sly": 0}), {b"sly": 1})
        seats, more = take(seats, 4)
        names += more
    assert names.count("sly") <= stayed.count("sly")


def test_the_distance_of_priorities_is_bounded() -> None:
    """The specification's "Proposer Priority Range": without scaling p3 would wait 4500 elections for p2."""
    seats, _ = take(build_seats({b"p1": 80_000}), 1)
    seats, _ = take(update_seats(seats, {b"p2": 10}), 1)
    seats, _ = take(update_seats(seats, {b"p3": 10}), 1)
    seats, names = take(update_seats(seats, {b"p1": 0}), 10)
    assert set(names) == {"p2", "p3"}
    priorities = get_priorities(seats).values()
    assert max(priorities) - min(priorities) <= 2 * 20


POWERS = st.dictionaries(st.binary(min_size=1, max_size=3), st.integers(1, 50), min_size=1, max_size=8)


@given(POWERS)
def test_a_full_cycle_gives_each_validator_as_many_turns_as_its_power(powers: dict[bytes, int]) -> None:
    seats = build_seats(powers)
    elected = Counter[bytes]()
    for _ in range(sum(powers.values())):
        seats, address = elect(seats)
        elected[address] += 1
    assert elected == powers
    assert {seat.priority for seat in seats} == {0}


@given(POWERS, st.lists(st.tuples(POWERS, st.integers(1, 30)), max_size=5))
def test_priorities_stay_centered_and_bounded_under_random_changes(
    powers: dict[bytes, int], story: list[tuple[dict[bytes, int], int]]
) -> None:
    seats = build_seats(powers)
    for changes, times in story:
        seats = update_seats(seats, changes)
        total = sum(seat.power for seat in seats)
        priorities = [seat.priority for seat in seats]
        assert abs(sum(priorities)) < len(seats)
        assert max(priorities) - min(priorities) <= 2 * total
        assert [seat.address for seat in seats] == sorted(powers | changes)
        powers = powers | changes
        seats, _ = elect(seats, times)
