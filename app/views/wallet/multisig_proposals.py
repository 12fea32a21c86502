"""Partially signed multisig payments, exchanged between signers as text.

A proposal is a multisig account's transaction with the signatures made so far. Its JSON text has the transaction's
canonical bytes, a readable summary that is ignored on import, and the signatures with their public keys. Importing
verifies every signature. Anyone with enough signatures can submit the payment; changing it invalidates them all.

Source: BIP-174 (partially signed transactions) for the roles: creator, signer, combiner, finalizer.
"""

import json
from collections.abc import Iterable
from typing import Any, Final, NamedTuple

from app.base.formatting import format_amount, format_coins
from chain.crypto.signatures import is_valid_signature
from chain.encoding import decode, encode
from chain.errors import InvalidInput
from chain.ledger.actions import Call
from chain.ledger.multisig import KeySignature, Policy
from chain.ledger.parameters import LedgerParameters
from chain.ledger.signing import join_signatures, sign_for_policy
from chain.ledger.transaction import SignedTransaction, Transaction, check_form, compute_signing_hash
from chain.wallet.address import encode_address
from chain.wallet.derivation import DerivedKey
from chain.wording import quote_value

FORMAT: Final = 1
LIMIT_CHARACTERS: Final = 1024 * 1024
_KIND: Final = "chainroom partly signed transaction"


class MultisigProposal(NamedTuple):
    """A payment that is collecting signatures."""

    transaction: Transaction
    policy: Policy
    ledger: LedgerParameters
    """Defines the unit of amounts."""
    signatures: tuple[KeySignature, ...] = ()
    """Valid signatures, by index of the key in the policy."""

    @property
    def signed_keys(self) -> tuple[bytes, ...]:
        return tuple(self.policy.public_keys[index] for index, _ in self.signatures)

    @property
    def missing_count(self) -> int:
        return max(0, self.policy.threshold - len(self.signatures))


def build_proposal(transaction: Transaction, ledger: LedgerParameters) -> MultisigProposal:
    """Return an unsigned proposal. Raises InvalidInput if the account has no policy, InvalidTransaction."""
    if not isinstance(transaction.authority, Policy):
        sentence = "This account has only one key. Choose a multisig or time-locked account."
        raise InvalidInput("account", "one key", "a multisig or time-locked account", sentence=sentence)
    check_form(transaction, ledger)
    return MultisigProposal(transaction, transaction.authority, ledger)


def sign_proposal(proposal: MultisigProposal, key: DerivedKey) -> MultisigProposal:
    """Add a key's signature. Raises InvalidInput if the key is not in the policy."""
    return _add(proposal, [sign_for_policy(proposal.transaction, key.private_key.reveal())])


def combine(proposals: Iterable[MultisigProposal]) -> MultisigProposal:
    """Merge signatures of one payment. Raises InvalidInput if the payments differ."""
    first, *rest = proposals
    for other in rest:
        if other.transaction != first.transaction:
            sentence = f"These are different payments: {describe_proposal(first)}, and {describe_proposal(other)}."
            raise InvalidInput(
                "proposal",
                describe_proposal(other),
                f"signatures of one payment: {describe_proposal(first)}",
                sentence=sentence,
            )
        first = _add(first, other.signatures)
    return first


def finish(proposal: MultisigProposal) -> SignedTransaction:
    """Return the signed transaction. Raises InvalidInput if signatures are missing."""
    if proposal.missing_count:
        needed = proposal.policy.threshold
        count = len(proposal.signatures)
        sentence = f"This payment needs signatures from {needed} of the account's keys, but has only {count}."
        raise InvalidInput("signatures", count, f"{needed} of the policy's keys", sentence=sentence)
    return join_signatures(proposal.transaction, proposal.signatures)


def describe_proposal(proposal: MultisigProposal) -> str:
    """Return amounts, recipients, memos and nonce in one line."""
    action = proposal.transaction.action
    ledger = proposal.ledger
    parts = [
        f"{format_coins(payment.amount, ledger)} to {encode_address(payment.recipient)}"
        + (f", memo {payment.memo!r}" if payment.memo else "")
        for payment in action.get_payments()
    ]
    what = " and ".join(parts) or f"{format_coins(action.amount, ledger)} for a {type(action).__name__.lower()}"
    if isinstance(action, Call):
        what += f" to {encode_address(action.contract)} with 0x{action.data.hex()}"
    return f"{what}, nonce {proposal.transaction.nonce}"


def format_proposal(proposal: MultisigProposal) -> str:
    transaction = proposal.transaction
    payments = proposal.transaction.action.get_payments()
    readable = {
        "from": encode_address(proposal.policy.address),
        "pays": [
            [encode_address(payment.recipient), format_amount(payment.amount, proposal.ledger), payment.memo]
            for payment in payments
        ],
        "needs": f"{proposal.policy.threshold} of {len(proposal.policy.public_keys)} signatures",
        "nonce": transaction.nonce,
        "fee_at_most": format_amount(transaction.gas_limit * transaction.max_fee_per_gas, proposal.ledger),
    }
    signatures = [
        {"public_key": proposal.policy.public_keys[index].hex(), "signature": signature.hex()}
        for index, signature in proposal.signatures
    ]
    document = {
        "kind": _KIND,
        "format": FORMAT,
        "in_words": readable,
        "transaction": encode(transaction).hex(),
        "signatures": signatures,
    }
    return json.dumps(document, indent=2) + "\n"


def parse_proposal(text: str, ledger: LedgerParameters) -> MultisigProposal:
    """Parse a proposal and verify its signatures, ignoring the readable summary.

    Raises InvalidInput, InvalidTransaction.
    """
    document = _parse_json(text)
    try:
        data = bytes.fromhex(document["transaction"])
        entries = [
            (bytes.fromhex(entry["public_key"]), bytes.fromhex(entry["signature"])) for entry in document["signatures"]
        ]
    except KeyError, TypeError, ValueError, AttributeError:
        raise InvalidInput("proposal", text[:40], "transaction and signatures in hexadecimal") from None
    proposal = build_proposal(decode(Transaction, data), ledger)
    return _add(proposal, [_check_signature(proposal, key, signature) for key, signature in entries])


def _parse_json(text: str) -> dict[str, Any]:
    if len(text) > LIMIT_CHARACTERS:
        raise InvalidInput("length of the proposal", len(text), f"at most {LIMIT_CHARACTERS:,} characters")
    try:
        document = json.loads(text)
    except ValueError, RecursionError:
        document = None
    if not isinstance(document, dict) or document.get("kind") != _KIND:
        sentence = "Paste the full text of a partially signed payment, including its braces."
        raise InvalidInput(
            "proposal", "another text", "the full text of a partially signed payment, from { to }", sentence=sentence
        )
    if document.get("format") != FORMAT:
        given = quote_value(document.get("format"))
        sentence = f"The format of the proposal must be {FORMAT}, not {given}. A newer program wrote it."
        raise InvalidInput(
            "format of the proposal", document.get("format"), f"{FORMAT}; a newer program wrote this", sentence=sentence
        )
    return document


def _check_signature(proposal: MultisigProposal, public_key: bytes, signature: bytes) -> KeySignature:
    keys = proposal.policy.public_keys
    if public_key not in keys:
        raise InvalidInput("signing key", public_key.hex()[:16], f"one of the {len(keys)} keys of the account")
    if not is_valid_signature(public_key, compute_signing_hash(proposal.transaction), signature):
        allowed = f"a signature of this payment by key {public_key.hex()[:16]}…"
        raise InvalidInput("signature", signature.hex()[:16], allowed)
    return keys.index(public_key), signature


def _add(proposal: MultisigProposal, signatures: Iterable[KeySignature]) -> MultisigProposal:
    merged = dict(signatures) | dict(proposal.signatures)
    return proposal._replace(signatures=tuple(sorted(merged.items())))
