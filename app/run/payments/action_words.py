"""Short descriptions of transactions by kind of action."""

from typing import NamedTuple

from app.base.models import CellKind
from app.base.text import clean, clean_lines
from app.run.address_holders import Holders
from chain.ledger.actions import (
    Action,
    Anchor,
    Batch,
    Call,
    Commit,
    Create,
    Deposit,
    Exit,
    SetBalance,
    Transfer,
    Vote,
)


class ActionDescription(NamedTuple):
    """Description of an action."""

    verb: str
    """Verb, such as "pay" or "call"."""
    object: str
    """Counterparty or object."""
    note: str
    """Additional details, such as a memo or hash, sanitized for display."""
    object_kind: CellKind = "text"
    """What the object is to a table: a name, or words with a number."""


def describe_action(action: Action, holders: Holders) -> ActionDescription:
    """Return a description of an action."""
    is_short = not holders.is_in_full
    hash_bytes = 8 if is_short else None
    match action:
        case Transfer(recipient, _, memo):
            return ActionDescription("pay", holders.describe(recipient), clean(memo, 256))
        case Batch(transfers):
            memos = " · ".join(dict.fromkeys(transfer.memo for transfer in transfers if transfer.memo))
            note = clean(memos, 256) if is_short else clean_lines(memos)
            return ActionDescription("pay", f"{len(transfers)} at once", note, "sentence")
        case Create(_, code):
            return ActionDescription("create", holders.describe_contract(action), f"{len(code)} bytes of code")
        case Call(_, _, data):
            shown = data[:4] if is_short else data
            return ActionDescription(
                "call", holders.describe_contract(action), f"0x{shown.hex()}" if data else "no data"
            )
        case Vote(candidates):
            named = candidates[:3] if is_short else candidates
            names = ", ".join(map(holders.describe, named)) + (", …" if len(named) < len(candidates) else "")
            producers = f"{len(candidates)} producers" if candidates else "no producer"
            return ActionDescription("vote for", producers, names, "sentence")
        case Deposit(_, validator):
            return ActionDescription("stake with", holders.describe(validator), "")
        case Exit(validator):
            return ActionDescription("withdraw from", holders.describe(validator), "")
        case Anchor(chain_id, height, block):
            return ActionDescription(
                "anchor", f"block {height} of chain {chain_id}", block[:hash_bytes].hex(), "sentence"
            )
        case SetBalance(account):
            return ActionDescription("set the balance of", holders.describe(account), "")
        case Commit(commitment):
            return ActionDescription("commit to", "a secret", commitment[:hash_bytes].hex())
