"""The help is written for users: its sentences don't look like code, and keys are named as on a keyboard."""

import importlib
import pkgutil
import re
from collections.abc import Iterator
from typing import Any

import pytest
from textual.dom import DOMNode

import app
from app.terminal.shell.help import HelpScreen, _get_rows, _get_sentence
from app.terminal.widgets.explanation import ExplanationModal

CODE = re.compile(r"[()\[\]{}`_=]|[a-z][A-Z]|\b(None|True|False)\b|\b[Rr]eturns\b|\b[Pp]osts\b")


def _iter_parts(base: type[DOMNode] = DOMNode) -> Iterator[DOMNode]:
    """Yield an instance of every page, panel and dialog that has its own keys. Only its class and keys matter."""
    for part in base.__subclasses__():
        if part.__module__.startswith("app."):
            node = part.__new__(part)
            node._bindings = part._merge_bindings()
            if _get_rows(node, set()):
                yield node
        yield from _iter_parts(part)


def test_the_help_contains_no_code_identifiers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.terminal.shell.help._is_offered", lambda *_: True)  # these widgets belong to no program
    for module in pkgutil.walk_packages(app.__path__, "app."):
        if module.name.startswith("app.terminal."):
            importlib.import_module(module.name)
    parts = list(_iter_parts())
    assert len(parts) > 40
    for part in parts:
        sentence = _get_sentence(part)
        name = type(part).__name__
        assert sentence.endswith("."), name
        assert not CODE.search(sentence), f"{name}: {sentence}"
        for key, text in _get_rows(part, set()):
            assert not CODE.search(text), f"{name}, {key}: {text}"
            assert len(key) == 1 or re.fullmatch(r"((ctrl|shift)\+)?[a-z0-9 ↑↓←→]+", key), f"{name}: {key}"


async def test_the_why_key_always_shows_an_explanation(start_still: Any) -> None:
    async with start_still((80, 24), seconds=5, views=("contracts", "analytics")) as (app, pilot):
        await pilot.press("5", "question_mark")
        assert "A currency of your own" in app.get_text()
        await pilot.press("escape", "7", "question_mark")
        assert isinstance(app.screen, HelpScreen | ExplanationModal)  # about the chart, once it is drawn
