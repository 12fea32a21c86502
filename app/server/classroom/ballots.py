"""The vote of a class on a step of a lesson, and how it is counted.

A ballot fills all inputs of the step, and is counted whole. So the class's choice is always one that somebody has made:
the most popular parts of different answers need not fit together.
"""

from collections import Counter
from statistics import median_low
from typing import Final, Literal, NamedTuple

from pydantic import BaseModel

from app.course.lesson import Step, Values
from app.server.errors import Refusal

Answer = tuple[str, ...]
"""An entry for each input of a step, in their order."""
Rule = Literal["most", "middle", "lot", "teacher"]
LETTERS: Final = "ABCD"
SHORT_SCALE: Final = 10
"""Numbers within such a span are counted like choices."""


class ClassChoice(NamedTuple):
    """The answer to play, and how it was found."""

    answer: Answer
    rule: Rule


class Candidate(NamedTuple):
    """An answer on the wall, for a show of hands."""

    letter: str
    label: str
    answer: Answer


class StepVote(BaseModel):
    """One vote. Each new attempt at a step has another."""

    id: str = ""
    """Becomes that of its round, so that two computers that close this vote record the same round."""
    number: int = 0
    """Counts the votes of the class."""
    step: int = 0
    """The step's number; 0 before a lesson's first vote."""
    ballots: dict[str, Answer] = {}
    """By student."""
    absent: list[str] = []
    """The students who have voted and then left. Their ballots score, but don't decide what is played."""
    hands: list[tuple[Answer, int]] = []
    candidates: list[Candidate] | None = None
    """None until they are needed; empty if the step is only for trying things out."""
    is_closed: bool = False
    is_played: bool = False
    ruling: ClassChoice | None = None
    """What the teacher or the lot has decided."""

    def count(self) -> Counter[Answer]:
        """Return the votes for each answer that has any."""
        deciding = (answer for student, answer in self.ballots.items() if student not in self.absent)
        return Counter(deciding) + Counter(dict(self.hands))

    def list_leaders(self) -> list[Answer]:
        """Return the answers with the most votes."""
        counts = self.count()
        most = max(counts.values(), default=0)
        return [answer for answer, count in counts.items() if count == most]

    def find_candidate(self, answer: Answer) -> Candidate | None:
        """Return the candidate that an answer is, if any."""
        return next((candidate for candidate in self.candidates or () if candidate.answer == answer), None)

    def name(self, step: Step, answer: Answer) -> str:
        """Return an answer's letter, or else its words."""
        candidate = self.find_candidate(answer)
        return name_answer(step, answer) if candidate is None else candidate.letter

    def find_choice(self, step: Step) -> ClassChoice | None:
        """Return the class's choice; None without votes, or at a tie."""
        counts = self.count()
        if self.ruling is not None or not counts:
            return self.ruling
        is_lettered = self.ballots.keys() <= {*self.absent} and all(map(self.find_candidate, counts))
        is_scattered = 3 * max(counts.values()) <= counts.total() and not is_lettered
        if is_scattered and _is_estimate(step):  # or two who drag to the end of the scale would outvote all others
            middle = median_low(int(number) for (number,) in counts.elements())
            return ClassChoice((str(middle),), "middle")
        leaders = self.list_leaders()
        return ClassChoice(leaders[0], "most") if len(leaders) == 1 else None


def _is_estimate(step: Step) -> bool:
    field, *others = step.input
    return not (others or field.choices or field.letters) and field.max - field.min > SHORT_SCALE


def read_answer(step: Step, entries: Values) -> Answer:
    """Return the answer among some entries. Raises InvalidInput."""
    parsed = step.parse_entries(entries)
    answer = tuple(parsed[field.key] for field in step.input)
    if not (step.is_complete(entries) and all(entry.isprintable() for entry in answer)):
        raise Refusal("", "This is not a whole answer yet.")
    return answer


def to_entries(step: Step, answer: Answer) -> Values:
    """Return an answer by the keys of its inputs."""
    return {field.key: entry for field, entry in zip(step.input, answer, strict=False)}


def name_answer(step: Step, answer: Answer, *, is_brief: bool = False) -> str:
    """Return an answer in the words of its step. A number has its label, or it would read as a count."""
    names = []
    for field, entry in zip(step.input, answer, strict=True):
        name = field.get_label(entry) or "none"
        if [*field.labels.values()].count(name) > 1:  # on the figure, their places tell them apart
            name = f"{name} ({entry})"
        is_clear = (is_brief and len(answer) == 1) or (entry and not name.isdecimal())
        names.append(name if is_clear else f"{field.label}: {name}")
    return " · ".join(names)
