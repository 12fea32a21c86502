"""The risk of losing a payment over time.

Under proof of work, this is the probability that an attacker who has mined in secret since the payment overtakes its
confirmations (Rosenfeld, arXiv:1402.2009). Other protocols have no such probability, so the curve shows the steps to
finality.
"""

from bisect import bisect_left
from functools import lru_cache
from math import log10
from typing import Final, NamedTuple

from app.base.commands import name_key
from app.base.formatting import format_clock, format_span
from app.base.models import Explanation
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.blocks.index import get_including_block
from app.run.cache import per_world
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import get_presentation
from chain.adversary.double_spending import DoubleSpending
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.theory.double_spend import compute_double_spend, compute_nakamoto
from chain.theory.statistics import compute_share_interval
from chain.units import Hash, TimeUs

MAX_BLOCKS: Final = 1000
"""Maximum number of blocks examined. EOS needs about 330 until finality. With an attacker who has 45 % of the hash
rate, proof of work needs 340 to reach 0.1 %."""
DECADES: Final = 4
"""The scale ends at 0.01 %."""
TITLE: Final = "When was it safe?"
ASSUMPTIONS: Final = (
    "The theory assumes that the attacker has been mining in secret since the payment, "
    "keeps this share of the hash rate, and never gives "
    "up. It ignores stale blocks and broken connections, which help attackers. Press ← or → to change the share, and "
    f"{name_key('run.ahead')} to see how often the payment is lost in simulated futures. "
    "The futures include an attacker "
    "only if this run has one."
)
USUAL_PERCENT: Final = 10
"""The attacker's share of the hash rate in Nakamoto's first table."""


class SafetyMilestone(NamedTuple):
    """The time at which a payment reached a number of confirmations or a stage on the way to finality."""

    time_us: int
    reached: int | str


class SafetyCurve(NamedTuple):
    """A curve over time with depths from 0 (not safe) to 1 (safe)."""

    lines: tuple[str, str]
    """Summary of the current state."""
    ticks: tuple[tuple[float, str], ...]
    """Labelled depths."""
    steps: tuple[tuple[int, float], ...]
    """Start time of each depth. The last entry is the end of the curve."""
    why: Explanation
    percent: int = 0
    """Assumed attacker's share of the hash rate; 0 if not applicable."""
    samples: tuple[tuple[int, tuple[float, ...]], ...] = ()
    """Times and depths from simulated futures, with the bounds of the 95 % confidence interval."""
    passed: tuple[tuple[int, float, int], ...] = ()
    """When the curve permanently passed each labelled depth, and with how many confirmations, if that matters."""


_scanned = per_world(dict[Hash, tuple[int, list[SafetyMilestone]]])
get_samples = per_world(dict[Hash, dict[int, tuple[int, int]]])
"""Number of futures that reverse a payment and number of all futures, by payment and start time."""
_get_chance = lru_cache(4096)(compute_double_spend)


def is_mined(world: World) -> bool:
    """Return whether the run uses proof of work, for which the risk can be computed."""
    return get_presentation(world).get_work(world.tree.records[0].state) > 0


def list_steps(world: World, record: TransactionRecord, at_us: TimeUs) -> list[SafetyMilestone]:
    """Return a payment's progress over time. Reorganizations may reverse steps."""
    has_votes = not is_mined(world)
    final = get_promise(world).final
    scanned_count, steps = _scanned(world).get(
        record.id, (0, [SafetyMilestone(record.submitted_us, "sent" if has_votes else 0)])
    )
    if record.blocks:
        published = world.tree.count_published(at_us)
        first = record.blocks[0]
        blocks = world.tree.records[max(scanned_count, first) : min(published, first + MAX_BLOCKS)]
        for time_us in (*(block.published_us for block in blocks), at_us if has_votes else 0):
            since_us, before = steps[-1]
            if time_us <= since_us or (before == final and time_us < at_us):
                continue
            if (reached := _get_reached(world, record, time_us)) != before:
                wait_us = time_us - since_us
                if has_votes:  # votes arrive between blocks
                    span = range(since_us, time_us)
                    wait_us = bisect_left(
                        span, True, key=lambda offset_us: _get_reached(world, record, offset_us) != before
                    )
                steps.append(SafetyMilestone(since_us + wait_us, reached))
        _scanned(world)[record.id] = max(scanned_count, published), steps
    return [step for step in steps if step.time_us <= at_us]


def _get_reached(world: World, record: TransactionRecord, time_us: int) -> int | str:
    at_us = TimeUs(time_us)
    head = get_canonical(world, at_us)
    block = get_including_block(world, record, at_us, head)
    if is_mined(world):
        return head.height - block.height + 1 if block is not None else 0
    if block is None:
        return "sent"
    if block.height <= get_finalized(world, at_us).height:
        return get_promise(world).final
    return get_presentation(world).describe_progress(block, head) or "in a block"


def build_safety_curve(world: World, record: TransactionRecord, at_us: TimeUs, percent: int = 0) -> SafetyCurve:
    """Return the curve up to a point in time, or until soon after the payment became safe.

    ``percent`` defaults to the share of the run's attacker, or 10 %.
    """
    progress = list_steps(world, record, at_us)
    if is_mined(world):
        curve = _build_chances(
            world, record, steps=progress, at_us=at_us, percent=percent or _get_attacker_percent(world)
        )
    else:
        curve = _build_stages(world, record, progress)
    steps = curve.steps
    passed = []
    for limit, _ in curve.ticks[1:]:
        first_safe = max(index for index, (_, depth) in enumerate(steps) if depth < limit) + 1
        if first_safe < len(steps):
            passed.append((steps[first_safe][0], limit, int(progress[first_safe].reached) if is_mined(world) else 0))
    if passed and passed[-1][1] == 1:
        safe_us = passed[-1][0]
        at_us = TimeUs(min(at_us, safe_us + (safe_us - steps[0][0]) // 8))
        steps = tuple(step for step in steps if step[0] <= safe_us)
    return curve._replace(steps=(*steps, (at_us, steps[-1][1])), passed=tuple(passed))


def _build_stages(world: World, record: TransactionRecord, steps: list[SafetyMilestone]) -> SafetyCurve:
    promise = get_promise(world)
    (since_us, stage) = steps[-1]
    stages = [*dict.fromkeys(("sent", "in a block", *(str(step.reached) for step in steps), promise.final))]
    depths = {stage: index / (len(stages) - 1) for index, stage in enumerate(stages)}
    numbers = tuple((str(step.reached), format_clock(step.time_us)) for step in steps)
    text = promise.keeps if stage == promise.final else promise.waits
    reached = "Final" if stage == promise.final else str(stage).capitalize()
    summary = f"{reached} {format_span(since_us - record.submitted_us)} after it was sent."
    return SafetyCurve(
        ("Not on the main chain yet." if stage == "sent" else summary, ""),
        tuple((depth, stage) for stage, depth in depths.items()),
        tuple((step.time_us, depths[str(step.reached)]) for step in steps),
        Explanation(TITLE, "consensus/finality", numbers, text),
    )


def _build_chances(
    world: World, record: TransactionRecord, steps: list[SafetyMilestone], at_us: TimeUs, percent: int
) -> SafetyCurve:
    chances = _list_chances(percent / 100, [int(step.reached) for step in steps])
    confirmations = int(steps[-1].reached)
    chance = f"{100 * chances[-1]:.3g} %" if chances[-1] > 10**-DECADES else "less than 0.01 %"
    numbers = (
        ("confirmations", str(confirmations)),
        ("attacker's share of the computing power", f"{percent} %"),
        ("chance of losing it (Rosenfeld)", chance),
        ("Nakamoto's approximation", f"{100 * compute_nakamoto(percent / 100, confirmations):.3g} %"),
    )
    futures = get_samples(world).get(record.id, {})
    samples = (
        (time_us, tuple(map(_get_depth, (lost / count, *compute_share_interval(lost, count)))))
        for time_us, (lost, count) in futures.items()
        if time_us <= at_us
    )
    text = f"can reverse it with a probability of {chance}."
    if futures:
        lost, count = map(sum, zip(*futures.values(), strict=True))
        is_attacked = any(isinstance(agent, DoubleSpending) for agent in world.consensus.agents.values())
        text += f" ● {'With the attacker in this run' if is_attacked else 'With no attacker'},"
        text += f" it was lost in {lost} of {count} futures."
    return SafetyCurve(
        lines=(f"An attacker with ◂ {percent} % ▸ of the total computing power", text),
        ticks=tuple((decade / DECADES, f"{100 / 10**decade:g} %") for decade in range(DECADES + 1)),
        steps=tuple((step.time_us, _get_depth(chance)) for step, chance in zip(steps, chances, strict=True)),
        why=Explanation(TITLE, "", numbers, ASSUMPTIONS),
        percent=percent,
        samples=tuple(samples),
    )


def _list_chances(share: float, confirmations: list[int]) -> list[float]:
    """Return the chance at each number of confirmations. Those below the chart's range aren't told apart."""
    most = max(confirmations)
    enough = next((count for count in range(most) if _get_chance(share, count) < 10**-DECADES), most)
    return [_get_chance(share, min(count, enough)) for count in confirmations]


def _get_depth(chance: float) -> float:
    return min(1.0, -log10(max(chance, 10**-DECADES)) / DECADES)


def _get_attacker_percent(world: World) -> int:
    """Return the share of the miner who takes a payment back in this run, or the usual assumption."""
    agents = world.consensus.agents
    for node, agent in agents.items():
        if isinstance(agent, DoubleSpending):
            held = world.consensus.rules.get_holdings(world.get_canonical().state, agents)
            amount = dict(zip(held.nodes, held.amounts, strict=True)).get(node, 0)
            return max(1, round(100 * amount / max(1, sum(held.amounts))))
    return USUAL_PERCENT
