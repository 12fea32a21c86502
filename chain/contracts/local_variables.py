"""Finds the arguments and local variables at a step of a trace, in Solidity that is not optimized.

The height of the stack follows from the opcodes. Where a step has one of the ranges that chain/contracts/
solidity_scopes.py lists, it gives the position of some variables, for one invocation of their function.

Source: Solidity documentation, "Layout in Memory" and "Layout of Call Data".
"""

import itertools
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from chain.contracts.abi import read_parameter
from chain.contracts.abi_types import WORD_BYTES, AbiType, Array, Elementary, Tuple, decode_value, is_dynamic
from chain.contracts.artifact import Artifact
from chain.contracts.evm.frame import give_way
from chain.contracts.evm.opcodes import OPCODES
from chain.contracts.solidity_scopes import LocalVariable
from chain.contracts.source_map import JUMP_IN, JUMP_OUT, SourceRange
from chain.contracts.source_steps import SourceSteps, is_creation
from chain.contracts.tracer import TracedCall
from chain.errors import InvalidEncoding, InvalidInput

MAX_WORDS: Final = 4096
"""Words of memory that are read for one variable."""
_DUPS: Final = range(0x80, 0x90)
_STEPS_A_TURN: Final = 5_000


class LocalValue(NamedTuple):
    """A variable at a step."""

    variable: LocalVariable
    type: AbiType | None = None
    """None if it can't be decoded."""
    value: Any = None
    """As the ABI's decoder returns it. For a reference to storage its slot, and None if it is unknown."""


class _Sighting(NamedTuple):
    step: int
    """Its index among the steps of the call."""
    position: int
    """Of a group's first word, from the bottom of the stack."""


def _contains(outer: SourceRange, inner: SourceRange) -> bool:
    return outer.file == inner.file and outer[:2] <= inner[:2] and inner[2:4] <= outer[2:4]


class CallVariables:
    """The variables in one call of a contract."""

    def __init__(self, sources: SourceSteps, call: TracedCall, artifact: Artifact) -> None:
        trace = sources.trace
        self._sources = sources
        self._artifact = artifact
        self._data = trace.message.data if call.parent is None else call.data
        self._steps = [step for step in range(call.first_step, call.last_step + 1) if trace.call_of[step] == call.index]
        self._groups = [group for groups in artifact.scopes.values() for group in groups]
        self._heights = [0]
        """Of the stack before each step."""
        self._invocations: list[int] = []
        """For each step, the first one of the running function. Generated helpers count as their caller."""
        self._sightings: dict[tuple[int, int], list[_Sighting]] = {}
        """By invocation and number of the group."""
        self._follow(is_creation(trace, call))

    def _follow(self, creates: bool) -> None:
        trace = self._sources.trace
        jumps = self._artifact.creation_jumps if creates else self._artifact.jumps
        numbered = list(enumerate(self._groups))
        declarations = {group.declaration: number for number, group in numbered if group.declaration}
        entries = {group.entry: number for number, group in numbered if group.entry}
        reads = {span: (number, word) for number, group in numbered for span, word in group.reads}
        invocations = [0]
        jump = None
        previous = None
        for index, step in enumerate(self._steps):
            if index % _STEPS_A_TURN == 0:
                give_way()
            span = self._artifact.find_span(trace.pcs[step], creates)
            opcode = trace.opcodes[step]
            height = self._heights[index]
            if jump == JUMP_IN:
                invocations.append(invocations[-1] if span is None else index)
            elif jump == JUMP_OUT and len(invocations) > 1:
                invocations.pop()
            self._invocations.append(invocations[-1])
            if span in entries and jump == JUMP_IN:
                self._note(index, entries[span], height - self._groups[entries[span]].words)
            elif span in declarations and span != previous and jump != JUMP_OUT:
                self._note(index, declarations[span], height)
            elif span in reads and span != previous and opcode in _DUPS:
                number, word = reads[span]
                self._note(index, number, height - 1 - _DUPS.index(opcode) - word)
            row = OPCODES[opcode]
            self._heights.append(height if row is None else height + row.pushes - row.pops)
            jump = jumps.get(trace.pcs[step])
            previous = span or previous

    def _note(self, index: int, number: int, position: int) -> None:
        self._sightings.setdefault((self._invocations[index], number), []).append(_Sighting(index, position))

    def _find_position(self, number: int, index: int) -> int | None:
        """Return where a group is, from its latest or next sighting, if it has stayed on the stack in between."""
        group = self._groups[number]
        sightings = self._sightings.get((self._invocations[index], number), [])
        following = bisect_left(sightings, (index + 1,))
        latest = {sighting.position: sighting for sighting in sightings[:following]}
        later = sightings[following : following + 1] if group.reads else []
        # If a modifier is applied twice, the higher one is running.
        candidates = sorted((*latest.values(), *later), key=lambda sighting: -sighting.position)
        for seen, position in candidates:
            between = self._heights[min(seen + 1, index) : max(seen, index) + 1]
            if 0 <= position < min(between) and position + group.words <= self._heights[index]:
                return position
        return None

    def _find_statement(self, index: int) -> int | None:
        """Return the nearest step of the same function at which the stack is in order.

        It isn't while arguments are decoded and results are returned. Those steps have the range of the whole function.
        """
        frame = self._sources.get(self._steps[index]).frame
        if frame is None:
            return None
        for other in itertools.chain(range(index, -1, -1), range(index + 1, len(self._steps))):
            if other % _STEPS_A_TURN == 0:
                give_way()
            found = self._sources.get(self._steps[other])
            if found.frame is frame and found.span is not None:
                is_entry = self._invocations[other] == other
                if is_entry or (found.is_stop and found.span[:2] != frame.function.span[:2]):
                    return other
        return None

    def iter_values(self, step: int) -> Iterator[LocalValue]:
        """Yield the variables that are in scope at a step, in the order of the source."""
        index = bisect_left(self._steps, step)
        statement = self._find_statement(index)
        span = None if statement is None else self._sources.get(self._steps[statement]).span
        if statement is None or span is None:
            return
        is_finished = statement < index and self._invocations[statement + 1] == self._invocations[statement]
        moment = statement + 1 if is_finished else statement
        state = self._sources.trace.get_step(self._steps[moment])
        for number, group in enumerate(self._groups):
            is_new = is_finished and group.declaration is not None and group.scope[:2] == span[2:4]
            if not (is_new or _contains(group.scope, span)):
                continue
            position = self._find_position(number, moment)
            if position is None:
                yield from map(LocalValue, group.variables if group.reads else ())
                continue
            for variable in group.variables:
                yield self._read(variable, state.stack[position : position + variable.words], state.memory)
                position += variable.words

    def _read(self, variable: LocalVariable, words: Sequence[int], memory: bytes) -> LocalValue:
        if variable.location == "storage":
            return LocalValue(variable, None, words[0])
        try:
            kind = read_parameter(variable.abi, self._artifact.enums).type
            if variable.location == "calldata":
                length = b"".join(word.to_bytes(WORD_BYTES) for word in words[1:])
                return LocalValue(variable, kind, decode_value(kind, length + self._data[words[0] :]))
            return LocalValue(variable, kind, _MemoryReader(memory).decode(kind, words[0]))
        except InvalidInput, InvalidEncoding:
            return LocalValue(variable)


class _MemoryReader:
    """In memory, each item or member takes a word: its value, or a pointer."""

    def __init__(self, memory: bytes) -> None:
        self._memory = memory
        self._words_left = MAX_WORDS

    def _read(self, start: int, size: int) -> bytes:
        self._words_left -= size // WORD_BYTES
        if self._words_left < 0:
            raise InvalidEncoding("value in memory", size, f"at most {MAX_WORDS} words")
        return self._memory[start : start + size].ljust(size, b"\0")

    def _read_words(self, start: int, count: int) -> list[int]:
        data = self._read(start, count * WORD_BYTES)
        return [int.from_bytes(data[at : at + WORD_BYTES]) for at in range(0, len(data), WORD_BYTES)]

    def decode(self, kind: AbiType, word: int) -> Any:
        """Return the value that a word is, or points to. Raises InvalidEncoding."""
        if isinstance(kind, Tuple):
            return tuple(map(self.decode, kind.items, self._read_words(word, len(kind.items)), strict=True))
        if isinstance(kind, Array) and kind.length >= 0:
            return tuple(self.decode(kind.item, item) for item in self._read_words(word, kind.length))
        if isinstance(kind, Elementary) and not is_dynamic(kind):
            return _decode_word(kind, word.to_bytes(WORD_BYTES))
        [length] = self._read_words(word, 1)
        if isinstance(kind, Array):
            return self.decode(Array(kind.item, length), word + WORD_BYTES)
        return decode_value(kind, self._read(word, WORD_BYTES + length))


def _decode_word(kind: Elementary, word: bytes) -> Any:
    """The bits that a type doesn't use may be anything, since solc clears them only when it has to."""
    if kind.kind == "bool":
        return any(word)
    if kind.kind == "bytes":
        return word[: kind.size]
    if kind.kind == "address":
        return word[-kind.size :]
    return int.from_bytes(word[-kind.size // 8 :], signed=kind.kind == "int")
