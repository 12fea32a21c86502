"""How long the list of runs takes with many saves: python tests/bench/bench_run_list.py [SAVES].

All have one seed, and two thirds are automatic. Old ones have no tag, as up to 0.6.2. The yardstick is reading every
file once, which any list has to do.
"""

import json
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import Saves
from app.run.saves.last_run import build_document
from app.run.saves.run_list import RunList
from app.run.saves.starting import build_session
from chain.replay import record
from chain.simulation.commands import RequestCoins
from chain.units import SECOND


def write_saves(saves: Saves, count: int, *, is_old: bool) -> None:
    """Write runs that share their first minutes, and then differ in a payment."""
    start = build_session("classroom", 1, None)
    start.simulation.run_until(300 * SECOND)
    start.go_live()
    for number in range(count):
        future = start.branch(start.simulation.copy())
        future.submit(RequestCoins(0, bytes(20), number + 1))
        future.simulation.run_until(future.now_us + 10 * SECOND)
        is_automatic = number % 3 > 0
        name = f"classroom future {number}" if is_automatic else f"mine {number}"
        document = record(future.simulation) if is_old else build_document(future)
        path = saves.write(name, document, is_automatic=is_automatic)
        if is_old:
            content = json.loads(path.read_text(encoding="utf-8"))
            del content["saved"]["1"]["automatic"]
            path.write_text(json.dumps(content), encoding="utf-8")


def measure_s(work: Callable[[], object]) -> float:
    """Return the least processor time of three tries."""
    times_s = []
    for _ in range(3):
        began_s = time.process_time()
        work()
        times_s.append(time.process_time() - began_s)
    return min(times_s)


def main() -> None:
    """Measure, and print a line for old saves and one for new ones."""
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 300
    session = build_session("quiet", 1, None)
    for kind in ("old", "new"):
        with tempfile.TemporaryDirectory() as folder:
            saves = Saves(Path(folder), get_shipped_saves())
            write_saves(saves, count, is_old=kind == "old")
            list_s = measure_s(lambda saves=saves: RunList(saves, session))
            print(
                f"{count} {kind} saves: {list_s:.2f} s, {list_s / measure_s(saves.get_entries):.2f} times reading them"
            )


if __name__ == "__main__":
    main()
