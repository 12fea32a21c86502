"""The manual opens inside the program, and no message names a file that an installation lacks."""

import ast
import re
import tomllib
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from app.terminal.views.manual.manual import ManualContents, ManualReader
from app.views.manual.pages import FIRST, FOR_DEVELOPERS, read_pages

ROOT = Path(__file__).parents[4]
VIEWS = ("network",)
PROJECT_FILE = re.compile(r"(?<![\w/.-])((?:docs|tools|tests)/[\w/{}-]+\.\w+|(?:README|CONTRIBUTING|CHANGELOG)\.md)")


def is_installed(path: Path) -> bool:
    """Whether pyproject.toml puts a file of the project into the wheel."""
    setuptools = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["setuptools"]
    package = ".".join(path.relative_to(ROOT).parent.parts)
    is_in_package = any(fnmatch(package, pattern) for pattern in setuptools["packages"]["find"]["include"])
    return is_in_package and any(fnmatch(path.name, pattern) for pattern in ("*.py", *setuptools["package-data"]["*"]))


def iter_messages(path: Path) -> Iterator[str]:
    """The texts of a file that users may see: no comments, assertions or docstrings, except commands' help."""
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".toml":
        yield from (line for line in text.splitlines() if not line.lstrip().startswith("#"))
    elif PROJECT_FILE.search(text):
        nodes = list(ast.walk(ast.parse(text)))
        commands = [node for node in nodes if isinstance(node, ast.FunctionDef) and node.decorator_list]
        helps = [node.body[0] for node in commands if "cli" in path.parts]
        unseen = [node.value for node in nodes if isinstance(node, ast.Expr) and node not in helps]
        unseen += [node.msg for node in nodes if isinstance(node, ast.Assert)]
        for node in nodes:
            if isinstance(node, ast.JoinedStr):
                yield "".join(part.value if isinstance(part, ast.Constant) else "{}" for part in node.values)
            elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in unseen:
                yield node.value


def test_messages_name_only_files_that_are_installed() -> None:
    sources = [path for top in ("app", "chain") for kind in ("*.py", "*.toml") for path in (ROOT / top).rglob(kind)]
    named = {(path, name) for path in sources for text in iter_messages(path) for name in PROJECT_FILE.findall(text)}
    assert named
    for path, name in named:
        files = list(ROOT.glob(name.replace("{}", "*")))
        assert files, f"{path} names {name}"
        assert all(map(is_installed, files)), f"{path} names {name}"


def test_every_page_is_installed_and_listed() -> None:
    files = list((ROOT / "docs").rglob("*.md"))
    assert all(map(is_installed, files))
    assert len(read_pages()) == len(files)
    assert read_pages().keys() >= {*FIRST, *FOR_DEVELOPERS}


async def test_searches_the_manual_and_follows_its_links(start_still: Any) -> None:
    async with start_still((80, 24), seconds=10) as (app, pilot):
        await pilot.press("M", *"manu")
        await pilot.click(offset=app.find_text("Manual"))
        await app.wait_until(lambda: isinstance(app.screen, ManualContents))
        await pilot.pause()
        await pilot.press("enter", "pagedown")
        await app.wait_until(lambda: "The menu" in app.get_text())
        await pilot.press("right", "enter")
        await app.wait_until(lambda: "Manual · Saving and replaying runs" in app.get_text())

        await pilot.press("escape", "escape")
        await pilot.type("try another consensus")
        await pilot.press("enter")
        await app.wait_until(lambda: "Try another consensus" in app.get_text().splitlines()[1])

        app.apply_theme("nord", is_kept=False)
        await pilot.press("escape", "escape", "c", "question_mark")
        assert "docs/" not in app.get_text()
        await pilot.press("right")
        assert isinstance(app.screen, ManualReader)
        assert "Manual · Proof of work" in app.get_text()
