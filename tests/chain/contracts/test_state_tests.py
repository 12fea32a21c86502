"""Public state tests: the runner tools/state_tests.py, with some of Ethereum's tests."""

import copy
import doctest
import importlib.util
import json
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest

from chain.contracts.evm import Account, MemoryHost, Mode
from chain.units import Address
from tests.helpers.shared_vectors import find_vectors

ROOT = Path(__file__).parents[3]
SENDER = "0xa94f5374fce5edbc8e2a8697c15331677e6ebf0b"
ADDER = "0x095e7baea6a6c7c4c2dfeb977efac326af552d87"
COINBASE = "0x2adc25665018aa1fe0e6bc666dac8fc2697ff9ba"
ONE_PLUS_ONE: Any = {
    "env": {
        "currentCoinbase": COINBASE,
        "currentNumber": "1",
        "currentTimestamp": "1000",
        "currentGasLimit": "400000",
        "currentBaseFee": "10",
    },
    "pre": {
        SENDER: {"balance": str(10**18), "code": "", "nonce": "0", "storage": {}},
        ADDER: {"balance": str(10**18), "code": "0x600160010160005500", "nonce": "0", "storage": {}},
        COINBASE: {"balance": "0", "code": "", "nonce": "1", "storage": {}},
    },
    "transaction": {
        "secretKey": "0x45a915e4d060149eb4365960e6a7a45f334393093061116b197e3240065ff2d8",
        "to": ADDER,
        "nonce": "0",
        "value": ["100000"],
        "data": [""],
        "gasLimit": ["400000"],
        "gasPrice": "10",
    },
    "post": {
        "London": [
            {
                "indexes": {"data": 0, "gas": 0, "value": 0},
                "hash": "0xe8010ce590f401c9d61fef8ab05bea9bcec24281b795e5868809bc4e515aa530",
                "logs": "0x1dcc4de8dec75d7aab85b567b6ccd41ad312451b948a7413f0a142fd40d49347",
            }
        ]
    },
}
"""A contract stores 1 + 1. Accounts and hashes are those of ethereum/tests, GeneralStateTests/stExample/add11.json."""


def _load_runner() -> ModuleType:
    spec = importlib.util.spec_from_file_location("state_tests", ROOT / "tools" / "state_tests.py")
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


RUNNER = _load_runner()


def write_test(folder: Path, test: Any) -> Path:
    (folder / "test.json").write_text(json.dumps({"test": test}))
    return folder / "test.json"


@pytest.mark.parametrize("mode", list(Mode), ids=lambda mode: mode.name.lower())
def test_reaches_a_published_state_root(tmp_path: Path, mode: Mode) -> None:
    (outcome,) = RUNNER.run_file(write_test(tmp_path, ONE_PLUS_ONE), ["London"], mode)
    assert (outcome.difference, outcome.refused) == (None, False)


@pytest.mark.parametrize("mode", list(Mode), ids=lambda mode: mode.name.lower())
def test_passes_ethereums_state_tests(mode: Mode) -> None:
    outcomes = list(RUNNER.run_file(find_vectors("state_tests/ethereum_tests.json"), ["Cancun", "London"], mode))
    assert len(outcomes) == 20
    assert [outcome for outcome in outcomes if outcome.difference or outcome.refused] == []


@pytest.mark.parametrize(
    ("path", "value", "difference"),
    [
        (("pre", SENDER, "balance"), str(10**18 + 1), "root"),
        (("pre", SENDER, "nonce"), "0x01", "rule: evm/nonce"),
        (("transaction", "gasLimit"), ["20999"], "rule: evm/intrinsic-gas"),
        (("transaction", "maxFeePerGas"), "0x09", "rule: evm/gas-price"),
        (("env", "currentGasLimit"), "0x061a7f", "rule: state-test/gas-limit-of-the-block"),
        (("transaction", "value"), ["0x:bigint 0x1" + "0" * 64], "rule: state-test/balance"),
        (("transaction", "authorizationList"), [], "rule: state-test/no-consents"),
        (("transaction", "maxFeePerBlobGas"), "0x01", "rule: state-test/price-of-blobs"),
        (("transaction", "gasLimit"), ["0x0g"], "cannot be read"),
        (("post", "London", 0, "expectException"), "TR_NoFunds", "not refused"),
        (("post", "London", 0, "logs"), "0x" + "00" * 32, "logs"),
    ],
)
def test_detects_any_change_to_a_state_test(
    tmp_path: Path, path: tuple[str | int, ...], value: object, difference: str
) -> None:
    test = copy.deepcopy(ONE_PLUS_ONE)
    table = test
    for step in path[:-1]:
        table = table[step]
    table[path[-1]] = value
    (outcome,) = RUNNER.run_file(write_test(tmp_path, test), ["Prague", "London"])
    assert difference in outcome.difference


def test_the_command_counts_and_reports_results(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    write_test(tmp_path, ONE_PLUS_ONE | {"post": {"Cancun": ONE_PLUS_ONE["post"]["London"]}})
    assert RUNNER.main([str(tmp_path), "--fork", "Cancun"]) == 0
    assert capsys.readouterr().out == "1 agree, 0 differ, 0 refused\n"
    (tmp_path / "index.json").write_text('["test.json"]')  # no test
    assert RUNNER.main([str(tmp_path)]) == 1


def test_state_roots_match_ethereum() -> None:
    """The empty trie, and the pairs of the Yellow Paper's authors as ethereum/tests has them."""
    assert RUNNER.compute_root({}).hex() == "56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421"
    pairs = {b"do": b"verb", b"dog": b"puppy", b"doge": b"coin", b"horse": b"stallion"}
    # trietest_secureTrie.json, "puppy"
    assert RUNNER.compute_root(pairs).hex() == "29b235a58c3c25ab83010c327d5932bcf05324b7d6b1185e650798034783ca9d"
    host = MemoryHost(accounts={Address(bytes(20)): Account(1, 2)})
    assert RUNNER.compute_state_root(host) != RUNNER.compute_state_root(MemoryHost())


def test_the_blob_price_rises_by_at_most_an_eighth() -> None:
    """EIP-7691: one eighth, or 8.2 percent, from block to block at no more than nine blobs with a target of six."""
    assert RUNNER.compute_blob_price(0) == 1
    high, next_high = (RUNNER.compute_blob_price(100_000_000 + blobs * 131_072) for blobs in (0, 3))
    assert 1.08 < next_high / high < 1.083


def test_the_example_in_the_documentation_runs() -> None:
    failed, tried = doctest.testfile(str(ROOT / "docs" / "contracts" / "machine.md"), module_relative=False)
    assert (failed, tried) == (0, 7)
