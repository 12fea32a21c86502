"""A consensus protocol with holes in it. The manual's page "Workshop" has the exercise.

Test it:   chainroom check --chaos 100 --protocol ./mine.py
Watch it:  chainroom play classroom --set consensus.protocol=./mine.py
"""

from chainroom import protocol as p

STAGE = 1
"""Raise this when the tester passes. 1: a leader. 2: votes. 3: finality."""


# Your part. A block has a height and a parent, which is None for the genesis block; get_epoch gives its epoch.


def is_leader(node: int, epoch: int, node_count: int) -> bool:
    """Stage 1: return whether a node proposes a block in an epoch. Nodes are numbered from 0."""
    return True


def count_needed_votes(node_count: int) -> int:
    """Stage 2: return how many votes notarise a block."""
    return 1


def may_vote(block: p.BlockRecord, last_voted_epoch: int, tip: p.BlockRecord) -> bool:
    """Stages 2 and 3: return whether to vote for a block of this epoch, whose ancestors are all notarised.

    ``tip`` is the end of the longest notarised chain that this node knows.
    """
    return True


def find_final(tip: p.BlockRecord) -> p.BlockRecord | None:
    """Stage 3: return the block that a notarised chain with this end makes final, if any."""
    return tip


# The rest works as it is.


def get_epoch(block: p.BlockRecord) -> int:
    """Return the epoch in which a block was proposed; 0 for the genesis block."""
    return int(block.state)


class Parameters(p.Struct, frozen=True):
    """What ``--set consensus.…`` may change."""

    interval: p.Span = p.Span(2 * p.SECOND)
    """The length of an epoch."""


class Seal(p.Struct, frozen=True):
    """What the protocol adds to a block's header."""

    epoch: int
    leader: int
    signature: bytes = b""


class Vote(p.Struct, frozen=True):
    """A node's support for a block."""

    block: bytes
    voter: int
    signature: bytes


class Rules(p.Rules[int]):
    """What all nodes check. The state after a block is its epoch."""

    finality = p.Finality.INSTANT if STAGE >= 3 else p.Finality.NONE

    def __init__(self, parameters: Parameters, context: p.ProtocolContext) -> None:
        self.interval_us = parameters.interval
        self.node_count = context.nodes
        self.needed_votes = count_needed_votes(context.nodes) if STAGE >= 2 else 0
        self.keyring = p.build_keyring(context, [p.NodeId(node) for node in range(context.nodes)], [1] * context.nodes)

    def genesis(self, block: p.Block) -> int:
        return 0

    def check(self, parent: int, block: p.Block) -> None:
        seal = p.decode(Seal, block.header.consensus)
        if seal.epoch <= parent or not is_leader(seal.leader, seal.epoch, self.node_count):
            raise p.InvalidBlock("consensus/turn", f"node {seal.leader} doesn't lead an epoch after {parent}")
        if not p.is_signed(block.header, seal, self.keyring, seal.leader, "block"):
            raise p.InvalidBlock("consensus/seal", f"node {seal.leader} has not signed this block")

    def apply(self, parent: int, block: p.Block, changes: object = ()) -> int:
        return p.decode(Seal, block.header.consensus).epoch

    def weight(self, state: int) -> int:
        return state

    def check_message(self, view: p.LocalView, message: Vote) -> p.Envelope:
        if not self.keyring.is_valid(message.voter, "vote", message.block, message.signature):
            raise p.InvalidMessage("consensus/message", f"node {message.voter} has not signed this vote")
        return p.Envelope(topic=("vote", message.block.hex()), value=message.block, sender=message.voter)

    def get_quorum(self, total: int) -> p.Quorum:
        """Promise that the chain goes on while fewer than a third of the nodes are off."""
        return p.Quorum(total - p.compute_max_faulty(total), is_needed_for_blocks=STAGE >= 2)

    def head(self, view: p.LocalView) -> p.BlockRecord:
        """Return the end of the longest notarised chain; of several, the one that the node has known longest."""
        return max(self.find_notarised(view).values(), key=lambda block: (block.height, -view.get_known_us(block)))

    def find_notarised(self, view: p.LocalView) -> dict[bytes, p.BlockRecord]:
        """Return the blocks of a node's notarised chains by their hashes, from its final block on."""
        final = view.latest_final()
        notarised: dict[bytes, p.BlockRecord] = {final.hash: final}
        for block in view.iter_known(final):
            has_votes = view.get_weight(("vote", block.hash.hex()), block.hash) >= self.needed_votes
            if has_votes and block.block.header.parent in notarised:
                notarised[block.hash] = block
        return notarised


class Node(p.Agent):
    """What one node does. It remembers its attributes, also across a restart."""

    def __init__(self, rules: Rules) -> None:
        self.rules = rules
        self.last_voted_epoch = 0

    def start(self, view: p.LocalView) -> p.Effects:
        epoch = view.now_us // self.rules.interval_us + 1
        yield p.SetTimer("epoch", p.TimeUs(epoch * self.rules.interval_us), epoch)

    def on_timer(self, view: p.LocalView, name: str, epoch: int) -> p.Effects:
        if is_leader(view.node, epoch, self.rules.node_count):
            seal = Seal(epoch, view.node)
            block = view.build_block(self.rules.head(view).hash, p.encode(seal))
            yield p.Publish(p.sign_block(block, seal, self.rules.keyring, view.node, "block"))
        yield from self.start(view)

    def on_block(self, view: p.LocalView, block: p.BlockRecord) -> p.Effects:
        if STAGE < 2:
            return
        yield p.Await("notarised", ("vote", block.hash.hex()), block.hash, self.rules.needed_votes)
        is_current = get_epoch(block) == view.now_us // self.rules.interval_us
        is_founded = is_current and block.block.header.parent in self.rules.find_notarised(view)
        if is_founded and may_vote(block, self.last_voted_epoch, self.rules.head(view)):
            self.last_voted_epoch = get_epoch(block)
            yield p.Broadcast(Vote(block.hash, view.node, self.rules.keyring.sign(view.node, "vote", block.hash)))

    def on_quorum(self, view: p.LocalView, quorum: p.Await) -> p.Effects:
        epochs = set()
        for block in self.rules.find_notarised(view).values():
            epoch = get_epoch(block)
            assert epoch not in epochs, f"n{view.node:02d} sees two notarised blocks of epoch {epoch}"
            epochs.add(epoch)
        if STAGE >= 3 and (final := find_final(self.rules.head(view))):
            yield p.Finalize(final.hash)


def build(parameters: Parameters, context: p.ProtocolContext) -> p.Setup[int]:
    """Return the rules, and an agent for every node."""
    rules = Rules(parameters, context)
    return p.Setup("mine", rules, {p.NodeId(node): Node(rules) for node in range(context.nodes)})
