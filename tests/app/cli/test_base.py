"""Lazy command groups, errors on one line, exit codes, and safe output."""

import errno
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures.process import BrokenProcessPool
from pathlib import Path

import click
import pytest
from click.testing import CliRunner, Result

from app.cli.base import clean_text, note, show_progress
from app.cli.root import COMMANDS, cli
from app.cli.root_group import RootGroup
from chain.errors import ChainroomError
from tests.helpers.quiet_pilot import PATIENCE_S

HEAVY = ("textual", "numpy", "bip_utils", "rich", "tinydb", "msgspec", "nacl", "filelock", "mnemonic")


def run_python(*args: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, *args],
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE_S,
        stdin=subprocess.DEVNULL,
        env={**os.environ, **environment},
    )


def iter_commands(group: click.Group, *path: str) -> Iterator[tuple[tuple[str, ...], click.Command]]:
    context = click.Context(group)
    for name in group.list_commands(context):
        command = group.get_command(context, name)
        assert command, f"the module in the table does not define {name}"
        yield (*path, name), command
        if isinstance(command, click.Group):
            yield from iter_commands(command, *path, name)


def test_every_command_has_help_and_a_line_in_its_group() -> None:
    for path, _ in [((), cli), *iter_commands(cli)]:
        result = CliRunner().invoke(cli, [*path, "--help"], prog_name="chainroom")
        assert result.exit_code == 0
        assert result.stdout.startswith(f"Usage: {' '.join(['chainroom', *path])} ")
        assert result.stdout.count("--debug") == 1
        if path:
            lines = CliRunner().invoke(cli, [*path[:-1], "--help"], prog_name="chainroom").stdout.splitlines()
            assert any(re.match(rf"  {path[-1]}  +[A-Z]", line) for line in lines), path


def test_a_command_group_imports_no_other_group() -> None:
    program = """
import sys
from click.testing import CliRunner, Result
from app.cli.root import cli
CliRunner().invoke(cli, sys.argv[1:])
print(*(name for name in sys.modules if name.startswith("app.cli.")))
"""
    for group in ("saves", "lesson", "scenario", "lab"):
        modules = run_python("-c", program, group, "--help").stdout.split()
        assert {*modules} - {"app.cli.completion", "app.cli.secrets", "app.cli.streams"} == {
            f"app.cli.{name}" for name in ("base", "failures", "root", "root_group", "scenario_options", group)
        }


def test_top_level_help_lists_every_command() -> None:
    result = run_python("-m", "app", "--help")
    assert result.returncode == 0
    for name, (_, line, *_) in COMMANDS.items():
        assert f"  {name} " in result.stdout
        assert line in result.stdout


def test_help_imports_nothing_heavy() -> None:
    program = f"""
import sys
sys.argv = ["chainroom", "--help"]
from app.__main__ import main
try:
    main()
except SystemExit as end:
    assert not end.code
heavy = [name for name in {HEAVY!r} if name in sys.modules]
assert not heavy, heavy
print("LIGHT")
"""
    result = run_python("-c", program)
    assert result.stdout.endswith("LIGHT\n"), result.stderr


def test_prints_the_package_version() -> None:
    result = CliRunner().invoke(cli, ["--version"])
    assert result.exit_code == 0
    assert result.stdout.split()[0] == "chainroom"
    assert result.stdout.split()[1][0].isdecimal()


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["savs"], "There is no command 'savs'. Did you mean 'saves'"),
        (["saves", "lst"], "There is no command 'lst'. Did you mean 'list'? (see 'chainroom saves --help')"),
        (
            ["wallet", "violet kettle 77"],
            "There is no such command. Choose create",
        ),  # perhaps a password
        (["saves", "list", "--colour"], "see 'chainroom saves list --help'"),
        (["saves", "show"], "as shown by 'chainroom saves list'. Example: chainroom saves show a-fork (see"),
        (["run", "quiet", "--seed", "-1"], "--seed"),
        (["run", "quiet", "--seed", str(2**63)], "--seed"),
        (["run", "quiet", "--seed", "seven"], "--seed"),
    ],
)
def test_a_usage_error_exits_with_2(arguments: list[str], message: str) -> None:
    result = CliRunner().invoke(cli, arguments, prog_name="chainroom")
    assert result.exit_code == 2
    assert result.stderr.count("\n") == 1
    assert message in result.stderr


def test_explains_that_the_interface_needs_a_terminal() -> None:
    for arguments in ([], ["play"], ["play", "quiet"]):
        result = run_python("-m", "app", *arguments)
        assert result.returncode == 1
        message = "chainroom: The interface needs a terminal. Without one, try '(.*) run classroom'.\n"
        program = re.fullmatch(message, result.stderr)[1]  # as a shell finds it
        assert subprocess.check_output([program, "--version"], text=True).startswith("chainroom ")


# --- errors -----------------------------------------------------------------------------------------------------


def run_failing(error: BaseException, *arguments: str) -> tuple[int, str]:
    """Run a command that raises ``error``, in the group that contains all commands."""

    @click.group(cls=RootGroup, invoke_without_command=True)
    @click.option("--debug", is_flag=True, is_eager=True)
    @click.pass_obj
    def failing(state: object, debug: bool) -> None:
        state.debug = debug  # type: ignore[attr-defined]
        raise error

    result = CliRunner().invoke(failing, arguments)
    return result.exit_code, result.stderr


def test_prints_an_input_error_as_one_line() -> None:
    code, text = run_failing(ChainroomError("file a\nb\x1b[31m\u202e: is damaged"))
    assert code == 1
    assert text == "chainroom: file a b [31m : is damaged\n"


def test_an_unexpected_exception_shows_only_its_type() -> None:
    code, text = run_failing(KeyError("legal winner thank year"))
    assert code == 1
    assert text == "chainroom: This is a bug (KeyError). Repeat the command with --debug to see where it occurred.\n"


def test_prints_a_traceback_only_with_debug() -> None:
    assert "Traceback" not in run_failing(ChainroomError("refused"))[1]
    code, text = run_failing(ChainroomError("refused"), "--debug")
    assert code == 1
    assert "Traceback (most recent call last)" in text


def test_accepts_debug_before_and_after_the_command() -> None:
    for arguments in (["--debug", "saves", "show", "nothing"], ["saves", "show", "nothing", "--debug"]):
        result = CliRunner().invoke(cli, arguments)
        assert result.exit_code == 1
        assert "Traceback" in result.stderr


def test_interrupt_exits_with_130() -> None:
    assert run_failing(KeyboardInterrupt()) == (130, "\nchainroom: interrupted\n")


def test_prints_an_os_error_as_one_line() -> None:
    assert run_failing(FileNotFoundError(2, "No such file or directory", "x.toml")) == (
        1,
        "chainroom: x.toml: No such file or directory\n",
    )


@pytest.mark.parametrize(
    ("error", "sentence"),
    [
        (BrokenPipeError(errno.EPIPE, "Broken pipe"), "Broken pipe. The program at the other end has stopped."),
        (PermissionError(errno.EACCES, "Permission denied", "x.csv"), "x.csv: Permission denied. Check the perm"),
        (OSError(errno.ENOMEM, "Cannot allocate memory"), "There is not enough memory"),
        (ExceptionGroup("legal winner", [MemoryError()]), "There is not enough memory"),
        (RuntimeError("can't start new thread"), "The system can't start another thread."),
        (BrokenProcessPool("legal winner"), "A worker process was stopped"),
        (ConnectionResetError("legal winner"), "The connection to another program was lost."),
        (TimeoutError(), "Another program did not respond in time."),
        (ImportError("failed to map segment from shared object"), "A package can't be loaded"),
        (ModuleNotFoundError(name="app.nothing"), "This is a bug"),
        (ExceptionGroup("legal winner", [MemoryError(), KeyError()]), "This is a bug"),
    ],
)
def test_reports_only_internal_errors_as_bugs(error: Exception, sentence: str) -> None:
    code, text = run_failing(error)
    assert code == 1
    assert text.startswith(f"chainroom: {sentence}")
    assert "legal winner" not in text


@pytest.mark.parametrize("package", ["click", "fastapi"])
def test_a_missing_package_is_named(package: str, tmp_path: Path) -> None:
    program = f"import sys; sys.modules[{package!r}] = None; from app.__main__ import main; main()"
    result = run_python("-c", program, "serve", "--port", "0", CHAINROOM_HOME=str(tmp_path))
    assert result.stderr == f"chainroom: The package {package} is missing. Reinstall chainroom.\n"
    assert result.returncode == 1


# --- output -----------------------------------------------------------------------------------------------------


def test_untrusted_text_cannot_move_the_cursor_or_reverse_the_line() -> None:
    assert clean_text("a\x1b[2Jb\r\nc\u202ed\ud800") == "a [2Jb  c d "
    assert clean_text("1\u00a0240 Übung 数学 ●") == "1\u00a0240 Übung 数学 ●"


def test_progress_draws_nothing_without_a_terminal(capsys: pytest.CaptureFixture[str]) -> None:
    with show_progress("running", 10) as advance:
        advance(5)
        advance(10)
    assert capsys.readouterr() == ("", "")


def test_a_note_does_not_run_into_a_progress_bar(capsys, monkeypatch):
    monkeypatch.setattr("sys.stderr.isatty", lambda: True)
    with show_progress("running", 10):
        note("during")
    note("after")
    assert re.search(r"running .*\r\x1b\[Knote: during\n.*\nnote: after\n$", capsys.readouterr().err)


def test_json_is_one_object_with_ascii_only() -> None:
    result = run_python("-m", "app", "scenario", "list", "--json", PYTHONIOENCODING="ascii")
    assert {entry["name"] for entry in json.loads(result.stdout)} >= {"classroom", "quiet"}
    assert result.stdout.isascii()
    assert "\x1b" not in result.stdout


def test_import_time_of_the_command_line_is_small() -> None:
    """Counts imported modules instead of measuring time.

    With 190, the start takes 2.6 times as long as ``python -c pass``.
    """
    program = "import sys; before = len(sys.modules); import app.cli.root; print(len(sys.modules) - before)"
    assert int(run_python("-c", program).stdout) < 260


# --- mistakes at the shell --------------------------------------------------------------------------------------


@pytest.mark.needs("Unix shells")
def test_tolerates_closed_streams_and_never_reuses_their_descriptors(tmp_path: Path) -> None:
    command = f"CHAINROOM_HOME={tmp_path} {sys.executable} -m app"
    script = f"{command} run quiet --until 1s --save one <&- >&- 2>&-; echo $?; {command} wallet list <&-; echo $?"
    result = subprocess.run(script, shell=True, capture_output=True, text=True, check=False)
    assert result.stdout == "0\n1\n"
    assert "There is no wallet yet" in result.stderr
    assert json.loads((tmp_path / "saves" / "one.json").read_text())


def test_rejects_a_file_as_the_saves_folder(
    chainroom: Callable[..., Result], check_failure: Callable[..., None], tmp_path: Path
) -> None:
    file = tmp_path / "notes.txt"
    file.write_text("mine")
    for arguments in (["saves", "list"], ["run", "quiet", "--until", "1s", "--save", "one"]):
        check_failure(chainroom(*arguments, "--saves", file), "notes.txt is a file, but saved runs need a folder")


@pytest.mark.parametrize(
    "arguments",
    [
        ["wallet", "create", "hunter 2"],
        ["wallet", "password", "old", "hunter 2"],
        ["wallet", "create", "--password-file", "hunter 2"],
        ["wallet", "restore", "--words-file", "hunter 2"],
        ["wallet", "send", "--run", "a-fork", "--many", "FILE"],
        ["wallet", "labels", "import", "FILE"],
        ["scenario", "check", "FILE.toml"],
        ["lesson", "check", "FILE.toml"],
    ],
    ids=" ".join,
)
def test_does_not_echo_a_misplaced_password(
    chainroom: Callable[..., Result], tmp_path: Path, arguments: list[str]
) -> None:
    for name in ("FILE", "FILE.toml"):
        (tmp_path / name).write_text("hunter 2\n")
    result = chainroom(*(tmp_path / argument if argument.startswith("FILE") else argument for argument in arguments))
    assert result.exit_code in (1, 2)
    assert result.stderr.startswith("chainroom: ")
    assert "hunter" not in result.output
