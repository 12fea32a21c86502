"""A lesson's ``[dice]``: numbers and texts that are drawn from the seed, and stand in for their names in its file."""

import json
import re
from collections.abc import Mapping, Sequence
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from app.course.conditions import fill_constants
from chain.errors import InvalidInput
from chain.randomness import draw_below

MAX_LETTERS: Final = 400
LIMIT: Final = 10**15
Face = int | float | Annotated[str, Meta(max_length=MAX_LETTERS)]
Bound = Annotated[int, Meta(ge=-LIMIT, le=LIMIT)]
_PLACEHOLDER: Final = re.compile(r"\{([a-z_]+)\}")


class Range(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A whole number, from one end to the other."""

    min: Bound
    max: Bound


Die = Range | Annotated[tuple[Face | dict[str, Face], ...], Meta(min_length=1)] | str
"""A range; a list of faces, or of rows whose keys are the names; or a text that is computed from earlier dice.

It may have several names, separated by commas.
"""


def list_names(name: str, die: Die) -> list[str]:
    """Return the placeholders that a die fills. Raises InvalidInput unless each of its faces fills the same ones."""
    faces = die if isinstance(die, tuple) else (die,)
    hands = _list_hands(name)
    if len({*hands}) < len(hands):
        sentence = "Each name may appear only once."
        raise InvalidInput("names", name, "each name once", sentence=sentence)
    first, *others = (sorted(key for hand in hands for key in _name_values(name, hand, face)) for face in faces)
    if any(other != first for other in others):
        sentence = f"Each row must have the same keys: {', '.join(first)}."
        raise InvalidInput(
            name, "rows that differ", f"the same keys in each row: {', '.join(first)}", sentence=sentence
        )
    return first


def roll_die(name: str, die: Die, seed: int, earlier: Mapping[str, str]) -> dict[str, str]:
    """Return what a die shows, by placeholder. One with several names deals each another face. Raises InvalidInput."""
    faces = _list_faces(die, earlier)
    count = faces.stop - faces.start if isinstance(faces, range) else len(faces)  # len has 32 bits in a browser
    hands = _list_hands(name)
    if len(hands) > count:
        sentence = f"There are {len(hands)} names, but there can be at most one for each face: {count}."
        raise InvalidInput(name, f"{len(hands)} names", f"at most one for each face: {count}", sentence=sentence)
    shown: dict[str, str] = {}
    taken: list[int] = []
    for hand in hands:
        index = draw_below(seed, count - len(taken), "lesson", "die", hand)
        for gone in sorted(taken):
            index += index >= gone
        taken.append(index)
        values = _name_values(name, hand, faces[index])
        shown |= {key: substitute(str(value), earlier) for key, value in values.items()}
    if any(len(text) > MAX_LETTERS for text in shown.values()):
        sentence = f"The text can have at most {MAX_LETTERS} characters."
        raise InvalidInput(name, "a longer text", f"up to {MAX_LETTERS} characters", sentence=sentence)
    return shown


def _list_hands(name: str) -> list[str]:
    return [hand.strip() for hand in name.split(",")] if "," in name else [name]


def _list_faces(die: Die, earlier: Mapping[str, str]) -> Sequence[Face | dict[str, Face]]:
    if isinstance(die, Range):
        if die.max < die.min:
            raise InvalidInput("max", die.max, f"at least {die.min}", is_key=True)
        return range(die.min, die.max + 1)
    return die if isinstance(die, tuple) else (fill_constants(substitute(die, earlier)),)


def _name_values(name: str, hand: str, face: object) -> dict[str, object]:
    """Return a face by its placeholders. Where rows are dealt to several names, their keys begin with the name."""
    if not isinstance(face, dict):
        return {hand: face}
    prefix = "" if hand == name else f"{hand}_"
    return {prefix + key: value for key, value in face.items()}


def roll_dice(dice: Mapping[str, Die], seed: int) -> dict[str, str]:
    """Return what all dice show, by placeholder. Raises InvalidInput."""
    shown: dict[str, str] = {}
    for name, die in dice.items():
        shown |= roll_die(name, die, seed, shown)
    return shown


def fill_json(text: str, shown: Mapping[str, str]) -> str:
    """Return a JSON document with the dice in its texts filled in."""
    return substitute(text, {name: json.dumps(value)[1:-1] for name, value in shown.items()})


def substitute(text: str, shown: Mapping[str, str]) -> str:
    """Return a text with the dice filled in. Other placeholders stay."""
    return _PLACEHOLDER.sub(lambda placeholder: shown.get(placeholder[1], placeholder[0]), text)
