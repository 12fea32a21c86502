"""Scheduled payments, stored next to the wallet and signed when they are due.

A scheduled payment is unsigned: nonce and fee are set when it is sent, so payments made in the meantime don't conflict
with it. It has a random id, which the run in which it was scheduled remembers, so other runs don't send it, however
alike they are. If the wallet is locked when it is due, unlocking sends it. To make coins unspendable until a time, use
a time-locked account (``chain.ledger.multisig``).
"""

from collections.abc import Container, Iterable
from pathlib import Path
from typing import Any, Final, NamedTuple

from tinydb.table import Document

from app.base.formatting import format_coins
from app.base.storage.database import FileKind, Notice, change_database, log_notice, read_entries
from app.run.payments.tokens import Token
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer
from chain.ledger.parameters import LedgerParameters
from chain.units import Address
from chain.wallet.address import decode_address, encode_address

SCHEDULE: Final = FileKind("schedule", format=1, begins_anew=True)
SCHEDULE_FILE: Final = "schedule.json"
MAX_SCHEDULED: Final = 200
FEES: Final = ("slow", "normal", "fast")
_TABLE: Final = "payments"


class Scheduled(NamedTuple):
    """A scheduled payment."""

    number: int
    """Id in the file, from 1."""
    chain: str
    """An id in its run's ``Session.scheduled``. Up to 0.6.0, the hash of the run's genesis block, in hexadecimal."""
    sender: Address
    payments: tuple[Transfer, ...]
    fee: str
    """``slow``, ``normal`` or ``fast``."""
    at_us: int | None
    """Virtual time at which it is due; None if it waits for a block."""
    height: int | None
    """Block height of the wallet's node at which it is due; None if it waits for a time."""
    token: Token | None = None
    """What its one payment counts, if not coins."""

    @property
    def amount(self) -> int:
        return sum(payment.amount for payment in self.payments)

    def describe_amount(self, ledger: LedgerParameters) -> str:
        """Return the amount with its unit."""
        return format_coins(self.amount, ledger, 4) if self.token is None else self.token.write(self.amount)

    def is_due(self, now_us: int, height: int) -> bool:
        return (self.at_us is not None and now_us >= self.at_us) or (self.height is not None and height >= self.height)


class Schedule:
    """The scheduled payments of all the user's wallets."""

    def __init__(self, path: Path, on_notice: Notice = log_notice) -> None:
        self._path = path
        self._on_notice = on_notice
        self.entries: tuple[Scheduled, ...] = ()
        self.reload()

    def reload(self) -> None:
        """Reload the file. Reports payments that cannot be read, and continues without them."""
        self.entries = tuple(
            read_entries(
                self._path,
                kind=SCHEDULE,
                table=_TABLE,
                what="scheduled payments",
                read=_read,
                on_notice=self._on_notice,
            )
        )

    def get_entries(self, chains: Container[str], senders: Iterable[Address]) -> tuple[Scheduled, ...]:
        """Return the payments that these accounts have scheduled under any of these ids, the next one first."""
        wanted = tuple(senders)
        mine = [entry for entry in self.entries if entry.chain in chains and entry.sender in wanted]
        return tuple(
            sorted(
                mine,
                key=lambda payment: (payment.at_us is None, payment.at_us or 0, payment.height or 0, payment.number),
            )
        )

    def add(
        self,
        chain: str,
        sender: Address,
        payments: tuple[Transfer, ...],
        fee: str,
        at_us: int | None,
        height: int | None,
        *,
        token: Token | None = None,
    ) -> Scheduled:
        """Schedule a payment. Raises InvalidInput, StorageError."""
        if (at_us is None) == (height is None):
            raise InvalidInput("moment of the payment", (at_us, height), "either a time or a height")
        if fee not in FEES:
            raise InvalidInput("fee", fee, choices=FEES)
        if len(self.entries) >= MAX_SCHEDULED:
            sentence = f"You can have at most {MAX_SCHEDULED} scheduled payments."
            raise InvalidInput("scheduled payments", len(self.entries), f"at most {MAX_SCHEDULED}", sentence=sentence)
        entry = Scheduled(
            number=0, chain=chain, sender=sender, payments=payments, fee=fee, at_us=at_us, height=height, token=token
        )
        with change_database(self._path, SCHEDULE, on_notice=self._on_notice) as database:
            number = database.table(_TABLE).insert(_write(entry))
        self.reload()
        return entry._replace(number=number)

    def remove(self, entry: Scheduled) -> bool:
        """Remove a payment. Returns whether it was there, so that only one of two processes sends it."""
        with change_database(self._path, SCHEDULE, on_notice=self._on_notice) as database:
            table = database.table(_TABLE)
            stored = table.get(doc_id=entry.number)
            was_there = isinstance(stored, dict) and str(stored.get("chain")) == entry.chain  # numbers are reused
            if was_there:
                table.remove(doc_ids=[entry.number])
        self.reload()
        return was_there


def _write(entry: Scheduled) -> dict[str, Any]:
    rows = [[encode_address(payment.recipient), payment.amount, payment.memo] for payment in entry.payments]
    paid: dict[str, Any] = {"payments": rows}
    if token := entry.token:  # under another key, or 0.6.2 would pay the amount in coins
        paid = {"token": [encode_address(token.address), token.name, token.symbol, token.decimals], "transfers": rows}
    return {
        "chain": entry.chain,
        "sender": encode_address(entry.sender),
        **paid,
        "fee": entry.fee,
        "at_us": entry.at_us,
        "height": entry.height,
    }


def _read(document: Document) -> Scheduled:
    token = None
    if "token" in document:
        address, *texts = document["token"]
        token = Token(decode_address(address), *map(str, texts))
    rows = document["payments" if token is None else "transfers"]
    payments = tuple(Transfer(decode_address(row[0]), int(row[1]), str(row[2])) for row in rows)
    at_us, height = (None if document[key] is None else int(document[key]) for key in ("at_us", "height"))
    if document["fee"] not in FEES or not payments:
        raise ValueError("the payment is broken")
    sender = decode_address(document["sender"])
    return Scheduled(
        number=document.doc_id,
        chain=str(document["chain"]),
        sender=sender,
        payments=payments,
        fee=document["fee"],
        at_us=at_us,
        height=height,
        token=token,
    )
