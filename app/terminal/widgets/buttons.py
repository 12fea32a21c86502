"""The program's button, and the way it writes its key: ``[2] 24 words``."""

from collections.abc import Sequence
from typing import Any, Final

from textual.content import Content
from textual.widget import Widget
from textual.widgets import Button

from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.keys import Offer

ENTER: Final = "↵"
"""The key of a main button."""
PADDING: Final = 2
"""Width of a button beyond its label."""
GAP: Final = 1
"""Cells between two buttons in a row."""


def write_label(title: str, key: str = "", *, is_ascii: bool = False) -> str:
    """Return a title after its key, if it has one. The brackets set the key apart even without colour."""
    if is_ascii and key == ENTER:
        key = "enter"  # its stand-in would read as the key "<"
    return f"[{key}] {title}" if key else title


class KeyButton(Button):
    """A flat button of one row. It only shows its key; whoever owns the button binds it.

    Only one button looks chosen: the one with the focus, or else the main one, which has a ``variant``.
    """

    COMPONENT_CLASSES = {"key-button--key"}
    SCOPED_CSS = False  # a rule begins with the application's class
    DEFAULT_CSS = """
    KeyButton { height: 1; min-width: 0; background: $panel; color: $foreground; text-wrap: nowrap; }
    KeyButton > .key-button--key { color: $accent; text-style: bold; }
    KeyButton:hover { background-tint: $foreground 12%; }
    KeyButton.-active { tint: $background 30%; }
    KeyButton.-warning { color: $text-warning; }
    KeyButton.-error { color: $text-error; }
    KeyButton:focus { text-style: bold; }
    KeyButton:focus, KeyButton.-primary.-unrivalled:enabled { background: $primary; color: auto; }
    KeyButton.-warning.-unrivalled:enabled { background: $warning; color: auto; }
    KeyButton.-error.-unrivalled:enabled { background: $error; color: auto; }
    KeyButton:disabled { background: $panel; color: $muted; text-opacity: 100%; }
    .-touched KeyButton.-tall-for-touch { height: 3; }
    """

    def __init__(self, title: str = "", key: str = "", *, is_tall_for_touch: bool = False, **options: Any) -> None:
        """``title`` is plain text. ``options`` are those of Textual's button, such as ``variant`` and ``action``."""
        super().__init__(Content(write_label(title, key)), **options)
        self.set_class(is_tall_for_touch, "-tall-for-touch")
        self.add_class("-unrivalled")
        self.title = title
        self.key = key
        self._is_key_shown = True

    def watch_flat(self, flat: bool) -> None:
        """Take on neither of Textual's looks."""

    def on_mount(self) -> None:
        """Write the key with the application's glyphs, and follow the focus."""
        self.relabel(is_key_shown=self._is_key_shown)
        self.watch(self.screen, "focused", self._follow_focus)

    def _follow_focus(self, focused: Widget | None) -> None:
        is_unrivalled = focused is self or not isinstance(focused, Button)
        if is_unrivalled != self.has_class("-unrivalled"):
            self.set_class(is_unrivalled, "-unrivalled")
            self.refresh()

    def relabel(self, title: str | None = None, key: str | None = None, *, is_key_shown: bool = True) -> None:
        """Change the title or the key. Where room is short, the key can be left to the key line."""
        self.title = self.title if title is None else title
        self.key = self.key if key is None else key
        self._is_key_shown = is_key_shown
        label = self._write_label(is_key_shown)
        if label != str(self.label):
            self.label = Content(label)
            self.refresh(layout=True)

    def measure(self, *, is_key_shown: bool = True) -> int:
        """Return the width that the button needs."""
        return Content(self._write_label(is_key_shown)).cell_length + PADDING

    def _write_label(self, is_key_shown: bool) -> str:
        is_ascii = getattr(self.app, "ascii_glyphs", False)
        return write_label(self.title, self.key if is_key_shown else "", is_ascii=is_ascii)

    def render(self) -> Content:
        """Draw the key in its colour. On a filled or disabled button, that wouldn't be legible, so it is only bold."""
        label = Content.from_text(self.label)
        key_length = len(label.plain.removesuffix(self.title).rstrip()) if self.key else 0
        if self.key == ENTER and not self.has_class("-unrivalled"):
            return Content(self.title.center(label.cell_length))  # enter presses another; nothing may move
        if self.has_focus:
            label = label.stylize("underline")  # in CSS, it would also cross the empty rows of a tall button
        is_filled = self.styles.auto_color
        key_style = self.get_visual_style("key-button--key", partial=True)
        return label.stylize("bold" if is_filled or self.disabled else key_style, 0, key_length)


def fit_row(buttons: Sequence[KeyButton], width: int) -> None:
    """Leave out keys, beginning with the last button's, until a row of buttons fits."""
    excess = sum(button.measure() + GAP for button in buttons) - GAP - width
    for button in reversed(buttons):
        button.relabel(is_key_shown=excess <= 0)
        excess -= button.measure() - button.measure(is_key_shown=False)


def measure_offer(offer: Offer) -> int:
    """Return the width of the button that ``draw_button`` draws."""
    return len(write_label(offer.text, offer.key)) + PADDING


def draw_button(canvas: Canvas, x: int, y: int, offer: Offer) -> int:
    """Draw an offer on a canvas, as a ``KeyButton`` looks. Return the column after it."""
    label = write_label(offer.text, offer.key)
    x = canvas.put(x, y, f" {label.removesuffix(offer.text)}", "button-key", offer)
    return canvas.put(x, y, f"{offer.text} ", "button", offer)
