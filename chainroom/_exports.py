"""Imports the names of ``chainroom`` on demand. They are read from its stub, so that editors see the same ones."""

import ast
from importlib import import_module
from pathlib import Path
from typing import Final

from chainroom._packages import resolve

_STUB: Final = ast.parse(Path(__file__).with_name("__init__.pyi").read_bytes())
SOURCES: Final = {
    alias.name: str(statement.module)
    for statement in _STUB.body
    if isinstance(statement, ast.ImportFrom)
    for alias in statement.names
}
"""The module that each name comes from."""


def load(name: str) -> object:
    """Return what ``chainroom`` offers under a name. Raises AttributeError."""
    if name not in SOURCES:
        raise AttributeError(f"module 'chainroom' has no attribute {name!r}")
    if SOURCES[name] == "chainroom":
        return import_module(f"chainroom.{name}")
    return getattr(import_module(resolve(SOURCES[name])), name)
