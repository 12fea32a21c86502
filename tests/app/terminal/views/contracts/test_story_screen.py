"""A run with an application opens with its story, which follows the cursor."""

from collections.abc import Callable
from typing import Any

from app.terminal.views.contracts.contracts import ContractsView
from app.terminal.views.network.network import NetworkView

VIEWS = ("contracts",)
Start = Callable[..., Any]


async def test_shows_a_story_from_the_first_second(start_still: Start) -> None:
    async with start_still(seconds=1, scenario="exchange-pool") as (app, pilot):

        async def read() -> list[str]:
            """The screen in a small and a large terminal."""
            texts = []
            for size in ((80, 24), (120, 36)):
                await pilot.resize_terminal(*size)
                for _ in range(4):  # what is shown only now and then has its turn
                    app.show()
                await pilot.pause()
                texts.append(app.get_text())
            return texts

        assert isinstance(app.home.get_view(), ContractsView)
        app.play(1)
        for text in await read():
            assert "Exchange pool" in text
            assert "getting ready" in text
            assert "deploys coin" in text
        app.play(110)
        for text in await read():
            assert "getting ready" not in text
            assert "imperm. loss" in text
            assert "Price of WCR" in text  # the chart, also in the smallest terminal
        app.run_shown.seek(2_000_000)
        assert all("getting ready" in text for text in await read())  # the past tells what was known then
        app.run_shown.seek(app.run_shown.now_us)
        assert all("imperm. loss" in text for text in await read())


async def test_a_run_without_applications_opens_on_the_network_view(start_still: Start) -> None:
    async with start_still(seconds=5, scenario="quiet") as (app, _):
        assert isinstance(app.home.get_view(), NetworkView)


async def test_charts_have_room_beside_a_drawing_or_are_left_out(start_still: Start) -> None:
    async with start_still(size=(80, 24), seconds=800, scenario="lending-market") as (app, pilot):
        shown = []
        for size in ((80, 24), (120, 36), (200, 50)):
            if app.size != size:
                await pilot.resize_terminal(*size)
            app.play(1)
            await pilot.pause()
            text = app.get_text()
            assert "liquidation at" in text  # the drawing of the borrowers' health
            assert "No room" not in text
            charts = [chart for chart in app.home.query("StoryPanel LineChart") if chart.region.height]
            assert all(chart.size.height >= 4 for chart in charts)
            assert not [chart for chart in charts if chart.border_title not in text]
            shown.append(len(charts))
        assert shown == sorted(shown)
        assert shown[-1] == 2


async def test_a_story_has_the_whole_page_until_the_user_asks_for_the_lists(start_still: Start) -> None:
    async with start_still(size=(80, 24), seconds=300, scenario="token-market") as (app, pilot):
        text = app.get_text()
        assert "In this run" not in text
        assert "The chain can't know whether a token is backed" in text
        assert any(all(name in row for name in ("WCR", "GRID", "MOON")) for row in text.splitlines())  # the legend
        await pilot.press("v")
        assert "In this run" in app.get_text()
        await pilot.click(offset=app.find_text("Story"))
        await pilot.pause()
        assert "In this run" not in app.get_text()
        await pilot.press("F", *"escrow", "enter")
        await app.wait_until(lambda: "enter to deploy" in app.get_text())
        assert app.focused.id == "contracts-library"
