"""A student's phone and the teacher's controls, in a browser."""

import re
from hashlib import sha256

from playwright.async_api import expect

from tests.app.server.stage_pages import HURRY, connect
from tests.browser.player import OPENING_MS, stop_clock, wait_until_ready
from tests.helpers.class_pages import join


async def test_a_double_click_on_two_spots_of_a_button_acts_once(serve, desktop) -> None:
    """The class is empty, because news of a student would move the buttons between the clicks."""
    served = serve("--class", "--seed", "5")
    sent = []
    desktop.on("request", lambda request: request.method == "PATCH" and sent.append(request.post_data_json))
    await desktop.goto(served.teacher)
    lock = desktop.locator("#lock")
    await lock.evaluate("(button) => button.scrollIntoView({ block: 'center' })")  # the text above it will grow
    await stop_clock(desktop)
    await lock.click()
    await expect(lock).to_have_text("Unlock the class")
    box = await lock.bounding_box()
    await desktop.mouse.click(box["x"] + 10, box["y"] + box["height"] / 2)  # far from the first click
    await desktop.clock.run_for(OPENING_MS)
    await wait_until_ready(desktop)
    assert sent == [{"is_locked": True}]


async def test_a_student_mines_pays_and_hands_the_tablet_on(serve, phone, desktop) -> None:
    served = serve("--class", "--seed", "5")
    await phone.add_init_script(HURRY)
    await join(phone, served.url, served.code, "Ana")
    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.post("/join", json={"code": served.code, "name": "Ben Okafor"})
        await phone.get_by_role("button", name="Start a pool").tap()
        await expect(phone.locator("#mining")).to_contain_text("Mining with the Otters")
        while not (winner := (await api.get("/class/screen")).json()["race"]["winner"]):
            async with phone.expect_response("**/me/taps"):
                await phone.get_by_role("button", name="Find a block").tap()
        digits = sha256(winner["text"].encode()).hexdigest()[:12]
        await expect(phone.locator("#found")).to_have_text(re.compile(f"You found block .* the Otters with {digits}"))

        await phone.get_by_role("button", name="Recipient Ben Okafor").tap()
        await phone.get_by_label("Coins", exact=True).fill("2")
        await phone.get_by_label("Message").fill("psst")
        await phone.get_by_role("button", name="Sign and send").tap()
        await expect(phone.locator("#payments")).to_contain_text("-2 CR · Ben Okafor · psst")

        await api.put("/class/question", json={"ask": "Who checks?", "answers": ["Banks", "All nodes"]})
        await phone.get_by_role("button", name="All nodes").tap()
        await expect(phone.locator("#voted")).to_contain_text("1 of 2")
        await api.post("/class/question/answer", json={"right": 1})
        await expect(phone.locator("#verdict")).to_have_text("You were right!")
        await api.delete("/class/question")
        await api.post("/run/actions", json={"text": "play-war-game coins=20 teams=2"})
        await expect(phone.locator("#purse")).to_have_css("background-color", "rgb(211, 47, 47)")

    await desktop.goto(served.teacher)
    await desktop.get_by_text("Read the messages").click()
    await expect(desktop.locator("#messages")).to_contain_text("Ana to Ben Okafor, 2 CRpsst")
    await desktop.get_by_role("button", name="Switch messages off").click()
    await expect(phone.get_by_label("Message")).to_have_count(0)
    await desktop.get_by_role("button", name="Lock the class").click()
    await expect(desktop.locator("#door")).to_contain_text("locked")

    await phone.get_by_role("button", name="Leave the class").tap()
    await phone.locator("#sure").get_by_role("button", name="Leave").tap()
    async with phone.expect_event("load"):
        await phone.locator("#sure").get_by_role("button", name="OK").tap()
    await phone.get_by_label("Your name").fill("Chen")
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.get_by_role("alert")).to_contain_text("The class is locked.")
    await desktop.get_by_role("button", name="Unlock the class").click()
    await expect(desktop.locator("#door")).to_contain_text("Anyone with the code")
    await phone.get_by_role("button", name="Join").click()
    await expect(phone.locator("#name")).to_have_text("Chen")

    await desktop.get_by_label("Action for Chen").select_option("ban")
    await desktop.locator("#sure").get_by_role("button", name="Ban").click()
    await expect(phone.locator("#join")).to_contain_text("You are not in this class.")
    await expect(desktop.locator("#banned")).to_contain_text("Chen is banned.")
