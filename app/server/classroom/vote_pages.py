"""What phones, the projector and the teacher's page show of the vote on a step.

Counts find their parts through the controls of the figure, which say what they enter. No painter knows of votes.
"""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from pydantic import BaseModel, Field

from app.course.lesson import StepInput, Values
from app.figures.model import Control, Drag, Pick
from app.server.classroom.ballots import Answer, Candidate, Rule, name_answer, read_answer, to_entries
from app.server.classroom.room import Classroom
from app.server.classroom.voting import Decision, find_decision, is_by_hands, list_blank_controls, list_lettered
from chain.errors import ChainroomError

MAX_OFFERED: Final = 6
"""Up to this many choices are listed before they have votes."""
RULES: Final[dict[Rule, str]] = {
    "most": "The class chooses “{answer}”",
    "middle": "The middle of all votes is “{answer}”",
    "lot": "A tie: the lot falls on “{answer}”",
    "teacher": "The teacher chooses “{answer}”",
}


class OptionModel(BaseModel):
    """A whole answer to a step."""

    values: Values
    label: str
    letter: str = Field(default="", description="A to D, if it is a candidate of a show of hands.")
    count: int
    hands: int = Field(description="The raised hands in `count`.")
    is_chosen: bool


class CountModel(BaseModel):
    """The votes for a part of the figure, or for a value of a slider."""

    control: str
    value: int | None = None
    count: int
    is_chosen: bool


class MarkModel(BaseModel):
    """A candidate's letter on a part of the figure, or at a value of a slider."""

    control: str
    value: int | None = None
    letter: str


class VoteModel(BaseModel):
    """The vote on a step. Until it `is_shown`, only the teacher gets `counts`, `result` and the votes in `options`."""

    number: int = Field(description="Send it with each ballot, gesture and show of hands.")
    voted: int
    is_shown: bool
    is_closed: bool = Field(default=False, description="Without phones, hands are shown while they are counted.")
    is_by_hands: bool = Field(default=False, description="If no option has a letter, there is nothing to decide.")
    own: str = Field(default="", description="Your answer, in words.")
    options: list[OptionModel] = []
    counts: list[CountModel] = []
    marks: list[MarkModel] = []
    result: str = Field(default="", examples=["The class chooses “Reject”"], description="Empty without votes.")


def is_shown(room: Classroom, decision: Decision) -> bool:
    """Return whether the class sees the votes. Raised hands are no secret."""
    return decision.vote.is_closed or (bool(decision.vote.hands) and not room.host.world.tables.owners)


def describe_vote(room: Classroom, node: int | None = None, *, is_teacher: bool = False) -> VoteModel | None:
    """Return the vote as seen by a node's owner, by the teacher, or by default on the projector."""
    decision = room.share(find_decision)
    if decision is None:
        return None
    vote = decision.vote
    seen = VoteModel(number=vote.number, voted=vote.count().total(), is_shown=is_shown(room, decision))
    seen.is_closed = vote.is_closed
    seen.is_by_hands = is_by_hands(room)
    if node is not None and (ballot := vote.ballots.get(room.roster.get(node).id)):
        seen.own = name_answer(decision.step, ballot, is_brief=True)
    candidates = list_lettered(room, decision) if node is None else []
    seen.marks = _mark_candidates(decision, candidates)
    if not (seen.is_shown or is_teacher):
        seen.options = [_describe_option(decision, candidate.answer, candidates) for candidate in candidates]
        return seen
    choice = vote.find_choice(decision.step)
    if choice is not None:
        seen.result = RULES[choice.rule].format(answer=vote.name(decision.step, choice.answer))
    elif seen.voted:
        seen.result = f"A tie between {len(vote.list_leaders())} answers"
    if node is None:
        chosen = None if choice is None else choice.answer
        seen.options = _list_options(decision, candidates, chosen, is_teacher=is_teacher)
        seen.counts = _count_on_controls(decision, chosen)
    return seen


def _describe_option(decision: Decision, answer: Answer, candidates: list[Candidate]) -> OptionModel:
    """Return an answer without its votes."""
    unlettered = Candidate("", name_answer(decision.step, answer), answer)
    letter, label, _ = next((candidate for candidate in candidates if candidate.answer == answer), unlettered)
    values = to_entries(decision.step, answer)
    return OptionModel(values=values, label=label, letter=letter, count=0, hands=0, is_chosen=False)


def _list_options(
    decision: Decision, candidates: list[Candidate], chosen: Answer | None, *, is_teacher: bool
) -> list[OptionModel]:
    step = decision.step
    counts = decision.vote.count()
    hands = dict(decision.vote.hands)
    ruled = [chosen] if chosen else []
    answers = [candidate.answer for candidate in candidates]
    if is_teacher:  # in an order that stays while hands are counted
        answers = answers or _list_offered(decision)
        if decision.driver.is_touched:
            with suppress(ChainroomError):  # the teacher's figure has no whole answer
                answers.append(read_answer(step, decision.driver.list_entries()))
        answers += [*ruled, *counts]
    else:
        least = 2 if any(field.letters for field in step.input) else 1  # or anybody could write on the projector
        answers += [*ruled, *(answer for answer, count in counts.most_common() if count >= least or answer in hands)]
    options = []
    for answer in dict.fromkeys(answers):
        votes = {"count": counts[answer], "hands": hands.get(answer, 0), "is_chosen": answer == chosen}
        options.append(_describe_option(decision, answer, candidates).model_copy(update=votes))
    return options


def _list_offered(decision: Decision) -> list[Answer]:
    field, *others = decision.step.input
    if others or field.takes_several or (len(field.choices) > MAX_OFFERED and decision.step.figure):
        return []
    return [(key,) for key in field.choices]


# Counts on the figure -------------------------------------------------------------------------------------------------


def _mark_candidates(decision: Decision, candidates: list[Candidate]) -> list[MarkModel]:
    """Return the places of candidates that are one part or one value. Sets would cover the figure with letters."""
    field, *others = decision.step.input
    if others or field.takes_several:
        return []
    return [
        MarkModel(control=control.id, value=value, letter=candidate.letter)
        for candidate in candidates
        for control, value in _iter_controls_of(decision, candidate.answer)
    ]


def _count_on_controls(decision: Decision, chosen: Answer | None) -> list[CountModel]:
    counts = Counter[tuple[str, int | None]]()
    for answer, count in decision.vote.count().items():
        counts.update({(control.id, value): count for control, value in _iter_controls_of(decision, answer)})
    marked = {(control.id, value) for control, value in _iter_controls_of(decision, chosen)} if chosen else set()
    return [
        CountModel(control=control_id, value=value, count=count, is_chosen=(control_id, value) in marked)
        for (control_id, value), count in counts.items()
    ]


def _iter_controls_of(decision: Decision, answer: Answer) -> Iterator[tuple[Control, int | None]]:
    """Yield the picks that belong to an answer, and the sliders with its values."""
    entries = to_entries(decision.step, answer)
    for control in list_blank_controls(decision):
        if isinstance(control, Drag):
            with suppress(KeyError, ValueError):  # it is for looking around, or lacks this value
                entry = entries[control.key]
                yield control, control.stops.index(entry) if control.stops else int(entry)
        elif isinstance(control, Pick):
            field = _find_picked_input(decision, control)
            if field is not None and _contains(field, entries[field.key], control.sets[field.key]):
                yield control, None


def _find_picked_input(decision: Decision, pick: Pick) -> StepInput | None:
    """Return the input of which a pick is one value. Others only step on, or append a word."""
    fields = (field for field in decision.step.input if pick.sets.get(field.key))
    return next((field for field in fields if field.choices or pick.is_on is not None), None)


def _contains(field: StepInput, entry: str, picked: str) -> bool:
    return picked in entry.split() if field.takes_several else picked == entry
