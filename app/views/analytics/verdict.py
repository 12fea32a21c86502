"""One sentence on the state of a network, with the reasons for it."""

from typing import Final, NamedTuple

from app.base.formatting import format_value, insert_names, name_simulated
from app.base.models import Tone
from app.views.analytics.readings import Readings
from chain.analytics.design import BY_DESIGN, HEALTH_GRADES, QUIET
from chain.analytics.diagnosis import Diagnosis
from chain.analytics.diagnosis.model import HEALTHY
from chain.analytics.grades import Grade, read_weights
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Production
from chain.units import Hash

TONES: Final[dict[str, Tone]] = {"A": "good", "B": "good", "C": "warning", "D": "bad", "F": "bad"}


class Finding(NamedTuple):
    """A sentence, and the blocks that it speaks of."""

    sentence: str
    blocks: tuple[BlockRecord, ...] = ()


UNHARMED: Final = Finding("At the moment, this doesn't lower the letter grade for security or service.")
_HOLDER_COUNTS: Final = ("power_nakamoto", "undo_nakamoto")
"""These metrics count all running nodes, whether or not they can reach each other."""


class NetworkVerdict(NamedTuple):
    """The main finding, and further ones."""

    main: Finding
    tone: Tone
    others: tuple[Finding, ...] = ()


def get_tone(grade: Grade) -> Tone:
    """Return a grade's colour. One that is low without anything being wrong raises no alarm."""
    return "muted" if grade.note else TONES[grade.letter]


def get_mark(grade: Grade) -> str:
    """Return the letter to show. A quiet network has not failed at anything, so its use gets a dash."""
    return "–" if grade.note == QUIET else grade.letter


def describe_weakest(readings: Readings, grade: Grade) -> str:
    """Return what costs a grade the most points, as a clause; empty if nothing does."""
    if not grade.weakest:
        return ""
    metric = readings.analysis.metrics[grade.weakest]
    value = float(readings.now[grade.weakest])
    is_default = (
        readings.weights.get(grade.weakest) == read_weights().get(grade.weakest)
        or grade.weakest not in readings.weights
    )
    if metric.finding and is_default:  # another scale may call the opposite values bad
        template = {0.0: metric.finding_for_zero, 1.0: metric.finding_for_one}.get(value) or metric.finding
        if value > 1 and grade.weakest in _HOLDER_COUNTS and readings.is_split:
            template += ", and fewer may be enough while the network is split"
        return template.format(format_roughly(value))
    return f"{grade.weakest.replace('_', ' ')} is {format_value(value)} {metric.unit}".rstrip()


def format_roughly(value: float) -> str:
    """Format a number with two significant digits, or as a whole number if it has more."""
    return f"{value:.0f}" if abs(value) >= 10 else f"{value:.2g}"


def build_verdict(readings: Readings, node: int | None = None) -> NetworkVerdict:
    """Return the verdict on the present: a node's diagnosis, unless the grades, which see all nodes, know better.

    What is so by design doesn't set the tone.
    """
    if not readings.now["height"]:
        return _judge_empty_chain(readings)
    diagnosis = readings.diagnose(node)
    troubles = _list_troubles(readings)
    graded = [_explain(readings, grade) for grade in troubles]
    designed = [
        Finding(f"By design, {grade.name} is {grade.letter}: {describe_weakest(readings, grade)}.")
        for grade in readings.grades.values()
        if grade.name in HEALTH_GRADES and grade.note == BY_DESIGN
    ]
    is_answered = diagnosis.probability is not None or bool(diagnosis.reasons)
    diagnosed = _list_diagnosed(readings, diagnosis) if is_answered else []
    world = readings.analysis.simulation.world
    is_unknown = world.consensus.traits.production is Production.UNKNOWN
    unanswered = [] if is_answered or is_unknown else [Finding(diagnosis.sentence)]
    warnings = _list_warnings(readings)
    is_healthy = diagnosis.cause == HEALTHY
    tone: Tone = "bad" if any(TONES[grade.letter] == "bad" for grade in troubles) else "warning"
    if is_answered and not is_healthy and not any(_name_breakdown(readings, grade) for grade in troubles):
        findings = diagnosed + (graded or [UNHARMED])
    elif is_healthy and all(grade.letter == "B" for grade in troubles):
        findings = diagnosed + graded
        tone = "good"
    elif is_healthy:
        unaware = f"The diagnosis model can't detect this from node {name_simulated(world, diagnosis.node)} alone."
        findings = [*graded, Finding(unaware)]
    elif troubles:
        findings = [graded[0], *diagnosed, *graded[1:]]
    elif warnings:
        findings = []
    else:
        lead = "The network is working as designed." if designed else "Security and service are good."
        findings = [Finding(lead)]
        tone = "good"
    findings += warnings
    return NetworkVerdict(findings[0], tone, (*findings[1:], *designed, *unanswered))


def _judge_empty_chain(readings: Readings) -> NetworkVerdict:
    silence = readings.now["time_since_block"]
    if isinstance(silence, str) or silence < read_weights()["time_since_block"].worst:
        return NetworkVerdict(Finding("There are no blocks yet."), "muted")
    sentence = f"The chain has not started: there has been no block for {format_roughly(silence)} block intervals."
    return NetworkVerdict(Finding(sentence), "bad")


def _list_diagnosed(readings: Readings, diagnosis: Diagnosis) -> list[Finding]:
    """Return the diagnosis, whose sentence includes the first reason, and the other reasons."""
    world = readings.analysis.simulation.world
    reasons = [
        Finding(reason.sentence, tuple(world.tree[Hash(bytes.fromhex(block.hash))] for block in reason.blocks))
        for reason in diagnosis.reasons
    ]
    return [Finding(insert_names(world, diagnosis.sentence), reasons[0].blocks if reasons else ()), *reasons[1:]]


def _list_troubles(readings: Readings) -> list[Grade]:
    """Return the grades of security and service that are low, and not by design, the most urgent first.

    Those by the default weights count too, since a user's own may not cover a halt.
    """
    grades = [*readings.design.list_troubles(readings.now, read_weights()), *readings.troubles.values()]
    troubles = dict[str, Grade]()
    for grade in sorted(grades, key=lambda grade: (not _name_breakdown(readings, grade), grade.points)):
        troubles.setdefault(grade.name, grade)
    return list(troubles.values())


def _name_breakdown(readings: Readings, grade: Grade) -> str:
    return readings.analysis.metrics[grade.weakest].breakdown if grade.letter == "F" and grade.weakest else ""


def _list_warnings(readings: Readings) -> list[Finding]:
    """Return a warning if validators are off, and the quorum has none to spare."""
    now = readings.now
    if isinstance(now["quorum_margin"], str) or now["power_nakamoto"] != 1 or now["running_power"] == 100:
        return []
    reason = readings.analysis.metrics["power_nakamoto"].finding_for_one
    return [Finding(f"With {format_roughly(100 - float(now['running_power']))} % of the power offline, {reason}.")]


def _explain(readings: Readings, grade: Grade) -> Finding:
    if breakdown := _name_breakdown(readings, grade):
        lead = breakdown
    elif readings.troubles.get(grade.name) != grade:
        lead = f"With the default weights, {grade.name} is {grade.letter}"
    elif readings.grades[grade.name].weakest == grade.weakest:
        lead = f"{grade.name.capitalize()} is {readings.grades[grade.name].letter}"
    else:  # the letter is due to the design
        lead = f"{grade.name.capitalize()} has weakened"
    blocks = tuple(readings.analysis.find_blocks(grade.weakest))
    return Finding(f"{lead}: {describe_weakest(readings, grade)}.", blocks)
