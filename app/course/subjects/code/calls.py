"""A function's calls, from the traces of a lesson's transactions."""

from collections.abc import Iterator
from functools import partial
from itertools import islice
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.lesson import StepInput
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.code import MAX_LINES, MOVE, CodeFigure
from app.figures.model import Drag
from app.run.address_holders import Holders
from app.run.blocks.movements import has_run_code
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.debugger import open_debugger
from app.views.contracts.call_figures import Replay, chain_stops
from app.views.contracts.function_calls import Stop, list_statements, list_stops
from chain.errors import InvalidInput
from chain.ledger.actions import Call
from chain.units import Hash

MAX_TRANSACTIONS: Final = 20
"""Only this many of the latest calls of any contract are traced."""
MOVED: Final = "code-moved"
"""The entry that is set once the line has been moved."""


class Subject(BaseSubject, frozen=True):
    """A function of a shipped contract, and its real calls to drag through: those of the lesson so far, and after the
    commit those of the step. Numbers in storage are shown as coins.

    Tags: a line has `reads=`, `writes=` or `pays=` with the value, `fails`, or `never-reached`.
    """

    function: str
    """The function's name."""
    contract: str = ""
    """The contract's name, unless a line can be moved."""
    move: str = ""
    """An input whose choices stand for contracts that differ only in where one line is, from top to bottom."""
    lines: Annotated[int, Meta(ge=1, le=MAX_LINES)] = MAX_LINES
    """How many of the function's first lines are shown."""
    thief: str = ""
    """A contract to draw as hostile, and to call “the thief”."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, [self.move])

    def build(self, moment: Moment) -> CodeFigure:
        replay, index = self.find_stop(moment)
        figure = replay.build_code(index, self._get_key(moment))
        if not self.move:
            return figure
        asked = moment.get_input(self.move)
        value = self._find_choice(moment)
        row = moment.remember((self, "top row"), partial(self._find_top_row, asked)) + value
        drag = Drag(
            id=MOVE,
            label=asked.label,
            sets={MOVED: "yes"},
            key=self.move,
            value=value,
            least=0,
            most=len(asked.choices) - 1,
            text=[*asked.labels.values()][value],
            stops=tuple(asked.choices),
            is_vertical=True,
        )
        is_moving = moment.is_open and (MOVED in moment.entries or not figure.controls)
        sentence = f"The line now stands {drag.text}. This order hasn't been tried."
        return replace(
            figure,
            sentence=sentence if moment.is_open and not replay.stops else figure.sentence,
            controls=(*figure.controls, drag),
            focus=MOVE if is_moving else figure.focus,
            lines=tuple(replace(line, is_movable=index == row) for index, line in enumerate(figure.lines)),
        )

    def find_stop(self, moment: Moment) -> tuple[Replay, int]:
        """Return the calls, and the stop that the learner has dragged to."""
        contract = self._find_contract(moment)
        state = (self, contract, moment.is_open, moment.probe.head.hash)
        replay = moment.remember(state, partial(self._read_replay, moment, contract))
        number = moment.read_number(self._get_key(moment), 1 if moment.is_open else len(replay.stops))
        return replay, max(0, min(number, len(replay.stops)) - 1)

    def _get_key(self, moment: Moment) -> str:
        """Return the entry for the stop. Each run has its own."""
        return f"code-stop {self._find_contract(moment)} {'before' if moment.is_open else 'after'}"

    def _find_choice(self, moment: Moment) -> int:
        keys = [*moment.get_input(self.move).choices]
        if len(keys) < 2:
            raise InvalidInput("move", self.move, "an input with at least two choices")
        entry = moment.entries.get(self.move, "")
        return keys.index(entry) if entry in keys else 0

    def _find_contract(self, moment: Moment) -> str:
        if not self.move:
            return self.contract
        return [*moment.get_input(self.move).meanings.values()][self._find_choice(moment)]

    def _find_top_row(self, asked: StepInput) -> int:
        """Return the row that the line has in the first choice. Raises InvalidInput."""
        contracts = asked.meanings.values()
        orders = [[line.text for line in list_statements(name, self.function)[1:]] for name in contracts]
        first = orders[0]
        for top in range(min(len(first), self.lines) - len(orders) + 1):
            others = first[:top] + first[top + 1 :]
            if all(order == [*others[:row], first[top], *others[row:]] for row, order in enumerate(orders, top)):
                return top
        raise InvalidInput("move", ", ".join(contracts), "contracts in which one shown line moves down a row each time")

    def _read_replay(self, moment: Moment, contract: str) -> Replay:
        statements = list_statements(contract, self.function)[: self.lines + 1]
        latest = reversed([*islice(_iter_calls(moment), MAX_TRANSACTIONS)])
        traced = (
            moment.remember((self, contract, *call), partial(self._trace, moment, contract, *call)) for call in latest
        )
        return Replay(self.function, statements, [*chain_stops(traced)], Holders(moment.world), self.thief)

    def _trace(self, moment: Moment, contract: str, block: Hash, position: int) -> list[Stop]:
        debugger = open_debugger(moment.world, block, position, ContractLibrary())
        return list_stops(debugger, contract, self.function, moment.world.setup.ledger)


def _iter_calls(moment: Moment) -> Iterator[tuple[Hash, int]]:
    """Yield the block and position of the transactions that call a contract, newest first."""
    probe = moment.probe
    for record in (probe._replace(since_us=probe.begin_us) if moment.is_open else probe).iter_new_blocks():
        for position, signed in reversed([*enumerate(record.block.transactions)]):
            if isinstance(signed.transaction.action, Call) and has_run_code(probe.world, probe.head.hash, signed):
                yield record.hash, position
