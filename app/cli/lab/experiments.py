"""``chainroom lab compare``, ``futures`` and ``sweep``: a run under different conditions."""

import json
import re
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource
from msgspec.structs import replace

from app.base.formatting import plural, to_sentence
from app.base.storage.atomic import write_new
from app.base.storage.database import get_free_name, lock_file
from app.base.storage.saves import SaveDocument
from app.cli.base import (
    TargetFile,
    encoding_option,
    json_option,
    note,
    print_result,
    print_text,
    saves_option,
    seed_option,
    show_progress,
)
from app.cli.completion import offer
from app.cli.idle_keys import note_events, note_file_keys, note_idle_keys
from app.cli.lab import lab
from app.cli.protocol_files import resolve_protocol, resolve_value
from app.cli.scenario_options import scenario_options
from app.cli.sources import (
    is_scenario,
    read_save,
    read_scenario,
    read_scenario_and_keys,
    refuse_changes,
)
from app.run.address_holders import Holders
from app.run.futures.sampling import prepare_start, sample_future
from app.views.lab.captions import describe_followed, join_sentences
from app.views.lab.cluster import WorkInterrupted
from app.views.lab.duration import choose_duration
from app.views.lab.scoreboard import MEASURES, describe_failed_runs, describe_noted_runs
from app.views.lab.sweep_plot import choose_plot, draw_sweep
from app.views.lab.sweep_table import append_row, parse_table, read_source, write_table
from app.views.lab.sweep_verdict import describe_sweep_notes, describe_unmeasured, list_failures
from app.views.lab.workers import work_on
from chain.consensus.protocol_file import find_file_name
from chain.errors import InvalidInput
from chain.lab.compare import Comparison
from chain.lab.futures import Future, describe_answer, summarize
from chain.lab.sweep import (
    PROVENANCE,
    VERDICT_COLUMNS,
    Row,
    Trial,
    TrialResult,
    build_trials,
    compute_result,
    list_flat_keys,
    list_refusals,
    run_trial,
)
from chain.replay import record
from chain.scenario import apply_settings, build
from chain.schema import suggest
from chain.units import HOUR, Span, TimeUs, parse_span
from chain.wording import offer_nearest, quote_value

PROGRESS_STEPS = 1000
SHIPPED = {"scaling": ("network.block_bytes=250000,1000000,4000000", "consensus.interval=600s,150s,60s,30s,15s")}
"""Settings that a scenario varies by default."""
_COMMA = re.compile(r",(?![^\[]*\])")
further_protocol_option = click.option(
    "--protocol", "consensus", metavar="FILE", type=click.Path(), help="Also compare the protocol in this Python file."
)


@lab.command(
    "compare",
    epilog="Example: chainroom lab compare classroom --consensus proof-of-work,tendermint,raft --seed 7 --until 1h",
)
@click.argument("scenario", shell_complete=offer("scenario"))
@click.option("--consensus", "listed", required=True, metavar="A,B,C", help="Protocols to compare: names or .py files.")
@seed_option
@click.option(
    "--until",
    metavar="SPAN",
    help="Virtual time for which each protocol runs [default: 1h, or the scenario's length if it has later events]",
)
@partial(scenario_options, protocol_option=further_protocol_option)
@json_option
def compare_protocols(
    scenario: str, listed: str, seed: int | None, until: str | None, settings: tuple[str, ...], as_json: bool
) -> None:
    """Run SCENARIO under several protocols with the same seed, payments and network, and print a scoreboard."""
    protocols = tuple(resolve_protocol(name.strip()) for name in listed.split(",") if name.strip())
    described = read_scenario(scenario, settings, is_final=False)
    chosen = described.consensus.get("protocol", "")
    if find_file_name(chosen) and chosen not in protocols:
        protocols = (chosen, *protocols)
    until_us = choose_duration(described, HOUR) if until is None else TimeUs(parse_span(until))
    comparison = Comparison(described, protocols, seed, until_us)
    length = f"Each protocol runs for {Span(until_us)} of virtual time."
    if until is None and until_us > HOUR:
        length += " That is the whole scenario, since it has events after the first hour. Use --until to stop sooner."
    note(length)
    runs = [replace(run, until=Span(until_us)) for run in comparison.list_scenarios()]
    note_idle_keys(settings, described, runs)
    note_events(runs, until_us)
    legend = [
        f"Each run lasted {Span(comparison.until_us)}. Waiting times are shown as mean / median, excluding pending "
        "payments."
    ]
    with show_progress("comparing", PROGRESS_STEPS) as advance:
        while not comparison.advance():
            advance(int(comparison.get_progress() * PROGRESS_STEPS))
        advance(PROGRESS_STEPS)
    for refusal in comparison.refusals:
        note(refusal)
    notes = (
        f"{score['protocol']}: {score['nakamoto_rule']}; majority: {score['majority_cost']['explanation']}; "
        f"energy: {score['energy_real_network']}"
        for score in comparison.scores
    )
    failures = describe_failed_runs(comparison.shown_scores)
    if failures:
        legend.append("! marks an average from a run that failed. It does not show how fast the protocol is.")
    legend += notes
    verdicts = failures + describe_noted_runs(comparison.shown_scores)
    print_result(as_json, comparison.scores, *verdicts, build_table(comparison.scores), *legend)


def _is_given(option: str) -> bool:
    return click.get_current_context().get_parameter_source(option) is not ParameterSource.DEFAULT


def build_table(scores: list[dict[str, Any]]) -> list[tuple[str, ...]]:
    """Return the scoreboard, with a row per measure and a column per protocol."""
    rows = [("", *(score["protocol"] for score in scores))]
    for measure in MEASURES:
        cells = [measure.show(score) for score in scores]
        rows.append((measure.label, *cells))
    return rows


@lab.command(
    "futures",
    epilog="Example: chainroom lab futures uncertain-payment --at 61s --until 10m --count 200",
)
@click.argument("run", metavar="SAVE", shell_complete=offer("save"))
@click.option("--at", metavar="SPAN", required=True, help="Moment at which the futures diverge, such as 12m.")
@click.option("--until", metavar="SPAN", required=True, help="End of each future, such as 20m.")
@click.option("--count", type=click.IntRange(1, 100_000), default=100, show_default=True, help="Number of futures.")
@json_option
@scenario_options
@saves_option
def sample_futures(run: str, at: str, until: str, count: int, as_json: bool, settings: tuple[str, ...]) -> None:
    """Continue SAVE, a saved run or a scenario, many times from one moment with different randomness."""
    at_us = TimeUs(parse_span(at))
    until_us = TimeUs(parse_span(until))
    if until_us <= at_us:
        raise click.ClickException(f"--until must be more than --at {at}, not {quote_value(until)}.")
    document = json.dumps(_read_run(run, settings)).encode()
    start = prepare_start(document, at_us)
    found = []
    with show_progress("looking ahead", count) as advance:
        for facts in work_on([Future(document, at_us, until_us, number) for number in range(count)], sample_future):
            found.append(facts)
            advance(len(found))
    summary = summarize(start, found, until_us)
    print_result(
        as_json, summary, join_sentences(describe_answer(summary), describe_followed(start, Holders(start.world)))
    )


def _read_run(run: str, settings: Sequence[str]) -> SaveDocument:
    if is_scenario(run):
        return record(build(read_scenario(run, settings)))
    refuse_changes(None, settings)
    return read_save(run)


@lab.command(
    "sweep",
    epilog=(
        "Example: chainroom lab sweep classroom --vary network.degree=2,3,4 --vary consensus.interval=5s,10s --seeds 20"
    ),
)
@click.argument("scenario", shell_complete=offer("scenario"))
@click.option("--vary", multiple=True, metavar="A.B=1,2,4", help="Try these values of a key. May be repeated.")
@click.option("--seeds", type=click.IntRange(min=1), default=20, show_default=True, help="Runs of each combination.")
@click.option("--until", metavar="SPAN", help="Virtual duration of each run [default: set by the scenario]")
@click.option("--csv", "table", type=TargetFile(), metavar="FILE", help="File for the table [default: SCENARIO.csv]")
@encoding_option
@click.option("--svg", type=TargetFile(), metavar="FILE", help="New file for a plot of the means.")
@click.option(
    "--plot",
    metavar="X,Y",
    default="capacity_per_s,stale_rate",
    help="Columns to plot [default: the stale rate against the varied key, or the capacity]",
)
@click.option("--dask", default="", metavar="ADDRESS", help="Run on a Dask cluster, such as tcp://127.0.0.1:8786.")
@scenario_options
def sweep_settings(
    scenario: str,
    vary: tuple[str, ...],
    seeds: int,
    until: str | None,
    table: Path | None,
    encoding: str,
    svg: Path | None,
    plot: str,
    dask: str,
    settings: tuple[str, ...],
) -> None:
    """Run SCENARIO with all combinations of settings. An interrupted sweep continues where it stopped."""
    described, file_keys = read_scenario_and_keys(scenario, settings)
    varied = dict[str, list[str]]()
    for key, _, values in (option.partition("=") for option in vary or SHIPPED.get(described.name, ())):
        known = varied.get(key.strip(), [])
        resolved = [resolve_value(key, value) for value in _COMMA.split(values)]
        varied[key.strip()] = list(dict.fromkeys((*known, *resolved)))
    until_us = TimeUs(int(described.until) if until is None else parse_span(until))
    trials = build_trials(described, varied, seeds, until_us)
    table = table or Path(f"{described.name}.csv")
    columns = list(run_trial(trials[0]._replace(until_us=TimeUs(0))))
    is_plot_chosen = _is_given("plot")
    if not is_plot_chosen:
        plot = choose_plot(described, varied)
    x, _, y = plot.partition(",")
    if unknown := [column for column in (x, y) if column not in columns]:
        allowed = f"two of {', '.join(columns)}{suggest(unknown[0], columns)}"
        nearest = offer_nearest(unknown[0], columns)
        sentence = f"There is no column {quote_value(unknown[0])}. {nearest}" if nearest else ""
        raise InvalidInput("--plot", plot, allowed, sentence=sentence, is_key=True)
    combinations = [apply_settings(described, dict(trial.settings)) for trial in trials if trial.seed == 1]
    idle = note_idle_keys(settings, described, combinations, varied)
    note_file_keys(file_keys, combinations, [*settings, *varied])
    note_events(combinations, until_us)
    try:
        rows, computed = fill_table(table, columns, trials, dask, encoding)
    except WorkInterrupted as error:
        raise WorkInterrupted(f"{error} Run the same command again to continue the sweep in {table}.") from None
    verdict_notes = describe_sweep_notes(computed, len(rows), has_events=any(run.event for run in combinations))
    for sentence in (*map(to_sentence, list_failures(rows)), *verdict_notes):
        print_text(sentence)
    print_text(f"{plural(len(rows), 'row')} in {table}")
    if unmeasured := describe_unmeasured(rows):
        note(f"{unmeasured} To measure them, specify a new file with --csv.")
        columns = [column for column in columns if column not in VERDICT_COLUMNS]
    for refusal in list_refusals(computed, varied):
        note(refusal)
    results = dict.fromkeys(list_flat_keys(rows, columns, varied), "results")
    if (svg is not None or is_plot_chosen) and y in columns and y not in (*varied, "seed"):
        results = dict.fromkeys(list_flat_keys(rows, [*varied, "seed", y], varied), y) | results
    for key, result in results.items():
        if key not in idle:
            note(f"All values of {key} gave the same {result}.")
    if svg is not None:
        write_new(svg, draw_sweep(described.title, rows, list(varied), x, y, verdict_notes=verdict_notes).encode())


def fill_table(
    path: Path, columns: list[str], trials: Sequence[Trial], dask: str, encoding: str = ""
) -> tuple[list[Row], list[TrialResult]]:
    """Run the trials that the file has no row for, and return the rows of all trials, which come first in the file.

    Also return the results that tell which events were refused.
    A table of another scenario or release is renamed.
    """
    keys = {tuple(map(str, trial.get_key().values())): trial for trial in trials}
    key = trials[0].get_key()
    with lock_file(path):
        source = read_source(path, encoding)
        head, found = parse_table(source.text, path, columns, key)
        has_columns = {*columns} - {*VERDICT_COLUMNS} <= {*head}
        is_current = has_columns and all(row[column] == str(key[column]) for row in found for column in PROVENANCE)
        rows = dict[tuple[str, ...], Row]()
        if is_current:
            columns = columns + [name for name in head if name not in columns]  # what the user has added is kept
            for row in found:
                rows[tuple(row[column] for column in key)] = dict.fromkeys(VERDICT_COLUMNS, "") | row
        # The table is written in UTF-8, which would make a wrong guess permanent.
        earlier = get_free_name(path, "earlier") if source.is_legacy or not is_current else None
        write_table(path, columns, rows.values(), earlier)
        if earlier and source.is_legacy:
            note(f"{source.describe(str(path))}. The original is now {earlier.name}.")
        if earlier and not is_current:
            print_text(f"{path} contained results from another scenario or release. They are now in {earlier.name}.")
        _note_other_rows(path, [row for name, row in rows.items() if name not in keys], list(key), keys)
        missing = [trial for name, trial in keys.items() if name not in rows]
        results = _repeat_events([trial for name, trial in keys.items() if name in rows])
        with show_progress("running", len(missing)) as advance:
            for number, result in enumerate(work_on(missing, compute_result, dask) if missing else (), 1):
                results.append(result)
                row = result.row
                append_row(path, columns, row)
                rows[tuple(str(row[name]) for name in key)] = row
                advance(number)
        write_table(path, columns, ({name: rows[name] for name in keys} | rows).values())
    return [rows[name] for name in keys], results


def _note_other_rows(path: Path, others: list[Row], columns: list[str], keys: Iterable[tuple[str, ...]]) -> None:
    """Note the rows that belong to no trial of this sweep. ``keys`` are the trials' values in ``columns``."""
    if not others:
        return
    asked = dict(zip(columns, map(set, zip(*keys, strict=True)), strict=True))
    differing = [column for column in columns if any(row[column] not in asked[column] for row in others)]
    note(
        f"{path} also contains {plural(len(others), 'row')} with other values of {' or '.join(differing)}. "
        "These rows stay at the end of the file, and are left out of this sweep's summary and plot."
    )


def _repeat_events(finished: Sequence[Trial]) -> list[TrialResult]:
    """Run one seed of each combination up to its last event, since a table doesn't say which events were refused."""
    shortened = []
    for trial in (trial for trial in finished if trial.seed == 1):
        events = apply_settings(trial.scenario, dict(trial.settings)).event
        if times_us := [int(event.at) for event in events if int(event.at) <= trial.until_us]:
            shortened.append(trial._replace(until_us=TimeUs(max(times_us))))
    if not shortened:
        return []
    results = []
    with show_progress("checking events", len(shortened)) as advance:
        for result in work_on(shortened, compute_result):
            results.append(result._replace(notes=None))
            advance(len(results))
    return results
