"""A cell is shortened according to what it holds."""

from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.base.cells import shorten_cell
from app.run.contracts.values import format_integer

POWERS = {"k": "e3", "M": "e6", "G": "e9", "T": "e12", " ": ""}


@pytest.mark.parametrize(
    ("text", "width", "kind", "shown"),
    [
        ("20240115 rent", 8, "text", "2024011…"),
        ("0014…6234", 6, "text", "0014…"),
        ("block 20240115", 10, "sentence", "block …"),
        ("1 234 567.5", 6, "quantity", "1.23M"),
        ("day 1 02:14:37.250", 14, "quantity", "day 1 02:14:37"),
        ("day 12 02:14:37.250", 12, "quantity", "day 12 02:14"),
        ("1 234 567.5", 6, "cost", "1.24M"),
        ("1 000 000 000 000 000 000 000 005", 9, "integer", "≈1e24"),
        ("1000000000000000005 wei", 12, "integer", "≈1e18 wei"),
        ("-1 234 567", 7, "integer", "≈-1.23M"),
        ("1.234567 ether", 11, "integer", "≈1.23 ether"),
        ("1 500 000", 6, "integer", "1.5M"),
        ("0x1234567890", 8, "integer", "0x12345…"),
    ],
)
def test_each_kind_is_shortened_in_its_own_way(text, width, kind, shown) -> None:
    assert shorten_cell(text, width, kind) == shown


@given(st.integers(-(2**255), 2**256) | st.integers(1, 10**6).map(lambda number: number * 10**15), st.integers(7, 40))
def test_an_integer_is_marked_if_and_only_if_it_is_rounded(value, width) -> None:
    shown = shorten_cell(format_integer(value), width, "integer")
    read = Decimal(shown.removeprefix("≈").translate(str.maketrans(POWERS)))
    assert len(shown) <= width
    assert shown.startswith("≈") == (read != value)
    assert abs(value) // 2 <= read.copy_abs() <= abs(value)
