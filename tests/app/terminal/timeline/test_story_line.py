"""A line that the program is started with opens at its moment, or plays the story that leads there."""

import pytest

from app.run.saves.starting import build_session
from app.run.sharing import write_line
from app.timeline.director import list_own_commands
from chain.simulation import commands as c
from tests.helpers.wallet_player import play


@pytest.mark.parametrize("is_story", [False, True])
async def test_only_a_story_is_played_from_its_start(tmp_path, monkeypatch, is_story):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    run = build_session("quiet", 1, None).simulation
    run.run_until("5s")
    run.submit(c.MineBlock(1))
    run.run_until("10m")
    async with play(tmp_path, (80, 24), scenario=write_line(run, run.now_us, is_story=is_story)) as player:
        session = player.session
        await player.until(lambda: session.catch_up_us is None, "the moment")
        assert session.end_us == run.now_us
        assert list_own_commands(session) == (tuple(run.log) if is_story else ())
        if is_story:
            await player.see("The recording ends here.")
        else:
            assert (session.cursor_us, session.is_playing) == (run.now_us, False)
