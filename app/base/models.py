"""View models: small frozen values without engine types.

Screens convert the simulation's state to these values; widgets know nothing else. Widgets clean and truncate texts, and
return identifiers (``node``, ``block``, ``key``) unchanged in messages. They cache by tuple identity, so build new
tuples only if something has changed.
"""

from collections.abc import Callable, Sequence
from typing import Any, Literal, NamedTuple

from msgspec import Struct

Tone = Literal[
    "text", "strong", "muted", "good", "warning", "bad", "pending", "final", "stale", "attack", "accent", "key", "tab"
]
"""Meaning of a text, shown as a colour. The text itself must express it too."""
Line = tuple[tuple[str, Tone], ...]
"""A line of a drawing: pieces of text, each with its tone."""
CellKind = Literal["text", "sentence", "quantity", "cost", "integer"]
"""What a table's cell holds, which decides how it is shortened.

- ``text``: a name, memo, label or hash. It keeps its first characters, even digits.
- ``sentence``: the program's words. A number in them is shown whole, or not at all.
- ``quantity``: an amount, measurement, time or count. It is rounded down.
- ``cost``: an amount that is rounded up.
- ``integer``: an exact number, such as a stored value. If it is rounded, it is marked: ``≈1e24``.
"""
BlockState = Literal["canonical", "stale", "final", "pending"]
Transport = Literal["playing", "paused", "past", "away", "computing", "saving"]


class MapNode(NamedTuple):
    """One node on the map."""

    node: int
    """Identifier, unique in the view."""
    name: str
    location: str
    """City or region, shown with the focused node."""
    latitude: float
    longitude: float
    """Degrees, north and east positive."""
    group: int = 0
    """Index into ``MapView.groups``: the head it follows."""
    is_online: bool = True
    is_hostile: bool = False
    """Drawn in the attack colour, with a ! after its name."""
    mark: tuple[str, str] | None = None
    """Glyph and pen, in place of those of its group."""


class MapLink(NamedTuple):
    """A connection between two nodes."""

    source: int
    target: int
    is_cut: bool = False
    """Cut by a partition or a fault."""


class MapFlight(NamedTuple):
    """A message in transit on a link."""

    kind: Literal["block", "transaction", "payment", "carrier"]
    """The last two are a transaction that is followed, and its block."""
    source: int
    target: int
    fraction: float
    """Progress, from 0 to 1."""


class Pulse(NamedTuple):
    """A ring that expands from a node after an event, such as finding a block."""

    node: int
    fraction: float
    """Progress, from 0 to 1."""


class HeadGroup(NamedTuple):
    """The nodes that follow one head."""

    label: str
    """Such as ``#812``."""
    nodes: int


class BlockSpread(NamedTuple):
    """Propagation of the newest block."""

    label: str
    """Such as ``block #812``."""
    reached: float
    """Fraction of the nodes that have it."""
    elapsed: str
    """Such as ``1.9 s``."""


class MapKey(NamedTuple):
    """An entry of the map's legend."""

    glyph: str
    pen: str
    text: str


class MapView(NamedTuple):
    """The network at a point in time."""

    nodes: tuple[MapNode, ...] = ()
    links: tuple[MapLink, ...] = ()
    flights: tuple[MapFlight, ...] = ()
    pulses: tuple[Pulse, ...] = ()
    trails: tuple[tuple[int, int], ...] = ()
    """Links (source, target) that the newest block has just crossed, drawn brighter."""
    groups: tuple[HeadGroup, ...] = ()
    """Most followed first."""
    offline: int = 0
    spread: BlockSpread | None = None
    keys: tuple[MapKey, ...] = ()
    """The meanings of the nodes' marks, if they have any."""


class ChainBlock(NamedTuple):
    """One block of the tree."""

    block: str
    """Identifier, unique in the view."""
    parent: str | None
    height: int
    proposer: str
    transactions: int = 0
    state: BlockState = "canonical"
    is_conflicting: bool = False
    """Whether some nodes consider it final, although it is not on the chain."""
    mine: tuple[int, ...] = ()
    """The positions of the user's transactions in it."""
    is_proposal: bool = False
    """Whether it counts only after a vote. One that loses has failed, and nobody has followed it."""
    letter: str = ""
    """What tells it from several rivals."""
    is_own: bool = False
    """Whether it was mined into the user's wallet."""


class Followers(NamedTuple):
    """The nodes that follow a chain."""

    block: str
    """Identifier of its tip."""
    height: int
    nodes: tuple[str, ...]
    letter: str = ""


class Load(NamedTuple):
    """Some transactions."""

    transactions: int = 0
    mine: tuple[int, ...] = ()
    """The positions of the user's."""


class Intake(NamedTuple):
    """What waits at a node for a block."""

    node: str
    head: str
    """Identifier of the block that the node builds on."""
    next: Load
    """What the node would put into its next block."""
    mempool: Load


class ChainPicture(NamedTuple):
    """What the strip of blocks shows."""

    blocks: tuple[ChainBlock, ...] = ()
    followers: tuple[Followers, ...] = ()
    """The canonical chain comes first."""
    intake: Intake | None = None
    anchor: int | None = None
    """A height that stays in view. By default, that is where the followed chains part."""
    undone: str = ""
    """Identifier of the block whose loss has undone the user's payment."""
    height: int = 0
    """That of the chain's newest block, which need not be among ``blocks``."""
    whose: str = "yours"
    """What the legend calls the marked transactions."""


class Column(NamedTuple):
    """One column of a table."""

    title: str
    width: int
    """In cells; for a flexible column, the minimum."""
    justify: Literal["left", "right", "center"] = "left"
    is_flexible: bool = False
    """Whether it shares the remaining width."""
    kind: CellKind = "text"
    is_spare: bool = False
    """Whether it gives way when a column to its right would otherwise be dropped."""


class Cell(NamedTuple):
    """One cell of a table."""

    text: str
    tone: Tone = "text"
    kind: CellKind | None = None
    """What it holds, if that differs from its column."""


class Series(NamedTuple):
    """One line of a chart."""

    label: str
    points: tuple[tuple[float, float], ...]
    """(x, y) in ascending order of x."""


class Bar(Struct, frozen=True):
    """One bar of a histogram, or one stacked bar."""

    label: str
    parts: tuple[float, ...]
    """Bands from the bottom; a plain bar has one."""
    note: str = ""


class ComparedBar(Bar, frozen=True, kw_only=True):
    """A bar with the value that gives it meaning, which a histogram draws as a line."""

    reference: float
    meaning: str


class ExperimentResult(NamedTuple):
    """Result of an experiment: a sentence and a chart."""

    text: str
    bars: tuple[Bar, ...] = ()
    unit: str = ""
    """What the bars show, if not what this experiment usually does."""


class TimelineMark(NamedTuple):
    """A mark on the timeline."""

    kind: Literal["fork", "bookmark", "attack", "change"]
    fraction: float
    """Position, from 0 (start of the run) to 1 (now)."""
    label: str = ""


class WorkView(NamedTuple):
    """Work for which the user waits."""

    title: str
    share: float = 0.0
    escape: str = "cancel"
    """What escape does; empty if it has nothing to do with this work."""
    state: Transport = "computing"


class TransportView(NamedTuple):
    """State of the clock."""

    state: Transport = "paused"
    fraction: float = 1.0
    """Position of the cursor: 1 is now."""
    speed: float = 1.0
    """Requested speed, in virtual seconds per second."""
    reached: float | None = None
    """Actual speed, if lower."""
    marks: tuple[TimelineMark, ...] = ()
    moment: str = "now"
    """Label at the right end: ``now``, or the time at the cursor."""
    work: WorkView | None = None
    """Shown in place of the controls."""


class HeaderView(NamedTuple):
    """The top line."""

    name: str = "chainroom"
    facts: tuple[str, ...] = ()
    """Such as protocol, kind of network, nodes, regions; most important first."""
    short: str = ""
    """Abbreviation of the first fact, for narrow screens."""
    height: int = 0
    final: str = ""
    """Final height, such as ``806``; empty without finality."""
    moment: str = ""
    """Virtual time."""
    state: Transport = "playing"
    is_replay: bool = False
    finality: str = ""
    """The kind of finality that ``final`` has, which narrow screens leave out."""
    clock: str = ""
    """A shorter form of ``moment``, for narrow screens."""
    run: str = ""
    """The name of the open run."""
    futures: tuple[str, ...] = ()
    """The names of its open futures, from which a shortened name has to differ."""


class Invitation(NamedTuple):
    """What the tour says, and what enter does."""

    text: str
    button: str = ""


class CaptionView(NamedTuple):
    """Content of the caption bar."""

    text: str = ""
    aside: str = ""
    """A second line: the presenter's note, or what to press."""
    number: str = ""
    """The position among the run's captions, such as ``3/5``."""


class Bars(NamedTuple):
    """Content of the bars around every screen."""

    header: HeaderView
    transport: TransportView
    caption: CaptionView = CaptionView()


class NamedValue(NamedTuple):
    """A named value."""

    key: str
    """Identifier, returned in messages."""
    label: str
    value: str
    tone: Tone = "text"
    zeros: int = 0
    """Number of leading zeros that proof of work required."""
    note: str = ""
    has_why: bool = False
    """Whether to show a ``?`` hint."""
    entity: Any = None
    """The entity that enter opens."""
    why: Explanation | None = None
    """What ``?`` says."""
    whole: str = ""
    """What ``y`` copies if ``value`` is shortened. ``app/run/address_fields.py`` sets it for addresses."""


class Explanation(NamedTuple):
    """An explanation: what happened, by which rule, with which numbers."""

    title: str
    rule: str = ""
    """Such as ``ledger/nonce``."""
    numbers: tuple[tuple[str, str], ...] = ()
    text: str = ""


class Table[R](Struct, frozen=True):
    """A table that builds its rows lazily from items."""

    title: str
    columns: tuple[Column, ...]
    items: Sequence[R]
    """One item per row."""
    build_row: Callable[[R], Sequence[Cell | str]]
    name_entity: Callable[[R], Any] = lambda _: None
    """Returns the entity that enter opens."""
    empty: str = ""
    """Text to show if there are no rows."""
    explain: Callable[[R], Explanation | None] = lambda _: None
    """Returns the explanation for ``?``, or for enter if the row has no entity."""
    identify: Callable[[R], object] | None = None
    """Returns what tells an item from the others while the table changes. By default, its entity or else its row."""
    is_ranked: bool = False
    """Whether all items are sorted anew for each update, so that one can move any distance."""
    is_newest_first: bool = False
    """Whether it grows at the top as the run goes on, so that scrolling down hides newer items."""

    @property
    def count(self) -> int:
        return len(self.items)

    def get_key(self, index: int) -> object:
        if self.identify is not None:
            return self.identify(self.items[index])
        return self.get_entity(index) or index

    def get_row(self, index: int) -> Sequence[Cell | str]:
        return self.build_row(self.items[index])

    def get_entity(self, index: int) -> Any:
        return self.name_entity(self.items[index])

    def get_why(self, index: int) -> Explanation | None:
        return self.explain(self.items[index])


class GridCell(NamedTuple):
    """A cell of a grid, such as a validator's vote in a round."""

    text: str
    """A glyph, or a short name and a glyph."""
    tone: Tone = "text"
    words: str = ""
    """Its meaning as a sentence, if any."""
    entity: Any = None
    """The entity that enter opens."""


class GridRow(NamedTuple):
    """One row of a grid."""

    label: str
    cells: tuple[GridCell, ...]
    is_current: bool = False
    """Whether this is the current round, slot or turn."""


class Grid(NamedTuple):
    """Rows of short cells under headings: votes, attestations, turns."""

    title: str = ""
    columns: tuple[str, ...] = ()
    """Headings; empty for none."""
    rows: Sequence[GridRow] = ()
    """They may be built on demand, so read only those that are shown."""
    legend: str = ""
    """Meaning of the glyphs."""
    empty: str = "Nothing to show yet"
    column_names: Sequence[object] = ()
    """The block or step of each column, if the columns move on with the run. The last one is then the newest."""
    row_names: Sequence[int | str] = ()
    """What tells the rows from each other, if they can move."""

    def get_row_key(self, index: int) -> object:
        return self.row_names[index] if self.row_names else index

    def get_cell_key(self, row: int, column: int) -> object:
        """Return what tells a cell from others in its row: its column's name or heading, its entity or its place."""
        if self.column_names:
            return self.column_names[column]
        heading = self.columns[column] if column < len(self.columns) else ""
        is_unique = bool(heading) and self.columns.count(heading) == 1
        return heading if is_unique else self.rows[row].cells[column].entity or column


class Marked(NamedTuple):
    """A source range to highlight: 1-based lines, 0-based columns."""

    line: int
    column: int = 0
    end_line: int = 0
    end_column: int = 0


class Choice(NamedTuple):
    """A line in a list of choices."""

    key: str
    title: str
    note: str = ""
    """A few words, which fit beside the longest title of the list in 80 columns."""
    is_possible: bool = True
    more: str = ""
    """Text that the search finds but the list doesn't show."""
    detail: str = ""
    """The longer text, which is shown below the list while the line is highlighted."""


class Statement(NamedTuple):
    """A sentence about something that goes on. A listener hears it once, and then only what changes."""

    topic: str
    text: str
    news: str = ""
    """The part that can change, as a sentence of its own."""


class Milestone(NamedTuple):
    """An event in the history of an entity."""

    mark: str
    """A glyph of one cell."""
    time: str
    """Empty for a future event."""
    text: str
    tone: Tone = "text"
    note: str = ""
    """Shown on the right if there is room."""
    entity: Any = None
    """The entity that enter opens."""
    why: Explanation | None = None
    """What ``?`` says."""

    @property
    def key(self) -> object:
        """What tells it from the other events of a list. Its note and its explanation may change."""
        return self.time, self.text, self.entity
