"""Members whose votes or stakes a lesson gives as a text, such as `27 25 17`. They are called n00, n01 and so on."""

from collections.abc import Collection, Mapping
from itertools import accumulate, pairwise
from typing import Final

from app.course.probe import Probe
from app.views.network.branches import number_node
from chain.errors import InvalidInput

MAX_MEMBERS: Final = 14


def read_weights(text: str) -> dict[str, int]:
    """Return the members' weights by name. Raises InvalidInput."""
    words = str(text).split()
    if not (len(words) <= MAX_MEMBERS and all(word.isdecimal() for word in words) and any(map(int, words))):
        raise InvalidInput("weights", text, f"up to {MAX_MEMBERS} whole numbers, such as 27 25 17")
    return {number_node(index): int(word) for index, word in enumerate(words)}


def divide_honest(weights: Mapping[str, int], liars: Collection[str]) -> tuple[list[str], list[str]]:
    """Return two groups of about the same weight, formed as in the fault ``collude``."""
    groups: tuple[list[str], list[str]] = ([], [])
    for name in sorted((name for name in weights if name not in liars), key=lambda name: -weights[name]):
        min(groups, key=lambda group: sum(weights[member] for member in group)).append(name)
    return groups


def share_turns(weights: Mapping[str, int], turns: int) -> dict[str, int]:
    """Return how many turns each member wins on average in a lottery by weight, rounded so that they add up."""
    total = sum(weights.values())
    ends = (round(turns * weight / total) for weight in accumulate(weights.values(), initial=0))
    return {name: end - start for name, (start, end) in zip(weights, pairwise(ends), strict=True)}


def measure_weight_of(_: Probe, weights: str, members: str) -> int:
    """Return what some members weigh together."""
    return sum(read_weights(weights)[name] for name in str(members).split())


def measure_weaker_side(_: Probe, weights: str, liars: str) -> int:
    """Return the votes in the weaker of two groups, into which some liars divide the others. The liars' votes count."""
    votes = read_weights(weights)
    lying = str(liars).split()
    return min(sum(votes[name] for name in (*lying, *group)) for group in divide_honest(votes, lying))


def measure_turns_won(_: Probe, stake: int, others: str, turns: int) -> int:
    """Return how many turns a stake wins on average against the others in the figure `tally of lottery`."""
    return share_turns(read_weights(f"{stake} {others}"), int(turns))[number_node(0)]
