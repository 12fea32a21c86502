"""What the list of runs says about the last payment of a run."""

from app.run.address_holders import Holders
from app.run.saves.last_payment import describe_last_payment
from chain.ledger.actions import Transfer
from chain.replay import record
from chain.units import COIN
from tests.helpers.payer import PAYEE, Payer


def describe(payer):
    holders = Holders(payer.world, {PAYEE: "Pia", payer.address: "Maya"})
    return describe_last_payment(record(payer.simulation), holders)


def test_paying_oneself_after_a_refusal_is_no_cancellation():
    payer = Payer()
    assert payer.view(payer.send(coins=500, nonce=0)).state == "refused"
    payer.send(Transfer(payer.address, 2 * COIN), nonce=0)
    assert describe(payer).startswith("last payment: 2 CR to Maya")


def test_a_cancellation_names_the_payment_with_its_nonce():
    payer = Payer()
    payer.send(coins=3)
    payer.send(coins=4)
    payer.send(Transfer(payer.address, 1), nonce=0, tip=900)
    assert describe(payer).startswith("last payment: an attempt to cancel 3 CR to Pia")
