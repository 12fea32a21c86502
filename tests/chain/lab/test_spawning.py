"""``run_sweep`` in a script, where processes are spawned, as on Windows and macOS."""

import subprocess
import sys
from pathlib import Path

import pytest

START = """
import multiprocessing, sys
from types import SimpleNamespace
from chain.lab import sweep
from chain.scenario import load_scenario

sweep.sys = SimpleNamespace(platform="darwin", stderr=sys.stderr)

def in_worker(run):
    return multiprocessing.parent_process() is not None

def main(measure=in_worker):
    (row,) = sweep.run_sweep(load_scenario("network.nodes = 4", "mine"), {}, 1, "10s", measure)
    print(row[measure.__name__])
"""


@pytest.mark.parametrize(
    ("end", "in_worker", "advice"),
    [
        ("if __name__ == '__main__':\n    main()", True, ""),
        ("main()", False, 'under `if __name__ == "__main__":`'),
        ("if __name__ == '__main__':\n    main(lambda run: in_worker(run))", False, "top level of a file"),
        ("if __name__ == '__main__':\n    def own(run): return in_worker(run)\n    main(own)", False, "top level"),
    ],
)
def test_an_unguarded_script_gets_its_rows_and_a_hint_on_parallelism(
    tmp_path: Path, end: str, in_worker: bool, advice: str
) -> None:
    script = tmp_path / "script.py"
    script.write_text(START + end, encoding="utf-8")
    done = subprocess.run([sys.executable, script], capture_output=True, text=True, check=True)
    assert done.stdout == f"{in_worker}\n"
    assert advice in done.stderr
    assert done.stderr.count("\n") == (0 if in_worker else 1)
