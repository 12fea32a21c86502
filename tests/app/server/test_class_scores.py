"""The podium, phones and the report agree, and turnout counts those who are present."""

import csv
import re

import pytest
import pytest_asyncio

from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.classroom.room import HERE_S
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    for name in "Ana", "Ben", "Cem":
        await room.join(name)
    yield room
    await room.host.close()


async def ask(room: Class, text: str, *answers: int) -> None:
    """Ask a question whose first answer is right."""
    await room.do("PUT", "/class/question", ask=text, answers=["Yes", "No"], is_poll=False)
    for student, answer in zip(room.students, answers, strict=False):
        await room.do("POST", "/class/me/vote", student, answer=answer)
    await room.do("POST", "/class/question/answer", right=0)


async def test_all_pages_count_the_same_questions_and_steps(room):
    await ask(room, "Asked twice?", 0, 0, 0)
    await ask(room, "Asked twice?", 0, 1, 1)
    await ask(room, "Answered by nobody?")
    await room.do("PUT", "/class/lesson", name="sign-or-reject")
    await room.press_next()
    await room.solve_step()
    number = (await room.do("GET", "/class"))["vote"]["number"]
    values = room.build_entries(room.progress.step.solution)
    for student in room.students[:2]:
        await room.do("PUT", "/class/me/ballot", student, number=number, values=values)
    await room.press_next()
    await room.do("DELETE", "/class/lesson")

    code = await room.do("DELETE", "/class/me", room.students[0])
    await room.join("Dara")  # on the node that Ana has left
    await room.restart()
    room.students[0] = await room.do("POST", "/join", code=code, name="Ana")
    await room.do("PUT", "/class/plan", name="t", text='title = "T"\n[[part]]\nscene = "podium"')

    stage = (await room.do("GET", "/class/screen"))["stage"]
    assert stage["text"] == "The majority was right on 1 of 2 questions."
    assert [(rank["names"], rank["right"]) for rank in stage["podium"]] == [(["Ana"], 2), (["Ben"], 1)]
    standings = [(await room.do("GET", "/class/me", student))["stage"]["standing"] for student in room.students]
    assert [(own["right"], own["questions"]) for own in standings] == [(2, 2), (1, 2), (0, 2), (0, 2)]
    head, *rows = csv.reader((await room.send("GET", "/class/report.csv")).content.decode("utf-8-sig").splitlines())
    assert re.fullmatch(r"3\. .+, step 2", head[-1])
    assert [(row[1], row[-1]) for row in rows] == [("2", "right"), ("1", "right"), ("0", ""), ("0", "")]
    page = (await room.send("GET", "/class/report.html")).text
    assert stage["text"] in page
    table = page.partition('class="answers"')[2].partition("</table>")[0]
    assert [row.count("✓") for row in table.split("<tr>")[2:]] == [2, 1, 0, 0]
    assert table.count("(A)") == 3, "the replaced answers"


async def test_turnout_leaves_out_whoever_has_gone_without_voting(room):
    await room.do("PUT", "/class/question", ask="Why?", answers=["So", "No"])
    await room.do("POST", "/class/me/vote", room.students[0], answer=1)
    for node in room.room.seen_s:
        room.room.seen_s[node] -= HERE_S
    await room.do("GET", "/class/me", room.students[1])
    screen = await room.do("GET", "/class/screen")
    assert (screen["question"]["voted"], screen["present"], screen["count"]) == (1, 2, 3)


async def test_the_projector_does_not_say_that_steps_are_done_which_nobody_has_done(room):
    await room.do("PUT", "/class/lesson", name="your-first-payment")
    while not room.progress.is_done:
        await room.do("POST", "/class/lesson/step")
    words = (await room.do("GET", "/class/screen"))["lesson_words"]
    assert (words["happened"], words["task"]) == ("0 of 3 have done all steps.", "The others can still catch up.")


async def read_report_page(room: Class) -> str:
    return (await room.send("GET", "/class/report.html")).text


async def test_a_tie_is_no_majority(room):
    await ask(room, "Tied?", 0, 1)
    await ask(room, "Won by one vote?", 0, 1, 0)
    assert "The majority was right on 1 of 2 questions." in await read_report_page(room)


async def test_the_hands_of_the_latest_round_decide_the_majority(room):
    await ask(room, "Asked twice?")
    await room.do("PUT", "/class/questions/1/hands", answer=1, count=9)
    await ask(room, "Asked twice?")
    await room.do("PUT", "/class/questions/2/hands", answer=0, count=7)
    assert "The majority was right on 1 of 1 question." in await read_report_page(room)


async def test_the_report_compares_a_round_only_with_an_earlier_one(room):
    await ask(room, "Asked twice?", 1, 1, 0)
    await ask(room, "Asked twice?", 0, 0, 0)
    sections = (await read_report_page(room)).split("<section>")[1:]
    assert ["Before" in section for section in sections] == [False, True]


async def test_a_question_without_a_right_answer_stays_anonymous_when_repeated(room):
    await room.do("PUT", "/class/question", ask="Do you own coins?", answers=["Several", "None"])
    await room.do("POST", "/class/question/answer", right=-1)
    await room.do("POST", "/class/questions/1/again")
    await room.do("POST", "/class/me/vote", room.students[0], answer=0)
    report = (await room.send("GET", "/class/report.csv")).text
    assert "Do you own coins?" in report
    assert "Several" not in report


async def test_a_repeat_by_hands_counts_nobody_twice_for_the_majority(room):
    await ask(room, "Twice?", 1, 1)
    await ask(room, "Twice?")
    await room.do("PUT", "/class/questions/2/hands", answer=0, count=2)
    assert "The majority was right on 1 of 1" in (await room.send("GET", "/class/report.html")).text


async def test_the_teacher_can_take_a_student_who_has_left_off_the_podium(room):
    await ask(room, "Why?", 0, 0)
    await room.do("DELETE", "/class/question")
    await room.do("PUT", "/class/scene", scene="podium")
    code = await room.do("DELETE", "/class/me", room.students[0])
    [student] = (await room.do("GET", "/class/controls"))["absent"]
    assert [(await room.send("DELETE", f"/class/absent/{student}")).status_code for _ in range(2)] == [200, 409]
    assert (await room.do("GET", "/class/screen"))["stage"]["podium"][0]["names"] == ["Ben"]
    assert (await room.send("POST", "/join", code=code)).is_client_error


async def test_the_report_points_out_rounds_with_different_right_answers(room):
    async def count_remarks():
        return (await room.send("GET", "/class/report.html")).text.count("a different right answer")

    await ask(room, "Is the network split?", 0, 1, 0)
    await ask(room, "Is it halted?", 1)
    await ask(room, "Is the network split?", 1)
    assert await count_remarks() == 0
    await room.do("POST", "/class/question/answer", right=1)
    assert await count_remarks() == 2


async def open_vote(room: Class, kind: str) -> tuple[str, str, str, dict]:
    """Return the vote's key in ``out_of``, and the request that answers it."""
    if kind == "drill":
        await room.do("PUT", "/class/bait", name="bonus")
        return "bait", "POST", "/class/me/bait", {"signs": True}
    if kind != "step":
        await room.do("PUT", "/class/question", ask="Why?", answers=["So", "No"], is_poll=kind == "poll")
        return "question", "POST", "/class/me/vote", {"answer": 0}
    await room.do("PUT", "/class/lesson", name="sign-or-reject")
    await room.press_next()
    await room.solve_step()
    number = (await room.do("GET", "/class"))["vote"]["number"]
    values = room.build_entries(room.progress.step.solution)
    return "vote", "PUT", "/class/me/ballot", {"number": number, "values": values}


@pytest.mark.parametrize("kind", ["poll", "quiz", "drill", "step"])
async def test_turnout_is_not_complete_before_everyone_on_a_tablet_has_answered(room, kind):
    async def take_tablet(name: str) -> str:
        code = (await room.do("GET", "/class"))["code"]
        token = await room.do("POST", "/join", code=code, name=name, device="the-shared-tablet-of-the-class")
        await room.do("GET", "/class/me", token)
        return token

    async def read_turnout() -> tuple[int, int]:
        teacher, screen = [await room.do("GET", page) for page in ("/class", "/class/screen")]
        assert teacher["out_of"] == screen["out_of"]
        return screen[key]["answered" if kind == "drill" else "voted"], screen["out_of"][key]

    await room.do("DELETE", "/class/me", await take_tablet("Dina"))
    eli = await take_tablet("Eli")
    key, method, path, body = await open_vote(room, kind)
    for student in *room.students, eli:
        await room.do(method, path, student, **body)
    assert await read_turnout() == (4, 0), "Dina waits for the tablet"
    await room.do("DELETE", "/class/me", eli)
    dina = await take_tablet("Dina")
    counted = 3 if kind == "step" else 4  # only those who are present decide a step
    assert await read_turnout() == (counted, counted + 1)
    await room.do(method, path, dina, **body)
    assert await read_turnout() == (counted + 1, counted + 1)


async def test_a_raised_hand_does_not_stand_in_for_a_student(room):
    await room.do("PUT", "/class/bait", name="bonus")
    for student in room.students[:2]:
        await room.do("POST", "/class/me/bait", student, signs=True)
    await room.do("PUT", "/class/bait/hands", signs=True, count=1)
    assert (await room.do("GET", "/class/screen"))["out_of"]["bait"] == 0


async def test_the_report_page_has_the_totals_of_revealed_drills(room):
    async def read_totals() -> list[int]:
        drills = (await read_report_page(room)).partition("Scam drills")[2]
        assert "Ana" not in drills
        return [int(count) for count in re.findall(r'<meter value="(\d+)"', drills)]

    async def answer(*choices: bool) -> None:
        for student, signs in zip(room.students, choices, strict=False):
            await room.do("POST", "/class/me/bait", student, signs=signs)

    plan = 'title = "T"\n[[part]]\ndrill = "bonus"\ntext = "<b>Free</b>"\n[[part]]\ndrill = "honest"'
    await room.do("PUT", "/class/plan", name="t", text=plan)
    table = (await room.send("GET", "/class/report.csv")).content
    await answer(True, False, True)
    assert await read_totals() == []
    await room.do("POST", "/class/bait/result")
    assert await read_totals() == [2, 1]
    await room.do("PUT", "/class/plan/position", position=1)
    await answer(False)
    await room.do("PUT", "/class/bait/hands", signs=True, count=7)
    await room.do("PUT", "/class/plan/position", position=0)
    assert (await room.send("GET", "/class/report.csv")).content.splitlines()[0] == table.splitlines()[0]
    await room.restart()
    assert await read_totals() == [2, 1], "once, and without the unrevealed drill"
    assert "&lt;b&gt;Free" in await read_report_page(room)
