"""An estimate is the lowest sufficient gas limit, and usually takes one run."""

from dataclasses import replace
from typing import Any

import pytest
from assembler import assemble
from cases import make_context, make_host, make_message
from programs import make_random_case

from chain.contracts import gas_estimate
from chain.contracts.evm import Account, Context, MemoryHost, Message, Result, execute_message
from chain.errors import InvalidTransaction
from chain.units import Address

ALICE = Address(b"\xaa" * 20)
CONTRACTS = [Address(bytes([0xC0 + number]) * 20) for number in range(4)]
WRITE = assemble(1, 0, "SSTORE")
REWRITE = assemble(1, 0, "SSTORE", 2, 0, "SSTORE")


def call(number: int, *gas: int | str, value: int = 0) -> bytes:
    """Return code that calls one of the contracts, and ignores whether that fails."""
    return assemble(0, 0, 0, 0, value, int.from_bytes(CONTRACTS[number]), *(gas or ["GAS"]), "CALL", "POP")


def require_gas(amount: int) -> bytes:
    return assemble(amount, "GAS", "GT", "@enough", "JUMPI", 0, 0, "REVERT", ":enough")


@pytest.fixture
def runs(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """The gas limits that estimates try."""
    limits = []

    def execute(host: MemoryHost, context: Context, message: Message, **options: Any) -> Result:
        limits.append(message.gas)
        return execute_message(host, context, message, **options)

    monkeypatch.setattr(gas_estimate, "execute_message", execute)
    return limits


def check_estimate(host: MemoryHost, context: Context, message: Message) -> None:
    gas, result = gas_estimate.estimate_gas(host, context, message)
    assert execute_message(host, context, replace(message, gas=gas), write=False) == result
    assert result.success
    assert result.failed_calls <= execute_message(host, context, message, write=False).failed_calls
    if not result.failed_calls and not result.depends_on_gas:
        try:
            below = execute_message(host, context, replace(message, gas=gas - 1), write=False)
        except InvalidTransaction:
            return
        assert below.failed_calls or not below.success


@pytest.mark.parametrize(
    ("codes", "max_runs"),
    [
        pytest.param([WRITE], 1, id="a write"),
        pytest.param([REWRITE], 1, id="a cheap write at the end"),
        pytest.param([WRITE + assemble(0, 0, "SSTORE")], 1, id="a refund"),
        pytest.param([call(1), call(2), call(3), REWRITE], 1, id="nested calls"),
        pytest.param([call(1, 50_000) + call(2), WRITE, WRITE], 1, id="a call with a limit"),
        pytest.param([call(1, 0, value=1), b""], 1, id="an unused stipend"),
        pytest.param([call(1, value=10**9), b""], 1, id="a payment without funds"),
        pytest.param([call(1), WRITE + assemble(0, 0, "REVERT")], 1, id="a caught revert"),
        pytest.param([assemble(int.from_bytes(WRITE), 0, "MSTORE", 4, 28, 0, "CREATE")], 1, id="a creation"),
        pytest.param([call(1, 9000) + call(2), assemble("INVALID"), WRITE], 2, id="a caught failure"),
        pytest.param([assemble("GAS", 0, "SSTORE") + call(1), WRITE], 2, id="stores the gas"),
        pytest.param([call(1, 5000, "GAS", "SUB"), WRITE], 20, id="keeps gas back"),
        pytest.param([call(1), require_gas(500_000)], 26, id="requires gas"),
    ],
)
def test_finds_a_sufficient_limit_in_few_runs(codes: list[bytes], max_runs: int, runs: list[int]) -> None:
    accounts = dict.fromkeys((ALICE, *CONTRACTS), Account(1, 100))
    host = MemoryHost(accounts=accounts, codes=dict(zip(CONTRACTS, codes, strict=False)))
    check_estimate(host, Context(), Message(ALICE, CONTRACTS[0], 2**24))
    assert len(runs) <= max_runs


def test_estimates_random_programs() -> None:
    checked = 0
    for seed in range(400):
        case = make_random_case(seed)
        call = make_host(case), make_context(case["env"]), replace(make_message(case["tx"]), gas=2_000_000)
        if execute_message(*call, write=False).success:
            check_estimate(*call)
            checked += 1
    assert checked > 100
