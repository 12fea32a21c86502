"""Nodes act on what they know: in their blocks, in their answers to transactions, and in their views of any time."""

from collections import Counter

from chain.consensus import registry
from chain.consensus.block_tree import BlockRecord
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.audits.registry import AUDITS
from chain.lab.chaos.clocks import list_timestamps_us
from chain.lab.chaos.mempools import check_admission, check_body, check_mempool, is_edited, is_locked
from chain.lab.chaos.steps import Given, list_given
from chain.lab.chaos.violation import Violation, check_equal, name_block
from chain.ledger.transaction import decode_transaction
from chain.node.view import NodeView
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import Hash, TimeUs, format_time


class NodeChecker:
    """Judges all that has happened before the present moment, which may not be over. The nodes' views take turns."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        consensus = audit.world.consensus
        entry = registry.PROTOCOLS.get(consensus.name)
        self._is_shipped = type(consensus.rules) in AUDITS and entry is not None and entry.file is None
        """A user's protocol may build its blocks when and from what it likes, and forget what its heads rested on."""
        self._checked_us = -1
        self._turn = 0
        self._earlier: tuple[int, Hash, Hash] | None = None
        """A node with its head and its final block at the last check."""

    def check_news(self) -> None:
        """Check the time since the last call."""
        world = self._audit.world
        until_us = TimeUs(world.now_us - 1)
        if until_us <= self._checked_us:
            return
        given = list_given(world)
        has_mempools = not is_edited(self._audit)
        first = max(1, world.tree.count_published(TimeUs(self._checked_us)))
        for block in world.tree.records[first : world.tree.count_published(until_us)]:
            _check_locks(block)
            if self._is_shipped:
                _check_proposal(self._audit, block, given, has_mempools)
        if self._is_shipped and has_mempools:
            self._check_admissions(given, until_us)
        if self._is_shipped:
            self._check_earlier_view(has_mempools)
        self._turn += 1
        view = world.view(self._turn % world.node_count, until_us)
        if has_mempools:
            check_mempool(world, view)
        if self._is_shipped:
            _check_messages(world, view)
            self._earlier = view.node, view.get_head().hash, view.get_finalized().hash
        self._checked_us = until_us

    def _check_admissions(self, given: list[Given], until_us: int) -> None:
        """Check the answers to new transactions, and the mempool after the last of them, when it is fullest."""
        if self._audit.was_given(c.SetNextBlock):  # it changes base fees in hindsight
            return
        world = self._audit.world
        moments = Counter(time_us for time_us, _, _ in given)
        answer = None
        for time_us, command, index in given:
            is_new = self._checked_us < time_us <= until_us
            if is_new and isinstance(command, c.SubmitTransaction) and moments[time_us] == 1:
                answer = world.history.records[index + 1]
                check_admission(world, decode_transaction(command.transaction), answer)
        if answer is not None:
            check_mempool(world, world.view(answer.node, TimeUs(answer.time_us + 1)))

    def _check_earlier_view(self, has_mempools: bool) -> None:
        """Check that the view of the last check still shows the same."""
        if self._earlier is None:
            return
        world = self._audit.world
        node, head, final = self._earlier
        view = world.view(node, TimeUs(self._checked_us))
        if (view.get_head().hash, view.get_finalized().hash) != (head, final):
            moment = format_time(view.now_us)
            raise Violation("view", f"in hindsight, n{node:02d} had another head or final block at {moment}")
        if has_mempools:
            check_mempool(world, view)


def _check_locks(block: BlockRecord) -> None:
    if any(is_locked(signed.transaction, block.block.header.time_us) for signed in block.block.transactions):
        raise Violation("validity", f"{name_block(block)} has a payment from an account that is still locked")


def _check_proposal(audit: Audit, block: BlockRecord, given: list[Given], has_mempools: bool) -> None:
    """Check that a block is what its node's behaviour, clock and mempool make it."""
    assert block.parent is not None
    world = audit.world
    behaviour = _find_behaviour(world, block, given)
    name = f"{name_block(block)} of {behaviour} n{block.origin:02d}"
    if behaviour in ("silent", "forging"):
        raise Violation("protocol", f"{name} is valid and published")
    if behaviour == "censoring" and block.block.transactions:
        raise Violation("protocol", f"{name} has transactions")
    if behaviour != "honest":
        return
    due_us = list_timestamps_us(audit, block)
    if block.block.header.time_us not in due_us:
        raise Violation("protocol", f"{name} shows the time {block.block.header.time_us} µs, not {due_us[0]} µs")
    if has_mempools:
        check_body(world, block.parent, block)


def _find_behaviour(world: World, block: BlockRecord, given: list[Given]) -> str:
    """Return how a block's node behaved; empty if it is part of an attack, or if a command may have come between."""
    node = block.origin
    for fault in world.faults:
        if isinstance(fault.command, c.OldKeys | c.Collude | c.LongRange) and node in fault.nodes:
            return ""
    behaviour = "honest"
    for time_us, command, _ in given:
        if time_us > block.published_us:
            break
        if time_us == block.published_us and command != c.MineBlock(node):
            return ""
        if isinstance(command, c.StartTwin) and command.node == node:
            return ""
        if isinstance(command, c.TurnByzantine) and command.node == node:
            behaviour = "" if command.accounts else command.behaviour
        if isinstance(command, c.DoubleSpend) and command.node == node:
            behaviour = ""
    return behaviour


def _check_messages(world: World, view: NodeView) -> None:
    """Check which messages of the newest topic a node has, and what they weigh."""
    records = world.messages.records
    if not records:
        return
    newest = records[next(reversed(records))]
    name = f"n{view.node:02d}'s messages on {newest.topic} at {format_time(view.now_us)}"
    on_topic = [record for record in records.values() if record.topic == newest.topic]
    arrived = [record for record in on_topic if record.spread.arrival_us(view.node) <= view.now_us]
    own = [record.message for record in arrived if record.target in (None, view.node)]
    if view.get_messages(newest.topic) != own:
        raise Violation("view", f"{name} are not those that have reached it")
    weights = {record.sender: record.weight for record in reversed(on_topic) if record.value == newest.value}
    counted = [record for record in arrived if record.audience is None or view.node in record.audience.agents]
    senders = {record.sender for record in counted if record.value == newest.value}
    due = sum(weight for sender, weight in weights.items() if sender in senders)
    check_equal("view", f"the weight of {name}", view.get_weight(newest.topic, newest.value), due)
