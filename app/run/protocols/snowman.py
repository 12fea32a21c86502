"""Snowman, as in Avalanche: preferences, confidence and proposal windows.

Past preferences are recorded, but counts of consecutive successful polls exist only for the present.
"""

from collections import Counter
from typing import Any, Final

from app.base.entities import Entity
from app.base.formatting import format_span, format_stake, name_node, plural
from app.base.glyphs import get_bar
from app.base.models import Cell, GridCell, Tone
from app.run.protocols.board import Board, Member, Votes, describe_block
from app.run.protocols.presentation import ClockRule, Presentation, Wording
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import compute_heads, is_ancestor
from chain.units import SECOND, NodeId

MAX_OPEN: Final = 12
"""Undecided blocks shown in the grid."""


def draw(board: Board) -> None:
    """Show the proposal window, the polls and each node's preference."""
    _add_window(board)
    tree = board.world.tree
    parameters = board.rules.parameters
    nodes = range(board.world.node_count)
    preferred = compute_heads(board.world, board.at_us).tolist()
    heads = Counter(preferred).most_common()
    names = {f"#{tree.records[index].height} {tree.records[index].hash.hex()[:4]}": count for index, count in heads}
    said = " · ".join(f"{name} {count}/{len(nodes)}" for name, count in list(names.items())[:3])
    whole = ", ".join(tree.records[index].hash.hex() for index, _ in heads)
    is_one = len(heads) == 1
    note = "all agree" if len(heads) == 1 else f"{len(heads)} heads"
    board.add("preference", said, *names.items(), tone="good" if is_one else "warning", note=note, whole=whole)
    rule = f"needs {parameters.alpha} of {parameters.sample_size}, {parameters.beta} times in a row"
    numbers = (
        ("K, peers asked", parameters.sample_size),
        ("alpha, must agree", parameters.alpha),
        ("beta, in a row", parameters.beta),
    )
    board.add(
        "polls",
        rule,
        *numbers,
        ("a poll every", format_span(parameters.poll_interval) if parameters.poll_interval else "answer"),
    )

    accepted = [tree.get_final(NodeId(node), board.at_us) for node in nodes if board.is_online(node)]
    base = min(accepted, key=lambda record: record.height, default=tree.records[0])
    undecided = _find_undecided(board, base)
    ensemble: Any = board.world.consensus.ensemble
    streaks = ensemble.get_streaks(undecided) if board.is_now else {}
    base_ = ("accepted by all", f"#{base.height}")
    entity = Entity("block", base.hash)
    tone: Tone = "pending" if undecided else "good"
    board.add(
        "undecided",
        plural(len(undecided), "block"),
        base_,
        ("at most", parameters.max_processing),
        tone=tone,
        entity=entity,
    )
    board.add_running()
    _draw_preferences(board, base, undecided[-MAX_OPEN:], streaks)
    _add_nodes(board, streaks)
    block = board.head.get_ancestor(min(board.head.height, board.final.height + 1))
    backing = {index for index, _ in heads if is_ancestor(board.world, block, tree.records[index])}
    if block.height:
        board.votes = Votes(f"Who prefers block {block.height}", [node for node in nodes if preferred[node] in backing])


def _add_window(board: Board) -> None:
    rules = board.rules
    parameters = board.rules.parameters
    window = rules.get_window(board.state, board.at_us)
    height = board.head.height + 1
    due = [board.get_node(rules.get_proposer(height, max(0, window) + ahead)) for ahead in range(4)]
    wait_us = board.state.time_us + parameters.interval - board.at_us
    name = name_node(board.world, due[0])
    said = f"{window} · {name}'s" if window >= 0 else f"{name} in {format_span(wait_us)}"
    numbers = ("window length", format_span(parameters.window)), ("interval", format_span(parameters.interval))
    board.add("window", said, *numbers, tone="strong", entity=Entity("node", due[0]))
    board.add_nodes("next", due[1:], tone="muted", text="proposer")


def _find_undecided(board: Board, base: BlockRecord) -> list[BlockRecord]:
    """Return the blocks above ``base``, the last one that all running nodes have accepted."""
    tree = board.world.tree
    kept = {base.index}
    undecided = []
    for record in tree.records[base.index + 1 : tree.count_published(board.at_us)]:
        if record.parent is not None and record.parent.index in kept:
            kept.add(record.index)
            undecided.append(record)
    return undecided


def _draw_preferences(board: Board, base: BlockRecord, shown: list[BlockRecord], streaks: dict[int, Any]) -> None:
    tree = board.world.tree
    beta = board.rules.parameters.beta

    def build_spot(node: int, head: BlockRecord, record: BlockRecord) -> GridCell:
        name = name_node(board.world, node)
        what = describe_block(record)
        entity = Entity("block", record.hash)
        if record.final_us is not None and int(record.final_us[node]) <= board.at_us:
            return GridCell("✔", "final", f"{name} has accepted {what}.", entity)
        if record.get_known_us(NodeId(node)) > board.at_us:
            return GridCell("◌", "pending", f"{name} has not received {what} yet.", entity)
        if record.height > head.height or tree.get_ancestor(head, record.height) is not record:
            return GridCell("○", "warning", f"{name} has received {what}, but prefers another block.", entity)
        streak = int(streaks[record.index][node]) if record.index in streaks else 0
        after = f" after {streak} of the {beta} consecutive successful polls it needs" if streak else ""
        return GridCell(f"{streak or ''}●", "good", f"{name} prefers {what}{after}.", entity)

    def build_cells(node: int) -> list[GridCell]:
        head = board.world.view(node, board.at_us).get_head()
        return [build_spot(node, head, record) for record in shown]

    legend = "✔ accepted  n● preferred, n polls in a row  ○ known, another preferred  ◌ not known yet"
    headings = [f"{record.height}·{record.hash.hex()[:3]}" for record in shown]
    empty = f"All nodes have accepted every block up to #{base.height}; polls begin with the next one"
    title = "What each node prefers among undecided blocks"
    nodes = range(board.world.node_count)
    board.draw("consensus/fork-choice", title, nodes, build_cells, legend=legend, headings=headings, empty=empty)


def _add_nodes(board: Board, streaks: dict[int, Any]) -> None:
    keyring = board.rules.keyring
    beta = board.rules.parameters.beta
    tree = board.world.tree
    stakes = {int(validator.node): validator.power for validator in keyring.validators}

    def build_member(node: int) -> Member:
        head = board.world.view(node, board.at_us).get_head()
        final = tree.get_final(NodeId(node), board.at_us)
        open_ = [int(streak[node]) for index, streak in streaks.items() if tree.records[index].height > final.height]
        best = max(open_, default=0)
        cells = {
            "stake": format_stake(stakes.get(node, 0), 0),
            "prefers": f"#{head.height} {head.hash.hex()[:4]}",
            "polls in a row": f"{best:>3}/{beta} {get_bar(best / beta, 8)}" if open_ else "–",
            "accepted": Cell(f"#{final.height}", "final"),
        }
        return Member("● polls", "good", cells, (("blocks", board.made[node]),))

    board.list_members(range(board.world.node_count), build_member)


PRESENTATION: Final = Presentation(
    title="Snowman",
    short="Snowman",
    brief="random polls · final in seconds",
    idea=(
        "Each node keeps asking a few others, picked at random, which block they prefer. It accepts a block once "
        "the answers have agreed many times in a row."
    ),
    rank=4,
    clock_rule=ClockRule("Avalanche rejects blocks that are over 10 s ahead", 10 * SECOND),
    wording=Wording(confirming="polling", final="accepted", turn=("window",), progress=("polls",)),
    suits=(
        "open networks",
        "It suits open networks with many validators, such as Avalanche, whose blocks are final within seconds.",
    ),
    summary="polls of random peers",
    final=("accepted", "accepted"),
    seal="window and proposer; poll results cannot be verified",
    unpunished="no stake is slashed. Polls decide which block is accepted.",
    draw=draw,
    has_fixed_coinbase=True,
    texts="""
head: consensus/fork-choice
Starting at its last accepted block, a node follows the child that its polls favour, or else the one it saw first.

proposer: snowman/proposer
Each time window belongs to one validator, drawn in proportion to stake. If that validator proposes no block, the next
one can.

final: consensus/finality
Nodes never revert an accepted block. As long as few validators are dishonest, it is improbable, but not impossible,
that two nodes accept different blocks. There is no slashing.

not final: consensus/finality
The block is preferred, but won't be accepted until several polls in a row agree on it.

window: snowman/window
The windows begin one interval after the parent block. Each window gives one validator, drawn in proportion to stake,
the right to propose.

preference: consensus/fork-choice
Of two competing blocks, a node prefers the one it saw first, until its polls favour the other.

polls: consensus/finality
At regular intervals, a node asks K random peers, weighted by stake, which block they prefer. If at least alpha of them
choose the same block, the poll succeeds. After beta successful polls in a row, the node accepts the block for good.

undecided: consensus/finality
Blocks that a running node has received but not yet accepted. Validators stop proposing if there are too many such
blocks.

running: consensus/finality
If more than 1 − alpha / K of the stake is offline, hardly any polls succeed, so the chain halts instead of forking.
There is no slashing.

members: consensus/fork-choice
A node samples peers in proportion to their stake, and counts only the answers it gets.
""",
)
