"""How long the search for any two hashes that begin alike takes."""

from collections.abc import Iterator
from math import log10
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import format_count
from app.course.measurements.searches import MAX_PAIR_DIGITS, find_pair
from app.course.playgrounds.playground import hash_text
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import Digest, HashFigure, Scale, Target, Tick, mark_beginning

SEARCHES: Final = 12
STOPS_PER_TEN: Final = 2
FEWEST: Final = 10
TICKS: Final = {10: "10", 1000: "1 000", 100_000: "100 000", 10_000_000: "10 million"}


class Subject(BaseSubject, frozen=True):
    """Two hashes that begin alike. The learner guesses how many tries that takes, and then sees twelve real searches.

    Tags: after the commit, the caption has the `mean=` of their tries.
    """

    text: Annotated[str, Meta(max_length=10)]
    """What the texts begin with."""
    digits: Annotated[int, Meta(ge=1, le=MAX_PAIR_DIGITS)]
    """How many digits have to be equal."""
    guess: str
    """The input with the choices 10, 30, 100, 300 and so on, up to 10 million."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.guess

    def build(self, moment: Moment) -> HashFigure:
        ruler, drag = build_ruler(moment, self.guess)
        texts = [f"{self.text}{number}" for number in find_pair(self.text, self.digits)]
        beginning = hash_text(texts[0])
        sentence = f"A hash can begin with {self.digits} digits in {format_count(16**self.digits)} different ways."
        tags: tuple[str, ...] = ()
        tries = []
        if moment.shows_outcome:
            tries = [find_pair(f"{self.text}{search}/", self.digits)[1] for search in range(SEARCHES)]
            mean = sum(tries) // SEARCHES
            sentence = f"{SEARCHES} real searches took {format_count(mean)} tries on average to find a pair."
            tags = (f"mean={mean}",)
        return HashFigure(
            sentence=sentence,
            tags=tags,
            controls=(drag,),
            focus=drag.id,
            digests=tuple(
                self._build_digest(label, text, beginning)
                for label, text in zip(("One text", "Another text"), texts, strict=True)
            ),
            scale=Scale(
                size=drag.most,
                ticks=tuple(Tick(_locate(number), label) for number, label in TICKS.items()),
                label="Each dot is a search" if tries else "Tries until a pair",
                dots=tuple(map(_locate, tries)),
                reading=f"Your guess: {ruler.text}",
                target=Target(drag.id, "", "yours", drag.value, drag.value),
            ),
        )

    def _build_digest(self, label: str, text: str, beginning: bytes) -> Digest:
        digest = hash_text(text)
        bits = mark_beginning(digest, beginning, self.digits)
        return Digest(label, label, "plain", digest.hex(), bits, marked=self.digits)


def _locate(tries: int) -> float:
    return round(STOPS_PER_TEN * log10(max(FEWEST, tries) / FEWEST), 2)
