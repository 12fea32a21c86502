"""The race in which students mine by tapping: its rounds, their difficulty, and how many taps count.

A try is the SHA-256 of a short text: the student's block, the round and a counter. The first hash below the target
wins the round. The server computes all hashes and sets their order, so a faster computer gains nothing.
"""

from collections import deque
from dataclasses import dataclass, field
from hashlib import sha256
from math import inf
from time import monotonic
from typing import Final, NamedTuple

from app.server.classroom.block_text import BlockText

HASHES_PER_TAP: Final = 4
TAPS_PER_S: Final = 4
"""The rate up to which taps count. A thumb can keep it up."""
BURST_TAPS: Final = 12
"""Taps that count at once, as pages send them in batches."""
START_TAPS: Final = 2
"""Taps that count at the very beginning of a round. Nobody can save up more for it."""
JOB_S: Final = 2
"""The least time before a student's block takes in new payments."""
ROUND_S: Final = 10
"""The average length of a round that the difficulty aims at."""
MIN_ODDS: Final = 80
"""Hashes per block at the lowest difficulty."""
WINDOW_S: Final = 8
"""Time over which the class's hash rate is measured."""
DIGITS: Final = 6
"""Length of a target in hexadecimal digits."""


class Try(NamedTuple):
    """A text and its hash."""

    prefix: str
    nonce: int
    hash: str

    @property
    def text(self) -> str:
        """What is hashed."""
        return f"{self.prefix}{self.nonce}"


@dataclass
class Runner:
    """What a student has done in a round."""

    spent_until_s: float
    """The time up to which the student's allowance of taps is used."""
    tries: int = 0
    best: str = ""
    """The lowest hash."""
    latest: Try | None = None
    tapped_s: float = -inf


@dataclass
class Job:
    """The block that a student has been given to hash."""

    block: BlockText
    dealt_s: float
    hashes: dict[int, str] = field(default_factory=dict)
    """Those computed so far, by the number of the try."""


@dataclass
class Round:
    """The search for one block."""

    number: int
    odds: int
    """One of so many hashes wins."""
    began_s: float
    runners: dict[int, Runner] = field(default_factory=dict)
    jobs: dict[int, Job] = field(default_factory=dict)

    @property
    def target(self) -> str:
        """A hash wins if its first digits are below these."""
        return f"{min(16**DIGITS - 1, 16**DIGITS // self.odds):0{DIGITS}x}"

    def deal(self, node: int, block: BlockText) -> None:
        """Give a node a block to hash. Taps saved up for another one lapse, or a script could wait for a lucky text."""
        now_s = monotonic()
        job = self.jobs.get(node)
        if job is not None and job.block == block:
            job.dealt_s = now_s
            return
        self.jobs[node] = Job(block, now_s)
        if job is not None:
            runner = self.runners[node] = self.get_runner(node)
            runner.spent_until_s = max(runner.spent_until_s, now_s - START_TAPS / TAPS_PER_S)

    def is_job_old(self, node: int, *, has_tapped: bool) -> bool:
        """Return whether a node's block may take in new payments: not while its phone may have unsent taps."""
        now_s = monotonic()
        is_idle = now_s - self.get_runner(node).tapped_s > BURST_TAPS / TAPS_PER_S
        return now_s - self.jobs[node].dealt_s >= JOB_S and (has_tapped or is_idle)

    def write_prefix(self, node: int) -> str:
        """Return what a node hashes, without the number of the try."""
        return f"{self.jobs[node].block.text}\nRound {self.number}, try "

    def list_upcoming(self, node: int, count: int) -> list[str]:
        """Return the hashes of a node's next tries."""
        first = self.get_runner(node).tries + 1
        known = self.jobs[node].hashes
        prefix = self.write_prefix(node)
        for nonce in range(first, first + count):
            if nonce not in known:
                known[nonce] = sha256(f"{prefix}{nonce}".encode()).hexdigest()
        return [known[nonce] for nonce in range(first, first + count)]

    def get_runner(self, node: int) -> Runner:
        """Return what a node has done, without entering it in the round."""
        return self.runners.get(node) or Runner(self.began_s - START_TAPS / TAPS_PER_S)

    def search(self, node: int, count: int) -> list[Try]:
        """Make a node's next tries, and return them. They end early with one that wins."""
        runner = self.runners[node] = self.get_runner(node)
        runner.tapped_s = monotonic()
        target = self.target
        made = []
        for digits in self.list_upcoming(node, count):
            runner.tries += 1
            runner.latest = Try(self.write_prefix(node), runner.tries, digits)
            made.append(runner.latest)
            runner.best = min(runner.best or digits, digits)
            if digits < target:
                break
        return made

    def wins(self, found: Try) -> bool:
        """Return whether a try meets the target."""
        return found.hash < self.target


class HashRace:
    """The rounds of a class. They run in real time, whatever the speed of the network, and are not saved."""

    def __init__(self) -> None:
        self._recent = deque[tuple[float, int, int]]()  # time, node and number of taps
        self._recent_taps = 0
        self.round = Round(1, MIN_ODDS, monotonic())

    def begin_round(self) -> None:
        """Begin a round whose difficulty suits the class's present hash rate."""
        self.round = Round(self.round.number + 1, self._compute_odds(), monotonic())

    def _compute_odds(self) -> int:
        return max(MIN_ODDS, self.compute_hash_rate() * ROUND_S)

    @property
    def is_running(self) -> bool:
        """Whether somebody has tapped lately."""
        self._forget()
        return bool(self._recent)

    @property
    def is_unfair(self) -> bool:
        """Whether the hash rate has halved or doubled since the round began."""
        return not self.round.odds / 2 <= self._compute_odds() <= 2 * self.round.odds

    def compute_hash_rate(self) -> int:
        """Return the hashes per second that have counted lately."""
        if not self.is_running:
            return 0
        span_s = max(2.0, monotonic() - self._recent[0][0])  # the first batch of taps took time, too
        return round(HASHES_PER_TAP * self._recent_taps / span_s)

    def count_taps(self) -> dict[int, int]:
        """Return the recent taps by node."""
        self._forget()
        counts = dict[int, int]()
        for _, node, taps in self._recent:
            counts[node] = counts.get(node, 0) + taps
        return counts

    def allow(self, node: int, taps: int) -> int:
        """Return how many of a student's taps count, and charge them."""
        now_s = monotonic()
        runner = self.round.get_runner(node)
        since_s = max(runner.spent_until_s, now_s - BURST_TAPS / TAPS_PER_S)
        counted = min(taps, int((now_s - since_s) * TAPS_PER_S + 1e-6))
        if counted:
            runner.spent_until_s = since_s + counted / TAPS_PER_S
            self.round.runners[node] = runner
        return counted

    def measure(self, node: int, taps: int) -> None:
        """Add counted taps to the class's hash rate."""
        self._recent.append((monotonic(), node, taps))
        self._recent_taps += taps

    def _forget(self) -> None:
        since_s = monotonic() - WINDOW_S
        while self._recent and self._recent[0][0] < since_s:
            self._recent_taps -= self._recent.popleft()[2]
