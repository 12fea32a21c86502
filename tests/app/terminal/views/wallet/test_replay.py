"""The Wallet of a replay, where nothing can be paid. It doesn't complain, and each key that it offers works."""

import re

import pytest

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.run.saves.starting import Source
from app.terminal.widgets.internals import list_notifications
from app.terminal.widgets.key_hints import KeyHints
from tests.helpers.lecture import CAPTIONS, record_lecture, save_lecture
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play

COMPLAINTS = r"This is a replay|the past|no password|Review and sign|speed up|cancel|pay several|Get coins|[Ss]end\b"
STAYING = ("O", "space", "0", "h", "M", "]", "w", "r")
"""Keys that leave the slide, and those that open the same dialog at any moment."""


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))


async def go_to_wallet_slide(player):
    await player.press(*in_menu("Captions"), "home", "down", "enter")
    await player.see(CAPTIONS[1], "pending")
    player.app.clear_notifications()
    await player.pause()


async def open_replay(player, name):
    player.app.open_run(Source("save", name))
    await player.until(lambda: player.session.replay and not player.app.life_cycle.is_switching)
    player.session.is_playing = False


def list_offered(player):
    hints = (hint.press for hint in player.app.home.query_one(KeyHints).hints if hint.key)
    return [key for key in (*hints, *re.findall(r"\[(\w)\]", player.text)) if key not in STAYING]


async def check_finished(player):
    assert not re.search(COMPLAINTS, player.text.replace("◂ past", "")), player.text
    for panel in ("#wallet-history", "#wallet-accounts"):
        player.wallet.query_one(panel).focus()
        await player.pause()
        for key in list_offered(player):
            await player.press(key)
            said = [str(notice.message) for notice in list_notifications(player.app)]
            assert not [words for words in said if not re.search("opied|is locked", words)], key
            player.app.clear_notifications()
            if player.app.screen is not player.app.home:
                await player.press("escape")
            await player.home_again()
            player.wallet.query_one(panel).focus()
    player.wallet.history.focus()


async def test_the_author_and_a_student_see_a_finished_slide(tmp_path, monkeypatch):
    async with record_lecture(tmp_path) as player:
        await save_lecture(player)
        await go_to_wallet_slide(player)
        await check_finished(player)
        await player.press("s")
        await player.see("This is the past. To pay, press 0")
        await open_replay(player, "lecture")
        await go_to_wallet_slide(player)
        await check_finished(player)
        await player.press("e")
        await player.see("Receive and pay")
        assert not re.search(COMPLAINTS, player.text), player.text
        await player.press(*"pay later")
        await player.see("Pay later · This is a replay.")
        document = player.app.saves.read("lecture")

    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "student"))
    Saves(get_saves()).write("lecture", document)
    async with play(tmp_path / "student", views=(), scenario="quiet") as student:
        await open_replay(student, "lecture")
        await go_to_wallet_slide(student)
        await check_finished(student)
        for key in "sfux+":
            student.app.clear_notifications()
            await student.press(key)
            await student.see("This is a replay. To pay, press B to branch here.")
        assert student.app.wallets.account is None
        await student.press("B")
        await student.until(lambda: student.session.replay is None and student.session.is_live)
        assert not re.search("speed up|pay several", student.text)
        await student.press("f")
        await student.see("Review and sign")


@pytest.mark.parametrize("has_account", [False, True])
async def test_a_recording_without_an_account_offers_no_payment(tmp_path, has_account):
    async with play(tmp_path, views=(), scenario="quiet") as player:
        await player.press("3", *("f" if has_account else ()))
        await open_replay(player, "a-fork")
        await player.press("3")
        await player.see("No payments yet." if has_account else "There is no account to show yet.")
        assert not re.search(COMPLAINTS, player.text), player.text
