"""Executes a run on a fresh, watched copy of its protocol file."""

import io
import sys
from collections.abc import Collection, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from dataclasses import dataclass
from inspect import CO_GENERATOR
from types import FrameType
from typing import Any, NamedTuple

from app.views.lab.inspection.shared_memory import Entries, Table, find_shared, is_same, iter_tables
from app.views.lab.inspection.spy import Spy, instrument
from chain.consensus.base import Setup
from chain.consensus.file_loading import load_variant
from chain.consensus.protocol_file import ProtocolFile
from chain.consensus.registry import PROTOCOLS
from chain.scenario import Scenario, build
from chain.units import TimeUs


@contextmanager
def _silence() -> Iterator[None]:
    with redirect_stdout(io.StringIO()), redirect_stderr(io.StringIO()):
        yield


class WatchedFile:
    """A copy of a file's module, which takes the place of the registered one for a while."""

    def __init__(self, file: ProtocolFile, shaken: Collection[object] = ()) -> None:
        self.file = file
        self.spy = Spy(shaken)
        self.tables: list[Table] = []
        """What the nodes of the latest run share."""
        self._changed: dict[str, None] = {}
        with _silence():
            self.module, self._entry = load_variant(file, instrument(file.text), self.spy.build_names())

    @contextmanager
    def standing_in(self) -> Iterator[None]:
        """Let runs that are built in the block use this copy."""
        entry = PROTOCOLS[self.file.protocol]
        module = sys.modules[self.module.__name__]
        PROTOCOLS[self.file.protocol] = self._entry._replace(build=self._build)
        sys.modules[self.module.__name__] = self.module
        try:
            yield
        finally:
            PROTOCOLS[self.file.protocol] = entry
            sys.modules[self.module.__name__] = module

    def list_changed(self) -> list[str]:
        """Return the paths of the tables that runs have changed. What ``build`` does to them is no run's doing."""
        self._changed |= {table.path: None for table in self.tables if table.list_changed(table.first)}
        return list(self._changed)

    def _build(self, *arguments: Any) -> Setup[Any]:
        self.list_changed()
        setup = self._entry.build(*arguments)
        self.tables = find_shared(self.module, setup)
        return setup


class Write(NamedTuple):
    """A change of a shared table."""

    path: str
    name: str
    event: int
    """Counted from 0, which is the start of the run."""
    is_cache_like: bool
    """Whether no key has had two values so far."""


@dataclass(slots=True)
class Writer:
    """The line that makes a change."""

    line: int
    function: str
    gives_result: bool = False
    """Whether the function returns a value, as one with a cache does."""


class Experiment(WatchedFile):
    """One execution. A table whose path is among the shaken things forgets all changes after each event."""

    def __init__(self, file: ProtocolFile, paths: Collection[str], shaken: Collection[object] = ()) -> None:
        """``paths`` are the tables to follow, besides the states of blocks."""
        super().__init__(file, shaken)
        self.writes: dict[str, Write] = {}
        """By path, the first change, or the first that no cache would make."""
        self.writer: Writer | None = None
        self._paths = paths
        self._shaken = shaken
        self._followed: list[tuple[Table, Entries, Entries]] = []  # with its latest entries, and all that it has had
        self._seen: set[int] = set()
        self._event = 0
        self._sought: Write | None = None
        self._line: tuple[FrameType, int] | None = None

    def run(self, scenario: Scenario, end_us: TimeUs, sought: Write | None = None) -> str:
        """Return the run's digest, or the type of its exception. With ``sought``, only find its ``writer``."""
        self._sought = sought
        tracer = sys.gettrace()
        try:
            with self.standing_in(), _silence():
                simulation = build(scenario)
                blocks = simulation.world.tree.records
                known = 0
                for _ in simulation.iter_pauses(end_us):
                    if sought and sought.event == self._event:
                        break
                    self._end_event([block.state for block in blocks[known:]])
                    known = len(blocks)
                return simulation.compute_digest()
        except Exception as error:
            return type(error).__name__
        finally:
            sys.settrace(tracer)
            self._note_writes()

    def _build(self, *arguments: Any) -> Setup[Any]:
        setup = super()._build(*arguments)
        self._followed = [(table, table.read(), table.read()) for table in self.tables if table.path in self._paths]
        self._begin_event()
        return setup

    def _end_event(self, states: list[Any]) -> None:
        self._note_writes()
        roots = [("a block's state", state) for state in states]
        tables = [table for _, table in iter_tables(self.module, roots, self._seen)]
        self._followed += [(table, table.read(), table.read()) for table in tables]
        self._event += 1
        self._begin_event()

    def _begin_event(self) -> None:
        if self._sought and self._sought.event == self._event:
            sys.settrace(self._trace)

    def _note_writes(self) -> None:
        for table, latest, earlier in self._followed:
            keys = table.list_changed(latest)
            if not keys:
                continue
            now = table.read()
            rewritten = [key for key in keys if key in now and _is_rewritten(table, key, now[key], earlier)]
            known = self.writes.get(table.path)
            if known is None or (rewritten and known.is_cache_like):
                name = table.name((rewritten or keys)[0])
                self.writes[table.path] = Write(table.path, name, self._event, is_cache_like=not rewritten)
            earlier.update(now)
            if table.path in self._shaken:
                table.write(table.first)
            latest.clear()
            latest.update(table.read())

    def _trace(self, frame: FrameType, event: str, result: object) -> Any:
        """Look at the sought table after each of the file's lines."""
        if frame.f_code.co_filename != self.file.protocol:
            return None
        if self.writer is None and self._line and self._has_sought_changed():
            self.writer = Writer(self._line[1], self._line[0].f_code.co_name)
        if self.writer is None:
            running = frame.f_back if event == "return" else frame
            if running and running.f_code.co_filename == self.file.protocol:
                self._line = running, running.f_lineno
        elif event == "return" and self._line and frame is self._line[0]:
            self.writer.gives_result = result is not None and not frame.f_code.co_flags & CO_GENERATOR
        return self._trace

    def _has_sought_changed(self) -> bool:
        assert self._sought is not None
        tables = [(table, latest) for table, latest, _ in self._followed if table.path == self._sought.path]
        names = (table.name(key) for table, latest in tables for key in table.list_changed(latest))
        return self._sought.name in names


def _is_rewritten(table: Table, key: object, value: object, earlier: Entries) -> bool:
    """Return whether a key gets a second value. An attribute that begins as None may hold the latest result."""
    if key not in earlier or (table.has_names and table.first.get(key, "absent") is None):
        return False
    return _has_equality(value) and not is_same(value, earlier[key])


def _has_equality(value: object) -> bool:
    """Return whether a value that is computed again would equal the first."""
    if isinstance(value, tuple | list | dict):
        return all(map(_has_equality, value.values() if isinstance(value, dict) else value))
    return value is None or type(value).__eq__ is not object.__eq__
