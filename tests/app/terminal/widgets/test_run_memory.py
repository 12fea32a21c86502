"""What a widget remembers of a run goes with that run."""

import asyncio
from typing import TYPE_CHECKING

from textual.widget import Widget
from textual.worker import Worker

from app.terminal.widgets.run_memory import OfRun, forget_run
from tests.app.conftest import Stage

if TYPE_CHECKING:
    from app.run.session import Session


class Busy(Widget):
    shown: OfRun[Session | None] = None
    for_run: OfRun[Worker | None] = None
    for_user: Worker | None = None


async def test_only_the_work_for_a_forgotten_run_is_cancelled(stage: type[Stage]) -> None:
    widget = Busy()
    async with stage(widget).run_test():
        worker = widget.for_run = widget.run_worker(asyncio.Event().wait)
        widget.for_user = widget.run_worker(asyncio.Event().wait)
        widget.shown = object()
        forget_run(widget)
        assert widget.shown is None
        assert widget.for_run is None
        assert worker.is_cancelled
        assert not widget.for_user.is_cancelled
