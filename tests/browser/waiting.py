"""Waits for states that Playwright can't watch."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

from tests.conftest import PATIENCE_MS

POLL_INTERVAL_S = 0.2


async def poll(read: Callable[[], Awaitable[Any]], is_reached: Callable[[Any], object] = bool) -> Any:
    """Read a state, such as the server's, until it is reached, and return it."""
    state = None
    try:
        async with asyncio.timeout(PATIENCE_MS / 1000):
            while not is_reached(state := await read()):
                await asyncio.sleep(POLL_INTERVAL_S)
    except TimeoutError:
        raise AssertionError(f"waited in vain, and last saw {str(state)[:2000]}") from None
    return state
