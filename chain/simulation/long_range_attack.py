"""The long-range attack on Tendermint: keys of validators who have left sign a second history for a newcomer.

The second history begins at a block at which these keys could still decide alone. Its blocks are empty, and each comes
with a commit. Nodes that have decided a later block ignore it. The newcomer has not, and hears it before the real one.

Source: CometBFT, spec/light-client/verification (trusted headers, and the trusting period).
"""

from fractions import Fraction
from typing import Final, cast

from chain.adversary.byzantine import OtherView
from chain.consensus.base import Broadcast, LocalView
from chain.consensus.block_tree import BlockRecord
from chain.consensus.tendermint import TendermintAgent
from chain.consensus.tendermint_messages import NOBODY, PRECOMMIT, CommitCertificate, Vote
from chain.consensus.tendermint_rules import TendermintRules, TendermintSeal, TendermintState
from chain.encoding import encode
from chain.ledger.actions import Exit
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

MAX_FORGED_BLOCKS: Final = 64
EXIT_TIP_PER_GAS: Final = 400
MAX_EXITS_UNDER_WAY: Final = 1024


def withdraw_stakes(world: World, nodes: tuple[int, ...], through: NodeId) -> None:
    """Submit an exit for each of the nodes that still has stake. The faucet owns it."""
    stakes = world.get_canonical().state.book.compute_stakes()
    for node in nodes:
        account = world.tables.proposers[node]
        if account in stakes:
            signed = world.sign_action(world.faucet, through, Exit(account), EXIT_TIP_PER_GAS, MAX_EXITS_UNDER_WAY)
            if signed is not None:
                world.submit_transaction(through, signed)


def give_checkpoint(world: World, node: int, age_us: int) -> None:
    """Let a node trust the block that was the newest final one some time ago."""
    agent = world.consensus.find(TendermintAgent, node)
    assert agent is not None
    trusted = world.get_finalized(TimeUs(max(0, world.now_us - age_us)))
    agent.checkpoint = (trusted.height, trusted.hash)


def forge_history(world: World, sellers: tuple[int, ...]) -> None:
    """Sign a second history with the keys of some nodes, and offer it to all from the first of them."""
    rules = world.consensus.rules
    assert isinstance(rules, TendermintRules)
    keys = [validator.index for validator in rules.keyring.validators if validator.node in sellers]
    real = world.get_finalized()
    known = (record for record in world.tree.iter_branch(real) if record.known_us[sellers[0]] <= world.now_us)
    parent = max(known, key=lambda record: _compute_share(record.state, keys))
    if not _compute_share(parent.state, keys):
        return
    give_checkpoint(world, sellers[0], age_us=0)  # the attacker knows which history is real
    # Length decides nothing here. A shorter history leaves the real one canonical for the observer.
    for _ in range(min(MAX_FORGED_BLOCKS, real.height - parent.height - 1)):
        offer = _sign_block(world, rules, parent, keys)
        world.apply_effects(NodeId(sellers[0]), [offer])
        assert offer.block is not None
        if offer.block.hash not in world.tree:
            return  # invalid, for instance without the permission to propose
        parent = world.tree[offer.block.hash]


def _compute_share(state: TendermintState, keys: list[int]) -> Fraction:
    """Return the share of the power that some keys keep on a branch of empty blocks."""
    sets = (state.now.powers, state.following.powers)
    return min(Fraction(sum(powers[key] for key in keys), sum(powers)) for powers in sets)


def _sign_block(world: World, rules: TendermintRules, parent: BlockRecord, keys: list[int]) -> Broadcast:
    """Return a backdated block with the precommits of all keys."""
    signers = [key for key in keys if parent.state.powers[key]]
    proposer = signers[parent.height % len(signers)]
    time_us = parent.block.header.time_us + rules.interval_us - 1  # no real block has this time
    view = OtherView(world.view(rules.keyring.validators[proposer].node), time_us, parent, is_empty=True)
    block = cast(LocalView, view).build_block(parent.hash, encode(TendermintSeal(proposer)))
    votes = tuple(
        rules.sign(
            Vote(kind=PRECOMMIT, height=parent.height + 1, round=0, block=block.hash, validator=key, signature=b"")
        )
        for key in signers
    )
    return Broadcast(CommitCertificate(NOBODY, votes), wakes=True, block=block)
