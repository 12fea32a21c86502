"""Tells a message that is sent again, such as a heartbeat, from an echo that would multiply without end.

A node hears its own broadcasts, so a handler that passes on whatever it hears would never come to rest. An exchange is
a message that answers none, with all the answers to it, and to those. Within one exchange, a node may repeat an answer,
as when a token comes round again. But once it gives the same answer to a message that is no newer than its last copy,
the copies are multiplying, and the exchange gets no more of them.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from chain.node.message_records import MessageRecord

Saying = tuple[int, bool, int | None, bytes]
"""What is repeated: the sending node, whether its twin speaks, the target, and ``MessageRecord.content``."""


class _Sent(NamedTuple):
    number: int
    time_us: int


class _Heard(NamedTuple):
    number: int
    exchange: int
    time_us: int


@dataclass(slots=True)
class Echoes:
    """What the nodes have last heard, and what they have said in each exchange."""

    _heard: dict[int, _Heard] = field(default_factory=dict)
    _sent: dict[tuple[int, Saying], _Sent | None] = field(default_factory=dict)
    """The latest copy by exchange; None once it has become an echo."""

    def hear(self, node: int, record: MessageRecord, now_us: int) -> None:
        """Note that whatever a node sends at this moment answers a message."""
        self._heard[node] = _Heard(record.number, record.exchange, now_us)

    def admit(self, saying: Saying, number: int, now_us: int) -> int | None:
        """Note a message that is about to get a number. Return its exchange, or None if it is an echo."""
        heard = self._heard.get(saying[0])
        if heard is None or heard.time_us != now_us:
            self._sent[number, saying] = _Sent(number, now_us)
            return number
        key = heard.exchange, saying
        if key in self._sent:
            last = self._sent[key]
            if last is None or last.number >= heard.number or last.time_us == now_us:
                self._sent[key] = None
                return None
        self._sent[key] = _Sent(number, now_us)
        return heard.exchange

    def forget(self, record: MessageRecord) -> None:
        """Drop what is known of a message, so that this table grows no more than that of the messages."""
        for is_from_twin in (False, True):
            self._sent.pop((record.exchange, (record.origin, is_from_twin, record.target, record.content)), None)

    def copy(self) -> Echoes:
        """Return an independent copy."""
        return Echoes(self._heard.copy(), self._sent.copy())
