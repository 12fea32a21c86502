"""A number on a wheel, which remembers where it has been."""

from typing import Final, NamedTuple

from app.base.formatting import plural
from app.course.subjects.subject import Moment
from app.figures.hash import NEXT, PREVIOUS, Input
from app.figures.model import Pick
from chain.errors import InvalidInput

TRIED: Final = "tried"
MAX_NUMBERS: Final = 1000


class Wheel(NamedTuple):
    """The state of an input with ``min`` and ``max``."""

    key: str
    numbers: range
    value: int
    earlier: list[int]
    """The other numbers that have been on show."""

    @property
    def earlier_label(self) -> str:
        """What the dots of the earlier numbers are called."""
        return label_tries(len(self.earlier))

    def turn(self, steps: int) -> int:
        """Return the number that is some steps away."""
        return self.numbers[(self.numbers.index(self.value) + steps) % len(self.numbers)]

    def build_input(self, label: str, text: str = "") -> Input:
        """Return a text that ends with the wheel."""
        return Input("input", label, "yours", text, str(self.value), neighbours=(str(self.turn(-1)), str(self.turn(1))))

    def build_controls(self, *, repeats: bool = False) -> tuple[Pick, ...]:
        """Return the controls that turn it either way."""
        tried = " ".join(map(str, sorted({*self.earlier, self.value})))
        return tuple(
            Pick(id=part_id, label=f"Spin to {number}", sets={self.key: str(number), TRIED: tried}, repeats=repeats)
            for part_id, number in ((PREVIOUS, self.turn(-1)), (NEXT, self.turn(1)))
        )


def label_tries(count: int) -> str:
    """Return the label of a scale with some earlier tries."""
    return plural(count, "earlier try", "earlier tries") if count else "Each try leaves a dot"


def read_wheel(moment: Moment, key: str) -> Wheel:
    """Return the wheel of an input. Raises InvalidInput."""
    field = moment.get_input(key)
    numbers = range(field.min, field.max + 1)
    if field.choices or field.letters or not 2 <= field.max - field.min + 1 <= MAX_NUMBERS:
        raise InvalidInput("spin", key, f"an input whose 'min' and 'max' allow 2 to {MAX_NUMBERS} numbers", is_key=True)
    value = max(field.min, min(field.max, moment.read_number(key, field.min)))
    tried = set(moment.entries.get(TRIED, "").split())
    return Wheel(key, numbers, value, [number for number in numbers if str(number) in tried and number != value])
