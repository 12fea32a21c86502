"""The program in a real terminal: it starts, reacts to keys, follows the window's size, and cleans up."""

import json
import os
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from tests.helpers.real_terminal import Terminal, read_asked_words, read_words

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]


Open = Callable[..., Terminal]


@pytest.fixture
def open_terminal(tmp_path: Path) -> Iterator[Open]:
    """``open_terminal("play", "classroom")`` starts chainroom with these arguments. It ends with the test."""
    with ExitStack() as stack:

        def start(*arguments: str, **options: Any) -> Terminal:
            terminal = Terminal(tmp_path, *arguments, **options)
            stack.callback(terminal.close)
            return terminal

        yield start


def test_starts_resizes_and_restores_the_terminal(open_terminal: Open) -> None:
    terminal = open_terminal("play", "classroom", "--seed", "7")
    terminal.wait_for("miners at work")
    terminal.press(" ")
    terminal.wait_for("paused")
    for key, text in (("2", "Merkle tree"), ("4", "Bids at n00"), ("1", "What it saw")):
        terminal.press(key)
        terminal.wait_for(text)
    terminal.press("?")
    terminal.wait_for("consensus/fork-choice")
    terminal.press("\x1b")
    terminal.wait_until(lambda shown: "fork-choice" not in shown, "the explanation stayed")
    terminal.resize(80, 24)
    terminal.wait_until(lambda shown: "miners at work" in shown and "What it saw" not in shown, "did not fold")
    is_stopped = os.WUNTRACED | os.WNOHANG
    for number in (signal.SIGTSTP, signal.SIGSTOP, None):
        if number is None:
            terminal.press("\x1a")  # ctrl+z
        else:
            terminal.process.kill(number)
        terminal.wait_until(lambda _: os.waitpid(terminal.process.pid, is_stopped)[0] > 0, "did not stop")
        terminal.screen.reset()
        terminal.process.kill(signal.SIGCONT)
        terminal.wait_for("miners at work")
    assert terminal.raw.count(b"To come back, type fg") == 2  # SIGSTOP gives no notice
    terminal.resize(50, 15)
    terminal.wait_for("needs a window of 60×18")
    terminal.press("q")
    assert terminal.leave() == 0
    assert b"\x1b[?1049l" in terminal.raw, "the first screen did not come back"
    assert terminal.raw.rstrip().rfind(b"\x1b[?25h") > terminal.raw.rfind(b"\x1b[?25l"), "the cursor stayed hidden"
    assert b"Traceback" not in terminal.raw
    assert b"because of a bug" not in terminal.raw


def test_an_unknown_scenario_is_reported_in_one_line(open_terminal: Open) -> None:
    terminal = open_terminal("play", "classrom")
    assert terminal.leave() == 1
    assert b"classroom" in terminal.raw
    assert b"\x1b[?1049h" not in terminal.raw


def test_a_run_resumes_after_the_program_is_terminated(open_terminal: Open, tmp_path: Path) -> None:
    """Each start goes on with what the one before it had, however that ended: by a signal, or with its window."""
    saves = tmp_path / "saves"
    terminal = open_terminal("play", "classroom", "--seed", "7")
    for count, (number, code) in enumerate({signal.SIGTERM: 143, signal.SIGHUP: 129, signal.SIGKILL: -9}.items(), 1):
        terminal.wait_for("miners at work")
        if count == 1:
            terminal.press("MBookmark\r")
            terminal.wait_for("Bookmark at")
            terminal.press("\x1b")
            terminal.wait_until(lambda text: "Bookmark at" not in text, "the dialog stayed")
            terminal.press("z")
        elif number == signal.SIGKILL:
            terminal.press(" z")
        else:
            terminal.press("z")
        terminal.wait_until(  # a kill loses only changes that are not in the journal yet
            lambda _, count=count: read_journals(saves).count('"mine-block"') == count, "the journal never had it"
        )
        if number == signal.SIGHUP:
            terminal.process.ptyproc.fileobj.close()  # closes the window
        else:
            terminal.process.kill(number)
        assert terminal.leave() == code
        assert (b"\x1b[?1049l" in terminal.raw) == (number == signal.SIGTERM), "whether the first screen came back"
        terminal = open_terminal()
    terminal.wait_for("paused")  # as it was when the program was killed
    terminal.press("\x11")  # ctrl+q
    assert terminal.leave() == 0
    run = json.loads((saves / "last.json").read_bytes())["run"]["1"]
    assert [bookmark["name"] for bookmark in run["bookmarks"]] == ["bookmark 1"]
    assert json.dumps(run).count('"mine-block"') == 3
    assert not read_journals(saves)


def test_saves_and_leaves_when_the_window_closes_without_a_signal(open_terminal: Open, tmp_path: Path) -> None:
    launcher = ("sh", "-c", 'trap "" HUP; "$@"; exit $?', "sh")
    teacher = open_terminal("play", "classroom", launcher=launcher)
    teacher.wait_for("miners at work")
    teacher.press("z ")
    teacher.wait_until(lambda _: "mine-block" in read_journals(tmp_path / "saves"), "the journal never had it")
    projector = open_terminal("watch", launcher=launcher)
    projector.wait_for("n00")
    for terminal in (projector, teacher):
        terminal.process.ptyproc.fileobj.close()
        assert terminal.leave() == 129
    assert b"mine-block" in (tmp_path / "saves/last.json").read_bytes()


def test_a_suspended_projector_does_not_count_as_following(open_terminal: Open) -> None:
    teacher = open_terminal("play", "classroom")
    teacher.wait_for("miners at work")
    teacher.press(" ")
    projector = open_terminal("watch")
    projector.wait_for("n00")
    teacher.wait_for("The projector follows")
    projector.press("\x1a")  # ctrl+z
    projector.wait_until(lambda _: os.waitpid(projector.process.pid, os.WUNTRACED | os.WNOHANG)[0] > 0, "did not stop")
    teacher.wait_until(lambda shown: "The projector" not in shown, "it still follows")
    projector.process.kill(signal.SIGCONT)
    teacher.wait_for("The projector follows")


def test_only_keys_count_among_the_bytes_from_a_terminal(open_terminal: Open) -> None:
    terminal = open_terminal("play", "classroom")
    terminal.wait_for("miners at work")
    terminal.press("\x1b[57410u")  # the keypad's slash, in kitty
    terminal.wait_for("Type a height")
    old_mouse_report = b"\x1b[MC\x84*"
    answers = b"\x1b[?62;4c\x1b]11;rgb:00/00/00\x07"
    terminal.press(b"caf" + old_mouse_report + answers + "é noir".encode("latin-1"))
    terminal.wait_for("café noir")


def test_a_failure_of_the_input_thread_is_reported_as_a_crash(open_terminal: Open) -> None:
    with_bug = """
import runpy, sys
from textual._xterm_parser import XTermParser
feed = XTermParser.feed
XTermParser.feed = lambda parser, text: 1 / 0 if "!" in text else feed(parser, text)
del sys.argv[:3]
runpy.run_module("app", run_name="__main__")
"""
    terminal = open_terminal("play", "classroom", launcher=(sys.executable, "-c", with_bug))
    terminal.wait_for("miners at work")
    terminal.press("!")
    assert terminal.leave() == 1
    assert b"because of a bug" in terminal.raw
    assert b"Traceback" not in terminal.raw


def read_journals(saves: Path) -> str:
    return "".join(path.read_text(encoding="utf-8", errors="replace") for path in saves.glob("*.journal"))


def test_a_password_typed_twice_in_one_burst_creates_a_wallet(open_terminal: Open) -> None:
    terminal = open_terminal(columns=80, rows=24)
    terminal.wait_for("Welcome to chainroom")
    terminal.press("w")
    terminal.wait_for("step 1/4")
    terminal.press("1r")
    shown = terminal.wait_until(lambda screen: len(read_words(screen)) == 12, "the words stayed masked")
    words = read_words(shown)
    terminal.press("\r")
    asked = terminal.wait_until(lambda screen: len(read_asked_words(screen)) == 3, "no three words were asked for")
    answers = "".join(f"{words[position]}\r" for position in read_asked_words(asked))
    terminal.press(answers + "violet tractor 81\r" * 2)
    terminal.wait_for("Your wallet is ready")
    terminal.press("\x1b")
    terminal.wait_for("spendable")
    terminal.press(">>>>")  # the faucet pays with the next block
    terminal.wait_for("100 CR")
    terminal.press("\x11")  # ctrl+q. A closing window sends SIGCONT
    assert terminal.leave(signal.SIGCONT) == 0
