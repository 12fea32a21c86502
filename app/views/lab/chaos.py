"""A batch of random runs under the checkers of chain/lab/chaos, and its report as plain values."""

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import replace
from typing import Any, Final

import msgspec

from app.base.formatting import to_sentence
from app.run.commands.command_words import describe_command
from app.run.differences import read_setup
from app.run.futures.switching import ScenarioSwitch
from app.run.new_run import set_protocol
from app.run.sharing import write_line
from app.views.lab.inspection.inspector import Inspector
from app.views.lab.watchdog import stop_endless_calls
from chain.consensus.registry import PROTOCOLS
from chain.errors import ChainroomError, InvalidInput
from chain.lab.chaos.plans import Plan, draw_plan
from chain.lab.chaos.protocol_plans import draw_protocol_plan
from chain.lab.chaos.trials import ChaosFailure, TrialOutcome, build_failed_run, run_trial, shrink
from chain.lab.compare import check_protocols
from chain.simulation.simulation import Simulation
from chain.trace.failures import explain_failure
from chain.units import SECOND
from chain.work import WORK_PER_S, limit_work

MAX_FAILURES: Final = 5
"""A batch of all protocols ends after this many, because shrinking takes long and one bug fails many runs."""
RUN_WORK: Final = 100 * WORK_PER_S
"""What one run of a user's protocol may cost, with its search."""


def check_protocol(protocol: str, runs: int = 100, seed: int = 1) -> dict[str, Any]:
    """Test a shipped protocol, or one from ``load_protocol``. Return what ``check --chaos --json`` prints."""
    check_protocols([protocol])
    if runs < 1:
        raise InvalidInput("runs", runs, "1 or more")
    with stop_endless_calls():
        return run_batch(runs, seed, protocol)


def run_batch(
    count: int, seed: int, protocol: str = "", advance: Callable[[int], None] = lambda _: None
) -> dict[str, Any]:
    """Test all shipped protocols in turn, or one protocol until its first failure."""
    outcomes: dict[str, list[TrialOutcome]] = {}
    failures: list[dict[str, Any]] = []
    file = PROTOCOLS[protocol].file if protocol else None
    inspector = Inspector(file) if file else None
    for number in range(count):
        with ExitStack() as limits:
            if file and inspector:
                refusal = f"{file.name} sends too many messages or sets too many timers in run {number + 1}"
                limits.enter_context(limit_work(RUN_WORK, refusal))
                limits.enter_context(inspector.watching())
            plan = draw_protocol_plan(seed, number, protocol) if protocol else draw_plan(seed, number)
            outcome = run_trial(plan, switch_protocol)
        if inspector and (fault := inspector.inspect(plan, outcome.failure)):
            outcome = replace(outcome, failure=fault)
            failures.append({"run": number + 1} | _report(plan, fault))
        elif file and outcome.failure and outcome.failure.bug:
            problem = f"chainroom itself failed in run {number + 1} with seed {seed} ({outcome.failure.message})"
            raise ChainroomError(
                f"{problem}. This is a bug in chainroom and says nothing about {file.name}"
            ) from outcome.failure.bug
        elif outcome.failure is not None:
            failures.append({"run": number + 1} | _describe_failure(*shrink(plan, outcome.failure, switch_protocol)))
        outcomes.setdefault(plan.protocol, []).append(outcome)
        advance(number + 1)
        if len(failures) == (1 if protocol else MAX_FAILURES):
            break
    rows = [_summarize(name, found) for name, found in outcomes.items()]
    runs = sum(row["runs"] for row in rows)
    hints = inspector.list_hints() if inspector else []
    return {"seed": seed, "runs": runs, "protocols": rows, "failures": failures, "hints": hints}


def switch_protocol(original: Simulation, protocol: str) -> Iterator[Simulation]:
    """Repeat a run as "Try another consensus" does, and yield the new run before and after each step."""
    switch = ScenarioSwitch(original, set_protocol(read_setup(original), protocol))
    yield switch.simulation
    for _ in switch.iter_steps():
        yield switch.simulation


def _summarize(protocol: str, outcomes: list[TrialOutcome]) -> dict[str, Any]:
    return {
        "protocol": protocol,
        "promise": outcomes[0].promise,
        "runs": len(outcomes),
        "failed": sum(outcome.failure is not None for outcome in outcomes),
        "finality_held": sum(outcome.is_finality_checked for outcome in outcomes),
        "progressed": sum(outcome.failure is None and not outcome.halt_reason for outcome in outcomes),
        "halted": dict(Counter(outcome.halt_reason for outcome in outcomes if outcome.halt_reason)),
    }


def _report(plan: Plan, failure: ChaosFailure) -> dict[str, Any]:
    return {
        "protocol": plan.protocol,
        "nodes": plan.table["network"]["nodes"],
        "check": failure.check,
        "message": failure.message,
        "seconds": failure.at_us / SECOND,
        "commands": [{"seconds": step.at_us / SECOND} | msgspec.to_builtins(step.command) for step in failure.causes],
        "explanation": [],
        "story": [],
        "moment": None,
    }


def _describe_failure(plan: Plan, failure: ChaosFailure) -> dict[str, Any]:
    report = _report(plan, failure)
    with suppress(Exception):  # a run that fails while it is built has no moment
        simulation = build_failed_run(plan, replace(failure, message=to_sentence(failure.message)))
        report["moment"] = write_line(simulation, simulation.now_us)
    if report["moment"]:
        report["story"] = list(_describe_causes(simulation, failure))
        with suppress(Exception):  # the verdict stands, whatever a file does when it runs again
            report |= _explain(simulation, failure)
    return report


def _explain(simulation: Simulation, failure: ChaosFailure) -> dict[str, Any]:
    """Return what the trace adds to a report. A conflict gets its headline, which calls the blocks by their names."""
    explanation = explain_failure(simulation)
    if explanation is None:
        return {}
    is_conflict = failure.check == explanation.check == "finality"
    return {
        "message": explanation.headline.removesuffix(".") if is_conflict else failure.message,
        "explanation": [*filter(None, [explanation.reason]), *explanation.details],
    }


def _describe_causes(simulation: Simulation, failure: ChaosFailure) -> Iterator[str]:
    """Yield a sentence for each command that the failure needs."""
    accepted = list(simulation.history.commands.values())
    for step in failure.causes:
        if step.command in accepted:
            yield describe_command(simulation.world, step.command)
        else:  # its values may make no sense
            yield f"The command {step.command.__struct_config__.tag} was issued."
