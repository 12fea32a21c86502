"""Verifying a signature."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.measurements.keys import find_private_key, make_signature, measure_signature_holds
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import build_picks, build_text_field, chain_levels, find_chosen, list_cards
from app.figures.model import COMMIT, Caption, Pick, State
from app.figures.tree import Node, TreeFigure
from chain.crypto.signatures import get_public_key

SHOWN_DIGITS: Final = 6
VERDICT: Final = Node("verdict", "Verdict", "pending", via="anyone can verify")


class Subject(BaseSubject, frozen=True):
    """A message, a signature and the sender's public key give a verdict. `signature_holds` measures the same.

    In a step with actions, the verdict is left to the nodes.

    Tags: `verdict` is `holds` or `broken`. The caption of an invalid signature has `not-by=` with the sender, or
    `other-message`.
    """

    message: Annotated[str, Meta(max_length=32)]
    """The message, or the input in which it is typed."""
    pick: str
    """The input for the signature. A choice stands for a key, `Omar`, or for a copy: `Maya: pay Omar 5`."""
    sender: Annotated[str, Meta(max_length=16)]
    """In whose name the message is, or the input for picking that."""
    inputs: tuple[str, ...] = ()
    """Those of `message` and `sender` that name an input."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (self.pick, *self.inputs)

    def build(self, moment: Moment) -> TreeFigure:
        message_node = Node("message", "Message", "plain", value=self.message)
        message = self.message
        typing = []
        if self.message in self.inputs:
            message_node, field = build_text_field(moment, self.message)
            typing.append(field)
            message = field.value
        sender = self._read_sender(moment)
        signature = moment.get_input(self.pick).meanings.get(find_chosen(moment, self.pick), "")
        verdict = VERDICT
        caption = Caption("A signature is a number that is computed from a message and a private key.")
        is_valid = bool(signature and sender) and measure_signature_holds(moment.probe, message, signature, sender)
        if signature and sender:
            verdict, caption = self._judge(moment, message, signature, sender)
        signatures = build_picks(moment, self.pick)
        senders = build_picks(moment, self.sender) if self.sender in self.inputs else []
        focus = COMMIT if is_valid and moment.shows_outcome else _find_next(signatures, senders)
        levels = ([message_node], self._list_signatures(moment, message, sender), self._list_keys(moment), [verdict])
        return TreeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(*typing, *signatures, *senders),
            focus=typing[0].id if typing and signature else focus,
            levels=chain_levels(levels),
            climbs=False,
        )

    def _read_sender(self, moment: Moment) -> str:
        if self.sender not in self.inputs:
            return self.sender
        return moment.get_input(self.sender).meanings.get(find_chosen(moment, self.sender), "")

    def _list_signatures(self, moment: Moment, message: str, sender: str) -> list[Node]:
        cards = []
        for card, meaning in list_cards(moment, self.pick, via="with a signature"):
            made = make_signature(moment.world, message, meaning, sender)
            cards.append(replace(card, value=_shorten(made.signature), note=made.copied_from))
        return cards

    def _list_keys(self, moment: Moment) -> list[Node]:
        via = "and the sender's public key"
        cards = [(Node("sender", f"{self.sender}'s key", "plain", via=via), self.sender)]
        if self.sender in self.inputs:
            cards = list_cards(moment, self.sender, via)
        return [
            replace(card, value=_shorten(get_public_key(find_private_key(moment.world, name, name))))
            for card, name in cards
        ]

    def _judge(self, moment: Moment, message: str, signature: str, sender: str) -> tuple[Node, Caption]:
        """Return the verdict, and a caption about it."""
        made = make_signature(moment.world, message, signature, sender)
        if not (moment.step.is_puzzle and moment.shows_outcome):
            public_key = _shorten(made.public_key)
            return VERDICT, Caption(f"The private key that signs here belongs to the public key {public_key}")
        is_valid = measure_signature_holds(moment.probe, message, signature, sender)
        state: State = "holds" if is_valid else "broken"
        verdict = replace(VERDICT, state=state, value="valid" if is_valid else "invalid", note=f"in {sender}'s name")
        if is_valid:
            return verdict, Caption(f"Valid: {sender}'s private key has signed exactly this message.")
        if made.public_key != get_public_key(find_private_key(moment.world, sender, sender)):
            sentence = f"Invalid: this signature was not made with {sender}'s private key."
            return verdict, Caption(sentence, (f"not-by={sender}",))
        sentence = f"Invalid: {sender}'s key made this signature, but for another message."
        return verdict, Caption(sentence, ("other-message",))


def _shorten(data: bytes) -> str:
    return f"{data.hex()[:SHOWN_DIGITS]}…"


def _find_next(signatures: Sequence[Pick], senders: Sequence[Pick]) -> str:
    """Return the next signature to try; after the last one, another sender or the button."""
    tried = next((index for index, pick in enumerate(signatures) if pick.is_on), -1)
    ahead = [*signatures[tried + 1 :], *(pick for pick in senders if not pick.is_on)]
    return ahead[0].id if ahead else COMMIT
