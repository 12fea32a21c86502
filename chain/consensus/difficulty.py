"""Bitcoin's difficulty: compact targets and retargeting, including the off-by-one error.

A header's hash, as a 256-bit integer, must not exceed the target. Headers store the target in 32 "compact" bits: one
byte of exponent and three of mantissa. Every ``window`` blocks the target is scaled by the window's actual duration
over its expected one, by at most a factor of four. The actual duration covers only ``window - 1`` intervals, so with
exponential intervals the equilibrium is ``interval * window / (window - 2)``.

Source: Bitcoin Core, ``src/arith_uint256.cpp`` (SetCompact, GetCompact) and ``src/pow.cpp``
(CalculateNextWorkRequired).
"""

from typing import Final

MAX_HASH: Final = (1 << 256) - 1
BITCOIN_POW_LIMIT: Final = 0xFFFF << 208
"""The easiest target on Bitcoin's main network: 1d00ffff in compact form."""
MAX_ADJUSTMENT: Final = 4


def decode_compact(bits: int) -> int:
    """Return the target of compact ``bits``, or 0, which no hash meets, if they are negative or overflow."""
    exponent = bits >> 24
    mantissa = bits & 0x7FFFFF
    if bits & 0x800000 and mantissa:
        return 0
    target = mantissa >> 8 * (3 - exponent) if exponent <= 3 else mantissa << 8 * (exponent - 3)
    return target if target <= MAX_HASH else 0


def encode_compact(target: int) -> int:
    """Return the compact bits of a target, truncated to its three leading bytes."""
    exponent = (target.bit_length() + 7) // 8
    mantissa = target << 8 * (3 - exponent) if exponent <= 3 else target >> 8 * (exponent - 3)
    if mantissa & 0x800000:  # the sign bit must stay clear
        mantissa = mantissa >> 8
        exponent = exponent + 1
    return exponent << 24 | mantissa


def compute_work(target: int) -> int:
    """Return the expected number of hashes to meet a target, like Bitcoin Core's GetBlockProof."""
    return (1 << 256) // (target + 1)


def compute_next_bits(bits: int, timespan: int, target_timespan: int, pow_limit: int = BITCOIN_POW_LIMIT) -> int:
    """Return the bits of the next window.

    ``timespan`` is the time between the ending window's first and last header, ``target_timespan`` its expected
    duration, both in the same unit. Bitcoin uses seconds and a target of 14 days.
    """
    timespan = max(target_timespan // MAX_ADJUSTMENT, min(timespan, target_timespan * MAX_ADJUSTMENT))
    target = decode_compact(bits) * timespan // target_timespan
    return encode_compact(min(target, pow_limit))
