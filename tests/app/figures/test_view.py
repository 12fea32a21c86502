"""The widget for figures: keys and the mouse become gestures, on a figure with one control of each kind."""

import random
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest
from textual import events
from textual.geometry import Region

from app.figures.model import COMMIT, Drag, Figure, Pick, Type
from app.figures.tally import Column, Gauge, TallyFigure
from app.terminal.figures import layout, motion, view
from app.terminal.figures.answers import build_answers
from app.terminal.figures.cursor import find_neighbour
from app.terminal.figures.layout import Button
from app.terminal.figures.view import FigureView
from tests.helpers.mouse import drag
from tests.helpers.quiet_pilot import USER_TIME, get_text, wait_until


class Desk(Figure, frozen=True, kw_only=True, tag="desk"):
    pass


def paint(sheet, figure):
    tip = figure.find_control("tip").value
    row = 0 if tip < 500 else 1  # it moves away from under the mouse
    sheet.put(0, row, "█" * round(sheet.ease("tip", tip) / 20), "yours", "tip")
    sheet.mark_scale((0, row, 51, 1), "tip", lambda x, _: 20 * x)
    sheet.put(0, 3, f"name: {figure.find_control('name').value}", "text", "name")
    sheet.chip(0, 5, "mine", "plain", "mine")


class Owner(FigureView):
    """Applies its own gestures."""

    def __init__(self):
        super().__init__()
        self.entries = {"tip": "0", "name": "", "tries": "0"}
        self.commits = 0

    def on_mount(self):
        tip, name, tries = self.entries.values()
        controls = (
            Drag(id="tip", label="Tip", key="tip", value=int(tip), least=0, most=1000, text=tip),
            Type(id="name", label="Name", key="name", value=name, letters=8),
            Pick(id="mine", label="Mine", sets={"tries": str(int(tries) + 1)}, repeats=True),
            Pick(id="undo", label="Undo", sets={"tries": "0"}, is_in_bar=True),
        )
        self.show(
            [Desk(sentence="A caption.", controls=controls, focus=COMMIT if tries == "2" else "tip")], Button("Go")
        )

    def on_figure_view_touched(self, message):
        self.entries |= self.figures[0].find_control(message.control_id).apply(message.value)
        self.on_mount()

    def on_figure_view_committed(self):
        self.commits += 1


@pytest.fixture
def open_desk(stage, monkeypatch):
    monkeypatch.setattr(layout, "import_painter", lambda _: SimpleNamespace(paint=paint))

    @asynccontextmanager
    async def start():
        desk = Owner()
        async with stage(desk).run_test(size=(60, 12)) as pilot:
            desk.focus()
            await pilot.pause()
            yield desk, pilot

    return start


async def test_a_number_follows_arrows_and_digits(open_desk):
    async with open_desk() as (desk, pilot):
        for keys, tip in (("left right right", 2), ("shift+right", 102), ("8 5 1", 851), ("backspace", 85), ("0 7", 7)):
            await pilot.press(*keys.split())
            assert desk.entries["tip"] == str(tip)
        await pilot.press("1", "ctrl+backspace", "7", "2", "shift+backspace")
        with USER_TIME.hurry():
            await pilot.press(*["right"] * (view.SLOW_REPEATS + 1), "enter")
        assert (desk.entries["tip"], desk.commits) == (str(7 + view.SLOW_REPEATS + 20), 1)


async def test_a_text_takes_letters_digits_and_what_is_pasted(open_desk):
    async with open_desk() as (desk, pilot):
        await pilot.press("down", "o", "k", "alt+backspace", "q", "1", "x", "y", "backspace", "shift+backspace")
        desk.post_message(events.Paste("[b]\x1b and more\n"))
        await pilot.pause()
        assert desk.entries == {"tip": "0", "name": "q1[b] a", "tries": "0"}


async def test_the_cursor_goes_where_the_figure_leads(open_desk):
    async with open_desk() as (desk, pilot):
        await pilot.press("tab", "tab", "enter", "enter")
        assert (desk.cursor, desk.commits) == (COMMIT, 0)
        await pilot.press("left", "enter")
        assert (desk.cursor, desk.entries["tries"]) == ("tip", "0")


async def test_the_mouse_drags_picks_and_holds(open_desk, monkeypatch):
    monkeypatch.setattr(view, "HOLD_AFTER_S", 0.01)
    async with open_desk() as (desk, pilot):
        await pilot.mouse_down(desk, (10, 0))
        assert desk.entries["tip"] == "200"
        for cell, tip in (((30, 0), "600"), ((35, 0), "700"), ((58, 4), "1000")):
            await pilot.hover(desk, cell)
            assert desk.entries["tip"] == tip
        await pilot.mouse_up(desk, (58, 4))
        await pilot.hover(desk, (5, 1))
        await pilot.mouse_down(desk, (2, 5))
        await wait_until(lambda: int(desk.entries["tries"]) > 3)
        await pilot.mouse_up(desk, (2, 5))
        await pilot.click(desk, (2, 10))
        await pilot.click(desk, (57, 10))
        await pilot.pause(2 * view.REPEAT_S)
        assert (desk.entries, desk.commits) == ({"tip": "1000", "name": "", "tries": "0"}, 1)


async def test_a_bar_grows_and_then_rests(open_desk, monkeypatch):
    now = SimpleNamespace(monotonic=lambda: 0.0)
    monkeypatch.setattr(motion, "time", now)
    monkeypatch.setattr(motion, "MOTION_S", 0.3)
    async with open_desk() as (desk, pilot):
        desk.app.animation_level = "full"
        await pilot.press(*"400")
        now.monotonic = lambda: 0.1
        await wait_until(lambda: 0 < desk.canvas.rows[0].count("█") < 20)
        now.monotonic = lambda: 0.3
        await wait_until(lambda: desk.canvas.rows[0].count("█") == 20)
        assert desk._next_frame is None
        desk.app.animation_level = "none"
        await pilot.press("backspace")
        assert desk.canvas.rows[0].count("█") == 2


@pytest.mark.parametrize("seed", range(20))
def test_arrows_reach_every_control_wherever_it_is(seed):
    dice = random.Random(seed)
    controls = [f"part {number}" for number in range(12)]
    areas = {name: Region(*(dice.randint(1, most) for most in (70, 14, 30, 6))) for name in dice.sample(controls, 10)}
    scales = controls[:3]
    arrows = dict.fromkeys(controls, ("left", "right", "up", "down")) | dict.fromkeys(scales, ("up", "down"))
    arrows[controls[3]] = ("left", "right")  # a vertical scale
    for start in controls:
        reached = [start]
        for control in reached:
            reached += {find_neighbour(control, arrow, controls, areas, scales) for arrow in arrows[control]} - {
                *reached
            }
        assert len(reached) == len(controls)


async def test_a_final_answer_is_given_by_the_release_on_its_card(stage):
    cards = FigureView(has_foot=False)
    answers = set()

    def watch(message):
        if isinstance(message, FigureView.Touched):
            answers.add(message.control_id)

    async with stage(cards).run_test(size=(60, 14), message_hook=watch) as pilot:
        cards.show([build_answers(("Yes", "No"), "")])
        await pilot.pause()
        cells = {spot.control: cell for cell, spot in cards.map_spots().entities.items()}
        await drag(pilot, cells["0"], cells["1"])
        column, row = cells["1"]
        await drag(pilot, (column - view.SLIP_COLUMNS - 1, row), cells["1"])
        await pilot.mouse_down(cards, (column - view.SLIP_COLUMNS, row))
        assert not answers
        await pilot.mouse_up(cards, cells["1"])
        assert answers == {"1"}


async def test_the_arrows_beside_a_slider_change_its_value_by_one(stage):
    slider = FigureView(has_foot=False)
    control = Drag(id="count", label="Blocks", key="count", value=7, least=0, most=50, text="7")
    gauge = Gauge(id="count", label="Blocks", state="plain", share=7 / 50, text="7")
    column = Column(id="all", label="All", state="plain", note="", segments=())
    values = {}

    def watch(message):
        if isinstance(message, FigureView.Touched):
            values[message.value] = None

    async with (app := stage(slider)).run_test(size=(60, 14), message_hook=watch) as pilot:
        slider.show([TallyFigure(sentence="A caption.", controls=(control,), gauges=(gauge,), columns=(column,))])
        await pilot.pause()
        row, line = next(found for found in enumerate(get_text(app).splitlines()) if "◂ 7 ▸" in found[1])
        for arrow in "▸◂":
            await pilot.click(offset=(line.index(arrow), row))
        assert list(values) == ["8", "6"]
