"""Model of the consensus page at a point in time: values, a grid, and the participating nodes.

A presentation (``app/run/protocols/NAME.py``) fills a ``Board`` from the view of one node, or of an observer who hears
everything at once. Votes come from the message table, so past moments show what was known then.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from itertools import islice
from typing import Any, Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import format_span, name_node, shorten_hash
from app.base.glyphs import get_bar
from app.base.models import Cell, Column, Explanation, Grid, GridCell, GridRow, NamedValue, Tone
from chain.consensus.base import Topic
from chain.consensus.block_tree import BlockRecord
from chain.consensus.protocol_file import find_file_name
from chain.node.message_records import MessageRecord
from chain.node.view import ObserverView
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

WINDOW_BLOCKS: Final = 120
"""Recent blocks from which the members' statistics are computed."""
Number = tuple[str, object]
"""Name and value of a number that a displayed value is derived from."""


class Member(NamedTuple):
    """A participant: a miner, validator or signer."""

    node: int
    cells: tuple[Cell, ...]
    numbers: tuple[Number, ...]
    """Shown only in the explanation (``?``)."""


def _name_row(node: int) -> str:
    """A row counts all that a node does by itself, so it doesn't bear the name of a student who runs it."""
    return f"n{node:02d}"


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
        self.made = Counter(int(record.origin) for record in self.branch)
        """Number of these blocks by publishing node."""
        self.made_title = f"blocks of {len(self.branch)}"
        """Title of the column with these counts."""
        self.is_now = at_us >= world.now_us
        """Whether the view shows the present, for which agents can be queried too."""

        self.title = title
        self.members_title = "Nodes"
        self.grid_rule = ""
        self.fields: list[NamedValue] = []
        self.grid = Grid(empty="This protocol has no grid")
        self.members: list[Member] = []
        self.titles: tuple[str, ...] = ()
        """Titles of the member columns."""
        self._rows: list[tuple[int | str, Sequence[GridCell]]] = []

    # What the viewer knows --------------------------------------------------------------------------------------------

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
        names = [name_node(self.world, node) for node in nodes if node >= 0]
        return ", ".join(names[:most]) + (f" and {len(names) - most} more" if len(names) > most else "") or "none"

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
            )
        )

    def explain(self, text: str, title: str, numbers: Iterable[Number]) -> Explanation:
        """Return an explanation that refers to the protocol's documentation."""
        rule, words = self.texts[text]
        protocol = self.world.consensus.name
        more = (
            "read more",
            "docs/adding-a-protocol.md" if find_file_name(protocol) else f"docs/protocols/{protocol}.md",
        )
        return Explanation(title, rule, (*((name, str(number)) for name, number in numbers), more), words)

    def add_running(self) -> None:
        """Add the share of stake, seats or members that is online, and whether it is enough to make progress."""
        held = self.rules.get_holdings(self.state, self.world.consensus.agents)
        amounts = zip(held.nodes, held.amounts, strict=True)
        total = sum(held.amounts)
        running = sum(amount for node, amount in amounts if self.is_online(node))
        is_enough = running >= self.rules.get_quorum(total).amount
        stops = ("stops when silent", f"{held.threshold} of the {held.resource}")
        value = f"{format_share(running, total)} of the {held.resource}"
        self.add("running", value, stops, tone="good" if is_enough else "bad", note="" if is_enough else "halted")

    def add_member(self, node: int, state: str, tone: Tone, cells: Mapping[str, object], *numbers: Number) -> None:
        """Add a member row. ``cells`` are keyed by column title."""
        if not self.is_online(node):
            state = "○ off"
            tone = "warning"
        self.titles = ("node", "state", *cells)
        shown = (Cell(_name_row(node), "strong"), Cell(state, tone), *map(_build_cell, cells.values()))
        self.members.append(Member(node, shown, numbers))

    def explain_member(self, index: int) -> Explanation:
        """Return an explanation of a member, with its cells and further numbers."""
        cells = self.members[index].cells
        numbers = self.members[index].numbers
        named = [(title, cell.text) for title, cell in zip(self.titles, cells, strict=True)]
        return self.explain("members", f"{cells[0].text} {cells[1].text}", (*named[2:], *numbers))

    def get_columns(self) -> tuple[Column, ...]:
        """Return the member columns, sized to their content. The state column takes the remaining width."""
        columns = [Column("node", 4), Column("state", 10, is_flexible=True)]
        for column, title in enumerate(self.titles[2:], start=2):
            width = max(len(member.cells[column].text) for member in self.members)
            columns.append(Column(title, max(len(title), width), "right"))
        return tuple(columns)

    def draw(
        self,
        rule: str,
        title: str,
        rows: Mapping[int, Sequence[GridCell]] | Mapping[str, Sequence[GridCell]],
        legend: str,
        headings: Iterable[str] = (),
        current: int | str | None = None,
        *,
        is_newest_last: bool = False,
        empty: str = "No blocks yet",
    ) -> None:
        """Set the grid, with one row per node or name. ``empty`` is shown if there are no columns.

        Cells without an entity open their row's node.
        """
        shown = []
        for row, spots in rows.items():
            name = _name_row(row) if isinstance(row, int) else str(row)
            shown.append(GridRow(("▸" if row == current else " ") + name, tuple(spots), row == current))
        self.grid_rule = rule
        self._rows = list(rows.items())
        has_columns = any(rows.values())
        self.grid = Grid(
            title=title,
            columns=tuple(headings),
            rows=tuple(shown) if has_columns else (),
            legend=legend,
            empty=empty,
            is_newest_last=is_newest_last,
        )

    def get_entity(self, row: int, column: int) -> Entity | None:
        """Return the entity that a grid cell represents."""
        if row >= len(self._rows) or column >= len(self._rows[row][1]):
            return None
        name, spots = self._rows[row]
        return spots[column].entity or (Entity("node", name) if isinstance(name, int) else None)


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
