"""The page that follows a transaction, as a user meets it."""

import re
from pathlib import Path

import pytest

from app.run.session import Session
from app.terminal.timeline.follow import FollowPage, follow_transaction
from app.timeline.follow.journey import Stage
from chain.simulation.commands import CutNode, MineBlock, TakeNode
from chain.units import Address
from chain.wallet.address import encode_address
from tests.app.conftest import Start, Story
from tests.helpers.wallet_player import play_with_coins

VIEWS = ("network", "wallet")


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def test_follows_a_signed_payment_until_it_is_final(home: Path) -> None:
    async with play_with_coins(home, scenario="classroom") as player:
        player.session.speed = 100
        await player.pay("Omar", "25", "lunch")
        await player.press("enter")
        page = await player.expect(FollowPage)
        await player.see("Maya → Omar  25 CR  “lunch”", "Maya signed it", "1 of 12 nodes", "Paused. Press space")
        assert player.session.speed < 1
        await player.advance_until(lambda: page.journey is not None and page.journey.stage is Stage.FINAL)
        await player.see("Final by depth", "paid Omar 25 CR.")
        await player.press("left")
        await player.see("1 of 6 confirmations")
        await player.click("mempool   ")
        await player.see("In the mempool", "◆ mempool 12")
        await player.press("escape")
        await player.home_again()
        assert (player.session.speed, player.session.is_live) == (100, True)


async def test_offers_to_heal_and_confirms_nothing_on_a_losing_side(home: Path) -> None:
    async with play_with_coins(home) as player:
        player.app.submit(CutNode(0))
        await player.pay("Omar", "5")
        await player.press("enter")
        page = await player.expect(FollowPage)
        for miner in (1, 1, 0):
            await player.advance(1)
            player.app.submit(MineBlock(miner))
        await player.advance(1)
        await player.see("The network is split", "Press enter to heal")
        assert [stop.state for stop in page.rail.stops[Stage.BLOCK :]] == ["current", "ahead", "ahead"]
        assert "+0 µs" not in player.text
        await player.press("enter")
        await player.advance(3)
        await player.see("Undone by a reorg")


async def test_shows_a_refusal_and_a_replacement(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "9000")
        await player.press("enter")
        await player.see("Refused by n00", "The account needs")
        await player.press("escape")
        await player.advance(1)
        await player.pay("Omar", "5")
        await player.sign()
        await player.advance(1)
        await player.press("u")
        await player.see("Speed up by replacing")
        await player.sign()
        await player.advance(1)
        await player.press("down")
        await player.app.run_command("thing.follow")
        page = await player.expect(FollowPage)
        await player.press("0")
        await player.see("Replaced", "same nonce, 0", "✗ dropped 6")
        await player.press("enter")
        assert page.traveller.signed.id == player.payments[0].id
        await player.press("0")
        await player.see("In the mempool", "It has the same nonce as")


async def test_leaves_a_class_its_screen_and_its_clock(home: Path) -> None:
    async with play_with_coins(home) as player:
        player.session.submit(TakeNode(1, "Ana", Address(bytes(range(20)))))
        speed = player.session.speed
        await player.pay(encode_address(Address(bytes(range(20)))), "5")
        await player.press("enter")
        await player.home_again()
        await player.advance(1)
        await player.app.run_command("thing.follow")
        await player.see("In the mempool")
        assert (player.session.speed, player.session.is_live) == (speed, True)


async def test_follows_a_past_transaction_through_a_reorg(start_still: Start, story: Story) -> None:
    async with start_still(run=story.simulation, seconds=0) as (app, pilot):
        session = app.run_shown
        follow_transaction(app, story.transaction)
        await app.wait_until(lambda: "faucet signed it" in app.get_text())
        assert story.transaction.hex() in app.get_text()
        for moment, texts in (
            ("asked", ("The network is split", "3 of 6 nodes")),
            ("rival", ("competing", "2′ ─", "◂ 3 nodes n03 n04 n05", "◂ 3 nodes n00 n01 n02")),
            ("healed", ("Undone by a reorg", "It was in block #2′ by n04", "stale", "✕ undone")),
            ("included", ("1 of 6 confirmations", "stale")),
        ):
            session.seek(story.moments[moment])
            app.show()
            app.show()
            await pilot.pause()
            assert [text for text in texts if text not in app.get_text()] == [], app.get_text()
        session.seek(0)
        app.show()
        await app.wait_until(lambda: "Not signed" in app.get_text())
        session.seek(story.moments["asked"])
        await pilot.press("escape")
        await app.wait_until(lambda: session.is_live)


async def test_leaving_keeps_a_moment_that_the_user_chose_before_the_signature(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "5")
        await player.press("enter")
        await player.expect(FollowPage)
        await player.advance(1)
        await player.press("{", ",")
        await player.see("Not signed")
        chosen_us = player.session.cursor_us
        await player.press("escape")
        await player.home_again()
        await player.pause()
        assert (player.session.cursor_us, player.session.is_live) == (chosen_us, False)


async def test_the_caption_counts_the_same_nodes_as_the_map_in_every_frame(start_still: Start, story: Story) -> None:
    async with start_still(run=story.simulation, seconds=0) as (app, pilot):
        session = app.run_shown
        follow_transaction(app, story.transaction)
        await app.wait_until(lambda: "faucet signed it" in app.get_text())
        page = app.screen
        session.seek(story.moments["included"])
        app.show()
        spread = session.simulation.world.spreads[page.journey.block.hash]
        counts = set()
        for arrival_us in sorted(spread.arrival.tolist())[:-1]:  # then the caption is about confirmations
            session.is_playing = True
            session.seek(arrival_us)
            page.show_body(session)
            session.is_playing = False
            await pilot.pause()
            (on_map,) = re.findall(r"in a block (\d+)", app.get_text())
            assert f"{on_map} of 6 nodes" in app.get_text()
            counts.add(on_map)
        assert len(counts) > 2


async def test_another_run_does_not_inherit_the_slow_motion(start_still: Start) -> None:
    async with start_still() as (app, pilot):
        session = app.run_shown
        speed = session.speed
        await app.run_command("thing.follow")
        await app.wait_until(lambda: session.speed < 1)
        app.session = Session(session.simulation.copy(), session.speed)
        await pilot.press("escape")
        await app.wait_until(lambda: (session.speed, app.run_shown.speed) == (speed, speed))


async def test_the_arrow_skips_to_each_next_stage_of_a_live_run(home: Path) -> None:
    async with play_with_coins(home, scenario="classroom") as player:
        await player.pay("Omar", "5")
        await player.press("enter")
        page = await player.expect(FollowPage)
        for stage in [*Stage][1:]:
            await player.see("→ skip")
            await player.press("right")
            await player.until(lambda stage=stage: page.journey.stage is stage)
            await player.until(lambda: not any(worker.group == "skip" for worker in page.workers))
            assert not player.session.is_playing
        await player.until(lambda: "→ skip" not in player.text)


@pytest.mark.parametrize("is_class", [False, True])
async def test_skipping_is_not_offered_in_an_outage_or_a_class(home: Path, is_class: bool) -> None:
    async with play_with_coins(home, scenario="classroom") as player:
        player.app.submit(TakeNode(3, "Ada", Address(bytes(20))) if is_class else CutNode(0))
        await player.pay(encode_address(Address(bytes([7]) * 20)), "5")
        await player.press("enter")
        follow_transaction(player.app, player.payments[0].id)
        page = await player.expect(FollowPage)
        await player.until(lambda: page.journey is not None and "→ skip" not in player.text)
        before_us = player.session.now_us
        await player.press("right")
        assert player.session.now_us == before_us
