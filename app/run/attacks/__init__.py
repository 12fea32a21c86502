"""Catalogue of attacks, with requirements, victims, defences and live status.

Network attacks can be started in any suitable run, by recorded commands. Each has a file in this folder. Contract
attacks run automatically in their own scenarios, first on a vulnerable contract and then on a fixed one
(app/views/contracts/exploits.py).
"""

from itertools import islice
from typing import Final

from app.run.attacks import censorship, collusion, double_spend, eclipse, equivocation, long_range, selfish_mining
from app.run.attacks.base import Attack, AttackStatus
from app.run.attacks.purchase import Purchase, find_purchase
from app.run.attacks.war_game import describe_scores
from app.run.cache import per_world
from app.run.commands.given_commands import iter_commands
from app.run.faults.syntax import list_endings
from app.run.saves.starting import list_scenarios, read_shipped_scenario
from chain.simulation import commands as c
from chain.simulation.fault_base import find_active
from chain.simulation.world import World
from chain.units import TimeUs

PREFIX: Final = "attack-"
USUAL_SPANS: Final = 2
MAX_SPANS: Final = 40
"""An attack is news for so many times the span in which its outcome usually shows; the second if it is still open."""


def get_beginning(command: c.Command) -> str:
    """Return what a command begins, as in ``NetworkAttack.begins``: a Byzantine behaviour, or the command's name."""
    if isinstance(command, c.LongRange):
        return long_range.ATTACK.begins
    return command.behaviour if isinstance(command, c.TurnByzantine) else str(type(command).__struct_config__.tag)


class _Beginnings:
    """The commands that begin or end attacks. A class has thousands of others, and its pages keep asking."""

    def __init__(self) -> None:
        self.commands: list[tuple[int, c.Command]] = []
        """With their positions in the history."""
        self._count = 0

    def update(self, world: World) -> None:
        commands = world.history.commands
        added = [*islice(reversed(commands.items()), len(commands) - self._count)]
        self.commands += [(index, command) for index, command in reversed(added) if get_beginning(command) in _KINDS]
        self._count = len(commands)


_get_beginnings = per_world(_Beginnings, _Beginnings.update)


def describe_attack(world: World, at_us: TimeUs, is_recent: bool = False) -> AttackStatus:
    """Return the status of the latest attack. With ``is_recent``, omit attacks that ended long ago.

    A war game takes precedence then.
    """
    if is_recent and (text := describe_scores(world, at_us)):
        return AttackStatus(text, since_us=at_us)
    ended: set[int] = set()
    for index, command in reversed(_get_beginnings(world).commands):
        record = world.history.records[index]
        begins = get_beginning(command)
        if begins == "honest" and record.time_us <= at_us:
            ended.add(c.get_node(command))
        attack = next((attack for attack in NETWORK_ATTACKS if attack.begins == begins), None)
        if isinstance(command, c.TurnByzantine) and command.node in world.tables.owners:
            continue  # a student's secret
        if attack is not None and record.time_us <= at_us:
            is_over = is_recent and _is_old(world, attack, command, record.time_us, at_us)
            if not (is_over or c.get_node(command) in ended):
                return attack.story(world, command, record.time_us, at_us)._replace(since_us=record.time_us)
            break
    return AttackStatus("")


def can_end_attack(world: World) -> bool:
    """Return whether an attacker, or a fault that is an attack, is still at work."""
    return bool(list_endings(world)) or any(get_beginning(fault.command) in _KINDS for fault in find_active(world))


def find_robbery(world: World, at_us: TimeUs, *, is_recent: bool = False) -> Purchase | None:
    """Return the latest attack if it is a double spend with a secret chain."""
    attack = describe_attack(world, at_us, is_recent)
    if not attack.text:
        return None
    for _, command in iter_commands(world, attack.since_us, attack.since_us + 1):
        if isinstance(command, c.DoubleSpend) and not command.eclipse_us:
            return find_purchase(world, command, attack.since_us, at_us)
    return None


def _is_old(world: World, attack: Attack, command: c.Command, since_us: TimeUs, at_us: TimeUs) -> bool:
    """Return whether an attack's outcome has long been visible. A theft takes as long as its race does."""
    span_us = attack.compute_span(world)
    spans = (at_us - since_us) / span_us
    if not isinstance(command, c.DoubleSpend) or not USUAL_SPANS < spans <= MAX_SPANS:
        return spans > USUAL_SPANS
    before = attack.story(world, command, since_us, TimeUs(at_us - span_us))
    return before.is_over or before.is_hopeless


NETWORK_ATTACKS: Final = (
    double_spend.ATTACK,
    selfish_mining.ATTACK,
    eclipse.ATTACK,
    equivocation.ATTACK,
    collusion.ATTACK,
    long_range.ATTACK,
    censorship.ATTACK,
)
_KINDS: Final = {"honest", *(attack.begins for attack in NETWORK_ATTACKS)}


def list_attacks() -> tuple[Attack, ...]:
    """Return all attacks, first on the network, then on contracts."""
    known = {name for attack in NETWORK_ATTACKS for name in (attack.scenario, PREFIX + attack.name)}
    found = []
    for name in list_scenarios():
        if name.startswith(PREFIX) and name not in known:
            scenario = read_shipped_scenario(name)
            sentence = f"{scenario.description.split('. ')[0].rstrip('.')}."
            found.append(Attack(name.removeprefix(PREFIX), scenario.title, sentence, name))
    return (*NETWORK_ATTACKS, *found)
