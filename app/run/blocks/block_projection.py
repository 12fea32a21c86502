"""The next blocks that a node would build from its mempool, if nothing else arrived.

Transactions with the highest tips come first, and the base fee changes from block to block as in EIP-1559.

Simplification: Blocks are filled in mempool order, which respects nonces. A transaction that does not fit waits for the
next block, with all later ones from its sender.
"""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from chain.ledger.fees import compute_base_fee
from chain.ledger.parameters import TRANSFER_GAS
from chain.ledger.transaction import SignedTransaction
from chain.units import Address

PROJECTED_BLOCKS: Final = 4


class Filling(NamedTuple):
    """What a block would take."""

    transactions: tuple[SignedTransaction, ...]
    base_fee: int
    gas: int


def iter_fillings(pending: Sequence[SignedTransaction], base_fee: int, gas_limit: int) -> Iterator[Filling]:
    """Yield the contents of the next few blocks, while any transaction waits."""
    for _ in range(PROJECTED_BLOCKS):
        if not pending:
            return
        filling, pending = _fill_block(pending, base_fee, gas_limit)
        yield filling
        base_fee = compute_base_fee(gas_limit, filling.gas, base_fee)


def _fill_block(
    waiting: Sequence[SignedTransaction], base_fee: int, gas_limit: int
) -> tuple[Filling, list[SignedTransaction]]:
    taken = []
    left: list[SignedTransaction] = []
    gas = 0
    held_up = set[Address]()
    for index, signed in enumerate(waiting):
        if gas + TRANSFER_GAS > gas_limit:
            left += waiting[index:]
            break
        transaction = signed.transaction
        is_too_large = gas + transaction.gas_limit > gas_limit
        if transaction.max_fee_per_gas < base_fee or is_too_large or signed.sender in held_up:
            left.append(signed)
            held_up.add(signed.sender)
            continue
        taken.append(signed)
        gas += transaction.gas_limit
    return Filling(tuple(taken), base_fee, gas), left
