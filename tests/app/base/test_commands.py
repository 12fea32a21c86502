"""Texts name the keys that are bound, and a letter has one meaning wherever it can."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from app.base.commands import COMMANDS, GLOBAL, get_command, list_directions, name_key
from app.course.wording import fill_controls
from app.run.saves.starting import list_scenario_choices
from tests.helpers.hidden_keys import HIDDEN_KEYS

ROOT = Path(__file__).parents[3]
WAYS = [way for spec in COMMANDS for way in list_directions(spec)]
KEY = r"(?:ctrl\+\w|f\d+|space|[b-zA-Z0-9?/<>+\[\]{}]|a(?! \w)|a(?= (?:to|for|again)\b))(?![\w+'])"
LITERAL_KEY = re.compile(rf"\b[Pp]ress(?: [^.:;\n]*?(?:then|or|,))? {KEY}")
"""A key after "press", or later in that sentence. Enter, esc and the arrows mean the same everywhere."""


def iter_texts(source: str) -> Iterator[tuple[int, str]]:
    """Yield the line and text of each string but docstrings, with … for the formatted values."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.JoinedStr):
            parts = [str(part.value) if isinstance(part, ast.Constant) else "…" for part in node.values]
            yield node.lineno, "".join(parts)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node.lineno, node.value


@pytest.mark.parametrize(
    ("source", "is_literal"),
    [
        ('text = "Select one, then press o."', True),
        ('text = "Press a to jump"', True),
        ('text = f"Press {key} to go on, or 0 to return."', True),
        ('text = "Press ctrl+s"', True),
        ('text = f"Press {key} to go on, or esc to go back."', False),
        ('text = "Press a button."', False),
    ],
)
def test_recognises_a_literal_key(source: str, is_literal: bool) -> None:
    assert any(LITERAL_KEY.search(text) for _, text in iter_texts(source)) == is_literal


def test_no_text_spells_out_a_key() -> None:
    found = set()
    for path in (*ROOT.glob("app/**/*.py"), *ROOT.glob("chain/**/*.py")):
        source = path.read_text(encoding="utf-8")
        if not re.search(r"\b[Pp]ress ", source):
            continue
        for line, text in iter_texts(source):
            if literal := LITERAL_KEY.search(text):
                found.add(f"{path.relative_to(ROOT)}:{line}: {literal[0]}")
    assert not found, "Use name_key or describe_way:\n" + "\n".join(sorted(found))


def test_scenarios_name_the_keys_that_are_bound() -> None:
    """They belong to the engine, which knows no bindings."""
    purposes = {"jump to": "go.attack", "see how often": "run.ahead"}
    for choice in list_scenario_choices():
        for key, purpose in re.findall(r"[Pp]ress (\S+) (.*)", choice.detail):
            expected = [name_key(command) for words, command in purposes.items() if words in purpose]
            assert [key] == expected, choice.title


def test_a_page_takes_a_global_key_only_for_a_listed_reason() -> None:
    owners = {key: spec.id for spec in WAYS if spec.scope in GLOBAL for key in spec.key.split(",") if key}
    hidden = {
        (spec.id, owners[key])
        for spec in WAYS
        if spec.scope not in GLOBAL
        for key in spec.key.split(",")
        if key in owners
    }
    assert hidden == HIDDEN_KEYS.keys()


def test_commands_and_global_keys_are_few() -> None:
    assert len(COMMANDS) <= 131
    assert len([spec for spec in COMMANDS if spec.scope in GLOBAL and spec.key]) <= 40


def test_missing_the_shift_key_never_changes_the_run() -> None:
    changing = {"do.mine", "do.send", "run.bookmark", "run.branch", "wallet.faucet"}
    changing |= {"node.stop", "node.cut", "node.lag", "access.grant", "access.revoke", "access.own"}
    assert changing <= {spec.id for spec in COMMANDS}
    for scope in {spec.scope for spec in COMMANDS}:
        in_force = [spec for name in (*GLOBAL, scope) for spec in WAYS if spec.scope == name]
        owners = {key: spec.id for spec in in_force for key in spec.key.split(",")}
        slips = {key: owners.get(key.lower()) for key in owners if key.isupper()}
        assert not {key: slip for key, slip in slips.items() if slip in changing}, scope


def test_lessons_can_name_every_released_command() -> None:
    for command_id in (ROOT / "tests" / "released" / "commands.txt").read_text(encoding="utf-8").split():
        spec = get_command(command_id)
        filled = fill_controls(f"{{{command_id}}}")
        assert filled == name_key(command_id) != ""
        assert spec.key or filled == f"M and type “{spec.title}”"
    assert fill_controls("{previous} {start} {mine} {history}") == "[ home z M and type “Follow the payment”"
