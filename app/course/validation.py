"""Parsing a lesson's file. A faulty one is refused with all its mistakes and their lines."""

import re
from functools import lru_cache, partial
from pathlib import Path
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from app.base.commands import list_ids
from app.course.conditions import check_template, parse_condition
from app.course.dice import PLACEHOLDERS, fill
from app.course.goals import MEASURED_GOALS, Goal, read_defaults, read_parameter
from app.course.lesson import MAX_LETTERS, FigureTable, Lesson, LessonClaim, Step, StepInput, Story, Values, Wrong
from app.course.own_dice import list_names, roll_die, substitute
from app.course.playgrounds.playground import PLAYGROUNDS
from app.course.public import FIGURE_KEYS
from app.course.story import find_term
from app.course.subjects import get_fields, import_subject
from app.course.wording import KEYBOARD, fill_controls
from app.run.actions.language import parse_actions, parse_timed
from app.run.saves.starting import list_scenarios, read_shipped_scenario
from app.run.sharing import is_line
from chain.errors import ChainroomError, InvalidInput, format_value
from chain.scenario import apply_settings
from chain.schema import AlreadyReported, Incomplete, join_key, suggest
from chain.toml_reader import TomlReader
from chain.units import parse_span
from chain.wording import offer_choices, quote_value

COLUMN_BUTTON_LETTERS: Final = 21


class InvalidLesson(ChainroomError):
    """A faulty lesson file. The message has a line for each mistake, with its file and line."""


@lru_cache(maxsize=128)
def parse_lesson(text: str, path: Path, *, is_trusted: bool = False, is_checked: bool = False) -> Lesson:
    """Return the lesson in a file's text. Raises InvalidLesson.

    Of a trusted file, only the types are checked. Only for ``lesson check`` must its terms and claims quote its words,
    so that a reworded lesson can be played.
    """
    with TomlReader(InvalidLesson, text, path.name, name_key=_count_from_one) as reader:
        derived = {"name": path.stem, "fingerprint": "", "part": "", "exam": "", "revision": 1}
        lesson = reader.convert(reader.parse() | derived, Lesson)
        _convert_goals(reader, lesson)
        if not is_trusted:
            _check_lesson(reader, lesson, checks_quotations=is_checked)
    return lesson


def _count_from_one(key: str) -> str:
    """Return ``step 2, goal.says`` for ``step[1].goal.says``, as lessons count everywhere else."""
    return re.sub(r"\[(\d+)\]\.?", lambda index: f" {int(index[1]) + 1}, ", key).removesuffix(", ")


def _convert_goals(reader: TomlReader, lesson: Lesson) -> None:
    with reader.at("step"):
        for index, step in enumerate(lesson.step):
            with reader.at(f"step[{index}].goal"):
                _convert_parameters(reader, step.goal, f"step[{index}].goal")


def _check_lesson(reader: TomlReader, lesson: Lesson, *, checks_quotations: bool) -> None:
    """Check what the types can't express. Each ``at`` is one check, which is left out if it needs a faulty key."""
    with reader.at("begin"):
        parse_span(lesson.begin)
    shown = _check_dice(reader, lesson)
    with reader.at("seed"):
        lesson = _fill(lesson, lesson.seed, shown)
    _check_run(reader, lesson)
    with reader.at("story"):
        if lesson.story is not None:
            _check_story(reader, lesson, lesson.story)
    for key in ("question", "review"):
        with reader.at(f"{key}.right"):
            question = getattr(lesson, key)
            if question is not None and question.right > len(question.answers):
                raise InvalidLesson(f"there is no answer {question.right}, only {len(question.answers)}")
    with reader.at("notes"):
        for index, note in enumerate(lesson.notes):
            with reader.at(f"notes[{index}]"):
                parse_timed(note)
    with reader.at("step"):
        for index, step in enumerate(lesson.step):
            _check_step(reader, step, f"step[{index}]")
            _check_id(reader, lesson, index)
    with reader.at("step"):
        if lesson.is_exam and all(step.practice for step in lesson.step) and lesson.review is None:
            raise InvalidLesson("all steps are practice, so the exam needs a [review] for its point")
    with reader.at("wrong"):
        for index, wrong in enumerate(lesson.wrong):
            _check_wrong(reader, lesson, wrong, f"wrong[{index}]")
    with reader.at("claim"):
        for index, claim in enumerate(lesson.claim):
            _check_claim(reader, lesson, claim, f"claim[{index}]")
    if checks_quotations:
        _check_quotations(reader, lesson)


def _check_quotations(reader: TomlReader, lesson: Lesson) -> None:
    with reader.at("story.terms"):
        if story := lesson.story:
            for term in story.terms:
                if not any(find_term(term, paragraph) for paragraph in story.says):
                    raise InvalidLesson(f"the story doesn't use the term “{term}”")
    with reader.at("claim"):
        for index, claim in enumerate(lesson.claim):
            with reader.at(f"claim[{index}].says"):
                if reader.is_valid("question.right", "review.right"):  # it may quote a right answer
                    _check_quotation(lesson, claim.says)


def _check_story(reader: TomlReader, lesson: Lesson, story: Story) -> None:
    with reader.at("story.figure"):
        if story.figure:
            _check_figure(reader, lesson.step[0], story.figure, "story.figure")


def _check_run(reader: TomlReader, lesson: Lesson) -> None:
    with reader.at("scenario"):
        if not is_line(lesson.scenario) and lesson.scenario not in list_scenarios():
            sentence = (
                f"There is no scenario {quote_value(lesson.scenario)}. "
                f"{offer_choices(lesson.scenario, [*list_scenarios()])} You can also use a moment."
            )
            raise InvalidInput(
                "scenario", lesson.scenario, f"{', '.join(list_scenarios())}, or a moment", sentence=sentence
            )
    with reader.at("settings"):
        if reader.is_valid("scenario") and not is_line(lesson.scenario):
            apply_settings(read_shipped_scenario(lesson.scenario), lesson.settings)
    with reader.at("before"):
        _check_actions(reader, lesson.before, "before")


def _check_actions(reader: TomlReader, actions: tuple[str, ...], key: str) -> None:
    for index, action in enumerate(actions):
        with reader.at(f"{key}[{index}]"):
            parse_actions([action])


def _check_dice(reader: TomlReader, lesson: Lesson) -> Values:
    """Return what the lesson's own dice show on its seed. A faulty one ends the checks, since any may depend on it."""
    taken = {*(placeholder.strip("{}") for placeholder in PLACEHOLDERS), *KEYBOARD.controls}
    with reader.at("step"):
        taken |= {field.key for step in lesson.step for field in step.input}
    shown: Values = {}
    for name, die in lesson.dice.items():
        with reader.at(join_key("dice", name)):
            for placeholder in list_names(name, die):
                if placeholder in taken or placeholder in shown or not re.fullmatch(r"[a-z_]+", placeholder):
                    allowed = "lower-case letters and underscores, and no name of an input, a command or another die"
                    sentence = f"The name can't be {quote_value(placeholder) or 'empty'}. It must be {allowed}."
                    raise InvalidInput("name", placeholder, allowed, sentence=sentence)
            shown |= roll_die(name, die, lesson.seed, shown)
            continue
        raise AlreadyReported
    return shown


def _fill(value: Any, seed: int, shown: Values) -> Any:
    """Return a lesson, or a part of one, with its placeholders filled in."""
    fill_part = partial(_fill, seed=seed, shown=shown)
    match value:
        case Incomplete():
            return value.map_values(fill_part)
        case msgspec.Struct():
            return replace(value, **{name: fill_part(getattr(value, name)) for name in value.__struct_fields__})
        case tuple() | list():
            return type(value)(map(fill_part, value))
        case dict():
            return {fill_part(key): fill_part(entry) for key, entry in value.items()}
        case str() if "{" in value:
            return fill(substitute(value, shown), seed)
    return value


def _check_id(reader: TomlReader, lesson: Lesson, index: int) -> None:
    with reader.at(f"step[{index}].id"):
        *earlier, own = (step.id for step in lesson.step[: index + 1])
        if own and own in earlier:
            raise InvalidLesson(f"step {earlier.index(own) + 1} already has the id '{own}'")


def _check_step(reader: TomlReader, step: Step, key: str) -> None:
    for name in ("text", "task"):
        with reader.at(f"{key}.{name}"):
            _check_length(step, getattr(step, name))
    with reader.at(f"{key}.hints"):
        for index, hint in enumerate(step.hints):
            with reader.at(f"{key}.hints[{index}]"):
                _check_length(step, hint)
    with reader.at(f"{key}.goal"):
        if step.goal.get("is") in (*MEASURED_GOALS,):
            _check_measured(reader, step.goal, f"{key}.goal")
    with reader.at(f"{key}.show"):
        _check_actions(reader, step.show, f"{key}.show")
    with reader.at(f"{key}.setback"):
        for index, setback in enumerate(step.setback):
            with reader.at(f"{key}.setback[{index}].holds"):
                parse_condition(setback.holds)
            with reader.at(f"{key}.setback[{index}].says"):
                check_template(setback.says)
            with reader.at(f"{key}.setback[{index}].claim"):
                parse_condition(setback.claim or "True")
    with reader.at(f"{key}.input"):
        for index, field in enumerate(step.input):
            with reader.at(f"{key}.input[{index}].shows"):
                check_template(field.shows)
            _check_input(reader, step, field, f"{key}.input[{index}]")
    _check_button(reader, step, key)
    _check_figures(reader, step, key)


def _check_input(reader: TomlReader, step: Step, field: StepInput, key: str) -> None:
    with reader.at(f"{key}.letters"):
        if field.letters and not (step.figure and step.is_puzzle):  # in ``do``, a text could be any action
            raise InvalidLesson("only a puzzle with a figure can take a text")
    with reader.at(f"{key}.most"):
        if field.takes_several and not step.figure:
            raise InvalidLesson("several choices can only be picked on a figure")
        if field.takes_several and not field.least <= min(field.most, len(field.choices)):
            raise InvalidLesson("'least' must not exceed 'most', or the number of choices")
    with reader.at(f"{key}.start"):
        check_template(field.start)


def _check_figures(reader: TomlReader, step: Step, key: str) -> None:
    """Check the subjects, and that each input can be filled on them."""
    filled: set[str] = set()
    for name in FIGURE_KEYS:
        with reader.at(f"{key}.{name}"):
            if table := getattr(step, name):
                filled |= _check_figure(reader, step, table, f"{key}.{name}")
    with reader.at(f"{key}.figure"):
        if not step.figure and (step.beside or step.afterwards):
            raise InvalidLesson("'beside' and 'afterwards' need a 'figure'")
        is_by_hand = (step.opens or step.keys) and step.goal["is"] != "payment"  # a class pays without the figure
        if step.figure and (is_by_hand or "page" in step.goal or step.goal["is"] == "answer"):
            raise InvalidLesson("a step on a figure opens no other page, so leave out 'opens', 'keys' and 'page'")
        if step.figure and not step.button:
            raise InvalidLesson("a step on a figure needs a label for its button")
        missing = [field.key for field in step.input if field.key not in filled]
        if step.figure and missing and reader.is_valid(*(f"{key}.{name}" for name in FIGURE_KEYS)):
            raise InvalidLesson(f"no part of the figure fills the input '{missing[0]}'")


def _check_figure(reader: TomlReader, step: Step, table: FigureTable, key: str) -> set[str]:
    """Check the table of a figure, and return the inputs that it fills."""
    subject = reader.convert(get_fields(table), import_subject(table), key)
    subject.check_keys()
    keys = set(subject.iter_inputs())
    known = [field.key for field in step.input]
    if unknown := sorted(keys.difference(known)):
        raise InvalidInput("input", unknown[0], ", ".join(known) or "none in this step", choices=known)
    return keys


def _convert_parameters(reader: TomlReader, goal: dict[str, Any], key: str) -> None:
    """Give a goal's parameters their types, which depend on its name."""
    read_defaults(goal)
    for name in [name for name in goal if name != "is"]:
        with reader.at(join_key(key, name)):
            goal[name] = read_parameter(goal, name)


def _check_measured(reader: TomlReader, goal: Goal, key: str) -> None:
    with reader.at(f"{key}.holds"):
        parse_condition(str(goal.get("holds", "")))
    with reader.at(f"{key}.says"):
        if not goal.get("says"):
            raise InvalidLesson("write a sentence that says what has happened")
        check_template(str(goal["says"]))
    with reader.at(f"{key}.page"):
        pages = [playground.key for playground in PLAYGROUNDS]
        if "page" in goal and goal["page"] not in pages:
            raise InvalidInput("page", goal["page"], choices=pages)


def _check_length(step: Step, text: str) -> None:
    excess = fill_controls(text)[MAX_LETTERS:]
    if excess and not step.figure:
        raise InvalidLesson(f"without a figure, a text may have {MAX_LETTERS} letters, so “{excess}” doesn't fit")


def _check_button(reader: TomlReader, step: Step, key: str) -> None:
    with reader.at(f"{key}.button"):
        if not step.button and (step.input or step.do or step.opens or step.keys or step.goal.get("is") == "puzzle"):
            raise InvalidLesson("this step needs a label for its button")
        if not step.figure and len(step.button) > COLUMN_BUTTON_LETTERS:
            raise InvalidLesson(f"without a figure, a button has room for {COLUMN_BUTTON_LETTERS} letters")
    with reader.at(f"{key}.opens"):
        commands = list_ids()
        if step.opens and step.opens not in commands:
            raise InvalidLesson(f"there is no command '{format_value(step.opens)}'{suggest(step.opens, commands)}")
    with reader.at(f"{key}.goal"):
        if step.goal.get("is") == "puzzle" and not (step.input or "page" in step.goal):
            raise InvalidLesson("a puzzle needs a playground as its 'page', or a form")
    with reader.at(f"{key}.solution"):
        _check_values(reader, step, step.solution, f"{key}.solution")
    with reader.at(f"{key}.do"):
        usual = {field.key: _list_samples(field)[0] for field in step.input}
        parse_actions(step.build_actions(usual))
        for field in step.input:
            for entry in _list_samples(field):
                parse_actions(step.build_actions(usual | {field.key: entry}))


def _list_samples(field: StepInput) -> list[str]:
    """Return entries that use each choice of an input."""
    keys = [*field.choices]
    if field.takes_several:
        return [" ".join((keys * 2)[first : first + max(1, field.least)]) for first in range(len(keys))]
    return keys or ["" if field.letters else str(field.min)]


def _check_values(reader: TomlReader, step: Step, values: Values, key: str) -> None:
    """Check what an author enters in a step's form. Values that depend on the run or its dice are checked there."""
    for name, value in values.items():
        with reader.at(join_key(key, name)):
            check_template(value)
    for field in step.input:
        with reader.at(f"{key}.{field.key}"):
            entry = values.get(field.key, field.start)
            if "{" not in entry:
                field.read(entry)


def _check_wrong(reader: TomlReader, lesson: Lesson, wrong: Wrong, key: str) -> None:
    with reader.at(f"{key}.do"):
        _check_actions(reader, wrong.do, f"{key}.do")
    with reader.at(f"{key}.step"):
        if wrong.step > len(lesson.step) or (wrong.values and not wrong.step):
            raise InvalidLesson(f"name the step that it is for, from 1 to {len(lesson.step)}")
        if wrong.values:
            _check_values(reader, lesson.step[wrong.step - 1], wrong.values, f"{key}.values")


def _check_claim(reader: TomlReader, lesson: Lesson, claim: LessonClaim, key: str) -> None:
    with reader.at(key):
        if bool(claim.holds) == bool(claim.source):
            raise InvalidLesson("a claim needs either 'holds', for the simulation, or 'source', for real systems")
    with reader.at(f"{key}.given"):
        if claim.given and (claim.do or claim.values):
            raise InvalidLesson("what is 'given' is so without anybody acting, so it has neither 'do' nor 'values'")
    with reader.at(f"{key}.after"):
        if (claim.after or 0) > len(lesson.step):
            raise InvalidLesson(f"there is no step {claim.after}")
        if claim.values and claim.after is not None and claim.after < len(lesson.step):
            _check_values(reader, lesson.step[claim.after], claim.values, f"{key}.values")
        elif claim.values:
            reader.refuse(f"{key}.values", "values are for the next step, so 'after' must name an earlier one")
    with reader.at(f"{key}.holds"):
        parse_condition(claim.holds or "True")
    with reader.at(f"{key}.do"):
        _check_actions(reader, claim.do, f"{key}.do")
    with reader.at(f"{key}.settings"):
        if claim.settings and reader.is_valid("scenario", "settings") and not is_line(lesson.scenario):
            apply_settings(read_shipped_scenario(lesson.scenario), (*lesson.settings, *claim.settings))
    with reader.at(f"{key}.wait"):
        parse_span(claim.wait)
    with reader.at(f"{key}.lasts"):
        parse_span(claim.lasts or "0s")


def _check_quotation(lesson: Lesson, says: str) -> None:
    quote = re.compile(rf"(^|[.?!:][”)]? ){re.escape(says)}($|(?<=[.?!”)]) )")
    if not any(quote.search(statement) for statement in lesson.iter_statements()):
        raise InvalidLesson(f"the lesson doesn't say “{says}”. Quote a right answer or whole sentences")
