"""A node's mempool, computed on demand.

Nothing is stored. The mempool follows from the transactions that have reached the node, in order of arrival, and the
state of its head. So blocks remove transactions and reorgs restore them without extra code, and past mempools can be
queried too.

Rules for each sender, in order:

1. Expired transactions and used nonces are ignored.
2. Of two transactions with the same nonce, the first stays unless the later one raises both fees by the replacement
   bump.
3. Consecutive nonces from the account's next one are *pending* as long as the balance covers their maximum total cost
   and each fee cap reaches the base fee. The rest are *queued*, each with the rule that blocks it.
4. If the mempool is full, transactions with the lowest effective tips are *refused*, queued ones first. A transaction
   never ranks above an earlier nonce of the same sender.

Invariants: Each transaction is in at most one group. Pending nonces have no gaps. Expired and included transactions
do not affect the result.

Source: go-ethereum 1.13, core/txpool/legacypool (pending and queue, price bump, lifetime, order by effective tip).
Simplifications: A transaction dropped from a full mempool returns once there is room. Signatures are checked on
submission and in execution, not here.
"""

from collections.abc import Callable, Iterable
from functools import cache, lru_cache

import msgspec

from chain.errors import InvalidTransaction
from chain.ledger.fees import compute_effective_tip, compute_replacement_fee
from chain.ledger.ledger import Ledger
from chain.ledger.parameters import MAX_UNITS, LedgerParameters
from chain.ledger.state import AccountState, State
from chain.ledger.transaction import SignedTransaction
from chain.ledger.transaction_validation import (
    check_balance,
    check_fee_cap,
    check_no_contract,
    check_nonce_unused,
    check_validity,
)
from chain.units import Address, Hash
from chain.work import PENDING_WORK, spend


class Hindrance(msgspec.Struct, frozen=True, gc=False):
    """A transaction that is not pending, with the rule that blocks it."""

    signed: SignedTransaction
    rule: str
    message: str


class NodeMempool(msgspec.Struct, frozen=True):
    """A node's mempool at one point in time."""

    pending: tuple[SignedTransaction, ...]
    """Transactions ready for the next block, best first."""
    queued: tuple[Hindrance, ...]
    """Transactions waiting for an earlier nonce, funds or a lower base fee, highest tip first."""
    refused: tuple[Hindrance, ...]
    """Replaced transactions and failed replacements, then those dropped because the mempool is full."""


def check_admissible(
    signed: SignedTransaction, state: State, base_fee_per_gas: int, parameters: LedgerParameters
) -> None:
    """Check whether a node's mempool accepts a transaction, given the state at its head. Raises InvalidTransaction.

    Future nonces are accepted and queued. Anything else that keeps it out of the next block is refused.
    """
    check_validity(signed, parameters)
    account = state.get_account(signed.sender)
    check_nonce_unused(signed.transaction, account)
    check_no_contract(signed, state.get_code)
    check_fee_cap(signed.transaction, base_fee_per_gas)
    check_balance(signed.transaction, account.balance, parameters)


def check_replacement(signed: SignedTransaction, rival: SignedTransaction, parameters: LedgerParameters) -> None:
    """Check that a transaction may replace an earlier one with the same sender and nonce.

    Both fees must rise by the bump, and by at least one unit. Raises InvalidTransaction, rule mempool/replacement.
    """
    new = signed.transaction
    old = rival.transaction
    percent = parameters.replacement_bump_percent
    fee_cap = compute_replacement_fee(old.max_fee_per_gas, percent)
    tip = compute_replacement_fee(old.max_tip_per_gas, percent)
    if new.max_fee_per_gas < fee_cap or new.max_tip_per_gas < tip:
        raise InvalidTransaction(
            "mempool/replacement",
            f"fee cap {new.max_fee_per_gas} and tip {new.max_tip_per_gas} units per gas; to replace the transaction "
            f"with nonce {old.nonce} they must be at least {fee_cap} and {tip}",
        )


def compute_mempool(
    entries: Iterable[tuple[int, SignedTransaction]], ledger: Ledger, head: Hash, now_us: int
) -> NodeMempool:
    """Return the mempool of a node whose head is ``head``.

    ``entries`` are (time of arrival, transaction), in order of arrival. Those after ``now_us`` are ignored.
    """
    get_account = _remember_accounts(ledger.state(head))
    parameters = ledger.parameters
    oldest_us = now_us - parameters.expiry_us
    senders: dict[Address, list[_Entry]] = {}
    for position, (arrival_us, signed) in enumerate(entries):
        if oldest_us < arrival_us <= now_us:
            senders.setdefault(signed.sender, []).append((position, signed))
    pool = _Pool(ledger.next_base_fee(head), parameters)
    for sender, arrived in senders.items():
        spend(PENDING_WORK * len(arrived))
        pool.add_sender(get_account(sender), arrived)
    return pool.finish()


@lru_cache(maxsize=4)
def _remember_accounts(state: State) -> Callable[[Address], AccountState]:
    """Return a faster ``get_account``. Many nodes have the same head, and nearly the same senders."""
    return cache(state.get_account)


_Entry = tuple[int, SignedTransaction]
"""Position in order of arrival, and the transaction."""
_Ranked = tuple[int, int, int, SignedTransaction]
"""Sort key: the sender's lowest tip so far (negated) and latest arrival so far, then the nonce. Lower ranks first, and
the key never decreases along a sender's nonces."""


class _Pool:
    """Builder of a ``NodeMempool``."""

    __slots__ = ("base_fee", "parameters", "pending", "queued", "refused")

    def __init__(self, base_fee_per_gas: int, parameters: LedgerParameters) -> None:
        self.base_fee = base_fee_per_gas
        self.parameters = parameters
        self.pending: list[_Ranked] = []
        self.queued: list[tuple[int, int, Hindrance]] = []
        """(negated tip, position, transaction)."""
        self.refused: list[Hindrance] = []

    def add_sender(self, account: AccountState, arrived: list[_Entry]) -> None:
        """Classify one sender's transactions."""
        slots = self._fill_slots(account, arrived)
        next_nonce = account.nonce
        spent = 0
        worst = -MAX_UNITS
        latest = 0
        for nonce in sorted(slots):
            position, signed = slots[nonce]
            transaction = signed.transaction
            tip = compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, self.base_fee)
            hindrance = self._find_hindrance(signed, next_nonce, account.balance, spent)
            if hindrance is None:
                next_nonce = nonce + 1
                spent = spent + transaction.compute_max_cost()
                worst = max(worst, -tip)
                latest = max(latest, position)
                self.pending.append((worst, latest, nonce, signed))
            else:
                self.queued.append((-tip, position, hindrance))

    def _fill_slots(self, account: AccountState, arrived: list[_Entry]) -> dict[int, _Entry]:
        """Return the transaction that occupies each unused nonce."""
        slots: dict[int, _Entry] = {}
        for entry in arrived:
            nonce = entry[1].transaction.nonce
            if nonce >= account.nonce:
                held = slots.get(nonce)
                slots[nonce] = entry if held is None else self._choose(held, entry)
        return slots

    def _choose(self, held: _Entry, entry: _Entry) -> _Entry:
        """Return the transaction that stays of two with the same nonce, and refuse the other."""
        if held[1] == entry[1]:
            return held
        try:
            check_replacement(entry[1], held[1], self.parameters)
        except InvalidTransaction as error:
            self.refused.append(Hindrance(entry[1], error.rule, error.message))
            return held
        replaced = f"replaced by transaction {entry[1].id.hex()[:16]}… with higher fees"
        self.refused.append(Hindrance(held[1], "mempool/replacement", replaced))
        return entry

    def _find_hindrance(self, signed: SignedTransaction, next_nonce: int, balance: int, spent: int) -> Hindrance | None:
        """Return what blocks a transaction, if earlier ones may cost its sender ``spent``; None if it is pending."""
        transaction = signed.transaction
        if transaction.nonce > next_nonce:
            return Hindrance(signed, "ledger/nonce", f"nonce {transaction.nonce} waits for nonce {next_nonce}")
        try:
            check_fee_cap(transaction, self.base_fee)
            check_balance(transaction, balance - spent, self.parameters)
        except InvalidTransaction as error:
            earlier = f"; earlier ones may take {self.parameters.format(spent)}" if spent else ""
            return Hindrance(signed, error.rule, error.message + earlier)
        return None

    def finish(self) -> NodeMempool:
        """Rank all transactions, and refuse those that exceed the mempool's limit."""
        self.pending.sort()
        self.queued.sort(key=lambda queued: queued[:2])
        room = self.parameters.max_transactions
        room_queued = max(room - len(self.pending), 0)
        crowded = [(tip, hindrance.signed) for tip, _, hindrance in self.queued[room_queued:]]
        crowded += [(tip, signed) for tip, _, _, signed in self.pending[room:]]
        for tip, signed in crowded:
            message = f"the mempool is full with {room} transactions; an effective tip of {-tip} is not enough"
            self.refused.append(Hindrance(signed, "mempool/full", message))
        return NodeMempool(
            pending=tuple(signed for _, _, _, signed in self.pending[:room]),
            queued=tuple(hindrance for _, _, hindrance in self.queued[:room_queued]),
            refused=tuple(self.refused),
        )
