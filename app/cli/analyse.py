"""``chainroom analyse``: compute published metrics from the chain of a run."""

from itertools import groupby
from math import inf
from typing import Any, NamedTuple

import click
from msgspec import to_builtins

from app.base.formatting import format_value
from app.base.models import Cell, Table
from app.base.storage.errors import MissingFile
from app.base.storage.import_export import read_text
from app.cli.base import json_option, print_json, print_table, print_text, saves_option
from app.cli.completion import offer
from app.cli.idle_keys import note_events, note_idle_keys
from app.cli.node_option import NodeType
from app.cli.root import cli
from app.cli.run import reopen
from app.cli.scenario_options import scenario_options
from app.cli.sources import is_scenario, read_scenario, refuse_changes, run_to
from app.cli.wallet import find_account, open_keystore
from app.run.csv_export import build_csv, make_harmless
from app.run.faults.verdict_words import describe_failures, describe_notes
from app.run.typed_nodes import find_node
from app.views.analytics.market_tables import build_backtest_table, build_frontier_table, describe_portfolio
from app.views.analytics.readings import Readings
from app.views.analytics.verdict import NetworkVerdict, build_verdict, describe_weakest, get_mark
from chain.analytics.allocation import Allocation
from chain.analytics.analysis import Metric, find_metrics
from chain.analytics.diagnosis import Diagnosis
from chain.analytics.grades import WEIGHTS, Grade, Weight, read_weights
from chain.analytics.market import Signal
from chain.analytics.portfolio import read_allocation, read_portfolio
from chain.analytics.tokens import TokenRating, rate_tokens
from chain.errors import InvalidInput, describe_error
from chain.scenario import build
from chain.simulation.report import compute_verdict
from chain.simulation.simulation import Simulation
from chain.units import Address, TimeUs
from chain.wallet.address import decode_address, is_address

FIELDS = ("name", "value", "unit", "formula", "source")
WEIGHT_FIELDS = ("grade", "weight", "worst", "best", "fatal")
Row = dict[str, str | float]


class AnalysisReport(NamedTuple):
    """The results of an analysis, in any output format."""

    rows: list[Row]
    """The metrics that have a value."""
    missing: dict[str, str]
    """Why each of the other metrics has none."""
    has_reorg: bool
    grades: list[Grade]
    grades_since_block: int
    signals: list[Signal]
    portfolio: dict[str, Any] | None
    verdict: NetworkVerdict
    diagnosis: Diagnosis
    weakest: dict[str, str]
    """What costs each grade the most points."""
    tokens: list[TokenRating]
    allocation: Allocation | None
    run_verdict: dict[str, Any]
    """Safety and liveness over the whole run, whereas ``verdict`` describes its end."""


@cli.command("analyse", epilog="Example: chainroom analyse classroom --metric fees --metric HashRate")
@click.argument("run", metavar="SCENARIO|SAVE", shell_complete=offer("scenario save"))
@click.option(
    "--metric", "names", multiple=True, metavar="NAME", help="Show only this metric, by name or id. May be repeated."
)
@click.option("--weights", "file", metavar="FILE", help="TOML file with your own weights for the grades.")
@click.option("--signal", "basis", metavar="NAME", help="Metric used to compute the signals [default: price].")
@click.option("--address", metavar="ADDRESS", help="Show the portfolio of an address or of an account in your wallet.")
@click.option(
    "--node", type=NodeType(), metavar="N", help="Node to run the diagnosis from [default: the last running node]."
)
@json_option
@click.option("--csv", "as_csv", is_flag=True, help="Print CSV.")
@scenario_options
@saves_option
def analyse(
    run: str,
    names: tuple[str, ...],
    file: str,
    basis: str,
    address: str,
    node: int | str | None,
    as_json: bool,
    as_csv: bool,
    settings: tuple[str, ...],
) -> None:
    """Run a scenario, or replay a saved run, and print the verdict, grades and metrics of its chain."""
    metrics = find_metrics(names)
    [watched] = find_metrics([basis or "price"])
    weights = read_weights(read_text(file) if file else WEIGHTS)
    owner = _find_owner(address) if address else None
    simulation = _open_run(run, settings)
    viewer = None if node is None else find_node(simulation.world, node)
    report = compute_report(simulation, metrics=metrics, weights=weights, watched=watched, owner=owner, node=viewer)
    if as_json:
        print_json(_build_json(report))
        return
    if as_csv:
        click.echo(_build_csv(report, weights), nl=False)
        return
    if not names:
        _print_summary(report)
    _print_metrics(report, metrics, is_selection=bool(names))
    if file and names:
        _print_parts(report)
    if report.signals and (basis or not names):
        _print_signals(report.signals, watched)
    if not names or owner:
        _print_market(report)
    if report.portfolio:
        for line in ("", *describe_portfolio(report.portfolio).splitlines()):
            print_text(line)


def _find_owner(address: str) -> Address:
    if is_address(address):
        return decode_address(address)
    advice = "For anyone outside your wallet, enter an address."
    try:
        return find_account(open_keystore(), address).address
    except InvalidInput as error:
        sentence = f"{describe_error(error)} {advice}"
        raise InvalidInput(error.thing, error.value, error.allowed, sentence=sentence) from None
    except MissingFile as error:
        raise MissingFile(f"{error} {advice}") from None


def _open_run(run: str, settings: tuple[str, ...]) -> Simulation:
    """Return a scenario or a save, run to its end."""
    if not is_scenario(run):
        refuse_changes(None, settings)
        return reopen(run).simulation
    scenario = read_scenario(run, settings, is_final=False)
    note_idle_keys(settings, scenario)
    note_events([scenario], scenario.until)
    simulation = build(scenario)
    run_to(simulation, TimeUs(int(scenario.until)))
    return simulation


def compute_report(
    simulation: Simulation,
    *,
    metrics: dict[str, Metric],
    weights: dict[str, Weight],
    watched: str,
    owner: Address | None,
    node: int | None = None,
) -> AnalysisReport:
    """Analyse the whole chain, with signals on the metric ``watched`` and the portfolio of ``owner``."""
    readings = Readings(simulation, weights)
    readings.read(inf)
    before = readings.analysis.before
    view = readings.analysis.open_view()
    rows = list[Row]()
    missing = dict[str, str]()
    for name, metric in metrics.items():
        value = readings.now[name]
        if isinstance(value, str):
            missing[name] = value
            continue
        row: Row = {
            "name": name,
            "value": value,
            "unit": metric.unit,
            "formula": metric.formula,
            "source": metric.source,
        }
        old_value = before.get(name, "")
        if not isinstance(old_value, str):
            row["before_reorg"] = old_value
        rows.append(row)
    return AnalysisReport(
        rows=rows,
        missing=missing,
        has_reorg=bool(before),
        grades=list(readings.grades.values()),
        grades_since_block=readings.half,
        signals=readings.read_signals(watched),
        portfolio=read_portfolio(view, owner) if owner else None,
        diagnosis=readings.diagnose(node),
        verdict=build_verdict(readings, node),
        weakest={name: _describe_grade(readings, grade) for name, grade in readings.grades.items()},
        tokens=rate_tokens(view),
        allocation=read_allocation(view),
        run_verdict=compute_verdict(simulation.world),
    )


def _describe_grade(readings: Readings, grade: Grade) -> str:
    weakest = describe_weakest(readings, grade)
    return f"{grade.note}: {weakest}" if grade.note else weakest


def _build_json(report: AnalysisReport) -> Any:
    document = {
        "verdict": report.verdict.main.sentence,
        "diagnosis": report.diagnosis,
        "metrics": report.rows,
        "missing": report.missing,
        "grades": report.grades,
        "grades_since_block": report.grades_since_block,
        "signals": report.signals,
        "tokens": report.tokens,
        "allocation": report.allocation,
        "run_verdict": report.run_verdict,
    }
    if report.portfolio:
        document["portfolio"] = report.portfolio
    return to_builtins(document)


def _build_csv(report: AnalysisReport, weights: dict[str, Weight]) -> str:
    table = []
    for row in report.rows:
        cells = [row[key] for key in FIELDS]
        if weight := weights.get(str(row["name"])):
            cells += [make_harmless(weight.grade), weight.weight, weight.worst, weight.best, int(weight.fatal)]
        else:
            cells += [""] * len(WEIGHT_FIELDS)
        table.append([str(cell) for cell in cells])
    return build_csv((*FIELDS, *WEIGHT_FIELDS), table)


def _print_metrics(report: AnalysisReport, metrics: dict[str, Metric], *, is_selection: bool) -> None:
    """Print selected metrics with their formulas, or all metrics in groups."""
    columns = ["name", "value"]
    if report.has_reorg:
        columns.append("before_reorg")
    columns.append("unit")
    if is_selection:
        columns.append("formula")
    blank = [""] * len(columns)
    lines = [[column.replace("_", " ").upper() for column in columns]]
    for group, rows in groupby(report.rows, key=lambda row: metrics[str(row["name"])].group):
        if not is_selection:
            lines += [blank, [group.upper(), *blank[1:]]]
        for row in rows:
            lines.append([format_value(row.get(column, "")) for column in columns])
    print_table(lines)
    for reason in dict.fromkeys(report.missing.values()):
        names = [name for name in report.missing if report.missing[name] == reason]
        print_text(f"no {', '.join(names)}: {reason}")


def _print_summary(report: AnalysisReport) -> None:
    """Print the verdict, a line for each grade, and then their parts."""
    if sentences := describe_failures(report.run_verdict) + describe_notes(report.run_verdict):
        for line in (*sentences, "", "At the end of the run:"):
            print_text(line)
    print_text(report.verdict.main.sentence)
    for finding in report.verdict.others:
        print_text(f"  {finding.sentence}")
    print_text("")
    if not report.grades:
        return
    lines = [["GRADE", "POINTS", "WEAKEST PART"]]
    lines += [
        [f"{get_mark(grade)}  {grade.name}", f"{grade.points} of 100", report.weakest[grade.name]]
        for grade in report.grades
    ]
    print_table(lines)
    _print_parts(report)
    print_text("")


def _print_market(report: AnalysisReport) -> None:
    if report.tokens:
        lines = [["", ""], ["TOKEN", "RATING"]]
        for rating in report.tokens:
            lines.append([rating.symbol, f"{rating.letter}, {rating.points} of 100"])
            lines += [[f"   {reason.name}", reason.sentence] for reason in rating.reasons]
            lines.append(["   sentiment", rating.sentiment.sentence])
        print_table(lines)
    if report.allocation:
        _print_model("EFFICIENT FRONTIER, IN % A MINUTE", build_frontier_table(report.allocation))
        _print_model("CHOSEN ON THE FIRST HALF, HELD THROUGH THE SECOND", build_backtest_table(report.allocation))


def _print_model(title: str, table: Table[Any]) -> None:
    if not table.count:
        return
    print_text("")
    print_text(title)
    rows = (table.get_row(index) for index in range(table.count))
    body = [[cell.text if isinstance(cell, Cell) else cell for cell in row] for row in rows]
    print_table([[column.title for column in table.columns], *body])


def _print_parts(report: AnalysisReport) -> None:
    lines = [["", ""], ["PARTS", f"POINTS, AND CHANGE SINCE BLOCK {report.grades_since_block}"]]
    for grade in report.grades:
        cap = f", capped by {grade.weakest}" if grade.is_capped else ""
        lines.append([f"{get_mark(grade)}  {grade.name}", f"{grade.points} of 100{cap}"])
        lines += [[f"   {part.name}", str(part)] for part in grade.parts]
    print_table(lines)


def _print_signals(signals: list[Signal], watched: str) -> None:
    lines = [("", "", ""), (f"SIGNAL ON {watched.upper()}", "", "BACK-TEST")]
    for signal in signals:
        value = f"{signal.value:+d}" if signal.value else "0"
        lines.append((signal.name, value, signal.verdict))
    print_table(lines)
