"""What the target does to the number of blocks."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.base.formatting import count_zeros, format_count, format_span, plural
from app.course.playgrounds.playground import hash_text
from app.course.subjects.hash._zeros import locate_hash
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import TARGET, HashFigure, Input, Scale, Target, Tick, build_mined_digest
from app.figures.model import Drag
from chain.errors import InvalidInput
from chain.units import SECOND

MAX_TRIES: Final = 100_000
MAX_ZEROS: Final = 8
DOTS_PER_ZONE: Final = 40


class Zone(NamedTuple):
    """The tries whose hashes have the same number of leading zeros."""

    tries: int
    nonces: list[int]
    """The first few."""


class Subject(BaseSubject, frozen=True):
    """Some seconds of real tries, sorted by their leading zeros. The learner drags the target, and sees which pass.

    Tags: the caption has the number of `blocks=` among the tries.
    """

    text: Annotated[str, Meta(max_length=32)]
    """The block. The nonces are appended to it."""
    drag: str
    """The input for the number of zeros, from 1 to at most 8."""
    hashes_per_s: Annotated[int, Meta(ge=1)]
    """How fast all miners are together."""
    seconds: Annotated[int, Meta(ge=1)] = 10
    """For how long they try. That may make up to 100 000 hashes."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> HashFigure:
        field = moment.get_input(self.drag)
        if field.choices or not 1 <= field.min < field.max <= MAX_ZEROS:
            raise InvalidInput("drag", self.drag, f"an input with 'min' and 'max' from 1 to {MAX_ZEROS}", is_key=True)
        zeros = max(field.min, min(field.max, moment.read_number(self.drag)))
        zones = moment.remember(self, lambda: self._sort_tries(field.max))
        blocks = sum(zone.tries for zone in zones[zeros:])
        shown = next(zone for zone in (*zones[zeros:], *reversed(zones)) if zone.tries).nonces[0]
        words = plural(zeros, "zero")
        interval = format_span(16**zeros * SECOND // self.hashes_per_s)
        drag = Drag(
            id=TARGET, label=field.label, key=self.drag, value=zeros, least=field.min, most=field.max, text=words
        )
        return HashFigure(
            sentence=f"With {words}, a block takes {format_count(16**zeros)} tries on average: one every {interval}.",
            tags=(f"blocks={blocks}",),
            controls=(drag,),
            focus=TARGET,
            input=Input("input", "A block" if blocks else "The best try", "yours", self.text, str(shown)),
            digests=(build_mined_digest("Its hash", self._hash(shown), zeros),),
            scale=Scale(
                size=len(zones),
                has_zones=True,
                ticks=tuple(Tick(count + 0.5, str(count) if count else "0 zeros") for count in range(len(zones))),
                label=f"{self.seconds} s of tries, by their zeros",
                dots=tuple(locate_hash(self._hash(nonce), field.max) for zone in zones for nonce in zone.nonces),
                reading=plural(blocks, "block"),
                target=Target(TARGET, "valid", "holds", zeros, len(zones)),
            ),
        )

    def _hash(self, nonce: int) -> bytes:
        return hash_text(f"{self.text}{nonce}")

    def _sort_tries(self, most_zeros: int) -> list[Zone]:
        tries = self.hashes_per_s * self.seconds
        if tries > MAX_TRIES:
            raise InvalidInput("hashes_per_s × seconds", tries, f"up to {MAX_TRIES}", is_key=True)
        zones: list[list[int]] = [[] for _ in range(most_zeros + 1)]
        for nonce in range(tries):
            zones[min(count_zeros(self._hash(nonce).hex()), most_zeros)].append(nonce)
        return [Zone(len(nonces), nonces[:DOTS_PER_ZONE]) for nonces in zones]
