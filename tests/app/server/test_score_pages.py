"""What the teacher's page, the phones and the report say about points, in a browser."""

import re

from playwright.async_api import expect

from app.run.classes.rounds import Round
from tests.app.server.stage_pages import HURRY, connect
from tests.helpers.class_home import ClassHome
from tests.helpers.class_pages import join

PRINTABLE_PX = 700  # A4, less its margins


async def ask(teacher, text):
    await teacher.fill("#set [name=ask]", text)
    await teacher.fill("#set [name=answers]", "Banks\nMiners")
    await teacher.press("#set [name=ask]", "Enter")
    await expect(teacher.locator("#set [name=ask]")).to_have_value("")


async def test_the_teacher_restores_the_points_of_a_student_who_returns_on_another_phone(serve, desktop, phone):
    served = serve("--class", "--seed", "5")
    await desktop.add_init_script(HURRY)
    await desktop.goto(served.teacher)
    await ask(desktop, "Whom do you trust?")
    await expect(desktop.locator("#scoring")).to_contain_text("This poll is anonymous and gives no points.")
    await expect(desktop.locator("#answers li")).to_have_text(["Banks", "Miners"])
    await expect(desktop.locator("#answers button")).to_have_count(0)
    await desktop.select_option("#set [name=kind]", "quiz")
    await ask(desktop, "Which is true?")
    await ask(desktop, "Which is true?")
    await expect(desktop.locator("#asked")).to_contain_text("new answer replaces their old one")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        token = (await api.post("/join", json={"code": served.code, "name": "Ana", "device": "old phone"})).json()
        state = (await api.get("/class")).json()
        async with connect(served.url, token) as ana:
            votes = [
                await ana.post("/class/me/vote", json={"answer": 1, "id": one["id"]}) for one in state["asked"][1:]
            ]
        assert [vote.status_code for vote in votes] == [409, 200]
        await api.post("/class/question/answer", json={"right": 1})
        await api.delete("/class/question")
        await api.delete(f"/class/participants/{state['participants'][0]['node']}")
        await join(phone, served.url, served.code, "Ana")
        assert '"Ana","0"' in (await api.get("/class/report.csv")).text

        restore = desktop.get_by_role("button", name="Restore earlier points")
        await restore.click()
        await expect(desktop.locator("dialog")).to_contain_text("An earlier Ana was removed with 1 point.")
        await expect(desktop.locator("dialog")).to_contain_text(re.compile("has .* CR, and the present one has .* CR"))
        await desktop.get_by_role("button", name="It is the same person").click()
        await expect(restore).to_have_count(0)
        [row] = (await api.get("/class/report.csv")).text.splitlines()[1:]
        assert row.startswith('"Ana","1"')
        assert (await api.get("/class")).json()["participants"][0]["address"] == state["participants"][0]["address"]
    await desktop.reload()
    await expect(desktop.locator("#set [name=kind]")).to_have_value("quiz")


async def test_the_teacher_corrects_an_earlier_answer_while_another_question_is_open(serve, desktop, phone):
    served = serve("--class", "--seed", "5")
    await desktop.add_init_script(HURRY)
    await desktop.goto(served.teacher)
    await join(phone, served.url, served.code, "Ana")
    await desktop.select_option("#set [name=kind]", "quiz")
    await ask(desktop, "Who lends money?")
    await phone.get_by_role("button", name="Banks").click()
    await expect(desktop.locator("#voted")).to_contain_text("1 of 1")
    await desktop.get_by_role("button", name="Miners").click()
    await expect(desktop.locator("#withdraw")).to_have_count(0)
    await ask(desktop, "Who makes blocks?")
    menu = desktop.locator("#asked").get_by_label("Right answer")
    await expect(menu).to_have_value("1")

    await desktop.route("**/rounds/*/answer", lambda route: route.abort())
    async with desktop.expect_event("requestfailed"):
        await menu.press("ArrowUp")
    await expect(menu).to_have_value("1")  # a correction that didn't arrive must not look saved

    await desktop.unroute("**/rounds/*/answer")  # the page keeps trying
    await expect(menu).to_have_value("0")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        assert '"Ana","1"' in (await api.get("/class/report.csv")).text
        assert (await api.get("/class")).json()["question"]["ask"] == "Who makes blocks?"


async def test_a_student_returns_under_her_generated_name(serve, phone):
    served = serve("--class", "--seed", "5")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.patch("/class/controls", json={"naming": "generated"})
        await phone.goto(f"{served.url}/#code={served.code}")
        await phone.get_by_role("button", name="Join", exact=True).click()
        name = await phone.inner_text("h1#name")
        await phone.click("#leave")
        await phone.get_by_role("button", name="Leave", exact=True).click()
        async with phone.expect_navigation():
            await phone.get_by_role("button", name="OK", exact=True).click()
        assert (await api.post("/join/returning", json={"device": "another phone"})).json() == []
    await phone.fill("input[name=code]", served.code)
    await phone.get_by_role("button", name=f"Return as {name}").click()
    await expect(phone.locator("h1#name")).to_have_text(name)


async def test_the_report_of_a_term_fits_a_printed_page_with_a_line_for_each_student(tmp_path, desktop):
    home = ClassHome(tmp_path / "saves")
    home.open()
    room = home.classroom
    for number in range(30):
        await room.members.join(room.codes.compute(), f"Maximiliane Wiedemann {number}")
    for number in range(100):
        round_id = room.questions.ask(Round(f"Question {number % 90}?", ("a", "b", "c", "d"), is_poll=number % 9 == 0))
        for node, student in room.roster.get_seated().items():
            if (node + number) % 7:
                room.questions.vote(student.id, node * number % 4)
        room.questions.reveal(round_id, 0)
    await home.teach("DELETE", f"/participants/{node}")
    await desktop.set_content((await home.send("teacher", "GET", "/class/report.html")).text)
    await home.stop()
    for media, width in ("screen", 1280), ("print", PRINTABLE_PX):
        await desktop.emulate_media(media=media)
        await desktop.set_viewport_size({"width": width, "height": 1000})
        rows = await desktop.locator(".answers tbody tr").evaluate_all(
            "rows => rows.map(row => row.getBoundingClientRect())"
        )
        assert len(rows) == 7 * 30
        assert all(row["right"] <= width and row["height"] < 40 for row in rows)
