"""Model of the consensus page at a point in time: values, a grid, and the participating nodes.

A presentation (``app/run/protocols/NAME.py``) fills a ``Board`` from the view of one node, or of an observer who hears
everything at once. Votes come from the message table, so past moments show what was known then. There may be thousands
of nodes, so the rows of the grid and of the members are built only when they are read.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cache, cached_property
from itertools import islice
from typing import Any, Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import FULL_CELLS, format_span, measure_names, name_node, name_simulated, shorten_hash
from app.base.glyphs import get_bar
from app.base.models import Cell, Column, Explanation, Grid, GridCell, GridRow, NamedValue, Tone
from app.run.blocks.credits import find_maker
from app.run.faults.side_words import describe_side, format_present, name_course, name_side
from app.run.faults.sides import GOING, Side, list_sides
from chain.consensus.base import Topic
from chain.consensus.block_tree import BlockRecord
from chain.consensus.protocol_file import find_file_name
from chain.lazy_list import LazyList
from chain.node.message_records import MessageRecord
from chain.node.view import ObserverView
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

WINDOW_BLOCKS: Final = 120
"""Recent blocks from which the members' statistics are computed."""
MAX_SIDES: Final = 6
Number = tuple[str, object]
"""Name and value of a number that a displayed value is derived from."""


class Member(NamedTuple):
    """A participant: a miner, validator or signer."""

    state: str
    tone: Tone
    cells: Mapping[str, object]
    """By the title of their column."""
    numbers: tuple[Number, ...] = ()
    """Shown only in the explanation (``?``)."""


class Votes(NamedTuple):
    """Who has backed the block that is being agreed on."""

    title: str
    nodes: Collection[int]


class _Rows[T](LazyList[T]):
    """Rows that are built when they are first read."""

    def __init__(self, count: int, build: Callable[[int], T]) -> None:
        self._count = count
        self._build_row = cache(build)

    def __len__(self) -> int:
        return self._count

    def _build(self, index: int) -> T:
        return self._build_row(index)

    def __eq__(self, other: object) -> bool:
        return self is other  # comparing the rows would build them all

    __hash__ = None


def _name_row(world: World, node: int) -> str:
    """A row counts all that a node does by itself, so it doesn't bear the name of a student who runs it."""
    return name_simulated(world, node)


class Board:
    """A view of the run and the page content built from it."""

    def __init__(
        self, world: World, at_us: TimeUs, node: int | None, title: str, texts: Mapping[str, tuple[str, str]]
    ) -> None:
        """``node`` is the node whose view is shown, or None for an observer who hears everything at once."""
        self.world = world
        self.at_us = at_us
        self.node = node
        self.texts = dict(texts)
        self.viewer = "everyone" if node is None else name_node(world, node)
        self.view = ObserverView(world.tables, at_us) if node is None else world.view(NodeId(node), at_us)
        self.rules: Any = world.consensus.rules
        self.head = self.view.get_head()
        self.final = self.view.get_finalized()
        self.state: Any = self.head.state
        latest = islice(world.tree.iter_branch(self.head), WINDOW_BLOCKS)
        self.branch = [record for record in latest if record.parent is not None][::-1]
        """Latest blocks of the head's branch, oldest first, without genesis."""
        self.made = Counter(int(find_maker(world, record)) for record in self.branch)
        """Number of these blocks by the node whose key made them."""
        self.made_title = f"blocks of {len(self.branch)}"
        """Title of the column with these counts."""
        self.is_now = at_us >= world.now_us
        """Whether the view shows the present, for which agents can be queried too."""

        self.title = title
        self.grid_rule = ""
        self.fields: list[NamedValue] = []
        self.grid = Grid(
            empty="This protocol has no votes or turns to show. The list of members shows who has made blocks."
        )
        self.votes: Votes | None = None
        self.side_notes: Sequence[str] = ()
        """For each side, a few words that only this protocol has, such as its leader."""
        self.member_nodes: Sequence[int] = ()
        self.members: Sequence[Member] = ()

    # What the viewer knows --------------------------------------------------------------------------------------------

    @cached_property
    def sides(self) -> list[Side]:
        """The sides of the network, the strongest first."""
        return list_sides(self.world, self.at_us)

    @cached_property
    def side(self) -> Side | None:
        """In a split network, the viewer's side. An observer, or a node that is off, takes that of its head."""
        if len(self.sides) < 2:
            return None
        own = [side for side in self.sides if self.node in side.nodes]
        following = [side for side in self.sides if side.head is self.head]
        return (own or following or self.sides)[0]

    def keep_side(self, nodes: Iterable[int]) -> list[int]:
        """Return those of some validators or miners that count on the viewer's side: the votes of two don't add up."""
        if self.side is None:
            return list(nodes)
        voters = set(self.side.voters)
        return [node for node in nodes if node in voters]

    def get_messages(self, topic: Topic) -> list[MessageRecord]:
        """Return the messages published on a topic so far, oldest first."""
        tally = self.world.messages.tallies.get(topic)
        return [record for record in tally.records if record.published_us <= self.at_us] if tally else []

    def get_heard_us(self, record: MessageRecord) -> int:
        """Return when a message reaches the viewer."""
        return record.published_us if self.node is None else record.spread.arrival_us(self.node)

    def has_heard(self, record: MessageRecord) -> bool:
        """Return whether a message has reached the viewer."""
        return self.get_heard_us(record) <= self.at_us

    def is_online(self, node: int) -> bool:
        """Return whether a node is online."""
        return self.world.network.links.is_online(node, self.at_us)

    def get_node(self, validator: int) -> int:
        """Return the node of a validator."""
        return int(self.rules.keyring.validators[validator].node)

    def list_nodes(self, nodes: Iterable[int], most: int = 6) -> str:
        """Return node names, shortened if there are many: ``n03, n07 and 4 more``."""
        listed = [node for node in nodes if node >= 0]
        names = ", ".join(name_node(self.world, node) for node in listed[:most])
        return names + (f" and {len(listed) - most} more" if len(listed) > most else "") or "none"

    def list_all_nodes(self, nodes: Iterable[int]) -> str:
        """Return the full names of all nodes, for copying."""
        return ", ".join(name_node(self.world, node, FULL_CELLS) for node in nodes if node >= 0)

    # Content ----------------------------------------------------------------------------------------------------------

    def add(
        self,
        label: str,
        value: str,
        *numbers: Number,
        tone: Tone = "text",
        note: str = "",
        zeros: int = 0,
        entity: Entity | None = None,
        text: str = "",
        whole: str = "",
    ) -> None:
        """Add a value. Its explanation (``?``) shows ``numbers`` and the text for ``text``, by default the label."""
        why = self.explain(text or label, f"{label}: {value}", numbers)
        self.fields.append(
            NamedValue(
                key=label,
                label=label,
                value=value,
                tone=tone,
                zeros=zeros,
                note=note,
                has_why=True,
                entity=entity,
                why=why,
                whole=whole,
            )
        )

    def add_nodes(
        self, label: str, nodes: Sequence[int], *numbers: Number, tone: Tone = "text", note: str = "", text: str = ""
    ) -> None:
        """Add a list of nodes, which is shown shortened and copied in full."""
        whole = self.list_all_nodes(nodes)
        self.add(label, self.list_nodes(nodes), *numbers, tone=tone, note=note, text=text, whole=whole)

    def explain(self, text: str, title: str, numbers: Iterable[Number]) -> Explanation:
        """Return an explanation that refers to the protocol's documentation."""
        rule, words = self.texts[text]
        protocol = self.world.consensus.name
        more = (
            "read more",
            "docs/adding-a-protocol.md" if find_file_name(protocol) else f"docs/protocols/{protocol}.md",
        )
        return Explanation(title, rule, (*((name, str(number)) for name, number in numbers), more), words)

    def add_sides(self) -> None:
        """Add a value for each side, if the network is split."""
        for number, side in enumerate(self.sides[:MAX_SIDES] if self.side is not None else (), start=1):
            self.texts["side"] = "consensus/fork-choice", describe_side(self.world, side)
            numbers = ("nodes", self.list_nodes(side.nodes, 12)), ("final", describe_block(side.final))
            self.add(
                f"side {number}",
                f"{name_side(self.world, side)} · #{side.head.height}",
                *numbers,
                tone="good" if side.course in GOING else "warning",
                note=name_course(side),
                entity=Entity("block", side.head.hash),
                text="side",
            )

    def add_running(self) -> None:
        """Add the share of stake, seats or members that is online, and whether it is enough to make progress."""
        if len(self.sides) != 1:
            return
        side = self.sides[0]
        needed = ("needed", format_share(side.turnout.needed, side.turnout.total))
        problem = {"waiting": "halted", "marginal": name_course(side)}.get(side.course, "")
        label = "heard" if side.turnout.holders_unheard else "running"
        tone: Tone = "bad" if problem else "good"
        self.add(label, format_present(side.turnout), needed, tone=tone, note=problem, text="running")

    def list_members(self, nodes: Sequence[int], build: Callable[[int], Member]) -> None:
        """Set the members. ``build`` takes a position in ``nodes``."""

        def build_member(index: int) -> Member:
            member = build(index)
            return member if self.is_online(nodes[index]) else member._replace(state="○ off", tone="warning")

        self.member_nodes = nodes
        self.members = _Rows(len(nodes), build_member)

    def get_member_cells(self, index: int) -> tuple[Cell, ...]:
        """Return a member's row."""
        member = self.members[index]
        name = Cell(_name_row(self.world, self.member_nodes[index]), "strong")
        return name, Cell(member.state, member.tone), *map(_build_cell, member.cells.values())

    def explain_member(self, index: int) -> Explanation:
        """Return an explanation of a member, with its cells and further numbers."""
        member = self.members[index]
        named = [(title, _build_cell(value).text) for title, value in member.cells.items()]
        title = f"{_name_row(self.world, self.member_nodes[index])} {member.state}"
        return self.explain("members", title, (*named, *member.numbers))

    def measure_columns(self, visible: slice) -> tuple[Column, ...]:
        """Return the member columns, sized to the visible rows. The state column takes the remaining width."""
        members = self.members[visible]
        columns = [
            Column("node", max(4, len(f"n{self.world.node_count - 1}"), measure_names(self.world))),
            Column("state", 10, is_flexible=True, kind="sentence"),
        ]
        for title in members[0].cells if members else ():
            width = max(len(_build_cell(member.cells[title]).text) for member in members)
            columns.append(Column(title, max(len(title), width), "right", kind="quantity"))
        return tuple(columns)

    def draw[Name: (int, str)](
        self,
        rule: str,
        title: str,
        names: Sequence[Name],
        build_cells: Callable[[Name], Iterable[GridCell]],
        *,
        legend: str,
        headings: Iterable[str] = (),
        current: Name | None = None,
        column_names: Sequence[object] = (),
        empty: str = "No blocks yet",
    ) -> None:
        """Set the grid, with one row per node or name. ``empty`` is shown if there are no columns.

        Cells without an entity open their row's node.
        """

        def build_row(index: int) -> GridRow:
            name = names[index]
            label = _name_row(self.world, name) if isinstance(name, int) else name
            return GridRow(("▸" if name == current else " ") + label, tuple(build_cells(name)), name == current)

        rows = _Rows(len(names), build_row)
        self.grid_rule = rule
        self.grid = Grid(
            title=title,
            columns=tuple(headings),
            rows=rows if rows and rows[0].cells else (),
            legend=legend,
            empty=empty,
            column_names=column_names,
            row_names=names,
        )

    def get_entity(self, row: int, column: int) -> Entity | None:
        """Return the entity that a grid cell represents."""
        rows = self.grid.rows
        if row >= len(rows) or column >= len(rows[row].cells):
            return None
        name = self.grid.row_names[row]
        return rows[row].cells[column].entity or (Entity("node", name) if isinstance(name, int) else None)


def _build_cell(value: object) -> Cell:
    if isinstance(value, Cell):
        return value
    return Cell(str(value), "muted" if value == "–" else "text")


def describe_block(record: BlockRecord) -> str:
    """Return a block's height and short hash."""
    return f"#{record.height} {shorten_hash(record.hash)}"


def format_left(left_us: int, of_us: int) -> str:
    """Return the remaining time, with a progress bar."""
    return f"{get_bar(1 - left_us / of_us, 5)} {format_span(left_us)}"


def format_share(part: float, whole: float) -> str:
    """Return a share as a percentage: ``12.5 %``."""
    return f"{100 * part / whole:.1f} %" if whole else "–"
