"""Steps, writes, gas and reverts are on the lines that make them, whatever the optimiser did to the source map."""

import json
from dataclasses import replace
from functools import partial

import pytest
from builds import MODES, read_bank, read_jar
from stage import ALICE, BOB, Contract, Stage

from chain.contracts.artifact import Artifact, find_artifact, read_artifact, read_artifacts
from chain.contracts.evm import Context, Message
from chain.contracts.library import load_artifact
from chain.contracts.source_steps import SourceSteps
from chain.contracts.tracer import trace_message

CREDIT = ["/* größer → */ balances[who] += amount;", "total += amount;", *["history.push(amount);"] * 2]


class Bank:
    """The bank, deployed with its library and a proxy. Its artifacts have been stored and read again, as in a run."""

    def __init__(self, build: dict) -> None:
        stored = (json.dumps(artifact.to_json()).encode() for artifact in read_artifacts(build))
        self.artifacts = {artifact.name: artifact for artifact in map(read_artifact, stored)}
        self.find = partial(find_artifact, self.artifacts.values())
        self.stage = Stage()
        fee = self.stage.deploy(self.artifacts["Fee"], ALICE)
        self.bank = self.stage.deploy(self.artifacts["Bank"].link({"Fee": fee.address}), ALICE, 1000)
        proxy = self.stage.deploy(self.artifacts["Proxy"], ALICE, self.bank)
        self.proxy = self.stage.attach(self.bank.artifact, proxy.address)

    def trace(self, name: str, *values: object) -> SourceSteps:
        return trace_call(self.proxy, list(self.artifacts.values()), name, *values)


def trace_call(
    contract: Contract, artifacts: list[Artifact], name: str, *values: object, value: int = 0
) -> SourceSteps:
    data = contract.artifact.abi.get_function(name).encode_call(values)
    trace = trace_message(contract.stage.host, Context(), Message(ALICE, contract.address, 10**6, value, data))
    return SourceSteps(trace, partial(find_artifact, artifacts))


def list_writes(steps: SourceSteps) -> list[str | None]:
    lines = (steps.find_line(change.step) for change in steps.trace.storage_changes)
    return [line and line.text for line in lines]


def list_stack(steps: SourceSteps, step: int) -> list[str]:
    return [f"{entry.function}:{entry.span and entry.span.line}" for entry in steps.iter_stack(step)]


@pytest.fixture(params=MODES)
def bank(request) -> Bank:
    return Bank(read_bank(request.param))


def test_every_write_is_on_the_line_that_makes_it(bank):
    """The optimiser shares code between ``total += amount`` and ``total -= amount``; via IR, no write has a line."""
    writes = list_writes(bank.trace("countDown", 2))
    assert writes == ["total++;"] * 2
    bank.bank.send(ALICE, "deposit", 200)
    steps = trace_call(bank.bank, list(bank.artifacts.values()), "pay", BOB, 5)
    debit = ["balances[who] -= amount;", "total -= amount;"]
    assert list_writes(steps) == ["busy = true;", *debit, *CREDIT, "busy = false;"]
    steps = trace_call(bank.bank, list(bank.artifacts.values()), "annotate", "x" * 40)
    assert list(dict.fromkeys(list_writes(steps))) == ["note = text;", "delete deposits;", "history.pop();"]


def test_the_gas_of_a_write_is_on_its_line(bank):
    steps = bank.trace("deposit", 200)
    code = steps.trace.calls[1].code
    gas = steps.compute_gas(code)
    for change in steps.trace.storage_changes:
        span = steps.get(change.step).span
        assert gas[span.file, span.line] >= steps.trace.costs[change.step]
    assert sum(gas.values()) == steps.trace.calls[1].gas_used - steps.trace.calls[2].gas_used
    assert gas[None] < sum(gas.values()) / 10


def test_names_the_writes_of_a_proxy_by_the_layout_of_its_implementation(bank):
    steps = bank.trace("deposit", 200)
    assert {change.address for change in steps.trace.storage_changes} == {bank.proxy.address}
    names = [steps.find_values(change)[0].path[0] for change in steps.trace.storage_changes]
    assert list(dict.fromkeys(names)) == ["busy", "balances", "total", "history", "deposits"]


def test_the_stack_has_the_functions_of_all_files_and_calls(bank):
    steps = bank.trace("deposit", 200)
    first, second, *_ = steps.trace.storage_changes
    assert [name.partition(":")[0] for name in list_stack(steps, first.step)] == [
        "Owned.guarded",
        "Bank.deposit",
        "Proxy.fallback",
    ]
    stack = list_stack(steps, second.step)
    assert stack[0] == "Books._credit:33"
    assert stack[1].startswith("Bank._credit:")
    assert stack[2] == "Bank.deposit:22"
    library = steps.trace.calls[2]
    assert list_stack(steps, library.last_step)[1] == "Bank.deposit:21"
    assert steps.get_depth(second.step) == 3


def test_counts_each_call_of_a_recursive_function(bank):
    steps = bank.trace("countDown", 3)
    assert [steps.get_depth(change.step) for change in steps.trace.storage_changes] == [3, 2, 1]


def test_follows_a_constructor_into_an_inherited_function(bank):
    message = Message(ALICE, None, 10**7, data=bank.bank.artifact.bytecode + bytes(32))
    steps = SourceSteps(trace_message(bank.stage.host, Context(), message), bank.find)
    (write,) = steps.trace.storage_changes
    assert list_stack(steps, write.step) == ["Owned._setOwner:16", "Bank.constructor:16"]


@pytest.mark.parametrize(
    ("name", "values", "line"),
    [("pay", (BOB, 5), "Books.sol:39"), ("deposit", (13,), "Books.sol:20"), ("deposit", (2000,), "Bank.sol:20")],
)
def test_finds_the_line_of_a_revert(bank, name, values, line):
    steps = trace_call(bank.bank, list(bank.artifacts.values()), name, *values)
    assert str(SourceSteps(steps.trace, bank.find).failed_line) == line


def test_a_panic_is_on_a_line_that_can_raise_it(bank):
    """Even if the compiler has mapped none of that line's code."""
    artifact = bank.artifacts["Bank"]
    spans = {pc: span for pc, span in artifact.spans.items() if (span.file, span.line) != (0, 34)}
    steps = trace_call(bank.bank, [], "annotate", "empty")
    assert (
        str(SourceSteps(steps.trace, partial(find_artifact, [replace(artifact, spans=spans)])).failed_line)
        == "Bank.sol:34"
    )


def test_a_revert_without_source_is_on_the_line_of_the_call(bank):
    steps = trace_call(bank.bank, [], "deposit", 13)
    assert str(SourceSteps(steps.trace, partial(find_artifact, [bank.artifacts["Bank"]])).failed_line) == "Bank.sol:21"


def test_a_write_that_cannot_be_located_is_unmapped():
    """Via IR and without a layout, nothing tells which statement a write belongs to."""
    build = read_bank("ir")
    for source in build["output"]["sources"].values():
        del source["ast"]
    assert list_writes(Bank(build).trace("deposit", 200))[0] is None


def test_counts_columns_in_characters():
    bank = Bank(read_bank("plain"))
    steps = bank.trace("deposit", 200)
    span = steps.get(steps.trace.storage_changes[1].step).span
    line = bank.artifacts["Bank"].sources[span.file].text.split("\n")[span.line - 1]
    assert line[span.column : span.end_column] == "balances[who] += amount"


def test_vypers_write_comes_before_the_call_on_the_next_line():
    stage = Stage()
    artifacts = [load_artifact("naive_vault"), load_artifact("reentrancy_thief")]
    vault = stage.deploy("naive_vault", BOB)
    vault.send(BOB, "deposit", value=3)
    thief = stage.deploy("reentrancy_thief", ALICE, vault)
    steps = trace_call(thief, artifacts, "rob", value=1)
    own = [change for change in steps.trace.storage_changes if change.address == thief.address]
    assert any(steps.find_values(change)[0].path == ("calls",) for change in own)
    for change in own:
        assert steps.find_line(change.step).text.startswith(f"self.{steps.find_values(change)[0].path[0]} ")


def test_follows_vyper_into_a_module():
    jar = read_artifact(read_jar())
    contract = Stage().deploy(jar, ALICE)
    contract.send(ALICE, "put", 1)
    steps = trace_call(contract, [jar], "put", 2)
    writes = steps.trace.storage_changes
    assert [str(steps.find_line(change.step)) for change in writes] == [
        "jar.vy:11",
        "tally.vy:8",
        "tally.vy:9",
        "jar.vy:13",
    ]
    assert steps.find_values(writes[1])[0].path == ("tally.count",)
    assert [str(entry.function) for entry in steps.iter_stack(writes[1].step)] == ["tally._add", "jar.put"]
    failed = trace_call(contract, [jar], "put", 13).trace
    assert str(SourceSteps(failed, partial(find_artifact, [jar])).failed_line) == "tally.vy:7"


def test_a_module_without_source_is_unmapped():
    build = read_jar()
    del build["input"]["sources"]["tally.vy"]
    jar = read_artifact(build)
    steps = trace_call(Stage().deploy(jar, ALICE), [jar], "put", 2)
    assert list_writes(steps) == [None, None, "self.last = amount"]
