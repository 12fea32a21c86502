"""Trials of a design: a small network of its own is built from the fields of a puzzle, and exposed to a fault.

The field `nodes` is the size of the network. The field `design` has settings, such as `consensus.protocol=raft`, with
spaces between them. Blocks come every five seconds, and the fault strikes the first nodes after half a minute. Every
learner's trial has the same seed.
"""

from functools import lru_cache
from math import ceil
from typing import Final, NamedTuple

from app.course.probe import Probe
from app.run.faults.syntax import parse_fault
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.facts import find_final_conflict
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs
from chain.work import WORK_PER_S, limit_work, spend

SCENARIO: Final = """
network = { nodes = 8, topology = "complete", shares = "even" }
consensus = { interval = "5s", grind_hashes = 16 }
traffic = { rate_per_s = 0 }
"""
SEED: Final = 1
FAULT_US: Final = TimeUs(30 * SECOND)
USUAL_WORK: Final = WORK_PER_S // 10
MAX_WORK: Final = 30 * WORK_PER_S
"""For a trial whose design comes from a link, a hand-in or a student in a class."""
MAX_NODES: Final = 16
MAX_SECONDS: Final = 3600


class DesignTrial(NamedTuple):
    """All that decides a trial."""

    settings: tuple[str, ...]
    rules_version: int
    fault: str
    struck: int
    """Number of nodes that the fault strikes."""
    seconds: int


def measure_trial_wait(probe: Probe, fault: str, nodes: int, seconds: int) -> int:
    """Return the seconds from a fault until a block made since is final; -1 if none is within ``seconds``.

    The last node is asked, so it is -1 if the fault strikes them all.
    """
    return compute_trial_wait(read_trial(probe, fault, nodes, seconds))


def measure_trial_conflict(probe: Probe, fault: str, nodes: int, seconds: int) -> bool:
    """Return whether two nodes have conflicting final blocks after a fault has lasted so long."""
    return has_trial_conflict(read_trial(probe, fault, nodes, seconds))


def measure_largest_site(probe: Probe) -> int:
    """Return the most nodes in one location if the field `nodes` is spread evenly over the field `sites`."""
    return ceil(int(probe.fields.get("nodes", 1)) / int(probe.fields.get("sites", 1)))


def read_trial(probe: Probe, fault: str, struck: int, seconds: int) -> DesignTrial:
    """Return the trial of the design in a puzzle's fields. Raises InvalidInput."""
    settings = probe.fields.get("design", "").split()
    if "nodes" in probe.fields:
        settings.append(f"network.nodes={probe.fields['nodes']}")
    if not 1 <= seconds <= MAX_SECONDS:
        raise InvalidInput("seconds of a trial", seconds, between=(1, MAX_SECONDS))
    spend(USUAL_WORK)  # also if its result is in the cache
    return DesignTrial(tuple(settings), probe.world.setup.rules_version, str(fault), int(struck), int(seconds))


def strike(trial: DesignTrial) -> Simulation:
    """Return the trial's run at the moment of its fault."""
    scenario = apply_settings(load_scenario(SCENARIO, "trial"), trial.settings)
    if scenario.network.nodes > MAX_NODES:
        raise InvalidInput("nodes of a trial", scenario.network.nodes, f"up to {MAX_NODES}")
    run = build(scenario, SEED, rules_version=trial.rules_version)
    run.run_until(FAULT_US)
    nodes = " ".join(map(str, range(min(trial.struck, run.world.node_count))))
    if nodes:
        run.submit(parse_fault(f"{trial.fault} {nodes}"))
    return run


@lru_cache(maxsize=256)
@limit_work(MAX_WORK, "", is_separate=True)
def compute_trial_wait(trial: DesignTrial) -> int:
    """Return the seconds until a block made after the fault is final; -1 if none is in time."""
    run = strike(trial)
    for second in range(1, trial.seconds + 1):
        run.run_until(TimeUs(FAULT_US + second * SECOND))
        if run.world.view(run.world.node_count - 1).get_finalized().published_us > FAULT_US:
            return second
    return -1


@lru_cache(maxsize=256)
@limit_work(MAX_WORK, "", is_separate=True)
def has_trial_conflict(trial: DesignTrial) -> bool:
    """Return whether final blocks conflict at the end."""
    run = strike(trial)
    run.run_until(TimeUs(FAULT_US + trial.seconds * SECOND))
    return find_final_conflict(run.world, run.now_us, range(run.world.node_count)) is not None
