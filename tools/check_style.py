"""Check the rules of CONTRIBUTING.md, "Style", that the linter doesn't know.

    python tools/check_style.py [PATH ...]

It prints one line for each problem, and exits with 1 if there is any.
"""

import ast
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Final, NamedTuple

ROOT: Final = Path(__file__).resolve().parents[1]
SOURCE: Final = ("app", "chain", "chainroom")
CHECKED: Final = (*SOURCE, "tools", "tests")
FROZEN: Final = re.compile(r"tests/.*/make_\w+\.py")
"""Scripts that ran under an earlier release, and record how its files were made."""

MAX_POSITIONAL_ARGUMENTS: Final = 5
PAIRS: Final = (
    ("x", "y"),
    ("dx", "dy"),
    ("row", "column"),
    ("width", "height"),
    ("low", "high"),
    ("latitude", "longitude"),
)
"""Values that belong together, and may be assigned in one statement."""
PRIVATE_WORDS: Final = {
    r"^its?$": "name it after what it holds",
    r"(^|_)(tell|told|telling)(_|$)": "use describe, print, show, send or broadcast",
    r"^_?MOST(_|$)": "use MAX_",
    r"(^|_)(looks?|wish|wishes|fates?|take_in)(_|$)": "use the field's term",
    r"(^|_)places?$": "use index, position, offset, slot or location",
}
EXEMPT_NAMES: Final = {
    "chain/contracts/selective_disclosure.py": {"place"},
    "chain/network/network.py": {"places"},
    "chain/network/placement.py": {"place", "places", "build_places", "_build_place", "check_place"},
    "chain/network/timing.py": {"places"},
    "chain/scenario_nodes.py": {"place"},
}
"""By file: a field that is signed under its name, and places on the map."""


class Problem(NamedTuple):
    """A line that breaks a rule."""

    path: str
    line: int
    text: str


def check_assignment(node: ast.AST) -> str | None:
    """Allow one assignment per statement, except for pairs, and where a new value needs an old one, as in a swap."""
    match node:
        case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
            names = [ast.unparse(target) for target in targets]
            is_pair = any({name.rpartition(".")[2] for name in names} == set(pair) for pair in PAIRS)
            is_simultaneous = any(
                ast.unparse(part) in names[:index] for index, value in enumerate(values) for part in ast.walk(value)
            )
            if not is_pair and not is_simultaneous:
                return "packed assignment: use a statement for each value"
    return None


def check_conditional(node: ast.AST) -> str | None:
    """Allow no conditional expression within another."""
    if isinstance(node, ast.IfExp) and sum(isinstance(part, ast.IfExp) for part in ast.walk(node)) > 1:
        return "nested conditional expression: use if statements"
    return None


def check_repetition(node: ast.AST) -> str | None:
    """Allow no text or list that is multiplied by a bool in place of an ``if``."""
    match node:
        case ast.BinOp(op=ast.Mult(), left=left, right=right):
            if (_is_sequence(left) and _is_bool(right)) or (_is_bool(left) and _is_sequence(right)):
                return "text or list times a bool: use if"
    return None


def _is_sequence(node: ast.expr) -> bool:
    is_text = isinstance(node, ast.Constant) and isinstance(node.value, str | bytes)
    return is_text or isinstance(node, ast.JoinedStr | ast.List | ast.Tuple)


def _is_bool(node: ast.expr) -> bool:
    if isinstance(node, ast.Compare) or (isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not)):
        return True
    if isinstance(node, ast.BoolOp):
        return all(map(_is_bool, node.values))
    name = ast.unparse(node.func if isinstance(node, ast.Call) else node).rpartition(".")[2]
    return re.fullmatch(r"bool|any|all|isinstance|_?(is|has|can|may|was|needs)_\w+", name) is not None


def check_arguments(node: ast.AST) -> str | None:
    """Allow a long row of positional arguments only if all are plain names."""
    if not isinstance(node, ast.Call) or len(node.args) <= MAX_POSITIONAL_ARGUMENTS:
        return None
    if all(isinstance(argument, ast.Name | ast.Attribute) for argument in node.args):
        return None
    return f"{len(node.args)} positional arguments: use keywords"


def get_defined_name(node: ast.AST) -> str:
    """Return the name that a node defines or assigns; empty if there is none."""
    match node:
        case ast.FunctionDef() | ast.AsyncFunctionDef():
            return node.name
        case ast.arg():
            return node.arg
        case ast.Name(ctx=ast.Store()):
            return node.id
        case ast.Attribute(ctx=ast.Store()):
            return node.attr
    return ""


def check_name(node: ast.AST) -> str | None:
    """Allow none of the project's former private words in a name."""
    name = get_defined_name(node)
    for pattern, advice in PRIVATE_WORDS.items():
        if re.search(pattern, name):
            return f"{name}: {advice}"
    return None


RULES: Final[tuple[Callable[[ast.AST], str | None], ...]] = (
    check_assignment,
    check_conditional,
    check_repetition,
    check_name,
)
SOURCE_RULES: Final = (*RULES, check_arguments)
"""Tests may list their cases as rows of values."""


def check_file(path: str, text: str) -> Iterator[Problem]:
    """Yield the problems of a file. ``path`` is relative to the project."""
    rules = SOURCE_RULES if path.startswith(SOURCE) else RULES
    for node in ast.walk(ast.parse(text)):
        if not isinstance(node, ast.stmt | ast.expr | ast.arg):
            continue
        if get_defined_name(node) in EXEMPT_NAMES.get(path, ()):
            continue
        for rule in rules:
            if problem := rule(node):
                yield Problem(path, node.lineno, problem)


def read_files(targets: Iterable[Path]) -> dict[str, str]:
    """Return the Python files in some files and folders, by their path within the project."""
    texts = {}
    for target in targets:
        for file in sorted(target.rglob("*.py")) if target.is_dir() else [target]:
            path = file.resolve().relative_to(ROOT).as_posix()
            if not FROZEN.fullmatch(path):
                texts[path] = file.read_text(encoding="utf-8")
    return texts


def main(arguments: list[str]) -> int:
    """Print the problems of the given paths, or of the whole project. Return the exit code."""
    texts = read_files(map(Path, arguments) if arguments else (ROOT / folder for folder in CHECKED))
    problems = [problem for path, text in texts.items() for problem in check_file(path, text)]
    for path, line, text in sorted(problems):
        print(f"{path}:{line}: {text}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
