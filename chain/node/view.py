"""A node's view: what it knows at a given time.

A view has no state of its own, but queries the run's tables for its node and time. Agents get one at every wake-up. The
interface can create one for any time, past or present. A global view, for ensembles, has all published blocks, and
message delays between all nodes.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any, NamedTuple

import numpy as np

from chain.access import Access, Right
from chain.consensus.base import Rules, Topic
from chain.consensus.block_tree import BlockRecord, BlockTree, Nodes, Times
from chain.ledger.block import Block
from chain.ledger.ledger import Ledger
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.ledger.transaction_validation import check_unlocked
from chain.network.network import Network
from chain.node.clocks import Clocks
from chain.node.mempool import NodeMempool, check_admissible, check_replacement, compute_mempool
from chain.node.message_records import MessageRecord
from chain.node.messages import MessageTable
from chain.node.payloads import Payload, PayloadTable
from chain.node.transaction_records import TransactionRecord
from chain.node.transactions import TransactionTable
from chain.randomness import draw_below, draw_exponential
from chain.units import NEVER, Address, Hash, NodeId, TimeUs


class Template(NamedTuple):
    """A block that somebody has worked for in a class's race."""

    owner: Address | None
    transactions: frozenset[bytes]


class Payee(NamedTuple):
    """An account that a miner pays for a while, instead of its former one."""

    node: int
    address: Address
    former: Address
    since_us: TimeUs
    until_us: TimeUs = NEVER


@dataclass(slots=True)
class Tables:
    """The shared tables of a run."""

    seed: int
    tree: BlockTree
    transactions: TransactionTable
    ledger: Ledger
    proposers: tuple[Address, ...]
    """Each node's account for block rewards."""
    rules: Rules[Any]
    messages: MessageTable
    draw_counts: dict[tuple[int, str], int]
    """Number of random draws per node and purpose."""
    access: Access
    """Permissions."""
    payloads: PayloadTable
    """Confidential data of members."""
    crashes: dict[int, tuple[TimeUs, ...]] = field(default_factory=dict)
    """Times at which nodes crashed and lost their mempool."""
    owners: dict[int, Any] = field(default_factory=dict)
    """For each node or seat taken by a participant, the command that did so."""
    games: tuple[tuple[TimeUs, Any], ...] = ()
    """The commands that started and ended war games, with their times."""
    limits: dict[int, tuple[tuple[int, int], ...]] = field(default_factory=dict)
    """(first height, gas limit) for nodes whose gas limit differs from the ledger's parameters."""
    owned_since_us: dict[int, TimeUs] = field(default_factory=dict)
    """Before rules version 6, when participants took over their nodes: all later blocks were theirs."""
    templates: dict[tuple[int, int], Template] = field(default_factory=dict)
    """By node and time of the find, because a secret block is built later. Copies of the run share it."""
    payees: tuple[Payee, ...] = ()
    """What ``set-payee`` has done to ``proposers``, oldest first."""
    clocks: Clocks | None = None
    """None until a clock has been wrong, and before rules version 9."""

    def set_proposer(self, node: int, address: Address) -> None:
        """Change a node's account for block rewards."""
        self.proposers = (*self.proposers[:node], address, *self.proposers[node + 1 :])

    def set_template(self, node: int, now_us: int, transactions: tuple[bytes, ...] | None) -> None:
        """Note what the block that a node finds now consists of; with None, it is like any other."""
        self.templates = {key: known for key, known in self.templates.items() if key != (node, now_us)}
        if transactions is not None:
            owner = self.owners.get(node)
            self.templates[node, now_us] = Template(owner.address if owner else None, frozenset(transactions))

    def is_by_owner(self, block: BlockRecord) -> bool:
        """Return whether a block counts as that of the participant who runs its node."""
        if block.origin not in self.owners or not block.height:
            return False
        is_paid: bool = block.block.header.proposer == self.owners[block.origin].address
        return is_paid or block.published_us >= self.owned_since_us.get(block.origin, NEVER)

    def get_limit(self, node: int, height: int) -> int:
        """Return the gas limit that a node applies to blocks at a height."""
        rules = self.limits.get(node, ())
        return next((most for first, most in reversed(rules) if height >= first), self.ledger.parameters.gas_limit)

    def find_refusing(self, block: Block) -> tuple[int, ...]:
        """Return the nodes that reject a block because it exceeds their gas limit."""
        if not self.limits:
            return ()
        used = block.header.gas_used
        height = block.header.height
        return tuple(node for node in range(len(self.proposers)) if self.get_limit(node, height) < used)


class NodeView:
    """A node's knowledge at ``now_us``. Implements ``View`` of chain/consensus/base.py."""

    __slots__ = ("_tables", "node", "now_us")

    def __init__(self, tables: Tables, node: NodeId, now_us: TimeUs) -> None:
        self._tables = tables
        self.node = node
        self.now_us = now_us

    def get_head(self) -> BlockRecord:
        """Return the block the node builds on, according to the protocol's fork choice."""
        return self._tables.rules.head(self)

    def get_finalized(self) -> BlockRecord:
        """Return the node's highest final block, in the protocol's sense."""
        return self._tables.rules.finalized(self)

    def heaviest(self) -> BlockRecord:
        return self._tables.tree.get_head(self.node, self.now_us)

    def get_known(self, block: Hash) -> BlockRecord | None:
        record = self._tables.tree.get(block)
        return record if record is not None and self.get_known_us(record) <= self.now_us else None

    def get_published(self, block: Hash) -> BlockRecord | None:
        """Return a valid block, even if this node lacks it. For the checks of protocol files, not for protocols."""
        return self._tables.tree.get(block)

    def get_true_us(self) -> TimeUs:
        return self.now_us

    def get_made_us(self, record: BlockRecord) -> int:
        return record.block.header.time_us if self._tables.clocks is None else record.published_us

    def get_known_us(self, record: BlockRecord) -> int:
        return record.known_us.item(self.node)

    def iter_known(self, since: BlockRecord) -> Iterator[BlockRecord]:
        tree = self._tables.tree
        for record in tree.records[since.index + 1 : tree.count_published(self.now_us)]:
            if self.get_known_us(record) <= self.now_us:
                yield record

    def iter_known_back(self) -> Iterator[BlockRecord]:
        tree = self._tables.tree
        for index in range(tree.count_published(self.now_us) - 1, -1, -1):
            if self.get_known_us(tree.records[index]) <= self.now_us:
                yield tree.records[index]

    def latest_final(self) -> BlockRecord:
        return self._tables.tree.get_final(self.node, self.now_us)

    def get_choice(self, parent: BlockRecord) -> BlockRecord | None:
        choices = self._tables.tree.get_choices(parent, self.now_us)
        index = -1 if choices is None else choices.item(self.node)
        return self._tables.tree.records[index] if index >= 0 else None

    def get_messages(self, topic: Topic) -> list[Any]:
        tally = self._tables.messages.tallies.get(topic)
        return self._tables.messages.read_all(tally.get_known(self.node, self.now_us)) if tally else []

    def get_weight(self, topic: Topic, value: bytes) -> int:
        tally = self._tables.messages.tallies.get(topic)
        return tally.get_stack(value).compute_weight(self.node, self.now_us) if tally else 0

    def get_conflicts(self, topic: Topic) -> list[tuple[Any, Any]]:
        tally = self._tables.messages.tallies.get(topic)
        if tally is None or not tally.conflicts:
            return []
        known_us = [(one, other, max(self._hear_us(one), self._hear_us(other))) for one, other in tally.conflicts]
        read = self._tables.messages.read
        return [(read(one), read(other)) for one, other, time_us in known_us if time_us <= self.now_us]

    def _hear_us(self, record: MessageRecord) -> int:
        return record.get_counted_us(is_twin=False).item(self.node)

    def draw_exponential(self, mean_us: int, purpose: str, *key: int | bytes | str) -> int:
        full_key = (self.node, self._count_draw(purpose), *key)
        return draw_exponential(self._tables.seed, mean_us, purpose, *full_key)

    def draw_below(self, n: int, purpose: str, *key: int | bytes | str) -> int:
        full_key = (self.node, self._count_draw(purpose), *key)
        return draw_below(self._tables.seed, n, purpose, *full_key)

    def _count_draw(self, purpose: str) -> int:
        counts = self._tables.draw_counts
        count = counts.get((self.node, purpose), 0)
        counts[self.node, purpose] = count + 1
        return count

    def build_block(
        self,
        parent: Hash,
        consensus: bytes,
        later_us: int = 0,
        is_empty: bool = False,
        instead: tuple[SignedTransaction, ...] = (),
        proposer: Address | None = None,
    ) -> Block:
        """Return an executed block with the best pending transactions that fit, and a zero nonce.

        If ``is_empty``, it ignores the mempool and contains only ``instead``.
        """
        tables = self._tables
        record = self._tables.tree[parent]
        pending = instead if is_empty else self.compute_mempool(record).pending
        if template := tables.templates.get((self.node, self.now_us + later_us)):
            pending = tuple(signed for signed in pending if signed.id in template.transactions)
            proposer = proposer or template.owner
        proposer = proposer or tables.proposers[self.node]
        time_us = self._compute_timestamp_us(record, later_us)
        parameters = tables.ledger.parameters
        rewards = tables.rules.pay_rewards(record.state, proposer, consensus, record.height + 1, parameters)
        limit = tables.get_limit(self.node, record.height + 1)
        return tables.ledger.build_block(parent, proposer, time_us, pending, consensus, rewards, limit)

    def _compute_timestamp_us(self, parent: BlockRecord, later_us: int) -> int:
        least_us = parent.block.header.time_us + 1
        clocks = self._tables.clocks
        if clocks is None:
            return max(self.now_us, least_us) + later_us
        read_us = max(clocks.compute_timestamp_us(parent, self.node, self.now_us), least_us)
        return max(read_us + later_us, least_us)  # a block that an attacker dates back must still follow its parent

    def may_propose(self) -> bool:
        """Return whether permissions allow this node to propose the block after its head."""
        access = self._tables.access
        return access.is_public or access.is_allowed_in(Right.PROPOSE, self.node, self.get_head().height + 1)

    def get_payload(self, commitment: Hash) -> Payload:
        """Return a commitment's payload. Raises AccessRefused, rule access/read, if the node does not have it."""
        return self._tables.payloads.get_record(commitment, self.node, self.now_us).payload

    def get_account_state(self, head: BlockRecord | None = None) -> State:
        """Return the account state after a block, by default the node's head."""
        return self._tables.ledger.state((head or self.get_head()).hash)

    def check_admissible(self, signed: SignedTransaction, gas_limit: int = 0) -> None:
        """Raise InvalidTransaction unless the node's mempool would accept a transaction now.

        ``gas_limit`` is that of the next block, if it differs from the ledger's parameters.
        """
        tables = self._tables
        head = self.get_head()
        parameters = tables.ledger.get_parameters(gas_limit)
        base_fee = tables.ledger.next_base_fee(head.hash)
        tables.access.check_sender(signed.sender, head.height + 1)
        check_admissible(signed, tables.ledger.state(head.hash), base_fee, parameters)
        check_unlocked(signed.transaction, self.now_us)
        for rival in tables.transactions.get_rivals(signed.sender, signed.transaction.nonce):
            if rival.spread.is_known(self.node, self.now_us):
                check_replacement(signed, rival.signed, parameters)

    def get_held(self, head: BlockRecord | None = None) -> list[tuple[int, TransactionRecord]]:
        """Return (time of arrival, record) of candidates for the node's mempool, in order of arrival.

        A few may already be included on its branch.
        """
        node = self.node
        now_us = self.now_us
        transactions = self._tables.transactions
        if now_us >= transactions.changed_us:
            above = transactions.iter_above(head or self.get_head(), self._tables.tree)
            candidates = {record.index: record for record in above} | transactions.open
        else:
            oldest_us = now_us - self._tables.ledger.parameters.expiry_us
            branch = takewhile(
                lambda block: block.published_us > oldest_us, self._tables.tree.iter_branch(head or self.get_head())
            )
            done = {block.index for block in branch}
            recent = transactions.get_recent(oldest_us, now_us)
            candidates = {record.index: record for record in recent if done.isdisjoint(record.blocks)}
        lost_us = max((crash_us for crash_us in self._tables.crashes.get(node, ()) if crash_us <= now_us), default=-1)
        held = [
            (time_us, index, record)
            for index, record in candidates.items()
            if lost_us < (time_us := record.spread.arrival.item(node)) <= now_us
        ]
        held.sort(key=lambda entry: entry[:2])
        return [(time_us, record) for time_us, _, record in held]

    def compute_mempool(self, head: BlockRecord | None = None) -> NodeMempool:
        """Return the node's mempool on top of a block, by default its head."""
        tables = self._tables
        head = head or self.get_head()
        access = tables.access
        height = head.height + 1
        entries = [
            (time_us, record.signed)
            for time_us, record in self.get_held(head)
            if access.is_public or access.is_allowed_in(Right.SEND, record.signed.sender, height)
        ]
        return compute_mempool(entries, tables.ledger, head.hash, self.now_us)


class ObserverView(NodeView):
    """The view of an omniscient observer, who knows everything as soon as it is published.

    Like the nodes, it lets a block from the future wait.
    """

    __slots__ = ()

    def __init__(self, tables: Tables, now_us: TimeUs) -> None:
        super().__init__(tables, NodeId(-1), now_us)

    def heaviest(self) -> BlockRecord:
        tree = self._tables.tree
        if self._tables.clocks is None:
            return tree.get_best(self.now_us)
        return tree.find_best(self.now_us, lambda record: self.get_known_us(record) <= self.now_us)

    def get_known_us(self, record: BlockRecord) -> int:
        clocks = self._tables.clocks
        return record.published_us if clocks is None else clocks.compute_observed_us(record)

    def latest_final(self) -> BlockRecord:
        return self._tables.tree.get_first_final(self.now_us)

    def get_choice(self, parent: BlockRecord) -> BlockRecord | None:
        """Return the child that most nodes prefer, the earliest on ties."""
        choices = self._tables.tree.get_choices(parent, self.now_us)
        led = choices[choices >= 0] if choices is not None else ()
        return self._tables.tree.records[int(np.bincount(led).argmax())] if len(led) else None

    def get_messages(self, topic: Topic) -> list[Any]:
        tally = self._tables.messages.tallies.get(topic)
        records = tally.records if tally else []
        return self._tables.messages.read_all(record for record in records if record.published_us <= self.now_us)

    def get_weight(self, topic: Topic, value: bytes) -> int:
        tally = self._tables.messages.tallies.get(topic)
        records = tally.records if tally else []
        weights = {r.sender: r.weight for r in records if r.value == value and r.published_us <= self.now_us}
        return sum(weights.values())

    def _hear_us(self, record: MessageRecord) -> int:
        return record.published_us


@dataclass(slots=True)
class WorldView:
    """All nodes at ``now_us``. Implements the protocol of the same name in chain/consensus/base.py."""

    seed: int
    now_us: TimeUs
    tree: BlockTree
    network: Network
    access: Access
    clocks: Clocks | None

    def get_skews_us(self, nodes: Nodes) -> Times | int:
        """Return how far the clocks of some nodes are ahead."""
        return 0 if self.clocks is None else self.clocks.skews_us[nodes]

    def get_online(self) -> Nodes:
        """Return the indices of the online nodes with permission to read."""
        online = self.network.links.get_online_now()
        if self.access.is_public:
            return online
        return np.array([n for n in online if self.access.is_allowed(Right.READ, int(n), self.now_us)], dtype=np.intp)

    def get_groups(self) -> Nodes:
        """Return a label per node. Nodes connected by open links share one."""
        return self.network.get_groups()

    def ask(self, sources: Nodes, targets: Nodes, luck: Times, size_bytes: int) -> Times:
        """Count small messages between pairs of nodes as sent, and return their delays in µs."""
        return self.network.ask(sources, targets, luck, size_bytes)

    def compute_asked_us(self, sources: Nodes, targets: Nodes, luck: Times) -> Times:
        """Return the delays without counting the messages."""
        return self.network.compute_asked_us(sources, targets, luck)

    def count_asked(self, messages: int, size_bytes: int) -> None:
        """Count small messages as sent."""
        self.network.count_asked(messages, size_bytes)

    def get_round_trip_us(self) -> tuple[int, int]:
        """Return the mean and the maximum round-trip time of small messages."""
        return self.network.get_round_trip_us()

    def get_longest_us(self) -> Times | None:
        """Return the longest delay of a small message between any nodes, per value of ``luck``; None if unknown."""
        return self.network.get_longest_us()
