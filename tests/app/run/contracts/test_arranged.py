"""Every arrangement of a contract's lines is shipped with the code that its source compiles to."""

import os

import pytest

from app.run.contracts.arranged import iter_arrangements, list_names, read_arrangement
from app.run.contracts.contracts import ContractLibrary
from chain.errors import InvalidInput
from tests.helpers.vyper_mark import needs_vyper
from tools.compile_contracts import compile_sources


@pytest.mark.parametrize("name", list_names())
def test_each_artifact_has_its_source_and_is_known_by_its_code(name):
    for arrangement in iter_arrangements(name):
        assert ContractLibrary().find(arrangement.load().runtime).source == arrangement.source


@needs_vyper
@pytest.mark.e2e
@pytest.mark.parametrize("name", list_names())
def test_sources_compile_to_their_artifacts(name):
    arrangements = [*iter_arrangements(name)][:: 1 if os.environ.get("CHAINROOM_FULL") else 50]
    compiled = compile_sources([(name, arrangement.source) for arrangement in arrangements])
    assert [artifact.bytecode for artifact in compiled] == [arrangement.load().bytecode for arrangement in arrangements]


def test_a_second_edit_takes_the_first_back():
    assert read_arrangement("savings_vault not_self zero_3 not_self zero_0") == read_arrangement("savings_vault")
    source = read_arrangement("savings_vault zero_1").source
    assert source.index("owed > 0") < source.index("] = 0") < source.index("raw_call")


@pytest.mark.parametrize("text", ["", "token", "savings_vault zero", "savings_vault zero_4", "purse not_self"])
def test_refuses_what_was_not_compiled(text):
    with pytest.raises(InvalidInput):
        read_arrangement(text)
