"""The story of a run, as captions, ``tell`` and the web page receive it from app/views/contracts/stories."""

from typing import TYPE_CHECKING

from app.run.address_holders import Holders
from app.run.cache import per_world
from app.run.session import Session
from chain.units import SECOND, TimeUs

if TYPE_CHECKING:
    from app.views.contracts.reader import Milestone, Story

_latest = per_world(dict[TimeUs, "Story | None"])
"""The story at the moment that was last read while the clock ran."""


def find_shown_story(session: Session) -> Story | None:
    """Return the run's story at the cursor, if it has one.

    While the clock runs, it is renewed once in a real second: reading contracts takes too long for every frame, and
    nobody could read the headlines of a fast run.
    """
    if not session.has_story:
        return None
    if not session.may_lag:
        return _read_story(session)
    second_us = round(session.current_speed * SECOND)
    latest = _latest(session.simulation.world)
    for read_us, story in latest.items():
        if read_us <= session.cursor_us < read_us + second_us:
            return story
    latest.clear()
    return latest.setdefault(session.cursor_us, _read_story(session))


def read_milestones(session: Session) -> list[Milestone] | None:
    """Return the story's milestones up to the cursor; None if it is told by its headlines."""
    from app.views.contracts.stories import find_milestones

    return find_milestones(session.simulation, session.cursor_us, Holders(session.simulation.world))


def _read_story(session: Session) -> Story | None:
    from app.views.contracts.stories import find_story  # slow to import, and most runs have no story

    return find_story(session.simulation, session.cursor_us, Holders(session.simulation.world))
