"""``chainroom check --chaos``: random short runs under the checkers of chain/lab/chaos."""

import secrets
from collections import Counter
from collections.abc import Iterator
from typing import Any, Final

import click
import msgspec

from app.cli.base import note, print_json, print_table, print_text, show_progress
from app.formatting import plural
from app.run.sharing import write_line
from app.run.switching import ProtocolSwitch
from chain.errors import ChainroomError
from chain.lab.chaos.plans import Plan, draw_plan
from chain.lab.chaos.trials import ChaosFailure, TrialOutcome, build_failed_run, run_trial, shrink
from chain.simulation.simulation import Simulation
from chain.units import SECOND

MAX_FAILURES: Final = 5
"""A batch ends after this many, because shrinking takes long and one bug fails many runs."""
FRESH_SEEDS: Final = 10**9
FIELD_WIDTH: Final = 40
"""Transactions and contracts are cut off after this many characters."""


def check_chaos(count: int, seed: int | None, as_json: bool, protocol: str = "") -> None:
    """Test runs, of all protocols or one, and print the result. Raises ClickException if one fails."""
    if seed is None:
        seed = secrets.randbelow(FRESH_SEEDS)
        note(f"To repeat these runs, add --seed {seed}.")
    outcomes: dict[str, list[TrialOutcome]] = {}
    failures: list[dict[str, Any]] = []
    with show_progress("checking", count) as advance:
        for number in range(count):
            plan = draw_plan(seed, number, protocol)
            outcome = run_trial(plan, switch_protocol)
            outcomes.setdefault(plan.protocol, []).append(outcome)
            if outcome.failure is not None:
                failures.append(
                    {"run": number + 1} | _describe_failure(*shrink(plan, outcome.failure, switch_protocol))
                )
            advance(number + 1)
            if len(failures) == MAX_FAILURES:
                break
    rows = [_summarize(name, found) for name, found in outcomes.items()]
    runs = sum(row["runs"] for row in rows)
    if as_json:
        print_json({"seed": seed, "runs": runs, "protocols": rows, "failures": failures})
    else:
        _print_rows(rows)
        for failure in failures:
            _print_failure(failure)
    if failures:
        stopped = f" The other {count - runs} were not made." if runs < count else ""
        raise click.ClickException(f"{len(failures)} of {plural(runs, 'run')} failed with seed {seed}.{stopped}")
    if not as_json:
        print_text(f"{plural(runs, 'run')} passed with seed {seed}.")


def switch_protocol(original: Simulation, protocol: str) -> Iterator[Simulation]:
    """Repeat a run as "Try another consensus" does, and yield the new run before and after each step."""
    switch = ProtocolSwitch(original, protocol)
    yield switch.simulation
    try:
        for _ in switch.iter_steps():
            yield switch.simulation
    except ChainroomError as error:
        if type(error) is not ChainroomError:  # a plain one declines the switch, as after a hard fork
            raise


def _summarize(protocol: str, outcomes: list[TrialOutcome]) -> dict[str, Any]:
    return {
        "protocol": protocol,
        "runs": len(outcomes),
        "failed": sum(outcome.failure is not None for outcome in outcomes),
        "finality_held": sum(outcome.is_finality_checked for outcome in outcomes),
        "progressed": sum(outcome.failure is None and not outcome.halt_reason for outcome in outcomes),
        "halted": dict(Counter(outcome.halt_reason for outcome in outcomes if outcome.halt_reason)),
    }


def _describe_failure(plan: Plan, failure: ChaosFailure) -> dict[str, Any]:
    simulation = build_failed_run(plan, failure)
    return {
        "protocol": plan.protocol,
        "check": failure.check,
        "message": failure.message,
        "seconds": failure.at_us / SECOND,
        "commands": [{"seconds": step.at_us / SECOND} | msgspec.to_builtins(step.command) for step in failure.causes],
        "moment": write_line(simulation, simulation.now_us),
    }


def _print_rows(rows: list[dict[str, Any]]) -> None:
    keys = ("protocol", "runs", "failed", "finality_held", "progressed")
    table = [[key.upper().replace("_", " ") for key in keys]]
    halted = Counter[str]()
    for row in rows:
        table.append([str(row[key]) for key in keys])
        halted.update(row["halted"])
    print_table(table)
    for reason, runs in halted.items():
        print_text(f"No progress was required of {plural(runs, 'run')}: {reason}.")


def _write_field(key: str, value: object) -> str:
    text = f"{key}={value}"
    return text if len(text) <= FIELD_WIDTH else f"{text[:FIELD_WIDTH]}…"


def _print_failure(failure: dict[str, Any]) -> None:
    print_text("")
    print_text(f"Run {failure['run']}, {failure['protocol']}, {failure['check']}: {failure['message']}")
    for command in failure["commands"]:
        fields = " ".join(_write_field(key, command[key]) for key in command if key not in ("seconds", "command"))
        print_text(f"  at {command['seconds']:.2f} s: {command['command']} {fields}".rstrip())
    print_text("To open it, paste this line after 'chainroom play':")
    print_text(failure["moment"])
