"""Paying, the race, a drill and the podium, on a phone and on the projector."""

from hashlib import sha256

from playwright.async_api import expect

from tests.app.server.stage_pages import HURRY, PROJECTOR, connect, expect_legible, open_projector, press_next
from tests.helpers.class_pages import join

PLAN = """
title = "Game"
[[part]]
scene = "chain"
[[part]]
scene = "mining"
controls = ["mining"]
[[part]]
drill = "approval"
[[part]]
heading = "Talk in pairs"
text = "Who checked your payment?"
[[part]]
scene = "podium"
"""


async def test_a_payment_waits_is_hashed_and_wins_the_race(serve, phone, desktop, open_page) -> None:
    served = serve("--class", "--seed", "5", "--set", "consensus.mining=manual")
    teacher = desktop
    screen = await open_page(PROJECTOR)
    for page in phone, teacher, screen:
        await page.add_init_script(HURRY)
    await join(phone, served.url, served.code, "Ana")
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)

    async def pay(amount: str) -> None:
        await phone.get_by_role("button", name="Recipient Ben").tap()
        await phone.get_by_label("Coins", exact=True).fill(amount)
        await phone.get_by_role("button", name="Sign and send").tap()
        await expect_payment("Waiting", amount)

    async def expect_payment(box: str, amount: str) -> None:
        for page in phone, screen:
            await expect(page.get_by_role("group", name=box).filter(has_text=f"Ana{amount} CR→ Ben")).to_be_visible()

    async with connect(served.url, served.teacher.rpartition("=")[2]) as api:
        await api.post("/join", json={"code": served.code, "name": "Ben"})
        await api.put("/class/plan", json={"name": "game.toml", "text": PLAN})
        await api.post("/run/actions", json={"text": "mine-block node=@Ana"})
        await pay("2")
        await api.post("/run/actions", json={"text": "mine-block node=@Ana"})
        await expect_payment("In block 2", "2")
        await pay("3")
        await expect_legible(screen, "chain")

        await press_next(teacher, "The mining race")
        await expect(phone.locator(".hashed")).to_contain_text("Ana pays Ben 3 CR")
        await expect(phone.get_by_role("button", name="Start a pool")).to_have_count(0)
        while not (winner := (await api.get("/class/screen")).json()["race"]["winner"]):
            async with phone.expect_response("**/me/taps"):
                await phone.get_by_role("button", name="Find a block").tap()
        assert "Ana pays Ben 3 CR" in winner["text"]
        await expect(screen.locator("#winner > code")).to_have_text(sha256(winner["text"].encode()).hexdigest())
    await teacher.get_by_role("button", name="Tap for the class").click()
    await expect(screen.locator(".scene")).to_contain_text("The class")
    await expect_legible(screen, "mining")

    await press_next(teacher, "A request to sign")
    await expect(phone.get_by_text("Unlimited approval")).to_be_in_viewport(ratio=0.9)
    assert (await phone.locator("#bait .figure").bounding_box())["height"] >= 400
    await phone.get_by_role("button", name="Sign", exact=True).tap()
    await expect(phone.locator("#bait")).to_contain_text("You signed.")
    await teacher.get_by_text("Add a show of hands").click()
    await teacher.get_by_label("Hands for Reject").fill("12")
    await press_next(teacher, "Show how many signed")
    await expect(screen.locator("#bait")).to_contain_text("1 signed, and 12 rejected it.")

    await press_next(teacher, "Talk in pairs")
    await expect(phone.get_by_text("Who checked your payment?")).to_be_visible()
    await expect_legible(screen, "heading")
    await press_next(teacher, "The podium")
    await expect(phone.locator("#idle")).to_contain_text("You came 1st1 block")
    await expect(screen.locator("#podium .names li")).to_have_text(["Ana"])
