"""Transactions and their signatures.

The signature covers the digest of the canonical bytes of the `Transaction`, with domain separation, so no other signed
data can be taken for a transaction. The id also covers the signature. The chain ID ties it to one chain, and the nonce
gives it a unique position among its sender's transactions (EIP-155, Yellow Paper section 4.2). It includes the public
key because, unlike with Ethereum's ECDSA, it cannot be recovered from an Ed25519 signature.

Transactions signed with Ethereum's tools are also supported. Their signature is the complete encoded transaction
(chain/contracts/ethereum_transaction.py), their id is Ethereum's, and their authority is the recovered address.

Derived values (id, sender, size, validity of the signature) are computed on first access and cached on the object,
which all nodes share. Encoded bytes are not cached.
"""

from collections.abc import Callable
from contextlib import suppress
from typing import Annotated, Any, Final

import msgspec
from msgspec import Meta
from msgspec.structs import force_setattr

from chain.contracts.ethereum_transaction import EthereumEnvelope, is_envelope, read_envelope
from chain.crypto.hashing import digest
from chain.crypto.keccak import compute_keccak
from chain.crypto.signatures import PUBLIC_KEY_BYTES, is_valid_signature
from chain.encoding import decode, encode
from chain.errors import InvalidEncoding, InvalidTransaction
from chain.ledger.actions import Action, Call, Create, Transfer
from chain.ledger.multisig import KeySignature, Policy, check_policy, get_address, is_satisfied
from chain.ledger.parameters import MAX_UNITS, NINE_DECIMALS, LedgerParameters
from chain.units import Address, Hash
from chain.wallet.address import ADDRESS_BYTES

_Key = Annotated[bytes, Meta(min_length=ADDRESS_BYTES, max_length=PUBLIC_KEY_BYTES)]
_Signature = Annotated[bytes, Meta(min_length=64)]


class Transaction(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False):
    """The unsigned part of a transaction."""

    chain_id: int
    authority: _Key | Policy
    """The required signer: an Ed25519 public key, or a policy over several. The sender's address is derived from it.

    For Ethereum accounts, the 20-byte address itself.
    """
    nonce: int
    """Number of earlier transactions by this sender."""
    gas_limit: int
    """Maximum gas to pay for."""
    max_fee_per_gas: int
    """Maximum units per gas, including base fee and tip. Source: EIP-1559."""
    max_tip_per_gas: int
    """Maximum units per gas for the proposer. Source: EIP-1559, max_priority_fee_per_gas."""
    action: Action

    @property
    def is_ethereum(self) -> bool:
        """Whether it was signed as an Ethereum transaction."""
        return isinstance(self.authority, bytes) and len(self.authority) == ADDRESS_BYTES

    @property
    def data(self) -> bytes:
        """Initcode or call data for the EVM."""
        return self.action.data

    def compute_max_cost(self) -> int:
        """Return the balance that the sender needs: the amount plus all gas at the maximum price."""
        return self.action.amount + self.gas_limit * self.max_fee_per_gas


class _TransactionCache:
    """Values of a SignedTransaction computed on first access. msgspec neither encodes nor compares them."""

    __slots__ = ("envelope", "id", "is_signature_valid", "sender", "size_bytes")
    id: Hash
    """Hash of the signed bytes."""
    sender: Address
    """The paying account."""
    size_bytes: int
    """Size of the signed bytes."""
    envelope: EthereumEnvelope | None
    """The decoded Ethereum transaction. None for others, and if the bytes are not valid."""
    is_signature_valid: bool
    """Whether the signature is valid for this transaction and its authority."""

    def __getattr__(self, name: str) -> Any:
        if name not in _TransactionCache.__slots__:
            raise AttributeError(name)
        value = _DERIVE[name](self)
        force_setattr(self, name, value)  # type: ignore[arg-type]  # it is a struct
        return value


class SignedTransaction(
    _TransactionCache, msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False
):
    """A transaction with its signature."""

    transaction: Transaction
    signature: _Signature | tuple[KeySignature, ...]
    """A single signature or, for a policy, ``threshold`` signatures with the index of their keys.

    For Ethereum transactions, the complete encoded transaction.
    """


def _compute_id(signed: SignedTransaction) -> Hash:
    data = encode_transaction(signed)
    force_setattr(signed, "size_bytes", len(data))
    return compute_keccak(data) if data is signed.signature else digest("transaction", data)


def _read_signature(signed: SignedTransaction) -> EthereumEnvelope | None:
    if signed.transaction.is_ethereum and isinstance(signed.signature, bytes):
        with suppress(InvalidTransaction):
            return read_envelope(signed.signature)
    return None


def _is_signed(signed: SignedTransaction) -> bool:
    transaction = signed.transaction
    signature = signed.signature
    if transaction.is_ethereum:
        return signed.envelope is not None and _open(signed.envelope) == transaction
    authority = transaction.authority
    message = compute_signing_hash(transaction)
    if isinstance(authority, Policy):
        return isinstance(signature, tuple) and is_satisfied(authority, message, signature)
    return isinstance(signature, bytes) and is_valid_signature(authority, message, signature)


_DERIVE: Final[dict[str, Callable[[Any], object]]] = {
    "envelope": _read_signature,
    "id": _compute_id,
    "sender": lambda signed: get_address(signed.transaction.authority),
    "is_signature_valid": _is_signed,
    "size_bytes": lambda signed: len(encode_transaction(signed)),
}


def build_ethereum_action(to: Address | None, value: int, data: bytes) -> Action:
    """Return the action of an Ethereum transaction."""
    if to is None:
        return Create(value, data)
    if value and not data:
        return Transfer(to, value)
    return Call(to, value, data)


def _open(envelope: EthereumEnvelope) -> Transaction:
    """Convert an Ethereum transaction to one of the ledger."""
    action = build_ethereum_action(envelope.to, envelope.value, envelope.data)
    return Transaction(
        chain_id=envelope.chain_id,
        authority=envelope.sender,
        nonce=envelope.nonce,
        gas_limit=envelope.gas_limit,
        max_fee_per_gas=envelope.max_fee_per_gas,
        max_tip_per_gas=envelope.max_tip_per_gas,
        action=action,
    )


def compute_signing_hash(transaction: Transaction) -> Hash:
    """Return the 32-byte digest that the sender signs."""
    return digest("tx-signing", encode(transaction))


def encode_transaction(signed: SignedTransaction) -> bytes:
    """Return the encoding of a signed transaction: Ethereum's for Ethereum accounts, otherwise canonical bytes."""
    # if the signature does not match, the encoding must still reflect the transaction
    is_raw = signed.transaction.is_ethereum and signed.is_signature_valid
    return signed.signature if is_raw else encode(signed)  # type: ignore[return-value]  # then it is bytes


def decode_transaction(data: bytes) -> SignedTransaction:
    """Decode a signed transaction from canonical bytes or Ethereum's format.

    Raises InvalidEncoding, and InvalidTransaction for Ethereum transactions.
    """
    signed = read_ethereum(data) if is_envelope(data) else decode(SignedTransaction, data)
    authority = signed.transaction.authority
    if isinstance(authority, bytes) and len(authority) not in (ADDRESS_BYTES, PUBLIC_KEY_BYTES):
        raise InvalidEncoding("authority", authority.hex(), f"{ADDRESS_BYTES} or {PUBLIC_KEY_BYTES} bytes")
    return signed


def read_ethereum(raw: bytes) -> SignedTransaction:
    """Decode a signed Ethereum transaction. Raises InvalidTransaction.

    Rules: ethereum/type, ethereum/encoding, ethereum/signature.
    """
    envelope = read_envelope(raw)
    signed = SignedTransaction(_open(envelope), raw)
    force_setattr(signed, "envelope", envelope)
    return signed


def check_ethereum_action(action: Action) -> None:
    """Check that an Ethereum account supports an action. Raises InvalidTransaction."""
    if not isinstance(action, Transfer | Call | Create) or action.memo:
        why = "an Ethereum account pays one recipient, without a memo, or uses contracts; nothing else"
        raise InvalidTransaction("ethereum/action", why)


def check_form(transaction: Transaction, parameters: LedgerParameters = NINE_DECIMALS) -> None:
    """Check what does not depend on the chain. Raises InvalidTransaction.

    Rules: ledger/number, ledger/signature, ledger/policy, those of its action, ledger/tip.
    """
    for name in ("chain_id", "nonce", "gas_limit", "max_fee_per_gas", "max_tip_per_gas"):
        number = getattr(transaction, name)
        if not 0 <= number <= MAX_UNITS:
            raise InvalidTransaction("ledger/number", f"{name} is {number}; it must be 0 to {MAX_UNITS}")
    if isinstance(transaction.authority, Policy):
        check_policy(transaction.authority)
    elif len(transaction.authority) not in (ADDRESS_BYTES, PUBLIC_KEY_BYTES):
        raise InvalidTransaction(
            "ledger/signature",
            f"the public key has {len(transaction.authority)} bytes; it must have {PUBLIC_KEY_BYTES}",
        )
    if transaction.is_ethereum:
        check_ethereum_action(transaction.action)
    transaction.action.check(parameters)
    if transaction.max_tip_per_gas > transaction.max_fee_per_gas:
        raise InvalidTransaction(
            "ledger/tip",
            f"the tip of {transaction.max_tip_per_gas} units per gas is more than the fee cap of "
            f"{transaction.max_fee_per_gas}, which must cover it",
        )
