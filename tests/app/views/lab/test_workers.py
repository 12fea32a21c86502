"""Work on several processes and on a Dask cluster gives the same results and errors."""

import asyncio
import time
from multiprocessing import get_context
from pathlib import Path

import pytest

from app.cli.sources import read_scenario
from app.views.lab.workers import work_on
from chain.errors import ChainroomError, InvalidInput, InvalidScenario
from chain.lab.sweep import Trial, build_trials, run_trial
from chain.units import SECOND, TimeUs
from tests.helpers.quiet_pilot import PATIENCE_S

VIEWS = ("network", "lab")


def build() -> list[Trial]:
    return build_trials(read_scenario("quiet"), {"network.degree": ["2", "3"]}, 2, TimeUs(60 * SECOND))


def test_worker_processes_give_the_same_rows_as_the_main_process(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "socket.py").write_text("raise SystemExit('a file of the user was imported')")
    monkeypatch.chdir(tmp_path)
    trials = build()
    rows = sorted(work_on(trials, run_trial), key=lambda row: (row["network.degree"], row["seed"]))
    assert rows == [run_trial(trial) for trial in trials]
    with pytest.raises(InvalidScenario, match=r"network\.nodes must be between 1 and 20000"):
        list(work_on([trials[0]._replace(settings=(("network.nodes", "0"),))], run_trial))


def test_cancelling_one_experiment_leaves_others_running() -> None:
    first, second = (work_on(build(), run_trial) for _ in range(2))
    next(first), next(second)
    first.close()
    assert len(list(second)) == 3


@pytest.mark.filterwarnings("ignore")
def test_a_cluster_gives_the_same_rows() -> None:
    distributed = pytest.importorskip("distributed")
    trials = build()
    loopback = {"protocol": "tcp://", "host": "127.0.0.1", "dashboard_address": None}
    with distributed.LocalCluster(n_workers=1, threads_per_worker=1, processes=False, **loopback) as cluster:
        rows = sorted(
            work_on(trials, run_trial, cluster.scheduler_address), key=lambda row: (row["network.degree"], row["seed"])
        )
    assert rows == [run_trial(trial) for trial in trials]


@pytest.mark.parametrize("address", ["tcp://lab:8786", "lab:8786", "wss://lab/dask"])
def test_reports_an_unreachable_scheduler(address: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def connect(_: str) -> None:
        raise TimeoutError("Timed out trying to connect")  # an OSError, as the real client raises after 30 seconds

    monkeypatch.setattr("distributed.Client", connect)
    with pytest.raises(ChainroomError, match=rf"There is no Dask scheduler at {address}\."):
        list(work_on([], run_trial, address))


@pytest.mark.parametrize("address", ["nonsense://127.0.0.1:1", "tcp://127.0.0.1", "tcp://127.0.0.1:x"])
def test_rejects_an_invalid_cluster_address_before_it_makes_a_client(address: str, monkeypatch) -> None:
    monkeypatch.setattr("distributed.Client", None)
    with pytest.raises(InvalidInput, match="--dask"):
        list(work_on([], run_trial, address))


async def test_quitting_does_not_wait_for_an_experiment(start_still) -> None:
    child = get_context("spawn").Process(target=time.sleep, args=(1000,), daemon=True)
    child.start()
    async with start_still() as (_, pilot):
        await pilot.press("ctrl+q")
        await asyncio.to_thread(child.join, PATIENCE_S)
        assert child.exitcode is not None
