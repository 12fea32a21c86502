"""Disassembles bytecode into readable instructions.

Bytecode does not mark where code ends and data begins, so data after the last STOP or INVALID may be shown as
instructions.
"""

from dataclasses import dataclass

from chain.contracts.evm.jump_map import PUSH0, PUSH32
from chain.contracts.evm.opcodes import OPCODES, get_opcode_name


@dataclass(frozen=True, slots=True)
class Instruction:
    """An instruction and its position."""

    pc: int
    """Byte offset in the code."""
    opcode: int
    name: str
    operand: bytes = b""
    """Data of a PUSH, padded with zeros at the end of the code."""
    gas: int = 0
    """Minimum cost."""

    def __str__(self) -> str:
        return f"{self.pc:5d}  {self.name}" + (f" 0x{self.operand.hex()}" if self.operand else "")


def list_offsets(code: bytes) -> list[int]:
    """Return the position of each instruction in order."""
    offsets = list[int]()
    pc = 0
    end = len(code)
    while pc < end:
        offsets.append(pc)
        opcode = code[pc]
        pc += 1 + (opcode - PUSH0 if PUSH0 < opcode <= PUSH32 else 0)
    return offsets


def disassemble(code: bytes) -> list[Instruction]:
    """Return all instructions of a code in order."""
    instructions = []
    for pc in list_offsets(code):
        opcode = code[pc]
        row = OPCODES[code[pc]]
        size = opcode - PUSH0 if PUSH0 < opcode <= PUSH32 else 0
        operand = code[pc + 1 : pc + 1 + size].ljust(size, b"\0")
        instructions.append(
            Instruction(pc=pc, opcode=opcode, name=get_opcode_name(opcode), operand=operand, gas=row.gas if row else 0)
        )
    return instructions
