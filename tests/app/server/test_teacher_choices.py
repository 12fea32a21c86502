"""The teacher's page does nothing that the teacher hasn't confirmed, in a browser."""

from playwright.async_api import expect

from tests.app.server.stage_pages import HURRY, connect
from tests.helpers.class_pages import join


async def test_keys_in_a_menu_and_a_drill_with_one_answer_wait_for_the_teacher(serve, desktop, phone):
    served = serve("--class", "--seed", "5")
    for page in desktop, phone:
        await page.add_init_script(HURRY)
    await join(phone, served.url, served.code, "Ana")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.put("/class/plan", json={"name": "single-period"})
    await desktop.goto(served.teacher)
    await desktop.click("#more > summary")
    presses = []
    desktop.on("request", lambda request: request.method != "GET" and presses.append(request.url))

    menu = desktop.get_by_label("Action for Ana")
    await menu.focus()
    for key in "End", "Escape", "r", "Home", *["ArrowDown"] * 5:
        await desktop.keyboard.press(key)
    await expect(menu).to_have_value("rename")
    await expect(desktop.locator("#participants")).to_contain_text("Press Enter")
    for keys in ["Enter"], ["Space", *["ArrowDown"] * 5, "Enter"]:  # closed, and then open
        await menu.focus()
        for key in keys:
            await desktop.keyboard.press(key, delay=50)
        await expect(desktop.locator("dialog")).to_contain_text("The personal code changes")
        await desktop.get_by_role("button", name="Cancel").click()
        await expect(menu).to_have_value("…")
    assert presses == []

    await desktop.get_by_role("button", name="Send the bait").click()
    await expect(desktop.get_by_role("button", name="Show how many signed")).to_be_in_viewport()
    await phone.click("#bait-sign")
    await expect(phone.locator("#bait > h2")).to_have_text("You signed.")
    await desktop.fill("#set [name=ask]", "Why?")
    await desktop.fill("#set [name=answers]", "Haste\nGreed")
    await desktop.locator("#bait-close").scroll_into_view_if_needed()
    await expect(desktop.get_by_role("button", name="Show the result")).to_be_in_viewport()
    for choice in "Cancel", "Discard the answers":
        await expect(desktop.locator("#set [name=ask]")).to_have_value("Why?")
        await desktop.get_by_role("button", name="Ask", exact=True).click()
        await expect(desktop.locator("dialog")).to_contain_text("Only 1 student has answered")
        await desktop.get_by_role("button", name=choice).click()
    await expect(phone.locator("#ask")).to_have_text("Why?")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        assert "Scam drills" not in (await api.get("/class/report.html")).text
