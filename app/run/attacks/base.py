"""What an attack on the network is, and how attackers are chosen."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from app.base.models import Statement
from app.run.faults.syntax import list_endings
from app.run.protocols.mining import compute_network_hash_rate
from app.run.protocols.presentation import get_hash_rate
from app.run.session import Session
from chain.adversary.behaviours import describe_refusal, get_refusal
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.fault_base import Fault, find_active
from chain.simulation.partitions import find_main_group
from chain.simulation.payees import find_payee
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

CARTEL = 75
SMALL_CARTEL = 25
"""Share of the nodes that attack together, in per cent. Up to rules version 4, the small one stood for a defence."""
WATCHED_S: Final = 45
"""Real time in which the outcome of an attack should become visible."""


class AttackStatus(NamedTuple):
    """Status of an attack at a point in time."""

    text: str
    """Description for a general audience; empty before the attack begins."""
    has_succeeded: bool = False
    """Whether the attacker has reached the goal."""
    is_over: bool = False
    """Whether nothing more will happen."""
    since_us: TimeUs = TimeUs(0)
    """When it began."""
    is_hopeless: bool = False
    """Whether the attacker is too far behind to win."""
    statements: tuple[Statement, ...] = ()
    """The parts of ``text``, if a listener shouldn't hear all of it at each change."""
    censors: tuple[int, ...] = ()
    """The nodes that leave payments out, if that is the attack."""


class Attack(NamedTuple):
    """An attack. ``story`` derives its status from the run."""

    name: str
    title: str
    summary: str
    """One sentence."""
    scenario: str
    """Packaged scenario that demonstrates it."""
    defence: str = ""
    """What the victims do against the same attacker when it is started with the defence; empty if there is none."""
    begins: str = ""
    """Command or Byzantine behaviour that starts it."""
    blocks: int = 0
    """Block intervals until the outcome is visible."""
    build: Callable[[World, bool], list[c.Command]] = lambda _, __: []
    story: Callable[[World, Any, TimeUs, TimeUs], AttackStatus] = lambda *_: AttackStatus("")
    """Takes the world, the command, its time, and the time of the status."""
    earlier_defence: str = ""
    """The defence in runs of rules version 4 and lower, if it was another."""

    def describe_defence(self, world: World) -> str:
        """Return the defence in a run."""
        is_earlier = world.setup.rules_version < 5
        return self.earlier_defence if is_earlier and self.earlier_defence else self.defence

    def refuse(self, simulation: Simulation) -> str:
        """Return why the attack is not possible in a run, or an empty string."""
        world = simulation.world
        if not self.begins:
            return "it runs automatically in its own scenario"
        if self.begins == "double-spend" and (world.node_count < 3 or not get_people(world)):
            return "there is no one to pay"
        return describe_refusal(get_refusal(world.consensus.rules, self.begins))

    def start(
        self, run: Session | Simulation, simulation: Simulation, is_defended: bool = False, account: bytes = b""
    ) -> None:
        """Start the attack with recorded commands, if possible on the user's account. Raises CommandRefused."""
        for command in self.build(simulation.world, is_defended):
            is_on_user = isinstance(command, c.DoubleSpend) and not command.eclipse_us
            run.submit(replace(command, account=account) if is_on_user else command)

    def compute_span(self, world: World) -> int:
        """Return the virtual time until the outcome is visible."""
        return self.blocks * world.consensus.rules.interval_us


def get_holdings(world: World) -> dict[int, int]:
    """Return the hash rate, stake or seats by node."""
    held = world.consensus.rules.get_holdings(world.get_canonical().state, world.consensus.agents)
    return dict(zip(held.nodes, held.amounts, strict=True))


def list_able(world: World) -> set[int]:
    """Return the nodes that can play a part in an attack: those that hear most of the others.

    Earlier rules versions give all nodes a part, since their lessons have to plan the same commands again.
    """
    return find_main_group(world) if world.setup.rules_version >= 7 else set(range(world.node_count))


def list_taken(world: World) -> set[int]:
    """Return the nodes that must not be cast as attackers: those of participants, and the user's own miner."""
    payee = find_payee(world, world.now_us)
    return {*world.tables.owners, *([] if payee is None else [payee.node])}


def choose_strongest(world: World) -> NodeId:
    """Return the strongest online node, preferably one that is not taken."""
    held = get_holdings(world)
    links = world.network.links
    taken = list_taken(world)
    able = list_able(world)
    return NodeId(max(held, key=lambda node: (links.is_online_now(node), node not in taken, node in able, held[node])))


def choose_some(world: World, is_defended: bool) -> list[int]:
    """Return the nodes that attack together."""
    nodes = list(get_holdings(world))
    is_small = is_defended and world.setup.rules_version < 5
    return nodes[: max(1, len(nodes) * (SMALL_CARTEL if is_small else CARTEL) // 100)]


def end_faults_like(world: World, *kinds: type[Fault]) -> list[c.Command]:
    """Return the commands that end an earlier attack of the same kind, which would get in the new one's way."""
    if world.setup.rules_version < 7:
        return []
    return [c.Heal(fault.number) for fault in find_active(world) if isinstance(fault.command, kinds)]


def get_share(world: World, node: int, at_us: TimeUs) -> float:
    """Return a node's share of the hash rate at a time."""
    return get_hash_rate(world, node, at_us) / (compute_network_hash_rate(world, at_us) or 1)


def give_share(world: World, node: NodeId, percent: int) -> list[c.Command]:
    """Return the commands that give a miner a share of the total hash rate.

    They first end earlier thefts, whose eclipse or rented hash rate would decide the new attack.
    """
    held = get_holdings(world)
    endings = list_endings(world, only_thieves=True) if world.setup.rules_version >= 7 else []
    endings = [command for command in endings if c.get_node(command) != node]
    held |= {command.node: command.hash_rate_per_s for command in endings if isinstance(command, c.SetHashRate)}
    others = sum(held.values()) - held.get(node, 0)
    return [*endings, c.SetHashRate(node, others * percent // (100 - percent))]
