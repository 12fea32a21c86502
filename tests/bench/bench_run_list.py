"""How long the list of runs takes with many futures of one run: python tests/bench/bench_run_list.py [SAVES [PYTHON]].

The saves are written as three releases wrote them: without a tag (0.6.2), without a parent (0.7.0), and with both.
The yardstick is reading every file once, which any list has to do. PYTHON is the interpreter of another installed
release, such as 0.7.0, which then lists the same files.
"""

import json
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import Saves
from app.run.saves.last_run import build_document
from app.run.saves.run_list import RunList
from app.run.saves.starting import build_session
from app.run.tag import FAMILY
from chain.replay import record
from chain.simulation.commands import RequestCoins
from chain.units import SECOND


def write_saves(saves: Saves, count: int, release: str) -> None:
    """Write runs that share their first minutes, and then differ in a payment."""
    start = build_session("classroom", 1, None)
    start.simulation.run_until(300 * SECOND)
    start.go_live()
    for number in range(count):
        future = start.branch(start.simulation.copy())
        future.submit(RequestCoins(0, bytes(20), number + 1))
        future.simulation.run_until(future.now_us + 10 * SECOND)
        if release == "0.7.0":
            future.tag.parent = ""
        family = {"time_us": 0, "kind": FAMILY, "text": start.tag.id}
        is_tagged = release != "0.6.2"
        document = build_document(future) if is_tagged else record(future.simulation) | {"highlights": [family]}
        path = saves.write(f"classroom future {number}", document, is_automatic=True)
        if not is_tagged:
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


def measure_list_s(folder: str) -> float:
    """Return the time to build the list of the saves in a folder."""
    return measure_s(partial(RunList, Saves(Path(folder), get_shipped_saves()), build_session("quiet", 1, None)))


def main(count: str = "300", other_python: str = "") -> None:
    """Measure, and print a line for the saves of each release."""
    for release in ("0.6.2", "0.7.0", "this release"):
        with tempfile.TemporaryDirectory() as folder:
            saves = Saves(Path(folder), get_shipped_saves())
            write_saves(saves, int(count), release)
            list_s = measure_list_s(folder)
            results = [f"{list_s:.2f} s", f"{list_s / measure_s(saves.get_entries):.2f} times reading them"]
            if other_python:
                other_s = float(subprocess.check_output([other_python, __file__, "--measure", folder]))
                results.append(f"{list_s / other_s:.2f} times the other release")
            print(f"{count} futures of {release}: {', '.join(results)}")


if __name__ == "__main__":
    if sys.argv[1:2] == ["--measure"]:
        print(measure_list_s(sys.argv[2]))
    else:
        main(*sys.argv[1:])
