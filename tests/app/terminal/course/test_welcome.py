"""The card that welcomes new users, and lets them look around first."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
from textual.pilot import Pilot

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.course.runs import get_lesson_name
from app.terminal.application import ChainroomApp
from app.terminal.course.welcome import FIRST_LESSON, FirstRunScreen
from app.terminal.course.whole_screen import LessonScreen
from app.terminal.shell.forms import Form
from app.terminal.timeline.new_run import NewRunScreen
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.send import SendForm
from app.terminal.widgets.network_map import NetworkMap
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import wait_until

PHRASE = Secret("abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about")


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


@asynccontextmanager
async def start(app: ChainroomApp, size: tuple[int, int] = (80, 24)) -> AsyncIterator[Pilot[None]]:
    async with app.run_test(size=size, notifications=True) as pilot:
        await wait_until(lambda: not app.life_cycle.is_starting, lambda: "the run")
        await pilot.pause()
        yield pilot


async def wait_for_screen(pilot: Pilot[None], kind: type) -> None:
    await wait_until(lambda: isinstance(pilot.app.screen, kind), lambda: kind.__name__)
    await pilot.pause()


async def test_the_simulation_keeps_running_behind_the_card() -> None:
    app = ChainroomApp()
    async with start(app, (60, 18)) as pilot:
        assert isinstance(app.screen, FirstRunScreen)
        assert app.session is not None
        session = app.session
        before = app.session.now_us
        view = app.home.query_one(NetworkMap).view
        await wait_until(lambda: session.now_us > before, lambda: "a later moment")
        await wait_until(lambda: app.home.query_one(NetworkMap).view is not view, lambda: "another picture of the map")
        for size in ((60, 18), (80, 24), (120, 36)):
            await pilot.resize_terminal(*size)
            buttons = [button.region for button in app.screen.query("Button")]
            assert all(app.screen.region.contains_region(region) for region in buttons), size


async def test_the_card_starts_the_first_lesson() -> None:
    app = ChainroomApp()
    async with start(app) as pilot:
        await pilot.press("l")
        await wait_for_screen(pilot, LessonScreen)
        assert get_lesson_name(app.session.simulation) == FIRST_LESSON


async def test_the_card_offers_other_starting_points() -> None:
    app = ChainroomApp()
    async with start(app) as pilot:
        await pilot.press("escape")
        await wait_for_screen(pilot, type(app.home))
        for key, kind in (("w", CreateWallet), ("N", NewRunScreen)):
            await app.push_screen(FirstRunScreen())
            await pilot.press(key)
            await wait_for_screen(pilot, kind)
            await pilot.press("escape")
            await wait_for_screen(pilot, type(app.home))
        await app.push_screen(FirstRunScreen())
        await pilot.press("s")
        await wait_until(lambda: app.home.query("#send-to:focus"), lambda: "a payment to review")
        assert app.wallets.throwaway is not None
        assert app.home.query_one(SendForm).read()[0] is not None


async def test_any_other_key_closes_the_card_and_runs_its_command() -> None:
    app = ChainroomApp()
    async with start(app) as pilot:
        await pilot.press("3")
        await wait_for_screen(pilot, type(app.home))
        await pilot.pause()
        view = app.home.get_view()
        assert view is not None
        assert view.id == "wallet"
        await pilot.press("w")
        await wait_for_screen(pilot, CreateWallet)


async def test_a_click_closes_the_card() -> None:
    app = ChainroomApp()
    async with start(app) as pilot:
        card = app.screen.query_one(Form).region
        await pilot.click(offset=(card.right - 8, card.bottom - 1))
        await wait_for_screen(pilot, type(app.home))


async def test_no_card_with_a_wallet_or_a_requested_or_resumed_run(home: Path) -> None:
    Keystore(home / "wallet.json", cost=CHEAPEST).create(PHRASE, Secret("violet tractor 81"))
    app = ChainroomApp()
    async with start(app):
        assert app.screen is app.home
    (home / "wallet.json").unlink()
    app = ChainroomApp("quiet")
    async with start(app):
        assert app.screen is app.home
        await app.autosave.save_run()
    app = ChainroomApp()
    async with start(app):
        assert app.screen is app.home
