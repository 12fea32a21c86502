"""A user's protocol file as a value, and errors that point into it.

Scenarios, saves and moments refer to a file by its name and hash, as in ``mine.py@3f2a…``. That is only ever looked up
among the protocols that are already registered. It is never a path.
"""

import ast
import hashlib
import inspect
import re
import shlex
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from traceback import walk_tb
from typing import Any, Final, NoReturn

from chain.characters import is_storable
from chain.errors import ChainroomError, InvalidProtocol, InvalidReplay

NO_FILES: Final = "CHAINROOM_NO_PROTOCOL_FILES"
"""The environment variable of a process whose command line comes from a request, and so must not load code."""
HASH_DIGITS: Final = 16
_PROTOCOL: Final = re.compile(rf"([^/]{{1,255}})@[0-9a-f]{{{HASH_DIGITS}}}")


class Misuse(Exception):
    """A use of the interface that the engine can't accept. ``ProtocolFile.blame`` adds the place."""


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

    @contextmanager
    def blaming(self, definition: object = None) -> Iterator[None]:
        """Pass the exceptions of a block to ``blame``."""
        try:
            yield
        except (Exception, SystemExit) as error:
            self.blame(error, definition)

    def blame(self, error: BaseException, definition: object, passed: tuple[type, ...] = ()) -> NoReturn:
        """Raise an exception as InvalidProtocol: at its line in the file, or else at that of a function or class."""
        if isinstance(error, (InvalidProtocol, MemoryError, *passed)):
            raise error
        reason = str(error) if isinstance(error, Misuse) else f"{type(error).__name__}: {error}"
        raise InvalidProtocol(describe_file_error(error) or f"{self._locate(definition)}: {reason}") from error

    def _locate(self, definition: Any) -> str:
        if isinstance(definition, type):
            for node in ast.walk(ast.parse(self.text)):
                if isinstance(node, ast.ClassDef) and node.name == definition.__name__:
                    return describe_location(self.name, node.lineno, node.name)
        code = getattr(inspect.unwrap(definition), "__code__", None)
        if code is not None and code.co_filename == self.protocol:
            return describe_location(self.name, code.co_firstlineno, code.co_name)
        return self.name


class MissingProtocol(InvalidReplay):
    """An intact run whose protocol file has not been loaded."""

    def __init__(self, protocol: str, loaded: Sequence[ProtocolFile]) -> None:
        self.name, _, digits = protocol.rpartition("@")
        self.need = f"this run needs the protocol file {self.name} with SHA-256 {digits}…"
        if namesakes := [file for file in loaded if file.name == self.name]:
            self.need += f", but the file has changed: it now has {namesakes[-1].sha256[:HASH_DIGITS]}…"
        elif loaded:
            self.need += f", and {loaded[-1].name} is a different file"
        super().__init__(self.describe("chainroom play SAVE|MOMENT"))

    def describe(self, command: str) -> str:
        """Say what is needed, and how a command opens the run with it."""
        path = shlex.quote(f"./{self.name}")
        return f"{self.need}. If you have that file and trust its code, run: {command} --protocol {path}"


def find_file_name(protocol: str) -> str | None:
    """Return the file's name in a value of ``consensus.protocol``, or None if it does not refer to a file."""
    match = _PROTOCOL.fullmatch(protocol)
    return match[1] if match and is_storable(protocol) else None


def describe_file_error(error: BaseException) -> str | None:
    """Return where and how a protocol file failed, or None if the exception did not pass through one."""
    if isinstance(error, InvalidProtocol):
        return str(error)
    kind = type(error).__name__
    if isinstance(error, SyntaxError) and (name := find_file_name(error.filename or "")):
        return f"{name}, line {error.lineno}: {kind}: {error.msg}"
    text = f"{kind}: {error}" if str(error) else kind
    doubt = ""
    for frame, line in reversed(list(walk_tb(error.__traceback__))):
        function = frame.f_code.co_name
        if name := find_file_name(frame.f_code.co_filename):
            return f"{describe_location(name, line, function)}: {text}{doubt}"
        is_in_engine = frame.f_globals.get("__name__", "").startswith(__package__.removesuffix("consensus"))
        if is_in_engine and not isinstance(error, ChainroomError):
            doubt = f" (raised inside chainroom's {function}: either an argument is wrong, or chainroom has a bug)"
    return None


def describe_location(name: str, line: int, function: str) -> str:
    """Return a place in a file, such as ``mine.py, line 12, in on_timer``."""
    is_anonymous = function.startswith("<")
    return f"{name}, line {line}" if is_anonymous else f"{name}, line {line}, in {function}"
