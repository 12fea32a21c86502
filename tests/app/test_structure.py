"""The program has no circular imports, not even for types or inside functions, and the pages that it names exist."""

import re
from graphlib import TopologicalSorter
from pathlib import Path

import grimp

from app.terminal.shell.program import find_page

APP = Path(__file__).parents[2] / "app"
PAGE_NAME = re.compile(r"""["'](?!app\.)([a-z_]+(?:\.[a-z_]+)+:[A-Za-z_]+)["']""")


def test_the_interface_has_no_import_cycles() -> None:
    graph = grimp.build_graph("app", cache_dir=None)
    TopologicalSorter({module: graph.find_modules_directly_imported_by(module) for module in graph.modules}).prepare()


def test_every_page_that_is_opened_by_its_name_exists() -> None:
    names = {name for path in APP.rglob("*.py") for name in PAGE_NAME.findall(path.read_text(encoding="utf-8"))}
    assert len(names) > 50
    assert all(callable(find_page(name)) for name in sorted(names))
