"""What a lesson's figures can show: ``figure = { is = "queue", of = "bids", … }``.

``is`` names a folder here, and ``of`` a module in it, whose class ``Subject`` has the other keys as its fields. Modules
that begin with an underscore are shared by the subjects of a folder. Only the subjects in use are imported.
"""

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from typing import Any, Final

import msgspec

from app.course.subjects.subject import BaseSubject
from chain.errors import ChainroomError, InvalidInput
from chain.toml_reader import TomlReader

NAMING_KEYS: Final = ("is", "of")


@cache
def list_subjects() -> Mapping[str, tuple[str, ...]]:
    """Return the subjects of each kind of figure."""
    subjects = {}
    for kind in (found.name for found in iter_modules(__path__) if found.ispkg):
        modules = iter_modules([str(Path(__path__[0], kind))])
        subjects[kind] = tuple(module.name for module in modules if not module.name.startswith("_"))
    return subjects


def import_subject(table: Mapping[str, Any]) -> type[BaseSubject]:
    """Return the class of the subject that a lesson's table names. Raises InvalidInput."""
    subjects = list_subjects()
    kind = table.get("is", "")
    if not isinstance(kind, str) or kind not in subjects:
        raise InvalidInput("is", kind, choices=subjects, is_key=True)
    name = table.get("of", "")
    if name not in subjects[kind]:
        raise InvalidInput("of", name, choices=subjects[kind], is_key=True)
    subject: type[BaseSubject] = import_module(f"{__name__}.{kind}.{name}").Subject
    return subject


def get_fields(table: Mapping[str, Any]) -> dict[str, Any]:
    """Return the keys of a lesson's table that belong to its subject."""
    return {key: value for key, value in table.items() if key not in NAMING_KEYS}


def read_subject(table: Mapping[str, Any]) -> BaseSubject:
    """Return the subject that a checked lesson's table describes. Dice leave numbers in it as texts."""
    try:
        return msgspec.convert(get_fields(table), import_subject(table), strict=False)
    except msgspec.ValidationError:  # such as a number for a text, which only the slower reader accepts
        with TomlReader(ChainroomError) as reader:
            return reader.convert(get_fields(table), import_subject(table))
