"""The two canvases on which everything is drawn: cells and dots."""

from itertools import pairwise

from rich.style import Style

from app.terminal.widgets.braille import BrailleCanvas, get_line_dots
from app.terminal.widgets.canvas import Canvas, build_absorbing_runs, build_strip

STYLES = [Style(), Style(bold=True), Style(italic=True), Style(reverse=True)]


def test_put_clips_text_and_records_entities() -> None:
    canvas = Canvas(6, 2)
    assert canvas.put(-1, 0, "abc", "good", "thing") == 2
    canvas.put(4, 0, "xyz")
    canvas.put(0, 5, "outside")
    assert canvas.rows[0] == list("bc  xy")
    assert canvas.entities == {(0, 0): "thing", (1, 0): "thing"}


def test_wide_characters_take_two_cells_and_combining_marks_none() -> None:
    canvas = Canvas(6, 1)
    assert canvas.put(0, 0, "漢e\u0301!", "good", "word") == 4
    assert canvas.rows[0] == ["漢", "", "e\u0301", "!", " ", " "]
    assert canvas.entities[1, 0] == "word"


def test_a_row_has_one_segment_per_run_of_a_pen() -> None:
    strip = build_strip("aabbb ", b"\1\1\2\2\2\0", STYLES)
    assert [(segment.text, segment.style) for segment in strip] == [
        ("aa", STYLES[1]),
        ("bbb", STYLES[2]),
        (" ", STYLES[0]),
    ]


def test_blanks_merge_with_plain_pens_but_not_with_backgrounds() -> None:
    runs = build_absorbing_runs(2)
    assert len(list(build_strip("a b c ", b"\1\0\1\0\2\0", STYLES, runs))) == 2
    assert [segment.text for segment in build_strip("x  ", b"\3\0\0", STYLES, runs)] == ["x", "  "]


def test_each_dot_maps_to_its_braille_character() -> None:
    canvas = BrailleCanvas(1, 1)
    for x, y, text in ((0, 0, "⠁"), (1, 0, "⠉"), (0, 3, "⡉"), (1, 3, "⣉")):
        canvas.set_dot(x, y, 1)
        assert canvas.get_row(0) == text
    canvas.set_dot(9, 9, 1)
    canvas.set_dot(-1, 0, 1)
    assert canvas.get_row(0) == "⣉"


def test_the_higher_pen_wins_the_cell() -> None:
    canvas = BrailleCanvas(1, 1)
    canvas.set_dot(0, 0, 1)
    canvas.set_dot(1, 0, 2)
    canvas.set_dot(0, 3, 1)
    assert (canvas.get_row(0), canvas.pens[0][0]) == ("⠈", 2)
    canvas.add_under([(0, 0)], 1)
    assert canvas.get_row(0) == "⠈"


def test_lines_have_both_ends_and_no_gaps() -> None:
    for end in ((7, 3), (-5, 9), (0, -4), (0, 0)):
        dots = list(get_line_dots(0, 0, *end))
        assert (dots[0], dots[-1]) == ((0, 0), end)
        assert all(max(abs(a - c), abs(b - d)) == 1 for (a, b), (c, d) in pairwise(dots))


def test_a_copy_is_independent_and_blank_cells_are_spaces() -> None:
    canvas = BrailleCanvas(3, 1)
    twin = canvas.copy()
    twin.draw_line(0, 0, 5, 0, 1)
    assert (canvas.get_row(0), twin.get_row(0)) == ("   ", "⠉⠉⠉")
