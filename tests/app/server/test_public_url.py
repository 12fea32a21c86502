"""A server behind a proxy, and a class that moves to another address."""

import json
import os
import sys

import httpx2
import pexpect
import pytest
import segno
from playwright.async_api import expect
from websockets.asyncio.client import connect as open_socket

from app.server.api import build_api
from app.server.join_codes import WRONG_A_MINUTE
from app.server.public_url import read_public_url
from app.storage.encryption import CHEAPEST
from app.storage.keystore import Keystore
from chain.errors import InvalidInput
from chain.wallet.secret import Secret
from tests.app.server.nginx import TRUSTING, Proxy
from tests.app.server.stage_pages import connect
from tests.app.server.test_saved_classes import ask
from tests.conftest import DESKTOP, PATIENCE_MS, PHONE
from tests.test_browser import PASSWORD, PHRASE


@pytest.mark.parametrize(
    ("text", "url"),
    [
        ("HTTPS://School.example:443/a/b/", "https://school.example/a/b"),
        ("http://[::1]:443", "http://[::1]:443"),
        ("https://schüler.example", "https://xn--schler-5ya.example"),
    ],
)
def test_spells_an_address_as_browsers_do(text: str, url: str) -> None:
    assert str(read_public_url(text)) == url


@pytest.mark.parametrize(
    "text",
    ["", "school.example", "ftp://a", "http://a:70000", "http://a/?b", "http://u@a", 'http://a/"', "http://a/.."],
)
def test_refuses_other_addresses(text: str) -> None:
    with pytest.raises(InvalidInput):
        read_public_url(text)


@pytest.mark.parametrize("forwarded", ["http://localhost", "http://school.example/9b"])
async def test_a_proxy_may_keep_or_replace_host_and_sub_path(host, access, forwarded, tmp_path, monkeypatch) -> None:
    (tmp_path / "manual").mkdir()
    (tmp_path / "manual" / "index.html").touch()
    monkeypatch.setattr("app.server.api.get_shipped_site", lambda: tmp_path)
    api = build_api(host, access, public_url=read_public_url("https://school.example/9b"))
    async with httpx2.AsyncClient(transport=httpx2.ASGITransport(api), base_url=forwarded) as client:
        for path in ("/", "/web/class/main.js", "/api/v1/join", "/try/manual/"):
            assert (await client.get(path, headers={"Origin": "https://school.example"})).status_code == 200
        for path, target in ("/try", "./try/"), ("/try/manual", "./manual/"), ("http://localhost/9b", "./9b/"):
            assert (await client.get(path)).headers["location"] == target
        assert (await client.get("/", headers={"Origin": "https://school-example"})).status_code == 403
        assert (await client.get("/", headers={"Host": "other.example"})).status_code == 421


@pytest.mark.parametrize(("options", "is_believed"), [((), False), (("--proxy", "127.0.0.0/8"), True)])
async def test_forwarded_addresses_count_only_from_a_named_proxy(serve, options, is_believed: bool) -> None:
    served = serve("--class", *options)
    async with connect(served.url) as api:

        async def join(code: str, machine: str) -> bool:
            body = {"code": code, "name": "Ana"}
            return (await api.post("/join", json=body, headers={"X-Forwarded-For": machine})).is_success

        for _ in range(WRONG_A_MINUTE):
            await join("WRONG1", "192.0.2.1")
        assert not await join(served.code, "192.0.2.1")
        assert await join(served.code, "192.0.2.2") == is_believed


async def test_a_class_moves_behind_nginx_and_rejoins_by_itself(serve, open_page, proxy: Proxy) -> None:
    before = serve("--class")
    phone = await open_page(PHONE | TRUSTING)
    await phone.goto(f"{before.url}/#code={before.code}")
    await phone.get_by_label("Your name").fill("Ana")
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.locator("#name")).to_have_text("Ana")
    token = await phone.evaluate("localStorage.chainroom")
    async with connect(before.url) as api:
        await api.post("/join", json={"code": before.code, "name": "Ben"})
    before.process.kill()
    await phone.get_by_text("Has the class moved").tap()
    own_code = await phone.locator("[open] .code").inner_text()

    served = serve("--class", *proxy.options)
    await phone.goto(f"{proxy.url}#code={served.code}")
    attempts = (
        (served.code, "Ben", "enter your own code"),
        (own_code, "Ben", "code is wrong"),
        (own_code, "Ana", "Leave"),
    )
    for code, name, outcome in attempts:
        await phone.get_by_label("Code").fill(code)
        await phone.get_by_label("Your name").fill(name)
        await phone.get_by_role("button", name="Join").press("Enter")
        await expect(phone.locator("main")).to_contain_text(outcome)
    assert await phone.evaluate("localStorage.chainroom") == token

    teacher = await open_page(DESKTOP | TRUSTING)
    await teacher.goto(served.teacher)
    await teacher.get_by_role("button", name="Print codes to rejoin").click()
    link = f"{proxy.url}/#code={await teacher.locator('#slips code').last.inner_text()}&name=Ben"
    picture = segno.make(link, micro=False).svg_data_uri(border=2, light="white")
    await expect(teacher.get_by_alt_text("QR code for Ben")).to_have_attribute("src", picture)
    other = await open_page(PHONE | TRUSTING)
    await other.goto(link)
    await other.get_by_role("button", name="Join").tap()
    await expect(other.locator("#name")).to_have_text("Ben")
    assert other.url == f"{proxy.url}/"

    journal = f"{proxy.url.replace('http', 'ws', 1)}/api/v1/class/run?token={token}"
    async with open_socket(journal, ssl=proxy.tls, proxy=None, open_timeout=None) as socket:
        assert json.loads(await socket.recv())["scenario"]["name"] == "class"


def test_a_terminal_joins_through_nginx_once_it_is_approved(serve, proxy: Proxy, tmp_path) -> None:
    served = serve("--class", *proxy.options)
    ask(served, "PATCH", "/class/controls", naming="approved")
    home = tmp_path / "student"
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Tom")
    environment = os.environ | {"CHAINROOM_HOME": str(home), "SSL_CERT_FILE": str(proxy.certificate), "TERM": "xterm"}
    command = ["-m", "app", "join", proxy.url, served.code, "--name", "Tom"]
    with pexpect.spawn(
        sys.executable, command, env=environment, dimensions=(36, 120), timeout=PATIENCE_MS / 1000
    ) as terminal:
        terminal.expect("Waiting for your teacher")
        ask(served, "POST", "/class/approvals", names=["Tom"], is_approved=True)
        terminal.expect("Tom")  # on the map, once the run has arrived
