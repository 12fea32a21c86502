"""Restoring a wallet from a smudged phrase."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._keys import derive_nodes, format_balance, format_coins, link, list_unknown_nodes
from app.course.subjects.tree._smudge import read_smudge
from app.figures.model import COMMIT
from app.figures.tree import Node, TreeFigure
from chain.wallet.mnemonic import WrongChecksum

CHECKSUM: Final = Node("checksum", "Checksum", "pending", via="checked first")


class Subject(BaseSubject, frozen=True):
    """The last word of a recovery phrase is smudged. Each candidate shows its checksum and its coins.

    Tags: `checksum` is `pending`, `broken` or `holds`. If it fits, `address` has its `coins=`.
    """

    words: Annotated[str, Meta(max_length=120)]
    """The first eleven words, such as `{first_words} {next_words}`."""
    smudge: str
    """What can be read of the last one, such as `{smudge}`. Up to six words may begin with it."""
    pick: str
    """The input for the last word, with `letters = 8`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        smudge = read_smudge(moment, self.smudge, self.pick)
        last = smudge.chosen
        nodes = [CHECKSUM, *list_unknown_nodes()]
        sentence = f"The list has 2048 words, of which {len(smudge.candidates)} begin like the smudged one."
        if last and moment.shows_outcome:
            nodes, sentence = self._restore(moment, last)
        is_settled = nodes[-1].state == "holds" or (last and not moment.shows_outcome)
        return TreeFigure(
            sentence=sentence,
            controls=smudge.build_picks(),
            focus=COMMIT if is_settled else smudge.next_id,
            levels=link([smudge.build_phrase(self.words), *nodes]),
            climbs=False,
            tray=smudge.build_tray(),
        )

    def _restore(self, moment: Moment, last: str) -> tuple[list[Node], str]:
        """Return what follows from the phrase with a last word, and a sentence about it."""
        try:
            (*keys, address_node), address = derive_nodes([*self.words.split(), last])
        except WrongChecksum:
            nodes = [replace(CHECKSUM, state="broken", note="fails"), *list_unknown_nodes()]
            return nodes, "With this word, the checksum fails. A wallet would refuse the phrase."
        coins = format_balance(moment, address)
        tags = (f"coins={format_coins(moment, address) or 0}",)
        address_node = replace(address_node, state="holds" if coins else "broken", note=coins or "no coins", tags=tags)
        nodes = [replace(CHECKSUM, state="holds", note="fits"), *keys, address_node]
        return nodes, f"The checksum fits, and the ledger shows {coins or 'no coins'} at this address."
