"""A transaction's history calls it final only when its protocol does."""

import pytest

from app.views.explorer.status import get_status
from app.views.explorer.transaction_history import build_history
from tests.helpers.payer import Payer

pytestmark = pytest.mark.statistics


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
