"""The long-range attack: keys of producers who have left sign a second history, in which they never left."""

from typing import cast

from chain.adversary.behaviours import turn
from chain.adversary.byzantine import OtherView
from chain.consensus.base import LocalView, Publish, SetTimer
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedRules, Producer
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World
from chain.units import NodeId


def rewrite_history(world: World, fault: ActiveFault) -> None:
    """Sign all slots that the producers missed during a fault, starting from the last block before it."""
    rules = world.consensus.rules
    base = world.get_canonical(fault.since_us)
    assert isinstance(rules, DelegatedRules)
    slot_us = rules.parameters.interval
    for slot in range(base.state.slot + 1, world.now_us // slot_us + 1):
        node = rules.keyring.validators[rules.get_turn(base.state, slot)].node
        if node in fault.nodes:
            view = cast(LocalView, OtherView(world.view(node), slot * slot_us, base))
            base = _sign_old_slot(world, node, view, slot) or base


def _sign_old_slot(world: World, node: NodeId, view: LocalView, slot: int) -> BlockRecord | None:
    """Publish a producer's block for a past slot. Return the block to build on next; None if it signs nothing."""
    if world.setup.rules_version >= 5:
        producer = world.consensus.find(Producer, node)
        assert producer is not None
        effect = next(iter(producer.on_timer(view, "", slot)), None)
        return world.publish_block(node, effect.block) if isinstance(effect, Publish) else None
    effect = next(iter(turn(world.consensus.agents[node], "honest").on_timer(view, "", slot)), None)
    if effect is None or (isinstance(effect, SetTimer) and effect.at_us < world.now_us):
        return None
    world.apply_effects(node, [effect])
    return world.tree.records[-1]
