"""Where a caption is shown: its screen, and what is selected there.

It is the value ``location`` of a bookmark (chain/replay.py), so releases that don't know it still open the run::

    {"screen": "chain", "subject": "block 00a3…", "panel": 1, "part": "VirtualTable", "row": 2}

Each screen reports and restores its own (``Choosing.get_location``, ``show_location``). A page also needs a line in
app/terminal/timeline/locations.py.
"""

from typing import Annotated, Any, Final, NamedTuple

import msgspec

from app.base.entities import Entity, Kind
from app.base.storage.accounts import LABEL_LIMIT, WalletAccount
from app.base.text import clean
from chain.replay import Bookmark
from chain.units import TimeUs
from chain.wallet.address import ADDRESS_BYTES

LOCATION: Final = "location"
NUMBERED: Final[tuple[Kind, ...]] = ("node", "event")
HASHED: Final[tuple[Kind, ...]] = ("block", "transaction", "address", "list")
"""The kinds of entities whose keys are numbers, and bytes. Real data is no part of a run."""

Index = Annotated[int, msgspec.Meta(ge=0)]


class Location(msgspec.Struct, frozen=True, omit_defaults=True):
    """A screen and its selection. A front end leaves out whatever it doesn't have."""

    screen: str = ""
    """A numbered view, such as ``chain``, or a page (app/terminal/timeline/locations.py). Empty for any screen."""
    subject: str = ""
    """What the screen is about, from ``write_subject``: the block on Chain, the node on Network, a page's entity.

    On Analytics, it is the name of a metric, or ``group fees``. On Contracts, it can also be ``library auction`` or
    ``card auction``.
    """
    panel: Index = 0
    """The tab that is open, where the screen has no room for all its panels."""
    part: str = ""
    """The part of the screen that has the focus."""
    row: Index | None = None
    """The selected line of that part, if it is a list or a grid."""
    column: Index = 0
    """The selected cell of that line, in a grid. In a contract's source, the first column in view."""
    line: Index = 0
    """On Contracts, the first line in view in the open panel, or the selected function."""
    viewer: Index | None = None
    """The node whose view is shown, where that isn't the subject."""
    analysed_us: Index | None = None
    """The moment that the author saw on Analytics, which in earlier releases was always the end of the run so far."""
    layout: str = ""
    """How the nodes are arranged, if the screen shows them: ``map``, ``graph`` or ``ring``."""
    account: str = ""
    """The author's selected account, from ``write_subject``, if the screen shows it or the run has payments of it."""
    label: str = ""
    """Her name for it."""

    @property
    def selection(self) -> Location:
        """Only what the user has opened and selected."""
        return msgspec.structs.replace(self, analysed_us=None, account="", label="")


class Scene(NamedTuple):
    """What a caption shows."""

    time_us: TimeUs
    location: Location


class Arrival(NamedTuple):
    """What was on screen when the user reached a moment (app/terminal/timeline/arrival.py)."""

    moment: object
    selection: Location


OVERVIEW: Final = Location("chain", panel=3)
"""The last tab of Chain, which shows the run from afar (app/timeline/overview)."""


def write_subject(entity: Entity | None) -> str:
    """Return an entity as a location names it, such as ``node 3``. Empty if it can't be stored."""
    if entity is not None and entity.kind in NUMBERED:
        return f"{entity.kind} {entity.key}"
    if entity is not None and entity.kind in HASHED:
        return f"{entity.kind} {entity.key.hex()}"
    return ""


def read_subject(location: Location) -> Entity | None:
    """Return the entity that a location names, which the run need not have. None if it names none."""
    word, _, key = location.subject.partition(" ")
    kind = next((kind for kind in (*NUMBERED, *HASHED) if kind == word), None)
    try:
        return kind and Entity(kind, int(key) if kind in NUMBERED else bytes.fromhex(key))
    except ValueError:
        return None


def read_key(location: Location, kind: Kind) -> Any:
    """Return the key of a location's subject; None unless that is of this kind."""
    subject = read_subject(location)
    return subject.key if subject is not None and subject.kind == kind else None


def read_account(location: Location) -> WalletAccount | None:
    """Return the author's account, without a key. On the Wallet screen it is the subject, as in all releases."""
    named = location.subject if location.screen == "wallet" else location.account
    address = read_key(Location(subject=named), "address")
    if address is None or len(address) != ADDRESS_BYTES:
        return None
    return WalletAccount(0, clean(location.label, LABEL_LIMIT) or "Author", address, path=None, public_key=None)


def read_location(bookmark: Bookmark) -> Location:
    """Return the location of a bookmark; an empty one if it has none."""
    try:
        return msgspec.convert(bookmark.values.get(LOCATION, {}), Location)
    except msgspec.ValidationError:  # a save may contain anything
        return Location()


def read_scene(bookmark: Bookmark) -> Scene:
    """Return what a bookmark shows."""
    return Scene(bookmark.time_us, read_location(bookmark))


def put_location(bookmark: Bookmark, location: Location) -> Bookmark:
    """Return a bookmark with a location, and with its other values."""
    return msgspec.structs.replace(bookmark, values=bookmark.values | {LOCATION: msgspec.to_builtins(location)})
