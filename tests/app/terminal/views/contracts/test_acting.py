"""Story draws a live token, crowdfunding or vault as its state is, and offers what can be done with it."""

from functools import partial

import pytest

from app.course.catalogue import find_lesson
from app.course.runs import build_start
from app.run.sharing import write_line
from app.terminal.views.contracts.card_dialogs import PlanReview
from app.timeline.locations import Location, write_subject
from chain.simulation.commands import Heal, MineBlock, Partition, TakeNode
from chain.simulation.double_spend_attack import get_people
from chain.units import COIN, Address
from tests.helpers.card_player import play_cards

SIZES = [(80, 24), (120, 36)]


async def check_token(player):
    """Compare each holder's row with the contract."""
    people = get_people(player.app.world)
    holders = {"you": player.app.wallets.account.address, "Omar": people[0].address, "Ines": people[1].address}
    for name, address in holders.items():
        units = player.read("balanceOf", address)
        row = rf"│ {name} +■+ +{units / 100:g} PZZ +{units / 100:g} %"
        if units:
            await player.until(partial(player.shows, row), row)
        else:
            assert not player.shows(f"│ {name} +■")


async def travel_to(player, time_us):
    player.session.seek(time_us)
    player.view.renew()
    await player.pause()


@pytest.mark.parametrize("size", SIZES)
async def test_the_token_follows_its_balances_also_in_the_past(tmp_path, size):
    async with play_cards(tmp_path, size) as player:
        await player.set_up("token")
        await player.see("Pizza: 100 PZZ exist, with 3 holders.")
        before_us = player.session.now_us
        await player.take("Send PZZ", to="Ines", amount="2.5")
        await player.run_until(r"transfer\(Ines, 2.5 PZZ\)")
        await player.see("67.5 PZZ")
        await check_token(player)
        await player.take("Omar sends you 2.5 PZZ")
        await player.run_until(r"Omar +transfer\(Throwaway, 2.5 PZZ\)")
        await check_token(player)
        await travel_to(player, before_us)
        await check_token(player)
        assert "Ines" not in player.text
        assert "Send PZZ" not in player.text
        player.session.go_live()
        await player.click("Calls")
        await player.see("transfer(Ines, 2.5")
        await player.click("Events")
        await player.see("2.5 PZZ")


async def test_a_reorg_takes_a_payment_out_of_the_picture_until_it_is_in_a_block_again(tmp_path):
    async with play_cards(tmp_path, (120, 36), "quiet") as player:
        await player.sign_card("token")
        await player.run_until(lambda: player.app.submit(MineBlock(0)) and "100 PZZ exist" in player.text)
        await player.advance(10)
        player.app.submit(Partition(where="n00"))
        await player.take("Send PZZ", to="Ines", amount="7")
        player.app.submit(MineBlock(0))
        await player.run_until("63 PZZ")
        await check_token(player)
        for _ in range(2):
            player.app.submit(MineBlock(3))
            await player.advance(3)
        await player.see("70 PZZ", "not on the main chain")
        await check_token(player)
        player.app.submit(Heal())
        await player.advance(10)
        player.app.submit(MineBlock(0))
        await player.run_until("63 PZZ")
        await check_token(player)


async def test_a_crowdfunding_that_reaches_its_goal_is_collected(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.set_up("crowdfunding", span="3 min 00 s")
        await player.take("Pledge")
        await player.run_until("3 CR to go")
        assert player.shows(r"in all +■+·+│ +5 CR")
        short_us = player.session.now_us
        await player.take("Omar pledges 4 CR")
        await player.run_until("the goal is reached. In .*, you can collect")
        assert player.read("total") == 9 * COIN
        assert player.shows(r"in all +■+│■+ +9 CR")
        await player.run_until("Collect 9 CR")
        assert not player.read("is_open")
        await player.take("Collect 9 CR")
        await player.run_until("funded, and paid out to you")
        assert player.read("claimed")
        await travel_to(player, short_us)
        assert player.read("total") == 5 * COIN
        await player.see("3 CR to go")


async def test_a_crowdfunding_that_misses_its_goal_is_refunded(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        await player.set_up("crowdfunding", span="3 minutes", goal="50")
        await player.take("Pledge", amount="1.5")
        await player.take("Omar pledges 4 CR")
        await player.run_until("the goal was missed. Backers can")
        await player.take("Omar takes back 4 CR")
        await player.run_until(r"Omar +□+.* 4 CR +refunded")
        assert player.read("pledges", get_people(player.app.world)[0].address) == 0
        assert player.shows(r"you +■+.* 1.5 CR +│")
        await player.take("Take back 1.5 CR")
        await player.run_until("All pledges are refunded")


@pytest.mark.parametrize("size", SIZES)
async def test_the_vault_pays_after_two_signatures_and_its_delay(tmp_path, size):
    async with play_cards(tmp_path, size) as player:
        await player.set_up("vault", delay="1 minute")
        await player.see("needs 2 of 3", "10 CR")
        await player.take("Propose a payment")
        await player.run_until("1 of 3 signed")
        proposed_us = player.session.now_us
        await player.advance(60)
        assert player.read("count_approvals", 0) == 1, "nobody signs unasked"
        await player.take("Omar signs")
        await player.click("Omar signs …")
        await player.see("already on its way")
        await player.run_until("It must wait for")
        assert player.read("count_approvals", 0) == 2
        assert player.shows("(?s)you +● signed.*Omar +● signed.*2 of 3 signed.*Priya +○ not yet")
        assert "Send it" not in player.text
        await player.run_until("Any owner can now send it")
        await player.take("Send it")
        await player.run_until("The vault has sent 2 CR to Ines")
        assert player.shows("│ +8 CR +│──▸ 2 CR to Ines")
        assert player.read("proposals", 0)[-1]
        await travel_to(player, proposed_us)
        await player.see("1 of 3 signed", "10 CR")


async def test_arrows_lead_between_the_buttons_and_the_calls(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.set_up("token")
        await player.until(lambda: player.app.focused.id == "story-button-0")
        await player.press("right", "down", "down", "up", "up", "enter")
        await player.expect(PlanReview)
        count = len(player.commands)
        await player.press("escape")
        await player.advance(30)
        assert len(player.commands) == count
        player.view.show_location(
            Location("contracts", write_subject(player.view.get_subject()), part="contracts-deployed")
        )
        await player.press("right")
        assert player.app.focused.id == "story-button-0"


async def test_in_a_class_no_simulated_person_acts_and_classmates_own_the_vault(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        player.app.submit(TakeNode(3, "Ada", Address(bytes(range(20)))))
        await player.set_up("token", holders="you 70, Omar 20")
        await player.see("Send PZZ …")
        assert "sends you" not in player.text
        await player.open_card("vault")
        await player.see("you, Ada, Omar")
        await player.fill(threshold="3")
        await player.press("enter")
        await player.see("Simulated people don't sign in a class")


async def test_in_a_class_the_prefilled_vault_needs_no_signature_from_a_phone(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        player.app.submit(TakeNode(3, "Ada", Address(bytes(range(20)))))
        await player.set_up("vault")
        await player.take("Propose a payment")
        await player.run_until("Proposed: |Signed: ")
        assert "Any owner can now send it" in player.text


async def test_in_a_lesson_the_vault_needs_no_signature_of_a_simulated_person(tmp_path):
    start = build_start(find_lesson("contract"))
    async with play_cards(tmp_path, (120, 36), write_line(start, start.now_us)) as player:
        while player.session.catch_up_us is not None:
            player.session.tick(0.1)
        await player.advance(0)
        await player.press("escape")
        await player.set_up("vault")
        await player.take("Propose a payment")
        await player.run_until("Any owner can now send it")
        await player.open_card("vault")
        await player.fill(threshold="2")
        await player.press("enter")
        await player.see("Simulated people don't sign in a class or a lesson")


async def test_captions_open_on_the_contract_and_the_tab_that_they_showed(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.set_up("token")
        await player.until(lambda: player.app.focused.id == "story-button-0")
        written = player.view.get_location()
        subject = write_subject(player.view.get_subject())
        player.view.show_location(Location("contracts", "card deed"))
        await player.see("─ crowdfunding ─")
        player.view.show_location(Location("contracts", subject, part="FieldList", row=1))  # as 0.15.0 wrote it
        await player.see("▸Story", "In this run 1", "100 PZZ exist")
        assert player.app.focused.cursor == 1
        player.view.show_location(Location("contracts", subject, panel=3))
        await player.see("▸Calls")
        player.view.show_location(written)
        await player.see("▸Story")
        assert "In this run 1" not in player.text


async def test_the_own_form_takes_units_and_answers_in_tokens(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        await player.set_up("token")
        await player.press("u", "enter", "enter", *"Omar", "enter", *"250", "enter")
        await player.see("It would succeed")
        assert "receiver Omar, amount 2.5 PZZ" in str(player.view.query_one("#form-answer").content)
        await player.click("totalSupply")
        await player.click("Ask")
        await player.see("= 100 PZZ")


async def test_the_router_lists_its_amounts_in_their_tokens(tmp_path):
    async with play_cards(tmp_path, (160, 40)) as player:
        await player.set_up("pool", tokens="6.5")
        await player.see("add_liquidity(pool (contract), 6.5 USD, 3 WCR")
        await player.click("Calls")
        await player.see("gas", "6.5 USD, 3 WCR")
