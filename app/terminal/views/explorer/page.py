"""Base of the explorer's pages: a title, fields, a timeline and tables.

At 80×24, one panel is visible at a time. ``enter`` opens the selected entity, and escape goes back. Pages show the
state at the cursor, or a message if the entity did not exist yet.
"""

import re
from typing import ClassVar, Final

from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.content import Content
from textual.widgets import Static

from app.base.entities import Entity
from app.base.models import Explanation
from app.base.text import clean, clip
from app.run.session import Session
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.pens import get_style
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.timeline import Timeline
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.model import NotThere, Page

TITLE_ROWS: Final = 6


class PageScreen(Panels, RunScreen):
    """Details from the explorer."""

    TABLES: ClassVar[int] = 0
    """Maximum number of tables."""
    LIFE: ClassVar[str] = "History"
    """Title of the timeline."""
    DEFAULT_CSS = """
    PageScreen #page-title { height: auto; max-height: 6; padding: 0 1; }
    PageScreen #page-none { display: none; height: 1fr; content-align: center middle; text-align: center; }
    PageScreen FieldList.panel { max-width: 64; }
    PageScreen #page-right { width: 1fr; height: 1fr; }
    PageScreen.-empty #page-body, PageScreen.-empty #page-title { display: none; }
    PageScreen.-empty #page-none { display: block; }
    PageScreen.-folded FieldList.panel { max-width: 100%; }
    """
    _page: OfRun[Page | None] = None

    def __init__(self, entity: Entity) -> None:
        super().__init__()
        self._entity = entity

    def build_page(self, session: Session) -> Page | NotThere:
        """Return what to show at the cursor."""
        raise NotImplementedError

    def compose_body(self) -> ComposeResult:
        """Lay out the title above the fields, timeline and tables."""
        yield Static(id="page-title", markup=False)
        yield Static(id="page-none", markup=False)
        with Horizontal(id="page-body"):
            yield FieldList(classes="panel")
            with Vertical(id="page-right", classes="panels"):
                yield from self.compose_panels()

    def compose_panels(self) -> ComposeResult:
        """Yield the panels beside the fields."""
        yield Timeline(classes="panel")
        for _ in range(self.TABLES):
            yield VirtualTable((), classes="panel")

    def show_body(self, session: Session) -> None:
        """Update the page to the cursor."""
        if not self.pace.is_due(session, self._entity, self.app.is_presenting):
            return
        page = self.build_page(session)
        self.set_class(isinstance(page, NotThere), "-empty")
        if isinstance(page, NotThere):
            self._page = None
            self.query_one("#page-none", Static).update(f"{page.title}\n\n{page.message}")
        else:
            self.show_page(page)

    def show_page(self, page: Page) -> None:
        """Fill the panels."""
        self._page = page
        self.query_one(FieldList).show(page.fields)
        self.query_one(Timeline).show(page.timeline)
        for widget, table in zip(self.query(VirtualTable), page.tables, strict=False):
            widget.show_table(table)
        self.fold()

    def fold(self) -> None:
        """Show the panels that fit, and above them as many whole sentences as fit."""
        super().fold()
        title = self.query_one("#page-title", Static)
        page = self._page
        if page is None:
            return
        state = f"   {clean(page.state, 240)}", get_style(page.tone)
        sentences = re.split(r"(?<=[.?!]) ", clean(page.meaning, 320))
        texts = (
            Content.assemble((clip(page.title, 80), "bold"), state, ("\n" + " ".join(sentences[:count]), "$muted"))
            for count in range(len(sentences), 0, -1)
        )
        width = title.content_size.width or self.size.width
        fitting = (text for text in texts if text.get_height({}, width) <= TITLE_ROWS)
        title.update(next(fitting, Content.assemble((clip(page.title, 80), "bold"), state)))

    def get_panels(self) -> list[Panel]:
        """Return the fields, the timeline and the tables."""
        page = self._page
        if page is None:
            return []
        count = len(page.tables)
        return [
            Panel(self.query_one(FieldList), "Fields", bool(page.fields)),
            Panel(self.query_one(Timeline), self.LIFE, bool(page.timeline)),
            *(Panel(table, table.model.title, index < count) for index, table in enumerate(self.query(VirtualTable))),
        ]

    def get_subject(self) -> Entity | None:
        """Return the page's entity if it exists at the cursor."""
        return self._entity if self._page is not None else None

    def open_chosen(self) -> None:
        """Open the selected entity, or explain it if it is the page's own."""
        if self.get_aimed()[0] == self._entity:
            self.action_why()
        else:
            super().open_chosen()

    def get_why(self) -> Explanation | None:
        """Return an explanation of the selected line, or else of the page's entity."""
        entity, why = self.get_aimed()
        if why is None and self._page is not None and entity in (None, self._entity):
            return self._page.explain()
        return why
