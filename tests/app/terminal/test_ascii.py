"""With --ascii, none of the program's own symbols becomes a question mark."""

import ast
import unicodedata
from pathlib import Path

import pytest

import app
import chain
from app.base.glyphs import to_ascii
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play_with_coins

DRAWN = [
    *(Path(app.__file__).parent / folder for folder in ("terminal", "views", "run", "timeline", "figures")),
    Path(chain.__file__).parent / "analytics",
]
READERS = {"csv_export.py", "memo_titles.py", "payment_columns.py", "payment_titles.py"}
"""Their characters are those that users may write."""
DIALOGS = (["M"], ["o"], ["ctrl+s"], ["f"], ["a"], ["?"], ["f1"], ["enter"], in_menu("Bookmark"), in_menu("New run"))


def list_lost(text):
    return {character for character in text if character != "?" and to_ascii(character) == "?"}


def read_texts(path):
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".toml" or not list_lost(text):
        return text
    nodes = [*ast.walk(ast.parse(text))]
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    return "".join(str(node.value) for node in nodes if isinstance(node, ast.Constant) and node not in docstrings)


@pytest.mark.quick
def test_every_symbol_in_the_source_has_a_stand_in():
    paths = (path for folder in DRAWN for path in folder.rglob("*") if path.suffix in (".py", ".toml"))
    lost = {(path.name, lost) for path in paths if path.name not in READERS for lost in list_lost(read_texts(path))}
    assert not {(name, symbol) for name, symbol in lost if unicodedata.category(symbol)[0] in "SPN"}


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_the_main_screens_and_dialogs_lose_no_symbol(tmp_path, monkeypatch, size):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path, size, "sandbox", views=()) as player:
        await player.advance(90)
        await player.pay("Omar", "5")
        shown = player.text
        await player.sign()
        for view in "2345671":
            await player.press(view)
            shown += player.text
        for keys in DIALOGS:
            await player.press(*keys)
            await player.until(lambda: player.app.screen is not player.app.home, str(keys))
            shown += player.text
            await player.press("escape")
            await player.home_again()
        assert "↵" in shown
        assert not list_lost(shown)
