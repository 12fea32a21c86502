"""Every button of the program is a ``KeyButton``."""

import ast
from pathlib import Path

import app.terminal

TERMINAL = Path(app.terminal.__file__).parent


def uses_plain_button(source: str) -> bool:
    """Return whether a module builds or extends Textual's button. It may name it in queries and handlers."""
    nodes = list(ast.walk(ast.parse(source)))
    imports = [node for node in nodes if isinstance(node, ast.ImportFrom) and str(node.module).startswith("textual")]
    names = {alias.asname or alias.name for node in imports for alias in node.names if alias.name == "Button"}
    used = [node.func for node in nodes if isinstance(node, ast.Call)]
    used += [base for node in nodes if isinstance(node, ast.ClassDef) for base in node.bases]
    return any(ast.unparse(node) in names for node in used)


def test_only_the_key_button_is_made_of_a_plain_one() -> None:
    found = [path for path in TERMINAL.rglob("*.py") if uses_plain_button(path.read_text(encoding="utf-8"))]
    assert found == [TERMINAL / "widgets/buttons.py"]
