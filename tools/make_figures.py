"""Write docs/figures.md, the gallery of figures: ``python tools/make_figures.py``.

A subject's entry has its docstrings, and the first step of the course that uses it: its lines, and what they draw.
"""

import ast
import json
import re
import sys
from collections.abc import Iterator
from inspect import getsource
from itertools import pairwise, product
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec
import tomli

from app.course.catalogue import find_lessons, iter_lessons, read_lesson
from app.course.editions import find_present_revision, get_frozen_folder, list_frozen_revisions
from app.course.gestures import build_moment, list_story_figures
from app.course.lesson import Lesson
from app.course.own_dice import fill_json, roll_dice
from app.course.public import FIGURE_KEYS, read_public
from app.course.solving import copy_run, iter_solution, play_entries
from app.course.subjects import import_subject, read_subject
from app.course.subjects.subject import BaseSubject
from app.figures.model import Figure
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.pens import PEN_RULES

PAGE: Final = Path(__file__).resolve().parents[1] / "docs" / "figures.md"
HEAD: Final = """# Figures

To give a [step of your lesson](lessons.md#figures) a figure, find one here, copy its lines, and change them. The first
ones suit any subject. The others follow by kind, and most of them show one thing about blockchains.

Each entry has the lines of a lesson in the course, with its dice filled in, and what they draw in a terminal for its
solution. The page and the projector draw the same data. An entry ends with the [tags](lessons.md#claims-about-figures)
that claims can test, if it has any. This page is made by `tools/make_figures.py`."""
GENERAL_HEAD: Final = """## For any subject

These figures draw your own words and formulas, and need nothing from the simulation. The guide has
[complete steps](lessons.md#two-figures-for-any-subject) for the first two."""
GENERAL: Final = (
    ("flows", "cast"),
    ("tally", "margin"),
    ("chart", "formula"),
    ("chart", "guess"),
    ("tally", "amounts"),
    ("tree", "layers"),
)
"""The subjects with which the gallery begins, each after its kind."""
STORY: Final = "story"
FROM_STORIES: Final = (("flows", "cast"),)
"""The subjects whose steps need so many conditions that a story's picture is easier to copy."""
SIZE: Final = (78, 16)
BEFORE_COMMIT: Final = ("wallet",)
"""The kinds that have more to show before their entries are committed."""
FILLED: Final = [bool(pen.background) for pen in PEN_RULES.values()]
"""By pen number: whether it has a background, which plain text has to show in another way."""


class Example(NamedTuple):
    """A step that uses a subject."""

    lesson: Lesson
    index: int
    key: str
    """``figure``, ``beside`` or ``afterwards``; ``STORY`` for the picture of the lesson's story."""


def find_example(kind: str, name: str) -> Example:
    """Return the first step of the course with a subject; as its main figure, if there is one.

    A subject that the course no longer uses is shown from a frozen lesson.
    """
    present = [lesson for lesson in iter_lessons() if lesson.part]
    folders = map(get_frozen_folder, reversed(list_frozen_revisions()))
    frozen = [read_lesson(path) for folder in folders for path in sorted(folder.glob("*.toml"))]
    keys = () if (kind, name) in FROM_STORIES else FIGURE_KEYS
    for lessons, key in product((present, frozen), keys):
        for lesson in lessons:
            for index, step in enumerate(lesson.step):
                table = getattr(step, key)
                if (table.get("is"), table.get("of")) == (kind, name):
                    return Example(lesson, index, key)
    for lesson in present:
        if lesson.story and (lesson.story.figure.get("is"), lesson.story.figure.get("of")) == (kind, name):
            return Example(lesson, 0, STORY)
    raise SystemExit(f"No lesson of the course shows {kind} of {name}.")


def build_figure(example: Example) -> Figure:
    """Return an example's figure with the solution entered, and played to its end."""
    solved = next(run for run in iter_solution(example.lesson) if len(run.progress.reached) == example.index)
    run = copy_run(example.lesson, solved)
    if example.key == STORY:
        return list_story_figures(run)[0]
    step = run.progress.step
    run.leave_moment()
    run.enter(run.progress.fill_values(step.solution, run.world, run.session.now_us))
    if example.key == "afterwards" or not (step.afterwards or step.figure["is"] in BEFORE_COMMIT):
        play_entries(run)
    return read_subject(getattr(step, example.key)).build(build_moment(run))


def draw(figure: Figure) -> str:
    """Return a figure as plain text, above its sentence."""
    canvas = Canvas(*SIZE)
    paint_figure(canvas, figure)
    lines = []
    for cells, pens in zip(canvas.rows, canvas.pens, strict=True):
        line = "".join("░" if cell == " " and FILLED[pen] else cell for cell, pen in zip(cells, pens, strict=True))
        lines.append(re.sub(r"(?<=[^░ ])░(?=[^░ ])", " ", line).rstrip())
    picture = "\n".join(lines).strip("\n")
    return f"{picture}\n\n{figure.sentence}"


def write_value(value: Any) -> str:
    """Return a value as TOML, on one line."""
    if isinstance(value, dict):
        return f"{{ {', '.join(f'{key} = {write_value(entry)}' for key, entry in value.items())} }}"
    if isinstance(value, list):
        return f"[{', '.join(map(write_value, value))}]"
    return json.dumps(value, ensure_ascii=False)


def write_lines(example: Example) -> str:
    """Return the lines that name an example's figure, with the inputs that it fills."""
    lesson = example.lesson
    path = find_lessons(revision=lesson.revision)[lesson.name]
    written = tomli.loads(path.read_text(encoding="utf-8"))
    filled_in = json.loads(fill_json(json.dumps(written), roll_dice(lesson.dice, lesson.seed)))
    if example.key == STORY:
        return "\n".join(["[story.figure]", *iter_statements(filled_in[STORY]["figure"])])
    step = filled_in["step"][example.index]
    table = step[example.key]
    filled = set(read_subject(table).iter_inputs())
    sections = [(f"[step.{example.key}]", table)]
    sections += [("[[step.input]]", field) for field in step.get("input", ()) if field["key"] in filled]
    return "\n\n".join("\n".join([header, *iter_statements(values)]) for header, values in sections)


def iter_statements(table: dict[str, Any]) -> Iterator[str]:
    """Yield the lines of a table. Tables within tables, and in lists, get a line each."""
    for key, value in table.items():
        if isinstance(value, dict) and any(isinstance(entry, dict) for entry in value.values()):
            yield from (f"{key}.{name} = {write_value(entry)}" for name, entry in value.items())
        elif isinstance(value, list) and any(isinstance(entry, dict) for entry in value):
            yield from (f"{key} = [", *(f"  {write_value(entry)}," for entry in value), "]")
        else:
            yield f"{key} = {write_value(value)}"


def to_markdown(docstring: str | None) -> str:
    """Return a docstring as one line of Markdown."""
    return " ".join((docstring or "").replace("``", "`").replace("|", "\\|").split())


def read_field_docstrings(struct: type) -> dict[str, str]:
    """Return the texts below the fields of a class, and of those that it extends."""
    docstrings = {}
    for own in (base for base in reversed(struct.__mro__) if base.__module__.startswith("app.")):
        [definition] = ast.parse(getsource(own)).body
        assert isinstance(definition, ast.ClassDef)
        for statement, following in pairwise(definition.body):
            match statement, following:
                case ast.AnnAssign(target=ast.Name(id=name)), ast.Expr(value=ast.Constant(value=str() as text)):
                    docstrings[name] = text
    return docstrings


def iter_rows(struct: type, prefix: str = "") -> Iterator[str]:
    """Yield a table row for each key of a subject, and of the tables in it."""
    docstrings = read_field_docstrings(struct)
    for field in msgspec.structs.fields(struct):
        has_default = not field.required and isinstance(field.default, str | int | float) and field.default != ""
        default = f" = {write_value(field.default)}" if has_default else ""
        meaning = to_markdown(docstrings.get(field.name))
        needed = " Required." if field.required else ""
        yield f"| `{prefix}{field.encode_name}`{default} | {f'{meaning}{needed}'.strip()} |"
        for inner in iter_structs(field.type):
            yield from iter_rows(inner, f"{prefix}{field.encode_name}.")


def iter_structs(annotation: Any) -> Iterator[type]:
    """Yield the kinds of tables that a field can hold."""
    if isinstance(annotation, type) and issubclass(annotation, msgspec.Struct):
        yield annotation
    for argument in getattr(annotation, "__args__", ()):
        yield from iter_structs(argument)


def iter_entry(kind: str, name: str, subject: type[BaseSubject]) -> Iterator[str]:
    """Yield the paragraphs about a subject."""
    example = find_example(kind, name)
    yield f"### {kind} of {name}"
    about, heading, tags = (subject.__doc__ or "").partition("Tags:")
    yield to_markdown(about)
    part = "the story" if example.key == STORY else f"step {example.index + 1}"
    is_in_course = example.lesson.revision == find_present_revision()
    yield f"From {part} of `{example.lesson.name}`:" if is_in_course else "An example:"
    yield f"```text\n{draw(build_figure(example))}\n```"
    yield f"```toml\n{write_lines(example)}\n```"
    if rows := list(iter_rows(subject)):
        yield "\n".join(["| key | meaning |", "| --- | --- |", *rows])
    if tags:
        yield to_markdown(heading + tags)


def build_page() -> str:
    """Return the page: the general figures, and then a section for each kind."""
    parts = [HEAD, GENERAL_HEAD]
    for kind, name in GENERAL:
        parts += iter_entry(kind, name, import_subject({"is": kind, "of": name}))
    for kind, names in read_public().subjects.items():
        subjects = {name: import_subject({"is": kind, "of": name}) for name in names if (kind, name) not in GENERAL}
        parts += [f"## {kind.capitalize()}", to_markdown(sys.modules[f"app.course.subjects.{kind}"].__doc__)]
        for name, subject in subjects.items():
            parts += iter_entry(kind, name, subject)
    return "\n\n".join(parts) + "\n"


if __name__ == "__main__":
    PAGE.write_text(build_page(), encoding="utf-8")
    print("docs/figures.md")
