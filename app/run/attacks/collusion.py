"""Collusion: validators vote for two histories, and show each to another group of honest nodes."""

from typing import Final

from app.base.formatting import name_node, plural
from app.run.attacks.base import Attack, AttackStatus, end_faults_like, get_holdings
from chain.simulation import commands as c
from chain.simulation.facts import find_final_conflict
from chain.simulation.world import World
from chain.units import TimeUs


def _build_collusion(world: World, _is_defended: bool) -> list[c.Command]:
    nodes = list(get_holdings(world))
    members = nodes[: max(2, (len(nodes) + 1) // 2)]
    return [*end_faults_like(world, c.Collude), c.Collude(where=" ".join(f"n{node:02d}" for node in members))]


def _describe_collusion(world: World, command: c.Collude, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    fault = next(fault for fault in world.faults if (fault.command, fault.since_us) == (command, since_us))
    is_over = at_us >= fault.until_us
    honest = [node for node in range(world.node_count) if node not in fault.nodes]
    conflict = find_final_conflict(world, TimeUs(min(at_us, fault.until_us)), honest)
    verb = "voted" if is_over else "vote"
    text = f"{plural(len(fault.nodes), 'validator')} {verb} with two groups that can't reach each other."
    if conflict is None:
        return AttackStatus(f"{text} No two final blocks conflict.", is_over=is_over)
    names = f"{name_node(world, conflict.node)} and {name_node(world, conflict.other)}"
    text += (
        f" {names} finalised different blocks at height {conflict.height}. The protocol can't tolerate this many "
        "attackers."
    )
    return AttackStatus(text, has_succeeded=True, is_over=is_over)


ATTACK: Final = Attack(
    name="collusion",
    title="Finalise two histories",
    summary="Half of the validators vote for two different blocks.",
    scenario="attack-collusion",
    begins="collude",
    blocks=40,
    build=_build_collusion,
    story=_describe_collusion,
)
