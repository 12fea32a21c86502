"""The self-test is tested against known mistakes in the engine."""

import os
from ast import parse

import pytest

from chain.consensus.registry import PROTOCOLS
from tests.chain.lab.chaos.planted_bugs import BUGS, ENGINE, find_failure, plant

SEED = 4242


@pytest.mark.parametrize("name", BUGS)
def test_each_bug_still_fits_the_source(name: str) -> None:
    assert BUGS[name]["new"] != BUGS[name]["old"]
    parse(plant(name))


def test_there_are_bugs_in_every_protocol() -> None:
    assert len(BUGS) >= 30
    assert {bug.get("protocol") for bug in BUGS.values()} == {None, *PROTOCOLS}


def test_there_are_bugs_in_every_package() -> None:
    packages = {path.parent.name for path in ENGINE.glob("*/__init__.py")}
    assert {bug["file"].split("/")[0] for bug in BUGS.values()} >= packages


@pytest.mark.slow
def test_the_other_process_has_its_own_hash_seed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONHASHSEED", "1")
    assert "replay: in another process" in find_failure(SEED, "digest-depends-on-the-order-of-a-set")


@pytest.mark.slow
@pytest.mark.skipif(not os.environ.get("CHAINROOM_FULL"), reason="takes minutes: set CHAINROOM_FULL=1")
def test_finds_nine_bugs_in_ten_and_none_in_the_engine_as_it_is() -> None:
    assert find_failure(SEED) == ""
    checked = [name for name, bug in BUGS.items() if not bug.get("is_unchecked")]
    missed = [name for name in checked if not find_failure(SEED, name)]
    assert len(missed) <= len(checked) // 10, missed
