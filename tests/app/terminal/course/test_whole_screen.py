"""The screen that a lesson with figures has to itself, and the ways between it and the rest of the program."""

import json

import pytest

from app.course import editions
from app.course.catalogue import adopt_lesson, adopt_text, find_lesson
from app.course.exploring import find_route
from app.course.homework.assignment import choose_seed
from app.course.runs import build_start
from app.figures.model import COMMIT
from app.run.saves.starting import LIVE, Source
from app.run.sharing import write_line
from app.terminal.audience import Audience
from app.terminal.course.attempt import get_attempt
from chain.errors import InvalidInput
from tests.helpers.learner import begin_lesson
from tests.helpers.lesson_files import RELEASED
from tests.helpers.quiet_pilot import USER_TIME, get_text, wait_until


@pytest.fixture
def fees(third_edition, still_app):
    return find_lesson("fees")


async def show(learner):
    learner.app.show()
    await learner.pilot.pause()
    return learner.read_screen()


async def test_stray_keys_change_nothing_and_the_program_is_one_key_away(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        session = learner.app.run_shown
        before = session.changes, session.now_us
        await learner.press("z", "space", "full_stop", "s", "f", "B", "home", *"77")
        assert (session.changes, session.now_us) == before
        assert "step 1 of" in learner.read_screen()
        await learner.press("escape", "4")
        assert "[i] Back to the lesson" in await show(learner)
        assert fees.step[0].task not in learner.read_screen()
        await learner.press("i")
        assert (learner.attempt.entries["tip"], len(learner.app.screen_stack)) == ("77", 2)


async def test_a_double_press_skips_no_outcome_and_enter_hurries_the_clock(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        attempt = learner.attempt
        await learner.press("right")
        with USER_TIME.hurry():
            await learner.press("enter")
            speed = attempt.session.speed
            await learner.pilot.press("enter")
        assert attempt.session.speed == speed
        with USER_TIME.hurry():
            await learner.press("enter")
            assert attempt.session.speed > speed
            await learner.wait_for_outcome(0)
            await learner.pilot.press("enter")
        assert "Go back in time" in learner.read_screen()
        assert attempt.session.speed == speed


async def test_the_mouse_alone_completes_a_step(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        figure = learner.figure
        drag, _ = find_route(learner.attempt, fees.step[0].solution)

        def find_cell(control):
            return next(cell for cell, spot in figure.map_spots().entities.items() if spot.control == control)

        await learner.pilot.mouse_down(figure, find_cell(drag.control))
        await learner.pilot.hover(figure, (70, 0))
        await learner.pilot.mouse_up(figure, (70, 0))
        assert figure.control.value > int(drag.value)
        learner.spend(1)
        await learner.pilot.click(figure, find_cell(COMMIT))
        await learner.wait_for_outcome(0)
        assert learner.attempt.progress.setback
        for text in ("Go back in time", "hint", "Show me", "Show the solution  "):
            learner.spend(1)
            await learner.pilot.click(offset=learner.app.find_text(text))
        await learner.wait_for_outcome(0)
        assert "Next" in learner.read_screen()


async def test_hints_appear_on_it_and_homework_names_its_file(fees, still_app):
    async with begin_lesson(still_app, fees, choose_seed(fees, "Ana"), student="Ana") as learner:
        await learner.press("i", "enter")
        assert f"Hint: {learner.attempt.hints[0]}" in learner.read_screen()
        for step in learner.attempt.lesson.step:
            await learner.commit(step.solution)
            await learner.press("enter")
        await learner.press("enter")
        learner.app.clear_notifications()
        assert "of 4 points, with hints Hand in this file:" in await show(learner)
        assert "Ana.json" in learner.read_screen().replace(" ", "")


async def test_a_saved_lesson_goes_on_at_its_figure_and_a_replay_has_the_column(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        app = learner.app
        await learner.commit(fees.step[0].solution)
        for kind, text in (("save", "help · step 1 of"), (LIVE, "step 2 of")):
            left = app.run_shown
            app.open_run(Source(kind, "fees"))
            await app.wait_until(lambda left=left: app.run_shown is not left)
            learner.spend(1)
            assert text in await show(learner)
            assert app.is_in_lesson == (kind == LIVE)


async def test_a_link_to_a_view_opens_that_view(fees, still_app):
    start = build_start(fees)
    app = still_app(scenario=write_line(start, start.now_us))
    app.entry = "network"
    async with app.run_test(size=(80, 24)) as pilot:
        await app.wait_for_run()
        await app.wait_until(lambda: app.run_shown.tick(0) or not app.entry)
        app.arrange_lesson()
        assert not app.is_in_lesson
        await pilot.press("i")
        assert "your guess" in app.get_text()


async def test_a_second_screen_shows_the_same_figure(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        await learner.press(*"77")
        await learner.app.write_journal()
        second = Audience(learner.app.saves.directory)
        async with second.run_test(size=(80, 24)) as pilot:
            await wait_until(lambda: second.is_in_lesson and learner.figure.button.label in get_text(second))
            await pilot.press("right", "enter")
            attempt = get_attempt(second.run_shown)
            assert (attempt.entries, attempt.progress.attempt) == (learner.attempt.entries, None)


async def test_undo_takes_back_the_entries_and_then_the_previous_step(fees, still_app):
    async with begin_lesson(still_app, fees) as learner:
        await learner.commit(fees.step[0].solution)
        await learner.press("enter")
        untouched = learner.read_screen()
        await learner.press("right", "i")
        await learner.choose("Undo")
        assert learner.read_screen() == untouched
        await learner.press("i")
        await learner.choose("Undo")
        await learner.app.wait_until(lambda: len(learner.app.futures) == 2)
        learner.spend(1)
        assert "step 1 of" in await show(learner)


def write_mixed_lesson(folder, figure):
    """Return the earlier lesson on fees, whose steps have forms, with a figure in its first step."""
    text = (editions.FOLDER / "second" / "fees.toml").read_text(encoding="utf-8")
    text = text.replace("max = 1000", "max = 300", 1)
    table = ", ".join(f"{key} = {json.dumps(value)}" for key, value in figure.items())
    path = folder / "mixed.toml"
    path.write_text(text.replace('opens = "go.mempool"', f"figure = {{ {table} }}", 1), encoding="utf-8")
    return adopt_lesson(str(path))


async def test_steps_without_figures_return_to_the_column(fees, still_app, tmp_path):
    lesson = write_mixed_lesson(tmp_path, fees.step[0].figure)
    async with begin_lesson(still_app, lesson) as learner:
        await learner.commit(lesson.step[0].solution)
        await learner.press("enter")
        for _ in lesson.step[1:]:
            assert not learner.app.is_in_lesson
            await learner.solve_step()
        assert learner.attempt.progress.reached[-1].text in learner.read_column()
        await learner.press("enter")
        assert "one last question" in learner.read_screen()


async def test_a_figure_that_does_not_fit_its_step_is_reported(fees, still_app, monkeypatch):
    def refuse(*_):
        raise InvalidInput("node", "n99", "n00 to n11")

    monkeypatch.setattr("app.course.view.list_figures", refuse)
    async with begin_lesson(still_app, fees) as learner:
        await learner.press("enter", "right")
        assert "can't be drawn" in learner.read_screen()


async def test_a_lessons_texts_reach_the_terminal_without_control_characters(still_app):
    text = (RELEASED / "lessons/look-alike.toml").read_text(encoding="utf-8")
    for words in ("Bike shop", "Your bike is", "Pay it the 40", "You paid the bike"):
        text = text.replace(words, f"\\u001b[2J{words}")
    async with begin_lesson(still_app, adopt_text("mine", text)) as learner:
        assert "[2JYour bike is" in learner.app.get_text()
        assert "\x1b" not in learner.app.get_text()
