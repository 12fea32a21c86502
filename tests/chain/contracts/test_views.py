"""An earlier result of a view function is used only where a new one would be the same."""

from dataclasses import replace

import pytest
from assembler import assemble

from chain.contracts.evm.host import Account, Context, MemoryHost
from chain.contracts.evm.message import Message, Mode
from chain.contracts.evm.opcodes import OPCODES
from chain.contracts.evm.transaction import Known, execute_message, execute_view
from chain.units import Address, Hash

ONE, OTHER = (Address(bytes([byte]) * 20) for byte in (1, 2))
VIEW = Address(bytes(19) + b"\x99")
ASK = Message(ONE, VIEW, 100_000)
RETURN = 0, "MSTORE", 32, 0, "RETURN"
BEFORE = Context(1, 400, 10, ONE, 10**7, Hash(b"a" * 32), 1, 2, 3)
AFTER = Context(1, 401, 20, OTHER, 10**8, Hash(b"b" * 32), 4, 5, 6)
ASKING = {row.name: row.pops for row in OPCODES[0x30:0x4B] if row and row.pushes}
"""The opcodes that read more than code, stack and storage, with their number of operands."""


def build_host(code: bytes, balance: int = 0, word: int = 0) -> MemoryHost:
    return MemoryHost({VIEW: Account(1, balance)}, {VIEW: code}, {VIEW: {0: word}}, {399: Hash(bytes([balance]) * 32)})


@pytest.mark.parametrize("is_hot", [False, True])
@pytest.mark.parametrize("name", ASKING)
def test_never_caches_results_that_depend_on_sender_block_or_balance(name: str, is_hot: bool) -> None:
    operand = {"BLOCKHASH": 399, "CALLDATALOAD": 0, "BLOBHASH": 0}.get(name, "ADDRESS")
    code = assemble(*[operand] * ASKING[name], name, *RETURN)
    known = Known()
    if is_hot:
        execute_message(build_host(code), BEFORE, ASK, mode=Mode.EAGER)
    for host, context, sender in ((build_host(code, 5), BEFORE, ONE), (build_host(code, 6), AFTER, OTHER)):
        message = replace(ASK, sender=sender)
        expected = execute_message(host, context, message, write=False)
        assert expected.success
        assert execute_view(host, context, message, known) == expected


def test_caches_a_result_until_its_inputs_change() -> None:
    code = assemble(0, "SLOAD", *RETURN)
    known = Known()
    first = execute_view(build_host(code, 1, 7), BEFORE, ASK, known)
    assert int.from_bytes(first.output) == 7
    assert execute_view(build_host(code, 2, 7), AFTER, replace(ASK, sender=OTHER), known) is first
    assert int.from_bytes(execute_view(build_host(code, 1, 8), BEFORE, ASK, known).output) == 8
    assert int.from_bytes(execute_view(build_host(assemble("MSIZE", *RETURN), 1, 8), BEFORE, ASK, known).output) == 0
