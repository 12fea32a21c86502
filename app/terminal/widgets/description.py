"""Descriptions in a fixed space: they end at a sentence, or else with an ellipsis."""

import re
from typing import Any, Final

from textual.content import Content
from textual.widget import Widget

from app.base.text import clean, wrap

MAX_CELLS: Final = 600


def fit_sentences(text: str, width: int, rows: int) -> list[str]:
    """Return the lines of as many whole sentences as fit. A question is not shown without its answer."""
    sentences = re.split(r"(?<=[.!]) ", clean(text, MAX_CELLS))
    for count in range(len(sentences), 0, -1):
        lines = wrap(" ".join(sentences[:count]), width)
        if len(lines) <= rows:
            return lines
    return []


class Description(Widget):
    """Plain text about a highlighted line. Its height is set by its owner, so that the list doesn't jump."""

    DEFAULT_CSS = "Description { text-wrap: nowrap; text-overflow: ellipsis; }"

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._text = ""
        self._last_lines: tuple[str, ...] = ()

    def show(self, text: str, *last_lines: str) -> None:
        """Show a text, above lines that are never left out."""
        self._text = clean(text, MAX_CELLS)
        self._last_lines = last_lines
        self.refresh()

    def render(self) -> Content:
        """Fit the text to the present size."""
        width = max(2, self.size.width)
        rows = max(1, self.size.height - len(self._last_lines))
        lines = fit_sentences(self._text, width, rows) or wrap(self._text, width, max_lines=rows, placeholder="…")
        return Content("\n".join([*lines, *self._last_lines]))
