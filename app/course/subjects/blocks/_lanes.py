"""Turns branches into lanes."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from app.base.glyphs import FINAL, PAYMENT
from app.course.probe import Probe
from app.course.subjects.blocks._branches import find_final_height
from app.figures.blocks import Block, Lane
from app.figures.model import State
from app.run.actions.language import find_address
from app.run.blocks.followed_chains import Branch, list_blocks
from app.views.network.branches import number_node
from chain.adversary.byzantine import Byzantine
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Transfer
from chain.ledger.transaction import SignedTransaction

ANYONE: Final = "anyone"


class Palette:
    """Gives blocks their columns, colours and marks. The first column has the height ``lowest``."""

    def __init__(
        self, probe: Probe, lowest: int, marks: Mapping[int, str], *, yours: str, hostile: str, secret: str, pays: str
    ) -> None:
        self.probe = probe
        self.lowest = lowest
        turned = (node for node, agent in probe.world.consensus.agents.items() if isinstance(agent, Byzantine))
        self.makers: dict[int, State] = dict.fromkeys((*turned, *probe.read_nodes(hostile)), "broken")
        self.makers |= dict.fromkeys(probe.read_nodes(yours), "yours")
        self.secret = {*probe.read_nodes(secret)}
        self.payee = find_address(probe.world, pays) if pays not in ("", ANYONE) else None
        self.marks_all = pays == ANYONE
        self.marks = marks
        self.has_finality = probe.world.consensus.rules.finality in (Finality.ECONOMIC, Finality.INSTANT)

    def build_lanes(self, branches: Sequence[Branch], labels: Sequence[str], planned: Sequence[int]) -> list[Lane]:
        """Return a lane for each branch, with the blocks that no earlier one has, and its planned ones."""
        lanes: list[Lane] = []
        drawn: set[int] = set()
        for branch, label, count in zip(branches, labels, planned, strict=True):
            chain = list_blocks(self.probe.world, branch.tip, self.lowest)
            final = find_final_height(self.probe, branch) if self.has_finality else 0
            marks = {} if lanes else self.marks
            blocks = [self._build_block(record, final, marks) for record in chain if record.index not in drawn]
            drawn |= {record.index for record in chain}
            is_secret = branch.hidden > 0 or (len(branches) > 1 and {*branch.followers} <= self.secret)
            title = f"{label}, in secret" if is_secret else label
            note = f"height {branch.height}" + (f", final {final}" if self.has_finality else "")
            lanes.append(
                Lane(
                    f"lane-{len(lanes)}",
                    title if title.startswith(number_node(branch.followers[0])) else title[0].upper() + title[1:],
                    self._find_state(branch),
                    (*blocks, *self._iter_unpublished(branch, count)),
                    note,
                    is_secret=is_secret,
                )
            )
        return lanes

    def build_lost(self, lost: Sequence[BlockRecord]) -> Lane:
        """Return the lane of the blocks that nobody builds on."""
        blocks = []
        for record in lost:
            mark = PAYMENT if self._is_paying(record) else ""
            blocks.append(Block(f"block-{record.index}", str(record.height), "faded", self._locate(record), mark))
        return Lane("lost", "Stale", "faded", tuple(blocks), f"{len(blocks)} in view")

    def _locate(self, record: BlockRecord) -> int:
        return record.height - self.lowest

    def _find_state(self, branch: Branch) -> State:
        states = {self.makers.get(node, "plain") for node in branch.followers}
        return states.pop() if len(states) == 1 else "plain"

    def _build_block(self, record: BlockRecord, final: int, marks: Mapping[int, str]) -> Block:
        is_final = 0 < record.height <= final
        state: State = "holds" if is_final or not self.has_finality else "plain"
        state = self.makers.get(record.origin, state) if record.height else "plain"
        mark = PAYMENT if self._is_paying(record) else FINAL * is_final
        label = str(record.height)
        return Block(f"block-{record.index}", label, state, self._locate(record), marks.get(record.height, mark))

    def _iter_unpublished(self, branch: Branch, planned: int) -> Iterator[Block]:
        node = branch.followers[0]
        for number in range(1, branch.hidden + planned + 1):
            height = branch.tip.height + number
            state = self.makers.get(node, "broken") if number <= branch.hidden else "pending"
            if height >= self.lowest:
                yield Block(f"next-{node}-{height}", str(height), state, height - self.lowest)

    def _is_paying(self, record: BlockRecord) -> bool:
        if self.marks_all:
            return bool(record.block.transactions)
        return any(map(self.is_watched, record.block.transactions))

    def is_watched(self, signed: SignedTransaction) -> bool:
        """Return whether a transaction pays the account whose payments are marked."""
        action = signed.transaction.action
        return isinstance(action, Transfer) and action.recipient == self.payee
