"""``run_sweep``: a table computed on all cores, with custom columns."""

import os
import re
import signal
import subprocess
import sys
from contextlib import suppress
from io import StringIO
from pathlib import Path
from subprocess import PIPE

import pytest

from chain.errors import ChainroomError, InvalidScenario, describe_error
from chain.lab.sweep import MAX_RUNS, Row, Varied, build_trials, compute_scenario_hash, run_sweep
from chain.scenario import apply_settings, load_scenario
from chain.settings import network, proof_of_work
from chain.simulation.simulation import Simulation

PATIENCE_S = 60
SCENARIO = apply_settings(load_scenario("", "mine"), network(nodes=5) | proof_of_work(interval="5s", grind_hashes=0))


def measure(run: Simulation) -> Row:
    return {"last_node": run.world.get_canonical().origin}


def test_parallel_runs_keep_their_order_and_custom_columns() -> None:
    rows = run_sweep(SCENARIO, {"network.delay_us": [1, 10**6]}, seeds=2, until="2m", measure=measure)
    assert [(row["network.delay_us"], row["seed"]) for row in rows] == [(1, 1), (1, 2), (10**6, 1), (10**6, 2)]
    assert all(0 <= row["last_node"] < 5 < row["blocks"] for row in rows)


class Terminal(StringIO):
    def isatty(self) -> bool:
        return True


def count_nodes(run: Simulation) -> int:
    return run.world.node_count


def test_a_terminal_shows_the_progress_and_a_single_value_becomes_a_column(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stderr", Terminal())
    rows = run_sweep(SCENARIO, {"network.nodes": [4, 6]}, 1, "1m", count_nodes)
    assert [row["count_nodes"] for row in rows] == [4, 6]
    assert sys.stderr.getvalue() == "\r1 of 2 runs\r2 of 2 runs\n"  # type: ignore[attr-defined]


def test_the_hash_covers_what_affects_a_run() -> None:
    known = compute_scenario_hash(SCENARIO)
    assert known == compute_scenario_hash(apply_settings(SCENARIO, {"title": "Other words", "seed": 9}))
    assert known != compute_scenario_hash(apply_settings(SCENARIO, network(nodes=6)))


def end_process(_: Simulation) -> None:
    os._exit(1)


def test_explains_a_killed_worker() -> None:
    with pytest.raises(ChainroomError, match="A worker process was ended from outside"):
        run_sweep(SCENARIO, {}, 1, "1s", end_process)


ENDLESS_SWEEP = """
import signal, sys, time
import chainroom

def measure(run):
    print("working", flush=True)
    time.sleep(600)

if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    chainroom.run_sweep(chainroom.load_scenario("network.nodes = 4", "mine"), {}, 1, "1s", measure)
"""


@pytest.mark.e2e
@pytest.mark.needs("signals")
@pytest.mark.parametrize("name", ["SIGKILL", "SIGTERM"])
def test_busy_and_idle_workers_end_with_the_script(tmp_path: Path, name: str) -> None:
    (tmp_path / "study.py").write_text(ENDLESS_SWEEP, encoding="utf-8")
    command = [sys.executable, "study.py"]
    environment = os.environ | {"PYTHON_CPU_COUNT": "3"}
    with subprocess.Popen(command, cwd=tmp_path, env=environment, stdout=PIPE, start_new_session=True) as script:
        try:
            assert script.stdout.readline() == b"working\n"
            script.send_signal(getattr(signal, name))
            script.communicate(timeout=PATIENCE_S)  # the pipe stays open for as long as any worker lives
        finally:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(script.pid, signal.SIGKILL)


def test_names_a_refused_event_with_the_settings_of_its_runs(capsys: pytest.CaptureFixture[str]) -> None:
    scenario = load_scenario('[[event]]\nat = "1s"\ncommand = "cut-link"\nnode = 0\nother = 3\n', "cut")
    ring = apply_settings(scenario, {"network.topology": "ring", "network.degree": 2})
    run_sweep(ring, {"network.nodes": [4, 8]}, 2, "2s")
    (note,) = capsys.readouterr().err.splitlines()
    assert re.match(r"note: with network.nodes=8, the event at \w+ was skipped under proof-of-work: ", note)


@pytest.mark.parametrize(
    ("varied", "seeds"),
    [
        (dict.fromkeys("abcd", range(200)), 1),
        (dict.fromkeys("abcd", range(200)), 0),
        ({"a": range(10**30)}, 1),
        ({"a": [1, 2]}, MAX_RUNS // 2 + 1),
        ({}, 10**12),
    ],
)
def test_refuses_too_many_runs_before_it_builds_any(varied: Varied, seeds: int) -> None:
    with pytest.raises(InvalidScenario) as refusal:
        run_sweep(SCENARIO, varied, seeds, "1m")
    assert describe_error(refusal.value).startswith("A sweep can have at most 100,000 runs")


def test_builds_as_many_runs_as_the_limit_allows() -> None:
    assert len(build_trials(SCENARIO, {"network.delay_us": [1, 2]}, MAX_RUNS // 2, "1m")) == MAX_RUNS
