"""What surrounds the figures on a lesson's own screen: the story, the button, long texts and the summary."""

import re

from textual.geometry import Region

from app.base.text import cut
from app.course.catalogue import adopt_text, find_lesson
from app.run.saves.starting import LIVE, Source
from app.terminal.widgets.canvas import CanvasWidget
from tests.helpers.learner import begin_lesson
from tests.helpers.terminal_flaws import find_drawing_flaws, iter_flaws
from tests.helpers.web_lessons import CAST_LESSON, LESSON

MARKING = re.compile(r"\b(marks?|points?|practice|costs you)\b", re.IGNORECASE)


def adopt(*changes: tuple[str, str]):
    text = CAST_LESSON
    for old, new in changes:
        text = text.replace(old, new, 1)
    return adopt_text("sample", text)


async def test_the_story_opens_a_lesson_once_and_can_be_read_again(still_app):
    async with begin_lesson(still_app, adopt(), guesses=False) as learner:
        app = learner.app
        for words in ("5 coins", "gathers them", "You pay through a rollup.", "Start"):
            assert words in learner.read_screen()
        await learner.press("enter", "enter", "i")
        await learner.choose("The story")
        assert "many payments as one batch." in learner.read_screen()
        await learner.press("escape")
        await learner.commit({"users": "9"})
        left = app.run_shown
        app.open_run(Source(LIVE, "sample"))
        await app.wait_until(lambda: app.run_shown is not left)
        learner.spend(1)
        assert learner.attempt.stage == "step"


async def test_a_lesson_without_figures_has_its_story_before_the_column(still_app):
    lesson = adopt_text("sample", f"story.says = ['Nodes are computers.']{LESSON}")
    async with begin_lesson(still_app, lesson, guesses=False) as learner:
        assert "Nodes are computers." in learner.read_screen()
        await learner.press("enter")
        assert not learner.app.is_in_lesson
        assert "Make a guess" in learner.read_column()


async def test_enter_commits_only_after_a_gesture_also_after_a_refusal(still_app):
    async with begin_lesson(still_app, adopt()) as learner:
        progress = learner.attempt.progress
        await learner.press("enter")
        assert "Move the handle first." in learner.read_screen()
        assert not progress.objection
        await learner.press("right", "left", "enter")
        assert "→ Each still pays more." in learner.read_screen()
        await learner.press("enter", "enter")
        assert "Move the handle first." in learner.read_screen()
        await learner.press("right", "right")
        assert "3 would share the fee." in learner.read_screen()


async def test_after_going_back_the_arrows_work_at_once(still_app, third_edition):
    async with begin_lesson(still_app, find_lesson("token")) as learner:
        attempt = learner.attempt
        await learner.commit(next(wrong.values for wrong in attempt.lesson.wrong if wrong.step == 1))
        assert "Go back in time" in learner.read_screen()
        await learner.press("enter")
        mistake = dict(attempt.entries)
        await learner.press("enter")
        assert attempt.progress.attempt is None
        await learner.press("right")
        assert attempt.entries != mistake


async def test_nothing_speaks_of_marks_and_enter_reads_the_whole_summary(still_app):
    lesson = adopt(('["Real rollups', f'["{"They differ a lot. " * 35}", "{"Some are new. " * 35}", "Real rollups'))
    async with begin_lesson(still_app, lesson) as learner:
        screens = []
        for step, occasion in zip(lesson.step, ("Try it", "Predict"), strict=True):
            assert f"{occasion} · step" in learner.read_screen()
            await learner.press("i")
            screens.append(learner.read_screen())
            await learner.choose("Show me")
            screens.append(learner.read_screen())
            await learner.choose("Keep trying")
            await learner.commit(step.solution)
            await learner.press("enter")
        await learner.press("enter")
        screens.append(learner.read_screen())
        assert all(words in screens[-1] for words in ("The lesson is complete.", "This one.", "There it is."))
        assert "every few minutes" not in screens[-1]
        await learner.read_on()
        assert "every few minutes" in learner.read_screen()
        assert "Next lesson" in learner.read_screen()
        assert not MARKING.search(" ".join(screens))


async def test_the_figure_keeps_its_place_below_a_longer_outcome(still_app):
    async with begin_lesson(still_app, adopt(("They share the fee.", "They share the fee. " * 12))) as learner:
        before = learner.figure.region
        await learner.commit({"users": "9"})
        assert learner.read_screen().count("They share the fee.") == 12
        assert learner.figure.region == before
        assert before.height >= 18


async def test_the_longest_texts_can_be_scrolled(still_app):
    text = ("A batch costs 90 cents.", "A batch costs 90 cents. " * 16)
    task = ("Bring each", f"{'Think it over. ' * 24}Bring each")
    async with begin_lesson(still_app, adopt(text, task)) as learner:
        await learner.press("right")
        assert "pgdn more text" in learner.read_screen()
        assert [*iter_flaws(learner.app.screen)] == []
        await learner.press("pagedown", "pagedown")
        assert "down to 10 cents." in learner.read_screen()


def test_clipped_shortened_and_overwritten_words_are_found():
    class Careless(CanvasWidget):
        scrollable_content_region = Region(0, 0, 20, 3)

        def draw(self, canvas):
            canvas.put(15, 0, "beyond")
            canvas.put(0, 1, "You 70")
            canvas.put(3, 1, "│")
            canvas.put(0, 2, cut("a long label", 8))

    assert find_drawing_flaws(Careless()) == [
        "“a long label” is cut to “a long…”",
        "“beyond” is clipped",
        "“You 70” is drawn over, and reads “You│70”",
    ]


CHOOSING = """
title = "Choosing"
idea = "An idea."

[[step]]
practice = true
text = ""
task = "Pick anybody."
input = [{ key = "who", label = "Who", choices = { Ana = "Ana", Ines = "Ines" } }]
button = "Take {who}"
solution = { who = "Ana" }
goal = { is = "puzzle", holds = "True", says = "Taken." }
figure = { is = "flows", of = "cast", pick = "who", cast = [{ name = "Ana" }, { name = "Ines" }] }

[[step]]
text = ""
task = "Choose 30."
input = [{ key = "size", label = "Size", choices = { 10 = "10", 20 = "20", 30 = "30" } }]
button = "Take {size}"
solution = { size = "30" }
goal = { is = "puzzle", holds = "number('size') == 30", says = "Thirty." }
setback = [{ holds = "True", says = "Too few." }]
figure = { is = "flows", of = "cast", drag = "size", cast = [{ name = "Ana" }, { name = "Ines" }] }
"""


async def test_in_play_the_cursor_stays_among_the_choices_until_one_is_picked_twice(still_app):
    async with begin_lesson(still_app, adopt_text("sample", CHOOSING), guesses=False) as learner:
        await learner.press("enter", "right", "enter")
        assert (learner.attempt.entries["who"], learner.figure.cursor) == ("Ines", "party Ines")
        assert "E done" in learner.read_screen()
        await learner.press("enter")
        assert "Take Ines ↵" in learner.read_screen()


async def test_a_typed_number_that_the_scale_lacks_is_named_also_after_a_refusal(still_app):
    async with begin_lesson(still_app, adopt_text("sample", CHOOSING), guesses=False) as learner:
        await learner.press("enter", "E", "enter", "2", "0")
        assert "nearest" not in learner.read_screen()
        await learner.press("enter")
        assert "Too few." in learner.read_screen()
        await learner.press("2", "6")
        assert "The closest value to 26 is 30." in learner.read_screen()
