"""A user's protocol file as a value, and errors that point into it.

Scenarios, saves and moments refer to a file by its name and hash, as in ``mine.py@3f2a…``. That is only ever looked up
among the protocols that are already registered. It is never a path.
"""

import hashlib
import re
from dataclasses import dataclass, field
from traceback import walk_tb
from typing import Final

from chain.errors import InvalidProtocol

HASH_DIGITS: Final = 16
_PROTOCOL: Final = re.compile(rf"([^/]{{1,255}})@[0-9a-f]{{{HASH_DIGITS}}}")


@dataclass(frozen=True, slots=True)
class ProtocolFile:
    """The text of a protocol. Creating or unpickling one executes nothing."""

    name: str
    """Without its folder, such as ``mine.py``."""
    source: str = field(repr=False)

    @property
    def text(self) -> str:
        """The source with line feeds and without a byte-order mark, which is the same on every system."""
        return self.source.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")

    @property
    def sha256(self) -> str:
        """The hash of ``text``, in hex."""
        return hashlib.sha256(self.text.encode()).hexdigest()

    @property
    def protocol(self) -> str:
        """The value of ``consensus.protocol``. Tracebacks show it as the file's name."""
        return f"{self.name}@{self.sha256[:HASH_DIGITS]}"


def find_file_name(protocol: str) -> str | None:
    """Return the file's name in a value of ``consensus.protocol``, or None if it does not refer to a file."""
    match = _PROTOCOL.fullmatch(protocol)
    return match[1] if match and protocol.isprintable() else None


def describe_file_error(error: BaseException) -> str | None:
    """Return where and how a protocol file failed, or None if the exception did not pass through one."""
    if isinstance(error, InvalidProtocol):
        return str(error)
    kind = type(error).__name__
    if isinstance(error, SyntaxError) and (name := find_file_name(error.filename or "")):
        return f"{name}, line {error.lineno}: {kind}: {error.msg}"
    for frame, line in reversed(list(walk_tb(error.__traceback__))):
        if name := find_file_name(frame.f_code.co_filename):
            place = describe_place(name, line, frame.f_code.co_name)
            return f"{place}: {kind}: {error}" if str(error) else f"{place}: {kind}"
    return None


def describe_place(name: str, line: int, function: str) -> str:
    """Return a place in a file, such as ``mine.py, line 12, in on_timer``."""
    is_anonymous = function.startswith("<")
    return f"{name}, line {line}" if is_anonymous else f"{name}, line {line}, in {function}"
