"""Keys that the wallet names in its texts can be pressed with a mouse or a finger."""

from pathlib import Path

from tests.helpers.wallet_player import play, play_with_coins


async def test_a_click_presses_the_key_that_a_text_names(tmp_path: Path) -> None:
    async with play(tmp_path, (120, 36)) as player:
        await player.press("3", "f")
        await player.click("Press k to add one")
        await player.see("Add a contact")
        await player.press("escape")
        await player.press("s")  # so that the cursor is in a field, which would take the key as text
        await player.click("[w] Keep it")
        await player.see("Keep this account")
        await player.press("escape", "escape", "escape", "1", "pagedown")
        await player.click("Press M and type")
        await player.see("what the audience reads")


async def test_a_click_presses_the_key_that_an_explanation_names(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await player.pay("Omar", "9")
        await player.sign()
        await player.see("pending", "→ Omar")
        await player.press("question_mark")
        await player.click("x to cancel")
        await player.see("Cancel by replacing")


async def test_one_key_suggests_a_payment_while_coins_are_incoming(tmp_path: Path) -> None:
    async with play(tmp_path, (80, 24)) as player:
        await player.press("s")
        await player.see("Your coins won't arrive until the next block.")
