"""The event loop. Pyodide's own one crosses from JavaScript to Python for every callback, which is slow."""

import asyncio
from asyncio import events
from collections import deque
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, TypeVar

T = TypeVar("T")
SLICE_S = 0.01
REST_S = 1.0
"""Longest time without looking for input, and longest time between slices."""


class TabLoop(asyncio.BaseEventLoop):
    """An event loop without sockets, which worker.js runs in slices."""

    # The standard library's own, which it doesn't declare.
    _run_once: Callable[[], None]
    _ready: deque[asyncio.Handle]
    _scheduled: list[asyncio.TimerHandle]
    _selector = SimpleNamespace(select=lambda _timeout: ())
    _process_events = _write_to_self = lambda *_given: None

    def run_in_executor(self, executor: object, func: Callable[..., T], *args: Any) -> asyncio.Future[T]:  # type: ignore[override]
        """A tab has no threads, so their work takes a turn of the loop."""

        async def work() -> T:
            return func(*args)

        return self.create_task(work())

    def run_slice(self) -> float:
        """Run what is due, and return in how many milliseconds to call again."""
        events._set_running_loop(self)
        end_s = self.time() + SLICE_S
        self._run_once()
        while self._ready and self.time() < end_s:
            self._run_once()
        due_s = self._scheduled[0].when() - self.time() if self._scheduled else REST_S
        return 0 if self._ready else max(0, due_s) * 1000
