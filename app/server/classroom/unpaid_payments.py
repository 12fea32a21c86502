"""Repeats the payments that the move to a larger network has left behind, and names them for the teacher."""

from app.base.formatting import format_coins, plural
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.classes.unpaid import can_repeat, list_unpaid, repeat_unpaid
from app.server.classroom.roster import Roster
from app.server.host import SessionHost
from chain.consensus.block_tree import BlockRecord
from chain.ledger.transaction import SignedTransaction
from chain.units import Address


class UnpaidPayments:
    """Those of a host's run."""

    def __init__(self, host: SessionHost, roster: Roster) -> None:
        self._host = host
        self._roster = roster
        self._checked: BlockRecord | None = None

    def follow(self) -> None:
        """After each new block, send those that can be paid."""
        session = self._host.session
        if not session.bookmarks or not session.is_at_work or session.is_busy:
            return
        head = get_canonical(self._host.world, self._host.now_us)
        if head is not self._checked:
            self._checked = head
            repeat_unpaid(session)

    def list_warnings(self) -> list[str]:
        """Return which payments are missing, and how each can still be made."""
        unpaid = list_unpaid(self._host.session)
        waiting = [signed for signed in unpaid if can_repeat(self._host.world, signed)]
        void = [signed for signed in unpaid if signed not in waiting]
        warnings = []
        if waiting:
            advice = "Each is repeated as soon as its sender can pay. You can give coins in the list of students."
            warnings.append(f"{self._describe_all(waiting)} {advice}")
        if void:
            warnings.append(f"{self._describe_all(void)} Only the sender can make such a payment again.")
        return warnings

    def _describe_all(self, payments: list[SignedTransaction]) -> str:
        listed = "; ".join(map(self._describe, payments))
        return f"The larger network lacks {plural(len(payments), 'payment')}: {listed}."

    def _describe(self, signed: SignedTransaction) -> str:
        ledger = self._host.world.setup.ledger
        payments = signed.transaction.action.get_payments()
        sender = self._name(signed.sender)
        parts = (f"{format_coins(one.amount, ledger)} from {sender} to {self._name(one.recipient)}" for one in payments)
        return ", ".join(parts) or f"a transaction from {sender}"

    def _name(self, address: Address) -> str:
        names = (student.name for student in self._roster.list_all() if student.address == address)
        return next(names, None) or Holders(self._host.world).describe(address)
