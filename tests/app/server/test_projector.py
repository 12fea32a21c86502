"""Every scene is legible at 1280×720, with the longest texts that plans, lessons and names may have."""

from pathlib import Path

import msgspec
from playwright.async_api import Route, expect

from app.run.attacks.race import Race, build_race_figure
from tests.app.server.stage_pages import HURRY, PROJECTOR, connect, expect_legible, open_projector, press_next

WORDS = "Whoever owns most of the computing power would demand more money, and nobody knows when. "


def write(length: int, start: str = "") -> str:
    return f"{start}{WORDS * 9}"[: length - 1] + "?"


NAMES = [f"{number:02d} Maximiliane Wammenber" for number in range(40)]
PLAN = f"""
title = "Long"
[[part]]
scene = "lobby"
title = "{write(60)}"
[[part]]
ask = "{write(180)}"
answers = {[write(120, f"{letter} ") for letter in "abcd"]}
seconds = 3600
[[part]]
ask = "{write(180)}"
right = 2
reveal = "{write(400)}"
[[part]]
scene = "war-game"
title = "{write(60)}"
[[part]]
scene = "podium"
"""


async def test_the_longest_texts_fit_on_the_projector(serve, open_page, desktop, tmp_path: Path) -> None:
    served = serve("--class", "--seed", "5")
    teacher = desktop
    screen = await open_page(PROJECTOR)
    await screen.add_init_script(HURRY)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    await expect_legible(screen, "lobby")
    await teacher.get_by_text("Write your own").click()
    file = tmp_path / "long.toml"
    file.write_text(PLAN.replace("right = 2", "rihgt = 2"), encoding="utf-8")
    await teacher.get_by_label("your own file").set_input_files(file)
    await expect(teacher.get_by_role("alert")).to_contain_text("long.toml, line 12: ")
    file.write_text(PLAN, encoding="utf-8")
    await teacher.get_by_label("your own file").set_input_files(file)

    async with connect(served.url) as client:
        tokens = [(await client.post("/join", json={"code": served.code, "name": name})).json() for name in NAMES]

        async def vote(step: int) -> None:
            for number, token in enumerate(tokens):
                headers = {"Authorization": f"Bearer {token}"}
                response = await client.post("/class/me/vote", json={"answer": number // step % 4}, headers=headers)
                response.raise_for_status()

        await expect(screen.locator("#arrivals li")).to_have_count(40)
        await expect(screen.locator("#title")).to_have_text(write(60))
        await expect_legible(screen, "lobby")
        await teacher.locator("#more > summary").click()
        await teacher.get_by_label(f"Action for {NAMES[0]}").select_option("show on the projector")
        await expect(screen.locator("#title")).to_have_text("What one phone sees")
        await expect_legible(screen, "student")
        for step, label in (1, "Show the votes"), (7, "Show the answer"):
            await press_next(teacher, write(180))
            await expect(screen.locator("#countdown")).to_be_visible()
            await vote(step)
            await expect(screen.locator("#voted")).to_have_text("40 of 40 have answered.")
            await expect(screen.locator(".votes")).to_have_count(0)
            await expect_legible(screen, "question")
            await press_next(teacher, label)
            await expect(screen.locator(".votes")).to_have_count(4)
            await expect_legible(screen, "question")
    await expect(screen.locator(".votes")).to_have_text(["10 → 14", "10 → 12", "10 → 7", "10 → 7"])
    await expect(screen.locator("#reveal")).to_have_text(write(400))
    await press_next(teacher, write(60))
    await expect_legible(screen, "war-game")
    await expect(screen.locator(".team-Red .standing")).to_have_css("background-color", "rgb(255, 90, 95)")
    await expect(screen.locator(".team-Blue .standing")).to_have_css("background-color", "rgb(77, 163, 255)")
    await press_next(teacher, "End the war game")
    await press_next(teacher, "The podium")
    await expect_legible(screen, "podium")

    # What a run produces only now and then is put into the server's answer.
    changes: dict[str, object] = {}

    async def change(route: Route) -> None:
        await route.fulfill(json=real | changes)

    async with screen.expect_response("**/class/screen") as sent:
        pass
    real = await (await sent.value).json()
    await screen.route("**/class/screen", change)
    for number, (scene, stage, shared) in enumerate(list_extremes()):
        title = write(100 - number)
        changes = shared | {"stage": real["stage"] | stage | {"scene": scene, "title": title}}
        await expect(screen.locator("#title")).to_have_text(title)
        await expect_legible(screen, scene)
    await screen.unroute_all(behavior="ignoreErrors")


def build_words(happened: int, text: int, task: int) -> dict:
    return {"lesson_words": {"title": "", "happened": write(happened), "text": write(text), "task": write(task)}}


def build_decision(shows: str, label: str, choices: list[str], count: int = 1) -> dict:
    return {"decision_form": {"inputs": [{"shows": shows, "label": label, "choices": choices}] * count}}


def list_extremes() -> list[tuple[str, dict, dict]]:
    """Return scenes with their own data, and with that of all pages."""
    chain = [
        {"id": f"{height} {row}", "parent": f"{height - 1} {row}", "height": height, "name": NAMES[row]}
        | {"payments": 0, "state": "rival", "is_own": False, "leads": row == 0}
        for height in range(1000, 1008)
        for row in range(6)
    ]
    faults = [{"number": number, "text": write(75, f"{name}: "), "left_s": 600} for number, name in enumerate(NAMES)]
    legend = dict.fromkeys("abcde", f"at block 1007 by {NAMES[0]}")
    network = {"caption": write(330), "chain": chain, "broken": faults, "legend": legend, "is_playing": False}
    lesson = network | build_words(400, 180, 180)
    theft = Race(honest=130, secret=125, paid_in=1, needed=125, share=45, phase="delivered")
    robbery = {"figure": msgspec.to_builtins(build_race_figure(theft)), "text": write(330)}
    teams = [
        {"name": name, "points": 12345, "coins": 100, "members": NAMES, "hit": NAMES[:3]} for name in ("Red", "Blue")
    ]
    runners = [{"name": name, "node": node, "hash": "00ab" * 16, "tries": 12345} for node, name in enumerate(NAMES[:8])]
    race = {"closed": "", "is_running": True, "target": "00000f", "odds": 1_000_000, "miners": 200}
    race |= {"tries": 123456, "busiest": runners, "recent_blocks": 10, "nonce": 12345, "hash": "ab" * 32}
    payment = f"{NAMES[0]} pays Ines (simulated) 12.345 CR\n"
    race["prefix"] = f"After block 1007 (00ab00ab)\n{payment * 3}Reward to {NAMES[0]}\nRound 100, try "
    entries = [{"id": name, "sender": name, "recipient": name, "amount": "1234.567 CR"} for name in NAMES[:8]]
    ledger = [
        {"height": height, "maker": NAMES[0], "count": 999, "confirmations": 1, "entries": entries}
        for height in (None, 1007)
    ]
    race["winner"] = runners[0] | {"round": 9, "height": 1007, "target": "00000f", "age_s": 9}
    race["pools"] = [{"name": name, "members": 100, "paid": 100} for name in ("Penguins", "Otters", "Foxes", "")]
    return [
        ("chain", {}, network),
        ("chain", {"ledger": ledger}, {"caption": write(170), "broken": [], "chain": []}),
        ("heading", {"text": write(180)}, {}),
        ("lesson", {}, lesson),
        ("lesson", {"ledger": ledger}, lesson | build_words(100, 180, 180) | {"broken": []}),
        ("lesson", {}, network | build_words(99, 180, 100) | {"is_playing": True}),
        ("lesson", {}, lesson | {"setback": write(400)} | build_decision(write(400), write(100), [write(200)])),
        ("lesson", {}, lesson | build_decision("", "Choose", ["n00: 28 votes"] * 8, count=3)),
        ("thief", {"robbery": robbery}, network),
        ("thief", {"robbery": robbery}, lesson),
        ("war-game", {"teams": teams, "winner": ""}, network),
        ("mining", {}, network | {"race": race}),
        ("mining", {}, network | {"race": race | {"winner": race["winner"] | {"is_lost": True}}}),
        ("lobby", {"names": [f"{number:03d} {NAMES[0][4:]}" for number in range(200)]}, {}),
        ("podium", {"podium": [{"names": NAMES[:count], "right": 12, "blocks": 100} for count in (1, 5, 40)]}, {}),
    ]


async def test_a_map_is_not_drawn_with_the_state_of_another_run(serve, open_page) -> None:
    served = serve("--class", "--seed", "5")
    teacher, screen = [await open_page(PROJECTOR) for _ in range(2)]
    await teacher.goto(served.teacher)
    await expect(teacher.get_by_role("link", name="projector")).to_be_visible()
    async with connect(served.url, await teacher.evaluate("sessionStorage.chainroom")) as api:

        async def begin_lesson_first(route):
            (await api.put("/class/lesson", json={"name": "forks"})).raise_for_status()
            await route.continue_()

        for name in ("Ana", "Ben", "Cleo", "Dev", "Eva", "Finn"):  # the last have nodes that the lesson lacks
            (await api.post("/join", json={"code": served.code, "name": name})).raise_for_status()
        (await api.put("/class/scene", json={"scene": "chain"})).raise_for_status()
        (await api.post("/run/actions", json={"text": "partition half"})).raise_for_status()  # so that it shows the map
        await screen.route("**/class/map", begin_lesson_first, times=1)
        await open_projector(teacher, screen)
        await expect(screen.locator("#title")).to_contain_text("Forks")


async def test_a_page_goes_on_after_a_state_that_it_could_not_draw(serve, open_page) -> None:
    served = serve("--class", "--seed", "5")
    teacher, screen = [await open_page(PROJECTOR) for _ in range(2)]
    await screen.add_init_script("addEventListener('unhandledrejection', (event) => event.preventDefault())")

    async def spoil(route):
        await route.fulfill(json=await (await route.fetch()).json() | {"stage": None})

    await screen.route("**/class/screen", spoil, times=1)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    await expect(screen.locator("#screen")).to_have_attribute("data-scene", "lobby")
