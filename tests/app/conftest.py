"""Fixtures for interface tests: a stage for one widget, and goldens of rendered text.

Set ``CHAINROOM_UPDATE_GOLDENS=1`` to write the goldens again, then review the diff before committing it.
"""

import os
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import pytest_asyncio
from textual.app import App, ComposeResult
from textual.message import Message
from textual.pilot import Pilot
from textual.widget import Widget
from textual.widgets import Input

from app.run.saves.starting import build_session
from app.run.session import Session
from app.terminal.application import ChainroomApp
from app.terminal.shell.themes import DEFAULT_THEME, get_variable_defaults, install_themes
from app.terminal.views.explorer.chain import ChainStrip, ChainView
from app.terminal.views.mempool.mempool import MempoolView
from app.terminal.widgets.internals import keep_numbers_on_one_line
from chain.ledger.transaction import SignedTransaction, encode_transaction
from chain.scenario import build, load_scenario
from chain.simulation import commands
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, Address, Hash, TimeUs
from tests.helpers.quiet_pilot import get_text, install, mount_only, wait_until

GOLDEN_FOLDER = Path(__file__).parent / "terminal" / "golden"
LATE = (
    "app.terminal.first_run.OFFER_AFTER_S",
    "app.terminal.application.PREPARE_AFTER_S",  # tests that need these pages mount them
    "app.views.contracts.compiler.TIMEOUT_S",
    "app.views.contracts.solidity.toolchain.TIMEOUT_S",
    "app.terminal.views.contracts.debugger.FIRST_TURN_S",
    "app.terminal.clock.BUSY_NOTICE_S",
    "app.terminal.switcher.NOTICE_AFTER_S",
    "app.terminal.switcher.PROGRESS_EVERY_S",
    "app.terminal.application.NOTE_EVERY_S",  # a program that is not quit leaves its journal to the next one
    "app.terminal.shell.waiting.SHOW_EVERY_S",
    "app.terminal.shell.panels.SLOW_S",
    "app.terminal.shell.input_queue.PATIENCE_S",
)
"""When the program does something else because work takes long. On a busy machine all work does, so it never happens
here, except in the tests of it."""


async def run_at_once(work: Callable[[], Any]) -> Any:
    """Stand in for work in turns, after which a test would have to wait for the answer."""
    return work()


@pytest.fixture(autouse=True)
def own_seeds() -> Iterator[None]:
    """Start every lesson on its own seed, so that its dice show the same in each run of a test."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        for module in ("app.course.homework.assignment", "app.terminal.course.lesson"):
            monkeypatch.setattr(f"{module}.roll_seed", lambda lesson: lesson.seed)
        yield


@pytest.fixture(autouse=True, scope="session")
def quiet_pilot() -> Iterator[None]:
    """Every pilot waits until the program is idle."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        install(monkeypatch)
        for name in LATE:
            monkeypatch.setattr(name, 3600)
        monkeypatch.setattr("app.terminal.views.contracts.desk.run_in_turns", run_at_once)
        monkeypatch.setattr("app.terminal.application.REST_AFTER_S", 0.0)
        monkeypatch.setattr("app.terminal.shell.input_queue.REPEAT_S", 0.0)  # a pilot holds no key
        monkeypatch.setattr("app.terminal.figures.motion.MOTION_S", 0.0)
        monkeypatch.setattr("app.terminal.serve.EVERYWHERE", "127.0.0.1")
        yield


class Stage(App[None]):
    """An application that contains and focuses one widget; ``seen`` collects the messages of our widgets."""

    CSS = "Stage > Screen > * { width: 1fr; }"
    ENABLE_COMMAND_PALETTE = False

    def __init__(self, widget: Widget, theme: str = DEFAULT_THEME, *, ascii_glyphs: bool = False) -> None:
        self._theme_name = theme
        keep_numbers_on_one_line()
        super().__init__()
        self.widget = widget
        self.ascii_glyphs = ascii_glyphs
        self.seen: list[Message] = []

    def get_theme_variable_defaults(self) -> dict[str, str]:
        return get_variable_defaults(dark=self.current_theme.dark)

    def compose(self) -> ComposeResult:
        yield self.widget

    def on_mount(self) -> None:
        assert install_themes(self) == ()
        self.theme = self._theme_name

    def watch(self, message: Message) -> None:
        """The message hook for ``run_test``."""
        if type(message).__module__.startswith(("app.terminal.widgets", "app.terminal.views.explorer.merkle_tree")):
            self.seen.append(message)

    def get_lines(self) -> list[str]:
        """The screen as text, one line per row, without trailing spaces."""
        return get_text(self).split("\n")[:-1]


@pytest.fixture
def stage() -> type[Stage]:
    """``async with (app := stage(widget)).run_test(size=(80, 24), message_hook=app.watch) as pilot``."""
    return Stage


@pytest.fixture
def check_golden() -> Callable[[App[Any], str], None]:
    """``check_golden(app, "map_80x24")`` compares the screen with ``golden/map_80x24.txt``."""

    def check(app: App[Any], name: str) -> None:
        path = GOLDEN_FOLDER / f"{name}.txt"
        text = get_text(app)
        if os.environ.get("CHAINROOM_UPDATE_GOLDENS"):
            path.parent.mkdir(exist_ok=True)
            path.write_text(text, encoding="utf-8")
        assert text == path.read_text(encoding="utf-8")

    return check


class Story(NamedTuple):
    """A small run with every event that the explorer can show, independent of the network's randomness."""

    simulation: Simulation
    moments: dict[str, TimeUs]
    """By name, in order: asked, lost, rival, healed, included, deep."""
    transaction: Hash
    """A payment by the faucet, first in a block that goes stale, then in a canonical one."""
    refused: Hash
    """A transaction refused by a node."""
    stranger: Address
    """The recipient, an address unknown to the simulation."""


def _build_story() -> Story:
    """Partition n00–n02 from n03–n05. Both sides make blocks; n00's side wins."""
    path = Path(__file__).parents[2] / "chain" / "scenarios" / "quiet.toml"
    simulation = build(load_scenario(path.read_text(encoding="utf-8"), "quiet"), 7)
    moments: dict[str, TimeUs] = {}
    stranger = Address(bytes(range(20)))

    def play(name: str, *orders: commands.Command) -> None:
        for order in orders:
            simulation.submit(order)
        simulation.run_until(TimeUs(simulation.now_us + 20 * SECOND))
        moments[name] = TimeUs(simulation.now_us - SECOND)  # before the next commands, which follow at once

    play("first", commands.MineBlock(0))
    play("asked", commands.Partition(((3, 4, 5),)), commands.RequestCoins(4, stranger, 25 * COIN))
    play("lost", commands.MineBlock(4))
    play("rival", commands.MineBlock(0))
    play("ahead", commands.MineBlock(1))
    play("healed", commands.Heal())
    play("included", commands.MineBlock(2))
    record = simulation.world.transactions.records[0]
    broken = SignedTransaction(record.signed.transaction, bytes(64))
    play("refused", commands.SubmitTransaction(3, encode_transaction(broken)))
    for _ in range(5):
        play("deep", commands.MineBlock(0))
    return Story(simulation, moments, record.id, broken.id, stranger)


@pytest.fixture(scope="session")
def story() -> Story:
    """A run shared by all tests that only read it."""
    return _build_story()


class StillApp(ChainroomApp):
    """The whole interface. Time passes only on request."""

    views: tuple[str, ...] = ()

    def start_clock(self) -> None:
        self.clock.pause()
        super().start_clock()
        mount_only(self.home, self.views)

    def play(self, seconds: float) -> None:
        """Advance virtual time, and show the result."""
        session = self.run_shown
        self.follow_run()
        session.simulation.run_until(TimeUs(session.now_us + round(seconds * SECOND)))
        session.go_live()
        self.follow_run()
        is_playing = session.is_playing
        session.is_playing = False  # otherwise some views are updated only occasionally
        self.show()
        session.is_playing = is_playing
        self.show()

    def get_text(self) -> str:
        """The text on the screen."""
        return get_text(self)

    def find_text(self, text: str) -> tuple[int, int]:
        """The position after a text on the screen, for the mouse."""
        rows = self.get_text().splitlines()
        y = next(number for number, row in enumerate(rows) if text in row)
        return rows[y].index(text) + len(text) - 1, y

    async def wait_until(self, holds: Callable[[], bool]) -> None:
        """Run the application until the condition holds."""
        await wait_until(holds, self.get_text)

    async def wait_for_run(self) -> None:
        """Run the application until the run has been built."""
        await self.wait_until(lambda: not self.life_cycle.is_starting)


Opened = Callable[..., AbstractAsyncContextManager[tuple[StillApp, Pilot[None]]]]
Start = Callable[..., AbstractAsyncContextManager[tuple[StillApp, Pilot[None]]]]


@pytest.fixture
def still_app(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> type[StillApp]:
    """The application class with a stopped clock, and a separate home for each test."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return StillApp


@pytest.fixture
def start_still(still_app: type[StillApp], request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Start:
    """``async with start_still(size=(80, 24), seconds=60, scenario="classroom") as (app, pilot)``.

    Fewer views start faster: those named in ``views`` or, for a whole module, in ``VIEWS``. ``run`` is a run to start
    from, of which the program gets a copy.
    """

    @asynccontextmanager
    async def start(
        size: tuple[int, int] = (120, 36),
        seconds: float = 60,
        scenario: str = "classroom",
        views: tuple[str, ...] = getattr(request.module, "VIEWS", ()),
        run: Simulation | None = None,
    ) -> AsyncIterator[tuple[StillApp, Pilot[None]]]:
        if run is not None:
            monkeypatch.setattr("app.run.saves.starting.build_session", lambda *_, **__: Session(run.copy()))
        app = still_app(scenario=scenario, seed=7)
        app.views = views
        async with app.run_test(size=size, notifications=True) as pilot:
            await app.wait_for_run()
            app.play(seconds)
            await pilot.pause()
            yield app, pilot

    return start


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def story_app(story: Story, tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[Opened]:
    """``async with story_app((80, 24), "healed") as (app, pilot)``: the story on the home screen, paused.

    Starting the interface takes a second, so the tests of a module share one. Before each test it returns to the home
    screen, with the requested size and a new session. Tests run in the module's loop: ``pytestmark =
    pytest.mark.asyncio(loop_scope="module")``.
    """
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path_factory.mktemp("home")))
        monkeypatch.setattr(
            "app.run.saves.starting.build_session", lambda *_, **__: Session(story.simulation, is_playing=False)
        )
        app = StillApp("quiet")
        async with app.run_test(size=(120, 36), notifications=True) as pilot:
            await app.wait_for_run()
            monkeypatch.setattr(
                "app.run.saves.starting.build_session", build_session
            )  # for the module's other programs

            @asynccontextmanager
            async def begin(
                size: tuple[int, int] = (120, 36), moment: str = "deep"
            ) -> AsyncIterator[tuple[StillApp, Pilot[None]]]:
                app.action_go("network")
                app.clear_notifications()
                app.session = Session(story.simulation, is_playing=False)
                app.session.seek(story.moments[moment])
                if app.size != size:
                    await pilot.resize_terminal(*size)
                app.home.query_one(ChainStrip).chosen = None
                chain = app.home.query_one(ChainView)
                mempool = app.home.query_one(MempoolView)
                mempool.query_one(Input).value = ""
                chain.active = mempool.active = mempool._node = 0
                await pilot.pause()
                yield app, pilot

            yield begin
