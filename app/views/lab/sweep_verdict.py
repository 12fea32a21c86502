"""How many runs of a sweep failed. A row from before the verdict's columns existed counts as not measured."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from app.base.formatting import plural
from chain.lab.sweep import VERDICT_COLUMNS, Row

_FAILURES: Final = {
    "conflicting_final_blocks": "final blocks conflicted",
    "lost_confirmed_blocks": "a fork went beyond the confirmation depth",
    "halted_seconds": "the chain halted",
    "finality_stuck_seconds": "finality was stuck",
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


def describe_unmeasured(rows: Sequence[Row]) -> str:
    """Return how many rows have no verdict; empty if all have one."""
    count = sum(not is_measured(row) for row in rows)
    return f"Safety and liveness were not measured in {plural(count, 'run')} from an earlier release." if count else ""


def _is_positive(cell: str | float) -> bool:
    with suppress(ValueError):  # the table may have been edited
        return float(cell) > 0
    return False
