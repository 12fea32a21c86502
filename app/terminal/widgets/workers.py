"""Work that goes on beside the messages of a widget or of the application."""

from collections.abc import Awaitable, Callable

from textual.dom import DOMNode
from textual.worker import Worker


def start_worker(
    node: DOMNode, work: Callable[[], Awaitable[object]], *, group: str = "default", exclusive: bool = False
) -> Worker[None]:
    """Call an async function in a worker. A coroutine instead would print a warning if it were cancelled unstarted."""

    async def run() -> None:
        await work()

    return node.run_worker(run, group=group, exclusive=exclusive)
