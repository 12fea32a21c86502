"""Keys typed in quick succession or pressed twice, as over a slow connection, while the clock runs fast."""

import asyncio
from collections.abc import AsyncIterator, Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio
from textual import events
from textual.widgets import Input

from app.terminal.application import ChainroomApp
from app.terminal.shell import input_queue
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog
from app.terminal.shell.forms import Dialog, Field, Form
from app.terminal.shell.menu import MenuScreen
from app.terminal.views.network.faults import FaultDialog
from app.terminal.views.network.node import NodePage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.simulation.commands import RequestCoins, Stop, SubmitTransaction, Traffic
from tests.helpers.quiet_pilot import USER_TIME, wait_for_posted, wait_for_rest, wait_until
from tests.helpers.wallet_player import play_with_coins

pytestmark = pytest.mark.asyncio(loop_scope="module")
PASSWORD = "violet tractor 81"


async def burst(program: ChainroomApp, *keys: str) -> None:
    """Queue keys by name and texts by letter before the first one is handled, and wait until the last one is."""
    for key in keys:
        for letter in [key] if key in ("enter", "backspace", "ctrl+u", "down", "slash", "escape", "alt+a") else key:
            program.post_message(events.Key(letter, letter[-1] if len(letter) == 1 or "alt" in letter else None))
    program.post_message(events.Paste(""))  # comes after the last key and does nothing
    await wait_for_posted(program)


async def click(program: ChainroomApp, x: float, y: float) -> None:
    """Press and release the mouse as a terminal reports it, without looking first."""
    for kind in (events.MouseDown, events.MouseUp):
        program.post_message(kind(None, x, y, 0, 0, 1, False, False, False, x, y))
    await wait_for_rest(program)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def program(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[ChainroomApp]:
    """The classroom at 1000×. The key 3 was pressed before the program could handle it."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path_factory.mktemp("home")))
        monkeypatch.setattr(
            "app.terminal.application.REST_AFTER_S", 2.0
        )  # otherwise it may have started before the key
        program = ChainroomApp("classroom", 7)
        async with program.run_test(size=(80, 24)):
            assert program.life_cycle.is_starting
            await burst(program, "3")
            monkeypatch.setattr("app.terminal.application.REST_AFTER_S", 0.0)
            view = program.home.get_view()
            assert view is not None
            assert view.id == "wallet"
            assert program.session is not None
            program.session.speed = 1000
            yield program


async def test_a_key_acts_in_the_view_opened_by_the_previous_key(program: ChainroomApp) -> None:
    await burst(program, "15", "enter")
    assert isinstance(program.screen, Dialog), "enter opened the page of a node"
    assert program.get_view_name() == "contracts"
    await burst(program, "escape", "1", "slash", "n0x", "backspace", "3", "enter")
    assert isinstance(program.screen, NodePage)
    assert program.screen.node == 3
    await burst(program, "escape", "fstop n01 n02 forx", "backspace", " 1m")
    assert isinstance(program.screen, FaultDialog)
    assert isinstance(program.focused, Input)
    assert program.focused.value == "stop n01 n02 for 1m"
    await burst(program, "alt+a", "down", "enter")  # a terminal's name for escape and a in one packet
    assert program.screen is program.home


async def test_enter_deploys_a_card_even_before_the_next_frame(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path, views=("wallet", "contracts")) as player:
        program = player.app
        view = program.home.get_view("contracts")
        for _ in range(2):  # as when a run is opened while the view is hidden
            view.fold()
        program.action_go("contracts")
        view.open_chosen()
        await wait_for_rest(program)
        assert "Your own token" in player.text, "enter explained the card"


async def test_a_password_typed_twice_fills_two_fields(program: ChainroomApp) -> None:
    typed: list[Any] = []
    fields = [Field(name, name, is_secret=True) for name in ("password", "again")]
    program.push_screen(Dialog(Form("A password", "", fields, "Save", typed.append)))
    await burst(program, PASSWORD, "enter", PASSWORD, "enter")
    assert [value.reveal() for values in typed for value in values.values()] == [PASSWORD, PASSWORD]
    assert program.screen is program.home


async def test_an_address_typed_outside_a_field_does_not_quit(program: ChainroomApp) -> None:
    await burst(program, "escape", "3")
    await burst(program, "5gv3qq7", "escape", "3")
    assert program.is_running
    assert program.return_code is None


async def test_a_word_typed_during_startup_does_not_quit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr("app.terminal.application.REST_AFTER_S", 2.0)  # otherwise it may have started before the word
    program = ChainroomApp("classroom", 7)
    async with program.run_test(size=(80, 24)):
        assert program.life_cycle.is_starting
        await burst(program, "o", "quiet")
        assert program.return_code is None
        assert isinstance(program.screen, ChoiceDialog)
        assert program.screen.query_one(Input).value == "quiet"


async def test_q_after_a_pause_quits_even_during_a_slow_startup(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    program = ChainroomApp("classroom-pos", 7)
    async with program.run_test(size=(80, 24)):
        chain = events.Key("2", "2")
        leave = events.Key("q", "q")
        chain.time -= 3
        for key in (chain, leave):
            program.post_message(key)
        await wait_until(lambda: program.return_code == 0)


async def test_typing_replaces_the_prefilled_value(program: ChainroomApp) -> None:
    answers: list[str] = []
    program.push_screen(NameDialog("Your answer", "", "17", lambda answer: answers.append(answer) or ""))
    await burst(program, "ctrl+u", "8", "enter")
    assert answers == ["8"]


async def test_a_double_press_does_nothing_twice_and_signs_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path) as player:
        program = player.app
        log = player.session.simulation.log

        def count(kind: type) -> int:
            return sum(isinstance(entry.command, kind) for entry in log)

        player.session.is_playing = True
        assert count(RequestCoins) == 1
        await burst(program, "3ff")
        assert count(RequestCoins) == 2

        await burst(program, "s")
        player.wallet.form.fill("Omar", "5", "")
        with USER_TIME.hurry():
            await burst(program, "enter", "enter", "enter", "enter")
            assert isinstance(program.screen, ReviewDialog)
            sign = program.screen.query_one("FormButton.-primary").region.center
            await click(program, *sign)
        assert isinstance(program.screen, ReviewDialog), "a second click signed"
        assert not count(SubmitTransaction)
        await click(program, *sign)
        await player.leave_following()
        assert count(SubmitTransaction) == 1

        await burst(program, "e", *"faucet", "enter", "enter")
        assert count(RequestCoins) == 3, "the line of the menu asks the faucet"
        assert program.screen is program.home, "a second enter opened the payment under the menu"
        with USER_TIME.hurry():
            await burst(program, "e")
            await click(program, 40, 12)
        assert isinstance(program.screen, MenuScreen), "the second click chose a line of the menu"

        monkeypatch.setattr(input_queue, "LEAVE_AFTER_S", 0.0)
        for key in (*"f" * 9, "ctrl+q"):
            program.post_message(events.Key(key, None))
        await wait_until(lambda: program.return_code == 0)
        assert count(RequestCoins) < 3 + 9, "ctrl+q waited for all keys before it"


async def test_a_choice_right_after_its_key_is_taken_on_a_slow_computer(
    program: ChainroomApp, monkeypatch: pytest.MonkeyPatch
) -> None:
    to_thread = asyncio.to_thread

    async def start_late(work: Callable[..., Any], *given: Any) -> Any:
        await asyncio.sleep(0.2)
        return await to_thread(work, *given)

    await burst(program, "escape", "1")
    with monkeypatch.context() as slow:
        slow.setattr(asyncio, "to_thread", start_late)
        await burst(program, "oattack-double", "enter", "fstop n01", "enter")
        assert program.session is not None
        assert program.session.simulation.scenario.name == "attack-double-spend"
        assert [type(entry.command) for entry in program.session.simulation.log] == [Stop]
        slow.setattr(input_queue, "MAX_WORK_S", 0.01)
        await burst(program, "ftr", "enter")
        assert isinstance(program.session.simulation.log[-1].command, Traffic)


async def test_a_word_sent_at_once_between_two_enters_is_accepted(program: ChainroomApp) -> None:
    await burst(program, "escape", "1")
    for fault in "stop n01", "stop n02":
        program.input_queue.put(events.Callback(partial(program.action_press, "f")))  # a button of the page
        program.post_message(events.Paste(fault))
        await burst(program, "enter")
        assert program.screen is program.home, f"enter did not start {fault}"
    for key in "f1":
        program.input_queue.put(events.Callback(partial(program.action_press, key)))
        await burst(program)
    assert program.screen.query_one(Input).value == "1"
    await burst(program, "escape")
    assert program.screen is program.home


async def test_a_recording_opens_on_the_view_of_its_story(program: ChainroomApp) -> None:
    for name, view in (("payment-taken-back", "chain"), ("a-fork", "network")):
        await burst(program, "escape", f"o{name}", "enter")
        assert program.get_view_name() == view
