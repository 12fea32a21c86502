"""Makes each press of a button count once, and in order, however often and however late its request arrives.

A client names a press with ``Idempotency-Key``, and may add when it was made, by this server's clock. The server keeps
the responses in memory. A press that it may have forgotten, as after a restart, is refused, and never done again.
"""

import asyncio
import secrets
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import cached_property
from operator import attrgetter
from typing import Final, NamedTuple

from starlette.responses import Response

from app.server.authentication import Grant
from app.server.errors import build_error

PATIENCE_MS: Final = 30_000
"""The age at which a press is refused. The pages give up then (app/web/static/class/delivery.js)."""
MEMORY_BYTES: Final = 16 * 1024 * 1024
"""For the presses of all tokens together."""
OVERHEAD_BYTES: Final = 2048
"""What a press is taken to need besides its subjects and the body of its response."""
WORD_BYTES: Final = 200
"""The same for a word of a subject, besides its letters."""
REFUSALS: Final = {
    "press/late": "This arrived too late, so nothing was done. Try again.",
    "press/replaced": "A later press has replaced this one, so nothing was done.",
    "press/overtaken": "A later press arrived first, so this one was not carried out. Try again if you still want it.",
    "press/unknown": "The server can't tell whether it has already done this, and has not done it now.",
}
_FAILURE: Final = build_error(500, "The server has failed at this request.")

Subject = tuple[str, ...]
"""What a press changes, such as ``("controls", "is_locked")``. A subject includes all that begin with it."""


class Stamp(NamedTuple):
    """A time on the clock of one start of the server."""

    start_id: str
    time_ms: int


class Clock:
    """Never goes back, and goes on while the computer sleeps, which the monotonic clock doesn't on every system."""

    def __init__(self) -> None:
        self.start_id = secrets.token_hex(4)
        self._passed_s = 0.0
        self._steady_s = time.monotonic()
        self._wall_s = time.time()

    def read_ms(self) -> int:
        """Return the time since the start."""
        steady_s = time.monotonic()
        wall_s = time.time()
        self._passed_s += max(steady_s - self._steady_s, wall_s - self._wall_s)
        self._steady_s = steady_s
        self._wall_s = wall_s
        return int(1000 * self._passed_s)


@dataclass(eq=False)
class Press:
    """A request that has a key."""

    key: bytes
    stamp: Stamp | None
    """When it was made. Without one, it is neither ordered nor ever too late."""
    route: str
    fingerprint: bytes
    """Of all that a repeat must have in common with it."""
    subjects: frozenset[Subject]
    response: Response = _FAILURE
    is_answered: asyncio.Event = field(default_factory=asyncio.Event)
    answered_ms: int = 0

    @property
    def size_bytes(self) -> int:
        """An estimate of the memory that it takes."""
        words = sum(len(word) + WORD_BYTES for subject in self.subjects for word in subject)
        return OVERHEAD_BYTES + len(self.response.body) + words

    @cached_property
    def wholes(self) -> frozenset[Subject]:
        """Its subjects, and all that include them."""
        return frozenset(subject[: end + 1] for subject in self.subjects for end in range(len(subject)))

    def shares_subject(self, other: Press) -> bool:
        """Return whether one of the two presses could undo the other."""
        return bool(self.wholes & other.subjects or other.wholes & self.subjects)


@dataclass
class _History:
    """The presses of one token, by key."""

    grant: Grant
    forgotten_ms: int
    """Presses that were made up to this time may be missing."""
    running: dict[bytes, Press] = field(default_factory=dict)
    answered: dict[bytes, Press] = field(default_factory=dict)
    """In the order of their responses."""
    size_bytes: int = 0

    def choose_to_forget(self, now_ms: int) -> Press:
        """Return the oldest press, but spare those that a page may still repeat: a hall's taps would crowd them out."""
        answered = self.answered.values()
        spare = (press for press in answered if press.stamp is None or now_ms - press.answered_ms >= PATIENCE_MS)
        return next(spare, None) or next(iter(answered))

    def list_overtaking(self, press: Press, pressed_ms: int) -> list[Press]:
        """Return the presses on the same subject that were made later, and have not been refused."""
        found = []
        for other in reversed(self.answered.values()):
            if other.answered_ms < pressed_ms:  # so it was made earlier, like all before it
                break
            is_later = other.stamp is not None and other.stamp.time_ms > pressed_ms
            is_refused = 400 <= other.response.status_code < 500  # a failure of the server may have had its effect
            if is_later and not is_refused and press.shares_subject(other):
                found.append(other)
        return found


class Presses:
    """The recent presses of all tokens."""

    def __init__(self) -> None:
        self.clock = Clock()
        self._histories: dict[Grant, _History] = {}
        self._size_bytes = 0
        self._forgotten_ms = -1
        """For tokens of which nothing is kept."""

    def find(self, grant: Grant, key: bytes) -> Press | None:
        """Return the first request that a token has sent with a key."""
        history = self._histories.get(grant)
        return None if history is None else history.running.get(key) or history.answered.get(key)

    async def carry_out(self, grant: Grant, press: Press, work: Callable[[], Awaitable[Response]]) -> None:
        """Give a new press its response: that of the work, or a refusal."""
        history = self._histories.setdefault(grant, _History(grant, self._forgotten_ms))
        rivals = [other for other in history.running.values() if press.shares_subject(other)]
        history.running[press.key] = press
        arrived_ms = self.clock.read_ms()
        if press.stamp is not None:  # a time in the future would overtake all that follows
            press.stamp = press.stamp._replace(time_ms=min(press.stamp.time_ms, arrived_ms))
        try:
            for rival in rivals:
                await rival.is_answered.wait()
            rule = self._find_refusal(history, press, arrived_ms)
            press.response = build_error(409, REFUSALS[rule], rule) if rule else await work()
        finally:
            self._keep(history, press)

    def _find_refusal(self, history: _History, press: Press, arrived_ms: int) -> str:
        """Return one of ``REFUSALS``, or an empty string."""
        if press.stamp is None:
            return ""
        start_id, pressed_ms = press.stamp
        if start_id != self.clock.start_id or pressed_ms <= history.forgotten_ms:
            return "press/unknown"
        if arrived_ms - pressed_ms >= PATIENCE_MS:
            return "press/late"
        overtaking = history.list_overtaking(press, pressed_ms)
        if any(other.route == press.route and other.subjects >= press.subjects for other in overtaking):
            return "press/replaced"
        return "press/overtaken" if overtaking else ""

    def _keep(self, history: _History, press: Press) -> None:
        press.answered_ms = self.clock.read_ms()
        press.is_answered.set()
        history.answered[press.key] = history.running.pop(press.key)
        history.size_bytes += press.size_bytes
        self._size_bytes += press.size_bytes
        while self._size_bytes > MEMORY_BYTES:
            self._forget_one()

    def _forget_one(self) -> None:
        """Forget a press of the token that takes most memory, so that a flood harms only its sender."""
        history = max(self._histories.values(), key=attrgetter("size_bytes"))
        oldest = history.answered.pop(history.choose_to_forget(self.clock.read_ms()).key)
        if oldest.stamp is not None:
            history.forgotten_ms = max(history.forgotten_ms, oldest.answered_ms)
        history.size_bytes -= oldest.size_bytes
        self._size_bytes -= oldest.size_bytes
        if not (history.answered or history.running):
            self._forgotten_ms = max(self._forgotten_ms, history.forgotten_ms)
            del self._histories[history.grant]
