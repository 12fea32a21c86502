"""The widget that shows figures of any kind, and turns keys and the mouse into gestures on them.

It changes no figure. Its owner takes ``Touched`` and ``Committed``, and shows the next one.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from textual import events
from textual.geometry import Offset, Size
from textual.message import Message
from textual.timer import Timer

from app.base.text import clean
from app.figures.model import COMMIT, Control, Drag, Figure, Pick, Type
from app.terminal.figures.cursor import find_neighbour, measure_areas
from app.terminal.figures.layout import Button, Ease, list_bar, paint_figures, paint_foot
from app.terminal.figures.motion import Motion
from app.terminal.figures.sheet import stand_still
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.key_hints import Hint
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import erase

FRAME_S: Final = 1 / 30
HELD_S = 0.1
"""A key that comes again within this time is being held."""
SLOW_REPEATS: Final = 8
"""A held arrow changes a number by one this often, before it gets faster."""
HELD_STEPS: Final = 50
SHIFTED_STEPS: Final = 10
"""In how many steps a held arrow, and one with shift, cross a scale."""
HOLD_AFTER_S = 0.35
REPEAT_S = 0.05
"""When a part that the mouse holds is picked again, at first and then."""
SLIP_COLUMNS: Final = 3
"""How far the mouse may slip while it presses an answer. Whoever drags further wants to select its text."""
HINT_LETTERS: Final = 15
"""The longest label of a button that the key line repeats."""
ARROWS: Final = {"left": -1, "right": 1, "up": -1, "down": 1}


class FigureView(CanvasWidget):
    """A figure. The arrows move over it, or change the number that they are on; enter picks."""

    DEFAULT_CSS = "FigureView { height: 1fr; }"
    has_buttons = True
    BINDINGS = [
        bind("enter", "enter", "figure.pick", "Select this part, or press the button"),
        bind("tab", "tab(1)", "figure.next", "Next part or button"),
        bind("shift+tab", "tab(-1)", "figure.previous", "Previous part or button"),
    ]

    @dataclass
    class Touched(Message):
        """A control was used. ``Control.apply`` takes the value."""

        control_id: str
        value: str = ""

    class Committed(Message):
        """The main button was pressed."""

    def __init__(self, *, has_foot: bool = True, **options: Any) -> None:
        """Without a foot, there is no caption and no button."""
        super().__init__(**options)
        self.has_foot = has_foot
        self.figures: Sequence[Figure] = ()
        self.button: Button | None = None
        self.cursor = ""
        """The id of the control that the keys are on, or ``COMMIT``."""
        self._focus = ""
        self._controls: dict[str, Control] = {}
        self._motion = Motion()
        self._drawn_size = Size()
        self._map = Canvas(0, 0)
        self._mapped: object = None
        self._next_frame: Timer | None = None
        self._digits = ""
        """What has been typed of a number."""
        self._typed_on = ""
        """The id of its scale."""
        self._last_key = events.Key("", None)
        self._repeats = 0
        self._held: Control | None = None
        """What the mouse is down on."""
        self._pressed_column = 0
        self._answer: tuple[str, object] | None = None
        """The id of the final answer that the mouse is down on, and what it stood for then."""
        self._scale: dict[Offset, int] = {}
        """The values of its cells when the mouse went down, since the part may move away from under it."""
        self._repeater: Timer | None = None

    # What is shown ----------------------------------------------------------------------------------------------------

    def show(self, figures: Sequence[Figure], button: Button | None = None) -> None:
        """Show a figure, and perhaps small ones below it."""
        if (figures, button) == (self.figures, self.button):
            return
        before = self.list_stops()
        self.figures = figures
        self.button = button
        self._controls = {control.id: control for figure in figures for control in figure.controls}
        stops = self.list_stops()
        self.can_focus = self.can_focus or bool(stops)
        focus = next((figure.focus for figure in figures if figure.focus in stops), "")
        if focus == COMMIT and isinstance(self.control, Drag | Type):  # enter presses the button from there, too
            focus = ""
        if focus and (focus != self._focus or self.cursor not in stops):
            self.move_to(focus)
        elif self.cursor not in stops:
            index = before.index(self.cursor) if self.cursor in before else 0
            self.move_to(stops[min(index, len(stops) - 1)] if stops else "")
        self._focus = focus
        self.redraw()

    def forget(self) -> None:
        """Let the next figure begin anew, without motion from this one."""
        self._motion = Motion()
        self._digits = ""
        self.reset_cursor()

    def reset_cursor(self) -> None:
        """Let the cursor begin where the next figure says."""
        self.figures = ()
        self.button = None
        self._controls = {}
        self.cursor = ""
        self._let_go()

    def list_stops(self) -> list[str]:
        """Return the ids of all that the cursor can be on."""
        return [*self._controls, COMMIT] if self.button and self.button.is_ready else [*self._controls]

    @property
    def control(self) -> Control | None:
        """The control under the cursor."""
        return self._controls.get(self.cursor)

    def draw(self, canvas: Canvas) -> None:
        """Draw the foot and the figures, and come back while something moves."""
        size = Size(canvas.width, canvas.height)
        if size != self._drawn_size:
            self._drawn_size = size
            self._motion = Motion()
        self._motion.begin_drawing()
        self._paint(canvas, stand_still if self.app.animation_level == "none" else self._motion.ease)
        if self._motion.is_moving and self._next_frame is None:
            self._next_frame = self.set_timer(FRAME_S, self._draw_frame)

    def _paint(self, canvas: Canvas, ease: Ease | None = None) -> None:
        rows = canvas.height
        if self.has_foot:
            caption = self._describe_rounding() + next((figure.sentence for figure in self.figures), "")
            pressed = self.cursor if isinstance(self.control, Pick) else COMMIT
            rows = paint_foot(canvas, caption, list_bar(self.figures), self.button, pressed)
        paint_figures(canvas, self.figures, rows, self.cursor, ease)

    def _describe_rounding(self) -> str:
        """Return a sentence if the scale doesn't have the number that was typed."""
        scale = self.control
        if not (self._digits and isinstance(scale, Drag) and _has_numbers(scale)):
            return ""
        nearest = _get_number(scale, _find_value(scale, int(self._digits)))
        return "" if nearest == int(self._digits) else f"The closest value to {self._digits} is {nearest}. "

    def map_spots(self) -> Canvas:
        """Return a drawing in which everything has arrived, and the cells of scales have their values."""
        shown = (self.figures, self.button, self.cursor, self._digits, self._drawn_size)
        if shown != self._mapped:
            self._mapped = shown
            self._map = Canvas(*self._drawn_size)
            self._paint(self._map)
        return self._map

    def _draw_frame(self) -> None:
        self._next_frame = None
        self.redraw()

    def list_hints(self) -> list[Hint]:
        """Return what the keys do now, for a key line."""
        control = self.control
        keys = []
        if isinstance(control, Drag):
            keys.append(("↑↓", "change", "down") if control.is_vertical else ("←→", "change", "right"))
            keys += [("0-9", "type it", "")] if _has_numbers(control) else []
        elif isinstance(control, Type):
            keys.append(("a-z", "type", ""))
        if len(self.list_stops()) > (1 if control is None or isinstance(control, Pick) or not self.button else 2):
            keys.append((self._name_free_arrows(), "move", "tab"))
        if isinstance(control, Pick):
            keys.append(("enter", "pick; hold to repeat" if control.repeats else "pick", "enter"))
        elif self.button and self.button.is_ready:
            label = clean(self.button.label)
            title = label[:1].lower() + label[1:] if len(label) <= HINT_LETTERS else "go on"
            keys.append(("enter", title, "enter"))
        elif self._find_committing():
            keys.append(("enter", "go on", "enter"))
        return [Hint(title, key, title, press) for key, title, press in keys]

    def _name_free_arrows(self) -> str:
        if isinstance(self.control, Drag):
            return "←→" if self.control.is_vertical else "↑↓"
        return "←↑↓→"

    # Keys -------------------------------------------------------------------------------------------------------------

    def move_to(self, control_id: str) -> None:
        """Put the cursor on a control."""
        if control_id != self._typed_on:
            self._digits = ""
        self.cursor = control_id
        self.set_class(isinstance(self.control, Type), "typed", update=False)

    def find_neighbour(self, control_id: str, arrow: str) -> str:
        """Return where an arrow leads from a control. Along its scale, it stays."""
        control = self._controls.get(control_id)
        if isinstance(control, Drag) and control.is_vertical == (arrow in ("up", "down")):
            return control_id
        scales = [other.id for other in self._controls.values() if isinstance(other, Drag) and not other.is_vertical]
        return find_neighbour(control_id, arrow, self.list_stops(), measure_areas(self.map_spots()), scales)

    def action_tab(self, step: int) -> None:
        """Go to the next or the previous control."""
        if stops := self.list_stops():
            self.go_to(stops[(stops.index(self.cursor) + step) % len(stops)])

    def go_to(self, control_id: str) -> None:
        """Move the cursor as a key does."""
        self.move_to(control_id)
        self.redraw()
        self.post_message(events.DescendantFocus(self))  # the keys do something else now

    def action_enter(self) -> None:
        """Pick the part under the cursor, or else press the button. If that isn't ready, go on to what is missing."""
        self._digits = ""
        if isinstance(self.control, Pick):
            if self.control.is_on is False and self._focus == COMMIT:  # another choice leads to the button again
                self._focus = ""
            self.post_message(self.Touched(self.cursor))
        elif self.button and (self.button.is_ready or self.button.needs_gesture):
            self.post_message(self.Committed())
        elif committing := self._find_committing():
            self.go_to(committing.id)
        else:
            self.action_tab(1)

    def _find_committing(self) -> Pick | None:
        """Return the figure's own button that takes the place of the main one, such as Sign."""
        picks = (control for control in reversed(self._controls.values()) if isinstance(control, Pick))
        return next((pick for pick in picks if pick.commits), None)

    def on_key(self, event: events.Key) -> None:
        """Take the arrows, and what is typed into a text or a number."""
        is_held = event.key == self._last_key.key and event.time - self._last_key.time < HELD_S
        self._repeats = self._repeats + 1 if is_held else 0
        self._last_key = event
        control = self.control
        arrow = event.key.removeprefix("shift+")
        if arrow in ARROWS and self.figures and self.cursor:
            self._press_arrow(arrow, is_shifted=arrow != event.key)
        elif isinstance(control, Type) and (text := _edit(control.value, event)) is not None:
            self.post_message(self.Touched(control.id, text))
        elif not self._type_number(event):
            return
        event.stop()
        event.prevent_default()

    def on_paste(self, event: events.Paste) -> None:
        """Add to the text under the cursor."""
        if isinstance(control := self.control, Type):
            event.stop()
            self.post_message(self.Touched(control.id, control.value + event.text.strip("\r\n")))

    def _press_arrow(self, arrow: str, *, is_shifted: bool) -> None:
        control = self.control
        if not (isinstance(control, Drag) and control.is_vertical == (arrow in ("up", "down"))):
            self.go_to(self.find_neighbour(self.cursor, arrow))
            return
        span = control.most - control.least
        step = 1
        if is_shifted:
            step = max(1, span // SHIFTED_STEPS)
        elif self._repeats >= SLOW_REPEATS:
            step = max(1, span // HELD_STEPS)
        self._digits = ""
        self.post_message(self.Touched(control.id, str(control.value + ARROWS[arrow] * step)))

    def _type_number(self, event: events.Key) -> bool:
        """Take a digit for the scale under the cursor, or else for the only one. Return whether the key was for it."""
        scales = [control for control in self._controls.values() if isinstance(control, Drag) and _has_numbers(control)]
        scale = next((drag for drag in scales if drag.id == self.cursor or len(scales) == 1), None)
        is_digit = event.key.isascii() and event.key.isdigit()
        if scale is None:
            return False
        rest = erase(self._digits or str(abs(_get_number(scale, scale.value))), event.key)
        if rest is None and not is_digit:
            return False
        self.go_to(scale.id)
        self._typed_on = scale.id
        if rest is not None:
            self._digits = rest
        elif int(self._digits + event.key) > _find_highest(scale):  # it must be the first of another number
            self._digits = event.key
        else:
            self._digits += event.key
        self.post_message(self.Touched(scale.id, str(_find_value(scale, int(self._digits or 0)))))
        return True

    # The mouse --------------------------------------------------------------------------------------------------------

    def on_mouse_down(self, event: events.MouseDown) -> None:
        """Pick a part, or take hold of it. A final answer waits for the release."""
        self._let_go()
        spot = self._find_spot(event.get_content_offset(self))
        if spot is None:
            return
        self._digits = ""
        cells = self.canvas.entities.items()
        self._scale = {
            Offset(*cell): on.value for cell, on in cells if on.control == spot.control and on.value is not None
        }
        self.go_to(spot.control)
        control = self._held = self.control
        self._pressed_column = event.screen_x
        if isinstance(control, Drag) and spot.step:
            self._scale = {}
            self.post_message(self.Touched(control.id, str(control.value + spot.step)))
        elif isinstance(control, Drag):
            self.capture_mouse()
            self.post_message(self.Touched(control.id, str(control.value if spot.value is None else spot.value)))
        elif spot.control == COMMIT or (isinstance(control, Pick) and control.commits):
            self.capture_mouse()
            self._answer = self._read_answer(spot.control)
        elif not isinstance(control, Type):
            self.action_enter()
        if isinstance(control, Pick) and control.repeats:
            self.capture_mouse()
            self._repeater = self.set_timer(HOLD_AFTER_S, self._repeat)

    def has_field_at(self, cell: Offset) -> bool:
        spot = self._find_spot(cell)
        return spot is not None and isinstance(self._controls.get(spot.control), Type)

    def enter_field_at(self, cell: Offset) -> None:
        self.go_to(self._find_spot(cell).control)

    def _find_spot(self, cell: Offset | None) -> Any:
        """Return the spot in a cell of the content, if its control can be used."""
        self.canvas.entities = self.map_spots().entities
        spot = None if cell is None else self.get_entity(*cell)
        return spot if spot is not None and spot.control in self.list_stops() else None

    def _read_answer(self, control_id: str) -> tuple[str, object]:
        return control_id, self._controls.get(control_id, self.button)

    def _repeat(self) -> None:
        held = self._controls.get(self._held.id) if self._held else None
        if isinstance(held, Pick) and held.repeats:
            self.post_message(self.Touched(held.id))
            self._repeater = self.set_timer(REPEAT_S, self._repeat)

    def on_mouse_move(self, event: events.MouseMove) -> None:
        """Drag to the nearest cell of the scale, also from beside it."""
        held = self._held
        if not (isinstance(held, Drag) and self._scale):
            return
        pointer = event.screen_offset - self.content_region.offset
        axis = int(held.is_vertical)
        nearest = min(self._scale, key=lambda cell: (abs(cell[axis] - pointer[axis]), cell.get_distance_to(pointer)))
        self.post_message(self.Touched(held.id, str(self._scale[nearest])))

    def on_mouse_up(self, event: events.MouseUp) -> None:
        """End a drag, or the holding of a part. Give an answer that the mouse has stayed on."""
        answer = self._answer if abs(event.screen_x - self._pressed_column) <= SLIP_COLUMNS else None
        self._let_go()
        spot = None if answer is None else self._find_spot(event.get_content_offset(self))
        if spot is not None and self._read_answer(spot.control) == answer:
            self.move_to(spot.control)
            self.action_enter()

    def _let_go(self) -> None:
        if self._held is not None or self._answer is not None:
            self._held = None
            self._answer = None
            self.release_mouse()
        if self._repeater is not None:
            self._repeater.stop()


def _edit(text: str, event: events.Key) -> str | None:
    """Return a text after a key; None if the key isn't for a text."""
    if event.is_printable:
        return text + str(event.character)
    return erase(text, event.key)


def _has_numbers(scale: Drag) -> bool:
    """Return whether the entries of a scale can be typed."""
    return all(stop.isdecimal() for stop in scale.stops)


def _get_number(scale: Drag, value: int) -> int:
    return int(scale.stops[value]) if scale.stops else value


def _find_highest(scale: Drag) -> int:
    return max(_get_number(scale, scale.least), _get_number(scale, scale.most))


def _find_value(scale: Drag, number: int) -> int:
    """Return the value of a scale whose entry is nearest to a number."""
    if not scale.stops:
        return number
    return min(range(scale.least, scale.most + 1), key=lambda value: abs(_get_number(scale, value) - number))
