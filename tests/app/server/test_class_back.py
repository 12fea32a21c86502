"""Going back in a plan retraces “Next”, and loses no answer and no point."""

from collections.abc import AsyncIterator

import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from chain.units import SECOND
from tests.app.server.class_driver import Class
from tests.helpers.class_rooms import open_room

PLAN = """
title = "There and back"
[[part]]
drill = "bonus"
[[part]]
lesson = "{}"
[[part]]
scene = "podium"
"""


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator) -> AsyncIterator[Class]:
    room = await open_room(saves, access, ["Ana", "Ben"])
    yield room
    await room.host.close()


async def read_position(room: Class) -> tuple[int, str, int]:
    """Return the part, the question and the step that the projector shows."""
    state = await room.do("GET", "/class")
    is_asking = state["scene"] == "question"
    step = state["board"]["number"] if state["board"] and not is_asking else 0
    return state["plan"]["position"], state["question"]["ask"] if is_asking else "", step


async def click_to_podium(room: Class) -> None:
    while button := (await room.do("GET", "/class"))["next"]:
        question = room.room.question
        if question is not None and question.right is None and not question.answers:
            await room.do("POST", "/class/me/vote", room.students[0], answer=question.expected)
        await room.do("POST", "/class/next", key=button["key"], solves=True)
        if room.progress is not None:
            room.run()


async def test_a_plan_is_retraced_and_given_again_with_the_same_points(room: Class) -> None:
    await room.do("PUT", "/class/plan", name="t.toml", text=PLAN.format("tampering"))
    await room.do("POST", "/class/me/bait", room.students[0], signs=True)
    await click_to_podium(room)
    report = (await room.send("GET", "/class/report.csv")).text
    assert (await room.read_phone())["stage"]["standing"]["right"] == 2

    await room.do("POST", "/class/back")
    lesson = room.progress.lesson
    steps = [(1, "", number) for number in range(len(lesson.step), 0, -1)]
    guess = (1, lesson.question.ask, 0)
    for position in (1, lesson.review.ask, 0), guess, *steps, guess, (0, "", 0), (0, "", 0):
        assert await read_position(room) == position
        await room.do("POST", "/class/back")
    assert (await room.do("GET", "/class"))["bait"]["signed"] == 1

    await room.restart()
    await click_to_podium(room)
    assert len((await room.do("GET", "/class"))["asked"]) == 2
    assert (await room.read_phone())["stage"]["standing"]["right"] == 2
    assert (await room.send("GET", "/class/report.csv")).text == report
    assert (await room.send("POST", "/class/back", room.students[0])).status_code == 403


async def test_a_step_has_its_ballots_again(room: Class) -> None:
    await room.do("PUT", "/class/plan", name="t.toml", text=PLAN.format("tampering"))
    await room.do("PUT", "/class/plan/position", position=1)
    await room.press_next()

    async def vote() -> None:
        number = (await room.read_phone())["vote"]["number"]
        values = room.build_entries(room.progress.step.solution)
        await room.do("PUT", "/class/me/ballot", room.students[0], number=number, values=values)

    async def play_votes() -> None:
        assert await room.press_next() == "Show the votes"
        await room.press_next()
        room.run()
        assert await room.press_next() == "Go to step 2"

    await vote()
    await play_votes()
    await vote()
    await room.do("POST", "/class/back")
    assert await read_position(room) == (1, "", 1)
    await play_votes()
    assert (await room.read_phone())["vote"]["voted"] == 1


async def test_the_first_payments_enter_blocks_and_stay(room: Class) -> None:
    await room.do("PUT", "/class/plan", name="t.toml", text=PLAN.format("your-first-payment"))
    await room.do("PUT", "/class/plan/position", position=1)
    await room.press_next()
    while not (form := (await room.read_phone())["step_form"]):
        room.run(5 * SECOND)
    amount = room.progress.find_amount(room.progress.step)
    assert (form["label"], [field["key"] for field in form["inputs"]]) == (f"Send {amount} coins", ["to"])

    async def list_boxes() -> list[dict]:
        """Return the projector's boxes with Ana's payment of the step."""
        boxes = (await room.do("GET", "/class/screen"))["stage"]["ledger"]
        payment = {"sender": "Ana", "recipient": "Ben", "amount": f"{amount} CR"}.items()
        return [box for box in boxes if any(payment <= entry.items() for entry in box["entries"])]

    await room.do("POST", "/class/me/step", room.students[0], values={"to": "Ben"})
    await room.do("POST", "/class/me/step", room.students[1], values={"to": "Ana", "amount": "2"})
    assert [box["height"] for box in await list_boxes()] == [None]
    room.run(120 * SECOND)
    assert [person["has_done"] for person in (await room.do("GET", "/class"))["participants"]] == [True, False]

    await room.do("POST", "/class/back")
    assert await read_position(room) == (0, "", 0)
    while room.progress is None:
        await room.press_next()
    [box] = await list_boxes()
    assert box["confirmations"] == (await room.do("GET", "/class"))["best_height"] - box["height"] + 1 > 2


async def test_a_rehearsed_plan_gives_no_answer_away(room: Class) -> None:
    question = '[[part]]\nask = "Who checks?"\nanswers = ["Banks", "Nodes"]\nright = 2\nseconds = 900\n'
    plan = f'title = "T"\n{question}[[part]]\nlesson = "tampering"\n[[part]]\nscene = "podium"'
    await room.do("PUT", "/class/plan", name="t.toml", text=plan)
    while button := (await room.do("GET", "/class"))["next"]:
        await room.do("POST", "/class/next", key=button["key"], solves=True)
        if room.progress is not None:
            room.run()
    await room.do("PUT", "/class/plan/position", position=0)
    await room.do("POST", "/class/me/vote", room.students[0], answer=1)
    await room.do("PUT", "/class/plan/position", position=0)
    seen = (await room.read_phone())["question"]
    assert (seen["right"], seen["own"], seen["left_s"] is not None) == (None, 1, True)
    await room.press_next()
    await room.press_next()
    seen = (await room.read_phone())["question"]
    assert (seen["ask"], seen["right"]) == (room.progress.lesson.question.ask, None)
