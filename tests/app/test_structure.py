"""The pages that the program names exist."""

import re
from pathlib import Path

from app.terminal.shell.program import find_page

APP = Path(__file__).parents[2] / "app"
PAGE_NAME = re.compile(r"""["'](?!app\.)([a-z_]+(?:\.[a-z_]+)+:[A-Za-z_]+)["']""")


def test_every_page_that_is_opened_by_its_name_exists() -> None:
    names = {name for path in APP.rglob("*.py") for name in PAGE_NAME.findall(path.read_text(encoding="utf-8"))}
    assert len(names) > 50
    assert all(callable(find_page(name)) for name in sorted(names))
