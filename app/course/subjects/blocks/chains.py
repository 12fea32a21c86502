"""The branches of the run, as lanes."""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names, plural
from app.base.glyphs import PAYMENT
from app.course.subjects.blocks._branches import find_root
from app.course.subjects.blocks._lanes import Palette
from app.course.subjects.planning import build_ruler, find_entry, list_planned
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, BlocksFigure, Lane
from app.figures.model import COMMIT
from app.run.blocks.followed_chains import Branch, list_branches, list_lost
from app.views.network.branches import number_node
from chain.errors import InvalidInput
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import MineBlock, SubmitTransaction

MAX_LANES: Final = 3
MAX_LISTED: Final = 3
"""More nodes without a name are only counted."""
COLUMNS_AT_ONCE: Final = 4
"""The lanes gain room in steps, so that blocks don't shrink all the time."""
Words = Annotated[str, Meta(max_length=400)]


class Subject(BaseSubject, frozen=True):
    """The run's branches under any protocol: who follows each, and which blocks are final, secret or lost.

    Nodes that are cut off get their own lane. Before the commit, the blocks of the step's `do` are dashed.
    """

    names: dict[str, str] = {}
    """What to call some nodes, such as `{ "the shop" = "n01" }`. Their lanes come first, in this order."""
    yours: str = ""
    """The nodes whose blocks are amber, such as `n00 n03` or `n04-n11`. It may contain measurements."""
    hostile: str = ""
    """The nodes whose blocks are red, likewise. Byzantine nodes' are anyway."""
    secret: str = ""
    """Nodes whose lane is drawn as secret while nobody else follows it. A selfish miner's always is."""
    pays: str = ""
    """An account, or `anyone`. The blocks that pay it are marked ◆."""
    marks: dict[Annotated[str, Meta(min_length=1, max_length=1)], str] = {}
    """Characters for blocks of the first lane, each with an expression for its height: `{ "▼" = "number('at')" }`."""
    drag: str = ""
    """The input on the scale below the lanes."""
    unit: Annotated[str, Meta(max_length=20)] = ""
    """Follows the number on that scale."""
    title: Words = ""
    """The left side of the banner, with measurements. By default, it counts the branches."""
    note: Words = ""
    """Its right side, with measurements. By default, it has the height."""
    says: Words = ""
    """The sentence until the commit, with measurements. By default and afterwards, it compares the branches."""
    back: Annotated[int, Meta(ge=0, le=100)] = 1
    """How many blocks to show before the newest one that the step has left undisputed."""
    blocks: Annotated[int, Meta(ge=4, le=120)] = 36
    """For how many heights there is room at most. Older ones are left out."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> BlocksFigure:
        probe = moment.probe
        names: dict[str, set[int]] = {name: {*probe.read_nodes(nodes)} for name, nodes in self.names.items()}
        branches = _order(list_branches(probe.world, probe.at_us), [*names.values()])
        shown = branches[:MAX_LANES]
        planned = _count_planned(moment, shown)
        ends = [branch.height + count for branch, count in zip(shown, planned, strict=True)]
        last = max(ends, default=probe.head.height)
        root = find_root(probe, shown).height
        first = max(0, root - self.back, last + 1 - self.blocks)
        marks = self._read_marks(moment)
        yours = moment.fill(self.yours)
        hostile = moment.fill(self.hostile)
        palette = Palette(probe, first, marks, yours=yours, hostile=hostile, secret=self.secret, pays=self.pays)
        labels = [_name_followers(branch, names, probe.world.node_count) for branch in shown]
        lanes = palette.build_lanes(shown, labels, planned)
        if self.pays and any(planned):
            lanes = [_mark_planned(moment, palette, *pair) for pair in zip(lanes, shown, strict=True)]
        lost = list_lost(probe.world, probe.at_us, max(first, root + 1))
        if lost and len(lanes) < MAX_LANES:
            lanes.append(palette.build_lost(lost))
        ruler, drag = build_ruler(moment, self.drag, self.unit) if self.drag else (None, None)
        sentence = _compare(moment, branches, labels, planned) if len(branches) == 2 else _describe(branches, len(lost))
        return BlocksFigure(
            sentence=moment.fill(self.says) if self.says and moment.is_open else sentence,
            controls=(drag,) if drag else (),
            focus=drag.id if drag else COMMIT,
            lanes=tuple(lanes),
            columns=max(2, -(-(last + 1 - first) // COLUMNS_AT_ONCE)) * COLUMNS_AT_ONCE,
            banner=self._build_banner(moment, len(branches)),
            ruler=ruler,
        )

    def _read_marks(self, moment: Moment) -> dict[int, str]:
        marks = {}
        for mark, expression in self.marks.items():
            height = moment.measure(expression)
            if not isinstance(height, int):
                raise InvalidInput("marks", expression, "an expression that gives a height")
            marks[height] = mark
        return marks

    def _build_banner(self, moment: Moment, count: int) -> Banner:
        title = moment.fill(self.title) or ("One chain" if count == 1 else f"{count} branches")
        note = moment.fill(self.note) or f"height {moment.probe.head.height}"
        return Banner("banner", title, "plain", note)


def _order(branches: Sequence[Branch], named: Sequence[set[int]]) -> list[Branch]:
    """Return the branches in the order of their lanes. Beside named nodes, those without any block get none."""
    names = set[int]().union(*named)
    kept = (branch for branch in branches if branch.tip.height or not names or names & {*branch.followers})
    return sorted(kept, key=lambda branch: _rank(branch, named))


def _rank(branch: Branch, named: Sequence[set[int]]) -> tuple[bool, int]:
    """Return a branch's position among the lanes."""
    positions = (position for position, nodes in enumerate(named) if not nodes.isdisjoint(branch.followers))
    return branch.hidden > 0, next(positions, len(named))


def _count_planned(moment: Moment, branches: Sequence[Branch]) -> list[int]:
    """Return for each branch how many blocks the button would let its followers find."""
    is_known = all(not field.takes_several and find_entry(moment, field) for field in moment.step.input)
    is_foreseen = moment.is_open and moment.shows_outcome and any(map(_finds_blocks, moment.step.do))
    commands = list_planned(moment) if is_known and is_foreseen else []
    found = Counter(command.node for _, command in commands if isinstance(command, MineBlock))
    return [sum(found[node] for node in branch.followers) for branch in branches]


def _mark_planned(moment: Moment, palette: Palette, lane: Lane, branch: Branch) -> Lane:
    """Mark a lane's first planned block, if the button would give its followers the watched payment."""
    commands = (command for _, command in list_planned(moment) if isinstance(command, SubmitTransaction))
    heard = (decode_transaction(command.transaction) for command in commands if command.node in branch.followers)
    if not any(map(palette.is_watched, heard)):
        return lane
    first = next((block for block in lane.blocks if block.state == "pending"), None)
    blocks = (replace(block, mark=PAYMENT) if block is first else block for block in lane.blocks)
    return replace(lane, blocks=tuple(blocks))


def _finds_blocks(action: str) -> bool:
    return not {"mine-block", "find"}.isdisjoint(action.split())


def _name_followers(branch: Branch, names: dict[str, set[int]], node_count: int) -> str:
    if len(branch.followers) == node_count:
        return f"all {node_count} nodes"
    words = [name for name, nodes in names.items() if nodes <= {*branch.followers}]
    others = [node for node in branch.followers if not any(node in names[name] for name in words)]
    if words and others:
        return join_names([*words, plural(len(others), "more node")])
    if len(others) > MAX_LISTED:
        return plural(len(others), "node")
    return join_names([*words, *map(number_node, others)])


def _describe(branches: Sequence[Branch], lost: int) -> str:
    if not branches:
        return "No node is running."
    if len(branches) == 1:
        stale = f" {plural(lost, 'block in view is', 'blocks in view are')} stale." if lost else ""
        return f"There is one chain, up to block {branches[0].tip.height}.{stale}"
    return f"The nodes are on {len(branches)} branches."


def _compare(moment: Moment, branches: Sequence[Branch], labels: Sequence[str], planned: Sequence[int]) -> str:
    fork = moment.world.tree.get_fork_point(branches[0].tip, branches[1].tip).height
    one, other = (branch.height + count - fork for branch, count in zip(branches, planned, strict=True))
    if not one and not other:
        return f"The two sides can't reach each other. Both are at block {fork}."
    counts = f"{plural(one, 'block')} for {labels[0]}, and {other} for {labels[1]}"
    return f"That would make {counts}." if any(planned) else f"Since block {fork}: {counts}."
