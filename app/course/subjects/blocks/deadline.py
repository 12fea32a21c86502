"""Blocks that run up to a deadline."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.course.lesson import Long, Short
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from app.run.actions.accounts import LEARNER
from app.run.actions.language import find_address
from chain.errors import InvalidInput

MAX_BLOCKS: Final = 16
DEADLINE: Final = "◆"
_VERDICTS: Final[dict[bool, tuple[State, str]]] = {True: ("holds", "✓"), False: ("broken", "✗")}


class Subject(BaseSubject, frozen=True):
    """The step's blocks, counted from 0, up to a deadline. The learner drags to the one after which they send.

    The blocks until then are amber. The one that takes their transaction shows whether it succeeded.
    """

    drag: str
    """The input for that block's number. One more block than its maximum is drawn."""
    deadline: Annotated[int, Meta(ge=1, le=MAX_BLOCKS)]
    """The number of the first block in which it is too late."""
    title: Short
    """What the deadline means."""
    says: Long
    """The sentence until the commit, with measurements."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> BlocksFigure:
        field = moment.get_input(self.drag)
        last = field.max + 1
        if field.choices or field.min < 0 or not self.deadline <= last <= MAX_BLOCKS:
            raise InvalidInput(
                "drag", self.drag, f"an input for a number, which ends from the deadline to {MAX_BLOCKS}", is_key=True
            )
        ruler, drag = build_ruler(moment, self.drag)
        sent = moment.read_number(self.drag, field.min)
        results = [] if moment.is_open else _list_results(moment)
        blocks = tuple(self._build_block(number, sent, results) for number in range(last + 1))
        return BlocksFigure(
            sentence=moment.fill(self.says) if moment.is_open else _describe(sent, results),
            controls=(drag,),
            focus=drag.id,
            lanes=(Lane("chain", "The chain", "plain", blocks, f"you send after block {sent}"),),
            columns=len(blocks),
            banner=Banner("banner", f"{DEADLINE} {self.title}", "plain", f"from block {self.deadline}"),
            ruler=ruler,
        )

    def _build_block(self, number: int, sent: int, results: list[bool | None]) -> Block:
        state: State = "plain" if number < len(results) else "pending"
        mark = DEADLINE if number == self.deadline else ""
        note = {sent: "send", self.deadline: "late"}.get(number, "")
        if number < len(results) and (is_success := results[number]) is not None:
            state, mark = _VERDICTS[is_success]
        elif number <= sent and (number < len(results) or not results):
            state = "yours"
        return Block(f"block-{number}", str(number), state, number, mark=mark, note=note)


def _list_results(moment: Moment) -> list[bool | None]:
    """Return for each of the step's blocks whether the learner's transaction succeeded; None if it has none."""
    learner = find_address(moment.world, LEARNER)
    results = []
    for record in moment.probe.iter_new_blocks():
        receipts = zip(record.block.transactions, moment.world.ledger.execution(record.hash).receipts, strict=True)
        results.append(next((receipt.is_success for signed, receipt in receipts if signed.sender == learner), None))
    return results[::-1]


def _describe(sent: int, results: list[bool | None]) -> str:
    for number, is_success in enumerate(results):
        if is_success is not None:
            verdict = "succeeded" if is_success else "failed"
            return f"Sent after block {sent}, your transaction {verdict} in block {number}."
    return "No block has your transaction so far."
