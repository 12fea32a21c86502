"""The shipped double period from the lobby to the deletion of the class, behind nginx with TLS and under a sub-path.

Five students have phones, and 25 are scripted. Most of those press everything, one is mischievous, and some do nothing.
The server is killed in the middle. The test keeps its own list of the votes and payments that the server has accepted,
and compares it with the chain and the report.
"""

import asyncio
import csv
import re
from collections import Counter
from collections.abc import AsyncIterator
from decimal import Decimal
from pathlib import Path
from typing import Any

import httpx2
from playwright.async_api import Page, expect

from app.server.classroom.plans import PlanPart, check_plan, read_plan_text
from chain.ledger.transaction import decode_transaction
from chain.units import COIN
from chain.wallet.address import encode_address
from tests.app.server.nginx import TRUSTING, Proxy
from tests.app.server.stage_pages import PATIENT, PROJECTOR, connect, expect_legible, open_projector, press_next
from tests.browser.waiting import poll
from tests.conftest import DESKTOP, PHONE, page_fixture
from tests.helpers.served_class import find_traces

PHONES = ("Ana Ruiz", "Ben Okafor", "Zoë", "Nguyễn Thị Hà", "Maximilian Schneider")
TRICKSTER = "=1+1<b>Leo</b>"
FIRST_NAMES = "Omar Mei Noah Clara Emil Rosa Hugo Yara Finn Luz Otto Kaya Ines Jonas Aylin Tom Sofia Lena Malik"
SCRIPTED = (*(f"{name} K." for name in FIRST_NAMES.split()), TRICKSTER)  # a bare first name could occur in base 64
IDLE = ("José", "Amélie", "Björn", "Olek W.", "Priya S.")
ACTIVE = (*PHONES, *SCRIPTED)
EVERYBODY = (*ACTIVE, *IDLE)
CLASS_NAME = "Year-9b"
REWARD = 5 * COIN


class School:
    """The people in the room, and what the server has confirmed to them."""

    def __init__(self, client: httpx2.AsyncClient) -> None:
        self.client = client
        self.tokens: dict[str, str] = {}
        self.phones: dict[str, Page] = {}
        self.payments: list[tuple[str, str, int, str]] = []
        """In the class's own network: sender, recipient, units and message."""
        self.votes: dict[int, dict[str, str]] = {}
        """By the question's number, and by name. Without the anonymous polls."""
        self.rounds = 0

    async def send(self, who: str, method: str, path: str, **body: object) -> httpx2.Response:
        """Whatever is pressed, the server works, or refuses it with a reason."""
        headers = {"Authorization": f"Bearer {self.tokens.get(who, 'none')}"}
        while (
            response := await self.client.request(method, path, json=body or None, headers=headers)
        ).status_code == 429:
            await asyncio.sleep(1)  # the rate limit
        assert response.is_success or (response.is_client_error and response.json()["detail"]), response.text
        return response

    async def do(self, who: str, method: str, path: str, **body: object) -> Any:
        response = await self.send(who, method, path, **body)
        assert response.is_success, response.text
        return response.json()

    async def set_speed(self, speed: int) -> None:
        await self.do("teacher", "POST", "/class/clock", speed=speed)

    async def list_all(self, path: str) -> list[dict]:
        page = await self.do("teacher", "GET", f"{path}?limit=200")
        rows = page["items"]
        while page["next"] is not None:
            page = await self.do("teacher", "GET", f"{path}?limit=200&cursor={page['next']}")
            rows += page["items"]
        return rows

    def note_vote(self, name: str, question: dict, answer: int) -> None:
        self.votes.setdefault(question["number"], {})[name] = question["answers"][answer]

    async def vote(self, name: str, question: dict) -> None:
        """On a busy machine, the time may be up."""
        answer = (EVERYBODY.index(name) // (1 + question["number"] % 3)) % len(question["answers"])
        if name in self.phones:
            phone = self.phones[name]
            await expect(phone.locator("#ask")).to_have_text(question["ask"])
            async with phone.expect_response("**/me/vote") as sent:
                await phone.locator("#answers button").nth(answer).tap()
            is_counted = (await sent.value).ok
        else:
            is_counted = (await self.send(name, "POST", "/class/me/vote", answer=answer)).is_success
        if is_counted and not question["is_poll"]:
            self.note_vote(name, question, answer)

    async def vote_all(self) -> None:
        question = (await self.do("teacher", "GET", "/class"))["question"]
        await asyncio.gather(*(self.vote(name, question) for name in ACTIVE))

    async def press_everything(self, name: str) -> None:
        me = await self.do(name, "GET", "/class/me")
        number = EVERYBODY.index(name)
        recipient = ACTIVE[(number + self.rounds) % len(ACTIVE)]
        memo = f"{name} {self.rounds}"
        paid = await self.send(name, "POST", "/class/me/payments", to=recipient, amount="1.25", memo=memo)
        if paid.is_success and not me["lesson"]:
            self.payments.append((name, recipient, 5 * COIN // 4, memo))
        await self.send(name, "PUT", "/class/me/pool", name=("", "Otters", "Falcons")[number % 3])
        await self.send(name, "POST", "/class/me/taps", count=8)
        await self.send(name, "POST", "/class/me/withholding", is_on=(number + self.rounds) % 9 == 0)

    async def make_mischief(self) -> None:
        state = await self.do("teacher", "GET", "/class")
        attempts = [
            ("POST", "/class/next", {"key": state["next"]["key"]}),
            ("PUT", "/class/plan/position", {"position": 9}),
            ("GET", "/class/report.csv", {}),
            ("POST", "/run/actions", {"text": "stop all"}),
            ("POST", "/class/me/payments", {"to": "Zoë", "amount": "-50"}),
            ("POST", "/class/me/payments", {"to": "Zoë", "amount": "1000000"}),
            ("POST", "/class", {"name": "Mine"}),
            ("POST", "/class/me/strikes", {"text": "partition @Zoë for 10m"}),
            ("POST", "/class/me/vote", {"answer": 7}),
            ("POST", "/join", {"code": state["code"], "name": "\N{GREEK CAPITAL LETTER ALPHA}na Ruiz"}),
        ]
        for method, path, body in attempts:
            assert not (await self.send(TRICKSTER, method, path, **body)).is_success, (path, body)
        taps = await self.send(TRICKSTER, "POST", "/class/me/taps", count=1_000_000)
        assert not taps.is_success or len(taps.json()["hashes"]) < 100
        await self.send(TRICKSTER, "POST", "/class/me/blocks")

    async def let_loose(self) -> None:
        self.rounds += 1
        await asyncio.gather(*map(self.press_everything, SCRIPTED), self.make_mischief())

    async def pay_by_phone(self, name: str) -> None:
        phone = self.phones[name]
        recipient = SCRIPTED[PHONES.index(name)]
        await phone.get_by_role("button", name=f"Recipient {recipient}", exact=True).click()
        await phone.get_by_label("Coins", exact=True).fill("7")
        await phone.get_by_label("Message").fill(name)
        await phone.get_by_role("button", name="Sign and send").click()
        await expect(phone.get_by_text(f"Sent: 7 CR to {recipient}")).to_be_visible()
        self.payments.append((name, recipient, 7 * COIN, name))

    async def tap_phone(self, name: str) -> None:
        async with self.phones[name].expect_response("**/me/taps"):
            await self.phones[name].get_by_role("button", name="Find a block").tap()

    async def pay_in_lesson(self, name: str) -> None:
        own = await poll(lambda: self.do(name, "GET", "/class/me"), lambda own: own["step_form"])  # needs coins
        step = own["step_form"]
        if name not in self.phones:
            await self.do(name, "POST", "/class/me/step", values={"to": "Zoë"})
            return
        form = self.phones[name].locator("#step")
        await form.get_by_label("To").select_option(SCRIPTED[0])
        async with self.phones[name].expect_response("**/me/step"):
            await form.get_by_role("button", name=step["label"]).click()

    async def decide(self, state: dict) -> None:
        """The scripted students vote for the solution on the teacher's page."""
        values = {}
        for field, line in zip(state["decision_form"]["inputs"], state["guide"]["solution"], strict=True):
            answer = line.removeprefix(f"{field['label']}: ")
            values[field["key"]] = field["keys"][field["choices"].index(answer)] if field["keys"] else answer
        ballot = {"number": state["vote"]["number"], "values": values}
        await asyncio.gather(*(self.do(name, "PUT", "/class/me/ballot", **ballot) for name in SCRIPTED))

    async def read_class(self) -> dict:
        """Return the teacher's state, once “Next” can be pressed."""
        return await poll(lambda: self.do("teacher", "GET", "/class"), lambda state: not state["next"]["is_waiting"])

    async def wait_for_height(self, height: int) -> None:
        await poll(lambda: self.do("teacher", "GET", "/class"), lambda state: state["best_height"] >= height)

    async def wait_for_payments(self) -> None:
        """Wait until each payment is in the chain, and stop the clock."""
        waiting = {memo for *_, memo in self.payments}
        for _ in range(20):
            deep = 10 + (await self.do("teacher", "GET", "/class"))["best_height"]
            await self.do("teacher", "POST", "/class/clock", is_playing=True, speed=100)
            await self.wait_for_height(deep)
            await self.do("teacher", "POST", "/class/clock", is_playing=False)
            if waiting <= {row["memo"] for row in await self.list_all("/transactions") if row["confirmations"]}:
                return

    async def count_coins(self) -> dict[str, int]:
        """Return everybody's units by adding up the chain, on which each confirmed payment has to be exactly once."""
        people = (await self.do("teacher", "GET", "/class"))["participants"]
        names = {person["address"]: person["name"] for person in people}
        blocks = {row["hash"]: row for row in await self.list_all("/blocks") if row["confirmations"] and row["height"]}
        units = Counter[str]()
        for block in blocks.values():
            units[block["proposer"]] += REWARD
        between_students = []
        welcomed = []
        for row in await self.list_all("/transactions"):
            if row["block"] is None:
                continue
            transaction = decode_transaction(bytes.fromhex(row["raw"])).transaction
            base_fee = int(blocks[row["block"]]["base_fee_per_gas"])
            tip = min(transaction.max_tip_per_gas, transaction.max_fee_per_gas - base_fee)
            units[blocks[row["block"]]["proposer"]] += int(row["fee"]) * tip // (base_fee + tip)
            units[row["sender"]] -= int(row["fee"])
            for payment in transaction.action.get_payments():
                recipient = encode_address(payment.recipient)
                units[row["sender"]] -= payment.amount
                units[recipient] += payment.amount
                if row["sender"] in names and row["action"] == "transfer":  # pools pay in batches
                    between_students.append((names[row["sender"]], names[recipient], payment.amount, payment.memo))
                elif recipient in names and row["sender"] not in names:
                    welcomed.append((names[recipient], payment.amount))
        assert sorted(between_students) == sorted(self.payments)
        assert sorted(welcomed) == sorted((name, 100 * COIN) for name in EVERYBODY)
        return {name: units[address] for address, name in names.items()}


@page_fixture
async def school(proxy: Proxy) -> AsyncIterator[School]:
    async with connect(proxy.url, verify=proxy.tls) as client:
        yield School(client)


async def expect_scene(school: School, screen: Page, scene: str) -> None:
    await expect_legible(screen, scene)
    for phone in school.phones.values():
        await expect(phone.locator("#own")).to_have_attribute("data-scene", scene)


async def go_on(school: School, teacher: Page) -> None:
    await press_next(teacher, (await school.read_class())["next"]["label"])


async def hold_vote(school: School, teacher: Page, screen: Page) -> None:
    await school.vote_all()
    await expect_scene(school, screen, "question")
    await go_on(school, teacher)


async def gather_class(school: School, link: str, open_page, screen: Page) -> None:
    for name in PHONES:
        phone = school.phones[name] = await open_page(PHONE | TRUSTING)
        await phone.add_init_script(PATIENT)
        await phone.goto(link)
        await expect(phone.locator("#kept")).to_contain_text("until your teacher deletes the class")
        await phone.get_by_label("Your name").fill(name)
        await phone.get_by_role("button", name="Join").tap()
        await expect(phone.locator("#name")).to_have_text(name)
        school.tokens[name] = await phone.evaluate("localStorage.chainroom")
    for name in (*SCRIPTED, *IDLE):
        school.tokens[name] = await school.do("", "POST", "/join", code=link.rpartition("=")[2], name=name)
    await expect(screen.locator("#arrivals li")).to_have_text([*reversed(EVERYBODY)])
    await expect_scene(school, screen, "lobby")


async def take_lesson(school: School, teacher: Page, screen: Page, name: str) -> None:
    await hold_vote(school, teacher, screen)
    await school.set_speed(20)
    if name == "your-first-payment":
        await asyncio.gather(*map(school.pay_in_lesson, ACTIVE))
    await school.let_loose()
    await school.set_speed(100)
    while (state := await school.read_class())["next"]["label"] != "Show the answer":
        assert not state["setback"]
        if state["vote"] and not state["vote"]["voted"]:
            await school.decide(state)
        elif state["guide"]["is_waiting"]:  # for the idle ones. It may also end by itself, before a press could arrive
            await school.do("teacher", "POST", "/class/lesson/step")
        else:
            await press_next(teacher, state["next"]["label"])
    await school.set_speed(1)
    await press_next(teacher, "Show the answer")
    question = (await school.read_class())["question"]
    for student, phone in school.phones.items():
        is_right = school.votes[question["number"]][student] == question["answers"][question["right"]]
        await expect(phone.locator("#verdict")).to_have_text("You were right!" if is_right else "Not this time.")
    await expect_legible(screen, "question")
    await press_next(teacher, "Ask the review question")
    await hold_vote(school, teacher, screen)


async def pay_each_other(school: School, teacher: Page, screen: Page) -> None:
    await teacher.get_by_role("button", name="Chain", exact=True).click()
    await school.set_speed(20)
    await expect_scene(school, screen, "chain")
    await expect(teacher.locator("#participants").get_by_text("100 CR", exact=True)).to_have_count(len(EVERYBODY))
    await school.set_speed(1)
    await asyncio.gather(*map(school.pay_by_phone, PHONES))
    await school.let_loose()
    await school.let_loose()
    await expect_legible(screen, "chain")


async def race(school: School, screen: Page) -> None:
    await asyncio.gather(*map(school.tap_phone, PHONES))
    await school.let_loose()
    for _ in range(100):  # each round has a chance of about one in five
        if (await school.do("teacher", "GET", "/class/screen"))["race"]["winner"]:
            break
        await asyncio.gather(*(school.send(name, "POST", "/class/me/taps", count=12) for name in SCRIPTED))
        await asyncio.sleep(2)  # the server allows so many taps a second
    await expect(screen.locator("#winner > code")).to_have_text(re.compile("^0[0-9a-f]{63}$"))
    await expect_scene(school, screen, "mining")


async def take_bait(school: School, teacher: Page, screen: Page) -> None:
    for phone in school.phones.values():
        await phone.get_by_role("button", name="Sign", exact=True).tap()
        await expect(phone.locator("#bait")).to_contain_text("You signed.")
    await go_on(school, teacher)
    await expect(screen.locator("#bait")).to_contain_text("5 signed")


async def play_part(school: School, teacher: Page, screen: Page, part: PlanPart) -> None:
    if part.lesson:
        await take_lesson(school, teacher, screen, part.lesson)
    elif part.ask:
        await hold_vote(school, teacher, screen)
    elif part.drill:
        await take_bait(school, teacher, screen)
    elif part.scene == "mining":
        await race(school, screen)
    else:
        await expect_scene(school, screen, part.scene or "heading")


async def confirm(teacher: Page, button: str, yes: str) -> None:
    await teacher.get_by_role("button", name=button).click()
    await teacher.locator("#sure").get_by_role("button", name=yes).click()


async def download(teacher: Page, label: str) -> str:
    async with teacher.expect_download() as started:
        await teacher.locator("#conductor").get_by_role("button", name=label).click()
    return (await (await started.value).path()).read_text(encoding="utf-8-sig")


async def check_report(school: School, teacher: Page, screen: Page, units: dict[str, int]) -> None:
    _, *rows = csv.reader((await download(teacher, "Download it as a table")).splitlines())
    report = {name.removeprefix("'"): cells for name, *cells in rows}
    assert {name: int(Decimal(cells[2]) * COIN) for name, cells in report.items()} == units
    assert len(school.payments) > len(EVERYBODY)
    asked = len((await school.do("teacher", "GET", "/class"))["asked"])
    for name, cells in report.items():
        first_poll, *answers, last_poll = cells[3 : 3 + asked]
        assert {*cells[3 + asked :]} <= ({"right"} if name in SCRIPTED else {""}), "the votes on steps"
        assert (first_poll, last_poll) == ("", ""), "polls are anonymous"
        assert answers == [votes.get(name, "") for _, votes in sorted(school.votes.items())]
    for name in IDLE:
        assert (report[name][:2], units[name]) == (["0", "0"], 100 * COIN)
        await expect(screen.locator("#podium")).not_to_contain_text(name)
    paper = await screen.context.new_page()
    await paper.set_content(await download(teacher, "Download the report"))
    await expect(paper.locator("#participants")).to_contain_text(TRICKSTER)


async def test_a_class_plays_the_double_period(serve, proxy: Proxy, open_page, school: School, tmp_path: Path) -> None:
    served = serve("--class", "--seed", "5", "--log", *proxy.options)
    teacher = await open_page(DESKTOP | TRUSTING)
    screen = await open_page(PROJECTOR | TRUSTING)
    for page in (teacher, screen):
        await page.add_init_script(PATIENT)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    await expect(screen.locator("#address")).to_have_text(proxy.url)
    school.tokens["teacher"] = await teacher.evaluate("sessionStorage.chainroom")
    await teacher.get_by_role("button", name="Name the class").click()
    await teacher.locator("#sure input").fill(CLASS_NAME)
    await teacher.keyboard.press("Enter")
    await teacher.get_by_role("button", name="Begin the plan").click()
    await teacher.locator("#more > summary").click()
    await gather_class(school, f"{proxy.url}/#code={served.code}", open_page, screen)

    _lobby, *parts, _podium = check_plan(read_plan_text("double-period"), "plan").part
    for part in parts:
        await go_on(school, teacher)
        if part.lesson == "double-spend":
            await school.vote_all()
            served.process.kill()
            served.process.join()
            await expect(teacher.locator("#connection")).to_contain_text("reconnects by itself")
            served = serve("--class", "--log", *proxy.options)
            for page in (teacher, screen, *school.phones.values()):
                await expect(page.locator("#connection")).to_be_empty()
            await expect(screen.locator("#voted")).to_contain_text("25 of 30")
        await play_part(school, teacher, screen, part)
        if part.heading and not school.payments:
            await pay_each_other(school, teacher, screen)
    await school.wait_for_payments()
    units = await school.count_coins()
    await press_next(teacher, "The podium")
    await expect_scene(school, screen, "podium")
    await check_report(school, teacher, screen, units)

    phone = school.phones["Zoë"]
    await confirm(teacher, "End this class", "End the class")
    for page in (screen, phone):
        await expect(page.locator("main")).to_contain_text("This class has ended")
    served.process.terminate()  # which leaves a snapshot
    served.process.join()
    served = serve("--class", "--resume", CLASS_NAME, *proxy.options)
    messages = [memo for *_, memo in school.payments]
    assert {".json", ".bak", ".run"} <= {Path(name).suffix for name in find_traces(tmp_path, *messages)}
    await confirm(teacher, "Delete this class", "Delete for good")
    await expect(teacher.get_by_text("The class has been deleted.")).to_be_visible()
    await expect(phone.locator("#join")).to_contain_text("You are not in this class.")
    assert find_traces(tmp_path, *EVERYBODY, *messages) == []
    served.process.terminate()
    served.process.join()
    assert find_traces(tmp_path / "home", *EVERYBODY, *messages, CLASS_NAME, "submit-transaction") == []
