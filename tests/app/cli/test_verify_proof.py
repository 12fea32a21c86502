"""``chainroom verify-proof``: reports what is proven and what is not, and exits with 1 at the first failed step."""

import json
from pathlib import Path
from typing import Any

import pytest

from chain.ledger.block import Header
from chain.ledger.state import AccountState, State
from chain.proofs import build_balance_proof
from chain.units import COIN, Address, Hash

HOLDER = Address(b"h" * 20)


@pytest.fixture
def proof(tmp_path: Path) -> tuple[Path, dict[str, Any], Header]:
    accounts = {Address(bytes([n]) * 20): AccountState(0, n * COIN) for n in range(1, 9)}
    state = State().put_accounts({**accounts, HOLDER: AccountState(2, 5 * COIN)})
    header = Header(Hash(bytes(32)), 4, 9, HOLDER, state.root, Hash(bytes(32)), Hash(bytes(32)), 100, 0, 7, b"")
    document = build_balance_proof(header, HOLDER, state.get_account(HOLDER), state.prove_account(HOLDER))
    path = tmp_path / "proof.json"
    path.write_text(json.dumps(document), encoding="utf-8")
    return path, document, header


def test_a_valid_proof_lists_what_is_proven_and_what_is_not(chainroom: Any, proof: Any) -> None:
    result = chainroom("verify-proof", proof[0])
    assert result.exit_code == 0, result.output
    assert "proven: cr1q" in result.output
    assert "owned 5 CR and had sent 2 transactions in the state after block #4" in result.output
    assert "on trust: that the block with this header is on the chain" in result.output


def test_compares_the_proof_with_a_trusted_block(chainroom: Any, proof: Any) -> None:
    path, _, header = proof
    assert chainroom("verify-proof", path, "--block", header.hash.hex()).exit_code == 0
    result = chainroom("verify-proof", path, "--block", "ab" * 32)
    assert result.exit_code == 1
    assert "FAILED  header" in result.output
    assert chainroom("verify-proof", path, "--block", "short").exit_code == 1


def test_a_tampered_proof_fails_at_its_first_invalid_step(chainroom: Any, proof: Any) -> None:
    path, document, _ = proof
    path.write_text(json.dumps({**document, "account": {"nonce": 2, "balance": 6 * COIN}}), encoding="utf-8")
    result = chainroom("verify-proof", path, "--json")
    assert result.exit_code == 1
    report = json.loads(result.output)
    assert (report["valid"], report["proven"]) == (False, None)
    assert report["steps"][-1]["name"] == "account"
    assert report["failed_step"] == len(report["steps"])


@pytest.mark.parametrize("text", ["", "[]", "{", '{"kind": "nothing"}', "\x00", "[" * 10_000])
def test_rejects_a_file_that_is_not_a_proof_in_one_line(
    chainroom: Any, check_failure: Any, tmp_path: Path, text: str
) -> None:
    path = tmp_path / "x.json"
    path.write_text(text, encoding="utf-8")
    assert chainroom("verify-proof", path).exit_code == 1
    assert chainroom("verify-proof", tmp_path / "missing.json").exit_code == 1
