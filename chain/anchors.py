"""Anchors: hashes of private blocks stored in a public chain, with proofs that anyone can verify.

A proof is a JSON document that can be verified without access to either chain::

    kind           "anchor", version 1
    anchored       {chain_id, height, block}: the claim
    private_header the anchored block's header, in hex
    transaction    the signed Anchor transaction on the public chain, in hex
    path           list of {side, hash}: Merkle path from the transaction to the root in the first header
    headers        public headers in hex, starting with the block that contains the transaction
    confirmations  number of headers
    finality       the public chain's kind of finality: none, depth, economic or instant
    digest         hash of all other fields (`seal`)

A member that rewrites the private chain below an anchor cannot hide it, because the public chain still has the old
block's hash.

Sources: Nakamoto, section 8 (headers and a branch of the Merkle tree); Haber & Stornetta (1991), "How to Time-Stamp a
Digital Document"; OpenTimestamps, which writes hashes of anything into Bitcoin.
"""

import json
from collections.abc import Iterator
from itertools import pairwise
from typing import Any, Final, Literal, NamedTuple

import msgspec

from chain.crypto import merkle
from chain.crypto.hashing import HASH_BYTES, digest
from chain.encoding import decode, encode
from chain.errors import InvalidInput, describe_error, format_value
from chain.ledger.actions import Anchor
from chain.ledger.block import Header
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, Hash
from chain.wallet.address import decode_address, encode_address

KIND: Final = "anchor"
VERSION: Final = 1


class Anchored(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The claimed content of an anchor."""

    chain_id: int
    height: int
    block: str
    """Block hash in hex."""


class Partner(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A sibling on a Merkle path."""

    side: Literal["left", "right"]
    hash: str


class AnchorProof(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The proof document."""

    kind: str
    version: int
    anchored: Anchored
    private_header: str
    transaction: str
    sender: str
    """The address that writes anchors for the private chain."""
    path: tuple[Partner, ...]
    headers: tuple[str, ...]
    confirmations: int
    finality: Literal["none", "depth", "economic", "instant"]
    digest: str = ""


class ProofStep(NamedTuple):
    """The result of one check."""

    name: str
    is_good: bool
    text: str
    """The values that were compared."""


class Verdict(NamedTuple):
    """The result of verifying a proof."""

    steps: tuple[ProofStep, ...]
    """Checks in order, up to the first that failed."""
    trusted: tuple[str, ...]
    """Assumptions that the proof cannot verify."""

    @property
    def is_good(self) -> bool:
        """Whether all checks passed."""
        return all(step.is_good for step in self.steps)


def build_path(leaves: list[bytes], index: int) -> tuple[Partner, ...]:
    """Return the Merkle path from a leaf to the root."""
    path = []
    position = index
    for level in merkle.compute_levels(leaves)[:-1]:
        if position ^ 1 < len(level):
            path.append(Partner("left" if position & 1 else "right", level[position ^ 1].hex()))
        position >>= 1
    return tuple(path)


def iter_path(name: str, what: str, leaf: bytes, path: tuple[Partner, ...], root: Hash) -> Iterator[ProofStep]:
    """Yield a step per level of the Merkle path, and a final one that compares the result with the root.

    May raise ValueError for a malformed hash.
    """
    found = merkle.hash_leaf(leaf)
    yield ProofStep(name, True, f"as a leaf, the {what} hashes to {_short(found.hex())}")
    for partner in path:
        other = bytes.fromhex(partner.hash)
        left, right = (other, found) if partner.side == "left" else (found, other)
        found = merkle.hash_pair(left, right)
        text = f"hash of {_short(left.hex())} and {_short(right.hex())} is {_short(found.hex())}"
        yield ProofStep(name, len(other) == HASH_BYTES, text)
    yield ProofStep(name, found == root, f"leads to {_short(found.hex())}; the header commits to {_short(root.hex())}")


def take_steps(steps: Iterator[ProofStep], problem: str) -> tuple[ProofStep, ...]:
    """Return the steps up to the first that fails. ``problem`` describes data that cannot be read."""
    taken: list[ProofStep] = []
    try:
        for step in steps:
            taken.append(step)
            if not step.is_good:
                break
    except (InvalidInput, ValueError) as error:
        taken.append(ProofStep("form", False, f"{problem}: {describe_error(error)}"))
    return tuple(taken)


def seal(document: msgspec.Struct) -> dict[str, Any]:
    """Return a proof as plain values, with a digest of all other fields.

    The digest detects accidental damage in places that no other step covers, such as the last header. It does not
    protect against forgery, since anyone can recompute it.
    """
    plain: dict[str, Any] = msgspec.to_builtins(document)
    rest = {key: value for key, value in plain.items() if key != "digest"}
    text = json.dumps(rest, sort_keys=True, separators=(",", ":"))
    return {**plain, "digest": digest("proof-document", text.encode()).hex()}


def check_seal(proof: msgspec.Struct, claimed: str) -> ProofStep:
    """Return the final step, which compares the document with its digest."""
    found = seal(proof)["digest"]
    return ProofStep(
        "document", found == claimed, f"the document hashes to {_short(found)}; its digest is {_short(claimed)}"
    )


def build_anchor_proof(
    private_header: Header, signed: SignedTransaction, ids: list[bytes], headers: tuple[Header, ...], finality: str
) -> dict[str, Any]:
    """Return the proof document of an anchor as plain values.

    ``ids`` are the transaction IDs of the public block that contains the anchor, and ``headers`` start with that block.
    """
    action = signed.transaction.action
    assert isinstance(action, Anchor), "only an Anchor transaction proves an anchor"
    document = AnchorProof(
        kind=KIND,
        version=VERSION,
        anchored=_read_action(action),
        private_header=encode(private_header).hex(),
        transaction=encode(signed).hex(),
        sender=encode_address(signed.sender),
        path=build_path(ids, ids.index(signed.id)),
        headers=tuple(encode(header).hex() for header in headers),
        confirmations=len(headers),
        finality=finality,  # type: ignore[arg-type]  # the value of a Finality
    )
    return seal(document)


def read_anchor_proof(document: object) -> AnchorProof:
    """Return the document as an ``AnchorProof``. Raises InvalidInput if it is malformed."""
    try:
        typed = msgspec.convert(document, AnchorProof)
    except (msgspec.ValidationError, RecursionError) as error:
        sentence = f"This is not an anchor proof exported by chainroom ({format_value(str(error))})."
        raise InvalidInput("anchor proof", str(error), "a proof exported by chainroom", sentence=sentence) from None
    if (typed.kind, typed.version) != (KIND, VERSION):
        raise InvalidInput("anchor proof", f"{typed.kind} {typed.version}", f"{KIND} {VERSION}")
    return typed


def verify_anchor(document: object, private_header: Header | None = None, sender: Address | None = None) -> Verdict:
    """Verify a proof step by step. Raises InvalidInput if the document is not an anchor proof.

    ``private_header`` is the private chain's current header at that height, and ``sender`` the account known to write
    its anchors. If omitted, they are taken from the proof and listed as ``trusted``.
    """
    proof = read_anchor_proof(document)
    steps = take_steps(_iter_steps(proof, private_header, sender), "part of the proof cannot be read")
    return Verdict(steps, _get_trusted(proof, private_header, sender))


def _iter_steps(proof: AnchorProof, private_header: Header | None, sender: Address | None) -> Iterator[ProofStep]:
    """Yield each step. The caller stops at the first failure, so later steps can rely on earlier ones."""
    own = decode(Header, bytes.fromhex(proof.private_header))
    signed = decode(SignedTransaction, bytes.fromhex(proof.transaction))
    headers = [decode(Header, bytes.fromhex(header)) for header in proof.headers]
    claimed = decode_address(proof.sender)
    shown = private_header or own
    anchored = proof.anchored
    action = signed.transaction.action
    is_right = shown.hash.hex() == anchored.block and shown.height == anchored.height
    yield ProofStep(
        "private block",
        is_right,
        f"the header of private block #{shown.height} has the hash {_short(shown.hash.hex())}; "
        f"the anchored block is #{anchored.height} {_short(anchored.block)}",
    )
    found = _read_action(action) if isinstance(action, Anchor) else None
    named = _describe(found) if found else f"nothing: it is a {type(action).__name__}"
    text = f"the transaction anchors {named}; the proof claims {_describe(anchored)}"
    yield ProofStep("transaction", found == anchored, text)
    expected = sender or claimed
    yield ProofStep(
        "signature",
        signed.is_signature_valid and signed.sender == expected,
        f"signed by {encode_address(signed.sender)}, expected {encode_address(expected)}; "
        f"the signature is {'valid' if signed.is_signature_valid else 'invalid'}",
    )
    yield from _iter_headers(proof, signed, headers)


def _iter_headers(proof: AnchorProof, signed: SignedTransaction, headers: list[Header]) -> Iterator[ProofStep]:
    """Yield the steps on the public chain."""
    if not headers:
        yield ProofStep("inclusion", False, "the proof has no header from the public chain")
        return
    yield from iter_path(
        name="inclusion", what="transaction", leaf=signed.id, path=proof.path, root=headers[0].transactions_root
    )
    broken = [n.height for p, n in pairwise(headers) if n.parent != p.hash or n.height != p.height + 1]
    text = f"block #{broken[0]} does not follow the previous one" if broken else "each block follows the previous one"
    yield ProofStep("chain of headers", not broken, f"{len(headers)} public headers: {text}")
    count = proof.confirmations
    yield ProofStep("confirmations", len(headers) == count, f"the proof claims {count} and has {len(headers)} headers")
    yield check_seal(proof, proof.digest)


def _get_trusted(proof: AnchorProof, private_header: Header | None, sender: Address | None) -> tuple[str, ...]:
    last = proof.headers[-1][:16] if proof.headers else "none"
    trusted = [
        f"that the last public header ({last}…) is on the public chain's main branch: any public node can confirm it",
        f"that {len(proof.headers)} confirmations are enough on the public chain ({proof.finality} finality)",
    ]
    if sender is None:
        trusted.append(f"that {proof.sender} writes the anchors of chain {proof.anchored.chain_id}")
    if private_header is None:
        trusted.append("that the private block is valid and still on the chain: the proof shows only that it existed")
    return tuple(trusted)


def _read_action(action: Anchor) -> Anchored:
    return Anchored(action.chain_id, action.height, action.block.hex())


def _describe(anchored: Anchored) -> str:
    return f"chain {anchored.chain_id} #{anchored.height} {_short(anchored.block)}"


def _short(text: str) -> str:
    return f"{text[:16]}…"
