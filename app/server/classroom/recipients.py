"""Whom a student can pay by name.

``Holders`` knows only the students who are present. Once Omar has left, it takes his name for the simulated Omar's,
which a classmate doesn't mean.
"""

from typing import Final

from app.run.address_holders import MARK, Holder, Holders
from app.server.classroom.room import Classroom
from app.server.errors import Refusal
from chain.errors import InvalidInput
from chain.names import fold_name
from chain.units import Address
from chain.wallet.address import decode_address, is_address

MAX_SIMULATED: Final = 9
"""How many simulated people are offered to a student who is alone."""


class Recipients:
    """The names that a student is offered, and what the name in a payment means."""

    def __init__(self, room: Classroom, node: int) -> None:
        self._room = room
        self._own_name = room.host.world.tables.owners[node].name
        self._holders = Holders(room.host.world)

    def list_names(self) -> list[str]:
        """Return the names of the other participants or, if there are none, of simulated people."""
        if classmates := [name for name in self._room.share(_sort_names) if name != self._own_name]:
            return classmates
        people = self._holders.search("person", MAX_SIMULATED)
        return [self.describe(address) for address, holder in people if holder.name != self._own_name]

    def describe(self, address: Address) -> str:
        """Return an address's name. That of a simulated person is marked if an absent student has it, too."""
        holder = self._holders.get(address)
        if holder and holder.kind == "person" and self._is_absent_namesake(holder):
            return holder.name + MARK
        return self._holders.describe(address)

    def suggest(self, to: str) -> list[str]:
        """Return the classmates whom a name may mean, if it is partial, mistyped or ambiguous."""
        try:
            self._holders.find(to)
        except InvalidInput:
            names = sorted(name for name in self._holders.participants.values() if fold_name(name) == fold_name(to))
        else:
            names = self._holders.suggest(to)
        return [name for name in names if name != self._own_name]

    def find(self, to: str) -> Address:
        """Return the address of a full name, or the address that was entered. Raises Refusal."""
        try:
            found = self._holders.find(to)
        except InvalidInput:
            raise Refusal("to", f"Several people are called “{to}”. Choose a name from the list.") from None
        if found is None and is_address(to):
            return _read_address(to)
        if found is None or self._means_absent_student(to, found):
            holder = None if found is None else self._holders.get(found)
            namesake = f", or write “{holder.name}{MARK}”" if holder and holder.kind == "person" else ""
            raise Refusal("to", f"There is no “{to}” here. Choose a name from the list{namesake}.")
        return found

    def _means_absent_student(self, to: str, found: Address) -> bool:
        holder = self._holders.get(found)
        if holder is None or holder.kind == "participant" or fold_name(to).endswith(MARK):
            return False
        return self._is_absent_namesake(holder)

    def _is_absent_namesake(self, holder: Holder) -> bool:
        absent = {fold_name(student.name) for student in self._room.roster.select("left", "removed", "banned")}
        if holder.kind == "person":
            absent |= {word for name in absent for word in name.split()}  # the class calls Omar Khan "Omar"
        return fold_name(holder.name) in absent


def _sort_names(room: Classroom) -> list[str]:
    return sorted(Holders(room.host.world).participants.values())


def _read_address(text: str) -> Address:
    try:
        return decode_address(text.strip())
    except InvalidInput:
        raise Refusal("to", "This address has a mistake. Check it, or choose a name from the list.") from None
