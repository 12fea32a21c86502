"""Mining into the wallet, from the menu to the reward, and where it is refused."""

from pathlib import Path

import pytest

from app.run.futures.switching import ScenarioSwitch
from app.run.new_run import set_protocol
from app.run.protocols.own_miner import describe_prospects, find_starting_rate, warn_of_split
from app.run.session import Session
from app.run.sharing import is_reproduced, write_line
from chain.errors import CommandRefused
from chain.scenario import build, load_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND
from tests.helpers.wallet_player import Player, play

ACCOUNT = b"a" * 20
VIEWS = ("network", "chain", "wallet")


def start(more: str = "", nodes: int = 4, name: str = "even") -> Simulation:
    consensus = f'[consensus]\nprotocol = "proof-of-work"\ninterval = "10s"\ngrind_hashes = 0\n{more}'
    text = f"[network]\nnodes = {nodes}\n[nodes]\nhash_rate_deviation_percent = 0\n{consensus}"
    return build(load_scenario(text, name), 1)


async def search(player: Player, words: str) -> None:
    await player.press("M")
    await player.type(words)


async def choose(player: Player, words: str) -> None:
    await search(player, words)
    await player.press("enter")


async def test_a_newcomer_mines_pays_changes_the_account_and_stops(tmp_path: Path) -> None:
    async with play(tmp_path, (80, 24), VIEWS, scenario="sandbox") as player:
        app = player.app
        await player.advance(30)
        await player.press("2", "w")
        await player.click("Mine into my wallet")
        await player.see("n00 yours", "% of the hash rate")
        await player.press("z")
        await player.advance(1)
        await player.see("★yours")
        reward = app.world.ledger.execution(app.world.tree.records[-1].hash)
        await player.press("escape", "3")
        await player.see("Your miner n00 has")
        assert player.wallet.view.balance.confirmed == reward.subsidy + reward.tips
        await player.pay("Omar", "2")
        await player.sign()
        await choose(player, "follow")
        await player.see("Throwaway → Omar", "★yours")
        await player.press("escape", "end")
        await player.press("W")
        await choose(player, "earn")
        await player.until(lambda: app.world.tables.proposers[0] == app.wallets.accounts[1].address)
        await player.advance(2)
        await choose(player, "stop mining")
        await player.until(lambda: "Your miner n00" not in player.text)
        assert app.world.tables.proposers == app.world.setup.proposers
        assert not any(isinstance(entry.command, c.RequestCoins) for entry in player.session.simulation.log)
        await player.advance(0.5)
        await player.press("ctrl+s", *"won", "enter")
        await player.until(lambda: app.saves.is_own("won"))
        assert app.saves.read("won")["format_version"] == 4  # or earlier releases would call it damaged
        player.session.seek(player.session.now_us - SECOND)
        app.show()
        await player.see("Your miner n00 has")


async def test_the_menu_finds_it_but_makes_no_account_in_the_past(tmp_path: Path) -> None:
    async with play(tmp_path, (80, 24), VIEWS, scenario="sandbox") as player:
        await player.advance(5)
        for word in ("mine", "earn", "reward"):
            await search(player, word)
            await player.see("Mine into my wallet")
            await player.app.pop_screen()
        player.session.seek(0)
        await choose(player, "Mine into my wallet")
        await player.see("You are looking at the past")
        assert player.app.account is None


@pytest.mark.parametrize(
    ("command", "words"),
    [
        (c.StopNode(1), "33 % of the running hash rate and averages a block every 40.0 s."),
        (c.CutNode(0), "a block every 40.0 s"),
        (c.StopNode(0), "is switched off"),
        (c.SetHashRate(0, 0), "has no hash rate"),
        (c.SetHashRate(0, 1000), "under 1 %"),
    ],
)
def test_the_prospects_follow_the_network(command: c.Command, words: str) -> None:
    run = start()
    run.run_until("1s")
    run.submit(command)
    assert bool(warn_of_split(run.world, 0, run.now_us)) == isinstance(command, c.CutNode)
    assert words in describe_prospects(run.world, 0, run.now_us)
    assert describe_prospects(run.world, 0, 0) == "n00 has 25 % of the hash rate and averages a block every 40.0 s."


def test_manual_mining_has_no_average() -> None:
    assert "only when" in describe_prospects(start('mining = "manual"').world, 0, 0)


def test_only_a_weak_miner_whose_rate_nobody_chose_is_raised() -> None:
    assert find_starting_rate(start(nodes=20).world, 0) is None
    run = start(nodes=21)
    run.submit(c.SetHashRate(0, find_starting_rate(run.world, 0)))
    assert "10 %" in describe_prospects(run.world, 0, 0)
    run.submit(c.SetHashRate(0, 1))
    assert find_starting_rate(run.world, 0) is None


def test_a_lesson_refuses_it() -> None:
    with pytest.raises(CommandRefused, match="in a lesson"):
        Session(start(name="lesson-forks")).submit(c.SetPayee(0, ACCOUNT))


@pytest.mark.parametrize(("protocol", "notes"), [("ghost", 0), ("tendermint", 1)])
def test_it_is_shared_and_carried_over_to_other_miners_only(protocol: str, notes: int) -> None:
    run = start()
    for address in (ACCOUNT, None, ACCOUNT):
        run.submit(c.SetPayee(0, address))
    run.run_until("5s")
    assert is_reproduced(write_line(run, run.now_us), run)
    switch = ScenarioSwitch(run, set_protocol(run.scenario, protocol))
    list(switch.iter_steps())
    assert sum("no longer go to your wallet" in note for note in switch.notes) == notes
    assert (ACCOUNT in switch.simulation.world.tables.proposers) == (not notes)
