"""The smallest part of a collision."""

from collections.abc import Iterator
from string import hexdigits
from typing import Annotated, Final

from msgspec import Meta

from app.course.playgrounds.playground import hash_text
from app.course.subjects.hash._wheel import read_wheel
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import NEXT, TARGET, Digest, HashFigure, Scale, Target, Tick, format_bits, mark_beginning
from app.figures.model import COMMIT, State

DIGITS: Final = hexdigits[:16]


class Subject(BaseSubject, frozen=True):
    """The learner spins a number until its hash begins with the same digit as that of a text.

    Tags: the caption has the `wanted=` digit, and `matches` or `differs`.
    """

    text: Annotated[str, Meta(max_length=24)]
    """The text whose hash is to be matched."""
    spin: str
    """The input for the number."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.spin

    def build(self, moment: Moment) -> HashFigure:
        wheel = read_wheel(moment, self.spin)
        wanted = hash_text(self.text)
        found = hash_text(str(wheel.value))
        digit = wanted.hex()[0]
        own_digit = found.hex()[0]
        is_match = own_digit == digit
        state: State = "holds" if is_match else "broken"
        verdict = "like the other one" if is_match else f"not with {digit}"
        return HashFigure(
            sentence=f"The hash of {wheel.value} begins with {own_digit}, {verdict}.",
            tags=(f"wanted={digit}", "matches" if is_match else "differs"),
            controls=() if is_match else wheel.build_controls(repeats=True),
            focus=COMMIT if is_match else NEXT,
            input=wheel.build_input("Your number"),
            digests=(
                Digest("original", "To match", "plain", wanted.hex(), format_bits(wanted), text=self.text, marked=1),
                Digest("hash", "Yours", state, found.hex(), mark_beginning(found, wanted, 1), marked=1),
            ),
            scale=Scale(
                size=len(DIGITS),
                has_zones=True,
                ticks=tuple(Tick(index + 0.5, label) for index, label in enumerate(DIGITS)),
                label=wheel.earlier_label,
                dots=tuple(_locate(hash_text(str(number))) for number in wheel.earlier),
                latest=_locate(found),
                reading=f"first digit: {own_digit}",
                state="holds" if is_match else "yours",
                target=Target(TARGET, "", "holds", DIGITS.index(digit), DIGITS.index(digit) + 1),
            ),
        )


def _locate(digest: bytes) -> float:
    return DIGITS.index(digest.hex()[0]) + 0.5
