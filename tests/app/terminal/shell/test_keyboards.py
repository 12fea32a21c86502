"""Keys work by their place on keyboards of other alphabets, and text stays as it is typed."""

from typing import Any

from textual.widgets import Input

from app.terminal.shell.help import HelpScreen
from app.terminal.shell.menu import MenuScreen


async def test_letters_of_other_alphabets_are_keys_outside_fields(start_still: Any) -> None:
    async with start_still((80, 24), seconds=10, views=("network",)) as (app, pilot):
        for letter in "рηיاㅗ":  # where h is in Russian, Greek, Hebrew, Arabic and Korean
            await pilot.press(letter)
            assert isinstance(app.screen, HelpScreen), letter
            await pilot.press(letter)
        speed = app.run_shown.speed
        await pilot.press("Ю")
        assert app.run_shown.speed > speed

        await pilot.press("Ь", "ы", "η")
        assert isinstance(app.screen, MenuScreen)
        assert app.screen.field.value == "ыη"
        await pilot.press("ctrl+ы", "я")
        assert app.screen.query_one(Input).value.endswith("я")
        assert "[↵] Save" in app.get_text()

        await pilot.press("escape", "ก")
        await app.wait_until(lambda: "Switch your keyboard" in app.get_text())
