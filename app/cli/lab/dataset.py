"""``chainroom lab dataset``: labelled windows of random networks, to train a diagnosis on."""

import csv
import io
from pathlib import Path

import click

from app.base.formatting import plural
from app.base.storage.atomic import STANDARD_STREAM, write_new
from app.base.storage.errors import ExistingFile
from app.cli.base import TargetFile, print_text, work_through
from app.cli.lab import lab
from chain.analytics.diagnosis.cases import MAX_NODES, list_balanced_seeds
from chain.analytics.diagnosis.dataset import COLUMNS, iter_windows


@lab.command("dataset", epilog="Example: chainroom lab dataset --protocol tendermint --runs 50 --csv tendermint.csv")
@click.option(
    "--protocol",
    "--consensus",
    "protocols",
    type=click.Choice(list(MAX_NODES)),
    multiple=True,
    default=["proof-of-work"],
    show_default=True,
    help="Protocol that the networks use. May be repeated.",
)
@click.option("--runs", type=click.IntRange(1, 10**5), default=100, show_default=True, help="Runs of each protocol.")
@click.option("--balanced", "is_balanced", is_flag=True, help="Skip seeds so that --runs applies to each fault.")
@click.option(
    "--seed", type=click.IntRange(0, 10**15), default=0, metavar="N", help="First seed; later runs count up from it."
)
@click.option(
    "--csv",
    "table",
    type=TargetFile(),
    default="dataset.csv",
    show_default=True,
    metavar="FILE",
    help="New file for the table, or - to print it.",
)
def write_dataset(protocols: tuple[str, ...], runs: int, is_balanced: bool, seed: int, table: Path) -> None:
    """Run random networks with and without faults, and write node observations labelled with the true cause."""
    if str(table) != STANDARD_STREAM and table.exists():  # say so before the work, not after it
        raise ExistingFile("already exists", table)
    cases = []
    for protocol in dict.fromkeys(protocols):
        seeds = list_balanced_seeds(protocol, seed, runs) if is_balanced else range(seed, seed + runs)
        cases += [(protocol, run_seed) for run_seed in seeds]
    tables = work_through("running", cases, lambda case: [window.to_row() for window in iter_windows(*case)])
    rows = [row for rows in tables for row in rows]
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows([COLUMNS, *rows])
    write_new(table, text.getvalue().encode())
    print_text(f"{plural(len(rows), 'window')} of {plural(len(cases), 'run')} in {table}", table)
