"""Which compiler runs, and what is downloaded from where."""

import json
import sys
import tarfile
from pathlib import Path

import pytest

from app.views.contracts.compiler import CompileFailed
from app.views.contracts.solidity.build import choose_compiler, compile_solidity
from app.views.contracts.solidity.packages import OPENZEPPELIN, OPENZEPPELIN_4, SOLC
from app.views.contracts.solidity.sources import SourceOrigin, SourceSet
from app.views.contracts.solidity.toolchain import NO_COMPILER, PINNED, SystemToolchain
from chain.ledger.parameters import LedgerParameters
from tests.browser.host import serve_folder

pytestmark = [pytest.mark.e2e, pytest.mark.needs("Unix shells")]
VERSIONED = """
import json, sys
if sys.argv[1:] == ["--version"]:
    sys.exit(print("solc, the solidity compiler commandline interface\\nVersion: 0.8.24+commit.e11b9ed9.Linux.g++"))
"""
OLD_SOLC = """
assert sys.argv[1:] == ["--standard-json"]
is_unknown = json.load(sys.stdin)["settings"]["evmVersion"] != "cancun"
print(json.dumps({"errors": [{"severity": "error", "message": "Invalid EVM version" if is_unknown else "it ran"}]}))
"""


@pytest.fixture
def solc(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Where a solc can be put, on a path that has nothing else."""
    monkeypatch.setenv("PATH", str(tmp_path))
    return tmp_path / "solc"


def install(program: Path, script: str) -> None:
    program.write_text(f"#!{sys.executable}\n{script}", encoding="utf-8")
    program.chmod(0o755)


async def compile_anything() -> None:
    sources = SourceSet("contract A {}", SourceOrigin())
    toolchain = SystemToolchain()
    await compile_solidity(sources, LedgerParameters(), toolchain, await choose_compiler(sources, toolchain))


@pytest.mark.parametrize(
    ("script", "imported", "is_used"),
    [(VERSIONED, "^0.8.24", True), (VERSIONED, "^0.8.25", False), ("exit(1)", "*", False)],
    ids=["fits", "too old", "broken"],
)
async def test_uses_the_solc_on_the_path_only_if_it_fits_every_file(solc: Path, script, imported, is_used) -> None:
    for name in ("solc", "node", "npm"):
        install(solc.with_name(name), script)
    solc.with_name("A.sol").write_text(f"pragma solidity {imported};", encoding="utf-8")
    sources = SourceSet('pragma solidity ^0.8.0; import "./A.sol";', SourceOrigin(solc.with_name("Main.sol")))
    assert await choose_compiler(sources, SystemToolchain()) == (("0.8.24", str(solc)) if is_used else PINNED)


async def test_uses_the_solc_on_the_path_even_if_it_is_older_than_the_fork(solc: Path) -> None:
    toolchain = SystemToolchain()
    assert toolchain.find_hindrance() == NO_COMPILER
    install(solc, VERSIONED + OLD_SOLC)
    assert not toolchain.find_hindrance()
    with pytest.raises(CompileFailed, match="it ran"):
        await compile_anything()
    with pytest.raises(CompileFailed, match=r"To get OpenZeppelin Contracts, install Node\.js"):
        await toolchain.download(OPENZEPPELIN)


@pytest.mark.parametrize(
    ("script", "message"), [("print('hello')", "cannot be read"), ("exit('No version is set')", "No version is set")]
)
async def test_reports_a_broken_compiler(solc: Path, script: str, message: str) -> None:
    install(solc, script)
    with pytest.raises(CompileFailed, match=message):
        await compile_anything()


async def test_ends_a_compiler_that_takes_too_long(solc: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    install(solc, VERSIONED + "import signal; signal.pause()")
    monkeypatch.setattr("app.views.contracts.solidity.toolchain.TIMEOUT_S", 0.1)
    with pytest.raises(CompileFailed, match="took more than"):
        await compile_anything()


@pytest.mark.usefixtures("solidity_cache")  # for npm
async def test_refuses_another_archive_from_the_users_registry(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    about = {"name": SOLC.name, "version": SOLC.version}
    (tmp_path / "package.json").write_text(json.dumps(about), encoding="utf-8")
    with tarfile.open(tmp_path / "other.tgz", "w:gz") as archive:
        archive.add(tmp_path / "package.json", "package/package.json")
    toolchain = SystemToolchain()
    with serve_folder(tmp_path) as registry:
        versions = {SOLC.version: about | {"dist": {"tarball": f"{registry.url}other.tgz"}}}
        (tmp_path / "solc").write_text(json.dumps({"name": SOLC.name, "versions": versions}), encoding="utf-8")
        for name, value in {"registry": registry.url, "cache": tmp_path / "npm", "noproxy": "127.0.0.1"}.items():
            monkeypatch.delenv(f"NPM_CONFIG_{name.upper()}", raising=False)
            monkeypatch.setenv(f"npm_config_{name}", str(value))
        with pytest.raises(CompileFailed, match="had the wrong hash"):
            await toolchain.download(SOLC)
        with pytest.raises(CompileFailed, match=r"could not download @openzeppelin.* \(E404\)"):
            await toolchain.download(OPENZEPPELIN)
    assert not toolchain.get_folder().exists()


def test_the_site_has_the_same_packages(request: pytest.FixtureRequest) -> None:
    pins = (request.config.rootpath / "tools/site/packages.txt").read_text(encoding="utf-8").splitlines()
    assert {f"npm {package.spec} {package.sha256}" for package in (SOLC, OPENZEPPELIN, OPENZEPPELIN_4)} <= set(pins)
