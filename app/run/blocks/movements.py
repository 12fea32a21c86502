"""The coins and tokens that a transaction in a block has moved, apart from its fee.

Receipts record the transfers of tokens, and the ledger records what code has done to each balance. To see who paid
whom between contracts, the transaction is executed again, once.
"""

from bisect import bisect_left
from collections import Counter
from typing import Final, NamedTuple

from app.run.cache import per_world
from chain.consensus.block_tree import BlockRecord
from chain.contracts.evm.message import Log
from chain.crypto.keccak import compute_keccak
from chain.ledger.actions import Action, Call, Transfer
from chain.ledger.block_run import runs_code
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World
from chain.units import Address, Hash

TRANSFER: Final = compute_keccak(b"Transfer(address,address,uint256)")
TRANSFER_CALL: Final = compute_keccak(b"transfer(address,uint256)")[:4] + bytes(12)
"""The data of such a call, up to the recipient's address."""
_MOVING_CALLS: Final = ("MESSAGE", "CALL", "CREATE", "CREATE2")
"""The others run another contract's code on the caller's account, or can't pay."""


class AssetMovement(NamedTuple):
    """Coins or tokens that went from one account to another."""

    source: Address
    """The zero address for new tokens."""
    target: Address | None
    """None for a stake, which leaves the ledger. The zero address for burned tokens."""
    amount: int
    """In units of the coin or the token."""
    token: Address | None = None
    """The token's contract; None for coins."""
    item: int | None = None
    """The number of a non-fungible token."""


def read_token_movement(log: Log) -> AssetMovement | None:
    """Return the ``Transfer`` of ERC-20 or ERC-721 in a log, if it is one. Contracts can log what they like."""
    if len(log.topics) < 3 or log.topics[0] != TRANSFER:
        return None
    source, target = (Address(topic[-20:]) for topic in log.topics[1:3])
    if len(log.topics) > 3:
        return AssetMovement(source, target, 1, log.address, item=int.from_bytes(log.topics[3]))
    return AssetMovement(source, target, int.from_bytes(log.data[:32]), log.address)


def read_transfer(action: Action) -> Transfer | None:
    """Return recipient and units if an action is exactly a call of a token's ``transfer``."""
    if not isinstance(action, Call) or action.value or len(action.data) != 68:
        return None
    if not action.data.startswith(TRANSFER_CALL):
        return None
    return Transfer(Address(action.data[16:36]), int.from_bytes(action.data[36:]))


def has_run_code(world: World, block: Hash, signed: SignedTransaction) -> bool:
    """Return whether a transaction ran code. A payment from an Ethereum account to a contract does, too."""
    action = signed.transaction.action
    if not runs_code(signed.transaction):
        return False
    return not isinstance(action, Transfer) or bool(world.ledger.state(block).get_code(action.recipient))


_traced = per_world(dict[tuple[int, int], tuple[AssetMovement, ...]])


def get_coin_changes(world: World, block: BlockRecord, position: int, signed: SignedTransaction) -> dict[Address, int]:
    """Return by how much a transaction has changed balances, apart from its fee."""
    moved = world.ledger.execution(block.hash).moved
    own = moved[bisect_left(moved, (position,)) : bisect_left(moved, (position + 1,))]
    changes = Counter({address: change for _, address, change in own})
    if not runs_code(signed.transaction):
        changes[signed.sender] -= signed.transaction.action.amount
        for payment in signed.transaction.action.get_payments():
            changes[payment.recipient] += payment.amount
    return {address: change for address, change in changes.items() if change}


def trace_coins(world: World, block: BlockRecord, position: int) -> tuple[AssetMovement, ...]:
    """Return the coins that a transaction's calls have passed on, in order, without those of reverted calls.

    Like the debugger's trace, it ends after ``MAX_STEPS`` steps, and has no call for a ``SELFDESTRUCT``.
    """
    from chain.contracts.tracer import trace_message  # slow import that payments do not need

    known = _traced(world)
    if (block.index, position) not in known:
        signed = block.block.transactions[position]
        run = world.ledger.open_run(block.hash, position)
        reverted = set[int | None]()
        movements = []
        for call in trace_message(*run.open_message(signed, signed.transaction.action)).calls:
            if call.error is not None or call.parent in reverted:
                reverted.add(call.index)
            elif call.value and call.kind in _MOVING_CALLS:
                movements.append(AssetMovement(call.caller, call.address, call.value))
        known[block.index, position] = tuple(movements)
    return known[block.index, position]
