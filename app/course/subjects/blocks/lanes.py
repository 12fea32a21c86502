"""Rows of blocks that a lesson makes up, such as the chains of several nodes."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta, Struct
from msgspec.structs import replace

from app.course.lesson import Long, Short
from app.course.subjects.comparing import Comparison, Words
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import Moment
from app.figures.blocks import Block, BlocksFigure, Lane

MARK: Final = "◆"
Count = Annotated[int, Meta(ge=0, le=14)]


class Case(Struct, frozen=True, forbid_unknown_fields=True):
    """A row."""

    name: Short
    heading: Long
    note: Words = ""
    blocks: Words = ""
    count: Count = 0
    each: Words = ""
    marked: Count = 0

    def list_labels(self, moment: Moment) -> list[str]:
        """Return what is written on its blocks."""
        return self.blocks.split() or [moment.fill(self.each) or str(number) for number in range(1, self.count + 1)]


class Subject(Comparison, frozen=True, kw_only=True):
    """Up to four rows of blocks to compare. The learner picks rows, or drags a number.

    It needs nothing from the run. Only `singles_out` and `outcome` wait for the outcome.

    Tags: a row has its name.
    """

    lanes: Annotated[tuple[Case, ...], Meta(min_length=2, max_length=4)]
    """Each has a `name`, a `heading` and perhaps a `note`. `blocks` has a word for each block. Or there are `count`
    blocks, which are numbered unless `each` is what they all say. The block with the number `marked` shows ◆."""
    drag: str = ""
    """The input on the scale below the rows."""
    unit: Annotated[str, Meta(max_length=20)] = ""
    """Follows the number on that scale."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> BlocksFigure:
        lanes = tuple(self._build_lane(moment, case) for case in self.lanes)
        picks = self.list_picks(
            moment, {case.name: _spell_out(lane) for case, lane in zip(self.lanes, lanes, strict=True)}
        )
        figure = BlocksFigure(
            sentence=self.describe(moment),
            controls=tuple(picks),
            focus=picks[0].id if picks else self.drag,
            lanes=lanes,
            columns=max(1, *(len(lane.blocks) for lane in lanes)),
        )
        if not self.drag:
            return figure
        ruler, drag = build_ruler(moment, self.drag, self.unit)
        return replace(figure, controls=(*picks, drag), ruler=ruler)

    def _build_lane(self, moment: Moment, case: Case) -> Lane:
        state = self.find_state(moment, case.name)
        blocks = []
        for column, label in enumerate(case.list_labels(moment)):
            block = Block(f"{case.name}-{column}", label, "plain" if state == "faded" else state, column)
            blocks.append(replace(block, label="", mark=MARK) if column + 1 == case.marked else block)
        return Lane(
            id=self.identify(case.name),
            label=moment.fill(case.heading),
            state=state,
            blocks=tuple(blocks),
            note=moment.fill(case.note),
            is_apart=True,
            tags=(case.name,),
        )


def _spell_out(lane: Lane) -> str:
    """Return all that a row shows, for somebody who can't see it."""
    blocks = " ".join(block.mark or block.label for block in lane.blocks)
    return ", ".join(filter(None, (lane.label, lane.note, blocks)))
