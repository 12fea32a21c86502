"""Estimates how much contract code the next blocks have to execute."""

from collections.abc import Iterable

from chain.ledger.block_run import runs_code
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World

HEAVY_GAS = 1_000_000
"""Gas of pending contract calls above which blocks are executed in turns with the interface. Hostile code can take up
to 0.7 s per million gas."""


class PendingGas:
    """Sums the gas of pending transactions that run code. It recounts all of them only after a block."""

    def __init__(self) -> None:
        self._state: tuple[World, int] | None = None
        """The world and its number of blocks at the last count."""
        self._counted = 0
        self._gas = 0

    def is_heavy(self, world: World) -> bool:
        """Return whether the next block may take long to execute."""
        records = world.transactions.records
        state = (world, len(world.tree.records))
        if state == self._state:
            self._gas += _sum_gas(records[self._counted :])
        else:
            self._gas = _sum_gas(world.transactions.open.values())
        self._state = state
        self._counted = len(records)
        return self._gas > HEAVY_GAS


def _sum_gas(records: Iterable[TransactionRecord]) -> int:
    return sum(record.signed.transaction.gas_limit for record in records if runs_code(record.signed.transaction))
