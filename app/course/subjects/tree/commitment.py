"""Sealing an answer in a hash."""

from collections.abc import Iterator
from typing import Final

from app.course.lesson import Short
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import chain_levels
from app.figures.model import Pick
from app.figures.tree import SHOWN_DIGITS, Node, TreeFigure
from app.run.actions.accounts import LEARNER
from app.run.actions.language import find_address
from chain.contracts.abi import encode_arguments
from chain.contracts.library import load_artifact
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidInput
from chain.randomness import draw_bytes
from chain.wallet.address import encode_address

INGREDIENTS: Final = ("address", "answer", "salt")
"""In the order in which sealed_puzzle.vy hashes them."""
SALT_BYTES: Final = 32
SHOWN_LETTERS: Final = 8


class Subject(BaseSubject, frozen=True):
    """The learner picks what goes into a commitment, and sees its hash, and which of a bot's two tricks then work.

    Both tricks end with copying the learner's reveal. Before that, the bot either commits without knowing any answer,
    or copies the learner's hash. With all three ingredients, the hash is that of the action `commit`.

    Tags: the tricks are `blind` and `copy`, and `broken` if they work.
    """

    answer: Short
    """The secret."""
    pick: str
    """An input that takes up to three of the choices `answer`, `address` and `salt`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if {*field.choices} != {*INGREDIENTS}:
            raise InvalidInput("pick", self.pick, f"an input with the choices {', '.join(INGREDIENTS)}", is_key=True)
        picked = list_picked(moment, self.pick)
        address = find_address(moment.world, LEARNER)
        salt = draw_bytes(moment.world.setup.seed, SALT_BYTES, "lesson", "salt")
        values = {"address": address, "answer": self.answer, "salt": salt}
        texts = {
            "address": f"{encode_address(address)[:SHOWN_LETTERS]}…",
            "answer": self.answer,
            "salt": f"{salt.hex()[:SHOWN_DIGITS]}…",
        }
        parameters = load_artifact("sealed_puzzle").abi.get_function("compute_commitment").inputs
        used = {name: parameter for name, parameter in zip(INGREDIENTS, parameters, strict=True) if name in picked}
        digest = compute_keccak(encode_arguments(tuple(used.values()), [values[name] for name in used])).hex()
        cards = [
            Node(
                name,
                label,
                "yours" if name in picked else "plain",
                value=texts[name],
                note="in" if name in picked else "out",
            )
            for name, label in field.labels.items()
        ]
        sealed = Node(
            "commitment",
            "Your commitment",
            "yours" if picked else "pending",
            value=f"{digest[:SHOWN_DIGITS]}…" if picked else "",
            via="hashed together",
        )
        is_shown = bool(picked) and moment.shows_outcome
        tricks = [
            _build_trick("blind", "It commits with no answer", is_stopped="answer" in picked, is_shown=is_shown),
            _build_trick("copy", "It copies your hash", is_stopped="address" in picked, is_shown=is_shown),
        ]
        picks = (
            Pick(id=name, label=label, sets={self.pick: " ".join(toggle(field, picked, name))}, is_on=name in picked)
            for name, label in field.labels.items()
        )
        return TreeFigure(
            sentence=_describe(picked) if is_shown else "The bot can read your hash, but not what went into it.",
            controls=tuple(picks),
            levels=chain_levels([cards, [sealed], tricks]),
            climbs=False,
        )


def _build_trick(name: str, label: str, *, is_stopped: bool, is_shown: bool) -> Node:
    via = "the bot's two tricks"
    if not is_shown:
        return Node(name, label, "plain", note="?", via=via)
    if is_stopped:
        return Node(name, label, "holds", note="stopped", via=via)
    return Node(name, label, "broken", note="robs you", via=via)


def _describe(picked: list[str]) -> str:
    if "answer" not in picked:
        return "Such a hash takes no answer to make. The bot sends its own now, and copies your answer later."
    if "address" not in picked:
        return "This hash fits anyone. The bot sends a copy of it now, and copies your answer later."
    return "It takes the answer to make such a hash, and a copy of yours fits only your address."
