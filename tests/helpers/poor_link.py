"""A TCP proxy on this machine that treats chosen requests as a school's Wi-Fi might."""

import asyncio
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from typing import Literal

Kind = Literal["reset", "mute", "hold"]
"""The connection is reset in place of the response; the response vanishes; the request waits to be released."""


@dataclass
class Mishap:
    """What happens to the next request whose first line contains a text."""

    kind: Kind
    text: bytes
    is_caught: asyncio.Event = field(default_factory=asyncio.Event)
    is_released: asyncio.Event = field(default_factory=asyncio.Event)
    is_answered: asyncio.Event = field(default_factory=asyncio.Event)

    async def release(self) -> None:
        """Let a request that is held go on, and wait until the server has answered it."""
        self.is_released.set()
        await self.is_answered.wait()


class PoorLink:
    """Pages open ``url`` in place of the server's."""

    def __init__(self, port: int) -> None:
        self.url = ""
        self.strips_keys = False
        self.lines: list[str] = []
        """The first line of each request."""
        self._port = port
        self._mishaps: list[Mishap] = []
        self.tasks = set[asyncio.Task[None]]()

    def plan(self, kind: Kind, text: str) -> Mishap:
        self._mishaps.append(Mishap(kind, text.encode()))
        return self._mishaps[-1]

    def _catch(self, data: bytes) -> Mishap | None:
        line = data.partition(b"\r\n")[0]
        if not line.endswith(b" HTTP/1.1"):
            return None
        self.lines.append(line.decode())
        mishap = next((one for one in self._mishaps if one.text in line and not one.is_caught.is_set()), None)
        if mishap is not None:
            mishap.is_caught.set()
        return mishap

    def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.tasks.add(asyncio.create_task(self._carry(reader, writer)))

    async def _carry(self, from_page: asyncio.StreamReader, to_page: asyncio.StreamWriter) -> None:
        mishap: Mishap | None = None

        async def carry_requests() -> None:
            nonlocal mishap
            with suppress(OSError):
                while data := await from_page.read(1 << 16):
                    mishap = self._catch(data) or mishap
                    if mishap is not None and mishap.kind == "hold":
                        await mishap.is_released.wait()
                    to_server.write(re.sub(rb"(?i)idempotency-key:.*\r\n", b"", data) if self.strips_keys else data)

        try:
            from_server, to_server = await asyncio.open_connection("127.0.0.1", self._port)
        except OSError:
            to_page.transport.abort()
            return
        self.tasks.add(asyncio.create_task(carry_requests()))
        try:
            with suppress(OSError):
                while data := await from_server.read(1 << 16):
                    if mishap is not None:
                        mishap.is_answered.set()
                    if mishap is None or mishap.kind == "hold":
                        to_page.write(data)
                    elif mishap.kind == "reset":
                        break
        finally:
            to_page.transport.abort()
            to_server.close()


@asynccontextmanager
async def open_link(url: str) -> AsyncIterator[PoorLink]:
    """Put a proxy in front of the server at a URL."""
    link = PoorLink(int(url.rpartition(":")[2]))
    proxy = await asyncio.start_server(link.accept, "127.0.0.1", 0)
    link.url = f"http://127.0.0.1:{proxy.sockets[0].getsockname()[1]}"
    try:
        yield link
    finally:
        proxy.close()
        for task in link.tasks:
            task.cancel()
        await asyncio.gather(*link.tasks, return_exceptions=True)
