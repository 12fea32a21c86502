"""The shipped contracts: every source has its artifact, and compiles to it."""

from dataclasses import replace

import pytest

from chain.contracts.evm.gas import MAX_CODE_BYTES
from chain.contracts.library import iter_names, load_artifact
from chain.errors import InvalidInput
from tests.helpers.vyper_mark import needs_vyper
from tools.compile_contracts import LIBRARY, compile_sources, keep_source_hash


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


@needs_vyper
def test_every_source_compiles_to_its_artifact() -> None:
    """tools/compile_contracts.py writes them again."""
    shipped = [load_artifact(name) for name in iter_names()]
    compiled = compile_sources([(artifact.name, artifact.source) for artifact in shipped])
    for old, new in zip(shipped, compiled, strict=True):
        assert replace(new, bytecode=keep_source_hash(new.bytecode, old.bytecode)) == old, old.name
