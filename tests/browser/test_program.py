"""The page that runs chainroom in a browser tab, as visitors see it. It is built once, and kept between test runs."""

import asyncio
import json
import re
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import httpx2
import pytest
from playwright.async_api import Page, expect

from app.run.sharing import read_line
from chain.consensus.registry import PROTOCOLS
from tests.browser.player import swipe
from tests.browser.xterm import (
    OTHER,
    PASSWORD,
    PATIENCE_S,
    PHRASE,
    load_wallet,
    press,
    see,
    tap,
    wait_for,
    wait_until_kept,
)

HEAD = "from app.tab.main import visit; visit.app.session.simulation.world.get_canonical().hash.hex()"
LOG = "from app.tab.main import visit; len(visit.app.session.simulation.log)"
SLOW_START = "import app.terminal.application; app.terminal.application.REST_AFTER_S = 3"
"""Makes the first keys arrive after the first view, and before the others exist."""
RUN = """
from app.run.saves.starting import read_shipped_scenario
from chain.scenario import apply_settings, build

def compute(protocol):
    run = build(apply_settings(read_shipped_scenario("classroom"), [f"consensus.protocol={protocol}"]), 7)
    run.run_until(20_000_000)
    return run.compute_digest()
"""


BLOCK = """
() => {
  const { buffer } = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
  setTimeout(() => Atomics.wait(new Int32Array(buffer), 0, 0, 5000), 0);
}
"""
"""Keeps Python's worker busy for five seconds, without using the processor."""


async def unlock(page: Page) -> None:
    await press(page, "3", "l")
    await see(page, "Unlock the wallet")
    await press(page, *PASSWORD, "Enter")
    await see(page, "unlocked")


async def sign(page: Page) -> None:
    await see(page, "Sign and send")
    async with wait_for("the payment to be signed"):
        while True:
            await page.wait_for_timeout(1000)  # enter does not sign this soon after the question
            await press(page, "Enter")
            with suppress(AssertionError):
                return await expect(page.locator(".xterm-rows")).not_to_contain_text("Sign and send", timeout=5000)


async def pay_omar(page: Page, kind: str) -> None:
    await press(page, *"somar")
    await see(page, f"  {kind}")  # the form knows him
    await press(page, "Enter", *"25", "Tab", "Enter")
    await sign(page)
    await see(page, "→ Omar")


async def copy_link(phone: Page) -> None:
    await phone.get_by_role("button", name="Share").tap()
    await phone.get_by_role("button", name="Copy link").tap()
    await expect(phone.locator("#sharing")).to_contain_text("Copied")
    await phone.get_by_role("button", name="Close").tap()


async def join_a_class_in_two_tabs(server: Any, page: Page, tmp_path: Path) -> None:
    await page.goto(f"{server.url}/#code={server.code}")
    await page.get_by_label("Your name").fill("Maya")
    await page.get_by_role("button", name="Open the whole program").click()
    await see(page, "I have a recovery phrase")
    await page.workers[0].evaluate(f"python.runPython({SLOW_START!r})")
    await load_wallet(page, tmp_path / "Maya", PHRASE)
    await see(page, "40 nodes")
    await unlock(page)
    await see(page, "spendable 1")  # the faucet pays 100, and her node may have found a block
    other = await page.context.new_page()
    await other.add_init_script("delete Navigator.prototype.locks")  # as on pages without HTTPS
    await other.goto(f"{server.url}/try/")
    await load_wallet(other, tmp_path / "Omar", OTHER)  # before Python has started
    await other.evaluate(f"location.hash = '#join={server.code}&name=Omar'")
    await see(other, "40 nodes")
    await pay_omar(page, "participant")
    await press(other, "3")
    await see(other, "← Maya")

    # Each tab gets the same result as the server.
    headers = {"Authorization": f"Bearer {server.teacher.partition('token=')[2]}"}
    for name, tab in {"Maya": page, "Omar": other}.items():
        async with wait_for(f"the newest block in {name}'s tab"):
            head = await tab.workers[0].evaluate(f"python.runPython({HEAD!r})")
        answer = httpx2.get(f"{server.url}/api/v1/blocks/{head}", headers=headers, timeout=PATIENCE_S)
        assert answer.is_success


@pytest.mark.usefixtures("site")
async def test_a_desktop_visitor_explores_pays_and_joins_a_class(
    serve: Callable[..., Any], desktop: Page, tmp_path: Path
) -> None:
    server = serve("--class")
    page = desktop
    foreign = []
    heard = []
    site = f"{server.url}/try/"
    page.on("request", lambda request: request.url.startswith((site, "blob:", "data:")) or foreign.append(request.url))
    await page.goto(f"{site}#program")
    await see(page, "Welcome", "install")
    await page.get_by_title("Back to the page").click()

    # The question, its answer, and the next moment, which the program reaches with the same digest.
    await page.locator("#answers button").first.click()
    await expect(page.locator("#sentence")).to_contain_text("Europe is cut off")
    link = await page.locator("#inside").get_attribute("href")
    assert link is not None
    await page.set_viewport_size({"width": 844, "height": 390})  # a phone in landscape
    await page.locator("#inside").click()
    await expect(page.locator("html")).to_have_attribute("data-digest", read_line(link).digest.hex())
    await see(page, "24 nodes", "paused")
    await expect(page.locator(".xterm-rows > div").last).to_be_in_viewport(ratio=1)
    await page.set_viewport_size({"width": 1280, "height": 800})
    await see(page, "pay Noah")  # the payment of the story
    await expect(page.locator("#spoken")).to_contain_text("pending")  # for screen readers
    await expect(page.locator("#caption")).to_contain_text(re.compile("Recomputed on your device.*Press space"))
    await press(page, " ")
    await expect(page.locator("#caption")).to_be_empty()
    await page.get_by_title("Back to the page").click()
    await expect(page.locator("#sentence")).to_contain_text("Europe is cut off")  # the story continues

    # Another link opens in the same tab, at the view that it names. A damaged one shows an error.
    await page.evaluate("location.hash = '#scenario=quiet&view=mempool'")
    await see(page, "Quiet", "waiting")
    await page.evaluate("location.hash = '#moment:damaged'")
    await expect(page.locator("#caption")).to_contain_text("The link cannot be opened")

    # A worker keeps the page's security policy, so a server on another origin receives nothing.
    assert foreign == []
    [worker] = page.workers
    async with await asyncio.start_server(lambda *_streams: heard.append("a call"), "127.0.0.1", 0) as neighbour:
        port = neighbour.sockets[0].getsockname()[1]
        call = f"fetch('http://127.0.0.1:{port}', {{ mode: 'no-cors' }}).then(() => true, () => false)"
        assert not await worker.evaluate(call)
    assert heard == []

    await expect(page.locator("#loading")).to_be_hidden()
    # While Python computes, such as a long contract, the page says so and can be left.
    await worker.evaluate(BLOCK)
    await expect(page.locator("#busy")).to_be_visible()
    await page.get_by_title("Back to the page").click()
    await expect(page.locator("#opening")).to_be_visible()
    await expect(page.locator("#busy")).to_be_hidden()

    # Every protocol gives the same result as here.
    found = json.loads(
        await worker.evaluate(
            "([code, names]) => python.runPython(code + `\nimport json\njson.dumps([compute(it) for it in ${names}])`)",
            [RUN, json.dumps(list(PROTOCOLS))],
        )
    )
    here: dict[str, object] = {}
    exec(RUN, here)  # noqa: S102  # the same lines as there
    assert found == [here["compute"](protocol) for protocol in PROTOCOLS]  # type: ignore[operator]

    # The first payment needs no wallet. Reloading the page continues the run.
    await page.locator("[href$='view=pay']").click()
    await see(page, "Throwaway", "spendable 100")
    await press(page, "End", "Space", "o", "o", "p", "s")
    await see(page, "Mei oops")
    await press(page, "Control+Backspace", "Shift+Backspace", "F1")
    await see(page, "Help")
    await press(page, "Escape", "Tab", "Enter")  # the next key follows at once
    await sign(page)
    await see(page, "→ Mei")
    await wait_until_kept(page, "submit-transaction")
    assert await page.evaluate("caches.keys()")  # the next start is quick
    await page.reload()
    await see(page, "Proof of Work")
    await press(page, "3")
    await see(page, "Throwaway", "→ Mei")
    async with wait_for("the payment in the run"):
        assert await page.workers[0].evaluate(f"python.runPython({LOG!r})") == 2

    # What the program writes for the visitor is downloaded.
    await press(page, "7")
    await see(page, "decentralisation", "100 ┤")  # the chart's axis, once the chain has been read
    await press(page, "x")
    await see(page, "Write to a file")
    async with page.expect_download() as download:
        await press(page, "Enter")
    assert (await download.value).suggested_filename.endswith(".svg")

    await join_a_class_in_two_tabs(server, page, tmp_path)  # here, because the first start takes long


@pytest.mark.usefixtures("site")
async def test_a_phone_visitor_shares_a_picture_keeps_coins_and_takes_a_lesson(
    serve: Callable[..., Any], phone: Page, tmp_path: Path
) -> None:
    site = f"{serve().url}/try/"
    keyboard = await phone.context.new_cdp_session(phone)
    await phone.context.grant_permissions(["clipboard-read", "clipboard-write"])
    await phone.goto(site)
    await phone.locator("#answers button").first.tap()
    await copy_link(phone)
    friend = await phone.context.new_page()
    await friend.goto(await phone.evaluate("navigator.clipboard.readText()"))
    await expect(friend.locator("#sentence")).to_contain_text("Europe is cut off")
    await expect(friend.locator("#map")).to_be_in_viewport()
    await friend.close()

    # A finger scrolls the list of commands.
    await load_wallet(phone, tmp_path / "Maya", PHRASE)
    await phone.locator("[href$='view=pay']").tap()
    await see(phone, "Maya · locked", "+ pay several")  # the form has the focus
    await phone.get_by_role("button", name="esc").tap()
    await see(phone, "enter open")  # the list has the focus
    await see(phone, "← faucet")  # the wallet had no coins in this run
    await phone.get_by_role("button", name="menu").tap()
    await see(phone, "type to search all commands", "Send coins")
    first = await phone.locator(".xterm-rows > div").nth(9).inner_text()
    await swipe(phone, *((200, y) for y in range(600, 300, -20)))
    await expect(phone.locator(".xterm-rows > div").nth(9)).not_to_have_text(first)
    await phone.get_by_role("button", name="esc").tap()
    await see(phone, "← faucet")

    # The link to a moment shows the selected payment to others.
    await copy_link(phone)
    link = await phone.evaluate("navigator.clipboard.readText()")
    await phone.goto(link)
    await expect(phone.locator("html")).to_have_attribute("data-digest", read_line(link).digest.hex())
    await see(phone, "Transaction")
    await expect(phone.locator("#caption")).to_contain_text("simulated network, without real coins. Faucet paid")

    # A lesson without figures names keys to press, and the phone's keyboard completes words.
    await phone.set_viewport_size({"width": 360, "height": 800})  # 60 columns, even if letters are whole pixels wide
    await phone.evaluate("location.hash = '#lesson=soft-fork&view=network'")
    await phone.locator("#asked button", has_text="guess").click()
    await see(phone, "Your guess")
    await phone.get_by_role("button", name="⏎").click()
    await see(phone, "5Contracts", "step 1 of")  # every tab has its name
    await expect(phone.locator("#column")).to_contain_text("step 1 of")  # for screen readers
    await phone.get_by_label("Terminal input").press("f")
    await see(phone, "Start or heal a fault")
    await tap(phone, "type to search")  # opens the phone's keyboard
    for text in ("lag n0", "lag n07 30s"):  # a keyboard that still offers other words when enter is tapped
        await keyboard.send("Input.imeSetComposition", {"text": text, "selectionStart": 9, "selectionEnd": 9})
    await phone.get_by_role("button", name="⏎").click()
    await see(phone, "Network · lag n07 30s")
    assert "jump" not in await phone.locator(".xterm-rows").inner_text()

    # On the next visit, it goes on, and “Pay someone” leads back to the coins.
    await wait_until_kept(phone, "lag")
    await phone.goto("about:blank")
    await phone.goto(f"{site}#set=exam-short-path&student=Ana")
    await expect(phone.get_by_role("link", name="Start: ")).to_be_visible()
    await expect(phone.get_by_role("link", name="Go on where you stopped")).to_have_count(0)  # it isn't the homework
    await phone.goto("about:blank")
    await phone.goto(site)
    await phone.get_by_role("link", name="Go on where you stopped").tap()
    await see(phone, "Network · lag n07 30s")
    await phone.get_by_title("Back to the page").tap()
    await phone.get_by_role("link", name="Pay someone You get").tap()
    await see(phone, "Proof of Work")
    await phone.get_by_role("button", name="esc").tap()
    await tap(phone, "3Wallet")
    await see(phone, "← faucet")
