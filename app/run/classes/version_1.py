"""Converts a class of version 1: a record of 0.8.0, or the notes in a run of an earlier release.

Version 1 stored votes by node and had no ids. The ids are derived from the content here, so converting is repeatable,
and the copies of a class on two computers get the same ids.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, Final

import msgspec

from app.run.classes.rounds import VERDICTS, Answer, Round
from app.run.classes.students import Removal, Student
from app.run.work import name_part
from chain.simulation.commands import CommandEntry, LeaveNode, TakeNode

_MAX_REMOVALS: Final = 1000
"""Limits the work that the counters of an edited file can cause."""


class _Member(msgspec.Struct):
    node: int
    name: str
    first_name: str
    address: bytes


class _Absentee(msgspec.Struct):
    name: str
    first_name: str
    device: str = ""


class _Question(msgspec.Struct):
    ask: str
    answers: tuple[str, ...]
    number: int = 0
    why: str = ""
    limit_s: int | None = None
    left_s: int | None = None
    expected: int | None = None
    is_poll: bool | None = None
    right: int | None = None
    changed: int | None = None
    votes: dict[int, int] = {}
    former_votes: list[int] = []
    hands: dict[int, int] = {}
    is_recovered: bool = False


class _FirstVote(msgspec.Struct):
    title: str = ""
    verdicts: dict[int, bool] = {}
    right: int = 0
    wrong: int = 0


class _Vote(msgspec.Struct):
    number: int = 0
    step: int = 0
    ballots: dict[int, list[str]] = {}


class _Lesson(msgspec.Struct):
    vote: _Vote = msgspec.field(default_factory=_Vote)
    first_votes: dict[str, _FirstVote | list[int] | None] = {}
    """Up to 0.5.0, a list of the nodes that were right."""


class _KeptAnswers(msgspec.Struct):
    questions: dict[int, int] = {}
    steps: dict[str, bool] = {}


class _Kept(msgspec.Struct):
    answers: dict[str, _KeptAnswers] = {}
    """Of students who had left, by the names that they joined with."""


class _Controls(msgspec.Struct):
    left: list[_Absentee] = []
    banned: list[_Absentee] = []
    departures: dict[str, int] = {}
    own_code_changes: dict[str, int] = {}


class _Stage(msgspec.Struct):
    questions: dict[int, int] = {}


class _Parts(msgspec.Struct):
    controls: _Controls = msgspec.field(default_factory=_Controls)
    lesson: _Lesson = msgspec.field(default_factory=_Lesson)
    kept: _Kept = msgspec.field(default_factory=_Kept)
    stage: _Stage = msgspec.field(default_factory=_Stage)


class _Class(msgspec.Struct):
    question: _Question | None = None
    closed_questions: list[_Question] = []
    members: list[_Member] = []
    devices: dict[int, str] = {}
    parts: _Parts = msgspec.field(default_factory=_Parts)
    lesson: str = ""


def is_version_1(content: dict[str, Any]) -> bool:
    """Return whether a class needs converting. Notes have no header that could say so."""
    return "students" not in content


def identify_student(first_name: str, generation: int = 0) -> str:
    """Return the id of a migrated student. ``generation`` counts the students of that name who were removed before."""
    return name_part("student", (first_name, generation))[:10]


def list_members(commands: Iterable[CommandEntry]) -> list[dict[str, Any]]:
    """Return the field ``members`` for notes, which left that to the commands of their run."""
    first_names: dict[bytes, str] = {}
    members: dict[int, _Member] = {}
    for entry in commands:
        match entry.command:
            case TakeNode(node=node, name=name, address=address):
                members[node] = _Member(node, name, first_names.setdefault(address, name), address)
            case LeaveNode(node=node):
                members.pop(node, None)
    return [*map(msgspec.to_builtins, members.values())]


def convert_class(content: dict[str, Any]) -> dict[str, Any]:
    """Return the fields of a present record. Polls still have any voters that they had. Raises ValidationError."""
    old = msgspec.convert(content, _Class, str_keys=True)
    students = _list_students(old)
    voters = _Voters(old, students)
    questions = [*_iter_questions(old, voters)]
    round_ids = {question.number or 1: asked.id for question, asked in questions}
    fields = {
        "students": students,
        "rounds": [asked for _, asked in questions],
        "steps": [*_iter_steps(old, voters)],
        "question": next((asked.id for question, asked in questions if question is old.question), ""),
        "left_s": old.question and old.question.left_s,
        "parts": _convert_parts(content.get("parts", {}), old.parts, voters, round_ids),
    }
    return {**content, **msgspec.to_builtins(fields, str_keys=True)}


def _list_students(old: _Class) -> list[Student]:
    controls = old.parts.controls
    students = [*_iter_removed(controls)]
    for person in controls.banned:
        generation = _count_removals(controls, person.first_name) - 1
        students.append(_build_student(controls, person, generation, removals={0: Removal.BANNED}))
    enrolled: dict[str, Student] = {}
    unlisted = [_Absentee(name, name) for name in old.parts.kept.answers]  # they joined only another copy
    for person in (*unlisted, *controls.left):
        enrolled[person.first_name] = _build_student(controls, person)
    for member in old.members:
        person = _Absentee(member.name, member.first_name, old.devices.get(member.node, ""))
        student = _build_student(controls, person, node=member.node, address=member.address)
        if (rival := enrolled.get(member.first_name)) and rival.node is not None:  # wallets can share a first name
            students.append(msgspec.structs.replace(student, id=identify_student(member.address.hex())))
        else:
            enrolled[member.first_name] = student
    return [*{student.id: student for student in (*students, *enrolled.values())}.values()]


def _count_removals(controls: _Controls, first_name: str, *, is_renamed: bool = False) -> int:
    """Leaving counted a departure, renaming withdrew the personal code, and a removal did both."""
    withdrawals = controls.own_code_changes.get(first_name, 0) - is_renamed
    return max(0, min(withdrawals, controls.departures.get(first_name, 0), _MAX_REMOVALS))


def _iter_removed(controls: _Controls) -> Iterator[Student]:
    """Yield the students who were removed, so that an older copy can't bring them back."""
    for name in controls.departures:
        for generation in range(_count_removals(controls, name)):
            student_id = identify_student(name, generation)
            yield Student(student_id, name, name, removals={0: Removal.MAY_RETURN}, is_migrated=True)


def _build_student(controls: _Controls, person: _Absentee, generation: int | None = None, **fields: Any) -> Student:
    is_renamed = person.name != person.first_name
    if generation is None:
        generation = _count_removals(controls, person.first_name, is_renamed=is_renamed)
    renames = 2 * controls.own_code_changes.get(person.first_name, 0) - is_renamed  # away from that name, and back
    return Student(
        id=identify_student(person.first_name, generation),
        name=person.name,
        key_name=person.first_name,
        device=person.device,
        named_ms=max(0, renames),
        is_migrated=True,
        **fields,
    )


class _Voters:
    """Finds the students behind the votes."""

    def __init__(self, old: _Class, students: list[Student]) -> None:
        self.by_node = {student.node: student.id for student in students if student.node is not None}
        by_name = {student.key_name: student.id for student in students if student.is_enrolled}
        self.kept = {by_name[name]: answers for name, answers in old.parts.kept.answers.items()}

    def identify(self, by_node: dict[int, Any]) -> dict[str, Any]:
        return {self.by_node[node]: vote for node, vote in by_node.items() if node in self.by_node}


def _split_votes(votes: dict[str, int], totals: Counter[int]) -> dict[str, Any]:
    """Return the fields of a round for its votes, of which only some have known students."""
    unnamed = totals - Counter(votes.values())
    answers = tuple(Answer(student, choice) for student, choice in votes.items())
    return {"answers": answers, "unnamed": dict(sorted(unnamed.items())), "revision": totals.total()}


def _iter_questions(old: _Class, voters: _Voters) -> Iterator[tuple[_Question, Round]]:
    questions = sorted(filter(None, (*old.closed_questions, old.question)), key=lambda question: question.number)
    repeats = Counter[object]()
    for position, question in enumerate(questions):
        wording = question.ask, question.answers
        repeats[wording] += 1
        number = question.number or 1
        kept = {student: own.questions[number] for student, own in voters.kept.items() if number in own.questions}
        totals = Counter((*question.votes.values(), *question.former_votes))
        asked = Round(
            ask=question.ask,
            choices=question.answers,
            id=name_part("round", (wording, repeats[wording])),
            asked_ms=position - len(questions) if question.is_recovered else position,
            why=question.why,
            limit_s=question.limit_s,
            expected=question.expected,
            is_poll=question.is_poll,
            right=question.right,
            changed=question.changed,
            hands=question.hands,
            is_migrated=True,
            **_split_votes(kept | voters.identify(question.votes), totals),
        )
        yield question, asked


def _iter_steps(old: _Class, voters: _Voters) -> Iterator[Round]:
    """Yield the first votes. Version 1 didn't record which teaching of a lesson they came from.

    If the class is at the newest step that it has ever voted on, a further vote is taken for a second attempt. At any
    other step, the lesson is taken to be taught again.
    """
    newest_step = next(reversed(old.parts.lesson.first_votes), "")
    for position, (step, saved) in enumerate(old.parts.lesson.first_votes.items()):
        if saved is None:
            continue
        vote = _FirstVote(verdicts=dict.fromkeys(saved, True)) if isinstance(saved, list) else saved
        if not vote.title:  # up to 0.5.0, neither titles nor totals were saved
            right = sum(vote.verdicts.values())
            vote = _FirstVote(step, vote.verdicts, right, wrong=len(old.members) - right)
        kept = {student: own.steps[step] for student, own in voters.kept.items() if step in own.steps}
        verdicts = kept | voters.identify(vote.verdicts)
        votes = {student: int(not is_right) for student, is_right in verdicts.items()}
        is_under_way = step == newest_step and step.endswith(f" {old.parts.lesson.vote.step}")
        yield Round(
            ask=vote.title,
            choices=VERDICTS,
            id=name_part("step", step),
            asked_ms=position,
            right=0,
            step=step,
            teaching=old.lesson if is_under_way else "",
            is_migrated=True,
            **_split_votes(votes, Counter({0: vote.right, 1: vote.wrong})),
        )


def _convert_parts(content: dict[str, Any], old: _Parts, voters: _Voters, round_ids: dict[int, str]) -> dict[str, Any]:
    parts = _omit(content, "kept")
    if "controls" in parts:
        parts["controls"] = _omit(parts["controls"], "left", "banned")
    if "lesson" in parts:
        vote = parts["lesson"].get("vote", {}) | {"ballots": voters.identify(old.lesson.vote.ballots)}
        if old.lesson.vote.step:
            vote["id"] = name_part("vote", (old.lesson.vote.number, old.lesson.vote.step))
        parts["lesson"] = _omit(parts["lesson"], "first_votes") | {"vote": vote}
    if "stage" in parts:
        asked = {position: round_ids.get(number, "") for position, number in old.stage.questions.items()}
        parts["stage"] = parts["stage"] | {"questions": asked}
    return parts


def _omit(table: dict[str, Any], *keys: str) -> dict[str, Any]:
    return {key: value for key, value in table.items() if key not in keys}
