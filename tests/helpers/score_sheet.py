"""The scores of a class, kept by the manual's rules alone. It imports nothing from the program.

A sheet is one computer's copy of a class. Each entry has the time at which it was made, so that sheets can be merged.
"""

from collections import Counter
from copy import deepcopy
from dataclasses import dataclass, field
from math import inf
from typing import Any, NamedTuple


class Entry(NamedTuple):
    """Something that was noted. Of two entries, the later one is the greater."""

    time: int
    value: Any


class StudentKey(NamedTuple):
    """How a student first joined. ``number`` counts those who had joined in the same way before."""

    name: str
    device: str
    number: int


class Question(NamedTuple):
    """What is asked."""

    ask: str
    choices: tuple[str, ...]
    is_poll: bool = False

    @property
    def identity(self) -> tuple[str, frozenset[str]]:
        return self.ask, frozenset(self.choices)


def keep_later(own: dict[Any, Entry], other: dict[Any, Entry]) -> None:
    for key, entry in other.items():
        own[key] = max(entry, own.get(key, entry), key=lambda candidate: candidate.time)


@dataclass
class Student:
    """Someone who has joined."""

    key: StudentKey
    facts: dict[str, Entry] = field(default_factory=dict)
    sanctions: set[Entry] = field(default_factory=set)
    """All removals and bans."""
    ended_sanctions: set[Entry] = field(default_factory=set)

    @property
    def name(self) -> str:
        return self.facts["name"].value

    @property
    def device(self) -> str:
        return self.facts["device"].value

    @property
    def status(self) -> str:
        in_force = {sanction.value for sanction in self.sanctions - self.ended_sanctions}
        return next((status for status in ("banned", "removed") if status in in_force), self.facts["presence"].value)

    def merge(self, other: Student) -> None:
        keep_later(self.facts, other.facts)
        self.sanctions |= other.sanctions
        self.ended_sanctions |= other.ended_sanctions


@dataclass(eq=False)
class Round:
    """One vote on a question or on a lesson's step."""

    question: Question
    teaching: int | None = None
    """For a step, the time at which its lesson was started."""
    answers: dict[StudentKey, Entry] = field(default_factory=dict)
    """A dropped vote has the value None."""
    hands: dict[int, Entry] = field(default_factory=dict)
    right: Entry | None = None
    """The right choice, once the votes are shown; -1 if there is none."""
    closed_at: float = inf

    def reveal(self, right: Entry) -> None:
        self.right = right
        self.closed_at = min(self.closed_at, right.time)

    @property
    def gives_points(self) -> bool:
        return not self.question.is_poll and self.right is not None and self.right.value >= 0

    def find_choice(self, student: Student) -> int | None:
        """Return a student's answer, unless it is anonymous."""
        entry = self.answers.get(student.key)
        return None if entry is None or self.question.is_poll else entry.value

    def has_ballots(self) -> bool:
        return any(entry.value is not None for entry in self.answers.values())

    def count_votes(self) -> list[int]:
        counts = Counter(entry.value for entry in self.answers.values())
        counts.update({choice: entry.value for choice, entry in self.hands.items()})
        return [counts[choice] for choice in range(len(self.question.choices))]

    def merge(self, other: Round) -> None:
        self.closed_at = min(self.closed_at, other.closed_at)
        for key, entry in other.answers.items():
            earlier, later = sorted((entry, self.answers.get(key, entry)), key=lambda candidate: candidate.time)
            is_dropped_late = later.value is None and later.time > self.closed_at  # it erases no closed answer
            self.answers[key] = earlier if is_dropped_late else later
        keep_later(self.hands, other.hands)
        self.right = max(filter(None, (self.right, other.right)), default=None)


@dataclass
class Stage:
    """What the class is doing. It continues with the network. Rounds are named by the time at which they began."""

    question: int | None = None
    teaching: int | None = None
    step: int | None = None
    plan: dict[int, int] | None = None
    """The rounds of the plan's parts, by position."""


@dataclass
class Network:
    """What can't be merged."""

    paid: int = 0
    """The coins that students have paid to the shop."""
    coins: dict[str, str] = field(default_factory=dict)
    """The students' coins by address, as reported when the clock last ran. They include rewards and fees."""


class ScoreSheet:
    """One copy of a class."""

    def __init__(self) -> None:
        self.students: dict[StudentKey, Student] = {}
        self.rounds: dict[int, Round] = {}
        self.united: dict[StudentKey, StudentKey] = {}
        """Whom each earlier student has turned out to be."""
        self.stage = Stage()
        self.changes: set[int] = set()
        self.network = Network()
        self.network_changes: set[int] = set()
        """The changes that another copy adopts only with the network, or when the teacher chooses a network."""
        self.drill: dict[StudentKey, Entry] | None = None
        """The first answers to the open drill."""
        self.now = 0

    def note(self, value: Any = None) -> Entry:
        """Return an entry for a change that is made now."""
        self.changes.add(self.now)
        return Entry(self.now, value)

    # Students ---------------------------------------------------------------------------------------------------------

    def list_students(self, *statuses: str, name: str = "") -> list[Student]:
        students = (student for student in self.students.values() if student.key not in self.united)
        named = (student for student in students if name in ("", student.name))
        return [student for student in named if not statuses or student.status in statuses]

    def get_seated(self, name: str) -> Student:
        [student] = self.list_students("seated", name=name)
        return student

    def join(self, name: str, device: str) -> None:
        student = next((known for known in self.list_students(name=name) if known.device == device), None)
        if student is None:
            key = StudentKey(name, device, sum((key.name, key.device) == (name, device) for key in self.students))
            student = self.students[key] = Student(key, {"name": Entry(0, name)})  # any rename wins over this
        self.seat(student, device)

    def seat(self, student: Student, device: str) -> None:
        student.facts |= {"presence": self.note("seated"), "device": self.note(device)}
        student.ended_sanctions |= student.sanctions

    def reconnect(self, student: Student) -> None:
        """Note that a seated student has joined again. That is her latest joining, but doesn't change the class."""
        student.facts |= {"presence": Entry(self.now, "seated"), "device": Entry(self.now, student.device)}

    def rename(self, student: Student, name: str) -> None:
        student.facts["name"] = self.note(name)

    def leave(self, student: Student) -> None:
        student.facts["presence"] = self.note("left")

    def expel(self, student: Student, status: str) -> None:
        student.sanctions.add(self.note(status))
        for vote in filter(None, (self.shown, self.step)):
            if vote.right is None and vote.find_choice(student) is not None:
                vote.answers[student.key] = self.note(None)

    def lift_ban(self, student: Student) -> None:
        """A ban becomes a removal, which is the same one if both computers lift it."""
        self.note()
        bans = {sanction for sanction in student.sanctions - student.ended_sanctions if sanction.value == "banned"}
        student.ended_sanctions |= bans
        student.sanctions |= {ban._replace(value="removed") for ban in bans}

    def list_earlier(self, name: str) -> list[Student]:
        """Return those whose points the teacher can give to the seated student of this name."""
        absent = self.list_students("left", "removed", name=name)
        return [student for student in absent if student.status == "removed" or self.has_answered(student)]

    def unite(self, student: Student, earlier: Student) -> None:
        self.note()
        earlier.ended_sanctions |= earlier.sanctions
        self.united[earlier.key] = student.key
        self._move_united_answers()

    def _move_united_answers(self) -> None:
        for vote in self.rounds.values():
            for earlier, key in self.united.items():
                if earlier in vote.answers and not vote.question.is_poll:
                    entries = filter(None, (vote.answers.pop(earlier), vote.answers.get(key)))
                    vote.answers[key] = max(entries, key=lambda entry: (entry.value is not None, entry.time))

    # Rounds -----------------------------------------------------------------------------------------------------------

    @property
    def shown(self) -> Round | None:
        return self.rounds.get(self.stage.question)

    @property
    def step(self) -> Round | None:
        return self.rounds.get(self.stage.step)

    def ask(self, question: Question) -> None:
        self.stage.question = self.note().time
        self.rounds[self.now] = Round(question)

    def go_to_part(self, position: int, question: Question) -> None:
        """Show a plan's question with the votes that it has. Without any, it opens afresh."""
        plan = self.stage.plan or {}
        self.note()
        self.stage = Stage(question=plan.get(position), plan=plan)
        if self.shown is None or not any(self.shown.count_votes()):
            self.ask(question)
            plan[position] = self.now

    def begin_step(self, question: Question) -> None:
        self.stage.step = self.note().time
        self.rounds[self.now] = Round(question, self.stage.teaching)

    def _list_answered(self) -> list[Round]:
        return [vote for _, vote in sorted(self.rounds.items()) if any(vote.count_votes())]

    def list_questions(self) -> list[Round]:
        """Return the answered rounds of questions, in the order in which they were asked."""
        return [vote for vote in self._list_answered() if vote.teaching is None]

    def list_steps(self) -> dict[str, list[Round]]:
        """Return the rounds that score for each step: the first closed one with ballots, each time it was taught."""
        steps: dict[str, list[Round]] = {}
        for vote in self._list_answered():
            if vote.teaching is not None and vote.gives_points:
                scoring = steps.setdefault(vote.question.ask, [])
                if vote.has_ballots() and all(other.teaching != vote.teaching for other in scoring):
                    scoring.append(vote)
        return steps

    # Scores -----------------------------------------------------------------------------------------------------------

    def judge_steps(self, student: Student) -> list[bool | None]:
        """Return for each step whether the student's earliest vote was right."""
        verdicts = []
        for rounds in self.list_steps().values():
            first = next((vote for vote in rounds if vote.find_choice(student) is not None), None)
            verdicts.append(first and first.find_choice(student) == first.right.value)
        return verdicts

    def judge_questions(self, student: Student) -> dict[Round, bool]:
        """Return whether the student was right, in the latest revealed round of each question that she answered."""
        latest = {}
        for vote in self.list_questions():
            if vote.gives_points and vote.find_choice(student) is not None:
                latest[vote.question.identity] = vote
        return {vote: vote.find_choice(student) == vote.right.value for vote in latest.values()}

    def count_points(self, student: Student) -> int:
        return [*self.judge_questions(student).values(), *self.judge_steps(student)].count(True)

    def count_possible_points(self) -> int:
        questions = {vote.question.identity for vote in self.list_questions() if vote.gives_points}
        return len(questions) + len(self.list_steps())

    def has_answered(self, student: Student) -> bool:
        """Return whether the reports have an answer of the student's."""
        choices = [vote.find_choice(student) for vote in self.list_questions()]
        return any(answer is not None for answer in (*choices, *self.judge_steps(student)))

    def list_reported(self) -> list[Student]:
        return [student for student in self.list_students() if student.status == "seated" or self.has_answered(student)]

    def list_ranks(self) -> list[tuple[int, list[str]]]:
        """Return the points and the names of each rank, the best first."""
        ranks: dict[int, list[str]] = {}
        for student in self.list_students("seated", "left"):
            ranks.setdefault(self.count_points(student), []).append(student.name)
        return sorted(((points, sorted(names)) for points, names in ranks.items() if points), reverse=True)

    # Two computers ----------------------------------------------------------------------------------------------------

    def have_both_changed(self, other: ScoreSheet) -> bool:
        return bool(self.changes - other.changes and other.changes - self.changes)

    def _forget_abandoned_steps(self) -> None:
        """Drop the votes of lessons that ended before the votes were shown."""
        for time, vote in [*self.rounds.items()]:
            if vote.teaching is not None and vote.right is None and vote is not self.step:
                del self.rounds[time]

    def merge(self, file: ScoreSheet, network: str = "") -> None:
        file = deepcopy(file)
        for sheet in (self, file):
            sheet._forget_abandoned_steps()
        continuing = file if network == "file" or self.changes < file.changes else self
        seated = {(student.key, student.name) for student in continuing.list_students("seated")}
        self.stage = continuing.stage
        self.network = continuing.network
        self.network_changes |= file.network_changes
        self.changes |= file.changes if network or continuing is file else file.changes - file.network_changes
        if network:
            self.network_changes.add(self.note().time)
        presences = {key: student.facts["presence"] for key, student in continuing.students.items()}
        for key, student in file.students.items():
            self.students.setdefault(key, student).merge(student)
        for key, presence in presences.items():  # giving way to a namesake has no time, so the continuing copy decides
            keep_later(self.students[key].facts, {"presence": presence})
        for time, vote in file.rounds.items():
            self.rounds.setdefault(time, vote).merge(vote)
        self.united |= file.united
        for earlier, key in self.united.items():
            self.students[key].sanctions |= self.students[earlier].sanctions - self.students[earlier].ended_sanctions
        self._move_united_answers()
        if self.step is not None and self.step.right is None:
            for student in self.list_students("removed", "banned"):
                self.step.answers.pop(student.key, None)
        for student in self.list_students("seated"):
            has_namesake = len(self.list_students("seated", name=student.name)) > 1
            if has_namesake and (student.key, student.name) not in seated:
                student.facts["presence"] = student.facts["presence"]._replace(value="left")
