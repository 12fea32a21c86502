"""A lesson with thirty participants, who pay each other: pytest -s -n0 tests/bench/play_class.py

Half of them are pages at 390×844, two are terminals, and one more page is the projector. The server is killed in the
middle. Prints how long each step takes until everyone has seen it, and where the pictures of the screens are.
"""

import asyncio
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import mkdtemp

import httpx2
from playwright.async_api import Page, expect

from tests.helpers.real_terminal import Terminal

PASSWORD = "violet tractor 81"
PHONES = "Omar Ana Zoë Ben Mei Noah Clara Emil Rosa Hugo Yara Finn Luz Otto Kaya".split()  # noqa: SIM905
TERMINALS = {"Maya": (80, 24), "Ines": (120, 36)}
OTHERS = [f"Pupil {number}" for number in range(1, 14)]


@contextmanager
def measure(what: str) -> Iterator[None]:
    begun_s = time.monotonic()
    yield
    print(f"{what}: {time.monotonic() - begun_s:.1f} s", flush=True)


def begin_terminal(home: Path, url: str, code: str, name: str) -> Terminal:
    """Make a wallet and join."""
    command = [sys.executable, "-m", "app", "wallet", "create", "--show-words", "--password-stdin"]
    subprocess.run(command, env={"CHAINROOM_HOME": str(home)}, input=PASSWORD.encode(), check=True, stdout=-3)
    columns, rows = TERMINALS[name]
    return Terminal(home, "join", url, code, "--name", name, columns=columns, rows=rows)


async def join(phone: Page, url: str, code: str, name: str) -> None:
    await phone.goto(f"{url}/#code={code}")
    await phone.get_by_label("Your name").fill(name)
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.locator("#name")).to_have_text(name)


async def pay(phone: Page, to: str, amount: int) -> None:
    await phone.get_by_role("combobox", name="To", exact=True).fill(to)
    await phone.get_by_label("Coins", exact=True).fill(str(amount))
    await phone.get_by_role("button", name="Sign and send").tap()
    await expect(phone.get_by_label("Coins", exact=True)).to_be_empty()


async def test_thirty_take_a_lesson(serve, open_page, desktop, tmp_path) -> None:
    served = serve("--class", "--seed", "5")
    teacher = desktop
    phones = dict(zip(PHONES, [await open_page() for _ in PHONES], strict=True))
    expect.set_options(timeout=600_000)
    await teacher.goto(served.teacher)
    async with teacher.context.expect_page() as opened:
        await teacher.get_by_role("link", name="projector").click()
    screen = await opened.value

    with measure("two terminals join"):
        begun = [
            asyncio.to_thread(begin_terminal, tmp_path / terminal, served.url, served.code, terminal)
            for terminal in TERMINALS
        ]
        terminals = dict(zip(TERMINALS, await asyncio.gather(*begun), strict=True))
        for terminal in terminals.values():
            await asyncio.to_thread(terminal.wait_for, "Blocks")
    with measure("15 phones join"):
        await asyncio.gather(*(join(phone, served.url, served.code, name) for name, phone in phones.items()))
    with measure("13 others join"):
        async with httpx2.AsyncClient(base_url=served.url, timeout=600) as others:
            for name in OTHERS:
                (await others.post("/api/v1/join", json={"code": served.code, "name": name})).raise_for_status()
    await expect(screen.locator("#present")).to_contain_text("30 people have joined.")

    with measure("everyone has coins"):
        await phones["Ana"].get_by_role("button", name="Find a block").tap()
        for phone in phones.values():
            await expect(phone.locator("#balance")).to_contain_text("1")
    ring = dict(zip(PHONES, [*PHONES[1:], "Maya"], strict=True))
    with measure("15 payments arrive"):
        await asyncio.gather(*(pay(phones[payer], to, 1 + PHONES.index(payer)) for payer, to in ring.items()))
        for name, to in [*ring.items()][:-1]:
            await expect(phones[to].locator("#payments")).to_contain_text(f"+{1 + PHONES.index(name)} CR · {name}")
    with measure("a terminal is paid, and pays"):
        maya = terminals["Maya"]
        for keys, text in (
            ("3l", "Unlock"),
            (f"{PASSWORD}\r", "← Kaya"),
            ("sOmar", "participant"),
            ("\r7\t\r", "Sign and"),
        ):
            maya.press(keys)
            await asyncio.to_thread(maya.wait_for, text)
        await asyncio.sleep(2)  # too soon after the question, enter doesn't sign
        maya.press("\r")
        await expect(phones["Omar"].locator("#payments")).to_contain_text("+7 CR · Maya")

    paid = "#payments li span:first-child"
    before = {name: await phone.locator(paid).all_text_contents() for name, phone in phones.items()}
    with measure("the killed server is back for everyone, without the time for its imports"):
        served.process.kill()
        served.process.join()
        await expect(phones["Ana"].locator("#connection")).to_contain_text("reconnects by itself")
        served = serve("--class", "--seed", "5", "--port", served.url.rpartition(":")[2])
        for name, phone in phones.items():
            await expect(phone.locator("#connection")).to_be_empty()
            assert set(before[name]) <= {*await phone.locator(paid).all_text_contents()}
        await asyncio.to_thread(maya.wait_for, "class is back")

    with measure("17 answers to a question"):
        await teacher.get_by_label("Question").fill("Who can take a payment back?")
        await teacher.get_by_label("Answers").fill("The bank\nNobody")
        await teacher.get_by_role("button", name="Ask", exact=True).click()
        await asyncio.gather(*(phone.get_by_role("button", name="Nobody").tap() for phone in phones.values()))
        for terminal in terminals.values():
            await asyncio.to_thread(terminal.wait_for, "Your teacher asks")
            terminal.press("i")
            await asyncio.to_thread(terminal.wait_for, "Your guess")
            terminal.press("\r")
        await expect(teacher.locator("#voted")).to_contain_text("17 of 30 have answered.")
    await teacher.get_by_role("button", name=re.compile("Nobody")).click()
    await expect(screen.locator("#answers")).to_contain_text("✓Nobody15")

    pictures = Path(mkdtemp())  # outlives the test
    for name, page in {"phone": phones["Omar"], "projector": screen, "teacher": teacher}.items():
        await page.screenshot(path=pictures / f"{name}.png", full_page=True)
    for name, terminal in terminals.items():
        (pictures / f"{name}.txt").write_text(await asyncio.to_thread(terminal.wait_for, "✓ Nobody"))
        terminal.close()
    print(f"Pictures: {pictures}")
