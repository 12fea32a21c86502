"""What a block has earned on an observer's chain, and the words for that."""

from typing import Literal

from app.base.formatting import format_coins
from app.run.blocks.credits import Credit, read_block_reward
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from chain.consensus.block_tree import BlockRecord
from chain.consensus.ghost import MAX_GENERATIONS

RewardStatus = Literal["on chain", "uncle", "possible uncle", "unpaid"]


def find_earning(known: KnownChain, block: BlockRecord) -> Credit | None:
    """Return what the chain has paid for a block, and in which block."""
    if known.is_on_chain(block):
        return read_block_reward(known.world, block)
    offered = get_index(known.world).uncle_credits.get(block.index, ())
    return next((credit for credit in offered if known.is_on_chain(credit.block)), None)


def find_reward_status(known: KnownChain, block: BlockRecord) -> RewardStatus:
    """Return how the chain rewards a block, or still may without changing its branch."""
    if earning := find_earning(known, block):
        return "on chain" if earning.block is block else "uncle"
    is_recent = known.head.height < block.height + MAX_GENERATIONS
    is_eligible = is_recent and block.parent is not None and known.is_on_chain(block.parent)
    return "possible uncle" if is_eligible and known.world.consensus.traits.pays_uncles else "unpaid"


def describe_earning(known: KnownChain, block: BlockRecord, name: str = "This block") -> str:
    """Return a sentence on what a block has earned. It begins with ``name``."""
    if earning := find_earning(known, block):
        coins = format_coins(earning.amount, known.world.setup.ledger)
        if earning.block is block:
            return f"{name} is on the chain and earned {coins}."
        return f"{name} earned {coins} as an uncle in block {earning.block.height}."
    if find_reward_status(known, block) == "possible uncle":
        return f"{name} can still earn an uncle reward until block {block.height + MAX_GENERATIONS}."
    if known.get_status(block) != "lost":
        return f"{name} earns a reward only if its branch wins."
    if not known.world.consensus.traits.pays_uncles:
        return f"{name} earns no reward, since it is not on the chain."
    if block.parent is not None and known.is_on_chain(block.parent):
        return f"{name} earns no reward, since it wasn't included as an uncle in time."
    return f"{name} earns no reward, since only the first block of a losing branch can be an uncle."
