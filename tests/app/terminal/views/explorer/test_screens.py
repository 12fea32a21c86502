"""Chain, mempool, pages and search as a user operates them: keys, links, folding, and looking back."""

from collections.abc import Callable
from typing import Any

import pytest
from textual.pilot import Pilot
from textual.widgets import Input

from app.base.entities import Entity
from app.run.blocks.index import get_index
from app.terminal.application import ChainroomApp
from app.terminal.views.explorer.chain import ChainView
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.explorer.merkle_tree import MerkleTree
from app.terminal.views.explorer.search import SearchScreen
from app.terminal.views.mempool.mempool import MempoolView
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.explanation import ExplanationModal
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.timeline import Timeline
from chain.ledger.parameters import TRANSFER_GAS
from tests.helpers.quiet_pilot import get_text, paint

Opened = Callable[..., Any]
pytestmark = pytest.mark.asyncio(loop_scope="module")
SIZES = [(80, 24), (120, 36), (200, 50)]


async def press(app: ChainroomApp, pilot: Pilot[None], *keys: str) -> None:
    """Press keys, and draw a frame after each."""
    for key in keys:
        await pilot.press(key)
        app.show()
        paint(app)
    await pilot.pause()


@pytest.fixture
def opened(story_app: Opened) -> Opened:
    """The shared interface under the name that these tests use."""
    return story_app


async def test_a_page_in_a_narrow_window_ends_with_a_whole_sentence(opened: Opened, story: Any) -> None:
    async with opened((60, 24)) as (app, pilot):
        app.open_entity(Entity("transaction", story.transaction))
        await press(app, pilot)
        shown = get_text(app).partition("╭")[0]
        assert "A miner who wants" in shown
        assert shown.rstrip().endswith(".")


# Chain -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", SIZES, scope="module")
async def test_the_chain_screen_fits_the_window(opened: Opened, size: tuple[int, int]) -> None:
    async with opened(size) as (app, pilot):
        await press(app, pilot, "2")
        text = get_text(app)
        assert "mempool n00" in text
        assert "≤ target ✓" in text
        assert "v next" in text if size[0] < 100 else "Merkle tree" in text


async def test_panels_fold_into_tabs(opened: Opened) -> None:
    async with opened((80, 24)) as (app, pilot):
        await press(app, pilot, "2")
        view = app.home.get_view()
        assert isinstance(view, ChainView)
        visible = []
        for _ in range(5):
            visible.append(
                [type(w).__name__ for w in view.query(".panel") if w.display and not isinstance(w, BlockStrip)]
            )
            await press(app, pilot, "v")
        assert visible == [["FieldList"], ["VirtualTable"], ["MerkleTree"], ["Overview"], ["FieldList"]]


async def test_selecting_a_block_pins_it_until_end_is_pressed(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "2", "left", "left")
        view = app.home.get_view()
        world = story.simulation.world
        fields = view.query_one(FieldList)
        head = world.tree.get_best(story.moments["deep"])
        assert fields.fields[1].value == str(head.height - 2)
        await press(app, pilot, "home")
        assert fields.fields[0].value == "✔ genesis"
        await press(app, pilot, "end")
        assert fields.fields[1].value == str(head.height)
        assert view.get_focused_entity() == Entity("block", head.hash)


async def test_the_stale_branch_can_be_reached_by_keys(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "2", "home", "right", "right", "down")
        view = app.home.get_view()
        index = get_index(story.simulation.world)
        assert view.get_focused_entity() == Entity("block", index.heights[2][0].hash)
        assert view.query_one(FieldList).fields[0].value == "□ stale"
        tree = view.query_one(MerkleTree)
        assert tree.levels == ((tree.levels[0][0],),), "one transaction is its own root"
        await press(app, pilot, "question_mark")
        assert isinstance(app.screen, ExplanationModal)
        assert app.screen.why.rule == "consensus/fork-choice"


async def test_rewinding_hides_later_blocks(opened: Opened, story: Any) -> None:
    async with opened(moment="lost") as (app, pilot):
        await press(app, pilot, "2")
        tree = app.home.get_view().query_one(BlockStrip)
        assert [block.height for block in tree.blocks] == [0, 1, 2]
        app.session.seek(story.moments["ahead"])
        await press(app, pilot)
        app.show()
        assert [(block.height, block.state) for block in tree.blocks][2:4] == [(2, "pending"), (2, "canonical")]


# Mempool ---------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", SIZES, scope="module")
async def test_the_mempool_screen_fits_the_window(opened: Opened, size: tuple[int, int]) -> None:
    async with opened(size, "healed") as (app, pilot):
        await press(app, pilot, "4")
        text = get_text(app)
        assert "Bids at n00" in text
        assert "The next block, #4" in text
        assert "Left out: none" in text
        assert f"room for {app.ledger.gas_limit // TRANSFER_GAS - 1} more payments" in text
        assert "faucet" in text


async def test_keys_switch_to_another_node_s_mempool(opened: Opened) -> None:
    async with opened((120, 36), "asked") as (app, pilot):
        await press(app, pilot, "4")
        assert "Waiting 0" in get_text(app)
        assert "3 differ" in get_text(app)
        await press(app, pilot, "left_square_bracket", "left_square_bracket")
        assert "Bids at n04" in get_text(app)
        assert "Waiting 1" in get_text(app)


async def test_the_tab_counts_waiting_payments_before_its_list_is_updated(opened: Opened, monkeypatch: Any) -> None:
    async with opened((120, 36), "asked") as (app, pilot):
        await press(app, pilot, "4")
        with monkeypatch.context() as patch:
            patch.setattr(app.home.get_view()._list_pace, "is_due", lambda *_: False)
            await press(app, pilot, "left_square_bracket", "left_square_bracket")
            assert "Waiting 1" in get_text(app)


async def test_a_custom_tip_gets_a_quote(opened: Opened) -> None:
    async with opened((120, 36), "healed") as (app, pilot):
        await press(app, pilot, "4")
        view = app.home.get_view()
        assert isinstance(view, MempoolView)
        await press(app, pilot, "v", "v", "v", "shift+tab", "1")
        assert "the next block, 1 payment ahead" in get_text(app)
        await press(app, pilot, "2", "3", "x")
        assert view.query_one(Input).value == "123"
        assert "the next block, 0 payments ahead" in get_text(app)


@pytest.mark.parametrize("keys", [(), ("v",)], ids=["figure", "table"])
async def test_opens_a_pending_transaction(opened: Opened, story: Any, keys: tuple[str, ...]) -> None:
    async with opened((120, 36), "healed") as (app, pilot):
        await press(app, pilot, "4", *keys, "enter")
        assert isinstance(app.screen, EntityPage)
        assert app.screen.get_focused_entity() == Entity("transaction", story.transaction)


# Pages -----------------------------------------------------------------------------------------------------------


async def test_links_open_pages_and_escape_goes_back(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        app.open_entity(Entity("transaction", story.transaction))
        await press(app, pilot)
        await pilot.pause()
        fields = app.screen.query_one(FieldList)
        index = [field.key for field in fields.fields].index("block")
        await press(app, pilot, *["down"] * index, "enter")
        assert "Block #4" in get_text(app)
        await press(app, pilot, "left_square_bracket")
        assert "Block #3" in get_text(app)
        await press(app, pilot, "escape")
        assert "in block #4 by n02" in get_text(app)
        await press(app, pilot, "escape")
        assert app.screen is app.home


async def test_the_timeline_opens_its_blocks(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        app.open_entity(Entity("transaction", story.transaction))
        await pilot.pause()
        app.screen.query_one(Timeline).focus()
        await press(app, pilot, *["down"] * 3, "enter")
        assert "Block #2′" in get_text(app)


async def test_a_page_follows_the_cursor_into_the_past(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        app.open_entity(Entity("transaction", story.transaction))
        await pilot.pause()
        for moment, words in (
            ("healed", "seen by 6 of 6 nodes"),
            ("first", "No node had received this transaction by 00:00:19.000"),
            ("included", "1 of 6 confirmations"),
        ):
            app.session.seek(story.moments[moment])
            app.show()
            await pilot.pause()
            assert words in get_text(app)


async def test_explains_a_rejected_transaction(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        app.open_entity(Entity("transaction", story.refused))
        await pilot.pause()
        await press(app, pilot, "question_mark")
        assert isinstance(app.screen, ExplanationModal)
        assert app.screen.why.rule == "ledger/signature"


@pytest.mark.parametrize("size", SIZES, scope="module")
@pytest.mark.parametrize("kind", ["block", "transaction", "address"])
async def test_pages_fit_the_window(opened: Opened, story: Any, size: tuple[int, int], kind: Any) -> None:
    head = story.simulation.world.tree.get_best(story.moments["deep"])
    keys = {"block": head.hash, "transaction": story.transaction, "address": story.stranger}
    async with opened(size) as (app, pilot):
        app.push_screen(EntityPage(Entity(kind, keys[kind])))
        await pilot.pause()
        await press(app, pilot)
        seen = get_text(app)
        for _ in range(4 if size == SIZES[0] else 1):
            await press(app, pilot, "v")
            seen += get_text(app)
        assert "Fields" in seen
        assert {"block": "Siblings", "transaction": "submitted to n04", "address": "faucet"}[kind] in seen


# Search ----------------------------------------------------------------------------------------------------------


async def test_slash_searches_and_enter_opens_the_result(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "slash")
        assert isinstance(app.screen, SearchScreen)
        await press(app, pilot, *"n05")
        await press(app, pilot, "enter")
        await pilot.pause()
        assert app.screen is not app.home
        await press(app, pilot, "escape", "slash", *story.transaction.hex()[:6], "enter")
        await pilot.pause()
        assert isinstance(app.screen, EntityPage)
        assert app.screen.get_focused_entity() == Entity("transaction", story.transaction)


async def test_search_reports_no_results_and_closes(opened: Opened) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "slash")
        field = app.screen.query_one("Input")
        region = field.region
        await press(app, pilot, *"99")
        await press(app, pilot, "enter")
        assert "There is no block #99" in get_text(app)
        assert field.region == region, "the field stays where it is while the list shrinks"
        await press(app, pilot, "escape")
        assert app.screen is app.home
