"""Turns the bytes from a terminal into keys, clicks and pasted text.

Textual's parser reads a sequence that is unknown, long or late as single keys, and here most keys are commands. So it
is given one whole sequence at a time, and what it doesn't understand is dropped. The forms of the sequences are those
of ECMA-48 and of "XTerm Control Sequences".
"""

import re
from collections.abc import Iterator
from typing import Final

from textual import constants, events
from textual.message import Message

from app.terminal.widgets.internals import MAX_SEQUENCE_LENGTH, XTermParser, get_key_name

SEQUENCE_PATIENCE_S: Final = 2.0
PASTE_PATIENCE_S: Final = 10.0
_ESCAPE: Final = b"\x1b"
_PASTE_START: Final = b"\x1b[200~"
_PASTE_END: Final = b"\x1b[201~"
_SEQUENCE: Final = re.compile(
    rb"""
      \x1b\[M (?> [\xc2-\xdf][\x80-\xbf] | [^\x1b] ){3}      # an old mouse report, in UTF-8 or in single bytes
    | \x1b\[\[ [A-E]                                         # a function key of the Linux console
    | \x1b\[ \d+ \$                                          # shift and a key, in rxvt
    | \x1b\[ (?! [M\[] ) [\x20-\x3f]* [\x40-\x7e]            # most keys and reports
    | \x1bO [\d;]* [\x40-\x7e]                               # the keypad, and some other keys
    | \x1b[\]PX^_] [^\x00-\x1f]* (?: \x07 | \x1b\\ )         # an answer with text, such as the terminal's name
    """,
    re.VERBOSE,
)
_UNFINISHED_SEQUENCE: Final = re.compile(
    rb"""
      \x1b\[M [^\x1b]*
    | \x1b\[\[
    | \x1b\[ [\x20-\x3f]*
    | \x1bO [\d;]+
    | \x1b[\]PX^_] [^\x00-\x1f]+ (?: \x1b\Z )?
    """,
    re.VERBOSE,
)
_KEY_OR_BEGINNING: Final = re.compile(rb"\x1b[O\]PX^_]?")
_UNFINISHED_LETTER: Final = re.compile(rb"\x1b?(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})")
_KEY: Final = re.compile(rb"\x1b?(?:[\xc2-\xf4][\x80-\xbf]{1,3}|[^\x1b])|\x1b")
"""An escape before a character stands for alt."""
_FUNCTION_KEY: Final = re.compile(r"\x1b\[\d+(?:;\d+)?[~A-Z]")
_XTERM_BACKSPACE: Final = re.compile(r"\x1b\[27;(?P<modifiers>\d+);127~")
"""Backspace with modifiers from xterm or tmux. Textual only knows kitty's code for it."""
_MOUSE_REPORT: Final = re.compile(r"\x1b\[<(?P<code>[0-9]+);")
_SIDE_BUTTONS: Final = 128
"""The bit of Back, Forward and further buttons, which Textual would take for the first three."""
_LATIN_1: Final = {0xDC00 + byte: chr(byte) if byte >= 0xA0 else None for byte in range(0x80, 0x100)}
"""The characters for the bytes that ``surrogateescape`` has kept, without the control characters."""
_KEYPAD: Final = {"add": "+", "subtract": "-", "multiply": "*", "divide": "/", "decimal": ".", "equal": "="}


class InputDecoder:
    """Keeps the bytes that aren't complete yet."""

    def __init__(self) -> None:
        self._waiting = b""
        self._follows_escape = False
        self._mouse_parser = XTermParser()
        """Knows where the pointer was, and how many pixels a cell has."""

    @property
    def patience_s(self) -> float:
        """The silence after which ``flush`` is due."""
        if _KEY_OR_BEGINNING.fullmatch(self._waiting):
            return constants.ESCAPE_DELAY
        return PASTE_PATIENCE_S if self._waiting.startswith(_PASTE_START) else SEQUENCE_PATIENCE_S

    def feed(self, data: bytes) -> Iterator[Message]:
        """Yield the events that these bytes complete."""
        if self._follows_escape and data.startswith((b"[<", b"[M")):  # that escape was the start of a mouse report
            data = _ESCAPE + data
        self._follows_escape = False
        self._waiting += data
        while self._waiting and not self._is_unfinished():
            yield from self._take_next()

    def flush(self) -> Iterator[Message]:
        """Stop waiting for more, and yield the events that are left."""
        while self._waiting:
            self._follows_escape = self._waiting == _ESCAPE
            yield from self._take_next()

    def _is_unfinished(self) -> bool:
        if self._waiting.startswith(_PASTE_START):
            return _PASTE_END not in self._waiting
        if _SEQUENCE.match(self._waiting):
            return False
        beginnings = (_UNFINISHED_SEQUENCE, _KEY_OR_BEGINNING, _UNFINISHED_LETTER)
        return any(beginning.fullmatch(self._waiting) for beginning in beginnings)

    def _take_next(self) -> list[Message]:
        if self._waiting.startswith(_PASTE_START):
            pasted, _, self._waiting = self._waiting.partition(_PASTE_END)
            return [build_paste(pasted)]
        if sequence := self._take(_SEQUENCE):
            return self._parse_sequence(sequence)
        if self._take(_UNFINISHED_SEQUENCE):
            return []
        return _parse_key(self._take(_KEY))

    def _take(self, pattern: re.Pattern[bytes]) -> str:
        found = pattern.match(self._waiting)
        if found is None:
            return ""
        self._waiting = self._waiting[found.end() :]
        return _decode(found[0])

    def _parse_sequence(self, sequence: str) -> list[Message]:
        if len(sequence) > MAX_SEQUENCE_LENGTH or not sequence.startswith(("\x1b[", "\x1bO")):
            return []
        if (report := _MOUSE_REPORT.match(sequence)) and int(report["code"]) & _SIDE_BUTTONS:
            return []
        if mouse_event := self._mouse_parser.parse_mouse_code(sequence):
            return [mouse_event]
        if backspace := _XTERM_BACKSPACE.fullmatch(sequence):
            sequence = f"\x1b[127;{backspace['modifiers']}u"
        parser = XTermParser()  # a new one, since an unknown sequence stays in it
        try:
            messages = list(parser.feed(sequence))
        except ValueError, OverflowError:  # a number that is no character
            return []
        match messages:
            case [events.Resize(size=cells, pixel_size=pixels)] if cells and pixels:
                self._mouse_parser = parser
            case [events.Key(key=name, character=character)] if name in _KEYPAD:
                character = character or _KEYPAD[name]
                return [events.Key(get_key_name(character), character)]
            case [events.Key(is_printable=True)] if _FUNCTION_KEY.fullmatch(sequence):
                return []  # Textual has taken the number of an unknown key for a character
        return messages


def build_paste(data: bytes) -> events.Paste:
    """Return the event for a pasted text, without anything that could steer a terminal."""
    return events.Paste(_decode(_SEQUENCE.sub(b"", data).translate(None, delete=b"\x00\x1b")))


def _parse_key(text: str) -> list[Message]:
    if not text:
        return []
    parser = XTermParser()
    return [*parser.feed(text), *parser.feed("")]  # the empty text tells it that nothing follows an escape


def _decode(data: bytes) -> str:
    """Read bytes as UTF-8, and those that aren't as Latin-1."""
    return data.decode("utf-8", "surrogateescape").translate(_LATIN_1)
