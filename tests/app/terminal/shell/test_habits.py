"""Returning to the window, holding enter, Caps Lock, ctrl+z and double clicks do nothing that the user didn't mean."""

import pytest
from textual import events

from app.terminal.shell.forms import Dialog, Field, Form
from app.terminal.shell.presses import is_repeat
from app.terminal.timeline.follow import FollowPage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from tests.helpers.mouse import encode_click, send_bytes
from tests.helpers.quiet_pilot import USER_TIME, wait_for_posted
from tests.helpers.wallet_player import play_with_coins

VIEWS = ("network",)
LEFT = 1
RIGHT = 3


async def send(app, *timed):
    """Post events, each at so many seconds after the user has read the screen."""
    USER_TIME.read_screen()
    start_s = USER_TIME.get_time()
    while USER_TIME.get_time() < start_s + max(delay_s for delay_s, _ in timed):
        USER_TIME.read_screen()
    for delay_s, event in timed:
        event.time = start_s + delay_s
        app.post_message(event)
    await wait_for_posted(app)


def click(at_s, cell, button=LEFT):
    kinds = (events.MouseDown, events.MouseUp)
    return [(at_s, kind(None, *cell, 0, 0, button, False, False, False, *cell)) for kind in kinds]


async def ask(app, pilot):
    """Open a question, and return its answers with the cell of its button."""
    answers = []
    app.push_screen(Dialog(Form("Sure?", "It is for good.", button="Do it", act=answers.append)))
    await pilot.pause()
    return answers, app.screen.form.main.region.offset


@pytest.mark.parametrize(
    ("reports", "click_s", "count"),
    [
        ([(0, events.AppBlur), (3, events.AppFocus)], 3.1, 0),
        ([(0, events.AppBlur), (3, events.AppFocus)], 2.9, 0),
        ([(0, events.AppBlur), (3, events.AppFocus)], 3.3, 1),
        ([(3, events.AppFocus)], 3.1, 1),
        ([(0, events.AppBlur)], 3, 1),
    ],
    ids=["after the report", "before it", "later", "no loss", "no return"],
)
async def test_only_the_click_that_returns_the_focus_misses_a_button(start_still, reports, click_s, count):
    async with start_still() as (app, pilot):
        answers, cell = await ask(app, pilot)
        await pilot.click(offset=cell)  # Textual would pair a lone release with this press
        answers, cell = await ask(app, pilot)
        timed = [*((at_s, kind()) for at_s, kind in reports), *click(click_s, cell)]
        await send(app, *sorted(timed, key=lambda pair: pair[0]))
        await pilot.pause()
        assert len(answers) == count
        assert "too soon" not in app.get_text()


async def test_the_next_click_counts(start_still):
    async with start_still() as (app, pilot):
        answers, cell = await ask(app, pilot)
        await send(app, (0, events.AppBlur()), (3, events.AppFocus()), *click(3, cell), *click(3.15, cell))
        await pilot.pause()
        assert len(answers) == 1


async def test_a_right_click_that_returns_the_focus_opens_no_menu(start_still):
    async with start_still() as (app, pilot):
        await send(app, (0, events.AppBlur()), (3, events.AppFocus()), *click(3, (20, 8), RIGHT))
        await pilot.pause()
        assert app.screen is app.home


@pytest.mark.parametrize(
    ("times_s", "is_held"),
    [([0], False), ([0, 0], False), ([0, 0.04], True), ([0, 0.12], False), ([0, 0.2, 0.4], True)],
)
def test_a_held_key_differs_from_one_or_two_presses(times_s, is_held):
    assert is_repeat(times_s) == is_held


@pytest.mark.parametrize(("delay_s", "repeats", "is_signed"), [(0.66, 9, False), (2, 2, False), (0.6, 1, True)])
async def test_a_held_enter_does_not_sign(tmp_path, monkeypatch, delay_s, repeats, is_signed):
    monkeypatch.setattr("app.terminal.shell.input_queue.REPEAT_S", 0.5)
    async with play_with_coins(tmp_path) as player:
        await player.pay(player.app.wallets.accounts[0].address_text, "7")
        await send(player.app, *((delay_s + 0.04 * count, events.Key("enter", "\r")) for count in range(repeats)))
        await player.expect(FollowPage if is_signed else ReviewDialog)


async def test_the_repeats_of_an_enter_that_has_signed_are_dropped_silently(tmp_path, monkeypatch):
    monkeypatch.setattr("app.terminal.shell.input_queue.REPEAT_S", 0.5)
    async with play_with_coins(tmp_path) as player:
        await player.pay(player.app.wallets.accounts[0].address_text, "7")
        await player.press("enter")
        await player.expect(FollowPage)
        await send(player.app, *((0.04 * count, events.Key("enter", "\r")) for count in range(9)))
        await player.expect(FollowPage)
        assert "too soon" not in player.text


@pytest.mark.parametrize("code", [1, 128, 129, 130], ids=["middle", "back", "forward", "further"])
async def test_only_the_left_button_presses_a_button(start_still, code):
    async with start_still() as (app, pilot):
        answers, cell = await ask(app, pilot)
        question = app.screen
        await send_bytes(pilot, encode_click(cell, code))
        assert (answers, app.screen) == ([], question)
        await send_bytes(pilot, encode_click(cell))
        assert len(answers) == 1


async def test_the_second_half_of_a_double_click_is_dropped_silently(start_still):
    async with start_still() as (app, pilot):
        answers, cell = await ask(app, pilot)
        await send(app, *click(0, cell), *click(0, cell))
        await pilot.pause()
        assert len(answers) == 1
        assert not app.notices


async def test_caps_lock_gets_a_hint(start_still):
    async with start_still() as (app, pilot):
        await pilot.press("S")
        assert app.notices == ("S does nothing here. If Caps Lock is on, turn it off and press s.",)
        await pilot.press("U", "M", "S")  # no shortcut; one of its own; a letter in a field
        assert len(app.notices) == 1
        assert app.focused.value == "S"


@pytest.mark.parametrize("is_in_field", [True, False])
async def test_ctrl_z_suspends_only_outside_fields(start_still, monkeypatch, is_in_field):
    suspensions = []
    async with start_still() as (app, pilot):
        monkeypatch.setattr(app, "action_suspend_process", lambda: suspensions.append(True), raising=False)
        if is_in_field:
            app.push_screen(Dialog(Form("Type", "", [Field("text", "text")], "OK")))
            await pilot.pause()
        await pilot.press("ctrl+z")
        assert bool(suspensions) != is_in_field
