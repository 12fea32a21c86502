"""Who takes part in a card's contract: the user, and the simulated people."""

from collections.abc import Iterable
from contextlib import suppress
from functools import cached_property
from itertools import islice
from typing import Final

from app.base.formatting import format_coins, plural
from app.base.text import clean
from app.run.address_holders import MARK, Holders
from app.run.faults.liveness import get_interval_us
from app.run.session import Session
from chain.errors import InvalidInput
from chain.simulation.double_spend_attack import get_people
from chain.simulation.signer import Signer
from chain.units import MINUTE, SECOND, Address

YOU: Final = "you"
NAME_CELLS: Final = 20
_FAVOURITES: Final = (0, 5, 1)
"""The ranks of Omar and Priya, whom the cards draw, and of Ines."""
_USUAL_INTERVAL_US: Final = 10 * SECOND


class Cast:
    """The people of a run, with the names that a form has for them."""

    def __init__(self, session: Session, holders: Holders, you: Address | None) -> None:
        self.world = session.simulation.world
        self.holders = holders
        self.ledger = holders.ledger
        self.you = you
        self.now_s = self.ledger.start_s + session.cursor_us // SECOND
        """The timestamp that a contract would read."""
        is_class = bool(self.world.tables.owners or session.tag.class_id) or session.send is not None
        self.has_actors = not (is_class or session.is_lesson)
        """Whether simulated people can act on a button. That would be unfair where marks or scores count."""

    @cached_property
    def people(self) -> dict[Address, Signer]:
        """The simulated people, with those of the cards first."""
        signers = get_people(self.world)
        favourites = [signers[rank] for rank in _FAVOURITES if rank < len(signers)]
        return {signer.address: signer for signer in (*favourites, *signers)}

    def list_others(self, count: int) -> list[str]:
        """Return names to fill a form with. In a class, participants come first, since only they can act."""
        others = (address for address in (*self.holders.participants, *self.people) if address != self.you)
        return [self.write_name(address) for address in islice(others, count)]

    def find_actor(self, addresses: Iterable[Address]) -> Address | None:
        """Return the first of these who is simulated, and so can act on a button."""
        if not self.has_actors:
            return None
        return next((address for address in addresses if address in self.people), None)

    def write_name(self, address: Address) -> str:
        """Return what to type for an address: its holder's name, unless that means somebody else or is two names."""
        name = self.holders.describe(address)
        for text in (name, name + MARK):
            with suppress(InvalidInput):
                if self.holders.find(text) == address and "," not in text and text.casefold() != YOU:
                    return text
        return self.holders.write(address)

    def name(self, address: Address) -> str:
        """Return a short name for a picture or a button."""
        return YOU if address == self.you else clean(self.holders.describe(address), NAME_CELLS)

    def name_in_full(self, address: Address) -> str:
        """Return a name for a review, which also says who that is."""
        if address == self.you:
            return YOU
        holder = self.holders.get(address)
        if holder is None:
            return self.holders.write(address)
        return f"{holder.name} ({self.holders.shorten(address)})"

    def write_coins(self, amount: int) -> str:
        return format_coins(amount, self.ledger)

    def write_blocks(self, count: int) -> str:
        """Return about the time that so many blocks take, in whole minutes."""
        interval_us = max(get_interval_us(self.world) or 0, _USUAL_INTERVAL_US)
        return plural(max(1, count * interval_us // MINUTE), "minute")
