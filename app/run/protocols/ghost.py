"""GHOST with uncles, as in Ethereum before 2022: stale blocks add weight to their branch."""

from collections.abc import Iterator
from typing import Any

from app.base.entities import Entity
from app.base.formatting import format_coins, format_hashes, format_span, plural, shorten_hash
from app.base.models import NamedValue
from app.run.protocols.board import Board
from app.run.protocols.mining import TEXTS, add_next_block, describe_cost, draw_race
from app.run.protocols.presentation import ACCEPTS_EARLY_BLOCKS, ClockRule, Presentation, Wording
from chain.consensus.block_tree import BlockRecord
from chain.consensus.ghost import GhostSeal, choose_uncles
from chain.consensus.mining import decode_seal
from chain.simulation.world import World
from chain.units import SECOND


def get_uncles(record: BlockRecord) -> Any:
    """Return the uncles that a block references."""
    return decode_seal(GhostSeal, record.block.header.consensus).uncles


def list_uncles(world: World, record: BlockRecord) -> Iterator[tuple[NamedValue, Entity | None]]:
    """Yield a block's uncles and their rewards."""
    uncles = get_uncles(record)
    rewards = world.ledger.execution(record.hash).rewards
    paid = f"{format_coins(sum(reward.amount for reward in rewards), world.setup.ledger)} for them" if uncles else ""
    yield NamedValue("uncles", "uncles", plural(len(uncles), "uncle"), note=paid), None
    for index, uncle in enumerate(uncles):
        name = f"#{uncle.height} {shorten_hash(uncle.hash)}"
        yield NamedValue(f"uncle-{index}", "  uncle", name, "stale"), Entity("block", uncle.hash)


def draw(board: Board) -> None:
    """Show the next difficulty adjustment, the uncles and the mining race."""
    state = board.state
    parameters = board.rules.parameters
    difficulty = board.rules.compute_difficulty(state, max(board.at_us, state.time_us + 1))
    add_next_block(board, difficulty)
    since_us = max(0, board.at_us - state.time_us) + state.free_us
    step_us = parameters.step_us
    steps = (2 if board.rules.counts_uncles(state) else 1) - since_us // step_us
    numbers = ("parent's difficulty", format_hashes(state.difficulty)), ("time step", format_span(step_us))
    note = f"next in {format_span(step_us - since_us % step_us)}"
    board.add("step", f"{steps:+d}/2048", *numbers, note=note)
    waiting = len(choose_uncles(board.view, board.head))
    named = sum(map(len, state.uncles))
    board.add("uncles", f"{waiting} to be included", note=f"{named} recently")
    board.add("total work", format_hashes(state.total_difficulty), ("fork choice", parameters.fork_choice))
    draw_race(board, {uncle.hash: record.height for record in board.branch for uncle in get_uncles(record)})


PRESENTATION = Presentation(
    title="GHOST",
    short="GHOST",
    brief="fast mining · final by depth",
    idea=(
        "Miners race to guess a winning number, as in proof of work, but blocks that lost a race also count for "
        "their branch. Blocks can be undone later."
    ),
    rank=8,
    clock_rule=ClockRule(
        "Ethereum did not accept blocks over 15 s ahead of a node's clock", 15 * SECOND, ACCEPTS_EARLY_BLOCKS
    ),
    wording=Wording(made="mined", turn=("next block",)),
    suits=(
        "open networks",
        "It suits open networks whose miners find a block every few seconds, as Ethereum's did until 2022.",
    ),
    summary="stale blocks count as uncles",
    beginning="The miners are working on the first block.",
    seal="the hash meets the difficulty; uncles are not checked",
    nonce="found by guessing",
    get_work=lambda state: state.difficulty,
    get_target=lambda rules, state: rules.get_ground_target(state.difficulty),
    describe_weight=lambda record: ("total difficulty", format_hashes(record.state.total_difficulty)),
    describe_cost=describe_cost,
    list_block_values=list_uncles,
    draw=draw,
    texts=f"""{TEXTS}
head: consensus/fork-choice
Starting at genesis, a node repeatedly selects the child whose subtree has the most work, including stale blocks.

proposer: ghost/work
The first miner to guess a winning number. That is the block's nonce, not a payment's. A miner wins in proportion to its
share of all guesses (the hash rate).

final: consensus/finality
This finality is a convention, not a guarantee. A subtree with more work, including stale blocks, would still undo the
block.

not final: consensus/finality
A block becomes final once enough blocks have been built on it. Each new block makes it harder to undo.

step: ghost/difficulty
A block's difficulty depends on its parent's difficulty and the time between the two blocks. It rises by 1/2048 if the
block arrives quickly, and falls by the same amount for each further time step. If the parent has uncles, the difficulty
rises by one more step, so that stale blocks do not make mining easier.

uncles: ghost/uncle-generation
A block can include up to two stale blocks as uncles. Each uncle must be 1 to 6 generations older, and the child of an
ancestor. The miner of an uncle k generations old gets (8 − k)/8 of the subsidy. The miner that includes the uncle gets
1/32.

total work: consensus/fork-choice
The total work on this branch. When a node chooses its head, stale blocks count too, because they secure the branch they
build on.
""",
)
