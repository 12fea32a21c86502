"""The speed of the interface: first paint relative to a minimal Textual app, frames per second, key to paint.

::

    python tests/bench/bench_interface.py [first-paint|map|large-map|figure] [--runs 5] [--seconds 10] [--speed 1000]

Everything is measured in a pseudo-terminal of 120×36. *First paint* is the time from the start of
the process until the first line of text has been written. *map* plays the classroom at 1000× with the map on: bytes
written between two lulls are a frame; a key is pressed at odd moments and the time until its effect is on the screen is
taken. *large-map* compares the processor time of a resize and of each layout, with 6000 nodes, to that of opening
the default run; it needs Linux. So does *figure*, which compares the processor time from an arrow key to its frame on a
lesson's scale with that on the paused Network screen. It only prints figures; pytest does not collect it.
"""

import argparse
import os
import pty
import re
import select
import signal
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from fcntl import ioctl
from functools import partial
from pathlib import Path
from termios import TIOCSWINSZ

ROOT = Path(__file__).resolve().parents[2]
MINIMAL = """
from textual.app import App
from textual.widgets import Static

class Minimal(App):
    def compose(self):
        yield Static("chainroom")

Minimal().run()
"""
CHAINROOM = [sys.executable, "-m", "app"]
NODES = 12
"""Nodes of the classroom."""
RIGHT = b"\x1b[C"
LEFT = b"\x1b[D"
REST_S = 0.4
"""Longer than a figure moves."""
SYNC_END = b"\x1b[?2026l"
"""Written by Textual after every frame, on terminals that support synchronized output."""


class Terminal:
    """A process in a pseudo-terminal."""

    def __init__(self, command: list[str], home: str) -> None:
        master, slave = pty.openpty()
        ioctl(slave, TIOCSWINSZ, struct.pack("HHHH", 36, 120, 0, 0))
        environment = {**os.environ, "CHAINROOM_HOME": home, "TERM": "xterm-256color", "COLORTERM": "truecolor"}
        environment.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed program is compiled
        self.started_s = time.perf_counter()
        self.process = subprocess.Popen(
            command, stdin=slave, stdout=slave, stderr=slave, env=environment, cwd=ROOT, start_new_session=True
        )
        os.close(slave)
        self.master = master

    def read(self, timeout_s: float) -> bytes:
        """Return the output, or nothing if the time is up or the process has ended."""
        ready, _, _ = select.select([self.master], [], [], timeout_s)
        if not ready:
            return b""
        try:
            data = os.read(self.master, 1 << 16)
        except OSError:
            return b""
        self._answer(data)
        return data

    def _answer(self, data: bytes) -> None:
        if b"\x1b[?2026$p" in data:
            os.write(self.master, b"\x1b[?2026;2$y")  # this terminal supports synchronized output

    def wait_for(self, found: Callable[[bytes], bool], timeout_s: float = 30.0) -> float:
        """Read until the condition holds; return the seconds since the start of the process."""
        seen = b""
        end_s = time.perf_counter() + timeout_s
        while time.perf_counter() < end_s:
            seen += self.read(0.5)
            if found(seen):
                return time.perf_counter() - self.started_s
        raise SystemExit(f"nothing came within {timeout_s} s; last: {seen[-200:]!r}")

    def resize(self, rows: int) -> None:
        """Change the height of the window."""
        ioctl(self.master, TIOCSWINSZ, struct.pack("HHHH", rows, 120, 0, 0))
        self.process.send_signal(signal.SIGWINCH)

    def read_processor_s(self) -> float:
        """Return the processor time that the process has used."""
        fields = Path(f"/proc/{self.process.pid}/stat").read_text(encoding="ascii").rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def settle(self) -> float:
        """Wait until the process rests; return its processor time."""
        while True:
            before_s = self.read_processor_s()
            end_s = time.perf_counter() + 1
            while time.perf_counter() < end_s:
                self.read(0.1)
            if self.read_processor_s() - before_s < 0.05:
                return self.read_processor_s()

    def close(self) -> None:
        """End the process."""
        self.process.terminate()
        while self.process.poll() is None:  # it waits for a terminal that reads
            self.read(0.1)
        os.close(self.master)


def measure_first_paint(command: list[str], home: str) -> float:
    """Return the seconds until the word chainroom is on the screen."""
    terminal = Terminal(command, home)
    try:
        return terminal.wait_for(
            lambda seen: b"chainroom" in seen.replace(b"]0;chainroom", b"").replace(b"]2;chainroom", b"")
        )
    finally:
        terminal.close()


def bench_first_paint(runs: int, home: str) -> None:
    """Print the median first paint of both, measured in turns."""
    minimal = []
    ours = []
    for _ in range(runs):
        minimal.append(measure_first_paint([sys.executable, "-c", MINIMAL], home))
        ours.append(measure_first_paint(CHAINROOM, home))
    one = statistics.median(minimal)
    two = statistics.median(ours)
    print(
        f"first paint: minimal {one * 1000:.0f} ms, chainroom {two * 1000:.0f} ms, ratio {two / one:.2f} (at most 1.8)"
    )


def bench_map(seconds: float, speed: int, home: str) -> None:
    """Print frames per second and the time from key to paint."""
    terminal = Terminal([*CHAINROOM, "play", "classroom", "--seed", "7", "--set", f"view.speed={speed}"], home)
    try:
        terminal.wait_for(lambda seen: b"up to date" in seen)
        frames, latencies = _play(terminal, seconds)
    finally:
        terminal.close()
    latencies.sort()
    p50, p95 = (latencies[int(len(latencies) * part)] * 1000 for part in (0.5, 0.95))
    print(f"map at {speed}×: {frames / seconds:.1f} frames a second (at least 10)")
    print(f"key to paint: p50 {p50:.0f} ms, p95 {p95:.0f} ms of {len(latencies)} keys (p95 under 45)")


def _play(terminal: Terminal, seconds: float) -> tuple[int, list[float]]:
    """Select one node after another. Return (frames, seconds from each key to its paint)."""
    latencies: list[float] = []
    frames = 0
    number = 0
    start_s = time.perf_counter()
    next_key_s = start_s + 1
    pressed_s = 0.0
    while time.perf_counter() < start_s + seconds:
        data = terminal.read(0.005)
        frames += data.count(SYNC_END)
        now_s = time.perf_counter()
        if pressed_s and re.search(
            rb" n%02d [A-Z]" % (number % NODES), data
        ):  # the name of the selected node, on the map
            latencies.append(now_s - pressed_s)
            pressed_s = 0.0
        if not pressed_s and now_s >= next_key_s:
            os.write(terminal.master, b"]")
            pressed_s = now_s
            number = number + 1
            next_key_s = now_s + 0.137 + 0.011 * (number % 7)
        if pressed_s and now_s - pressed_s > 2:
            raise SystemExit(f"key {number} had no effect within 2 s")
    return frames, latencies


def measure_opening(home: str) -> float:
    """Return the processor seconds until a new default run is on the screen."""
    terminal = Terminal([*CHAINROOM, "play", "sandbox"], home)
    try:
        terminal.wait_for(lambda seen: b"day 0" in seen)
        return terminal.read_processor_s()
    finally:
        terminal.close()


def bench_large_map(runs: int, home: str) -> None:
    """Print what a resize and each layout cost with 6000 nodes, relative to opening a new run."""
    opening_s = statistics.median(measure_opening(home) for _ in range(runs))
    print(f"opening a new run: {opening_s:.2f} s of processor time")
    terminal = Terminal([*CHAINROOM, "play", "bitcoin-2019", "--seed", "3", "--set", "network.nodes=6000"], home)
    next_layout = partial(os.write, terminal.master, b"g")
    changes = {"resize": partial(terminal.resize, 35), "graph": next_layout, "ring": next_layout, "map": next_layout}
    try:
        terminal.wait_for(lambda seen: b"day 0" in seen, 100)
        os.write(terminal.master, b" ")
        for name, change in changes.items():
            before_s = terminal.settle()
            change()
            spent_s = terminal.settle() - before_s
            print(f"6000 nodes, {name}: {spent_s:.2f} s, ratio {spent_s / opening_s:.2f} (under 1)")
    finally:
        terminal.close()


def measure_key(terminal: Terminal, key: bytes) -> float:
    """Return the processor seconds from a key until the end of the next frame, once everything has come to rest."""
    clock = Path(f"/proc/{terminal.process.pid}/schedstat")  # it begins with nanoseconds
    while terminal.read(REST_S):
        pass
    before_ns = int(clock.read_text(encoding="ascii").split()[0])
    os.write(terminal.master, key)
    terminal.wait_for(lambda seen: SYNC_END in seen)
    return (int(clock.read_text(encoding="ascii").split()[0]) - before_ns) / 1e9


def bench_figure(runs: int, home: str) -> None:
    """Print what a step on the scale of the lesson on fees takes, relative to selecting a node, measured in turns."""
    with (
        closing(Terminal([*CHAINROOM, "lesson", "start", "fees"], f"{home}/lesson")) as lesson,
        closing(Terminal([*CHAINROOM, "play", "classroom", "--seed", "7"], f"{home}/network")) as network,
    ):
        network.wait_for(lambda seen: b"up to date" in seen)
        os.write(network.master, b" ")
        lesson.wait_for(lambda seen: b"the story" in seen)
        lesson.settle()
        os.write(lesson.master, b"\r")
        lesson.wait_for(lambda seen: b"your guess" in seen)
        lesson.settle()
        os.write(lesson.master, b"\r")
        lesson.wait_for(lambda seen: b"change" in seen)
        turns = [(measure_key(lesson, key), measure_key(network, key)) for key in (RIGHT, LEFT) * 2 * runs]
    drag_s, select_s = map(statistics.median, zip(*turns, strict=True))
    ratio = drag_s / select_s
    print(f"to a frame: figure {drag_s * 1000:.1f} ms, network {select_s * 1000:.1f} ms, ratio {ratio:.2f} (at most 1)")


def main() -> None:
    """Command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("what", nargs="?", choices=("first-paint", "map", "large-map", "figure"))
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=10.0)
    parser.add_argument("--speed", type=int, default=1000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as home:
        if options.what in (None, "first-paint"):
            bench_first_paint(options.runs, home)
        if options.what in (None, "map"):
            bench_map(options.seconds, options.speed, home)
        if options.what == "large-map":
            bench_large_map(options.runs, home)
        if options.what == "figure":
            bench_figure(options.runs, home)


if __name__ == "__main__":
    main()
