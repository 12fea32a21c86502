"""Time from the README's first command to the welcome card, against the same at an earlier commit.

python tests/bench/bench_first_start.py [COMMIT]        by default 0.11.0; takes about five minutes

Each trial has a fresh clone and empty caches, and then repeats the command. The commits take turns.
"""

import os
import re
import subprocess
import sys
import time
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

import pexpect

ROOT = Path(__file__).resolve().parents[2]
TRIALS = 3
WELCOME = "account book"


def measure_start_s(clone: Path, variables: dict[str, str]) -> float:
    command = re.search(r"<!-- start -->\n```sh\n(.*)", (clone / "README.md").read_text(encoding="utf-8"))[1]
    with TemporaryDirectory() as files:  # so that the welcome card appears each time
        started_s = time.monotonic()
        shell = pexpect.spawn("sh", ["-c", command], cwd=clone, env=variables | {"CHAINROOM_HOME": files}, timeout=600)
        shell.expect_exact(WELCOME)
        spent_s = time.monotonic() - started_s
        shell.close(force=True)
    return spent_s


def measure_trial_s(commit: str) -> tuple[float, float]:
    with TemporaryDirectory() as folder:
        clone = Path(folder, "chainroom")
        subprocess.run(["git", "clone", "--quiet", ROOT, clone], check=True)
        subprocess.run(["git", "checkout", "--quiet", commit], cwd=clone, check=True)
        caches = {"PIP_CACHE_DIR": f"{folder}/pip", "UV_CACHE_DIR": f"{folder}/uv"}
        variables = os.environ | caches | {"TERM": "xterm-256color"}
        first_s = measure_start_s(clone, variables)
        repeated_s = measure_start_s(clone, variables)
    print(f"{commit}: {first_s:.1f} s, repeated {repeated_s:.1f} s", flush=True)
    return first_s, repeated_s


def main(commit: str = "503533d69") -> None:
    trials = [(measure_trial_s("HEAD"), measure_trial_s(commit)) for _ in range(TRIALS)]
    for index, name in enumerate(["first start", "repeated"]):
        now_s = median(now[index] for now, _ in trials)
        before_s = median(before[index] for _, before in trials)
        print(f"{name}: {now_s:.1f} s ÷ {before_s:.1f} s = {now_s / before_s:.2f}")


if __name__ == "__main__":
    main(*sys.argv[1:])
