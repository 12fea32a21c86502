"""Text that is typed into a field stays text, on every page."""

from typing import Any

from textual.widgets import Input

WITH_FIELDS = "go.mempool go.lab go.analytics go.contracts go.find run.new run.save go.playground"


async def test_typing_into_a_field_runs_no_command(start_still: Any) -> None:
    async with start_still((120, 36), scenario="token-launch") as (app, pilot):
        for command in WITH_FIELDS.split():
            await app.run_command(command)
            await pilot.pause()
            screen = app.screen
            fields = [field for field in app.screen.query(Input) if field.focusable]
            assert fields, command
            for field in fields:
                field.focus()
                await pilot.press("end")
                await pilot.type("nNbB123 ?,.<>[]")
                assert (app.screen, screen.focused) == (screen, field)
            app.action_go("network")
            await pilot.pause()
