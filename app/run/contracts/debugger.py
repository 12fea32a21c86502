"""Step through a past transaction: source position, stack, memory and storage.

A step shows the state before its opcode runs. Moving by line stops at the next step on a different source line or in a
different function. Over and out count internal functions and modifiers like calls of other contracts.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from app.run.blocks.index import get_including_block
from app.run.blocks.movements import has_run_code
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.state_reads import list_reads
from chain.consensus.block_tree import BlockRecord
from chain.contracts.artifact import Artifact
from chain.contracts.evm.frame import give_way
from chain.contracts.evm.message import Halt, Result
from chain.contracts.local_variables import CallVariables, LocalValue
from chain.contracts.source_map import SourceRange
from chain.contracts.source_steps import SourceSteps, is_creation, list_failed_calls
from chain.contracts.tracer import StateRead, Trace, TracedCall, TraceStep, trace_message
from chain.ledger.actions import Create
from chain.ledger.block import Receipt
from chain.simulation.world import World
from chain.units import Hash, TimeUs

STEPS_A_TURN: Final = 1_000
"""Steps read before yielding to the interface."""


@dataclass(slots=True)
class Debugger:
    """A trace, the artifacts of its contracts, and the current step."""

    trace: Trace
    transaction: Hash
    library: ContractLibrary
    is_creation: bool
    index: int = 0
    _sources: SourceSteps | None = None
    _seen: tuple[TraceStep, list[tuple[int, bytes, bytes]]] | None = None
    _variables: dict[int, CallVariables] = field(default_factory=dict)
    """By call. Copies of a debugger share them."""
    _values: tuple[int, list[LocalValue]] = (-1, [])
    """A step and its variables."""
    _reads: tuple[int, Sequence[StateRead]] = (-1, ())
    """A step and what was read before it."""

    @property
    def sources(self) -> SourceSteps:
        """The trace in terms of its sources. Copies of a debugger share it."""
        if self._sources is None:
            self._sources = SourceSteps(self.trace, self.library.find_running)
        return self._sources

    @property
    def step(self) -> TraceStep:
        return self.inspect_step()[0]

    def inspect_step(self) -> tuple[TraceStep, list[tuple[int, bytes, bytes]]]:
        """Return the current step and the memory words it changes: offset, before, after.

        A distant step re-executes the trace.
        """
        if self._seen is None or self._seen[0].index != self.index:
            self._seen = self.trace.get_step(self.index), self.trace.compute_memory_changes(self.index)
        return self._seen

    def list_variables(self) -> list[LocalValue]:
        """Return the arguments and local variables at the current step."""
        call = self.call
        artifact = self.get_artifact(call)
        if artifact is None or not artifact.scopes:
            return []
        if call.index not in self._variables:
            self._variables[call.index] = CallVariables(self.sources, call, artifact)
        if self._values[0] != self.index:
            self._values = self.index, list(self._variables[call.index].iter_values(self.index))
        return self._values[1]

    def list_reads(self) -> Sequence[StateRead]:
        """Return the state that has been read before the current step."""
        if self._reads[0] != self.index:
            self._reads = self.index, list_reads(self.trace, self.index)
        return self._reads[1]

    def prepare(self) -> None:
        """Compute and cache the slow parts of what the screen shows for the current step."""
        if len(self.trace):
            self.inspect_step()
            self.list_variables()
            self.list_reads()
            self.sources.compute_gas(self.call.code)
            self.sources.get_depth(self.index)

    @property
    def call(self) -> TracedCall:
        return self.trace.calls[self.trace.call_of[self.index]]

    def get_artifact(self, call: TracedCall) -> Artifact | None:
        return self.sources.get_artifact(call)

    def creates(self, call: TracedCall) -> bool:
        """Return whether a call runs initcode."""
        return self.is_creation if call.parent is None else is_creation(self.trace, call)

    def find_span(self, index: int) -> SourceRange | None:
        return self.sources.get(index).span

    def begin(self) -> None:
        """Go to the first line of the called function, past the selector dispatch."""
        self.index = next((index for index in range(len(self.trace)) if self.sources.get(index).is_stop), 0)

    def find_failure(self) -> int | None:
        """Return the step that made the transaction fail, in the innermost call whose error was propagated.

        None if it succeeded.
        """
        calls = list_failed_calls(self.trace)
        return calls[-1].last_step if calls else None

    # Moving ----------------------------------------------------------------------------------------------------------

    def go(self, index: int) -> None:
        """Go to a step, clamped to the trace."""
        self.index = max(0, min(index, len(self.trace) - 1))

    def _walk(self, direction: int, is_there: Callable[[int], bool]) -> None:
        """Step in a direction until ``is_there`` matches, or to the end of the trace."""
        index = self.index
        while 0 <= index + direction < len(self.trace):
            index += direction
            if is_there(index):
                break
        self.go(index)

    def _is_other_line(self, here: object, index: int) -> bool:
        return self._get_location(index) not in (here, None)

    def _get_location(self, index: int) -> object:
        """Return a value for the line of a step, or None if moves by line pass it. Code without source is one line."""
        if index % STEPS_A_TURN == 0:
            give_way()
        call = self.sources.get_call(index)
        step = self.sources.get(index)
        if step.is_stop:
            return call.index, step.line
        return None if self.sources.has_source(call) or not call.code else call.index

    def _find_location(self) -> object:
        """Return the location of the current step, or else that of the line that it comes after."""
        return next(
            (found for index in range(self.index, -1, -1) if (found := self._get_location(index)) is not None), None
        )

    def move_opcode(self, direction: int) -> None:
        self.go(self.index + direction)

    def move_line(self, direction: int) -> None:
        """Go to the first step of the next or previous source line or call."""
        here = self._find_location() if direction > 0 else self._get_location(self.index)
        self._walk(direction, partial(self._is_other_line, here))
        there = self._get_location(self.index)
        for index in range(self.index - 1, -1, -1) if direction < 0 else ():
            location = self._get_location(index)
            if location not in (there, None):
                break
            if location is not None:
                self.index = index

    def move_over(self) -> None:
        """Go to the next line in this function or its caller, skipping the functions that it calls."""
        depth = self.sources.get_depth(self.index)
        here = self._find_location()
        self._walk(1, lambda step: self._is_other_line(here, step) and self.sources.get_depth(step) <= depth)

    def move_out(self) -> None:
        """Go to where the caller resumes, or to the end from the outermost function."""
        depth = self.sources.get_depth(self.index)
        self._walk(1, lambda step: self._is_other_line(None, step) and self.sources.get_depth(step) < depth)

    def move_to_line(self, number: int) -> None:
        """Go to where a line of the current file is next reached, or else first. Stay if it never is."""
        code = self.call.code
        file = self.sources.find_file(self.index)
        arrivals = []
        latest = dict[object, object]()  # by frame, so that the return from a call is no new arrival
        for index in range(len(self.trace)):
            if self._get_location(index) is None or self.sources.get_call(index).code != code:
                continue
            frame, *line = self.sources.get(index).line
            if line == [file, number] and latest.get(frame) != line:
                arrivals.append(index)
            latest[frame] = line
        self._go_to_next(arrivals)

    def move_to_instruction(self, pc: int) -> None:
        """Do the same for a position in code without a source."""
        steps = (index for index, counter in enumerate(self.trace.pcs) if counter == pc)
        self._go_to_next([index for index in steps if self.sources.get_call(index).code == self.call.code])

    def _go_to_next(self, steps: list[int]) -> None:
        if steps:
            self.go(next((index for index in steps if index > self.index), steps[0]))

    def move_write(self, direction: int) -> None:
        """Go to the next or previous storage write."""
        writes = {change.step for change in self.trace.storage_changes}
        self._walk(direction, writes.__contains__)

    def move_end(self, direction: int) -> None:
        """Go to the first step, or to the last. On the way there, stop at the one that makes the transaction fail."""
        failure = None if self.trace.truncated else self.find_failure()
        if direction < 0:
            self.go(0)
        else:
            self.go(failure if failure is not None and failure > self.index else len(self.trace))


def find_debugged(world: World, transaction: Hash, at_us: TimeUs) -> tuple[BlockRecord, int] | None:
    """Return the block of a transaction on the canonical branch and its index in it, or None if it ran no code."""
    record = world.transactions.get(transaction)
    block = get_including_block(world, record, at_us) if record is not None else None
    if record is None or block is None or not has_run_code(world, block.hash, record.signed):
        return None
    return block, block.block.transactions.index(record.signed)


def open_debugger(world: World, block: Hash, position: int, library: ContractLibrary) -> Debugger:
    """Trace a transaction that ran code, from the state it was executed on."""
    run = world.ledger.open_run(block, position)
    signed = world.tree[block].block.transactions[position]
    action = signed.transaction.action
    trace = trace_message(*run.open_message(signed, action), _read_result(world.ledger.receipts(block)[position]))
    return Debugger(trace, signed.id, library, isinstance(action, Create))


def _read_result(receipt: Receipt) -> Result:
    """Return a transaction's result from its receipt, so that a long one need not be re-executed to the end."""
    error = Halt(receipt.error) if receipt.error else None
    gas = receipt.gas_used
    logs = receipt.logs
    return Result(
        success=receipt.is_success,
        output=receipt.output,
        gas_used=gas,
        refund=0,
        logs=logs,
        created=receipt.created,
        error=error,
        gas_before_refund=gas,
    )
