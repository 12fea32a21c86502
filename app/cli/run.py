"""``chainroom run`` runs a scenario without the interface; ``chainroom replay`` verifies a saved run."""

import time
from contextlib import nullcontext
from typing import Any

import click

from app.base.formatting import format_amount, insert_names, plural
from app.base.storage.errors import ExistingSave
from app.base.storage.save_names import check_name
from app.base.storage.saves import make_identity
from app.cli.base import (
    fault_option,
    force_option,
    json_option,
    note,
    open_saves,
    print_json,
    print_table,
    print_text,
    saves_option,
    seed_option,
    show_progress,
)
from app.cli.completion import offer
from app.cli.idle_keys import note_events, note_idle_keys
from app.cli.root import cli
from app.cli.scenario_options import protocol_file_option, scenario_options
from app.cli.sources import (
    SLICE_EVENTS,
    check_new_name,
    read_save,
    read_scenario,
    reporting_failure,
    run_to,
    sets_chain_id,
)
from app.cli.traces import print_trace, printing_trace, read_request, trace_options
from app.run.destroying import Request, write_save
from app.run.faults.syntax import add_faults, write_fault
from app.run.faults.traffic_words import count_skipped
from app.run.faults.verdict_words import describe_failures, describe_notes, format_seconds, name_liveness, name_safety
from app.run.saves.starting import name_chain
from app.run.sharing import is_line
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import cache_run, skip_ahead
from chain.consensus.protocol_file import MissingProtocol
from chain.consensus.traits import Production
from chain.errors import InvalidReplay
from chain.lab.finality_words import CORRECTIONS
from chain.replay import Replay, record
from chain.scenario import build
from chain.simulation.commands import Traffic
from chain.simulation.fault_record import ActiveFault
from chain.simulation.report import compute_report, compute_verdict
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import COIN_SYMBOL, TimeUs, format_time, parse_span


@cli.command("run")
@click.argument("scenario", shell_complete=offer("scenario"))
@seed_option
@click.option("--until", metavar="SPAN", help="Virtual time to run, such as 30m or 2h [default: set by the scenario]")
@scenario_options
@fault_option
@click.option("--save", metavar="NAME", callback=check_new_name, help="Save the run under this name.")
@force_option
@trace_options
@json_option
@saves_option
def run(
    scenario: str,
    seed: int | None,
    until: str | None,
    settings: tuple[str, ...],
    faults: tuple[str, ...],
    save: str | None,
    force: bool,
    trace: bool,
    since: str | None,
    as_json: bool,
) -> None:
    """Run SCENARIO, a name or a path to a .toml file, and print the results."""
    is_traced, since_us = read_request(trace, since, as_json)
    described = add_faults(read_scenario(scenario, settings, is_final=False), faults)
    until_us = TimeUs(int(described.until)) if until is None else parse_span(until)
    if save is not None and not force:
        check_is_free(save)
    note_idle_keys(settings, described)
    note_events([described], until_us)
    started_s = time.perf_counter()
    simulation = build(described if sets_chain_id(scenario, settings) else name_chain(described, seed), seed)
    checkpoints = None if save is None else Checkpoints()
    with printing_trace(simulation, since_us) if is_traced else nullcontext():
        run_to(simulation, until_us, checkpoints)
    for event in simulation.history.records:
        if event.kind == "refused-command":
            note(f"{format_time(event.time_us)}: {insert_names(simulation.world, event.describe())}")
    _note_refusals(simulation)
    report = compute_report(simulation) | {"wall_seconds": round(time.perf_counter() - started_s, 3)}
    if as_json:
        print_json(report)
    elif not is_traced:
        print_report(report, simulation.world)
    if save is not None:  # last, since a failure must not cost the results
        write_save(open_saves(), save, record(simulation), Request.FORCE if force else None, identity=make_identity())
        cache_run(simulation, checkpoints)
        if not as_json:
            print_text(f"saved as {save}")


def _note_refusals(simulation: Simulation) -> None:
    """Tell the author of a new protocol what the nodes have refused, which is often why nothing happens."""
    refused = simulation.world.refusals.items
    if refused and simulation.world.consensus.traits.production is Production.UNKNOWN:
        note(f"Refused blocks and messages: {len(refused)}. The first, a {refused[0].kind}: {refused[0].error}")


def check_is_free(name: str) -> None:
    """Check that no save has this name, before a long run. Raises ExistingSave, InvalidInput."""
    saves = open_saves()
    if not saves.is_free(check_name(name)):
        raise ExistingSave(saves.get_entry(name).path)


def _describe_energy(report: dict[str, Any], world: World) -> str:
    if not (report["energy_kwh"] or world.consensus.traits.counts_energy):
        return "not counted by this protocol"
    return f"{report['energy_kwh']:.3f} kWh"


def print_report(report: dict[str, Any], world: World) -> None:
    """Print the report of a run as a table, after any failures and notes on its verdict."""
    verdict = compute_verdict(world)
    for sentence in (*describe_failures(verdict), *describe_notes(verdict)):
        print_text(sentence)
    mark = " (see above)"
    longest_gap = format_seconds(verdict["longest_gap_seconds"])
    if not verdict["finality_stuck_seconds"]:  # a pause of finality that is only noted may be longer
        longest_gap += " between new blocks"
    blocks = report["blocks"]
    limit = " up to the last block" if verdict["halted_seconds"] else ""
    pace = f", growing every {_show(blocks['interval_mean_seconds'], 's')}{limit}" if blocks["canonical"] else ""
    reorgs = report["reorgs"]
    transactions = report["transactions"]
    finality = report["finality"]
    kind, _ = CORRECTIONS.get((report["consensus"], finality["kind"]), (finality["kind"], ""))
    propagation = report["propagation"]
    print_table(
        [
            ("scenario", f"{report['scenario']}, seed {report['seed']}"),
            ("consensus", f"{report['consensus']}, {report['nodes']} node{'s' if report['nodes'] != 1 else ''}"),
            ("time", f"{format_time(round(report['virtual_seconds'] * 10**6))}, in {report['wall_seconds']:.2f} s"),
            ("safety", name_safety(verdict, mark)),
            ("liveness", f"{name_liveness(verdict, mark)}, longest gap {longest_gap}"),
            (
                "blocks",
                f"{blocks['canonical']} canonical, {blocks['stale']} stale ({100 * blocks['stale_rate']:.2f} % of "
                f"{blocks['proposed']}){pace}",
            ),
            ("reorgs", f"{reorgs['count']}, deepest {reorgs['max_depth']}"),
            ("transactions", ", ".join(f"{count} {state}" for state, count in transactions.items())),
            (
                "finality",
                f"{kind}, height {finality['height']}, lag {_show(finality['lag_seconds_mean'], 's')}",
            ),
            (
                "not final",
                f"{plural(verdict['payments_not_final'], 'payment')} at the end; the lag covers only final blocks",
            ),
            (
                "propagation",
                f"half {_show(propagation['t50_ms'], 'ms')}, nine tenths {_show(propagation['t90_ms'], 'ms')}",
            ),
            ("supply", f"{format_amount(report['supply'], world.setup.ledger)} {COIN_SYMBOL}"),
            ("energy", _describe_energy(report, world)),
            *(("fault", _describe_fault(world, *pair)) for pair in zip(world.faults, report["faults"], strict=True)),
            ("digest", report["digest"]),
        ]
    )


def _describe_fault(world: World, fault: ActiveFault, found: dict[str, Any]) -> str:
    wait_s = f"{found['block_wait_seconds']:.0f}"
    stood = f"{plural(found['off_best_chain'], 'node')} on another branch, up to {wait_s} s without a canonical block"
    recovery = found["recovery_seconds"]
    is_over = found["until_seconds"] is not None
    if recovery is not None:
        after = f"block production recovered after {recovery:.1f} s"
    else:
        after = "not recovered" if is_over else "still active"
    if isinstance(fault.command, Traffic):
        stood = f"{plural(count_skipped(world, fault), 'payment')} skipped, {stood}"
    return f"{insert_names(world, write_fault(fault.command))}: {stood} during the fault; {after}"


def _show(value: float | None, unit: str) -> str:
    return "unknown" if value is None else f"{value:.1f} {unit}"


@cli.command("replay")
@click.argument("save", shell_complete=offer("save"))
@click.option("--verify", is_flag=True, help="Print only whether all digests match.")
@trace_options
@json_option
@protocol_file_option
@saves_option
def replay_save(save: str, verify: bool, trace: bool, since: str | None, as_json: bool) -> None:
    """Replay SAVE, a name or the path of a .json file, and compare every digest.

    Exits with 1 at the first event that differs, or if this program does not support the run's rules version.
    """
    is_traced, since_us = read_request(trace, since, as_json)
    if is_traced:
        print_trace(reopen(save).simulation, since_us)
        return
    started_s = time.perf_counter()
    replay = reopen(save, uses_cache=False)
    report = compute_report(replay.simulation) | {"wall_seconds": round(time.perf_counter() - started_s, 3)}
    events = len(replay.simulation.history.records)
    if as_json:
        print_json(report | {"verified": True, "events": events})
        return
    if not verify:
        print_report(report, replay.simulation.world)
    end = format_time(replay.document.end_us)
    print_text(f"verified: {events} events to {end}, digest {replay.document.digest}")


def reopen(save: str, *, uses_cache: bool = True) -> Replay:
    """Replay and verify a saved run to its end, with a progress bar on a terminal.

    Raises ReplayDiverged at the first event that differs, InvalidReplay, and the errors of ``read_save``.
    """
    try:
        replay = Replay(read_save(save))
        replay.check_comparable()
    except MissingProtocol:
        raise
    except InvalidReplay as error:
        if is_line(save):  # thousands of characters would hide the reason
            raise
        raise InvalidReplay(f"{save}: {error}") from None
    if uses_cache:
        skip_ahead(replay)
    with reporting_failure(replay.simulation), show_progress("replaying", replay.document.end_us) as advance:
        while not replay.is_finished:
            replay.advance(SLICE_EVENTS)
            advance(replay.simulation.now_us)
    return replay
