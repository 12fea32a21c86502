"""Merkle trees: a single hash for a list of leaves, and short proofs that a leaf is in it.

Leaves are hashed in the domain ``merkle-leaf``, pairs in ``merkle-node``. A node without a sibling moves up unchanged.

Invariants: two different lists never share a root. The domains prevent a node from passing as a leaf, and nothing is
duplicated, which rules out Bitcoin's CVE-2012-2459. A proof for n leaves has at most ceil(log2 n) hashes.

Source: Merkle (1987); the structure is that of RFC 6962, section 2.1.

Simplification: the root does not commit to the number of leaves. A proof shows that the leaf is in the tree, but its
position is only as reliable as ``leaf_count``.
"""

from collections.abc import Sequence
from typing import Final

import msgspec

from chain.crypto.hashing import HASH_BYTES, digest
from chain.errors import InvalidInput
from chain.units import Hash

EMPTY_ROOT: Final = digest("merkle-empty", b"")
"""The root of an empty list."""


class MerkleProof(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """The data that is needed to compute the root from a leaf."""

    index: int
    """Index of the leaf, from 0."""
    leaf_count: int
    """Number of leaves in the tree."""
    path: tuple[bytes, ...]
    """The sibling hashes from the leaf up. Levels without a sibling are omitted."""


def hash_leaf(leaf: bytes) -> Hash:
    """Return the hash of a leaf."""
    return digest(b"merkle-leaf", leaf)


def hash_pair(left: bytes, right: bytes) -> Hash:
    """Return the hash of two child nodes."""
    return digest(b"merkle-node", left + right)


def compute_levels(leaves: Sequence[bytes]) -> list[list[Hash]]:
    """Return all levels of the tree, from the leaf hashes to the root. Empty if there are no leaves."""
    if not leaves:
        return []
    levels = [[hash_leaf(leaf) for leaf in leaves]]
    while len(level := levels[-1]) > 1:
        above = [hash_pair(level[i], level[i + 1]) for i in range(0, len(level) - 1, 2)]
        levels.append(above + level[len(above) * 2 :])
    return levels


def compute_root(leaves: Sequence[bytes]) -> Hash:
    """Return the root for leaves in their order."""
    levels = compute_levels(leaves)
    return levels[-1][0] if levels else EMPTY_ROOT


def build_proof(leaves: Sequence[bytes], index: int) -> MerkleProof:
    """Return a proof that ``leaves[index]`` is in the tree. Raises InvalidInput for an invalid index."""
    if not 0 <= index < len(leaves):
        raise InvalidInput("leaf index", index, between=(0, len(leaves) - 1))
    path = []
    position = index
    for level in compute_levels(leaves)[:-1]:
        if position ^ 1 < len(level):
            path.append(level[position ^ 1])
        position >>= 1
    return MerkleProof(index, len(leaves), tuple(path))


def verify_proof(root: bytes, leaf: bytes, proof: MerkleProof) -> bool:
    """Return whether the proof is valid for this root and leaf."""
    position = proof.index
    last = proof.leaf_count - 1
    found = hash_leaf(leaf)
    if not 0 <= position <= last:
        return False
    partners = iter(proof.path)
    while last > 0:
        if position ^ 1 <= last:
            partner = next(partners, b"")
            if len(partner) != HASH_BYTES:
                return False
            found = hash_pair(partner, found) if position & 1 else hash_pair(found, partner)
        position = position >> 1
        last = last >> 1
    return next(partners, None) is None and found == root
