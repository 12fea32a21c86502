"""Steps that ask for values from a page: each student has other answers, which are kept with the run."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import msgspec
import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import read_lesson
from app.course.editions.answers import is_right
from app.course.goals import evaluate_goal
from app.course.homework.assignment import choose_seed
from app.course.homework.grading import grade
from app.course.payment_goal import find_payment
from app.course.playgrounds.playground import hash_text
from app.course.runs import build_start
from app.course.solving import solve
from app.run.sharing import write_line
from app.views.explorer.tampering import describe_verdict, open_copy
from chain.replay import Bookmark, record
from chain.simulation.tampering import StoredCopy
from chain.units import MINUTE, TimeUs
from tests.helpers.lesson_files import FIRST_EDITION

pytestmark = pytest.mark.usefixtures("first_edition")

LESSON = read_lesson(FIRST_EDITION / "fingerprints.toml")


def get_answers(student: str) -> tuple[Bookmark, ...]:
    """Values that students read off the pages; each has different ones."""
    return tuple(solve(LESSON, choose_seed(LESSON, student)).session.bookmarks)


def test_rejects_the_answers_of_another_seed(tmp_path: Path) -> None:
    start = build_start(LESSON, choose_seed(LESSON, "Ana"), "Ana")
    for student, result in (("Ana", "done"), ("Ben", "not done")):
        path = Saves(tmp_path).write(student, record(start, get_answers(student)))
        assert grade(path).result == result


def test_accepts_part_of_a_long_answer() -> None:
    assert is_right(" 6T2K ", "cr1q0000006t2k")
    assert is_right("…6t2k", "cr1q0000006t2k")
    assert not is_right("2k", "cr1q0000006t2k")
    assert not is_right("cr1q", "cr1q0000006t2k")
    assert not is_right("", "137")


@pytest.mark.parametrize(
    "typed", ["2524", "2 524", "2,524", "2.524", "2’524", "2524TH", "2524/9000", "2 524.", "= 2524"]
)
def test_accepts_common_number_formats(typed: str) -> None:
    assert is_right(typed, "2524")
    assert not is_right(typed, "25")


@pytest.mark.parametrize("typed", ["6", "all", "All 6", "all of them", "all 6 blocks", "every one"])
def test_accepts_all_or_the_exact_count(typed: str) -> None:
    assert is_right(typed, "all 6")
    assert not is_right(typed, "all 5") or not any(letter.isdigit() for letter in typed)
    assert not any(is_right(wrong, "all 6") for wrong in ("", "5", "all 5", "allegedly"))


def test_the_count_of_every_node_is_right_while_a_block_spreads() -> None:
    played = solve(read_lesson(FIRST_EDITION / "your-first-payment.toml"))
    run = played.session.simulation
    progress = played.progress
    world = run.world
    goal = progress.lesson.step[-1].goal
    run.run_until(TimeUs(run.now_us + 5 * MINUTE))
    paid = find_payment(world, run.now_us)
    newest = world.get_canonical()
    assert paid is not None
    at_us = TimeUs(newest.published_us + 1)
    verdicts = set[str]()
    for node in range(world.node_count):
        copy = open_copy(world, node, paid, at_us)
        assert isinstance(copy, StoredCopy)
        copy.edit("amount-0", "99")
        verdicts.add(describe_verdict(copy).partition(" would")[0])
    height = newest.height - paid.height
    assert verdicts == {f"All {height} blocks", f"All {height + 1} blocks"}
    assert all(
        is_right(typed, evaluate_goal(goal, world, TimeUs(0), at_us)) for typed in (*verdicts, str(height), "all")
    )
    gift = find_payment(world, at_us, faucet=1)
    assert gift is not None
    assert is_right(str(newest.height - gift.height), evaluate_goal(goal, world, TimeUs(0), at_us)), "also a payment"
    assert not is_right("3", evaluate_goal(goal, world, TimeUs(0), at_us))


def test_accepts_a_decimal_comma() -> None:
    assert is_right("1,5", "1.5")
    assert not is_right("15", "1.5")


def test_a_question_about_a_missing_block_has_no_answer() -> None:
    early = msgspec.structs.replace(read_lesson(FIRST_EDITION / "tampering.toml"), begin="1s")
    assert solve(early).progress.reached == []


def test_accepts_small_numbers_as_words() -> None:
    assert is_right("Six", "6")
    assert is_right("one", "one")  # a word of a recovery phrase


def test_any_nonce_with_enough_zeros_is_right() -> None:
    run = solve(read_lesson(FIRST_EDITION / "one-block.toml"))
    goal = run.lesson.step[0].goal
    word = goal["boxes"]["text"]
    right = evaluate_goal(goal, run.world, TimeUs(0), run.session.now_us)
    found = [nonce for nonce in range(60) if hash_text(f"{word}{nonce}").hex()[0] == "0"]
    assert len(found) > 2
    assert all(is_right(str(nonce), right) == (nonce in found) for nonce in range(60))


async def test_a_playground_takes_the_answer_and_shows_the_next_step(still_app: Callable[..., Any]) -> None:
    start = build_start(LESSON)
    first, second = (mark.text for mark in solve(LESSON).progress.reached)
    app = still_app(scenario=write_line(start, start.now_us))
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        await app.wait_until(lambda: app.run_shown.catch_up_us is None or app.run_shown.tick(0.1))
        app.show()
        await pilot.press("i", "enter", "p", "tab", "tab", "0", "enter")
        assert "0 is not right: “text”" in app.get_text()
        await pilot.press(*first.split()[-1], "enter")
        assert "a single digit" in app.get_text()
        await pilot.press("escape", "i", "down", "down", "down", "enter")
        assert "step 1 of 2" in app.get_text()
        await pilot.press("p", "tab", "tab", *first.split()[-1], "enter")
        await pilot.press("tab", "tab", *second.split()[-1], "enter")
        assert "Your guess: " in app.get_text()
        marks = app.saves.read("fingerprints")["bookmarks"]
        assert [mark["name"] for mark in marks[1:]] == [first, second]
        await pilot.press("i")
        assert "Next: " in app.get_text()
        await pilot.press(*"fingerprints")
        assert "● Fingerprints" in app.get_text()


async def test_rolled_dice_are_kept_for_the_next_step(still_app: Callable[..., Any]) -> None:
    start = build_start(read_lesson(FIRST_EDITION / "keys.toml"))
    app = still_app(scenario=write_line(start, start.now_us))
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        await app.wait_until(lambda: app.run_shown.catch_up_us is None or app.run_shown.tick(0.1))
        app.show()
        await pilot.press("i", "enter", "p")
        assert "2 words" not in app.get_text()  # none to mistake for one's own
        await pilot.press("ctrl+g")
        assert "dice rolls are" not in app.get_text()
        await pilot.press("ctrl+g")
        assert "dice rolls are" in app.get_text()
        word = app.get_text().partition("2 words")[2].split()[0]
        await pilot.press("escape", "i", "enter", *word, "enter", "p")
        assert word in app.get_text().partition("2 words")[2]
        passphrase = app.get_text().partition("Type “")[2].partition("”")[0]
        await pilot.press("tab", *passphrase)
        address = app.get_text().partition("6 address")[2].split()[0]
        await pilot.press("tab", "tab", *address[-4:], "enter")
        assert "Your guess: " in app.get_text()


def test_accepts_work_given_as_a_duration() -> None:
    run = solve(read_lesson(FIRST_EDITION / "tampering.toml"))
    work, time, *_ = evaluate_goal(run.lesson.step[1].goal, run.world, TimeUs(0), run.session.now_us).split(" or ")
    assert work.isdecimal()
    assert time.endswith((" s", "min"))
