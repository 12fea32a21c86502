"""Making a key."""

import re
from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._keys import build_phrase_node, derive_nodes, link
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import Node, Tray, TreeFigure
from chain.errors import InvalidInput
from chain.randomness import draw_bytes
from chain.wallet.mnemonic import build_phrase

DICE: Final = "dice"
ROLLS: Final = "rolls"
ENTROPY_BYTES: Final = 16
MAX_CHOICES: Final = 6


class Subject(BaseSubject, frozen=True):
    """The learner picks a number or rolls the dice. Words, keys and address follow from it."""

    pick: str
    """The input for the entropy, with up to six choices. Each stands for 32 hexadecimal digits, or for `dice`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if not 1 <= len(field.choices) <= MAX_CHOICES:
            raise InvalidInput("pick", self.pick, f"an input with 1 to {MAX_CHOICES} choices", is_key=True)
        entry = moment.entries.get(self.pick, "")
        chosen = entry if entry in field.choices else next(iter(field.choices))
        is_rolled = field.meanings[chosen] == DICE
        entropy = _read_entropy(moment, field.meanings[chosen])
        words = build_phrase(entropy).reveal().split()
        keys, _ = derive_nodes(words)
        phrase = replace(build_phrase_node(words), via="written as words")
        nodes = [Node("entropy", "Entropy", "yours", value=entropy.hex()), phrase, *keys]
        sentence = "The words, the keys and the address are computed from this number alone."
        if moment.phase == "refused" and not is_rolled:
            nodes = [replace(node, state="broken", note="guessed") for node in nodes]
            sentence = "A thief who tries this number gets the same words, and the same keys."
        options = (Node(key, label, _get_state(key, chosen)) for key, label in field.labels.items())
        return TreeFigure(
            sentence=sentence,
            controls=tuple(self._iter_controls(moment, chosen)),
            focus=COMMIT if ROLLS in moment.entries else chosen,
            levels=link(nodes),
            climbs=False,
            tray=Tray("", tuple(options), is_verbatim=False),
        )

    def _iter_controls(self, moment: Moment, chosen: str) -> Iterator[Pick]:
        field = moment.get_input(self.pick)
        for key, label in field.labels.items():
            rolls = moment.read_number(ROLLS) + (key == chosen and field.meanings[key] == DICE)
            yield Pick(id=key, label=label, sets={self.pick: key, ROLLS: str(rolls)}, is_on=key == chosen)


def _get_state(key: str, chosen: str) -> State:
    return "yours" if key == chosen else "plain"


def _read_entropy(moment: Moment, meaning: str) -> bytes:
    if meaning == DICE:
        return draw_bytes(moment.world.setup.seed, ENTROPY_BYTES, "lesson", "dice", moment.read_number(ROLLS))
    if not re.fullmatch(r"[0-9a-f]{32}", meaning):
        raise InvalidInput("choice", meaning, f"32 hexadecimal digits, or {DICE}")
    return bytes.fromhex(meaning)
