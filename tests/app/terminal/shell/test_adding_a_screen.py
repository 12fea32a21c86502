"""The screen in docs/adding-a-screen.md works exactly as printed."""

import re
import sys
from pathlib import Path
from typing import Any

import pytest

import app.base.commands
import app.terminal.views.network
from app.terminal.views.explorer.entity import EntityPage

PAGE = Path(__file__).parents[4] / "docs" / "adding-a-screen.md"
VIEWS = ("network",)


@pytest.mark.parametrize(("size", "keys"), [((80, 24), ("v",)), ((120, 36), ("tab",))])
async def test_the_screen_opens_from_the_palette(
    start_still: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, size: tuple[int, int], keys: tuple[str, ...]
) -> None:
    screen, command = re.findall(r"^```python\n(.*?)^```", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)
    (tmp_path / "proposers.py").write_text(screen, encoding="utf-8")
    monkeypatch.setattr(app.terminal.views.network, "__path__", [*app.terminal.views.network.__path__, str(tmp_path)])
    monkeypatch.delitem(sys.modules, "app.terminal.views.network.proposers", raising=False)
    commands = (*app.base.commands.COMMANDS, eval(command, vars(app.base.commands)))  # noqa: S307  # the page's own
    for module in ("app.terminal.shell.keys_in_force", "app.base.commands"):
        monkeypatch.setattr(f"{module}.COMMANDS", commands)
    async with start_still(size, 120) as (program, pilot):
        await pilot.press("ctrl+p", *"who has made")
        await program.wait_until(lambda: "Who has made" in program.get_text())
        await pilot.press("enter")
        await program.wait_until(lambda: type(program.screen).__name__ == "ProposersPage")
        await pilot.press(*keys, "enter")
        await program.wait_until(lambda: isinstance(program.screen, EntityPage))
