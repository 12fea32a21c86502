"""The members of a tally at one moment: what they weigh, and in which column they count."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from app.course.probe import Probe
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import Moment
from app.course.subjects.tally._roster import MAX_MEMBERS, Roster, Stack
from app.figures.model import State
from app.run.actions.language import TERAHASH
from app.run.blocks.heads import get_node_tip
from app.run.protocols.presentation import get_hash_rate
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.units import COIN

_PICKED_STATES: Final[dict[str, State]] = {"yours": "yours", "hostile": "broken", "absent": "faded"}
_UNITS: Final = {"stake": ("coins", COIN), "seats": ("seats", 1)}
"""The name and the size of a unit of each resource. All others are votes."""


class Holder(NamedTuple):
    """A member."""

    name: str
    label: str
    weight: float
    state: State
    is_picked: bool
    is_running: bool


def add_weights(holders: Iterable[Holder]) -> float:
    """Return what some members weigh together."""
    return sum(holder.weight for holder in holders)


def weigh(roster: Roster, moment: Moment, seen_by: str = "") -> tuple[dict[str, float], str]:
    """Return the members' weights by name, and their unit. Raises InvalidInput."""
    probe = moment.probe
    if roster.named:
        return {name: float(moment.measure(str(weight))) for name, weight in roster.named.items()}, roster.unit
    nodes = probe.read_nodes(roster.nodes)
    if roster.weight == "one":
        return dict.fromkeys(map(_name, nodes), 1), roster.unit or "nodes"
    block = _find_tip(probe, seen_by) if seen_by else probe.head
    amounts, unit = _weigh_nodes(probe, block.get_ancestor(0) if roster.weight == "genesis" else block)
    return {_name(node): amounts.get(node, 0) for node in nodes}, roster.unit or unit


def _find_tip(probe: Probe, seen_by: str) -> BlockRecord:
    """Return the end of a running node's chain. A block that is merely on its way there makes no second chain."""
    node = probe.read_node(seen_by)
    links = probe.world.network.links
    if not links.is_online(node, probe.at_us):
        return probe.head
    tip = get_node_tip(probe.world, node, probe.at_us)
    groups = links.compute_groups(probe.at_us)
    is_on_its_way = probe.head.parent is tip and groups[node] == groups[probe.head.origin]
    return probe.head if is_on_its_way else tip


def _weigh_nodes(probe: Probe, block: BlockRecord) -> tuple[dict[int, float], str]:
    """Return the nodes' hash rates, or their stakes or votes after a block."""
    world = probe.world
    holdings = world.consensus.rules.get_holdings(block.state, world.consensus.agents)
    if holdings.resource == "hash rate":
        return {node: get_hash_rate(world, node, probe.at_us) / TERAHASH for node in range(world.node_count)}, "TH/s"
    unit, size = _UNITS.get(holdings.resource, ("votes", 1))
    return {node: amount / size for node, amount in zip(holdings.nodes, holdings.amounts, strict=True)}, unit


def list_holders(roster: Roster, moment: Moment, seen_by: str = "") -> list[Holder]:
    """Return all members. Raises InvalidInput."""
    weights, _ = weigh(roster, moment, seen_by)
    labels = moment.get_input(roster.pick).labels if roster.pick else {}
    if len(weights) > MAX_MEMBERS or sum(weights.values()) <= 0 or (labels and weights.keys().isdisjoint(labels)):
        allowed = f"up to {MAX_MEMBERS} with some weight, of which the input's choices name some"
        raise InvalidInput("members", ", ".join(weights), allowed)
    picked = list_picked(moment, roster.pick)
    states: dict[str, State] = dict.fromkeys(_read_names(roster, moment, roster.yours), "yours")
    states |= dict.fromkeys(_read_names(roster, moment, roster.hostile), "broken")
    states |= dict.fromkeys(picked, _PICKED_STATES[roster.picked_is])
    links = moment.world.network.links
    absent = _read_names(roster, moment, roster.absent)
    holders = []
    for name, weight in weights.items():
        is_online = bool(roster.named) or links.is_online(moment.probe.read_node(name), moment.probe.at_us)
        is_running = is_online and name not in absent
        state = states.get(name, "plain" if is_running else "faded")
        label = labels.get(name, name)
        holders.append(Holder(name, label, weight, state, is_picked=name in picked, is_running=is_running))
    return holders


def list_counted(roster: Roster, moment: Moment, stack: Stack) -> list[Holder]:
    """Return the members that count in a column, from its foot up. Raises InvalidInput."""
    holders = {holder.name: holder for holder in list_holders(roster, moment, stack.seen_by)}
    others = [name for name, holder in holders.items() if holder.is_running and not holder.is_picked]
    groups = {
        "all": list(holders),
        "picked": list_picked(moment, roster.pick),
        "others": others,
        "absent": [name for name in holders if name not in others],
    }
    names = []
    for word in stack.has.split():
        names += groups[word] if word in groups else _read_names(roster, moment, word)
    return [holders[name] for name in dict.fromkeys(names) if name in holders]


def _read_names(roster: Roster, moment: Moment, text: str) -> list[str]:
    if not roster.named:
        return [_name(node) for node in moment.probe.read_nodes(text)]
    if not set(text.split()) <= set(roster.named):
        raise InvalidInput("members", text, choices=roster.named)
    return text.split()


def _name(node: int) -> str:
    return f"n{node:02d}"
