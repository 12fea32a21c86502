"""The entity page, with links to other entities and a history for going back.

Links reuse the same screen, because mounting a new one is slow.
"""

from typing import NamedTuple

from textual.app import ComposeResult
from textual.screen import Screen
from textual.widget import Widget

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.models import Explanation
from app.run.blocks.index import get_including_block
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.panels import Panel
from app.terminal.shell.program import find_page
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.explorer.page import PageScreen
from app.terminal.views.explorer.safety import SafetyChart
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.selection import Selection
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.model import NotThere, Page
from app.views.explorer.pages import build_page
from app.views.explorer.transaction_safety import TITLE
from chain.node.transaction_records import TransactionRecord
from chain.units import Hash


class _Visit(NamedTuple):
    """A page in the history, with its focus and selections."""

    entity: Entity
    focused: Widget | None
    active: int
    selections: tuple[Selection | None, ...]
    """Of each list."""


class EntityPage(PageScreen):
    """Details of a block, transaction, address, event or list."""

    app: WalletProgram

    TABLES = 5
    BINDINGS = get_bindings("page")

    def __init__(self, entity: Entity) -> None:
        super().__init__(entity)
        self._trail: list[_Visit] = []

    def build_page(self, session: Session) -> Page | NotThere:
        """Return the entity's page."""
        simulation = session.simulation
        return build_page(simulation, get_holders(self.app, simulation.world), self._entity, session.cursor_us)

    def compose_panels(self) -> ComposeResult:
        """Yield the timeline, the safety chart and the tables."""
        life, *tables = super().compose_panels()
        yield from (life, SafetyChart(classes="panel"), *tables)

    def get_panels(self) -> list[Panel]:
        """Return the standard panels, with the chart after the timeline."""
        panels = super().get_panels()
        chart = self.query_one(SafetyChart)
        return [*panels[:2], Panel(chart, TITLE, chart.curve is not None), *panels[2:]]

    def show_page(self, page: Page) -> None:
        """Update the panels, including the chart."""
        self.query_one(SafetyChart).show(page.build_safety)
        super().show_page(page)

    def focus_safety(self) -> TransactionRecord | None:
        """Focus the chart, if there is one. Return its payment, or None if it shows no probabilities."""
        chart = self.query_one(SafetyChart)
        if chart.curve is None:
            return None
        if not chart.display:
            self.active = [panel.widget for panel in self.get_panels()].index(chart)
            self.fold()
        chart.focus()
        return self.app.world.transactions.get(Hash(self._entity.key)) if chart.curve.percent else None

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected entity and explanation, for the chart its assumptions."""
        chart = self.focused
        if isinstance(chart, SafetyChart) and chart.curve is not None:
            return None, chart.curve.why
        return super().get_chosen()

    def on_mount(self) -> None:
        """Show the entity without waiting for the next frame."""
        self._begin(self._entity)

    # Navigation ------------------------------------------------------------------------------------------------------

    def start(self, entity: Entity) -> None:
        """Reset the screen to show an entity."""
        self._trail.clear()
        self._begin(entity)

    def go_to(self, entity: Entity) -> None:
        """Open another entity. Escape returns to this one, with its selections."""
        selections = tuple(lines.selection for lines in self.query(LinesWidget))
        self._trail.append(_Visit(self._entity, self.focused, self.active, selections))
        self._begin(entity)

    def _begin(self, entity: Entity) -> None:
        self._entity = entity
        self.app.release_aim(self.aim)  # it was about the former entity
        self.pace.reset()
        if not self.is_ready:
            return
        is_list = entity.kind == "list"
        self.active = int(is_list)  # lists open on their table
        self.query_one(SafetyChart).percent = 0
        for lines in self.query(LinesWidget):
            lines.forget_selection()
        self.show_body(self.app.run_shown)
        (self.query(VirtualTable).first() if is_list else self.query_one(FieldList)).focus()

    def action_back(self) -> None:
        """Return to the previous page, or close the screen."""
        if not self._trail:
            super().action_back()
            return
        visit = self._trail.pop()
        self._begin(visit.entity)
        self.active = visit.active
        self.fold()
        for lines, selection in zip(self.query(LinesWidget), visit.selections, strict=True):
            lines.restore(selection)
        if visit.focused is not None:
            visit.focused.focus()

    def action_turn(self, step: int) -> None:
        """Go to the next or previous block or event."""
        entity = None
        if self._page is not None:
            entity = self._page.next if step > 0 else self._page.previous
        if entity is not None:
            self._entity = entity
            self.app.show()
        elif self._entity.kind in ("block", "event"):
            self.app.show_notice("There is nothing further in this direction yet.")
        else:
            self.app.show_notice("Next and Previous only work for blocks and events.")

    # Further pages ---------------------------------------------------------------------------------------------------

    def _get_entity_of(self, *kinds: str) -> Entity | None:
        """Return the selected entity or else the page's own, if it is of one of these kinds."""
        return next(
            (
                entity
                for entity in (self.get_focused_entity(), self._entity)
                if entity is not None and entity.kind in kinds
            ),
            None,
        )

    def _push(self, screen: Screen[None] | None, hint: str) -> None:
        """Open a page. If there is none, show ``hint``."""
        if screen is None:
            self.app.show_notice(hint)
        else:
            self.app.push_screen(screen)

    def action_proof(self) -> None:
        """Open the proof of the transaction or balance."""
        from app.terminal.views.explorer.proof import ProofPage

        entity = self._get_entity_of("transaction", "address")
        hint = f"Only transactions and balances can be proved. Select one, then press {name_key('page.proof')}."
        self._push(entity and ProofPage(entity), hint)

    def action_tamper(self) -> None:
        """Open the tampering page for the block, or for the one that includes the transaction."""
        from app.terminal.views.explorer.tampering import TamperPage

        entity = self._get_entity_of("block")
        paid = self._get_entity_of("transaction")
        key = entity and entity.key
        payment = paid and Hash(bytes(paid.key))
        if entity is None and payment:
            record = self.app.world.transactions.get(payment)
            block = record and get_including_block(self.app.world, record, self.app.run_shown.cursor_us)
            key = block and block.hash
        page = TamperPage(Hash(key), payment=payment) if isinstance(key, bytes) else None
        self._push(
            page,
            "This isn't in a block yet. Wait until it is included, or choose a block, "
            f"then press {name_key('page.tamper')}.",
        )

    def action_debug(self) -> None:
        """Open the debugger for the transaction."""
        entity = self._get_entity_of("transaction")
        session = self.app.run_shown
        screen = None
        if entity is not None:
            build_debugger = find_page("views.contracts.debugger:build_debugger_screen")
            screen = build_debugger(session.simulation.world, Hash(entity.key), session.cursor_us)
        self._push(
            screen,
            f"Select a confirmed transaction that created or called a contract, then press {name_key('page.debug')}.",
        )


def show_safety(app: WalletProgram) -> None:
    """Show the risk of the selected payment or, if no block has it, of the first one in the chain."""
    session = app.run_shown
    screen = app.screen
    paid = screen.get_focused_entity() if isinstance(screen, RunScreen) else None
    world = session.simulation.world
    at_us = session.cursor_us
    record = world.transactions.get(Hash(paid.key)) if paid is not None and paid.kind == "transaction" else None
    if paid is None or record is None or get_including_block(world, record, at_us) is None:
        known = (record for record in world.transactions.records if get_including_block(world, record, at_us))
        if (first := next(known, None)) is None:
            app.show_notice("No block contains a payment yet. Let the clock run, then try again.")
            return
        paid = Entity("transaction", first.id)
    app.open_entity(paid)
    if isinstance(app.screen, EntityPage):
        app.screen.call_after_refresh(app.screen.focus_safety)
