"""Transactions and calls that can be executed again, with the state before and after them."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from app.run.contracts.scratch_host import ScratchHost
from chain.consensus.block_tree import BlockRecord
from chain.contracts.evm.host import Account, Context, Host
from chain.contracts.evm.message import Message
from chain.contracts.evm.transaction import execute_message
from chain.ledger.actions import Batch, SetBalance
from chain.ledger.block_run import BlockRun, runs_code
from chain.ledger.genesis import NOBODY
from chain.ledger.ledger import Ledger
from chain.ledger.transaction import SignedTransaction
from chain.units import Address

EMPTY = Account(0, 0)


class TouchedAccount(NamedTuple):
    """An account with some of its storage."""

    balance: int
    nonce: int
    code: bytes
    storage: dict[int, int]


def is_created(old: TouchedAccount, new: TouchedAccount) -> bool:
    """Return whether a contract has appeared. As in Anvil, an account that is only paid counts as an old one."""
    return not (old.balance or old.nonce or old.code) and bool(new.nonce or new.code)


class _Overlay(ScratchHost):
    """A scratch host that notes what is read or written."""

    def __init__(self, base: Host) -> None:
        super().__init__(base)
        self.touched = dict[Address, dict[int, None]]()

    def get_account(self, address: Address) -> Account | None:
        self.touched.setdefault(address, {})
        return super().get_account(address)

    def get_storage(self, address: Address, key: int) -> int:
        self.touched.setdefault(address, {})[key] = None
        return super().get_storage(address, key)

    def set_storage(self, address: Address, key: int, value: int) -> None:
        self.touched.setdefault(address, {})[key] = None
        super().set_storage(address, key, value)


@dataclass(frozen=True, slots=True)
class Rerun:
    """A transaction or call before its execution. Nothing writes to its hosts."""

    host: Host
    """The state that its code sees, in which the sender has paid for the gas."""
    context: Context
    message: Message
    before: Host
    compute_after: Callable[[], Host] | None = None
    """Returns the state after a transaction and its fees. None for a call."""
    plain_gas: int | None = None
    """Gas of a transaction that the EVM doesn't execute, such as a payment from a chainroom wallet."""
    recipients: tuple[Address, ...] = ()
    """Accounts that such a transaction changes, besides its target."""

    def compare_states(self) -> dict[Address, tuple[TouchedAccount, TouchedAccount]]:
        """Return the accounts and storage that it reads or writes, before and after."""
        message = self.message
        overlay = _Overlay(self.host)
        if self.plain_gas is None:
            execute_message(overlay, self.context, message)
        if self.compute_after is None:
            nonce, balance = overlay.get_account(message.sender) or EMPTY
            overlay.set_account(message.sender, Account(nonce + 1, balance))
        after = overlay if self.compute_after is None else self.compute_after()
        parties = (message.sender, message.target, *self.recipients, self.context.coinbase, *overlay.touched)
        slots = {address: tuple(overlay.touched.get(address, ())) for address in parties if address is not None}
        return {
            address: (_read_account(self.before, address, keys), _read_account(after, address, keys))
            for address, keys in slots.items()
        }


def _read_account(host: Host, address: Address, keys: tuple[int, ...]) -> TouchedAccount:
    nonce, balance = host.get_account(address) or EMPTY
    storage = {key: host.get_storage(address, key) for key in keys}
    return TouchedAccount(balance=balance, nonce=nonce, code=host.get_code(address), storage=storage)


def rerun_call(host: Host, context: Context, message: Message) -> Rerun:
    """Return a call, which pays no fees."""
    return Rerun(host, context, message, before=host)


def rerun_transaction(ledger: Ledger, block: BlockRecord, index: int) -> Rerun:
    """Return a transaction of a block."""
    gas_used = ledger.receipts(block.hash)[index].gas_used
    return _open(ledger.open_run(block.hash, index), block.block.transactions[index], gas_used)


def iter_reruns(ledger: Ledger, block: BlockRecord) -> Iterator[Rerun]:
    """Yield all transactions of a block."""
    transactions = block.block.transactions
    if not transactions:
        return
    run = ledger.open_run(block.hash, 0)
    for signed, receipt in zip(transactions, ledger.receipts(block.hash), strict=True):
        yield _open(_copy(run), signed, receipt.gas_used)
        if signed is not transactions[-1]:
            run.apply(signed)


def _copy(run: BlockRun) -> BlockRun:
    copy = BlockRun(run.changes.parent, run.context)
    copy.changes.accounts.update(run.changes.accounts)
    copy.changes.codes.update(run.changes.codes)
    copy.changes.storage.update(run.changes.storage)
    return copy


def _open(run: BlockRun, signed: SignedTransaction, gas_used: int) -> Rerun:
    def compute_after() -> Host:
        finished = _copy(run)
        finished.apply(signed)
        return finished.host

    transaction = signed.transaction
    action = transaction.action
    host, context, message = _copy(run).open_message(signed, action)
    if runs_code(transaction):
        return Rerun(host, context, message, before=run.host, compute_after=compute_after)
    recipients = [transfer.recipient for transfer in action.transfers] if isinstance(action, Batch) else []
    if isinstance(action, SetBalance):
        recipients.append(action.account)
    payment = Message(
        sender=signed.sender,
        target=action.recipient or NOBODY,
        gas=transaction.gas_limit,
        value=action.amount,
        data=action.memo.encode(),
    )
    return Rerun(
        host,
        context,
        payment,
        before=run.host,
        compute_after=compute_after,
        plain_gas=gas_used,
        recipients=tuple(recipients),
    )
