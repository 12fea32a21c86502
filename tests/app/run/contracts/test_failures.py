"""A call that would fail is explained before signing: the reason, the source line, and what to do."""

from pathlib import Path

import pytest

from app.base.formatting import format_count
from app.run.address_holders import Holders
from app.run.contracts.calls import build_create
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.failures import LARGE_BLOCK_GAS, LARGE_BLOCKS, describe_failure, explain_failure, explain_refusal
from app.run.saves.starting import read_shipped_scenario
from app.views.contracts.debugger_panels import describe_outcome
from chain.contracts.abi import Abi
from chain.contracts.artifact import Artifact, read_artifact
from chain.contracts.evm import Account, Context, MemoryHost, Message, execute_message
from chain.contracts.library import iter_names, load_artifact
from chain.errors import InvalidTransaction
from chain.ledger.parameters import NINE_DECIMALS
from chain.scenario import build
from chain.units import COIN, Address
from chain.wallet.address import encode_ethereum_address
from tests.helpers.memory_contracts import ALICE, BOB, deploy

LOOPS = Address(b"\x0c" * 20)
MATERIAL = Path(__file__).parents[3] / "chain/contracts/material"
LEDGER = MATERIAL / "Ledger.json"


@pytest.fixture
def host() -> MemoryHost:
    host = MemoryHost()
    host.set_account(ALICE, Account(0, 100 * COIN))
    return host


def explain(
    host: MemoryHost,
    artifact: Artifact,
    contract: Address,
    name: str,
    *arguments: object,
    value: int = 0,
    gas: int = 10**6,
    own: tuple[Artifact, ...] = (),
) -> tuple[str, str, str]:
    """The explanation of a failed call."""
    data = artifact.abi.get_function(name).encode_call(arguments)
    return explain_data(host, contract, data, artifact.abi, value, gas, own)


def explain_data(
    host: MemoryHost,
    contract: Address,
    data: bytes,
    abi: Abi,
    value: int = 0,
    gas: int = 10**6,
    own: tuple[Artifact, ...] = (),
) -> tuple[str, str, str]:
    library = ContractLibrary()
    message = Message(ALICE, contract, gas, value, data)
    for artifact in own:
        library.add(artifact)
    result = execute_message(host, Context(), message, write=False)
    assert not result.success
    return explain_failure(host, Context(), message, result, abi, library)[:3]


def test_shows_the_revert_reason_with_its_source_line(host: MemoryHost) -> None:
    vault = load_artifact("naive_vault")
    contract = deploy(host, vault)
    problem, location, advice = explain(host, vault, contract, "withdraw")
    lines = vault.source.splitlines()
    number = int(location.partition("line ")[2].partition(":")[0])
    assert location == f"naive_vault, line {number}: {lines[number - 1].strip()}"
    assert problem in lines[number - 1]
    assert advice.startswith("What to do: ")


def test_explains_checks_inserted_by_the_compiler(host: MemoryHost) -> None:
    """Vyper reverts without a reason if a number leaves the range of its type, but records the cause."""
    token = read_artifact((MATERIAL / "token.json").read_bytes())
    contract = deploy(host, token, "Gold", "G", 18, 1000)
    problem, location, _ = explain(host, token, contract, "transfer", BOB, 1001, own=(token,))
    assert problem == "a difference would be below zero"
    assert "-= amount" in location


def test_explains_coins_sent_to_a_nonpayable_function(host: MemoryHost) -> None:
    token = load_artifact("token")
    contract = deploy(host, token, "Gold", "G", 18, 1000)
    problem, _, _ = explain(host, token, contract, "transfer", BOB, 1, value=5)
    assert problem == "it does not accept coins: send 0"


def test_explains_a_call_that_exceeds_the_block_gas_limit(host: MemoryHost) -> None:
    host.set_account(LOOPS, Account(1, 0))
    host.set_code(LOOPS, bytes.fromhex("5b5f56"))  # JUMPDEST, jump to 0
    problem, location, advice = explain_data(host, LOOPS, b"", Abi(), gas=100_000)
    assert "100 000 gas that a block allows in this run" in problem
    assert location == ""
    assert "into several transactions" in advice


@pytest.mark.parametrize("gas", [100_000, 420_000])
def test_an_oversized_contract_names_a_run_with_larger_blocks(host: MemoryHost, gas: int) -> None:
    """With 100 000 gas the call cannot start; with 420 000 it runs out."""
    token = load_artifact("token")
    message = Message(ALICE, None, gas, 0, build_create(token, ["Gold", "G", 18, 1000]).code)
    try:
        result = execute_message(host, Context(), message, write=False)
        problem, _, advice, _ = explain_failure(host, Context(), message, result, token.abi, ContractLibrary())
    except InvalidTransaction as error:
        problem, _, advice = explain_refusal(error, host.get_account(ALICE), message, NINE_DECIMALS)
    assert f"too large for this run's blocks, which hold {format_count(gas)} gas" in problem
    assert f"open {LARGE_BLOCKS}" in advice


def test_the_suggested_run_fits_every_library_contract(host: MemoryHost) -> None:
    assert read_shipped_scenario(LARGE_BLOCKS).ledger.gas_limit == LARGE_BLOCK_GAS
    sizes = [len(artifact.bytecode) for artifact in map(load_artifact, iter_names())]
    assert max(sizes) * 400 < LARGE_BLOCK_GAS  # per byte: 200 gas to store, 16 to send; the rest is setup


def test_decodes_solidity_errors_and_panics(host: MemoryHost) -> None:
    ledger = read_artifact(LEDGER.read_bytes())
    contract = deploy(host, ledger, "book", 3)
    assert (
        explain(host, ledger, contract, "take", 5)[0] == f"Poor(who={encode_ethereum_address(ALICE)}, has=0, needs=5)"
    )
    assert explain(host, ledger, contract, "less(uint256,uint256)", 1, 2)[0] == "arithmetic overflow or underflow"
    assert explain(host, ledger, contract, "half", 3)[0] == "assertion failed"
    assert explain(host, ledger, contract, "take", 5, value=1)[0] == "it reverts without a reason"


def test_decodes_a_nested_call_s_error_from_the_library(host: MemoryHost) -> None:
    """The error is not in the caller's ABI; only the contract library can decode it."""
    ledger = read_artifact(LEDGER.read_bytes())
    error = ledger.abi.errors[0].encode((ALICE, 1, 2))
    host.set_account(LOOPS, Account(1, 0))
    code = bytes.fromhex(f"60{len(error):02x}600a5f3960{len(error):02x}5ffd") + error
    host.set_code(LOOPS, code)
    assert explain_data(host, LOOPS, b"", Abi())[0].startswith("reverted with 0x")
    assert explain_data(host, LOOPS, b"", Abi(), own=(ledger,))[0].startswith("Poor(who=0x0A0A")


def test_explains_insufficient_funds_and_gas_before_execution() -> None:
    message = Message(ALICE, BOB, 10**6, 5 * COIN)
    problem, _, advice = explain_refusal(
        InvalidTransaction("evm/balance", "…"), Account(0, 2 * COIN), message, NINE_DECIMALS
    )
    assert problem == "you are sending 5 CR but have only 2 CR"
    assert "press 3, then f" in advice
    assert "0 CR" in explain_refusal(InvalidTransaction("evm/balance", "…"), None, message, NINE_DECIMALS)[0]
    assert "less data" in explain_refusal(InvalidTransaction("evm/intrinsic-gas", "…"), None, message, NINE_DECIMALS)[2]


def test_sanitizes_hostile_revert_reasons(host: MemoryHost) -> None:
    """A contract can return any text as its reason."""
    from chain.contracts.abi import ERROR_STRING

    reason = ERROR_STRING.encode(("[/x]\x1b[2J\u202e" + "y" * 5000,))
    host.set_account(LOOPS, Account(1, 0))
    size = len(reason)
    host.set_code(LOOPS, bytes.fromhex(f"61{size:04x}600c5f3961{size:04x}5ffd") + reason)
    result = execute_message(host, Context(), Message(ALICE, LOOPS, 10**6), write=False)
    text = describe_failure(result, Abi())
    assert len(text) <= 300
    assert text.startswith("[/x]")
    assert "\x1b" not in text
    assert "\u202e" not in text


def test_the_debugger_gives_the_same_failure_reason(host: MemoryHost) -> None:
    token = read_artifact((MATERIAL / "token.json").read_bytes())
    library = ContractLibrary()
    library.add(token)
    contract = deploy(host, token, "Shells", "S", 18, 10)
    message = Message(ALICE, contract, 10**6, 0, token.abi.get_function("transfer").encode_call((BOB, 11)))
    result = execute_message(host, Context(), message, write=False)
    debugger = explain_failure(host, Context(), message, result, token.abi, library)[3]
    assert debugger is not None
    holders = Holders(build(read_shipped_scenario("quiet"), 1).world)
    assert describe_outcome(debugger, holders) == "reverted: a difference would be below zero"
