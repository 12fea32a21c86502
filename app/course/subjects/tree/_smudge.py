"""The smudged last word of a recovery phrase, and the words that it could be."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.course.subjects.subject import Moment
from app.course.subjects.tree._keys import build_phrase_node
from app.figures.model import Pick
from app.figures.tree import Node, Tray
from chain.errors import InvalidInput
from chain.wallet.mnemonic import complete_word

MAX_CANDIDATES: Final = 6


class Smudge(NamedTuple):
    """The state of the input for the smudged word."""

    key: str
    beginning: str
    candidates: Sequence[str]
    chosen: str
    """Empty until one is picked."""

    @property
    def next_id(self) -> str:
        """The control of the candidate to try next."""
        index = self.candidates.index(self.chosen) + 1 if self.chosen else 0
        return f"try-{self.candidates[index % len(self.candidates)]}"

    def complete(self, legible: str) -> list[str]:
        """Return the words of the phrase, with the picked candidate or else the smudge as the last one."""
        return [*legible.split(), self.chosen or f"{self.beginning}…"]

    def build_phrase(self, legible: str) -> Node:
        """Return the node of the phrase, given its other words."""
        phrase = build_phrase_node(self.complete(legible))
        *others, last = phrase.words
        return replace(phrase, words=(*others, replace(last, state="yours" if self.chosen else "pending")))

    def build_tray(self) -> Tray:
        """Return the row of candidates."""
        options = (Node(f"try-{word}", word, "yours" if word == self.chosen else "plain") for word in self.candidates)
        return Tray("", tuple(options))

    def build_picks(self) -> tuple[Pick, ...]:
        """Return a control for each candidate."""
        return tuple(
            Pick(id=f"try-{word}", label=word, sets={self.key: word}, is_on=word == self.chosen)
            for word in self.candidates
        )


def read_smudge(moment: Moment, beginning: str, key: str) -> Smudge:
    """Return the state of an input for a word of which only the beginning is legible. Raises InvalidInput."""
    candidates = complete_word(beginning, "english")
    if not 1 <= len(candidates) <= MAX_CANDIDATES:
        raise InvalidInput("smudge", beginning, f"the beginning of 1 to {MAX_CANDIDATES} words of the list")
    entry = moment.entries.get(key, "")
    return Smudge(key, beginning, candidates, entry if entry in candidates else "")
