"""The wheel shows what is hidden, from the first notch on, and changes no value."""

import pytest
from textual import events
from textual.scroll_view import ScrollView

from app.base.models import Column, Grid, GridCell, GridRow, Milestone, NamedValue, Table
from app.terminal.views.contracts.story import Drawing
from app.terminal.views.explorer.merkle_tree import MerkleTree
from app.terminal.views.mempool.figure import BidQueue
from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.gallery import Exhibit, Gallery
from app.terminal.widgets.node_panel import NodePanel
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.scrolled import ScrolledWidget
from app.terminal.widgets.timeline import Timeline
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from tests.helpers.mouse import drag, list_widget_classes, turn_wheel
from tests.helpers.wallet_player import play_with_coins

SHOW_ALL = {
    *("Balances", "Histogram", "HistoryChart", "FrontierChart", "LineChart", "SafetyChart", "GradeTiles"),
    *("HeaderBar", "TabBar", "KeyHints", "LessonHeader", "TransportBar", "StageRail", "InclusionStrip"),
    *("FigureView", "TallyView", "Picture", "RacePicture", "NetworkMap", "QrCode", "KeyMaking", "WordGrid"),
    *("AccountCard", "Lines", "ReviewLines", "CaptionCard", "VerdictPanel", "FeePicker", "Gallery", "ContractCards"),
    "LivePicture",
}
"""These fit what they draw to their room, or have the height of their content."""
BASES = {"PaintedWidget", "CanvasWidget", "TextCanvas", "BarsWidget", "ScrolledWidget", "LinesWidget", "FigureRows"}


def list_events(items):
    return tuple(Milestone("●", "00:01", f"item {item}.") for item in items)


def build_table(items):
    return Table("", (Column("name", 12),), items, lambda item: (f"item {item}.",), identify=lambda item: item)


LISTS = {
    FieldList: lambda items: (tuple(NamedValue(str(item), "name", f"item {item}.") for item in items),),
    Timeline: lambda items: (list_events(items),),
    NodePanel: lambda items: ((), list_events(items)),
    VirtualTable: lambda items: (len(items), build_table(items).get_row, items.__getitem__),
}
"""The arguments of ``show`` for some items."""
OTHERS = {
    Drawing: lambda items: (tuple(((f"item {item}.", "text"),) for item in items),),
    VoteGrid: lambda items: (Grid("", ("",), tuple(GridRow("", (GridCell(f"item {item}."),)) for item in items)),),
}


def build_widget(kind):
    return VirtualTable([Column("name", 12)]) if kind is VirtualTable else kind()


def read_items(pilot):
    return [int(line.split("item ")[1].split(".")[0]) for line in pilot.app.get_lines() if "item " in line]


@pytest.mark.parametrize("kind", list_widget_classes(PaintedWidget), ids=lambda kind: kind.__name__)
def test_each_painted_widget_scrolls_or_shows_everything(kind):
    own = [base for base in kind.__mro__ if base not in ScrolledWidget.__mro__]
    names = {name for base in own for method in vars(base).values() for name in list_names(method)}
    has_handler = any({"turn_wheel", "scroll_rows"} & vars(base).keys() for base in own)
    scrolls = has_handler or "place_view" in names or issubclass(kind, ScrollView)
    assert scrolls != (kind.__name__ in SHOW_ALL | BASES), "call place_view, or name it in SHOW_ALL"


def list_names(method):
    return getattr(getattr(method, "__code__", None), "co_names", ())


@pytest.mark.parametrize("kind", [*LISTS, *OTHERS])
async def test_the_view_moves_at_once_reaches_the_end_and_stays(stage, kind):
    widget = build_widget(kind)
    shown = (LISTS | OTHERS)[kind](range(20))
    async with stage(widget).run_test(size=(40, 8)) as pilot:
        widget.show(*shown)
        await turn_wheel(pilot, widget, kind=events.MouseMove)
        await turn_wheel(pilot, widget)
        assert read_items(pilot)[0] == 2
        await turn_wheel(pilot, widget, 8)
        widget.show(*shown)
        await pilot.pause()
        assert read_items(pilot)[-1] == 19
        assert getattr(widget, "cursor", 0) == getattr(widget, "row", 0) == 0
        await turn_wheel(pilot, widget, 7, events.MouseScrollUp)
        assert read_items(pilot)[0] == 0


@pytest.mark.parametrize("kind", LISTS)
async def test_the_view_stays_on_its_items_until_a_key_moves_the_cursor(stage, kind):
    widget = build_widget(kind)
    async with stage(widget).run_test(size=(40, 8)) as pilot:
        widget.show(*LISTS[kind](range(30, 0, -1)))
        await pilot.pause()
        await turn_wheel(pilot, widget, 3)
        before = read_items(pilot)
        for newest in (33, 60):
            widget.show(*LISTS[kind](range(newest, 0, -1)))
            await pilot.pause()
            assert read_items(pilot) == before
        await pilot.press("up")
        assert read_items(pilot)[0] == 60


@pytest.mark.parametrize("kind", LISTS)
async def test_a_drag_selects_the_pressed_item_and_opens_nothing(stage, kind):
    widget = build_widget(kind)
    async with (app := stage(widget)).run_test(size=(40, 8), message_hook=app.watch) as pilot:
        widget.show(*LISTS[kind](range(20)))
        await pilot.pause()
        for end in ((20, 3), (20, 3), (5, 5)):
            await drag(pilot, (5, 3), end)
            assert f"item {widget.cursor}." in app.get_lines()[3]
        assert not any("Opened" in type(message).__name__ for message in app.seen)
        await drag(pilot, (5, 3), (6, 3))  # an unsteady click
        assert any("Opened" in type(message).__name__ for message in app.seen)


async def test_the_wheel_reaches_hidden_columns_and_leaves(stage):
    grid = VoteGrid(Grid("", (), (GridRow("", tuple(GridCell(f"cell {number}") for number in range(8))),)))
    tree = MerkleTree(tuple(("abcd",) * count for count in (8, 4, 2, 1)))
    for widget, last in ((grid, "cell 7"), (tree, "leaves 5–8")):
        async with (app := stage(widget)).run_test(size=(40, 12)) as pilot:
            assert last not in "".join(app.get_lines())
            await turn_wheel(pilot, widget, 5)
            assert last in "".join(app.get_lines())


async def test_a_grid_stays_on_the_rows_to_which_it_was_scrolled(stage):
    def build(newest):
        rows = (GridRow(f"item {item}.", (GridCell("●"),)) for item in range(newest, 0, -1))
        return Grid("", ("",), tuple(rows), row_names=tuple(map(str, range(newest, 0, -1))))

    grid = VoteGrid(build(30))
    async with stage(grid).run_test(size=(40, 8)) as pilot:
        await turn_wheel(pilot, grid, 3)
        before = read_items(pilot)
        grid.show(build(33))
        await pilot.pause()
        assert read_items(pilot) == before


async def test_the_wheel_selects_no_other_experiment(stage):
    gallery = Gallery(tuple(Exhibit(str(number), "", "") for number in range(6)))
    async with stage(gallery).run_test(size=(80, 8)) as pilot:
        await turn_wheel(pilot, gallery, 2)
        assert gallery.cursor == 0


async def test_the_wheel_changes_no_fee(tmp_path):
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await player.press("s")
        fees = player.wallet.form.fees
        await player.until(lambda: fees.region and fees.choices)
        await turn_wheel(player.pilot, fees, 2)
        assert fees.cursor == 1


async def test_the_wheel_reaches_every_protocol_of_a_comparison(tmp_path):
    async with play_with_coins(tmp_path, (60, 24), views=()) as player:
        await player.press("6")
        lab = player.app.get_view("lab")
        lab.query_one(PlainInput).value = "5s"
        await player.press("c")
        await player.see("Side by side", "Tendermint", "Simulated")
        await player.until(lambda: not lab.is_comparing)
        assert "Proof of Stake" not in player.text
        board = lab.query_one("#lab-board")
        await turn_wheel(player.pilot, board, 15)
        await player.see("Proof of Stake")
        await turn_wheel(player.pilot, board, 2, events.MouseScrollLeft)
        assert "Proof of Stake" not in player.text


async def test_each_notch_shows_other_bids_and_keeps_the_selected_one(tmp_path):
    async with play_with_coins(tmp_path, (80, 24), scenario="classroom", views=()) as player:
        await player.press("1", "f", *"flood", "enter", "4")
        bids = player.app.screen.query_one(BidQueue)
        await player.advance_until(lambda: bids.count > 40)
        selected = bids.selected
        for _ in range(3):
            before = set(bids.drawn.values())
            await turn_wheel(player.pilot, bids)
            player.app.show()
            await player.pause()
            assert set(bids.drawn.values()) != before
        assert bids.selected == selected
