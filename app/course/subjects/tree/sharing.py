"""What someone can compute from what they are told."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import to_sentence
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._keys import PHRASE, PRIVATE_KEY, build_phrase_node, derive_nodes, format_balance, link
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput


class Subject(BaseSubject, frozen=True):
    """The learner picks what to give away, and sees what the recipient can compute from it.

    Tags: `private-key` is `broken` if the recipient would know it.
    """

    words: Annotated[str, Meta(max_length=130)]
    """The recovery phrase, such as `{first_words} {next_words} {last_word}`."""
    pick: str
    """The input for what is shared. Its choices are among `phrase`, `private-key`, `public-key` and `address`."""
    recipient: Annotated[str, Meta(max_length=20)] = "the stranger"
    """Who gets it."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        keys, address = derive_nodes(self.words.split())
        nodes = [build_phrase_node(self.words.split()), *keys]
        ids = [node.id for node in nodes]
        if not field.choices or not set(field.choices) <= set(ids):
            raise InvalidInput("pick", self.pick, f"an input whose choices are among {', '.join(ids)}", is_key=True)
        shared = moment.entries.get(self.pick, "")
        sentence = (
            f"This wallet has {format_balance(moment, address) or 'no coins'}. Each part follows from the one above."
        )
        if shared in ids and moment.shows_outcome:
            nodes = _trace(nodes, ids.index(shared), is_sent=not moment.is_open)
            sentence = self._describe(shared)
        elif shared in ids:
            nodes[ids.index(shared)] = replace(nodes[ids.index(shared)], state="yours", note="to send")
        labels = field.labels.items()
        return TreeFigure(
            sentence=sentence,
            controls=tuple(
                Pick(id=key, label=label, sets={self.pick: key}, is_on=key == shared) for key, label in labels
            ),
            focus=COMMIT if shared else next(iter(field.choices)),
            levels=link(nodes),
            climbs=False,
        )

    def _describe(self, shared: str) -> str:
        if _can_sign(shared):
            return to_sentence(f"{self.recipient} would have the private key, and could sign any payment")
        return to_sentence(f"{self.recipient} would have the address, and could pay to it, but not sign")


def _can_sign(shared: str) -> bool:
    return shared in (PHRASE, PRIVATE_KEY)


def _trace(nodes: list[Node], shared: int, *, is_sent: bool) -> list[Node]:
    """Return the nodes with what the recipient knows of each."""
    state: State = "broken" if _can_sign(nodes[shared].id) else "yours"
    return [
        *(replace(node, note="not revealed") for node in nodes[:shared]),
        replace(nodes[shared], state=state, note="sent" if is_sent else "if sent"),
        *(replace(node, state=state, note="known") for node in nodes[shared + 1 :]),
    ]
