"""The batches of a supply chain, and what each was made from."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from app.base.formatting import join_names
from app.course.probe import Probe
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS, chain_levels
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import Node, TreeFigure
from app.run.actions.language import find_account
from app.run.contracts.contracts import get_interactions
from chain.contracts.provenance import BatchHistory, find_recall, get_lineage, read_batches
from chain.errors import InvalidInput

MAX_STAGES: Final = 3


class Batch(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A batch in the figure."""

    number: int
    """Its number in the contract, which is also the key of its choice."""
    label: Annotated[str, Meta(min_length=1, max_length=12)]
    """Its name."""
    short: Annotated[str, Meta(max_length=12)] = ""
    """How the batches that were made from it name it; by default, the last word of `label`."""
    finding: Annotated[str, Meta(max_length=16)] = ""
    """What people know about the goods themselves, such as a test's result."""
    truth: Annotated[str, Meta(max_length=16)] = ""
    """Takes the place of `finding` once the step is solved."""

    @property
    def short_name(self) -> str:
        """What other batches call it. Lessons of release 0.5.0 have no ``short``."""
        return self.short or self.label.split()[-1]


class Stage(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A row of batches."""

    batches: Annotated[tuple[Batch, ...], Meta(min_length=2, max_length=MAX_CARDS)]
    """Two to five. They are sorted by their labels, so that dice which draw those shuffle them."""
    via: Annotated[str, Meta(max_length=56)] = ""
    """The words on the arrow from the row above."""


class Subject(BaseSubject, frozen=True):
    """Batches of `supply_chain.vy`, each with what its records say it was made from. The learner picks some.

    A wrong answer shows where a picked batch went. After a recall, the last row shows what was retired, and
    whether it had to be.
    """

    stages: Annotated[tuple[Stage, ...], Meta(min_length=2, max_length=MAX_STAGES)]
    """Two or three, from the field to the shop. Batches that are left out are skipped over."""
    pick: str
    """An input that takes one or several batches."""
    opening: Annotated[str, Meta(min_length=1, max_length=110)]
    """The sentence until something is picked."""
    contract: str = "supply_chain"
    """Its name, as in actions."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        rows = [sorted(stage.batches, key=lambda batch: batch.label) for stage in self.stages]
        shown = {str(batch.number): batch for row in rows for batch in row}
        records = moment.remember(
            (self.contract, moment.probe.head.hash), lambda: read_records(moment.probe, self.contract)
        )
        if missing := [key for key, batch in shown.items() if batch.number not in records]:
            raise InvalidInput("number", missing[0], f"one of the contract's {len(records)} batches, from 0")
        if not field.choices or not {*field.choices} <= {*shown}:
            raise InvalidInput("pick", self.pick, f"an input whose choices are among {', '.join(shown)}", is_key=True)
        picked = list_picked(moment, self.pick)
        scene = _Scene(moment, rows, records, [batch for key, batch in shown.items() if key in picked])
        controls = tuple(
            Pick(
                id=f"batch-{key}",
                label=" ".join(filter(None, (f"{batch.label}:", scene.describe_origin(batch), batch.finding))),
                sets={self.pick: " ".join(toggle_with_room(field, picked, key))},
                is_on=key in picked,
            )
            for key, batch in shown.items()
            if key in field.choices
        )
        levels = (
            [scene.build_node(batch, stage.via) for batch in row] for stage, row in zip(self.stages, rows, strict=True)
        )
        return TreeFigure(
            sentence=scene.describe() or self.opening,
            controls=controls,
            focus=COMMIT if picked else controls[0].id,
            levels=chain_levels(levels),
            climbs=False,
        )


def read_records(probe: Probe, contract: str) -> dict[int, BatchHistory]:
    """Return the batches of a supply chain, by their numbers."""
    address, abi = find_account(probe.world, contract)
    interactions = get_interactions(probe.world, address, probe.at_us)
    logs = ((call.block.published_us, log) for call in interactions for log in call.receipt.logs)
    return read_batches(abi, ((time_us, log) for time_us, log in logs if log.address == address))


@dataclass(frozen=True)
class _Scene:
    """The batches at one moment."""

    moment: Moment
    rows: list[list[Batch]]
    records: Mapping[int, BatchHistory]
    picked: list[Batch]

    def _contains(self, batch: Batch, source: Batch) -> bool:
        return source.number in get_lineage(self.records, batch.number)

    def _is_recalled(self, batch: Batch) -> bool:
        return find_recall(self.records, batch.number) is not None

    @property
    def _source(self) -> Batch | None:
        """The batch whose way is shown: one that was picked alone above the last row, once that is committed."""
        is_traced = self.moment.phase != "trying" and len(self.picked) == 1 and self.picked[0] not in self.rows[-1]
        return self.picked[0] if is_traced else None

    def _list_reached(self, source: Batch) -> list[Batch]:
        """Return the goods that contain a batch. If some have findings, only those count."""
        tested = [batch for batch in self.rows[-1] if batch.finding]
        return [batch for batch in tested or self.rows[-1] if self._contains(batch, source)]

    def _is_on_way(self, batch: Batch) -> bool:
        source = self._source
        if source is None or not self._contains(batch, source):
            return False
        return any(self._contains(goods, batch) for goods in self._list_reached(source))

    def describe_origin(self, batch: Batch) -> str:
        """Return what a batch was made from; in the first row, what it was entered as."""
        depth = next(depth for depth, row in enumerate(self.rows) if batch in row)
        sources = [above for above in self.rows[depth - 1] if self._contains(batch, above)] if depth else []
        if not sources:
            return f"“{self.records[batch.number].product}”"
        return "from " + "+".join(source.short_name for source in sources)

    def _judge(self, batch: Batch) -> tuple[State, str]:
        """Return the state and the note of a batch's card."""
        known = batch.truth if batch.truth and self.moment.phase == "done" else batch.finding
        is_recalled = self._is_recalled(batch)
        if self.records[batch.number].is_retired:
            return ("holds", "binned") if is_recalled else ("faded", "wasted")
        if is_recalled and batch in self.rows[-1]:
            return "broken", "still on sale"
        if is_recalled:
            return "broken", known or "recalled"
        return "yours" if batch in self.picked or self._is_on_way(batch) else "plain", known

    def build_node(self, batch: Batch, via: str) -> Node:
        state, note = self._judge(batch)
        origin = self.describe_origin(batch)
        return Node(f"batch-{batch.number}", batch.label, state, value=origin, note=note, via=via, is_verbatim=False)

    def describe(self) -> str:
        """Return the sentence; empty while nothing is picked or recalled."""
        if stopped := [batch for batch in self.rows[-1] if self._is_recalled(batch)]:
            return f"The contract has followed the recall to {_join(stopped)}."
        if source := self._source:
            among = "Of the tested goods, " if any(batch.finding for batch in self.rows[-1]) else ""
            return f"{among}{source.label} went into {_join(self._list_reached(source))}."
        return f"You have picked {_join(self.picked)}." if self.picked else ""


def _join(batches: list[Batch]) -> str:
    return join_names([batch.label for batch in batches]) if batches else "none"
