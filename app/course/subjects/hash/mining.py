"""The search for a nonce."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import count_zeros, format_count, plural
from app.course.playgrounds.playground import hash_text
from app.course.subjects.hash._zeros import build_ticks, locate_hash
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import TARGET, HashFigure, Input, Scale, Target, build_mined_digest
from app.figures.model import COMMIT, Pick

BATCH: Final = 256
MINE: Final = "mine"


class Subject(BaseSubject, frozen=True):
    """The learner tries nonces, one by one or by holding a button, until a block's hash begins with enough zeros.

    Tags: until a block is found, the caption has the number of `misses=`, and the next try's `odds=`, such as 4096.
    """

    text: Annotated[str, Meta(max_length=32)]
    """The block. The nonce is appended to it."""
    nonce: str
    """The input for the nonce, which is counted up from its `min`."""
    zeros: Annotated[int, Meta(ge=1, le=4)] = 3
    """How many zeros are required."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.nonce

    def build(self, moment: Moment) -> HashFigure:
        field = moment.get_input(self.nonce)
        nonce = max(field.min, moment.read_number(self.nonce, field.min))
        tries = nonce - field.min + 1
        digest = self._hash(nonce)
        is_found = self._is_valid(nonce)
        recent = range(max(field.min, nonce - BATCH), nonce)
        return HashFigure(
            sentence=self._describe(tries, is_found=is_found),
            tags=() if is_found else (f"misses={tries}", f"odds={16**self.zeros}"),
            controls=() if is_found else self._build_controls(nonce, field.max),
            focus=COMMIT if is_found else MINE,
            has_button=is_found or nonce >= field.max,
            input=Input("input", "Your block", "yours", self.text, str(nonce)),
            digests=(build_mined_digest("Its hash", digest, self.zeros),),
            scale=Scale(
                size=self.zeros + 1,
                has_zones=True,
                ticks=build_ticks(self.zeros),
                label=f"The last {len(recent)} misses" if len(recent) > 1 else "Each miss leaves a dot",
                dots=tuple(locate_hash(self._hash(number), self.zeros) for number in recent),
                latest=locate_hash(digest, self.zeros),
                reading=f"try {format_count(tries)}",
                state="holds" if is_found else "yours",
                target=Target(TARGET, "valid", "holds", self.zeros, self.zeros + 1),
            ),
        )

    def _hash(self, nonce: int) -> bytes:
        return hash_text(f"{self.text}{nonce}")

    def _is_valid(self, nonce: int) -> bool:
        return count_zeros(self._hash(nonce).hex()) >= self.zeros

    def _build_controls(self, nonce: int, last: int) -> tuple[Pick, ...]:
        batch = range(nonce + 1, min(nonce + BATCH, last) + 1)
        if not batch:
            return ()
        reached = next(filter(self._is_valid, batch), batch[-1])
        return (
            Pick(id="try", label="Try one", sets={self.nonce: str(batch[0])}, is_in_bar=True),
            Pick(id=MINE, label="Hold to mine", sets={self.nonce: str(reached)}, is_in_bar=True, repeats=True),
        )

    def _describe(self, tries: int, *, is_found: bool) -> str:
        if is_found:
            return (
                f"Try {format_count(tries)} gives a hash that begins with {plural(self.zeros, 'zero')}: a valid block."
            )
        misses = plural(tries, "miss", "misses")
        return f"{misses} so far. The chance of the next try is the same as ever: 1 in {format_count(16**self.zeros)}."
