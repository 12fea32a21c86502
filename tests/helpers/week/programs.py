"""The programs that the user starts, all in this process: commands, servers and windows."""

import asyncio
import re
import signal
from contextlib import asynccontextmanager
from contextvars import ContextVar
from types import SimpleNamespace

import click
import httpx2
from textual.widgets import Input, Static

from app.base.storage.encryption import CHEAPEST
from app.cli import serve
from app.cli.base import GlobalOptions
from app.cli.root import build_interface, cli
from app.run.session import Session
from tests.helpers.quiet_pilot import mount_only, wait_until
from tests.helpers.wallet_player import Player

HERE = "127.0.0.1"
REAL_TICK = Session.tick
_command = ContextVar("command")


def prepare(monkeypatch):
    """Let several programs share this process, and stop all clocks: time passes only when the user lets it."""
    loop = asyncio.get_running_loop()
    serve_until_signal = serve.serve_until_signal

    def watch_server(server, host, *more, **options):
        _command.get().host = host
        return serve_until_signal(server, host, *more, **options)

    def run_here(coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, loop).result()

    def keep_handler(_, handler):
        _command.get().on_signal = handler

    def keep_line(text="", **_):
        if command := _command.get(None):
            command.lines.append(str(text))

    loops = SimpleNamespace(run=run_here, create_task=asyncio.create_task)
    monkeypatch.setattr("app.cli.serve.asyncio", loops)
    monkeypatch.setattr("app.cli.dev.asyncio", loops)
    monkeypatch.setattr("app.cli.serve.signal", SimpleNamespace(SIGINT=signal.SIGINT, signal=keep_handler))
    monkeypatch.setattr("app.cli.serve.serve_until_signal", watch_server)
    monkeypatch.setattr("app.cli.serve.sys", SimpleNamespace(stdout=SimpleNamespace(isatty=bool)))
    monkeypatch.setattr("app.cli.root.open_interface", lambda *_, **__: None)  # she opens a Window instead
    monkeypatch.setattr("click.echo", keep_line)
    monkeypatch.setattr("app.terminal.serve.find_addresses", tuple)
    monkeypatch.setattr("app.terminal.serve.EVERYWHERE", HERE)
    monkeypatch.setattr("app.terminal.serve.PORT", 0)
    monkeypatch.setattr("app.server.rate_limit.BURST", 10**9)
    monkeypatch.setattr("app.base.storage.encryption.MODERATE", CHEAPEST)
    monkeypatch.setattr(Session, "tick", lambda session, _: REAL_TICK(session, 0.0))


class Command:
    """A command line, from when she presses enter."""

    def __init__(self, *words):
        print("   $ chainroom", *words)
        self.lines = []
        self.host = None
        self.on_signal = None
        self.ending = asyncio.create_task(asyncio.to_thread(self._run, [*map(str, words)]))

    def _run(self, words):
        _command.set(self)
        try:
            cli.main(["--debug", *words], "chainroom")
        except SystemExit as ending:
            return ending.code

    @property
    def output(self):
        return "\n".join(self.lines)

    async def finish(self, code=0):
        assert await self.ending == code, f"the command ends in another way:\n{self.output}"
        return self.output

    async def is_serving(self):
        """Wait until a server has begun or refused."""
        await wait_until(lambda: self.on_signal or self.ending.done(), lambda: self.output)
        return not self.ending.done()

    async def interrupt(self):
        self.on_signal(signal.SIGINT, None)
        await self.finish()

    def open_desk(self):
        url, token = re.search(r"private\): (http://[\d.:]+)\S*token=(\S+)", self.output).groups()
        return Desk(self.host, url, token, command=self)

    def open_chain(self):
        return Desk(self.host, re.search(rf"http://{HERE}:\d+", self.output)[0], "", command=self)


class Desk:
    """The teacher's page of a server, and the phones of her students."""

    def __init__(self, host, url, token, *, command=None, window=None):
        self.host = host
        self.token = token
        self.command = command
        self.window = window
        self.school = None
        self.run = None
        self.has_had_company = False
        self.client = httpx2.AsyncClient(base_url=url, timeout=None, trust_env=False, verify=False)

    async def send(self, method, path, token=None, **body):
        headers = {"Authorization": f"Bearer {token or self.token}"}
        return await self.client.request(method, f"/api/v1{path}", json=body or None, headers=headers)

    async def ask(self, method, path, token=None, **body):
        response = await self.send(method, path, token, **body)
        assert response.is_success, f"{method} {path} is refused: {response.text}"
        return response.json()

    async def call(self, method, *params):
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        token = {"token": self.token} if self.token else {}
        answer = (await self.client.post("/rpc", json=request, params=token)).json()
        assert "result" in answer, f"{method} is refused: {answer}"
        return answer["result"]


class Window:
    """The interface. It has a task of its own, so that windows can close in any order."""

    def __init__(self, source):
        with click.Context(cli, obj=GlobalOptions()):
            self.app = build_interface(source)
        self.player = None
        self.shown = None
        self.own = None
        """None if she can't tell."""
        self.inherited_own = None
        """Her own run according to the last one, if the window has begun with a visit."""
        self.last = None
        """The latest run that was no replay."""
        self.desk = None
        self.has_had_company = False
        """Whether another program may have saved a run since this one began."""
        self._is_over = asyncio.Event()
        self._task = asyncio.create_task(self._run())

    async def _run(self):
        async with self.app.run_test(size=(100, 30), notifications=True) as pilot:
            mount_only(self.app.home, ("network",))
            self.player = Player(self.app, pilot)
            await self._is_over.wait()
        await self.app.workers.wait_for_complete([worker for worker in self.app.workers if not worker.is_cancelled])

    async def wait_for_start(self):
        await wait_until(lambda: self._task.done() or (self.player and not self.app.life_cycle.is_starting))
        if self._task.done():
            self._task.result()

    @property
    def session(self):
        return self.app.run_shown

    @asynccontextmanager
    async def focus(self):
        with self.app._context():
            yield

    async def enter(self, text):
        await self.player.until(lambda: isinstance(self.app.focused, Input))
        self.app.focused.value = text
        await self.player.press("enter")

    def get_title(self):
        """Return the title of the open dialog, or an empty string."""
        form = getattr(self.app.screen, "form", None)
        return "" if form is None else str(form.border_title)

    def read_dialog(self):
        return " ".join(str(text.content) for text in self.app.screen.query(Static))

    async def expect(self, title):
        await self.player.until(lambda: self.get_title().startswith(title), title)

    async def flush(self):
        await self.player.until(lambda: not self.app.autosave._lock.locked())  # or this line would be left for later
        await self.app.write_journal()

    async def quit(self):
        await self.player.press("ctrl+q")
        await self.player.until(lambda: self.app.return_code == 0)
        await self.close()

    async def close(self):
        self._is_over.set()
        await self._task
