"""A round: one occasion on which a class voted on a question, or on a step of a lesson."""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final

import msgspec
from msgspec.structs import replace

ONLY_VOTES: Final = -1
"""Stands for the right answer of a question that has none."""
VERDICTS: Final = ("right", "wrong")
"""The choices of a step's round. A ballot is judged when the vote closes, and only its verdict is kept."""

QuestionKey = tuple[str, ...]


def identify_question(ask: str, choices: Iterable[str]) -> QuestionKey:
    """Return what all rounds of a question share: the wording, and the choices in any order."""
    return ask, *sorted(choices)


class Answer(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """A student's choice in the round that holds it."""

    student: str
    choice: int | None
    """None if a removal has dropped the vote. The entry stays, so that an import can't bring the vote back."""
    given_ms: int = 0


class Round(msgspec.Struct, frozen=True, omit_defaults=True):
    """A question as it was asked once, with its votes. The timestamps are those of edit_clock.py."""

    ask: str
    choices: tuple[str, ...]
    id: str = ""
    asked_ms: int = 0
    """Orders the rounds. Migrated rounds have their position instead, since their time is unknown."""
    why: str = ""
    """The explanation of the right answer."""
    limit_s: int | None = None
    expected: int | None = None
    """The right choice, if it was known beforehand."""
    is_poll: bool | None = None
    """None if the round is anonymous only for as long as it has no right answer."""
    right: int | None = None
    """The choice that was revealed as right, or ``ONLY_VOTES``. None until then."""
    revealed_ms: int = 0
    closed_ms: int = 0
    """When it was first revealed. The teacher may have corrected the right answer since."""
    answers: tuple[Answer, ...] = ()
    """One for each student at most. Those of an anonymous round are never written: see ``hide_voters``."""
    unnamed: dict[int, int] = {}
    """The number of votes whose students aren't recorded, by choice."""
    revision: int = 0
    """Counts the changes to the votes. It orders the copies of a poll without recording when anyone voted."""
    changed: int | None = None
    """How many had chosen differently in the previous round, for when that can no longer be computed."""
    hands: dict[int, int] = {}
    """The number of raised hands, by choice."""
    hands_ms: int = 0
    step: str = ""
    """For a lesson's step: the name of the lesson and the number of the step."""
    teaching: str = ""
    """For a lesson's step: the family of the lesson's run, which differs each time that the lesson is taught."""
    is_migrated: bool = False

    @property
    def question(self) -> QuestionKey:
        """What this round shares with its repeats."""
        return (self.step,) if self.step else identify_question(self.ask, self.choices)

    @property
    def has_right_answer(self) -> bool:
        """Whether a choice has been revealed as right."""
        return self.right not in (None, ONLY_VOTES)

    @property
    def is_anonymous(self) -> bool:
        """Whether no file and no report may say who chose what."""
        if self.is_poll is not None:
            return self.is_poll
        return self.expected is None and not self.has_right_answer

    @property
    def has_votes(self) -> bool:
        """Whether anyone has voted, on a phone or by hand."""
        is_answered = any(answer.choice is not None for answer in self.answers)
        return is_answered or any(self.unnamed.values()) or any(self.hands.values())

    def is_same_kind(self, other: Round) -> bool:
        """Return whether changes between two rounds may be counted. Beside named answers, they give a poll away.

        Only a poll is sure to stay anonymous: another round gets its names when an answer is called right.
        """
        return self.is_anonymous == other.is_anonymous and bool(self.is_poll) == bool(other.is_poll)

    def list_votes(self) -> dict[str, int]:
        """Return the choices by student."""
        return {answer.student: answer.choice for answer in self.answers if answer.choice is not None}

    def count_phones(self) -> Counter[int]:
        """Return the number of votes for each choice, without the hands."""
        return Counter(self.list_votes().values()) + Counter(self.unnamed)

    def count_votes(self) -> list[int]:
        """Return the number of votes for each choice."""
        phones = self.count_phones()
        return [phones[choice] + self.hands.get(choice, 0) for choice in range(len(self.choices))]

    def add_answers(self, answers: Iterable[Answer]) -> Round:
        """Return the round with more answers. Of two by the same student, the later one stays."""
        latest = {answer.student: answer for answer in self.answers}
        for answer in answers:
            if answer.student not in latest or answer.given_ms > latest[answer.student].given_ms:
                latest[answer.student] = answer
        return replace(self, answers=tuple(latest.values()))

    def reassign(self, new_ids: dict[str, str]) -> Round:
        """Return the round after some students' ids have been replaced. If both have voted, the later vote stays."""
        if new_ids.keys().isdisjoint(answer.student for answer in self.answers):
            return self
        ranked = sorted(self.answers, key=lambda answer: (answer.choice is not None, answer.given_ms))
        moved = (replace(answer, student=new_ids.get(answer.student, answer.student)) for answer in ranked)
        return replace(self, answers=tuple({answer.student: answer for answer in moved}.values()))

    def hide_voters(self) -> Round:
        """Return the round as it may be written. If it is anonymous, only the totals remain."""
        if not (self.answers and self.is_anonymous):
            return self
        totals = sorted(self.count_phones().items())  # sorted, or the order would show the first vote
        return replace(self, answers=(), unnamed=dict(totals))

    def check(self) -> None:
        """Raise ValidationError if a round from a file refers to a choice that it doesn't have."""
        used = {*self.list_votes().values(), *self.unnamed, *self.hands}
        used.update(choice for choice in (self.right, self.expected) if choice is not None and choice != ONLY_VOTES)
        if not used.issubset(range(len(self.choices))):
            raise msgspec.ValidationError("a question has a vote for an answer that it doesn't offer")


def find_previous(asked: Round, rounds: Sequence[Round]) -> Round | None:
    """Return the last earlier round with votes whose counts can be shown beside those of this one."""
    for other in reversed(rounds):
        is_same = other.ask == asked.ask and other.choices == asked.choices
        if is_same and other.asked_ms < asked.asked_ms and other.has_votes:
            return other
    return None


def drop_mixed_changes(rounds: Sequence[Round]) -> tuple[Round, ...]:
    """Return sorted rounds without the changes that releases up to 0.14.0 counted between a poll and a named round."""

    def is_mixed(asked: Round) -> bool:
        previous = find_previous(asked, rounds)
        return previous is None or not asked.is_same_kind(previous)

    return tuple(
        replace(asked, changed=None) if asked.changed is not None and is_mixed(asked) else asked for asked in rounds
    )
