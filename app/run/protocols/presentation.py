"""Presentation of consensus protocols in the interface.

Each protocol defines a ``PRESENTATION`` in ``app/run/protocols/NAME.py``. The program runs without it, on defaults that
suit any protocol, but the tests require a title, a short name and the five texts of ``TEXTS``.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import cache, cached_property
from importlib import import_module
from importlib.util import find_spec
from typing import Any, Final, Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from app.base.entities import Entity
from app.base.models import NamedValue
from app.run.blocks.heads import get_canonical
from app.run.protocols.board import Board, Member, describe_block
from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingAgent
from chain.consensus.protocol_file import find_file_name
from chain.consensus.registry import PROTOCOLS
from chain.consensus.traits import Production
from chain.consensus.validators import HasKeyring
from chain.ledger.actions import Action
from chain.simulation.commands import Command
from chain.simulation.world import World
from chain.units import Address, TimeUs

TEXTS: Final = """
head: consensus/fork-choice
A node builds on the heaviest branch it knows. In a tie, the node keeps the branch that it saw first.

proposer:
The protocol decides whose turn it is.

final: consensus/finality
It stays final as long as the protocol's assumptions hold.

not final: consensus/finality
The block is not final yet.

members: consensus/fork-choice
The block this node builds on, and the last one it considers final.
"""
FILE_TEXTS: Final = """
head: consensus/fork-choice
The block that Rules.head chooses. Unless the protocol's file says otherwise, the head is the tip of the heaviest
branch.

final:
The protocol's file has declared it final. To test that promise, run chainroom check --chaos 100 --protocol FILE.

not final:
The protocol's file has not declared it final.
"""
SHORT_CELLS: Final = 12
ACCEPTS_EARLY_BLOCKS: Final = "nodes accept blocks from the future"


EventKind = Literal[
    "queued",
    "joined",
    "leaving",
    "left",
    "not elected",
    "voted out",
    "slashed",
    "power",
    "leader",
    "difficulty",
    "signed twice",
    "finality undone",
]


class ProtocolEvent(NamedTuple):
    """A change that a block caused."""

    node: int
    """The participant concerned; -1 for the whole network."""
    kind: EventKind
    text: str
    """What follows the participant's name, such as ``was voted out``; without one, the whole sentence.

    Lessons' goals look for parts of it, so grading depends on its wording.
    """


class NodeChange(NamedTuple):
    """A change to a node, made by commands or by a transaction from the user's account."""

    title: str
    help: str
    commands: Sequence[Command] = ()
    build_command: Callable[[str], Command] | None = None
    """Builds the command from the user's input. Raises InvalidInput."""
    build_action: Callable[[str, Address], Action] | None = None
    """Builds the action from the user's input and the signing account. Raises InvalidInput."""
    prompt: str = ""
    """Description of the expected input; empty if none is needed."""
    value: str = ""
    """Initial value of the input."""
    choices: tuple[str, ...] = ()
    """Options offered instead of a text input."""


def draw_nodes(board: Board) -> None:
    """Show the node details that all protocols have in common."""
    nodes = sorted(board.world.consensus.agents)

    def build_member(index: int) -> Member:
        view = board.world.view(nodes[index], board.at_us)
        cells = {
            "head": describe_block(view.get_head()),
            "final": f"#{view.get_finalized().height}",
            board.made_title: board.made[nodes[index]],
        }
        return Member("● runs", "good", cells)

    board.list_members(nodes, build_member)


def get_nothing(*_: Any) -> tuple[()]:
    """Return no items: the default for protocols with nothing to add."""
    return ()


class Wording(NamedTuple):
    """A protocol's terms for the stages of a payment. The defaults suit any protocol."""

    made: str = "proposed"
    """What the maker did to a block."""
    confirming: str = "confirmed"
    """Name of the stage between a block's arrival and its finality."""
    final: str = "final"
    turn: tuple[str, ...] = ()
    """Labels of the values that say when the next block comes, and from whom."""
    progress: tuple[str, ...] = ()
    """Labels of the values that show how finality comes closer."""


class ClockRule(NamedTuple):
    """How a wrong clock is treated in the real protocol, and in runs before rules version 9."""

    real: str
    tolerance_us: int = 0
    """The skew that real nodes accept too."""
    simulated: str = f"{ACCEPTS_EARLY_BLOCKS}, so one fast clock can stall the chain"


class Presentation(Struct, frozen=True, kw_only=True, dict=True):
    """Texts and functions that present a protocol."""

    title: str = ""
    """Such as ``Proof of Stake``. Defaults to the protocol's name in scenarios."""
    short: str = ""
    """The title for narrow spaces: an abbreviation, or the title itself."""
    brief: str = ""
    """How it works, in the few words that fit beside its title in a list."""
    idea: str = ""
    """How it works, in two or three sentences for a newcomer."""
    rank: int = 100
    """Its place in lists, which begin with what a newcomer should try first."""
    suits: tuple[str, str] = ("", "")
    """What it is made for, in two words and as a sentence: ``one company``."""
    summary: str = ""
    """Variant shown in the title of the consensus page: ``Gasper``."""
    texts: str = ""
    """Explanations shown by ``?``. Each paragraph begins with a line ``label: rule``. ``head`` explains the fork
    choice, ``proposer`` who proposes next, ``final`` what protects final blocks, ``not final`` what other blocks wait
    for, and ``members`` the node rows. All other labels are those of the board."""
    final: tuple[str, str] | None = None
    """Wording for final blocks, as a suffix and on its own: ``by depth``, ``final by depth``. Defaults to the wording
    for the protocol's kind of finality."""
    wording: Wording = Wording()
    """Its terms when a payment is followed. ``turn`` and ``progress`` are labels of its board."""
    payout: Literal["withdrawal", "reward"] = "reward"
    """What a history calls the coins that its blocks pay besides the rewards for blocks."""
    role: str = "validator"
    """Name for a node with a validator key."""
    producer: str = ""
    """Name for a node that can currently propose blocks. Defaults to ``role``."""
    beginning: str = "The first block is on its way."
    """Sentence shown before the first block."""
    seal: str = "the seal of each header"
    """What a light client can verify from a header alone."""
    nonce: str = "unused here"
    """Purpose of a header's nonce."""
    joining: str = "The faucet adds stake for {name}."
    leaving: str = "{name} gets its stake back."
    """Effects of a deposit and of an exit."""
    unpunished: str = ""
    """Consequence of signing two blocks for one turn. Empty if the state records it or blocks are not signed."""
    clock_rule: ClockRule | None = None
    """None if the real protocol is not known to treat a wrong clock differently from those runs."""
    trusts_members: bool = False
    """Whether a single dishonest member can break it."""
    has_leader: bool = False
    """Whether the maker of the head goes on making blocks, and is marked as the leader."""
    hides_failed_proposals: bool = False
    """Whether a block that no node follows is left out of the branches, since a proposal that fails is no fork."""
    has_fixed_coinbase: bool = False
    """Whether a block has to name its validator's own account, so that its fees can't go to another."""
    is_compared: bool = False
    """Whether the lab's comparison includes it by default."""

    get_work: Callable[[Any], int] = lambda _: 0
    """Takes the state after a block. Returns the expected number of hashes, or 0 without proof of work."""
    get_target: Callable[[Any, Any], int] = lambda *_: 0
    """Takes the rules and the state after a block. Returns the target that its hash must not exceed."""
    describe_weight: Callable[[BlockRecord], tuple[str, str]] = lambda record: ("height", str(record.height))
    """Returns the name and value of the weight that the fork choice compares."""
    describe_cost: Callable[[World, BlockRecord, BlockRecord], str] = lambda *_: ""
    """Takes a block and the head above it. Returns the cost of undoing the block, as a sentence."""
    describe_progress: Callable[[BlockRecord, BlockRecord], str] = lambda *_: ""
    """Takes a block and the head above it. Returns a status short of final, such as ``justified``."""
    estimate_final_us: Callable[[World, BlockRecord], int | None] = lambda *_: None
    """Returns when a block becomes final if all goes well; None if the protocol has no timetable for that."""
    list_block_values: Callable[[World, BlockRecord], Iterable[tuple[NamedValue, Entity | None]]] = get_nothing
    """Returns protocol-specific fields for the block page, with the entities that Enter opens."""
    find_events: Callable[[World, BlockRecord, BlockRecord], Iterable[ProtocolEvent]] = get_nothing
    """Takes a parent and a block. Returns the events that the block caused."""
    list_changes: Callable[[World, int], Iterable[NodeChange]] = get_nothing
    """Returns protocol-specific changes to a node."""
    draw: Callable[[Board], None] = draw_nodes
    """Fills the consensus page."""
    choose: Callable[[Any], Presentation | None] = lambda _: None
    """Takes the rules of a run. Returns the presentation of its variant, if the protocol has several."""

    @cached_property
    def explained(self) -> dict[str, tuple[str, str]]:
        """Rule and explanation by label."""
        found = {}
        for paragraph in f"{TEXTS}\n{self.texts}".split("\n\n"):
            heading, _, text = paragraph.strip().partition("\n")
            label, _, rule = heading.partition(":")
            found[label] = rule.strip(), " ".join(text.split())
        return found


@cache
def find_presentation(protocol: str) -> Presentation:
    """Return the presentation in ``app/run/protocols/NAME.py``, or the defaults if there is no such file."""
    if name := find_file_name(protocol):
        return _present_file(name)
    module = f"{__package__}.{protocol.replace('-', '_')}"
    presentation = (
        getattr(import_module(module), "PRESENTATION", Presentation()) if find_spec(module) else Presentation()
    )
    return presentation if presentation.title else replace(presentation, title=protocol)


def _present_file(name: str) -> Presentation:
    """Return what can be said of a protocol about which nothing is known."""
    return Presentation(
        title=name,
        short=name if len(name) <= SHORT_CELLS else f"{name[: SHORT_CELLS - 1]}…",
        brief="your own protocol",
        suits=("your own", f"This protocol is defined in your file {name}."),
        texts=FILE_TEXTS,
        final=("as declared", "declared final"),
        beginning="There are no blocks yet.",
        nonce="up to the protocol",
        is_compared=True,
        describe_weight=lambda record: ("weight", str(record.weight)),
    )


def rank_protocols() -> list[str]:
    """Return the names of all protocols, in the order in which they are offered."""
    return sorted(PROTOCOLS, key=lambda protocol: find_presentation(protocol).rank)


def get_presentation(world: World) -> Presentation:
    """Return the presentation of a run's protocol."""
    presentation = find_presentation(world.consensus.name)
    return presentation.choose(world.consensus.rules) or presentation


def get_making(world: World) -> str:
    """Return the verb for producing a block, as in ``found by n03``."""
    return "found" if any(world.consensus.find(HashingAgent, agent) for agent in world.consensus.agents) else "proposed"


def describe_role(world: World, node: int) -> str:
    """Return the name of a node's role."""
    if get_hash_rate(world, node):
        return "miner"
    consensus = world.consensus
    is_unknown = consensus.traits.production is Production.UNKNOWN
    takes_part = node in consensus.agents if is_unknown else get_power(world, node)
    return get_presentation(world).role if takes_part else "full node"


def count_proposers(world: World, at_us: TimeUs) -> tuple[int, str]:
    """Return the number of running nodes that can propose the next block, and the name of their role."""
    consensus = world.consensus
    presentation = get_presentation(world)
    holdings = consensus.rules.get_holdings(get_canonical(world, at_us).state, consensus.agents)
    online = sum(world.network.links.is_online(node, at_us) for node in holdings.nodes)
    return online, presentation.producer or presentation.role


def get_power(world: World, node: int) -> int:
    """Return the initial weight of a node's validator key, or 0 without a key."""
    rules = world.consensus.rules
    return (
        sum(validator.power for validator in rules.keyring.validators if validator.node == node)
        if isinstance(rules, HasKeyring)
        else 0
    )


def get_hash_rate(world: World, node: int, at_us: TimeUs | None = None) -> int:
    """Return a node's hash rate, by default the current one, or 0 if it does not mine."""
    miner = world.consensus.find(HashingAgent, node)
    if miner is None:
        return 0
    return miner.get_hash_rate(world.now_us if at_us is None else at_us)
