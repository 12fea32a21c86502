"""The names that a release offers. Of ``chain``, these are only the entry points that docs/library.md promises."""

import ast
import inspect
import json
import os
import shlex
import shutil
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import chdir
from importlib import import_module
from pathlib import Path
from typing import Any

from click.testing import CliRunner

from app.base.commands import list_ids
from app.cli.root import cli
from chain.lab.all_checks import CHECKS
from tests.helpers import released_surface as surface
from tests.released.releases import FILES

CALLS = """
analyse scenario-exchange-pool --json
check --chaos 1 --seed 1 --json
check --chaos 1 --seed 1 --protocol raft --json
check --chaos 2 --seed 1 --protocol ./mine.py --json
check --starter new.py
lesson assign forks fees --class class.csv --json
lesson assign exam-short-path --class class.csv --site https://example.org/ --json
lesson grade sets --class class.csv --set exam-short-path --misconceptions --budget 2
lesson assign exam-design --resit --json
lesson list --json
lesson list --units --json
replay workshop/saves/mine.json --protocol ./mine.py --json
run workshop --protocol ./mine.py --until 30s --json
saves list --json
wallet history "Tools 🔧" --run wallet --json
"""


def merge(was: Any, now: Any) -> Any:
    """Return everything that either release offered. If both did, the later one counts."""
    return was | {key: merge(was.get(key), value) for key, value in now.items()} if isinstance(was, dict) else now


def iter_own(node: ast.Module | ast.ClassDef) -> Iterator[str]:
    """Yield the names that a module or class defines, without imported ones."""
    for statement in node.body:
        if isinstance(statement, ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
            yield statement.name
        elif isinstance(statement, ast.ImportFrom):
            yield from (alias.name for alias in statement.names if alias.asname == alias.name)
        elif isinstance(statement, ast.Assign | ast.AnnAssign):
            targets = statement.targets if isinstance(statement, ast.Assign) else [statement.target]
            yield from (name.id for target in targets for name in ast.walk(target) if isinstance(name, ast.Name))
    if isinstance(node, ast.ClassDef):  # set by methods
        stored = (
            part for part in ast.walk(node) if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store)
        )
        yield from (
            attribute.attr
            for attribute in stored
            if isinstance(attribute.value, ast.Name) and attribute.value.id == "self"
        )


def find_own(module: Any) -> set[str]:
    """Return the names that a module defines, and those in its classes."""
    names = {*iter_own(ast.parse(Path(module.__file__).read_text(encoding="utf-8"))), *getattr(module, "__all__", ())}
    for name in list(names):
        if inspect.isclass(kind := getattr(module, name, None)) and kind.__module__ == module.__name__:
            bases = [base for base in kind.__mro__ if base.__module__.startswith("chain.")]
            trees = [ast.parse(inspect.cleandoc("\n" + inspect.getsource(base))).body[0] for base in bases]
            names |= {
                f"{name}.{member}" for tree in trees if isinstance(tree, ast.ClassDef) for member in iter_own(tree)
            }
    return names


def blur(value: Any) -> Any:
    """Return the stable parts of an answer: its keys and types."""
    if isinstance(value, dict):
        return {key: blur(inner) for key, inner in value.items()}
    if isinstance(value, list) and value and isinstance(value[0], dict):
        return [blur(value[0])]
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    if is_number:
        return "*number"
    return "*text" if isinstance(value, str) else "*"


def call(release: str, line: str) -> list[Any]:
    """Return the exit code of a command line and the form of its JSON, using a copy of the release's files."""
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        shutil.copytree(FILES / release, folder, dirs_exist_ok=True)
        os.environ["CHAINROOM_HOME"] = f"{folder}/home"
        result = CliRunner().invoke(cli, shlex.split(line), prog_name="chainroom")
    if result.exit_code:
        print(f"Recorded with the exit code {result.exit_code}: {line}")
    return [result.exit_code, blur(json.loads(result.stdout)) if "--json" in line and not result.exit_code else None]


def add_lines(name: str, lines: Iterable[str]) -> None:
    """Add the lines that a list of names lacks."""
    path = FILES.with_name(name)
    merged = dict.fromkeys([*path.read_text(encoding="utf-8").splitlines(), *lines])
    path.write_text("".join(f"{line}\n" for line in merged), encoding="utf-8")


def record_surface(release: str) -> None:
    """Add a release, whose files are recorded, to surface.json and to the lists of names beside it."""
    found = {kind: read() for kind, read in surface.WALKERS.items()}
    for name, promised in surface.read_promised().items():
        own = find_own(import_module(name))
        names = found["chain"][name].items()
        found["chain"][name] = {
            member: takes for member, takes in names if member in own and surface.is_promised(member, promised)
        }
    found["chain"] = {name: found["chain"][name] for name in surface.read_promised()}
    found[f"calls, {release}"] = {line: call(release, line) for line in CALLS.strip().splitlines()}
    lines = []
    for kind, table in sorted(merge(surface.SURFACE, found).items()):
        entries = (f"{json.dumps(name)}:{json.dumps(entry, separators=(',', ':'))}" for name, entry in table.items())
        lines.append(f"{json.dumps(kind)}:{{\n" + ",\n".join(entries) + "\n}")
    surface.FILE.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")
    add_lines("check_names.txt", (check.name for check in CHECKS))
    add_lines("commands.txt", list_ids())
