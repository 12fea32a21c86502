"""The table of quantities is complete, and applies only to the library's code."""

import re

import pytest

from app.run.contracts.quantities import QUANTITIES, Numbers, find_counted
from chain.contracts.library import load_artifact
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION


@pytest.mark.parametrize("rules_version", [OLDEST_RULES_VERSION, RULES_VERSION])
@pytest.mark.parametrize("name", QUANTITIES)
def test_every_number_has_a_quantity(name, rules_version):
    artifact = load_artifact(name, rules_version)
    for function in (artifact.abi.constructor, *artifact.abi.functions):
        counted = find_counted(artifact.runtime if function.name else artifact.bytecode, function)
        numbers = counted.numbers if counted else Numbers()
        assert {*numbers.arguments} == {field.name for field in function.inputs if "int" in str(field.type)}
        assert len(numbers.results) == len(re.findall("int", str([str(field.type) for field in function.outputs])))


def test_a_function_of_other_code_has_no_quantities():
    start = load_artifact("auction").abi.get_function("start")
    assert find_counted(load_artifact("sealed_auction").runtime, start) is None
    assert find_counted(b"\0" + load_artifact("auction").runtime, start) is None
