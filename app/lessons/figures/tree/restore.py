"""Restoring a wallet from a smudged phrase."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.figures.model import COMMIT, Pick
from app.figures.tree import Node, Tray, TreeFigure
from app.lessons.figures.subject import BaseSubject, Moment
from app.lessons.figures.tree._keys import (
    build_phrase_node,
    derive_nodes,
    format_balance,
    link,
    list_unknown_nodes,
)
from chain.errors import InvalidInput
from chain.wallet.mnemonic import WrongChecksum, complete_word

MAX_CANDIDATES: Final = 6
CHECKSUM: Final = Node("checksum", "Checksum", "pending", via="checked first")


class Subject(BaseSubject, frozen=True):
    """The last word of a recovery phrase is smudged. Each candidate shows its checksum and its coins."""

    words: Annotated[str, Meta(max_length=120)]
    """The first eleven words, such as `{first_words} {next_words}`."""
    smudge: str
    """What can be read of the last one, such as `{smudge}`. Up to six words may begin with it."""
    pick: str
    """The input for the last word, with `letters = 8`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        candidates = complete_word(self.smudge, "english")
        if not 1 <= len(candidates) <= MAX_CANDIDATES:
            raise InvalidInput("smudge", self.smudge, f"the beginning of 1 to {MAX_CANDIDATES} words of the list")
        entry = moment.entries.get(self.pick, "")
        last = entry if entry in candidates else ""
        phrase = build_phrase_node([*self.words.split(), last or f"{self.smudge}…"])
        *legible, smudged = phrase.words
        phrase = replace(phrase, words=(*legible, replace(smudged, state="yours" if last else "pending")))
        nodes = [CHECKSUM, *list_unknown_nodes()]
        sentence = f"The list has 2048 words, of which {len(candidates)} begin like the smudged one."
        if last and moment.shows_outcome:
            nodes, sentence = self._restore(moment, last)
        is_settled = nodes[-1].state == "holds" or (last and not moment.shows_outcome)
        following = candidates[(candidates.index(last) + 1) % len(candidates)] if last else candidates[0]
        options = (Node(f"try-{word}", word, "yours" if word == last else "plain") for word in candidates)
        controls = (
            Pick(id=f"try-{word}", label=word, sets={self.pick: word}, is_on=word == last) for word in candidates
        )
        return TreeFigure(
            sentence=sentence,
            controls=tuple(controls),
            focus=COMMIT if is_settled else f"try-{following}",
            levels=link([phrase, *nodes]),
            climbs=False,
            tray=Tray("", tuple(options)),
        )

    def _restore(self, moment: Moment, last: str) -> tuple[list[Node], str]:
        """Return what follows from the phrase with a last word, and a sentence about it."""
        try:
            (*keys, address_node), address = derive_nodes([*self.words.split(), last])
        except WrongChecksum:
            nodes = [replace(CHECKSUM, state="broken", note="fails"), *list_unknown_nodes()]
            return nodes, "With this word, the checksum fails. A wallet would refuse the phrase."
        coins = format_balance(moment, address)
        address_node = replace(address_node, state="holds" if coins else "broken", note=coins or "no coins")
        nodes = [replace(CHECKSUM, state="holds", note="fits"), *keys, address_node]
        return nodes, f"The checksum fits, and the ledger shows {coins or 'no coins'} at this address."
