"""The tour's steps, without a screen."""

import os
import re

import pytest

from app.run.faults.healing import heal
from app.run.payments.signing import sign_action
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import build_session
from app.timeline.tour import Step, choose_cut, find_scene, skip_to_coins
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.simulation import commands as c
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND, Address

PAYEE = Address(bytes(range(20)))
SEEDS = range(100 if os.environ.get("CHAINROOM_FULL") else 8)


class Tourist:
    def __init__(self, seed):
        self.session = build_session("sandbox", seed, None)
        self.world = self.session.simulation.world
        self.signer = Signer(bytes(32))

    @property
    def scene(self):
        return find_scene(self.session, self.signer.address, 0, has_raced=False)

    def run(self, seconds):
        self.session.simulation.run_until(self.session.now_us + round(seconds * SECOND))
        self.session.go_live()

    def wait_for(self, *steps):
        while self.scene.step not in steps:
            assert not self.scene.button, self.scene
            assert self.session.now_us < 1500 * SECOND
            self.run(2)
        return self.scene

    def pay(self, coins=5):
        signed = sign_action(self.world, 0, Transfer(PAYEE, coins * COIN), self.signer)
        self.session.submit(c.SubmitTransaction(0, encode_transaction(signed)))
        return signed.id

    def pay_first(self, coins=5):
        assert self.scene.step is Step.COINS
        self.session.submit(c.RequestCoins(0, self.signer.address, 100 * COIN))
        self.wait_for(Step.PAY)
        self.pay(coins)

    def cut(self):
        self.wait_for(Step.CUT)
        self.session.submit(choose_cut(self.world, 0))
        self.run(20)
        assert self.scene.step is Step.PAY_AGAIN


@pytest.mark.parametrize("seed", SEEDS)
def test_the_second_payment_is_undone_and_the_words_say_what_follows(seed):
    tourist = Tourist(seed)
    tourist.pay_first()
    tourist.cut()
    payment = tourist.pay()
    scene = tourist.wait_for(Step.HEAL)
    paid_in = TransactionViews(tourist.world, tourist.session.now_us, 0).find(payment).block
    assert re.search(rf"the payment is in block #{paid_in.height}[a-z]?′\.", scene.text)  # three rivals have letters
    heal(tourist.session)
    assert re.search(f"Block #{paid_in.height}[a-z]?′ went stale", tourist.wait_for(Step.UNDONE, Step.RACE).text)
    while tourist.scene.step is not Step.RACE:
        tourist.run(2)
    view = TransactionViews(tourist.world, tourist.session.now_us, 0).find(payment)
    assert view.block not in (None, paid_in)
    assert f"It is now in block #{view.height}." in tourist.scene.text


def test_healing_too_early_claims_no_reorg():
    tourist = Tourist(1)
    tourist.pay_first()
    tourist.cut()
    tourist.pay()
    tourist.run(0.1)
    heal(tourist.session)
    assert "stale" not in tourist.wait_for(Step.RACE).text


def test_healing_before_the_second_payment_offers_the_cut_again():
    tourist = Tourist(1)
    tourist.pay_first()
    tourist.cut()
    heal(tourist.session)
    assert tourist.scene.step is Step.CUT


def test_someone_who_has_spent_everything_gets_more_coins():
    tourist = Tourist(1)
    tourist.pay_first(99)
    tourist.wait_for(Step.COINS)


def test_an_outage_before_the_first_payment_is_final_can_be_healed():
    tourist = Tourist(1)
    tourist.pay_first()
    tourist.session.submit(c.CutNode(0))
    assert "n00 is cut off" in tourist.wait_for(Step.MEND).text
    heal(tourist.session)
    tourist.wait_for(Step.CUT)


def test_the_tour_goes_on_without_the_key_that_has_paid():
    tourist = Tourist(1)
    tourist.pay_first()
    assert find_scene(tourist.session, None, 0, has_raced=False).step is Step.AWAIT_FINALITY
    tourist.wait_for(Step.CUT)
    assert find_scene(tourist.session, None, 0, has_raced=False).step is Step.KEY
    tourist.signer = Signer(bytes(range(32)))
    tourist.session.submit(c.RequestCoins(0, tourist.signer.address, 100 * COIN))
    skip_to_coins(tourist.session, tourist.signer.address, 0)
    assert tourist.scene.step is Step.CUT


def test_other_scenarios_have_no_tour():
    assert find_scene(build_session("quiet", 1, None), None, 0, has_raced=False) is None
