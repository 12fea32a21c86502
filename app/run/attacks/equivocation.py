"""Equivocation: a validator signs two blocks where it may sign one."""

from typing import Final

from app.base.formatting import name_node
from app.run.attacks.base import Attack, AttackStatus, choose_strongest
from app.run.protocols.events import get_log
from app.run.protocols.presentation import get_presentation
from chain.consensus.proof_of_authority import CliqueSigner
from chain.simulation import commands as c
from chain.simulation.reorgs import find_forks
from chain.simulation.world import World
from chain.units import TimeUs


def _build_equivocation(world: World, is_defended: bool) -> list[c.Command]:
    node = choose_strongest(world)
    consensus = world.consensus
    voters = [
        agent
        for agent in consensus.agents
        if is_defended and agent != node and consensus.find(CliqueSigner, agent) is not None
    ]
    return [c.TurnByzantine(node, "equivocating"), *(c.ProposeSigner(voter, node, False) for voter in voters)]


def _describe_equivocation(world: World, command: c.TurnByzantine, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    name = name_node(world, command.node)
    log = get_log(world).get_until(at_us)
    events = [event for event in log if event.node == command.node and event.time_us >= since_us]
    is_punished = any(event.kind in ("slashed", "voted out") for event in events)
    recent = (fork for fork in find_forks(world) if since_us <= fork.time_us <= at_us)
    forks = sum(fork.first.origin == fork.rival.origin == command.node for fork in recent)
    text = f"{name} signs two blocks for the same turn, so it is unclear which one counts."
    if get_presentation(world).unpunished:
        text += " The protocol has no penalty for this."
    return AttackStatus(" ".join((text, *(f"{event.text}." for event in events[-1:]))), forks > 0 and not is_punished)


ATTACK: Final = Attack(
    name="equivocation",
    title="Sign two blocks",
    summary="A validator signs two different blocks for the same turn.",
    scenario="traitors",
    defence="under Clique, the other signers vote it out",
    begins="equivocating",
    blocks=30,
    build=_build_equivocation,
    story=_describe_equivocation,
)
