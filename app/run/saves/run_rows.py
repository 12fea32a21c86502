"""The user's runs, saves and classes, each as one row with a name that no other row has.

A save shares its row with the run that last wrote it, or else with one that continues its history. So continuing a row
never shows less than replaying it. A class shares its row with the run that it is in.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from math import inf

from msgspec.structs import replace

from app.base.storage.save_names import LAST
from app.base.storage.saves import SaveDocument, SaveEntry, Saves
from app.run.classes.migration import find_class_of, is_unknown, migrate
from app.run.classes.record import ClassRecord, read_records
from app.run.names import Origin, add_number, choose_name
from app.run.saves.saved_classes import find_network, find_run
from app.run.saves.states import SavedState, find_own, precedes, read_states
from app.run.session import Session
from app.run.tag import RunTag, is_lesson, read_tag
from app.run.work import contains, continues, has_commands, holds_work


@dataclass(eq=False)
class Run:
    """A run that can be continued, in its latest state."""

    document: SaveDocument
    tag: RunTag
    entry: SaveEntry | None = None
    """Its automatic save. None if it is taken from memory."""
    is_open: bool = False
    record: ClassRecord | None = None
    """The class that has begun in it."""
    saved_s: float = inf
    """When it was last saved, even if it is taken from memory."""

    @property
    def protocol(self) -> str:
        return str(self.document["scenario"].get("consensus", {}).get("protocol", ""))

    @property
    def has_class_now(self) -> bool:
        return self.record is not None and self.tag.id in (self.record.network, self.record.lesson)


@dataclass(eq=False)
class Row:
    """A run, a save or a class, or those of them that belong together."""

    run: Run | None = None
    save: SaveEntry | None = None
    record: ClassRecord | None = None
    stem: str = ""
    number: int = 0
    class_save: str = ""
    """For a class without a run of its own, as after an import: the save from which it continues."""

    @property
    def name(self) -> str:
        return add_number(self.stem, self.number)

    @property
    def has_gone_on(self) -> bool:
        """Whether its run is further than its save."""
        if self.run is None or self.save is None or self.save.document is None:
            return False
        saved = self.save.document
        return self.run.document["end_us"] > saved["end_us"] or not contains(saved, self.run.document)


class RunRows:
    """The rows while some runs are open. ``shown`` is on screen, unless that is a replay; ``others`` may be unsaved."""

    def __init__(self, saves: Saves, shown: SaveDocument | None, own_id: str, others: Iterable[SaveDocument] = ()):
        entries = sorted(saves.get_own_entries(), key=lambda entry: entry.changed_at, reverse=True)
        self.entries = {entry.name: entry for entry in entries}
        states = read_states(entries)
        own = find_own(states)
        self.own_id = own_id or ("" if own is None else own.tag.id)
        self.states = {state.entry.name: state for state in states}
        self.earlier: list[SaveEntry] = []
        """Automatic saves that a later state of their run doesn't replace. Only the user deletes them."""
        self._records = read_records(saves)
        if any(is_unknown(self._records, state.document) for state in states):
            self._records = migrate(saves, lambda _: None)
        runs = [] if shown is None else [Run(shown, read_tag(shown), is_open=True)]
        self._add_runs(runs, [state for state in states if state.entry.is_automatic])
        known = {run.tag.id for run in runs}
        runs += [Run(document, tag) for document in others if (tag := read_tag(document)).id not in known]
        for run in runs:
            record = find_class_of(self._records, run.document)
            run.record = record if record is not None and record.has_begun else None
        runs.sort(key=self._rank)
        named = [entry for entry in entries if not (entry.is_automatic and entry.name in self.states)]
        self.rows = self._build_rows(runs, named)
        """The saves, latest first; then the other runs, and the classes that have none."""
        _give_numbers(self.rows)

    def pass_names(self, sessions: Iterable[Session]) -> None:
        """Give open runs the names of their rows, so that the header and messages agree with the list."""
        for session in sessions:
            rows = (row for row in self.rows if row.run is not None and row.run.tag.id == session.tag.id)
            row = max(rows, key=lambda row: row.run is not None and row.run.is_open, default=None)
            if row is not None and row.run is not None:
                session.tag.number = row.number
                session.tag.save = session.tag.save._replace(name=row.run.tag.save.name)

    def _add_runs(self, runs: list[Run], states: Sequence[SavedState]) -> None:
        for state in states:
            is_known_by_id = state.is_tagged or state.tag.id == self.own_id
            alike = (run for run in runs if run.tag.id == state.tag.id or not is_known_by_id)
            later = next((run for run in alike if precedes(state.document, run.document)), None)
            saved_s = state.entry.changed_at.timestamp()
            if later is None:
                runs.append(Run(state.document, state.tag, state.entry, saved_s=saved_s))
                continue
            if later.saved_s == inf:
                later.saved_s = saved_s
            if state.entry.name != LAST and not (state.is_replaceable and contains(later.document, state.document)):
                self.earlier.append(state.entry)

    def _rank(self, run: Run) -> tuple[bool, bool, float]:
        """Put the own run first, then the one on screen, and then the latest."""
        return run.tag.id != self.own_id, not run.is_open, -run.saved_s

    def _build_rows(self, runs: Sequence[Run], named: Sequence[SaveEntry]) -> list[Row]:
        rows = [Row(save=entry, stem=entry.name) for entry in named]
        by_identity = {row.save.identity: row for row in reversed(rows) if row.save and row.save.identity}
        claims: dict[Row, list[Run]] = {}
        run_rows = []
        for run in sorted(runs, key=lambda run: run.tag.number != 1):
            linked = None if run.tag.save.is_automatic else by_identity.get(run.tag.save.identity)
            if linked is not None:  # the save may have been renamed since
                run.tag = replace(run.tag, save=run.tag.save._replace(name=linked.stem))
            row = Row(run, record=run.record if run.has_class_now else None, stem=_name(run))
            if linked is not None and row.stem == linked.stem:
                claims.setdefault(linked, []).append(run)
                if self._is_only_its_save(Row(run, linked.save)):
                    continue
            run_rows.append(row)
        for linked, claimants in claims.items():
            linked.run = self._find_partner(linked.stem, claimants)
        paired = {row.run for row in claims}
        rows += [row for row in run_rows if row.run not in paired]
        with_runs = {row.record.id for row in rows if row.record is not None}
        alone = (record for record in self._records if record.has_begun and record.id not in with_runs)
        return [*rows, *map(self._build_class_row, alone)]

    def _find_partner(self, save_name: str, linked: Sequence[Run]) -> Run | None:
        """Return the run that shares a save's row. Others may be linked to it from before it was overwritten."""
        saved = self.states.get(save_name)
        if saved is None:
            return None

        def rank(run: Run) -> tuple[bool, bool]:
            is_writer = run.tag.id == saved.tag.id
            return is_writer, not self._is_only_its_save(Row(run, saved.entry))

        continuing = (run for run in linked if _has_history(run.document, saved.document))
        return max(continuing, key=rank, default=None)

    def _build_class_row(self, record: ClassRecord) -> Row:
        states = [*self.states.values()]
        present = find_run(states, record, record.lesson) or find_network(states, record)
        return Row(record=record, stem=record.name or "unnamed class", class_save=present.entry.name if present else "")

    def _is_only_its_save(self, row: Row) -> bool:
        """Return whether a run that was left has nothing that the replay of its save hasn't, and no futures."""
        assert row.run is not None
        run_id = row.run.tag.id
        has_futures = any(state.tag.family == run_id != state.tag.id for state in self.states.values())
        return not (row.run.is_open or run_id == self.own_id or has_futures or row.has_gone_on)


def _has_history(document: SaveDocument, saved: SaveDocument) -> bool:
    """Return whether a run has all events and commands of a save. Their captions may differ."""
    return continues(document, saved) and has_commands(document, saved)


def _name(run: Run) -> str:
    scenario = run.document["scenario"]
    name = str(scenario.get("name"))
    lesson = str(scenario.get("title") or name) if is_lesson(run.document) else ""
    class_name = run.record.name if run.record is not None and run.has_class_now else ""
    return choose_name(run.tag, Origin(name, run.protocol, lesson, class_name))


def _give_numbers(rows: Sequence[Row]) -> None:
    """Number the namesakes. A run keeps the number that it has, unless that is taken."""
    taken = set()
    untried: dict[str, Iterator[int]] = {}
    save_names = {row.stem for row in rows if row.save is not None}
    for row in sorted(rows, key=lambda row: _rank_for_number(row, save_names)):
        kept = [row.run.tag.number] if row.run is not None and row.save is None and row.run.tag.number else []
        numbers = (number for source in (kept, untried.setdefault(row.stem, count(1))) for number in source)
        row.number = next(number for number in numbers if add_number(row.stem, number) not in taken)
        taken.add(row.name)


def _rank_for_number(row: Row, save_names: set[str]) -> tuple[int, float]:
    """A save can't have a number. A last run in which nothing was done is about to be replaced."""
    run = row.run
    if run is None or row.save is not None:
        return 0, 0.0
    if run.entry is not None and run.entry.name == LAST and not holds_work(run.document):
        return 3, run.saved_s
    keeps_number = run.tag.number and add_number(row.stem, run.tag.number) not in save_names
    return 1 if keeps_number else 2, run.saved_s
