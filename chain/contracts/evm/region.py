"""Finds the part of a program that is translated as one function: the blocks that have run after an entry.

The search knows only the height of the stack and the return addresses on it. Code that is reached with different ones
becomes a separate block each time. So internal functions are inlined, and each stack slot can be a variable.
"""

from collections import deque
from dataclasses import dataclass, field
from typing import Final

from chain.contracts.evm.frame import AnalysedCode
from chain.contracts.evm.jump_map import JUMPDEST, PUSH0, PUSH32
from chain.contracts.evm.line import SymbolicWord, TraceBuilder, make_constant
from chain.contracts.evm.opcodes import OPCODES, OPCODES_OF, Kind, Opcode

JUMPS: Final = ("JUMP", "JUMPI")
_MAX_BLOCK: Final = 64
"""Maximum number of opcodes in a block."""
_SIZES: Final = {row.name: 1 if row.kind is Kind.MOVE else 4 for row in OPCODES if row}
"""The work of translating an opcode."""
_SIZES.update(MLOAD=8, MSTORE=12, MCOPY=60)
_WORDS_PER_SIZE: Final = 6
"""Each block may also write the whole stack."""
_MAX_UNROLLED: Final = 1000
"""The size up to which recursive calls are inlined too."""
_UNKNOWN: Final = SymbolicWord()

Addresses = tuple[tuple[int, int], ...]
"""Constants that may be return addresses, each after its height on the stack."""


@dataclass(slots=True, eq=False)
class BasicBlock:
    """Opcodes that always run together, for one shape of the stack."""

    pc: int
    height: int
    """Of the stack at its start, relative to the region's entry."""
    addresses: Addresses
    opcodes: list[tuple[Opcode, int]] = field(default_factory=list)
    """With their positions. Empty if the block is outside the region."""
    taken: BasicBlock | None = None
    """The target of its jump, if that is known and valid."""
    following: BasicBlock | None = None
    """The block after it, if it can fall through."""
    predecessors: int = 0


class CodeRegion:
    """The blocks nearest to an entry, up to a size. Unless ``eager``, only branches that have been taken count."""

    def __init__(self, program: AnalysedCode, entry: int, limit: int, eager: bool) -> None:
        self.below = 0
        """Number of words that it accesses below the top of the stack at its entry."""
        self.highest = 0
        """Maximum height of the stack, relative to its entry."""
        self.size = 0
        """The work of translating it."""
        self._program = program
        self._eager = eager
        self._blocks: dict[tuple[int, int, Addresses], BasicBlock] = {}
        self._waiting: deque[tuple[BasicBlock, list[SymbolicWord]]] = deque()
        self.entry = self._link(TraceBuilder(program), entry, is_certain=True)
        size = 0
        while self._waiting and self.size <= limit:
            block, stack = self._waiting.popleft()
            self._explore(block, stack)
            size += sum(_SIZES[row.name] for row, _ in block.opcodes)
            self.size = size + len(self._blocks) * (self.below + self.highest) // _WORDS_PER_SIZE

    def _has_run(self, pc: int) -> bool:
        return self._eager or pc in self._program.visits

    def _link(self, line: TraceBuilder, pc: int, is_certain: bool) -> BasicBlock:
        """Return the block at a position for the current stack."""
        addresses = tuple(
            (height, word.constant)
            for height, word in enumerate(line.stack, -line.below)
            if word.constant in self._program.jump_destinations
        )
        key = pc, len(line.stack) - line.below, addresses
        block = self._blocks.get(key)
        if block is None:
            block = self._blocks[key] = BasicBlock(*key)
            is_endless = self.size > _MAX_UNROLLED and _is_recursive(addresses)
            if (is_certain or self._has_run(pc)) and not is_endless:
                stack = [_UNKNOWN] * len(line.stack)
                for height, address in addresses:
                    stack[line.below + height] = make_constant(address)
                self._waiting.append((block, stack))
        block.predecessors += 1
        return block

    def _explore(self, block: BasicBlock, stack: list[SymbolicWord]) -> None:
        """Read a block, and link it to its successors."""
        block.opcodes, end = _read_block(self._program, block.pc)
        if not block.opcodes:
            return
        line = TraceBuilder(self._program)
        line.stack = stack
        line.below = len(stack) - block.height
        words = []
        for row, pc in block.opcodes:
            words = self._apply(line, row, pc)
        self.below = max(self.below, line.below)
        self.highest = max(self.highest, line.highest)
        last = block.opcodes[-1][0]
        target = words[0].constant if last.name in JUMPS else None
        if last.name != "JUMP" and last.kind is not Kind.BRANCH:
            block.following = self._link(line, end, is_certain=last.name != "JUMPI")
        if target is not None and self._program.is_jump_destination(target):
            block.taken = self._link(line, target, is_certain=last.name == "JUMP")

    def _apply(self, line: TraceBuilder, row: Opcode, pc: int) -> list[SymbolicWord]:
        """Apply an opcode to the stack, and return its operands."""
        if row.kind is Kind.MOVE and row.name not in JUMPS:
            line.move(row, pc)
            if self._eager and line.stack and line.stack[-1].constant is not None:
                self._program.is_jump_destination(line.stack[-1].constant)  # no run has registered it
            return []
        words = [line.pop() for _ in range(row.pops)]
        if row.name == "AND" and words[0].constant is not None and words[1].constant is not None:
            line.push(make_constant(words[0].constant & words[1].constant))  # Solidity masks function addresses
        elif row.pushes:
            line.push(_UNKNOWN)
        return words


def _is_recursive(addresses: Addresses) -> bool:
    """Return whether the latest return address is on the stack twice."""
    return any(address == addresses[-1][1] for _, address in addresses[:-1])


def _read_block(program: AnalysedCode, pc: int) -> tuple[list[tuple[Opcode, int]], int]:
    """Return the opcodes of the block that starts at ``pc``, and the position after them."""
    rows = OPCODES_OF[program.fork]
    opcodes: list[tuple[Opcode, int]] = []
    while len(opcodes) < _MAX_BLOCK:
        row = rows[program.padded[pc]]
        if row is None or (opcodes and row.byte == JUMPDEST):
            break
        opcodes.append((row, pc))
        pc += 1 + (row.byte - PUSH0 if PUSH0 < row.byte <= PUSH32 else 0)
        if row.kind is Kind.BRANCH or row.name in JUMPS:
            break
    return opcodes, pc
