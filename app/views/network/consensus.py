"""Content of the consensus page: the head and finality, the protocol's presentation, and what users can change."""

import re
from collections.abc import Iterator
from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_hashes, format_span, name_maker, name_node, read_amount
from app.run.protocols.board import Board, describe_block
from app.run.protocols.finality import describe_undone, get_promise
from app.run.protocols.presentation import NodeChange, get_presentation
from chain.adversary.behaviours import BEHAVIOURS, get_refusal
from chain.adversary.byzantine import is_dishonest
from chain.consensus.mining import HashingAgent
from chain.errors import InvalidInput
from chain.simulation import commands as c
from chain.simulation.facts import find_undone
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


def build_board(world: World, at_us: TimeUs, node: int | None = None) -> Board:
    """Return the page as seen by a node or, with None, by an observer who hears everything at once."""
    presentation = get_presentation(world)
    title = f"{presentation.title} · {presentation.summary}" if presentation.summary else presentation.title
    board = Board(world, at_us, node, title, presentation.explained)
    age = f"{format_span(at_us - board.head.published_us)} old" if board.head.height else "the first block"
    made = ("published by", name_maker(world, board.head))
    entity = Entity("block", board.head.hash)
    board.add("head", describe_block(board.head), made, tone="strong", note=age, entity=entity)
    _add_final(board)
    board.add_sides()
    presentation.draw(board)
    return board


def _add_final(board: Board) -> None:
    promise = get_promise(board.world)
    final = board.final
    cost = get_presentation(board.world).describe_cost(board.world, final, board.head)
    text = f"{promise.keeps} {cost}" if final.height and promise.word else promise.waits
    board.texts |= {"final": ("consensus/finality", text), "undone": ("consensus/finality", promise.keeps)}
    if not promise.word:
        board.add("final", "never", tone="warning")
        return
    value = f"{describe_block(final)} {promise.word}" if final.height else "nothing yet"
    above = f"{board.head.height - final.height} above"
    entity = Entity("block", final.hash)
    board.add("final", value, tone="final", note=above, entity=entity)
    undone = find_undone(board.world, board.at_us, board.head, board.node)
    if undone is not None:
        label = "conflict" if undone.is_kept else "undone"
        entity = Entity("block", undone.final.hash)
        numbers = ("the last of them", describe_block(undone.final)), ("not on the branch of", board.viewer)
        board.add(label, describe_undone(board.world, undone), *numbers, tone="attack", entity=entity, text="undone")


# Changes -----------------------------------------------------------------------------------------------------------


_POWERS: Final = {"": 1, "k": 10**3, "M": 10**6, "G": 10**9, "T": 10**12, "P": 10**15, "E": 10**18}


def list_changes(world: World, node: int, at_us: TimeUs) -> Iterator[NodeChange]:
    """Yield what users can change about a node, which depends on its agent and the protocol's presentation."""
    agent = world.consensus.agents.get(NodeId(node))
    name = name_node(world, node)
    presentation = get_presentation(world)
    rules = world.consensus.rules
    if miner := world.consensus.find(HashingAgent, node):
        rate = format_hashes(miner.hash_rate_per_s).removesuffix("H").replace(" ", "")
        yield NodeChange(
            "Hash rate",
            f"Change {name}'s hash rate.",
            build_command=lambda value: c.SetHashRate(node, parse_hash_rate(value)),
            prompt="hashes per second, such as 500G or 1.2T, or 0 to stop mining",
            value=rate,
        )
    yield from presentation.list_changes(world, node)
    if rules.takes_stake:
        yield NodeChange(
            "Deposit",
            presentation.joining.format(name=name),
            build_command=lambda value: c.DepositStake(node, read_amount(value, world.setup.ledger)),
            prompt="coins, such as 32",
            value="32",
        )
        yield NodeChange("Leave", presentation.leaving.format(name=name), [c.ExitValidator(node)])
    if is_dishonest(agent):
        yield NodeChange("Turn honest", f"{name} is following the protocol again.", [c.TurnByzantine(node, "honest")])
    elif agent is not None:
        yield NodeChange(
            "Make dishonest",
            f"From now on, {name} will violate the protocol.",
            build_command=lambda way: c.TurnByzantine(node, way),
            choices=tuple(behaviour for behaviour in BEHAVIOURS if not get_refusal(rules, behaviour)),
        )
    if world.network.links.is_online(node, at_us):
        help_ = f"{name} is switched off, so it can't send or receive messages."
        yield NodeChange("Stop", help_, [c.StopNode(node)])
    else:
        yield NodeChange("Start", f"{name} is back online and catching up.", [c.StartNode(node)])


def parse_hash_rate(text: str) -> int:
    """Parse a hash rate such as ``1.2T`` or ``500 G`` into hashes per second. Raises InvalidInput."""
    match = re.fullmatch(r"\s*(\d{1,19})(?:\.(\d{1,9}))?\s*([kMGTPE]?)(?:H(?:/s)?)?\s*", text)
    if match is None:
        raise InvalidInput("hash rate", text, "a number of hashes per second, such as 500G or 1.2T")
    whole = match[1]
    fraction = match[2] or ""
    power = _POWERS[match[3]]
    hashes: int = int(whole + fraction) * power // 10 ** len(fraction)
    return hashes
