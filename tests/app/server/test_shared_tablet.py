"""A plan is rehearsed, and then taught to students who share a tablet, in a browser."""

from playwright.async_api import expect

from tests.app.server.stage_pages import HURRY, connect, press_next
from tests.helpers.class_pages import join


async def leave(tablet):
    await tablet.click("#leave")
    await tablet.get_by_role("button", name="Leave", exact=True).click()
    async with tablet.expect_navigation():
        await tablet.get_by_role("button", name="OK", exact=True).click()


async def hand_over(tablet, code, name):
    await leave(tablet)
    await tablet.fill("input[name=code]", code)
    await tablet.get_by_role("button", name=f"Return as {name}").click()
    await expect(tablet.locator("h1#name")).to_have_text(name)


async def advance_to(teacher, api, position):
    while (state := (await api.get("/class")).json())["plan"]["position"] < position:
        await expect(teacher.locator("#conductor")).to_contain_text(f"Part {state['plan']['position'] + 1} of")
        await press_next(teacher, state["next"]["label"])


async def test_a_rehearsed_drill_counts_all_who_share_a_tablet_and_shows_no_earlier_choice(serve, desktop, phone):
    served = serve("--class", "--seed", "5")
    for page in desktop, phone:
        await page.add_init_script(HURRY)
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.put("/class/plan", json={"name": "scams-and-uses"})
        await desktop.goto(served.teacher)
        await advance_to(desktop, api, 4)
        await api.put("/class/plan/position", json={"position": 0})

        await join(phone, served.url, served.code, "Ana")
        await advance_to(desktop, api, 1)
        chosen = phone.locator("#answers [aria-pressed=true]")
        await phone.locator("#answers button").first.click()
        await expect(chosen).to_have_count(1)
        await leave(phone)
        await phone.goto("about:blank")
        await join(phone, served.url, served.code, "Ben")
        await hand_over(phone, served.code, "Ana")
        await expect(phone.locator("#voted")).to_contain_text("Your vote is counted.")
        await expect(chosen).to_have_count(0)

        await advance_to(desktop, api, 3)
        await phone.click("#bait-sign")
        await expect(phone.locator("#bait > h2")).to_have_text("You signed.")
        await hand_over(phone, served.code, "Ben")
        await phone.click("#bait-reject")
        await expect(phone.locator("#bait > h2")).to_have_text("You rejected it.")
        await hand_over(phone, served.code, "Ana")
        await expect(phone.locator("#bait > h2")).to_have_text("Your answer was counted.")
        await expect(phone.locator("#bait-sign")).to_have_count(0)
        await press_next(desktop, (await api.get("/class")).json()["next"]["label"])
        await expect(desktop.locator("#conductor")).to_contain_text("1 signed, and 1 rejected it.")
        await expect(phone.locator("#bait")).to_contain_text("Your answer was counted.It was a scam")
