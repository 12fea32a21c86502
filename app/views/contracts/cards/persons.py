"""Lets a simulated person call a contract. Their key is the program's, and they go on paying others meanwhile."""

from itertools import count
from typing import Final

from app.run.blocks.index import get_index
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.signing import sign
from app.run.payments.transaction_view import TransactionViews
from app.run.session import Session
from app.views.contracts.cards.model import Step
from app.views.contracts.cards.plan import Plan, build_plan
from chain.economy.traffic import TIPS_PER_GAS
from chain.errors import ChainroomError
from chain.ledger.transaction import SignedTransaction
from chain.simulation.signer import Signer
from chain.units import Address, NodeId

_TIP: Final = 2 * max(TIPS_PER_GAS)
"""The person doesn't know of this call, and signs a payment with the same nonce. That must not replace it."""


def plan_for_person(session: Session, node: NodeId, person: Signer, step: Step, contract: Address) -> Plan:
    """Return a person's call. Raises ChainroomError if it would fail."""
    world = session.simulation.world
    views = TransactionViews(world, session.cursor_us, node)
    (price,) = compute_fees(world, node, session.cursor_us, 0, {"fast": _TIP})
    plan = build_plan(
        session,
        node,
        [step],
        authority=person.public_key,
        nonce=_find_free_nonce(views, person.address),
        price=price,
        deployed={step.contract: contract},
    )
    if world.ledger.state(views.head.hash).get_account(person.address).balance < plan.max_cost:
        raise ChainroomError("This person doesn't have the coins for it. Send them some from the Wallet.")
    return plan


def _find_free_nonce(views: TransactionViews, sender: Address) -> int:
    """Also skip the payments that are still on their way from the person's node."""
    index = get_index(views.world)
    nonces = count(views.get_next_nonce(sender))
    return next(nonce for nonce in nonces if all(views.get(sent).is_void for sent in index.get_sent(sender, nonce)))


def sign_for_person(person: Signer, plan: Plan) -> SignedTransaction:
    return sign(plan.planned[0].transaction, person.get_key().reveal())
