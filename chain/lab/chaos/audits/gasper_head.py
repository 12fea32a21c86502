"""LMD-GHOST, with every weight added up from the votes that a node has received.

Source: ethereum/consensus-specs ``fork-choice.md``, with the simplifications in chain/consensus/proof_of_stake.py.
"""

from collections import Counter, defaultdict
from typing import Final

from chain.consensus.block_tree import BlockRecord
from chain.consensus.casper_ffg import Attestation, Checkpoint, CheckpointVote
from chain.lab.chaos.audits.base import Audit, reject_head
from chain.node.view import NodeView
from chain.units import Hash

REMEMBERED_EPOCHS: Final = 20


def check_head(audit: Audit, view: NodeView) -> None:
    """Check a node's head. If several checkpoints are justified in the same epoch, it may start from any of them."""
    store = _Store(audit, view)
    heads = [store.find_head(checkpoint) for checkpoint in store.list_justified()]
    head = view.get_head()
    if not any(head is due for due in heads):
        reject_head(view, heads[0])


class _Store:
    """What a node knows at one moment."""

    def __init__(self, audit: Audit, view: NodeView) -> None:
        self._audit = audit
        self._view = view
        self._slot: int = view.now_us // audit.parameters.interval
        self._epoch: int = self._slot // audit.parameters.slots_per_epoch
        self._known = {block.hash: block for block in audit.list_known(view)}
        self._present = [block for block in self._known.values() if block.state.slot <= self._slot]
        """Without those from clocks that are ahead."""
        parents = {block.block.header.parent for block in self._present}
        self._leaves = [block for block in self._present if block.hash not in parents]

    def _get_source(self, block: BlockRecord) -> Checkpoint:
        """Return what a branch has justified, with the votes of its last epoch once that is over."""
        state = self._audit.rules.get_state(block.state, min(self._epoch, block.state.epoch + 1))
        justified: Checkpoint = state.justification.justified
        return justified

    def list_justified(self) -> list[Checkpoint]:
        """Return the checkpoints of the highest justified epoch."""
        tip = min(self._known.values(), key=self._rank)
        sources = dict.fromkeys(self._get_source(block) for block in (tip, *self._leaves))
        highest = max(source.epoch for source in sources)
        return [source for source in sources if source.epoch == highest]

    def _rank(self, block: BlockRecord) -> tuple[int, int, int, Hash]:
        """Put first the latest block of those that have justified most, even if its slot has not begun."""
        state = block.state
        return -state.justification.justified.epoch, -state.slot, block.known_us.item(self._view.node), block.hash

    def find_head(self, justified: Checkpoint) -> BlockRecord:
        """Follow the heaviest viable child from a checkpoint. Ties go to the greater hash."""
        root = self._known[justified.block]
        leaves = [
            leaf for leaf in self._leaves if leaf.get_ancestor(root.height) is root and self._is_viable(leaf, justified)
        ]
        if len(leaves) <= 1:
            return leaves[0] if leaves else root
        weights = self._weigh(root, justified)
        height = root.height
        while len(leaves) > 1:
            height += 1
            children = [leaf.get_ancestor(height).hash for leaf in leaves]
            best = max(children, key=lambda child: (weights[child], child))
            leaves = [leaf for leaf, child in zip(leaves, children, strict=True) if child == best]
        return leaves[0]

    def _is_viable(self, leaf: BlockRecord, justified: Checkpoint) -> bool:
        source = self._get_source(leaf)
        return justified.epoch in (0, source.epoch) or source.epoch + 2 >= self._epoch

    def _weigh(self, root: BlockRecord, justified: Checkpoint) -> Counter[Hash]:
        """Return the stake that votes for each block or a descendant, with the proposer boost."""
        validators = self._audit.rules.get_state(root.state, justified.epoch).registry.validators
        active = [index for index, validator in enumerate(validators) if validator.is_active(justified.epoch)]
        support = self._list_boosts()
        for index, vote in self._find_latest(len(active)).items():
            block = self._known.get(vote.head)
            counts = index in active and not validators[index].is_slashed
            if counts and block is not None and block.state.slot <= vote.slot:
                support.append((block, validators[index].effective_balance))
        weights = Counter[Hash]()
        for block, stake in support:
            for ancestor in self._audit.world.tree.iter_branch(block):
                weights[ancestor.hash] += stake
        return weights

    def _find_latest(self, voters: int) -> dict[int, CheckpointVote]:
        """Return each validator's latest vote from before this slot, unless it is known to have voted twice.

        Epochs are read backwards until as many validators have been heard as there are voters.
        """
        view = self._view
        epochs = defaultdict[int, list[tuple[Attestation, bool]]](list)
        for record in self._audit.world.messages.records.values():
            if isinstance(record.message, Attestation):
                has_arrived = record.spread.arrival_us(view.node) <= view.now_us
                epochs[record.message.vote.target.epoch].append((record.message, has_arrived))
        latest: dict[int, CheckpointVote] = {}
        liars = set()
        for epoch in range(self._epoch, self._epoch - REMEMBERED_EPOCHS, -1):
            first: dict[int, tuple[CheckpointVote, bool]] = {}
            for message, has_arrived in epochs[epoch]:
                first_vote, has_first = first.setdefault(message.validator, (message.vote, has_arrived))
                if has_first and has_arrived and message.vote != first_vote:
                    liars.add(message.validator)
                if has_arrived and message.vote.slot < self._slot:
                    latest.setdefault(message.validator, message.vote)
            if len(latest) >= voters:
                break
        return {index: vote for index, vote in latest.items() if index not in liars}

    def _list_boosts(self) -> list[tuple[BlockRecord, int]]:
        """Return the first block of this slot with its boost, if it came before the votes were due."""
        parameters = self._audit.parameters
        start_us = self._slot * parameters.interval
        due_us = start_us + parameters.interval * parameters.attestation_due_bps // 10_000
        timely = [
            (block.known_us.item(self._view.node), block.hash)
            for block in self._present
            if block.state.slot == self._slot and block.published_us >= start_us
        ]
        if not timely or min(timely)[0] >= due_us:
            return []
        block = self._known[min(timely)[1]]
        committee = block.state.duties.total_balance // parameters.slots_per_epoch
        return [(block, committee * parameters.proposer_boost_percent // 100)]
