"""Compact targets and the retarget, with values from Bitcoin's chain."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.consensus.difficulty import (
    BITCOIN_POW_LIMIT,
    compute_next_bits,
    compute_work,
    decode_compact,
    encode_compact,
)

FORTNIGHT_S = 14 * 24 * 3600


@pytest.mark.parametrize(
    ("first_time_s", "last_time_s", "bits", "expected"),
    [
        (1261130161, 1262152739, 0x1D00FFFF, 0x1D00D86A),  # block 32 256, the first rise
        (1231006505, 1233061996, 0x1D00FFFF, 0x1D00FFFF),  # block 2016: no target is easier
        (1279008237, 1279297671, 0x1C05A3F4, 0x1C0168FD),  # block 68 544: at most four times as hard
    ],
)
def test_retargeting_matches_bitcoins_chain(first_time_s: int, last_time_s: int, bits: int, expected: int) -> None:
    assert compute_next_bits(bits, last_time_s - first_time_s, FORTNIGHT_S) == expected


def test_a_slow_window_makes_the_target_at_most_four_times_as_easy() -> None:
    assert compute_next_bits(0x1B010101, 9 * FORTNIGHT_S, FORTNIGHT_S) == 0x1B040404


@pytest.mark.parametrize(
    ("bits", "target", "encoded"),
    [
        (0x1B04864C, 0x04864C << 192, 0x1B04864C),  # block 100 000
        (0x007ABBCC, 0, 0),  # the exponent says how many bytes of the mantissa count
        (0x017ABBCC, 0x7A, 0x017A0000),
        (0x027ABBCC, 0x7ABB, 0x027ABB00),
        (0x037ABBCC, 0x7ABBCC, 0x037ABBCC),
        (0x047ABBCC, 0x7ABBCC00, 0x047ABBCC),
        (0x06000000, 0, 0),
        (0x0400007F, 0x7F00, 0x027F0000),
        (0x04000080, 0x8000, 0x03008000),  # a leading zero keeps the sign bit clear
        (0x03800001, 0, 0),  # negative
        (0x2100FFFF, 0xFFFF << 240, 0x2100FFFF),
        (0x21010000, 0, 0),  # more than 256 bits
    ],
)
def test_converts_between_targets_and_their_compact_form(bits: int, target: int, encoded: int) -> None:
    assert decode_compact(bits) == target
    assert encode_compact(target) == encoded


def test_the_target_limit_is_1d00ffff_in_compact_form() -> None:
    assert decode_compact(0x1D00FFFF) == BITCOIN_POW_LIMIT
    assert compute_work(BITCOIN_POW_LIMIT) == 0x100010001  # the work of Bitcoin's genesis block


@given(st.integers(min_value=1, max_value=(1 << 256) - 1))
def test_compact_form_has_a_relative_error_below_2_to_the_minus_15(target: int) -> None:
    kept = decode_compact(encode_compact(target))
    assert kept <= target
    assert (target - kept) << 15 <= target


@given(st.integers(min_value=0, max_value=10**9))
def test_retargeting_is_limited_to_a_factor_of_four(timespan: int) -> None:
    bits = 0x1C0FFFFF
    target = decode_compact(compute_next_bits(bits, timespan, FORTNIGHT_S))
    assert decode_compact(bits) // 4 * 0.999 <= target <= decode_compact(bits) * 4
