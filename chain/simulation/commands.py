"""All commands that a user, a scenario or an attack can apply to a run, as typed values.

The kernel records each command with its virtual time. This log, the scenario and the seed define the run completely. A
command that cannot be applied raises CommandRefused (or InvalidTransaction) and is not recorded. Nodes are given by
index. Faults are commands too: they are defined in ``fault_kinds``, and can be imported from here.
"""

# ruff: noqa: PLC0414  # `import X as X` exports it

from typing import TYPE_CHECKING, Annotated, Literal, Union

import msgspec

from chain.adversary.behaviours import BEHAVIOURS
from chain.simulation.command_base import AtNode, BaseCommand
from chain.simulation.command_base import get_node as get_node
from chain.simulation.fault_base import Fault as Fault
from chain.simulation.fault_base import LocalFault as LocalFault
from chain.simulation.fault_base import PassingFault as PassingFault
from chain.simulation.fault_kinds import FAULTS as FAULTS
from chain.simulation.fault_kinds import AnyFault as AnyFault
from chain.simulation.fault_kinds import BlockSize as BlockSize
from chain.simulation.fault_kinds import Churn as Churn
from chain.simulation.fault_kinds import ClockSkew as ClockSkew
from chain.simulation.fault_kinds import Collude as Collude
from chain.simulation.fault_kinds import Crash as Crash
from chain.simulation.fault_kinds import Eclipse as Eclipse
from chain.simulation.fault_kinds import Lag as Lag
from chain.simulation.fault_kinds import LongRange as LongRange
from chain.simulation.fault_kinds import Loss as Loss
from chain.simulation.fault_kinds import OldKeys as OldKeys
from chain.simulation.fault_kinds import Partition as Partition
from chain.simulation.fault_kinds import Stop as Stop
from chain.simulation.fault_kinds import Traffic as Traffic
from chain.simulation.fault_record import FaultCommand as FaultCommand
from chain.units import TimeUs

if TYPE_CHECKING:
    Behaviour = str
else:  # the names that scenarios and saved runs may use
    Behaviour = Literal["honest", *BEHAVIOURS]
_Address = Annotated[bytes, msgspec.Meta(min_length=20, max_length=20)]
_Word = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
RightName = Literal["join", "read", "send", "propose"]


class _BetweenNodes(AtNode, frozen=True):
    """Base of commands for a node and another."""

    other: int


class SubmitTransaction(AtNode, frozen=True):
    """Submit a signed transaction to a node, which checks and relays it."""

    transaction: bytes
    """The canonical bytes of a SignedTransaction, or an Ethereum transaction (EIP-2718)."""


class RequestCoins(AtNode, frozen=True):
    """Ask the faucet to pay an address, in a transaction that it submits to the node."""

    address: bytes
    amount: int


class TakeNode(AtNode, frozen=True):
    """Assign a node to a participant, under a name that everyone sees."""

    name: str
    address: bytes
    """The address that is paid for the blocks which its owner finds; before rules version 6, for all that it mines."""


class LeaveNode(AtNode, frozen=True):
    """Release a node from its participant, who keeps all coins at that address."""


class MineBlock(AtNode, frozen=True, omit_defaults=True):
    """Make a node propose a block now."""

    template: tuple[bytes, ...] | None = None
    """In a class's race, the ids of the transactions that were hashed. The block has only these, and pays the
    node's owner."""


class StopNode(AtNode, frozen=True):
    """Stop a node. It no longer sends or receives anything."""


class StartNode(AtNode, frozen=True):
    """Start a stopped node. It then catches up."""


class CutNode(AtNode, frozen=True):
    """Close all links of a node, which continues alone."""


class ReconnectNode(AtNode, frozen=True):
    """Reopen the links of a node."""


class CutLink(_BetweenNodes, frozen=True):
    """Close the link between two nodes in both directions."""


class OpenLink(_BetweenNodes, frozen=True):
    """Reopen the link between two nodes."""


class Heal(BaseCommand, frozen=True, omit_defaults=True):
    """End all faults and reopen all links, or end a single fault by its number, from 1."""

    fault: int = 0


class SetLag(AtNode, frozen=True):
    """Add latency to everything a node sends or receives; 0 removes it."""

    extra_us: int


class SetLinkLag(_BetweenNodes, frozen=True):
    """Add latency to the link between two nodes; 0 removes it."""

    extra_us: int


class SetHashRate(AtNode, frozen=True):
    """Change a miner's hash rate, in hashes per second."""

    hash_rate_per_s: int


class ProposeSigner(_BetweenNodes, frozen=True):
    """Make a node vote, in each block it signs, on adding or removing another signer (Clique)."""

    authorize: bool
    """Whether to add the signer rather than remove it."""


class WithdrawProposal(_BetweenNodes, frozen=True):
    """Stop a node's vote on another signer; votes already cast remain."""


class DepositStake(AtNode, frozen=True):
    """Deposit stake from the faucet for a node's validator (protocols with stake)."""

    amount: int
    """In units."""


class ExitValidator(AtNode, frozen=True):
    """Exit a node's validator (proof of stake), or withdraw the faucet's deposit for it."""


class TurnByzantine(AtNode, frozen=True, omit_defaults=True):
    """Make a node Byzantine, with one of the behaviours in ``chain/adversary``, or ``honest`` again."""

    behaviour: Behaviour
    accounts: tuple[_Address, ...] = ()
    """A sanctions list: ``censoring`` and ``boycotting`` then concern only transactions from or to these addresses."""


class StartTwin(_BetweenNodes, frozen=True):
    """Run a second copy of another node, with its key, beside a node, until that stops or everything is healed."""


class HoldMessages(BaseCommand, frozen=True):
    """Keep from some nodes what reaches them from others within a span. They get it later, or when all is healed."""

    senders: tuple[int, ...]
    receivers: tuple[int, ...]
    span_us: int
    release_us: int
    """From now until they get it."""


class DoubleSpend(AtNode, frozen=True, omit_defaults=True):
    """Make the person at a node pay a merchant, and its miner reverse the payment with a secret branch."""

    victim: int
    """The merchant: index of one of the people, from 0."""
    amount: int
    """In units."""
    confirmations: int
    """Number of confirmations that the merchant waits for."""
    eclipse_us: int = 0
    """Instead of mining in secret, eclipse the merchant's node for this time. The miner must be its first neighbour."""
    account: bytes = b""
    """Address that is paid instead of the merchant's own."""
    honest_peers: Annotated[int, msgspec.Meta(ge=0, le=1000)] = 0
    """Number of honest neighbours that the merchant's node keeps during an eclipse."""


class Redraw(BaseCommand, frozen=True):
    """Redraw the waiting times of miners, so that the run continues differently."""

    future: int
    """Each number gives a different future."""


class SetTraffic(BaseCommand, frozen=True):
    """Set how many payments people try to make per 1000 virtual seconds; 0 stops them."""

    per_1000_s: int


class GrantAccess(AtNode, frozen=True):
    """Let a node join, read or propose, including the rights this requires; or let the people at it send."""

    right: RightName


class RevokeAccess(AtNode, frozen=True):
    """Revoke a right of a node and those that depend on it, or the right to send of the people at it."""

    right: RightName


class GrantSending(BaseCommand, frozen=True):
    """Allow an account to send transactions."""

    account: bytes


class RevokeSending(BaseCommand, frozen=True):
    """Forbid an account to send transactions."""

    account: bytes


class SharePayload(AtNode, frozen=True):
    """Share confidential data with some nodes, and submit a transaction that commits to it."""

    transaction: bytes
    """The canonical bytes of a SignedTransaction whose action is Commit."""
    salt: bytes
    content: bytes
    """UTF-8."""
    members: tuple[int, ...]
    """The nodes that may read it."""


class PlayWarGame(BaseCommand, frozen=True):
    """Divide participants, or all nodes, into teams that disturb each other's nodes. Without teams, end the game."""

    teams: Annotated[int, msgspec.Meta(ge=0, le=6)]
    coins: Annotated[int, msgspec.Meta(ge=0, le=1000)]
    """Budget of each team for faults."""


class Reorg(AtNode, frozen=True, omit_defaults=True):
    """Replace the latest blocks of a node by others, and add one more, so that all other nodes follow.

    The transactions in the replaced blocks return to the mempool, or are dropped on a test chain.
    """

    depth: int
    transactions: tuple[tuple[int, bytes], ...] = ()
    """What the new blocks contain: the position of a block, from 0, and a signed transaction."""


class SetBalance(AtNode, frozen=True):
    """Set the balance of an account, with a transaction that the faucet submits to the node."""

    address: bytes
    amount: int
    """In units."""


class SetAccount(AtNode, frozen=True, omit_defaults=True):
    """Set the balance, nonce, code or storage of an account in the state after the node's latest block."""

    address: _Address
    balance: Annotated[int, msgspec.Meta(ge=0)] | None = None
    """In units."""
    nonce: Annotated[int, msgspec.Meta(ge=0, le=2**63 - 1)] | None = None
    code: bytes | None = None
    storage: tuple[tuple[_Word, _Word], ...] = ()
    """Slots and values."""


class SetNextBlock(AtNode, frozen=True, omit_defaults=True):
    """Set the base fee and PREVRANDAO of the node's next block, and the gas limit and fee recipient from then on."""

    base_fee_per_gas: Annotated[int, msgspec.Meta(ge=0)] | None = None
    """In units."""
    gas_limit: Annotated[int, msgspec.Meta(ge=21_000)] | None = None
    coinbase: _Address | None = None
    prev_randao: _Word | None = None


class PublishContract(AtNode, frozen=True):
    """Publish a contract's source and ABI, so that everyone who opens the run can read and call it."""

    artifact: bytes
    """JSON, as ``chain.contracts.artifact.read_artifact`` reads it."""


class DropTransactions(BaseCommand, frozen=True, omit_defaults=True):
    """Drop a pending transaction, or all of them, from the mempools of all nodes."""

    transaction: bytes = b""


class SetPayee(AtNode, frozen=True, omit_defaults=True):
    """Make a miner pay its blocks to an address (base64) or, without one, keep them again. One miner at a time."""

    address: _Address | None = None


if TYPE_CHECKING:
    Command = BaseCommand
else:  # all the classes above, except bases, and the faults
    _CLASSES = [kind for name, kind in vars().items() if isinstance(kind, type) and not name.startswith("_")]
    _KINDS = [kind for kind in _CLASSES if issubclass(kind, BaseCommand) and kind.__module__ == __name__]
    _FAULTS_AT = _KINDS.index(GrantAccess)  # the order decides what `check --chaos` draws for a seed
    Command = Union[*_KINDS[:_FAULTS_AT], *FAULTS.values(), *_KINDS[_FAULTS_AT:]]


class CommandEntry(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An applied command. A list of these is the input of a run."""

    time_us: TimeUs
    """Virtual time at which it was applied."""
    step: int
    """Number of kernel events handled before it. Determines the order within a microsecond."""
    command: Command
