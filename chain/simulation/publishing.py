"""Checks blocks, publishes them and passes them to waiting agents.

A block is checked and executed only once: rules and ledger are pure, so every node would get the same result. Valid
blocks are added to the tree with their spread. Invalid blocks and messages reach the sender's neighbours, who reject
them and do not relay them. Each rejection is recorded in the history with the violated rule. Only Byzantine nodes
(chain/adversary/) send invalid items.
"""

from collections.abc import Iterable
from functools import partial

import numpy as np

from chain.consensus.block_tree import BlockRecord
from chain.crypto.hashing import digest
from chain.encoding import encode
from chain.errors import InvalidBlock, InvalidEncoding, RuleBroken
from chain.ledger.block import Block
from chain.network.propagation import Spread
from chain.simulation.admission import is_active
from chain.simulation.event_queue import ALL_NODES, LANE_ARRIVAL, ScheduledEvent
from chain.simulation.world_base import InvalidItem, MissedCall, WorldBase
from chain.units import NEVER, Hash, NodeId


def publish_block(world: WorldBase, node: NodeId, block: Block, message_bytes: int = 0) -> BlockRecord | None:
    """Check a block and publish it. An invalid one reaches only the neighbours, who reject it.

    If ``message_bytes`` is set, the block is part of a message of that size and spreads like one.
    """
    tree = world.tree
    rules = world.consensus.rules
    parent = world.tree.get(block.header.parent)
    try:
        if parent is None:
            raise InvalidBlock("consensus/parent", f"parent {block.header.parent.hex()[:16]}… is not known")
        world.access.check_block(block)
        rules.check(parent.state, block)
        rules.check_references(block, tree.get)
        gas_limit = world.tables.get_limit(node, block.header.height)
        header = block.header
        parameters = world.ledger.parameters
        rewards = rules.pay_rewards(parent.state, header.proposer, header.consensus, parent.height + 1, parameters)
        execution = world.ledger.add(block, rewards, gas_limit)
    except (InvalidBlock, InvalidEncoding) as error:
        if isinstance(error, InvalidEncoding):
            error = InvalidBlock("consensus/seal", f"the header's seal '{error.value}' cannot be read")
        send_invalid_block(world, node, block, error)
        return None
    known = tree.get(block.hash)
    if known is not None:
        return known  # published before
    state = rules.apply(parent.state, block, execution.changes)
    if refusing := world.tables.find_refusing(block):
        world.network.refuse(block.hash, refusing)
    size_bytes = block.size_bytes + message_bytes
    publish = world.network.send if message_bytes and world.is_mesh else world.network.publish
    spread = publish(block.hash, node, world.now_us, size_bytes, "block")
    world.spreads[block.hash] = spread
    weight = rules.weight(state)
    clocks = world.tables.clocks
    due_us = None if clocks is None else clocks.compute_due_us(block, node, world.now_us)
    record = tree.add(block, state, weight, node, world.now_us, spread.arrival, due_us)
    world.transactions.include(record, tree, world.now_us - world.ledger.parameters.expiry_us)
    world.record("block", node, block.hash, "", spread.arrival.tobytes())
    woken = rules.wakes_agents(parent.state, state)
    if woken is not True and (world.listeners or world.twins):
        woken = sorted({*world.listeners, *world.twins, *(woken or ())})
    if woken:
        world.awaited[record.index] = set()
        _await_arrivals(world, record, range(world.node_count) if woken is True else woken)
    if world.consensus.ensemble is not None:
        world.apply_effects(ALL_NODES, world.consensus.ensemble.on_block(world.stage(), record))
    return record


def _await_arrivals(world: WorldBase, record: BlockRecord, nodes: Iterable[int]) -> None:
    waiting = world.awaited[record.index]
    for node in nodes:
        known_us = int(record.known_us[node])
        if node in world.consensus.agents and world.now_us <= known_us:
            waiting.add(node)
            if known_us < NEVER:
                world.kernel.schedule(known_us, LANE_ARRIVAL, "block", node, data=record.index)


def on_block(world: WorldBase, event: ScheduledEvent) -> None:
    """Pass an arrived block to an agent that waits for it."""
    record = world.tree.records[event.data]
    node = NodeId(event.node)
    waiting = world.awaited.get(record.index)
    if waiting is None or node not in waiting or int(record.known_us[node]) != event.time_us:
        return  # the arrival time has changed
    waiting.discard(node)
    if not waiting:
        del world.awaited[record.index]
    if node in world.twins:
        _wake_host(world, node, record)
    else:
        wake_with(world, node, record)


def _wake_host(world: WorldBase, host: NodeId, record: BlockRecord) -> None:
    """Pass a block to a node's own agent and to the twin that it hosts, as far as it concerns them."""
    assert record.parent is not None
    woken = world.consensus.rules.wakes_agents(record.parent.state, record.state)
    concerned = range(world.node_count) if woken is True else (*world.listeners, *(woken or ()))
    if host in concerned:
        wake_with(world, host, record)
    if world.twins[host].original in concerned:
        world.call_twin(host, lambda agent, view: agent.on_block(view, record))


def wake_with(world: WorldBase, node: NodeId, record: BlockRecord) -> None:
    """Pass a block to a node's agent if it is active."""
    if is_active(world, node):
        world.apply_effects(node, world.consensus.agents[node].on_block(world.view(node), record))
    else:
        world.call_after_restart(node, MissedCall("on_block", record.hash))


def refresh_blocks(world: WorldBase, changed: list[Spread]) -> None:
    """Update the arrivals of blocks after a change of links."""
    tree = world.tree
    first = len(world.tree)
    for spread in changed:
        block = tree.get(Hash(spread.key))
        if block is not None:
            world.spreads[block.hash] = spread
            block.arrival_us = spread.arrival
            first = min(first, block.index)
    _update_known(world, first)


def refresh_waiting_blocks(world: WorldBase) -> None:
    """Update when nodes take up the blocks that they don't know yet, after a change of clocks."""
    unknown = (record.index for record in world.tree.records if record.known_us.max() > world.now_us)
    _update_known(world, next(unknown, len(world.tree)))


def _update_known(world: WorldBase, first: int) -> None:
    tree = world.tree
    clocks = world.tables.clocks
    ensemble = world.consensus.ensemble
    before = {index: tree.records[index].known_us for index in (range(first, len(tree)) if ensemble else world.awaited)}
    tree.update_known(first, None if clocks is None else partial(clocks.revise_due_us, now_us=world.now_us))
    for index, known_us in before.items():
        record = tree.records[index]
        moved = np.nonzero(tree.records[index].known_us != known_us)[0]
        if index in world.awaited:
            _await_arrivals(world, record, moved.tolist())
        if ensemble and len(moved):
            world.apply_effects(ALL_NODES, ensemble.on_moved(world.stage(), record))


# Invalid items ---------------------------------------------------------------------------------------------------


def send_invalid_block(world: WorldBase, node: NodeId, block: Block, error: InvalidBlock) -> None:
    """Send an invalid block to the neighbours of a node."""
    encoded = encode(block)  # blocks with different bodies can share a header, and thus a hash
    send_invalid(
        world,
        node,
        kind="block",
        key=digest("invalid-block", encoded),
        size_bytes=len(encoded),
        error=error,
        block=block,
    )


def send_invalid(
    world: WorldBase, node: NodeId, kind: str, key: Hash, size_bytes: int, error: RuleBroken, block: Block | None = None
) -> None:
    """Send an invalid item to the neighbours of a node, unless it was sent before."""
    refusals = world.refusals
    if key in refusals.index:
        return
    spread = world.network.publish(key, node, world.now_us, size_bytes, kind, relay=False)
    world.history.note(b"invalid" + key + spread.arrival.tobytes())
    refusals.index[key] = len(refusals.items)
    refusals.items.append(InvalidItem(kind, block.hash if block else key, error, spread, block))
    _schedule(world, refusals.index[key], np.flatnonzero(spread.arrival < NEVER).tolist())


def refresh_refusals(world: WorldBase, changed: list[Spread]) -> None:
    """Update arrivals after a change of links."""
    for spread in changed:
        index = world.refusals.index.get(spread.key)
        if index is not None:
            item = world.refusals.items[index]
            is_ahead = (spread.arrival >= world.now_us) & (spread.arrival < NEVER)  # see refresh_messages
            moved = np.flatnonzero((item.spread.arrival != spread.arrival) & is_ahead)
            item.spread = spread
            _schedule(world, index, moved.tolist())


def _schedule(world: WorldBase, index: int, nodes: list[int]) -> None:
    item = world.refusals.items[index]
    for node in nodes:
        if node != item.spread.origin:
            world.kernel.schedule(item.spread.arrival_us(node), LANE_ARRIVAL, "refusal", node, data=index)


def on_refusal(world: WorldBase, event: ScheduledEvent) -> None:
    """Record that a node rejects an arrived item."""
    item = world.refusals.items[event.data]
    node = NodeId(event.node)
    if item.spread.arrival_us(node) != event.time_us:
        return  # the arrival time has changed
    world.record_broken_rule(f"refused-{item.kind}", node, item.subject, item.error)
    if item.block is not None:
        assert isinstance(item.error, InvalidBlock)
        world.refusals.blocks.append((world.now_us, node, item.block, item.error))
