"""Points, and what the teacher learns of first answers."""

from contextlib import suppress

import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import adopt_text, find_lesson
from app.course.first_choices import count_first_choices, list_first_choices
from app.course.homework.assignment import Assignment, choose_seed
from app.course.points import compute_percent, compute_score, describe_rule
from app.course.saving import save_lesson
from app.course.view import describe
from app.run.session import Session
from app.web.web_lesson import WebLesson
from chain.errors import CommandRefused
from tests.helpers.learner import begin_lesson
from tests.helpers.outage_lesson import OUTAGE, REFUSED, RIGHT, begin, drive, finish, install, play, reopen
from tests.helpers.own_lessons import OWN_LESSON
from tests.helpers.web_player import wait

pytestmark = pytest.mark.usefixtures("third_edition")

SCORED = OUTAGE.replace("rules = 5", "rules = 6") + 'choices.ninth = { label = "Number nine" }\n'
LATE = RIGHT | {"when": "late"}


def to_exam(text):
    return "\n".join(['kind = "exam"', *(line for line in text.splitlines() if not line.startswith("question"))])


def start(student, name="outage"):
    simulation = Assignment(find_lesson(name), student).build_start()
    return drive(Session(simulation, is_playing=False, cursor_us=simulation.now_us))


def answer(run, entries):
    with suppress(CommandRefused):
        run.commit(entries)
    play(run)


def review(run, *, is_right=True):
    right = run.lesson.review.right - 1
    run.review(right if is_right else 1 - right)


def list_points(run):
    return [part.points for part in compute_score(run.progress, run.records).parts]


@pytest.mark.parametrize("is_right", [True, False])
def test_the_review_counts_but_not_the_guess_trying_or_hints(is_right):
    run = begin(SCORED)
    run.enter(LATE)
    run.hint()
    finish(run)
    review(run, is_right=is_right)
    assert list_points(run) == [1, 1, int(is_right)]


@pytest.mark.parametrize("wrong", [LATE, REFUSED])
def test_a_miss_outlasts_going_back_and_reopening(wrong):
    run = begin(SCORED)
    answer(run, wrong)
    run.go_back()
    run = reopen(run)
    finish(run)
    assert list_points(run) == [0, 1, 0]


@pytest.mark.parametrize(("first", "points"), [(LATE, 0), (RIGHT, 1)])
def test_going_back_before_the_outcome_keeps_the_first_answer(first, points):
    run = begin(SCORED)
    run.commit(first)
    play(run, ticks=2)
    run.go_back()
    finish(run)
    assert list_points(run)[0] == points


def test_a_clock_that_runs_on_without_an_answer_costs_nothing():
    run = begin(SCORED)
    run.session.speed = 50
    run.session.is_playing = True
    assert play(run).step.setback
    finish(run)
    assert list_points(run)[0] == 1


@pytest.mark.parametrize(("nodes", "points"), [(["seventh", "third"], 0), (["third", "seventh", "third"], 1)])
def test_only_the_first_answer_to_a_puzzle_counts(nodes, points):
    run = begin(SCORED)
    answer(run, RIGHT)
    for node in nodes:
        if run.progress.is_done:
            run.take_back_answer()
        answer(run, {"node": node})
    assert list_points(run)[1] == points


def test_a_step_that_is_shown_earns_nothing():
    run = begin(SCORED)
    run.show()
    play(run)
    score = compute_score(run.progress, run.records)
    assert (score.points, score.describe_losses()) == (0, "Shown: step 1. Not done: step 2, the last question.")


def test_a_practice_step_has_no_point_to_lose():
    run = begin(SCORED.replace("speed = 50", "practice = true\nspeed = 50"))
    answer(run, LATE)
    finish(run)
    review(run)
    assert (list_points(run), compute_percent(run.progress, run.records)) == ([1, 1], 100)


def test_a_lesson_for_earlier_rules_keeps_its_mark():
    run = begin(OUTAGE)
    answer(run, LATE)
    finish(run)
    review(run, is_right=False)
    assert compute_percent(run.progress, run.records) == 100


def test_signing_everything_and_then_correcting_scores_badly():
    run = start("Ana", "sign-or-reject")
    while not run.progress.is_done:
        answer(run, {"reply": "Sign"})
        if run.progress.setback:
            answer(run, {"reply": "Reject"})
    review(run)
    assert compute_percent(run.progress, run.records) <= 100 * 3 / 11  # four to six requests are frauds


def test_counts_first_choices_across_dice_and_shuffled_answers():
    text = SCORED.replace("No block has come.", "No block for {friend}.").replace('"Only n03"', '"Only {friend}"')
    install(text + '[dice]\nfriend = ["Ana", "Ben", "Cem", "Dev"]\n')
    choices = []
    for student, entries in [("Ana", LATE), ("Ben", LATE), ("Cem", LATE), ("Dev", LATE), ("Eli", RIGHT)]:
        run = start(student)
        run.guess(2 - run.lesson.question.right)
        answer(run, entries)
        choices += list_first_choices(run.progress, reopen(run).records)
    assert len({choice.label for choice in choices if choice.part == "guess"}) > 1
    counts = count_first_choices(choices)
    assert [(count.choice.part, count.choice.group, count.learners, count.answered) for count in counts] == [
        ("guess", "answer 2", 5, 5),
        ("step 1", "setback 1", 4, 5),
        ("step 1", "right", 1, 5),
    ]
    assert counts[1].choice.label == "Miner: 7; When: After a minute"
    assert counts[1].choice.note.startswith("No block for ")


@pytest.fixture
def saves(tmp_path):
    return Saves(tmp_path / "saves", tmp_path / "shipped", print)


@pytest.mark.parametrize(("student", "points"), [("Ana", [0, 1, 0]), ("Ben", [1, 1, 1])])
def test_beginning_homework_again_keeps_its_misses(student, points, saves):
    earlier = begin(SCORED)
    answer(earlier, LATE)
    finish(earlier)
    review(earlier, is_right=False)
    save_lesson(saves, earlier.session, "")
    again = start(student)
    finish(again)
    review(again)
    save_lesson(saves, again.session, "")
    assert list_points(again) == points


@pytest.mark.parametrize("sees_outcome", [True, False])
def test_reloading_the_page_keeps_a_miss(sees_outcome, saves):
    install(SCORED)
    page = WebLesson("outage&student=Ana", saves)
    page.act("guess", {"answer": "0"})
    page.act("submit", LATE)
    if sees_outcome:
        wait(page)
    page = WebLesson("outage&student=Ana", saves)
    page.act("retry", {})
    page.act("submit", RIGHT)
    assert wait(page)["stage"] == "reached"
    assert list_points(page.run)[0] == 0


@pytest.mark.parametrize(("practice", "names_values"), [("true", True), ("false", False)])
def test_only_practice_has_a_hint_with_the_solution(practice, names_values):
    run = begin(SCORED.replace("speed = 50", f"practice = {practice}\nspeed = 50"))
    for _ in range(4):
        run.hint()
    assert ("“7”" in run.hints[-1]) == names_values


def test_an_exam_begins_with_the_rule_and_takes_one_answer_without_hints():
    install(to_exam(SCORED))
    run = start("")
    assert (run.stage, describe(run).rule.count(".")) == ("rule", 2)
    run.go_on()
    run.hint()
    assert not run.hints
    for wrong, right in ((LATE, RIGHT), ({"node": "seventh"}, {"node": "third"})):
        answer(run, wrong)
        answer(run, right)
        assert describe(run).step.lead == "solution"
        run.show()
        assert play(run).stage == "reached"
        run.go_on()
    review(run)
    summary = describe(run).summary
    assert (summary.mark, summary.losses) == ("1 of 3 points, shown", "Wrong at first: step 1, step 2.")


@pytest.mark.parametrize("name", ["look-alike", "sign-or-reject"])
async def test_the_terminal_shows_the_whole_rule_before_the_guess(name, still_app):
    lesson = find_lesson(name)
    async with begin_lesson(still_app, lesson, guesses=False) as learner:
        texts = (describe_rule(lesson), learner.attempt.lesson.question.ask, *learner.attempt.lesson.question.answers)
        screen = learner.read_screen().replace("▎ ", "")
        assert [text for text in texts if text not in screen] == []


async def test_homework_asks_before_it_shows_and_keeps_the_notes_closed(still_app):
    fees = find_lesson("fees")
    async with begin_lesson(still_app, fees, choose_seed(fees, "Ana"), student="Ana") as learner:
        await learner.follow("Press i. Choose “Show me”.")
        assert "It costs this step's point." in learner.app.get_text()
        await learner.follow("Press Enter. Press i. Choose “Notes for the teacher”.")
        assert learner.app.is_in_lesson
        assert [record.kind for record in learner.attempt.records] == ["guess"]


@pytest.mark.parametrize("has_figures", [True, False])
async def test_the_terminal_leads_through_an_exam(has_figures, still_app):
    exam = adopt_text("mine", to_exam(OWN_LESSON if has_figures else SCORED))
    async with begin_lesson(still_app, exam, guesses=False) as learner:
        read = learner.read_screen if has_figures else learner.read_column
        assert describe_rule(exam) in read()
        await learner.press("E")
        if has_figures:
            await learner.commit({"n": "5"})
        else:
            await learner.follow("Press E. Type “7”. Press Enter. Choose “After a minute”.")
            await learner.wait_for_outcome(0)
        assert "See the solution" in read()
        await learner.press("enter" if has_figures else "E")
        await learner.wait_for_outcome(0)
        assert (len(learner.attempt.progress.reached), list_points(learner.attempt)[0]) == (1, 0)
