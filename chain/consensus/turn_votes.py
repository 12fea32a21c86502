"""The votes of signers that vote by making a block in their turn, as delegated producers and Aura's signers do."""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Attendance


class Turns(NamedTuple):
    """The order in which signers own the slots."""

    interval_us: int
    signers: int
    repetitions: int
    """Consecutive slots per signer."""
    get_owner: Callable[[Any, int], int]
    """Takes the state after a block, and a later slot. Returns the node that owns the slot."""

    def read_votes(self, head: BlockRecord, since_us: int) -> Attendance:
        """Return who has made a block in their latest turn. In a shuffled order, that can be two rounds ago."""
        votes: Attendance = {}
        missed = Counter[int]()
        for age, (slot, node, is_filled) in enumerate(self._iter_slots(head)):
            is_too_old = age == 2 * self.signers * self.repetitions or slot * self.interval_us < since_us
            if len(votes) == self.signers or is_too_old:
                break
            missed[node] += not is_filled
            if is_filled or missed[node] == self.repetitions:
                votes.setdefault(node, is_filled)
        return votes

    def _iter_slots(self, head: BlockRecord) -> Iterator[tuple[int, int, bool]]:
        """Yield the slots of a chain, latest first, each with its owner and whether it has a block."""
        block = head
        while (parent := block.parent) is not None:
            filled, earlier = (record.block.header.time_us // self.interval_us for record in (block, parent))
            for slot in range(filled, earlier, -1):
                yield slot, self.get_owner(parent.state, slot), slot == filled
            block = parent
