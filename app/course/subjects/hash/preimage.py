"""Guessing the input of a hash."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta
from msgspec.structs import replace

from app.course.playgrounds.playground import hash_text
from app.course.subjects.hash._wheel import read_wheel
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import (
    HASH_BITS,
    NEXT,
    TARGET,
    Digest,
    HashFigure,
    Target,
    build_flipped_scale,
    count_flipped,
    format_bits,
    mark_flipped,
)
from app.figures.model import COMMIT, State


class Subject(BaseSubject, frozen=True):
    """Only the hash of a secret number is known. The learner tries numbers until the hashes match.

    Tags: the caption has the `guess=`, and the number of `differing=` bits.
    """

    secret: Annotated[str, Meta(max_length=8)]
    """The number, such as `{digit}`."""
    spin: str
    """The input for the guess."""
    label: Annotated[str, Meta(max_length=20)] = "The secret"
    """Whose secret it is."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.spin

    def build(self, moment: Moment) -> HashFigure:
        wheel = read_wheel(moment, self.spin)
        wanted = hash_text(self.secret)
        guessed = hash_text(str(wheel.value))
        differing = count_flipped(wanted, guessed)
        earlier = [count_flipped(wanted, hash_text(str(number))) for number in wheel.earlier]
        state: State = "yours" if differing else "holds"
        verdict = f"differs in {differing} of the" if differing else "matches in all"
        return HashFigure(
            sentence=f"The hash of {wheel.value} {verdict} {HASH_BITS} bits.",
            tags=(f"guess={wheel.value}", f"differing={differing}"),
            controls=wheel.build_controls() if differing else (),
            focus=NEXT if differing else COMMIT,
            input=wheel.build_input("Your guess"),
            digests=(
                Digest("original", self.label, "plain", wanted.hex(), format_bits(wanted)),
                Digest("hash", "Your guess", state, guessed.hex(), mark_flipped(guessed, wanted)),
            ),
            scale=replace(
                build_flipped_scale(earlier, differing, wheel.earlier_label),
                reading=f"{differing} bits differ",
                state=state,
                target=Target(TARGET, "a match", "holds", 0, 0),
            ),
        )
