"""The manual opens inside the program, and no message names a file that an installation lacks."""

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from app.terminal.views.manual.manual import ManualContents, ManualReader
from app.views.manual.pages import FIRST, FOR_DEVELOPERS, read_pages

ROOT = Path(__file__).parents[4]
VIEWS = ("network",)
PROJECT_FILE = re.compile(r"(?<![\w/.-])((?:docs|tools|tests)/[\w/{}-]+\.\w+|(?:README|CONTRIBUTING|CHANGELOG)\.md)")


@cache
def list_shipped() -> set[Path]:
    """The files outside the packages that setup.py puts into the wheel."""
    statements = ast.parse((ROOT / "setup.py").read_text(encoding="utf-8")).body
    [patterns] = [node.value for node in statements if ast.unparse(node).startswith("SHIPPED = ")]
    return {path for pattern in ast.literal_eval(patterns) for path in ROOT.glob(pattern)}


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
        assert list_shipped().issuperset(files), f"{path} names {name}"


def test_every_page_is_installed_and_listed() -> None:
    files = list((ROOT / "docs").rglob("*.md"))
    assert list_shipped().issuperset(files)
    assert len(read_pages()) == len(files)
    assert read_pages().keys() >= {*FIRST, *FOR_DEVELOPERS}


async def test_searches_the_manual_and_follows_its_links(start_still: Any) -> None:
    async with start_still((80, 24), seconds=10) as (app, pilot):
        await pilot.press("M", *"manu")
        await pilot.click(offset=app.find_text("Manual"))
        await app.wait_until(lambda: isinstance(app.screen, ManualContents))
        await pilot.pause()
        await pilot.press("enter", "pagedown")
        await app.wait_until(lambda: "The timeline, above the key line" in app.get_text())
        await pilot.press("pageup", "right", "enter")
        await app.wait_until(lambda: "Manual · Concepts" in app.get_text())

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
