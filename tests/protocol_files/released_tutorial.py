"""Round robin: each interval belongs to one node, and the nodes take turns."""

import msgspec

from chain.consensus.base import Agent, Effects, Finality, LocalView, Publish, Rules, SetTimer, Setup
from chain.consensus.uptime import Uptime
from chain.consensus.validators import ProtocolContext
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.ledger.context import StakeChange
from chain.units import SECOND, Address, NodeId, Span, TimeUs


class RoundRobinParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a scenario may set under ``[consensus]``."""

    protocol: str = "round-robin"
    interval: Span = Span(5 * SECOND)
    """Time between two blocks."""


class RoundRobinRules(Rules[int]):
    """The state after a block is the number of its interval."""

    finality = Finality.NONE

    def __init__(self, interval_us: int, accounts: tuple[Address, ...]) -> None:
        self.interval_us = interval_us
        self.accounts = accounts

    def genesis(self, block: Block) -> int:
        return 0

    def check(self, parent: int, block: Block) -> None:
        turn = block.header.time_us // self.interval_us
        if turn <= parent or block.header.proposer != self.accounts[turn % len(self.accounts)]:
            message = f"interval {turn}, after {parent}, does not belong to {block.header.proposer.hex()[:16]}…"
            raise InvalidBlock("consensus/turn", message)

    def apply(self, parent: int, block: Block, changes: tuple[StakeChange, ...] = ()) -> int:
        return block.header.time_us // self.interval_us

    def weight(self, state: int) -> int:
        return state


class RoundRobinAgent(Agent):
    """One node: it proposes a block whenever it is its turn."""

    def __init__(self, rules: RoundRobinRules) -> None:
        self.rules = rules
        self.uptime = Uptime()

    def start(self, view: LocalView) -> Effects:
        self.uptime = self.uptime.start(view.now_us)
        return self.wait(view)

    def stop(self, view: LocalView) -> None:
        self.uptime = self.uptime.stop(view.now_us)

    def wait(self, view: LocalView) -> Effects:
        turn = view.now_us // self.rules.interval_us + 1
        turn += (view.node - turn) % len(self.rules.accounts)  # this node's next turn
        return [SetTimer("turn", TimeUs(turn * self.rules.interval_us))]

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        block = view.build_block(view.heaviest().hash, b"")
        return [Publish(block), *self.wait(view)]

    def compute_energy_joules(self, now_us: TimeUs) -> int:
        return self.uptime.compute_joules(100, now_us)  # watts


def build(parameters: RoundRobinParameters, context: ProtocolContext) -> Setup[int]:
    """Return the rules, and an agent for every node."""
    rules = RoundRobinRules(parameters.interval, context.accounts)
    agents: dict[NodeId, Agent] = {NodeId(node): RoundRobinAgent(rules) for node in range(context.nodes)}
    return Setup(parameters.protocol, rules, agents, depth=0)
