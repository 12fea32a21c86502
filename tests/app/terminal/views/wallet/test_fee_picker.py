"""The fees in Send are shown whole, or not at all."""

import re

from msgspec.structs import replace

from app.terminal.wallet_dialogs.widgets import FeePicker
from app.terminal.widgets.canvas import Canvas
from app.views.wallet.payment_history import format_fee
from tests.helpers.wallet_player import play_with_coins


async def test_no_fee_is_cut_at_any_width(tmp_path):
    async with play_with_coins(tmp_path) as player:
        await player.press("s")
        picker = player.app.screen.query_one(FeePicker)
        for factor in (1, 1001, 100_003):
            picker.show(tuple(replace(fee, gas_used=factor * 21_000) for fee in picker.choices))
            fees = [format_fee(choice.fee, player.app.ledger) for choice in picker.choices]
            for width in range(20, 60):
                picker.draw(canvas := Canvas(width, 1))
                shown = re.findall(r"\d(?:[\d.]|\s(?=\d))*", "".join(canvas.rows[0]))
                assert shown in (fees, fees[1:2], [])
                assert shown or width < 46
