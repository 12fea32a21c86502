"""The proof page: the steps that verify a transaction or balance.

It shows the same verdict as ``chainroom verify-proof`` for the file that ``x`` saves. ``k`` changes one digit to
demonstrate which step detects it.
"""

from textual.app import ComposeResult

from app.base.entities import Entity
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.dialogs import build_save_dialog
from app.terminal.shell.panels import Panel
from app.terminal.views.explorer.merkle_tree import MerkleTree
from app.terminal.views.explorer.page import PageScreen
from app.terminal.widgets.run_memory import OfRun
from app.views.explorer.model import NotThere, Page
from app.views.explorer.proof import Proof, build_proof, build_proof_page, encode_document, tamper_with


class ProofPage(PageScreen):
    """The verdict, the trust assumptions, the steps and the Merkle tree."""

    AUTO_FOCUS = "Timeline"
    LIFE = "Steps"
    BINDINGS = get_bindings("proof")
    _proof: OfRun[Proof | None] = None
    _is_changed: OfRun[bool] = False

    def __init__(self, entity: Entity) -> None:
        super().__init__(entity)
        self.active = 1  # the steps come first

    def compose_panels(self) -> ComposeResult:
        """Yield the standard panels and the Merkle tree."""
        yield from super().compose_panels()
        yield MerkleTree(classes="panel")

    def show_body(self, session: Session) -> None:
        """Update the proof to the cursor, but keep it while the run is playing."""
        if self._page is None or not session.is_playing:
            super().show_body(session)

    def build_page(self, session: Session) -> Page | NotThere:
        """Return the proof, or the reason that there is none."""
        found = build_proof(session.simulation.world, self._entity, session.cursor_us)
        self._is_changed = False
        if isinstance(found, NotThere):
            self._proof = None
            return found
        return self._take(found)

    def _take(self, proof: Proof) -> Page:
        self._proof = proof
        self.query_one(MerkleTree).show(proof.levels, proof.leaf)
        return build_proof_page(proof)

    def get_panels(self) -> list[Panel]:
        """Return the standard panels and, for transactions, the Merkle tree."""
        has_tree = self._proof is not None and bool(self._proof.levels)
        return [*super().get_panels(), Panel(self.query_one(MerkleTree), "Merkle tree", has_tree)]

    @property
    def shows_own_result(self) -> bool:
        """Whether a digit is changed, which a second screen doesn't show."""
        return self._is_changed

    def action_change(self) -> None:
        """Change a digit of the document, or undo the change."""
        if self._proof is None:
            return
        if self._is_changed:
            self._page = None
            self.renew()
        else:
            self._is_changed = True
            self.show_page(self._take(tamper_with(self._proof)))

    def action_export(self) -> None:
        """Ask for a file name and save the document."""
        if self._proof is None:
            self.app.show_notice("There is no proof to save at this moment.")
            return
        message = "Saved the proof to {}. Verify it with chainroom verify-proof."
        self.app.push_screen(build_save_dialog(self._proof.name, encode_document(self._proof).decode(), message))
