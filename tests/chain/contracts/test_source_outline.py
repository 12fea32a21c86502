"""Functions and writing statements are found in any text, without a compiler."""

import pytest
from hypothesis import given
from hypothesis.strategies import lists, sampled_from

from chain.contracts.source_map import SourceFile
from chain.contracts.source_outline import SourceOutline


def read(text: str, path: str = "C.sol") -> SourceOutline:
    return SourceOutline([SourceFile(path, text)])


def test_finds_only_functions_with_a_body():
    outline = read("""
        function free() {}
        interface I { function declared() external; }
        contract C is B("{") {
            // function commented() {}
            function(uint) external callback;
            modifier only { _; }
            constructor() { string memory text = "function quoted() {}"; }
            receive() external payable {}
        }""")
    assert list(map(str, outline.functions)) == ["free", "C.only", "C.constructor", "C.receive"]


@pytest.mark.parametrize(
    ("statement", "writes"),
    [
        ("a[b[i]].c += 1;", [(("a", "c"), None, 1)]),
        ("if (x == 1) --a.b; else a = true;", [(("a", "b"), None, -1), (("a",), 1, 0)]),
        ("(a, b[1]) = f();", [(("a",), None, 0), (("b",), None, 0)]),
        ("delete a[i]; b.push(1);", [(("a",), 0, -1), (("b",), None, 1)]),
        ("uint256 local = 5;", []),
        ("S storage s = all[i]; s.x = y - 1;", [(("all", "x"), None, -1)]),
        ("assembly { sstore(0, 1) }", [((), None, 0)]),
    ],
)
def test_reads_what_a_statement_writes(statement, writes):
    found = read(f"contract C {{ function f() {{ {statement} }} }}").writes
    assert [(write.names, write.literal, write.direction) for write in found] == writes


WORDS = 'function def contract \n ( ) [ ] { } = ++ delete . push storage a , ; " /* # require sstore'


@given(words=lists(sampled_from(WORDS.split(" ")), max_size=12), path=sampled_from(["C.sol", "c.vy"]))
def test_reads_any_text(words, path):
    outline = read(" ".join(words), path)
    assert all(function.span.line >= 1 for function in outline.functions)
