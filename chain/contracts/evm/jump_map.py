"""The valid jump destinations of bytecode."""

from typing import Final

JUMPDEST: Final = 0x5B
PUSH0: Final = 0x5F
PUSH32: Final = 0x7F


def compute_jump_map(code: bytes) -> bytes:
    """Return a map of the code with 1 for each valid jump destination, else 0 (Yellow Paper, section 9.4.3)."""
    marks = bytearray(len(code))
    pc = 0
    end = len(code)
    while pc < end:
        opcode = code[pc]
        if opcode == JUMPDEST:
            marks[pc] = 1
        elif PUSH0 < opcode <= PUSH32:
            pc += opcode - PUSH0
        pc += 1
    return bytes(marks)
