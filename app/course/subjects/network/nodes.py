"""Nodes to pick, and what the run then does to them."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from itertools import takewhile
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names, plural
from app.course.conditions import fill_template
from app.course.probe import Probe
from app.course.runs import perform
from app.course.subjects.picking import NodeInput
from app.course.subjects.planning import build_ruler, find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Control, Pick
from app.figures.network import Link, NetworkFigure, Node
from app.run.actions.language import parse_timed
from app.run.protocols.presentation import get_presentation
from app.views.network.branches import MAX_NODES, Branches, number_node
from chain.consensus.base import Finality
from chain.errors import ChainroomError, InvalidInput
from chain.simulation.facts import get_online_heads
from chain.simulation.fault_kinds import Collude, Lag
from chain.units import MINUTE, SECOND, TimeUs

EACH_NODE: Final = "NODE"
ROLES: Final = {"leader": "leader", "late": "late", "liar": "liar"}
"""The words beside a node, by their tags."""
MAX_LISTED: Final = 4
MAX_LINKS: Final = 300
"""The most links that are all drawn. Of more, only those between named nodes are."""


class Subject(BaseSubject, frozen=True):
    """Up to 500 nodes under any protocol, of which the learner picks one or several: to stop, cut off or mine.

    Stopped nodes fade, a partition forms groups, and each node has the colour of the branch that it follows. Raft's
    leader, late nodes and those who collude are named. If the step's `do` begins with `heal`, the figure begins with
    the network as it will be at the first action with an input, at most a minute later.

    Tags: a node may have `leader`, `late` or `liar`. The caption has `says` while it shows that sentence.
    """

    pick: str = ""
    """An input for one or several nodes, such as `n03` or `3`. Those that are stopped or missing aren't offered."""
    among: str = ""
    """If only some of those count, such as `n00-n06`. In a class, the others are dots."""
    verb: str = "Pick"
    """What is done to them, such as `Crash` or `Cut off`."""
    cuts: bool = False
    """Whether to show beforehand how the picked nodes would be cut off from the others."""
    foresee: Annotated[int, Meta(ge=0, le=300)] = 0
    """If not 0, the figure shows beforehand how things would stand so many seconds after the commit."""
    drag: str = ""
    """The input on the scale below the nodes."""
    unit: str = ""
    """Follows the number on that scale."""
    names: dict[str, str] = {}
    """Words beside some nodes: `{ shop = "n03", old = "n04-n07" }`."""
    hostile: str = ""
    """Nodes that are drawn red, such as `n00 n03`."""
    each: str = ""
    """Words beside every node, in which `NODE` is its name: `{= hash_rate('NODE')} TH/s`."""
    says: str = ""
    """A sentence with measurements, instead of the one about groups and branches."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> NetworkFigure:
        if moment.world.node_count > MAX_NODES:
            raise InvalidInput("number of nodes", moment.world.node_count, f"up to {MAX_NODES} in this figure")
        present = _find_shown(moment)
        probe = self._preview(moment) or present
        branches = Branches(probe.world, probe.since_us, probe.at_us)
        field = NodeInput(moment, self.pick, probe.read_nodes(self.among)) if self.pick else None
        picked = field.picked if field else []
        roles = _list_roles(probe, branches)
        notes = self._list_notes(probe, roles)
        figure = branches.build_figure(field.keys if field else notes, None)
        hostile = {*probe.read_nodes(self.hostile), *_list_struck(probe, Collude)}
        nodes = [_mark(node, index in picked, index in hostile) for index, node in enumerate(figure.nodes)]
        for index, note in notes.items():
            nodes[index] = replace(nodes[index], note=note, tags=tuple(role for node, role in roles if node == index))
        says = fill_template(self.says, probe)
        figure = replace(
            figure, nodes=tuple(nodes), sentence=says or _describe(branches), tags=("says",) if says else ()
        )
        if len(figure.links) > MAX_LINKS:
            named = (link for link in figure.links if not (nodes[link.source].is_small or nodes[link.target].is_small))
            figure = replace(figure, links=tuple(named))
        if moment.is_open and picked:
            figure = self._foresee(figure, picked, len(branches.heads))
        running = get_online_heads(present.world, present.at_us)
        labels = {node: f"{self.verb} {_name(nodes[node])}" for node in running}
        picks = [*field.build_picks(labels)] if field else []
        controls: list[Control] = [*picks]
        focus = _find_focus(field, picks) or self.drag or COMMIT
        if self.drag:
            ruler, drag = build_ruler(moment, self.drag, self.unit)
            controls.append(drag)
            figure = replace(figure, ruler=ruler)
        return replace(figure, controls=tuple(controls), focus=focus)

    def _preview(self, moment: Moment) -> Probe | None:
        """Return what the entries would lead to, if they are complete and that is to be shown."""
        is_complete = all(find_entry(moment, field) for field in moment.step.input)
        if not (self.foresee and moment.is_open and moment.shows_outcome and is_complete):
            return None
        return _rehearse(moment, moment.step.build_actions(moment.entries), self.foresee * SECOND)

    def _list_notes(self, probe: Probe, roles: Sequence[tuple[int, str]]) -> dict[int, str]:
        """Return the words beside each node that has any."""
        words = [(node, name) for name, nodes in self.names.items() for node in map(int, probe.read_nodes(nodes))]
        for node in range(probe.world.node_count) if self.each else ():
            template = self.each.replace(EACH_NODE, number_node(node))
            words.append((node, fill_template(template, probe)))
        words += [(node, ROLES[role]) for node, role in roles]
        notes: dict[int, str] = {}
        for node, word in words:
            notes[node] = f"{notes[node]} · {word}" if notes.get(node) and word else notes.get(node) or word
        return notes

    def _foresee(self, figure: NetworkFigure, picked: Collection[int], running: int) -> NetworkFigure:
        names = [number_node(node) for node in picked]
        who = join_names(names) if len(names) <= MAX_LISTED else plural(len(names), "node")
        choice = f"You {self.verb.lower()} {who}"
        nodes = (
            replace(node, note=node.note or self.verb.lower()) if index in picked else node
            for index, node in enumerate(figure.nodes)
        )
        figure = replace(figure, nodes=tuple(nodes))
        if not self.cuts:
            return replace(figure, sentence=f"{choice}. {figure.sentence}" if self.says else f"{choice}.")
        links = (
            Link(link.source, link.target, link.is_open and (link.source in picked) == (link.target in picked))
            for link in figure.links
        )
        sentence = f"{choice}: {len(picked)} on one side of the cut, and {running - len(picked)} on the other."
        return replace(figure, links=tuple(links), sentence=sentence, tags=())


def _find_shown(moment: Moment) -> Probe:
    """Return the present or, if the step will begin by healing, the moment before its first action with an input."""
    step = moment.step
    opening = [*takewhile(lambda action: not any(f"{{{field.key}}}" in action for field in step.input), step.do)]
    if not (moment.is_open and 0 < len(opening) < len(step.do) and parse_timed(opening[0])[1] == "heal"):
        return moment.probe
    delay_us, _ = parse_timed(step.do[len(opening)])
    if delay_us > MINUTE:
        raise InvalidInput(
            "do", "; ".join(step.do), "actions that use the inputs within a minute of healing", is_key=True
        )
    return _rehearse(moment, opening, delay_us)


def _rehearse(moment: Moment, actions: Sequence[str], span_us: int) -> Probe:
    """Return a moment in a copy of the run, in which some actions are done."""
    now_us = moment.simulation.now_us

    def rehearse() -> Probe:
        rehearsal = moment.simulation.copy()
        with suppress(ChainroomError):  # the attempt will say why
            perform(rehearsal, actions, TimeUs(now_us + span_us))
        return moment.probe._replace(world=rehearsal.world, at_us=rehearsal.now_us)

    return moment.remember(("rehearsed", now_us, span_us, *actions), rehearse)._replace(fields=moment.probe.fields)


def _find_focus(field: NodeInput | None, picks: Sequence[Pick]) -> str:
    """Return the first node or, where several can be picked, the one after those that are."""
    if field is None or (field.picked and not field.input.takes_several):
        return ""
    unpicked = [*takewhile(lambda pick: not pick.is_on, reversed(picks))]
    return unpicked[-1].id if unpicked else ""


def _list_roles(probe: Probe, branches: Branches) -> list[tuple[int, str]]:
    """Return the nodes that have a role, each with its tag."""
    roles: list[tuple[int, str]] = []
    if get_presentation(probe.world).has_leader and probe.head.origin in branches.heads:
        roles.append((probe.head.origin, "leader"))
    roles += [(node, "late") for node in _list_struck(probe, Lag)]
    roles += [(node, "liar") for node in _list_struck(probe, Collude)]
    return roles


def _list_struck(probe: Probe, kind: type[Lag | Collude]) -> list[int]:
    faults = (fault for fault in probe.world.faults if fault.since_us < probe.at_us <= fault.until_us)
    return [node for fault in faults if isinstance(fault.command, kind) for node in fault.nodes]


def _mark(node: Node, is_picked: bool, is_hostile: bool) -> Node:
    if node.state == "faded" or not (is_picked or is_hostile):
        return node
    return replace(node, state="yours" if is_picked else "broken")


def _name(node: Node) -> str:
    return f"{node.label}, {node.note}" if node.note else node.label


def _describe(branches: Branches) -> str:
    """Return who disagrees or, if nobody does, who can reach whom and how far the chain has got."""
    world = branches.world
    if sum(bool(camp.followers) for camp in branches.camps) > 1:
        return branches.describe()
    running = len(branches.heads)
    nodes = plural(world.node_count, "node")
    who = f"All {nodes} run" if running == world.node_count else f"Running: {running} of {nodes}"
    labels = world.network.links.compute_groups(branches.at_us)
    sizes = sorted(Counter(labels[node] for node in branches.heads).values(), reverse=True)
    if len(sizes) > MAX_LISTED:
        who += f", in {len(sizes)} groups"
    elif len(sizes) > 1:
        who += f", in groups of {join_names([*map(str, sizes)])}"
    if world.consensus.rules.finality is not Finality.INSTANT:
        return f"{who}. The best chain ends with block {world.get_canonical(branches.at_us).height}."
    final = world.get_finalized(branches.at_us)
    return f"{who}. The newest final block is {(branches.at_us - final.published_us) // SECOND} s old."
