"""Runs a plan under the checkers, and shrinks a plan that fails.

A trial gives the plan's commands, heals the network, and runs until all nodes have new final blocks.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

import msgspec

from chain.consensus.protocol_file import describe_file_error
from chain.errors import ChainroomError, CommandRefused
from chain.lab.chaos.checkers import Checkers
from chain.lab.chaos.finality import name_promise
from chain.lab.chaos.healing import list_remedies
from chain.lab.chaos.plans import Detour, Plan
from chain.lab.chaos.progress import (
    describe_standstill,
    explain_idleness,
    find_halt_reason,
    find_stuck_payment,
    has_progressed,
    share_new_block,
)
from chain.lab.chaos.refusals import give_command
from chain.lab.chaos.replaying import check_replay
from chain.lab.chaos.steps import DISTURBED_US, INTERVAL_US, TimedCommand, name_nodes
from chain.lab.chaos.violation import Violation
from chain.scenario import EventParameters, build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.snapshot import read_snapshot, write_snapshot
from chain.trace.model import FAILED
from chain.units import SECOND, Span, TimeUs

HEALED_US: Final = TimeUs(DISTURBED_US + 1)
"""Between the protocols' timers, so that it doesn't matter whether a scenario or a user gives the commands."""
SAMPLE_US: Final = 2 * INTERVAL_US
"""Time between two checks of the run."""
ROUND_US: Final = 4 * INTERVAL_US
"""How long a command waits for the next block at most."""
Switch = Callable[[Simulation, str], Iterator[Simulation]]
"""Repeats a run under another protocol, and yields the new run at its beginning and after every few events."""


@dataclass(frozen=True, slots=True)
class ChaosFailure:
    """A property that a run has broken."""

    check: str
    """Its name in docs/check.md, such as ``finality``."""
    message: str
    at_us: TimeUs
    given: tuple[TimedCommand, ...]
    """All commands until then, including refused ones and those that heal."""
    causes: tuple[TimedCommand, ...] = ()
    """The same without those that heal."""
    bug: Exception | None = None
    """An exception of the engine itself, which says nothing about a protocol file."""


@dataclass(frozen=True, slots=True)
class TrialOutcome:
    """The result of a trial."""

    failure: ChaosFailure | None = None
    is_finality_checked: bool = False
    """Whether the protocol promises that final blocks never conflict, and its assumptions held."""
    halt_reason: str = ""
    """Why the run was allowed to make no progress."""
    promise: str = ""
    """What the protocol declares; empty if it couldn't be built."""


class _Trial:
    """One execution of a plan."""

    def __init__(self, plan: Plan, simulation: Simulation) -> None:
        self.plan = plan
        self.simulation = simulation
        self.checkers = Checkers(simulation)
        self.promise = name_promise(simulation.world.consensus.rules)
        self.causes: list[TimedCommand] = []
        self.remedies: list[TimedCommand] = []
        self._detour = plan.detour

    def run(self, switch: Switch | None) -> TrialOutcome:
        self._disturb()
        self._advance(max(HEALED_US, self.simulation.now_us))
        for remedy in list_remedies(self.simulation):
            self._give_remedy(remedy)
        halt_reason = self._await_progress()
        if self.plan.absent:
            self._go_on_without(self.plan.absent)
        self.checkers.check_end()
        if self.plan.replay != "never":
            check_replay(self.simulation, is_elsewhere=self.plan.replay == "elsewhere")
        if switch is not None and self.plan.switch_to:
            self._check_switch(switch)
        return TrialOutcome(
            is_finality_checked=self.checkers.finality.is_promised, halt_reason=halt_reason, promise=self.promise
        )

    def _disturb(self) -> None:
        delay_us = 0
        for step in self.plan.steps:
            self._advance(step.at_us + delay_us)
            if step.awaits_block:
                self._await_block()
                delay_us = self.simulation.now_us - step.at_us
            self._give(self.simulation, step.command)

    def _await_block(self) -> None:
        simulation = self.simulation
        count = len(simulation.world.tree)
        limit_us = TimeUs(simulation.now_us + ROUND_US)
        while len(simulation.world.tree) == count and simulation.step(limit_us):
            pass
        self._advance(simulation.now_us + 1)

    def _advance(self, until_us: int) -> None:
        if (detour := self._detour) and detour.at_us < until_us:
            self._detour = None
            self._advance(detour.at_us)
            self._take_detour(detour)
        while self.simulation.now_us < until_us:
            self.simulation.run_until(Span(min(until_us, self.simulation.now_us + SAMPLE_US)))
            self.checkers.check_news()

    def _give(self, simulation: Simulation, command: c.Command) -> None:
        self.causes.append(TimedCommand(simulation.now_us, command))
        give_command(simulation, command, self.plan.checks_refusals)

    def _give_remedy(self, command: c.Command) -> None:
        self.remedies.append(TimedCommand(self.simulation.now_us, command))
        with suppress(CommandRefused):
            self.simulation.submit(command)

    def _take_detour(self, detour: Detour) -> None:
        """Go astray and return. Whatever the two branches wrongly share will make the replay differ."""
        simulation = self.simulation
        count = len(self.causes)
        checkpoint = simulation.freeze()
        snapshot = write_snapshot(simulation) if detour.way_back == "snapshot" else b""
        stray = checkpoint() if detour.way_back == "original" else simulation
        for command in detour.commands:
            self._give(stray, command)
        stray.run_until(Span(stray.now_us + SAMPLE_US))
        del self.causes[count:]
        if snapshot:
            simulation.become(read_snapshot(snapshot)[0])
        elif stray is simulation:
            simulation.become(checkpoint(detour.way_back == "rewind"))
        self.checkers.check_news()

    def _await_progress(self) -> str:
        """Run until there is progress, or return the reason why none can be expected."""
        simulation = self.simulation
        healed_us = simulation.now_us
        while lack := self._find_lack(healed_us):
            waited_us = simulation.now_us - healed_us
            if waited_us >= self.plan.patience_us // 10 and (
                reason := find_halt_reason(simulation, self.checkers.finality)
            ):
                return reason
            if waited_us >= self.plan.patience_us:
                hint = explain_idleness(simulation.world, healed_us)
                raise Violation("progress", f"after {waited_us // SECOND} s without faults, {lack}{hint}")
            if self.plan.table["consensus"].get("mining") == "manual":
                self._give_remedy(c.MineBlock(0))
            self._advance(simulation.now_us + SAMPLE_US)
        return ""

    def _go_on_without(self, absent: tuple[int, ...]) -> None:
        simulation = self.simulation
        since_us = simulation.now_us
        names = name_nodes(absent)
        self._give_remedy(c.Stop(where=names))
        others = [node for node in range(simulation.world.node_count) if node not in absent]
        while not share_new_block(simulation.world, others, since_us):
            if simulation.now_us >= since_us + self.plan.patience_us:
                lack = f"the others have agreed on no block for {self.plan.patience_us // SECOND} s"
                problem = f"with {names} off, {lack}, although get_quorum says that they are enough"
                raise Violation("progress", problem + explain_idleness(simulation.world, since_us))
            self._advance(simulation.now_us + SAMPLE_US)

    def _find_lack(self, healed_us: int) -> str:
        if not has_progressed(self.simulation.world, healed_us):
            return describe_standstill(self.simulation.world, healed_us)
        if stuck := find_stuck_payment(self.simulation, healed_us):
            return f"no block has the valid transaction {stuck.hex()[:8]}"
        return ""

    def _check_switch(self, switch: Switch) -> None:
        steps = switch(self.simulation, self.plan.switch_to)
        other = next(steps)
        checkers = Checkers(other)
        try:
            for _ in steps:
                checkers.check_news()
            checkers.check_end()
            check_replay(other)
        except Violation as violation:
            raise Violation(violation.check, f"after a switch to {self.plan.switch_to}, {violation}") from None


def run_trial(plan: Plan, switch: Switch | None = None) -> TrialOutcome:
    """Run a plan under all checkers. Switching protocols belongs to the program, which passes it in."""
    trial = None
    bug = None
    try:
        trial = _Trial(plan, build(convert_scenario(plan.table)))
        return trial.run(switch)
    except Violation as violation:
        check = violation.check
        message = str(violation)
    except Exception as error:
        check = "exception"
        mistake = describe_file_error(error)
        message = mistake or f"{type(error).__name__}: {error}"
        bug = None if mistake or isinstance(error, ChainroomError) else error
    if trial is None:
        return TrialOutcome(ChaosFailure(check, message, TimeUs(0), (), bug=bug))
    given = (*trial.causes, *trial.remedies)
    failure = ChaosFailure(check, message, trial.simulation.now_us, given, causes=tuple(trial.causes), bug=bug)
    return TrialOutcome(failure, promise=trial.promise)


def shrink(plan: Plan, failure: ChaosFailure, switch: Switch | None = None) -> tuple[Plan, ChaosFailure]:
    """Leave out commands, at first many at once, until each remaining one is needed for the same check to fail."""

    def adopt(simpler: Plan) -> bool:
        nonlocal plan, failure
        found = run_trial(simpler, switch).failure
        if found is None or found.check != failure.check or type(found.bug) is not type(failure.bug):
            return False
        plan = simpler
        failure = found
        return True

    if plan.steps or plan.detour or plan.switch_to:
        adopt(replace(plan, steps=failure.causes, detour=None, switch_to=""))
    size = len(plan.steps)
    while size:
        count = len(plan.steps)
        for start in reversed(range(0, count, size)):
            adopt(replace(plan, steps=plan.steps[:start] + plan.steps[start + size :]))
        if size > 1 or len(plan.steps) == count:
            size //= 2
    return plan, failure


def build_failed_run(plan: Plan, failure: ChaosFailure) -> Simulation:
    """Return the run at its failure, or just before an exception."""
    scenario = convert_scenario(plan.table | {"name": FAILED + failure.check, "description": failure.message})
    if failure.check in ("exception", "refusal"):  # only a scenario can hold a command that raises or is refused
        events = tuple(EventParameters(Span(step.at_us), step.command) for step in failure.given)
        simulation = build(msgspec.structs.replace(scenario, event=events))
    else:  # as in the trial: a scenario's events would precede the timers of the same microsecond
        simulation = build(scenario)
        for step in failure.given:
            simulation.run_until(Span(step.at_us))
            with suppress(CommandRefused):
                simulation.submit(step.command)
    end_us = failure.at_us - 1 if failure.check == "exception" else failure.at_us
    simulation.run_until(Span(max(0, end_us)))
    return simulation
