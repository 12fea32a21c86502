"""The simulated world: tables of everything published, the agents, and the event handlers.

The world applies effects, gets arrival times from the network, and writes the history. All decisions are made by rules,
agents and the ledger. Commands and faults act on the world, which only keeps their records.
"""

from collections.abc import Callable, Mapping
from copy import copy
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Protocol, Self

import numpy as np

from chain.access import Access
from chain.adversary.byzantine import unwrap
from chain.consensus.base import (
    Await,
    Broadcast,
    CancelTimer,
    Effects,
    Finalize,
    FinalizeFor,
    Forget,
    Prefer,
    Publish,
    SetTimer,
    Setup,
    Submit,
    Wake,
)
from chain.consensus.block_tree import BlockRecord, BlockTree
from chain.consensus.file_messages import copy_message
from chain.consensus.protocol_file import find_file_name
from chain.encoding import encode
from chain.errors import InvalidTransaction, RuleBroken
from chain.ledger.actions import Action
from chain.ledger.block import Block
from chain.ledger.ledger import Ledger
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.names import NodeNames, PersonNames
from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.network.propagation import Spread
from chain.node.echoes import Echoes
from chain.node.messages import MessageTable
from chain.node.payloads import PayloadTable
from chain.node.transaction_records import TransactionRecord
from chain.node.transactions import TransactionTable
from chain.node.twin import TWIN_PREFIX
from chain.node.view import Tables
from chain.rules_version import RULES_VERSION
from chain.simulation import publishing
from chain.simulation.admission import begin_admission, is_active
from chain.simulation.command_base import BaseCommand, get_node
from chain.simulation.event_queue import ALL_NODES, LANE_SCENARIO, LANE_TIMER, ScheduledEvent
from chain.simulation.fault_record import ActiveFault
from chain.simulation.history import History
from chain.simulation.messaging import (
    await_quorum,
    broadcast,
    on_message,
    on_quorum,
    refresh_messages,
    settle_quorums,
    settle_sent,
)
from chain.simulation.signer import Signer
from chain.simulation.world_base import WorldBase
from chain.units import NEVER, Address, Hash, NodeId, TimeUs


class Actor(Protocol):
    """A participant outside the nodes that acts on its own, such as people who make payments."""

    name: str
    signers: tuple[Signer, ...] = ()
    """The accounts it uses."""

    def start(self, world: World) -> None:
        """Schedule the first action."""

    def on_due(self, world: World, data: int) -> None:
        """Act, and schedule the next action."""

    def copy(self) -> Self:
        """Return an independent actor in the same state. Override this to copy other mutable parts."""
        other = copy(self)
        other.signers = tuple(signer.copy() for signer in self.signers)
        return other


@dataclass(frozen=True, slots=True)
class WorldSetup:
    """The parameters of a world."""

    seed: int
    network: NetworkParameters
    ledger: LedgerParameters
    allocations: Mapping[Address, int]
    proposers: tuple[Address, ...]
    build_consensus: Callable[[], Setup[Any]]
    build_actors: Callable[[], tuple[Actor, ...]]
    faucet_seed: bytes
    events: tuple[tuple[TimeUs, BaseCommand], ...]
    """The scenario's commands with their times."""
    access: Access
    """Initial permissions."""
    node_names: NodeNames
    person_names: PersonNames
    """For those who show the run. No rule reads either."""
    locations: Mapping[int, str]
    """The cities or regions that have been chosen for nodes."""
    rules_version: int = RULES_VERSION
    """The version of the rules."""
    codes: Mapping[Address, bytes] = field(default_factory=dict)
    """Bytecode of contracts in the genesis block. Each must have an allocation."""
    is_storable: bool = True
    """Whether the run can have a snapshot (chain/snapshot.py). That of ``History``."""
    is_lesson: bool = False
    """For those who show the run. The engine doesn't read it."""
    seats: int = 0
    """How many participants can join, if more than there are nodes. A lesson that a class only votes on has seats
    instead of more nodes, so that its network stays as its words describe it. Several then share one node."""


class World(WorldBase):
    """The tables of a run, with its actors and its event handlers."""

    def __init__(self, setup: WorldSetup) -> None:
        self.setup = setup
        version = setup.rules_version
        network = Network(
            setup.network,
            setup.seed,
            finds_peers=version >= 4,
            skips_sender=version >= 5,
            forgets_lag=version >= 5,
            follows_sent=version >= 7,
            locations=setup.locations,
        )
        ledger = Ledger(setup.ledger, setup.allocations, setup.codes)
        consensus = replace(setup.build_consensus(), rules_version=version)
        echoes = Echoes() if version >= 7 and find_file_name(consensus.name) else None
        tables = Tables(
            seed=setup.seed,
            tree=BlockTree(),
            transactions=TransactionTable(),
            ledger=ledger,
            proposers=setup.proposers,
            rules=consensus.rules,
            messages=MessageTable(setup.network.nodes, echoes=echoes),
            draw_counts={},
            access=setup.access.copy(),
            payloads=PayloadTable(),
        )
        super().__init__(network, consensus, tables, History(is_storable=setup.is_storable))
        self.network.compute_opened = self.access.compute_opened
        self.actors = setup.build_actors()
        self.faucet = Signer(setup.faucet_seed)
        self.faults: list[ActiveFault] = []
        """All faults, including past ones, in order of their numbers."""
        self._timers: dict[tuple[int, str], int] = {}
        self.skews_us: Mapping[int, int] = {}
        """By node, how far its clock is ahead."""
        self.changed_nodes: frozenset[int] = frozenset()
        """Inactive nodes whose clock or behaviour has changed."""
        self._begin()

    @property
    def seat_count(self) -> int:
        """How many participants can join. Each has a number, which is their node's if there is such a node."""
        return max(self.node_count, self.setup.seats)

    def get_used_node(self, seat: int) -> NodeId:
        """Return the node through which a participant sees the network and pays: their own, or a shared one."""
        return NodeId(seat % self.node_count)

    def _begin(self) -> None:
        genesis = self.ledger.genesis
        everywhere = np.zeros(self.node_count, dtype=np.int64)
        state = self.consensus.rules.genesis(genesis)
        weight = self.consensus.rules.weight(state)
        self.tree.add(genesis, state, weight, origin=NodeId(0), published_us=TimeUs(0), arrival_us=everywhere)
        for index, (time_us, _) in enumerate(self.setup.events):
            self.kernel.schedule(time_us, LANE_SCENARIO, "scenario", data=index)
        self.refresh_listeners()
        begin_admission(self)
        for node in self.consensus.agents:
            if is_active(self, node):
                self.wake(node)
        for actor in self.actors:
            actor.start(self)

    def refresh_listeners(self) -> None:
        """Note which agents hear every block. Before rules version 8, a wrapper made the agent inside it deaf."""
        is_unwrapped = self.setup.rules_version >= 8
        self.listeners = tuple(
            node
            for node, agent in self.consensus.agents.items()
            if agent.hears_blocks or (is_unwrapped and unwrap(agent).hears_blocks)
        )

    # Events ------------------------------------------------------------------------------------------------------

    def get_next_us(self) -> int | None:
        """Return the time of the next event, or None if there is none."""
        next_us = self.kernel.get_next_us()
        if self.sent and self.sent_us <= (NEVER if next_us is None else next_us):
            settle_sent(self)
            next_us = self.kernel.get_next_us()
        if self.tables.messages.quiet_us <= (NEVER if next_us is None else next_us):
            settle_quorums(self)
            next_us = self.kernel.get_next_us()
        return next_us

    def handle(self, event: ScheduledEvent) -> None:
        """Handle a kernel event. Those of scenarios and faults give commands, so ``Simulation`` handles them."""
        getattr(self, f"_on_{event.kind}")(event)

    _on_block = publishing.on_block
    _on_refusal = publishing.on_refusal
    _on_message = on_message
    _on_quorum = on_quorum

    def _on_timer(self, event: ScheduledEvent) -> None:
        node = NodeId(event.node)
        key = (event.node, event.name)
        if self._timers.get(key) != event.serial:
            return  # replaced or cancelled
        del self._timers[key]
        if node == ALL_NODES:
            assert self.consensus.ensemble is not None
            self.apply_effects(node, self.consensus.ensemble.on_timer(self.stage(), event.name, event.data))
            return
        if event.name.startswith(TWIN_PREFIX):
            name = event.name.removeprefix(TWIN_PREFIX)
            self.call_twin(node, lambda agent, view: agent.on_timer(view, name, event.data))
            return
        self.apply_effects(node, self.consensus.agents[node].on_timer(self.view(node), event.name, event.data))

    def _on_actor(self, event: ScheduledEvent) -> None:
        self.actors[event.node].on_due(self, event.data)

    def wake(self, node: NodeId) -> None:
        """Start a node's agent, at the start of the run or when it comes back online."""
        self.apply_effects(node, self.consensus.agents[node].start(self.view(node)))
        self.resume(node)
        for handler, subject in self.missed.pop(node, ()):
            argument = self.tree[subject] if handler == "on_block" else copy_message(subject)
            self.apply_effects(node, getattr(self.consensus.agents[node], handler)(self.view(node), argument))
        if self.consensus.ensemble is not None:
            self.apply_effects(ALL_NODES, self.consensus.ensemble.on_start(self.stage(), node))

    def resume(self, node: NodeId) -> None:
        """Let a changed agent take up its duties, as soon as its node is active."""
        if node in self.changed_nodes and is_active(self, node):
            self.changed_nodes -= {node}
            self.apply_effects(node, self.consensus.agents[node].on_resume(self.view(node)))

    def silence(self, node: NodeId) -> None:
        """Cancel all timers of a node that goes offline."""
        self.consensus.agents[node].stop(self.view(node))
        self.end_twin(node)
        for key in [key for key in self._timers if key[0] == node]:
            del self._timers[key]

    def end_twin(self, host: int) -> None:
        """End the twin that a node hosts, if any, with its timers and the quorums that it awaits."""
        if self.twins.pop(host, None) is None:
            return
        for node, name in list(self._timers):
            if node == host and name.startswith(TWIN_PREFIX):
                del self._timers[node, name]
        settle_quorums(self)
        for watch in self.messages.watches.values():
            if watch.is_twin:
                watch.is_waiting[host] = False
                watch.waiting_us = None

    def switch_node(self, node: int, is_online: bool) -> None:
        """Switch a node on or off. Does nothing if it already is."""
        if self.network.links.is_online_now(node) == is_online:
            return
        if not is_online and is_active(self, node):
            self.silence(NodeId(node))
        self.refresh_arrivals(self.network.set_online(node, is_online, self.now_us))
        if is_online and is_active(self, node):
            self.wake(NodeId(node))

    # Effects -----------------------------------------------------------------------------------------------------

    def apply_effects(self, node: NodeId, effects: Effects) -> None:
        """Apply the effects of a handler. All are created before the first is applied."""
        for effect in list(effects):
            match effect:
                case Await():
                    await_quorum(self, node, effect)
                case SetTimer(name, at_us, data):
                    self._timers[node, name] = self.kernel.schedule(at_us, LANE_TIMER, "timer", node, name, data=data)
                case CancelTimer(name):
                    self._timers.pop((node, name), None)
                case Publish(block):
                    self._propose(node, block)
                case Submit(signed):
                    self.add_transaction(node, signed)
                case Broadcast():
                    broadcast(self, node, effect)
                case Forget(topics):
                    settle_quorums(self)
                    self._archive_contested(topics)
                    self.network.forget(self.messages.forget(topics))
                case Finalize(block_hash) if block_hash in self.tree:  # its own block may have been refused or withheld
                    self.finalize(node, block_hash)
                case FinalizeFor(block_hash, nodes):
                    self.tree.finalize_for(self.tree[block_hash], nodes, self.now_us)
                    self.history.note(b"finals" + block_hash + nodes.astype(np.int64).tobytes())
                case Prefer(parent, choices):
                    self.tree.prefer(self.tree[parent], self.now_us, choices)
                    self.history.note(b"prefer" + parent + choices.astype(np.int64).tobytes())
                case Wake(block_hash, nodes):
                    self._wake_with(nodes.tolist(), block_hash)

    def _propose(self, node: NodeId, block: Block) -> None:
        if self.publish_block(node, block) is None and self.setup.rules_version >= 6:
            self.report_refusal(node, block)

    def _wake_with(self, nodes: list[int], block_hash: Hash) -> None:
        for node in nodes:
            publishing.wake_with(self, NodeId(node), self.tree[block_hash])

    def publish_block(self, node: NodeId, block: Block, message_bytes: int = 0) -> BlockRecord | None:
        """Check and publish a block, optionally in a message of ``message_bytes``. Return None if it is invalid."""
        return publishing.publish_block(self, node, block, message_bytes)

    def finalize(self, node: NodeId, block: Hash) -> None:
        """Record that a node considers a block final."""
        self.tree.finalize(self.tree[block], node, self.now_us)
        self.history.note(b"final" + node.to_bytes(4) + block)

    # Transactions ------------------------------------------------------------------------------------------------

    def submit_transaction(self, node: NodeId, signed: SignedTransaction) -> TransactionRecord | None:
        """Submit a transaction to a node, which checks it against its view and relays or refuses it."""
        try:
            if not self.network.links.is_online_now(node):
                raise InvalidTransaction("node/online", f"node n{node:02d} is switched off")
            is_again = self.setup.rules_version >= 4 and self.transactions.is_forgotten(signed.id)
            if self.transactions.get(signed.id) is not None and not is_again:
                raise InvalidTransaction("mempool/known", f"transaction {signed.id.hex()[:16]}… is already known")
            self.view(node).check_admissible(signed, self.get_admitted_gas(node))
        except InvalidTransaction as error:
            self.record_broken_rule("refused-transaction", node, signed.id, error)
            return None
        return self.add_transaction(node, signed)

    def get_admitted_gas(self, node: int) -> int:
        """Return the highest gas limit that a node accepts. On a chain for tests, it is that of its next block."""
        if self.setup.rules_version < 5 or not (self.setup.ledger.is_for_tests and self.tables.limits):
            return self.setup.ledger.gas_limit
        return self.tables.get_limit(node, self.view(node).get_head().height + 1)

    def add_transaction(self, node: NodeId, signed: SignedTransaction) -> TransactionRecord:
        """Publish a transaction that a node has accepted."""
        if self.transactions.is_forgotten(signed.id):
            record = self.transactions.recall(signed.id)
        else:
            spread = self.network.publish(signed.id, node, self.now_us, signed.size_bytes, "transaction")
            record = self.transactions.add(signed, node, self.now_us, spread)
        self.record("transaction", node, signed.id, "", record.spread.arrival.tobytes())
        return record

    def sign_action(
        self, signer: Signer, node: NodeId, action: Action, tip: int, max_under_way: int, gas_limit: int | None = None
    ) -> SignedTransaction | None:
        """Return the signer's next transaction, or None if it cannot pay or has too many pending.

        ``tip`` is in units per gas, or with 18 decimals in thousandths of a gwei. Without ``gas_limit``, the intrinsic
        gas is used.
        """
        view = self.view(node)
        parameters = self.setup.ledger
        head = view.get_head()
        account = view.get_account_state(head).get_account(signer.address)
        nonce, under_way, committed = signer.update(account.nonce, self.now_us, parameters.expiry_us)
        if under_way >= max_under_way:
            return None
        base_fee = self.ledger.next_base_fee(head.hash)
        tip_per_gas = tip * parameters.price_step
        signed = signer.sign(parameters.chain_id, nonce, action, base_fee, tip_per_gas, gas_limit)
        cost = signed.transaction.compute_max_cost()
        if account.balance < committed + cost:
            return None
        signer.note_sent(nonce, self.now_us, cost)
        return signed

    def sign_for_command(
        self, signer: Signer, node: NodeId, action: Action, tip: int, max_under_way: int
    ) -> SignedTransaction | None:
        """Sign like ``sign_action``, but leave the signer unchanged if that fails."""
        before = signer.copy()
        signed = self.sign_action(signer, node, action, tip, max_under_way)
        if signed is None and self.setup.rules_version >= 4:
            signer.restore(before)
        return signed

    # History -----------------------------------------------------------------------------------------------------

    def record_command(self, command: BaseCommand) -> None:
        """Record a command that is about to be applied."""
        name = type(command).__struct_config__.tag
        self.history.commands[len(self.history.records)] = command
        node = get_node(command) if get_node(command) < self.node_count else -1  # a seat may have no node
        self.record("command", node, b"", str(name), encode(command))

    def record_refusal(self, command: BaseCommand, error: RuleBroken) -> None:
        """Record a scenario's command that could not be applied."""
        self.record_broken_rule("refused-command", get_node(command), b"", error, encode(command))

    # Arrivals and copies -----------------------------------------------------------------------------------------

    def refresh_arrivals(self, changed: list[Spread]) -> None:
        """Update all tables after a change of links. Past arrivals never change."""
        self.transactions.refresh(changed)
        self.tables.payloads.refresh(changed)
        refresh_messages(self, changed)
        publishing.refresh_refusals(self, changed)
        publishing.refresh_blocks(self, changed)

    def settle(self) -> None:
        """Do the work that has been put off in order to do it in bulk. This changes no result."""
        settle_sent(self)
        settle_quorums(self)
        self.network.settle()

    def copy(self) -> World:
        """Return an independent copy. Immutable data is shared."""
        return self.freeze()()

    def freeze(self) -> Callable[..., World]:
        """Return a function that builds independent copies of the current state.

        If its argument is true, this world must not be used afterwards, and gives its blocks and transactions away.

        This is fast for runs of any length: blocks, transactions and records, of which there may be a million, are
        copied only when building.
        """
        tree = self.tree.freeze()
        transactions = self.transactions.freeze(len(self.tree))
        history = self.history.freeze()
        return partial(self._copy_around()._thaw, tree, transactions, history)

    def _thaw(
        self,
        tree: Callable[..., BlockTree],
        transactions: Callable[..., TransactionTable],
        history: Callable[..., History],
        is_over: bool = False,
    ) -> World:
        other = self._copy_around()
        own = self.tree if is_over else tree()
        other.tables.transactions = transactions(own, is_over)  # needs the later blocks, which are then removed
        other.tables.tree = tree(is_over) if is_over else own
        other.history = history(is_over)
        return other

    def _copy_around(self) -> World:
        """Return a copy that still shares blocks, transactions and history."""
        self.settle()
        other = copy(self)
        tables = self.tables
        other.sent = []
        other.faucet = self.faucet.copy()
        other.kernel = self.kernel.copy()
        other.network = self.network.copy()
        other.tables = replace(
            tables,
            ledger=tables.ledger.branch(),
            messages=tables.messages.copy(),
            draw_counts=tables.draw_counts.copy(),
            access=tables.access.copy(),
            payloads=tables.payloads.copy(),
            crashes=tables.crashes.copy(),
            limits=tables.limits.copy(),
        )
        other.network.compute_opened = other.access.compute_opened
        other.consensus = self.consensus.copy()
        other.twins = {host: twin.copy() for host, twin in self.twins.items()}
        other.actors = tuple(actor.copy() for actor in self.actors)
        other.refusals = self.refusals.copy()
        other.missed = self.missed.copy()
        other.spreads = self.spreads.copy()
        other._timers = self._timers.copy()
        other.faults = self.faults.copy()
        other.awaited = {index: nodes.copy() for index, nodes in self.awaited.items()}
        return other
