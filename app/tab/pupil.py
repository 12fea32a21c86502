"""``chainroom join`` in a browser tab, with the browser's connections instead of sockets."""

import asyncio
from typing import Any
from urllib.parse import urljoin

import js
import msgspec
from pyodide.ffi import JsException, create_proxy, to_js
from textual.widgets import Static

from app.base.storage.atomic import write_whole
from app.base.storage.paths import get_home, get_site
from app.tab.bridge import send
from app.terminal.participant import RETRY_S, Connection, Joined, get_device
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.restore import RestoreWallet
from chain.errors import CommandRefused

LOST = "The class does not answer. Try again when it is back."
NOT_JOINED = "You have not joined: this way into the class needs a wallet. Go back to try again."
WAIT_S = 0.05


async def ask(path: str, token: str = "", **options: Any) -> tuple[int, Any]:
    """Send a request to the class. Return the status, or 0 without a response, and the content."""
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    try:
        given = to_js({"headers": headers, **options}, dict_converter=js.Object.fromEntries)
        answer = await js.fetch(urljoin(get_site(), f"../api/v1/{path}"), given)
        return answer.status, msgspec.json.decode(await answer.text())
    except JsException, msgspec.DecodeError:
        return 0, {"detail": LOST}


class TabConnection(Connection):
    """The browser's counterpart of ``app.terminal.participant.Connection``."""

    def __init__(self) -> None:
        self.lines: list[dict[str, Any]] = []
        self.is_open = False
        self.is_refused = False
        self._refusals: list[str] = []
        self._socket: Any = None

    async def run(self, token: str) -> None:
        """Stay connected until the server rejects the token."""
        url = urljoin(get_site(), f"../api/v1/class/run?token={token}").replace("http", "ws", 1)
        while (status := (await ask("class/me", token))[0]) not in (401, 403):
            if status:
                closed = asyncio.get_running_loop().create_future()
                self._socket = js.WebSocket.new(url)
                self._socket.binaryType = "arraybuffer"
                self._socket.onmessage = create_proxy(self._hear)
                self._socket.onclose = create_proxy(closed.set_result)
                await closed
                self.is_open = False
            await asyncio.sleep(RETRY_S)
        self.is_refused = True

    def _hear(self, event: Any) -> None:
        if isinstance(event.data, str):
            self._refusals.append(event.data)
        else:
            self.lines.append(msgspec.json.decode(event.data.to_bytes()))
            self.is_open = True

    def receive(self) -> list[str]:
        """Return the server's refusals."""
        refusals = self._refusals
        self._refusals = []
        return refusals

    def send(self, command: Any) -> None:
        """Send a command. Raises CommandRefused without a connection."""
        if not self.is_open:
            raise CommandRefused("session/server", LOST)
        self._socket.send(to_js(msgspec.json.encode(command)))


class Pupil(Joined):
    """A pupil's program. Before the first start, it makes a wallet and joins the class."""

    def __init__(self, code: str, name: str) -> None:
        self._tab_connection = TabConnection()
        super().__init__(self._tab_connection, 0)
        self._entry = {"code": code, "name": name}

    async def _start(self) -> None:
        kept = get_home() / f"class-{self._entry['name'].encode().hex()[:200]}"  # students may share a browser
        token = kept.read_text("utf-8") if kept.exists() else ""
        if (await ask("class/me", token))[0] != 200:
            self.life_cycle.is_starting = False  # the wallet's dialogs need keys
            token = await self._join()
            write_whole(kept, token.encode())
        if token:
            self.life_cycle.is_starting = True  # until every view exists
            self.seat = int(token.split(".")[1].partition("-")[0])
            self._listening = asyncio.create_task(self._tab_connection.run(token))
            while not self._tab_connection.lines:
                await asyncio.sleep(WAIT_S)
            await super()._start()

    async def _join(self) -> str:
        """Return the token to take part with, or an empty string."""

        async def post(path: str, **more: str) -> tuple[int, Any]:
            return await ask(path, method="POST", body=msgspec.json.encode(self._entry | more).decode())

        status, answer = await post("join/check")  # before the effort of a wallet
        while status == 200 and not self.wallets.accounts:
            if (made := await self.push_screen_wait(CreateWallet(self.wallets))) is None:
                send("notice", NOT_JOINED)
                self.exit()
                return ""
            if made == "restore":
                await self.push_screen_wait(RestoreWallet(self.wallets))
        if status == 200:
            address = self.wallets.accounts[0].address_text
            device = get_device(self.wallets.keystore)
            status, answer = await post("join", address=address, device=device)
            while status == 409 and answer["rule"] == "command/approval":
                self.home.query_one("#starting", Static).update(answer["detail"])
                await asyncio.sleep(RETRY_S)
                status, answer = await post("join", address=address, device=device)
        if status != 201:
            self.home.query_one("#starting", Static).update(answer["detail"])
        return str(answer) if status == 201 else ""
