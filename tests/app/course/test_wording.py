"""Each text of a lesson can be read both in a terminal and on a class page."""

import re
from collections.abc import Callable

import pytest

from app.base.text import list_keys
from app.course.catalogue import COURSE, iter_lessons, read_lesson
from app.course.lesson import fill_lesson
from app.course.wording import PHONE, Reader, fill_controls


@pytest.mark.parametrize(
    ("text", "keys", "buttons"),
    [
        ("Press {mine}.", "Press z.", "Press “Find a block”."),
        ("{fault stop half}", "Press f, type stop half, and press Enter.", "Your teacher chooses “stop half”."),
        ("{Press {chain} to see|See} both.", "Press 2 to see both.", "See both."),
        ("{Press {pause}.|} Wait.", "Press space. Wait.", "Wait."),
        ("a set {x, y} and {nothing}", "a set {x, y} and {nothing}", "a set {x, y} and {nothing}"),
    ],
)
def test_placeholders_become_keys_or_buttons(text: str, keys: str, buttons: str) -> None:
    assert fill_controls(text) == keys
    assert fill_controls(text, PHONE) == buttons


def test_lessons_on_phones_name_no_keys() -> None:
    for found in iter_lessons():
        lesson = fill_lesson(found, 1, Reader.CLASS)
        texts = [*lesson.notes, *(text for step in lesson.step for text in (step.text, step.task))]
        assert lesson.step
        assert found.needs_program or not [text for text in texts if list_keys(text) or "In the program" in text]


def test_no_placeholder_is_left_unfilled() -> None:
    for path in COURSE.glob("*.toml"):
        for reader in Reader:
            lesson = fill_lesson(read_lesson(path), 1, reader)
            texts = [text for step in lesson.step for text in (step.text, step.task, *step.hints)]
            assert not [text for text in (*texts, *lesson.notes) if re.search(r"[{}|]", text)]


@pytest.mark.parametrize("pick", [min, max])
def test_picking_answers_by_their_length_gains_little(pick: Callable[..., str]) -> None:
    lessons = [read_lesson(path) for path in COURSE.glob("*.toml")]
    questions = [question for lesson in lessons for question in (lesson.question, lesson.review) if question]
    hits = 0.0
    for question in questions:
        length = len(pick(question.answers, key=len))
        ties = sum(len(answer) == length for answer in question.answers)
        if len(question.answers[question.right - 1]) == length:
            hits += 1 / ties
    assert hits / len(questions) < 0.4
