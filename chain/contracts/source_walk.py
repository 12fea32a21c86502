"""Assigns the steps of one call to source ranges and to a stack of source functions.

A source map gives each instruction one range, although it may serve many statements. So the walk corrects it:

- A helper that the compiler generated belongs to the range that called it.
- A function that the running one cannot call is code that an optimiser shares between them. It is unmapped, except
  where a call returns into it: that continues the calling statement.
- Writes and reverts are checked against their statements (see chain/contracts/source_evidence.py).
- Equal reverts share their code, so the last conditional jump tells which one it was.
- Unmapped steps between two steps of one line belong to it. All others stay unmapped.

Calls of internal functions are marked in solc's map, but inlining drops marks. So a return is recognised by its jump to
a destination that was pushed before the call, and an inlined function by its ranges.
"""

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import dropwhile, groupby, pairwise
from typing import Final, NamedTuple

from chain.contracts.artifact import Artifact
from chain.contracts.evm.frame import give_way
from chain.contracts.evm.opcodes import OPCODES
from chain.contracts.source_evidence import (
    Fit,
    StorageWrite,
    begins_in,
    compute_fit,
    find_latest,
    is_on,
    list_fitting_checks,
    list_panic_causes,
    narrow,
    read_reason,
)
from chain.contracts.source_map import JUMP_IN, SourceRange
from chain.contracts.source_outline import CONSTRUCTORS, CheckStatement, SourceFunction, WriteStatement, read_outline
from chain.contracts.tracer import Trace, TracedCall

_POP: Final = 0x50
_JUMP: Final = 0x56
_JUMPI: Final = 0x57
_JUMPDEST: Final = 0x5B
_DUP1: Final = 0x80
_SWAP1: Final = 0x90
_LOG0: Final = 0xA0
_REVERT: Final = 0xFD
_MOVES: Final = frozenset({_POP, *range(0x5F, _LOG0)})
"""Opcodes that only push or move words."""
_PLUMBING: Final = _MOVES | {_JUMP, _JUMPI, _JUMPDEST}
_WORK: Final = frozenset(range(256)) - _MOVES - {_JUMP, _JUMPDEST}
_STEPS_A_TURN: Final = 1_000
_MAX_VISITED: Final = 8
"""How many lines back a statement is looked for."""
_MAX_DECLARATION_LINES: Final = 3


@dataclass(frozen=True, slots=True, eq=False)
class SourceFrame:
    """One execution of a source function."""

    function: SourceFunction
    caller: SourceFrame | None
    called_at: SourceRange | None
    """The range in the caller, if it is known."""
    depth: int

    def __iter__(self) -> Iterator[SourceFrame]:
        """Yield this frame and its callers."""
        frame: SourceFrame | None = self
        while frame is not None:
            yield frame
            frame = frame.caller


class SourceStep(NamedTuple):
    """Where a step is in the source."""

    span: SourceRange | None = None
    """None if it is unmapped."""
    frame: SourceFrame | None = None
    is_stop: bool = False
    """Whether stepping by line may stop here. It doesn't for the jumps at the end of a block or function."""
    target: str = ""
    """What a write assigns to, as in the source."""
    is_uncertain: bool = False
    """For the step at which a call fails: whether another line fits the evidence too."""

    @property
    def line(self) -> tuple[SourceFrame | None, int, int]:
        """Its frame, file and line, which are equal for the steps of one execution of a line. Line 0 is unmapped."""
        return (self.frame, 0, 0) if self.span is None else (self.frame, self.span.file, self.span.line)


@dataclass(slots=True)
class _Subroutine:
    """A jump into a function or a generated helper that has not returned yet."""

    entered: int
    frame: SourceFrame | None
    """The caller."""
    span: SourceRange | None
    floor: SourceFrame | None
    """The outermost frame that can run before the return."""
    is_helper: bool = False


@dataclass(slots=True)
class _Progress:
    """What a frame has done so far."""

    span: SourceRange | None = None
    has_stopped: bool = False
    has_run_statement: bool = False


def _trace_destinations(opcodes: Sequence[int]) -> tuple[dict[int, int], list[int]]:
    """Return for each unconditional jump the step that pushed its destination, and the steps of the final stack."""
    pushed = {}
    stack = list[int]()
    for index, opcode in enumerate(opcodes):
        row = OPCODES[opcode]
        if row is None or len(stack) < row.pops:
            break
        if _DUP1 <= opcode < _SWAP1:
            stack.append(stack[_DUP1 - opcode - 1])
        elif _SWAP1 <= opcode < _LOG0:
            other = _SWAP1 - opcode - 2
            stack[-1], stack[other] = stack[other], stack[-1]
        else:
            if opcode == _JUMP:
                pushed[index] = stack[-1]
            stack[len(stack) - row.pops :] = [index] * row.pushes
    return pushed, stack


def _is_same_line(span: SourceRange | None, other: SourceRange | None) -> bool:
    return span is not None and other is not None and span.line == other.line and span.file == other.file


def _is_overlapping(span: SourceRange, other: SourceRange) -> bool:
    return span.file == other.file and span[:2] <= other[2:4] and other[:2] <= span[2:4]


def _is_whole(function: SourceFunction | None, span: SourceRange) -> bool:
    return function is not None and span[:2] == function.span[:2]


class SourceWalk:
    """The walk through one call. ``steps`` are its indices in the trace, and ``writes`` are by those indices."""

    def __init__(
        self,
        trace: Trace,
        call: TracedCall,
        steps: Sequence[int],
        artifact: Artifact,
        *,
        creates: bool,
        writes: Mapping[int, StorageWrite],
    ) -> None:
        self._call = call
        self._steps = steps
        self._artifact = artifact
        self._creates = creates
        self._writes = writes
        self._outline = read_outline(artifact.sources)
        self._state_names = frozenset(variable.name.rpartition(".")[2] for variable in artifact.variables)
        self._pcs = [trace.pcs[step] for step in steps]
        self._opcodes = [trace.opcodes[step] for step in steps]
        self._jumps = artifact.creation_jumps if creates else artifact.jumps
        self._pushed, unused = _trace_destinations(self._opcodes) if self._jumps else ({}, [])
        self._spans = self._list_mapped({*self._pushed.values(), *unused})
        self._functions: dict[SourceRange, SourceFunction | None] = {}
        self._getter = ""
        """The called function's name, if the compiler generated it for a variable."""
        self._root = self._build_root()
        self._frame = self._root
        self._progress: dict[SourceFrame | None, _Progress] = {}
        self._subroutines: list[_Subroutine] = []
        self._landing: tuple[SourceRange, SourceRange] | None = None
        """The range of the shared code that a call has returned into, and that of the call."""
        self._visited: list[SourceRange] = []
        """One range for each line that was passed since the last write."""
        self._last_write: tuple[WriteStatement, StorageWrite] | None = None
        self._found: list[SourceStep] = []

    def run(self, own_error: bytes | None) -> list[SourceStep]:
        """Return the steps. ``own_error`` is the output if the call fails by itself, empty if it passes one on."""
        for index, step in enumerate(self._steps):
            if index % _STEPS_A_TURN == 0:
                give_way()
            span = self._follow(index)
            target = ""
            is_certain = True
            if step in self._writes:
                span, target = self._locate_write(span, self._writes[step])
            elif own_error is not None and step == self._call.last_step:
                span, is_certain = self._locate_failure(span, own_error)
            self._record(index, span, target)
            if not is_certain:
                self._found[-1] = self._found[-1]._replace(is_uncertain=True)
            self._jump(index, span)
        self._drop_strays()
        self._bridge_gaps()
        declaration = next((step for step in self._found if step.span is not None), None) if self._getter else None
        if declaration is not None:  # a getter has no other line
            return [step if step.span else declaration for step in self._found]
        return self._found

    # The compiler's map ----------------------------------------------------------------------------------------------

    def _list_mapped(self, pushes: set[int]) -> list[SourceRange | None]:
        """Return the compiler's ranges, except where ``pushes`` prepare a later statement, such as its return."""
        mapped = self._artifact.creation_spans if self._creates else self._artifact.spans
        spans = [mapped.get(pc) for pc in self._pcs]
        for index in sorted(pushes - {len(spans) - 1}, reverse=True):
            if self._opcodes[index] in _MOVES and not _is_same_line(spans[index], spans[index + 1]):
                spans[index] = None
        return spans

    def _find_function(self, span: SourceRange) -> SourceFunction | None:
        if span not in self._functions:
            self._functions[span] = self._outline.find_function(span)
        return self._functions[span]

    def _build_root(self) -> SourceFrame | None:
        """Return the frame of the function that the call's data selects, if it is in the source."""
        outline = self._outline
        selected = self._artifact.abi.find_function(self._call.data)
        if self._creates:
            own = [function for name in CONSTRUCTORS for function in outline.list_named(name) if not function.span.file]
            named = [function for function in own if outline.is_vyper or function.contract == self._artifact.name]
        elif selected is not None:
            named = outline.list_named(selected.name)
            self._getter = "" if named else selected.name
        else:
            named = [
                *outline.list_named("fallback"),
                *outline.list_named("receive"),
                *outline.list_named("__default__"),
            ]
        seen = (self._find_function(span) for span in self._spans if span is not None)
        function = next((function for function in seen if function in named), next(iter(named), None))
        return None if function is None else SourceFrame(function, None, None, 0)

    def _follow(self, index: int) -> SourceRange | None:
        """Return the range of a step, and move to its frame."""
        span = self._spans[index]
        if self._landing is not None and (span is None or _is_same_line(span, self._landing[0])):
            return self._landing[1] if span else None
        self._landing = None
        function = self._find_function(span) if span else None
        subroutine = self._subroutines[-1] if self._subroutines else None
        if subroutine is not None and subroutine.entered == index - 1:
            if span is not None and function is not None and _is_whole(function, span):
                self._enter(function)
                subroutine.floor = self._frame
                return span
            subroutine.is_helper = function is None
        if subroutine is not None and subroutine.is_helper and subroutine.span is not None:
            return subroutine.span
        if span is None or function is None:
            return span if span is not None and self._is_declaration(span) else None
        floor = subroutine.floor if subroutine is not None else None
        return span if self._move_to(function, floor) else None

    def _is_declaration(self, span: SourceRange) -> bool:
        """Return whether a range outside of functions is running: a getter, or a variable's initial value."""
        if not (self._creates or self._frame is None) or span.end_line - span.line >= _MAX_DECLARATION_LINES:
            return False
        line = self._artifact.find_line(span)
        words = re.findall(r"[\w$]+", line.text) if line is not None else []
        if not words or {"contract", "library"}.intersection(words[:2]):
            return False
        return self._getter in words if self._getter else "constant" not in words

    def _jump(self, index: int, span: SourceRange | None) -> None:
        """Follow a step if it calls a subroutine or returns from some."""
        if index not in self._pushed:
            return
        self._landing = None
        if self._jumps.get(self._pcs[index]) == JUMP_IN:
            self._subroutines.append(_Subroutine(index, self._frame, span, floor=self._frame))
            return
        left = None
        while self._subroutines and self._subroutines[-1].entered > self._pushed[index]:
            left = self._subroutines.pop()
        if left is None:
            return
        self._frame = left.frame
        landing = self._spans[index + 1] if index + 1 < len(self._spans) else None
        if landing and left.span and self._is_shared(landing, left.span):
            self._landing = landing, left.span

    def _is_shared(self, landing: SourceRange, call: SourceRange) -> bool:
        """Return whether the code after a call is mapped to a statement that has nothing to do with it."""
        return self._find_function(landing) is not None and not _is_overlapping(landing, call)

    # Frames ----------------------------------------------------------------------------------------------------------

    def _get_progress(self, frame: SourceFrame | None) -> _Progress:
        if frame not in self._progress:
            self._progress[frame] = _Progress()
        return self._progress[frame]

    def _push(self, caller: SourceFrame | None, function: SourceFunction) -> SourceFrame:
        depth = 0 if caller is None else caller.depth + 1
        return SourceFrame(function, caller, self._get_progress(caller).span, depth)

    def _enter(self, function: SourceFunction) -> None:
        """Move to a function that a jump has called. The dispatcher and modifiers jump into the running one."""
        frame = self._frame
        while frame is not None and frame.function.is_modifier and frame.function is not function:
            frame = frame.caller
        if frame is not None and frame.function is function and not self._get_progress(frame).has_run_statement:
            self._frame = frame
        else:
            self._frame = self._push(self._frame, function)

    def _move_to(self, function: SourceFunction, floor: SourceFrame | None) -> bool:
        """Move to a function without a jump: back to a caller, or into inlined code. Return whether that is possible.

        The callers of ``floor`` are out of reach, because they wait for a return.
        """
        if self._frame is None:
            self._frame = None if self._getter else self._push(None, function)
            return not self._getter
        frames = []
        for frame in self._frame:
            if frame.function is function:
                self._frame = frame
                return True
            frames.append(frame)
            if frame is floor:
                break
        if self._creates and function.name in CONSTRUCTORS:  # those of base contracts run without being named
            self._frame = self._push(self._root, function)
            return True
        routes = [(route, frame) for frame in frames if (route := self._outline.find_route(frame.function, function))]
        if not routes:
            return False
        route, self._frame = min(routes, key=lambda found: len(found[0]))
        for callee in route:
            self._frame = self._push(self._frame, callee)
        return True

    def _record(self, index: int, span: SourceRange | None, target: str) -> None:
        if span is None:
            self._found.append(SourceStep(None, self._frame))
            return
        progress = self._get_progress(self._frame)
        is_whole = self._frame is not None and _is_whole(self._frame.function, span)
        is_block = is_whole or (span.end_line > span.line and self._opcodes[index] in _PLUMBING)
        self._found.append(SourceStep(span, self._frame, not (is_block and progress.has_stopped), target))
        progress.has_stopped = True
        if not is_whole or not progress.has_run_statement:
            progress.span = span
        if not is_whole:
            progress.has_run_statement = True
            is_evidence = not target and self._opcodes[index] not in _MOVES  # a constant has the range of any use
            if is_evidence and not (self._visited and _is_same_line(span, self._visited[-1])):
                self._visited.append(span)

    def _drop_strays(self) -> None:
        """Unmap words that are only pushed or moved for one line in the middle of another."""
        mapped = (index for index, step in enumerate(self._found) if step.span is not None)
        runs = [(line, list(indices)) for line, indices in groupby(mapped, lambda index: self._found[index].line)]
        previous = None
        for (line, indices), (following, later) in pairwise(runs):
            is_inside = previous == following and self._found[later[0]].is_stop
            if is_inside and all(self._opcodes[index] in _MOVES for index in indices):
                for index in indices:
                    self._found[index] = SourceStep(None, following[0])
            else:
                previous = line

    def _bridge_gaps(self) -> None:
        """Give unmapped steps the range before them, if the same line continues after them."""
        before = None
        for index, step in enumerate(self._found):
            if step.span is None:
                if self._steps[index] in self._writes:  # no statement here can have made it
                    before = None
                continue
            if before is not None and before < index - 1:
                known = self._found[before]
                if known.line == step.line:
                    self._found[before + 1 : index] = [known._replace(target="")] * (index - before - 1)
            before = index

    # Writes and reverts ----------------------------------------------------------------------------------------------

    def _list_visited(self, span: SourceRange | None) -> list[SourceRange]:
        """Return the latest lines, newest first."""
        recent = self._visited[: -_MAX_VISITED - 1 : -1]
        return recent if span is None else [span, *recent]

    def _is_reachable(self, span: SourceRange) -> bool:
        """Return whether a statement can be running now."""
        function = self._find_function(span)
        if function is None or (self._creates and function.name in CONSTRUCTORS):
            return self._creates
        floor = self._subroutines[-1].floor if self._subroutines else None
        for frame in self._frame or ():
            if frame.function is function or self._outline.find_route(frame.function, function):
                return True
            if frame is floor:
                break
        return False

    def _move_to_statement(self, span: SourceRange) -> SourceRange:
        if (function := self._find_function(span)) is not None:
            self._move_to(function, None)
        return span

    def _locate_write(self, span: SourceRange | None, write: StorageWrite) -> tuple[SourceRange | None, str]:
        """Return the range of a write, and its target in the source."""
        statement = self._find_write(span, write)
        self._visited.clear()
        self._last_write = None if statement is None else (statement, write)
        if statement is None:
            is_lock = span is not None and self._outline.is_vyper and _is_whole(self._find_function(span), span)
            return (span if is_lock and not write.values else None), ""
        if not _is_same_line(span, statement.span):
            span = self._move_to_statement(statement.span)
        return span, statement.target

    def _find_write(self, span: SourceRange | None, write: StorageWrite) -> WriteStatement | None:
        fits = {statement: compute_fit(statement, write, self._state_names) for statement in self._outline.writes}
        possible = [statement for statement, fit in fits.items() if fit is not Fit.NO]
        named = [statement for statement, fit in fits.items() if fit is Fit.YES]
        if span is not None and (index := find_latest(possible, [span])) is not None:
            return possible[index]
        if not named:
            index = find_latest(possible, self._visited[-1:])
            is_new = index is not None and (self._last_write is None or self._last_write[0] != possible[index])
            return possible[index] if index is not None and is_new else None
        likely = narrow(named, write)
        if (index := find_latest(likely, self._list_visited(None))) is not None:
            return likely[index]
        if self._last_write is not None and self._last_write[0] in named:
            statement, before = self._last_write
            if before.list_keys() != write.list_keys():
                likely = [other for other in likely if other != statement]
            elif before.values != write.values:  # another word of a string, array or struct
                return statement
        return self._choose([statement for statement in likely if self._is_reachable(statement.span)], write)

    def _choose(self, statements: list[WriteStatement], write: StorageWrite) -> WriteStatement | None:
        """Return the statement that made a write although none of its code is mapped, or None if several can have."""
        if len(statements) == len({statement.names for statement in statements}) == len(write.values):
            return statements[-1]  # one each for the variables in the slot, whose writes were merged
        latest = self._visited[-1:] or ([self._last_write[0].span] if self._last_write else [])
        if len(statements) > 1 and latest:
            function = self._find_function(latest[0])
            following = (statement for statement in statements if statement.span.line > latest[0].line)
            statements = [statement for statement in following if self._find_function(statement.span) is function]
        return statements[0] if len(statements) == 1 else None

    def _find_decision(self) -> int | None:
        """Return the last step that has computed something for a statement, up to the last conditional jump."""
        indices = reversed(range(len(self._found)))
        for index in dropwhile(lambda index: self._opcodes[index] != _JUMPI, indices):
            span = self._found[index].span
            is_work = self._opcodes[index] in _WORK or self._opcodes[index] == _JUMP
            if is_work and span is not None and not _is_whole(self._find_function(span), span):
                return index
        return None

    def _has_own_code(self, outer: SourceRange | None, opcodes: Container[int]) -> bool:
        """Return whether one of some opcodes is mapped into a range. An optimiser leaves none in a merged copy."""
        code = self._call.code
        mapped = self._artifact.creation_spans if self._creates else self._artifact.spans
        return any(pc < len(code) and code[pc] in opcodes and begins_in(span, outer) for pc, span in mapped.items())

    def _end_at(self, span: SourceRange, decision: int | None) -> SourceRange:
        """Move to the statement that fails, and unmap the code of other lines that it has ended in."""
        checks = [check for check in self._outline.checks if not is_on(check, span)]
        for index in range(len(self._found) if decision is None else decision + 1, len(self._found)):
            other = self._found[index].span
            if other is not None and any(is_on(check, other) for check in checks):
                self._found[index] = SourceStep(None, self._frame)
        return self._move_to_statement(span)

    def _locate_panic(self, latest: SourceRange, causes: frozenset[str]) -> SourceRange:
        """Return the latest range if it can panic in this way, or else the only line that can, or else the function."""
        function = self._find_function(latest)
        spans = [operation.span for operation in self._outline.operations if operation.words & causes]
        own = [span for span in spans if self._find_function(span) is function]
        is_possible = any(latest.line <= span.line <= latest.end_line for span in own)
        if function is None or (is_possible and not _is_whole(function, latest)):
            return latest
        possible = [span for span in own if span.line > latest.line] or list(filter(self._is_reachable, spans))
        lines = {(span.file, span.line) for span in possible}
        if len(lines) == 1:
            return possible[0]
        return function.span if lines else latest

    def _locate_failure(self, span: SourceRange | None, output: bytes) -> tuple[SourceRange | None, bool]:
        """Return the range of the step that ends the call with an error, and whether no other line fits."""
        whole = self._frame.function.span if self._frame is not None else None
        latest = next(iter(self._list_visited(span)), whole)
        if latest is None:
            return None, True
        if self._opcodes[-1] != _REVERT:
            return self._move_to_statement(latest), span is not None
        decision = self._find_decision()
        reason = read_reason(output, self._artifact.abi)
        fitting = list_fitting_checks(self._outline.checks, output, self._artifact.abi)
        checks = [check for check in fitting if self._is_reachable(check.span)]
        named = [check for check in checks if reason and reason in check.words]
        if len(named) == 1:
            return self._end_at(named[0].span, decision), True
        is_clear = decision is None or not self._has_foreign_branch(decision)
        if suspects := self._list_suspects(checks, span, decision):
            return self._end_at(suspects[0].span, decision), is_clear and len(suspects) == 1
        decided = latest if decision is None else self._found[decision].span or latest
        if guesses := [check for check in checks if self._follows_unmapped(check, decided)] or named:
            return self._end_at(guesses[0].span, decision), False
        causes = list_panic_causes(output)
        found = self._locate_panic(decided, causes) if causes else decided
        may_be_inside = bool(output or (checks and not self._call.value))  # coins are refused at the function's head
        is_vague = may_be_inside and _is_whole(self._find_function(found), found)
        is_certain = is_clear and not (is_vague or reason or self._has_merged_twin(found))
        return self._end_at(found, decision), is_certain

    def _follows_unmapped(self, check: CheckStatement, span: SourceRange) -> bool:
        """Return whether a check comes after a range without any mapped code, as ``require(success)`` does via IR."""
        is_later = check.span.line > span.end_line and self._find_function(check.span) is self._find_function(span)
        return is_later and not self._has_own_code(check.span._replace(line=span.end_line + 1, column=0), _WORK)

    def _has_foreign_branch(self, decision: int) -> bool:
        """Return whether a later decision was made in code that is shared with a function that can't be running."""
        is_foreign = False
        for index in range(decision + 1, len(self._found)):
            span = self._spans[index]
            if span is not None and self._found[index].span is None and self._opcodes[index] in _WORK:
                is_foreign = is_foreign or self._find_function(span) is not None
            if is_foreign and self._opcodes[index] == _JUMPI:
                return True
        return False

    def _has_merged_twin(self, span: SourceRange) -> bool:
        """Return whether an equal line can be running, for whose operation the code of this one may stand in."""
        lines = self._artifact.sources[span.file].text.split("\n")
        own = "".join(lines[span.line - 1 : span.line]).strip()
        twins = (
            SourceRange(number, 0, number, len(line), span.file)
            for number, line in enumerate(lines, 1)
            if number != span.line and line.strip() == own
        )
        return any(self._is_reachable(twin) and not self._has_own_code(twin, _WORK) for twin in twins)

    def _list_suspects(
        self, checks: list[CheckStatement], span: SourceRange | None, decision: int | None
    ) -> list[CheckStatement]:
        """Return those of the fitting checks that can have reverted, the likeliest first."""
        mapped = [check for check in checks if begins_in(span, check.span)]
        if mapped and all(self._has_own_code(check.span, {_REVERT}) for check in checks):
            return mapped[:1]
        step = SourceStep() if decision is None else self._found[decision]
        positions = [step.span, *(frame.called_at for frame in step.frame or ())]
        decided = [check for check in checks if begins_in(step.span, check.condition)]
        decided += [check for check in checks if any(begins_in(position, check.lead_in) for position in positions)]
        merged = [check for check in checks if check.condition and not self._has_own_code(check.condition, _WORK)]
        return [*dict.fromkeys([*decided, *merged])] if decided else []
