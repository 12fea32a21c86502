"""The standard that every lesson on figures meets, for each value that its controls allow."""

import os

import pytest

from app.lessons.catalogue import iter_lessons
from app.lessons.lesson import fill_lesson
from app.lessons.solving import MAX_PLAYED, iter_surveys
from app.lessons.wording import Reader

LESSONS = {lesson.name: lesson for lesson in iter_lessons() if any(step.figure for step in lesson.step)}
LIMIT = MAX_PLAYED if os.environ.get("CHAINROOM_FULL") else 6
ABOVE_LETTERS = 150
OUTCOME_LETTERS = 160
CAPTION_LETTERS = 110


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_every_step_has_a_figure_and_words_that_fit_above_it(lesson):
    for reader in (Reader.TERMINAL, Reader.PAGE):
        for step in fill_lesson(lesson, lesson.seed, reader).step:
            assert step.figure
            assert len(f"{step.text} {step.task}".strip()) <= ABOVE_LETTERS, step.task


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_every_value_has_an_outcome_that_fits(lesson):
    surveys = list(iter_surveys(lesson, LIMIT))
    assert [survey.step for survey in surveys if survey.outcomes] == list(range(1, len(lesson.step) + 1))
    for outcome in (outcome for survey in surveys for outcome in survey.outcomes):
        assert len(outcome.says) <= OUTCOME_LETTERS, outcome
        assert outcome.captions[0]
        assert max(map(len, outcome.captions)) <= CAPTION_LETTERS, outcome
        assert not {"nan", "None", "inf"} & {*" ".join([outcome.says, *outcome.captions]).replace(".", " ").split()}
