"""Changes every text of every figure, as a translation would."""

from importlib import import_module
from inspect import getmembers, isclass
from pkgutil import iter_modules

import msgspec
import pytest

import app.figures

NOT_WORDS = {
    "Control.id",
    "Drag.key",
    "Figure.focus",
    "Flow.source",
    "Flow.target",
    "Link.source",
    "Link.target",
    "Message.id",
    "Node.parent",
    "Part.id",
    "Track.control",
    "Track.row",
    "Type.key",
    "Type.value",
}
"""The texts that name parts and entries, or that the learner has typed. All others are changed."""


def reword(text: str) -> str:
    """Return a text in which no word or number is left. An empty one stays empty."""
    return "".join(chr(0x4E00 + ord(letter) % 0x1000) for letter in text)


def reword_figures(monkeypatch: pytest.MonkeyPatch) -> None:
    """Change the texts whenever they are read, so that code which makes a figure from another one sees it too."""
    for found in iter_modules(app.figures.__path__):
        module = import_module(f"app.figures.{found.name}")
        for name, struct in getmembers(module, isclass):
            if struct.__module__ == module.__name__ and issubclass(struct, msgspec.Struct):
                for field in msgspec.structs.fields(struct):
                    if field.type is str and field.name in vars(struct) and f"{name}.{field.name}" not in NOT_WORDS:
                        monkeypatch.setattr(struct, field.name, _wrap(vars(struct)[field.name]))


def _wrap(slot) -> property:
    return property(lambda value: reword(slot.__get__(value)))
