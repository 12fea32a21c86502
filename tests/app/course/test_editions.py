"""A lesson file follows the rules that it was written for."""

from pathlib import Path

import pytest

from app.course.catalogue import COURSE, read_lesson
from app.course.editions import get_edition
from app.course.editions.goals import FIRST_EDITION_GOALS
from app.course.lesson import choose_rules, roll_lesson
from app.course.runs import build_start
from app.course.validation import parse_lesson
from app.run.sharing import write_line
from chain.errors import ChainroomError
from chain.rules_version import RULES_VERSION
from tests.helpers.lesson_files import FIRST_EDITION

FORKS = (FIRST_EDITION / "forks.toml").read_text(encoding="utf-8")


def read(text):
    return parse_lesson(text, Path("mine.toml"))


@pytest.mark.parametrize(
    ("old", "new", "version"),
    [
        ("seed = 3", "seed = 3", 4),
        ("seed = 3", "seed = 3\nrules = 5", 5),
        ("seed = 3", "seed = 3\nrules = 3", 3),
        ('goal = { is = "fork" }', 'goal = { is = "fork" }\nbutton = "Go"', 5),
        ('{ is = "fork" }', '{ is = "condition", holds = "height > 9", says = "Ten." }', 5),
        ('scenario = "classroom"', 'scenario = "sandbox"', 5),
        ('"0s mine-block node=4"]\nhints', '"0s bids 5"]\nhints', 5),
    ],
)
def test_a_file_without_a_version_gets_that_of_its_words(old, new, version):
    assert old in FORKS
    assert build_start(read(FORKS.replace(old, new))).rules_version == version


@pytest.mark.parametrize("version", [1, RULES_VERSION + 1])
def test_refuses_rules_that_this_release_lacks(version):
    with pytest.raises(ChainroomError, match="line 1: 'rules'"):
        read(f"rules = {version}\n{FORKS}")


@pytest.mark.parametrize("version", [4, 5])
def test_a_moment_keeps_its_own_rules(version):
    start = build_start(read(FORKS), rules_version=version)
    assert choose_rules(read(FORKS.replace("classroom", write_line(start, start.now_us)))) == version


def test_the_course_names_the_present_rules_and_needs_nothing_of_the_first_edition():
    assert get_edition(RULES_VERSION).folder == ""
    for lesson in map(read_lesson, COURSE.glob("*.toml")):
        assert lesson.rules == RULES_VERSION, lesson.name
        assert not roll_lesson(lesson, lesson.seed).vocabulary.goals & set(FIRST_EDITION_GOALS), lesson.name
