"""Plants one bug at a time in a copy of the engine, and counts the runs until the self-test finds it.

python tests/chain/lab/chaos/planted_bugs.py SEED [NAME …]
"""

import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

import chain

ENGINE = Path(chain.__file__).parent
BUGS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
RUNS = 200
LIMIT_S = 600
"""A bug can make a run go on for ever. The self-test reports nothing then, so the bug counts as missed."""
BATCH = f"""
import sys
from chain.consensus.registry import PROTOCOLS
from chain.lab.chaos.plans import draw_plan
from chain.lab.chaos.trials import run_trial

seed, protocol = sys.argv[1:]
for number in range(list(PROTOCOLS).index(protocol), {RUNS}, len(PROTOCOLS)) if protocol else range({RUNS}):
    if failure := run_trial(draw_plan(int(seed), number)).failure:
        print(f"run {{number + 1}}, {{failure.check}}: {{failure.message}}")
        break
"""


def plant(name: str) -> str:
    """Return the source of a bug's file, with the bug in it."""
    bug = BUGS[name]
    source = (ENGINE / bug["file"]).read_text(encoding="utf-8")
    assert source.count(bug["old"]) == 1, f"{name} no longer fits {bug['file']}"
    return source.replace(bug["old"], bug["new"])


def find_failure(seed: int, name: str = "") -> str:
    """Return the first failure of a batch, with a bug or without any; empty if all runs pass."""
    bug = BUGS[name] if name else {}
    with tempfile.TemporaryDirectory() as folder:
        copy = shutil.copytree(ENGINE, Path(folder, "chain"))
        if bug:
            (copy / bug["file"]).write_text(plant(name), encoding="utf-8")
        command = [sys.executable, "-X", "utf8", "-c", BATCH, str(seed), bug.get("protocol", "")]
        try:
            return subprocess.check_output(command, cwd=folder, encoding="utf-8", timeout=LIMIT_S).strip()
        except subprocess.TimeoutExpired:
            if not bug:
                raise
            return ""


def main(seed: str, *names: str) -> None:
    failures = []
    for name in names or BUGS:
        failures.append(find_failure(int(seed), name))
        print(f"{name:42} {failures[-1] or 'MISSED'}", flush=True)
    print(f"{sum(map(bool, failures))} of {len(failures)} found within {RUNS} runs")


if __name__ == "__main__":
    main(*sys.argv[1:])
