"""The recording from which a presenter has branched, and the slide to return to. It is kept only in memory."""

from typing import Final, NamedTuple

from app.run.names import name_run
from app.run.session import Session
from app.run.tag import SaveLink
from app.timeline.slides import count_reached, go_to_slide, has_slides, list_slides
from chain.replay import Bookmark, RunDocument
from chain.snapshot import Report

PRESENT_KEY: Final = "f5"
"""Presents the selected recording in the list of runs."""
_SLICE_EVENTS: Final = 100


class LeftRecording(NamedTuple):
    """A recording as it was when a future began in it."""

    name: str
    replay_id: str
    """The id of the replay that was on screen."""
    link: SaveLink
    document: RunDocument
    """Reopens a recording that isn't one of the saves, even if its file is gone."""
    slide: Bookmark | None
    """The last slide that the audience saw. None before the first."""
    slide_number: int

    @property
    def position(self) -> str:
        """The slide, in words."""
        return f"slide {self.slide_number}" if self.slide_number else "the start"

    def is_origin_of(self, session: Session) -> bool:
        """Return whether a run has branched from the recording, directly or through other futures."""
        parent = session.parent
        return parent is not None and (parent.tag.id == self.replay_id or self.is_origin_of(parent))

    def is_replayed_by(self, session: Session) -> bool:
        """Return whether a run is a replay of the recording. A save may have been renamed or edited meanwhile."""
        if session.replay is None or session.tag.save.identity != self.link.identity:
            return False
        return bool(self.link.identity) or session.replay.document == self.document

    def go_back(self, session: Session, report: Report) -> None:
        """Stop a new replay of the recording at the slide, or at the same moment if its caption has changed.

        The way there is computed first, so that the audience doesn't watch it. Raises ChainroomError.
        """
        replay = session.replay
        at_us = 0 if self.slide is None else self.slide.time_us
        while replay is not None and not replay.is_finished and session.now_us <= at_us:
            report(session.now_us / (at_us + 1))
            replay.advance(_SLICE_EVENTS)
        slide = next((slide for slide in list_slides(session) if slide == self.slide), None)
        go_to_slide(session, slide)
        if slide is None:
            session.seek(at_us)


def find_left_recording(session: Session) -> LeftRecording | None:
    """Return the way back to the slide on screen, if a run is the replay of a recording."""
    if session.replay is None or not has_slides(session):
        return None
    slides = list_slides(session)
    reached = count_reached(session, slides)
    return LeftRecording(
        name=name_run(session),
        replay_id=session.tag.id,
        link=session.tag.save,
        document=session.replay.document,
        slide=slides[reached - 1] if reached else None,
        slide_number=reached,
    )
