"""Untrusted text, glyphs, and one-line pictures."""

import re
import unicodedata

from hypothesis import given
from hypothesis import strategies as st
from rich.cells import cell_len

from app.base import glyphs
from app.base.glyphs import format_short, get_bar, get_sparkline
from app.base.text import clean, cut, cut_sentence, fit, set_in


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


def test_a_cut_sentence_has_all_digits_of_a_number_or_none() -> None:
    text = "rent · block 1 204 · 42 blocks deep"
    for width in range(len(text) + 2):
        short = cut_sentence(text, width)
        assert cell_len(short) <= width
        assert set(re.findall(r"\d[\d ]*\d|\d", short)) <= {"1 204", "42"}
    assert [cut_sentence(text, width) for width in (23, 24)] == ["rent · block 1 204 · …", "rent · block 1 204 · 42…"]
