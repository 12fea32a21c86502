"""The pinned compiler turns sources into artifacts, and its errors into positions."""

import os
import re
from pathlib import Path

import pytest

from app.base.storage.paths import get_shipped_manual
from app.run.contracts.deployment_size import find_misfit
from app.views.contracts.compiler import CompileFailed
from app.views.contracts.solidity.build import check_size
from app.views.contracts.solidity.packages import OPENZEPPELIN, OPENZEPPELIN_4, SOLC
from tests.app.views.contracts.solidity.building import build

pytestmark = [pytest.mark.e2e, pytest.mark.usefixtures("solidity")]
compiles_twice = pytest.mark.skipif(not os.environ.get("CHAINROOM_FULL"), reason="compiles twice: set CHAINROOM_FULL=1")


async def test_errors_have_columns_in_characters_and_name_imported_files(tmp_path: Path) -> None:
    (tmp_path / "A.sol").write_text('import "./B.sol";', encoding="utf-8")
    (tmp_path / "B.sol").write_text("// 日本\ncontract B { uint b = true; }", encoding="utf-8")
    with pytest.raises(CompileFailed) as failed:
        await build(tmp_path, '// 🪙\nimport "./A.sol";\ncontract M { /* äöü */ uint a = true; }')
    found = {problem.describe().partition(": Type bool")[0]: problem.get_cursor() for problem in failed.value.problems}
    assert found == {"B.sol, line 2, column 23: TypeError": (1, 0), "line 3, column 33: TypeError": (2, 32)}


async def test_the_manual_names_the_versions_and_its_example_compiles(tmp_path: Path) -> None:
    page = (get_shipped_manual() / "contracts" / "solidity.md").read_text(encoding="utf-8")
    assert set(re.findall(r"(?:solc|Contracts) (\d[\d.]+\d)", page)) == {SOLC.version, OPENZEPPELIN.version}
    [contract] = (await build(tmp_path, page.split("```")[1].removeprefix("solidity"))).offered
    assert contract.compiler.startswith(f"solc {SOLC.version}")


async def test_compiles_any_pragma_of_its_series_and_says_so(tmp_path: Path) -> None:
    (tmp_path / "A.sol").write_text("pragma solidity >=0.8.0 <0.8.5;", encoding="utf-8")
    source = 'pragma solidity /* ä */\n0.8.19; import "./A.sol";\ncontract M { function f() public pure { uint x; } }'
    built = await build(tmp_path, source)
    assert built.notes == (f"Compiled with solc {SOLC.version}, although the pragma specifies 0.8.19.",)
    assert [warning.describe() for warning in built.warnings] == ["line 3, column 41: Unused local variable."]
    assert built.offered[0].source == source


LICENSED = "// SPDX-License-Identifier: MIT\npragma solidity ^0.8.0;\n"
OWNED = 'import "@openzeppelin/contracts/access/Ownable.sol"; contract A is Ownable {}'
HOOKED = """import "@openzeppelin/contracts/token/ERC20/ERC20.sol";
contract A is ERC20("A", "A") { function _beforeTokenTransfer(address, address, uint)
    internal override {} }"""


@pytest.mark.parametrize(
    ("source", "old", "advised"),
    [
        ("pragma solidity 0.7.6; contract A {}", "pragma solidity 0.7.6;", "pragma solidity ^0.8.0;"),
        (OWNED, "Ownable ", "Ownable(msg.sender)"),
        (HOOKED, "@openzeppelin/contracts/", "@openzeppelin/contracts@4/"),
        (OWNED.replace("access/Ownable", "GSN/Context").replace("Ownable", "Context"), "GSN/", "utils/"),
    ],
    ids=["old pragma", "no owner", "hook", "moved file"],
)
async def test_following_the_advice_makes_it_compile(tmp_path: Path, source: str, old: str, advised: str) -> None:
    with pytest.raises(CompileFailed) as failed:
        await build(tmp_path, source)
    assert advised in failed.value.problems[0].message
    assert (await build(tmp_path, source.replace(old, advised))).offered


async def test_a_file_can_be_pasted_in_place_of_its_import(tmp_path: Path) -> None:
    source = LICENSED + 'import "./Base.sol";\ncontract A is Base {}'
    with pytest.raises(CompileFailed, match="paste the file's text in place of this import"):
        await build(tmp_path, source)
    assert (await build(tmp_path, source.replace('import "./Base.sol";', LICENSED + "interface Base {}"))).offered


async def test_takes_all_imports_from_openzeppelin_4_if_one_is_only_there(tmp_path: Path) -> None:
    link = "https://github.com/OpenZeppelin/openzeppelin-contracts/blob/master/contracts/utils/Counters.sol"
    [note] = (await build(tmp_path, f'{OWNED} import "{link}";')).notes
    assert OPENZEPPELIN_4.version in note


async def test_tells_files_apart_by_location_and_proposes_the_last_derived_contract(tmp_path: Path) -> None:
    """solc would call both files X.sol, and would read OpenZeppelin's file twice."""
    (tmp_path / "own").mkdir()
    (tmp_path / "X.sol").write_text("contract Outer {}", encoding="utf-8")
    (tmp_path / "own" / "X.sol").write_text('import "../X.sol"; contract Inner {}', encoding="utf-8")
    source = """
    import "./X.sol";
    import "@openzeppelin/contracts/utils/Context.sol"; import "@openzeppelin/contracts@5/utils/Context.sol";
    contract Base is Inner, Outer, Context {} contract Helper {} contract Top is Base { Kid kid = new Kid(); }
    contract Kid {}
    library Tools {} interface Face {} abstract contract Idea {}
    """
    offered = (await build(tmp_path / "own", source)).offered
    assert [contract.name for contract in offered] == ["Top", "Helper", "Base", "Kid"]


async def test_offers_imported_contracts_if_the_source_defines_none(tmp_path: Path) -> None:
    (tmp_path / "A.sol").write_text("library Tools {} contract A {}", encoding="utf-8")
    assert [contract.name for contract in (await build(tmp_path, 'import "./A.sol";')).offered] == ["A"]


async def test_uses_only_the_opcodes_of_the_runs_fork(tmp_path: Path) -> None:
    with pytest.raises(CompileFailed, match=r"(?i)clz.*prague"):
        await build(tmp_path, "contract A { function f() public { assembly { pop(clz(1)) } } }", fork="prague")


@compiles_twice
async def test_optimizes_large_code(tmp_path: Path) -> None:
    [contract] = (
        await build(
            tmp_path, f"contract A {{ uint x; function f() public {{ {'x = 1; ' * 1600} }} }}", gas_limit=3_000_000
        )
    ).offered
    assert find_misfit(contract.bytecode, contract.runtime, 3_000_000) is None
    with pytest.raises(CompileFailed, match="this chain allows only 50"):
        check_size(contract, 50)


@compiles_twice
async def test_compiles_a_function_whose_stack_is_too_deep(tmp_path: Path) -> None:
    variables = "".join(f"uint a{number} = x + {number}; " for number in range(20))
    assert (await build(tmp_path, f"contract A {{ uint x; function f() public {{ {variables} x = a0; }} }}")).offered
