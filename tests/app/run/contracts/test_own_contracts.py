"""The user's own contracts are stored in a file, and recognized by their code on the chain."""

from dataclasses import replace
from pathlib import Path

import pytest

from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.own_contracts import FILE, read_own, write_own
from chain.contracts.artifact import read_artifact
from chain.contracts.library import load_artifact


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def test_a_contract_and_a_draft_survive_a_restart(home: Path) -> None:
    mine = replace(load_artifact("token"), name="mine")
    write_own("artifacts", "mine", mine.to_json())
    write_own("drafts", "token", "x: uint256")
    artifacts, drafts = read_own()
    assert artifacts == {"mine": mine}
    assert drafts == {"token": "x: uint256"}
    assert ContractLibrary(artifacts).find(mine.runtime) == mine
    write_own("drafts", "token", None)
    assert read_own()[1] == {}


def test_an_unreadable_contract_does_not_affect_the_others(home: Path) -> None:
    write_own("artifacts", "broken", {"abi": 7})
    write_own("artifacts", "mine", load_artifact("token").to_json())
    assert list(read_own()[0]) == ["mine"]
    (home / FILE).write_text("{")
    (home / f"{FILE}.bak").unlink()
    assert read_own() == ({}, {})


def test_recognizes_a_contract_without_runtime_code_by_its_creation_code() -> None:
    whole = load_artifact("token")
    document = {"abi": list(whole.abi_json), "bytecode": whole.bytecode.hex(), "contractName": "mine"}
    assert ContractLibrary({"mine": read_artifact(document)}).find_creating(whole.bytecode + bytes(32)) is not None
