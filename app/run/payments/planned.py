"""Turns the transactions that were sent by hand into a scenario's payments, which are signed anew in each run."""

from collections import Counter
from collections.abc import Collection, Sequence
from typing import NamedTuple

from app.run.blocks.index import get_including_block
from app.run.blocks.movements import read_transfer
from chain.errors import InvalidInput
from chain.ledger.actions import Call, Create, Transfer
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.scenario_words import read_coins
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.planned_payment import LAST_PERSON, Pay
from chain.simulation.simulation import Simulation
from chain.units import Address, format_amount
from chain.wallet.address import encode_address


class _Sent(NamedTuple):
    """A transaction that its node has accepted."""

    position: int
    """In the log."""
    node: int
    signed: SignedTransaction


class PlannedPayments:
    """The payments in a run's log. ``own`` are the user's accounts, which all become ``you``."""

    def __init__(self, run: Simulation, own: Collection[Address]) -> None:
        self.by_position: dict[int, list[Pay]] = {}
        """By the position of their command in the log."""
        self.left_out = Counter[str]()
        """The numbers of all else, by noun."""
        self._world = run.world
        self._participants = {entry.command.address for entry in run.log if isinstance(entry.command, c.TakeNode)}
        groups = self._group_by_nonce(run.log)
        senders = () if self._participants else [sender for sender, _ in groups]
        self._ranks = dict.fromkeys([*own, *senders], LAST_PERSON)
        self._ranks |= {person.address: rank for rank, person in enumerate(get_people(run.world))}
        self._miners = {address: f"n{node:02d}" for node, address in enumerate(run.world.setup.proposers)}
        """Their addresses depend on the seed."""
        for versions in groups.values():
            self._plan(versions)

    def _group_by_nonce(self, log: Sequence[c.CommandEntry]) -> dict[tuple[Address, int], list[_Sent]]:
        groups: dict[tuple[Address, int], list[_Sent]] = {}
        for position, entry in enumerate(log):
            if not isinstance(entry.command, c.SubmitTransaction):
                continue
            signed = decode_transaction(entry.command.transaction)
            record = self._world.transactions.get(signed.id)
            if record is None or record.submitted_us > entry.time_us:
                self.left_out["refused transaction"] += 1
            else:
                sent = _Sent(position, entry.command.node, signed)
                groups.setdefault((signed.sender, signed.transaction.nonce), []).append(sent)
        return groups

    def _plan(self, versions: Sequence[_Sent]) -> None:
        """Of transactions with one nonce, keep the one in the chain, or else the last, as it was first sent."""
        action = next(filter(self._is_in_chain, versions), versions[-1]).signed.transaction.action
        sent = next(version for version in versions if version.signed.transaction.action == action)
        is_replacement = sent is not versions[0]
        if is_replacement and action.recipient == sent.signed.sender:
            self.left_out["cancelled transaction"] += 1
            return
        if is_replacement:
            self.left_out["replaced transaction"] += 1
        if not action.get_payments():
            self.left_out[_name_other(sent.signed)] += 1
        for transfer in action.get_payments():
            self._add(sent, transfer)

    def _is_in_chain(self, sent: _Sent) -> bool:
        record = self._world.transactions.get(sent.signed.id)
        return record is not None and get_including_block(self._world, record, self._world.now_us) is not None

    def _add(self, sent: _Sent, transfer: Transfer) -> None:
        parties = {sent.signed.sender, transfer.recipient}
        # in a class, any unknown account may be a participant's
        if self._participants and (parties & self._participants or parties - self._ranks.keys()):
            self.left_out["class payment"] += 1
            return
        decimals = self._world.setup.ledger.decimals
        try:
            coins = read_coins(format_amount(transfer.amount, coin_decimals=decimals), decimals)
        except InvalidInput:  # nothing, or more than anybody can be given
            self.left_out["other transaction"] += 1
            return
        if transfer.memo:
            self.left_out["memo"] += 1
        other = self._miners.get(transfer.recipient) or encode_address(transfer.recipient)
        to = self._ranks.get(transfer.recipient, other)
        payment = Pay(node=sent.node, payer=self._ranks[sent.signed.sender], to=to, coins=coins)
        self.by_position.setdefault(sent.position, []).append(payment)


def _name_other(signed: SignedTransaction) -> str:
    action = signed.transaction.action
    if isinstance(action, Create):
        return "deployment"
    if read_transfer(action):
        return "token payment"
    return "contract call" if isinstance(action, Call) else "other transaction"
