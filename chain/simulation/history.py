"""The append-only record of a run, with a rolling digest.

Every record changes the digest, so two runs are equal if their digests are. A short form of the digest is kept for
every record, so that a replay can name the first one that differs.
"""

import hashlib
from array import array
from collections.abc import Callable
from functools import partial
from itertools import islice
from typing import Any, Final

import msgspec
import nacl.hashlib

from chain.crypto.hashing import HASH_BYTES
from chain.encoding import encode
from chain.lazy_list import LazyList
from chain.network.propagation import Spread
from chain.simulation.command_base import BaseCommand
from chain.units import TimeUs, format_time

SHORT_DIGEST_BYTES: Final = 4
ROLLING_EVERY: Final = 256
"""Number of records between two full digests."""
NOTED: Final = 1024
"""Number of notes that may wait for the next record."""


class Record(msgspec.Struct, frozen=True, array_like=True, dict=True):
    """An event in the history.

    A refusal may be displayed in other words than those in the digest. They are kept outside the fields, so that every
    record exports and compares by the same five.
    """

    time_us: TimeUs
    kind: str
    """``block``, ``refused-block``, ``transaction``, ``refused-transaction``, ``command`` …"""
    node: int
    """The node where it occurred; -1 for the whole network."""
    subject: bytes
    """Hash of the block or transaction; empty for commands."""
    detail: str = ""
    """Name of a command, or rule and values of a refusal. It enters the digest, so its wording can't change."""

    @property
    def rule(self) -> str:
        """The rule of a refusal, such as ``ledger/nonce``. The digest covers it as the beginning of ``detail``."""
        return self.detail.partition(": ")[0]

    @property
    def recorded(self) -> str:
        """The message of a refusal, as the digest covers it."""
        return self.detail.partition(": ")[2]

    @property
    def reason(self) -> str:
        """The message of a refusal, as people read it."""
        return self._sentence or self.recorded

    def describe(self) -> str:
        """Return the detail as people read it."""
        return f"{self.rule}: {self._sentence}" if self._sentence else self.detail

    @property
    def _sentence(self) -> str:
        sentence: str = vars(self).get("sentence", "")
        return sentence

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), msgspec.structs.astuple(self), vars(self) or None

    def __copy__(self) -> Record:
        return self  # it is immutable, and msgspec would copy only the fields


_Texts = tuple[str, str, str, bytes | None]
"""Kind, detail, the sentence that is displayed instead, and a subject that is not a hash."""


class Records(LazyList[Record]):
    """All records, in a few bytes each."""

    __slots__ = ("_nodes", "_subjects", "_texts", "_times")

    def __init__(self) -> None:
        self._times = array("q")
        self._nodes = array("i")
        self._subjects = bytearray()
        self._texts: list[_Texts] = []

    def __len__(self) -> int:
        return len(self._times)

    def _build(self, index: int) -> Record:
        kind, detail, sentence, subject = self._texts[index]
        if subject is None:
            subject = bytes(self._subjects[HASH_BYTES * index : HASH_BYTES * (index + 1)])
        record = Record(TimeUs(self._times[index]), kind, self._nodes[index], subject, detail)
        if sentence:
            vars(record)["sentence"] = sentence
        return record

    def append(self, record: Record, sentence: str = "") -> None:
        """Add the next record."""
        is_hash = len(record.subject) == HASH_BYTES
        texts = record.kind, record.detail, sentence, None if is_hash else record.subject
        self._times.append(record.time_us)
        self._nodes.append(record.node)
        self._subjects += record.subject if is_hash else bytes(HASH_BYTES)
        self._texts.append(_COMMON.get(texts, texts))

    def cut(self, count: int) -> None:
        """Remove the records from an index on."""
        del self._times[count:], self._nodes[count:], self._texts[count:], self._subjects[count * HASH_BYTES :]

    def copy(self, count: int) -> Records:
        """Return a copy of the first records."""
        other = Records()
        other._times = self._times[:count]
        other._nodes = self._nodes[:count]
        other._texts = self._texts[:count]
        other._subjects = self._subjects[: count * HASH_BYTES]
        return other


_COMMON: Final[dict[_Texts, _Texts]] = {
    fields: fields for fields in (("transaction", "", "", None), ("block", "", "", None))
}
"""Texts that most records share."""


class History:
    """All records and their digest."""

    __slots__ = ("_hash", "_noted", "commands", "records", "rolling", "short_digests")

    def __init__(self, *, is_storable: bool = True) -> None:
        """libsodium's hash can be part of a snapshot. That of ``hashlib`` can't, but it is quicker to copy."""
        self.records = Records()
        self.commands: dict[int, BaseCommand] = {}
        """Commands by the index of their record. Their canonical bytes are part of the digest."""
        self.short_digests = bytearray()
        self.rolling: list[tuple[int, int, str]] = []
        """(number of records, virtual time, digest) at intervals."""
        blake2b = nacl.hashlib.blake2b if is_storable else hashlib.blake2b
        self._hash = blake2b(digest_size=32, person=b"chainroom-run")
        self._noted: list[tuple[bytes, Spread | None]] = []  # not yet in the digest

    def append(self, record: Record, evidence: bytes = b"", *, sentence: str = "") -> None:
        """Add a record. ``evidence`` enters the digest but is stored elsewhere (arrival tables, command arguments).

        ``sentence`` is displayed as the reason of a refusal, and stays out of the digest.
        """
        self._settle()
        self.records.append(record, sentence)
        self._hash.update(encode((record, hashlib.blake2b(evidence, digest_size=32).digest())))
        digest = self._hash.digest()
        self.short_digests += digest[:SHORT_DIGEST_BYTES]
        if len(self.records) % ROLLING_EVERY == 0:
            self.rolling.append((len(self.records), record.time_us, digest.hex()))

    def note(self, evidence: bytes, spread: Spread | None = None) -> None:
        """Add data to the digest that is too frequent for records, such as a vote and its spread.

        It is added later but in order, so that spreads can be computed in bulk.
        """
        self._noted.append((evidence, spread))
        if len(self._noted) >= NOTED:
            self._settle()

    def _settle(self) -> None:
        noted = self._noted
        self._noted = []
        parts: list[bytes | memoryview] = []
        for evidence, spread in noted:
            parts.append(evidence)
            if spread is not None:
                parts.append(spread.arrival.data)
        if parts:
            self._hash.update(b"".join(parts))

    def compute_digest(self) -> bytes:
        """Return the digest of the history so far."""
        self._settle()
        return self._hash.digest()

    def copy_hash(self) -> Any:
        """Return the digest so far as a hash object that can be extended."""
        self._settle()
        return self._hash.copy()

    def describe(self, index: int) -> str:
        """Describe when and where a record occurred: ``day 0  02:14:37.250, node n07``."""
        record = self.records[index]
        node = f", node n{record.node:02d}" if record.node >= 0 else ""
        return f"{format_time(record.time_us)}{node}"

    def freeze(self) -> Callable[..., History]:
        """Return a function that builds copies of the current state. Stores little more than lengths.

        If its argument is true, this history itself goes back to its current state.
        """
        self._settle()
        return partial(self._thaw, len(self.records), len(self.rolling), len(self.commands), self._hash.copy())

    def _thaw(self, count: int, rolled: int, commands: int, state: Any, is_over: bool = False) -> History:
        if is_over:
            self.records.cut(count)
            del self.rolling[rolled:], self.short_digests[count * SHORT_DIGEST_BYTES :]
            while len(self.commands) > commands:
                self.commands.popitem()
            self._hash = state.copy()
            self._noted = []
            return self
        other = History()
        other.records = self.records.copy(count)
        other.rolling = self.rolling[:rolled]
        other.short_digests = self.short_digests[: count * SHORT_DIGEST_BYTES]
        other.commands = dict(islice(self.commands.items(), commands))
        other._hash = state.copy()
        return other
