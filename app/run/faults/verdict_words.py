"""The words for whether a run stayed safe and kept going. The figures are those of ``compute_verdict``."""

from collections.abc import Mapping
from typing import Any, Final, NamedTuple

from app.base.formatting import format_clock, format_span, plural
from chain.units import SECOND

Verdict = Mapping[str, Any]


class _HaltWords(NamedTuple):
    ongoing: str
    over: str
    lack: str


_HALT_WORDS: Final = {
    "blocks": _HaltWords("The chain has halted", "The chain halted", "no block was added"),
    "finality": _HaltWords("Finality is stuck", "Finality was stuck", "no block became final"),
}


def describe_failures(verdict: Verdict) -> list[str]:
    """Return a sentence for each kind of failure, the most serious first; none for a healthy run."""
    sentences = [_describe_safety(verdict), *(_describe_halts(verdict, kind) for kind in _HALT_WORDS)]
    return [sentence for sentence in sentences if sentence]


def name_safety(verdict: Verdict) -> str:
    """Return a few words on safety, for a table."""
    if verdict["conflicting_final_blocks"]:
        return "finality broken"
    if verdict["lost_confirmed_blocks"]:
        return "deep split" if verdict["conflicting_nodes"] else "deep reorg"
    return "held"


def name_liveness(verdict: Verdict) -> str:
    """Return a few words on liveness, for a table."""
    if verdict["halted_seconds"]:
        return "halted"
    if verdict["finality_stuck_seconds"]:
        return "finality stuck"
    return "held" if verdict["final_blocks"] else "no final block"  # the run may be too short to tell


def format_seconds(seconds: float) -> str:
    """Return a duration of a verdict, such as ``9 min 09 s``."""
    return format_span(round(seconds * SECOND))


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
    words = _HALT_WORDS[kind]
    lead = words.ongoing if halts[-1]["is_ongoing"] else words.over
    longest = max(halts, key=lambda halt: halt["seconds"])
    start = format_clock(round(longest["from_seconds"] * SECOND))[:-4]
    end = " to the end" if longest["is_ongoing"] else ""
    others = f" (the longest of {len(halts)} such periods)" if len(halts) > 1 else ""
    return f"{lead}: {words.lack} for {format_seconds(longest['seconds'])}, from {start}{end}{others}."
