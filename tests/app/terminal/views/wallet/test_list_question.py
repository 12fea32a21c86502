"""The dialog for several payments asks which column to pay."""

from pathlib import Path

from app.terminal.shell.dialogs import SUBMIT_KEY, ChoiceDialog, TextDialog
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.units import COIN
from tests.helpers.wallet_player import play_with_coins

LIST = "Name,Total hours,Pay\nOmar,10,12\nMei,4,48"


async def test_the_chosen_column_is_reviewed_and_going_back_keeps_the_list(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        player.wallet.form.several = LIST
        await player.press("plus", SUBMIT_KEY)
        await player.expect(ChoiceDialog)
        await player.see("Which column has the amounts?", "10 · 4", "12 · 48")
        await player.press("escape")
        dialog = await player.expect(TextDialog)
        await player.see("No column was chosen")
        assert dialog.area.text == LIST

        await player.press(SUBMIT_KEY)
        await player.expect(ChoiceDialog)
        await player.press("down", "enter")
        review = await player.expect(ReviewDialog)
        assert [payment.amount for payment in review.draft.transaction.action.get_payments()] == [12 * COIN, 48 * COIN]
