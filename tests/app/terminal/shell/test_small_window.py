"""Below 80×24, one line says that the window is small. It hides and blocks nothing."""

from app.terminal.wallet_dialogs.steps import WordGrid
from app.terminal.widgets.top_line import SMALL_WINDOW
from tests.helpers.screen_tour import STRANGER
from tests.helpers.wallet_player import play, play_with_coins


async def test_the_line_comes_and_goes_with_the_size(tmp_path):
    async with play(tmp_path, (80, 24), scenario="quiet") as player:
        before = player.text
        for size in (79, 24), (80, 23):
            await player.pilot.resize_terminal(*size)
            await player.see(SMALL_WINDOW)
            assert player.text.count(SMALL_WINDOW) == 1
            await player.pilot.resize_terminal(80, 24)
            await player.until(lambda: player.text == before)


async def test_the_smallest_window_still_shows_a_review_and_all_words(tmp_path):
    async with play_with_coins(tmp_path, (60, 18)) as player:
        await player.pay(STRANGER, "7")
        await player.see(SMALL_WINDOW, "7 CR", "fee", "Sign and send")
        assert STRANGER[-7:] in player.text
        await player.press("escape", "escape", "w")
        await player.see("24 words")
        await player.press("2")
        await player.see("Reveal or mask")
        await player.press("r")
        words = player.app.screen.query_one(WordGrid)._phrase.reveal().split()
        await player.see(SMALL_WINDOW, *(f"{number} {word}" for number, word in enumerate(words, 1)))
