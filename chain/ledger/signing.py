"""Signs transactions: with one key, with several, or in Ethereum's format.

chain/wallet/message_signing.py signs messages.
"""

from collections.abc import Iterable

from msgspec.structs import force_setattr

from chain.contracts.ethereum_transaction import AccessList, EthereumEnvelope, sign_ethereum
from chain.contracts.evm.message import Authorization
from chain.crypto.signatures import get_public_key, sign
from chain.errors import InvalidInput
from chain.ledger.multisig import KeySignature, Policy, get_address
from chain.ledger.transaction import (
    SignedTransaction,
    Transaction,
    check_ethereum_action,
    check_form,
    compute_signing_hash,
)
from chain.units import Hash


def sign_transaction(transaction: Transaction, seed32: bytes) -> SignedTransaction:
    """Sign a transaction with the seed of the private key whose public key is its authority.

    Only encoding limits are checked, so transactions that the ledger would refuse can be signed. Raises
    InvalidTransaction for numbers or a memo that cannot be encoded.
    """
    assert get_public_key(seed32) == transaction.authority, "this is the key of another account"
    signed = SignedTransaction(transaction, sign(seed32, _compute_message(transaction)))
    force_setattr(signed, "is_signature_valid", True)
    return signed


def sign_for_policy(transaction: Transaction, seed32: bytes) -> KeySignature:
    """Return one key's signature for a transaction from a policy account.

    Raises InvalidInput if the policy does not contain the key, and InvalidTransaction like `sign_transaction`.
    """
    policy = transaction.authority
    public_key = get_public_key(seed32)
    keys = policy.public_keys if isinstance(policy, Policy) else ()
    if public_key not in keys:
        raise InvalidInput("signing key", public_key.hex()[:16], f"one of the {len(keys)} keys of the policy")
    return keys.index(public_key), sign(seed32, _compute_message(transaction))


def join_signatures(transaction: Transaction, signatures: Iterable[KeySignature]) -> SignedTransaction:
    """Combine the signatures of several keys. Surplus signatures are dropped, starting from the last key.

    `SignedTransaction.is_signature_valid` tells whether they are sufficient. Raises InvalidInput for single-key
    accounts.
    """
    policy = transaction.authority
    if not isinstance(policy, Policy):
        sentence = "The account has a single key. Only the signatures of a policy have parts."
        raise InvalidInput("authority", "one key", "a policy, whose signatures have parts", sentence=sentence)
    return SignedTransaction(transaction, tuple(sorted(dict(signatures).items())[: policy.threshold]))


def _compute_message(transaction: Transaction) -> Hash:
    try:
        return compute_signing_hash(transaction)
    except OverflowError, UnicodeEncodeError:
        check_form(transaction)
        raise


def sign_as_ethereum(
    transaction: Transaction,
    key: int,
    type_: int = 2,
    access_list: AccessList = (),
    authorizations: tuple[Authorization, ...] = (),
) -> SignedTransaction:
    """Sign for an Ethereum account with its private key; key 0 leaves it unsigned, for test chains.

    Raises InvalidTransaction for unsupported actions.
    """
    check_ethereum_action(transaction.action)
    action = transaction.action
    fees = (transaction.max_fee_per_gas, transaction.max_tip_per_gas)
    what = transaction.nonce, transaction.gas_limit, *fees, action.recipient, action.amount, transaction.data
    envelope = EthereumEnvelope(type_, transaction.chain_id, *what, access_list, authorizations)
    sender = get_address(transaction.authority)
    return SignedTransaction(transaction, sign_ethereum(envelope._replace(sender=sender), key))
