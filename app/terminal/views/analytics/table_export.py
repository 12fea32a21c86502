"""Saves the metrics of every block. The work is done between frames, so the program stays usable meanwhile."""

import asyncio
import os
from functools import partial
from time import perf_counter
from typing import Final

from app.base.background import run_beside
from app.base.formatting import format_clock_seconds
from app.base.models import WorkView
from app.base.storage.import_export import read_path, write_text
from app.terminal.shell.dialogs import build_path_dialog, build_save_dialog
from app.terminal.shell.next_slice import SLICE_S
from app.terminal.shell.program import Program
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.widgets.workers import start_worker
from app.views.analytics.block_table import BlockTable
from app.views.analytics.readings import Readings
from chain.errors import ChainroomError, InvalidInput

FILE_NAME: Final = "analytics.csv"
PAUSE_S: Final = 0.004


def ask_to_save_table(app: Program, readings: Readings) -> None:
    """Ask for a file, and then compute the table up to the moment on screen."""
    app.run_shown.settle()
    run = readings.analysis.simulation.copy()

    def start(path: str) -> None:
        if os.path.lexists(read_path(path)):  # say so before the work, not after it
            sentence = "That file already exists. Choose a different name."
            raise InvalidInput("file", path, "the path of a file that doesn't exist yet", sentence=sentence)
        start_worker(app, partial(_save, app, BlockTable(run, readings.weights), path), group="table")

    until = format_clock_seconds(run.now_us)
    lead = f"The table has a row for every block of the chain up to {until}. A halt adds no blocks, so it has no rows."
    app.push_screen(build_path_dialog(FILE_NAME, start, lead))


async def _save(app: Program, table: BlockTable, path: str) -> None:
    try:
        with app.waits.begin(WorkView("Computing the table"), is_background=True) as wait:
            text = await _compute(table, wait)
    except Cancelled:
        app.show_notice("The table export was cancelled, so no file was written.")
        return
    try:
        app.show_notice(f"The table was saved as {write_text(path, text)}.")
    except ChainroomError as error:  # the work must not be lost
        app.report(error)
        app.push_screen(build_save_dialog(FILE_NAME, text, lead="The table is ready. Save it to a different file."))


async def _compute(table: BlockTable, wait: Wait) -> str:
    deadline_s = perf_counter() + SLICE_S
    for _ in table.iter_steps():
        if perf_counter() >= deadline_s:
            await asyncio.sleep(PAUSE_S)
            wait.report(table.share)
            deadline_s = perf_counter() + SLICE_S
    text = await run_beside(table.build_csv)
    wait.report(1)
    return text
