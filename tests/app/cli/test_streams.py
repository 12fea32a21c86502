"""Redirected output is UTF-8 in every locale, and output that can't be written is explained."""

import os
import subprocess
import sys
from typing import Any

import pytest

from tests.helpers.quiet_pilot import PATIENCE_S


def run(*arguments: str, encoding: str = "utf-8", **streams: Any) -> subprocess.CompletedProcess[bytes]:
    streams = {"input": b"", "stdout": subprocess.PIPE, "stderr": subprocess.PIPE} | streams
    environment = os.environ | {"PYTHONIOENCODING": encoding}
    command = [sys.executable, "-m", "app", *arguments]
    return subprocess.run(command, env=environment, timeout=PATIENCE_S, check=False, **streams)


@pytest.mark.usefixtures("home")
def test_redirected_text_is_utf8_whatever_the_locale() -> None:
    phrase = "あいこくしん " * 11 + "あおぞら"
    secrets = f"violet Straße 数学 81\n{phrase}\n".encode()
    options = "--password-stdin", "--words-stdin", "--label", "数学"
    assert run("wallet", "restore", *options, encoding="cp1252", input=secrets).returncode == 0
    assert "数学" in run("wallet", "list", encoding="cp1252").stdout.decode("utf-8")
    assert "数学" in run("run", "数学", encoding="cp1252").stderr.decode("utf-8")


@pytest.mark.usefixtures("home")
@pytest.mark.parametrize("arguments", [["--help"], ["scenario", "list", "--json"]])
def test_a_broken_pipe_prints_no_error(arguments: list[str]) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with open(writer, "wb") as pipe:
        result = run(*arguments, stdout=pipe)
    assert (result.returncode, result.stderr) == (1, b"")


@pytest.mark.usefixtures("home")
@pytest.mark.needs("/dev/full")
def test_reports_a_full_disk_on_stdout_in_one_sentence() -> None:
    with open("/dev/full", "wb") as full:
        result = run("scenario", "list", stdout=full)
        assert run("nosuch", stderr=full).returncode == 2
    sentence = "standard output: No space left on device. Free some disk space and try again."
    assert (result.returncode, result.stderr.decode()) == (1, f"chainroom: {sentence}\n")
