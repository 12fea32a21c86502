"""What a transaction would do to its sender, as data and in words. app/run/contracts/preview.py finds it out."""

from collections.abc import Callable
from typing import NamedTuple

from chain.units import Address

Name = Callable[[Address], str]


class Flow(NamedTuple):
    """Coins or tokens that leave the account or arrive in it."""

    what: str
    """Amount and unit, such as ``2.5 GLD``."""
    is_outgoing: bool
    receiver: Address | None = None
    """Who gets what leaves, if that is one address."""
    is_item: bool = False
    """Whether it is one piece of a collection."""

    def describe(self, name: Name) -> str:
        """Return it as a sentence."""
        if not self.is_outgoing:
            return f"You receive {self.what}."
        verb = "give" if self.is_item else "pay"
        destination = "" if self.receiver is None else f" to {name(self.receiver)}"
        return f"You {verb} {self.what}{destination}."


class Permission(NamedTuple):
    """An approval: somebody else may take the account's tokens."""

    spender: Address
    what: str
    """What may be taken, such as ``up to 5 of your GLD``; if it is revoked, what may no longer be."""
    is_unlimited: bool = False
    exceeds_supply: bool = False
    is_revoked: bool = False

    def describe(self, name: Name) -> str:
        """Return it as a sentence."""
        if not self.is_revoked:
            return f"You allow {name(self.spender)} to take {self.what}."
        if not any(self.spender):
            return f"The approval for {self.what} is revoked."
        return f"{name(self.spender)} can no longer take {self.what}."


class Effects(NamedTuple):
    """The result of executing a transaction on a copy, without its fee."""

    flows: tuple[Flow, ...] = ()
    permissions: tuple[Permission, ...] = ()
    failure: str = ""
    """The sentence that says why the call fails; empty if it succeeds."""
    keepers: tuple[Address, ...] = ()
    """The contracts that get a plain payment, and give nothing for it."""
    gas_used: int | None = None
    """None if no code has run."""

    def describe(self, name: Name) -> tuple[str, ...]:
        """Return a sentence for each effect."""
        return tuple(flow.describe(name) for flow in self.flows) + tuple(
            permission.describe(name) for permission in self.permissions
        )
