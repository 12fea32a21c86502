"""The scoring rules of a class. The phones, the podium and both reports all use ``compute_scores``.

- For a question, a student's answer counts from the latest revealed quiz round that the student answered.
- For a lesson's step, only the first round with ballots scores each time that the lesson is taught. A student's
  earliest vote in such a round counts.

So a round never changes the points of a student who didn't answer it.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from app.run.classes.rounds import QuestionKey, Round


class Mark(NamedTuple):
    """The answer that counts for a student."""

    round_id: str
    is_right: bool


class ScoredQuestion(NamedTuple):
    """A question or a step, which is worth one point however often it was asked."""

    title: str
    is_step: bool
    marks: dict[str, Mark]
    """By student."""
    right: int
    wrong: int
    """Both totals include the hands of one round: the latest of a question, or the first of a step."""


class Scores(NamedTuple):
    """The results of a class."""

    questions: dict[QuestionKey, ScoredQuestion]
    points: Counter[str]
    """By student."""


def compute_scores(rounds: Iterable[Round]) -> Scores:
    """Return the results of some rounds, which may be in any order."""
    repeats = defaultdict[QuestionKey, list[Round]](list)
    for asked in sort_rounds(rounds):
        if asked.has_right_answer and asked.has_votes and not asked.is_anonymous:
            repeats[asked.question].append(asked)
    questions = {key: _score(_order_by_priority(group)) for key, group in repeats.items()}
    points = Counter[str]()
    for question in questions.values():
        points.update(student for student, mark in question.marks.items() if mark.is_right)
    return Scores(questions, points)


def sort_rounds(rounds: Iterable[Round]) -> tuple[Round, ...]:
    """Return rounds in the order in which they were asked."""
    return tuple(sorted(rounds, key=lambda asked: (asked.asked_ms, asked.id)))


def _order_by_priority(repeats: Sequence[Round]) -> Sequence[Round]:
    """Return the rounds of one question that can score, beginning with the one whose answers take priority."""
    if not repeats[0].step:
        return repeats[::-1]
    firsts: dict[str, Round] = {}
    for asked in repeats:
        if asked.answers:
            firsts.setdefault(asked.teaching or asked.id, asked)
    return [*firsts.values()] or repeats


def _score(rounds: Sequence[Round]) -> ScoredQuestion:
    marks: dict[str, Mark] = {}
    for asked in rounds:
        for student, choice in asked.list_votes().items():
            marks.setdefault(student, Mark(asked.id, choice == asked.right))
    first = rounds[0]
    has_hands = any(first.hands.values())  # they may be those of students who used a phone in another round
    totals = Counter(mark.is_right for mark in marks.values() if mark.round_id == first.id or not has_hands)
    for choice, count in (*first.hands.items(), *first.unnamed.items()):
        totals[choice == first.right] += count
    return ScoredQuestion(first.ask, bool(first.step), marks, right=totals[True], wrong=totals[False])
