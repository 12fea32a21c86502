"""The pending block: what the next block would be if it were mined now."""

from typing import NamedTuple

from chain.errors import ChainroomError, InvalidTransaction, describe_error
from chain.ledger.block_run import BlockRun, build_machine_context
from chain.ledger.context import BlockContext
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction


class PendingBlock(NamedTuple):
    """The result of executing a mempool's transactions, best first."""

    context: BlockContext
    parent_state: State
    state: State
    candidates: tuple[SignedTransaction, ...] = ()
    transactions: tuple[SignedTransaction, ...] = ()
    """The candidates that fit."""
    gas_used: int = 0
    unminable: tuple[tuple[bytes, str], ...] = ()
    """The IDs of candidates whose execution raises an exception, each with the reason."""

    def is_start_of(self, parent_state: State, context: BlockContext, pool: tuple[SignedTransaction, ...]) -> bool:
        """Return whether executing a pool would begin with this block, so that its work can be reused."""
        return (
            self.parent_state is parent_state
            and build_machine_context(self.context, 0) == build_machine_context(context, 0)
            and pool[: len(self.candidates)] == self.candidates
        )

    def extend(self, pool: tuple[SignedTransaction, ...]) -> PendingBlock:
        """Return the block with the rest of a pool that begins with its candidates."""
        if len(pool) == len(self.candidates):
            return self
        unminable = dict(self.unminable)
        while True:
            run = BlockRun(self.state, self.context)
            run.gas_used = self.gas_used
            chosen = list(self.transactions)
            for signed in (signed for signed in pool[len(self.candidates) :] if signed.id not in unminable):
                try:
                    run.apply(signed)
                except InvalidTransaction:
                    continue  # it waits for a later block
                except Exception as error:
                    unminable[signed.id] = _describe(error)
                    break  # it may have left half of its changes, so begin again
                chosen.append(signed)
            else:
                return self._replace(
                    state=run.changes.build_state(),
                    candidates=pool,
                    transactions=tuple(chosen),
                    gas_used=run.gas_used,
                    unminable=tuple(unminable.items()),
                )


def _describe(error: Exception) -> str:
    """The text of an unexpected exception may contain secrets."""
    return describe_error(error) if isinstance(error, ChainroomError) else f"executing it raises {type(error).__name__}"
