"""Imports lead to the files that Foundry and Hardhat would take."""

from pathlib import Path

import pytest

from app.views.contracts.compiler import CompileFailed
from app.views.contracts.solidity.project import SolidityProject
from app.views.contracts.solidity.sources import LeavesProject, NeedsPackage, SourceOrigin, SourceSet

OWNABLE = "@openzeppelin/contracts/access/Ownable.sol"


def collect(root: Path, source: str, files: dict[str, str]) -> SourceSet:
    for name, text in {"package.json": "{}", **files}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, encoding="utf-8")
    return SourceSet(source, SourceOrigin(root / "src" / "Main.sol"))


def test_follows_every_form_of_import_and_names_files_within_the_project(tmp_path: Path) -> None:
    source = """
    // import "./Comment.sol";
    import './A.sol' as A; import {B, C as D} /* "x" */ from
        "../lib/B.sol";
    import * as E from "src/E.sol";
    contract Main { string important = 'import "./Text.sol";'; }
    """
    files = {"src/A.sol": 'import "./Main.sol";', "lib/B.sol": "", "src/E.sol": ""}
    assert list(collect(tmp_path, source, files).get_texts()) == ["src/Main.sol", *files]


@pytest.mark.parametrize(
    "files",
    [
        {f"node_modules/{OWNABLE}": "own"},
        {"lib/openzeppelin-contracts/contracts/access/Ownable.sol": "own"},
        {"remappings.txt": "@openzeppelin/=no/\r\n@openzeppelin/contracts/=oz\r\n", "oz/access/Ownable.sol": "own"},
        {"foundry.toml": "profile.default.remappings = ['@openzeppelin/=']", "contracts/access/Ownable.sol": "own"},
    ],
)
def test_a_projects_own_copy_of_openzeppelin_wins(tmp_path: Path, files: dict[str, str]) -> None:
    assert collect(tmp_path, f'import "{OWNABLE}";', files).get_texts()[OWNABLE] == "own"


def test_needs_the_pinned_copy_only_if_the_project_has_none(tmp_path: Path) -> None:
    with pytest.raises(NeedsPackage):
        collect(tmp_path, f'import "{OWNABLE}";', {})
    with pytest.raises(CompileFailed, match=r"there is no file .*node_modules"):
        collect(tmp_path, f'import "{OWNABLE}";', {"node_modules/@openzeppelin/contracts/Other.sol": ""})


@pytest.mark.parametrize(
    ("path", "reason"),
    [
        ("./Missing.sol", "there is no file"),
        ("../package.json", "only .sol files"),
        ("./Folder.sol", "cannot be read"),
        ("./a\0.sol", "cannot be imported"),
        ("https://example.org/A.sol", "doesn't follow links"),
        ("@openzeppelin/contracts@3.4.0/access/Ownable.sol", "versions 4 and 5"),
        ("forge-std/Test.sol", "run tests and scripts in Foundry"),
    ],
)
def test_explains_an_import_that_leads_nowhere(tmp_path: Path, path: str, reason: str) -> None:
    with pytest.raises(CompileFailed, match=reason) as failed:
        collect(tmp_path, f'/* ä\n*/ import "{path}";', {"src/Folder.sol/A.sol": ""})
    assert failed.value.problems[0].get_cursor() == (1, 3)


def test_refuses_two_imports_that_the_compiler_would_take_for_one(tmp_path: Path) -> None:
    with pytest.raises(CompileFailed, match="Rename one"):
        collect(tmp_path / "inner", 'import "../X.sol"; import "../../X.sol";', {"X.sol": "", "../X.sol": ""})


def test_the_files_of_an_artifact_stand_in_for_missing_ones(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    origin = SourceOrigin(name="src/Main.sol", carried={"src/A.sol": "carried"})
    assert SourceSet('import "./A.sol";', origin).get_texts()["src/A.sol"] == "carried"


@pytest.mark.needs("symbolic links")
@pytest.mark.parametrize("path", ["../../project-2/Client.sol", "far/Client.sol", "./Link.sol"])
def test_leaves_the_project_only_for_an_allowed_folder(tmp_path: Path, path: str) -> None:
    root = tmp_path / "project"
    collect(root, "", {"../project-2/Client.sol": "private", "remappings.txt": "far/=../project-2/", "src/A.sol": ""})
    outside = (tmp_path / "project-2/Client.sol").resolve()
    (root / "src/Link.sol").symlink_to(outside)
    source = f'import "{path}";'
    origin = SourceOrigin(root / "src/Main.sol")
    with pytest.raises(LeavesProject) as refused:
        SourceSet(source, origin, allowed=[outside.parent.parent])
    assert refused.value.file == outside
    assert "private" in SourceSet(source, origin, allowed=[outside.parent]).get_texts().values()


@pytest.mark.parametrize(
    ("alias", "major"),
    [("lib/openzeppelin-contracts/contracts", "5"), ("openzeppelin-contracts-v4.6.0", "4"), ("openzeppelin", "5")],
)
def test_knows_the_usual_aliases_of_openzeppelin(tmp_path: Path, alias: str, major: str) -> None:
    with pytest.raises(NeedsPackage, match=f"contracts@{major}"):
        collect(tmp_path, f'import "{alias}/access/Ownable.sol";', {})


@pytest.mark.needs("symbolic links")
def test_refuses_a_link_to_a_file_of_another_type(tmp_path: Path) -> None:
    (tmp_path / "L.sol").symlink_to(tmp_path / "notes.txt")
    with pytest.raises(CompileFailed, match=r"only \.sol files are allowed, but this path points to notes\.txt"):
        collect(tmp_path, 'import "../L.sol";', {"notes.txt": "private"})


@pytest.mark.parametrize("modules", ["node_modules", "../node_modules"])
def test_finds_a_package_where_the_advised_command_puts_it(tmp_path: Path, modules: str) -> None:
    source = 'import "@feeds/contracts/Feed.sol";'
    with pytest.raises(CompileFailed, match="npm install @feeds/contracts”"):
        collect(tmp_path / "inner", source, {})
    installed = collect(tmp_path / "inner", source, {f"{modules}/@feeds/contracts/Feed.sol": "feed"})
    assert "feed" in installed.get_texts().values()


def test_ignores_a_foundry_toml_that_is_nested_too_deeply(tmp_path: Path) -> None:
    (tmp_path / "foundry.toml").write_text("remappings = " + "[" * 50_000, encoding="utf-8")
    assert SolidityProject(tmp_path).locate("lib/A.sol", "B.sol", tmp_path) is None
