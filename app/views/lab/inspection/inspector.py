"""Watches the tester's runs of a protocol file, and tries out whether what it has seen there matters.

Chance and the clock are always faults. So is shared memory in which a key gets a second value. Everything else may be a
cache or a harmless loop, and is a fault only if the run goes differently once it is shaken.
"""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.views.lab.inspection.experiment import Experiment, WatchedFile, Write, Writer
from app.views.lab.inspection.spy import Source, Use
from chain.consensus.base import Agent, Rules
from chain.consensus.file_hints import list_hints
from chain.consensus.protocol_file import ProtocolFile, describe_location
from chain.lab.chaos.plans import Plan
from chain.lab.chaos.steps import DISTURBED_US, INTERVAL_US, TimedCommand
from chain.lab.chaos.trials import HEALED_US, ChaosFailure
from chain.scenario import EventParameters, Scenario, convert_scenario
from chain.simulation import commands as c
from chain.units import Span, TimeUs

MAX_TRIES: Final = 12
"""After this many runs in which something was harmless, it is tried again only in a run that fails."""
END_US: Final = TimeUs(DISTURBED_US + 5 * INTERVAL_US)
USES: Final[dict[Source, str]] = {
    "chance": "it draws a random value that doesn't come from the run's seed. Use view.draw_below",
    "clock": "it reads the computer's clock. Use view.now_us",
    "hash": "the run depends on hash(), which differs between processes for strings and bytes. Use digest",
    "id": "the run depends on id(), which differs between processes",
    "set": "the run depends on the order of a set, which differs between processes. Sort it first",
}
SHARED: Final = "which all nodes share"
ADVICE: Final = "Keep a node's state in its agent's own attributes"


class _Repetition(NamedTuple):
    """A run that can be executed again and again, without the checkers."""

    file: ProtocolFile
    scenario: Scenario
    end_us: TimeUs
    paths: list[str]

    @classmethod
    def of(cls, file: ProtocolFile, plan: Plan, failure: ChaosFailure | None, paths: list[str]) -> _Repetition:
        steps = failure.given if failure else (*plan.steps, TimedCommand(HEALED_US, c.Heal()))
        events = tuple(EventParameters(Span(step.at_us), step.command) for step in steps)
        scenario = replace(convert_scenario(plan.table), event=events)
        return cls(file, scenario, TimeUs(min(failure.at_us, 2 * END_US)) if failure else END_US, paths)

    def run(self, *shaken: Use | str) -> tuple[Experiment, str]:
        experiment = Experiment(self.file, self.paths, shaken)
        return experiment, experiment.run(self.scenario, self.end_us)

    def find_writer(self, write: Write) -> Writer | None:
        experiment = Experiment(self.file, self.paths)
        experiment.run(self.scenario, self.end_us, write)
        return experiment.writer


class Inspector:
    """Follows one batch of runs."""

    def __init__(self, file: ProtocolFile) -> None:
        self._hints: dict[str, str] = {}
        """By its path, shared memory that looks like no cache, although no run has depended on it."""
        self._file = file
        self._watched = WatchedFile(file)
        self._tries: Counter[Use | str] = Counter()
        self._is_first = True

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Watch the runs that are made in the block. None inherits what another block has left in the module."""
        if self._watched.list_changed():
            self._watched = WatchedFile(self._file)
        with self._watched.standing_in():
            yield

    def inspect(self, plan: Plan, failure: ChaosFailure | None) -> ChaosFailure | None:
        """Return the fault in the file that the latest watched run shows, if any. It has no moment."""
        uses = list(self._watched.spy.uses)
        self._watched.spy.uses.clear()
        if certain := [use for use in uses if use.source in ("chance", "clock")]:
            return self._blame_use(certain[0])
        paths = self._watched.list_changed()
        suspects: list[Use | str] = [*uses, *paths]
        is_due = self._is_first or any(self._tries[suspect] < MAX_TRIES for suspect in suspects)
        self._is_first = False
        self._tries.update(suspects)
        return self._experiment(_Repetition.of(self._file, plan, failure, paths)) if is_due or failure else None

    def list_hints(self) -> list[str]:
        """Return what deserves a look, although it is no fault."""
        return [*list_hints(self._file), *self._hints.values()]

    def _experiment(self, repetition: _Repetition) -> ChaosFailure | None:
        plain, result = repetition.run()
        writes = plain.writes
        for write in writes.values():
            if not write.is_cache_like and (fault := self._blame_write(repetition, write)):
                return fault
        suspects: list[Use | str] = [*writes, *plain.spy.uses]
        if not suspects:
            return None
        shaken, other_result = repetition.run(*suspects)
        if other_result not in (result, RecursionError.__name__):  # a cache may prevent it
            return self._find_culprit(repetition, result, suspects, writes)
        for path, write in writes.items():
            if not shaken.writes.get(path, write).is_cache_like:
                return self._blame_write(repetition, write)
            if self._tries[path] <= 1:
                self._add_hint(repetition, write)
        return None

    def _find_culprit(
        self, repetition: _Repetition, result: str, suspects: list[Use | str], writes: dict[str, Write]
    ) -> ChaosFailure | None:
        if repetition.run()[1] != result:  # it varies by itself, as a set of objects does
            suspects = [suspect for suspect in suspects if isinstance(suspect, Use)]
        for suspect in suspects:
            if repetition.run(suspect)[1] != result:
                if isinstance(suspect, Use):
                    return self._blame_use(suspect)
                return self._blame_write(repetition, writes[suspect])
        return None

    def _blame_use(self, use: Use) -> ChaosFailure:
        return ChaosFailure("determinism", f"{self._locate(use)}: {USES[use.source]}", TimeUs(0), ())

    def _blame_write(self, repetition: _Repetition, write: Write) -> ChaosFailure | None:
        writer = repetition.find_writer(write)
        if writer is None:
            return None
        message = f"{self._locate(writer)}: it changes {write.name}, {SHARED}. {ADVICE}"
        return ChaosFailure("isolation", message, TimeUs(0), ())

    def _add_hint(self, repetition: _Repetition, write: Write) -> None:
        writer = repetition.find_writer(write)
        if writer and (not writer.gives_result or hasattr(Agent, writer.function) or hasattr(Rules, writer.function)):
            location = self._locate(writer)
            self._hints[write.path] = f"{location}: it changes {write.name}, {SHARED}. That is safe only for a cache."

    def _locate(self, location: Use | Writer) -> str:
        return describe_location(self._file.name, location.line, location.function)
