"""A page of the manual as scrolling text with links.

Rich lays out the Markdown. Textual's own widget mounts one for each paragraph and cell, which takes seconds here.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from rich.console import Console
from rich.markdown import Markdown
from rich.segment import Segment
from rich.style import Style
from rich.theme import Theme
from textual import events
from textual.geometry import Offset, Size
from textual.message import Message
from textual.scroll_view import ScrollView
from textual.selection import Selection
from textual.strip import Strip

from app.terminal.widgets.keys import bind
from app.terminal.widgets.pens import PEN, build_pens
from app.terminal.widgets.selectable_text import extract_text, make_selectable
from app.views.manual.pages import ManualSection, follow_link, read_pages

PENS: Final = {
    **{f"h{level}": "title" for level in range(1, 7)},
    **dict.fromkeys(("code", "list", "item.number"), "accent"),
    "link_url": "text",
    "block_quote": "muted",
    "table.border": "border",
    "table.header": "strong",
}
"""The pens for Rich's Markdown elements."""


class _Link(NamedTuple):
    """The cells of a link on one line."""

    y: int
    start: int
    end: int
    target: ManualSection


class PageText(ScrollView, can_focus=True):
    """The text of a page. The words that were searched for are marked."""

    DEFAULT_CSS = "PageText { overflow-x: hidden; overflow-y: scroll; scrollbar-size-vertical: 1; }"
    BINDINGS = [
        bind("right", "select(1)", "text.next", "Select the next link"),
        bind("left", "select(-1)", "text.previous", "Select the previous link"),
        bind("enter", "open", "text.open", "Follow the selected link"),
    ]

    @dataclass
    class LinkOpened(Message):
        """The user followed a link."""

        section: ManualSection

    def __init__(self, section: ManualSection, words: Sequence[str]) -> None:
        super().__init__()
        self._section = section
        self._words = re.compile(f"({'|'.join(map(re.escape, words))})", re.IGNORECASE) if words else None
        self._lines: list[Strip] = []
        self._links: list[_Link] = []
        self._selected: _Link | None = None
        self._width = 0

    def on_resize(self) -> None:
        """Lay the page out for the width, and show the section that was asked for."""
        width = self.size.width - 2
        if width == self._width or width < 1:
            return
        self._width = width
        self._lines = []
        self._links = []
        self._selected = None
        console = Console(width=width, theme=self._build_theme())
        top = 0
        for section in read_pages()[self._section.page]:
            top = len(self._lines) if section == self._section else top
            markdown = Markdown(section.markdown, code_theme="ansi_dark")
            for element in markdown.parsed:
                element.info = ""  # code without colours, which suit no theme
            for line in console.render_lines(markdown, pad=False):
                self._add_line(line)
            self._lines.append(Strip([]))
        self.virtual_size = Size(width, max(len(self._lines), top + self.size.height))
        self.call_after_refresh(self.scroll_to, y=top, animate=False)

    def _get_pens(self) -> list[Style]:
        variables = tuple(self.app.theme_variables.items())
        return build_pens(variables, self.background_colors[1], Style.null(), has_colour=not self.app.no_color)

    def _build_theme(self) -> Theme:
        pens = self._get_pens()
        return Theme({f"markdown.{element}": pens[PEN[pen]] for element, pen in PENS.items()})

    def _add_line(self, line: list[Segment]) -> None:
        """Note a line's links. Those that lead out of the manual are shown as plain text."""
        segments: list[Segment] = []
        x = 0
        for segment in line:
            style = segment.style or Style.null()
            target = follow_link(self._section.page, style.link) if style.link else None
            if target is not None:
                self._links.append(_Link(len(self._lines), x, x + segment.cell_length, target))
            style = style.update_link(None) + Style(underline=target is not None)
            segments += self._mark(segment.text, style)
            x += segment.cell_length
        self._lines.append(Strip(segments))

    def _mark(self, text: str, style: Style) -> Iterator[Segment]:
        parts = [text] if self._words is None else self._words.split(text)
        for index, part in enumerate(parts):
            yield Segment(part, style + Style(reverse=True) if index % 2 else style)

    def render_line(self, y: int) -> Strip:
        index = y + self.scroll_offset.y
        line = self._lines[index] if index < len(self._lines) else Strip([])
        link = self._selected
        if link is not None and link.y == index:
            selected = line.crop(link.start, link.end).apply_style(Style(reverse=True, bold=True))
            line = Strip.join([line.crop(0, link.start), selected, line.crop(link.end)])
        line = line.adjust_cell_length(self.size.width, Style.null()).apply_style(self.rich_style)
        return make_selectable(line, Offset(0, index), self.text_selection, self._get_pens()[PEN["cursor"]])

    def get_selection(self, selection: Selection) -> tuple[str, str]:
        return extract_text([line.text for line in self._lines], selection)

    def action_select(self, step: int) -> None:
        """Select the next or previous of the visible links."""
        top = self.scroll_offset.y
        visible = [link for link in self._links if top <= link.y < top + self.size.height]
        if self._selected in visible:
            self._selected = visible[(visible.index(self._selected) + step) % len(visible)]
        else:
            self._selected = visible[0] if visible else None
        self.refresh()

    def action_open(self) -> None:
        """Follow the selected link."""
        if self._selected is not None:
            self.post_message(self.LinkOpened(self._selected.target))

    def on_click(self, event: events.Click) -> None:
        """Follow a link."""
        cell = event.get_content_offset(self)
        for link in self._links:
            if cell is not None and link.y == cell.y + self.scroll_offset.y and link.start <= cell.x < link.end:
                self.post_message(self.LinkOpened(link.target))
