"""Tells the user when the run on screen skips an event of its scenario."""

from dataclasses import dataclass, field
from typing import Final

from app.base.formatting import plural
from app.run.cache import per_world
from app.run.commands.skipped_events import list_skipped
from app.terminal.shell.program import Program

MAX_NOTICES: Final = 3
LASTS_S: Final = 12


@dataclass
class _Announced:
    """What the user has been told about one run."""

    cursor_us: int | None = None
    """Where the cursor last was. What precedes the moment at which a run is opened is no news."""
    positions: set[int] = field(default_factory=set)


_announced = per_world(_Announced)


def announce_skipped(app: Program) -> None:
    """Name the refused events that the cursor has passed, each once."""
    announced = _announced(app.world)
    cursor_us = app.run_shown.cursor_us
    passed = list_skipped(app.world, cursor_us if announced.cursor_us is None else announced.cursor_us, cursor_us)
    new = [event for event in passed if event.position not in announced.positions]
    announced.cursor_us = cursor_us
    announced.positions.update(event.position for event in new)
    for event in new[:MAX_NOTICES]:
        app.show_notice(event.describe(app.world), "warning", lasts_s=LASTS_S)
    if rest := new[MAX_NOTICES:]:
        app.show_notice(f"Skipped {plural(len(rest), 'more event')} of the scenario.", "warning", lasts_s=LASTS_S)
