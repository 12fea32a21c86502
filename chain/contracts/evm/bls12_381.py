"""The precompiles on the curve BLS12-381: KZG point evaluation (10, EIP-4844), and 11 to 17 (EIP-2537).

The arithmetic is that of py-arkworks-bls12381, which browsers lack. So only chains for tests have these precompiles.
Without the package, a call raises an exception, because any result would make the run differ between machines.
"""

import hashlib
from collections.abc import Callable
from functools import partial
from typing import Any, Final, NamedTuple

from chain.contracts.evm.frame import Frame, use_gas
from chain.contracts.evm.gas import BLOB_HASH_VERSION
from chain.contracts.evm.message import ExceptionalHalt, Halt
from chain.errors import ChainroomError

P: Final = 0x1A0111EA397FE69A4B1BA7B6434BACD764774B84F38512BF6730D2A0F6B0F6241EABFFFEB153FFFFB9FEFFFFFFFFAAAB
N: Final = 0x73EDA753299D7D483339D80809A1D80553BDA402FFFE5BFEFFFFFFFF00000001
"""The field's prime, and the order of the groups."""
MISSING: Final = (
    "the precompiles 10 to 17 need the package py-arkworks-bls12381, which comes with Python 3.14. "
    "“Systems” in the manual says how to switch"
)
_ELEMENT_BYTES: Final = 64
"""Size of a field element in the input. Its first 16 bytes are zero."""
_PADDING: Final = bytes(16)
_BLOB_ELEMENTS: Final = 4096
_SECRET_IN_G2: Final = bytes.fromhex(
    "b5bfd7dd8cdeb128843bc287230af38926187075cbfbefa81009a2ce615ac53d2914e5870cb452d2afaaab24f3499f72"
    "185cbfee53492714734429b7b38608e23926c911cceceac9a36851477ba4c60b087041de621000edc98edada20c1def2"
)
"""The generator of G2 times the secret of Ethereum's trusted setup."""


class _Group(NamedTuple):
    """G1 or G2, with the gas of its operations."""

    name: str
    point_bytes: int
    add_gas: int
    multiply_gas: int
    map_gas: int
    discounts: str
    """Thousandths of ``multiply_gas`` that each point of a sum costs, by their number. The last holds for more."""


_G1: Final = _Group(
    name="G1Point",
    point_bytes=128,
    add_gas=375,
    multiply_gas=12_000,
    map_gas=5500,
    discounts="""
        1000 949 848 797 764 750 738 728 719 712 705 698 692 687 682 677 673 669 665 661 658 654 651 648 645 642 640 637
        635 632 630 627 625 623 621 619 617 615 613 611 609 608 606 604 603 601 599 598 596 595 593 592 591 589 588 586
        585 584 582 581 580 579 577 576 575 574 573 572 570 569 568 567 566 565 564 563 562 561 560 559 558 557 556 555
        554 553 552 551 550 549 548 547 547 546 545 544 543 542 541 540 540 539 538 537 536 536 535 534 533 532 532 531
        530 529 528 528 527 526 525 525 524 523 522 522 521 520 520 519
    """,
)
_G2: Final = _Group(
    name="G2Point",
    point_bytes=256,
    add_gas=600,
    multiply_gas=22_500,
    map_gas=23_800,
    discounts="""
        1000 1000 923 884 855 832 812 796 782 770 759 749 740 732 724 717 711 704 699 693 688 683 679 674 670 666 663
        659 655 652 649 646 643 640 637 634 632 629 627 624 622 620 618 615 613 611 609 607 606 604 602 600 598 597 595
        593 592 590 589 587 586 584 583 582 580 579 578 576 575 574 573 571 570 569 568 567 566 565 563 562 561 560 559
        558 557 556 555 554 553 552 552 551 550 549 548 547 546 545 545 544 543 542 541 541 540 539 538 537 537 536 535
        535 534 533 532 532 531 530 530 529 528 528 527 526 526 525 524 524
    """,
)


def _load(name: str) -> Any:
    """Return a class of the library. Raises ChainroomError."""
    try:
        import py_arkworks_bls12381
    except ImportError:
        raise ChainroomError(MISSING) from None
    return getattr(py_arkworks_bls12381, name)


def _require(is_valid: bool) -> None:
    if not is_valid:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)


def _split(data: bytes, size: int) -> list[bytes]:
    return [data[offset : offset + size] for offset in range(0, len(data), size)]


def _read_elements(data: bytes) -> bytes:
    """Return field elements without their padding."""
    elements = _split(data, _ELEMENT_BYTES)
    _require(all(int.from_bytes(element) < P for element in elements))
    return b"".join(element.removeprefix(_PADDING) for element in elements)


def _decode(decode: Callable[[bytes], Any], data: bytes) -> Any:
    try:
        return decode(data)
    except ValueError:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER) from None


def _read_point(group: _Group, data: bytes, *, in_subgroup: bool) -> Any:
    """Return a point on the curve. Zeros are the point at infinity."""
    kind = _load(group.name)
    if not any(data):
        return kind.identity()
    decode = kind.from_xy_bytes_be if in_subgroup else kind.from_xy_bytes_unchecked_be
    return _decode(decode, _read_elements(data))


def _write_point(point: Any) -> bytes:
    elements = _split(bytes(point.to_xy_bytes_be()), _ELEMENT_BYTES - len(_PADDING))
    return b"".join(_PADDING + element for element in elements)


def _add(group: _Group, frame: Frame) -> bytes:
    _require(len(frame.data) == 2 * group.point_bytes)
    use_gas(frame, group.add_gas)
    first, second = (
        _read_point(group, data, in_subgroup=False) for data in _split(bytes(frame.data), group.point_bytes)
    )
    return _write_point(first + second)


def _sum_multiples(group: _Group, frame: Frame) -> bytes:
    size = group.point_bytes + 32
    count, rest = divmod(len(frame.data), size)
    _require(count > 0 and not rest)
    discount = int(group.discounts.split()[:count][-1])
    use_gas(frame, count * group.multiply_gas * discount // 1000)
    terms = _split(bytes(frame.data), size)
    points = [_read_point(group, term[:-32], in_subgroup=True) for term in terms]
    factors = [_load("Scalar")(int.from_bytes(term[-32:]) % N) for term in terms]
    return _write_point(_load(group.name).multiexp_unchecked(points, factors))


def _check_pairings(frame: Frame) -> bytes:
    size = _G1.point_bytes + _G2.point_bytes
    count, rest = divmod(len(frame.data), size)
    _require(count > 0 and not rest)
    use_gas(frame, 37_700 + 32_600 * count)
    pairs = _split(bytes(frame.data), size)
    firsts = [_read_point(_G1, pair[: _G1.point_bytes], in_subgroup=True) for pair in pairs]
    seconds = [_read_point(_G2, pair[_G1.point_bytes :], in_subgroup=True) for pair in pairs]
    return int(_load("GT").pairing_check(firsts, seconds)).to_bytes(32)


def _map_to_curve(group: _Group, frame: Frame) -> bytes:
    _require(len(frame.data) == group.point_bytes // 2)
    use_gas(frame, group.map_gas)
    kind = _load(group.name)
    convert = kind.map_from_fp_be if group is _G1 else kind.map_from_fp2_be
    return _write_point(convert(_read_elements(bytes(frame.data))))


def _evaluate_point(frame: Frame) -> bytes:
    """Check a proof that the polynomial behind a blob's hash has the value y at z."""
    data = bytes(frame.data)
    _require(len(data) == 192)
    use_gas(frame, 50_000)
    z = int.from_bytes(data[32:64])
    y = int.from_bytes(data[64:96])
    _require(data[:32] == bytes([BLOB_HASH_VERSION]) + hashlib.sha256(data[96:144]).digest()[1:] and max(y, z) < N)
    g1, g2, scalar = map(_load, ("G1Point", "G2Point", "Scalar"))
    commitment, proof = (_read_compressed(point) for point in _split(data[96:], 48))
    divisor = g2.from_compressed_bytes(_SECRET_IN_G2) - g2() * scalar(z)
    _require(_load("GT").pairing_check([commitment - g1() * scalar(y), proof], [-g2(), divisor]))
    return _BLOB_ELEMENTS.to_bytes(32) + N.to_bytes(32)


def _read_compressed(data: bytes) -> Any:
    point = _decode(_load("G1Point").from_compressed_bytes, data)
    _require(bytes(point.to_compressed_bytes()) == data)  # the point at infinity has only one encoding
    return point


BLS_PRECOMPILES: Final[dict[int, Callable[[Frame], bytes]]] = {
    10: _evaluate_point,
    11: partial(_add, _G1),
    12: partial(_sum_multiples, _G1),
    13: partial(_add, _G2),
    14: partial(_sum_multiples, _G2),
    15: _check_pairings,
    16: partial(_map_to_curve, _G1),
    17: partial(_map_to_curve, _G2),
}
