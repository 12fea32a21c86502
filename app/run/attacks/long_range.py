"""Long-range attack: keys that former validators have sold sign a second history.

Under Tendermint it is aimed at a newcomer. Under delegated proof of stake, nobody replaces the producers who leave.
"""

from typing import Final

from app.base.formatting import name_node, plural
from app.run.attacks.base import Attack, AttackStatus, choose_some, end_faults_like
from chain.consensus.tendermint_rules import TendermintRules
from chain.simulation import commands as c
from chain.simulation.facts import find_strays, is_ancestor
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World
from chain.units import TimeUs, parse_span

ABSENT_BLOCKS: Final = 20
"""Delay until the keys are used, in block intervals."""


def _build_old_keys(world: World, is_defended: bool) -> list[c.Command]:
    earlier = _list_long_range(world.faults) if world.setup.rules_version >= 7 else []
    sellers = earlier[0].nodes if earlier else choose_some(world, is_defended)  # they may hold no stake by now
    where = " ".join(f"n{node:02d}" for node in sellers)
    interval_us = world.consensus.rules.interval_us
    span = f"{ABSENT_BLOCKS * interval_us}us"
    endings = end_faults_like(world, c.LongRange, c.OldKeys)
    if isinstance(world.consensus.rules, TendermintRules):
        return [*endings, c.LongRange(where=where, after=span, checkpoint=f"{interval_us}us" if is_defended else "")]
    return [*endings, c.OldKeys(where=where, duration=span)]


def _list_long_range(faults: list[ActiveFault]) -> list[ActiveFault]:
    return [fault for fault in faults if isinstance(fault.command, c.LongRange)]


def _describe(world: World, command: c.OldKeys | c.LongRange, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    fault = next(fault for fault in world.faults if (fault.command, fault.since_us) == (command, since_us))
    if isinstance(command, c.LongRange):
        return _describe_newcomer(world, command, fault, at_us)
    return _describe_producers(world, fault, at_us)


def _describe_newcomer(world: World, command: c.LongRange, fault: ActiveFault, at_us: TimeUs) -> AttackStatus:
    newcomer = command.find_newcomer(world)
    name = name_node(world, newcomer)
    joining_us = fault.since_us + parse_span(command.after)
    earlier = _list_long_range(world.faults[: fault.number - 1])
    if _has_joined(world, newcomer, earlier, fault.since_us):
        is_fooled = newcomer in find_strays(world, TimeUs(fault.since_us - 1))
        history = "the false history" if is_fooled else "the real history"
        text = f"{name} joined after an earlier attack and keeps {history}, with or without a checkpoint."
        return AttackStatus(f"{text} Start a new run to try again.", has_succeeded=is_fooled, is_over=True)
    if at_us < min(joining_us, fault.until_us):
        sellers = plural(len(fault.nodes), "validator")
        sale = "have left and sold their old keys" if earlier else "withdraw their stake and sell their old keys"
        return AttackStatus(f"{sellers} {sale}. {name} is offline and will join later.")
    if fault.until_us <= joining_us:
        return AttackStatus("The attack was stopped before the old keys were used.", is_over=True)
    strays = find_strays(world, at_us)
    others = sum(node != newcomer for node in strays)
    stayed = f"So do {others} other nodes." if others else "Nodes that stayed online ignore it."
    if newcomer in strays:
        text = f"The attacker used the old keys to forge a history. The newcomer {name} mistakes it for the real one."
        text += f" {stayed}"
        return AttackStatus(text, has_succeeded=True)
    checkpoint = " and checks it against its trusted checkpoint" if command.checkpoint else ""
    return AttackStatus(f"The newcomer {name} asks the attacker for the history{checkpoint}. It is not fooled.")


def _has_joined(world: World, newcomer: int, earlier: list[ActiveFault], at_us: TimeUs) -> bool:
    """Return whether a node was the newcomer of an earlier attack, and was running just before a moment."""
    newcomers = (fault.command.find_newcomer(world) for fault in earlier if isinstance(fault.command, c.LongRange))
    return newcomer in newcomers and world.network.links.is_online(newcomer, at_us - 1)


def _describe_producers(world: World, fault: ActiveFault, at_us: TimeUs) -> AttackStatus:
    if at_us < fault.until_us:
        left = f"{len(fault.nodes)} of {plural(world.node_count, 'block producer')}"
        return AttackStatus(f"{left} have left and sold their old keys. No blocks are made during their turns.")
    real = [record for record in world.tree.records if fault.since_us < record.published_us < fault.until_us]
    lost = sum(not is_ancestor(world, block, world.get_canonical(at_us)) for block in real)
    text = "The buyer of the old keys signs a second history, in which the sellers never left."
    if 2 * lost <= len(real):
        return AttackStatus(f"{text} That history is shorter, so no node accepts it.")
    text += (
        f" That history is longer, and too few validators remained to finalise a block, so {lost} blocks are undone."
    )
    return AttackStatus(text, has_succeeded=True)


ATTACK: Final = Attack(
    name="old-keys",
    title="Rewrite history",
    summary="An attacker uses former validators' keys to forge a history.",
    scenario="attack-long-range",
    defence="under Tendermint, the newcomer trusts a recent checkpoint",
    begins="old-keys",
    blocks=ABSENT_BLOCKS + 10,
    build=_build_old_keys,
    story=_describe,
)
