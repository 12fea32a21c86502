"""The goals of the first edition, and the place of each lesson."""

from collections import Counter

import pytest
from msgspec.structs import replace

from app.course.catalogue import COURSE, find_lesson, find_lesson_of, iter_lessons, read_lesson
from app.course.homework.links import read_assignment
from app.course.progress import Progress
from app.course.runs import build_start, perform
from app.course.solving import Stages, try_lesson
from app.course.syllabus import choose_next, list_exams, read_short_path, read_units
from app.run.saves.last_run import CLASS_NODES
from chain.units import SECOND, TimeUs
from tests.helpers.lesson_files import FIRST_EDITION

NAMES = sorted(path.stem for path in COURSE.glob("*.toml"))
SHORT_PATH = read_short_path().lessons


@pytest.mark.parametrize("nodes", [(3, 4, 5), (5, 3, 4), (4, 5, 3)])
def test_forks_ends_if_more_than_two_find_a_block(nodes: tuple[int, ...]) -> None:
    lesson = read_lesson(FIRST_EDITION / "forks.toml")
    run = build_start(lesson)
    progress = Progress(lesson, build_start(lesson))
    perform(run, tuple(f"0s mine-block node={node}" for node in nodes), TimeUs(run.now_us + 60 * SECOND))
    progress.advance(run.world)
    assert progress.is_done


def test_chance_does_not_finish_the_step_of_a_student_who_waits() -> None:
    lesson = replace(
        read_lesson(FIRST_EDITION / "difficulty.toml"), seed=1
    )  # the difficulty rises by itself after 80 minutes
    run = build_start(lesson)
    progress = Progress(lesson, build_start(lesson))
    perform(run, ("0s stop half",), TimeUs(run.now_us + 5000 * SECOND))
    progress.advance(run.world)
    assert len(progress.reached) == 1


def test_a_faucet_payment_does_not_count_as_the_students() -> None:
    lesson = read_lesson(FIRST_EDITION / "ledger-rules.toml")
    run = build_start(lesson)
    progress = Progress(lesson, build_start(lesson))
    perform(run, ("0s pay 5000 to Omar", "0s faucet"), TimeUs(run.now_us + 60 * SECOND))  # while the run is paused
    progress.advance(run.world)
    assert len(progress.reached) == 1


def test_gossip_waits_for_a_class_of_forty() -> None:
    lesson = read_lesson(FIRST_EDITION / "gossip.toml")
    enlarged = replace(lesson, settings=(*lesson.settings, f"network.nodes={CLASS_NODES}"))
    assert try_lesson(Stages(enlarged)).reached


def test_every_lesson_is_in_one_unit() -> None:
    assert Counter(name for unit in read_units() for name in unit.lessons) == Counter(NAMES)


def test_every_released_name_still_opens() -> None:
    released = {path.stem for path in FIRST_EDITION.parent.glob("*/*.toml")}
    assert released - set(NAMES) >= {"soft-fork", "war-game"}
    for name in released - set(NAMES):
        start = read_assignment(f"lesson={name}&student=Ana").build_start()
        assert find_lesson_of(start) == find_lesson(name)
        assert name not in [lesson.name for lesson in iter_lessons()]


@pytest.mark.parametrize(
    ("finished", "present", "expected"),
    [
        ((), "", "your-first-payment"),
        ((), "your-first-payment", "keys"),
        (("your-first-payment", "token"), "keys", "free-token"),
        (("signatures",), "keys", "empty-wallet"),
        (SHORT_PATH, SHORT_PATH[-1], "exam-short-path"),
        (SHORT_PATH, "exam-short-path", "signatures"),
        (("signatures",), "shared-keys", "ledger-rules"),
        (("signatures",), "difficulty", "exam-foundations"),
        (("signatures",), "exam-foundations", "forks"),
        ((*NAMES, *list_exams()), "exam-design", "your-first-payment"),
    ],
)
def test_next_follows_the_short_path_until_it_is_left_or_finished(finished, present, expected) -> None:
    assert choose_next([lesson.name for lesson in iter_lessons()], finished, present) == expected
