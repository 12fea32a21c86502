"""The standard that every lesson on figures meets, for each value that its controls allow."""

import os
import re
import runpy
from functools import cache
from pathlib import Path
from typing import get_args

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.catalogue import iter_lessons
from app.course.glossary import find_terms
from app.course.lesson import fill_lesson
from app.course.public import FIGURE_KEYS
from app.course.solving import MAX_PLAYED
from app.course.subjects import import_subject
from app.course.syllabus import read_short_path
from app.figures.model import State
from tests.app.figures.rewording import reword_figures
from tests.helpers.own_lessons import OWN_LESSON
from tests.helpers.surveys import iter_surveys

LESSONS = {lesson.name: lesson for lesson in iter_lessons() if any(step.figure for step in lesson.step)}
GALLERY = Path(__file__).parents[3] / "docs/figures.md"
LIMIT = MAX_PLAYED if os.environ.get("CHAINROOM_FULL") else 6
SHORT_PATH = read_short_path().lessons
EXPLAINED_IN_STEPS = {
    "your-first-payment": {
        "faucet": "The faucet is an account that gives coins to anyone who asks.",
        "confirmation": "A payment counts once it is in a block: that is its first confirmation.",
        "transaction": "A payment, or transaction, costs a small fee.",
        "miner": "Miners are the nodes that make blocks.",
        "signature": "It needs a signature: a seal that is made with a secret key.",
    },
    "keys": {"checksum": "It includes a checksum: a check computed from the words."},
}
"""The terms that a lesson leaves out of its story, each with the sentence of a step that explains it."""
OWN_CLAIM = "tagged('flipped') > tagged('flipped=0')"


def check(folder, text):
    path = folder / "mine.toml"
    path.write_text(text, encoding="utf-8")
    return CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "1"])


@cache
def list_surveys(name):
    return list(iter_surveys(LESSONS[name], LIMIT))


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_every_value_has_an_outcome(lesson):
    surveys = list_surveys(lesson.name)
    assert [survey.step for survey in surveys if survey.outcomes] == list(range(1, len(lesson.step) + 1))
    for outcome in (outcome for survey in surveys for outcome in survey.outcomes):
        assert outcome.captions[0]
        assert not {"nan", "None", "inf"} & {*" ".join([outcome.says, *outcome.captions]).replace(".", " ").split()}


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
@pytest.mark.slow  # it only seems quick after the test above has made the surveys
def test_a_prediction_can_be_wrong(lesson):
    for step, survey in zip(lesson.step, list_surveys(lesson.name), strict=True):
        cannot_fail = survey.is_whole and all(outcome.is_right for outcome in survey.outcomes)
        assert step.practice or not cannot_fail, f"step {survey.step} has no wrong answer: set practice = true"


def iter_words(lesson):
    """Yield what a learner reads on the way through a lesson. The background is for those who want more."""
    lesson = fill_lesson(lesson, lesson.seed)
    yield from (lesson.title, lesson.idea, *lesson.story.says)
    for question in (lesson.question, lesson.review):
        yield from (question.ask, *question.answers, question.reveal)
    for step, survey in zip(lesson.step, list_surveys(lesson.name), strict=True):
        yield from (step.text, step.task, step.button, *step.hints)
        for outcome in survey.outcomes:
            yield from (outcome.says, *outcome.captions)


def list_terms(texts):
    return {term for text in texts for _, _, term in find_terms(text)}


@pytest.mark.parametrize("name", SHORT_PATH)
def test_the_short_path_uses_no_term_that_it_has_not_taught(name):
    for term, sentence in EXPLAINED_IN_STEPS.get(name, {}).items():
        assert term in sentence.lower()
        assert any(sentence in step.text for step in LESSONS[name].step), f"no step explains “{term}”"
    so_far = SHORT_PATH[: SHORT_PATH.index(name) + 1]
    taught = list_terms(term for earlier in so_far if (story := LESSONS[earlier].story) for term in story.terms)
    taught |= list_terms(term for earlier in so_far for term in EXPLAINED_IN_STEPS.get(earlier, {}))
    assert list_terms(iter_words(LESSONS[name])) - taught == set()


def test_the_gallery_is_up_to_date():
    root = Path(__file__).parents[3]
    page = runpy.run_path(str(root / "tools" / "make_figures.py"))["build_page"]()
    assert GALLERY.read_text(encoding="utf-8") == page, "run tools/make_figures.py"


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ("max = 9", "max = 9", "played 10 values on the figure of step 1: 1 right"),
        ("number('n') != 4", "number('n') != 4 and number('n') != 9", "allows n = “9”, but no setback says"),
        ('spin = "n"', 'spin = "m"', "The input must be n, not 'm'"),
        ('of = "edit"', 'of = "edits"', "can't be 'edits'"),
        ("max = 9", 'max = 9\n[[step.input]]\nkey = "more"\nlabel = "More"\nstart = "1"', "fills the input 'more'"),
        ("'flipped')", "'spared')", "refutes 1 claim"),
    ],
)
def test_lesson_check_holds_a_teachers_lesson_to_its_figure(old, new, complaint, tmp_path):
    checked = check(tmp_path, OWN_LESSON.replace(old, new))
    assert (checked.exit_code == 0, complaint in checked.output) == (old == new, True), checked.output


@pytest.mark.parametrize(
    ("old", "new", "line"),
    [
        (OWN_CLAIM, "figure_has('flips') == 1 and number('n') == 4", "WORDS  “An edit changes the hash.” holds on 0"),
        (OWN_CLAIM, "caption != 'The two texts are the same, and so are their hashes.'", "also holds when nothing"),
        (
            'not four."',
            """not four.", claim = "figure_has('Before') == 1" """,
            "WORDS  the claim of setback 1 of step 1",
        ),
    ],
)
def test_lesson_check_only_warns_once_the_words_of_a_figure_have_changed(old, new, line, tmp_path, monkeypatch):
    text = OWN_LESSON.replace(old, new)
    before = check(tmp_path, text)
    assert (before.exit_code, "WORDS" in before.stdout, "Warning" in before.stderr) == (0, False, False), before.output
    reword_figures(monkeypatch)
    after = check(tmp_path, text)
    assert (after.exit_code, line in after.stdout) == (0, True), after.output
    assert "Warning: 1 claim could not be confirmed." in after.stderr


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        (OWN_CLAIM, "figure_has('gone') == 1 and (height >= 0 and number('n') == 5)", "refutes 1 claim"),
        ('not four."', """not four.", claim = "figure_has('gone') and number('n') == 4" """, "whose claim is false"),
    ],
)
def test_changed_words_excuse_nothing_else_in_a_claim(old, new, complaint, tmp_path):
    checked = check(tmp_path, OWN_LESSON.replace(old, new))
    assert (checked.exit_code, complaint in checked.stderr) == (1, True), checked.output


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_claims_use_documented_tags_and_no_wording(lesson):
    conditions = [claim.holds for claim in lesson.claim]
    conditions += [setback.claim for step in lesson.step for setback in step.setback]
    assert [holds for holds in conditions if re.search(r"\b(figure_has|caption)\b", holds)] == []
    tables = [getattr(step, key) for step in lesson.step for key in FIGURE_KEYS]
    documented = " ".join(import_subject(table).__doc__.partition("Tags:")[2] for table in tables if table)
    arguments = " ".join(re.findall(r"tagged\(((?:(?:joined\()?'[^']*'(?:, )?)+)", " ".join(conditions)))
    names = {re.sub(r"=.*|-\d.*", "", tag) for tag in re.findall(r"'([^']*)'", arguments)}
    assert {name for name in names - {*get_args(State)} if f"`{name}" not in documented} == set()


@pytest.mark.slow
def test_lesson_check_says_when_it_has_only_sampled_a_slider():
    output = CliRunner().invoke(cli, ["lesson", "check", "double-spend", "--seeds", "1"]).output
    assert "played 9 values on the figure of step 1" in output
    assert "played a sample of 10 values on the figure of step 2" in output
