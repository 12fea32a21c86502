"""Ends a test that hangs, and prints what its threads and tasks are waiting for.

The process ends with it. With several workers, pytest reports the test as failed, and stops.
"""

import asyncio
import faulthandler
import gc
import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager

LIMIT_S = float(os.environ.get("CHAINROOM_HANG_S", "7200" if os.environ.get("CHAINROOM_FULL") else "1200"))
"""Several times as long as the longest test takes on a busy machine."""


def iter_awaited(coroutine: object) -> Iterator[str]:
    """Yield where a coroutine waits, and where the one waits that it awaits, and so on."""
    while frame := getattr(coroutine, "cr_frame", None):
        yield f"  {frame.f_code.co_filename}:{frame.f_lineno} in {frame.f_code.co_name}"
        coroutine = coroutine.cr_await


def describe_tasks() -> str:
    """Return where the unfinished tasks of all event loops wait, each location once.

    Those in a test's own code come last, because only the end of a long log may be kept.
    """
    names = {}
    for task in gc.get_objects():
        if issubclass(type(task), asyncio.Task) and not task.done():
            names.setdefault("\n".join(iter_awaited(task.get_coro())), []).append(task.get_name())
    ordered = sorted(names.items(), key=lambda item: " in test_" in item[0])
    return "".join(f"{len(waiting)} × such as {waiting[0]}\n{location}\n" for location, waiting in ordered)


@contextmanager
def watch(name: str, descriptor: int) -> Iterator[None]:
    """End the process if a block takes too long. The report goes to a file descriptor."""

    def end() -> None:
        faulthandler.dump_traceback(descriptor)
        os.write(descriptor, f"\n{name} hangs.\n{describe_tasks()}".encode())
        os._exit(1)

    timer = threading.Timer(LIMIT_S, end)
    timer.daemon = True
    timer.start()
    try:
        yield
    finally:
        timer.cancel()
