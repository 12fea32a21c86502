"""The main interface to a run: advance time, submit commands, read the world, branch.

A run is a function of scenario, seed and commands. Calls of ``run_until`` can be split into slices of any size without
changing the result, so the interface can run it a few milliseconds at a time.
"""

import hashlib
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple, NoReturn, Protocol

from chain.consensus.protocol_file import describe_file_error
from chain.encoding import encode
from chain.errors import ChainroomError, CommandRefused, InvalidInput, InvalidProtocol, ReplayDiverged
from chain.rules_version import RULES_VERSION as RULES_VERSION  # noqa: PLC0414  # re-exported
from chain.simulation.apply import apply_command, leave_stray
from chain.simulation.commands import Command, CommandEntry, get_node
from chain.simulation.event_queue import ScheduledEvent
from chain.simulation.faults import on_fault
from chain.simulation.history import History, Record
from chain.simulation.messaging import repeat_messages
from chain.simulation.rows import build_rows
from chain.simulation.world import World, WorldSetup
from chain.simulation.world_base import forward
from chain.units import MILLISECOND, SECOND, Span, TimeUs, format_time, parse_span
from chain.work import COMMAND_WORK, EVENT_WORK, is_limited, spend


class ScenarioTexts(Protocol):
    """The texts of a ``Scenario``, which belongs to a higher layer (chain/scenario.py)."""

    @property
    def name(self) -> str: ...

    @property
    def title(self) -> str: ...

    @property
    def kind(self) -> str: ...


class Failure(NamedTuple):
    """An unexpected exception in an event or a command, and the last sound state before it."""

    error: Exception
    at_us: TimeUs
    """When it happened."""
    entry: CommandEntry | None
    """The command that failed, which is not in the log, or None for an event."""
    sound_us: TimeUs
    sound_steps: int

    def describe(self) -> str:
        """Name the time and the type of the exception. Unless it is a protocol file's, its message may hold secrets."""
        if mistake := describe_file_error(self.error):
            return f"the protocol failed at {format_time(self.at_us)}: {mistake}"
        return f"the simulation failed at {format_time(self.at_us)} because of a bug ({type(self.error).__name__})"


class Simulation:
    """A run up to its current time, ``now_us``."""

    __slots__ = ("_inputs", "failure", "is_damaged", "log", "scenario", "world")

    def __init__(self, setup: WorldSetup, scenario: ScenarioTexts) -> None:
        self.scenario = scenario
        """The scenario it was built from (chain/scenario.py), for saving and branching."""
        self.world = World(setup)
        self.log: list[CommandEntry] = []
        """The applied commands, which are the input of the run."""
        self._inputs: list[CommandEntry] = []  # not yet applied, last first
        self.failure: Failure | None = None
        """What has stopped the run at its current time, if anything."""
        self.is_damaged = False
        """Whether an event or a command was left half done. Then only ``recover`` makes the run usable again."""

    def __repr__(self) -> str:
        blocks = len(self.world.tree) - 1
        return f"<Simulation of {self.scenario.name}, seed {self.seed}: {format_time(self.now_us)}, {blocks} blocks>"

    def _repr_html_(self) -> str:
        """Let notebooks show the chain."""
        from chain.simulation.notebook import draw_run

        return draw_run(self.world, self.scenario.name)

    def __reduce__(self) -> NoReturn:
        raise TypeError("A run can't be pickled. Pass on its scenario and seed and build it there, or use run_sweep.")

    seed: int = forward("world.setup.seed")
    """The seed of all random values."""
    rules_version: int = forward("world.setup.rules_version")
    """The version of the rules, which a run and all its branches keep."""
    now_us: TimeUs = forward("world.now_us")
    """Virtual time."""
    history: History = forward("world.history")
    """The recorded events."""

    def run_until(self, time_us: TimeUs | Span | str, max_events: int | None = None) -> bool:
        """Handle all events up to and including a time, such as ``"1h"``. Return whether it has been reached.

        With ``max_events``, it returns False after that many events; call it again to continue. Raises InvalidInput for
        a plain number that was probably meant as seconds, ReplayDiverged if a recorded command does not fit the run.
        An exception in an event is passed on, and noted as ``failure``.
        """
        if type(time_us) is int and max_events is None and not 0 < self.now_us <= time_us and _is_unlikely(time_us):
            allowed = f'a text such as "1h" (in microseconds, this is only {time_us / MILLISECOND:g} ms)'
            phrase = f"text such as '1h' (in microseconds, this is only {time_us / MILLISECOND:g} ms)"
            raise InvalidInput("time", time_us, allowed, phrase=phrase)
        time_us = parse_span(time_us)
        kernel = self.world.kernel
        last_step = sys.maxsize if max_events is None else kernel.steps + max_events
        is_counted = is_limited()
        self._forget_failure()
        try:
            while True:
                sound_us = kernel.now_us
                sound_steps = kernel.steps
                if self._inputs and self._apply_due_input(time_us):
                    continue
                next_us = self.world.get_next_us()
                if next_us is None or next_us > time_us:
                    break
                if kernel.steps >= last_step:
                    return False
                if is_counted:
                    spend(EVENT_WORK)
                event = kernel.pop()
                self._handle(event)
                if event[3] == "message":
                    input_step = self._inputs[-1].step if self._inputs else last_step
                    repeat_messages(self.world, time_us, min(last_step, input_step))
        except ReplayDiverged:
            raise
        except Exception as error:
            self._note_failure(
                Failure(error=error, at_us=kernel.now_us, entry=None, sound_us=sound_us, sound_steps=sound_steps)
            )
            raise
        kernel.now_us = max(kernel.now_us, time_us)
        return True

    def _handle(self, event: ScheduledEvent) -> None:
        if event.kind == "scenario":
            self._apply_scenario_command(self.world.setup.events[event.data][1])
        elif event.kind == "fault":
            on_fault(self.world, event)
        else:
            self.world.handle(event)

    def _apply_scenario_command(self, command: Command) -> None:
        try:
            apply_command(self.world, command)
        except CommandRefused as error:
            leave_stray(self.world, command, error)
            self.world.record_refusal(command, error)

    def _apply_due_input(self, time_us: TimeUs) -> bool:
        kernel = self.world.kernel
        if not self._inputs or kernel.steps < self._inputs[-1].step or self._inputs[-1].time_us > time_us:
            return False
        entry = self._inputs.pop()
        next_us = self.world.get_next_us()
        has_passed = entry.step < kernel.steps or entry.time_us < kernel.now_us
        if has_passed or (next_us is not None and next_us < entry.time_us):
            self._diverge(entry, "the command's time does not fit")
        kernel.now_us = entry.time_us
        try:
            self.submit(entry.command)
        except CommandRefused as error:
            if not leave_stray(self.world, entry.command, error):
                self._diverge(entry, str(error))
            self.log.append(entry)  # restored by chain/simulation/unlogged_commands.py
        return True

    def _diverge(self, entry: CommandEntry, why: str) -> NoReturn:
        node = get_node(entry.command)
        where = format_time(entry.time_us) + (f", node n{node:02d}" if node >= 0 else "")
        raise ReplayDiverged(len(self.history.records), entry.time_us, f"{where}: {why}")

    def step(self, limit_us: TimeUs) -> bool:
        """Run to the next history record, but not beyond ``limit_us``. Return whether there was one."""
        before = len(self.history.records)
        while len(self.history.records) == before:
            next_us = self.world.get_next_us()
            if next_us is None or next_us > limit_us:
                return False
            self.run_until(TimeUs(next_us), max_events=1)
        return True

    def iter_pauses(self, end_us: TimeUs) -> Iterator[TimeUs]:
        """Advance by one event or recorded command at a time, yielding before each until when nothing happens."""
        kernel = self.world.kernel
        while True:
            is_input = bool(self._inputs) and kernel.steps >= self._inputs[-1].step
            next_us = self._inputs[-1].time_us if is_input else self.world.get_next_us()
            yield end_us if next_us is None else TimeUs(min(next_us, end_us))
            if next_us is None or next_us > end_us:
                return
            spend(EVENT_WORK)
            if not self._apply_due_input(TimeUs(next_us)):
                self._handle(kernel.pop())

    def submit(self, command: Command) -> Record:
        """Apply a command now and log it. Raises CommandRefused, and then nothing has changed.

        Returns the latest record in the history. If a node has refused a transaction, it is a ``refused-transaction``,
        and its ``detail`` is the reason.
        """
        try:
            encode(command)
        except OverflowError:
            raise CommandRefused("command/number", "a number in it is out of range") from None
        spend(COMMAND_WORK + len(self.world.faults) * EVENT_WORK)
        entry = CommandEntry(self.now_us, self.world.kernel.steps, command)
        try:
            apply_command(self.world, command)
        except Exception as error:
            if isinstance(error, ChainroomError) and not isinstance(error, InvalidProtocol):
                raise  # a refusal, which has changed nothing
            self._note_failure(
                Failure(error=error, at_us=entry.time_us, entry=entry, sound_us=entry.time_us, sound_steps=entry.step)
            )
            raise
        self._forget_failure()
        self.log.append(entry)
        return self.history.records[-1]

    def _note_failure(self, failure: Failure) -> None:
        if not self.is_damaged and not isinstance(failure.error, MemoryError):  # recovering takes more memory
            self.failure = failure
            self.is_damaged = True

    def _forget_failure(self) -> None:
        if not self.is_damaged:
            self.failure = None

    def recover(self, build: Callable[[], Simulation] | None = None) -> None:
        """Return a damaged run to its last sound state by executing it again, from a checkpoint if one is given.

        Recorded commands that have not been applied yet are dropped.
        """
        failure = self.failure
        assert failure is not None
        steps = failure.sound_steps
        steps_back = 1
        while True:
            run = Simulation(self.world.setup, self.scenario) if build is None else build()
            if steps < run.world.kernel.steps:
                break
            run.feed([entry for entry in self.log if entry.step <= steps])
            try:
                run.run_until(Span(failure.sound_us), steps - run.world.kernel.steps)
                break
            except Exception:  # some work is deferred, so the cause may be an earlier event
                steps -= steps_back
                steps_back *= 2
        run.feed([])
        self.become(run)
        self.failure = failure

    def feed(self, entries: Sequence[CommandEntry]) -> None:
        """Queue the commands of a recorded log that have not been applied yet."""
        self._inputs = list(reversed(entries[len(self.log) :]))

    def list_commands(self) -> list[CommandEntry]:
        """Return the log, followed by the recorded commands that are still to be applied."""
        return [*self.log, *reversed(self._inputs)]

    @property
    def has_inputs(self) -> bool:
        """Whether recorded commands are still to be applied."""
        return bool(self._inputs)

    def compute_digest(self) -> str:
        """Return the digest of the run so far, in hex. It covers seed, history and current time."""
        run = encode((self.seed, self.history.compute_digest(), self.now_us, self.world.kernel.steps))
        return hashlib.blake2b(run, digest_size=32, person=b"chainroom-end").hexdigest()

    def become(self, other: Simulation) -> None:
        """Take over the state of another run, which must not be used afterwards."""
        self.world = other.world
        self.log = other.log
        self._inputs = other._inputs
        self.failure = other.failure
        self.is_damaged = other.is_damaged

    def to_rows(self, table: Literal["blocks", "transactions", "arrivals"] = "blocks") -> list[dict[str, Any]]:
        """Return a table of the run as a list of dictionaries. Raises InvalidInput."""
        return build_rows(self.world, table)

    def copy(self) -> Simulation:
        """Return an independent copy."""
        return self.freeze()()

    def freeze(self) -> FrozenRun:
        """Return a function that builds independent copies of the current state: a checkpoint for branches.

        This is fast for runs of any length, so it does not interrupt the interface. Building a copy takes longer,
        unless the argument is true: then this run must not be used afterwards.
        """
        return FrozenRun(self.scenario, self.world.freeze(), self.log, len(self.log), self._inputs.copy())


@dataclass(frozen=True, slots=True, eq=False)
class FrozenRun:
    """An earlier state of a run. It refers to the run's tables, and can be part of its snapshot."""

    scenario: ScenarioTexts
    build_world: Callable[..., World]
    log: list[CommandEntry]
    """The run's own log, which goes on."""
    commands: int
    """The length that the log had."""
    inputs: list[CommandEntry]

    def __call__(self, is_over: bool = False) -> Simulation:
        """Return a run in this state."""
        other = Simulation.__new__(Simulation)
        other.scenario = self.scenario
        other.world = self.build_world(is_over)
        other._inputs = self.inputs.copy()
        other.failure = None
        other.is_damaged = False
        other.log = self.log if is_over else self.log[: self.commands]
        del other.log[self.commands :]
        return other


def _is_unlikely(time_us: int) -> bool:
    """Return whether a number is below a millisecond, or below a second and probably minutes or hours in seconds."""
    return 1 < time_us < MILLISECOND or (time_us < SECOND and time_us % 60 == 0 < time_us % MILLISECOND)
