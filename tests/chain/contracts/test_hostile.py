"""Hostile contracts can't crash, hang or bloat the EVM, or the code that reads their artifact, ABI and events.
tests/bench/bench_hostile.py measures the time of each program. Here they run with little gas, and no test depends on a
clock.
"""

import json
import tracemalloc
from typing import Any

import pytest
from assembler import assemble
from hostile import ALICE, Case, build_hostile, build_pages, call_pages
from hypothesis import given
from hypothesis.strategies import binary, dictionaries, floats, integers, lists, none, recursive, sampled_from, text

from chain.contracts.abi import read_abi
from chain.contracts.artifact import MAX_ARTIFACT_BYTES, read_artifact
from chain.contracts.evm import Context, Log, Message, Mode, execute_message, frame
from chain.errors import ChainroomError, InvalidEncoding, InvalidInput
from chain.units import Address, Hash

CONTEXT = Context(number=300, time_s=1_000_000)
CASES = build_hostile()
SMALL = 60_000
"""Gas for each program."""
PER_GAS_BYTES = 40
"""Maximum memory per unit of gas: new memory costs 3 units per 32 bytes, and call data is kept beside it."""
FIXED_BYTES = 4 << 20


@pytest.mark.parametrize("name", CASES)
def test_every_hostile_program_ends_within_its_gas_and_does_the_same_in_every_mode(name: str) -> None:
    host, message = CASES[name].open(SMALL)
    result = execute_message(host, CONTEXT, message, write=False)
    assert 21_000 <= result.gas_used <= message.gas
    assert host == CASES[name].open(SMALL)[0]
    for mode in (Mode.PLAIN, Mode.EAGER):
        assert execute_message(host, CONTEXT, message, write=False, mode=mode) == result


@pytest.mark.parametrize(
    "name",
    ["memory, ever more", "memory, in calls", "returned bombs", "handed on data", "log, long", "sstore, new",
     "deep calls and writes", "long initcode", "create nothing", "tstore"],
)  # fmt: skip
def test_memory_expansion_costs_gas(name: str) -> None:
    gas = 200_000
    host, message = CASES[name].open(gas)
    frame.get_program.cache_clear()
    tracemalloc.start()
    execute_message(host, CONTEXT, message, write=False)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < FIXED_BYTES + PER_GAS_BYTES * gas


def test_code_is_analysed_once_per_message(monkeypatch: pytest.MonkeyPatch) -> None:
    """Many long contracts evict each other from the cache of translated code."""
    visited: list[int] = []
    real = frame.compute_jump_map

    def count(code: bytes) -> bytes:
        visited.append(len(code))
        return real(code)

    monkeypatch.setattr(frame, "compute_jump_map", count)
    frame.get_program.cache_clear()
    pages = build_pages(160)
    host, message = Case(call_pages(160), pages).open(900_000)
    result = execute_message(host, CONTEXT, message, write=False)
    assert result.gas_used > 700_000
    assert len(visited) <= len(pages) + 1


def test_validates_every_jump_destination() -> None:
    for target in (1, 5, 6, 2**255, 2**256 - 1):
        host, message = Case(assemble(target, "JUMP", "JUMPDEST")).open(SMALL)
        assert str(execute_message(host, CONTEXT, message).error) == "jump to no JUMPDEST"


@given(code=binary(max_size=400), data=binary(max_size=80))
def test_arbitrary_code_never_crashes_the_evm(code: bytes, data: bytes) -> None:
    """Called as a contract, and run as initcode."""
    host, message = Case(code, data=data).open(SMALL)
    called = execute_message(host, CONTEXT, message)
    created = execute_message(host, CONTEXT, Message(ALICE, None, 200_000, 0, code))
    assert called.success is (called.error is None)
    assert created.success is (created.error is None)


# What comes in files and answers -----------------------------------------------------------------------------------

JSON = recursive(
    none() | integers(-9, 2**70) | floats(allow_nan=False) | text(max_size=8),
    lambda inner: lists(inner, max_size=3) | dictionaries(text(max_size=6), inner, max_size=3),
    max_leaves=8,
)
KEYS = (
    "abi", "bytecode", "deployedBytecode", "contracts", "evm", "spans", "creationSpans", "reasons", "variables",
    "layout", "storageLayout", "source_map", "source_map_runtime", "source", "compiler", "contractName", "version",
    "imports", "jumps", "links", "linkReferences", "sources", "input", "output", "deployedSourceMap", "id",
)  # fmt: skip


@given(document=dictionaries(sampled_from(["x", *KEYS]), JSON, max_size=6))
def test_arbitrary_artifacts_never_crash_the_reader(document: dict[str, Any]) -> None:
    for given_document in (document, {"abi": [], "bytecode": "0x00"} | document):
        try:
            artifact = read_artifact(json.dumps(given_document).encode())
        except ChainroomError:
            continue
        assert artifact.bytecode
        artifact.to_json()


@pytest.mark.parametrize(
    "data",
    [
        b"[" * 100_000,
        b'{"abi":' * 50_000,
        b'{"abi": [], "bytecode": "' + b"0" * 200_000 + b'"}',
        b'{"abi": [], "bytecode": 1e999}',
        b"\xff\xfe\x00",
        b" " * (MAX_ARTIFACT_BYTES + 1),
    ],
    ids=["lists", "tables", "long code", "number", "no text", "too long"],
)
def test_rejects_json_bombs(data: bytes) -> None:
    with pytest.raises(InvalidInput):
        read_artifact(data)


def build_function(kind: str) -> Any:
    abi = read_abi([{"type": "function", "name": "f", "inputs": [], "outputs": [{"name": "", "type": kind}]}])
    return abi.get_function("f")


@pytest.mark.parametrize("kind", ["uint256[]", "uint256[][]", "bytes", "string[]", "uint8[][][][]", "bool[1000][]"])
@pytest.mark.parametrize("length", [2**32, 2**64, 2**255])
def test_rejects_return_data_with_a_huge_length(kind: str, length: int) -> None:
    answer = (32).to_bytes(32) + length.to_bytes(32) + bytes(64)
    with pytest.raises(InvalidEncoding):
        build_function(kind).decode_output(answer)


def test_bounds_self_referential_return_data() -> None:
    """Nested lists that all point to the same place: 32 × 32 × 32 … elements in a kilobyte."""
    answer = (32).to_bytes(32) + (30).to_bytes(32) + bytes(32) * 30
    for depth in range(1, 7):
        tracemalloc.start()
        try:
            build_function("uint256" + "[]" * depth).decode_output(answer)
        except InvalidEncoding:
            pass
        finally:
            peak = tracemalloc.get_traced_memory()[1]
            tracemalloc.stop()
        assert peak < 8 << 20


@given(data=binary(max_size=300))
def test_arbitrary_return_data_never_crashes_the_decoder(data: bytes) -> None:
    for kind in ("uint256[]", "string[]", "bytes32[][2]", "int8", "bool"):
        try:
            build_function(kind).decode_output(data)
        except InvalidEncoding:
            continue


def test_names_with_markup_stay_text() -> None:
    """An event's name and values come from the contract's author, and are shown unchanged."""
    from app.base.text import clean
    from app.run.address_holders import Holders
    from app.run.contracts.contracts import describe_log
    from chain.crypto.keccak import compute_keccak

    name = "[red]x[/red]\x1b[31m\n"
    abi = read_abi([{"type": "event", "name": name, "inputs": [{"name": "[b]", "type": "string", "indexed": False}]}])
    data = (32).to_bytes(32) + (7).to_bytes(32) + b"[/b]\x1b\r\n".ljust(32, b"\0")
    log = Log(Address(bytes(20)), (Hash(compute_keccak(f"{name}(string)".encode())),), data)
    holders: Any = type("Nobody", (Holders,), {"__init__": lambda self: None})()
    shown, values = describe_log(log, abi, holders)
    for cleaned in (clean(shown, 60), clean(values, 60)):
        assert "\x1b" not in cleaned
        assert "\n" not in cleaned
    assert "[red]x[/red]" in clean(shown, 60)
