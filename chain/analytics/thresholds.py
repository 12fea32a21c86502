"""How many holders it takes to halt a chain, to decide alone, or to undo a final payment.

A quorum is a share of all the power, whether it is running or not. So each validator that is off makes a halt easier,
and control no easier. Without a quorum, nothing halts, and most of the running power has control.
"""

from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import replace
from itertools import accumulate
from math import gcd
from typing import Any, Literal

from chain.analytics.view import BlockWindow, Missing
from chain.consensus.base import Finality, Rules
from chain.consensus.validators import Holdings
from chain.lab.attack_cost import compute_least_amount, compute_nakamoto_coefficient
from chain.units import COIN


def find_what_stops(rules: Rules[Any], power: Holdings) -> Literal["blocks", "finality"] | None:
    """Return what stops without a quorum; None if the protocol needs none."""
    if not _declares_quorum(rules):
        return "finality" if _is_final_for_good(rules) else None
    if rules.get_quorum(sum(power.amounts)).is_needed_for_blocks:
        return "blocks"
    return None if rules.finality is Finality.NONE else "finality"


def _declares_quorum(rules: Rules[Any]) -> bool:
    return type(rules).get_quorum is not Rules.get_quorum


def _is_final_for_good(rules: Rules[Any]) -> bool:
    return rules.finality in (Finality.INSTANT, Finality.ECONOMIC)


def find_quorum(view: BlockWindow) -> int | None:
    """Return the power that must take part, rounded up to an amount that whole holders could have."""
    rules = view.world.consensus.rules
    power = view.get_power()
    total = sum(power.amounts)
    if not total or not find_what_stops(rules, power):
        return None
    step = gcd(*power.amounts)
    least = rules.get_quorum(total).amount if _declares_quorum(rules) else _infer_quorum(power)
    steps = max(1, -(-least // step))
    may_decide = view.world.consensus.traits.may_decide
    if not may_decide(min(1, steps * step / total)):  # where polls are random, the bare quorum hardly ever decides
        steps = bisect_left(range(total // step), True, key=lambda count: may_decide(count * step / total))
    return step * steps


def _infer_quorum(power: Holdings) -> int:
    """Return the usual quorum for the share of faults that a file's finality tolerates."""
    total = sum(power.amounts)
    return max(total // 2 + 1, total - compute_least_amount(total, power) + 1)


def _count_largest(amounts: Iterable[int], wanted: int) -> int | None:
    """Return how many of the largest holders have some amount; None if all of them have less."""
    held = accumulate(sorted(amounts, reverse=True), initial=0)
    return next((count for count, amount in enumerate(held) if amount >= wanted), None)


def count_breakers(view: BlockWindow) -> int:
    """Return the fewest running holders without whom there is no quorum, or who have control if none is needed."""
    quorum = find_quorum(view)
    running = view.running_power
    if quorum is None:
        return compute_nakamoto_coefficient(running)
    return _count_largest(running.amounts, sum(running.amounts) - quorum + 1) or 0


def count_controllers(view: BlockWindow) -> int:
    """Return the fewest running holders that can decide without the others."""
    quorum = find_quorum(view)
    running = view.running_power
    count = compute_nakamoto_coefficient(running) if quorum is None else _count_largest(running.amounts, quorum)
    if not count:
        raise Missing("too few nodes are running to decide anything")
    return count


def measure_halting_stake(view: BlockWindow) -> float:
    """Return the running stake, in coins, without which there is no quorum."""
    power = view.get_power("stake")
    total = sum(power.amounts)
    off = total - sum(view.running_power.amounts)
    return max(0, compute_least_amount(total, power) - off) / COIN


def count_undoers(view: BlockWindow) -> int:
    """Return the minimum number of running holders that can undo a final payment."""
    running = view.running_power
    consensus = view.world.consensus
    rules = consensus.rules
    has_overlap = consensus.traits.has_overlapping_quorums
    if has_overlap is None:
        has_overlap = _is_final_for_good(rules) and rules.tolerates_liars
    if has_overlap and (quorum := find_quorum(view)):
        amounts = view.get_power().amounts  # stopping a validator makes nothing safer, since it may return
        return min(_count_double_voters(amounts, quorum), len(running.amounts))
    if running.resource != "hash rate" and any(running.amounts):  # a quorum refers to all members, running or not
        total = sum(view.get_power().amounts)
        running = replace(
            running, numerator=running.numerator * total, denominator=running.denominator * sum(running.amounts)
        )
    count = compute_nakamoto_coefficient(running) or sum(amount > 0 for amount in running.amounts)
    return count if rules.tolerates_liars else min(1, count)


def _count_double_voters(amounts: tuple[int, ...], quorum: int) -> int:
    """Return how many of the largest holders must vote on both sides of a split to give each side a quorum.

    They need the overlap of two quorums, and more if the others can't be divided evenly.
    """
    holders = sorted((amount for amount in amounts if amount), reverse=True)
    overlap = 2 * quorum - sum(holders)
    for count, held in enumerate(accumulate(holders), 1):
        if held >= overlap and held + _weigh_lighter_side(holders[count:]) >= quorum:
            return count
    return len(holders)


def _weigh_lighter_side(descending: list[int]) -> int:
    sides = [0, 0]
    for amount in descending:
        sides = sorted((sides[0] + amount, sides[1]))
    return sides[0]
