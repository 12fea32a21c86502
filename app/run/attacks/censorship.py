"""Censorship: a cartel leaves all payments out of its blocks."""

from itertools import islice
from typing import Final

from app.base.formatting import plural
from app.run.attacks.base import Attack, AttackStatus, choose_some, get_holdings, list_taken
from chain.adversary.byzantine import Censoring
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import TimeUs


def _build_cartel(world: World, is_defended: bool) -> list[c.Command]:
    """Leave out the students' nodes: what those do counts as their own choice, which no teacher's button ends."""
    members = choose_some(world, is_defended)
    if world.setup.rules_version >= 7:
        taken = list_taken(world)
        members = [node for node in get_holdings(world) if node not in taken][: len(members)] or members
    return [c.TurnByzantine(node, "censoring") for node in members]


def _list_censors(world: World, at_us: TimeUs) -> list[int]:
    """Return the nodes that censored at a time, even if they have stopped since."""
    behaviours = {
        command.node: command.behaviour
        for index, command in world.history.commands.items()
        if isinstance(command, c.TurnByzantine) and world.history.records[index].time_us <= at_us
    }
    return [node for node, behaviour in behaviours.items() if behaviour == Censoring.name]


def _describe_cartel(world: World, _: c.TurnByzantine, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    held = get_holdings(world)
    members = [node for node in _list_censors(world, at_us) if node in held]
    share = sum(held[node] for node in members) / (sum(held.values()) or 1)
    branch = islice(world.tree.iter_branch(world.get_canonical(at_us)), 100)
    blocks = [record.block for record in branch if record.published_us > since_us]
    empty = sum(not block.transactions for block in blocks) / (len(blocks) or 1)
    verb = "is" if len(members) == 1 else "are"
    longer = f"{1 / (1 - share):.1f} times as long" if share < 1 else "forever"
    text = f"{plural(len(members), 'node')} with {100 * share:.0f} % of the power {verb} censoring all payments."
    text += f" So far, {100 * empty:.0f} % of the blocks are empty. In theory, people wait {longer}."
    text += " No rule forbids this."
    return AttackStatus(text, empty > 0.5, censors=tuple(members))


ATTACK: Final = Attack(
    name="censorship",
    title="Shut payments out",
    summary="A cartel leaves all payments out of its blocks.",
    scenario="attack-censorship",
    begins="censoring",
    blocks=30,
    build=_build_cartel,
    story=_describe_cartel,
)
