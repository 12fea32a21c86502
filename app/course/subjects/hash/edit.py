"""The avalanche effect."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta

from app.course.playgrounds.playground import hash_text
from app.course.subjects.hash._wheel import label_tries, read_wheel
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import (
    HASH_BITS,
    NEXT,
    Digest,
    HashFigure,
    build_flipped_scale,
    count_flipped,
    format_bits,
    mark_flipped,
)
from app.figures.model import COMMIT


class Subject(BaseSubject, frozen=True):
    """The learner spins the end of a text, and sees which bits of its hash flip.

    Tags: the caption has the number of `flipped=` bits.
    """

    text: Annotated[str, Meta(max_length=24)]
    """The text without its end."""
    spin: str
    """The input for the number that ends the text. The original ends with its `min`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.spin

    def build(self, moment: Moment) -> HashFigure:
        wheel = read_wheel(moment, self.spin)
        unedited, *edits = wheel.numbers
        original_text = f"{self.text}{unedited}"
        original = hash_text(original_text)
        edited = hash_text(f"{self.text}{wheel.value}")
        flipped = count_flipped(original, edited)
        tried = (number for number in wheel.earlier if number != unedited)
        earlier = [count_flipped(original, hash_text(f"{self.text}{number}")) for number in tried]
        is_settled = len(earlier) + 1 == len(edits) and 0 < flipped <= min(earlier, default=flipped)
        return HashFigure(
            sentence=_describe(flipped, earlier),
            tags=(f"flipped={flipped}",),
            controls=wheel.build_controls(),
            focus=COMMIT if is_settled else NEXT,
            input=wheel.build_input("Your text", self.text),
            digests=(
                Digest("original", "Before", "plain", original.hex(), format_bits(original), text=original_text),
                Digest("hash", "After", "yours", edited.hex(), mark_flipped(edited, original)),
            ),
            scale=build_flipped_scale(earlier, flipped, label_tries(len(earlier))),
        )


def _describe(flipped: int, earlier: list[int]) -> str:
    if not flipped:
        return "The two texts are the same, and so are their hashes."
    sentence = f"This edit flips {flipped} of the {HASH_BITS} bits."
    if len(set(earlier)) < 2:
        return sentence
    return f"{sentence} Your others flipped between {min(earlier)} and {max(earlier)}."
