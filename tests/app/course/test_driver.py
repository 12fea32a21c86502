"""The driver of a lesson, without any screen."""

import pytest

from app.base.storage.saves import Saves
from app.course.driver import TAKEN_BACK
from app.course.homework.grading import grade
from app.course.view import describe
from app.run.lesson_records import read_record
from app.run.saves.last_run import continue_document
from chain.errors import CommandRefused, InvalidInput
from chain.replay import Bookmark
from chain.units import SECOND
from tests.helpers.outage_lesson import OUTAGE, REFUSED, RIGHT, begin, drive, finish, install, play, reopen, save

BY_HAND = (
    OUTAGE.partition("[[step]]")[0]
    + """[[step]]
text = "This step has no button."
task = "Pay Omar."
show = ["0s pay 5 to Omar", "5s mine-block node=7"]
goal = { is = "condition", holds = "paid_to('Omar') == 10", says = "Omar is paid." }
hints = ["Use the wallet."]
"""
)


def test_goes_through_its_stages():
    run = begin()
    assert [field.keys for field in describe(run).step.form.inputs] == [[], ["soon", "late"]]
    run.commit(RIGHT)
    assert (describe(run).step.lead, describe(run).step.form) == ("wait", None)
    view = play(run)
    assert (view.stage, view.step.happened, view.is_playing) == ("reached", "Omar has his 5 coins.", False)
    run.go_on()
    run.commit({"node": "third"})
    run.go_on()
    assert describe(run).question.ask == "How many are needed?"
    run.review(1)
    run.review(0)
    summary = describe(run).summary
    assert (summary.guess.own, summary.review.own, summary.mark) == (0, 1, "")


@pytest.mark.parametrize("choice", [-1, 2])
def test_refuses_an_answer_that_the_question_lacks(choice):
    with pytest.raises(InvalidInput):
        begin().review(choice)


@pytest.mark.parametrize("entries", [{"miner": "12"}, {"miner": "-1"}, {"when": "never"}])
def test_an_entry_outside_the_form_changes_nothing(entries):
    run = begin()
    before = save(run)
    with pytest.raises(InvalidInput):
        run.commit(RIGHT | entries)
    assert save(run) == before


def test_a_second_press_does_nothing():
    run = begin()
    run.commit(RIGHT)
    run.commit(REFUSED)
    assert play(run).stage == "reached"
    assert len(run.session.simulation.log) == 3


def test_another_try_leaves_the_refused_one_behind():
    at_once = begin()
    at_once.commit(RIGHT)
    play(at_once)
    retried = begin()
    retried.commit(REFUSED)
    play(retried)
    assert retried.progress.setback
    retried.commit(RIGHT)
    assert play(retried).stage == "reached"
    assert retried.session.simulation.log == at_once.session.simulation.log


def test_the_speed_changes_nothing():
    digests = set()
    for speed in (3, 10_000):
        run = begin()
        run.commit(RIGHT)
        run.session.speed = speed
        play(run)
        assert run.session.now_us == run.progress.reached[0].time_us
        digests.add(run.session.simulation.compute_digest())
    assert len(digests) == 1


def test_an_attempt_goes_on_after_a_restart():
    whole = begin()
    whole.commit(RIGHT)
    play(whole)
    run = begin()
    run.commit(RIGHT)
    play(run, ticks=3)
    assert len(run.session.simulation.log) == 2
    run = reopen(run)
    run.session.is_playing = True
    assert play(run).stage == "reached"
    assert run.session.simulation.compute_digest() == whole.session.simulation.compute_digest()


def test_two_drivers_of_one_session_perform_an_attempt_once():
    run = begin()
    other = drive(run.session)
    run.commit(RIGHT)
    play(run)
    assert (len(run.session.simulation.log), len(other.progress.reached)) == (3, 1)


def test_a_copy_of_a_run_leaves_its_actions_to_the_original():
    run = begin()
    run.commit(RIGHT)
    session = continue_document(save(run), lambda _: None, 10**9)
    session.is_copy = True
    session.is_playing = True
    play(drive(session), ticks=100)
    assert (len(session.simulation.log), session.now_us > 12 * SECOND) == (1, True)


def test_a_refusal_stays_until_the_learner_goes_back():
    run = begin()
    run.hint()
    run.commit(REFUSED)
    setback = play(run).step.setback
    assert "n03 is switched off" in setback
    assert describe(reopen(run)).step.setback == setback
    run.go_back()
    view = describe(run).step
    assert (view.setback, view.lead, view.hints) == ("", "commit", ["Which miners are still running?"])
    assert (run.session.simulation.log, run.entries) == ([], REFUSED)
    run.commit({"miner": "7"})
    assert play(run).stage == "reached"


def test_going_back_forgets_an_attempt_that_was_refused_in_the_first_moment_of_its_step():
    """A branch keeps the records of the moment at which it begins."""
    run = begin(BY_HAND)
    run.begin(["0s mine-block node=99"])
    times_us = [record.time_us for record in run.records if record.kind in ("try", "refusal")]
    assert times_us == [run.progress.since_us] * 2
    run.go_back()
    assert {"try", "refusal"}.isdisjoint(record.kind for record in run.records)
    assert reopen(run).progress.setback == ""


def test_going_back_takes_the_place_of_the_session_that_it_leaves():
    run = begin()
    first = run.session
    run.commit(RIGHT)
    run.go_back()
    assert (run.session.parent, run.session.guides, first.guides) == (None, [run], [])


def test_going_back_drops_the_actions_that_were_still_to_come():
    run = begin()
    run.commit(RIGHT)
    run.go_back()
    run.session.is_playing = True
    play(run, ticks=20)
    assert (run.session.now_us > 12 * SECOND, run.session.simulation.log) == (True, [])


def test_taking_an_answer_back_forgets_the_hints_of_the_step_after_it():
    run = begin(OUTAGE + "\n" + BY_HAND[BY_HAND.index("[[step]]") :])
    finish(run)
    run.hint()
    assert run.hints
    run.take_back_answer()
    assert run.hints == []


def test_an_answer_that_is_changed_before_its_outcome_counts_as_wrong():
    run = begin(OUTAGE.replace("rules = 5", "rules = 6"))
    run.commit({"miner": "7", "when": "late"})
    run.go_back()
    run.commit(RIGHT)
    assert (run.first_answer.verdict, run.first_answer.text) == ("wrong", TAKEN_BACK)


def test_a_wrong_decision_can_be_followed_by_another():
    run = begin()
    run.commit(RIGHT)
    play(run)
    with pytest.raises(CommandRefused, match="That one has made the block"):
        run.commit({"node": "seventh"})
    assert describe(run).step.objection == "That one has made the block."
    run.commit({"node": "Number three"})
    assert run.progress.reached[-1].fields == {"node": "third"}
    run.take_back_answer()
    assert (reopen(run).progress.number, describe(run).step.lead) == (2, "commit")


def test_the_hints_end_with_a_recipe():
    run = begin()
    for _ in range(4):
        run.hint()
    view = describe(run).step
    assert view.hints[2:] == ["Press E. Type “7”. Press Enter. Choose “After five seconds”."]
    assert not view.has_more_hints


def test_a_record_survives_the_rewording_of_the_lesson_and_of_its_bookmarks(tmp_path):
    run = begin()
    run.hint()
    finish(run)
    run.review(run.lesson.review.right - 1)
    document = save(run)
    for bookmark in document["bookmarks"]:
        bookmark["name"] = "übersetzt"
    third = 'choices.third = { label = "Number three" }\n'
    install((OUTAGE.replace(third, "") + third).replace("Number", "Nummer").replace('"One"', '"Einer"'))
    result = grade(Saves(tmp_path).write("Ana", document))
    assert (result.steps, result.help, result.review, result.percent) == ("2 of 2", "with hints", "right", 100)


@pytest.mark.parametrize(
    ("name", "note", "values"),
    [
        ("Your guess: Both", "", {"kind": "guess", "fields": {"reply": "Both"}}),
        ("Done.", "step 1 of 3", {"kind": "step", "step": 1, "steps": 3}),
        ("Your answer: 17", "step 2 of 2", {"kind": "step", "step": 2, "steps": 2, "fields": {"reply": "17"}}),
        ('Your answer: {"a": "b"}', "The class tries step 2.", {"kind": "try", "step": 2, "fields": {"a": "b"}}),
        ("3 of 4 have done step 1.", "Step 1 of 2", {"kind": "end", "step": 1, "steps": 2}),
        ("", "shown in step 2", {"kind": "shown", "step": 2}),
        ("Review: One", "review 1", {"kind": "review", "choice": 0}),
    ],
)
def test_reads_the_records_of_earlier_releases(name, note, values):
    assert read_record(Bookmark(0, name, note)).build_bookmark().values == values


@pytest.mark.parametrize("values", [{}, {"kind": "win"}, {"kind": "step", "step": "one"}, {"undone_end_us": 5}])
def test_other_bookmarks_are_no_records(values):
    assert read_record(Bookmark(0, "A fork.", "step by step", values)) is None
