"""What the playgrounds for forging, restoring, proving and spending compute. Lessons measure the same results."""

import re
from collections.abc import Mapping
from string import ascii_uppercase
from typing import Final, Literal, NamedTuple

from chain.crypto.hashing import digest
from chain.crypto.merkle import MerkleProof, compute_levels, hash_leaf, hash_pair, verify_proof
from chain.crypto.signatures import get_public_key
from chain.errors import InvalidInput
from chain.wallet.message_signing import is_valid_bytes, sign_bytes
from chain.wallet.secret import Secret

DOMAIN: Final = "playground"
MAX_NUMBERS: Final = 26
MAX_AMOUNT: Final = 10**9


def read_numbers(text: str) -> list[int]:
    """Return the whole numbers in a text."""
    return [int(digits[:9]) for digits in re.findall(r"[0-9]+", text)[:MAX_NUMBERS]]


# Forging a signature ---------------------------------------------------------------------------------------------

VICTIM: Final = "Maya"
FORGER: Final = "Omar"
SIGNED_MESSAGES: Final = {"1": "pay Omar 5", "2": "pay Ines 40", "3": "pay the bearer 20"}
"""What the victim has signed, by the number of the signature."""
OWN_SIGNATURE: Final = "own"


class Forgery(NamedTuple):
    """A signature, and the verdict on it."""

    signature: bytes
    public_key: bytes
    is_valid: bool


def make_play_key(name: str) -> Secret[bytes]:
    """Derive a private key from a name. Anyone can reproduce it, so it protects nothing."""
    return Secret(digest(DOMAIN, b"key " + name.encode("utf-8", "replace")))


def tidy(text: str) -> str:
    """Return a text without the differences that a phone's keyboard makes: capitals and extra spaces."""
    return " ".join(text.lower().split())


def forge(message: str, signature: str, sender: str) -> Forgery:
    """Verify a message under a copied signature or the forger's own. Raises InvalidInput."""
    choice = tidy(signature)
    if choice == OWN_SIGNATURE:
        made = sign_bytes(make_play_key(FORGER), DOMAIN, _encode(message))
    elif choice in SIGNED_MESSAGES:
        made = sign_bytes(make_play_key(VICTIM), DOMAIN, _encode(SIGNED_MESSAGES[choice]))
    else:
        raise InvalidInput("signature", signature, f"{', '.join(SIGNED_MESSAGES)} or {OWN_SIGNATURE}")
    public_key = get_public_key(make_play_key(tidy(sender).capitalize()).reveal())
    return Forgery(made, public_key, is_valid_bytes(public_key, DOMAIN, _encode(message), made))


def _encode(message: str) -> bytes:
    return tidy(message).encode("utf-8", "replace")


# Restoring a wallet ----------------------------------------------------------------------------------------------

MAX_ACCOUNT: Final = 999


def join_words(fields: Mapping[str, str]) -> str:
    """Return the phrase in the fields of the playground."""
    return " ".join(fields.get(key, "") for key in ("first", "next", "last"))


# Proving a leaf --------------------------------------------------------------------------------------------------


class ProofCheck(NamedTuple):
    """A Merkle proof as a light client checks it. Nodes are named by the leaves below them, such as ``AB``."""

    levels: list[list[str]]
    """The names of the tree's nodes, leaves first."""
    root: bytes
    steps: list[tuple[str, bytes]]
    """Each sibling, with the hash that it leads to."""
    is_valid: bool


def name_levels(leaves: int) -> list[list[str]]:
    """Return the names of a tree's nodes, leaves first."""
    letters = ascii_uppercase[:leaves]
    sizes = (2**level for level in range((leaves - 1).bit_length() + 1))
    return [[letters[start : start + size] for start in range(0, leaves, size)] for size in sizes]


def split_siblings(text: str) -> list[str]:
    """Return the names of the nodes in a typed proof."""
    return re.findall(r"[^\s,]+", text.upper())[:MAX_NUMBERS]


def check_proof(amounts: list[int], leaf: str, amount: int, siblings: str) -> ProofCheck:
    """Check the claim that a leaf of a block's tree has an amount. Raises InvalidInput for unknown names."""
    if not amounts:
        raise InvalidInput("block", "", "some amounts, such as 5 8 3 12")
    hashes = compute_levels([str(number).encode() for number in amounts])
    levels = name_levels(len(amounts))
    letters = levels[0]
    nodes: dict[str, bytes] = {}
    for names, row in zip(levels, hashes, strict=True):
        nodes.update(zip(names, row, strict=True))
    leaf = leaf.strip().upper()
    if leaf not in levels[0]:
        raise InvalidInput("leaf", leaf, f"a letter from A to {letters[-1]}")
    claimed = str(amount).encode()
    reached = hash_leaf(claimed)
    steps: list[tuple[str, bytes]] = []
    path = split_siblings(siblings)
    for name in path:
        if name not in nodes:
            raise InvalidInput("sibling", name, "nodes of the tree, separated by spaces")
        reached = hash_pair(nodes[name], reached) if name < leaf else hash_pair(reached, nodes[name])
        steps.append((name, reached))
    proof = MerkleProof(letters.index(leaf), len(amounts), tuple(nodes[name] for name in path))
    return ProofCheck(levels, hashes[-1][0], steps, verify_proof(hashes[-1][0], claimed, proof))


# Spending outputs ------------------------------------------------------------------------------------------------


class Spending(NamedTuple):
    """A transaction that spends unspent outputs."""

    problem: Literal["", "not-unspent", "overspent"]
    fee: int
    kept: list[int]
    """The owner's outputs afterwards, including the change."""


def spend(unspent: list[int], inputs: list[int], price: int, change: int) -> Spending:
    """Apply Bitcoin's rules: each input is spent once and whole, and what the outputs leave over is the fee."""
    kept = list(unspent)
    for value in inputs:
        if value not in kept:
            return Spending("not-unspent", 0, unspent)
        kept.remove(value)
    fee = sum(inputs) - price - change
    if fee < 0:
        return Spending("overspent", 0, unspent)
    return Spending("", fee, [*kept, change] if change else kept)
