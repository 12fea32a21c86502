"""Self-contained proofs that a transaction is in a block, or of an account's balance after a block.

A proof is a document of plain values. Creating one requires the chain; verifying it requires only the document and,
optionally, the hash of a trusted block. ``kind`` names the claim::

    both          block (its hash), header, confirmations, headers (of the blocks built on top), digest (of the rest)
    transaction   transaction, path of {side, hash}, receipt and receipt_path
    balance       address, account {nonce, balance}, steps {prefix, bitmap, hashes}, item {key, value} or null

A path lists the sibling hashes up the Merkle tree, each with its side, so that any change to the document is detected.
Bytes are in hexadecimal. Each check is a step with the compared values, and verification stops at the first failure.
The verdict also states what has been proven and what must be taken on trust.

Sources: S. Nakamoto, section 8 (simplified payment verification); RFC 6962, section 2.1 (audit paths); EIP-1186
(account proofs).
"""

from collections.abc import Iterator
from itertools import pairwise
from typing import Any, Final, Literal

import msgspec

from chain.anchors import Partner, ProofStep, Verdict, build_path, check_seal, iter_path, seal, take_steps
from chain.crypto import trie
from chain.encoding import decode, encode
from chain.errors import InvalidInput, format_value
from chain.ledger.block import Header, Receipt
from chain.ledger.state import EMPTY_ACCOUNT, AccountState
from chain.ledger.transaction import SignedTransaction
from chain.units import COIN_DECIMALS, Address, Hash, format_amount
from chain.wallet.address import decode_address, encode_address

VERSION: Final = 1
MAX_HEADERS: Final = 10_000
"""Maximum number of headers in a proof."""

Steps = Iterator[ProofStep]


Decimals = Literal[18] | msgspec.UnsetType
"""Decimals of a coin; unset for the default of nine."""


class TransactionProof(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A proof that a transaction is in a block."""

    block: str
    """The header's hash."""
    header: str
    transaction: str
    path: tuple[Partner, ...]
    confirmations: int = 1
    headers: tuple[str, ...] = ()
    receipt: str | None = None
    receipt_path: tuple[Partner, ...] = ()
    digest: str = ""
    kind: Literal["transaction"] = "transaction"
    version: Literal[1] = VERSION
    decimals: Decimals = msgspec.UNSET


class PlainAccount(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The claimed account state."""

    nonce: int
    balance: int
    """In units."""


class PlainStep(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A branch node of the state trie."""

    prefix: str
    bitmap: int
    hashes: tuple[str, ...]


class PlainItem(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The leaf at the end of the path."""

    key: str
    value: str


class BalanceProof(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A proof of an account's nonce and balance."""

    block: str
    """The header's hash."""
    header: str
    address: str
    account: PlainAccount
    steps: tuple[PlainStep, ...]
    item: PlainItem | None = None
    confirmations: int = 1
    headers: tuple[str, ...] = ()
    digest: str = ""
    kind: Literal["balance"] = "balance"
    version: Literal[1] = VERSION
    decimals: Decimals = msgspec.UNSET


_FORMS: Final[dict[str, type[TransactionProof | BalanceProof]]] = {
    "transaction": TransactionProof,
    "balance": BalanceProof,
}

# Making ----------------------------------------------------------------------------------------------------------


def build_transaction_proof(
    header: Header,
    transactions: tuple[SignedTransaction, ...],
    receipts: tuple[Receipt, ...],
    index: int,
    headers: tuple[Header, ...] = (),
    decimals: int = COIN_DECIMALS,
) -> dict[str, Any]:
    """Return a proof that ``transactions[index]`` is in the block with this header, and of its receipt."""
    document = TransactionProof(
        block=header.hash.hex(),
        header=encode(header).hex(),
        transaction=encode(transactions[index]).hex(),
        path=build_path([signed.id for signed in transactions], index),
        confirmations=len(headers) + 1,
        headers=_to_texts([encode(header) for header in headers]),
        receipt=encode(receipts[index]).hex(),
        receipt_path=build_path([encode(receipt) for receipt in receipts], index),
        decimals=18 if decimals == 18 else msgspec.UNSET,
    )
    return _to_plain(document)


def build_balance_proof(
    header: Header,
    address: Address,
    account: AccountState,
    proof: trie.TrieProof,
    headers: tuple[Header, ...] = (),
    decimals: int = COIN_DECIMALS,
) -> dict[str, Any]:
    """Return a proof of an account's nonce and balance under the header's state root."""
    item = PlainItem(proof.item[0].hex(), proof.item[1].hex()) if proof.item is not None else None
    document = BalanceProof(
        block=header.hash.hex(),
        header=encode(header).hex(),
        address=encode_address(address),
        account=PlainAccount(account.nonce, account.balance),
        steps=tuple(PlainStep(step.prefix.hex(), step.bitmap, _to_texts(step.hashes)) for step in proof.steps),
        item=item,
        confirmations=len(headers) + 1,
        headers=_to_texts([encode(header) for header in headers]),
        decimals=18 if decimals == 18 else msgspec.UNSET,
    )
    return _to_plain(document)


def _to_texts(parts: tuple[bytes, ...] | list[bytes]) -> tuple[str, ...]:
    return tuple(part.hex() for part in parts)


def _format(amount: int, proof: TransactionProof | BalanceProof) -> str:
    return format_amount(amount, coin_decimals=proof.decimals or COIN_DECIMALS)


def _to_plain(document: msgspec.Struct) -> dict[str, Any]:
    plain = seal(document)
    return {"kind": plain.pop("kind"), "version": plain.pop("version"), **plain}


# Checking --------------------------------------------------------------------------------------------------------


def verify(document: object, block: Hash | None = None) -> Verdict:
    """Verify a proof step by step. Raises InvalidInput if the document is not a proof.

    ``block`` is the hash of a trusted block. Without it, the header in the document is trusted.
    """
    proof = _read(document)
    steps = _iter_balance(proof, block) if isinstance(proof, BalanceProof) else _iter_transaction(proof, block)
    return Verdict(take_steps(steps, "a part cannot be read"), _get_trusted(proof, block))


def describe_proven(document: object) -> str:
    """Describe in a sentence what a valid proof shows. Raises InvalidInput like ``verify``."""
    proof = _read(document)
    try:
        header = decode(Header, bytes.fromhex(proof.header))
        where = f"block #{header.height} {_short(header.hash)}"
        if isinstance(proof, BalanceProof):
            account = proof.account
            sent = f"{account.nonce} transaction{'' if account.nonce == 1 else 's'}"
            owns = f"owned {_format(account.balance, proof)} CR and had sent {sent}"
            return f"{proof.address} {owns} in the state after {where}."
        signed = decode(SignedTransaction, bytes.fromhex(proof.transaction))
        has_paid = not proof.receipt or decode(Receipt, bytes.fromhex(proof.receipt)).is_success
    except InvalidInput, ValueError:
        return "Nothing, because the proof cannot be read."
    tail = f", with {len(proof.headers)} more on top of it" if proof.headers else ""
    sender = encode_address(signed.sender)
    paid = signed.transaction.action.get_payments()
    if not paid:
        return f"Transaction {_short(signed.id)} from {sender} is in {where}{tail}."
    received = ", ".join(
        f"{_format(transfer.amount, proof)} CR to {encode_address(transfer.recipient)}" for transfer in paid
    )
    verb = "paid" if has_paid else "failed to pay"  # a contract may reject a payment from an Ethereum account
    return f"{sender} {verb} {received}: transaction {_short(signed.id)} is in {where}{tail}."


def _read(document: object) -> TransactionProof | BalanceProof:
    table = document if isinstance(document, dict) else {}
    name = table.get("kind")
    if not isinstance(name, str) or name not in _FORMS:
        raise InvalidInput("kind of proof", name, " or ".join(_FORMS))
    form = _FORMS[name]
    try:
        proof = msgspec.convert(document, form)
    except (msgspec.ValidationError, RecursionError) as error:
        sentence = f"This is not a proof written by chainroom ({format_value(str(error))})."
        raise InvalidInput(f"{name} proof", str(error), "a document written by chainroom", sentence=sentence) from None
    missing = [name for name in form.__struct_fields__ if name not in table and name != "decimals"]
    if missing:
        sentence = f"This is not a proof written by chainroom (no {', no '.join(missing)})."
        raise InvalidInput(
            f"{name} proof", f"no {', no '.join(missing)}", "a document written by chainroom", sentence=sentence
        )
    if len(proof.headers) > MAX_HEADERS:
        raise InvalidInput("headers of a proof", len(proof.headers), f"at most {MAX_HEADERS}")
    return proof


def _iter_transaction(proof: TransactionProof, block: Hash | None) -> Steps:
    header = decode(Header, bytes.fromhex(proof.header))
    signed = decode(SignedTransaction, bytes.fromhex(proof.transaction))
    yield _check_header(header, proof.block, block)
    yield ProofStep("transaction", True, f"its {signed.size_bytes} bytes have the hash {_short(signed.id)}")
    words = "is valid" if signed.is_signature_valid else "is not valid"
    yield ProofStep("signature", signed.is_signature_valid, f"the signature of {encode_address(signed.sender)} {words}")
    yield from iter_path(name="path", what="id", leaf=signed.id, path=proof.path, root=header.transactions_root)
    if proof.receipt is not None or proof.receipt_path:
        receipt = decode(Receipt, bytes.fromhex(proof.receipt or ""))
        sides = [[step.side for step in path] for path in (proof.path, proof.receipt_path)]
        is_right = receipt.transaction == signed.id and sides[0] == sides[1]
        verb = "succeeded" if receipt.is_success else "failed"
        outcome = f"it {verb} and cost {_format(receipt.fee, proof)} CR in fees"
        text = f"the receipt at this position is for {_short(receipt.transaction)}: {outcome}"
        yield ProofStep("receipt", is_right, text)
        yield from iter_path(
            name="receipt path",
            what="receipt",
            leaf=encode(receipt),
            path=proof.receipt_path,
            root=header.receipts_root,
        )
    yield from _iter_headers(header, proof)


def _iter_balance(proof: BalanceProof, block: Hash | None) -> Steps:
    header = decode(Header, bytes.fromhex(proof.header))
    address = decode_address(proof.address)
    yield _check_header(header, proof.block, block)
    steps = tuple(
        trie.TrieStep(bytes.fromhex(step.prefix), step.bitmap, tuple(map(bytes.fromhex, step.hashes)))
        for step in proof.steps
    )
    item = (bytes.fromhex(proof.item.key), bytes.fromhex(proof.item.value)) if proof.item is not None else None
    yield from _iter_branches(header.state_root, address, steps)
    account = AccountState(proof.account.nonce, proof.account.balance)
    value = None if account == EMPTY_ACCOUNT else encode(account)
    is_right = trie.verify_proof(header.state_root, address, value, trie.TrieProof(steps, item))
    claim = f"nonce {account.nonce}, balance {_format(account.balance, proof)} CR"
    end = f"the leaf {_short(trie.hash_leaf(*item))}" if item is not None else "an empty branch"
    verb = "shows" if is_right else "does not show"
    yield ProofStep("account", is_right, f"{end} {verb} {claim}")
    yield from _iter_headers(header, proof)


def _iter_branches(root: Hash, address: Address, steps: tuple[trie.TrieStep, ...]) -> Steps:
    """Yield a step per branch: its hash, and the child on the path to the address."""
    path = trie.compute_path(address)
    depth = 0
    expected = root
    for number, step in enumerate(steps):
        found = trie.hash_branch(step.prefix, step.bitmap, step.hashes) if 0 < step.bitmap < 1 << 24 else b""
        text = f"{len(step.hashes)} children hash to {_short(found)}; expected {_short(expected)}"
        yield ProofStep(f"branch {number + 1}", found == expected, text)
        depth += len(step.prefix)
        bit = 1 << path[depth] if depth < len(path) else 0
        if step.bitmap & bit:
            expected = Hash(step.hashes[(step.bitmap & (bit - 1)).bit_count()])
        depth += 1


def _check_header(header: Header, claimed: str, block: Hash | None) -> ProofStep:
    if header.hash.hex() != claimed:
        return ProofStep(
            "header", False, f"the header hashes to {_short(header.hash)}; the proof claims {claimed[:16]}…"
        )
    if block is None:
        return ProofStep("header", True, f"the header of block #{header.height} hashes to {_short(header.hash)}")
    text = f"the header hashes to {_short(header.hash)}; the block you trust is {_short(block)}"
    return ProofStep("header", header.hash == block, text)


def _iter_headers(header: Header, proof: TransactionProof | BalanceProof) -> Steps:
    headers = [header, *(decode(Header, bytes.fromhex(text)) for text in proof.headers)]
    claimed = proof.confirmations
    broken = [
        above.height
        for below, above in pairwise(headers)
        if above.parent != below.hash or above.height != below.height + 1
    ]
    words = f"#{broken[0]} does not refer to the previous one" if broken else "each header refers to the previous one"
    if len(headers) > 1:
        yield ProofStep("headers on top", not broken, f"#{header.height} to #{headers[-1].height}: {words}")
    noun = "headers" if len(headers) > 1 else "header"
    text = f"the proof claims {claimed}; it has {len(headers)} linked {noun}"
    yield ProofStep("confirmations", claimed == len(headers), text)
    yield check_seal(proof, proof.digest)


def _get_trusted(proof: TransactionProof | BalanceProof, block: Hash | None) -> tuple[str, ...]:
    source = "that the block you specified" if block is not None else "that the block with this header"
    trusted = [f"{source} is on the chain the network follows: ask a node you trust, or compare with your own headers"]
    if isinstance(proof, TransactionProof):
        confirmations = len(proof.headers) + 1
        noun = "confirmations" if confirmations > 1 else "confirmation"
        trusted.append(f"that {confirmations} {noun} are enough for this amount")
        trusted.append("that the blocks on top obey the rules: only their links are checked here")
    else:
        trusted.append("that the block was executed correctly: its state root is not checked")
    trusted.append(f"that a coin has {proof.decimals or COIN_DECIMALS} decimals on this chain: only units are proven")
    return tuple(trusted)


def _short(data: bytes) -> str:
    return f"{data.hex()[:16]}…"
