"""The calls of one function in a transaction, line by line, as its trace has them.

A call is shown where it hands over to a receiver that calls again, or else at its end. A call with others inside it is
shown once more when they have all returned.

Simplification: numbers in storage are taken for amounts of coins, or for addresses if they are as long as those.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from itertools import groupby
from typing import Final, NamedTuple

from app.base.formatting import format_amount
from app.base.syntax import find_texts, tokenize
from app.base.text import clean
from app.figures.code import Token
from app.figures.model import State, Tags
from app.run.contracts.debugger import Debugger
from chain.contracts.abi import Abi
from chain.contracts.artifact import Artifact
from chain.contracts.evm.frame import Frame, Observer
from chain.contracts.evm.message import Mode
from chain.contracts.evm.transaction import execute_message
from chain.contracts.library import load_artifact
from chain.contracts.source_outline import read_outline
from chain.contracts.tracer import TracedCall
from chain.errors import InvalidInput
from chain.ledger.parameters import LedgerParameters
from chain.units import Address

MAX_CALLS: Final = 64
"""Later calls of the function in the same transaction aren't shown."""
_SLOAD: Final = 0x54
_CHECKS: Final = ("assert", "require")
_REASON_CELLS: Final = 24
_ADDRESS_BYTES: Final = 20
_ADDRESSES: Final = range(2**128, 2 ** (8 * _ADDRESS_BYTES))


class Statement(NamedTuple):
    """A line of a function, without its comment."""

    number: int
    tokens: tuple[Token, ...]

    @property
    def text(self) -> str:
        return "".join(token.text for token in self.tokens)


class Note(NamedTuple):
    """What a line has done in a call."""

    text: str
    state: State = "plain"
    tags: Tags = ()


NEVER_REACHED: Final = Note("never reached", "faded", ("never-reached",))


class Stop(NamedTuple):
    """A call at one step of its transaction."""

    call: int
    """Its position among the function's calls in the transaction."""
    function: str
    waiting: tuple[int, ...]
    """The calls that it is inside of, outermost first."""
    caller: Address
    caller_contract: str
    """The name of the caller's contract; empty for a person or unknown code."""
    notes: dict[int, Note]
    """By line number, for the lines that it has reached."""
    balance: int
    """The contract's coins."""
    payments: tuple[int, ...]
    """What the contract has paid the caller in this transaction, without what has been undone."""
    has_written: bool
    """Whether the call has changed the contract's storage."""
    has_ended: bool
    has_failed: bool
    is_return: bool
    """Whether it is shown for the second time."""


@lru_cache(maxsize=32)
def list_statements(contract: str, function: str) -> tuple[Statement, ...]:
    """Return the heading and the lines of a shipped contract's function. Raises InvalidInput."""
    return read_statements(load_artifact(contract), function)


def read_statements(artifact: Artifact, function: str) -> tuple[Statement, ...]:
    """Return the heading and the lines of a function. Raises InvalidInput."""
    artifact.abi.get_function(function)
    found = read_outline(artifact.sources).list_named(function)
    if not found:
        sentence = f"The source of {artifact.name} has no function called '{function}'."
        raise InvalidInput("function", function, f"one that has source lines in {artifact.name}", sentence=sentence)
    lines = tuple(artifact.source.splitlines())
    texts = find_texts(lines)
    span = found[0].span
    statements: list[Statement] = []
    for index, line in enumerate(lines[span.line - 1 : span.end_line], span.line - 1):
        if statements and line.startswith(("@", "def ")):  # a function's span reaches into the next one
            break
        tokens = split_tokens(line.removeprefix("    "), is_text=index in texts)
        if any(token.text.strip() and token.pen != "good" for token in tokens):  # more than a docstring
            statements.append(Statement(index + 1, tokens))
    return tuple(statements)


def split_tokens(line: str, *, is_text: bool = False) -> tuple[Token, ...]:
    """Return a line in its colours, without its comment."""
    tokens = [token for token in tokenize(line, is_text) if token[0] != "muted"]
    joined = [Token(pen, "".join(text for _, text in run)) for pen, run in groupby(tokens, lambda token: token[0])]
    return (*joined[:-1], *(last._replace(text=last.text.rstrip()) for last in joined[-1:]))


def list_stops(debugger: Debugger, contract: str, function: str, ledger: LedgerParameters) -> list[Stop]:
    """Return the stops of a transaction in a shipped contract's function; none if it is too long to trace."""
    calls = [call for call in debugger.trace.calls if name_call(debugger, call) == (contract, function)]
    return read_stops(debugger, calls, list_statements(contract, function)[1:], ledger)


def read_stops(
    debugger: Debugger,
    calls: Sequence[TracedCall],
    statements: Sequence[Statement],
    ledger: LedgerParameters,
    name_address: Callable[[Address], str] = lambda _: "an address",
) -> list[Stop]:
    """Return the stops of some calls of one contract, with notes on some of its lines."""
    if debugger.trace.truncated:
        return []
    return list(_Reader(debugger, calls[:MAX_CALLS], statements, ledger, name_address).iter_stops())


def name_call(debugger: Debugger, call: TracedCall) -> tuple[str, str]:
    """Return the contract and the function that a call runs; empty names as far as they aren't known."""
    artifact = debugger.get_artifact(call) if call.last_step >= 0 else None
    if artifact is None or debugger.creates(call):
        return "", ""
    function = artifact.abi.find_function(call.data)
    return artifact.name, function.name if function else ""


@dataclass
class _Reads(Observer):
    """Notes what is read from storage, which a trace doesn't keep."""

    opcodes: bytearray
    values: dict[int, int] = field(default_factory=dict)
    """By step."""
    step: int = 0

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        if self.step and self.opcodes[self.step - 1] == _SLOAD and frame.stack:
            self.values[self.step - 1] = frame.stack[-1]
        self.step += 1


@dataclass
class _Reader:
    debugger: Debugger
    calls: Sequence[TracedCall]
    statements: Sequence[Statement]
    ledger: LedgerParameters
    name_address: Callable[[Address], str]

    @cached_property
    def _deeds(self) -> dict[int, Note]:
        """What the steps that read, write or pay have done."""
        trace = self.debugger.trace
        reads = _Reads(trace.opcodes)
        execute_message(trace.host, trace.context, trace.message, mode=Mode.PLAIN, observer=reads, write=False)
        deeds = {}
        for step, value in reads.values.items():
            read = self._format(value)
            deeds[step] = Note(f"reads {read}", tags=(f"reads={read}",))
        for change in (*trace.storage_changes, *trace.unchanged_writes):
            written = self._format(change.new)
            deeds[change.step] = Note(f"writes {written}", tags=(f"writes={written}",))
        for call in trace.calls[1:]:
            paid = self._format(call.value)
            payment = Note(f"pays {paid}", tags=(f"pays={paid}",))
            deeds[call.first_step - 1] = payment if call.value else Note("calls out")
        return deeds

    def _format(self, amount: int) -> str:
        if amount in _ADDRESSES:
            return self.name_address(Address(amount.to_bytes(_ADDRESS_BYTES)))
        return format_amount(amount, self.ledger, 2)

    def iter_stops(self) -> Iterator[Stop]:
        for call in self.calls:
            waiting = self._list_waiting(call)
            outermost = self.calls[waiting[0]] if waiting else call
            handover = self._find_handover(call) if waiting or self._list_inner(call) else None
            yield self._build_stop(call, call.last_step if handover is None else handover)
            if self._list_inner(outermost)[-1:] == [call]:
                yield self._build_stop(outermost, outermost.last_step)

    def _list_waiting(self, call: TracedCall) -> tuple[int, ...]:
        outer = (other.first_step < call.first_step < other.last_step for other in self.calls)
        return tuple(position for position, is_outer in enumerate(outer) if is_outer)

    def _list_inner(self, call: TracedCall) -> list[TracedCall]:
        return [other for other in self.calls if call.first_step < other.first_step < call.last_step]

    def _find_handover(self, call: TracedCall) -> int | None:
        """Return the step at which a call passes control on: the one that leads to the next call, or else its first."""
        steps = [inner.first_step - 1 for inner in self.debugger.trace.calls if inner.parent == call.index]
        if inner := self._list_inner(call):
            return max(step for step in steps if step < inner[0].first_step)
        return steps[0] if steps and call.error is None else None

    def _build_stop(self, call: TracedCall, step: int) -> Stop:
        trace = self.debugger.trace
        has_ended = step == call.last_step
        has_failed = has_ended and call.error is not None
        is_return = has_ended and bool(self._list_inner(call))
        # A failure that nobody catches undoes the whole transaction.
        paying = self._list_paying(len(trace) if is_return and not trace.result.success else step)
        received = sum(other.value for other in paying if other.address == call.address)
        paid = [other for other in paying if other.caller == call.address]
        account = trace.host.get_account(call.address)
        artifact = None if call.parent is None else self.debugger.get_artifact(trace.calls[call.parent])
        return Stop(
            call=self.calls.index(call),
            function=name_call(self.debugger, call)[1],
            waiting=self._list_waiting(call),
            caller=call.caller,
            caller_contract=artifact.name if artifact else "",
            notes=self._build_notes(call, step),
            balance=(account.balance if account else 0) + received - sum(other.value for other in paid),
            payments=tuple(other.value for other in paid if other.address == call.caller),
            has_written=any(change.call == call.index and change.step <= step for change in trace.storage_changes),
            has_ended=has_ended,
            has_failed=has_failed,
            is_return=is_return,
        )

    def _list_paying(self, step: int) -> list[TracedCall]:
        """Return the calls whose coins have moved once a step is done."""
        undone = set[int | None]()
        paying = []
        for call in self.debugger.trace.calls:
            if call.parent in undone or (call.error is not None and call.last_step <= step):
                undone.add(call.index)
            elif call.value and call.first_step <= step + 1 and call.kind != "DELEGATECALL":
                paying.append(call)
        return paying

    def _build_notes(self, call: TracedCall, last_step: int) -> dict[int, Note]:
        trace = self.debugger.trace
        plain = {
            line.number: "passes" if line.text.lstrip().startswith(_CHECKS) else "runs" for line in self.statements
        }
        notes: dict[int, Note] = {}
        line = 0
        for step in range(call.first_step, last_step + 1):
            source = self.debugger.sources.get(step) if trace.call_of[step] == call.index else None
            if source is not None and source.span is not None and source.is_stop and source.span.line in plain:
                line = source.span.line
                notes.setdefault(line, Note(plain[line]))
            if source is not None and line and step in self._deeds:
                notes[line] = self._deeds[step]
        if last_step < call.last_step and line:
            notes[line] = notes[line]._replace(state="yours")
        elif call.error is not None and line:
            reason = clean(Abi().explain_revert(call.output), _REASON_CELLS) if call.output else ""
            notes[line] = Note(f"fails: “{reason}”" if reason else "fails", "broken", ("fails",))
        return notes
