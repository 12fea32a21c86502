"""Short descriptions of transactions by kind of action."""

from typing import NamedTuple

from app.base.text import clean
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


def describe_action(action: Action, holders: Holders) -> ActionDescription:
    """Return a description of an action."""
    match action:
        case Transfer(recipient, _, memo):
            return ActionDescription("pay", holders.describe(recipient), clean(memo, 256))
        case Batch(transfers):
            memos = " · ".join(dict.fromkeys(transfer.memo for transfer in transfers if transfer.memo))
            return ActionDescription("pay", f"{len(transfers)} at once", clean(memos, 256))
        case Create(_, code):
            return ActionDescription("create", holders.describe_contract(action), f"{len(code)} bytes of code")
        case Call(_, _, data):
            return ActionDescription(
                "call", holders.describe_contract(action), f"0x{data[:4].hex()}" if data else "no data"
            )
        case Vote(candidates):
            names = ", ".join(holders.describe(candidate) for candidate in candidates[:3]) + (
                ", …" if len(candidates) > 3 else ""
            )
            return ActionDescription("vote for", f"{len(candidates)} producers" if candidates else "no producer", names)
        case Deposit(_, validator):
            return ActionDescription("stake with", holders.describe(validator), "")
        case Exit(validator):
            return ActionDescription("withdraw from", holders.describe(validator), "")
        case Anchor(chain_id, height, block):
            return ActionDescription("anchor", f"block {height} of chain {chain_id}", block.hex()[:16])
        case SetBalance(account):
            return ActionDescription("set the balance of", holders.describe(account), "")
        case Commit(commitment):
            return ActionDescription("commit to", "a secret", commitment.hex()[:16])
