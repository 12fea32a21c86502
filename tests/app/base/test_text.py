"""Untrusted text, glyphs, and one-line pictures."""

import re
import unicodedata

import pytest
from hypothesis import given
from hypothesis import strategies as st
from rich.cells import cell_len

from app.base import glyphs
from app.base.glyphs import format_short, get_bar, get_sparkline
from app.base.quantities import round_to_fit
from app.base.text import abridge, clean, clip, cut, fit, set_in, wrap


def test_removes_control_and_bidirectional_characters() -> None:
    assert clean("pay\x1b[2J \u202etxt.exe\u2066 a\u200bb\tc\nd") == "pay[2J txt.exe ab c d"


def test_limits_stacked_combining_marks() -> None:
    assert clean("Z" + "\u0301" * 50 + "algo") == "Z\u0301\u0301algo"


def test_markup_stays_text() -> None:
    assert clean("[/foo] [bold]x") == "[/foo] [bold]x"


@given(st.text(max_size=60), st.integers(1, 40))
def test_any_text_fits_and_is_harmless(text: str, limit: int) -> None:
    result = clean(text, limit)
    assert cell_len(result) <= limit
    assert not any(unicodedata.category(char) in {"Cc", "Cf", "Cs", "Zl", "Zp"} for char in result)


@given(st.text(alphabet="ab é漢·", max_size=30), st.integers(1, 20), st.sampled_from(["left", "right", "center"]))
def test_fit_gives_exactly_the_width(text: str, width: int, justify) -> None:
    assert cell_len(fit(text, width, justify)) == width


def test_centers_a_word_in_a_line() -> None:
    assert set_in("812", 8, "─") == "─ 812 ──"
    assert set_in("validator", 6, "─") == "valid…"
    assert cut("validator", 20) == "validator"


def test_every_glyph_is_one_cell_wide_and_has_an_ascii_fallback() -> None:
    names = [value for value in vars(glyphs).values() if isinstance(value, str) and not value.isascii()]
    for char in "".join(name for name in names if len(name) < 12):
        assert cell_len(char) == 1
        assert glyphs.to_ascii(char) != "?"
        assert glyphs.to_ascii(char).isascii()


def test_braille_is_converted_to_ascii_by_density() -> None:
    assert glyphs.to_ascii("⠀⠁⣿") == " .#"


def test_ascii_drops_accents_and_keeps_exponents_apart() -> None:
    assert glyphs.to_ascii("São 5 µs 10⁻⁹ CR 人") == "Sao 5 us 10^-9CR ?"
    assert glyphs.to_ascii("up to 2⁶⁴. ") == "up to 2^64."


def test_draws_sparklines_and_bars() -> None:
    assert get_sparkline([1, 3, 5, 8, 0]) == "▁▃▅█▁"
    assert get_sparkline([], 4) == "    "
    assert get_sparkline(range(100), 3) == "███"
    assert get_bar(0.86, 8) == "██████▉ "
    assert get_bar(2.0, 4) == "████"
    assert get_bar(-1.0, 4) == "    "


def test_abbreviates_numbers() -> None:
    assert [format_short(value) for value in (0, 0.25, 950, 12_300, 4_500_000, 2e9, -20)] == [
        "0", "0.25", "950", "12.3k", "4.5M", "2G", "-20",
    ]  # fmt: skip


QUANTITIES = (
    "1 204",
    "42",
    "#128′",
    "n07",
    "1 min 21 s",
    "9.8 s",
    "71 kB",
    "1.2 TH/s",
    "21 000 gas",
    "5 kWh",
    "2.5 PZZ",
)


@pytest.mark.parametrize("quantity", QUANTITIES)
def test_a_quantity_is_shown_whole_or_not_at_all(quantity: str) -> None:
    text = f"房租 is about {quantity} for now"
    for width in range(cell_len(text) + 2):
        for short in (cut(text, width), clip(text, width), abridge(text, width)):
            assert cell_len(short) <= width
            assert quantity in short or not re.search(r"[\d#]", short)
            assert not re.search(r"\d…", short)
        if width >= len(quantity):
            assert any(quantity in line for line in wrap(text, width))


def test_a_quantity_that_is_wider_than_a_line_breaks_between_its_words() -> None:
    assert wrap("20 coins", 6) == ["20", "coins"]


def test_hashes_and_data_are_truncated_anywhere() -> None:
    assert cut("0" * 64, 6) == "00000…"
    assert clean("Student 20261234", 12) == "Student 202…"


def test_an_amount_matters_more_than_an_address() -> None:
    assert abridge("You paid cr1qe4jp…gpcf 20 CR. It is in block 7.", 25) == "You paid cr1qe4jp… 20 CR…"
    assert abridge("You paid cr1qe4jp…gpcf 20 CR. It is in block 7.", 26) == "You paid cr1qe4jp… 20 CR…"
    assert abridge("You paid Omar 20 CR. It is in block 7.", 26) == "You paid Omar 20 CR. It i…"


@pytest.mark.parametrize(
    ("text", "width", "down", "up"),
    [
        ("0.001412", 6, "0.0014", "0.0015"),
        ("99.9999 CR", 7, "99.9 CR", "100 CR"),
        ("−20.0014", 6, "−20.01", "−20.01"),
        ("0.000021", 6, "2.1e-5", "2.1e-5"),
        ("1 234 567.5", 6, "1.23M", "1.24M"),
        ("1 000 000 000 000 000 001", 6, "1e18", "1.1e18"),
        ("00:12:34.567", 9, "00:12:34", "00:12:34"),
        ("+1 min 21 s", 8, "+1 min", "+1 min"),
        ("0.000021", 3, None, None),
        ("#1204", 4, None, None),
    ],
)
def test_balances_round_down_and_costs_up_and_nothing_to_zero(text, width, down, up) -> None:
    assert round_to_fit(text, width) == down
    assert round_to_fit(text, width, is_cost=True) == up
