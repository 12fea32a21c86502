"""A transaction's history calls it final only when its protocol does."""

import pytest

from app.run.address_holders import Holders
from app.run.payments.payment import read_payment
from app.run.protocols.finality import get_promise
from app.timeline.follow.captions import Captioner
from app.timeline.follow.journey import build_journey
from app.views.explorer.status import get_status
from app.views.explorer.transaction_history import build_history
from app.views.wallet.payment_history import explain_payment
from tests.helpers.payer import PAYEE, Payer

pytestmark = pytest.mark.slow


def is_shown_as_final(payer, payment):
    world = payer.world
    record = world.transactions.get(payment)
    history = build_history(world, record, get_status(world, record, world.now_us), world.now_us)
    return any(milestone.tone == "final" for milestone in history)


def test_confirmations_by_too_few_signers_make_nothing_final():
    payer = Payer("proof-of-authority", "consensus.variant=aura")
    payer.stop(6)
    payment = payer.send()
    payer.run_until(lambda: payer.view(payment).confirmations > payer.world.consensus.depth, 900)
    assert not is_shown_as_final(payer, payment)
    payer.run(1)  # until the sender's node has the block too
    status = get_status(payer.world, payer.world.transactions.get(payment), payer.world.now_us)
    assert "· 8 confirmations ·" in status.words
    payer.start(6)
    payer.run_until(lambda: payer.view(payment).state == "final", 900)
    payer.run(5)
    assert is_shown_as_final(payer, payment)


def test_the_wallet_and_the_journey_stop_counting_once_the_depth_has_passed_without_finality():
    payer = Payer("proof-of-authority", "consensus.variant=aura")
    world = payer.world
    payer.stop(6)
    payment = payer.send()
    for confirmations, advice in (3, "wait for 4 more blocks"), (9, "wait until it is final"):
        payer.run_until(lambda wanted=confirmations: payer.view(payment).confirmations == wanted, 900)
        view = payer.view(payment)
        assert advice in str(explain_payment(read_payment(view, PAYEE), Holders(world), get_promise(world)))
    payer.start(6)
    payer.run(1)
    caption = Captioner(world, Holders(world), build_journey(world, view.submission, world.now_us)).build()
    assert caption.title == "9 confirmations"
    assert "depth" not in [gauge.label for gauge in caption.gauges]
