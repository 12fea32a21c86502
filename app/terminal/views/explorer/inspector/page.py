"""The explorer's page when it shows real data: the same keys, with the meanings that they have there."""

from textual.events import Resize

from app.base.entities import Entity
from app.base.models import Choice
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.explorer.inspector.fetching import Fetching, prepare
from app.terminal.views.explorer.inspector.script import ScriptScreen
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.inspector.blocks import RealBlock
from app.views.explorer.inspector.layout import list_parts
from app.views.explorer.inspector.pages import MERKLE_PROOF, MERKLE_TREE, RealItem
from app.views.explorer.inspector.reading import Specimen, flip_bit
from app.views.explorer.inspector.transactions import RealTransaction
from app.views.explorer.model import Page

MAX_CHOICES = 400


class RealPage(EntityPage):
    """A real block or transaction."""

    BESIDE = (1, 1)
    DEFAULT_CSS = """
    RealPage.-real #page-body { layout: vertical; }
    RealPage.-real FieldList.panel { max-width: 100%; }
    """

    def show_page(self, page: Page) -> None:
        """Put real data's fields above its tables, since hashes and the checks' sentences need the whole width."""
        is_real = self._entity.kind == "real"
        self.set_class(is_real, "-real")
        super().show_page(self._entity.key.fit_page(self.app.size.width) if is_real else page)

    def on_resize(self, event: Resize) -> None:
        """Wrap the sentences anew."""
        if self._page is not None:
            self.show_page(self._page)

    def _get_exhibit(self) -> RealItem | None:
        """Return the selected real data, or else the page's; None on a page about the run."""
        entity = self._get_entity_of("real")
        return entity.key if entity is not None else None

    def _begin(self, entity: Entity) -> None:
        """Begin with the first table, which says most."""
        super()._begin(entity)
        if entity.kind == "real" and self.is_ready:
            self._focus_table(0)

    def show_exhibit(self, exhibit: RealItem) -> None:
        """Go to other real data."""
        self.go_to(Entity("real", exhibit))

    def _focus_table(self, index: int) -> None:
        table = self.query(VirtualTable)[index]
        panels = [panel.widget for panel in self.get_panels() if panel.is_there]
        if table in panels:
            self.active = panels.index(table)
            self.fold()
            table.focus()

    def open_chosen(self) -> None:
        """Open a transaction, or step through an input."""
        entity = self.get_chosen()[0]
        if entity is None or entity.kind != "real":
            super().open_chosen()
        elif entity.key.input is None:
            self.app.start(self._open_specimen, entity.key.specimen)
        else:
            self.action_debug()

    async def _open_specimen(self, specimen: Specimen) -> None:
        self.show_exhibit(await prepare(specimen))

    def action_debug(self) -> None:
        """Step through the scripts of the selected input, or of the first one."""
        exhibit = self._get_exhibit()
        payment = exhibit and exhibit.specimen
        if exhibit is None:
            super().action_debug()
        elif not isinstance(payment, RealTransaction) or payment.transaction.is_coinbase:
            self.app.show_notice("Scripts run only for the inputs of non-coinbase Bitcoin transactions.")
        elif payment.can_run(index := exhibit.input or 0):
            title = f"Input {index} of {payment.id.hex()[:16]}…"
            trace = payment.trace(index)
            verdict = payment.check_input(index).text if trace.error else ""
            self.app.push_screen(ScriptScreen(title, trace, payment.labels, payment.rules, verdict))
        else:
            Fetching(self.app).ask_sources(payment, self.show_exhibit)

    def action_proof(self) -> None:
        """Show the Merkle proof of a transaction, or the tree of a block."""
        exhibit = self._get_exhibit()
        if exhibit is None:
            super().action_proof()
            return
        if self._entity.kind != "real" or exhibit.specimen is not self._entity.key.specimen:
            self.show_exhibit(exhibit)
        titles = [table.title for table in exhibit.page.tables]
        merkle = [index for index, title in enumerate(titles) if title in (MERKLE_TREE, MERKLE_PROOF)]
        if merkle:
            self._focus_table(merkle[0])
        else:
            self.app.show_notice("A Merkle proof needs the whole block. Open the block first, then the transaction.")

    def action_tamper(self) -> None:
        """Change one bit of a field, and open the copy."""
        if self._entity.kind != "real":
            super().action_tamper()
            return
        specimen = self._entity.key.specimen
        fields = {part.start + len(part.data) // 2: part for part in list_parts(specimen)[:MAX_CHOICES]}
        fields |= {part.start: fields.pop(offset) for offset, part in [*fields.items()] if len(part.data) <= 8}
        names = {offset: part.name for offset, part in sorted(fields.items())}
        if isinstance(specimen, RealBlock) and specimen.block.transactions:
            names[len(specimen.raw) - 4] = "the last transaction"
        choices = [Choice(str(offset), name, f"byte {offset}") for offset, name in names.items()]

        def change(key: str | None) -> None:
            if key is not None:
                self.app.start(self._open_changed, specimen, int(key), names[int(key)])

        self.app.push_screen(ChoiceDialog("Change one bit of …", choices), change)

    async def _open_changed(self, specimen: Specimen, offset: int, name: str) -> None:
        self.show_exhibit(await prepare(lambda: flip_bit(specimen, offset, name)))
