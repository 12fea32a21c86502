"""Real headers of Bitcoin, and forgeries of its first block.

A header is named `main0` to `main5`, or `test0` to `test2` for those of the test network, testnet3.
"""

import struct
from functools import lru_cache
from hashlib import sha256
from itertools import count, pairwise, takewhile
from typing import TYPE_CHECKING, Final, NamedTuple

from app.course.probe import Probe
from chain.errors import InvalidInput

if TYPE_CHECKING:
    from app.views.explorer.inspector.blocks import RealBlock

HEADLINE: Final = "The Times 03/Jan/2009 Chancellor on brink of second bailout for banks"
REAL_ZEROS: Final = 8
"""The leading zeros of the easiest target that Bitcoin allows, which all these headers have."""
TRIES: Final = 4096
"""The nonces that a forger tries."""
EASY_ZEROS: Final = 3
"""The leading zeros of a target that a forger meets in an instant."""
FORGERIES: Final = ("none", "payment", "root", "target")
"""How far a forger goes. Each also does what those before it do."""
VERSION: Final = (1).to_bytes(4, "little")
NO_HASH: Final = bytes(32)


class _Mined(NamedTuple):
    """What a header has besides its parent's hash, version 1 and the easiest target."""

    root: str
    time_s: int
    nonce: int


_FIRST_ROOT: Final = "4a5e1e4baab89f3a32518a88c31bc87f618f76673e2cc77ab2127b7afdeda33b"
_CHAINS: Final = {
    "main": (
        _Mined(_FIRST_ROOT, 1231006505, 2083236893),
        _Mined("0e3e2357e806b6cdb1f70b54c3a3a17b6714ee1f0e68bebb44a74b1efd512098", 1231469665, 2573394689),
        _Mined("9b0fc92260312ce44e74ef369f5c66bbb85848f2eddd5a7a1cde251e54ccfdd5", 1231469744, 1639830024),
        _Mined("999e1c837c76a1b7fbb7e57baf87b309960f5ffefbf2a9b95dd890602272f644", 1231470173, 1844305925),
        _Mined("df2b060fa2e5e9c8ed5eaf6a45c13753ec8c63282b2688322eba40cd98ea067a", 1231470988, 2850094635),
        _Mined("63522845d294ee9b0188ae5cac91bf389a0c3723f084ca1025e7d9cdfe481ce1", 1231471428, 2011431709),
    ),
    "test": (
        _Mined(_FIRST_ROOT, 1296688602, 414098458),
        _Mined("f0315ffc38709d70ad5647e22048358dd3745f3ce3874223c80a7c92fab0c8ba", 1296688928, 1924588547),
        _Mined("20222eb90f5895556926c112bb5aa0df4ab5abc3107e21a6950aec3b2e3541e2", 1296688946, 875942400),
    ),
}


class Header(NamedTuple):
    """The two hashes by which a header is coupled, in the order in which explorers show them."""

    parent: bytes
    hash: bytes


def hash_header(raw: bytes) -> bytes:
    """Return the hash of a header's 80 bytes."""
    return sha256(sha256(raw).digest()).digest()[::-1]


def encode_target(zeros: int) -> str:
    """Return the bits of the target that begins with some zeros, followed by ffff. Raises InvalidInput."""
    if not 1 <= zeros <= REAL_ZEROS:
        raise InvalidInput("zeros", zeros, between=(1, REAL_ZEROS))
    size = 33 - (zeros + 1) // 2
    return f"{size:02x}{'0ffff0' if zeros % 2 else '00ffff'}"


@lru_cache(maxsize=16)
def read_header(name: str) -> Header:
    """Return a real header. Raises InvalidInput."""
    names = {f"{chain}{height}": (chain, height) for chain, mined in _CHAINS.items() for height in range(len(mined))}
    if name not in names:
        raise InvalidInput("header", name, choices=names)
    chain, height = names[name]
    parent = read_header(f"{chain}{height - 1}").hash if height else NO_HASH
    mined = _CHAINS[chain][height]
    return Header(parent, _hash_mined(parent, mined, REAL_ZEROS))


def _hash_mined(parent: bytes, mined: _Mined, zeros: int) -> bytes:
    bits = int(encode_target(zeros), 16)
    root = bytes.fromhex(mined.root)
    return hash_header(VERSION + parent[::-1] + root[::-1] + struct.pack("<III", mined.time_s, bits, mined.nonce))


@lru_cache(maxsize=32)
def _describe_copy(height: int, forgery: str) -> dict[str, str]:
    """Return what can be read from a copy of a real block, or computed from it. Raises InvalidInput."""
    if forgery not in FORGERIES:
        raise InvalidInput("forgery", forgery, choices=FORGERIES)
    parent = read_header(f"main{height}").parent
    real = _CHAINS["main"][height]
    # Only the headers are at hand, so any other hash stands for the root of the changed transactions.
    computed = real.root if forgery == "none" else hash_header(bytes.fromhex(real.root)).hex()
    mined = real._replace(root=computed) if forgery in ("root", "target") else real
    zeros = REAL_ZEROS
    if forgery == "target":
        zeros = EASY_ZEROS
        tries = (mined._replace(nonce=nonce) for nonce in count())
        mined = next(tried for tried in tries if _hash_mined(parent, tried, zeros).hex().startswith("0" * zeros))
    digest = _hash_mined(parent, mined, zeros).hex()
    beginning = f"{digest[:4]} {digest[4:8]} {digest[8:12]}"
    return {"zeros": str(zeros), "root": mined.root[:4], "hash": beginning, "computed root": computed[:4]}


@lru_cache(maxsize=32)
def forge_block(headline: str, rooted: str, zeros: int = REAL_ZEROS, nonce: int | None = None) -> RealBlock:
    """Return the first block with a headline, the Merkle root of another one, and a target. Raises InvalidInput."""
    from app.views.explorer.inspector.workbench import edit_genesis

    bits = encode_target(zeros)
    root = edit_genesis(headline=rooted, root=NO_HASH.hex(), bits=bits, nonce=0).tree[-1][0]
    nonce = _CHAINS["main"][0].nonce if nonce is None else nonce
    return edit_genesis(headline=headline, root=root.hex(), bits=bits, nonce=nonce)


@lru_cache(maxsize=REAL_ZEROS)
def try_nonces(headline: str, zeros: int) -> tuple[bytes, ...]:
    """Return the hashes of a forged block's first nonces. The target is in the header, so each has its own."""
    before_nonce = forge_block(headline, headline, zeros).raw[:76]
    return tuple(hash_header(before_nonce + nonce.to_bytes(4, "little")) for nonce in range(TRIES))


def mine_block(headline: str, zeros: int) -> RealBlock:
    """Return a forged block with the best of those nonces. Raises InvalidInput."""
    hashes = try_nonces(headline, zeros)
    return forge_block(headline, headline, zeros, hashes.index(min(hashes)))


def passes(block: RealBlock, check: str) -> bool:
    """Return whether a block passes one of the inspector's checks."""
    return any(found.name == check and found.finding == "ok" for found in block.checks)


def measure_edited_passes(_: Probe, check: str, headline: str, rooted: str) -> bool:
    """Return whether the first block passes a check with a headline, and the Merkle root of the same or another one."""
    return passes(forge_block(str(headline).strip(), str(rooted).strip()), check)


def measure_mined_passes(_: Probe, check: str, headline: str, zeros: int) -> bool:
    """Return whether it passes with a headline, a target of 1 to 8 zeros, and the best of 4096 nonces."""
    return passes(mine_block(str(headline), int(zeros)), check)


def measure_hardest_target(probe: Probe, headline: str) -> int:
    """Return the most zeros with which that block passes the check `proof of work`."""
    targets = range(REAL_ZEROS, 0, -1)
    return next((zeros for zeros in targets if measure_mined_passes(probe, "proof of work", headline, zeros)), 0)


def measure_header_hash(_: Probe, name: str, digits: int = 64) -> str:
    """Return the first digits of a real header's hash."""
    return read_header(str(name)).hash.hex()[:digits]


def measure_linked_headers(_: Probe, trusted: str, names: str) -> int:
    """Return how many of some real headers follow a trusted one, each naming the one before it as its parent."""
    headers = map(read_header, [str(trusted), *str(names).split()])
    return sum(takewhile(bool, (child.parent == parent.hash for parent, child in pairwise(headers))))


def measure_copied_header(_: Probe, height: int, forgery: str, part: str) -> str:
    """Return the `zeros`, or how the `root`, `hash` or `computed root` begins, in a copy of block 0 to 5. Its forger
    has changed `none` of it, a `payment`, also the `root`, or also the `target`, which a new nonce then meets.
    """
    return _describe_copy(int(height), str(forgery))[str(part)]
