"""Closing the terminal of a server saves its run, unless the server was started with nohup."""

import os
import re
import signal
import subprocess
import sys
from contextlib import contextmanager, suppress

import httpx2
import pytest

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals"), pytest.mark.needs("signals")]
PATIENCE_S = 180


@contextmanager
def serve_with_closed_output(home, words, ends, prefix=()):
    """Yield a server that answers, and its URL, after closing the other end of its terminal or pipe."""
    reading, writing = ends
    process = subprocess.Popen(
        [*prefix, sys.executable, "-m", "app", *words.split(), "--port", "0"],
        stdin=subprocess.DEVNULL,
        stdout=writing,
        stderr=writing,
        env=os.environ | {"CHAINROOM_HOME": str(home)},
        preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL),  # noqa: PLW1509 - tests may run under nohup
    )
    os.close(writing)
    try:
        with open(reading, encoding="utf-8") as output:
            url = next(found[0] for line in output if (found := re.search(r"http://127\.0\.0\.1:\d+", line)))
            httpx2.get(f"{url}/healthz", timeout=PATIENCE_S).raise_for_status()
        yield process, url
    finally:
        process.kill()
        process.wait()


def check_saved(process, home):
    assert process.wait(PATIENCE_S) == 0
    assert (home / "saves" / "last.json").exists()
    assert not [*home.glob("saves/*.journal")]


@pytest.mark.parametrize("words", ["serve --class --address 127.0.0.1", "dev --log"])
@pytest.mark.parametrize("output", ["openpty", "pipe"])
def test_repeated_hangups_save_the_run(tmp_path, words, output):
    with serve_with_closed_output(tmp_path, words, getattr(os, output)()) as (process, _):
        while process.poll() is None:
            process.send_signal(signal.SIGHUP)
            with suppress(subprocess.TimeoutExpired):
                process.wait(0.01)
        check_saved(process, tmp_path)


def test_a_server_under_nohup_keeps_running(tmp_path):
    with serve_with_closed_output(tmp_path, "dev", os.pipe(), ["nohup"]) as (process, url):
        process.send_signal(signal.SIGHUP)
        dates = set()
        while len(dates) < 3:  # the loop that renews this header is the one that would stop the server
            response = httpx2.post(url, json={"jsonrpc": "2.0", "id": 1, "method": "evm_mine"}, timeout=PATIENCE_S)
            assert "result" in response.json()
            dates.add(response.headers["date"])
        process.terminate()
        check_saved(process, tmp_path)
