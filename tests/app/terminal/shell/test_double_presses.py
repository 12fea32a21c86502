"""Impatient users on slow computers. A third of the registry's commands are run, and their dialogs are answered
twice before they appear, while the event loop and the worker threads stall at random. ``CHAINROOM_SEEDS=20`` tries all
commands, in many sequences.
"""

import asyncio
import os
import random
import time
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from textual import events
from textual.widgets import Input, TextArea

from app.base.commands import COMMANDS, EVERYWHERE, RUN, iter_commands
from app.base.entities import Entity
from app.terminal.application import ChainroomApp
from app.terminal.shell.forms import SecretInput
from app.terminal.shell.menu import MenuScreen
from app.terminal.timeline import futures
from app.terminal.views.network.permissions import AccessPage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.ledger.actions import Transfer
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.units import COIN, Address
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import paint, wait_for_posted, wait_until
from tests.helpers.wallet_player import PASSWORD, Player, play_with_coins
from tests.helpers.wallet_steps import MENU

# raised by Textual if a page closes while a selection changes
pytestmark = pytest.mark.filterwarnings("ignore:coroutine 'Screen._watch_selections' was never awaited")
SEEDS = range(int(os.environ.get("CHAINROOM_SEEDS", "1")))
OTHER_PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow"
SIZE = (80, 24)
STAYS = ("panel", "turn", "move", "steer", "go(", "pause", "copy", "layout", "back")
"""Prefixes of actions that open nothing."""


class Hands:
    """Queues keys and clicks as a terminal does, with random delays."""

    def __init__(self, player: Player, luck: random.Random) -> None:
        self.player = player
        self.app = player.app
        self.luck = luck

    async def press(self, *keys: str) -> None:
        """Press keys by name. A text that starts with a space is typed."""
        for key in keys:
            for letter in key[1:] if key.startswith(" ") else (key,):
                name = {" ": "space", "\n": "enter"}.get(letter, letter)
                self.app.post_message(events.Key(name, letter if len(letter) == 1 else None))
                if self.luck.random() < 0.1:
                    await asyncio.sleep(self.luck.random() * 0.02)

    async def click(self, times: int) -> None:
        """Click near the centre, where dialogs are."""
        x = self.luck.randrange(10, SIZE[0] - 10)
        y = self.luck.randrange(4, SIZE[1] - 4)
        for _ in range(times):
            for kind in (events.MouseDown, events.MouseUp):
                self.app.post_message(kind(None, x, y, 0, 0, 1, False, False, False, x, y))

    async def rest(self) -> None:
        """Wait until all keys have taken effect."""
        self.app.post_message(events.Paste(""))  # its turn ends when commands without a key have taken effect, too
        await wait_for_posted(self.app)
        paint(self.app)
        assert self.app._exception is None
        assert not self.app._exit


async def stall(luck: random.Random) -> None:
    """Keep the event loop busy, as on a slow machine."""
    while True:
        await asyncio.sleep(luck.random() * 0.03)
        time.sleep(luck.random() * 0.01)


@asynccontextmanager
async def begin(home: Path, luck: random.Random, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Hands]:
    """A run with contracts, and a wallet with coins, a multisig account, a scheduled and a pending payment."""
    async with play_with_coins(home, SIZE, scenario="token-launch", views=()) as player:
        app = player.app
        payments = player.app.payments
        wallets = app.wallets
        omar = Transfer(Address(bytes(20)), COIN, "rent")
        maya = wallets.accounts[0]
        payments.schedule(maya, (omar,), "fast", "in 90m")
        second = wallets.add_account("Savings")
        shared = wallets.add_policy(wallets.build_policy(2, [maya.label, second.label]), "Club")
        payments.request_coins(shared.address)
        await player.advance_until(lambda: payments.compute_account(shared.address).balance.confirmed)
        wallets.chosen = 0
        await player.pause()
        to_thread = asyncio.to_thread

        def work(function: Callable[..., Any], *given: Any, **named: Any) -> Any:
            time.sleep(luck.random() * 0.02)
            return function(*given, **named)

        monkeypatch.setattr(asyncio, "to_thread", lambda *given, **named: to_thread(work, *given, **named))
        monkeypatch.setattr(futures, "work_on", lambda tasks, work: map(work, tasks))  # a hundred take minutes
        monkeypatch.setattr(futures, "COUNT", 2)
        app.home.query_one("#lab-choice Input", Input).value = "20s"
        stalling = asyncio.create_task(stall(luck))
        yield Hands(player, luck)
        stalling.cancel()


def get_texts(app: Any) -> Iterator[str]:
    """Yield the contents of all fields that show plain text."""
    for screen in app.screen_stack:
        for field in screen.query("Input, TextArea"):
            if not isinstance(field, SecretInput):
                yield field.text if isinstance(field, TextArea) else field.value


def count_memos(app: Any) -> Counter[str]:
    """Count the user's payments by their memo."""
    log = app.session.simulation.log
    sent = [
        decode_transaction(entry.command.transaction) for entry in log if isinstance(entry.command, SubmitTransaction)
    ]
    return Counter(payment.memo for signed in sent for payment in signed.transaction.action.get_payments())


async def go(hands: Hands, scope: str) -> None:
    """Go to the page to which a scope's commands belong."""
    app = hands.app
    app.action_go(scope if app.get_view(scope) else "network")
    world = app.session.simulation.world
    if scope in ("page", "proof", "debugger"):
        call = next(
            record for record in reversed(world.transactions.records) if record.signed.transaction.action.payload_size
        )
        app.open_entity(Entity("transaction", call.id))
    elif scope == "tamper":
        app.open_entity(Entity("block", world.tree.records[1].hash))
    elif scope == "node":
        app.open_entity(Entity("node", 1))
    elif scope in ("consensus", "access"):
        await app.run_command(f"go.{scope}")
    await hands.rest()
    if way := {"proof": "page.proof", "debugger": "page.debug", "tamper": "page.tamper"}.get(scope):
        await app.run_command(way)
        await hands.rest()


async def answer(hands: Hands, opener: Callable[[], Any]) -> None:
    """Open something and answer at once, in one of several hasty ways."""
    app = hands.app
    luck = hands.luck
    match luck.randrange(4):
        case 0:
            await opener()
            await hands.press("enter", "enter")
        case 1:
            await opener()
            await hands.click(2)
        case 2:
            await opener()
            await hands.press("escape", "enter")
        case 3:
            before = app.screen
            await opener()
            await hands.rest()
            if (
                app.screen is before
                or not isinstance(app.focused, Input | TextArea)
                or getattr(app.focused, "read_only", False)
            ):
                await hands.press("enter", "enter")
            else:
                opened = type(app.screen)
                await hands.press("escape")
                await hands.rest()
                word = "".join(luck.choices("abcdefghijklmnoprstuvwxyz", k=9))
                await opener()
                await hands.press(f" {word}")
                await hands.rest()
                field = app.focused
                if type(app.screen) is opened:  # the payment may be in a block by now, so it can't be cancelled again
                    assert isinstance(field, Input | TextArea)
                    assert word in (field.text if isinstance(field, TextArea) else field.value), app.screen
    await hands.rest()


async def pay_twice(hands: Hands) -> None:
    """Fill in a payment and confirm it with too many keys. Nothing is signed unread, and it is paid once."""
    app = hands.app
    for memo in ("rent", "lunch"):
        await hands.press("s", " Savings", "enter", " 2", "tab", f" {memo}", "enter", "enter", "enter")
        await hands.rest()
        assert isinstance(app.screen, ReviewDialog)
        assert not count_memos(app)[memo]
        await hands.player.pause()  # until the question is painted
        await hands.press("enter", "enter")
        await hands.rest()
        assert count_memos(app)[memo] == 1
        app.action_go("wallet")  # from the page that follows the payment
        await hands.player.advance(60)


async def type_secrets(hands: Hands) -> None:
    """Unlock a wallet and restore another one immediately."""
    app = hands.app
    app.wallets.lock()
    await hands.press("l", f" {PASSWORD}", "enter", "enter")
    await hands.rest()
    assert not app.wallets.is_locked
    await hands.press("r", f" {OTHER_PHRASE}", "enter", f" {PASSWORD}", "enter", f" {PASSWORD}", "enter", "enter")
    await hands.rest()
    await wait_until(lambda: not getattr(app.screen, "is_busy", False))
    phrase, _ = app.wallets.keystore.reveal_phrase(Secret(PASSWORD))
    assert phrase.reveal() == OTHER_PHRASE
    assert not any(PASSWORD[:4] in text or PASSWORD[-4:] in text for text in get_texts(app))


async def change_runs(hands: Hands) -> None:
    """Open runs, lessons and futures without waiting for them."""
    ways = (
        ("i", "enter"),
        ("o", "enter"),
        ("o", "down", "enter"),
        ("O",),
        ("home", "B"),
        ("M", " Futures", "enter", "up", "enter"),
        ("z",),
    )
    for way in hands.luck.choices(ways, k=12):
        await hands.press(*way)
        await asyncio.sleep(hands.luck.random() * 0.3)
    await hands.rest()
    await wait_until(lambda: not any(worker.group == "open" and worker.is_running for worker in hands.app.workers))
    await hands.rest()


@pytest.mark.parametrize("seed", SEEDS)
async def test_every_dialog_tolerates_a_double_answer(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seed: int
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.chdir(tmp_path)  # file names are typed, too
    luck = random.Random(seed)
    async with begin(tmp_path, luck, monkeypatch) as hands:
        app = hands.app
        await go(hands, "wallet")
        await pay_twice(hands)
        await type_secrets(hands)
        scopes = {command.scope for command in COMMANDS}
        for scope in sorted(sorted(scopes), key=lambda scope: (scope in (RUN, EVERYWHERE), luck.random())):
            openers = [
                partial(hands.press, command.key.split(",")[0]) if command.key else partial(app.run_command, command.id)
                for command in iter_commands(scope)
                if command.id != "app.quit" and not command.action.startswith(STAYS)
            ]
            if scope == "wallet":
                openers += [
                    partial(app.run_in_wallet, entry.key)
                    for entry in MENU
                    if entry.key and entry.title not in {command.title for command in COMMANDS}
                ]
            for opener in luck.sample(openers, (len(openers) + 2) // 3):
                await go(hands, scope)
                await answer(hands, opener)
            if scope == "wallet":
                assert max(count_memos(app).values(), default=1) == 1
        await change_runs(hands)


async def test_another_page_can_be_opened_before_the_palette_is_ready(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    program = ChainroomApp("classroom", 1)
    async with program.run_test(size=(80, 24)) as pilot:
        await wait_until(lambda: not program.life_cycle.is_starting)
        program.action_command_palette()
        program.action_go("chain")
        await pilot.pause()
        await pilot.press("ctrl+p")
        await pilot.pause()
        assert program._exception is None
        assert isinstance(program.screen, MenuScreen)


async def test_the_hints_wait_for_a_page_that_is_still_being_built(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    program = ChainroomApp("classroom", 1)
    async with program.run_test(size=SIZE) as pilot:
        await wait_until(lambda: not program.life_cycle.is_starting)
        page = AccessPage()
        program.push_screen(page)
        program.show_hints()  # as a callback that was already due does
        await wait_until(lambda: page.is_ready)
        await pilot.press("escape")
        assert program.screen is program.home
