"""The debugger's models: any past transaction of a run with contracts can be stepped through, both ways."""

import pytest

from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.contracts.contracts import (
    ContractLibrary,
    build_call_table,
    build_contract_fields,
    build_deployed_row,
    build_event_table,
    get_contract_index,
    get_interactions,
    list_deployed,
)
from app.run.contracts.debugger import open_debugger
from app.run.contracts.storage import build_storage_table
from app.run.contracts.values import format_integer
from app.views.contracts.debugger_panels import (
    build_gas_notes,
    build_marked,
    build_step_fields,
    build_tables,
    describe_change,
)
from app.views.contracts.opcodes import explain_opcode
from chain.contracts.evm.opcodes import get_opcode_name
from chain.contracts.storage_places import StorageValue
from chain.contracts.tracer import StorageChange
from chain.scenario import build, convert_scenario
from chain.units import MINUTE, Address, TimeUs

TABLE = {
    "name": "token-test",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "token", "people": 4, "rate_per_s": 0.2}],
}


@pytest.fixture(scope="module")
def world():
    simulation = build(convert_scenario(TABLE), 3)
    simulation.run_until(TimeUs(35 * MINUTE), 10**9)
    return simulation.world


@pytest.fixture(scope="module")
def contracts(world):
    return list_deployed(world, world.now_us, ContractLibrary(), Holders(world))


def list_rows(debugger, name, holders):
    table = build_tables(debugger, holders)[name]
    return [table.get_row(index) for index in range(table.count)]


def open_calls(world, contract, name):
    """Return debuggers for the first ten calls of a function."""
    function = contract.artifact.abi.get_function(name)
    calls = [
        interaction
        for interaction in contract.interactions
        if getattr(interaction.signed.transaction.action, "data", b"")[:4] == function.selector
    ]
    return [open_debugger(world, call.block.hash, call.position, ContractLibrary()) for call in calls[:10]]


def test_recognizes_deployed_contracts_by_their_code(world, contracts):
    assert [contract.name for contract in contracts] == ["token", "token sale"]
    assert [contract.artifact.name for contract in contracts] == ["token", "token_sale"]
    assert list_deployed(world, TimeUs(0), ContractLibrary(), Holders(world)) == ()


def test_contract_tables_describe_calls_and_events(world, contracts):
    holders = Holders(world)
    state = world.ledger.state(world.get_canonical().hash)
    token, sale = contracts
    calls = build_call_table(world, sale, holders)
    event_table = build_event_table(token, holders)
    texts = [calls.get_row(row)[3].text for row in reversed(range(calls.count))]
    assert texts[0] == "created"
    assert texts[1] == "start()"
    assert "buy() with 5 CR" in texts
    events = [event_table.get_row(row) for row in range(event_table.count)]
    assert events[-1][1].text == "Transfer"
    assert "receiver token sale" in " ".join(row[2].text for row in events)
    assert build_deployed_row(token, state, Holders(world))[1].text == str(len(token.interactions))
    assert {field.key: field.value for field in build_contract_fields(sale, state, holders)}["source"] == "token_sale"
    names = [row[0].text for row in build_storage_table(world, sale, state, holders)[0].items]
    assert "sold_lots" in names


@pytest.mark.parametrize("address", [0, 1])
def test_interactions_at_a_moment_do_not_depend_on_earlier_queries(world, contracts, address):
    """Queries reuse the latest result: at later and earlier moments, and on another branch."""
    contract = contracts[address].address
    index = get_index(world)
    everything = get_contract_index(world).interactions[contract]
    blocks = world.tree.records[:: max(1, len(world.tree) // 40)]
    for block in (*blocks, *reversed(blocks), *blocks[::7]):
        at_us = block.published_us
        head = get_canonical(world, at_us)
        expected = tuple(interaction for interaction in everything if index.is_on_branch(interaction.block, head))
        assert get_interactions(world, contract, at_us) == expected
    assert len(everything) > 3


def test_stepping_back_retraces_the_same_lines(world, contracts):
    debugger = open_calls(world, contracts[1], "buy")[0]
    lines = []
    locations = []
    while debugger.index < len(debugger.trace) - 1:
        before = debugger.index
        debugger.move_line(1)
        marked = build_marked(debugger)
        lines.append(marked.line if marked else None)
        locations.append(debugger.index)
        assert debugger.index > before
    assert len(set(lines)) > 5
    for location in reversed(locations[:-1]):
        debugger.move_line(-1)
        assert debugger.index <= location
    debugger.go(0)
    debugger.move_line(-1)
    assert debugger.index == 0


def test_storage_writes_match_the_source(world, contracts):
    debugger = open_calls(world, contracts[1], "buy")[0]
    holders = Holders(world)
    debugger.move_write(1)
    assert debugger.step.name == "SSTORE"
    row = next(row for row in list_rows(debugger, "writes", holders) if row[0].text == "▸")
    assert "sold_lots" in row[1].text
    assert int(row[3].text.replace(" ", "")) > int(row[2].text.replace(" ", ""))
    source = debugger.get_artifact(debugger.call).source.splitlines()
    assert "self.sold_lots += lots" in source[build_marked(debugger).line - 1]


def test_starts_in_the_called_function(world, contracts):
    """The function selector is skipped, because the compiler maps it to the heads of other functions."""
    for name in ("buy", "claim"):
        debugger = open_calls(world, contracts[1], name)[0]
        debugger.begin()
        lines = debugger.get_artifact(debugger.call).source.splitlines()
        heads = [line for line in lines[: build_marked(debugger).line] if line.startswith("def ")]
        assert heads[-1].startswith(f"def {name}(")


def test_every_stored_or_written_slot_has_a_name(world, contracts):
    """Names of storage slots come from hashes in the debugger or from addresses in transactions.

    Only whole values are compared.
    """
    holders = Holders(world)
    state = world.ledger.state(world.get_canonical().hash)
    for contract in contracts:
        table, is_unfinished = build_storage_table(world, contract, state, holders)
        while is_unfinished:
            table, is_unfinished = build_storage_table(world, contract, state, holders)
        assert all(row[1].text for row in table.items), contract.name
        for interaction in contract.interactions[::7]:
            debugger = open_debugger(world, interaction.block.hash, interaction.position, ContractLibrary())
            assert not [row[1].text for row in list_rows(debugger, "writes", holders) if row[1].text.startswith("0x")]
    token = [row[0].text for row in build_storage_table(world, contracts[0], state, holders)[0].items]
    assert "balanceOf[founder]" in token
    assert sum(name.startswith("balanceOf[") for name in token) >= 4


def test_lists_the_state_that_vyper_has_read(world, contracts):
    debugger = open_calls(world, contracts[0], "transfer")[0]
    holders = Holders(world)
    sender = f"balanceOf[{holders.describe(debugger.call.caller)}]"
    assert sender not in [row[0].text for row in list_rows(debugger, "variables", holders)]
    debugger.move_end(1)
    values = {name.text: value.text for name, _, value in list_rows(debugger, "variables", holders)}
    assert values[sender] == format_integer(debugger.trace.storage_changes[0].new)


@pytest.mark.parametrize(
    ("old", "new", "shown"),
    [
        (2**256 - 1, 2**256 - 8, ("1.1579208…e77", "−7")),
        (1_234_567_890_123, 1_234_567_890_223, ("1.2345678…e12", "+100")),
        (0, 987_654_321_987_654_321, ("0", "+9.876543…e17")),
        (5, 7, ("5", "7")),
        (10**24, 0, ("1e24", "0")),
    ],
)
def test_shows_the_difference_between_long_numbers(world, old, new, shown):
    """Two numbers with the same leading digits would look equal side by side."""
    change = StorageChange(0, 0, Address(bytes(20)), 1, old, new)
    texts = describe_change(StorageValue(("v",), "uint256"), change, Holders(world))
    assert texts == shown
    assert all(len(text) <= 14 for text in texts)


def test_steps_into_over_and_out_of_calls(world, contracts):
    debugger = open_calls(world, contracts[1], "claim")[0]
    assert len(debugger.trace.calls) == 2
    inner = debugger.trace.calls[1]
    debugger.go(inner.first_step)
    assert debugger.get_artifact(debugger.call).name == "token"
    debugger.move_out()
    assert debugger.call.index == 0
    debugger.go(0)
    while debugger.index < len(debugger.trace) - 1:
        debugger.move_over()
        assert debugger.call.index == 0
    rows = list_rows(debugger, "calls", Holders(world))
    assert "claim()" in rows[0][0].text
    assert "transfer(" in rows[1][0].text


def test_every_past_transaction_can_be_shown_at_every_step(world, contracts):
    holders = Holders(world)
    seen = 0
    for contract in contracts:
        for interaction in contract.interactions[::9]:
            debugger = open_debugger(world, interaction.block.hash, interaction.position, ContractLibrary())
            assert debugger.trace.result.gas_used == interaction.receipt.gas_used
            for index in range(0, len(debugger.trace), max(1, len(debugger.trace) // 5)):
                debugger.go(index)
                assert build_step_fields(debugger, holders)
                assert len(list_rows(debugger, "stack", holders)) == len(debugger.step.stack)
                list_rows(debugger, "memory", holders)
                build_gas_notes(debugger)
                seen += 1
    assert seen > 30


def test_gas_by_line_adds_up_to_the_gas_used(world, contracts):
    debugger = open_calls(world, contracts[0], "transfer")[0]
    by_line = sum(int(note.replace(" ", "").replace(",", "")) for note in build_gas_notes(debugger).values())
    whole = debugger.trace.calls[0].gas_used
    assert 0.9 * whole <= by_line <= whole


def test_steps_through_the_constructor_of_a_creation(world, contracts):
    made = contracts[1].interactions[0]
    debugger = open_debugger(world, made.block.hash, made.position, ContractLibrary())
    assert debugger.get_artifact(debugger.call).name == "token_sale"
    lines = set()
    while debugger.index < len(debugger.trace) - 1:
        debugger.move_line(1)
        marked = build_marked(debugger)
        lines.add(marked.line if marked else None)
    source = debugger.get_artifact(debugger.call).source.splitlines()
    assert any("token = token_" in source[line - 1] for line in lines if line)


def test_every_opcode_is_explained():
    names = {get_opcode_name(byte) for byte in range(256)}
    assert all(explain_opcode(name).endswith(".") for name in names)
    assert explain_opcode("PUSH32") == explain_opcode("PUSH1") != explain_opcode("MSTORE8")
