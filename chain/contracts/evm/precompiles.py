"""Precompiled contracts at the addresses 1 to 9 and 256.

ECRECOVER, SHA-256, RIPEMD-160 and IDENTITY (Yellow Paper, appendix E), MODEXP (EIP-198, gas by EIP-2565; since Osaka by
EIP-7883, with sizes limited by EIP-7823), addition, multiplication and pairings on BN254 (EIP-196 and 197, gas by
EIP-1108), BLAKE2F (EIP-152), and since Osaka secp256r1 signatures (EIP-7951).

Simplification: KZG (10, EIP-4844) and BLS12-381 (11 to 17, EIP-2537) halt with a reason of their own, unless the
context asks for those in bls12_381.py. Their addresses are warm, as the fork requires.
"""

import hashlib
from collections.abc import Callable
from functools import cache
from types import SimpleNamespace
from typing import Any, Final

from chain.contracts.evm import bn254
from chain.contracts.evm.authorization import recover_address
from chain.contracts.evm.blake2 import compress_in_turns
from chain.contracts.evm.bls12_381 import BLS_PRECOMPILES
from chain.contracts.evm.forks import FORK_RULES, Fork
from chain.contracts.evm.frame import Frame, GiveWay, use_gas
from chain.contracts.evm.gas import count_words
from chain.contracts.evm.message import ExceptionalHalt, Halt

Precompile = Callable[[Frame], bytes]

_LAST: Final = 17
_PAIRING_BYTES: Final = 192
_MODEXP_BYTES: Final = 1024
"""Maximum size of each number (EIP-7823)."""
_P256: Final = 2**256 - 2**224 + 2**192 + 2**96 - 1
"""The field prime of secp256r1."""
_STEP_GAS: Final = 20_000
"""Approximate gas of an exponentiation that runs without a pause, in less than 10 ms."""


def _read(frame: Frame, offset: int, size: int) -> bytes:
    """Return a range of the input, padded with zeros."""
    return bytes(frame.data[offset : offset + size]).ljust(size, b"\0")


def _read_number(frame: Frame, offset: int, size: int) -> int:
    """Return a range of the input as a number, without allocating the padding."""
    chunk = bytes(frame.data[offset : offset + size])
    return int.from_bytes(chunk) << 8 * (size - len(chunk))


def ecrecover(frame: Frame) -> bytes:
    """Return the address that signed a digest with secp256k1, or nothing."""
    use_gas(frame, 3000)
    digest = _read(frame, 0, 32)
    v = _read_number(frame, 32, 32)
    r = _read_number(frame, 64, 32)
    s = _read_number(frame, 96, 32)
    address = recover_address(digest, v - 27, r, s) if v in (27, 28) else None
    return b"" if address is None else address.rjust(32, b"\0")


def sha256(frame: Frame) -> bytes:
    """Return the SHA-256 of the input."""
    use_gas(frame, 60 + 12 * count_words(len(frame.data)))
    return hashlib.sha256(frame.data).digest()


@cache
def _load_ripemd160() -> Any:
    from Crypto.Hash import RIPEMD160  # not available in hashlib with OpenSSL 3

    return RIPEMD160


def ripemd160(frame: Frame) -> bytes:
    """Return the RIPEMD-160 of the input, left-padded."""
    use_gas(frame, 600 + 120 * count_words(len(frame.data)))
    digest: bytes = _load_ripemd160().new(bytes(frame.data)).digest()
    return digest.rjust(32, b"\0")


def identity(frame: Frame) -> bytes:
    """Return the input."""
    use_gas(frame, 15 + 3 * count_words(len(frame.data)))
    return bytes(frame.data)


def count_modexp_words(base_size: int, modulus_size: int) -> int:
    """Return the 8-byte words of the longer number. Each bit of the exponent costs a third of their square."""
    return (max(base_size, modulus_size) + 7) // 8


def compute_modexp_gas(
    base_size: int, exponent_size: int, modulus_size: int, exponent_head: int, fork: Fork = "prague"
) -> int:
    """Return the gas of a modular exponentiation (EIP-2565 and 7883). ``exponent_head`` is its first 32 bytes."""
    words = count_modexp_words(base_size, modulus_size)
    is_old = not FORK_RULES[fork].has_modexp_repricing
    steps = max(exponent_head.bit_length() - 1, 0) + (8 if is_old else 16) * max(exponent_size - 32, 0)
    if is_old:
        return max(200, words * words * max(steps, 1) // 3)
    return max(500, (2 * words * words if words > 4 else 16) * max(steps, 1))


def modexp(frame: Frame) -> bytes:
    """Return base ** exponent mod modulus. The input starts with the sizes of the three numbers."""
    base_size, exponent_size, modulus_size = (_read_number(frame, offset, 32) for offset in (0, 32, 64))
    exponent_at = 96 + base_size
    modulus_at = 96 + base_size + exponent_size
    head = _read_number(frame, exponent_at, min(exponent_size, 32))
    fork = frame.execution.context.fork
    if FORK_RULES[fork].has_modexp_size_limit and max(base_size, exponent_size, modulus_size) > _MODEXP_BYTES:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    use_gas(frame, compute_modexp_gas(base_size, exponent_size, modulus_size, head, fork))
    if modulus_size == 0:
        return b""
    modulus = _read_number(frame, modulus_at, modulus_size)
    if modulus == 0:
        return bytes(modulus_size)
    base = _read_number(frame, 96, base_size)
    exponent = _read_number(frame, exponent_at, exponent_size)
    words = count_modexp_words(base_size, modulus_size)
    step_bits = max(1, 3 * _STEP_GAS // (words * words))
    return compute_power(base, exponent, modulus, step_bits, frame.execution.give_way).to_bytes(modulus_size)


def compute_power(base: int, exponent: int, modulus: int, step_bits: int, give_way: GiveWay | None) -> int:
    """Return base ** exponent mod modulus, calling ``give_way`` every few bits of the exponent."""
    if give_way is None or exponent.bit_length() <= step_bits:
        return pow(base, exponent, modulus)
    result = 1 % modulus
    base = base % modulus
    mask = (1 << step_bits) - 1
    for shift in range((exponent.bit_length() - 1) // step_bits * step_bits, -1, -step_bits):
        step = pow(base, exponent >> shift & mask, modulus)
        give_way()
        result = pow(result, 1 << step_bits, modulus)
        give_way()
        result = result * step % modulus
        give_way()
    return result


def _read_point(frame: Frame, offset: int) -> bn254.Point:
    x = _read_number(frame, offset, 32)
    y = _read_number(frame, offset + 32, 32)
    if x == y == 0:
        return None
    if x >= bn254.P or y >= bn254.P or not bn254.is_on_curve(x, y):
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    return x, y


def _read_twist_point(frame: Frame, offset: int) -> bn254.TwistPoint:
    """Return a point of the subgroup. The input has the imaginary part first."""
    b, a, d, c = (_read_number(frame, offset + start, 32) for start in (0, 32, 64, 96))
    if a == b == c == d == 0:
        return None
    if max(a, b, c, d) >= bn254.P or not bn254.is_on_twist((a, b), (c, d)):
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    if not bn254.is_in_subgroup(((a, b), (c, d))):
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    return (a, b), (c, d)


def _write_point(point: bn254.Point) -> bytes:
    x, y = point or (0, 0)
    return x.to_bytes(32) + y.to_bytes(32)


def ecadd(frame: Frame) -> bytes:
    """Return the sum of two points on BN254."""
    use_gas(frame, 150)
    return _write_point(bn254.add(_read_point(frame, 0), _read_point(frame, 64)))


def ecmul(frame: Frame) -> bytes:
    """Return a multiple of a point on BN254."""
    use_gas(frame, 6000)
    return _write_point(bn254.multiply(_read_point(frame, 0), _read_number(frame, 64, 32)))


def ecpairing(frame: Frame) -> bytes:
    """Return 1 if the product of the BN254 pairings is one, otherwise 0."""
    count, rest = divmod(len(frame.data), _PAIRING_BYTES)
    use_gas(frame, 45_000 + 34_000 * count)
    if rest:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    give_way = frame.execution.give_way
    pairs = []
    for offset in range(0, len(frame.data), _PAIRING_BYTES):
        pairs.append((_read_point(frame, offset), _read_twist_point(frame, offset + 64)))
        if give_way is not None:
            give_way()
    return int(bn254.is_product_one(pairs, give_way)).to_bytes(32)


def blake2f(frame: Frame) -> bytes:
    """Apply the BLAKE2b compression function with a given number of rounds."""
    if len(frame.data) != 213:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    data = bytes(frame.data)
    use_gas(frame, int.from_bytes(data[:4]))
    if data[212] > 1:
        raise ExceptionalHalt(Halt.INVALID_PARAMETER)
    words = [int.from_bytes(data[offset : offset + 8], "little") for offset in range(4, 212, 8)]
    rounds = int.from_bytes(data[:4])
    final = bool(data[212])
    give_way = frame.execution.give_way
    return compress_in_turns(
        rounds, state=words[:8], block=words[8:24], offsets=words[24:], final=final, give_way=give_way
    )


def p256verify(frame: Frame) -> bytes:
    """Return 1 if a secp256r1 signature, as made by phones and passkeys, is valid; otherwise nothing."""
    use_gas(frame, 6900)
    data = bytes(frame.data)
    if len(data) != 160:
        return b""
    from Crypto.PublicKey import ECC
    from Crypto.Signature import DSS

    x, y = int.from_bytes(data[96:128]), int.from_bytes(data[128:])
    if max(x, y) >= _P256 and not FORK_RULES[frame.execution.context.fork].reduces_p256_coordinates:
        return b""
    x %= _P256
    y %= _P256
    if x == y == 0:
        return b""  # some versions of the library take this for the point at infinity, and accept it as a key
    try:
        key = ECC.construct(curve="p256", point_x=x, point_y=y)
        # this mode accepts any digest; verification is the same in all modes
        DSS.new(key, "deterministic-rfc6979").verify(SimpleNamespace(digest=lambda: data[:32]), data[32:96])
    except ValueError:  # not on the curve, or an invalid signature
        return b""
    return b"\1".rjust(32, b"\0")


def refuse(frame: Frame) -> bytes:  # noqa: ARG001
    """Halt because this precompile is not supported."""
    raise ExceptionalHalt(Halt.PRECOMPILE_NOT_SUPPORTED)


_PRAGUE: Final[dict[int, Precompile]] = {
    **dict.fromkeys(range(1, _LAST + 1), refuse),
    1: ecrecover,
    2: sha256,
    3: ripemd160,
    4: identity,
    5: modexp,
    6: ecadd,
    7: ecmul,
    8: ecpairing,
    9: blake2f,
}
_OSAKA: Final = {**_PRAGUE, 256: p256verify}
PRECOMPILES: Final[dict[Fork, dict[int, Precompile]]] = {
    fork: _OSAKA if rules.has_p256verify else _PRAGUE for fork, rules in FORK_RULES.items()
}
"""By address. All are warm from the start of a transaction."""
PRECOMPILES_WITH_BLS: Final = {fork: table | BLS_PRECOMPILES for fork, table in PRECOMPILES.items()}
