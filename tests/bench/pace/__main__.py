"""Time every command at a usual size and at ten times that, each screen after one hour and after ten, and the tab.

usage: python -m tests.bench.pace [NAME ...] [--keep FOLDER] [--site FOLDER]

Only rows whose name contains a NAME are measured, such as "wallet send", "screens" or "tab". It prints tables,
and exits with 1 if a command fails. docs/speed.md describes the method. Needs Linux.

This process imports nothing of the program, because a child's peak memory is at least that of its parent.
"""

import argparse
import json
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.bench.bench_interface import ROOT
from tests.bench.pace.meter import Cost, Failed, build_environment, measure_row
from tests.bench.pace.rows import HOURS, MAX_GROWTH, RATIOS, ROWS, Row

SCREENS = {"screens": "wallet", "captions": "forks"}
"""The parts of screens.py, and their inputs."""
LISTED = ("30", "300")
"""Numbers of captions."""
Figure = tuple[str, float, float]
"""The name of a ratio, its value and its limit."""


def run_module(module: str, *arguments: str, folder: Path) -> str:
    """Run another module of the benchmark in a folder, and return its output."""
    command = [sys.executable, "-m", f"tests.bench.pace.{module}", *arguments]
    return subprocess.check_output(command, cwd=folder, env=build_environment(folder), text=True)


def provide_input(kept: Path, given: str, size: str) -> Path:
    """Return the folder of an input, which is made if it is missing."""
    folder = kept / f"{given}-{size}"
    if not folder.exists():
        with TemporaryDirectory(dir=kept) as unfinished:
            run_module("inputs", given, size, folder=Path(unfinished))
            shutil.copytree(unfinished, folder)
    return folder


def identify_engine() -> str:
    """Return a name that changes whenever the program stops trusting its cache, which the inputs include."""
    code = "from app.run.snapshots.cache_seal import _identify_installation as identify; print(identify().hex()[:12])"
    return subprocess.check_output([sys.executable, "-c", code], cwd=ROOT, text=True).strip()


@contextmanager
def copy_input(kept: Path, given: str, size: str) -> Iterator[Path]:
    """Yield a new folder with an input, so that no measurement profits from an earlier one."""
    with TemporaryDirectory() as folder:
        if given:
            shutil.copytree(provide_input(kept, given, size), folder, dirs_exist_ok=True)
        yield Path(folder)


def print_cells(*cells: str) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)


def print_heading(*titles: str) -> None:
    print()
    print_cells(*titles)
    print_cells(*("---" for _ in titles))


def time_commands(rows: Sequence[Row], kept: Path) -> dict[str, list[Cost]]:
    """Print a line for each row, and return the costs of those that didn't fail."""
    costs = {}
    print_heading("command: what grows", "size", "seconds", "growth", "MB")
    for row in rows:
        try:
            usual, large = costs[row.name] = [time_command(row, size, kept) for size in row.sizes]
        except Failed as error:
            print(f"{row.name} failed: {error}", file=sys.stderr)
            continue
        growth = large.seconds / usual.seconds
        print_cells(
            row.name,
            " → ".join(row.sizes),
            f"{usual.seconds:.2f} → {large.seconds:.2f}",
            write_ratio(growth, MAX_GROWTH.get(row.name, row.job)),
            f"{usual.megabytes:.0f} → {large.megabytes:.0f}",
        )
    return costs


def time_command(row: Row, size: str, kept: Path) -> Cost:
    with copy_input(kept, row.given, size) as folder:
        return measure_row(row, size, folder)


def iter_ratios(costs: dict[str, list[Cost]]) -> Iterator[Figure]:
    """Yield the ratios whose rows were measured."""
    for row, other, most in RATIOS:
        if row in costs and other in costs:
            yield f"{row} ÷ {other}", costs[row][1].seconds / costs[other][1].seconds, most
    for row, most in MAX_GROWTH.items():
        if row in costs:
            yield f"{row}, ten hours ÷ one", costs[row][1].seconds / costs[row][0].seconds, most


def time_screens(parts: Sequence[str], kept: Path) -> list[Figure]:
    """Print a line for each screen, and return the ratios of Wallet to Network."""
    costs_ms: dict[str, dict[str, list[float]]] = {span: {} for span in HOURS}
    for part in parts:
        for span in HOURS:
            with copy_input(kept, SCREENS[part], span) as folder:
                costs_ms[span] |= json.loads(run_module("screens", part, folder=folder))
    print_heading("after " + " → ".join(HOURS), "opening, ms", "growth", "a frame, ms", "growth")
    short, long = costs_ms.values()
    for name in short:
        cells = []
        for short_ms, long_ms in zip(short[name], long[name], strict=True):
            cells += write_growth_ms(short_ms, long_ms)
        print_cells(name, *cells)
    return [
        (f"a frame on Wallet ÷ on Network, after {span}", screens["Wallet"][1] / screens["Network"][1], 1)
        for span, screens in costs_ms.items()
        if "Wallet" in screens
    ]


def time_caption_list(kept: Path) -> None:
    costs_ms: list[dict[str, float]] = []
    for count in LISTED:
        with copy_input(kept, "lecture", count) as folder:
            costs_ms.append(json.loads(run_module("caption_list", folder=folder)))
    print_heading(f"a list of {' → '.join(LISTED)} captions", "ms", "growth")
    few, many = costs_ms
    for action in few:
        print_cells(action, *write_growth_ms(few[action], many[action]))


def write_growth_ms(usual_ms: float, large_ms: float) -> list[str]:
    return [f"{usual_ms:.1f} → {large_ms:.1f}", f"{large_ms / usual_ms:.1f}"]


def time_tab(site: Path) -> None:
    if not site.is_dir():
        print(f"The tab is left out. To build its site, run: python tools/build_site.py {site}", file=sys.stderr)
        return
    print_heading("lesson in a tab", "seconds to its question", "to its first step")
    for lesson, times_s in json.loads(run_module("tab", folder=site)).items():
        print_cells(lesson, *(f"{time_s:.1f}" for time_s in times_s))


def write_ratio(value: float, most: float) -> str:
    """Return a ratio, in bold if it exceeds its limit."""
    return f"**{value:.2f}**" if value > most else f"{value:.2f}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("names", nargs="*", default=[""], metavar="NAME")
    parser.add_argument("--keep", type=Path, help="a folder that keeps the inputs until the engine changes")
    parser.add_argument("--site", type=Path, default=ROOT / "try", help="a folder that tools/build_site.py has built")
    options = parser.parse_args()

    def is_chosen(name: str) -> bool:
        return any(word in name for word in options.names)

    rows = [row for row in ROWS if is_chosen(row.name)]
    parts = [part for part in SCREENS if is_chosen(part)]
    if not (rows or parts or is_chosen("list of captions") or is_chosen("tab")):
        parser.error("no row has such a name; the commands are in tests/bench/pace/rows.py")
    with TemporaryDirectory() as scratch:
        kept = Path(options.keep or scratch, identify_engine()).resolve()
        kept.mkdir(parents=True, exist_ok=True)
        costs = time_commands(rows, kept) if rows else {}
        ratios = [*iter_ratios(costs), *(time_screens(parts, kept) if parts else ())]
        if is_chosen("list of captions"):
            time_caption_list(kept)
    if is_chosen("tab"):
        time_tab(options.site.resolve())
    if ratios:
        print_heading("ratio", "measured", "at most")
    for name, value, most in ratios:
        print_cells(name, write_ratio(value, most), f"{most:g}")
    return int(len(costs) < len(rows))


if __name__ == "__main__":
    sys.exit(main())
