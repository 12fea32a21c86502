"""A partially signed payment is kept until it is sent or deleted."""

import pytest
from msgspec.structs import replace
from textual.widgets import Input

from app.base.storage.errors import StorageError
from app.terminal.shell.forms import Dialog
from app.terminal.wallet_dialogs.proposal import ProposalDialog
from app.views.wallet.multisig_proposals import format_proposal
from app.views.wallet.unsent_proposals import UnsentProposals
from chain.units import COIN
from tests.helpers.wallet_player import play_with_coins
from tests.helpers.wallet_steps import FIRST, SECOND, choose, fill, write


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def fund_multisig(player):
    wallets = player.app.wallets
    wallets.address_book.add("Baker", FIRST)
    wallets.address_book.add("Sam", SECOND)
    wallets.add_account("Savings")
    wallets.add_policy(wallets.build_policy(2, ["Maya", "Savings"]), "Both")
    await player.press("f")
    await player.advance(1)
    await player.advance_until(lambda: player.payments[0].state == "confirmed")


async def sign_payment(player, amount):
    await player.press("s")
    player.wallet.form.fill("Baker", amount)
    await player.press("tab", "tab", "enter")
    await player.expect(ProposalDialog)
    await player.press("s")
    await player.see("✔ signed")


def list_stored(player, home):
    """Return the amounts that the next start would find."""
    return [kept.transaction.action.amount // COIN for kept in UnsentProposals(home).list_all(player.app.ledger)]


async def test_other_payments_leave_a_signed_one_alone(home):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await sign_payment(player, "8")
        await player.press("escape", "escape")
        await sign_payment(player, "2")
        await player.see("also has nonce 0")
        assert list_stored(player, home) == [8, 2]
        (home / "unsigned.json").write_text(format_proposal(player.app.screen.proposal._replace(signatures=())))
        await player.press("escape")

        await choose(player, "open_proposal")
        await player.see("8 CR to Baker", "from Both, 2 of 2 signatures")
        await player.press("end", "enter")
        await write(player, "")
        await player.expect(Dialog)
        await fill(player, str(home / "unsigned.json"))
        await player.see("The payment has enough signatures")
        await player.sign()
        assert list_stored(player, home) == [8]

        await choose(player, "open_proposal")
        await player.see("8 CR to Baker", "nonce taken")
        await player.press("enter")
        await player.see("A waiting payment from this account has taken nonce 0", "refuse this one")
        assert "ready to send" not in player.text
        await player.press("escape")

        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await choose(player, "open_proposal")
        await player.see("nonce used")
        await player.press("enter")
        await player.see("already used nonce 0")
        await player.click("Delete")
        await player.see("Delete this payment?")
        await player.press("enter")
        await player.home_again()
        assert list_stored(player, home) == []


async def test_a_refused_payment_and_an_unreadable_file_are_kept(home):
    (home / "partially-signed.json").write_text("damaged")
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await sign_payment(player, "500")
        await player.see("Your node would refuse this payment now")
        proposal = player.app.screen.proposal
        await player.press("enter")
        await player.until(lambda: not isinstance(player.app.screen, ProposalDialog))
        assert list_stored(player, home) == [500]
        assert (home / "partially-signed.json").read_text() == "damaged"

        unwritable = UnsentProposals(home / "wallet.json" / "folder")
        with pytest.raises(StorageError):
            unwritable.keep(proposal)
        assert unwritable.list_all(proposal.ledger) == [proposal]


async def test_cancelling_a_multisig_list_shows_all_its_payments(home):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await player.press("plus")
        await write(player, "Baker, 4\nSam, 9")
        await player.expect(ProposalDialog)
        await player.press("s")
        await player.see("The payment has enough signatures")
        await player.press("enter")
        await player.see("→ Sam")
        await player.press("x")
        await player.see("cancels    4 CR to Baker", "9 CR to Sam")
        await player.press("s")
        await player.see("would replace it", "[↵] Send")
        assert "ready to send" not in player.text


async def test_a_payment_of_another_chain_is_not_ready(home):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await sign_payment(player, "8")
        await player.see("ready to send")
        own = player.app.screen.proposal
        await player.press("escape")
        wallets = player.app.wallets
        transaction = replace(own.transaction, chain_id=own.transaction.chain_id + 1)
        wallets.unsent.remove(own)
        wallets.unsent.keep(wallets.sign_proposal(own._replace(transaction=transaction, signatures=())))
        await choose(player, "open_proposal")
        await player.see("8 CR to Baker", "for another chain")
        await player.press("enter")
        await player.see("This payment belongs to another chain")
        assert "ready to send" not in player.text


async def test_a_list_in_another_currency_is_refused(home):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await player.press("plus")
        await write(player, "Recipient,Token,Amount\nBaker,PZZ,5")
        await player.see("line 2: it names “PZZ”, but a list can only pay coins")


async def test_all_buttons_fit_a_narrow_window(home):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await sign_payment(player, "8")
        await player.pilot.resize_terminal(60, 24)
        await player.see("[s] Sign", "[y] Copy", "[w] File", "[p] Paste", "[f] Read", "Delete", "[↵] Send")
        await player.click("Delete")
        await player.see("This deletes the payment")


@pytest.mark.parametrize("key", ["s", "f"], ids=["password", "file"])
async def test_the_run_waits_while_the_signatures_for_a_cancellation_are_collected(home, key):
    async with play_with_coins(home) as player:
        await fund_multisig(player)
        await sign_payment(player, "8")
        await player.sign()
        await player.advance(1)
        player.app.wallets.lock()
        player.session.is_playing = True
        await player.press("escape", "x")
        await player.see("old fee", "new fee")
        await player.press(key)
        await player.until(lambda: isinstance(player.app.screen.focused, Input))
        assert not player.session.is_playing
        await player.press("escape")
        await player.expect(ProposalDialog)
        await player.press("escape")
        await player.until(lambda: player.session.is_playing)
