"""The mouse as a terminal reports it, and the classes of widgets that it can meet."""

from importlib import import_module
from pkgutil import walk_packages

from textual import events
from textual.geometry import Offset
from textual.screen import Screen
from textual.widget import Widget
from textual.widgets import Button, Input

import app.terminal
from app.terminal.shell.input_decoder import InputDecoder
from tests.helpers.quiet_pilot import USER_TIME, get_text, wait_for_posted

LEFT_BUTTON = 1
FOCUS_IN = "\x1b[I"
FOCUS_OUT = "\x1b[O"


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


async def send_bytes(pilot, *parts):
    """Send each part as a terminal does, all of it at one instant."""
    for part in parts:
        decoder = InputDecoder()
        USER_TIME.read_screen()
        for event in [*decoder.feed(part.encode()), *decoder.flush()]:
            pilot.app.post_message(event)
        await wait_for_posted(pilot.app)
        await pilot.pause()


def encode_click(cell, code=0):
    """Return a terminal's reports of a click. The buttons' codes begin with 0 for the left one."""
    return "".join(f"\x1b[<{code};{cell[0] + 1};{cell[1] + 1}{end}" for end in "Mm")


def encode_paste(text):
    return f"\x1b[200~{text}\x1b[201~"


async def return_with_click(pilot, cell, code=0):
    """Leave the window, and come back by clicking a cell."""
    await send_bytes(pilot, FOCUS_OUT, FOCUS_IN + encode_click(cell, code))


async def check_returning_clicks(pilot):
    """Return to each field and button on the screen with a click. Return how many fields there were."""
    app = pilot.app
    screen = app.screen
    form = getattr(screen, "form", None)
    fields = [field for field in screen.query("Input, TextArea") if _is_usable(field)]
    for button in filter(_is_usable, screen.query(Button)):
        focused = screen.focused
        shown = get_text(app)
        await return_with_click(pilot, button.region.offset)
        assert (app.screen, getattr(screen, "form", None), screen.focused) == (screen, form, focused), button
        assert get_text(app) == shown, button
    for field in reversed(fields):
        others = {other: _read(other) for other in fields if other is not field}
        await return_with_click(pilot, field.content_region.offset)
        text = "77" if getattr(field, "type", "") == "number" else "zoo"
        await send_bytes(pilot, encode_paste(text))
        assert text in _read(field), field
        assert not [other for other, before in others.items() if _read(other).count(text) > before.count(text)], field
        field.clear()
        await pilot.pause()
    return len(fields)


def _is_usable(widget):
    cell = widget.content_region.offset
    is_visible = widget.region and widget.screen.region.contains_point(cell)
    is_on_top = is_visible and widget.screen.get_widget_at(*cell)[0] is widget
    return is_on_top and not (widget.disabled or getattr(widget, "read_only", False))


def _read(field):
    return field.value if isinstance(field, Input) else field.text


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
