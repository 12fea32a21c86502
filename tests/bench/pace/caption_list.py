"""Print the milliseconds of what people do in the list of captions, for the save ``long``, as medians."""

import asyncio
import gc
import json
from collections import defaultdict
from functools import partial
from statistics import median

from textual import events

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.cli.sources import link_source
from app.terminal.timeline.caption_list import CaptionList
from tests.bench.pace.screens import UntimedApp, measure_ms
from tests.helpers.quiet_pilot import wait_until
from tests.helpers.wallet_player import Player

TURNS = 5
READING_S = 0.6
"""A dialog ignores an enter that comes before anybody could have read it."""


async def measure_key_ms(app: UntimedApp, key: str) -> float:
    await asyncio.sleep(READING_S)
    return await measure_ms(app, partial(app.post_message, events.Key(key, key if len(key) == 1 else None)))


async def measure_list() -> dict[str, float]:
    saves = Saves(get_saves())
    document = saves.read("long")
    app = UntimedApp(document=document)
    app.origin = link_source(saves, "long", document)
    app.animation_level = "none"
    times_ms = defaultdict[str, list[float]](list)
    async with app.run_test(size=(120, 36)) as pilot:
        player = Player(app, pilot)
        await wait_until(lambda: not app.life_cycle.is_starting)
        gc.freeze()
        for _ in range(TURNS):
            await player.press("M", *"Captions")
            times_ms["opening"].append(await measure_key_ms(app, "enter"))
            await player.expect(CaptionList)
            times_ms["a frame"].append(await measure_ms(app, partial(app.clock._show_frame, has_few_frames=False)))
            times_ms["an arrow key"].append(await measure_key_ms(app, "down"))
            times_ms["a letter of the search"].append(await measure_key_ms(app, "m"))
            before = list(player.session.bookmarks)
            await player.press("f2", "end", "s")
            times_ms["saving an edit"].append(await measure_key_ms(app, "enter"))
            await player.expect(CaptionList)
            assert player.session.bookmarks != before
            await player.press("escape")
            await player.home_again()
    return {action: median(own) for action, own in times_ms.items()}


if __name__ == "__main__":
    print(json.dumps(asyncio.run(measure_list())))
