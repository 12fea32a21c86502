"""Fields that show whatever is pasted into them harmlessly, and take it once.

What a person pastes may hold control characters that move the cursor, marks that reverse other text, or halves of
characters no terminal can write. The fields keep the text as it came, so that a check can say what is wrong with it and
a signature over it stays one, and draw a replacement character in its place.
Source: "Trojan Source" (CVE-2021-42574).
"""

import re
import unicodedata
from collections.abc import Callable
from typing import Any, Final

from rich.segment import Segment
from textual import events
from textual.binding import Binding
from textual.geometry import Offset
from textual.strip import Strip
from textual.widgets import Input, TextArea
from textual.widgets.input import Selection

from app.terminal.widgets.internals import get_key_bindings

FOCUSED_FIELD: Final = "background: $primary 25% !important;"
"""The style of the field with the focus. It wins over the background that a screen gives to its fields."""
SELECT_ALL: Final = Binding("ctrl+a", "select_all", "Select the text", show=False)
"""As in browsers and editors. Terminals go to the beginning, which the home key does, too."""
LETTER_KEYS: Final = ("backspace", "shift+backspace")
WORD_KEYS: Final = ("ctrl+w", "ctrl+backspace", "alt+backspace")
"""The keys that delete a letter, and a word, before the cursor. Textual's differ (Textualize/textual#6612)."""
DELETE_LETTER: Final = Binding(",".join(LETTER_KEYS), "delete_left", "Delete the previous letter", show=False)
_WORD_START: Final = re.compile(r"(?<=\W)\w")
_DANGEROUS: Final = {"Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"}
_LINE_BREAKS: Final = "\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029"
"""Those of ``str.splitlines``."""
REPLACEMENT: Final = "\ufffd"


def make_visible(text: str) -> str:
    """Return a text in which every character that could do something else than stand there is replaced."""
    if text.isascii() and text.isprintable():
        return text
    return "".join(REPLACEMENT if unicodedata.category(letter) in _DANGEROUS else letter for letter in text)


def make_strip_visible(strip: Strip) -> Strip:
    """Return a row of cells in which nothing can move the cursor or turn text around."""
    if all(make_visible(segment.text) is segment.text for segment in strip):
        return strip
    return Strip([Segment(make_visible(segment.text), segment.style, segment.control) for segment in strip])


def erase(text: str, key: str) -> str | None:
    """Return what a key leaves of a text, as at the end of a field; None if the key deletes nothing."""
    if key in LETTER_KEYS:
        return text[:-1]
    if key in WORD_KEYS:
        return text[: max((word.start() for word in _WORD_START.finditer(text)), default=0)]
    return "" if key == "ctrl+u" else None


class PlainInput(Input):
    """A line to type or paste into."""

    BINDINGS = [
        SELECT_ALL,
        DELETE_LETTER,
        Binding(",".join(WORD_KEYS), "delete_left_word", "Delete the previous word", show=False),
        Binding("alt+delete", "delete_right_word", "Delete the next word", show=False),
    ]
    DEFAULT_CSS = f"""
    PlainInput > .input--placeholder {{ text-style: italic; }}
    PlainInput.-too-long {{ color: $error; }}
    PlainInput:focus {{ {FOCUSED_FIELD} }}
    """

    def __init__(
        self,
        value: str = "",
        take_paste: Callable[[str], bool] | None = None,
        *,
        max_length: int = 0,
        is_in_form: bool = False,
        **options: Any,
    ) -> None:
        """``take_paste`` may deal with a pasted text itself; it returns whether it did.

        A text beyond ``max_length`` stays, so that it can be shortened, but enter doesn't submit it. A form says why in
        its own line; elsewhere, a notice does.
        """
        self._limit = max_length  # before the value, whose watcher needs it
        super().__init__(value, **options)
        self._is_in_form = is_in_form
        self._take_paste = take_paste
        self._is_entered = False
        """Whether the field has just got the focus."""

    @property
    def excess(self) -> str:
        """A sentence that names the limit, if the user has entered too much; otherwise empty."""
        if not self.has_class("-too-long"):
            return ""
        return f"This text is too long: it has {len(self.value)} characters, and the limit is {self._limit}."

    def replace(self, text: str, start: int, end: int) -> None:
        """Make an edit of the user's. Only these count against the limit, not what the program has filled in."""
        length = len(self.value)
        super().replace(text, start, end)
        if 0 < self._limit < len(self.value) and len(self.value) > length and not self.excess:
            self.add_class("-too-long")
            self._show_excess()

    def watch_value(self, value: str) -> None:
        """Accept the text again once it fits."""
        if len(value) <= self._limit:
            self.remove_class("-too-long")

    async def action_submit(self) -> None:
        """Submit the text, if it fits."""
        if self.excess:
            self._show_excess()
        else:
            await super().action_submit()

    def _show_excess(self) -> None:
        if not self._is_in_form:
            self.notify(self.excess, severity="warning", markup=False)

    def on_focus(self, event: events.Focus) -> None:
        self._is_entered = not event.from_app_focus

    async def on_mouse_up(self, _: events.MouseUp) -> None:
        """Select the text with the first click, as the tab key does. The next one moves the cursor."""
        if self._is_entered and self.select_on_focus and self.selection.is_empty:
            self.select_all()
        self._is_entered = False

    def on_click(self, event: events.Click) -> None:
        """Select a word with a double click, and everything with a third click. A password shows no words."""
        if event.chain == 2 and not self.password:
            cursor = self.cursor_position
            start = self.value.rfind(" ", 0, cursor) + 1
            end = f"{self.value} ".index(" ", cursor)
            self.selection = Selection(start, end)
        elif event.chain > 1:
            self.select_all()

    async def on_key(self, event: events.Key) -> None:
        """Run the keys of the field here: if the app ran them, letters typed later would overtake them."""
        self._is_entered = False
        for binding in get_key_bindings(self, event.key):
            if await self.app.run_action(binding.action, self):
                event.stop()
                event.prevent_default()
                return

    def on_paste(self, event: events.Paste) -> None:
        """Offer the text to ``take_paste``. Otherwise Textual's handler, which runs next, inserts it."""
        event.stop()
        if self._take_paste is not None and self._take_paste(event.text):
            event.prevent_default()
        else:
            event.text = self.read_paste(event.text)

    def read_paste(self, text: str) -> str:
        """Return a text as one line. Line breaks at its ends go, and the others become spaces."""
        return " ".join(text.strip(_LINE_BREAKS).splitlines())

    def render_line(self, y: int) -> Strip:
        """Draw the line without anything dangerous."""
        return make_strip_visible(super().render_line(y))


class PlainArea(TextArea):
    """Several lines to type or paste into."""

    BINDINGS = [SELECT_ALL, DELETE_LETTER]
    DEFAULT_CSS = """
    PlainArea { border: tall $line; padding: 0 1; background: $panel; }
    PlainArea:focus { border: tall $primary; }
    """

    def __init__(self, text: str = "", **options: Any) -> None:
        super().__init__(text, tab_behavior="focus", **options)

    def scroll_cursor_visible(self, center: bool = False, animate: bool = False) -> Offset:
        """Scroll to the cursor, unless its line has gone.

        Undo and redo resize the text before they move the cursor, and scroll in between (Textualize/textual#6686).
        """
        row, _ = self.cursor_location
        if row >= self.document.line_count:
            return Offset(0, 0)
        return super().scroll_cursor_visible(center, animate)

    def watch_virtual_size(self) -> None:
        self.call_after_refresh(self._show_overflow)

    def watch_scroll_y(self, old_value: float, new_value: float) -> None:
        super().watch_scroll_y(old_value, new_value)
        self._show_overflow()

    def _show_overflow(self) -> None:
        """Say at the lower border that there is more, since a scrollbar is easily overlooked."""
        self.border_subtitle = "↓ more" if self.scroll_y < self.max_scroll_y else ""

    def render_line(self, y: int) -> Strip:
        """Draw a row without anything dangerous."""
        return make_strip_visible(super().render_line(y))
