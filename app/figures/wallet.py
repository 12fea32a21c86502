"""A wallet: its balances, a message, its history or approvals, and the sheet on which a transaction is signed."""

from typing import Final

import msgspec

from app.base.models import Cell
from app.figures.cheque import Cheque
from app.figures.keyring import Keyring
from app.figures.model import Figure, Part, Tagged

AMOUNT: Final = "amount"
"""The id of the Drag on the sheet, on a cheque, or below the rows."""


class Asset(Part, frozen=True):
    """A balance in coins or in a token, whose unit is the label."""

    whole: str
    """In groups of three digits."""
    fraction: str
    """With its point; empty if there is none."""
    change: str
    """Since the step began, with its sign; empty if there is none."""


class Message(Part, frozen=True):
    """What somebody writes to the wallet's owner. The label names the sender."""

    text: str
    address: str = ""
    """In full, in groups."""


class Bar(Part, frozen=True):
    """An amount as a length."""

    share: float
    """Of the whole track, from 0 to 1."""
    amount: str


class Row(Part, frozen=True):
    """An entry of the history, an approval, or an item. The label is ``Sent``, ``Received``, or what may be taken."""

    party: str
    """A name, or a shortened address."""
    is_named: bool
    what: str = ""
    """The amount of an entry: ``−20 coins``."""
    note: str = ""
    verb: str = ""
    """What picking it does; empty if it can't be picked."""
    bars: tuple[Bar, ...] = ()


class Entry(Row, frozen=True, kw_only=True):
    """A row of the Wallet screen, which also lists the payments that came to nothing."""

    status: Cell
    """How far it has come."""
    aside: str = ""
    """Shown if the note leaves room for it."""


class Caution(Tagged, frozen=True):
    """One of the wallet's warnings."""

    text: str
    is_serious: bool


class AddressLine(msgspec.Struct, frozen=True):
    """A full address on the sheet."""

    label: str
    start: str
    difference: str = ""
    """What the wallet puts in brackets, between the start and the end that a look-alike shares."""
    end: str = ""


class Review(msgspec.Struct, frozen=True):
    """The sheet: what a signature would do."""

    effects: tuple[str, ...]
    balance: str
    """The coins before and after; empty if only a fee leaves."""
    warnings: tuple[Caution, ...]
    addresses: tuple[AddressLine, ...]
    """To stand one above the other, below the first warning."""
    title: str = "If you sign"
    bars: tuple[Bar, ...] = ()


class WalletFigure(Figure, frozen=True, kw_only=True, tag="wallet"):
    """A review covers the replies and the rows. A cheque or a keyring takes the place of all else."""

    title: str = ""
    """Of the card; empty if there is none."""
    assets: tuple[Asset, ...] = ()
    message: Message | None = None
    replies: tuple[Part, ...] = ()
    heading: str = ""
    """Of the rows; empty if the wallet shows no list."""
    rows: tuple[Row, ...] = ()
    review: Review | None = None
    cheque: Cheque | None = None
    keyring: Keyring | None = None
