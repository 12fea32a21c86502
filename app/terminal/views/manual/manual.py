"""The manual inside the program: its contents with a search, and a reader for one page."""

from typing import Final

from textual.app import ComposeResult

from app.base.models import Choice
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.program import Program
from app.terminal.views.manual.page_text import PageText
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.views.manual.pages import ManualSection, find_group, follow_link, read_pages
from app.views.manual.search import Match, list_stems, search
from chain.errors import ChainroomError

MISSING: Final = "This copy of chainroom was built without its manual."


class ManualContents(ChoiceDialog):
    """The pages of the manual. Type to search all of their text."""

    def __init__(self) -> None:
        self._query = ""
        super().__init__("Manual", _list_pages(), hint="type to search the whole manual")

    def find(self, text: str) -> list[Choice]:
        """Return the pages, or the sections that contain the words."""
        self._query = text
        if not text.strip():
            return _list_pages()
        lines = {line.key: line for line in map(_build_line, search(text))}  # a page may repeat a heading
        return [*lines.values()]

    def choose(self, key: str) -> None:
        """Open the page over the contents, so that escape returns to them."""
        section = follow_link("", key)
        if section is not None:
            self.app.push_screen(ManualReader(section, self._query))


class ManualReader(Modal[None]):
    """A page of the manual."""

    DEFAULT_CSS = """
    ManualReader { align: center middle; background: $background; }
    ManualReader PageText {
        width: 110; max-width: 100%; height: 100%; padding: 0 0 0 1; background: $surface;
        border: round $primary; border-title-color: $primary; border-title-style: bold; border-subtitle-color: $muted;
    }
    """
    BINDINGS = [bind("escape", "close", "manual.close", "Go back")]

    def __init__(self, section: ManualSection, query: str = "") -> None:
        super().__init__()
        self._text = PageText(section, list_stems(query))
        self._text.border_title = f"Manual · {read_pages()[section.page][0].title}"
        self._text.border_subtitle = build_way_back("↑ ↓ scroll · ← → links · esc back")

    def compose(self) -> ComposeResult:
        yield self._text

    def on_page_text_link_opened(self, message: PageText.LinkOpened) -> None:
        """Open the linked page over this one."""
        self.app.push_screen(ManualReader(message.section))


def _build_line(match: Match) -> Choice:
    """Return the line of a match: its page, and beside it the heading, which alone may say little."""
    section = match.section
    opening = read_pages()[section.page][0]
    heading = "" if section is opening else section.title
    return Choice(f"{section.page}#{section.anchor}", opening.title, heading, detail=match.excerpt)


def _list_pages() -> list[Choice]:
    choices = []
    group = ""
    for page, sections in read_pages().items():
        if find_group(page) != group:
            group = find_group(page)
            choices.append(Choice("", group))
        passages = [passage for section in sections[:2] for passage in section.passages]
        choices.append(Choice(page, sections[0].title, detail=" ".join(passages[:2])))
    return choices


def open_manual(app: Program, link: str = "") -> None:
    """Open the contents, or a page such as ``protocols/raft``. Raises ChainroomError."""
    if not read_pages():
        raise ChainroomError(MISSING)
    section = follow_link("", link)
    app.push_screen(ManualContents() if section is None else ManualReader(section))
