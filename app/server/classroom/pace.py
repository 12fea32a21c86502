"""Keeps a class's chain going whatever its participants press, and explains why it has stopped if it has."""

from typing import Final

from app.base.formatting import format_span, plural
from app.run.blocks.heads import get_canonical
from app.run.commands.given_commands import iter_commands
from chain.adversary.byzantine import Byzantine, is_dishonest
from chain.adversary.selfish_mining import SecretMiner
from chain.consensus.mining import HashingAgent, HashingRules
from chain.errors import CommandRefused
from chain.simulation.commands import Command, MineBlock, TurnByzantine
from chain.simulation.halts import is_on_demand
from chain.simulation.world import World
from chain.units import SECOND, NodeId, TimeUs

STALL_INTERVALS: Final = 6
"""Block intervals without a block after which the pages look for a reason."""
MAX_SECRET_BLOCKS: Final = 4
GHOST_WINDOW: Final = 60
"""Stands in for the retarget window under GHOST, which adjusts with every block."""


def check_pace(world: World, command: Command) -> None:
    """Refuse a participant's command if many like it would stop the mining. Raises CommandRefused."""
    rules = world.consensus.rules
    if not isinstance(rules, HashingRules) or is_on_demand(world):
        return
    if isinstance(command, MineBlock) and not rules.marks_free_blocks:
        _check_free_block(world, getattr(rules.parameters, "retarget_window", GHOST_WINDOW))
    if isinstance(command, TurnByzantine) and command.behaviour != "honest":
        _check_withholding(world, command.node)


def check_secret_blocks(world: World, node: int) -> None:
    """Refuse more secret blocks than a few. A lone student wins every race, and could undo the whole lesson's chain.

    Raises CommandRefused.
    """
    agent = world.consensus.agents.get(NodeId(node))
    if isinstance(agent, SecretMiner) and len(agent.found_us) >= MAX_SECRET_BLOCKS:
        text = f"You have {len(agent.found_us)} secret blocks. You can mine again once your node has published them."
        raise CommandRefused("command/propose", text)


def _check_free_block(world: World, window: int) -> None:
    """Before rules version 5, free blocks raise the difficulty. Limit them to a quarter of the blocks that are due."""
    span_us = window * world.consensus.rules.interval_us
    recent = iter_commands(world, world.now_us - span_us + 1, world.now_us + 1)
    pressed_us = sorted(time_us for time_us, command in recent if isinstance(command, MineBlock))
    allowed = max(2, window // 4)  # a fork takes two
    if window and len(pressed_us) >= allowed:
        wait = format_span(pressed_us[-allowed] + span_us - world.now_us)
        text = f"More blocks without work would slow this network down. The class can find the next one in {wait}."
        raise CommandRefused("command/propose", text)


def _check_withholding(world: World, node: int) -> None:
    """Secret blocks are published only when other miners catch up, so some have to stay honest."""
    rates = _get_hash_rates(world)
    agents = world.consensus.agents
    honest = sum(rates[other] for other in agents if other != node and not isinstance(agents[other], Byzantine))
    if 4 * honest < sum(rates.values()):
        text = "A quarter of the computing power must keep publishing its blocks, or the chain would stop."
        raise CommandRefused("command/byzantine", text)


def _get_hash_rates(world: World) -> dict[int, int]:
    miners = {node: world.consensus.find(HashingAgent, node) for node in world.consensus.agents}
    return {node: miner.hash_rate_per_s if miner else 0 for node, miner in miners.items()}


def describe_stall(world: World, now_us: TimeUs) -> str:
    """Return what holds up the chain. Empty while blocks come, and if there is no reason but chance."""
    head = get_canonical(world, now_us)
    interval_us = world.consensus.rules.interval_us
    waited_us = now_us - head.published_us
    if waited_us < STALL_INTERVALS * interval_us:
        return ""
    agents = world.consensus.agents
    online = [node for node in agents if world.network.links.is_online(node, now_us)]
    deviating = [node for node in online if is_dishonest(agents[node])]
    total = plural(len(agents), "node")
    reasons = []
    if len(online) < len(agents):
        reasons.append(f"Switched off: {len(agents) - len(online)} of {total}.")
    if deviating:
        reasons.append(f"Withholding blocks or breaking other rules: {len(deviating)} of {total}.")
    rates = _get_hash_rates(world)
    hash_rate_per_s = sum(rates[node] for node in online)
    if hash_rate_per_s:
        expected_us = world.consensus.traits.compute_next_work(head.state) * SECOND // hash_rate_per_s
        if expected_us > 2 * interval_us:
            reasons.append(f"At the present difficulty, a block takes {format_span(expected_us)} on average.")
    if not reasons:
        return ""
    return " ".join([f"There has been no new block for {format_span(waited_us // SECOND * SECOND)}.", *reasons])
