"""Trouble with a Dask cluster is explained in a sentence. The clusters are real, and on this computer."""

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner, Result

import chain
from app.cli.lab import experiments
from app.cli.root import cli
from app.views.lab import cluster
from app.views.lab.workers import work_on
from tests.helpers.quiet_pilot import PATIENCE_S

distributed = pytest.importorskip("distributed")
pytestmark = pytest.mark.filterwarnings("ignore")
LOOPBACK = {"protocol": "tcp://", "host": "127.0.0.1", "dashboard_address": "127.0.0.1:0", "processes": False}
PRIVATE = ("--host", "127.0.0.1", "--no-dashboard", "--dashboard-address", "127.0.0.1:0")
Sweep = Callable[..., Result]


@pytest.fixture
def sweep(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Sweep:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr(cluster, "WAIT_FOR_WORKERS_S", 0.0)
    monkeypatch.setattr(cluster, "CHECK_EVERY_S", 0.05)

    def run(address: str, seeds: int = 2) -> Result:
        options = ["--seeds", str(seeds), "--until", "1m", "--csv", str(tmp_path / "quiet.csv"), "--dask", address]
        return CliRunner().invoke(cli, ["lab", "sweep", "quiet", *options])

    return run


@contextmanager
def start(module: str, *arguments: Any, stderr: int = subprocess.DEVNULL, **options: Any) -> Iterator[Any]:
    with subprocess.Popen([sys.executable, "-m", module, *arguments], stderr=stderr, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def wait_until(holds: Callable[[], bool]) -> None:
    deadline_s = time.monotonic() + PATIENCE_S
    while not holds():
        assert time.monotonic() < deadline_s
        time.sleep(0.05)


def check_explained(result: Result, words: str) -> None:
    assert result.exit_code == 1
    assert words in result.stderr
    assert "Run the same command again to continue the sweep in" in result.stderr
    assert "Traceback" not in result.stderr


def after_first_row(monkeypatch: pytest.MonkeyPatch, act: Callable[[], object]) -> None:
    def work_and_act(*arguments: Any) -> Iterator[Any]:
        rows = work_on(*arguments)
        yield next(rows)
        act()
        yield from rows

    monkeypatch.setattr(experiments, "work_on", work_and_act)


def test_names_a_scheduler_without_workers_and_continues_with_one(sweep: Sweep) -> None:
    with distributed.LocalCluster(n_workers=0, **LOOPBACK) as machines:
        check_explained(sweep(machines.scheduler_address), "has no workers. Start one with `dask worker tcp://")
        machines.scale(1)
        machines.wait_for_workers(1)
        assert "2 rows" in sweep(machines.scheduler_address).stdout


def test_notices_that_the_last_worker_has_left(sweep: Sweep, monkeypatch: pytest.MonkeyPatch) -> None:
    with distributed.LocalCluster(n_workers=1, threads_per_worker=1, **LOOPBACK) as machines:
        after_first_row(monkeypatch, lambda: machines.scale(0))
        check_explained(sweep(machines.scheduler_address, seeds=200), "has no workers")


def test_names_a_killed_scheduler_without_a_traceback(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    table = tmp_path / "classroom.csv"
    notice = tmp_path / "scheduler.json"
    with start("distributed.cli.dask_scheduler", *PRIVATE, "--port", "0", "--scheduler-file", notice) as scheduler:
        wait_until(lambda: notice.exists() and notice.read_text().endswith("}"))
        address = json.loads(notice.read_text())["address"]
        options = ["--seeds", "100", "--until", "2m", "--csv", table, "--dask", address]
        with (
            start("distributed.cli.dask_worker", address, *PRIVATE, "--no-nanny"),
            distributed.Client(address) as client,
        ):
            client.wait_for_workers(1, timeout=PATIENCE_S)
            client.close()
            with start("app", "lab", "sweep", "classroom", *options, stderr=subprocess.PIPE, text=True) as program:
                wait_until(lambda: table.exists() and table.read_text().count("\n") > 1)
                scheduler.kill()
                _, errors = program.communicate(timeout=PATIENCE_S)
    assert errors == (
        f"chainroom: The connection to the Dask scheduler at {address} was lost. "
        f"Run the same command again to continue the sweep in {table}.\n"
    )


@pytest.mark.parametrize("difference", ["another engine", "an earlier release"])
def test_refuses_a_worker_of_another_release(sweep: Sweep, tmp_path: Path, difference: str) -> None:
    other = tmp_path / "other"
    shutil.copytree(Path(chain.__file__).parent, other / "chain")
    if difference == "another engine":
        with (other / "chain" / "units.py").open("a", encoding="utf-8") as file:
            file.write("SECOND += 1\n")
    else:
        (other / "app" / "lab").mkdir(parents=True)
        (other / "app" / "__init__.py").touch()
        (other / "app" / "lab" / "__init__.py").touch()
    with distributed.LocalCluster(n_workers=0, **LOOPBACK) as machines:
        address = machines.scheduler_address
        environment = os.environ | {"PYTHONPATH": str(other)}
        with start("distributed.cli.dask_worker", address, *PRIVATE, "--no-nanny", cwd=other, env=environment):
            machines.wait_for_workers(1, timeout=PATIENCE_S)
            result = sweep(address)
    check_explained(result, "doesn't have this release of chainroom")
    assert "The Dask worker at tcp://127.0.0.1:" in result.stderr
    assert len((tmp_path / "quiet.csv").read_text().splitlines()) == 1
