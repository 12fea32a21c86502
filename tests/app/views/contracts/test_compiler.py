"""Compiling Vyper in a separate process. Without Vyper, only the error messages are tested."""

import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from app.views.contracts.compiler import (
    MAX_SOURCE_BYTES,
    CompileFailed,
    build_vyper,
    compile_vyper,
)
from app.views.contracts.compiler_worker import limit_resources
from chain.contracts.artifact import read_artifact
from chain.errors import InvalidInput
from tests.helpers.vyper_mark import needs_vyper

MATERIAL = Path(__file__).parents[3] / "chain/contracts/material"


def write_script(folder: Path, text: str) -> str:
    """Return the path of a script that replaces the Python interpreter."""
    script = folder / "python"
    script.write_text(text)
    script.chmod(0o755)
    return str(script)


@needs_vyper
def test_the_source_compiles_to_the_committed_artifact() -> None:
    assert compile_vyper((MATERIAL / "token.vy").read_text(), "token") == read_artifact(
        (MATERIAL / "token.json").read_bytes()
    )


@needs_vyper
@pytest.mark.parametrize(
    ("source", "line", "column", "words"),
    [
        ("x: uint256\n@external\ndef f() -> uint256:\n    return self.y\n", 4, 11, "'y' has not been declared"),
        ("def f(:\n", 1, 0, "EOF"),
        ("a: uint256\na: uint256\na: uint256\n", 1, 0, "already exists"),
        ("from . import secret\n", 1, 0, "can't import “secret”"),
        ("import os\n", 1, 0, "can't import “os”"),
        ("x: constant(uint256) = " + "(" * 3000 + "1" + ")" * 3000, 1, 224, "nested"),
    ],
)
def test_a_compile_error_has_its_line_and_column(source: str, line: int, column: int, words: str) -> None:
    with pytest.raises(CompileFailed, match=words) as failed:
        compile_vyper(source)
    assert (failed.value.problems[0].line, failed.value.problems[0].column) == (line, column)


@needs_vyper
@pytest.mark.parametrize("pragma", ["# pragma version 0.4.1", "#@version >=0.3.10,<0.4.2", "# pragma version 0.4.0rc6"])
def test_another_version_of_the_series_is_compiled_with_a_note(pragma: str) -> None:
    source = f"{pragma}\nx: public(uint256)\n"
    built = build_vyper(source, "jar")
    assert built.artifact.source == source
    assert built.notes[0].endswith(f"although the pragma specifies {pragma.rsplit(maxsplit=1)[-1]}.")


@needs_vyper
@pytest.mark.parametrize(
    ("source", "words"),
    [
        ("\n# @version ^0.3.7", r"^line 2.*requires Vyper \^0.3.7.*to “# pragma version \^0.4.0”"),
        ("# pragma version 0.4.1\n# pragma evm-version cancun", "^line 2.*to “# pragma evm-version prague”"),
        ("# pragma version 0.4.1\nx: nothing", "^line 2.*nothing.*although the pragma specifies 0.4.1"),
    ],
)
def test_a_refused_version_says_what_to_change(source: str, words: str) -> None:
    with pytest.raises(CompileFailed, match=words):
        compile_vyper(source)


@needs_vyper
def test_imports_built_in_vyper_interfaces() -> None:
    assert compile_vyper("from ethereum.ercs import IERC20\ntoken: public(IERC20)\n").bytecode


@needs_vyper
def test_aborts_a_compilation_that_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.views.contracts.compiler.TIMEOUT_S", 1)
    with pytest.raises(CompileFailed, match=r"more than 1 seconds|was killed"):
        compile_vyper("a: uint256\n" * 5000)


@pytest.mark.needs("Unix shells")
@pytest.mark.parametrize("module", ["", "import missing_package"])
def test_reports_a_missing_or_incomplete_compiler(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, module: str) -> None:
    """A Python interpreter without site-packages."""
    monkeypatch.setattr("app.views.contracts.compiler.FOLDER", tmp_path)
    if module:
        (tmp_path / "vyper.py").write_text(module)
    with pytest.raises(CompileFailed, match=r"^Vyper is not installed: .*pip install .*vyper"):
        compile_vyper("x: uint256", python=write_script(tmp_path, f'#!/bin/sh\nexec {sys.executable} -S "$@"\n'))


@needs_vyper
def test_the_experimental_back_end_works_without_immutables() -> None:
    source = "# pragma experimental-codegen\n@external\ndef f(a: uint256) -> uint256:\n    return (a + 1) * (a + 1)\n"
    assert compile_vyper(source).runtime != compile_vyper(source.partition("\n")[2]).runtime


@pytest.mark.parametrize(("hard", "limit"), [(-1, 100), (500, 100), (60, 60)])
def test_resource_limits_are_set_independently_and_never_raised(
    monkeypatch: pytest.MonkeyPatch, hard: int, limit: int
) -> None:
    """The operating system refuses memory limits, as macOS does, and has no file size limit."""
    limits = {0: (hard, hard), 1: (hard, hard)}

    def setrlimit(kind: int, pair: tuple[int, int]) -> None:
        if kind == 1:
            raise ValueError("current limit exceeds maximum limit")
        limits[kind] = pair

    fake = SimpleNamespace(
        RLIMIT_CPU=0, RLIMIT_AS=1, RLIM_INFINITY=-1, getrlimit=lambda kind: limits[kind], setrlimit=setrlimit
    )
    monkeypatch.setitem(sys.modules, "resource", fake)
    limit_resources(100, 1000)
    assert limits == {0: (limit, limit), 1: (hard, hard)}


@needs_vyper
@pytest.mark.needs("Unix shells")
def test_compiles_under_a_lower_memory_limit(tmp_path: Path) -> None:
    script = write_script(tmp_path, f'#!/bin/sh\nulimit -v 1500000\nexec {sys.executable} "$@"\n')
    assert compile_vyper("# Ä\nx: public(uint256)", python=script).bytecode


def test_rejects_absurd_sources_before_starting_a_process() -> None:
    with pytest.raises(InvalidInput, match="size of the source"):
        compile_vyper("#" * (MAX_SOURCE_BYTES + 1), python="/nowhere")
    with pytest.raises(InvalidInput, match="name of the contract"):
        compile_vyper("", "../../x", python="/nowhere")


@pytest.mark.needs("Unix shells")
def test_reports_malformed_compiler_output(tmp_path: Path) -> None:
    with pytest.raises(CompileFailed, match="cannot be read"):
        compile_vyper("", python=write_script(tmp_path, f"#!{sys.executable}\nprint('nonsense')\n"))


@pytest.mark.parametrize(
    ("script", "message"),
    [
        pytest.param("import os; os.kill(os.getpid(), 9)", "was killed", marks=pytest.mark.needs("signals")),
        ("raise MemoryError", "ran out of memory"),
        ("""print('{"problems": [{"message": "MemoryError: "}]}')""", "ran out of memory"),
    ],
)
def test_explains_a_compiler_that_the_system_stopped(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, script: str, message: str
) -> None:
    worker = tmp_path / "worker.py"
    worker.write_text(script, encoding="utf-8")
    monkeypatch.setattr("app.views.contracts.compiler._WORKER", worker)
    with pytest.raises(CompileFailed, match=message):
        compile_vyper("x: uint256")
