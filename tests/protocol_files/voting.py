"""Streamlet (Chan and Shi, 2020), written as a student might: dataclasses, dictionaries, sets and no ``copy``."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from chainroom import protocol as p


@dataclass
class Parameters:
    interval: p.Span = 2 * p.SECOND
    extra_votes: int = 0
    """Votes beyond two thirds."""


@dataclass(frozen=True)
class Vote:
    node: int
    block: bytes


class Epochs(p.Rules):
    finality = p.Finality.INSTANT

    def genesis(self, block):
        return 0

    def check(self, parent, block):
        if p.decode(int, block.header.consensus) <= parent:
            raise p.InvalidBlock("my rule", "the epoch is too early")

    def apply(self, parent, block, changes):
        return p.decode(int, block.header.consensus)

    def weight(self, state):
        return state

    def head(self, view):
        return view.heaviest()

    def check_message(self, view, message):
        return p.Envelope(("vote", message.block), message.block, message.node)


class Voter(p.Agent):
    def __init__(self, parameters, nodes):
        self.interval = parameters.interval
        self.nodes = nodes
        self.quorum = p.compute_quorum(nodes) + parameters.extra_votes
        self.votes = defaultdict(lambda: set())  # noqa: PLW0108  # a lambda can't be pickled
        self.voted = set()
        self.tip = None

    def start(self, view):
        self.tip = self.tip or view.latest_final()
        epoch = view.now_us // self.interval + 1
        return [p.SetTimer("epoch", epoch * self.interval, epoch)]

    def on_timer(self, view, name, epoch):
        effects = self.start(view)
        if epoch % self.nodes == view.node:
            effects.append(p.Publish(view.build_block(self.tip.hash, p.encode(epoch))))
        return effects

    def on_block(self, view, record):
        is_current = record.state == view.now_us // self.interval
        if is_current and record.parent is self.tip and record.state not in self.voted:
            self.voted.add(record.state)
            yield p.Broadcast(Vote(view.node, record.hash), wakes=True)
        yield from self.count(record)

    def on_message(self, view, vote):
        self.votes[vote.block].add(vote.node)
        record = view.get_known(vote.block)
        return self.count(record) if record else []

    def count(self, record):
        if len(self.votes[record.hash]) >= self.quorum and record.height > self.tip.height:
            self.tip = record
            if record.height > 2 and record.parent.parent.state == record.state - 2:
                yield p.Finalize(record.parent.hash)


def build(parameters, context):
    return p.Setup("raft", Epochs(), {node: Voter(parameters, context.nodes) for node in range(context.nodes)})
