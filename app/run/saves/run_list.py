"""The list of all that can be opened. The user's own run comes first, and each run has its futures below it."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.models import Choice
from app.base.storage.saves import LAST, SaveDocument, SaveEntry, Saves, summarize
from app.run.names import describe_difference, name_origin, name_time
from app.run.saves.briefs import RECORDING_BRIEFS
from app.run.saves.last_run import build_document
from app.run.saves.saved_classes import to_class_run
from app.run.saves.starting import (
    ATTACKS,
    CONTRACTS,
    DEFAULT_SCENARIO,
    LIVE,
    NETWORKS,
    find_heading,
    list_scenario_choices,
)
from app.run.saves.states import SavedState, find_own, get_notes, is_earlier, read_states
from app.run.session import Session
from app.run.tag import LESSON, RunTag, find_tag, is_experiment
from chain.replay import read

OPEN: Final = "open"
"""The kind of the line for the run on screen."""
STARTING_POINTS: Final = (
    f"scenario/{DEFAULT_SCENARIO}",
    "save/payment-taken-back",
    "save/split-and-heal",
    "scenario/classroom-pos",
    "scenario/attack-reentrancy",
)
YOURS: Final = "your network"
SAVED: Final = "saved by you, to replay"
STARTS: Final = "good starting points"
LEFT: Final = "runs you left, to continue"
LESSONS: Final = "lessons and attacks you left"
RECORDINGS: Final = "more recordings"
EARLIER: Final = "earlier states of your runs"
HEADINGS: Final = (YOURS, SAVED, STARTS, LEFT, LESSONS, RECORDINGS, CONTRACTS, ATTACKS, NETWORKS, EARLIER)


class _Run(NamedTuple):
    """A run that can be continued, in its latest state."""

    document: SaveDocument
    tag: RunTag
    entry: SaveEntry | None = None
    """None for the run on screen."""

    @property
    def key(self) -> str:
        return f"{OPEN}/" if self.entry is None else f"{LIVE}/{self.entry.name}"

    @property
    def protocol(self) -> str:
        return str(summarize(self.document).get("protocol", ""))


class RunList:
    """The lines of the list while a run is open."""

    def __init__(self, saves: Saves, session: Session) -> None:
        entries = sorted(saves.get_entries(), key=lambda entry: 0 if entry.is_shipped else _measure_age(entry))
        states = read_states(saves, entries)
        own = find_own(states)
        self._states = {state.entry.name: state for state in states}
        self.own_id = session.tag.own_id or ("" if own is None else own.tag.id)
        self._groups: dict[str, list[Choice]] = {heading: [] for heading in HEADINGS}
        document = build_document(session)
        self._runs = [] if document is None else [_Run(document, session.tag)]
        self._add_runs([state for state in states if state.entry.is_automatic])
        self._add_saves(entries)
        self._add_shipped([entry for entry in entries if entry.is_shipped])

    @property
    def choices(self) -> list[Choice]:
        """All lines, with their headings. Damaged saves are disabled."""
        return [line for heading, lines in self._groups.items() if lines for line in (Choice("", heading), *lines)]

    @property
    def latest_named(self) -> str:
        """The key of the save that the user has made last, or an empty string."""
        return next((line.key for line in self._groups[SAVED] if line.is_possible), "")

    def find_key(self, run_id: str) -> str:
        """Return the key of a run that is saved and not on screen, or an empty string."""
        run = next((run for run in self._runs if run.tag.id == run_id), None)
        return "" if run is None or run.entry is None else run.key

    def describe_deletion(self, name: str) -> str:
        """Return what goes with one of the user's saves, and what stays."""
        state = self._states.get(name)
        run = next((run for run in self._runs if run.key == f"{LIVE}/{name}"), None)
        what = f"“{name if run is None else _name(run)}”"
        if run is not None and run.tag.id == self.own_id:
            what = f"This is your own network. {what}"
        loss = "" if run is None else ", with the coins and payments in it"
        if state is not None and get_notes(state.document):
            loss = ", with what it holds of a class and its answers"
        elif state is not None and str(state.entry.summary.get("scenario")).startswith(LESSON):
            loss = ", and so will your progress and mark in this lesson, unless another save has them"
        return f"{what} will be deleted for good{loss}. Your keys and your other runs stay as they are."

    def _add_runs(self, states: Sequence[SavedState]) -> None:
        for state in states:
            is_own = state.tag.id == self.own_id
            alike = (run for run in self._runs if run.tag.id == state.tag.id or not (state.is_tagged or is_own))
            later = next((run for run in alike if is_earlier(state.document, run.document)), None)
            if later is None:
                self._runs.append(_Run(state.document, state.tag, state.entry))
            elif not state.is_tagged and state.entry.name != LAST:  # only the user deletes it
                self._groups[EARLIER].append(_describe_save(state.entry, LIVE))
        families: dict[str, list[_Run]] = {}
        for run in sorted(self._runs, key=lambda run: (run.tag.id != self.own_id, _measure_age(run.entry))):
            families.setdefault(run.tag.family, []).append(run)
        for family in families.values():
            heading = LESSONS if is_experiment(str(family[0].document["scenario"].get("name"))) else LEFT
            self._groups[YOURS if family[0].tag.id == self.own_id else heading] += _describe_family(family)

    def _add_saves(self, entries: Sequence[SaveEntry]) -> None:
        """Add the named saves, those of lessons, and those that this release can't continue."""
        for entry in entries:
            state = self._states.get(entry.name)
            if entry.is_shipped or (entry.is_automatic and state is not None):
                continue
            if entry.is_automatic:
                self._groups[LEFT].append(_describe_save(entry, LIVE))
            else:
                self._groups[SAVED if state is None or state.is_named else LESSONS].append(_describe_save(entry))

    def _add_shipped(self, recordings: Sequence[SaveEntry]) -> None:
        shipped = [(RECORDINGS, _describe_save(entry)) for entry in recordings]
        shipped += [(find_heading(line.title), line) for line in list_scenario_choices()]
        first = [line for key in STARTING_POINTS for _, line in shipped if line.key == key]
        self._groups[STARTS] = [Choice("new/", "a new run …", "choose its protocol, size and seed"), *first]
        for heading, line in shipped:
            if line not in first:
                self._groups[heading].append(line)


def _measure_age(entry: SaveEntry | None) -> float:
    """Return a key that sorts the run on screen first, and then the latest save."""
    return float("-inf") if entry is None else -entry.changed_at.timestamp()


def _describe_family(family: Sequence[_Run]) -> Iterator[Choice]:
    first = family[0]
    has_one_name = len(set(map(_name, family))) == 1
    for run in family:
        difference = _find_difference(run, first)
        title = f"{_name(run)} {difference}".strip()
        if run is not first:
            title = f"└ {difference if difference and has_one_name else title}"
        summary = summarize(run.document)
        facts = (name_time(run.document["end_us"]), _describe_work(summary), run.protocol.replace("-", " "))
        if run.entry is None:
            yield Choice(run.key, title, _join("open now", *facts))
        else:
            left = run.entry.changed_at.astimezone()
            detail = _join(*facts, f"saved as “{run.entry.name}”")
            yield Choice(run.key, title, _join(f"{left.day} {left:%b}", *facts), more=run.entry.name, detail=detail)


def _name(run: _Run) -> str:
    scenario = run.document["scenario"]
    origin = name_origin(run.tag, str(scenario.get("name")), str(scenario.get("title", "")))
    class_run = to_class_run(run.document)
    return f"{origin} with {class_run.stamp.name or 'a class'}" if class_run.has_begun else origin


def _find_difference(run: _Run, first: _Run) -> str:
    """Return what tells a run from the rest of its family. Without a tag, it is compared with the first of them."""
    if find_tag(run.document) is not None or run is first:
        return describe_difference(run.tag, run.protocol)
    if run.protocol != first.protocol:
        return describe_difference(replace(run.tag, is_switched=True), run.protocol)
    for pair in zip_longest(read(run.document).commands, read(first.document).commands):
        if pair[0] != pair[1]:
            return f"differs from {name_time(min(entry.time_us for entry in pair if entry is not None))} on"
    return ""


def _describe_work(summary: Mapping[str, str | int]) -> str:
    """Return what the user has done in a run. A lesson's commands and bookmarks are mostly its own."""
    return "lesson" if str(summary.get("scenario")).startswith(LESSON) else str(summary.get("done", ""))


def _describe_save(entry: SaveEntry, kind: str = "save") -> Choice:
    key = f"{kind}/{entry.name}"
    if entry.error is not None:
        return Choice(key, entry.name, f"unreadable · {entry.error.reason}", is_possible=False)
    length = name_time(int(entry.summary.get("end_us", 0)))
    description = str(entry.summary.get("description") or "")
    if entry.is_shipped:
        note = _join("recording", RECORDING_BRIEFS.get(entry.name, ""))
        return Choice(key, entry.name, note, detail=_join(length, description))
    done = _describe_work(entry.summary)
    note = _join("" if done in entry.name else done, length, str(entry.summary.get("protocol", "")).replace("-", " "))
    is_inherited = any(line.detail == description for line in list_scenario_choices())  # its settings may differ
    return Choice(key, entry.name, note, detail=_join(note, "" if is_inherited else description))


def _join(*parts: str) -> str:
    return " · ".join(filter(None, parts))
