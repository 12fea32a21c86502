"""The figure of the consensus page: who takes part against the quorum, and each side if the network is split."""

from collections.abc import Collection, Iterator, Mapping
from functools import partial
from typing import Final

from app.base.formatting import name_simulated
from app.figures.model import Pick, State
from app.figures.tally import MAX_SEGMENTS, Column, Group, Line, Member, Segment, TallyFigure
from app.run.faults.byzantine import list_dishonest
from app.run.faults.side_words import (
    TOLD_SIDES,
    compute_percent,
    describe_quorum,
    describe_sides,
    is_counted,
    name_course,
    name_holders,
    name_side,
)
from app.run.faults.sides import GOING, Side
from app.run.protocols.board import Board
from chain.simulation.misbehaviour import find_silent

LARGE_SHARE: Final = 0.06
"""Among many nodes, one with this share still gets a segment of its own."""


def build_tally(board: Board) -> TallyFigure:
    """Return the tally of a board. A few members get cards, whose ids are their nodes."""
    sentence = describe_sides(board.world, board.sides)
    if not board.sides or not board.sides[0].holdings:
        nobody = Column("running", "Who is running", "broken", "nobody", ())
        return TallyFigure(sentence=sentence, columns=(nobody,), line=Line(0, ""))
    side = board.sides[0]
    liars = set(list_dishonest(board.world, board.at_us))
    members = tuple(_iter_members(board, liars)) if len(side.holdings) <= MAX_SEGMENTS else ()
    picks = (Pick(id=card.id, label=f"Change {card.label}") for card in members)
    return TallyFigure(
        sentence=sentence,
        tags=tuple(each.course for each in board.sides),
        controls=tuple(picks),
        columns=tuple(_iter_sides(board, liars) if board.side else _iter_whole(board, liars)),
        line=_build_line(side),
        members=members,
    )


def _build_line(side: Side) -> Line:
    turnout = side.turnout
    if turnout.resource == "hash rate":
        return Line(0.5, "half")
    if side.course == "unknown":
        return Line(0, "")
    share = turnout.holders_needed / turnout.holders if turnout.is_even else turnout.needed / turnout.total
    return Line(share, describe_quorum(turnout))


def _iter_members(board: Board, liars: Collection[int]) -> Iterator[Member]:
    side = board.sides[0]
    silent = find_silent(board.world, board.at_us)
    for node, held in sorted(side.holdings.items()):
        state: State = "plain"
        note = "on"
        if not board.is_online(node):
            state = "faded"
            note = "off"
        elif node in liars:
            state = "broken"
            note = "mute" if node in silent else "lies"  # a card may have only four cells
        percent = 1 if side.turnout.is_even else round(100 * held / side.turnout.total)
        yield Member(str(node), name_simulated(board.world, node), state, amount=percent, unit="%", note=note)


def _iter_sides(board: Board, liars: Collection[int]) -> Iterator[Column]:
    for index, side in enumerate(board.sides[:TOLD_SIDES]):
        column = f"side-{index}"
        yield Column(
            id=column,
            label=f"{name_side(board.world, side)}, at block {side.head.height}{_get_note(board, index)}",
            state=_judge(side),
            note=f"{_count(side, side.voters)}: {name_course(side)}",
            segments=_stack(board, column, side, side.voters, liars),
            side="second" if index % 2 else "first",
            tags=(side.course,),
        )


def _iter_whole(board: Board, liars: Collection[int]) -> Iterator[Column]:
    """Yield who is running, and below it the votes or, where there are none, who made the blocks."""
    side = board.sides[0]
    turnout = side.turnout
    uncounted = set(side.holdings).difference(side.voters)
    off = Group("off", "faded", _get_holdings(side, uncounted.difference(side.nodes)))
    unheard = Group("unheard", "faded", _get_holdings(side, uncounted.intersection(side.nodes)))
    name = partial(name_simulated, board.world)
    absent = (
        *unheard.stack("running", turnout.total, lambda _: "unheard", name),
        *off.stack("running", turnout.total, lambda _: "off", name),
    )
    verb = "are heard" if turnout.holders_unheard else "are running"
    unit = "" if is_counted(turnout) else f", in % of the {turnout.resource}"
    yield Column(
        id="running",
        label=f"{name_holders(turnout).capitalize()} that {verb}{unit}{_get_note(board, 0)}",
        state=_judge(side),
        note=f"{_count(side, side.voters)}: {name_course(side)}",
        segments=(*_stack(board, "running", side, side.voters, liars), *absent),
        tags=(side.course,),
    )
    if board.votes is not None:
        voters = [node for node in board.votes.nodes if node in side.holdings]
        has_quorum = sum(side.holdings[node] for node in voters) >= turnout.needed
        is_enough = has_quorum and side.course != "marginal"
        yield Column(
            id="votes",
            label=board.votes.title,
            state="holds" if is_enough else "pending",
            note=f"{_count(side, voters)}: enough" if is_enough else f"{_count(side, voters)} so far",
            segments=_stack(board, "votes", side, voters, liars),
        )
    elif board.branch:
        yield _build_makers(board, side)


def _build_makers(board: Board, side: Side) -> Column:
    blocks = len(board.branch)
    nodes = sorted(board.made, key=lambda node: (-side.holdings.get(node, 0), node))
    groups = _split_large({node: board.made[node] for node in nodes}, blocks)
    name = partial(name_simulated, board.world)
    segments = (segment for group in groups for segment in group.stack("blocks", blocks, "{:g}".format, name))
    heights = f"{board.branch[0].height} to {board.head.height}"
    label = f"Who made blocks {heights}" if blocks > 1 else "Who made the first block"
    return Column("blocks", label, "plain", f"{len(nodes)} of them", tuple(segments))


def _get_note(board: Board, index: int) -> str:
    return f" · {board.side_notes[index]}" if board.side_notes else ""


def _judge(side: Side) -> State:
    return "holds" if side.course in GOING else "broken"


def _count(side: Side, nodes: Collection[int]) -> str:
    if is_counted(side.turnout):
        return str(len(nodes))
    return f"{compute_percent(side.turnout, sum(side.holdings[node] for node in nodes))} %"


def _get_holdings(side: Side, nodes: Collection[int]) -> dict[int, float]:
    """Return what some nodes hold, the largest first."""
    return {node: side.holdings[node] for node in sorted(nodes, key=lambda node: (-side.holdings[node], node))}


def _stack(
    board: Board, column: str, side: Side, nodes: Collection[int], liars: Collection[int]
) -> tuple[Segment, ...]:
    total = side.turnout.total
    honest = _get_holdings(side, [node for node in nodes if node not in liars])
    lying = Group("liars", "broken", _get_holdings(side, [node for node in nodes if node in liars]))

    def format_share(amount: float) -> str:
        return "" if is_counted(side.turnout) else f"{100 * amount / total:.0f}"

    groups = (*_split_large(honest, total), lying)
    name = partial(name_simulated, board.world)
    return tuple(segment for group in groups for segment in group.stack(column, total, format_share, name))


def _split_large(amounts: Mapping[int, float], total: float) -> tuple[Group, ...]:
    """Return nodes as one group or, if they would share a segment, the large ones apart from the others."""
    if len(amounts) <= MAX_SEGMENTS:
        return (Group("all", "plain", amounts),)
    large = {node: amount for node, amount in amounts.items() if amount >= LARGE_SHARE * total}
    small = {node: amount for node, amount in amounts.items() if node not in large}
    return Group(f"{len(large)} nodes", "plain", large), Group(f"{len(small)} nodes", "plain", small)
