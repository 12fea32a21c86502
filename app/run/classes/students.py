"""A student of a class. The id stays the same when the name, the node or the device changes."""

from enum import IntEnum
from typing import Annotated, Literal

import msgspec

Status = Literal["present", "left", "removed", "banned"]


class Removal(IntEnum):
    """The state of one removal. It only ever moves to a higher value, so merging takes the maximum."""

    BANNED = 0
    MAY_RETURN = 1
    RETURNED = 2


class Student(msgspec.Struct, frozen=True, omit_defaults=True):
    """Someone who has joined the class at any time."""

    id: str
    name: str
    key_name: str
    """The text from which the student's key is derived: normally the name that they first joined with."""
    address: bytes = b""
    """Empty for someone who was absent when the class was migrated, and hasn't returned since."""
    node: Annotated[int, msgspec.Meta(ge=0)] | None = None
    """Where the student sits in every run that the class enters; None while absent."""
    device: str = ""
    """A hash that identifies the browser from which the student last joined."""
    removals: dict[int, Removal] = {}
    """By the timestamp of each removal or ban."""
    same_as: str = ""
    """The id that replaces this one, if the teacher has confirmed that both are the same person."""
    named_ms: int = 0
    joined_ms: int = 0
    left_ms: int = 0
    is_migrated: bool = False
    """Whether the student joined before there were ids. Their token and code must stay valid, so they use names."""

    @property
    def status(self) -> Status:
        """Whether the student is in the class, and why not."""
        if Removal.BANNED in self.removals.values():
            return "banned"
        if Removal.MAY_RETURN in self.removals.values():
            return "removed"
        return "left" if self.node is None else "present"

    @property
    def seated_ms(self) -> int:
        """When the student last joined or left."""
        return max(self.joined_ms, self.left_ms)

    @property
    def is_enrolled(self) -> bool:
        """Whether the student has a claim to their name, their account and a place on the podium."""
        return self.status in ("present", "left") and not self.same_as

    @property
    def code_name(self) -> str:
        """The text from which the personal code is derived."""
        return self.name if self.is_migrated else f"{self.id}\n{self.name}"

    @property
    def ticket_name(self) -> str:
        """The text from which the token is derived."""
        return self.key_name if self.is_migrated else f"{self.id}\n"

    def advance_removals(self, state: Removal) -> dict[int, Removal]:
        """Return the removals after a ban has been lifted, or after the student has returned."""
        return {removed_ms: max(state, present) for removed_ms, present in self.removals.items()}
