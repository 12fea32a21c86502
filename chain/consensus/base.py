"""Interfaces of a consensus protocol: ``Rules`` for validity and ``Agent`` for a node's behaviour.

``Rules`` are pure and shared by all nodes. They check a block against its parent's consensus state and compute the
state after it. An ``Agent`` runs the protocol on one node. It performs no I/O: its handlers read a ``LocalView`` (what
this node knows now) and return effects. The simulation collects all effects of a handler before it applies any. Neither
class sees the network or the ledger's state. Stake and votes are passed in as data.

A protocol is a module that provides ``Rules`` and builds an ``Agent`` per active node. See
docs/adding-a-protocol.md. An ``Ensemble`` acts for all nodes at once, where single agents would be too slow.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterable, Iterator
from copy import copy
from dataclasses import dataclass, replace
from enum import Enum
from functools import cached_property
from typing import Any, ClassVar, NamedTuple, Protocol

import msgspec

from chain.consensus.block_tree import BlockRecord, BlockTree, Nodes, Times
from chain.consensus.quorums import Quorum
from chain.consensus.traits import UNKNOWN_TRAITS, Traits
from chain.consensus.validators import Agents, Holdings
from chain.errors import CommandRefused, InvalidMessage, InvalidScenario
from chain.ledger.block import Block
from chain.ledger.context import Reward, StakeChange
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.rules_version import RULES_VERSION
from chain.units import DAY, MILLISECOND, Address, Hash, NodeId, TimeUs

Topic = tuple[int | str, ...]
"""A message's topic, such as ``("prevote", height, round)``."""


class Timed(msgspec.Struct, frozen=True):
    """Base class of protocol parameters."""

    spans: ClassVar[tuple[str, ...]] = ("interval",)
    """Names of the durations to validate."""
    automatic: ClassVar[tuple[str, ...]] = ()
    """Names of those that may be 0, which lets the protocol choose."""

    def __post_init__(self) -> None:
        """Check the parameters. Raises InvalidScenario naming the key."""
        for name in self.spans:
            span_us = getattr(self, name)
            if not MILLISECOND <= span_us <= 366 * DAY and (span_us or name not in self.automatic):
                raise InvalidScenario(
                    f"consensus.{name}", str(getattr(self, name)), '"1ms" to "366d"', between=("1ms", "366d")
                )


class Finality(Enum):
    """What "final" means under a protocol. Screens must show which."""

    NONE = "none"
    """Nothing is ever final."""
    DEPTH = "depth"
    """A block counts as final after a number of confirmations. Reverting it stays possible but gets more expensive."""
    ECONOMIC = "economic"
    """Reverting a final block costs at least a third of the stake."""
    INSTANT = "instant"
    """A committed block cannot be reverted while fewer than a third of validators are Byzantine."""


class Publish(msgspec.Struct, frozen=True):
    """Publish a block from this node to the network."""

    block: Block


class Submit(msgspec.Struct, frozen=True):
    """Send a transaction to the network from this node, bypassing its mempool checks."""

    transaction: SignedTransaction


class SetTimer(msgspec.Struct, frozen=True):
    """Wake this agent at ``at_us``. Replaces a timer of the same name."""

    name: str
    at_us: TimeUs
    data: int = 0


class CancelTimer(msgspec.Struct, frozen=True):
    """Cancel the timer of this name, if it is set."""

    name: str


class Envelope(NamedTuple):
    """A message's metadata, derived by the rules rather than claimed by its sender."""

    topic: Topic
    value: bytes
    """The value voted for, such as a block hash; may be empty."""
    sender: int
    """Index of the validator that signed it."""
    weight: int = 1
    """Voting power."""
    summary: bytes = b""
    """What it says, if this is often repeated."""


class Broadcast(msgspec.Struct, frozen=True):
    """Send a signed message to every node, or to one."""

    message: Any
    """The protocol's own frozen struct, signature included."""
    wakes: bool = False
    """Whether the message wakes agents (``on_message``). Otherwise they poll for it or await a quorum."""
    block: Block | None = None
    """A new block carried by the message, as in a proposal."""
    target: NodeId | None = None
    """The only recipient, which is always woken; None sends to every node."""
    is_from_twin: bool = False
    """Whether it is sent even if another node has sent the same, because the two share a key."""


class Await(msgspec.Struct, frozen=True):
    """Wake this agent (``on_quorum``) as soon as its messages on a topic reach a weight."""

    name: str
    topic: Topic
    value: bytes | None
    """Count only messages for this value; None counts one message per sender, whatever its value."""
    threshold: int


class Forget(msgspec.Struct, frozen=True):
    """Drop the messages and quorums of topics on all nodes. Only for topics that no honest node needs any more."""

    topics: tuple[Topic, ...]


class Finalize(msgspec.Struct, frozen=True):
    """Mark a block and its ancestors as final on this node."""

    block: Hash


class FinalizeFor(msgspec.Struct, frozen=True):
    """Mark a block and its ancestors as final on several nodes. For an ``Ensemble``."""

    block: Hash
    nodes: Nodes
    """Node indices."""


class Prefer(msgspec.Struct, frozen=True):
    """Set which child of a block each node prefers from now on. For an ``Ensemble``."""

    parent: Hash
    choices: Nodes
    """Index of the child's record per node; -1 keeps the first child the node received."""


class Wake(msgspec.Struct, frozen=True):
    """Wake the agents of some nodes (``on_block``) with a block they already have. For an ``Ensemble``."""

    block: Hash
    nodes: Nodes
    """Node indices."""


Effect = Publish | Submit | SetTimer | CancelTimer | Broadcast | Await | Forget | Finalize | FinalizeFor | Prefer | Wake
Effects = Iterable[Effect]


class LocalView(Protocol):
    """What one node knows at one point in time: the only input to rules and agents."""

    node: NodeId
    now_us: TimeUs

    def heaviest(self) -> BlockRecord:
        """Return the heaviest known block. Ties go to the one received first, then to the smaller hash."""

    def get_known(self, block: Hash) -> BlockRecord | None:
        """Return a block if this node knows it."""

    def get_known_us(self, record: BlockRecord) -> int:
        """Return when this node had a block and its ancestors; NEVER if it does not yet."""

    def get_true_us(self) -> TimeUs:
        """Return the time, even if this node's clock is wrong. Only for housekeeping, since no real node knows it."""

    def get_made_us(self, record: BlockRecord) -> int:
        """Return when a block was made, for timers. Unlike its timestamp, no wrong clock moves it."""

    def iter_known(self, since: BlockRecord) -> Iterator[BlockRecord]:
        """Yield the known blocks published after a block, oldest first, so parents come before children."""

    def iter_known_back(self) -> Iterator[BlockRecord]:
        """Yield the known blocks, newest first, so children come before parents."""

    def latest_final(self) -> BlockRecord:
        """Return the highest block this node's agent has finalized, initially genesis."""

    def get_choice(self, parent: BlockRecord) -> BlockRecord | None:
        """Return the child of a block set by ``Prefer``, or None if the node prefers the first one it received."""

    def get_messages(self, topic: Topic) -> list[Any]:
        """Return the messages on a topic that this node has, in order of publication."""

    def get_weight(self, topic: Topic, value: bytes) -> int:
        """Return the weight of this node's messages for a value on a topic, counting each sender once."""

    def get_conflicts(self, topic: Topic) -> list[tuple[Any, Any]]:
        """Return pairs of known messages on a topic in which one sender supports two different values."""

    def build_block(
        self,
        parent: Hash,
        consensus: bytes,
        later_us: int = 0,
        is_empty: bool = False,
        instead: tuple[SignedTransaction, ...] = (),
        proposer: Address | None = None,
    ) -> Block:
        """Return an executed block on ``parent`` with this node's best pending transactions and a zero nonce.

        An equivocating proposer needs two different blocks: ``later_us`` or ``is_empty`` sets the second one apart.
        ``proposer`` is for a node that signs with another's key.
        """

    def may_propose(self) -> bool:
        """Return whether permissions allow this node to propose the next block; always true in a public network."""

    def draw_exponential(self, mean_us: int, purpose: str, *key: int | bytes | str) -> int:
        """Draw this node's next exponential waiting time for a purpose, in microseconds."""

    def draw_below(self, n: int, purpose: str, *key: int | bytes | str) -> int:
        """Draw this node's next uniform integer in 0 … n − 1 for a purpose."""


class Rules[S](ABC):
    """Validity, state transition and fork choice. All nodes share one object.

    ``S`` is the protocol's consensus state: one frozen value per block.
    """

    finality: Finality
    tolerates_liars = True
    """Whether finality holds against nodes that lie, and not only against those that crash."""
    takes_stake = False
    """Whether the protocol supports deposits and exits by transaction."""
    proposes_on_demand = False
    """Whether agents implement ``on_demand``, which lets the user request a block."""

    @cached_property
    def interval_us(self) -> int:
        """Target time between blocks."""
        return int(self.parameters.interval)  # type: ignore[attr-defined]  # of protocols that do not set it

    @abstractmethod
    def genesis(self, block: Block) -> S:
        """Return the consensus state after the genesis block."""

    @abstractmethod
    def check(self, parent: S, block: Block) -> None:
        """Raise InvalidBlock, with the rule and the values that disagree, unless the block may follow its parent.

        May raise InvalidEncoding for a malformed seal, which the world turns into InvalidBlock.
        """

    def check_references(self, block: Block, get_valid: Callable[[Hash], BlockRecord | None]) -> None:  # noqa: B027
        """Raise InvalidBlock unless references other than the parent, such as uncles, match valid blocks.

        ``get_valid`` looks up a published valid block. Called after ``check``.
        """

    def compute_rewards(self, parent: S, proposer: Address, consensus: bytes, subsidy: int) -> tuple[Reward, ...]:
        """Return a block's rewards on top of the subsidy, in 10⁻⁹ coins. May raise InvalidEncoding."""
        return ()

    def pay_rewards(
        self, parent: S, proposer: Address, consensus: bytes, height: int, parameters: LedgerParameters
    ) -> tuple[Reward, ...]:
        """Return ``compute_rewards`` in the ledger's units."""
        gwei = parameters.gwei
        rewards = self.compute_rewards(parent, proposer, consensus, parameters.compute_subsidy(height) // gwei)
        return tuple(Reward(reward.address, reward.amount * gwei) for reward in rewards)

    @abstractmethod
    def apply(self, parent: S, block: Block, changes: tuple[StakeChange, ...] = ()) -> S:
        """Return the state after a block that ``check`` accepted.

        ``changes`` are the votes, deposits and exits of its transactions, in order.
        """

    @abstractmethod
    def weight(self, state: S) -> int:
        """Return the weight of the branch up to this state."""

    def head(self, view: LocalView) -> BlockRecord:
        """Return the block a node with this view builds on (the fork choice)."""
        return view.heaviest()

    def finalized(self, view: LocalView) -> BlockRecord:
        """Return the highest final block in this view, in the sense of ``finality``."""
        return view.latest_final()

    def wakes_agents(self, parent: S, state: S) -> bool | Collection[int]:
        """Return whether the block with this state must wake agents on arrival; a collection wakes only those nodes."""
        return False

    def get_holdings(self, state: S, agents: Agents) -> Holdings:
        """Return how block production is distributed after this state, and the share that breaks the protocol."""
        is_bft = self.tolerates_liars and self.finality in (Finality.INSTANT, Finality.ECONOMIC)
        parts = 3 if is_bft else 2
        return Holdings("nodes", (1,) * len(agents), 1, parts, is_reached_by_equal=is_bft, nodes=tuple(agents))

    def get_quorum(self, total: int) -> Quorum:
        """Return how much of the holdings must take part, given their total. By default, any one holder is enough."""
        return Quorum(1, is_needed_for_blocks=True)

    def check_message(self, view: LocalView, message: Any) -> Envelope:
        """Return a message's topic, value, sender and weight.

        Raises InvalidMessage if the message is malformed or not signed by its sender. ``view`` is the sender's, for
        protocols in which weights change.
        """
        raise InvalidMessage("consensus/message", f"{type(message).__name__} is no message of this protocol")


class Agent:
    """The behaviour of one node. A protocol overrides the handlers it needs."""

    hears_blocks = False
    """Whether every block wakes this agent, regardless of ``Rules.wakes_agents``."""
    agreed = b""
    """The summary of messages that it only has to hear."""
    heard_us = TimeUs(0)
    """When it last heard such a message."""

    def start(self, view: LocalView) -> Effects:
        """Start, or restart after having been offline."""
        return ()

    def stop(self, view: LocalView) -> None:
        """Handle the node going offline. Its timers have been cancelled."""

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        """Handle a block that ``Rules.wakes_agents`` or ``Wake`` selected."""
        return ()

    def on_message(self, view: LocalView, message: Any) -> Effects:
        """Handle a message that was sent with ``wakes``."""
        return ()

    def on_quorum(self, view: LocalView, quorum: Await) -> Effects:
        """Handle a quorum this agent awaited. Each ``Await`` fires at most once."""
        return ()

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        """Handle a timer that fired."""
        return ()

    def on_refused(self, view: LocalView) -> Effects:
        """Handle the rejection of this agent's latest block by other nodes."""
        return ()

    def on_resume(self, view: LocalView) -> Effects:
        """Take up the duties again after the node's clock or behaviour has changed. Its timers are still set."""
        return ()

    def on_demand(self, view: LocalView) -> Effects:
        """Propose a block now, at the user's request. Raises CommandRefused if the protocol does not allow it."""
        raise CommandRefused("command/propose", "under this protocol nobody can propose a block out of turn")

    def compute_energy_joules(self, now_us: TimeUs) -> int:
        """Return the energy the node has used for the protocol since the start of the run."""
        return 0

    def copy(self) -> Agent:
        """Return an independent copy. Shipped agents override it to copy containers; files get deep copies."""
        return copy(self)

    def build_twin(self) -> Agent:
        """Return a copy that another node can start, to take part with the same key."""
        return self.copy()


class GlobalView(Protocol):
    """Input of an ``Ensemble``: all published blocks, and message delays between all nodes."""

    seed: int
    now_us: TimeUs
    tree: BlockTree

    def get_skews_us(self, nodes: Nodes) -> Times | int:
        """Return how far the clocks of some nodes are ahead."""

    def get_online(self) -> Nodes:
        """Return the indices of the nodes that are online."""

    def get_groups(self) -> Nodes:
        """Return a label per node. Nodes connected by open links share one."""

    def ask(self, sources: Nodes, targets: Nodes, luck: Times, size_bytes: int) -> Times:
        """Count small messages between pairs of nodes as sent, and return their delays in µs.

        ``luck`` is uniform in 0 … 4095. A node's messages to itself take no time and are not counted.
        """

    def compute_asked_us(self, sources: Nodes, targets: Nodes, luck: Times) -> Times:
        """Return the delays without counting the messages."""

    def count_asked(self, messages: int, size_bytes: int) -> None:
        """Count small messages as sent."""

    def get_round_trip_us(self) -> tuple[int, int]:
        """Return the mean and the maximum round-trip time of small messages."""

    def get_longest_us(self) -> Times | None:
        """Return the longest delay of a small message between any nodes, per value of ``luck``; None if unknown."""


class Ensemble(ABC):
    """Acts for all nodes at once. Steps of single nodes, such as proposing, remain with the agents."""

    @abstractmethod
    def on_block(self, stage: GlobalView, block: BlockRecord) -> Effects:
        """Handle a published block. Its record holds the arrival times."""

    def on_moved(self, stage: GlobalView, block: BlockRecord) -> Effects:
        """Handle changed arrival times of a block after links have changed."""
        return ()

    @abstractmethod
    def on_start(self, stage: GlobalView, node: NodeId) -> Effects:
        """Handle a node that starts, or restarts after having been offline."""

    @abstractmethod
    def on_timer(self, stage: GlobalView, name: str, data: int) -> Effects:
        """Handle a timer that fired."""

    @abstractmethod
    def copy(self) -> Ensemble:
        """Return an independent ensemble in the same state."""


@dataclass(frozen=True, slots=True)
class Setup[S]:
    """A protocol instance for a run."""

    name: str
    """The value of ``consensus.protocol``."""
    rules: Rules[S]
    """Shared by all nodes."""
    agents: dict[NodeId, Agent]
    """The agents of active nodes."""
    depth: int = 0
    """Confirmations until a block is final under Finality.DEPTH; otherwise 0."""
    ensemble: Ensemble | None = None
    rules_version: int = RULES_VERSION
    """That of the run; the world sets it."""

    @property
    def traits(self) -> Traits:
        """What the protocol says about itself."""
        return self.rules if isinstance(self.rules, Traits) else UNKNOWN_TRAITS

    def find[T](self, kind: type[T], node: int) -> T | None:
        """Return a node's agent if it is of a kind, such as one that mines. Byzantine agents wrap such an agent."""
        agent = self.agents.get(NodeId(node))
        agent = getattr(agent, "honest", agent)
        if self.rules_version >= 5:
            agent = getattr(agent, "honest", agent)  # a behaviour may wrap a wrong clock
        return agent if isinstance(agent, kind) else None

    def copy(self) -> Setup[S]:
        """Return a setup with independent agents and the same immutable rules."""
        agents = {node: agent.copy() for node, agent in self.agents.items()}
        return replace(self, agents=agents, ensemble=self.ensemble and self.ensemble.copy())
