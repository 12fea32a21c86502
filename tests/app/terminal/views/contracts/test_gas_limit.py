"""A call whose review turns to "out of gas" gets the offer of a new limit."""

from app.run.contracts.calls import build_call
from app.run.payments.signing import sign_action
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.pay import review_and_send
from chain.simulation.double_spend_attack import get_people
from tests.helpers.card_player import play_cards

OFFER = "Raise the gas limit to"


async def test_a_call_that_comes_to_need_more_gas_succeeds_with_the_new_limit(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.set_up("token", holders="you 70, Tomas 20")
        token = player.contract
        tomas = get_people(player.app.world)[23]
        await player.click("Send PZZ …")
        await player.fill(to="Tomas")
        await player.press("enter")
        await player.expect(ReviewDialog)
        assert OFFER not in player.text

        burning = build_call(token.address, token.abi.get_function("burn"), [2000])  # an empty slot costs more to fill
        player.app.payments.submit(sign_action(player.app.world, 0, burning, tomas, gas=100_000))
        await player.run_until(OFFER)
        assert "out of gas" in player.text
        await player.press("enter")
        await player.until(lambda: "out of gas" not in player.text and OFFER not in player.text)
        await player.press("enter")
        await player.home_again()
        await player.run_until(lambda: player.read("balanceOf", tomas.address) == 500)


async def test_a_call_that_fails_for_another_reason_gets_no_such_offer(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.set_up("token")
        token = player.contract
        call = build_call(token.address, token.abi.get_function("burn"), [10**9])
        draft = player.app.payments.prepare(player.app.wallets.account, call, gas_limit=50_000)
        player.app.run_worker(review_and_send(player.app, draft, ""))
        await player.see("The call will fail: more than there is")
        assert OFFER not in player.text
