"""The shipped double period from the lobby to the report, with five phones and 25 students who press everything.

One of them is mischievous, and the server is killed in the middle. The test keeps its own list of the votes and
payments that the server has accepted, and compares it with the chain and the report.
"""

import asyncio
import csv
import re
from collections import Counter
from collections.abc import AsyncIterator
from decimal import Decimal
from typing import Any

import httpx2
import pytest_asyncio
from playwright.async_api import Page, expect

from chain.ledger.transaction import decode_transaction
from chain.units import COIN
from chain.wallet.address import encode_address
from tests.app.server.stage_pages import PATIENT, PROJECTOR, connect, expect_legible, open_projector, press_next
from tests.conftest import PATIENCE_MS

PHONES = ("Ana", "Ben", "Zoë", "Nguyễn Thị Hà", "Maximilian Schneider")
TRICKSTER = "=1+1<b>Leo</b>"
SCRIPTED = (
    *"Omar Mei Noah Clara Emil Rosa Hugo Yara Finn Luz Otto Kaya Ines Jonas Aylin Tom Sofia Lena Malik".split(),  # noqa: SIM905
    *("José", "Amélie", "Björn", "Olek", "Priya", TRICKSTER),
)
EVERYBODY = (*PHONES, *SCRIPTED)
TRUST = "Who do we trust with money?"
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
        """By the question's number, and by name."""
        self.rounds = 0

    async def send(self, who: str, method: str, path: str, **body: object) -> httpx2.Response:
        """Whatever is pressed, the server works, or refuses it with a reason."""
        headers = {"Authorization": f"Bearer {self.tokens.get(who, 'none')}"}
        while (
            response := await self.client.request(method, path, json=body or None, headers=headers)
        ).status_code == 429:
            await asyncio.sleep(1)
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
        if is_counted:
            self.note_vote(name, question, answer)

    async def vote_all(self) -> None:
        question = (await self.do("teacher", "GET", "/class"))["question"]
        await asyncio.gather(*(self.vote(name, question) for name in EVERYBODY))

    async def press_everything(self, name: str) -> None:
        me = await self.do(name, "GET", "/class/me")
        number = EVERYBODY.index(name)
        recipient = EVERYBODY[(number + self.rounds) % len(EVERYBODY)]
        memo = f"{name} {self.rounds}"
        paid = await self.send(name, "POST", "/class/me/payments", to=recipient, amount="1.25", memo=memo)
        if paid.is_success and not me["lesson"]:
            self.payments.append((name, recipient, 5 * COIN // 4, memo))
        await self.send(name, "PUT", "/class/me/pool", name=("", "Otters", "Falcons")[number % 3])
        await self.send(name, "POST", "/class/me/taps", count=8)
        await self.send(name, "POST", "/class/me/withholding", is_on=(number + self.rounds) % 9 == 0)
        if me["game"]:
            rival = me["game"]["rivals"][number % len(me["game"]["rivals"])]
            await self.send(name, "POST", "/class/me/strikes", text=f"partition @{rival} for 1m")

    async def make_mischief(self) -> None:
        state = await self.do("teacher", "GET", "/class")
        attempts = [
            ("POST", "/class/next", {"key": state["next"]["key"]}),
            ("PUT", "/class/plan/position", {"position": 9}),
            ("GET", "/class/report.csv", {}),
            ("POST", "/run/actions", {"text": "stop all"}),
            ("POST", "/class/me/payments", {"to": "Ana", "amount": "-50"}),
            ("POST", "/class/me/payments", {"to": "Ana", "amount": "1000000"}),
            ("POST", "/class/me/strikes", {"text": "partition @Ben for 10m"}),
            ("POST", "/class/me/strikes", {"text": "partition @Ana for 10m"}),
            ("POST", "/class/me/vote", {"answer": 7}),
            ("POST", "/join", {"code": state["code"], "name": "\N{GREEK CAPITAL LETTER ALPHA}na"}),
        ]
        for method, path, body in attempts:
            assert not (await self.send(TRICKSTER, method, path, **body)).is_success, (path, body)
        taps = await self.send(TRICKSTER, "POST", "/class/me/taps", count=1_000_000)
        assert not taps.is_success or len(taps.json()["hashes"]) < 100
        await self.send(TRICKSTER, "POST", "/class/me/blocks")

    async def let_loose(self) -> None:
        self.rounds += 1
        await asyncio.gather(*map(self.press_everything, SCRIPTED), self.make_mischief())

    async def use_phone(self, name: str) -> None:
        """Pay by tapping a name, mine, and keep blocks secret."""
        phone = self.phones[name]
        recipient = SCRIPTED[PHONES.index(name)]
        await phone.get_by_role("button", name=f"Recipient {recipient}", exact=True).click()
        await phone.get_by_label("Coins", exact=True).fill("7")
        await phone.get_by_label("Message").fill(name)
        await phone.get_by_role("button", name="Sign and send").click()
        await expect(phone.get_by_text(f"Sent: 7 CR to {recipient}")).to_be_visible()
        self.payments.append((name, recipient, 7 * COIN, name))
        for button, path in ("Find a block", "taps"), ("Mine alone", "pool"), ("Keep my blocks secret", "withholding"):
            async with phone.expect_response(f"**/me/{path}"):
                await phone.get_by_role("button", name=button).click()

    async def pay_in_lesson(self, name: str) -> None:
        if name not in self.phones:
            await self.do(name, "POST", "/class/me/step", values={"to": "Ana", "amount": "5"})
            return
        form = self.phones[name].locator("#step")
        await form.get_by_label("To").select_option("Omar")
        await form.get_by_label("Coins").fill("5")
        await form.get_by_role("button", name="Send 5 coins").click()

    async def wait_for_payments(self) -> None:
        """Publish all secret blocks, wait until each payment is in the chain, and stop the clock."""
        await asyncio.gather(*(self.do(name, "POST", "/class/me/withholding", is_on=False) for name in EVERYBODY))
        waiting = {memo for *_, memo in self.payments}
        for _ in range(20):
            deep = 10 + (await self.do("teacher", "GET", "/class"))["best_height"]
            await self.do("teacher", "POST", "/class/clock", is_playing=True, speed=100)
            async with asyncio.timeout(PATIENCE_MS / 1000):
                while (await self.do("teacher", "GET", "/class"))["best_height"] < deep:
                    await asyncio.sleep(0.5)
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


@pytest_asyncio.fixture
async def school() -> AsyncIterator[School]:
    async with connect() as client:
        yield School(client)


async def hold_vote(school: School, teacher: Page, screen: Page, reveal: str) -> None:
    await expect(teacher.get_by_role("button", name=f"Next: {reveal}")).to_be_visible()
    await school.vote_all()
    await expect_legible(screen, "question")
    await press_next(teacher, reveal)


async def finish_lesson(school: School, teacher: Page, screen: Page) -> None:
    """Reveal the guess, and hold the review."""
    await press_next(teacher, "Show the answer")
    question = (await school.do("teacher", "GET", "/class"))["question"]
    for name, phone in school.phones.items():
        is_right = school.votes[question["number"]][name] == question["answers"][question["right"]]
        await expect(phone.locator("#verdict")).to_have_text("You were right!" if is_right else "Not this time.")
    await expect(screen.locator("#reveal")).to_have_text(question["reveal"])
    await expect_legible(screen, "question")
    await press_next(teacher, "Ask the review question")
    await hold_vote(school, teacher, screen, "Show the answer")


async def gather_class(school: School, served, open_page, teacher: Page, screen: Page) -> None:
    for name in PHONES:
        phone = school.phones[name] = await open_page()
        await phone.add_init_script(PATIENT)
        await phone.goto(f"{served.url}/#code={served.code}")
        await phone.get_by_label("Your name").fill(name)
        await phone.get_by_role("button", name="Join").tap()
        await expect(phone.locator("#name")).to_have_text(name)
        school.tokens[name] = await phone.evaluate("localStorage.chainroom")
    for name in SCRIPTED:
        school.tokens[name] = await school.do("", "POST", "/join", code=served.code, name=name)
    await expect(screen.locator("#arrivals li")).to_have_text([*reversed(EVERYBODY)])
    await expect_legible(screen, "lobby")
    await school.set_speed(20)
    for phone in school.phones.values():
        await expect(phone.locator("#balance")).to_have_text(re.compile(r"^1\d\d"))
    await expect(teacher.locator("#participants").get_by_text("0 CR", exact=True)).to_have_count(0)
    await school.set_speed(1)


async def take_first_lesson(school: School, teacher: Page, screen: Page) -> None:
    await hold_vote(school, teacher, screen, "Go to step 1")
    await expect_legible(screen, "lesson")
    await school.set_speed(20)
    await expect(screen.locator("#lesson")).to_contain_text("send 5 coins")
    await expect_legible(screen, "lesson")
    await asyncio.gather(*map(school.pay_in_lesson, EVERYBODY))
    await school.let_loose()
    await finish_lesson(school, teacher, screen)


async def rob_the_shop(school: School, teacher: Page, screen: Page) -> None:
    await press_next(teacher, "Go to step 1")
    await school.let_loose()
    steps = (
        ("5", "Rent 60 %, and race", "The shop is robbed"),
        ("10", "Wait for 11", re.compile(".")),
        ("14", "Wait for 20", "The shop is robbed"),
    )
    for number, (stop, button, outcome) in enumerate(steps, 1):
        if number > 1:
            await press_next(teacher, f"Go to step {number}")
        await expect(teacher.locator("#board .happened")).to_have_count(0)
        await teacher.locator("#board").get_by_role("slider").fill(stop)
        await press_next(teacher, button)
        await school.set_speed(100)
        await expect(screen.locator(".happened")).to_be_visible()
        await expect(screen.locator(".blocks-banner b")).to_have_text(outcome)
    await press_next(teacher, "Go on")
    await finish_lesson(school, teacher, screen)


async def download(teacher: Page, label: str) -> str:
    async with teacher.expect_download() as started:
        await teacher.locator("#conductor").get_by_role("button", name=label).click()
    return (await (await started.value).path()).read_text(encoding="utf-8-sig")


async def test_a_class_plays_the_double_period(serve, open_page, desktop: Page, school: School) -> None:
    served = serve("--class", "--seed", "5")
    school.client.base_url = f"{served.url}/api/v1"
    teacher = desktop
    screen = await open_page(PROJECTOR)
    for page in (teacher, screen):
        await page.add_init_script(PATIENT)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    school.tokens["teacher"] = await teacher.evaluate("sessionStorage.chainroom")
    await teacher.get_by_role("button", name="Begin the plan").click()
    await gather_class(school, served, open_page, teacher, screen)

    await press_next(teacher, "Pay each other for small things")
    await asyncio.gather(*map(school.use_phone, PHONES))
    await school.let_loose()
    await expect_legible(screen, "chain")
    await press_next(teacher, TRUST)
    await hold_vote(school, teacher, screen, "Show the votes")
    await press_next(teacher, "Your first payment")
    await take_first_lesson(school, teacher, screen)
    await press_next(teacher, TRUST)
    await hold_vote(school, teacher, screen, "Show the votes")
    await expect(screen.locator(".votes")).to_have_count(3)
    await expect_legible(screen, "question")

    await press_next(teacher, "The mining race")
    await school.let_loose()
    for _ in range(100):  # each round has a chance of about one in five
        if (await school.do("teacher", "GET", "/class/screen"))["race"]["winner"]:
            break
        await asyncio.gather(*(school.send(name, "POST", "/class/me/taps", count=12) for name in SCRIPTED))
        await asyncio.sleep(2)
    await expect(screen.locator("#winner > code")).to_have_text(re.compile("^0[0-9a-f]{63}$"))
    await expect_legible(screen, "mining")

    await press_next(teacher, "Double spending")
    await expect(teacher.get_by_role("button", name="Next: Go to step 1")).to_be_visible()
    await school.vote_all()
    served.process.kill()
    served.process.wait()
    await expect(teacher.locator("#connection")).to_contain_text("reconnects by itself")
    serve("--class", "--port", served.url.rpartition(":")[2])
    for page in (teacher, screen, *school.phones.values()):
        await expect(page.locator("#connection")).to_be_empty()
    await expect(teacher.locator("#part")).to_have_text("Double spending")
    await expect(screen.locator("#voted")).to_have_text("30 of 30 have answered.")
    await rob_the_shop(school, teacher, screen)

    await press_next(teacher, "Red against Blue")
    for phone in school.phones.values():
        await phone.get_by_role("button", name="Pay and strike").click()
    await expect(screen.locator(".standing p")).to_have_text(["17 coins left", "18 coins left"])
    await school.let_loose()
    await school.set_speed(20)
    await expect(screen.locator(".team-Blue .standing p")).to_have_text("0 coins left")
    await expect_legible(screen, "war-game")
    await press_next(teacher, "End the war game")
    await school.set_speed(1)
    await expect(screen.locator("#told")).to_contain_text("The war game is over.")
    await press_next(teacher, "Who looks after this network?")
    await hold_vote(school, teacher, screen, "Show the votes")
    await press_next(teacher, "The podium")
    await school.wait_for_payments()
    await expect_legible(screen, "podium")

    _, *rows = csv.reader((await download(teacher, "Download it as a table")).splitlines())
    report = {name.removeprefix("'"): cells for name, *cells in rows}
    assert {name: int(Decimal(cells[2]) * COIN) for name, cells in report.items()} == await school.count_coins()
    assert len(school.payments) > len(EVERYBODY)
    for name, cells in report.items():
        assert cells[3:] == [votes.get(name, "") for _, votes in sorted(school.votes.items())]
    await screen.goto("about:blank")  # or its script would go on drawing
    await screen.set_content(await download(teacher, "Download the report"))
    await expect(screen.locator("#participants")).to_contain_text(TRICKSTER)
