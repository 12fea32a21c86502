"""Solidity's ``ether`` is always 10¹⁸ units, but the coin of most scenarios has 10⁹.

Nine decimals keep the fees and balances of a first payment readable, so Solidity gets a network of its own.
"""

import re
from functools import lru_cache
from typing import Final

from app.base.syntax import blank_comments
from app.run.contracts.notation import is_in_ether
from app.run.saves.starting import DEFAULT_SCENARIO, name_chain, read_shipped_scenario
from app.run.session import Session
from chain.ledger.parameters import LedgerParameters

WORKSHOP: Final = "workshop"
"""The first network again, with a coin of one ether."""
_AMOUNT: Final = re.compile(r"\d\s*(?:ether|gwei)\b")


def is_first_network(session: Session) -> bool:
    """Return whether a run is what the program starts with: neither customized, nor a replay, nor shared."""
    simulation = session.simulation
    if session.replay is not None or session.is_copy or session.send is not None or simulation.world.tables.owners:
        return False
    return simulation.scenario == name_chain(read_shipped_scenario(DEFAULT_SCENARIO), simulation.seed)


@lru_cache(8)
def explain_ether(text: str, ledger: LedgerParameters) -> str:
    """Return a warning if a source or a typed value counts in ether, and the run doesn't."""
    if is_in_ether(ledger) or not _AMOUNT.search(blank_comments(text)):
        return ""
    return f"In this run, 1 ether is a billion coins. In the {WORKSHOP} scenario, it is one coin."
