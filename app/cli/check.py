"""``chainroom check``: compare simulated with known values (chain/lab/checks.py), or test random runs."""

import os
from pathlib import Path
from typing import Any

import click

from app.base.storage.atomic import write_new
from app.base.storage.installation import name_command
from app.base.storage.paths import get_shipped_manual
from app.cli.base import TargetFile, json_option, print_result, print_text, seed_option, work_through
from app.cli.chosen_checks import choose_checks
from app.cli.root import cli
from app.cli.sources import read_scenario
from chain.lab.checks import CheckContext, compute_row

DEFAULT_SEED = 1
EXAMPLE = (
    "Examples: chainroom check --quick --seed 5    chainroom check --only leak --json    chainroom check --chaos 100"
)


@cli.command("check", epilog=EXAMPLE)
@click.option("--quick", is_flag=True, help="Run fewer, shorter checks, in less than a minute.")
@click.option(
    "--only", multiple=True, metavar="NAME", help="Run only checks whose names contain NAME. May be repeated."
)
@click.option(
    "--chaos",
    type=click.IntRange(min=1),
    metavar="N",
    help="Instead, test N short runs with random faults, attacks and commands.",
)
@click.option(
    "--protocol",
    "--consensus",
    default="",
    metavar="NAME|PATH",
    help="With --chaos: test one protocol, or each file in a folder. Runs the files' code.",
)
@click.option("--starter", metavar="FILE", type=TargetFile(), help="Write the workshop's starter file.")
@seed_option
@json_option
def check_theory(
    quick: bool,
    only: tuple[str, ...],
    chaos: int | None,
    protocol: str,
    starter: Path | None,
    seed: int | None,
    as_json: bool,
) -> None:
    """Compare the simulation with theory and published values. Exits with 1 if a check fails."""
    if starter is not None:
        write_starter(starter)
        return
    if protocol and chaos is None:
        raise click.UsageError("To test a protocol, add a number of runs, such as --chaos 100")
    if chaos is not None:
        if quick or only:
            raise click.UsageError("--chaos can't be combined with --quick or --only", click.get_current_context())
        from app.cli.chaos import check_chaos  # slow to import

        check_chaos(chaos, seed, as_json, protocol)
        return
    chosen = choose_checks(quick, only)
    bench = CheckContext(DEFAULT_SEED if seed is None else seed, quick, read_scenario)
    rows = work_through("checking", chosen, lambda check: compute_row(check, bench))
    head = ("CHECK", "RUN", "EXPECTED", "MEASURED", "SAMPLES", "Z", "TOLERANCE", "VERDICT", "SOURCE")
    print_result(as_json, rows, [head, *map(get_cells, rows)])
    outside = sum(row["verdict"] == "outside" for row in rows)
    if outside:
        raise click.ClickException(f"{outside} of {len(rows)} checks are outside their tolerance.")
    if not as_json:
        print_text(f"All {len(rows)} checks passed.")


def write_starter(target: Path) -> None:
    """Write the file with which the exercise of docs/workshop.md begins."""
    write_new(target, (get_shipped_manual() / "starter.py").read_bytes())
    path = str(target) if target.suffix == ".py" else os.path.join(os.curdir, target)  # a bare name means a protocol
    command = name_command("check", "--chaos", "100", "--protocol", path)
    print_text(f"Wrote {target}. To test it: {command}", target)


def get_cells(row: dict[str, Any]) -> tuple[str, ...]:
    z = "" if row["z"] is None else f"{row['z']:+.2f}"
    tolerance = "exact" if row["tolerance"] == 0 else f"±{100 * row['tolerance']:g} %"
    expected, measured = (f"{row[key]:.7g}" for key in ("expected", "measured"))
    return row["name"], row["run"], expected, measured, str(row["samples"]), z, tolerance, row["verdict"], row["source"]
