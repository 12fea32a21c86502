"""The placeholders by which one text of a lesson names keys in a terminal, and buttons on the pages of a class.

``{mine}`` is the key or button of a command. ``{fault stop half}`` and ``{attack Mine selfishly}`` become a sentence
that says how to start it. ``{in a terminal|on a page}`` covers everything else.
"""

import re
from collections.abc import Mapping
from enum import Enum, auto
from types import MappingProxyType
from typing import Final, NamedTuple

from app.base.commands import list_ids, name_key


class Reader(Enum):
    """Where a lesson is taken."""

    TERMINAL = auto()
    PAGE = auto()
    CLASS = auto()
    """On the pages of a class's server."""
    CLASS_TERMINAL = auto()
    """In a student's terminal, which can pay and call contracts, but leaves the rest to the teacher."""

    @property
    def is_in_class(self) -> bool:
        """Whether others share the run."""
        return self in (Reader.CLASS, Reader.CLASS_TERMINAL)

    @property
    def is_on_page(self) -> bool:
        """Whether the program's own screens are out of reach."""
        return self in (Reader.PAGE, Reader.CLASS)


class Voice(NamedTuple):
    """What the placeholders become for someone."""

    controls: Mapping[str, str]
    """The key or button of each command."""
    fault: str
    attack: str
    """The sentences that say how to start an ``{action}``."""
    has_keys: bool
    """Whether the first half of a choice applies."""


_KEYS: Final = {
    name: name_key(command_id)
    for command_id in reversed(list_ids())
    for name in (command_id.partition(".")[2], command_id)
}
_BUTTONS: Final = _KEYS | {"mine": "“Find a block”", "send": "“Pay”"}
_BY_TEACHER: Final = "Your teacher chooses “{action}”."
KEYBOARD: Final = Voice(
    _KEYS,
    fault="Press {key}, type {action}, and press Enter.",
    attack="Press {key}, choose “{action}”, and press Enter.",
    has_keys=True,
)
ONLOOKER: Final = Voice(_KEYS, fault=_BY_TEACHER, attack=_BY_TEACHER, has_keys=False)
PHONE: Final = ONLOOKER._replace(controls=_BUTTONS)
TEACHER: Final = PHONE._replace(fault="Choose “{action}”.", attack="Choose “{action}”.")

_HALF: Final = r"((?:[^{}|]|\{[^{}|]*\})*)"
_CHOICE: Final = re.compile(rf"\{{{_HALF}\|{_HALF}\}}")
_START: Final = re.compile(r"\{(fault|attack) ([^{}]+)\}")
_COMMAND: Final = re.compile(r"\{([a-z.-]+)\}")


def _choose(text: str, voice: Voice) -> str:
    return _CHOICE.sub(lambda choice: choice[1] if voice.has_keys else choice[2], text)


def fill_controls(text: str, voice: Voice = KEYBOARD, titles: Mapping[str, str] = MappingProxyType({})) -> str:
    """Fill in the placeholders; unknown ones stay. ``titles`` has the buttons of actions that are called otherwise."""

    def describe_start(start: re.Match[str]) -> str:
        kind, action = start.groups()
        sentence = voice.fault if kind == "fault" else voice.attack
        return sentence.format(key=voice.controls[kind], action=titles.get(action, action))

    text = _START.sub(describe_start, _choose(text, voice))
    text = _COMMAND.sub(lambda command: voice.controls.get(command[1]) or command[0], text)
    return " ".join(text.split())


def list_commands(text: str, voice: Voice) -> list[str]:
    """Return the commands whose keys or buttons a text names."""
    return _COMMAND.findall(_choose(text, voice))
