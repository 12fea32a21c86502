"""The lines from sacks to breads that a supply chain has recorded, between the goods themselves and their tests."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from app.base.formatting import join_names
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS
from app.course.subjects.tree.batches import read_records
from app.figures.layers import Card, Frame, Layers, Link, connect, spread
from app.figures.model import COMMIT, Caption, Pick, State
from app.figures.tree import TreeFigure
from chain.contracts.provenance import BatchHistory, get_lineage
from chain.errors import InvalidInput

CONTRACT: Final = "supply_chain"
Row = Annotated[dict[int, str], Meta(min_length=2, max_length=MAX_CARDS)]


class Tests(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a lab has found, as numbers of batches in the last row."""

    bad: str = ""
    clean: str = ""


class Subject(BaseSubject, frozen=True):
    """Batches of `supply_chain.vy`, with a line wherever its records say that one went into another. Above them are
    the real sacks, and below them the results of a lab. The lines light up from a picked batch.

    Tags: the caption has `explains` if the picked batch is in all bad goods and in no clean ones. Once the truth is
    out, the batches that are known to contain the sprayed sack have `reached`, and are `broken`.
    """

    rows: Annotated[tuple[Row, ...], Meta(min_length=2, max_length=3)]
    """From the sacks to the goods, each with labels by the numbers of its batches."""
    pick: str
    """An input whose choices are numbers of batches."""
    sprayed: int
    """The sack that is not what its record says. It is opened once the step is solved, or a prediction is made."""
    tests: Tests
    """The goods that are `bad`, and those that are `clean`."""
    is_exposed: bool = False
    """Whether that sack is open from the start. Then the learner picks the batch whose record leaves it out."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        asked = moment.get_input(self.pick)
        labels = {number: label for row in self.rows for number, label in row.items()}
        records = moment.remember((CONTRACT, moment.probe.head.hash), lambda: read_records(moment.probe, CONTRACT))
        if missing := [number for number in (*labels, self.sprayed) if number not in records]:
            raise InvalidInput("batch", missing[0], f"one of the contract's {len(records)} batches, from 0")
        if not asked.choices or not {*asked.choices} <= {*map(str, labels)}:
            raise InvalidInput(
                "pick", self.pick, "an input whose choices are the numbers of shown batches", is_key=True
            )
        chosen = list_picked(moment, self.pick)
        picked = [*map(int, chosen)]
        is_revealed = moment.phase == "done" or (moment.is_prediction and moment.shows_outcome)
        scene = _Scene(
            self,
            records,
            labels,
            picked,
            traced=picked[0] if picked and not asked.takes_several and moment.shows_outcome else None,
            is_exposed=self.is_exposed or is_revealed,
            is_committed=moment.phase != "trying",
            is_solved=moment.phase == "done",
        )
        picks = [
            Pick(
                id=f"batch-{choice}",
                label=scene.introduce(int(choice)),
                sets={self.pick: " ".join(toggle_with_room(asked, chosen, choice))},
                is_on=choice in chosen,
            )
            for choice in asked.choices
        ]
        caption = scene.describe()
        return TreeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(picks),
            focus=COMMIT if len(picked) == asked.most else picks[0].id,
            layers=scene.draw(),
        )


@dataclass(frozen=True)
class _Scene:
    """The batches at one moment."""

    subject: Subject
    records: Mapping[int, BatchHistory]
    labels: Mapping[int, str]
    picked: list[int]
    traced: int | None
    """The picked batch whose lines are lit."""
    is_exposed: bool
    is_committed: bool
    is_solved: bool

    def _contains(self, batch: int, source: int | None) -> bool:
        return source in get_lineage(self.records, batch)

    def _join(self, batches: list[int]) -> str:
        return join_names([self.labels[batch] for batch in batches])

    def _list_goods(self, source: int) -> list[int]:
        return [batch for batch in self.subject.rows[-1] if self._contains(batch, source)]

    def _find_result(self, batch: int) -> tuple[str, State]:
        tests = self.subject.tests
        if str(batch) in tests.bad.split():
            return "pesticide", "broken"
        return ("clean", "holds") if str(batch) in tests.clean.split() else ("untested", "faded")

    def _get_state(self, batch: int) -> State:
        """Return the state of a batch, and of the lines that leave it."""
        if self.is_exposed and self._contains(batch, self.subject.sprayed):
            return "broken"
        if not self._contains(batch, self.traced):
            return "plain"
        return "broken" if self.is_solved else "yours"

    def introduce(self, batch: int) -> str:
        """Return all that the picture says about a batch."""
        row = next(index for index, row in enumerate(self.subject.rows) if batch in row)
        sources = [source for source in self.subject.rows[row - 1] if self._contains(batch, source)] if row else []
        origin = f"made from {self._join(sources)}" if sources else f"entered as {self.records[batch].product}"
        result = f", {self._find_result(batch)[0]}" if batch in self.subject.rows[-1] else ""
        return f"{self.labels[batch]}, {origin}{result}"

    def draw(self) -> Layers:
        rows = self.subject.rows
        sacks = [self._build_sack(batch) for batch in rows[0]]
        results = [Card(f"test-{batch}", *self._find_result(batch), shape="pill") for batch in rows[-1]]
        cards = [sacks, *([self._build_record(batch) for batch in row] for row in rows), results]
        links = [
            Link(f"batch-{source}", f"batch-{batch}", self._get_state(source))
            for above, below in pairwise(rows)
            for source in above
            for batch in below
            if self._contains(batch, source)
        ]
        links += [Link(f"batch-{batch}", f"test-{batch}") for batch in rows[-1]]
        if self.is_exposed:
            sprayed = self.subject.sprayed
            links.append(Link(f"sack-{sprayed}", f"batch-{sprayed}", "broken", "≠", "none"))
        columns = max(map(len, rows))
        return Layers(
            rows=connect([spread(row, columns) for row in cards], links),
            frame=Frame("What the chain records", 1, len(rows)),
            heading="What is really in the sack",
            footing="What the lab found",
        )

    def _build_sack(self, batch: int) -> Card:
        sack_id = f"sack-{batch}"
        if batch == self.subject.sprayed and self.is_exposed:
            return Card(sack_id, "sprayed", "broken", shape="sack")
        if batch in self.picked and self.is_committed:
            return Card(sack_id, self.records[batch].product, "holds", shape="sack")
        return Card(sack_id, "?", "plain", shape="sack")

    def _build_record(self, batch: int) -> Card:
        state = self._get_state(batch)
        note = f"“{self.records[batch].product}”" if batch in self.subject.rows[0] else ""
        if self.is_solved and self.subject.is_exposed and batch in self.picked:
            return Card(
                f"batch-{batch}", self.labels[batch], "broken", note=f"hides {self.labels[self.subject.sprayed]}"
            )
        if self.is_committed and batch in self.picked:
            note = note or "your pick"
        is_marked = batch in self.picked and state != "broken"
        tags = ("reached",) if state == "broken" else ()
        return Card(f"batch-{batch}", self.labels[batch], "yours" if is_marked else state, note=note, tags=tags)

    def describe(self) -> Caption:
        if self.traced is not None:
            return self._describe_trace(self.traced)
        if self.is_exposed:
            sprayed = self.subject.sprayed
            return Caption(f"By the records, {self.labels[sprayed]} went into {self._join(self._list_goods(sprayed))}.")
        if self.picked:
            return Caption(f"You have picked {self._join(self.picked)}.")
        return Caption("All records are valid. The lines show what went into what.")

    def _describe_trace(self, source: int) -> Caption:
        goods = self._list_goods(source)
        results = {batch: self._find_result(batch)[1] for batch in self.subject.rows[-1]}
        sentence = f"{self.labels[source]} went into {self._join(goods)}."
        if self.subject.is_exposed:
            return Caption(sentence)
        if clean := [batch for batch in goods if results[batch] == "holds"]:
            return Caption(f"{sentence} But the lab found nothing in {self._join(clean)}.")
        if missed := [batch for batch, result in results.items() if result == "broken" and batch not in goods]:
            return Caption(f"{sentence} That doesn't explain the pesticide in {self._join(missed)}.")
        return Caption(f"{sentence} That fits all the tests.", ("explains",))
