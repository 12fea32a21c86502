"""The six cards of the Contracts screen. Each has a module that describes it in the terms of model.py.

answers.py reads a form, plan.py turns its steps into transactions, and setups.py sends them and follows them.
"""

from typing import Final

from app.views.contracts.cards import auction, crowdfunding, deed, pool, token, vault
from app.views.contracts.cards.model import Card
from chain.contracts.library import iter_matching

CARDS: Final = {module.CARD.name: module.CARD for module in (token, deed, auction, crowdfunding, vault, pool)}


def find_card(code: bytes) -> Card | None:
    """Return the card of a deployed contract, if it has the library's code."""
    return next((CARDS[artifact.name] for artifact in iter_matching(code) if artifact.name in CARDS), None)
