"""A handout shows the chain and the story, also without the screens of its captions."""

import re

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import read_save_file
from app.course.catalogue import find_lesson
from app.course.solving import solve
from app.run.saves.starting import read_shipped_scenario
from app.web.handout import build_handout
from chain.replay import Bookmark, record
from chain.scenario import apply_settings, build
from chain.units import SECOND, TimeUs


def record_run(*marks: Bookmark) -> dict:
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.grind_hashes=16"]), 7)
    run.run_until(TimeUs(40 * SECOND))
    return record(run, marks)


def draw_without_screens(name: str) -> list[str]:
    return build_handout(read_save_file(get_shipped_saves() / f"{name}.json")).html.split("<figure>")


def test_draws_a_fork_before_and_after_it_is_decided() -> None:
    _, before, fork, decided, _ = draw_without_screens("a-fork")
    assert "n03 and n08 have both found a block 12" in fork
    twelfth = r'<rect class="(\w+)"[^>]*/><text class="height" y="15">12</text><text y="26">(\w+)'
    assert re.findall(twelfth, before) == []
    assert sorted(state for state, _ in re.findall(twelfth, fork)) == ["chain", "rival"]
    assert re.findall(twelfth, decided) == [("chain", "n03"), ("lost", "n08")]


def test_draws_the_secret_chain_that_a_caption_names() -> None:
    *_, delivered, robbed = draw_without_screens("payment-taken-back")
    honest, secret = delivered.split('class="lane secret"')
    assert "Kenji has delivered" in honest
    assert secret.count('class="broken"') == 12
    assert robbed.count('class="faded"') == 6


def test_keeps_captions_as_text() -> None:
    run = record_run(Bookmark(TimeUs(SECOND), "Who \u202e<b>wins</b>?", "ask &\x1b wait"))
    page = build_handout(run, with_notes=True).html
    assert "<b>Who &lt;b&gt;wins&lt;/b&gt;?</b>" in page
    assert "ask &amp; wait" in page


def test_a_run_without_bookmarks_has_a_scene_at_its_end() -> None:
    assert re.search(r"<time>[0:]+40</time><b>\w", build_handout(record_run()).html)


def test_a_lesson_has_its_steps_and_keeps_the_answers_for_the_teacher() -> None:
    lesson = find_lesson("forks")
    session = solve(lesson).session
    handout = build_handout(record(session.simulation, tuple(session.bookmarks)), with_notes=True)
    for_students, for_teacher = handout.html.split('class="teacher"')
    assert for_students.count("<figure>") == len(lesson.step)
    assert lesson.question.ask in for_students
    assert lesson.question.reveal not in for_students
    assert lesson.question.reveal in for_teacher
    assert "What many believe" in for_teacher
