"""Parameter sweeps: runs a scenario with every combination of settings and seeds, and returns a row for each."""

import concurrent.futures  # loads its processes when used: browsers have none
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from hashlib import blake2b
from itertools import islice, product
from math import prod
from multiprocessing import get_context
from typing import Any, Final, NamedTuple

import msgspec

from chain.consensus.file_loading import call_with_files
from chain.consensus.registry import list_files
from chain.errors import ChainroomError, InvalidScenario
from chain.lab.compare import compute_score, describe_refusals
from chain.lab.parent_watch import watch_parent
from chain.lab.spawning import find_spawning_problem
from chain.rules_version import RULES_VERSION
from chain.scenario import Scenario, apply_settings, build, to_table
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs, parse_span

MAX_RUNS: Final = 100_000
"""Of one sweep: its combinations times its seeds."""
PAYMENT_BYTES: Final = 522
"""Mean size of a transaction in Bitcoin's blocks of 2015 (chain/lab/pool_race.py)."""
PROVENANCE: Final = ("scenario_hash", "rules_version")
"""Columns that tell which scenario and rules a row comes from."""
VERDICT_COLUMNS: Final = (
    "conflicting_final_blocks",
    "lost_confirmed_blocks",
    "conflicting_nodes",
    "longest_gap_seconds",
    "halted_seconds",
    "finality_stuck_seconds",
    "final_blocks",
    "payments_not_final",
    "has_halted",
)
"""The last columns, which tables up to release 0.8.0 lack. The very last has one digit, so it can't be half written."""
WORKER_KILLED: Final = "A worker process was ended from outside, perhaps by the system for lack of memory."
Row = dict[str, Any]
Varied = Mapping[str, Sequence[Any]]
Measure = Callable[[Simulation], Any]
"""Returns columns of your own for a finished run, or a single value, whose column has the function's name."""
_measures: list[Measure] = []  # of the sweep that this process works for


class Trial(NamedTuple):
    """A run of a sweep. Self-contained, so that any process can execute it."""

    scenario: Scenario
    settings: tuple[tuple[str, Any], ...]
    seed: int
    until_us: TimeUs

    def get_key(self) -> Row:
        """Return the columns that identify its row."""
        names = {"scenario": self.scenario.name, "virtual_seconds": self.until_us / SECOND, **dict(self.settings)}
        origin = {"scenario_hash": compute_scenario_hash(self.scenario), "rules_version": RULES_VERSION}
        return names | {"seed": self.seed} | origin


class TrialResult(NamedTuple):
    """The row of a run, and a sentence for each event of the scenario that it has refused."""

    row: Row
    refusals: list[str]
    notes: dict[str, Any] | None = None
    """The notes on its verdict, which have no columns; None if the run was cut short."""


def compute_scenario_hash(scenario: Scenario) -> str:
    """Return a hash of all values that affect a run, so not of its name, description, seed and length."""
    shown = ("name", "title", "description", "view", "seed", "until")
    table = {key: value for key, value in to_table(scenario).items() if key not in shown}
    return blake2b(msgspec.json.encode(table, order="sorted"), digest_size=8).hexdigest()


def build_trials(scenario: Scenario, varied: Varied, seeds: int, until_us: TimeUs | str) -> list[Trial]:
    """Return all runs of a sweep, with seeds from 1. Raises InvalidScenario for too many, or invalid ones."""
    choices = [tuple(islice(values, MAX_RUNS + 1)) for values in varied.values()]  # a range may have any length
    if max(1, seeds) * prod(map(len, choices)) > MAX_RUNS:
        sentence = (
            f"A sweep can have at most {MAX_RUNS:,} runs, one for each combination and seed, and this one has more. "
            "Use fewer values or seeds, or divide the values among several sweeps."
        )
        raise InvalidScenario("sweep", "this one", f"at most {MAX_RUNS:,} runs", sentence=sentence)
    combined = [tuple(zip(varied, values, strict=True)) for values in product(*choices)]
    for settings in combined:
        apply_settings(scenario, dict(settings))
    end_us = parse_span(until_us)
    return [Trial(scenario, settings, seed, end_us) for settings in combined for seed in range(1, seeds + 1)]


def run_trial(trial: Trial) -> Row:
    """Return the row of a run: its key and its scoreboard values (docs/experiments.md)."""
    return compute_result(trial).row


def compute_result(trial: Trial, measures: Sequence[Measure] = _measures) -> TrialResult:
    """Execute a run, and measure it."""
    scenario = apply_settings(trial.scenario, dict(trial.settings))
    simulation = build(scenario, trial.seed)
    simulation.run_until(trial.until_us)
    score = compute_score(simulation)
    key = trial.get_key()
    capacity = score["blocks"] * scenario.network.block_bytes / PAYMENT_BYTES * SECOND / max(1, trial.until_us)
    numbers = {name: value for name, value in score.items() if not isinstance(value, str | dict | list)}
    numbers["has_halted"] = int(bool(score["halts"]))
    verdict = {name: numbers.pop(name) for name in VERDICT_COLUMNS}
    names = {name: value for name, value in key.items() if name not in PROVENANCE}
    row = names | numbers | {"capacity_per_s": capacity} | key | verdict
    for measure in measures:
        found = measure(simulation)
        row |= found if isinstance(found, Mapping) else {getattr(measure, "__name__", "measure"): found}
    return TrialResult(row, describe_refusals(simulation), score["notes"])


def list_refusals(results: Sequence[TrialResult], varied: Varied) -> list[str]:
    """Return each refusal once, with the varied settings that all of its runs have in common."""
    keys = [key for key in varied if key != "consensus.protocol"]  # the sentence names it
    notes = []
    for refusal in sorted({refusal for result in results for refusal in result.refusals}):
        first, *others = (result.row for result in results if refusal in result.refusals)
        common = [f"{key}={first[key]}" for key in keys if all(row[key] == first[key] for row in others)]
        notes.append(f"with {', '.join(common)}, {refusal}" if common else refusal)
    return notes


def list_flat_keys(rows: Sequence[Row], columns: Sequence[str], varied: Varied) -> list[str]:
    """Return the varied keys that have changed no column in any run. Cells may be text, as read from a table."""
    cells = [{name: "" if row[name] is None else str(row[name]) for name in columns} for row in rows]

    def count_distinct(left_out: str = "") -> int:
        return len({tuple(cell for name, cell in row.items() if name != left_out) for row in cells})

    compared = {key: len(values) for key, values in varied.items() if len(values) > 1}
    return [key for key, count in compared.items() if count_distinct(key) * count == count_distinct()]


def run_sweep(
    scenario: Scenario, varied: Varied, seeds: int, until: TimeUs | str, measure: Measure | None = None
) -> list[Row]:
    """Run all trials on all cores, with progress on a terminal. Return the rows in order.

    Refused events are named on standard error.
    Raises InvalidScenario, and ChainroomError if a worker process is killed.
    """
    trials = build_trials(scenario, varied, seeds, until)
    results: list[TrialResult] = []
    for result in _run_trials(trials, [measure] if measure else []):
        results.append(result)
        if sys.stderr and sys.stderr.isatty():
            end = "\n" if len(results) == len(trials) else ""
            print(f"\r{len(results)} of {len(trials)} runs", end=end, file=sys.stderr, flush=True)
    for refusal in list_refusals(results, varied):
        print(f"note: {refusal}", file=sys.stderr)
    return [result.row for result in results]


def _run_trials(trials: list[Trial], measures: list[Measure]) -> Iterator[TrialResult]:
    # forked processes know all that the caller has defined; other systems can't fork safely
    can_fork = sys.platform == "linux"
    if not can_fork and (obstacle := find_spawning_problem(measures[0] if measures else None)):
        print(f"This sweep runs on one core. To use all of them, {obstacle}", file=sys.stderr)
        yield from (compute_result(trial, measures) for trial in trials)
        return
    context = get_context("fork" if can_fork else "spawn")
    with concurrent.futures.ProcessPoolExecutor(None, context, _prepare_worker, (measures,)) as pool:
        try:
            yield from pool.map(partial(call_with_files, list_files(), compute_result), trials)
        except concurrent.futures.BrokenExecutor:
            raise ChainroomError(WORKER_KILLED) from None
        except BaseException:
            pool.kill_workers()  # the pool would wait for runs whose rows nobody gets
            raise


def _prepare_worker(measures: list[Measure]) -> None:
    watch_parent()
    _measures.extend(measures)
