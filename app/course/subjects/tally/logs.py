"""The logs of Raft's servers, side by side."""

from collections.abc import Collection, Iterator, Sequence
from typing import Final, Literal

from app.base.glyphs import FINAL
from app.course.probe import Probe
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, find_focus
from app.figures.model import Caption, State
from app.figures.tally import Gauge, Pile, Piles, Segment, TallyFigure
from app.run.blocks.heads import get_node_finalized
from app.views.network.branches import number_node
from chain.consensus.block_tree import BlockRecord
from chain.consensus.raft_rules import RaftRules
from chain.errors import InvalidInput
from chain.units import NodeId

MAX_SERVERS: Final = 7
ROWS: Final = 7
"""The lowest stands for all older blocks."""
_VERBS: Final = {"crash": ("Crash", "crash"), "cut": ("Cut off", "cut off")}
"""For the label of a control, and for the note of a server that is picked."""


class Subject(BaseSubject, frozen=True):
    """Each Raft server's log: the newest blocks that it has received, and which of them it holds final.

    The learner picks servers to crash or to cut off. A gauge counts each side against the majority.

    Tags: a server may have `leader`, and has its number of `unconfirmed=` blocks. The caption has `goes-on` or `stops`.
    """

    pick: str = ""
    """The input whose choices are servers, by their keys. Those that aren't running aren't offered."""
    fault: Literal["crash", "cut"] = "crash"
    """What the step does to them: `crash` or `cut`."""
    down: str = ""
    """Servers that the step stops anyway, such as `n00 n03`."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick,))

    def build(self, moment: Moment) -> TallyFigure:
        probe = moment.probe
        rules = probe.world.consensus.rules
        count = probe.world.node_count
        if not isinstance(rules, RaftRules) or count > MAX_SERVERS:
            sentence = f"This figure needs up to {MAX_SERVERS} servers under Raft."
            raise InvalidInput("figure", "logs", f"up to {MAX_SERVERS} servers under Raft", sentence=sentence)
        links = probe.world.network.links
        down = probe.read_nodes(self.down)
        running = [node for node in range(count) if links.is_online(NodeId(node), probe.at_us) and node not in down]
        picked = probe.read_nodes(" ".join(list_picked(moment, self.pick))) if moment.is_open else []
        sides = self._list_sides(probe, running, picked)
        verb, picked_note = _VERBS[self.fault]
        leader = probe.world.tree.get_best(probe.at_us).origin
        lowest = max(1, max(_find_head(probe, node).height for node in range(count)) - ROWS + 1)
        piles = []
        for node in range(count):
            state: State = "plain"
            note = "leader" if node == leader else ""
            if node not in running:
                state = "faded"
                note = "down"
            elif node in picked:
                state = "yours"
                note = picked_note
            elif len(sides) > 1 and node in sides[0]:
                state = "broken"
                note = "ex-leader" if _find_head(probe, node).origin == node else "cut off"
            segments = tuple(_iter_entries(probe, node, lowest))
            unconfirmed = sum(segment.state == "pending" for segment in segments)
            tags = (f"unconfirmed={unconfirmed}", *(["leader"] if node == leader else []))
            piles.append(Pile(f"{self.pick}-{number_node(node)}", number_node(node), state, segments, note, tags=tags))
        labels = {number_node(node): f"{verb} {number_node(node)}" for node in running}
        picks = build_picks(moment, self.pick, labels) if self.pick else []
        caption = _describe(moment, sides, rules.majority)
        return TallyFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(picks),
            focus=find_focus(moment, self.pick, picks),
            piles=Piles(f"Each server's log. {FINAL} marks a final block.", tuple(piles)),
            gauges=tuple(_iter_gauges(moment, sides, rules.majority)),
        )

    def _list_sides(self, probe: Probe, running: Sequence[int], picked: Collection[int]) -> list[list[int]]:
        """Return the servers that can reach each other. Of two sides, the one that is cut off comes first."""
        if picked:
            others = [node for node in running if node not in picked]
            return [others] if self.fault == "crash" else [[*picked], others]
        labels = probe.world.network.links.compute_groups(probe.at_us)
        sides = [[node for node in running if labels[node] == label] for label in {labels[node] for node in running}]
        struck = probe.world.faults[-1].nodes if len(sides) > 1 else ()
        return sorted(sides, key=lambda side: side[0] not in struck) or [[]]


def _find_head(probe: Probe, node: int) -> BlockRecord:
    return probe.world.tree.get_head(NodeId(node), probe.at_us)


def _iter_entries(probe: Probe, node: int, lowest: int) -> Iterator[Segment]:
    height = _find_head(probe, node).height
    final = get_node_finalized(probe.world, node, probe.at_us).height
    oldest = min(lowest, height)
    for entry in range(max(1, oldest), height + 1):
        state: State = "holds" if entry <= final else "pending"
        label = f"1-{entry}" if entry == oldest > 1 else str(entry)
        yield Segment(f"{node}-{entry}", label, state, 1 / ROWS, FINAL if entry <= final else "")


def _iter_gauges(moment: Moment, sides: Sequence[Sequence[int]], majority: int) -> Iterator[Gauge]:
    count = moment.world.node_count
    labels = ("Running",) if len(sides) == 1 else ("Cut off", "The others")
    for label, side in zip(labels, sides, strict=False):
        state: State = "holds" if len(side) >= majority else "broken"
        needed = majority / count if moment.shows_outcome else None
        text = f"{len(side)} of {count}"
        yield Gauge(label, label, state if needed else "plain", len(side) / count, text, needed=needed)


def _describe(moment: Moment, sides: Sequence[Sequence[int]], majority: int) -> Caption:
    count = moment.world.node_count
    largest = max(map(len, sides))
    if not moment.shows_outcome:
        return Caption(f"{sum(map(len, sides))} of the {count} servers are running.")
    if largest >= majority:
        return Caption(f"{largest} servers can reach each other. That is a majority of the {count}.", ("goes-on",))
    return Caption(f"No group is a majority of the {count}, so no new block becomes final.", ("stops",))
