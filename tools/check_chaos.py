"""Run the chaos runs of ``.ci/run --full``, of which one is known to fail.

usage: python tools/check_chaos.py

With this seed, one run loses finality under EOS's rule, which docs/protocols/delegated-proof-of-stake.md documents.
Any other failure, or a second of that kind, fails the check.
"""

import json
import subprocess
import sys
from collections.abc import Mapping
from typing import Any, Final

RUNS: Final = 5_000
SEED: Final = 588_618_470
EXPECTED: Final = [("delegated-proof-of-stake", "finality")]
"""The protocol and the check of each known failure."""


def is_as_expected(report: Mapping[str, Any]) -> bool:
    """Return whether all runs took place, and exactly the known ones failed."""
    failures = [(failure["protocol"], failure["check"]) for failure in report["failures"]]
    return report["runs"] == RUNS and failures == EXPECTED


def main() -> int:
    """Run the check, and print its failures."""
    command = [sys.executable, "-m", "app", "check", "--chaos", str(RUNS), "--seed", str(SEED), "--json"]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout)
    for failure in report["failures"]:
        print(f"Run {failure['run']}, {failure['protocol']}, {failure['check']}: {failure['message']}")
    if is_as_expected(report):
        print("That is the documented limit of EOS's rule. All other runs passed.")
        return 0
    print(f"Expected {RUNS} runs, with exactly these failures: {EXPECTED}.")
    return 1


if __name__ == "__main__":
    sys.exit(main())
