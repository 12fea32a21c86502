"""The figure ``hash``: an input, the 256 bits of its hash, and a scale on which each try leaves a dot.

From afar, it shows what many tries add up to: boxes that fill, a lottery for blocks, or the work in some branches.
"""

from collections.abc import Sequence
from typing import Final

import msgspec

from app.base.formatting import count_zeros
from app.figures.model import Figure, Part, State
from app.figures.ruler import Ruler

HASH_BITS: Final = 256
DIGIT_BITS: Final = 4
BOX_DIGITS: Final = 2
BOXES: Final = 256
FLIPPED: Final = "f"
MET: Final = "m"
MISSED: Final = "x"
TARGET: Final = "target"
PREVIOUS: Final = "previous"
NEXT: Final = "next"


class Digest(Part, frozen=True):
    """A hash. Its label says whose it is."""

    digits: str
    bits: str
    """A character per bit: 0 or 1, ``FLIPPED``, or ``MET`` and ``MISSED`` where a value is required."""
    text: str = ""
    """What was hashed, if that is known and not the figure's input."""
    marked: int = 0
    """How many leading digits decide."""


class Input(Part, frozen=True):
    """What is hashed: a fixed text, and an ending that the learner changes. With a ``Type``, the ending is typed."""

    text: str
    ending: str
    neighbours: tuple[str, ...] = ()
    """If the ending is on a wheel, what ``PREVIOUS`` and ``NEXT`` turn it to."""


class Tick(msgspec.Struct, frozen=True):
    """A label below a scale."""

    position: float
    label: str


class Target(Part, frozen=True):
    """The stretch of a scale that counts. Dragging it moves its start."""

    start: float
    end: float


class Scale(msgspec.Struct, frozen=True, kw_only=True):
    """Positions on it run from 0 to ``size``."""

    size: int
    has_zones: bool = False
    """Whether it is divided at each whole number."""
    ticks: tuple[Tick, ...]
    label: str
    """What the dots are."""
    dots: tuple[float, ...]
    latest: float | None = None
    """The position of the hash on show."""
    reading: str = ""
    state: State = "yours"
    """That of the latest try and of the reading."""
    target: Target | None = None


class Hashed(Part, frozen=True):
    """A text and the beginning of its hash. Its label says whose it is."""

    text: str
    digits: str


class Boxes(msgspec.Struct, frozen=True, kw_only=True):
    """A box for each way in which a hash can begin, from 00 to ff."""

    texts: tuple[Hashed, ...]
    filled: tuple[int, ...]
    """The boxes that earlier tries have landed in."""
    latest: int
    wanted: int | None
    """The box that has to be hit, if only one will do."""
    is_match: bool
    label: str
    reading: str


class Miner(Part, frozen=True):
    """A name under which some machines mine."""

    machines: int
    note: str


class Lottery(msgspec.Struct, frozen=True, kw_only=True):
    """Miners, and who wins each of the next blocks."""

    miners: tuple[Miner, ...]
    blocks: tuple[State, ...]
    """``yours``, ``pending`` for one that is only expected to be, or else ``plain``."""
    label: str
    reading: str
    rulers: tuple[Ruler, ...]


class Link(Part, frozen=True):
    """A header in a branch."""

    size: float
    """Its share of the figure's width."""


class Branch(Part, frozen=True):
    """Headers that follow each other."""

    links: tuple[Link, ...]
    note: str


class Offers(msgspec.Struct, frozen=True, kw_only=True):
    """Branches that begin at the same block, and compete for a node."""

    label: str
    branches: tuple[Branch, ...]
    ruler: Ruler | None


class HashFigure(Figure, frozen=True, kw_only=True, tag="hash"):
    """One hash, or two side by side. Without any, it has boxes, a lottery or offers."""

    digests: tuple[Digest, ...] = ()
    input: Input | None = None
    scale: Scale | None = None
    boxes: Boxes | None = None
    lottery: Lottery | None = None
    offers: Offers | None = None


def format_bits(digest: bytes) -> str:
    """Return the bits of a hash as zeros and ones."""
    return f"{int.from_bytes(digest):0{HASH_BITS}b}"


def count_flipped(left: bytes, right: bytes) -> int:
    """Count the bits in which two hashes differ."""
    return (int.from_bytes(left) ^ int.from_bytes(right)).bit_count()


def mark_flipped(digest: bytes, other: bytes) -> str:
    """Return the bits of a hash, with those marked that differ from another's."""
    pairs = zip(format_bits(digest), format_bits(other), strict=True)
    return "".join(bit if bit == other_bit else FLIPPED for bit, other_bit in pairs)


def mark_beginning(digest: bytes, required: bytes, digits: int) -> str:
    """Return the bits of a hash whose first digits have to be those of another."""
    bits = format_bits(digest)
    length = digits * DIGIT_BITS
    pairs = zip(bits[:length], format_bits(required), strict=False)
    return "".join(MET if bit == wanted else MISSED for bit, wanted in pairs) + bits[length:]


def build_mined_digest(label: str, digest: bytes, zeros: int) -> Digest:
    """Return a hash that has to begin with some zeros."""
    state: State = "holds" if count_zeros(digest.hex()) >= zeros else "broken"
    bits = mark_beginning(digest, bytes(len(digest)), zeros)
    return Digest("hash", label, state, digest.hex(), bits, marked=zeros, tags=(f"digits={digest.hex()}",))


def build_flipped_scale(earlier: Sequence[int], latest: int | None, label: str) -> Scale:
    """Return the scale of how many bits some tries have flipped."""
    return Scale(
        size=HASH_BITS,
        ticks=(Tick(0, "no bits"), Tick(HASH_BITS / 2, "half"), Tick(HASH_BITS, f"all {HASH_BITS}")),
        label=label,
        dots=tuple(earlier),
        latest=latest,
        reading="" if latest is None else f"{latest} flipped",
    )
