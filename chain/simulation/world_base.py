"""The part of the world that blocks and messages travel through: its clock, network, tables and history.

``publishing`` and ``messaging`` work on this. An arrival wakes an agent, whose effects can publish more, so they hand
effects on to ``apply_effects``, which ``World`` implements with their help.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable
from copy import copy
from dataclasses import dataclass, replace
from operator import attrgetter
from typing import Any, Literal, NamedTuple, Self

from chain.access import Access
from chain.consensus.base import (
    Agent,
    Effects,
    Finality,
    LocalView,
    Setup,
    Topic,
)
from chain.consensus.block_tree import BlockRecord, BlockTree
from chain.errors import InvalidBlock, RuleBroken
from chain.ledger.block import Block
from chain.ledger.ledger import Ledger
from chain.network.network import Network
from chain.network.propagation import Spread
from chain.node.message_records import MessageRecord
from chain.node.messages import MessageTable
from chain.node.transactions import TransactionTable
from chain.node.twin import Twin
from chain.node.view import NodeView, ObserverView, Tables, WorldView
from chain.simulation.event_queue import Kernel
from chain.simulation.history import History, Record
from chain.units import NEVER, Hash, NodeId, TimeUs


@dataclass(slots=True)
class InvalidItem:
    """An invalid item that was sent."""

    kind: str
    """``block`` or ``message``."""
    subject: Hash
    """Hash of the block, or key of the message."""
    error: RuleBroken
    """The violated rule."""
    spread: Spread
    block: Block | None = None


@dataclass(slots=True)
class Refusals:
    """All invalid items of a run, and the rejected blocks."""

    items: list[InvalidItem]
    index: dict[bytes, int]
    """Index in ``items`` by the key of the spread."""
    blocks: list[tuple[TimeUs, NodeId, Block, InvalidBlock]]
    """Time, node, rejected block and reason."""

    def copy(self) -> Refusals:
        """Return an independent copy."""
        return Refusals([replace(item) for item in self.items], self.index.copy(), self.blocks.copy())


class MissedCall(NamedTuple):
    """Something that reached a node while it was off."""

    handler: Literal["on_block", "on_message", "on_quorum"]
    subject: Any
    """The block's hash, the message, or the ``Await``."""


def forward(path: str) -> Any:
    """Return a property with the value of an attribute's attribute, such as ``tables.tree``."""
    return property(attrgetter(path))


class WorldBase(ABC):
    """The tables of a run, and views of them."""

    def __init__(self, network: Network, consensus: Setup[Any], tables: Tables, history: History) -> None:
        self.kernel = Kernel()
        self.network = network
        self.consensus = consensus
        self.tables = tables
        self.history = history
        self.refusals = Refusals([], {}, [])
        """Invalid blocks and messages."""
        self.spreads: dict[Hash, Spread] = {}
        """Spread by block."""
        self.awaited: dict[int, set[int]] = {}
        """By block index, the nodes whose agents still wait for its arrival."""
        self.sent: list[tuple[MessageRecord, int]] = []
        """Messages for one node whose arrivals are not scheduled yet, with the serials of these events."""
        self.sent_us: int = NEVER
        """Until when they can wait."""
        self.listeners: tuple[int, ...] = ()
        """Nodes whose agents are woken by every block, regardless of the rules."""
        self.twins: dict[int, Twin] = {}
        """Twins by their hosts."""
        self.missed: dict[int, tuple[MissedCall, ...]] = {}
        """By node, the calls that await its restart."""
        self.is_mesh = network.parameters.topology == "complete"
        """Whether all nodes are directly connected, so that nothing is relayed."""

    now_us: TimeUs = forward("kernel.now_us")
    """Virtual time."""
    tree: BlockTree = forward("tables.tree")
    """All valid blocks."""
    transactions: TransactionTable = forward("tables.transactions")
    """All transactions that reached the network."""
    messages: MessageTable = forward("tables.messages")
    """Consensus messages that are still needed."""
    ledger: Ledger = forward("tables.ledger")
    """The ledger, which executes each block once for all nodes."""
    access: Access = forward("tables.access")
    """The permissions."""
    node_count: int = forward("network.parameters.nodes")
    """Number of nodes."""
    invalid_blocks: list[tuple[TimeUs, NodeId, Block, InvalidBlock]] = forward("refusals.blocks")
    """Rejected blocks, with time, node and reason."""

    def view(self, node: int, at_us: TimeUs | None = None) -> NodeView:
        """Return a node's view, now or at a past time."""
        return NodeView(self.tables, NodeId(node), self.now_us if at_us is None else at_us)

    def stage(self) -> WorldView:
        """Return the current global view for an ensemble."""
        return WorldView(self.tables.seed, self.now_us, self.tree, self.network, self.access, self.tables.clocks)

    def get_canonical(self, at_us: TimeUs | None = None) -> BlockRecord:
        """Return the canonical head: the fork choice of an observer without network delay."""
        return self.consensus.rules.head(ObserverView(self.tables, self.now_us if at_us is None else at_us))

    def get_finalized(self, at_us: TimeUs | None = None) -> BlockRecord:
        """Return the highest final block for an observer without network delay."""
        return self.consensus.rules.finalized(ObserverView(self.tables, self.now_us if at_us is None else at_us))

    def get_observed_us(self, record: BlockRecord) -> int:
        """Return when a block counts for that observer: as it is published, unless it has to wait for the clocks."""
        return ObserverView(self.tables, self.now_us).get_known_us(record)

    def recall(self, at_us: TimeUs) -> Self:
        """Return the run for asking about heads at a past time, with the votes that nodes have forgotten since."""
        messages = self.tables.messages
        if at_us >= messages.archived_us:
            return self
        recalled = copy(self)
        recalled.tables = replace(self.tables, messages=replace(messages, tallies=messages.archive | messages.tallies))
        return recalled

    def _archive_contested(self, topics: Iterable[Topic]) -> None:
        """Keep the votes that may have decided a fork choice: all since the last final block before a fork."""
        if self.consensus.rules.finality is not Finality.ECONOMIC:
            return
        tree = self.tree
        for topic in filter(self.messages.tallies.__contains__, topics):
            records = self.messages.tallies[topic].records
            root = tree.get_first_final(records[0].published_us) if records else tree.records[-1]
            if len(tree) - 1 - root.index > tree.get_best(self.now_us).height - root.height:
                self.messages.keep_in_archive(topic, self.now_us)

    def record(self, kind: str, node: int, subject: bytes, detail: str, evidence: bytes = b"") -> None:
        """Append a record to the history at the current time."""
        self.history.append(Record(self.now_us, kind, node, subject, detail), evidence)

    def record_broken_rule(
        self, kind: str, node: int, subject: bytes, error: RuleBroken, evidence: bytes = b""
    ) -> None:
        """Append a refusal to the history at the current time."""
        record = Record(self.now_us, kind, node, subject, f"{error.rule}: {error.recorded}")
        self.history.append(record, evidence, sentence="" if error.message == error.recorded else error.message)

    def list_hosts(self, original: int | None) -> list[int]:
        """Return the nodes that host a twin of a node."""
        return [host for host, twin in self.twins.items() if twin.original == original]

    def call_twin(self, host: NodeId, handle: Callable[[Agent, LocalView], Effects]) -> None:
        """Call a handler of the twin that a node hosts, if there is one."""
        if twin := self.twins.get(host):
            self.apply_effects(host, twin.act(self.tables, self.now_us, handle))

    def call_after_restart(self, node: NodeId, call: MissedCall) -> None:
        """Keep a call for a node that is off, as when a hold ends meanwhile. Shipped protocols need none."""
        if self.messages.echoes is not None:
            self.missed[node] = (*self.missed.get(node, ()), call)

    def report_refusal(self, node: NodeId, block: Block) -> None:
        """Tell the agent that has sent a block from a node that it is invalid."""
        twin = self.twins.get(node)
        if twin is not None and block.header.proposer == self.tables.proposers[twin.original]:
            self.call_twin(node, lambda agent, view: agent.on_refused(view))
        elif node in self.consensus.agents:
            self.apply_effects(node, self.consensus.agents[node].on_refused(self.view(node)))

    @abstractmethod
    def apply_effects(self, node: NodeId, effects: Effects) -> None:
        """Apply the effects of a handler."""
