"""Mysteries: small networks with a hidden fault, of which the learner sees only one node's log.

They are runs of their own, since the pages of the open run would give a fault away. A number determines the fault and
the run. Every mystery has the same large miner, so that its size is no clue.
"""

from collections import Counter
from functools import lru_cache
from itertools import count, pairwise
from string import ascii_uppercase
from typing import TYPE_CHECKING, Final, NamedTuple

from chain.randomness import draw_below, draw_shuffled
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

if TYPE_CHECKING:
    from chain.analytics.diagnosis import Diagnosis

SCENARIO: Final = """
network = { nodes = 6, topology = "complete", delay_model = "uniform" }
consensus = { interval = "10s", grind_hashes = 0 }
nodes = { hash_rates_per_s = [40_000, 12_000, 12_000, 12_000, 12_000, 12_000] }
traffic = { rate_per_s = 0.2, people = 12, skew = 0 }
"""
OBSERVER: Final = 5
END_US: Final = TimeUs(300 * SECOND)
LOG_BLOCKS: Final = 20
MIN_CLUES: Final = 3
MAX_NUMBER: Final = 9999
HEALTHY: Final = "healthy"
CENSORSHIP: Final = "censorship"
EVENTS: Final[dict[str, dict[str, object]]] = {
    CENSORSHIP: {"at": "60s", "command": "turn-byzantine", "node": 0, "behaviour": "censoring"},
    "selfish mining": {"at": "60s", "command": "turn-byzantine", "node": 0, "behaviour": "selfish"},
    "partition": {"at": "150s", "command": "partition", "where": "n00 n01", "for": "100s"},
}
CAUSES: Final = (*EVENTS, HEALTHY)


class LogEntry(NamedTuple):
    """A block as the observer saw it."""

    height: int
    miner: str
    is_stale: bool
    gap_s: int
    """Seconds since the previous block arrived."""
    included: int
    waiting: int
    """The payments that the observer could have put into it a second before it arrived."""

    def describe(self) -> str:
        """Return the entry as text, such as ``14 C✗ 26s 7/13``."""
        mark = "✗" if self.is_stale else " "
        return f"{self.height:2} {self.miner}{mark}{self.gap_s:3}s {self.included}/{self.waiting}"


class Mystery(NamedTuple):
    """A hidden cause, the log that it led to, and the heights in the log at which it shows."""

    cause: str
    log: tuple[LogEntry, ...]
    clues: tuple[int, ...]
    simulation: Simulation

    def diagnose(self) -> Diagnosis:
        """Return the model's answer, from the same node's records."""
        from chain.analytics.diagnosis import diagnose

        return diagnose(self.simulation, OBSERVER)


def draw_cause(number: int) -> str:
    """Return the hidden cause of a mystery."""
    return CAUSES[draw_below(number, len(CAUSES), "mystery", "cause")]


def read_cause(text: str) -> str:
    """Return the cause that a learner means, who may stop after three letters; empty if none."""
    words = text.lower().replace("-", " ").split()
    typed = " ".join(words[1:] if words[:1] == ["a"] else words)
    return next((cause for cause in CAUSES if len(typed) >= 3 and cause.startswith(typed)), "")


def run_network(seed: int, events: list[dict[str, object]], rules_version: int) -> Simulation:
    """Return the finished run of the mysteries' network with some events."""
    scenario = apply_settings(load_scenario(SCENARIO, "mystery"), {"event": events})
    simulation = build(scenario, seed, rules_version=rules_version)
    simulation.run_until(END_US)
    return simulation


def read_log(simulation: Simulation) -> tuple[LogEntry, ...]:
    """Return the latest blocks that reached the observer, in order of arrival."""
    world = simulation.world
    view = world.view(OBSERVER)
    letters = draw_shuffled(simulation.seed, world.node_count, "mystery", "miners")
    chain = {record.hash for record in world.tree.iter_branch(view.get_head())}
    known = sorted(view.iter_known_back(), key=lambda record: (view.get_known_us(record), record.height))
    entries = []
    for previous, record in list(pairwise(known))[-LOG_BLOCKS:]:
        arrival_us = view.get_known_us(record)
        earlier = world.view(OBSERVER, TimeUs(max(0, arrival_us - SECOND)))
        entries.append(
            LogEntry(
                height=record.height,
                miner=ascii_uppercase[letters[record.origin]],
                is_stale=record.hash not in chain,
                gap_s=round((arrival_us - view.get_known_us(previous)) / SECOND),
                included=len(record.block.transactions),
                waiting=len(earlier.compute_mempool(record.parent).pending),
            )
        )
    return tuple(entries)


@lru_cache(maxsize=8)
def build_mystery(number: int, rules_version: int) -> Mystery:
    """Return the mystery of a number: the first of its runs whose log shows the cause and no other."""
    cause = draw_cause(number)
    for attempt in count():
        seed = draw_below(number, 2**32, "mystery", "seed", attempt)
        simulation = run_network(seed, [EVENTS[cause]] if cause in EVENTS else [], rules_version)
        log = read_log(simulation)
        contested = [height for height, blocks in Counter(entry.height for entry in log).items() if blocks > 1]
        skipping = [entry.height for entry in log if entry.waiting and not entry.included]
        if cause == HEALTHY and not contested and not skipping:
            return Mystery(cause, log, (), simulation)
        if cause == CENSORSHIP and len(skipping) >= MIN_CLUES and not contested:
            return Mystery(cause, log, tuple(skipping), simulation)
        if cause not in (HEALTHY, CENSORSHIP) and len(contested) >= MIN_CLUES and _is_clear(cause, log):
            return Mystery(cause, log, tuple(contested), simulation)
    raise AssertionError("unreachable")


def _is_clear(cause: str, log: tuple[LogEntry, ...]) -> bool:
    """Return whether the forks are as the lesson describes them: one long one, or several separate answers."""
    answers = sum(later.height <= earlier.height for earlier, later in pairwise(log))
    firsts = {entry.height: entry for entry in reversed(log)}
    rivals = {entry.miner for entry in log if firsts[entry.height] is not entry}
    if cause == "partition":
        return answers == 1 and len(rivals) > 1
    return answers >= MIN_CLUES and len(rivals) == 1
