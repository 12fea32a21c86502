"""Whether a multisig payment can take the place of a waiting one."""

from pathlib import Path

import pytest
from msgspec.structs import replace

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.views.wallet.multisig_proposals import build_proposal
from app.views.wallet.payments import Payments
from app.views.wallet.proposal_obstacles import find_proposal_obstacle
from app.views.wallet.wallet import Wallets
from chain.ledger.actions import Transfer
from chain.ledger.multisig import build_policy
from chain.scenario import build
from chain.simulation.commands import MineBlock
from chain.units import SECOND, Address, TimeUs
from chain.wallet.secret import Secret


def wait(session: Session) -> None:
    session.simulation.run_until(TimeUs(session.now_us + 2 * SECOND))
    session.go_live()


@pytest.mark.parametrize(
    ("cap_factor", "tip_factor", "label"),
    [(2, 1, "nonce taken"), (1, 2, "nonce taken"), (2, 2, "replaces a payment")],
)
def test_only_a_payment_that_raises_both_fees_replaces_a_waiting_one(
    tmp_path: Path, cap_factor: int, tip_factor: int, label: str
) -> None:
    session = Session(build(read_shipped_scenario("quiet"), 3))
    wallets = Wallets(Keystore(tmp_path / "wallet.json", cost=CHEAPEST))
    maya = wallets.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
    shared = wallets.add_policy(build_policy(1, [maya.public_key, wallets.add_account("Spare").public_key]), "Shared")
    payments = Payments(session, wallets)
    payments.request_coins(shared.address)
    session.submit(MineBlock(0))
    wait(session)
    draft = payments.prepare(shared, Transfer(Address(bytes(20)), 1))
    payments.submit(payments.sign(draft))
    wait(session)

    waiting = draft.transaction
    rival = replace(
        waiting,
        max_fee_per_gas=cap_factor * waiting.max_fee_per_gas,
        max_tip_per_gas=tip_factor * waiting.max_tip_per_gas,
    )
    assert rival.max_tip_per_gas <= rival.max_fee_per_gas
    obstacle = find_proposal_obstacle(build_proposal(rival, payments.world.ledger.parameters), payments)
    assert obstacle is not None
    assert obstacle.label == label
