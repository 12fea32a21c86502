"""Only changed cells are written, and the terminal looks the same as after a full repaint."""

import time
from itertools import count
from types import SimpleNamespace

import pyte
import pytest
from hypothesis import given
from hypothesis import strategies as st
from rich.console import Console
from rich.segment import Segment
from rich.style import Style
from rich.text import Text
from textual.strip import Strip

from app.terminal.shell.output import Changes
from app.terminal.widgets.internals import SYNC_END, SYNC_START, ChopsUpdate
from tests.app.conftest import Start

WIDTH = 60
STYLES = (
    Style(color="#ff0000", bgcolor="#000000"),
    Style(color="#00ff00", bgcolor="#000000", bold=True),
    Style(color="#0000ff", bgcolor="#000000"),
    Style(color="#0000ff", bgcolor="#ffffff"),
    Style(color="#00ff00"),
    Style(bgcolor="#000000"),
    Style(),
)
pieces = st.lists(st.tuples(st.text("ab ⠿漢", min_size=1, max_size=20), st.sampled_from(STYLES)), max_size=5)
CONSOLE = Console(force_terminal=True, color_system="truecolor")


def build_line(texts: list[tuple[str, Style]]) -> Strip:
    return Strip([Segment(*text) for text in texts]).adjust_cell_length(WIDTH, STYLES[0])


def build_update(line: Strip, cut: int) -> ChopsUpdate:
    """A repaint of a whole line that belongs to two widgets."""
    left, right = line.divide([cut, WIDTH])
    return ChopsUpdate([{0: left, cut: right}], [(0, 0, WIDTH)], [[cut, WIDTH]])


@given(st.lists(st.tuples(pieces, st.integers(1, WIDTH - 1)), min_size=2, max_size=5))
def test_the_terminal_shows_the_last_of_several_updates(frames: list[tuple[list[tuple[str, Style]], int]]) -> None:
    screen = pyte.Screen(WIDTH, 1)
    whole = pyte.Screen(WIDTH, 1)
    shown = {}
    for texts, cut in frames:
        update = build_update(build_line(texts), cut)
        pyte.Stream(screen).feed(Changes(update, shown).render_segments(CONSOLE))
        pyte.Stream(whole).feed(update.render_segments(CONSOLE))
        assert [screen.buffer[0][x] for x in range(WIDTH)] == [whole.buffer[0][x] for x in range(WIDTH)]


def test_only_the_digit_that_changed_is_written() -> None:
    shown: dict[int, list[object]] = {}
    for second in range(2):
        line = build_line([("height 812   ", STYLES[0]), (f"00:00:0{second}", STYLES[1]), (" playing", STYLES[0])])
        written = Changes(build_update(line, 30), shown, is_synced=True).render_segments(CONSOLE)
    assert written.startswith(SYNC_START)
    assert written.endswith(SYNC_END)
    pyte.Stream(screen := pyte.Screen(WIDTH, 1)).feed(written)
    assert screen.display[0].strip() == "1"


def test_a_background_that_stays_is_written_once() -> None:
    line = build_line([("red", STYLES[0]), ("blue", STYLES[2])] * 3)
    written = Changes(build_update(line, WIDTH - 1), {}).render_segments(CONSOLE)
    assert written.count("48;2;0;0;0") == 2  # once for each widget


def test_a_link_ends_with_its_text() -> None:
    line = build_line([("see ", STYLES[0]), ("this", STYLES[0] + Style(link="https://example.org/"))])
    written = Changes(build_update(line, 30), {}).render_segments(CONSOLE)
    linked = written.partition("https://example.org/\x1b\\")[2].partition("\x1b]8;;")[0]
    assert Text.from_ansi(linked).plain == "this"


@pytest.mark.parametrize(("level", "frames"), [("full", 10), ("none", 2)])
async def test_without_animations_the_screen_changes_less_often(
    start_still: Start, monkeypatch: pytest.MonkeyPatch, level: str, frames: int
) -> None:
    shown = list[dict[str, bool]]()
    ticks = count(60 * round(time.perf_counter() + 60))
    async with start_still() as (app, _):
        app.animation_level = level
        app.run_shown.is_playing = True
        with monkeypatch.context() as patch:
            patch.setattr(app.delivery, "draw", lambda **how: shown.append(how))
            patch.setattr("app.terminal.clock.time", SimpleNamespace(perf_counter=lambda: next(ticks) / 60))
            for _ in range(60):
                app.clock.tick()
    assert len(shown) == frames
