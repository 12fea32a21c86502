"""What the user has done, as she would note it on paper. It says what must be in her home, and what must not.

Each run gets a payment of its own when it begins, so its list of payments tells it from all others. Where the manual
leaves the outcome open, she notes what she sees, and the laws hold the program to that from then on.
"""

from copy import deepcopy
from dataclasses import dataclass, field
from pathlib import Path

from app.run.tag import NOTES, read_highlight, read_tag
from chain.replay import read
from chain.simulation.commands import RequestCoins, TakeNode

PAYEE = bytes(range(20))
ANSWERS = ["yes", "no"]


def list_payments(log):
    commands = (entry.command for entry in log)
    return [command.amount for command in commands if isinstance(command, RequestCoins) and command.address == PAYEE]


def list_shown_payments(session):
    return list_payments(session.simulation.log if session.replay is None else session.replay.document.commands)


def get_caption(bookmarks):
    return "".join(bookmark.name for bookmark in bookmarks if bookmark.name.startswith("caption"))


def begins_with(payments, earlier):
    return payments[: len(earlier)] == earlier


@dataclass(eq=False)
class Run:
    """A run, or the state of one in a save."""

    payments: list = field(default_factory=list)
    caption: str = ""
    class_id: str = ""
    id: str = ""
    """The program's label, by which she finds the run again."""
    save: Run | None = None
    """The named save that it belongs to."""
    saved_caption: str = ""
    """The caption of that save when the run last saw it."""
    is_link_unknown: bool = False
    """Whether she can't tell which save shares its captions."""
    is_replay: bool = False
    is_lesson: bool = False
    is_dev_chain: bool = False
    is_protected: bool = False
    holds_class: bool = False
    """Whether a file has people or answers."""
    position: tuple = ()
    """The moment and the speed at which it was left."""

    def copy(self, **more):
        return Run([*self.payments], self.caption, self.class_id, is_lesson=self.is_lesson, **more)

    def link(self, save):
        self.save = save
        self.saved_caption = save.caption
        self.is_link_unknown = False


def read_state(document):
    """Return what she sees in a file."""
    run = read(document)
    tag = read_tag(document)
    state = Run(list_payments(run.commands), get_caption(run.bookmarks), tag.share().class_id, tag.id)
    state.is_lesson = run.scenario["name"].startswith("lesson-")
    state.is_dev_chain = run.scenario["name"] == "ethereum-dev"
    has_people = any(isinstance(entry.command, TakeNode) for entry in run.commands)
    state.holds_class = has_people or bool(read_highlight(document, NOTES))
    return state


@dataclass
class Question:
    ask: str
    is_poll: bool
    answers: dict = field(default_factory=dict)
    """By person, including those who have gone."""
    hands: dict = field(default_factory=dict)

    def count(self):
        chosen = [*self.answers.values()]
        return [chosen.count(answer) + self.hands.get(answer, 0) for answer in range(len(ANSWERS))]


@dataclass
class Register:
    """What a class is apart from its runs."""

    name: str = ""
    tokens: dict = field(default_factory=dict)
    """Those of the members, by name."""
    left: list = field(default_factory=list)
    removed: list = field(default_factory=list)
    questions: list = field(default_factory=list)
    plan_position: int | None = None
    may_have_open_poll: bool = False

    def list_texts(self):
        return [*self.tokens, *self.left, *self.removed, *(question.ask for question in self.questions)]


@dataclass(eq=False)
class Class:
    id: str
    register: Register = field(default_factory=Register)
    network: Run | None = None
    """None once she has deleted it, or has gone on in it beside the class."""
    lesson: Run | None = None
    payments: set = field(default_factory=set)
    """Those that were made in any of its runs."""


@dataclass(eq=False)
class Export:
    path: Path
    state: Run
    register: Register | None = None


@dataclass
class Diary:
    runs: list = field(default_factory=list)
    named: dict = field(default_factory=dict)
    classes: dict = field(default_factory=dict)
    """By id, ending with the one that was open last."""
    exports: list = field(default_factory=list)
    archive: dict = field(default_factory=dict)
    """The files of her latest Export in a tab."""
    own: Run | None = None
    """Her own run, for the next start. None if she can't tell."""
    last: list = field(default_factory=list)
    """The runs of which the next start continues one. Empty if she can't tell."""
    killed: list = field(default_factory=list)
    """The runs that may have only their journals."""
    copied: set = field(default_factory=set)
    """The payments that may be in copies of which she keeps no account."""
    gone_payments: set = field(default_factory=set)
    gone_texts: set = field(default_factory=set)
    gone_runs: set = field(default_factory=set)
    pages: list = field(default_factory=list)
    """The lessons whose first step she has done on their web pages."""
    is_latest_class_known: bool = True

    def list_states(self):
        return [*self.runs, *self.named.values()]

    def find(self, run_id, payments):
        return next((run for run in self.runs if (run.id, run.payments) == (run_id, payments)), None)

    def recognise(self, session):
        """Return the run that she knows a session as, or else a new one that goes on from the state that it shows."""
        payments = list_shown_payments(session)
        return self.find(session.tag.id, payments) or Run(
            payments=payments,
            caption=get_caption(session.bookmarks),
            class_id=session.tag.share().class_id,
            is_link_unknown=True,
            is_replay=session.replay is not None,
            is_lesson=session.is_lesson,
        )

    def note_payment(self, run, amount):
        run.payments.append(amount)
        if run.class_id in self.classes:
            self.classes[run.class_id].payments.add(amount)

    def note_latest(self, school):
        self.classes.pop(school.id, None)
        self.classes[school.id] = school
        self.is_latest_class_known = True

    def note_export(self, path, state, *, has_class):
        school = self.classes.get(state.class_id) if has_class else None
        self.exports.append(export := Export(path, state, school and deepcopy(school.register)))
        return export

    def note_copy(self, state):
        """Note that she has brought a run back, whatever she may have deleted of it."""
        self.gone_payments -= {*state.payments}
        self.gone_runs.discard(state.id)
        if state.class_id in self.classes:
            self.classes[state.class_id].payments.update(state.payments[-1:])

    def forget(self, state):
        """Stop expecting a run or a named save."""
        self.runs = [run for run in self.runs if run is not state]
        self.named = {name: save for name, save in self.named.items() if save is not state}
        if self.own is state:
            self.own = None
        if state in self.last:
            self.last = []
        for run in self.runs:
            if run.save is state:
                run.save = None
        for school in self.classes.values():
            if school.network is state:
                school.network = None
            if school.lesson is state:
                school.lesson = None

    def delete(self, state):
        """Note that a run or a named save is deleted for good."""
        self.forget(state)
        kept = {amount for other in self.list_states() for amount in other.payments}
        self.gone_payments |= {*state.payments} - kept - self.copied

    def delete_class(self, school, saves):
        """Note that a class is deleted. Of its exports, she keeps only the latest that can bring it back."""
        demonstrations = [save for name, save in self.named.items() if not saves[name].holds_class]
        for state in self.list_states():
            if state.class_id == school.id and state not in demonstrations:
                self.forget(state)
                self.copied |= {*state.payments}  # from before the class came
        del self.classes[school.id]
        self.gone_payments |= school.payments - {amount for save in demonstrations for amount in save.payments}
        self.gone_texts |= {*school.register.list_texts()}
        whole = [export for export in self.exports if export.state.class_id == school.id and export.register]
        self.exports = [export for export in self.exports if export.state.class_id != school.id] + whole[-1:]
        self.archive = {}
