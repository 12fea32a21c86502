"""A projector beside a simulated presenter."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from app.base.storage.paths import get_saves
from app.terminal.audience import Audience
from app.terminal.timeline.locations import find_location
from app.timeline.locations import put_location
from chain.replay import Bookmark
from tests.helpers.wallet_player import Player


class Projector(Player):
    @property
    def text(self) -> str:
        with self.app._context():
            return super().text


@asynccontextmanager
async def watch(presenter: Player, size: tuple[int, int] = (120, 36)) -> AsyncIterator[Player]:
    """Start ``chainroom watch``, and wait until the presenter has noticed it."""
    await presenter.until(lambda: list(get_saves().glob("*.journal")))
    app = Audience(get_saves())
    async with app.run_test(size=size) as pilot:
        projector = Projector(app, pilot)
        await projector.until(lambda: not app.life_cycle.is_starting)
        await presenter.see("The projector")
        with presenter.app._context():  # widgets belong to the application that was entered last
            yield projector


async def add_caption(presenter: Player) -> None:
    """Caption the screen, and step to that caption."""
    session = presenter.session
    caption = put_location(Bookmark(session.cursor_us, "Look at this"), find_location(presenter.app))
    session.bookmarks.add(caption)
    session.bookmarks.slide = caption
    presenter.app.follow_captions(is_asked=True)
    await presenter.pause()
