"""How many runs of a sweep failed. A row from before the verdict's columns existed counts as not measured."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from app.base.formatting import plural
from app.run.faults.verdict_words import describe_usual, find_longest, format_seconds
from chain.lab.sweep import VERDICT_COLUMNS, Row, TrialResult
from chain.simulation.waiting import MANY_BLOCKS

_FAILURES: Final = {
    "conflicting_final_blocks": "final blocks conflicted",
    "lost_confirmed_blocks": "a fork went beyond the confirmation depth",
    "halted_seconds": "the chain halted",
    "finality_stuck_seconds": "finality was stuck",
}
_NOTES: Final = {
    "double_spends": "A double spend succeeded",
    "displaced_payments": "A fork permanently undid a confirmed payment",
    "rewritten_blocks": "History was rewritten with old keys",
    "late_finality_seconds": "Finality was late",
    "skipped_events": "An event could not be applied",
}


def is_measured(row: Row) -> bool:
    """Return whether a row says anything about safety and liveness."""
    return any(row.get(column, "") != "" for column in VERDICT_COLUMNS)


def list_failures(rows: Sequence[Row]) -> list[str]:
    """Return a clause for each kind of failure, such as ``the chain halted in 3 of 6 runs``."""
    measured = [row for row in rows if is_measured(row)]
    runs = plural(len(measured), "run" if len(measured) == len(rows) else "measured run")
    counts = {words: sum(_is_positive(row[column]) for row in measured) for column, words in _FAILURES.items()}
    return [f"{words} in {count} of {runs}" for words, count in counts.items() if count]


def describe_sweep_notes(results: Sequence[TrialResult], row_count: int, *, has_events: bool) -> list[str]:
    """Return a sentence for each kind of note on the runs that were just computed, out of ``row_count`` in all."""
    noted = [result.notes for result in results if result.notes is not None]
    resumed = row_count - len(noted)
    runs = plural(len(noted), "new run" if resumed else "run")
    counts = {words: sum(bool(notes[key]) for notes in noted) for key, words in _NOTES.items()}
    counts["The protocol promised no finality"] = sum(not notes["has_finality"] for notes in noted)
    sentences = [f"{words} in {count} of {runs}." for words, count in counts.items() if count]
    if waiting := [notes["waiting_payments"] for notes in noted if notes["waiting_payments"]]:
        longest = format_seconds(max(notes["longest_wait_seconds"] for notes in noted))
        sentences += [
            f"Valid payments were still waiting after {MANY_BLOCKS} or more blocks in {len(waiting)} of {runs}.",
            f"Up to {plural(max(waiting), 'payment')} waited in one run, and the longest wait was {longest}.",
        ]
    if paused := [find_longest(notes["finality_pauses"]) for notes in noted if notes["finality_pauses"]]:
        pause = find_longest(paused)
        sentences += [
            f"Finality paused for up to {format_seconds(pause['seconds'])} in {len(paused)} of {runs}.",
            describe_usual(pause),
        ]
    if resumed and (sentences or has_events):
        earlier = plural(resumed, "earlier run")
        sentences.append(f"The table does not record double spends, waiting payments or pauses for its {earlier}.")
    return sentences


def describe_unmeasured(rows: Sequence[Row]) -> str:
    """Return how many rows have no verdict; empty if all have one."""
    count = sum(not is_measured(row) for row in rows)
    return f"Safety and liveness were not measured in {plural(count, 'run')} from an earlier release." if count else ""


def _is_positive(cell: str | float) -> bool:
    with suppress(ValueError):  # the table may have been edited
        return float(cell) > 0
    return False
