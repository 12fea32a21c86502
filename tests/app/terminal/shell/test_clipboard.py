"""A terminal may ignore the request to copy, so nothing claims that it didn't."""

from typing import Any

from app.base.entities import Entity
from app.terminal.shell.dialogs import TextDialog


async def test_copying_again_shows_the_text_in_full(start_still: Any) -> None:
    async with start_still((80, 24), seconds=60, views=("network",)) as (app, pilot):
        app.open_entity(Entity("address", app.world.faucet.address))
        await pilot.pause()
        await pilot.press("y")
        assert app.notices[-1].startswith("Your clipboard should now contain")
        await pilot.press("y")
        assert isinstance(app.screen, TextDialog)
        assert app.screen.area.text == app.clipboard != ""
        assert "w write to a file" in app.get_text()
        await pilot.press("y")
        assert "Your clipboard should now contain it" in app.get_text()
