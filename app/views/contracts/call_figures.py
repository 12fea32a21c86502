"""The figures of a function's calls: its source with what each line did, and the coins that it has paid out."""

from collections.abc import Iterable, Iterator, Sequence
from math import gcd
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_amount, plural
from app.figures.code import RUN, CodeFigure, CodeLine
from app.figures.flows import MAX_PILES, Flow, FlowsFigure, Holder, Pile, Slot
from app.figures.model import Drag, Part, State
from app.run.address_holders import Holders
from app.views.contracts.function_calls import NEVER_REACHED, Note, Statement, Stop

THIEF: Final = "the thief"
_NOT_RUN: Final = "This version of the function hasn't been called yet."


class Replay(NamedTuple):
    """A function, and the stops of its calls in some transactions."""

    function: str
    statements: Sequence[Statement]
    """The heading, and the lines that are shown."""
    stops: Sequence[Stop]
    """Their calls are counted through all transactions."""
    holders: Holders
    thief: str = ""
    """The name of a hostile contract."""

    def build_code(self, index: int, key: str) -> CodeFigure:
        """Return the source at a stop. Dragging through the run sets the entry ``key``, which counts from 1."""
        heading = self.statements[0].tokens
        if not self.stops:
            return CodeFigure(sentence=_NOT_RUN, heading=heading, lines=self._build_lines(None))
        stop = self.stops[index]
        call = f"call {stop.call + 1}, from {self._name_caller(stop)}"
        text = f"the end of {call}" if stop.is_return else call
        stops = tuple(str(position + 1) for position in range(len(self.stops)))
        drag = Drag(id=RUN, label="Call", key=key, value=index, least=0, most=len(stops) - 1, text=text, stops=stops)
        return CodeFigure(
            sentence=self._describe(stop),
            controls=(drag,) if drag.most else (),
            focus=RUN,
            heading=heading,
            lines=self._build_lines(stop),
            call=call,
            waiting=tuple(f"{self.function}, call {outer + 1}: waits" for outer in stop.waiting),
            stops=tuple(map(build_mark, range(len(self.stops)), self.stops, strict=True)),
        )

    def _is_thief(self, stop: Stop) -> bool:
        return bool(self.thief) and stop.caller_contract == self.thief

    def _name_caller(self, stop: Stop) -> str:
        return THIEF if self._is_thief(stop) else self.holders.describe(stop.caller)

    def _format(self, amount: int) -> str:
        return format_amount(amount, self.holders.ledger, 2)

    def _build_lines(self, stop: Stop | None) -> tuple[CodeLine, ...]:
        texts = [statement.text for statement in self.statements[1:]]
        lines = []
        for row, statement in enumerate(self.statements[1:]):
            note = Note("") if stop is None else self._build_note(stop, statement.number)
            line_id = f"line {texts[:row].count(statement.text)} {statement.text}"  # it stays when the line moves
            lines.append(CodeLine(line_id, statement.text, note.state, statement.tokens, note.text, tags=note.tags))
        return tuple(lines)

    def _build_note(self, stop: Stop, number: int) -> Note:
        if number not in stop.notes:
            if number < max(stop.notes, default=0) or (stop.has_ended and not stop.has_failed):
                return Note("")  # a branch that wasn't taken, or the rest of a long statement
            return NEVER_REACHED if stop.has_ended else Note("not reached yet", "pending")
        note = stop.notes[number]
        if note.state == "yours" and any(stop.call in later.waiting for later in self.stops):
            return note._replace(text=f"{note.text}, and is called again")
        earlier = (other.notes.get(number) for other in self.stops if other.call in stop.waiting[-1:])
        return note._replace(text=f"{note.text}, again") if next(earlier, None) == note else note

    def _describe(self, stop: Stop) -> str:
        caller = self._name_caller(stop)
        call = f"Call {stop.call + 1}"
        paid = self._format(sum(stop.payments))
        if stop.is_return and stop.has_failed:
            return f"{call} fails along with its inner call. Its payment is undone, so {caller} gets nothing."
        if stop.is_return:
            return f"Only now do the calls finish, in reverse order. They have paid {caller} {paid}."
        if stop.has_failed and any(end.is_return and end.has_failed and end.call in stop.waiting for end in self.stops):
            return f"{call} fails. This will undo the payment of {paid} to {caller}."
        if stop.has_failed:
            return f"{call} fails and pays {caller} nothing. {self._format(stop.balance)} coins are left."
        if stop.has_ended or not stop.payments:
            return f"{call} pays {caller} {paid}."
        books = "has already" if stop.has_written else "still hasn't"
        times = "once" if len(stop.payments) == 1 else plural(len(stop.payments), "time")
        return f"This function has paid {caller} {times} and {books} updated the books."

    def build_flows(self, index: int, label: str) -> FlowsFigure:
        """Return the contract's coins at a stop, and what its caller has got."""
        if not self.stops:
            waiting = Holder("contract", label, "pending", Slot(0), note="not called yet")
            return FlowsFigure(sentence=_NOT_RUN, holders=(waiting,))
        stop = self.stops[index]
        paid = sum(stop.payments)
        name = self._name_caller(stop)
        state: State = "broken" if self._is_thief(stop) else "holds"
        kept = (*self._list_piles(stop.balance, "yours"), *self._list_piles(paid, "faded"))
        contract = Holder("contract", label, "plain", Slot(0), self._format(stop.balance), piles=kept)
        caller_label = name[:1].upper() + name[1:] if self._is_thief(stop) else name
        piles = self._list_piles(paid, "yours")
        caller = Holder("caller", caller_label, state, Slot(1), f"+{self._format(paid)}", piles=piles)
        flow = Flow("paid", self._format(paid), state, contract.id, caller.id, payments=len(stop.payments))
        return FlowsFigure(
            sentence=f"{label} holds {contract.balance} and has paid {name} {flow.label}.",
            holders=(contract, caller if paid or self._is_thief(stop) else replace(caller, state="plain")),
            flows=(flow if paid else replace(flow, shape="unpaid", state="pending"),),
        )

    def _list_piles(self, amount: int, state: State) -> tuple[Pile, ...]:
        """Cut an amount into the largest piles that all stops can do with; into none if those would be too many."""
        size = gcd(*(amount for stop in self.stops for amount in (stop.balance, *stop.payments)))
        is_paying = any(stop.payments for stop in self.stops)
        if not (size and is_paying) or max(stop.balance + sum(stop.payments) for stop in self.stops) > size * MAX_PILES:
            return ()
        return (Pile(self._format(size), state),) * (amount // size)


def chain_stops(transactions: Iterable[Sequence[Stop]]) -> Iterator[Stop]:
    """Yield the stops of some transactions, with their calls counted through."""
    earlier = 0
    for stops in transactions:
        for stop in stops:
            yield stop._replace(call=earlier + stop.call, waiting=tuple(earlier + outer for outer in stop.waiting))
        earlier += sum(not stop.is_return for stop in stops)


def build_mark(index: int, stop: Stop) -> Part:
    """Return a stop as a mark on the scale of the run."""
    label = "end" if stop.is_return else str(stop.call + 1)
    return Part(f"stop {index}", label, "broken" if stop.has_failed else "plain")
