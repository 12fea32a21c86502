"""Liveness: a healed network agrees on new blocks, and takes payments again."""

from collections.abc import Iterable
from functools import reduce
from typing import Final

from chain.consensus.base import Finality
from chain.consensus.beacon_chain import BeaconState
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedState
from chain.lab.chaos.finality import FinalityChecker, find_conflict, promises_finality
from chain.lab.chaos.violation import name_block
from chain.simulation import commands as c
from chain.simulation.halts import HALTED_INTERVALS
from chain.simulation.idling import Idling, is_idle
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NEVER, Hash, TimeUs

RECENT_BLOCKS: Final = 6


def has_progressed(world: World, since_us: int) -> bool:
    """Return whether all nodes hold a block final that was published after a time, and none a conflicting one.

    If the protocol declares that nothing is ever final, they only have to build on such a block.
    """
    views = [world.view(node) for node in range(world.node_count)]
    if world.consensus.rules.finality is Finality.NONE:
        return share_new_block(world, range(world.node_count), since_us)
    finals = [view.get_finalized() for view in views]
    return all(final.published_us > since_us for final in finals) and find_conflict(finals) is None


def share_new_block(world: World, nodes: Iterable[int], since_us: int) -> bool:
    """Return whether some nodes all build on a block that was published after a time."""
    heads = [world.view(node).get_head() for node in nodes]
    return reduce(world.tree.get_fork_point, heads).published_us > since_us


def describe_standstill(world: World, since_us: int) -> str:
    """Return the first thing that a network without progress lacks: blocks, agreement or finality."""
    count = len(world.tree) - world.tree.count_published(TimeUs(since_us))
    if not count:
        return f"no node has published {'another' if len(world.tree) > 1 else 'a'} valid block"
    if share_new_block(world, range(world.node_count), since_us):
        return "the chain grows, but not every node holds a new block final"
    heads = {world.view(node).get_head().hash: node for node in reversed(range(world.node_count))}
    if len(heads) == 1:
        return f"there are new blocks, but every node still builds on {name_block(world.view(0).get_head())}"
    lowest, *_, highest = sorted((world.tree[head] for head in heads), key=lambda head: head.height)
    one, other = (f"n{heads[head.hash]:02d} builds on {name_block(head)}" for head in (lowest, highest))
    return f"the nodes have not agreed on a new block: {one}, and {other}"


def explain_idleness(world: World, since_us: int) -> str:
    """Return a hint to append if a protocol may have been resting since a time for lack of payments."""
    is_resting = world.tree.records[-1].published_us <= (since_us + world.now_us) // 2
    if not world.consensus.traits.may_idle or not is_resting:
        return ""
    if not is_idle(world, world.get_canonical(), world.now_us):
        return ""
    if Idling(world, HALTED_INTERVALS * world.consensus.rules.interval_us).makes_idle_blocks():
        return ""
    fact = "No payments were waiting" if len(world.transactions) else "No payments were sent in this run"
    return f". {fact}. If your protocol waits for payments, let it make empty blocks while you test it"


def find_stuck_payment(simulation: Simulation, before_us: int) -> Hash | None:
    """Return a transaction from before a time that could be in the next block, unless nodes may have dropped it."""
    world = simulation.world
    losses = (c.Crash, c.DropTransactions, c.Reorg, c.BlockSize, c.SetNextBlock, c.SetAccount, c.DoubleSpend)
    if not world.access.is_public or any(isinstance(entry.command, losses) for entry in simulation.log):
        return None
    head = world.get_canonical()
    state = world.ledger.state(head.hash)
    for record in world.transactions.get_recent(world.now_us - world.setup.ledger.expiry_us, TimeUs(before_us)):
        transaction = record.signed.transaction
        account = state.get_account(record.signed.sender)
        is_covered = transaction.compute_max_cost() <= account.balance
        is_priced = transaction.max_fee_per_gas >= 2 * head.block.header.base_fee_per_gas
        if transaction.nonce == account.nonce and is_covered and is_priced:
            return record.signed.id
    return None


def find_halt_reason(simulation: Simulation, finality: FinalityChecker) -> str:
    """Return why a healed network may rightly stand still or stay split; empty if there is no such reason."""
    world = simulation.world
    if finality.find_conflict():
        return "liars or changes of stake beyond the protocol's limit made two branches final"
    if not finality.is_promised and any(isinstance(fault.command, c.Collude) for fault in world.faults):
        return "nodes beyond the protocol's limit have colluded, and may have split their own nodes for good"
    is_beyond_limit = promises_finality(world.consensus.rules) and not finality.is_promised
    if is_beyond_limit and any(isinstance(entry.command, c.StartTwin) for entry in simulation.log):
        return "twins beyond the protocol's limit may have left a node behind for good"
    if any(_is_too_large(world, block) for block in world.tree.records[1:]):
        return "nodes with another block size have rejected a block for good"
    state = world.get_canonical().state
    if isinstance(state, BeaconState) and not _has_validators_left(world, state):
        return "all validators have been slashed or have left"
    if isinstance(state, DelegatedState) and _is_slower_than_a_slot(world):
        return "blocks take longer than a slot to spread, so delegated producers keep forking"
    if getattr(getattr(world.consensus.rules, "parameters", None), "fork_choice", "") == "first-seen":
        heads = {world.view(node).get_head().hash for node in range(world.node_count)}
        if len(heads) > 1:
            return "Clique without EIP-3436 is deadlocked between equal branches"
    return ""


def _is_slower_than_a_slot(world: World) -> bool:
    """Return whether each of the newest blocks reaches its last node only after the next slot has begun."""
    slot_us = world.consensus.rules.interval_us
    newest = world.tree.records[-RECENT_BLOCKS:]
    return all(slot_us < int(block.arrival_us.max()) - block.published_us < NEVER // 2 for block in newest)


def _has_validators_left(world: World, state: BeaconState) -> bool:
    epoch = world.now_us // world.consensus.rules.interval_us // len(state.duties.committees)  # the state may be old
    return any(not validator.is_slashed and validator.is_active(epoch) for validator in state.registry.validators)


def _is_too_large(world: World, block: BlockRecord) -> bool:
    """Return whether a node lacks a block that exceeds a gas limit which it has, or once had."""
    for node in range(world.node_count):
        limits = [world.setup.ledger.gas_limit, *(limit for _, limit in world.tables.limits.get(node, ()))]
        if block.arrival_us[node] == NEVER and block.block.header.gas_used > min(limits):
            return True
    return False
