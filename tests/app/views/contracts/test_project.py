"""A project's contracts are found by their code, with the sources that they were compiled from."""

import shutil
from pathlib import Path

import pytest

from app.views.contracts import build_files, project
from app.views.contracts.project import BuiltProject
from chain.contracts.artifact import read_artifact
from chain.contracts.storage_layout import read_layout
from tests.app.views.contracts.built_projects import (
    COMPILED,
    INITCODE,
    PATH,
    RUNTIME,
    SOURCE,
    build_with_foundry,
    build_with_hardhat,
    write,
)
from tests.chain.contracts.builds import read_bank


@pytest.fixture(autouse=True)
def _scan_without_pause(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(project, "SCAN_PAUSE", 0)


def find_source(found: BuiltProject) -> str:
    artifact = found.find(RUNTIME)
    assert artifact is not None
    assert bool(artifact.spans) == bool(artifact.source)
    return artifact.source


def test_reads_foundrys_output_from_any_folder_of_the_project(tmp_path: Path) -> None:
    build_with_foundry(tmp_path, out="build/solc")
    found = BuiltProject(tmp_path / "src")
    assert find_source(found) == SOURCE
    assert found.find(INITCODE + bytes(64), creates=True) is found.find(RUNTIME)
    assert found.find(RUNTIME[::-1]) is None
    assert BuiltProject(tmp_path).describe() == f"Foundry ({Path('build/solc')})"


def test_names_storage_without_a_layout_from_foundry(tmp_path: Path) -> None:
    build_with_foundry(tmp_path)
    artifact = BuiltProject(tmp_path).find(RUNTIME)
    assert artifact is not None
    assert read_layout(artifact) == read_layout(read_artifact(COMPILED))


def test_needs_no_build_info_from_foundry(tmp_path: Path) -> None:
    build_with_foundry(tmp_path)
    shutil.rmtree(tmp_path / "out" / "build-info")
    write(tmp_path / PATH, SOURCE.replace("\n", "\r\n"))
    assert find_source(BuiltProject(tmp_path)) == SOURCE


def test_an_edited_source_is_shown_only_if_the_build_info_has_the_old_text(tmp_path: Path) -> None:
    build_with_foundry(tmp_path)
    write(tmp_path / PATH, "// moves all lines\n" + SOURCE)
    assert find_source(BuiltProject(tmp_path)) == ""
    whole = {"source_id_to_path": {"0": PATH}, "input": {"sources": {PATH: {"content": SOURCE}}}}
    write(tmp_path / "out" / "build-info" / "a1.json", whole)
    assert find_source(BuiltProject(tmp_path)) == SOURCE


def test_ignores_the_numbers_of_other_builds(tmp_path: Path) -> None:
    artifact = build_with_foundry(tmp_path)
    write(tmp_path / "out" / "build-info" / "b2.json", {"source_id_to_path": {"0": "src/Other.sol", "1": PATH}})
    artifact.touch()
    assert find_source(BuiltProject(tmp_path)) == SOURCE


@pytest.mark.parametrize("version", [2, 3])
def test_reads_hardhats_output(tmp_path: Path, version: int) -> None:
    build_with_hardhat(tmp_path, version)
    assert find_source(BuiltProject(tmp_path)) == SOURCE


def test_follows_builds_and_remembers_deployed_code(tmp_path: Path) -> None:
    found = BuiltProject(tmp_path)
    assert (found.describe(), found.find(RUNTIME)) == ("", None)
    build_with_foundry(tmp_path)
    assert find_source(found) == SOURCE
    build_with_foundry(tmp_path, name="Renamed")
    assert getattr(found.find(RUNTIME), "name", "") == "Renamed"
    shutil.rmtree(tmp_path / "out")
    assert find_source(found) == SOURCE


def test_skips_damaged_files_until_they_are_complete(tmp_path: Path) -> None:
    artifact = build_with_foundry(tmp_path)
    whole = artifact.read_text(encoding="utf-8")
    write(artifact, whole[: len(whole) // 2])
    write(tmp_path / "foundry.toml", "[profile")
    write(tmp_path / "out" / "build-info" / "b2.json", "{")
    for number, content in enumerate(("", "[" * 100_000, [1], {"bytecode": "0xno" * 9}, {"bytecode": RUNTIME.hex()})):
        write(tmp_path / "out" / f"{number}.json", content)
    found = BuiltProject(tmp_path)
    assert found.find(RUNTIME) is found.find(RUNTIME, creates=True) is None
    write(artifact, whole)
    assert find_source(found) == SOURCE


def test_a_build_info_that_is_too_large_costs_only_the_source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    build_with_hardhat(tmp_path, 2)
    monkeypatch.setattr(build_files, "MAX_BUILD_BYTES", (tmp_path / "built" / PATH / "Ledger.json").stat().st_size)
    assert find_source(BuiltProject(tmp_path)) == ""


def test_hardhats_variables_come_from_its_syntax_trees(tmp_path):
    build = read_bank("ir")
    bank = read_artifact(build, "Bank")
    code = build["output"]["contracts"]["src/Bank.sol"]["Bank"]["evm"]["bytecode"]["object"]
    plain = {"contractName": "Bank", "sourceName": "src/Bank.sol", "abi": bank.abi_json, "bytecode": code}
    write(tmp_path / "artifacts" / "Bank.json", plain | {"_format": "hh3-artifact-1", "buildInfoId": "a1"})
    write(tmp_path / "artifacts" / "build-info" / "a1.json", build)
    assert BuiltProject(tmp_path).find(bank.bytecode, creates=True).variables == bank.variables != ()
