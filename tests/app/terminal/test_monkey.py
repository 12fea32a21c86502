"""Random keys, clicks and pasted text on every page: nothing crashes, and text typed into a field stays text.

The sequences are the same every time; ``CHAINROOM_FULL=1`` runs more of them.
"""

import os
import random
from typing import Any

import pytest
from quiet_pilot import paint
from textual import events
from textual.pilot import OutOfBounds
from textual.widgets import Input

from app.base.commands import COMMANDS
from app.terminal.timeline import futures

NAMED = "up down left right home end pageup pagedown tab shift+tab enter escape space backspace f1 f2 ctrl+p ctrl+s"
KEYS = (*"abcdefghijklmnoprstuvwxyzABCDEFGHIJKLMNOPRSTUVWXYZ0123456789[]<>,./?+-", *NAMED.split())
PASTES = ("cr1qqqq", "abandon about", "12,5", "[/red]", "{}", "\n\n", "x" * 5000)
WITH_FIELDS = "go.mempool go.lab go.analytics go.contracts go.find run.new run.save go.playground"
SIZES = ((80, 24), (120, 36), (60, 18), (50, 10))
SEEDS = range(50 if os.environ.get("CHAINROOM_FULL") else 1)


@pytest.fixture(autouse=True)
def short_experiments(monkeypatch: pytest.MonkeyPatch) -> None:
    """Experiments are short and run here, instead of in processes of their own."""
    monkeypatch.setattr(futures, "work_on", lambda tasks, work: map(work, tasks))
    monkeypatch.setattr(futures, "COUNT", 2)
    monkeypatch.setattr(futures, "SIZE_BLOCKS", 5)


async def play(app: Any, pilot: Any, luck: random.Random, steps: int) -> None:
    for _ in range(steps):
        kind = luck.random()
        if kind < 0.7:
            await pilot.press(luck.choice(KEYS))
        elif kind < 0.85:
            width, height = app.size
            try:
                await pilot.click(offset=(luck.randrange(width), luck.randrange(height)))
            except OutOfBounds:  # the window has just become smaller
                continue
        elif kind < 0.95:
            app.screen.post_message(events.Paste(luck.choice(PASTES)))
        else:
            await pilot.resize_terminal(*luck.choice(SIZES))
        paint(app)
        assert app.is_running
        assert app.session.failure is None, app.session.failure.error  # the program survives errors of the engine


@pytest.mark.parametrize("seed", SEEDS)
async def test_random_input_crashes_no_page(start_still: Any, seed: int) -> None:
    luck = random.Random(seed)
    async with start_still((120, 36), scenario="token-launch") as (app, pilot):
        for command in luck.sample([spec for spec in COMMANDS if spec.id != "app.quit"], 8):
            await app.run_command(command.id)
            await pilot.pause()
            await play(app, pilot, luck, 12)
            app.action_go("network")
        app.exit()  # as quitting does, so that unfinished work may find its screen gone


async def test_typing_into_a_field_runs_no_command(start_still: Any) -> None:
    async with start_still((120, 36), scenario="token-launch") as (app, pilot):
        for command in WITH_FIELDS.split():
            await app.run_command(command)
            await pilot.pause()
            screen = app.screen
            fields = [field for field in app.screen.query(Input) if field.focusable]
            assert fields, command
            for field in fields:
                field.focus()
                await pilot.press("end")
                await pilot.type("nNbB123 ?,.<>[]")
                assert (app.screen, screen.focused) == (screen, field)
            app.action_go("network")
            await pilot.pause()
