"""A twin: a second, honest copy of a node's agent, with the same key, that runs beside the agent of another node.

The twin hears what its host hears, and speaks from there. If a partition keeps it from the original, the two vote for
different blocks. So their key lies, under any protocol, although nobody has written an attacker. The host stays honest:
the twin has timers, quorums and final blocks of its own. An ``Ensemble`` takes no notice of twins.

Source: Bano et al., "Twins: BFT Systems Made Robust" (arXiv:2004.10617).
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Final, cast

from msgspec.structs import replace

from chain.consensus.base import (
    Agent,
    Await,
    Broadcast,
    CancelTimer,
    Effect,
    Effects,
    Finalize,
    Forget,
    LocalView,
    SetTimer,
    Topic,
)
from chain.consensus.block_tree import BlockRecord
from chain.ledger.block import NONCE_BYTES, Block, set_nonce
from chain.node.view import NodeView, Tables
from chain.units import Hash, NodeId, TimeUs

TWIN_PREFIX: Final = "\0twin "
"""Sets the names of a twin's timers and quorums apart from its host's."""


@dataclass(slots=True)
class Twin:
    """The twin that a node hosts."""

    original: NodeId
    host: NodeId
    agent: Agent
    rules_version: int
    finals: tuple[Hash, ...] = ()
    """Blocks that it has finalized, of which the last one counts."""

    def act(self, tables: Tables, now_us: TimeUs, handle: Callable[[Agent, LocalView], Effects]) -> Iterator[Effect]:
        """Call a handler of the twin, and yield the effects that its host applies."""
        if self.rules_version >= 8:  # before, it had the host's final block at first, and then the last that it named
            valid = [tables.tree[block] for block in self.finals if block in tables.tree]
            highest = max(valid or [tables.tree.get_final(self.host, now_us)], key=lambda block: block.height)
            self.finals = (highest.hash,)
        for effect in list(handle(self.agent, cast(LocalView, _TwinView(self, tables, now_us)))):
            match effect:
                case SetTimer() | CancelTimer() | Await():
                    yield replace(effect, name=TWIN_PREFIX + effect.name)
                case Broadcast():
                    yield replace(effect, is_from_twin=True)
                case Finalize():
                    self.finals = (*self.finals, effect.block)
                case Forget():
                    pass  # honest nodes may still need the messages
                case _:
                    yield effect

    def copy(self) -> Twin:
        """Return an independent copy."""
        return Twin(self.original, self.host, self.agent.copy(), self.rules_version, self.finals)


class _TwinView:
    """What the host knows, under the original's name."""

    def __init__(self, twin: Twin, tables: Tables, now_us: TimeUs) -> None:
        self.node = twin.original
        self._twin = twin
        self._tables = tables
        self._host = NodeView(tables, twin.host, now_us)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._host, name)

    def latest_final(self) -> BlockRecord:
        return self._tables.tree[self._twin.finals[-1]] if self._twin.finals else self._host.latest_final()

    def get_weight(self, topic: Topic, value: bytes) -> int:
        tally = self._tables.messages.tallies.get(topic)
        return tally.get_stack(value, is_twin=True).compute_weight(self._host.node, self._host.now_us) if tally else 0

    def get_messages(self, topic: Topic) -> list[Any]:
        tally = self._tables.messages.tallies.get(topic)
        return self._tables.messages.read_all(
            record
            for record in (tally.records if tally else ())
            if record.target in (None, self.node) and record.spread.is_known(self._host.node, self._host.now_us)
        )

    def build_block(self, *arguments: Any, **options: Any) -> Block:
        """Return a block whose nonce sets it apart from the one that the original builds at the same time."""
        options.setdefault("proposer", self._tables.proposers[self.node])
        block = self._host.build_block(*arguments, **options)
        return set_nonce(block, (self._host.node + 1).to_bytes(NONCE_BYTES))
