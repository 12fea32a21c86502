"""Signs the user's transactions, for forms, phones, lessons, JSON-RPC and the command line.

Simulated people use chain/simulation/signer.py. Both follow the fee rule in chain/ledger/fees.py.
"""

from typing import Any, Final

from app.run.payments.fee_estimates import compute_fees, compute_signature_gas
from app.run.payments.transaction_view import TransactionViews
from chain.contracts.evm.host import Context, Host
from chain.ledger.actions import Action
from chain.ledger.fees import compute_intrinsic_gas
from chain.ledger.multisig import Policy, get_address
from chain.ledger.signing import join_signatures, sign_as_ethereum, sign_for_policy, sign_transaction
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


def sign(transaction: Transaction, *keys: bytes, **ethereum: Any) -> SignedTransaction:
    """Sign with the private keys that the authority requires. Raises InvalidInput and InvalidTransaction.

    ``ethereum`` are the fields that only Ethereum's format has, as in `sign_as_ethereum`.
    """
    if isinstance(transaction.authority, Policy):
        return join_signatures(transaction, [sign_for_policy(transaction, key) for key in keys])
    (key,) = keys
    if transaction.is_ethereum:
        return sign_as_ethereum(transaction, int.from_bytes(key), **ethereum)
    return sign_transaction(transaction, key)


def sign_action(
    world: World, node: NodeId, action: Action, *signers: Signer, policy: Policy | None = None, gas: int | None = None
) -> SignedTransaction:
    """Return the next transaction of a participant or simulated person, with the normal fee.

    The program has their keys. ``gas`` is the gas limit of contract calls.
    """
    authority = policy or signers[0].public_key
    fee = compute_fees(world, node, world.now_us, gas or compute_intrinsic_gas(action, authority))[1]
    nonce = TransactionViews(world, world.now_us, node).get_next_nonce(get_address(authority))
    transaction = fee.build_transaction(world, authority, nonce, action)
    return sign(transaction, *(signer.get_key().reveal() for signer in signers))


SPARE_PERCENT: Final = 20
"""Margin added to gas estimates, because the state may change before the call is executed."""


def add_spare_gas(gas: int, authority: bytes | Policy | None, world: World) -> int:
    """Return the gas limit for a call that needs so much gas now."""
    return min(gas + gas * SPARE_PERCENT // 100 + compute_signature_gas(authority), world.setup.ledger.gas_limit)


def open_state(simulation: Simulation, node: NodeId, at_us: TimeUs) -> tuple[Host, Context]:
    """Return the state and context in which a node would execute the next block."""
    head = simulation.world.view(node, at_us).get_head()
    return simulation.world.ledger.open_next(head.hash, max(at_us, head.block.header.time_us + 1))
