"""A persistent Merkle trie from bytes to bytes. Each version is immutable and shares unchanged parts with others.

It is a radix-16 tree over the nibbles of the keys. Branches exist only where keys diverge, so n evenly distributed keys
give a depth of about log16 n. Leaves store the full key. A change copies the branches on its path and shares the rest.
Hashes are computed on first use and cached in the nodes.

Keys are not hashed, so items are sorted by key, and keys with a common prefix (an account's storage) form a subtree.
Keys can have any length up to MAX_KEY_BYTES. A path consists of the nibbles plus one, terminated by 0, so that a key
can be a prefix of another.

Invariants:
- The structure, and thus the root, depends only on the content, not on the order of changes or on deleted items.
- A branch has at least two children. Nodes are immutable, except for their cached hash.
- The root commits to all keys and values. Different contents never share a root.

Source: Morrison, PATRICIA (1968); Ethereum's Merkle Patricia trie (Yellow Paper, appendix D) without RLP, extension
nodes and hashed keys; path copying after Driscoll et al. (1989).

Simplification: because keys are not hashed, an attacker can choose keys that result in a long path (at most one step
per nibble). Most addresses and slots here are hashes, for which this would take as much work as mining.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

import msgspec

from chain.crypto.hashing import HASH_BYTES, digest
from chain.errors import InvalidInput
from chain.units import Hash

MAX_KEY_BYTES: Final = 128
EMPTY_ROOT: Final = digest("trie-empty", b"")
"""The root of an empty trie."""

_FANOUT: Final = 17  # 16 nibbles and the end of the key
_STEPS: Final = bytes.maketrans(b"0123456789abcdef", bytes(range(1, _FANOUT)))


class Leaf(msgspec.Struct, gc=False):
    """An item. Excluded from garbage collection, because nodes are numerous and cannot form cycles."""

    key: bytes
    value: bytes
    hash: Hash | None = None


class Branch(msgspec.Struct, gc=False):
    """A node where keys diverge."""

    prefix: bytes
    """The next steps that all keys below have in common."""
    bitmap: int
    """Bit s is set if there is a child for step s."""
    children: tuple[Node, ...]
    """The existing children, in order of steps."""
    hash: Hash | None = None


Node = Leaf | Branch
Change = tuple[bytes, bytes, bytes | None]
"""Path, key, and new value or None to delete the key."""


def compute_path(key: bytes) -> bytes:
    """Return the path of a key: its nibbles plus one, then 0. Raises InvalidInput if the key is too long."""
    if len(key) > MAX_KEY_BYTES:
        raise InvalidInput("trie key length", len(key), f"at most {MAX_KEY_BYTES} bytes")
    return key.hex().encode().translate(_STEPS) + b"\0"


def hash_leaf(key: bytes, value: bytes) -> Hash:
    """Return the hash of a leaf."""
    return digest(b"trie-leaf", len(key).to_bytes(2) + key + value)


def hash_branch(prefix: bytes, bitmap: int, hashes: Iterable[bytes]) -> Hash:
    """Return the hash of a branch from its children's hashes."""
    return digest(b"trie-branch", b"".join((len(prefix).to_bytes(2), prefix, bitmap.to_bytes(3), *hashes)))


def compute_hash(node: Node) -> Hash:
    """Return the hash of a node, computing missing hashes below it."""
    if node.hash is None:
        if isinstance(node, Leaf):
            node.hash = hash_leaf(node.key, node.value)
        else:
            hashes = [child.hash or compute_hash(child) for child in node.children]
            node.hash = hash_branch(node.prefix, node.bitmap, hashes)
    return node.hash


def _count_common(left: bytes, right: bytes) -> int:
    """Return the length of the common prefix of two paths."""
    length = min(len(left), len(right))
    unlike = int.from_bytes(left[:length]) ^ int.from_bytes(right[:length])
    return length - (unlike.bit_length() + 7) // 8


def _get_rest(node: Node, depth: int) -> bytes:
    """Return the steps from ``depth`` that all keys in the node have in common."""
    return compute_path(node.key)[depth:] if isinstance(node, Leaf) else node.prefix


def _open(node: Node | None, rest: bytes, common: int) -> tuple[int, list[Node]]:
    """Return bitmap and children of the node as a branch after ``common`` of its shared steps."""
    if node is None:
        return 0, []
    if isinstance(node, Leaf):
        return 1 << rest[common], [node]
    if common == len(rest):
        return node.bitmap, list(node.children)
    return 1 << rest[common], [Branch(rest[common + 1 :], node.bitmap, node.children)]


def _join(prefix: bytes, bitmap: int, children: list[Node]) -> Node | None:
    """Return the canonical node for these children: None, the only child with its path restored, or a branch."""
    if len(children) > 1:
        return Branch(prefix, bitmap, tuple(children))
    only = children[0] if children else None
    if only is None or isinstance(only, Leaf):
        return only
    step = bytes((bitmap.bit_length() - 1,))
    return Branch(prefix + step + only.prefix, only.bitmap, only.children)


def _update(node: Node | None, changes: list[Change], depth: int) -> Node | None:
    """Apply changes, sorted by path with distinct keys, to a node at ``depth``. Return the new node."""
    path, key, value = changes[0]
    if len(changes) == 1 and (node is None or (isinstance(node, Leaf) and node.key == key)):
        if node is not None and node.value == value:
            return node
        return None if value is None else Leaf(key, value)
    rest = path[depth:] if node is None else _get_rest(node, depth)
    common = len(rest) and min(_count_common(rest, path[depth:]), _count_common(rest, changes[-1][0][depth:]))
    return _update_children(node, rest, common, changes, depth)


def _update_children(node: Node | None, rest: bytes, common: int, changes: list[Change], depth: int) -> Node | None:
    """Split the node where the changes diverge from it or from each other, and apply them to its children."""
    bitmap, children = _open(node, rest, common)
    at = depth + common
    start = 0
    same = True
    while start < len(changes):
        step = changes[start][0][at]
        end = start + 1
        while end < len(changes) and changes[end][0][at] == step:
            end += 1
        bit = 1 << step
        index = (bitmap & (bit - 1)).bit_count()
        old = children[index] if bitmap & bit else None
        new = _update(old, changes[start:end], at + 1)
        if new is not old:
            children[index : index + (old is not None)] = () if new is None else (new,)
            bitmap = bitmap | bit if new is not None else bitmap & ~bit
            same = False
        start = end
    return node if same else _join(rest[:common], bitmap, children)


def _iterate(node: Node) -> Iterator[tuple[bytes, bytes]]:
    stack = [node]
    while stack:
        node = stack.pop()
        if isinstance(node, Leaf):
            yield node.key, node.value
        else:
            stack.extend(reversed(node.children))


Difference = tuple[bytes, bytes | None, bytes | None]
"""A key, and its value in each of the two tries; None if missing."""


def _diff(left: Node | None, right: Node | None, depth: int) -> Iterator[Difference]:
    if left is right:
        return
    if left is None or right is None:
        for key, value in _iterate(left or right):  # type: ignore[arg-type]  # they are not both None
            yield (key, None, value) if left is None else (key, value, None)
        return
    if compute_hash(left) == compute_hash(right):
        return
    if isinstance(left, Leaf) and isinstance(right, Leaf) and left.key == right.key:
        yield left.key, left.value, right.value
        return
    rests = _get_rest(left, depth), _get_rest(right, depth)
    common = _count_common(*rests)
    (left_bitmap, lefts) = _open(left, rests[0], common)
    (right_bitmap, rights) = _open(right, rests[1], common)
    for step in range(_FANOUT):
        bit = 1 << step
        if (left_bitmap | right_bitmap) & bit:
            yield from _diff(
                lefts.pop(0) if left_bitmap & bit else None,
                rights.pop(0) if right_bitmap & bit else None,
                depth + common + 1,
            )


class TrieStep(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A branch on the path to a key."""

    prefix: bytes
    bitmap: int
    hashes: tuple[bytes, ...]


class TrieProof(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A proof of a key's value, or of its absence."""

    steps: tuple[TrieStep, ...]
    """The branches from the root towards the key."""
    item: tuple[bytes, bytes] | None
    """The leaf at the end of the path, or None if there is no child for the next step."""


def verify_proof(root: bytes, key: bytes, value: bytes | None, proof: TrieProof) -> bool:
    """Return whether a proof is valid for this root, key and value (None: absence).

    Malformed proofs are not valid. Raises InvalidInput if the key is too long.
    """
    path = compute_path(key)
    depth = 0
    expected: bytes | None = root
    for step in proof.steps:
        if expected is None or not _is_well_formed(step):
            return False
        if hash_branch(step.prefix, step.bitmap, step.hashes) != expected:
            return False
        is_below = path.startswith(step.prefix, depth)
        depth += len(step.prefix)
        bit = 1 << path[depth] if is_below and depth < len(path) else 0
        expected = step.hashes[(step.bitmap & (bit - 1)).bit_count()] if step.bitmap & bit else None
        depth += 1
    if proof.item is None:
        return value is None and (expected is None or expected == EMPTY_ROOT)
    found_key, found_value = proof.item
    if expected != hash_leaf(found_key, found_value):
        return False
    return value == found_value if found_key == key else value is None


def _is_well_formed(step: TrieStep) -> bool:
    return (
        0 < step.bitmap < 1 << _FANOUT
        and step.bitmap.bit_count() == len(step.hashes)
        and len(step.prefix) <= 2 * MAX_KEY_BYTES
        and all(len(found) == HASH_BYTES for found in step.hashes)
    )


class Trie:
    """An immutable version of the trie. Changes return new versions that share the unchanged parts."""

    __slots__ = ("_top",)

    def __init__(self, items: Mapping[bytes, bytes] | Iterable[tuple[bytes, bytes]] = ()) -> None:
        self._top: Node | None = None
        self._top = self.put_many(items)._top

    @property
    def root(self) -> Hash:
        """The root hash, computed on first use."""
        return EMPTY_ROOT if self._top is None else compute_hash(self._top)

    def get(self, key: bytes) -> bytes | None:
        """Return the value of a key, or None."""
        path = compute_path(key)
        depth = 0
        node = self._top
        while isinstance(node, Branch):
            depth += len(node.prefix)  # no comparison needed, as leaves store the full key
            bit = 1 << path[depth] if depth < len(path) else 0
            if not node.bitmap & bit:
                return None
            node = node.children[(node.bitmap & (bit - 1)).bit_count()]
            depth += 1
        return node.value if isinstance(node, Leaf) and node.key == key else None

    def put(self, key: bytes, value: bytes) -> Trie:
        """Return a version with this value for the key."""
        return self._change([(compute_path(key), key, value)])

    def delete(self, key: bytes) -> Trie:
        """Return a version without the key."""
        return self._change([(compute_path(key), key, None)])

    def put_many(self, items: Mapping[bytes, bytes | None] | Iterable[tuple[bytes, bytes | None]]) -> Trie:
        """Return the version after several changes; None deletes a key.

        Each affected node is copied only once. For duplicate keys, the last value counts.
        """
        changes = {compute_path(key): (key, value) for key, value in dict(items).items()}
        return self._change([(path, *changes[path]) for path in sorted(changes)])

    def items(self, prefix: bytes = b"") -> Iterator[tuple[bytes, bytes]]:
        """Yield the items whose keys start with ``prefix``, in order of keys."""
        path = compute_path(prefix)[:-1]
        depth = 0
        node = self._top
        while isinstance(node, Branch) and depth + len(node.prefix) < len(path):
            depth += len(node.prefix)
            bit = 1 << path[depth]
            if not node.bitmap & bit:
                return
            node = node.children[(node.bitmap & (bit - 1)).bit_count()]
            depth += 1
        for item in _iterate(node) if node else ():
            if not item[0].startswith(prefix):
                return  # either all items below a node have the prefix, or none
            yield item

    def diff(self, other: Trie) -> Iterator[Difference]:
        """Yield ``(key, value here, value there)`` where the tries differ, by key. Equal subtrees are skipped."""
        return _diff(self._top, other._top, 0)

    def prove(self, key: bytes) -> TrieProof:
        """Return a proof of the key's value or absence, for ``verify_proof``."""
        path = compute_path(key)
        depth = 0
        node = self._top
        steps = []
        while isinstance(node, Branch):
            steps.append(TrieStep(node.prefix, node.bitmap, tuple(compute_hash(child) for child in node.children)))
            depth += len(node.prefix)
            bit = 1 << path[depth] if path.startswith(node.prefix, depth - len(node.prefix)) else 0
            node = node.children[(node.bitmap & (bit - 1)).bit_count()] if node.bitmap & bit else None
            depth += 1
        return TrieProof(tuple(steps), (node.key, node.value) if isinstance(node, Leaf) else None)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Trie) and self.root == other.root

    def __hash__(self) -> int:
        return hash(self.root)

    def _change(self, changes: list[Change]) -> Trie:
        top = _update(self._top, changes, 0) if changes else self._top
        if top is self._top:
            return self
        trie = Trie.__new__(Trie)
        trie._top = top
        return trie


EMPTY_TRIE: Final = Trie()
