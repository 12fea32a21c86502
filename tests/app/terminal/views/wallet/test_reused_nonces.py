"""A speed-up uses a nonce twice, but is no double spend, and one that loses has not been replaced by a newer one."""

from chain.simulation.commands import MineBlock, SetLag
from chain.units import SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play_with_coins


async def test_a_speed_up_that_comes_too_late_is_neither_replaced_nor_a_double_spend(tmp_path):
    async with play_with_coins(tmp_path, size=(120, 36)) as player:
        await player.pay("Omar", "3")
        await player.sign()
        await player.advance(2)
        player.app.submit(SetLag(player.app.payments.node, 20 * SECOND))
        await player.press("u")
        await player.sign()
        player.app.submit(MineBlock(player.app.payments.node + 1))
        await player.advance(25)
        await player.see("✖ too late")
        await player.press(*in_menu("Lists"), *"double", "enter")
        await player.see("Reused nonces", "1 pair")
        assert "Double spends" not in player.text
        await player.press("enter")
        await player.see("too late: an earlier transaction")
