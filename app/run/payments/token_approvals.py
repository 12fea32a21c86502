"""The approvals that tokens (ERC-20) and collections (ERC-721) report in their logs."""

from typing import Final, Literal, NamedTuple

from chain.contracts.evm.message import Log
from chain.crypto.keccak import compute_keccak
from chain.units import Address

APPROVAL: Final = compute_keccak(b"Approval(address,address,uint256)")
APPROVAL_FOR_ALL: Final = compute_keccak(b"ApprovalForAll(address,address,bool)")
NOBODY: Final = Address(bytes(20))
ENDLESS: Final = 2**255
"""An allowance that is no limit, whatever the token's decimals."""


class Approval(NamedTuple):
    """A spender's right to take an owner's tokens."""

    kind: Literal["amount", "item", "collection"]
    contract: Address
    spender: Address
    value: int
    """The amount, the number of the item, or 1 for a whole collection and 0 for none of it."""

    @property
    def is_revocation(self) -> bool:
        return self.spender == NOBODY if self.kind == "item" else not self.value

    @property
    def is_endless(self) -> bool:
        return bool(self.value) if self.kind == "collection" else self.kind == "amount" and self.value >= ENDLESS


def read_approval(log: Log, owner: Address) -> Approval | None:
    """Return the approval that a log reports for an owner; None for any other log."""
    if len(log.topics) < 3 or log.topics[0] not in (APPROVAL, APPROVAL_FOR_ALL) or log.topics[1][-20:] != owner:
        return None
    spender = Address(log.topics[2][-20:])
    if len(log.topics) > 3:
        return Approval("item", log.address, spender, int.from_bytes(log.topics[3]))
    kind: Literal["amount", "collection"] = "amount" if log.topics[0] == APPROVAL else "collection"
    return Approval(kind, log.address, spender, int.from_bytes(log.data[:32]))
