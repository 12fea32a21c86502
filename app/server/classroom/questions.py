"""Questions for a class, with the answers of its participants. Closed questions are kept with their votes.

Who chose what in an anonymous question is known only in memory, so that people can change their answers. Files get the
counts, and app/run/classes/poll_voters.py who has voted.
"""

import time
from collections.abc import Iterable
from typing import Any

from pydantic import BaseModel, Field

from app.base.storage.errors import DamagedFile
from app.run.classes.poll_voters import Voters
from chain.errors import CommandRefused


class ClassQuestion(BaseModel):
    """A question for the class, with its votes."""

    ask: str
    answers: list[str]
    right: int | None = Field(
        default=None,
        description="Index of the right answer, once it is revealed with the counts; -1 if there is none.",
    )
    voted: int = 0
    own: int | None = Field(default=None, description="Your answer.")
    counts: list[int] | None = None
    left_s: int | None = Field(default=None, description="Seconds left to answer; null: no limit.")
    reveal: str = Field(default="", description="Explanation of the right answer, once it is revealed.")
    number: int = Field(default=0, description="Counts the questions of the class, from 1.")
    limit_s: int | None = Field(default=None, description="Seconds to answer in all; null: no limit.")
    before: list[int] | None = Field(default=None, description="With `counts`: those of the last time it was asked.")
    changed: int | None = Field(default=None, description="With `before`: how many chose another answer than then.")
    hands: dict[int, int] = Field(default={}, description="With `counts`: the raised hands among them, by answer.")
    is_poll: bool | None = Field(default=None, description="Whether it is anonymous; null: until an answer is right.")
    is_counted: bool = Field(default=False, description="Whether your anonymous answer can no longer be changed.")
    votes: dict[int | None, int] = Field(default={}, exclude=True)
    """Answers by node."""
    former_votes: list[int] = Field(default=[], exclude=True)
    """The answers of people who have left, and anonymous ones from before a restart."""
    former_voters: list[int] = Field(default=[], exclude=True)
    """The nodes behind anonymous ``former_votes``, which can't vote again."""
    voter_count: int = Field(default=0, exclude=True)
    """How many ``former_voters`` there should be. With fewer, their file is lost."""
    expected: int | None = Field(default=None, exclude=True)
    """Index of the right answer, if it was known beforehand."""
    ends_s: float | None = Field(default=None, exclude=True)
    """Deadline on the server's monotonic clock; None without a limit."""
    why: str = Field(default="", exclude=True)
    """The text for ``reveal``."""
    is_recovered: bool = Field(default=False, exclude=True)
    """Whether it has come back from an older save, and so was asked before the others, whatever its number."""

    @property
    def position(self) -> tuple[bool, int]:
        """Sorts questions in the order in which they were asked."""
        return not self.is_recovered, self.number

    @property
    def is_anonymous(self) -> bool:
        """Whether no file and no report may say who chose what."""
        has_right_answer = self.expected is not None or self.right not in (None, -1)
        return not has_right_answer if self.is_poll is None else self.is_poll

    def list_voters(self) -> list[int]:
        """Return the nodes that have voted, in an order that doesn't tell when."""
        return sorted(node for node in (*self.votes, *self.former_voters) if node is not None)

    def get_left_s(self) -> int | None:
        """Return the seconds left to answer, or None without a limit."""
        return None if self.ends_s is None else max(0, round(self.ends_s - time.monotonic()))

    def count_votes(self) -> list[int]:
        """Return the number of votes for each answer."""
        chosen = [*self.votes.values(), *self.former_votes]
        return [chosen.count(index) + self.hands.get(index, 0) for index in range(len(self.answers))]

    def show(
        self, node: int | None = None, *, is_teacher: bool = False, earlier: "ClassQuestion | None" = None
    ) -> "ClassQuestion":
        """Return the question as seen by a node's owner, by the teacher, or by default on the projector."""
        is_open = self.right is None
        seen: dict[str, Any] = {
            "voted": sum(self.count_votes()),
            "hands": self.hands if is_teacher or not is_open else {},
            "own": self.votes.get(node),
            "is_counted": node in self.former_voters,
            "changed": None,
            "reveal": "" if is_open else self.why,
        }
        if is_open:
            seen["left_s"] = self.get_left_s()
        if is_teacher or not is_open:
            seen["counts"] = self.count_votes()
            if earlier is not None:
                seen["before"] = earlier.count_votes()
                seen["changed"] = self.count_changes(earlier)
        return self.model_copy(update=seen)

    def count_changes(self, earlier: "ClassQuestion") -> int | None:
        """Return how many chose another answer than before; None if that can't be known."""
        if any((*self.hands.values(), *earlier.hands.values())):
            return None
        if self.voter_count or earlier.voter_count:  # some votes have lost their voters in a restart
            return self.changed
        return sum(earlier.votes.get(voter, vote) != vote for voter, vote in self.votes.items())

    def set_hands(self, answer: int, count: int) -> None:
        """Note how many have raised their hands for an answer. Raises CommandRefused."""
        if not 0 <= answer < len(self.answers):
            raise CommandRefused("command/question", "The question has no such answer.")
        self.hands[answer] = count

    def vote(self, node: int, answer: int) -> None:
        """Count the answer of a node's owner. Raises CommandRefused."""
        if self.right is not None or not 0 <= answer < len(self.answers):
            raise CommandRefused("command/question", "The question is over.")
        if self.ends_s is not None and time.monotonic() > self.ends_s:
            raise CommandRefused("command/question", "Time is up.")
        if node in self.former_voters:
            raise CommandRefused("command/question", "Your node's vote is already counted, and can't be changed.")
        if len(self.former_voters) < self.voter_count:
            raise CommandRefused("command/question", "This poll takes no more votes. Your teacher can ask it again.")
        self.votes[node] = answer


class ClassQuestions:
    """The questions of a class: the one that the pages show, and all others."""

    def __init__(self, current: dict[str, Any] | None, closed: Iterable[dict[str, Any]] = ()) -> None:
        """Take what ``build_notes`` has returned. Raises DamagedFile."""
        try:
            saved = self.current = ClassQuestion.model_validate(current) if current else None
            self._closed = [*map(ClassQuestion.model_validate, closed)]
        except ValueError:
            raise DamagedFile("The questions of this class can't be read. Its file stays as it is.") from None
        if saved is None:
            return
        saved.number = saved.number or 1  # earlier releases didn't count
        if saved.left_s is not None:  # a break doesn't use up the time
            saved.ends_s = time.monotonic() + saved.left_s
            saved.left_s = None

    def build_notes(self) -> dict[str, Any]:
        """Return the questions as they are saved."""
        current = self.current and self._build_note(self.current) | {"left_s": self.current.get_left_s()}
        return {"question": current, "closed_questions": [*map(self._build_note, self._closed)]}

    def _build_note(self, question: ClassQuestion) -> dict[str, Any]:
        earlier = self.find_earlier(question)
        note = dict(question) | {"former_voters": []}
        if earlier is not None and question.right is not None:  # vote by vote, it would tell who has changed
            note["changed"] = question.count_changes(earlier)
        if question.is_anonymous:
            note["votes"] = {}
            note["former_votes"] = sorted((*question.votes.values(), *question.former_votes))
            note["voter_count"] = max(question.voter_count, len(question.list_voters()))
        return note

    def list_poll_voters(self) -> Voters:
        """Return who has voted in the current question, if it is anonymous and can still take votes."""
        poll = self.current
        is_open = poll is not None and poll.is_anonymous and poll.right is None
        return {poll.number: voters} if poll is not None and is_open and (voters := poll.list_voters()) else {}

    def restore_poll_voters(self, voters: Voters) -> None:
        """Take what ``list_poll_voters`` returned before a restart."""
        for question in self.list_all():
            if question.voter_count:
                question.former_voters = voters.get(question.number, [])

    def list_all(self) -> list[ClassQuestion]:
        """Return the questions in the order in which they were asked."""
        return sorted(filter(None, (*self._closed, self.current)), key=lambda question: question.position)

    def get(self, number: int) -> ClassQuestion:
        """Return a question by its number. Raises CommandRefused."""
        for question in self.list_all():
            if question.number == number:
                return question
        raise CommandRefused("command/question", f"There is no question {number}.")

    def find_latest(self, ask: str) -> ClassQuestion | None:
        """Return the last question with this text."""
        return next((question for question in reversed(self.list_all()) if question.ask == ask), None)

    def find_earlier(self, question: ClassQuestion) -> ClassQuestion | None:
        """Return the last time before that the class has voted on the same question and answers."""
        for other in reversed(self.list_all()):
            is_same = other.ask == question.ask and other.answers == question.answers
            if is_same and other.position < question.position and any(other.count_votes()):
                return other
        return None

    def show(self, node: int | None = None, *, is_teacher: bool = False) -> ClassQuestion | None:
        """Return the current question as seen by a node's owner, by the teacher, or by default on the projector."""
        if self.current is None:
            return None
        return self.current.show(node, is_teacher=is_teacher, earlier=self.find_earlier(self.current))

    def ask(self, question: ClassQuestion) -> None:
        """Ask a new question. Its time begins now."""
        self.close()
        question.number = 1 + max((closed.number for closed in self._closed), default=0)
        question.ends_s = None if question.limit_s is None else time.monotonic() + question.limit_s
        self.current = question

    def ask_again(self, number: int) -> None:
        """Let the class vote afresh on an earlier question. Raises CommandRefused."""
        old = self.get(number)
        expected = old.expected if old.right in (None, -1) else old.right
        again = ClassQuestion(ask=old.ask, answers=old.answers, why=old.why, limit_s=old.limit_s, expected=expected)
        again.is_poll = old.is_poll
        self.ask(again)

    def reopen(self, number: int) -> ClassQuestion:
        """Show an earlier question with the votes that it has, and return it. Raises CommandRefused."""
        question = self.get(number)
        if question is not self.current:
            self.close()
            self._closed = [closed for closed in self._closed if closed is not question]
            self.current = question
        return question

    def close(self) -> None:
        """Take the current question off the pages."""
        if self.current is not None:
            self.current.ends_s = None
            self._closed.append(self.current)
            self.current = None

    def vote(self, node: int, answer: int, ask: str = "") -> None:
        """Answer the current question, which must be ``ask`` if given. Raises CommandRefused."""
        if self.current is None or ask not in ("", self.current.ask):
            raise CommandRefused("command/question", "That question is over.")
        self.current.vote(node, answer)

    def forget(self, node: int) -> dict[int, int]:
        """Drop the open answer of a participant who has left. Earlier ones still count, but belong to nobody.

        So does one in a poll: the count that fell would give it away. Return those that aren't anonymous, by question.
        """
        named = {}
        for question in self.list_all():
            answer = question.votes.pop(node, None)
            is_open = question is self.current and question.right is None
            if answer is not None and (question.is_poll or not is_open):
                question.former_votes.append(answer)
                if question.is_poll:
                    question.former_voters = [*question.former_voters, node]
                elif not question.is_anonymous:
                    named[question.number] = answer
        return named

    def restore(self, node: int, answers: dict[int, int]) -> None:
        """Give a participant who is back what ``forget`` has returned."""
        for question in self.list_all():
            if (answer := answers.get(question.number, -1)) in question.former_votes:
                question.former_votes.remove(answer)
                question.votes[node] = answer
