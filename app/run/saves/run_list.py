"""The list of all that can be opened. The user's own run comes first, and each run has its futures below it."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.base.models import Choice
from app.base.storage.saves import SaveEntry, Saves, summarize
from app.run.address_holders import Holders
from app.run.classes.record import ClassRecord
from app.run.commands.command_counts import count_commands
from app.run.names import name_time
from app.run.saves.briefs import RECORDING_BRIEFS
from app.run.saves.erasing import describe_class_left
from app.run.saves.family_tree import Branch, Future, arrange
from app.run.saves.journal import is_open
from app.run.saves.last_payment import describe_last_payment
from app.run.saves.last_run import build_document
from app.run.saves.run_rows import Row, Run, RunRows
from app.run.saves.starting import (
    ATTACKS,
    CONTRACTS,
    DEFAULT_SCENARIO,
    LIVE,
    NETWORKS,
    find_heading,
    is_shipped_description,
    list_scenario_choices,
)
from app.run.session import Session
from app.run.tag import SaveLink, holds_lesson, is_lesson
from app.run.work import is_saved_in
from chain.scenario import find_kind

OPEN: Final = "open"
"""The kind of the line for a run that is taken from memory, such as the one on screen."""
CLASS: Final = "class"
"""The kind of the line for a class without a run."""
STARTING_POINTS: Final = (
    f"scenario/{DEFAULT_SCENARIO}",
    "save/payment-taken-back",
    "save/split-and-heal",
    "scenario/classroom-pos",
    "scenario/attack-reentrancy",
)
YOURS: Final = "your network"
CLASSES: Final = "your classes"
SAVED: Final = "saved by you"
STARTS: Final = "good starting points"
LEFT: Final = "other runs"
LESSONS: Final = "lessons and attacks you left"
RECORDINGS: Final = "more recordings"
EARLIER: Final = "earlier states of your runs"
HEADINGS: Final = (YOURS, CLASSES, SAVED, STARTS, LEFT, LESSONS, RECORDINGS, CONTRACTS, ATTACKS, NETWORKS, EARLIER)


class Tree(NamedTuple):
    """A family of several runs, with the key of each branch's line."""

    branches: list[Branch]
    keys: list[str]


def find_run_key(run: Run) -> str:
    """Return the key that continues a run."""
    if run.entry is not None:
        return f"{LIVE}/{run.entry.name}"
    return f"{OPEN}/" if run.is_open else f"{OPEN}/{run.tag.id}"


class RunList:
    """The lines of the list while a run is open. ``unsaved`` are futures that may be only in memory."""

    def __init__(self, saves: Saves, session: Session, unsaved: Iterable[Session] = ()) -> None:
        self._saves = saves
        others = filter(None, map(build_document, unsaved))
        self._rows = RunRows(saves, build_document(session), session.tag.own_id, others)
        self.own_id = self._rows.own_id
        self.rows: dict[str, Row] = {}
        """The user's lines, by their keys."""
        self.entries = self._rows.entries
        """The user's saves as they were listed, by name. Actions apply to these, whatever has their names later."""
        self.trees: list[Tree] = []
        self._origins: dict[Row, str] = {}
        self._groups: dict[str, list[Choice]] = {heading: [] for heading in HEADINGS}
        self._add_rows(self._rows.rows)
        self._groups[EARLIER] += [_describe_save(entry, LIVE) for entry in self._rows.earlier]
        self._add_shipped(saves.get_shipped_entries())

    @property
    def choices(self) -> list[Choice]:
        """All lines, with their headings. Damaged saves are disabled."""
        return [line for heading, lines in self._groups.items() if lines for line in (Choice("", heading), *lines)]

    @property
    def latest_named(self) -> str:
        """The key of the line with the save that the user has made last, or an empty string."""
        states = self._rows.states
        named = {key: row.save for key, row in self.rows.items() if row.save and row.save.name in states}
        keys = (key for key, save in named.items() if states[save.name].is_named)
        return max(keys, key=lambda key: named[key].changed_at, default="")

    @property
    def open_row(self) -> Row | None:
        """The row of the run on screen. A replay has none."""
        return next((row for row in self._rows.rows if row.run is not None and row.run.is_open), None)

    def find_save_key(self, link: SaveLink) -> str:
        """Return the key of the line with a linked save, whatever it is called now. Empty if it has no line."""
        if link.is_shipped:
            return "" if link.name in self.entries else f"save/{link.name}"
        if link.is_automatic:
            return next((key for key, row in self.rows.items() if row.run and row.run.tag.id == link.identity), "")
        if not link.identity:
            return ""
        keys = (key for key, row in self.rows.items() if row.save and row.save.identity == link.identity)
        return max(keys, key=lambda key: self.rows[key].stem == link.name, default="")  # copies share an identity

    def pass_names(self, sessions: Iterable[Session]) -> None:
        """Give open runs the names that they have in the list."""
        self._rows.pass_names(sessions)

    def describe(self, line: Choice, holders: Holders | None) -> str:
        """Return the details of a selected line. ``holders`` are those of its network, if they are known."""
        row = self.rows.get(line.key, Row())
        details = line.detail or line.note
        payment = ""
        if row.run is not None and row.record is None and not is_lesson(row.run.document):
            payment = describe_last_payment(row.run.document, holders)
        return _join(self._origins[row], payment, line.detail) if row in self._origins else _join(details, payment)

    def describe_deletion(self, name: str) -> str:
        """Return what goes with one of the user's saves, and what stays."""
        row = next((row for row in self._rows.rows if name in _list_files(row)), Row(stem=name))
        is_run = row.run is not None and row.run.entry is not None and row.run.entry.name == name
        class_left = describe_class_left(self._saves, name)
        loss = ", along with its coins and payments" if is_run else ""
        if holds_lesson(self.entries[name].summary) and not class_left:
            loss = ", and so will your progress and mark in this lesson, unless another save has them"
        what = f"“{row.name}”"
        stays = "Your keys and your other runs are not affected."
        if row.run is not None and row.save is not None:
            what = f"The {'run' if is_run else 'save'} {what}"
            stays = (
                "Its save is kept unless you delete both." if is_run else "Its run is kept, and you can continue it."
            )
        if is_run and row.run is not None and row.run.tag.id == self.own_id:
            what = f"This is your own network. {what}"
        if is_run and row.run is not None and is_open(self._saves.directory, row.run.tag.id):
            return f"{what} is open in another window, which will save it again. Close it there first. {stays}"
        return f"{what} will be deleted permanently{loss}. {stays}\n\n{class_left}".rstrip()

    def _add_rows(self, rows: Sequence[Row]) -> None:
        own_family = next((row.run.tag.family for row in rows if row.run and row.run.tag.id == self.own_id), None)
        in_lessons = {row.record.id for row in rows if row.record and row.run and is_lesson(row.run.document)}
        groups: dict[object, list[Row]] = {}
        for row in rows:
            run = row.run
            is_waiting = row.record is not None and row.record.id in in_lessons and run and not is_lesson(run.document)
            if row.record is not None and not is_waiting and (run is None or run.tag.family != own_family):
                self._groups[CLASSES].append(self._add_line(row, CLASSES))
            else:
                groups.setdefault(row if run is None else run.tag.family, []).append(row)
        for family, members in groups.items():
            heading = YOURS if family == own_family else self._choose_heading(members)
            self._groups[heading] += self._add_tree(members, heading)

    def _choose_heading(self, family: Sequence[Row]) -> str:
        first = family[0]
        if first.save is not None:
            state = self._rows.states.get(first.save.name)
            if first.save.is_automatic:  # this release can't continue it
                return LEFT
            return SAVED if state is None or state.is_named else LESSONS
        assert first.run is not None
        if find_kind(first.run.document["scenario"]):
            return LESSONS
        return EARLIER if all(row.run and row.run.record for row in family) else LEFT

    def _add_tree(self, family: Sequence[Row], heading: str) -> list[Choice]:
        if len(family) == 1:
            return [self._add_line(family[0], heading)]
        branches = arrange([Future(row.run.tag, row.run.document) for row in family if row.run is not None])
        for branch in branches:
            if branch.parent is not None:
                row = family[branch.future]
                self._origins[row] = _describe_origin(row, family[branch.parent], branch)
        lines = [self._add_line(family[branch.future], heading) for branch in branches]
        self.trees.append(Tree(branches, [line.key for line in lines]))
        return lines

    def _add_line(self, row: Row, heading: str) -> Choice:
        line = _describe_row(row, heading, has_parent=row in self._origins)
        self.rows[line.key] = row
        return line

    def _add_shipped(self, recordings: Sequence[SaveEntry]) -> None:
        shipped = [(RECORDINGS, _describe_save(entry)) for entry in recordings]
        shipped += [(find_heading(line.title), line) for line in list_scenario_choices()]
        first = [line for key in STARTING_POINTS for _, line in shipped if line.key == key]
        self._groups[STARTS] = [Choice("new/", "a new run …", "choose its protocol, size and seed"), *first]
        for heading, line in shipped:
            if line not in first:
                self._groups[heading].append(line)


def _list_files(row: Row) -> list[str]:
    return [entry.name for entry in (row.save, row.run and row.run.entry) if entry]


def _describe_row(row: Row, heading: str, *, has_parent: bool) -> Choice:
    """Return a row's line. With a save, its key replays that, except for a future that the user can return to."""
    run = row.run
    if run is None:
        if row.save is not None:
            return _describe_save(row.save, LIVE if row.save.is_automatic else "save")
        assert row.record is not None
        where = f"in the save {row.class_save}" if row.class_save else "no saved run"
        return Choice(f"{CLASS}/{row.record.id}", row.name, _join(*_describe_class(row.record), where))
    key = find_run_key(run)
    facts = _describe_run(run, has_parent=has_parent)
    if row.record is not None:
        facts = _describe_class(row.record)
    elif row.save is not None:
        key = key if heading == YOURS and not run.is_open else f"save/{row.save.name}"
        gone_on = _describe_continuation(run, row.save) if row.has_gone_on else ""
        work = _describe_work(summarize(run.document) if gone_on else row.save.summary)
        facts = [f"saved at {name_time(int(row.save.summary['end_us']))}", gone_on, work]
    note = _join("open now" if run.is_open else "", *facts)
    detail = _join(*(facts[2:] if has_parent and not row.save and not row.record else facts))
    return Choice(key, row.name, note, more="" if run.entry is None else run.entry.name, detail=detail)


def _describe_continuation(run: Run, save: SaveEntry) -> str:
    end = name_time(run.document["end_us"])
    if end != name_time(int(save.summary["end_us"])):
        return f"continued to {end}"
    return "" if save.document is not None and is_saved_in(run.document, save.document) else "changed since"


def _describe_run(run: Run, *, has_parent: bool) -> list[str]:
    """Return its length, what was done in it, its origin, protocol and class, and the day on which it was left."""
    lent_name = "" if has_parent or run.tag.save.identity or run.tag.branched_us is None else run.tag.save.name
    return [
        name_time(run.document["end_us"]),
        _describe_work(summarize(run.document)),
        f"from {lent_name}" if lent_name else "",
        run.protocol.replace("-", " "),
        "" if run.record is None else f"with {run.record.name or 'a class'}",
        "" if run.entry is None else _name_day(run.entry.changed_at),
    ]


def _describe_origin(row: Row, parent: Row, branch: Branch) -> str:
    """Return what was done in a future after it had left its parent, and which run that is."""
    assert row.run is not None
    assert parent.run is not None
    document = row.run.document
    relation = "branched from" if row.run.tag.parent == parent.run.tag.id else "closest to"
    left_us = branch.left_us
    commands = (entry["command"] for entry in document["commands"][branch.inherited :])
    bookmarks = sum(bookmark["time_us"] > left_us for bookmark in document.get("bookmarks", ()))
    done = count_commands(commands, bookmarks) or "only watched"
    return _join(f"since {name_time(left_us)}, {done}", f"{relation} “{parent.name}”")


def _describe_class(record: ClassRecord) -> list[str]:
    """Like the report, this counts only the questions that somebody has answered."""
    answered = sum(asked.has_votes for asked in record.rounds)
    students = sum(student.is_enrolled for student in record.students)
    return [
        plural(students, "student") if record.students else "no phones",
        plural(answered, "question") if answered else "",
        "in a plan" if record.parts.get("stage", {}).get("text") else "",
        _name_day(datetime.fromtimestamp(record.opened_s).astimezone()),
    ]


def _name_day(moment: datetime) -> str:
    local = moment.astimezone()
    return f"{local.day} {local:%b}"


def _describe_work(summary: Mapping[str, str | int]) -> str:
    """Return what the user has done in a run. A lesson's commands and bookmarks are mostly its own."""
    return "lesson" if holds_lesson(summary) else str(summary.get("done", ""))


def _describe_save(entry: SaveEntry, kind: str = "save") -> Choice:
    key = f"{kind}/{entry.name}"
    if entry.error is not None:
        return Choice(key, entry.name, f"unreadable · {entry.error.reason}", is_possible=False)
    length = name_time(int(entry.summary.get("end_us", 0)))
    description = str(entry.summary.get("description") or "")
    if is_shipped_description(description):  # the run's settings may differ
        description = ""
    if entry.is_shipped:
        note = _join("recording", RECORDING_BRIEFS.get(entry.name, ""))
        return Choice(key, entry.name, note, detail=_join(length, description))
    done = _describe_work(entry.summary)
    note = _join("" if done in entry.name else done, length, str(entry.summary.get("protocol", "")).replace("-", " "))
    return Choice(key, entry.name, note, detail=_join(note, description))


def _join(*parts: str) -> str:
    return " · ".join(filter(None, parts))
