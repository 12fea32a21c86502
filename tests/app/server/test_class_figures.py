"""A class plays lessons on their figures: the teacher acts on them, and the projector shows them."""

import os

import pytest
import pytest_asyncio
from playwright.async_api import expect

from app.course.catalogue import COURSE, get_own, iter_lessons
from app.course.exploring import find_route
from app.figures.model import COMMIT
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class
from tests.app.server.stage_pages import PROJECTOR, connect, open_projector, press_next

SAMPLE = ("fees", "fingerprints", "forks", "look-alike")
LESSONS = [
    lesson
    for lesson in iter_lessons()
    if all(step.figure and not step.is_personal for step in lesson.step)
    and (os.environ.get("CHAINROOM_FULL") or lesson.name in SAMPLE)
]


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    await room.join("Ana")
    yield room
    await room.host.close()


async def begin(room, name):
    await room.do("PUT", "/class/lesson", name=name)
    assert await room.press_next() == "Go to step 1"


async def play(room, values):
    """Enter values on the figure, commit them, and return the projector's board once the attempt is over."""
    number = room.progress.number
    for control, value in find_route(room.progress.get_driver(room.host.session), values):
        if control == COMMIT:
            await room.press_next()
        else:
            await room.do("POST", "/class/lesson/gesture", number=number, control=control, value=value)
    room.run()
    screen = await room.do("GET", "/class/screen")
    assert screen["stage"]["scene"] == "lesson"
    return screen["board"]


@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
async def test_the_projector_keeps_each_outcome_until_the_teacher_goes_on(room, lesson):
    await begin(room, lesson.name)
    for number in range(1, len(lesson.step) + 1):
        board = await play(room, room.progress.step.solution)
        assert (board["number"], bool(board["happened"]), board["setback"]) == (number, True, "")
        assert await room.press_next() == ("Show the answer" if room.progress.is_done else f"Go to step {number + 1}")
    assert (await room.do("GET", "/class/screen"))["stage"]["scene"] == "question"


async def test_going_back_keeps_the_choice_of_the_class(room):
    await begin(room, "fees")
    assert (await play(room, {"tip": "50"}))["setback"]
    assert await room.press_next() == "Go back in time"
    board = (await room.do("GET", "/class"))["board"]
    assert (board["setback"], "50" in board["button"]["label"]) == ("", True)


async def test_a_figure_that_cannot_be_drawn_leaves_the_class_its_form(room):
    text = (COURSE / "tampering.toml").read_text(encoding="utf-8")
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "mine.toml").write_text(
        text.replace('"6" = "6"', '"6" = "66"').replace('key = "block"', 'key = "block"\nstart = "6"'), encoding="utf-8"
    )
    await begin(room, "mine")
    seen = await room.do("GET", "/class")
    assert (seen["board"], [field["key"] for field in seen["next"]["inputs"]]) == (None, ["block"])


async def test_only_the_teacher_acts_on_the_figure_and_only_in_its_step(room):
    await begin(room, "fees")
    [drag] = (await room.do("GET", "/class"))["board"]["figures"][0]["controls"]

    async def send(number, value, token=""):
        gesture = {"number": number, "control": drag["id"], "value": value}
        return (await room.send("POST", "/class/lesson/gesture", token, **gesture)).status_code

    assert [await send(1, "70", room.students[0]), await send(2, "70"), await send(1, "much")] == [403, 422, 422]
    assert room.read_entries()["tip"] != "70"
    assert await send(1, "70") == 200
    assert room.read_entries()["tip"] == "70"


async def test_the_projector_follows_the_teachers_slider(serve, open_page, desktop):
    served = serve("--class", "--seed", "5")
    teacher = desktop
    screen = await open_page(PROJECTOR)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    async with connect(served.url, await teacher.evaluate("sessionStorage.chainroom")) as api:
        await api.put("/class/lesson", json={"name": "fees"})
    await press_next(teacher, "Go to step 1")
    await teacher.locator("#board").get_by_role("slider").fill("81")
    await expect(screen.locator(".figure-caption")).to_contain_text("81")
    await expect(screen.locator("#board input:not([inert] *)")).to_have_count(0)
    await teacher.locator("#next").get_by_role("button", name="81").press("Enter")
    await expect(screen.locator("#asked")).to_contain_text("✓")
    await press_next(teacher, "Go to step 2")
    await expect(screen.locator("#asked")).not_to_contain_text("✓")
