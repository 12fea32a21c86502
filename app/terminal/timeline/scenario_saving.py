"""Save as scenario: shows the open run as a scenario's file, to copy or to write."""

import asyncio
import re
from typing import Final

from app.base.background import IS_POSSIBLE
from app.base.models import WorkView
from app.base.storage.installation import name_command
from app.run.saves.scenario_files import SCENARIO_SUFFIX
from app.run.saves.starting import list_scenarios
from app.run.scenario_capture import capture_scenario
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.slides import has_written_captions, list_slides
from chain.errors import ChainroomError
from chain.simulation.simulation import Simulation

TITLE: Final = "Save as scenario"
SLICE_EVENTS: Final = 50


async def ask_save_scenario(app: WalletProgram) -> None:
    """Show the run's setup, faults and payments as TOML."""
    session = app.run_shown
    if session.is_lesson:
        way = describe_way(app, "run.own")
        raise ChainroomError(f"A lesson can't be saved as a scenario. Press {way} to return to your own network first.")
    run = await _complete_run(app)
    if run is None or app.run_shown is not session:
        return
    captions = len(list_slides(session)) if has_written_captions(session) else 0
    capture = capture_scenario(run, app.own_addresses, captions)
    lead = f"{capture.left_out} {_describe_opening(app)}"
    dialog = TextDialog(TITLE, lead, capture.write(), file_name=_name_file(run.scenario.name))
    dialog.area.styles.height = "55vh"  # the usual height is meant for a few lines
    app.push_screen(dialog)


async def _complete_run(app: WalletProgram) -> Simulation | None:
    """Return the run with all of its commands, which a replay may not have reached. None if the user cancels."""
    app.run_shown.settle()
    run = app.run_shown.simulation
    if not run.has_inputs:
        return run
    run = run.copy()
    last_us = run.list_commands()[-1].time_us
    with app.waits.begin(WorkView("Reading the rest of the recording")) as wait:
        while not run.run_until(last_us, SLICE_EVENTS):
            await asyncio.sleep(0)
            if wait.is_cancelled:
                return None
    return run


def _describe_opening(app: WalletProgram) -> str:
    if not IS_POSSIBLE:  # a tab downloads the file, and can't open it again
        return "To play the file, install chainroom and run: chainroom play FILE"
    way = describe_way(app, "run.open")
    return f"To play the file, press {way} and type its path, or run: {name_command('play', 'FILE')}"


def _name_file(name: str) -> str:
    """A run is named after its file, and shouldn't pass for a packaged one."""
    stem = re.sub(r"[^\w-]+", "-", name).strip("-")[:60] or "scenario"
    return f"{'my-' if stem in list_scenarios() else ''}{stem}{SCENARIO_SUFFIX}"
