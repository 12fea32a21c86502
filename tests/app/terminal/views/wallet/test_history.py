"""The history of a miner's account, in the Wallet and on its page."""

import csv
from decimal import Decimal
from pathlib import Path

import pytest

from app.terminal.shell.forms import Dialog
from chain.simulation import commands as c
from chain.units import COIN
from chain.wallet.address import encode_address
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import Player, play_with_coins
from tests.helpers.wallet_steps import choose, fill


async def mine(player: Player, node: int, count: int) -> None:
    for _ in range(count):
        player.app.submit(c.MineBlock(node))
        await player.advance(3)


async def test_a_folded_row_counts_its_rewards_that_only_one_side_has(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        player.app.wallets.add_watched("Miner", encode_address(player.app.world.setup.proposers[0]))
        player.app.submit(c.Partition(groups=((0,), (1, 2, 3, 4, 5))))
        await mine(player, 0, 2)
        await mine(player, 3, 3)
        await player.see("3 rewards", "2 blocks are on your side only")


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_a_miner_sees_its_rewards_and_why_one_is_gone(tmp_path: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(tmp_path, size) as player:
        miner = encode_address(player.app.world.setup.proposers[0])
        player.app.wallets.add_watched("Miner", miner)
        await player.advance(1)
        await player.see("block reward", "subsidy 5 + fees 0.0")
        await mine(player, 0, 7)
        player.app.submit(c.Partition(groups=((0,), (1, 2, 3, 4, 5))))
        await mine(player, 0, 1)
        await mine(player, 3, 2)
        assert "not paid" not in player.text, "its node still follows the block"
        await player.see("block 9′ is on your side only")
        player.app.submit(c.Heal())
        await player.advance(20)
        await player.see("not paid · block 9 lost a fork", "5 rewards", "3 rewards")
        await player.press("question_mark")
        await player.see("Block 9 was on your node's chain from")
        await player.press("escape")

        await choose(player, "export_csv")
        await player.expect(Dialog)
        await fill(player, str(tmp_path / "history.csv"))
        await player.home_again()
        rows = [*csv.DictReader((tmp_path / "history.csv").read_text().splitlines())]
        assert [row["block"] for row in rows] == [*"12345678", ""]
        assert sum(Decimal(row["change"]) for row in rows) * COIN == player.wallet.view.balance.confirmed

        await player.press(*in_menu("Search history"))
        await player.expect(Dialog)
        await fill(player, "rewards lost")
        await player.see("History · 1 of 3")
        await player.press("enter")
        await player.see("Block #9")
        await player.press("slash")
        await player.type(miner)
        await player.see("Miner")
        await player.press("enter")
        await player.see("History 3")
