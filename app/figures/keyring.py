"""Secrets and the accounts that follow from each, for the figure ``wallet``."""

import msgspec

from app.figures.model import Part


class Purse(Part, frozen=True):
    """An account."""

    coins: str


class Phrase(Part, frozen=True):
    """A recovery phrase. It is ``broken`` once the thief has it."""

    marks: tuple[str, ...]
    """Where it has been, or what is mixed into it."""
    accounts: tuple[Purse, ...]


class Keyring(msgspec.Struct, frozen=True):
    """Lines run from the thief to each broken phrase, and from each phrase to its accounts."""

    thief: Purse
    phrases: tuple[Phrase, ...]
