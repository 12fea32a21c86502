"""A lesson: a TOML file with texts, a run, goals and claims. docs/lessons.md is the reference for authors."""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from typing import Annotated, Any, Final, Literal

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.course.dice import PLACEHOLDERS, fill
from app.course.editions import Vocabulary, find_written_edition, get_edition
from app.course.own_dice import Die, fill_json, roll_dice, substitute
from app.course.wording import KEYBOARD, ONLOOKER, PHONE, Reader, Voice, fill_controls
from app.run.actions.language import parse_timed
from app.run.sharing import is_line, read_line
from chain.errors import InvalidInput
from chain.randomness import draw_bytes
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION
from chain.units import MINUTE

Short = Annotated[str, Meta(min_length=1, max_length=100)]
MAX_LETTERS: Final = 180
Text = Annotated[str, Meta(min_length=1, max_length=MAX_LETTERS)]
Long = Annotated[str, Meta(min_length=1, max_length=400)]
Paragraph = Annotated[str, Meta(min_length=1, max_length=700)]
Id = Annotated[str, Meta(pattern=r"^[a-z0-9-]{0,40}\Z", description="up to 40 lower-case letters, digits and hyphens")]
Values = dict[str, str]
FigureTable = dict[str, Any]
"""``is`` and ``of`` name a subject in app/course/subjects; the other keys are its fields."""


class Question(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A question with one right answer."""

    ask: Text
    answers: Annotated[tuple[Short, ...], Meta(min_length=2, max_length=4)]
    right: Annotated[int, Meta(ge=1, le=4)]
    """The number of the right answer, from 1."""
    reveal: Long
    """Why the right answer is right."""
    misconception: Annotated[str, Meta(max_length=400)] = ""
    """A common wrong belief; for the teacher."""

    @property
    def right_answer(self) -> str:
        """The text of the right answer."""
        return self.answers[self.right - 1]

    def shuffle(self, seed: int, label: str) -> Question:
        """Return the question with its answers in an order that depends on a seed and a label, but not on wording."""
        order = sorted(range(len(self.answers)), key=lambda index: draw_bytes(seed, 8, "lesson", label, index))
        answers = tuple(self.answers[index] for index in order)
        return replace(self, answers=answers, right=order.index(self.right - 1) + 1)


class Story(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The page that opens a lesson."""

    says: Annotated[tuple[Long, ...], Meta(min_length=1, max_length=4)]
    """A few plain sentences, each a paragraph."""
    terms: tuple[Short, ...] = ()
    """The new words that they explain."""
    figure: FigureTable = {}
    """The picture; by default that of the first step."""


class Choice(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An option of a step's form."""

    label: str
    value: str | None = None
    """What it stands for in the step's actions and conditions; by default its key."""


class StepInput(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a step asks for: a whole number in a range, one or several of some choices, or a text."""

    key: Annotated[str, Meta(pattern=r"^[a-z_]+$", description="lower-case letters and underscores, in quotes")]
    label: Short
    min: int = 0
    max: int = 100
    choices: dict[str, Choice | str] = {}
    """The options by their keys. In the short form, the key is also the label, and the text is the value."""
    shows: Annotated[str, Meta(max_length=400)] = ""
    """What the learner has to judge, above the label. It may contain measurements, taken when the step began."""
    least: Annotated[int, Meta(ge=0, le=32)] = 1
    most: Annotated[int, Meta(ge=1, le=32)] = 1
    """How many of the choices can be picked on a figure. The entry is their keys in that order, separated by spaces."""
    letters: Annotated[int, Meta(ge=0, le=200)] = 0
    """If not 0, the entry is any text up to this length. Only a puzzle on a figure can have one."""
    start: Annotated[str, Meta(max_length=400)] = ""
    """The entry with which a figure begins. It may contain measurements."""

    @property
    def takes_several(self) -> bool:
        """Whether its entry is a list of choices."""
        return bool(self.choices) and (self.least, self.most) != (1, 1)

    @property
    def labels(self) -> Values:
        """The label of each choice, by its key."""
        return {key: key if isinstance(choice, str) else choice.label for key, choice in self.choices.items()}

    @property
    def meanings(self) -> Values:
        """What each choice stands for, by its key."""
        values = {key: choice if isinstance(choice, str) else choice.value for key, choice in self.choices.items()}
        return {key: key if value is None else value for key, value in values.items()}

    def parse(self, text: str) -> str:
        """Return the key of a choice, or a number. Labels and values name choices, too. Raises InvalidInput."""
        if self.letters:
            if len(text) > self.letters:
                raise InvalidInput(
                    self.key,
                    text,
                    f"up to {self.letters} characters",
                    is_key=True,
                    phrase=f"up to {self.letters} characters long",
                )
            return text
        if self.takes_several:
            keys = text.split()
            if not (self.least <= len(keys) == len({*keys} & {*self.choices}) <= self.most):
                raise InvalidInput(
                    self.key, text, f"{self.least} to {self.most} of {', '.join(self.choices)}", is_key=True
                )
            return " ".join(keys)
        if not self.choices:
            if not (re.fullmatch(r"-?[0-9]{1,18}", text.strip()) and self.min <= int(text) <= self.max):
                allowed = f"a whole number from {self.min} to {self.max}"
                raise InvalidInput(self.key, text, allowed, is_key=True, sentence=self._explain_empty_range())
            return str(int(text))
        if text in self.choices:
            return text
        for key, name in (*self.labels.items(), *self.meanings.items()):
            if name == text:
                return key
        raise InvalidInput(self.key, text, is_key=True, choices=self.choices)

    def _explain_empty_range(self) -> str:
        """Say that no number lies in the range, or return an empty string if some do."""
        if self.min <= self.max:
            return ""
        return f"No number fits this input, since its min ({self.min}) is above its max ({self.max}). Change one."

    def read(self, text: str) -> str:
        """Return what an entry stands for. Raises InvalidInput."""
        return self._translate(text, self.meanings, " ")

    def get_label(self, text: str) -> str:
        """Return an entry as the learner sees it. Raises InvalidInput."""
        return self._translate(text, self.labels, ", ")

    def _translate(self, text: str, words: Values, separator: str) -> str:
        entry = self.parse(text)
        return separator.join(words[key] for key in entry.split()) if self.takes_several else words.get(entry, entry)


class Setback(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A way in which an attempt at a step can fail."""

    holds: str
    says: Long
    claim: str = ""
    """A condition that tests the sentence whenever ``lesson check`` meets it."""
    source: str = ""
    """The source of the sentence, in place of a claim, if it is about real systems."""


class Step(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One idea and one task."""

    text: Annotated[str, Meta(max_length=400)]
    """The idea. Like ``task`` and ``hints``, it may have placeholders."""
    task: Long
    goal: dict[str, str | int | Values]
    """``is`` names a goal in app/course/goals.py; the other keys are its parameters."""
    id: Id = ""
    """Its name, wherever it stands in its lesson."""
    show: tuple[str, ...] = ()
    """The solution as actions, each with its time since the step began."""
    solution: Values = {}
    """The solution as values for the step's form, or for the fields of a playground."""
    hints: tuple[Long, ...] = ()
    keys: Annotated[str, Meta(max_length=400)] = ""
    """What to press and type after the button, for the last hint of a step that has no form."""
    one_for_all: bool = False
    """Whether one person does it for the whole class."""
    button: Annotated[str, Meta(max_length=40)] = ""
    """The label of the step's button; below a figure, ``{key}`` is an entry. Without one, the task names the keys."""
    opens: str = ""
    """The command in app/base/commands.py that the button runs first."""
    input: Annotated[tuple[StepInput, ...], Meta(max_length=4)] = ()
    do: tuple[str, ...] = ()
    """The actions of the button, in which ``{key}`` stands for the value of an input."""
    speed: Annotated[float, Meta(ge=0, le=10_000)] = 0
    """The speed at which the button starts the clock; 0 keeps the present one."""
    allowed: tuple[str, ...] | None = None
    """The engine's commands that the learner may use; None allows all."""
    setback: tuple[Setback, ...] = ()
    figure: FigureTable = {}
    """What the step is played on."""
    beside: FigureTable = {}
    """A small second figure."""
    afterwards: FigureTable = {}
    """The figure that replaces ``figure`` and ``beside`` once the entries are committed."""
    practice: bool = False
    """Whether it has no point to earn or lose: it is only watched, or the learner is meant to fail or to search."""
    predict: bool = False
    """Whether its figures show no outcome before the commit."""

    @property
    def is_either_or(self) -> bool:
        """Whether its whole answer is one of two choices."""
        return [(len(field.choices), field.takes_several) for field in self.input] == [(2, False)]

    @property
    def is_puzzle(self) -> bool:
        """Whether the learner's values are judged at once, without the clock."""
        return self.goal["is"] == "puzzle"

    @property
    def is_asked(self) -> bool:
        """Whether it is completed by an answer, which doesn't change the run."""
        return self.goal["is"] in ("answer", "puzzle")

    @property
    def needs_program(self) -> bool:
        """Whether it takes a playground or a page that a class doesn't have."""
        if self.is_puzzle:
            return bool(self.goal.get("page") or self.opens)
        return self.goal["is"] in ("answer", "refused", "shared")

    @property
    def is_personal(self) -> bool:
        """Whether each student in a class does it, rather than the teacher."""
        return self.goal["is"] in ("contract", "payment")

    @property
    def is_manual(self) -> bool:
        """Whether the learner does it with the program's own pages and forms."""
        return bool(self.show or self.keys or not self.button)

    def fill_entries(self, text: str, entered: Values) -> str:
        """Return a text, such as the button's label, with the entries that it names as far as they are made."""
        for field in self.input:
            shown = ""
            with suppress(InvalidInput):
                shown = field.get_label(entered.get(field.key, ""))
            text = text.replace(f"{{{field.key}}}", shown or "…")
        return text

    def fill_button(self, entered: Values) -> str:
        """Return the label of the button."""
        return self.fill_entries(self.button, entered)

    def is_complete(self, entered: Values) -> bool:
        """Return whether some entries fill all inputs."""
        try:
            self.parse_entries(entered)
        except InvalidInput:
            return False
        # An empty entry would pass for a choice that stands for no action.
        return all(entered.get(field.key) for field in self.input if field.choices and field.least)

    def parse_entries(self, entered: Values) -> Values:
        """Return what the learner has entered, with the keys of choices. Raises InvalidInput."""
        return entered | {field.key: field.parse(entered.get(field.key, "")) for field in self.input}

    def read_values(self, entered: Values) -> Values:
        """Return the values that the learner's entries stand for. Raises InvalidInput."""
        return entered | {field.key: field.read(entered.get(field.key, "")) for field in self.input}

    def build_actions(self, entered: Values) -> list[str]:
        """Return the actions of the button for what the learner has entered. Raises InvalidInput.

        A choice may stand for several actions, separated by semicolons, or for none. One without a time of its own
        follows the one before it at once.
        """
        values = self.read_values(entered)
        actions = []
        for action in self.do:
            text = action
            for field in self.input:
                text = text.replace(f"{{{field.key}}}", values[field.key])
            at = "0s"
            for part in text.split(";"):
                words = part.split()
                if words and words[0][0].isdigit():
                    at = words.pop(0)
                if words:
                    actions.append(" ".join((at, *words)))
        return actions


class Wrong(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A wrong solution, which must not reach the goals. Doing nothing is always tested."""

    name: Short
    do: tuple[str, ...] = ()
    answers: tuple[str, ...] = ()
    """The typed answers, one per step."""
    step: Annotated[int, Meta(ge=0)] = 0
    """The step that it must not complete, after the right solution of the earlier ones; 0 for the whole lesson."""
    values: Values = {}
    """The entries for the form or playground of that step."""


class LessonClaim(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A statement in the lesson, with the condition that tests it or the source that supports it."""

    says: Long
    """A whole answer, or whole sentences, exactly as the lesson has them."""
    holds: str = ""
    """A condition on the measurements of app/course/measurements."""
    source: str = ""
    """The source of a statement about real systems."""
    after: Annotated[int, Meta(ge=0)] | None = None
    """The number of steps that are solved first; None for all."""
    values: Values = {}
    """The entries for the form or playground of the next step."""
    do: tuple[str, ...] = ()
    """Further actions."""
    settings: tuple[str, ...] = ()
    """Changes to the lesson's scenario."""
    wait: str = "0s"
    """Time from the last action until the condition must hold."""
    lasts: str = ""
    """For how long it must then keep holding; empty for the default of app/course/claims.py."""
    percent: Annotated[int, Meta(gt=50, le=100)] = 100
    """Share of the seeds on which it must hold."""
    given: bool = False
    """Whether it states what is so without anybody acting. Any other claim must be false when nothing is done."""


class Objective(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One of the objectives of a unit."""

    unit: str
    number: int
    """Its position in the unit's list, from 1."""


class Lesson(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A lesson's file."""

    title: Short
    idea: Text
    step: Annotated[tuple[Step, ...], Meta(min_length=1, max_length=12)]
    story: Story | None = None
    notes: tuple[Long, ...] = ()
    """Notes for the teacher, each with its minute: ``3m Ask who is right.``"""
    question: Question | None = None
    """The question that is guessed before the first step, and answered after the last one."""
    review: Question | None = None
    """The question that is asked after the last step."""
    background: Annotated[tuple[Paragraph, ...], Meta(max_length=4)] = ()
    """What real systems do, for the learner to read at the end."""
    kind: Literal["lesson", "challenge", "project", "exam"] = "lesson"
    counts_tries: bool = False
    """Whether any setback makes the mark “with retries”. Where there are points, a wrong first answer does anyway."""
    rules: Annotated[int, Meta(ge=OLDEST_RULES_VERSION, le=RULES_VERSION)] | None = None
    """The rules version that it was written for; if None, that of the edition whose words it uses."""
    scenario: str = "classroom"
    """A shipped scenario, or a copied moment, which includes its seed and commands."""
    seed: int = 1
    random_seed: bool = False
    """Whether each start outside homework gets another seed, even if the texts have no dice."""
    dice: Annotated[dict[str, Die], Meta(max_length=40)] = {}
    settings: tuple[str, ...] = ()
    before: tuple[str, ...] = ()
    """Actions before the lesson begins, each with its time."""
    begin: str = "30s"
    """When the lesson begins."""
    wrong: tuple[Wrong, ...] = ()
    claim: tuple[LessonClaim, ...] = ()
    words: str = ""
    """What people who look for this lesson may type."""
    number: int | None = None
    """Position in the list. For lessons of the course, it follows from the units."""
    part: str = ""
    """The title of its unit; empty outside the course."""
    exam_name: str = msgspec.field(default="", name="exam")
    """The exam of the course whose task it is; empty for any other lesson."""
    objective: Objective | None = None
    """What it examines, if it is such a task."""
    name: str = ""
    """The name of the file without ``.toml``."""
    fingerprint: str = ""
    """The hash of a file that was opened by its path; empty for a lesson that was found by its name."""
    revision: int = 1
    """The revision of the course that it was read from, and that its runs name (app/course/editions)."""

    @property
    def is_exam(self) -> bool:
        """Whether it gives no hints, and takes one answer for each step."""
        return self.kind == "exam"

    @property
    def is_task(self) -> bool:
        """Whether it is one task of an exam of the course. Unlike a teacher's exam, it ends with its first answer."""
        return bool(self.exam_name)

    @property
    def needs_program(self) -> bool:
        """Whether some steps can't be done on the page of a class, although they have a task there."""
        steps = (step for step in self.step if fill_controls(step.task, PHONE))
        return any(step.needs_program for step in steps)

    @property
    def uses_dice(self) -> bool:
        """Whether its tasks have words, digits or dice that are drawn from the seed."""
        text = msgspec.json.encode(self.step).decode()
        is_rolled = any("roll" in (step.goal.get("press"), step.solution.get("press")) for step in self.step)
        is_hidden = any("{=" in value for step in self.step for value in step.solution.values())
        has_placeholders = any(placeholder in text for placeholder in PLACEHOLDERS)
        return bool(self.dice) or self.random_seed or is_rolled or is_hidden or has_placeholders

    @property
    def vocabulary(self) -> Vocabulary:
        """The words that decide what happens in its run."""
        bare = Step("", "", {})
        keys = [key for key in Step.__struct_fields__ for step in self.step if getattr(step, key) != getattr(bare, key)]
        actions = [*self.before, *(action for step in self.step for action in step.show)]
        return Vocabulary(
            step_keys=set(keys),
            goals={str(step.goal["is"]) for step in self.step},
            scenarios={self.scenario},
            actions={parse_timed(action)[1].partition(" ")[0] for action in actions},
        )

    def iter_statements(self) -> Iterator[str]:
        """Yield the texts that the lesson presents as true."""
        yield self.idea
        yield from self.story.says if self.story else ()
        for question in filter(None, (self.question, self.review)):
            yield from (question.right_answer, question.reveal, question.misconception)
        for step in self.step:
            yield from (step.text, step.task, *step.hints, str(step.goal.get("says", "")))
            yield from (setback.says for setback in step.setback)
        yield from (note.partition(" ")[2] for note in self.notes)
        yield from self.background


# Its texts -------------------------------------------------------------------------------------------------------


def _get_voice(reader: Reader, step: Step | None = None) -> Voice:
    if reader is Reader.CLASS_TERMINAL and step is not None and not step.is_personal:
        return ONLOOKER
    return PHONE if reader is Reader.CLASS else KEYBOARD


def fill_dice(lesson: Lesson, text: str, seed: int, rules_version: int) -> str:
    """Return one of a lesson's texts with all that is drawn from a seed filled in."""
    return fill(substitute(text, roll_dice(lesson.dice, seed)), seed, rules_version) if "{" in text else text


def roll_lesson(lesson: Lesson, seed: int, rules_version: int = RULES_VERSION) -> Lesson:
    """Return a lesson with all that is drawn from a seed filled in. Raises InvalidInput."""
    text = fill_json(msgspec.json.encode(replace(lesson, dice={})).decode(), roll_dice(lesson.dice, seed))
    try:
        return msgspec.json.decode(fill(text, seed, rules_version), type=Lesson)
    except msgspec.ValidationError as error:
        sentence = f"The dice of seed {seed} don't fit the texts ({error})."
        raise InvalidInput(
            "dice", f"those of seed {seed}", f"only such as fit the texts ({error})", sentence=sentence
        ) from None


def adapt_lesson(lesson: Lesson, seed: int, rules_version: int, reader: Reader) -> Lesson:
    """Return a lesson with the values of a run, shuffled answers, and only the steps that have a task for a reader."""
    lesson = roll_lesson(lesson, seed, rules_version)
    steps = tuple(step for step in lesson.step if fill_controls(step.task, _get_voice(reader, step)))
    if reader.is_in_class:  # what each person does happens in their own wallet
        steps = tuple(
            replace(step, figure={}, beside={}, afterwards={}) if step.is_personal else step for step in steps
        )
    if not get_edition(rules_version).shuffles_answers:
        return replace(lesson, step=steps)
    question = lesson.question and lesson.question.shuffle(seed, f"guess {lesson.name}")
    review = lesson.review and lesson.review.shuffle(seed, f"review {lesson.name}")
    return replace(lesson, step=steps, question=question, review=review)


def name_controls(lesson: Lesson, reader: Reader) -> Lesson:
    """Return a lesson with the names of a reader's keys or buttons filled in."""
    fill_own = partial(fill_controls, voice=_get_voice(reader))
    steps = []
    for step in lesson.step:
        text, task = (fill_controls(words, _get_voice(reader, step)) for words in (step.text, step.task))
        steps.append(replace(step, text=text, task=task, hints=(*map(fill_own, step.hints),), keys=fill_own(step.keys)))
    return replace(lesson, step=(*steps,), notes=(*map(fill_own, lesson.notes),))


def choose_rules(lesson: Lesson) -> int:
    """Return the rules version of a lesson's new runs: the one that it was written for."""
    if is_line(lesson.scenario):
        return read_line(lesson.scenario).simulation.rules_version
    return lesson.rules or find_written_edition(roll_lesson(lesson, lesson.seed).vocabulary).rules


def fill_lesson(lesson: Lesson, seed: int, reader: Reader = Reader.TERMINAL) -> Lesson:
    """Return a lesson as someone reads it in a new run with a seed."""
    return name_controls(adapt_lesson(lesson, seed, choose_rules(lesson), reader), reader)


def format_notes(lesson: Lesson) -> list[str]:
    """Return the teacher's notes for a filled-in lesson: the misconception, then what to say at which minute."""
    notes = (parse_timed(note) for note in lesson.notes)
    questions = filter(None, (lesson.question, lesson.review))
    return [
        *(f"What many believe: {question.misconception}" for question in questions if question.misconception),
        *(f"Minute {at_us // MINUTE}: {text}" for at_us, text in notes),
    ]
