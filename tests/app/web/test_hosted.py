"""Sets whose progress a learning platform keeps. Each ``reopen`` is a visit from another device."""

import re
from contextlib import suppress
from pathlib import Path

import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import find_lesson
from app.course.homework.assignment import choose_seed
from app.course.homework.suspended import UnreadableProgress, count_longest
from app.course.points import count_points
from app.course.sets import build_set
from app.course.view import describe
from app.web.hosted import HostedLesson, HostedSet, Suspended
from chain.errors import CommandRefused
from tests.helpers.web_player import wait

pytestmark = pytest.mark.usefixtures("third_edition")


class Course:
    def __init__(self, folder: Path, names: str) -> None:
        self.saves = Saves(folder / "saves", folder / "shipped", print)
        self.target = f"set={names}&student=s-1042"
        self.lesson: HostedLesson | None = None

    @property
    def kept(self) -> Suspended:
        return self.lesson.describe()["suspended"]

    def reopen(self, name: str) -> HostedLesson:
        state = self.kept.state if self.lesson else ""
        self.lesson = HostedLesson(f"{name}&{self.target}", self.saves, state)
        return self.lesson

    def commit(self, values: dict[str, str]) -> None:
        lesson = self.lesson
        with suppress(CommandRefused):  # a wrong answer
            lesson.act("submit", lesson.progress.fill_values(values, lesson.world, lesson.session.now_us))

    def miss(self) -> None:
        progress = self.lesson.progress
        self.commit(next(wrong.values for wrong in progress.lesson.wrong if wrong.step == progress.number))

    def solve(self) -> None:
        self.commit(self.lesson.progress.step.solution)
        assert wait(self.lesson)["stage"] == "reached"
        self.lesson.act("continue", {})

    def answer_review(self) -> None:
        self.lesson.act("review", {"answer": str(self.lesson.run.lesson.review.right - 1)})


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = Course(tmp_path, "forks,fees")
    course.reopen("forks").act("guess", {"answer": "1"})
    return course


def test_a_miss_survives_resuming(course: Course) -> None:
    course.miss()
    assert wait(course.lesson)["step"]["setback"]
    course.reopen("forks")
    course.solve()
    assert course.reopen("forks").progress.number == 2
    course.solve()
    assert course.reopen("forks").stage == "review"
    course.answer_review()
    summary = course.reopen("forks").describe()["summary"]
    assert (summary["mark"], summary["guess"]["own"]) == ("2 of 3 points, with retries", 1)
    possible = sum(count_points(find_lesson(name)) for name in ("forks", "fees"))
    mark = round(100 * 2 / possible, 2)
    assert course.kept == Suspended(course.kept.state, mark, mark, False, lessons_percent=50, exam_percent=mark)
    assert course.lesson.session.simulation.seed == choose_seed(find_lesson("forks"), "s-1042")


def test_leaving_before_the_outcome_does_not_hide_a_miss(course: Course) -> None:
    course.miss()
    course.reopen("forks")
    course.solve()
    assert course.lesson.describe()["progress"]["points"] == 0


def test_an_interrupted_right_answer_keeps_its_point(course: Course) -> None:
    course.commit(course.lesson.progress.step.solution)
    course.reopen("forks")
    course.solve()
    assert course.lesson.describe()["progress"]["points"] == 1


def test_the_replayed_solution_is_never_saved(course: Course) -> None:
    course.solve()
    course.reopen("forks")
    course.solve()
    course.lesson.save()
    assert course.saves.get_entries() == []


def test_a_missed_task_of_an_exam_stays_over(tmp_path: Path) -> None:
    target = "set=exam-ledger&student=s-1042"
    state = "1;exam-ledger-1:0:0:::wt"
    lesson = HostedLesson(f"exam-ledger-1&{target}", Course(tmp_path, "").saves, state)
    assert lesson.describe()["step"]["lead"] == "leave"
    assert HostedSet(target, state).describe_list()["next"]["name"] == "exam-ledger-2"


@pytest.mark.parametrize("state", ["2", "1;", "1;forks:1:1:0", "1;forks:1:1:0::x", "{}"])
def test_refuses_to_replace_unreadable_progress(state: str) -> None:
    with pytest.raises(UnreadableProgress):
        HostedSet("set=forks&student=s-1042", state)


@pytest.mark.slow
def test_the_short_path_resumes_at_every_step_within_the_limit(tmp_path: Path) -> None:
    course = Course(tmp_path, "short-path")
    lessons = build_set(["short-path"]).lessons
    for listed in lessons:
        lesson = course.reopen(listed.name)
        assert not describe(lesson.run).needs_program
        lesson.act("guess", {"answer": "0"})
        for number in range(1, len(listed.step) + 1):
            assert lesson.progress.number == number, listed.name
            lesson.act("hint", {})
            course.solve()
            before = lesson.describe()["progress"]
            lesson = course.reopen(listed.name)
            assert lesson.describe()["progress"] == before
        assert not course.kept.is_complete
        course.answer_review()
    assert (course.kept.percent, course.kept.is_complete) == (100, True)
    assert len(course.kept.state) <= count_longest(lessons) <= 4096
    assert re.fullmatch(r"[a-z0-9:;./-]+", course.kept.state), "nothing that a platform would escape"
