"""A show of hands on a lesson's step: the wall has lettered candidates, and the teacher only counts."""

import os
import re
from collections import Counter

import pytest
import pytest_asyncio
from playwright.async_api import expect

from app.course import candidates
from app.course.catalogue import iter_lessons
from app.course.lesson import Lesson
from app.course.solving import copy_run, iter_solution, play_entries
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.classroom.ballots import LETTERS, to_entries
from app.server.classroom.lettering import letter_candidates
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class
from tests.app.server.stage_pages import PROJECTOR, connect, open_projector, press_next

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SAMPLE = ("false-entry", "fees", "gossip", "script", "fingerprints", "coins", "signatures", "merkle", "tampering")
LESSONS = [lesson for lesson in iter_lessons() if IS_FULL or lesson.name in SAMPLE]


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    yield room
    await room.host.close()


async def begin(room: Class, name: str) -> dict:
    await room.do("PUT", "/class/lesson", name=name)
    assert await room.press_next() == "Go to step 1"
    return await read_vote(room)


async def read_vote(room: Class) -> dict:
    return (await room.do("GET", "/class/screen"))["vote"]


async def count(room: Class, *hands: int) -> None:
    vote = await read_vote(room)
    for option, number in zip(vote["options"], hands, strict=False):
        await room.do("PUT", "/class/lesson/hands", number=vote["number"], values=option["values"], count=number)


def iter_decisions(lesson: Lesson):
    """Yield the run at each step with inputs. The last step is not solved."""
    for run in iter_solution(lesson, 1):
        if run.progress.step.input:
            run.go_on()
            yield run
        if run.progress.number == len(lesson.step):
            return


@pytest.mark.slow
def test_every_decision_has_candidates_that_do_not_give_the_solution_away():
    clues = Counter()
    for lesson in LESSONS:
        for run in iter_decisions(lesson):
            step = run.progress.step
            where = lesson.name, run.progress.number
            lettered = letter_candidates(run)
            if not lettered:
                assert step.practice, where
                continue
            letters, labels, answers = zip(*lettered, strict=True)
            assert 2 <= len(lettered) == len(set(labels)) == len(set(answers)), where
            assert "".join(letters) in LETTERS, where
            assert not any(re.fullmatch(r"[\d\s,]*", label) for label in labels), where
            solution = run.progress.build_solution(run.world, run.progress.since_us)
            right = answers.index(tuple(solution[field.key] for field in step.input))
            is_whole_list = len(step.input) == 1 and len(step.input[0].choices) == len(answers)
            if not is_whole_list:
                for answer in (*answers[:right], *answers[right + 1 :]):
                    trial = copy_run(lesson, run)
                    trial.enter(to_entries(step, answer))
                    assert not play_entries(trial), (where, answer)
            if len(lettered) == len(LETTERS):
                own = len(labels[right])
                others = [len(label) for label in labels if label != labels[right]]
                clues.update({"all": 1, letters[right]: 1, "longest": own > max(others), "shortest": own < min(others)})
    steps = clues.pop("all")
    assert steps > len(LESSONS)
    assert max(clues.values()) < (0.35 if IS_FULL else 0.5) * steps, clues


async def test_the_letters_stay_after_a_restart_and_a_failure_and_the_most_hands_win(room):
    vote = await begin(room, "fees")
    await room.join("Ana")  # only a class that somebody has joined is continued without being named
    await room.do("DELETE", "/class/me", room.students[0])
    assert [option["letter"] for option in vote["options"]] == [mark["letter"] for mark in vote["marks"]] == [*LETTERS]
    assert (await room.do("GET", "/class"))["vote"]["options"] == vote["options"]
    await room.restart()
    assert (await read_vote(room))["options"] == vote["options"]
    tips = [int(option["values"]["tip"]) for option in vote["options"]]
    assert tips == sorted(tips)
    await count(room, 7, 7, 7, 8)
    assert await room.press_next() == "Play “D”"
    room.run()
    assert await room.press_next() == "Go back in time"
    assert (await read_vote(room))["options"] == vote["options"]


async def test_a_class_with_phones_sees_candidates_only_when_the_teacher_asks(room):
    await room.join("Ana")
    assert (await begin(room, "fees"))["options"] == []
    assert (await room.send("PUT", "/class/lesson/candidates", room.students[0], is_shown=True)).status_code == 403
    await room.do("PUT", "/class/lesson/candidates", is_shown=True)
    await count(room, 3)
    assert [option["count"] for option in (await read_vote(room))["options"]] == [0, 0, 0, 0]
    assert await room.press_next() == "Show the votes"
    assert [option["count"] for option in (await read_vote(room))["options"]] == [3, 0, 0, 0]


async def test_a_step_for_trying_things_out_is_no_ballot(room):
    assert (await begin(room, "fingerprints"))["options"] == []


async def test_without_work_to_spare_only_known_mistakes_are_offered(room, monkeypatch):
    monkeypatch.setattr(candidates, "SEARCH_WORK", 0)
    assert len((await begin(room, "double-spend"))["options"]) == 2


async def test_the_teacher_counts_hands_for_the_letters_on_the_wall(serve, open_page, desktop):
    served = serve("--class", "--seed", "5")
    teacher = desktop
    screen = await open_page(PROJECTOR)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    async with connect(served.url, await teacher.evaluate("sessionStorage.chainroom")) as api:
        await api.put("/class/plan", json={"name": "t", "text": 'title = "T"\n[[part]]\nlesson = "fees"'})
    await press_next(teacher, "Go to step 1")
    await expect(screen.locator("#tally .letter")).to_have_text([*LETTERS])
    letter = await screen.locator("#tally li", has_text=re.compile(r"gas: 81$")).locator(".letter").inner_text()
    await teacher.get_by_role("button", name="Present on this screen").click()
    await teacher.locator("#one-screen").get_by_label(f"Hands for {letter}:").fill("15")
    await expect(screen.locator("#tally .chosen .votes")).to_have_text("15 hands")
    await expect(screen.locator(".counts > *")).to_have_text([*LETTERS])
    await press_next(teacher, f"Play “{letter}”")
    await expect(screen.locator("#asked .happened")).to_be_visible()
