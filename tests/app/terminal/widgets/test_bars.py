"""The bars on every screen: header, tabs and transport bar."""

import pytest

from app.base.models import HeaderView, TimelineMark, TransportView
from app.terminal.widgets.header import HeaderBar, TabBar
from app.terminal.widgets.transport_bar import TransportBar

VIEW = TransportView(
    "playing", 0.5, 60, None, (TimelineMark("fork", 0.2), TimelineMark("bookmark", 0.6), TimelineMark("attack", 0.8))
)
HEADER = HeaderView("chainroom", ("Proof of Work", "public", "24 nodes"), "PoW", 812, "806", "day 0  02:14:37.250")
TABS = ["Network", "Chain", "Wallet", "Mempool", "Contracts", "Lab", "Analytics"]


@pytest.mark.parametrize(
    ("width", "left", "right"),
    [
        (120, "Proof of Work ▾ · public · 24 nodes", "height 812 · final 806   day 0  02:14:37.250   ● live"),
        (80, "Proof of Work ▾", "#812 · final 806   day 0  02:14:37.250   ● live"),
        (60, "PoW ▾", "#812 ✔806   day 0  02:14:37.250   ●"),
    ],
)
async def test_the_header_drops_what_does_not_fit(stage, width, left, right) -> None:
    app = stage(HeaderBar(HEADER))
    async with app.run_test(size=(width, 1)):
        line = app.get_lines()[0]
        assert len(line) == width - 1
        assert line.startswith(f" chainroom  {left}".rstrip() + "  ")
        assert line.endswith("  " + right)


@pytest.mark.parametrize(("state", "word"), [("playing", "● live"), ("paused", "◌ paused"), ("past", "◂ past")])
async def test_state_is_a_glyph_and_a_word(stage, state, word) -> None:
    bar = HeaderBar(HEADER)
    app = stage(bar)
    async with app.run_test(size=(120, 1)) as pilot:
        bar.show(HEADER._replace(state=state))
        await pilot.pause()
        assert app.get_lines()[0].endswith(word)
        bar.show(HEADER._replace(state=state, is_replay=True))
        await pilot.pause()
        assert app.get_lines()[0].endswith("▸ replaying" if state == "playing" else word)


async def test_tabs_fit_80_columns_and_can_be_clicked(stage) -> None:
    bar = TabBar(TABS)
    app = stage(bar)
    async with app.run_test(size=(80, 1), message_hook=app.watch) as pilot:
        line = app.get_lines()[0]
        assert all(name in line for name in TABS)
        await pilot.click(bar, offset=(line.index("Mempool") + 2, 0))
        await pilot.pause()
        assert {m.index for m in app.seen if isinstance(m, TabBar.TabChosen)} == {3}
    app = stage(TabBar(TABS, 3))
    async with app.run_test(size=(60, 1)):  # a phone
        assert app.get_lines()[0] == " 1Network 2Chain 3Wallet 4Mempool 5Contracts 6Lab 7Analytics"


async def test_the_timeline_shows_marks_and_the_actual_speed(stage) -> None:
    bar = TransportBar(VIEW)
    app = stage(bar)
    async with app.run_test(size=(120, 1)) as pilot:
        assert "60×" in app.get_lines()[0]
        assert all(glyph in app.get_lines()[0] for glyph in "◇⚑✕")
        bar.show(VIEW._replace(reached=34.2))
        await pilot.pause()
        assert "34× of 60×" in app.get_lines()[0]
        bar.show(VIEW._replace(reached=None))
        await pilot.pause()
        assert "of" not in app.get_lines()[0].split("├")[0]


@pytest.mark.parametrize("width", [20, 40, 60, 80, 200])
async def test_the_timeline_collapses_when_narrow(stage, width) -> None:
    app = stage(TransportBar(VIEW))
    async with app.run_test(size=(width, 1)):
        line = app.get_lines()[0]
        assert len(line) <= width
        assert "├" in line
        assert ("fork" in line) == (width >= 110)


async def test_arrow_keys_seek_on_the_timeline(stage) -> None:
    app = stage(TransportBar(VIEW))
    async with app.run_test(size=(80, 1), message_hook=app.watch) as pilot:
        await pilot.press("left", "right")
        await pilot.pause()
    assert list(dict.fromkeys(m.fraction for m in app.seen if isinstance(m, TransportBar.SeekTo))) == [0.48, 0.52]


async def test_the_mouse_scrubs_and_presses_buttons(stage) -> None:
    bar = TransportBar(VIEW)
    app = stage(bar)
    async with app.run_test(size=(80, 1), message_hook=app.watch) as pilot:
        line = app.get_lines()[0]
        pressed = []
        app.screen.action_pause = lambda: pressed.append("pause")
        await pilot.click(bar, offset=(line.index("┤") - 1, 0))
        await pilot.click(bar, offset=(line.index("⚑"), 0))
        await pilot.click(bar, offset=(line.index("❚"), 0))
        start = line.index("├") + 1
        await pilot.mouse_down(bar, offset=(start, 0))
        await pilot.hover(bar, offset=(start + 10, 0))
        await pilot.mouse_up(bar, offset=(start + 10, 0))
        await pilot.pause()
    seeks = list(dict.fromkeys(round(m.fraction, 2) for m in app.seen if isinstance(m, TransportBar.SeekTo)))
    assert seeks[:3] == [1.0, 0.6, 0.0]
    assert 0.1 < seeks[3] < 0.4
    assert pressed == ["pause"]


async def test_a_mark_shows_its_description(stage) -> None:
    bar = TransportBar(VIEW._replace(marks=(TimelineMark("fork", 0.3, "fork at #5"),)))
    async with stage(bar).run_test(size=(120, 1)) as pilot:
        await pilot.hover(bar, offset=(bar._get_cell(0.3), 0))
        assert str(bar.tooltip) == "fork at #5"
        await pilot.hover(bar, offset=(1, 0))
        assert bar.tooltip is None
