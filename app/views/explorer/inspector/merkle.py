"""Bitcoin's Merkle tree: double SHA-256, and an odd last node is paired with itself.

All hashes here are in the order in which they are displayed, which is the reverse of their bytes in a block.
"""

from collections.abc import Sequence

from btclib.hashes import hash256


def join_hashes(left: bytes, right: bytes) -> bytes:
    """Return the parent of two nodes."""
    return hash256(left[::-1] + right[::-1])[::-1]


def build_tree(leaves: Sequence[bytes]) -> list[list[bytes]]:
    """Return the levels of the tree, leaves first."""
    levels = [list(leaves)]
    while len(level := levels[-1]) > 1:
        rights = [*level[1::2], level[-1]]
        levels.append([join_hashes(left, right) for left, right in zip(level[::2], rights, strict=False)])
    return levels


def list_siblings(levels: Sequence[Sequence[bytes]], index: int) -> tuple[bytes, ...]:
    """Return the proof of a leaf: the sibling at each level."""
    return tuple(level[min(index >> depth ^ 1, len(level) - 1)] for depth, level in enumerate(levels[:-1]))


def climb(leaf: bytes, index: int, siblings: Sequence[bytes]) -> list[bytes]:
    """Return the nodes on the path from a leaf to the root that a proof leads to."""
    path = [leaf]
    for depth, sibling in enumerate(siblings):
        is_right = index >> depth & 1
        path.append(join_hashes(sibling, path[-1]) if is_right else join_hashes(path[-1], sibling))
    return path
