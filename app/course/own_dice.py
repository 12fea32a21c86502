"""A lesson's ``[dice]``: numbers and texts that are drawn from the seed, and stand in for their names in its file."""

import json
import re
from collections.abc import Mapping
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
"""A range; a list of faces, or of rows whose keys are the names; or a text that is computed from earlier dice."""


def list_names(name: str, die: Die) -> list[str]:
    """Return the placeholders that a die fills. Raises InvalidInput unless each of its faces fills the same ones."""
    faces = die if isinstance(die, tuple) else (die,)
    first, *others = (sorted(face) if isinstance(face, dict) else [name] for face in faces)
    if any(other != first for other in others):
        raise InvalidInput(name, "rows that differ", f"the same keys in each row: {', '.join(first)}")
    return first


def roll_die(name: str, die: Die, seed: int, earlier: Mapping[str, str]) -> dict[str, str]:
    """Return what a die shows, by placeholder. Raises InvalidInput."""
    face: Face | dict[str, Face]
    if isinstance(die, Range):
        if die.max < die.min:
            raise InvalidInput("max", die.max, f"at least {die.min}")
        face = die.min + draw_below(seed, die.max - die.min + 1, "lesson", "die", name)
    elif isinstance(die, tuple):
        face = die[draw_below(seed, len(die), "lesson", "die", name)]
    else:
        face = fill_constants(substitute(die, earlier))
    row = face if isinstance(face, dict) else {name: face}
    shown = {key: substitute(str(value), earlier) for key, value in row.items()}
    if any(len(text) > MAX_LETTERS for text in shown.values()):
        raise InvalidInput(name, "a longer text", f"up to {MAX_LETTERS} characters")
    return shown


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
