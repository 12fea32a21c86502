"""The six cards of the Contracts screen. Each has a module that describes it in the terms of model.py.

answers.py reads a form, plan.py turns its steps into transactions, and setups.py sends them and follows them.
"""

from typing import Final

from app.run.contracts.contracts import Deployed
from app.views.contracts.cards import auction, crowdfunding, deed, pool, token, vault
from app.views.contracts.cards.model import Card
from chain.contracts.library import iter_matching

CARDS: Final = {module.CARD.name: module.CARD for module in (token, deed, auction, crowdfunding, vault, pool)}


def find_card(contract: Deployed) -> Card | None:
    """Return the card of a contract that the library's own constructor has made. Any other may store anything."""
    made = contract.interactions[0] if contract.interactions else None
    if made is None or made.receipt.created != contract.address:
        return None
    artifacts = iter_matching(made.signed.transaction.action.data, creates=True)
    return next((CARDS[artifact.name] for artifact in artifacts if artifact.name in CARDS), None)
