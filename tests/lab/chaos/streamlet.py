"""Streamlet (Chan and Shi, 2020): a protocol of which the self-test knows nothing, with classic mistakes to choose."""

import msgspec

from chain.consensus.base import (
    Agent,
    Broadcast,
    Effects,
    Envelope,
    Finality,
    Finalize,
    LocalView,
    Publish,
    Rules,
    SetTimer,
    Setup,
)
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import ProtocolContext
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.units import SECOND, Span


class Parameters(msgspec.Struct, frozen=True):
    protocol: str = "streamlet"
    interval: Span = Span(2 * SECOND)


class StreamletRules(Rules[int]):
    """The state after a block is its epoch."""

    finality = Finality.INSTANT

    def __init__(self, parameters: Parameters, context: ProtocolContext, mistake: str) -> None:
        self.interval_us = parameters.interval
        self.accounts = context.accounts
        self.mistake = mistake
        self.quorum = context.nodes // 2 + 1 if mistake == "simple majority" else 2 * context.nodes // 3 + 1

    def genesis(self, block: Block) -> int:
        return 0

    def check(self, parent: int, block: Block) -> None:
        epoch = self.apply(parent, block)
        if epoch <= parent or block.header.proposer != self.accounts[epoch % len(self.accounts)]:
            raise InvalidBlock("consensus/turn", "not the leader of this epoch")

    def apply(self, parent: int, block: Block, changes: object = ()) -> int:
        return block.header.time_us // self.interval_us

    def weight(self, state: int) -> int:
        return state

    def wakes_agents(self, parent: int, state: int) -> bool:
        return True

    def check_message(self, view: LocalView, message: tuple[int, int, bytes]) -> Envelope:
        voter, epoch, block = message
        return Envelope(("vote", epoch), block, voter)

    def head(self, view: LocalView) -> BlockRecord:
        """Return the tip of the longest notarised chain."""
        final = view.latest_final()
        notarised = {final.hash: final}
        for block in view.iter_known(final):
            if block.parent.hash in notarised and view.get_weight(("vote", block.state), block.hash) >= self.quorum:
                notarised[block.hash] = block
        return max(notarised.values(), key=lambda block: block.height)


class Voter(Agent):
    def __init__(self, rules: StreamletRules) -> None:
        self.rules = rules
        self.voted = 0

    def start(self, view: LocalView) -> Effects:
        epoch = view.now_us // self.rules.interval_us + 1
        return [SetTimer("epoch", epoch * self.rules.interval_us, epoch)]

    on_resume = start

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        tip = self.rules.head(view)
        if self.rules.mistake == "final when notarised":
            yield Finalize(tip.hash)
        elif tip.height >= 2 and tip.parent.parent.state == tip.state - 2:
            yield Finalize(tip.parent.hash)
        if data % len(self.rules.accounts) == view.node:
            yield Publish(view.build_block(tip.hash, b""))
        yield from self.start(view)

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        is_current = self.voted < block.state == view.now_us // self.rules.interval_us
        is_notarised = view.get_weight(("vote", block.parent.state), block.parent.hash) >= self.rules.quorum
        is_longest = (is_notarised or block.height == 1) and block.height > self.rules.head(view).height
        if is_current and is_longest:
            self.voted = block.state
            yield Broadcast((view.node, block.state, block.hash))


def build(parameters: Parameters, context: ProtocolContext, mistake: str = "") -> Setup[int]:
    rules = StreamletRules(parameters, context, mistake)
    return Setup(parameters.protocol, rules, {node: Voter(rules) for node in range(context.nodes)}, depth=0)
