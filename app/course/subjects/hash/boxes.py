"""The search for two hashes that begin alike."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.measurements.searches import find_match, find_pair
from app.course.playgrounds.playground import hash_text
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import BOX_DIGITS, BOXES, NEXT, Boxes, Hashed, HashFigure
from app.figures.model import COMMIT, Pick, State

BATCH: Final = 8
SEARCH: Final = "search"
SHOWN_DIGITS: Final = 8


class Subject(BaseSubject, frozen=True):
    """The learner tries texts. Each lands in one of 256 boxes, by the first two digits of its hash.

    The search ends when two texts share a box, as `tries_to_pair` and `tries_to_match` measure it.

    Tags: the caption has the number of `tries=`, and `matches` once the search has ended.
    """

    text: Annotated[str, Meta(max_length=14)]
    """The number of the try is appended to it."""
    tries: str
    """The input that counts the tries, from 1."""
    given: Annotated[str, Meta(max_length=18)] = ""
    """A text whose box has to be hit. Without it, any two of the tries will do."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.tries

    def build(self, moment: Moment) -> HashFigure:
        last = find_match(self.text, self.given, BOX_DIGITS) if self.given else find_pair(self.text, BOX_DIGITS)[1]
        landed = moment.remember(self, lambda: [hash_text(f"{self.text}{number + 1}")[0] for number in range(last)])
        tries = max(1, min(last, moment.read_number(self.tries)))
        is_match = tries == last
        latest = landed[tries - 1]
        own = _build_text("own", f"Try {tries}", "holds" if is_match else "yours", f"{self.text}{tries}")
        onward = SEARCH if self.given else NEXT
        return HashFigure(
            sentence=self._describe(tries, latest, is_match=is_match),
            tags=(f"tries={tries}", *(("matches",) if is_match else ())),
            controls=() if is_match else self._build_controls(tries, last),
            focus=COMMIT if is_match else onward,
            has_button=is_match,
            boxes=Boxes(
                texts=(self._build_other(is_match=is_match), own),
                filled=tuple(sorted(set(landed[: tries - 1]))),
                latest=latest,
                wanted=hash_text(self.given)[0] if self.given else None,
                is_match=is_match,
                label=f"{BOXES} boxes, from 00 to ff",
                reading=plural(tries, "try", "tries"),
            ),
        )

    def _build_other(self, *, is_match: bool) -> Hashed:
        if self.given:
            return _build_text("other", "To match", "holds" if is_match else "plain", self.given)
        if not is_match:
            return Hashed("other", "No pair yet", "pending", "", "")
        first, _ = find_pair(self.text, BOX_DIGITS)
        return _build_text("other", f"Try {first}", "holds", f"{self.text}{first}")

    def _build_controls(self, tries: int, last: int) -> tuple[Pick, ...]:
        one = Pick(id=NEXT, label="Try another text", sets={self.tries: str(tries + 1)}, is_in_bar=True, repeats=True)
        batch = {self.tries: str(min(last, tries + BATCH))}
        many = Pick(id=SEARCH, label=f"Try {BATCH} more", sets=batch, is_in_bar=True, repeats=True)
        return (one, many) if self.given else (one,)

    def _describe(self, tries: int, box: int, *, is_match: bool) -> str:
        if is_match:
            return f"After {plural(tries, 'try', 'tries')}, two different texts share the box {box:02x}."
        useful = 1 if self.given else tries
        return f"This hash begins with {box:02x}. For your next try, {useful} of the {BOXES} boxes would be a hit."


def _build_text(part_id: str, label: str, state: State, text: str) -> Hashed:
    return Hashed(part_id, label, state, text, f"{hash_text(text).hex()[:SHOWN_DIGITS]}…")
