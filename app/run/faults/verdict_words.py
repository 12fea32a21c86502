"""The words for whether a run stayed safe and kept going. The figures are those of ``compute_verdict``."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

from app.base.formatting import format_clock_seconds, format_span, plural
from chain.simulation.waiting import MANY_BLOCKS
from chain.units import SECOND

Verdict = Mapping[str, Any]
Notes = Mapping[str, Any]
Period = Mapping[str, Any]
"""A halt, or a long pause of finality. Unless it was read from JSON, it is the engine's ``Period``."""
NOTE_MARK: Final = "*"


class _HaltWords(NamedTuple):
    ongoing: str
    over: str
    lack: str


_HALT_WORDS: Final = {
    "blocks": _HaltWords("The chain has halted", "The chain halted", "no block was added"),
    "finality": _HaltWords("Finality is stuck", "Finality was stuck", "no block became final"),
}
_SPLIT_WORDS: Final = _HaltWords("The best chain has halted", "The best chain halted", "it gained no block")
"""For halts in which a losing branch grew."""


def describe_failures(verdict: Verdict) -> list[str]:
    """Return a sentence for each kind of failure, the most serious first; none for a healthy run."""
    sentences = [_describe_safety(verdict), *(_describe_halts(verdict, kind) for kind in _HALT_WORDS)]
    return [sentence for sentence in sentences if sentence]


def describe_notes(verdict: Verdict) -> list[str]:
    """Return a sentence for each fact that qualifies a verdict without being a failure."""
    notes = verdict["notes"]
    return [*_iter_safety_notes(notes), *_iter_liveness_notes(verdict), *_iter_skipped(notes)]


def name_safety(verdict: Verdict, mark: str = NOTE_MARK) -> str:
    """Return a few words on safety, for a table. ``mark`` refers the reader to a note."""
    if verdict["conflicting_final_blocks"]:
        return "finality broken"
    if verdict["lost_confirmed_blocks"]:
        return "deep split" if verdict["conflicting_nodes"] else "deep reorg"
    notes = verdict["notes"]
    if not notes["has_finality"]:
        name = "not promised"
    elif depth := notes["confirmation_depth"]:
        name = f"held at depth {depth}"
    else:
        name = "held"
    return name + mark if notes["skipped_events"] or any(_iter_safety_notes(notes)) else name


def name_liveness(verdict: Verdict, mark: str = NOTE_MARK) -> str:
    """Return a few words on liveness, for a table. ``mark`` refers the reader to a note."""
    if verdict["halted_seconds"]:
        return "halted"
    if verdict["finality_stuck_seconds"]:
        return "finality stuck"
    notes = verdict["notes"]
    if notes["has_finality"]:
        name = "held" if verdict["final_blocks"] else "no final block"  # the run may be too short to tell
    else:
        name = "chain grew" if notes["has_blocks"] else "no block"
    return name + mark if notes["skipped_events"] or any(_iter_liveness_notes(verdict)) else name


def name_failure(verdict: Verdict) -> str:
    """Return a few words for the most serious failure; none for a healthy run."""
    if _describe_safety(verdict):
        return name_safety(verdict)
    return name_liveness(verdict) if verdict["halts"] else ""


def format_seconds(seconds: float) -> str:
    """Return a duration of a verdict, such as ``9 min 09 s``."""
    return format_span(round(seconds * SECOND))


def find_longest(periods: Sequence[Period]) -> Period:
    """Return the longest of some halts or pauses."""
    return max(periods, key=lambda period: period["seconds"])


def describe_usual(pause: Period) -> str:
    """Return what a long pause of finality compares with."""
    usual = format_seconds(getattr(pause, "expected_seconds", 0.0) or pause["usual_seconds"])
    if pause["is_first"]:
        return f"The first block usually becomes final within {usual}."
    return f"Finality usually advances every {usual}."


def _describe_safety(verdict: Verdict) -> str:
    is_ongoing = verdict["conflicting_nodes"] > 0
    if count := verdict["conflicting_final_blocks"]:
        lead = "Final blocks conflict" if is_ongoing else "Final blocks conflicted"
        return f"{lead}: {plural(count, 'block')} became final on a competing branch."
    if count := verdict["lost_confirmed_blocks"]:
        lead = "The chain is split" if is_ongoing else "A reorganisation went"
        blocks = plural(count, "fully confirmed block")
        return f"{lead} beyond the confirmation depth, leaving {blocks} off the best chain."
    return ""


def _describe_halts(verdict: Verdict, kind: str) -> str:
    halts = [halt for halt in verdict["halts"] if halt["of"] == kind]
    if not halts:
        return ""
    latest = halts[-1]
    longest = find_longest(halts)
    is_split = getattr(latest if latest["is_ongoing"] else longest, "has_losing_blocks", False)
    words = _SPLIT_WORDS if is_split else _HALT_WORDS[kind]
    lead = words.ongoing if latest["is_ongoing"] else words.over
    if latest["is_ongoing"] and latest is not longest:
        sentences = [
            f"{lead}: {words.lack} for {_describe_longest([latest])}.",
            f"Earlier, that lasted {_describe_longest(halts)}.",
        ]
    else:
        sentences = [f"{lead}: {words.lack} for {_describe_longest(halts)}."]
    if is_split:
        sentences.insert(1, "Blocks were still made on another branch.")
    pauses = verdict.get("notes", {}).get("finality_pauses", ())
    if pause := next((pause for pause in pauses if _is_same(pause, longest)), None):
        sentences.append(describe_usual(pause))
    elif kind == "finality" and not longest["from_seconds"]:
        sentences.append("That includes the normal wait for the first final block.")
    return " ".join(sentences)


def _describe_longest(periods: Sequence[Period]) -> str:
    longest = find_longest(periods)
    start = _format_moment(longest["from_seconds"])
    end = " to the end" if longest["is_ongoing"] else ""
    others = f" (the longest of {len(periods)} such periods)" if len(periods) > 1 else ""
    return f"{format_seconds(longest['seconds'])}, from {start}{end}{others}"


def _is_same(period: Period, other: Period) -> bool:
    return (period["from_seconds"], period["seconds"]) == (other["from_seconds"], other["seconds"])


def _iter_safety_notes(notes: Notes) -> Iterator[str]:
    if thefts := notes["double_spends"]:
        waited = plural(max(theft["confirmations"] for theft in thefts), "confirmation")
        if len(thefts) == 1:
            yield f"A double spend succeeded: a merchant lost a payment after waiting for {waited}."
        else:
            yield f"{len(thefts)} double spends succeeded: merchants lost payments despite waiting up to {waited}."
    if count := notes["displaced_payments"]:
        payments = plural(count, "confirmed payment")
        yield f"A fork permanently undid {payments} whose nonce was used for something else on the winning branch."
    if count := notes["rewritten_blocks"]:
        yield f"History was rewritten: a branch signed with old keys replaced {plural(count, 'block')}."


def _iter_liveness_notes(verdict: Verdict) -> Iterator[str]:
    notes = verdict["notes"]
    if count := notes["waiting_payments"]:
        payments = f"{plural(count, 'valid payment')} {'was' if count == 1 else 'were'}"
        longest = format_seconds(notes["longest_wait_seconds"])
        yield f"{payments} still waiting after {MANY_BLOCKS} or more blocks. The longest wait was {longest}."
    if seconds := notes["late_finality_seconds"]:
        scope = "apart from long pauses, " if notes["finality_pauses"] else ""
        yield f"Finality was late: {scope}it trailed the chain by up to {format_seconds(seconds)}."
    if pauses := [pause for pause in notes["finality_pauses"] if not _is_halt(verdict, pause)]:
        yield f"Finality paused for {_describe_longest(pauses)}. {describe_usual(find_longest(pauses))}"


def _is_halt(verdict: Verdict, pause: Period) -> bool:
    """Return whether a pause is already told as a failure."""
    return any(_is_same(pause, halt) for halt in verdict["halts"])


def _iter_skipped(notes: Notes) -> Iterator[str]:
    if events := notes["skipped_events"]:
        first = _format_moment(events[0]["at_seconds"])
        if len(events) == 1:
            yield f"The event at {first} could not be applied, so the verdict does not cover it."
        else:
            yield f"{len(events)} events from {first} onwards could not be applied, so the verdict does not cover them."


def _format_moment(seconds: float) -> str:
    return format_clock_seconds(round(seconds * SECOND))
