"""What the page stores in a browser: with several tabs, after an import, and when the browser refuses."""

import json
import zipfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from playwright.async_api import Page, expect

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.throwaway_file import StoredPhrase, ThrowawayFile
from chain.wallet.secret import Secret
from tests.browser.waiting import poll
from tests.browser.xterm import (
    KEPT,
    OTHER,
    PASSWORD,
    PHRASE,
    load_wallet,
    press,
    read_matches,
    run_python,
    see,
    wait_until_kept,
)

pytestmark = pytest.mark.usefixtures("site")

WALLET_VIEW = "#scenario=quiet&view=wallet"
STORE_AS_BEFORE = """
async (bytes) => {
  const request = indexedDB.open("/home/chainroom", 21);
  request.onupgradeneeded = () => request.result.createObjectStore("FILE_DATA").createIndex("timestamp", "timestamp");
  await new Promise((done) => (request.onsuccess = done));
  const transaction = request.result.transaction("FILE_DATA", "readwrite");
  const record = { timestamp: new Date(), mode: 0o100600, contents: new Uint8Array(bytes) };
  transaction.objectStore("FILE_DATA").put(record, "/home/chainroom/wallet.json");
  await new Promise((done) => (transaction.oncomplete = done));
  request.result.close();
}
"""
"""Stores a wallet as Emscripten's IDBFS does, which earlier releases used."""
FILL_DISK = """
() => {
  const { put } = IDBObjectStore.prototype;
  IDBObjectStore.prototype.put = () => { throw new DOMException("full", "QuotaExceededError"); };
  self.freeDisk = () => void (IDBObjectStore.prototype.put = put);
}
"""
LOSE_TRANSACTION = """
() => new Promise((done) => {
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = () => {
    IDBDatabase.prototype.transaction = transaction;
    done();
    return { objectStore: () => ({ count() {}, add() {}, put() {}, delete() {} }) };
  };
})
"""
"""Lets the next transaction never end, as Chromium does with one that begins while it clears the database."""
HOLD_OPENINGS = """
() => {
  const { open } = IDBFactory.prototype;
  self.held = [];
  IDBFactory.prototype.open = (...values) => {
    held.push({ values });
    return held.at(-1);
  };
  self.answerAllButFirst = () => {
    IDBFactory.prototype.open = open;
    for (const late of held.slice(1)) {
      const request = indexedDB.open(...late.values);
      for (const event of ["onupgradeneeded", "onsuccess"])
        request[event] = () => Object.assign(late, { result: request.result })[event]();
    }
  };
}
"""
"""Leaves requests for the database unanswered, as Chromium may from the first one that comes while it clears it."""
DELETE_DATABASE = """
() => new Promise((done) => {
  const request = indexedDB.deleteDatabase("/home/chainroom");
  request.onsuccess = request.onblocked = ({ type }) => done(type);
})
"""
WATCH_PERSIST = "StorageManager.prototype.persist = async () => (window.hasAsked = true)"


async def make_wallet(page: Page) -> None:
    await press(page, "w")
    await see(page, "step 1/4")
    await press(page, "1")
    await store_wallet(page)


async def store_wallet(page: Page) -> None:
    await see(page, "your recovery phrase", "I have written them down")
    await press(page, "r")
    words = dict(await read_matches(page, r"(\d+)\s([a-z]{3,})\s", count=12))
    await press(page, "Enter")
    await see(page, "check your copy")
    for number in await read_matches(page, r"word\s(\d+)\s", count=3):
        await press(page, *words[number], "Enter")
    await see(page, "· a password")
    await press(page, *PASSWORD, "Enter", *PASSWORD, "Enter")
    await see(page, "Your wallet is ready")


async def list_exported(page: Page) -> set[str]:
    async with page.expect_download() as download:
        await page.get_by_role("button", name="Export").click()
    with zipfile.ZipFile(await (await download.value).path()) as archive:
        return set(archive.namelist())


async def test_the_active_tab_saves_without_losing_data_of_other_tabs(
    serve: Callable[..., Any], desktop: Page, tmp_path: Path
) -> None:
    server = serve()
    site = f"{server.url}/try/"
    first = desktop
    await first.context.add_init_script("delete Navigator.prototype.locks")  # as on pages without HTTPS
    Keystore(tmp_path / "old", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    await first.goto(f"{site}program.txt")  # any page of the origin
    await first.evaluate(STORE_AS_BEFORE, list((tmp_path / "old").read_bytes()))
    await first.goto(f"{site}?visitor=1{WALLET_VIEW}")
    await see(first, "Maya · locked")

    # A tab that shows the front page takes nothing away, and its links have no query of another visit.
    second = await first.context.new_page()
    await second.goto(f"{site}?visitor=2")
    await expect(second.locator("html")).to_have_attribute("data-engine", "ready")
    assert await run_python(second, "from app.base.storage.paths import get_site; get_site()") == site
    await run_python(first, "open('/home/chainroom/a.txt', 'w').write('still saving')")
    await wait_until_kept(first, "still saving")

    # The second tab takes over. Its import keeps both wallets.
    await second.evaluate(f"location.hash = '{WALLET_VIEW}'")
    await see(second, "Maya · locked")
    await expect(first.locator("#unsaved")).to_contain_text("another tab")
    await see(first, "Not saved")
    await load_wallet(second, tmp_path / "Omar", OTHER)
    await expect(second.locator("#notice")).to_contain_text("“Wallet 2” is open, and your “Wallet” is kept")
    await wait_until_kept(second, '"Omar"')

    # Both change one file. A key in the first tab makes it save again, and both versions remain.
    await run_python(first, "open('/home/chainroom/a.txt', 'w').write('from the first')")
    await run_python(second, "open('/home/chainroom/a.txt', 'w').write('from the second')")
    await wait_until_kept(second, "from the second")
    await press(first, "3")
    await expect(first.locator("#unsaved")).to_be_hidden()
    await expect(first.locator("#notice")).to_contain_text("a-other-tab.txt")
    await expect(second.locator("#unsaved")).to_contain_text("another tab")
    for text in ("from the first", "from the second", '"Maya"', '"Omar"'):
        await wait_until_kept(first, text)
    assert {"wallet.json", "wallet-2.json", "a.txt", "a-other-tab.txt"} <= await list_exported(first)


async def read_throwaway(page: Page) -> list[dict[str, Any]]:
    content = await run_python(page, "open('/home/chainroom/throwaway.json').read()")
    return list(json.loads(content)["phrases"].values())


async def test_throwaway_accounts_outlast_a_reload_and_an_import_but_stay_out_of_an_export(serve, desktop, tmp_path):
    first = desktop
    questions = []
    first.on("dialog", lambda question: questions.append(question.type) or question.accept())
    address = f"{serve().url}/try/{WALLET_VIEW}"
    await first.goto(address)
    await see(first, "You don't have a wallet yet")
    await press(first, "f")
    await see(first, "This account has no password", "← faucet")
    [stored] = await read_throwaway(first)
    phrase = stored["phrase"]
    await wait_until_kept(first, phrase)
    await wait_until_kept(first, "request-coins")
    await first.reload()
    await see(first, "Throwaway · unlocked", "← faucet")

    second = await first.context.new_page()
    await second.goto(address)
    await see(second, "Throwaway · unlocked")
    await press(second, "W")
    await wait_until_kept(second, '"accounts":2')
    await press(first, "W")
    await see(first, "Throwaway 3 · unlocked")

    async with first.expect_download() as download:
        await first.get_by_role("button", name="Export").click()
    await see(first, "To take it along, press w")
    export = tmp_path / "export.zip"
    await (await download.value).save_as(export)
    with zipfile.ZipFile(export, "a") as archive:
        assert not any(phrase.encode() in archive.read(name) for name in archive.namelist())
        ThrowawayFile(tmp_path).store(StoredPhrase(Secret(OTHER), 1))
        archive.write(tmp_path / "throwaway.json", "throwaway.json")
    await first.locator("#file").set_input_files(export)
    await expect(first.locator("#notice")).to_contain_text("never imported")
    await see(first, "Throwaway · unlocked", "← faucet")
    assert await read_throwaway(first) == [{"phrase": phrase, "accounts": 3}]
    assert not questions

    await first.locator("#terminal textarea").focus()
    await press(first, "w")
    await store_wallet(first)
    await wait_until_kept(first, '"vault"')
    await press(second, "3")
    await see(second, "Main 2 · locked")
    await expect(second.locator("#unsaved")).to_be_hidden()
    assert phrase not in await second.evaluate(KEPT)
    assert "wallet.json" in await list_exported(second)


async def test_a_tab_that_cannot_store_its_throwaway_account_warns_and_keeps_it_beside_another(serve, desktop):
    first = desktop
    address = f"{serve().url}/try/{WALLET_VIEW}"
    await first.goto(address)
    await see(first, "You don't have a wallet yet")
    await first.workers[0].evaluate(FILL_DISK)
    await press(first, "f")
    await see(first, "This account will be lost when you reload")
    await poll(lambda: first.evaluate("Boolean(window.onbeforeunload)"))

    second = await first.context.new_page()
    await second.goto(address)
    await see(second, "You don't have a wallet yet")
    await press(second, "f")
    await wait_until_kept(second, '"phrase"')
    phrases = [*await read_throwaway(first), *await read_throwaway(second)]
    await first.workers[0].evaluate("freeDisk()")
    await expect(first.locator("#unsaved")).to_contain_text("another tab")
    await press(first, "3")
    await expect(first.locator("#notice")).to_contain_text("Both tabs' throwaway accounts are kept")
    await see(first, "This account has no password", "← faucet")
    assert await read_throwaway(first) == phrases


async def test_page_and_wallet_warn_while_storage_fails(serve: Callable[..., Any], desktop: Page) -> None:
    page = desktop
    site = f"{serve().url}/try/"
    await page.add_init_script(WATCH_PERSIST)
    await page.goto(f"{site}{WALLET_VIEW}")
    await see(page, "You don't have a wallet yet")
    assert await page.evaluate("window.hasAsked")

    await page.workers[0].evaluate(FILL_DISK)
    await make_wallet(page)
    await see(page, "Your keys have not been saved")
    await expect(page.locator("#unsaved")).to_contain_text("no room")
    await press(page, "Enter")
    await see(page, "Not saved: changes will be lost")

    await page.workers[0].evaluate("freeDisk()")
    await expect(page.locator("#unsaved")).to_be_hidden()
    await expect(page.locator(".xterm-rows")).not_to_contain_text("Not saved")
    await wait_until_kept(page, '"vault"')


@pytest.mark.parametrize("is_during_transaction", [False, True])
async def test_a_tab_whose_storage_is_cleared_warns_exports_and_stores_its_files_again(
    serve, desktop, is_during_transaction
):
    server = serve()
    await desktop.goto(f"{server.url}/try/{WALLET_VIEW}")
    await see(desktop, "You don't have a wallet yet")
    await run_python(desktop, "open('/home/chainroom/a.txt', 'w').write('my homework')")
    await wait_until_kept(desktop, "my homework")
    [worker] = desktop.workers

    await worker.evaluate(HOLD_OPENINGS)
    if is_during_transaction:
        await worker.evaluate(LOSE_TRANSACTION)
    browser = await desktop.context.new_cdp_session(desktop)
    await browser.send("Storage.clearDataForOrigin", {"origin": server.url, "storageTypes": "indexeddb"})
    await expect(desktop.locator("#unsaved")).to_contain_text("has stopped storing")
    assert "a.txt" in await list_exported(desktop)

    await poll(lambda: worker.evaluate("held.length >= 3"))
    await worker.evaluate("answerAllButFirst()")
    await expect(desktop.locator("#unsaved")).to_be_hidden()
    reader = await desktop.context.new_page()  # a page that has read the database before may get no answer either
    await reader.goto(f"{server.url}/try/program.txt")
    await wait_until_kept(reader, "my homework")
    assert await reader.evaluate(DELETE_DATABASE) == "success"  # no late answer has left a connection open


def test_file_names_suit_common_web_hosts(request: pytest.FixtureRequest) -> None:
    names = [path.name for path in (request.config.rootpath / "try").rglob("*")]
    assert ".nojekyll" in names
    assert [name for name in names if name.startswith("_") or name.endswith(".mjs")] == []


async def test_pay_someone_and_a_reload_continue_the_network(serve, desktop: Page) -> None:
    page = desktop
    site = f"{serve().url}/try/"

    async def read_run_id() -> str:
        return await poll(lambda: page.evaluate("history.state?.runId"), bool)

    async def open_lesson_and_reload() -> None:
        """The lesson turns the run's journal into a save."""
        other = await page.context.new_page()
        await other.goto(f"{site}#lesson=forks")
        await poll(lambda: page.evaluate(KEPT), lambda files: '{"view":{' not in files)
        await other.close()
        await page.reload()

    await page.goto(f"{site}#scenario=classroom&view=pay")
    await see(page, "spendable 100")
    own = await read_run_id()
    await wait_until_kept(page, "request-coins")
    await page.goto("about:blank")
    await page.goto(site)
    await page.get_by_role("link", name="Pay someone You get").click()
    assert await read_run_id() == own

    await page.evaluate("location.hash = '#play=a-fork&view=pay'")
    assert await read_run_id() != own
    await page.evaluate("location.hash = '#scenario=quiet&view=wallet'")
    await see(page, "Quiet")
    quiet = await read_run_id()
    assert quiet != own
    await wait_until_kept(page, quiet)
    await open_lesson_and_reload()
    await see(page, "Quiet")
    assert await run_python(page, "from app.tab.main import visit; visit.app.session.tag.id") == quiet
