"""The shipped contracts: every source has its artifact, and compiles to it."""

import hashlib
import json
import os
import runpy
import subprocess
import sys
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from chain.contracts.artifact import Artifact, read_artifact
from chain.contracts.evm.gas import MAX_CODE_BYTES
from chain.contracts.library import iter_names, load_artifact
from chain.errors import InvalidInput

ROOT = Path(__file__).parents[4]
LIBRARY = ROOT / "chain" / "contracts" / "library"
WORKER = ROOT / "app" / "views" / "contracts" / "compiler_worker.py"
TOOL = ROOT / "tools" / "compile_contracts.py"
FULL = bool(os.environ.get("CHAINROOM_FULL"))
PYTHON = os.environ.get("CHAINROOM_VYPER", sys.executable)
"""A Python interpreter with Vyper, as `compile_contracts.py` uses."""
COMPILED = Path(__file__).with_name("compiled.json")
COMPILE_ALL = """
import json, runpy, sys
compile_source = runpy.run_path(sys.argv[1])["compile_source"]
json.dump({name: compile_source(source, name) for name, source in json.load(sys.stdin).items()}, sys.stdout)
"""


@cache
def get_vyper_version() -> str:
    """Return the compiler's version, or an empty string if there is none."""
    ask = "from importlib.metadata import version; print(version('vyper'))"
    return subprocess.run([PYTHON, "-c", ask], capture_output=True, encoding="utf-8", check=False).stdout


def test_sources_and_artifacts_correspond_one_to_one() -> None:
    assert {path.stem for path in LIBRARY.glob("*.vy")} == set(iter_names())


@pytest.mark.parametrize("name", iter_names())
def test_an_artifact_embeds_its_current_source(name: str) -> None:
    """Fails if a source was edited but not compiled. This needs no compiler."""
    artifact = load_artifact(name)
    assert artifact.source == (LIBRARY / f"{name}.vy").read_text(encoding="utf-8")
    assert artifact.name == name
    assert 0 < len(artifact.runtime) <= MAX_CODE_BYTES
    assert artifact.spans


@pytest.mark.parametrize("name", iter_names())
def test_every_contract_starts_with_a_description(name: str) -> None:
    pragma, comment, _ = load_artifact(name).source.split('"""', 2)
    assert len(pragma.splitlines()) == 1
    assert len(comment.split()) > 10


def test_rejects_an_unknown_contract_and_lists_the_known_ones() -> None:
    with pytest.raises(InvalidInput, match=r"one of .*token"):
        load_artifact("../token")


def compile_sources(names: list[str]) -> dict[str, Artifact]:
    """Return the compiled sources. One process compiles them all, because starting it takes long."""
    sources = {name: (LIBRARY / f"{name}.vy").read_text(encoding="utf-8") for name in names}
    done = subprocess.run(
        [PYTHON, "-I", "-c", COMPILE_ALL, str(WORKER)],
        input=json.dumps(sources),
        capture_output=True,
        encoding="utf-8",
        env=os.environ | {"PYTHONHASHSEED": "0"},
        check=True,
    )
    made = json.loads(done.stdout)
    artifacts = {
        name: read_artifact(json.dumps(made[name]).encode(), source=source) for name, source in sources.items()
    }
    keep = runpy.run_path(str(TOOL))["keep_source_hash"]
    return {
        name: replace(artifact, bytecode=keep(artifact.bytecode, load_artifact(name).bytecode))
        for name, artifact in artifacts.items()
    }


def hash_text(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


@pytest.mark.skipif(not get_vyper_version(), reason="needs the Vyper compiler (CHAINROOM_VYPER)")
@pytest.mark.e2e
def test_every_source_compiles_to_its_artifact() -> None:
    """``compiled.json`` caches the output by the hashes of compiler and source, so only changed sources are compiled.

    CHAINROOM_FULL compiles all, CHAINROOM_UPDATE_GOLDENS writes the file again.
    """
    compiler = hash_text(get_vyper_version() + WORKER.read_text(encoding="utf-8"))
    keys = {name: hash_text(compiler + (LIBRARY / f"{name}.vy").read_text(encoding="utf-8")) for name in iter_names()}
    known: dict[str, str] = {} if FULL else json.loads(COMPILED.read_text(encoding="utf-8"))
    new = [name for name in keys if keys[name] not in known]
    for name, artifact in compile_sources(new).items() if new else ():
        known[keys[name]] = hash_text(json.dumps(artifact.to_json()))
    if os.environ.get("CHAINROOM_UPDATE_GOLDENS"):
        COMPILED.write_text(json.dumps({key: known[key] for key in keys.values()}, indent=1) + "\n", encoding="utf-8")
    assert [name for name in keys if known[keys[name]] != hash_text(json.dumps(load_artifact(name).to_json()))] == [], (
        "tools/compile_contracts.py NAME writes them again"
    )
