"""Monitoring: metrics for Prometheus and a log in JSON lines."""

import json
import logging
import time
from collections import Counter
from collections.abc import Mapping
from typing import Final

from starlette.types import ASGIApp, Message, Receive, Scope, Send

from app.run.blocks.heads import get_canonical
from app.server.host import SessionHost
from chain.units import SECOND

log: Final = logging.getLogger("chainroom.server")


class Monitor:
    """Counts and logs requests. HEAD is passed on as GET, whose body uvicorn then leaves out."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app
        self._requests = Counter[int]()
        self._seconds = 0.0

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Forward a request."""
        begun_s = time.perf_counter()
        status = 0

        async def note(message: Message) -> None:
            nonlocal status
            status = message.get("status", status)
            await send(message)

        is_head = scope.get("method") == "HEAD"
        await self._app({**scope, "method": "GET"} if is_head else scope, receive, note)
        if scope["type"] == "http":
            self.count(scope, status, begun_s)

    def count(self, scope: Scope, status: int, begun_s: float) -> None:
        """Count and log a request that has been answered."""
        took_s = time.perf_counter() - begun_s
        self._requests[status] += 1
        self._seconds += took_s
        about = {"path": scope["path"], "status": status, "ms": round(1000 * took_s, 1)}
        log.info(scope["method"], extra={"about": about})

    def write_metrics(self, host: SessionHost) -> str:
        """Return the metrics in Prometheus' text format."""
        requests = {f'{{status="{status}"}}': count for status, count in self._requests.items()}
        head = get_canonical(host.world, host.now_us)
        metrics: list[tuple[str, str, Mapping[str, float]]] = [  # with their values by label
            ("requests_total", "Requests that have been answered.", requests),
            ("request_seconds_total", "Time spent on answering them.", {"": self._seconds}),
            ("run_seconds_total", "Virtual time of the run.", {"": host.now_us / SECOND}),
            ("height", "Height of the best chain.", {"": head.height}),
            ("speed", "Virtual seconds per second.", {"": host.session.reached_speed}),
            ("followers", "Clients of the WebSocket /api/v1/live.", {"": len(host.followers)}),
            ("participants", "Nodes that belong to a person.", {"": len(host.world.tables.owners)}),
        ]
        lines = []
        for name, meaning, values in metrics:
            lines.append(f"# HELP chainroom_{name} {meaning}")
            lines.append(f"# TYPE chainroom_{name} {'counter' if name.endswith('_total') else 'gauge'}")
            lines += [f"chainroom_{name}{labels} {value}" for labels, value in values.items()]
        return "\n".join([*lines, ""])


def write_line(record: logging.LogRecord) -> str:
    """Format a log record as JSON."""
    about = {"time": record.created, "level": record.levelname, "text": record.getMessage()}
    error = {"error": repr(record.exc_info[1])} if record.exc_info else {}
    return json.dumps(about | error | getattr(record, "about", {}))
