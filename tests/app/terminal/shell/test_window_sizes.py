"""Nothing ends the program at any window size.

Everything that a command opens is opened in a tiny window, which then changes its size. ``CHAINROOM_FULL=1`` begins at
each of the sizes, and also tries the commands of every page that it finds.
"""

import os

import pytest

from app.base.commands import COMMANDS, GLOBAL
from app.terminal.shell.keys_in_force import list_available
from app.terminal.timeline import futures
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from tests.helpers.quiet_pilot import paint

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SMALLEST_USABLE = (60, 18)
SIZES = ((1, 1), (24, 24), (200, 3), SMALLEST_USABLE, *([(2, 60), (10, 5), (40, 12)] if IS_FULL else []))
CANVASES = [(width, height) for width in (0, 1, 2, 5, 12, 23, 80) for height in (0, 1, 2, 4, 12)]
OPEN_NOTHING = ("app.quit", "app.picture", "lab.compare")
"""Commands that would end the test, or take long."""


@pytest.fixture(autouse=True)
def short_experiments(monkeypatch):
    monkeypatch.setattr(futures, "work_on", lambda tasks, work: map(work, tasks))
    monkeypatch.setattr(futures, "COUNT", 2)
    monkeypatch.setattr(futures, "SIZE_BLOCKS", 5)


def name_page(app):
    """What tells one view, page or dialog from another."""
    if app.screen is app.home:
        return app.get_view_name()
    return type(app.screen), *(str(form.border_title) for form in app.screen.query("Form"))


async def open_page(app, pilot, commands):
    app.action_go("network")
    await pilot.pause()
    for command in commands:
        await app.run_command(command)
        await pilot.pause()
    app.show()
    paint(app)


async def resize(app, pilot, size):
    await pilot.resize_terminal(*size)
    await pilot.pause()
    app.show()
    paint(app)


def draw_on_every_canvas(app):
    """A panel can be of any size, whatever the size of the window."""
    for widget in app.screen.query(CanvasWidget):
        if widget.is_on_screen:
            for size in CANVASES:
                widget.paint_on(Canvas(*size))
            widget.refresh()


@pytest.mark.parametrize("first_size", SIZES if IS_FULL else SIZES[:1])
async def test_whatever_a_command_opens_survives_every_size(start_still, first_size):
    async with start_still(first_size, 200, "token-launch") as (app, pilot):
        waiting = [(spec.id,) for spec in COMMANDS if spec.scope in GLOBAL]
        tried = {*OPEN_NOTHING}
        seen = set()
        for commands in waiting:
            if commands[-1] in tried:
                continue
            tried.add(commands[-1])
            await open_page(app, pilot, commands)
            if name_page(app) in seen:
                continue
            seen.add(name_page(app))
            for size in SIZES:
                await resize(app, pilot, size)
                if size == SMALLEST_USABLE:
                    draw_on_every_canvas(app)
            if IS_FULL:
                available = {command.id for command in list_available(app.screen)}
                waiting += [(*commands, spec.id) for spec in COMMANDS if spec.id in available]
                tried -= {"thing.open", "thing.why"}  # they open something else on every page
            await resize(app, pilot, first_size)
        assert app.is_running
        assert len(seen) > 25


async def test_a_command_works_on_a_view_that_the_window_has_never_had_room_for(start_still):
    async with start_still((50, 10)) as (app, pilot):
        await pilot.press("7")
        await app.run_action("export('csv')", app.get_view())
        await app.wait_until(lambda: app.get_view().get_curve().label)  # the chain is read in slices of real time
