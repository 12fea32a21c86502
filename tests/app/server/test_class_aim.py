"""A tap on a class's page concerns what was there when the finger aimed. These tests never aim twice."""

import httpx2
from playwright.async_api import Locator, Page, Route, expect

from tests.app.server.stage_pages import HURRY, connect
from tests.browser.player import FIND_SPOT, stop_clock
from tests.helpers.class_pages import join

QUESTION = {"ask": "Who checks?", "answers": ["Banks", "All nodes"]}
SLOW_TAP_MS = 700
PAUSE_MS = 900


async def refresh(page: Page) -> None:
    """Look at the class now, also if the page's clock stands still."""
    await page.evaluate("import('./web/class/api.js').then(({ refresh }) => refresh())")


async def aim(control: Locator) -> list[float]:
    await control.evaluate("(control) => control.scrollIntoView({ block: 'center' })")
    return await control.evaluate(FIND_SPOT)


async def enter(api: httpx2.AsyncClient, code: str, *names: str) -> dict[str, dict[str, str]]:
    """Let students join, and return the headers of their requests."""
    tokens = {name: (await api.post("/join", json={"code": code, "name": name})).json() for name in names}
    return {name: {"Authorization": f"Bearer {token}"} for name, token in tokens.items()}


async def test_no_answer_takes_a_tap_until_the_mining_thumb_has_paused(serve, phone) -> None:
    served = serve("--class", "--seed", "5")
    votes = []
    phone.on("request", lambda request: request.url.endswith("/vote") and votes.append(request.post_data_json))
    await join(phone, served.url, served.code, "Ana")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.put("/class/plan", json={"name": "single-period"})
        titles = [part["title"] for part in (await api.get("/class")).json()["plan"]["parts"]]
        await api.put("/class/plan/position", json={"position": titles.index("The mining race")})
        await refresh(phone)
        spot = await aim(phone.locator("#mine"))
        await stop_clock(phone)
        await phone.touchscreen.tap(*spot)
        note = phone.get_by_text("Stop tapping")
        await expect(note).to_be_hidden()
        await api.post("/class/next", json={"key": (await api.get("/class")).json()["next"]["key"]})
    await refresh(phone)
    await expect(note).to_be_visible()
    answers = await phone.locator("#answers").bounding_box()
    for x, y in spot, spot, (spot[0], answers["y"] + 20), spot:
        await phone.clock.run_for(SLOW_TAP_MS)
        await phone.touchscreen.tap(x, y)
    await phone.clock.run_for(PAUSE_MS)
    await expect(note).to_be_hidden()
    await refresh(phone)
    await expect(phone.get_by_role("alert")).to_have_count(0)  # although the last taps were sent too late
    assert (votes, await phone.locator("#answers").bounding_box()) == ([], answers)
    await phone.touchscreen.tap(*spot)
    await expect(phone.locator("#answers [aria-pressed=true]")).to_have_count(1)


async def test_a_payment_keeps_its_names_in_place_and_its_text_until_the_student_leaves(serve, phone) -> None:
    served = serve("--class", "--seed", "5")
    await phone.add_init_script(HURRY)
    names = phone.locator("#recipients button")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        students = await enter(api, served.code, "Cleo", "Wen")
        await api.post("/class/clock", json={"speed": 20})
        await join(phone, served.url, served.code, "Bea")
        await expect(names).to_have_text(["Cleo", "Wen"])
        await api.post("/class/clock", json={"is_playing": False})
        await expect(phone.locator("#place")).to_contain_text("paused")
        gone = await aim(names.first)
        wanted = await names.last.evaluate(FIND_SPOT)
        await api.delete("/class/me", headers=students["Cleo"])
        await enter(api, served.code, "Abdurrahman", "Dev")
        await expect(names).to_have_text(["Cleo", "Wen", "Abdurrahman", "Dev"])
        await phone.touchscreen.tap(*gone)
        await expect(phone.locator("#pay [name=to]")).to_have_value("")
        await phone.touchscreen.tap(*wanted)
        await phone.get_by_label("Coins", exact=True).fill("5000")
        await phone.get_by_label("Message").fill("psst")
        await phone.get_by_role("button", name="Sign and send").tap()
        await expect(phone.get_by_role("alert")).to_be_visible()

        await api.put("/class/question", json=QUESTION)
        await expect(phone.locator("#answers")).to_be_visible()
        await expect(phone.get_by_role("alert")).to_have_count(0)
        await api.delete("/class/question")
        await expect(names).to_have_text(["Abdurrahman", "Dev", "Wen"])
        read_fields = "(fields) => fields.map((field) => field.value)"
        assert await phone.locator("#pay input").evaluate_all(read_fields) == ["Wen", "5000", "psst"]

        [own] = [person for person in (await api.get("/class")).json()["participants"] if person["name"] == "Bea"]
        await api.delete(f"/class/participants/{own['node']}")  # unlike leaving, this doesn't reload the page
        await api.post("/class/clock", json={"is_playing": True})
    await phone.get_by_label("Your name").fill("Chen")
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.locator("#pay")).to_be_visible()
    assert await phone.locator("#pay input").evaluate_all(read_fields) == ["", "", ""]


async def test_a_refusal_lasts_until_the_scene_changes(serve, phone) -> None:
    served = serve("--class", "--seed", "5")
    await join(phone, served.url, served.code, "Ana")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.put("/class/question", json=QUESTION)
        await stop_clock(phone)
        await refresh(phone)
        spot = await aim(phone.locator("#answers button").first)
        await phone.route("**/class/me", lambda route: route.abort())  # so that the page still shows the question
        await api.delete("/class/question")
        await phone.route("**/me/vote", lambda route: let_through(phone, route))
        await phone.touchscreen.tap(*spot)
        await expect(phone.locator("#purse")).to_be_visible()
        await expect(phone.get_by_role("alert")).to_be_visible()
        await api.put("/class/question", json=QUESTION)
    await refresh(phone)
    await expect(phone.locator("#answers")).to_be_visible()
    await expect(phone.get_by_role("alert")).to_have_count(0)


async def let_through(page: Page, route: Route) -> None:
    await page.unroute("**/class/me")
    await route.continue_()


async def test_the_teachers_rows_and_buttons_stay_put(serve, desktop) -> None:
    served = serve("--class", "--seed", "5")
    await desktop.add_init_script(HURRY)
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        students = await enter(api, served.code, "Ana", "Ben", "Cleo")
        await desktop.goto(served.teacher)
        await desktop.get_by_label("Action for Ana").select_option("remove")
        await api.delete("/class/me", headers=students["Ana"])
        await enter(api, served.code, "Abdurrahman Abdurrahman")  # on Ana's node
        await expect(desktop.get_by_label("Action for Ana")).to_be_disabled()
        await expect(desktop.locator("#participants tr")).to_contain_text(["Ana", "Ben", "Cleo", "Abdurrahman"])
        await desktop.keyboard.press("Enter")
        await expect(desktop.get_by_role("alert")).to_have_text("Ana has already left the class.")
        await desktop.get_by_label("Action for Ben").select_option("stop showing")  # which takes the refusal away

        spot = await aim(desktop.get_by_label("Action for Cleo"))
        await api.delete("/class/me", headers=students["Ben"])
        await api.patch("/class/controls", json={"naming": "approved"})
        await enter(api, served.code, "Wen", "Xia")
        await expect(desktop.locator("#applicants li")).to_have_count(2)
        await desktop.mouse.click(*spot)
        await expect(desktop.get_by_label("Action for Cleo")).to_be_focused()
        await desktop.keyboard.press("Escape")

        everyone = await aim(desktop.locator("#approve-all"))
        second = await desktop.get_by_label("Let in Xia").evaluate(FIND_SPOT)
        await api.post("/class/approvals", json={"names": ["Wen"], "is_approved": False})
        await enter(api, served.code, "Dev", "Eva")
        await expect(desktop.locator("#applicants bdi")).to_have_text(["Wen", "Xia", "Dev", "Eva"])
        for spot, names in (second, ["Xia"]), (everyone, ["Dev", "Eva"]):
            async with desktop.expect_request("**/class/approvals") as sent:
                await desktop.mouse.click(*spot)
            assert (await sent.value).post_data_json == {"names": names, "is_approved": True}
            await expect(desktop.locator("#applicants [aria-label='Let in Xia']:enabled")).to_have_count(0)
