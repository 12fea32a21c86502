"""The mouse as a terminal reports it, and the classes of widgets that it can meet."""

from importlib import import_module
from pkgutil import walk_packages

from textual import events
from textual.geometry import Offset
from textual.screen import Screen
from textual.widget import Widget

import app.terminal
from tests.helpers.quiet_pilot import USER_TIME

LEFT_BUTTON = 1


def list_widget_classes(base=Widget):
    """Return all of the program's classes of widgets, besides screens."""
    for module in walk_packages(app.terminal.__path__, "app.terminal."):
        import_module(module.name)
    found = set()
    waiting = [base]
    while waiting:
        found.add(kind := waiting.pop())
        waiting += kind.__subclasses__()
    own = (kind for kind in found if kind.__module__.startswith("app.") and not issubclass(kind, Screen))
    return sorted(own, key=lambda kind: kind.__name__)


async def report(pilot, kind, *cells, button=0):
    for cell in cells:
        event = kind(None, *cell, 0, 0, button, False, False, False, *cell)
        USER_TIME.stamp(event)
        pilot.app.post_message(event)
        await pilot.pause()


async def turn_wheel(pilot, widget, notches=1, kind=events.MouseScrollDown):
    await report(pilot, kind, *[widget.content_region.offset + Offset(1, 0)] * notches)


async def drag(pilot, start, end):
    await report(pilot, events.MouseDown, start, button=LEFT_BUTTON)
    await report(pilot, events.MouseMove, end, button=LEFT_BUTTON)
    await report(pilot, events.MouseUp, end, button=LEFT_BUTTON)


def find_cell(screen_text, text):
    """Return where a text begins on the screen."""
    return next(Offset(line.index(text), y) for y, line in enumerate(screen_text.split("\n")) if text in line)


async def drag_over(player, text):
    start = find_cell(player.text, text)
    await drag(player.pilot, start, start + Offset(len(text) - 1, 0))
