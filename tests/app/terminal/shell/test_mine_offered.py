"""``z`` is offered if the protocol lets a node propose a block on demand; otherwise it only explains why it can't."""

from collections.abc import Callable
from typing import Any

import pytest

from app.terminal.menu import build_palette
from app.terminal.shell.help import HelpScreen, build_sections

VIEWS = ("network",)


@pytest.mark.parametrize(("scenario", "is_offered"), [("classroom", True), ("classroom-pos", False)])
async def test_mining_is_offered_only_if_the_protocol_supports_it(
    start_still: Callable[..., Any], scenario: str, is_offered: bool
) -> None:
    async with start_still(size=(160, 40), scenario=scenario) as (app, pilot):
        assert ("Mine now" in [entry.title for entry in build_palette(app).group]) == is_offered
        keys = [key for _, _, rows in build_sections(app.screen) for key, _ in rows]
        assert ("z" in keys, "B" in keys) == (is_offered, True)
        run = app.session.simulation
        notices = []
        app.show_notice = lambda text, *_: notices.append(str(text))
        digest = run.compute_digest()
        await pilot.press("z")
        assert (run.compute_digest() != digest) == is_offered
        assert notices == ["n00 made a block."] if is_offered else "What to do: wait for the next block." in notices[0]
        await pilot.press("h")
        assert isinstance(app.screen, HelpScreen)
