"""A user who has been at work for a while, and now does one meaningful thing after the other, chosen by a seed.

The walker has keys, the mouse and the entries of the menu, and a person's habits: the pointer strays, the window is
left, and blocks arrive while a menu or a dialog is read. The clock ticks only when the walker lets it.
"""

import asyncio
from contextlib import AsyncExitStack
from functools import partial
from itertools import product
from random import Random

from textual import events
from textual.geometry import Offset

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.new_run import set_protocol
from app.run.protocols.presentation import rank_protocols
from app.run.saves.starting import read_shipped_scenario
from app.terminal.main_screen import TABS
from app.terminal.shell.run_screen import RunScreen
from app.terminal.timeline.switching import TITLE as REPLAYING
from app.terminal.widgets.transport_bar import TransportBar
from chain.scenario import apply_settings
from chain.wallet.secret import Secret
from tests.helpers.fresh_paint import Monitor
from tests.helpers.quiet_pilot import USER_TIME, get_text, wait_until
from tests.helpers.wallet_player import PASSWORD, PHRASE

SMALL = ("network.nodes=6", "traffic.rate_per_s=0.05", "traffic.people=6")
FAULTS = (
    "partition half",
    "partition half for 40s",
    "stop half",
    "stop half for 30s",
    "stop n00 for 20s",
    "stop n01",
)
RECORDINGS = ("first-payment", "a-fork", "slashed", "a-token-is-born", "quiet")
LESSONS = ("Your first payment", "fork", "fees", "re-entrancy", "fingerprint")
PAGES = ("go.consensus", "go.safety", "go.access", "go.lists", "go.find", "run.moments", "analytics.portfolio")
NAMED = "up down left right home end pageup pagedown tab shift+tab enter escape space backspace f1 f2 ctrl+p ctrl+s"
KEYS = (*"abcdefghijklmnoprstuvwxyzABCDEFGHIJKLMNOPRSTUVWXYZ0123456789[]<>{},./?+-", *NAMED.split())
PASTES = ("cr1qqqq", "abandon about", "12,5", "[/red]", "{}", "\n\n", "x" * 5000)
SIZES = ((80, 24), (120, 36), (80, 24), (160, 48), (60, 18), (50, 10))
WEIGHTS = {
    "show_view": 10,
    "open_row": 6,
    "open_page": 3,
    "pay": 3,
    "get_coins": 1,
    "deploy": 1,
    "add_fault": 2,
    "heal": 1,
    "wait": 7,
    "go_back": 5,
    "go_to_now": 2,
    "branch": 4,
    "switch_future": 2,
    "write_caption": 1,
    "step_through_captions": 1,
    "save": 1,
    "open_run": 2,
    "try_consensus": 1,
    "compare": 1,
    "begin_lesson": 1,
    "go_on_in_lesson": 2,
    "return_to_own": 3,
    "restart": 1,
    "press_anything": 5,
    "resize": 1,
    "move_pointer": 4,
    "turn_wheel": 2,
    "drag": 2,
    "leave_window": 1,
    "read_menu": 3,
    "read_dialog": 3,
}
"""The actions, which are methods of the walker, and how often each is chosen."""
TICK_S = 0.25
DIALOG_KEYS = ("h", "?", "s", "/", "c", "o", "ctrl+s", "ctrl+p")
STRAYING = 0.4
"""Share of the actions after which the pointer moves."""
LEFT_BUTTON = 1


class Walker:
    """``async with Walker(...) as walker``. ``after_action`` is awaited after each action, with the walker."""

    def __init__(self, still_app, home, protocol, seed, after_action):
        self.luck = Random(f"{protocol} {seed}")
        self.actions = []
        """What has been done, with the keys."""
        self._still_app = still_app
        self._home = home
        self._protocol = protocol
        self._seed = seed
        self._after_action = after_action
        self._program = AsyncExitStack()
        self._saves = []
        self._now_s = 0.0

    async def __aenter__(self):
        Keystore(self._home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
        scenario = set_protocol(apply_settings(read_shipped_scenario("sandbox"), SMALL), self._protocol)
        await self._start(self.luck.choice(SIZES[:2]), scenario=scenario, seed=self._seed)
        return self

    async def __aexit__(self, kind, error, trace):
        screen = get_text(self.app) if error is not None and self.app.screen_stack else ""
        try:
            self.app.exit()  # as quitting does, so that unfinished work may find its screen gone
            await self._program.aclose()
        except Exception as crash:
            error = crash
            raise
        finally:
            if error is not None:
                error.add_note("\n".join([f"{self._protocol}, seed {self._seed}, after:", *self.actions, screen]))

    async def _start(self, size, **options):
        self.app = self._still_app(**options)
        self.app.keystore = Keystore(self._home / "wallet.json", cost=CHEAPEST)
        self.app.animation_level = "none"
        self.monitor = Monitor(self.app)
        self.pilot = await self._program.enter_async_context(self.app.run_test(size=size, notifications=True))
        await self.app.wait_for_run()
        self.app.wallets.unlock(Secret(PASSWORD))
        await self.settle()

    async def use_program(self):
        """Get coins, a contract, a fault, captions and a save, and payments that are final, in a block and waiting."""
        await self.follow("get_coins wait pay deploy wait write_caption pay add_fault wait pay write_caption save")

    async def follow(self, script):
        for action in script.split():
            await self.do(action)

    async def walk(self, count):
        for action in self.luck.choices(list(WEIGHTS), list(WEIGHTS.values()), k=count):
            await self.do(action)

    async def do(self, action):
        self.actions.append(f"{len(self.actions) + 1:4} {action}:")
        await getattr(self, action)()
        await self.settle()
        if self.luck.random() < STRAYING:
            await self.move_pointer()
        await self._after_action(self)

    # Hands and clock -------------------------------------------------------------------------------------------------

    def _note(self, *details):
        self.actions[-1] += "".join(f" {detail}" for detail in details)

    async def press(self, *keys):
        for key in keys:
            self._note(key)
            await self.pilot.press(key)
            await self._wait_for_work()

    async def type(self, text):
        self._note(repr(text))
        await self.pilot.type(text)

    async def report_mouse(self, kind, cells, button=0):
        """Report an event of the mouse in each of some cells, as a terminal does."""
        for cell in cells:
            event = kind(None, *cell, 0, 0, button, False, False, False, *cell)
            USER_TIME.stamp(event)
            self.app.post_message(event)
        await self.pilot.pause()
        await self._wait_for_work()

    def _choose_trail(self, steps):
        """Return cells on a straight line between two places."""
        width, height = self.app.size
        start, end = (Offset(self.luck.randrange(width), self.luck.randrange(height - 1)) for _ in range(2))
        self._note(f"{tuple(start)} to {tuple(end)}")
        return [start.blend(end, step / steps) for step in range(steps + 1)]

    async def choose_in_menu(self, command_id):
        """Do what an entry of the menu does. Opening the menu and typing would take most of the walk's time."""
        await self.close_dialogs()
        self._note(command_id)
        self.app.input_queue.call(partial(self.app.run_command, command_id))
        await self.pilot.pause()
        await self._wait_for_work()

    async def close_dialogs(self):
        """Leave dialogs, fields, playgrounds and lessons. Pages stay open, so that runs are exchanged below them."""
        for _ in range(8):
            if isinstance(self.app.screen, RunScreen) and not self.app.is_in_lesson:
                break
            await self.press("escape")
        if getattr(self.app.focused, "cursor_position", None) is not None:
            self.app.screen.set_focus(None)

    async def answer(self, text, *keys):
        """Type into the dialog that has opened. If the program has refused to open it, the text would be commands."""
        if self.app.screen.is_modal:
            await self.type(text)
            await self.press(*keys)

    def _is_working(self):
        app = self.app
        groups = ["open", "number", "experiment", "table"]
        if not app.screen.is_modal:
            groups.append("ask")  # it also waits for its dialogs
        is_opening = any(worker.group in groups for worker in app.workers)
        is_replaying = app.screen.is_modal and "esc cancel" in get_text(app) and REPLAYING in get_text(app)
        return is_opening or is_replaying or app.waits.shown is not None

    async def _wait_for_work(self):
        if self.app.is_running and self.app.screen_stack and self._is_working():
            await wait_until(lambda: not (self.app.is_running and self._is_working()), partial(get_text, self.app))
            await self.pilot.pause()
        assert self.app.is_running
        assert self.app.return_code is None

    def _tick(self, elapsed_s):
        self._now_s += 1  # a frame is due
        self.app.delivery.send_tick(partial(self.app.clock._move, now_s=self._now_s, elapsed_s=elapsed_s))

    async def settle(self):
        """Let the program finish what it computes, without virtual time passing."""
        await self._wait_for_work()
        self._tick(0)
        while not _is_computed(self.app.run_shown):
            await asyncio.sleep(0)
            self._tick(0)
        await self.pilot.pause()
        await self._wait_for_work()  # a run gets its number once it is computed

    # Actions ---------------------------------------------------------------------------------------------------------

    async def show_view(self, name=""):
        await self.close_dialogs()
        names = [tab.name for tab in TABS]
        await self.press(str(names.index(name or self.luck.choice(names)) + 1))
        if not name:
            await self.press(*"v" * self.luck.choice((0, 0, 1, 2, 3)))

    async def open_row(self):
        """Open a row, and go on to its proof, its debugger or the like."""
        await self.show_view(self.luck.choice(("network", "chain", "wallet", "wallet", "mempool")))
        await self.press(*self.luck.choices(("down", "down", "left", "]"), k=self.luck.randrange(3)), "enter")
        if not self.app.screen.is_modal:
            await self.press(*self.luck.choice(("", "p", "pk", "t", "d", "F", "]", "v")))

    async def open_page(self):
        await self.choose_in_menu(self.luck.choice(PAGES))
        await self.press(*self.luck.choice(((), ("enter",), ("down", "enter"), ("d",), ("]",))))

    async def get_coins(self):
        await self.show_view("wallet")
        await self.press("f")

    async def pay(self):
        await self.close_dialogs()
        await self.press("s")
        form = self.app.get_view("wallet").form
        if form.to_field.has_focus:
            form.fill(self.luck.choice(form.recipients.listed[:4]).name, str(self.luck.randint(1, 9)))
            await self.press("tab", "tab", "enter")
            await self.answer("", "enter")
            if self.luck.random() < 0.7:
                await self.press("escape")

    async def deploy(self):
        await self.show_view("contracts")
        await self.press("F")
        await self.answer("naive vault", "enter", "enter")
        if self.app.get_view_name() == "contracts" and self.app.screen is self.app.home:
            self.app.screen.query_one("#form-send").focus()
            await self.press("enter")
            await self.answer("", "enter")

    async def add_fault(self):
        await self.choose_in_menu("do.fault")
        await self.answer(self.luck.choice(FAULTS), "enter")

    async def heal(self):
        await self.choose_in_menu("do.heal")

    async def wait(self):
        """Play for up to a minute, and pause. Pages that set the speed themselves get less far."""
        seconds = 60 if len(self.actions) < 10 else self.luck.choice((1, 5, 20, 60))
        self._note(seconds)
        session = self.app.run_shown
        for _ in range(4):
            session.speed = seconds / 4 / TICK_S
            session.is_playing = True
            self._tick(TICK_S)
        session.is_playing = False

    async def go_back(self):
        await self.close_dialogs()
        bars = [bar for bar in self.app.screen.query(TransportBar) if bar.region.area]
        if bars and self.luck.random() < 0.7:
            await self._click(self.luck.randrange(bars[0].region.width), bars[0].region.y)
        else:
            await self.press(self.luck.choice((",", "{")))

    async def go_to_now(self):
        await self.close_dialogs()
        await self.press("0")

    async def branch(self):
        await self.close_dialogs()
        await self.press(*(",B" if self.app.run_shown.is_live else "B"))

    async def switch_future(self):
        await self.choose_in_menu("run.futures")
        await self.answer("", self.luck.choice(("up", "up", "down")), self.luck.choice(("enter", "enter", "f3")))

    async def write_caption(self):
        await self.choose_in_menu("run.bookmark")
        await self.answer(f"Caption {len(self.actions)}", "enter")

    async def step_through_captions(self):
        await self.close_dialogs()
        await self.press(*self.luck.choices(("pagedown", "pageup"), k=2))

    async def save(self):
        await self.close_dialogs()
        self._saves.append(f"walk{len(self.actions)}")
        await self.press("ctrl+s")
        await self.answer(self._saves[-1], "enter")

    async def open_run(self):
        await self.close_dialogs()
        await self.press("o")
        await self.answer(self.luck.choice(self.luck.choice((self._saves or RECORDINGS, RECORDINGS))), "enter")

    async def try_consensus(self):
        await self.choose_in_menu("run.switch")
        if self.app.screen.is_modal:
            await self.press(*["down"] * self.luck.randrange(len(rank_protocols()) - 1), "enter")
            await self.answer("", self.luck.choice(("enter", "escape")))

    async def compare(self):
        """Compare protocols in the Lab. Sometimes the walk goes on before the result is there."""
        await self.show_view("lab")
        await self.press("c")
        if self.luck.random() < 0.7:
            await wait_until(lambda: not self.app.get_view("lab").is_comparing)

    async def begin_lesson(self):
        await self.choose_in_menu("go.lesson")
        await self.answer(self.luck.choice(LESSONS), "enter")

    async def go_on_in_lesson(self):
        if not self.app.run_shown.is_lesson:
            await self.begin_lesson()
        for _ in range(3):
            await self.press("enter" if self.app.screen.is_modal or self.app.is_in_lesson else "E")
            await self.wait()

    async def return_to_own(self):
        await self.close_dialogs()
        await self.press("O")

    async def restart(self):
        size = self.app.size
        await self.close_dialogs()
        await self.pilot.press("ctrl+q")
        await wait_until(lambda: self.app.return_code is not None, partial(get_text, self.app))
        assert self.app.return_code == 0
        await self._program.aclose()
        await self._start(size)

    async def press_anything(self):
        """Stop at an exchange of runs, since what is selected after it is no leftover."""
        world = self.app.world
        for _ in range(4):
            if self.app.world is not world:
                return
            kind = self.luck.random()
            if kind < 0.75:
                await self.press(self.luck.choice(KEYS))
            elif kind < 0.95:
                await self._click(
                    self.luck.randrange(self.app.size.width), self.luck.randrange(self.app.size.height - 1)
                )
            else:
                self._note("paste")
                self.app.screen.post_message(events.Paste(self.luck.choice(PASTES)))

    async def _click(self, x, y):
        self._note(f"click({x}, {y})")
        await self.pilot.click(offset=(x, y))
        await self._wait_for_work()

    async def resize(self):
        size = self.luck.choice(SIZES)
        self._note(size)
        await self.pilot.resize_terminal(*size)

    async def move_pointer(self):
        await self.report_mouse(events.MouseMove, self._choose_trail(6))

    async def sweep_pointer(self):
        """Pass over every panel."""
        width, height = self.app.size
        await self.report_mouse(events.MouseMove, product(range(3, width, 20), range(0, height, 3)))

    async def turn_wheel(self):
        kind = self.luck.choice((events.MouseScrollDown, events.MouseScrollDown, events.MouseScrollUp))
        await self.report_mouse(kind, self._choose_trail(1)[:1] * self.luck.randint(1, 5))

    async def drag(self):
        start, *trail = self._choose_trail(3)
        await self.report_mouse(events.MouseDown, [start], LEFT_BUTTON)
        await self.report_mouse(events.MouseMove, trail, LEFT_BUTTON)
        await self.report_mouse(events.MouseUp, trail[-1:], LEFT_BUTTON)

    async def leave_window(self):
        self.app.post_message(events.AppBlur())
        await self.read_slowly()
        self.app.post_message(events.AppFocus())

    async def read_slowly(self):
        """Let blocks arrive, and the pointer stray, while whatever is open stays open."""
        await self.pilot.pause()
        for step in (self.wait, self.move_pointer, self.wait):
            await step()
            await self.settle()
            self.monitor.check()

    async def read_menu(self):
        await self.press("f10")
        await self.read_slowly()
        await self.press(*["down"] * self.luck.randrange(4), self.luck.choice(("enter", "escape")))

    async def read_dialog(self):
        await self.close_dialogs()
        await self.press(self.luck.choice(DIALOG_KEYS))
        await self.read_slowly()
        await self.press("escape")


def _is_computed(session):
    is_ahead = session.replay is None or session.replay.is_finished
    return is_ahead and session.catch_up_us is None and not session.is_busy
