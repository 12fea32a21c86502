"""Translated code does exactly what the interpreter does, at every gas limit."""

import os
from itertools import count, product
from random import Random

import pytest
from assembler import assemble, return_stack
from programs import EDGES

from chain.contracts.evm import (
    Account,
    Context,
    MemoryHost,
    Message,
    Mode,
    Result,
    execute_message,
    interpreter,
    translate,
)
from chain.contracts.evm.frame import get_program, set_give_way
from chain.contracts.evm.opcodes import OPCODES, Opcode
from chain.units import Address

ALICE = Address(b"\xaa" * 20)
CONTRACT = Address(b"\xc1" * 20)
PROGRAMS = 3000 if os.environ.get("CHAINROOM_FULL") else 120
ARITHMETIC = [row for row in OPCODES[0x01:0x1F] if row]
STATEMENTS = (
    (0, "MLOAD", "ADD"),
    (32, "MLOAD", "XOR"),
    ("DUP1", 0, "MSTORE"),
    ("DUP2", 64, "MSTORE"),
    ("DUP1", 33, "MSTORE"),
    ("DUP1", 6400, "MSTORE"),
    (50, "MLOAD", "SUB"),
    ("DUP1", "DUP3", 127, "AND", "MSTORE"),
    ("DUP1", "DUP3", 96, "AND", "MSTORE"),
    ("DUP1", "MSIZE", "MSTORE"),
    ("DUP1", "DUP1", 0xFFE0, "AND", "MSTORE"),
    ("DUP1", 255, "AND", "MLOAD", "ADD"),
    ("DUP2", 224, "AND", "MLOAD", "ADD"),
    ("DUP1", 40, "MSTORE8"),
    (64, 0, "KECCAK256", "ADD"),
    (32, 96, "KECCAK256", "ADD"),
    (70, 3, "KECCAK256", "ADD"),
    (5000, 0, "KECCAK256", "ADD"),
    (32, 4, 64, "CALLDATACOPY"),
    (40, 0, 64, "MCOPY"),
    (40, 64, 10, "MCOPY"),
    (96, 0, 32, "MCOPY"),
    (64, "DUP2", 127, "AND", "DUP4", 96, "AND", "MCOPY"),
    (256, 64, 0, "MCOPY"),
    (256, 0, 6400, "MCOPY"),
    (64, 6400, 128, "MCOPY"),
    (33, 30, 64, 64, 4, "GAS", "STATICCALL", "ADD"),
    (8, 0, 60, "RETURNDATACOPY"),
    ("DUP1", 96, 0, "LOG1"),
    (1000003, "SWAP1", "MOD"),
    (3, "MUL"),
    ("DUP1", "DUP1", 1, "AND", 2**255, "MUL", 2, "MUL", 64, "ADD", "MSTORE"),
    ("DUP1", 1, "AND", 255, "SHL", "DUP1", "ADD", "MLOAD", "ADD"),
    ("SWAP1",),
    ("GAS", "ADD"),
    ("MSIZE", "ADD"),
    (1, "SLOAD", "ADD"),
    ("DUP1", 1, "SSTORE"),
    ("DUP1", 31, "AND", "ISZERO", "@end", "JUMPI"),
    ("DUP1", 63, "AND", "ISZERO", "DUP2", "JUMPI"),
)
"""Statements on two words of the stack."""
Items = list[int | str]


def run(code: bytes, gas: int, mode: Mode = Mode.AUTO, data: bytes = bytes(range(64))) -> Result:
    host = MemoryHost(accounts={ALICE: Account(0, 0), CONTRACT: Account(1, 0)}, codes={CONTRACT: code})
    return execute_message(host, Context(number=1), Message(ALICE, CONTRACT, gas, data=data), mode=mode)


class StructuredWriter:
    """Writes a random program with branches, loops and internal functions, which returns its stack and memory."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.statements = random.sample(STATEMENTS, 6)  # few, so that they meet
        self.labels = count()

    def write_word(self, above: int = 0, depth: int = 0) -> Items:
        """Push a word, with ``above`` words on top of the program's two."""
        random = self.random
        if depth > 2 or random.random() < 0.3:
            return [random.choice((random.choice(EDGES), f"DUP{above + 1}", f"DUP{above + 2}"))]
        row = random.choice(ARITHMETIC)
        return [*(item for index in range(row.pops) for item in self.write_word(above + index, depth + 1)), row.name]

    def write_block(self, depth: int) -> Items:
        return [item for _ in range(self.random.randrange(1, 4)) for item in self.write_statement(depth)]

    def write_statement(self, depth: int) -> Items:
        label = next(self.labels)
        kind = self.random.randrange(9 if depth < 3 else 5)
        if kind < 4:
            return list(self.random.choice(self.statements))
        if kind == 4:
            return [*self.write_word(), "ADD"]
        if kind == 5:
            return [f"@{label}", "SWAP2", f"@function{self.random.randrange(2)}", "JUMP", f":{label}"]
        body = self.write_block(depth + 1)
        if kind == 6:
            return [*self.write_word(), f"@{label}", "JUMPI", *body, f":{label}"]
        if kind == 7:
            other = [f":{label}", *self.write_block(depth + 1), f":after{label}"]
            return ["DUP1", 4, "AND", f"@{label}", "JUMPI", *body, f"@after{label}", "JUMP", *other]
        return self.write_loop(body, rounds=3, counter=320 + 32 * depth)

    def write_loop(self, body: Items, rounds: int, counter: int) -> Items:
        label = next(self.labels)
        step = (1, counter, "MLOAD", "SUB", "DUP1", counter, "MSTORE", f"@{label}", "JUMPI")
        return [rounds, counter, "MSTORE", f":{label}", *body, *step]

    def write(self) -> bytes:
        loop = self.write_loop(self.write_block(0) + self.write_block(0), rounds=12, counter=288)
        end = (":end", 160, "MSTORE", 192, "MSTORE", 288, 0, "RETURN")
        plain = (":function0", *self.write_block(3), "SWAP1", "SWAP2", "JUMP")
        call = ("@back", "SWAP2", 1, "ADD", "@function1", "JUMP")
        recursive = (":function1", "DUP1", 3, "AND", "ISZERO", "@back", "JUMPI", "SWAP1", "SWAP1", *call)
        start = (0, "CALLDATALOAD", self.random.choice(EDGES))
        return assemble(*start, *loop, *end, *plain, *recursive, ":back", "SWAP1", "SWAP2", "JUMP")


def test_random_programs_match_the_interpreter(monkeypatch: pytest.MonkeyPatch) -> None:
    """Also with small regions, and the interpreter between them."""
    successes = 0
    for seed in range(PROGRAMS):
        random = Random(seed)
        monkeypatch.setattr(interpreter, "_MIN_CREDIT", random.choice((40, 400)))
        monkeypatch.setattr(interpreter, "_PRICE", random.choice((1, 16)))
        monkeypatch.setattr(translate, "_MAX_REGION", random.choice((20, 100, 6000)))
        code = StructuredWriter(random).write()
        ample = run(code, 200_000, Mode.PLAIN)
        successes += ample.success
        needed = ample.gas_needed or 60_000
        limits = (200_000, needed, needed - 1, random.randrange(23_000, 200_000), (needed + 23_000) // 2)
        expected = {gas: run(code, gas, Mode.PLAIN) for gas in limits if gas >= 24_000}
        for mode in (Mode.AUTO, Mode.EAGER):
            get_program.cache_clear()
            assert {gas: run(code, gas, mode) for gas in expected} == expected, seed
    assert successes > PROGRAMS // 2


@pytest.mark.parametrize("row", ARITHMETIC, ids=lambda row: row.name)
def test_arithmetic_matches_the_interpreter(row: Opcode) -> None:
    """Each operand is a variable, a variable with a known bound, a condition, an unreduced product or a constant."""
    random = Random(row.byte)
    values = (0, 1, 2, 30, 31, 32, 127, 128, 255, 256, 2**255 - 1, 2**255, 2**256 - 129, 2**256 - 128, 2**256 - 1)
    changes = ((), (255, "AND"), (1, "SHR"), ("ISZERO",), (3, "MUL"))
    forms = [
        [(32 * index, "CALLDATALOAD", *change) for change in changes] + [(value,) for value in values]
        for index in range(row.pops)
    ]
    combinations = [operands for operands in product(*forms) if any(len(operand) > 1 for operand in operands)]
    chosen = random.sample(combinations, min(len(combinations), 140))
    code = b"".join(assemble(*(item for operand in operands for item in operand), row.name) for operands in chosen)
    code += return_stack(len(chosen))
    inputs = list(product(values, repeat=row.pops))
    for words in random.sample(inputs, min(len(inputs), PROGRAMS // 4)):
        data = b"".join(word.to_bytes(32) for word in words)
        assert run(code, 10**6, Mode.EAGER, data) == run(code, 10**6, Mode.PLAIN, data), words


def test_a_load_sees_every_overlapping_store() -> None:
    """Offsets are constant or variable, and aligned or not."""
    offsets = [(32,), (40,), ("DUP2",), ("DUP2", 8, "ADD"), ("DUP2", 32, "ADD")]
    for first, second in product(offsets, repeat=2):
        stores = (2**256 - 3, *first, "MSTORE", 2**200 + 5, *second, "MSTORE")
        code = assemble(0, "CALLDATALOAD", *stores, 0, *first, "MLOAD", 0, "MSTORE", 128, 0, "RETURN")
        for start in (0, 24, 32):
            data = start.to_bytes(32)
            assert run(code, 10**5, Mode.EAGER, data) == run(code, 10**5, Mode.PLAIN, data), (first, second, start)


def test_a_loop_with_branches_and_calls_stays_in_its_region() -> None:
    """It leaves only to give other work a turn."""
    body = ("@back", "DUP2", "@function", "JUMP", ":back", 1, "SWAP1", "SUB", "DUP1", "@again", "JUMPI", "STOP")
    function = (":function", 1, "AND", "@odd", "JUMPI", "PC", "POP", ":odd", "JUMP")
    code = assemble(20_000, ":again", *body, *function)
    assert run(code, 10**7).success
    turns = []
    set_give_way(lambda: turns.append(1))
    try:
        assert run(code, 10**7).success
    finally:
        set_give_way(None)
    assert 10 < len(turns) < 200


@pytest.mark.parametrize("mode", [Mode.AUTO, Mode.EAGER])
def test_translates_deeply_nested_branches(mode: Mode) -> None:
    tests = [("CALLDATASIZE", number, "EQ", f"@{number}", "JUMPI") for number in range(150)]
    ends = [(f":{number}", number, "@end", "JUMP") for number in range(150)]
    inverted = [("CALLDATASIZE", number, "LT", f"@on{number}", "JUMPI", "STOP", f":on{number}") for number in range(60)]
    code = assemble(*(item for part in (*inverted, *tests, *ends) for item in part), ":end") + return_stack()
    for size in range(0, 150, 7):
        assert run(code, 10**5, mode, bytes(size)) == run(code, 10**5, Mode.PLAIN, bytes(size))
