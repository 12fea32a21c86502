"""The send form in a replay, where nothing can be paid."""

from typing import Any

from app.run.saves.starting import Source
from tests.helpers.quiet_pilot import wait_until


async def test_the_keys_that_the_send_form_names_lead_out_of_a_replay(start_still: Any) -> None:
    async with start_still(seconds=20) as (app, pilot):
        await pilot.press("3", "f")
        app.play(40)
        app.open_run(Source("save", "a-fork"))
        await wait_until(lambda: app.run_shown.replay and not app.life_cycle.is_switching)
        await pilot.press("3")
        app.screen.query_one("#send-to").focus()
        await pilot.pause()
        app.show()
        assert "Press esc, then B," in app.get_text()
        await pilot.press("escape", "B")
        await wait_until(lambda: app.run_shown.replay is None)
