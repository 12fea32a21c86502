"""Contracts opens on what contracts can do, and shows what one's own has done."""

import re

import pytest
from textual.widgets import Input

from app.terminal.views.contracts.cards import read_diagrams
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.widgets.gallery import PICTURE_CELLS, PICTURE_ROWS
from app.timeline.locations import Location
from app.views.contracts.briefs import CONTRACT_BRIEFS
from tests.helpers.wallet_player import Player, play, play_with_coins

VIEWS = ("wallet", "contracts")
CARDS = "─ crowdfunding ─"
LISTS = "Library 45"


async def send_deployment(player: Player, *values: str) -> None:
    """Fill in the form on screen, and sign."""
    for field, value in zip(player.app.screen.query("#form-args Input").results(Input), values, strict=True):
        field.value = value
    await player.click("Sign and send")
    await player.expect(ReviewDialog)
    await player.press("enter")
    await player.home_again()


def test_each_diagram_fits_its_card():
    assert len(read_diagrams()) == 6
    for name, picture in read_diagrams().items():
        rows = picture.split("\n")
        assert len(rows) <= PICTURE_ROWS
        assert max(map(len, rows)) <= PICTURE_CELLS
        assert name in CONTRACT_BRIEFS


@pytest.mark.parametrize(
    ("keys", "shown"),
    [
        (("enter",), ("Your own token", "you 70, Omar 20, Priya 10")),
        (("enter", "down", "down", "down", "enter"), ("▸Use", "token (not deployed)")),
        (("right", "right", "enter"), ("An auction", "lowest bid")),
        (("down", "v"), ("▸Source", LISTS, "crowdfunding (not deployed)")),
        (("right", "u"), ("▸Use", LISTS, "deed (not deployed)")),
        (("right", "question_mark"), ("╭─  deed",)),
    ],
)
async def test_the_keys_lead_on_from_the_selected_card(tmp_path, keys, shown):
    async with play(tmp_path, (80, 24), VIEWS, scenario="sandbox") as player:
        await player.press("5")
        await player.see(CARDS, "your own currency", "enter deploy  n new contract")
        await player.press(*keys)
        await player.see(*shown)


async def test_a_card_that_does_not_fit_the_blocks_says_so_and_offers_a_larger_network(tmp_path):
    async with play(tmp_path, (120, 36), VIEWS, scenario="classroom") as player:
        await player.press("5")
        await player.see(CARDS, "─ too large ─")
        cards = player.app.screen.query_one("#contracts-cards")
        cards.choose(next(index for index, card in enumerate(cards.exhibits) if card.warning == "too large"))
        await player.press("enter")
        await player.until(lambda: player.app.screen.is_modal)
        await player.see("too large")


async def test_the_cards_stay_through_a_deployment_and_the_next_visit_shows_its_calls(tmp_path):
    async with play_with_coins(tmp_path, (80, 24), "sandbox", VIEWS) as player:
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("5", "enter")
        await player.click("The contract's own form")
        await player.see("supply")
        await send_deployment(player, "Waffle", "WAF", "0", "1000")
        await player.click("Story")
        await player.press("right")
        await player.see(CARDS, "In this run 0")
        await player.advance_until(lambda: "In this run 1" in player.text)
        assert CARDS in player.text
        assert player.app.get_view("contracts").get_location().subject == "card deed"
        await player.press("3", "5")
        await player.see(LISTS, "Waffle: 1 000 WAF exist", "Waffle (token)")
        assert re.search(r"✔ Maya +created +\d\d:\d\d:\d\d", player.text)
        await player.click("created")
        await player.press("d")
        await player.until(lambda: player.app.screen is not player.app.home)


async def test_a_caption_opens_on_the_cards_or_the_lists_as_it_was_written(tmp_path):
    async with play(tmp_path, (80, 24), VIEWS, scenario="sandbox") as player:
        await player.press("5")
        view = player.app.get_view("contracts")
        view.show_location(Location("contracts", "library escrow", part="contracts-library"))
        await player.see(LISTS, "escrow (not deployed)", "what it does")
        assert player.app.focused.id == "contracts-library"
        view.show_location(Location("contracts", "card vault"))
        await player.see(CARDS)
        assert view.get_location().subject == "card vault"
        view.show_location(Location("contracts", "library auction", panel=1))
        await player.see("▸Source", "auction (not deployed)")


async def test_sending_an_empty_form_leads_to_its_first_field(tmp_path):
    async with play_with_coins(tmp_path, (120, 36), "sandbox", VIEWS) as player:
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("5", "u", "enter")
        await player.click("Sign and send")
        await player.see("The value is missing")
        await player.type("Waffle")


async def test_enter_deploys_a_chosen_contract_even_if_a_frame_comes_before_the_focus_has_moved(tmp_path):
    async with play(tmp_path, (80, 24), VIEWS, scenario="sandbox") as player:
        await player.press("5")
        await player.see(CARDS)
        view = player.app.get_view("contracts")
        view._choose_to_deploy("escrow")  # as after a search or a compilation
        view.renew()
        await player.see(LISTS, "escrow (not deployed)")
        await player.press("enter")
        await player.see("▸Use")
