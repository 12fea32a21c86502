"""Proof of work, as in Bitcoin: the target, its adjustment, and the mining race."""

from collections.abc import Iterator

from app.base.formatting import count_zeros, format_count, format_hashes, format_quantity, format_span, plural
from app.base.glyphs import get_bar
from app.base.models import NamedValue
from app.run.protocols.board import Board
from app.run.protocols.mining import TEXTS, add_next_block, describe_cost, draw_race
from app.run.protocols.presentation import ACCEPTS_EARLY_BLOCKS, ClockRule, Presentation, ProtocolEvent, Wording
from chain.consensus.block_tree import BlockRecord
from chain.consensus.difficulty import MAX_HASH, compute_work, decode_compact
from chain.simulation.world import World
from chain.units import HOUR


def draw(board: Board) -> None:
    """Show the next block's target, its next adjustment and the mining race."""
    bits = board.state.next_bits
    scale = board.rules.grind_scale
    target = decode_compact(bits)
    digits = f"{target:064x}"
    zeros = count_zeros(digits)
    add_next_block(board, compute_work(target))
    numbers = ("compact bits", f"{bits:08x}"), ("one hash in", format_quantity(MAX_HASH // (target + 1) + 1))
    board.add("target", digits, ("leading zeros", zeros), *numbers, ("easier by", format_count(scale)), zeros=zeros)
    _add_retarget(board)
    draw_race(board)


def _add_retarget(board: Board) -> None:
    state = board.state
    window = board.rules.parameters.retarget_window
    interval = board.rules.parameters.interval
    if not window:
        board.add("retarget", "never", text="no retarget")
        return
    done = state.height % window
    elapsed_us = state.time_us - state.window_start_us
    counted_us = elapsed_us + state.free_blocks * interval
    factor = min(4.0, max(0.25, done * interval / counted_us)) if done and counted_us else 1.0
    board.add(
        "retarget",
        f"{done} of {window} {get_bar(done / window, 8)}",
        ("window", plural(window, "block")),
        ("time so far", format_span(elapsed_us)),
        ("expected time", format_span(max(0, done - state.free_blocks) * interval)),
        note=f"×{factor:.2f} at this pace",
    )


def find_events(_: World, parent: BlockRecord, record: BlockRecord) -> Iterator[ProtocolEvent]:
    """Yield significant changes of difficulty. Old lessons' goals read the text, so don't reword it."""
    change = (
        100 * compute_work(decode_compact(record.state.bits)) // compute_work(decode_compact(parent.state.bits)) - 100
    )
    if abs(change) >= 20:  # smaller changes are noise
        pace, way = ("slowly", "fallen") if change < 0 else ("fast", "risen")
        yield ProtocolEvent(-1, "difficulty", f"Blocks came too {pace}, so the difficulty has {way} by {abs(change)} %")


PRESENTATION = Presentation(
    title="Proof of Work",
    short="PoW",
    brief="mining · final by depth",
    idea=(
        "Computers called miners race to guess a winning number, and the winner adds a block. Each side of a split "
        "network goes on alone, so blocks can be undone later."
    ),
    rank=1,
    clock_rule=ClockRule("Bitcoin rejects blocks over 2 hours ahead of a node's clock", 2 * HOUR, ACCEPTS_EARLY_BLOCKS),
    wording=Wording(made="mined", turn=("next block",)),
    suits=("open networks", "It suits open networks such as Bitcoin, which anyone can join by mining."),
    beginning="The miners are working on the first block.",
    seal="the hash meets the target, and the difficulty matches the headers",
    nonce="found by guessing",
    is_compared=True,
    get_work=lambda state: compute_work(decode_compact(state.bits)),
    get_target=lambda rules, state: rules.get_ground_target(state.bits),
    describe_weight=lambda record: ("branch work", format_hashes(record.state.total_work)),
    describe_cost=describe_cost,
    list_block_values=lambda _, record: [(NamedValue("bits", "bits", f"{record.state.bits:08x}"), None)],
    find_events=find_events,
    draw=draw,
    texts=f"""{TEXTS}
head: consensus/fork-choice
A node builds on the known branch with the most work. In a tie, the node keeps the branch that it saw first.

proposer: proof-of-work/target
The first miner to guess a winning number. That is the block's nonce, not a payment's. A miner wins in proportion to its
share of all guesses (the hash rate), but the next winner can't be predicted.

final: consensus/finality
A miner who wants to change it must redo this block and every later one, faster than all other miners combined. After
six blocks, a miner with a tenth of the computing power succeeds once in 1700 attempts.

not final: consensus/finality
A block becomes final once enough blocks have been built on it. Each new block makes it harder to undo. In Bitcoin, a
block takes about ten minutes, so many shops wait one block for small amounts and six for large ones.

target: proof-of-work/target
Read as a number, a block's hash must not exceed the target, so it has at least as many leading zeros as the target. To
save time, the simulator searches for the nonce with an easier target; the waiting times are unaffected.

retarget: proof-of-work/bits
After a set number of blocks, the target is adjusted by up to a factor of four, based on how long those blocks took.
This keeps blocks coming at a steady pace. Blocks mined on request take no work and don't raise the difficulty.

no retarget: proof-of-work/bits
The difficulty never changes in this scenario.
""",
)
