"""Selfish mining: a pool hides its blocks, so that others work in vain."""

from typing import Final

from app.base.formatting import name_node
from app.run.attacks.base import Attack, AttackStatus, choose_strongest, get_share, give_share
from chain.simulation import commands as c
from chain.simulation.facts import compute_reward_shares
from chain.simulation.world import World
from chain.theory.selfish_mining import compute_revenue_share
from chain.units import TimeUs

POOL: Final = 42
"""The pool's share of the hash rate, in per cent."""
EARLIER_SMALL_POOL: Final = 20
"""Up to rules version 4, the defence was a pool with this share."""
SIGNIFICANT_BLOCKS: Final = 100
"""Minimum number of blocks for a meaningful share of a selfish pool's rewards."""


def _build_selfish(world: World, is_defended: bool) -> list[c.Command]:
    node = choose_strongest(world)
    percent = EARLIER_SMALL_POOL if is_defended and world.setup.rules_version < 5 else POOL
    return [*give_share(world, node, percent), c.TurnByzantine(node, "selfish")]


def _describe_selfish(world: World, command: c.TurnByzantine, since_us: TimeUs, at_us: TimeUs) -> AttackStatus:
    node = command.node
    share = get_share(world, command.node, since_us)
    text = f"{name_node(world, node)} is hiding its blocks, so other miners waste their work. "
    text += f"This node has {100 * share:.0f} % of the hash rate"
    head = world.get_canonical(at_us)
    blocks = head.height - world.get_canonical(since_us).height
    if blocks < SIGNIFICANT_BLOCKS:
        return AttackStatus(
            f"{text}. Its earnings will be shown after {SIGNIFICANT_BLOCKS} blocks ({blocks} mined so far)."
        )
    earned = compute_reward_shares(world, at_us, since_us).get(node, 0.0)
    text += f" and earns {100 * earned:.0f} % of the rewards"
    expected = compute_revenue_share(share, 0) if share < 0.5 else 1  # the formula ends at one half
    if (earned > share) != (expected > share):  # with some seeds for an hour
        text += f" so far. That is due to chance: in the long run, it earns about {100 * expected:.0f} %"
    return AttackStatus(f"{text}.", earned > share)


ATTACK: Final = Attack(
    name="selfish-mining",
    title="Mine selfishly",
    summary=(
        "A pool hides its blocks to waste others' work. With over a third of the hash rate, it beats all defences here."
    ),
    scenario="attack-selfish-mining",
    earlier_defence=f"the pool has only {EARLIER_SMALL_POOL} % of the hash rate",
    begins="selfish",
    blocks=450,
    build=_build_selfish,
    story=_describe_selfish,
)
