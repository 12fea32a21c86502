"""The partially signed payments that the user has neither sent nor discarded.

Each is a file of its own beside the wallets, in the format that signers exchange. A payment is identified by its
transaction. Files that can't be read, or whose payment isn't valid in the open run, are left alone.
"""

from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Final

from app.base.storage.atomic import explain_errors, read_whole, remove_file, write_whole
from app.base.storage.database import hold_file
from app.views.wallet.multisig_proposals import (
    LIMIT_CHARACTERS,
    MultisigProposal,
    combine,
    format_proposal,
    parse_proposal,
)
from chain.errors import ChainroomError
from chain.ledger.parameters import LedgerParameters

_STEM: Final = "partially-signed"


class UnsentProposals:
    """The payments in a folder, which several windows may share."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._first_path = folder / f"{_STEM}.json"
        """Its lock guards all the files."""
        self._unwritten: list[MultisigProposal] = []
        """Payments that could not be stored, and are remembered until the program ends."""

    def list_all(self, ledger: LedgerParameters) -> list[MultisigProposal]:
        """Return each payment once, with all its signatures."""
        copies = [*self._read(ledger).values(), *self._unwritten]
        transactions = dict.fromkeys(copy.transaction for copy in copies)
        return [combine(copy for copy in copies if copy.transaction == wanted) for wanted in transactions]

    def list_rivals(self, proposal: MultisigProposal) -> list[MultisigProposal]:
        """Return the account's other payments with the same nonce."""
        transaction = proposal.transaction
        return [
            other
            for other in self.list_all(proposal.ledger)
            if other.policy == proposal.policy
            and other.transaction != transaction
            and (other.transaction.chain_id, other.transaction.nonce) == (transaction.chain_id, transaction.nonce)
        ]

    def complete(self, proposal: MultisigProposal) -> MultisigProposal:
        """Return a payment together with the signatures that are kept for it."""
        kept = (other for other in self.list_all(proposal.ledger) if other.transaction == proposal.transaction)
        return combine([proposal, *kept])

    def keep(self, proposal: MultisigProposal) -> None:
        """Store a payment, or add its signatures to the stored one. Raises StorageError, but still remembers it."""
        self._unwritten.append(proposal)
        with hold_file(self._first_path):
            paths = self._list_paths(proposal) or [self._choose_free_path()]
            write_whole(paths[0], format_proposal(self.complete(proposal)).encode())
        self._forget(proposal)

    def remove(self, proposal: MultisigProposal) -> None:
        """Delete a payment and its signatures. Raises StorageError."""
        self._forget(proposal)
        if not self._list_paths(proposal):  # the folder may be read-only
            return
        with hold_file(self._first_path):
            for path in self._list_paths(proposal):
                with explain_errors(path, "cannot be deleted: %s"):
                    remove_file(path)

    def _forget(self, proposal: MultisigProposal) -> None:
        self._unwritten = [other for other in self._unwritten if other.transaction != proposal.transaction]

    def _read(self, ledger: LedgerParameters) -> dict[Path, MultisigProposal]:
        stored = {}
        for path in sorted(self._folder.glob(f"{_STEM}*.json"), key=lambda path: (len(path.name), path.name)):
            with suppress(ChainroomError, UnicodeDecodeError):
                stored[path] = parse_proposal(read_whole(path, LIMIT_CHARACTERS).decode(), ledger)
        return stored

    def _list_paths(self, proposal: MultisigProposal) -> list[Path]:
        stored = self._read(proposal.ledger)
        return [path for path, other in stored.items() if other.transaction == proposal.transaction]

    def _choose_free_path(self) -> Path:
        if not self._first_path.exists():
            return self._first_path
        paths = (self._folder / f"{_STEM}-{number}.json" for number in count(2))
        return next(path for path in paths if not path.exists())
