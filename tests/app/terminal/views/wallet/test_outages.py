"""The form and the review say why a payment would wait, and heal the network by key and by click."""

import pytest

from app.run.faults.healing import can_heal
from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.scenario import apply_settings
from tests.helpers.wallet_player import play, play_with_coins

HALT = parse_fault("stop n01 n02 n03 n04 n05 n06")
WHY = "▲ 6 of 12 validators are off, and 9 must vote."


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def halt(player):
    player.app.submit(HALT)
    await player.see(WHY)
    assert "~" not in player.text


async def test_form_and_review_say_why_a_payment_waits_and_heal(home):
    scenario = apply_settings(read_shipped_scenario("sandbox"), ["consensus.protocol=tendermint"])
    async with play(home, (80, 24), scenario=scenario) as player:
        await player.press("3", "f")
        await player.advance_until(lambda: player.payments and player.payments[0].state == "final")
        await player.press("s")
        for is_review in False, True:
            if is_review:
                player.wallet.form.fill("Omar", "5")
                await player.press("enter", "enter")
                await player.expect(ReviewDialog)
            for use_offer in lambda: player.press("f4"), lambda: player.click("Heal"):
                await halt(player)
                await use_offer()
                await player.see("~10 s, next block")
                assert not can_heal(player.session)
                assert WHY not in player.text
                assert "Heal" not in player.text
        await player.sign()

        await halt(player)
        sent = []
        player.session.send = sent.append  # as in a class
        await player.advance(1)
        await player.press("f4")
        await player.see(WHY, "only the teacher")
        assert "[f4] Heal" not in player.text
        assert sent == []


async def test_a_wallet_that_has_changed_sides_says_so_warns_of_a_used_nonce_and_heals(home):
    async with play_with_coins(home) as player:
        player.app.submit(parse_fault("partition n00"))
        await player.pay("Ana", "5")
        assert "same nonce" not in player.text
        await player.sign()
        player.app.submit(parse_fault("stop n00"))
        await player.advance(1)
        await player.see("n00 is off, so this is n01's view.")
        await player.pay("Omar", "6")
        await player.see("Your payment through n00 has the same nonce")
        await player.press("escape", "f4")
        assert not can_heal(player.session)
