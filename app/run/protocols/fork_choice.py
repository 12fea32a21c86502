"""Why a node follows its head, in the words of its protocol."""

from typing import Final

from app.base.formatting import (
    format_span,
    name_node,
    shorten_hash,
)
from app.base.models import Explanation
from app.run.blocks.heads import get_canonical, get_node_finalized, get_node_head, name_block
from app.run.faults.byzantine import list_dishonest
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import get_presentation
from chain.adversary.byzantine import Byzantine
from chain.simulation.world import World
from chain.simulation.wrong_clocks import is_from_future, is_held_up
from chain.units import NodeId, TimeUs

FROM_FUTURE: Final = "Its branch is dated in the future, so the other nodes let it wait, however heavy it is."
_ON_ITS_WAY: Final = "This node is still waiting for the block that others follow, or for that block's votes."
_TOO_EARLY: Final = "A block that others follow has arrived, but waits: it is dated too far ahead of this clock."


def explain_state(world: World, node: int, at_us: TimeUs) -> Explanation:
    """Return why a node follows its current head."""
    name = name_node(world, node)
    head = get_node_head(world, node, at_us)
    best = get_canonical(world, at_us)
    presentation = get_presentation(world)
    numbers: tuple[tuple[str, str], ...] = (
        ("its head", f"{name_block(world, head, at_us)} {shorten_hash(head.hash)}"),
        presentation.describe_weight(head),
        ("its final block", f"#{get_node_finalized(world, node, at_us).height} {get_promise(world).word}".strip()),
    )
    if not world.network.links.is_online(node, at_us):
        text = (
            "This node is switched off and receives nothing, so it stays on its last known head. "
            "Start the node so that it can catch up."
        )
        return Explanation(f"{name} is offline", "node/online", numbers, text)
    _, text = presentation.explained["head"]
    agent = world.consensus.agents.get(NodeId(node))
    if isinstance(agent, Byzantine) and node in list_dishonest(world, at_us):
        text = f"“!” marks a node that is cheating or has cheated. This one {agent.summary}. {text}"
    if head is not best:
        known_us = int(best.known_us[node])
        numbers += (
            ("canonical head", f"#{best.height} {shorten_hash(best.hash)}, {presentation.describe_weight(best)[1]}"),
        )
        waits_for_clock = is_held_up(world, best, node, at_us)
        if at_us < known_us and not waits_for_clock:
            numbers += (("reaches this node in", format_span(known_us - at_us)),)
        if is_from_future(world, head, at_us):
            text += f" {FROM_FUTURE}"
        else:
            text += f" {_TOO_EARLY if waits_for_clock else _ON_ITS_WAY}"
    return Explanation(f"{name} follows {name_block(world, head, at_us)}", "consensus/fork-choice", numbers, text)
