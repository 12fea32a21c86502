"""Content of the header and the transport bar: run, cursor position and timeline marks."""

import re
from collections.abc import Callable, Iterable
from typing import Final, NamedTuple

from app.base.formatting import format_clock, format_clock_seconds, plural
from app.base.models import Bars, HeaderView, TimelineMark, Transport, TransportView
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.cache import per_world
from app.run.caption_labels import read_caption
from app.run.commands.command_words import describe_recorded
from app.run.names import name_run
from app.run.protocols.events import get_log
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import get_presentation
from app.run.session import Session
from app.timeline.captions import build_view
from chain.simulation.commands import FAULTS
from chain.simulation.reorgs import ForkFinder
from chain.simulation.world import World
from chain.units import TimeUs, format_time

MAX_MARKS: Final = 200
MARKED: Final = (
    "stop-node",
    "start-node",
    "cut-node",
    "reconnect-node",
    "cut-link",
    "open-link",
    "heal",
    "set-lag",
    "turn-byzantine",
    "double-spend",
    "start-twin",
    "hold-messages",
    *FAULTS,
)
"""Commands shown as marks on the timeline."""


class TimelineEntry(NamedTuple):
    """An event on the timeline."""

    time_us: TimeUs
    kind: str
    text: str
    height: int | None = None
    """The block that it is about, if any."""


def _parse_height(name: str) -> int | None:
    """Return the block that the user has named in a bookmark, as in ``look at #3``."""
    typed = re.search(r"#(\d+)", name)
    return int(typed[1]) if typed else None


class TimelineMarks:
    """The timeline marks of one world, updated incrementally."""

    def __init__(self) -> None:
        self._marks: list[TimelineEntry] = []
        self._commands: list[int] = []  # positions in the history; their sentences need the session
        self._forks = ForkFinder()
        self._records = self._changes = 0

    def find(self, session: Session) -> list[TimelineEntry]:
        """Return forks, faults, changes of participants and bookmarks."""
        if self._commands:
            for index in self._commands:
                time_us = session.simulation.history.records[index].time_us
                self._marks.append(TimelineEntry(time_us, "attack", describe_recorded(session, index, time_us)))
            self._commands = []
            self._marks.sort(key=lambda mark: mark.time_us)
        bookmarks = [
            TimelineEntry(bookmark.time_us, "bookmark", read_caption(bookmark), _parse_height(bookmark.name))
            for bookmark in session.shown_bookmarks
            if bookmark.time_us <= session.end_us
        ]
        return [*self._marks, *bookmarks]

    def build_marks(self, session: Session) -> tuple[TimelineMark, ...]:
        """Return the latest marks with their positions on the timeline."""
        end_us = max(1, session.end_us)
        marks = self.find(session)[-MAX_MARKS:]
        return tuple(TimelineMark(mark.kind, mark.time_us / end_us, mark.text) for mark in marks)  # type: ignore[arg-type]

    def update(self, world: World) -> None:
        """Add new marks."""
        count = len(self._marks)
        history = world.history.records
        for fork in self._forks.list_new(world):
            height = fork.rival.height
            self._marks.append(TimelineEntry(fork.time_us, "fork", f"fork at #{height}", height))
        for index in range(self._records, len(history)):
            record = history[index]
            if record.kind == "command" and record.detail in MARKED:
                self._commands.append(index)
        changes = get_log(world).events
        for change in changes[self._changes :]:
            kind = "attack" if change.tone == "attack" else "change"
            undone = world.tree[change.block].height if change.kind == "finality undone" else None
            self._marks.append(TimelineEntry(change.time_us, kind, change.text, undone))
        self._changes = len(changes)
        if len(self._marks) > count:
            self._marks.sort(key=lambda mark: mark.time_us)
        self._records = len(history)


get_timeline = per_world(TimelineMarks, TimelineMarks.update)


def get_state(session: Session) -> Transport:
    """Return the state of the transport bar."""
    if session.away:
        return "away"
    if not session.is_live and session.replay is None:
        return "past"
    return "playing" if session.is_playing else "paused"


def build_transport(session: Session) -> TransportView:
    """Return the content of the transport bar."""
    clock = format_clock_seconds(session.cursor_us)
    is_hurried = session.hurried_speed or session.is_on_way
    reached = 0.0 if is_hurried else session.reached_speed  # an average over other speeds
    moment = "now".ljust(len(clock)) if session.is_live else clock  # padded to keep the width constant
    return TransportView(
        state="playing" if session.is_playing else get_state(session),
        fraction=session.cursor_us / max(1, session.end_us) if not session.is_live else 1.0,
        speed=session.current_speed,
        reached=reached if session.is_playing and 0 < reached < 0.95 * session.speed else None,
        marks=get_timeline(session.simulation.world).build_marks(session),
        moment=moment,
    )


def build_bars(
    session: Session,
    futures: Iterable[Session] = (),
    *,
    is_presenting: bool,
    is_taught: bool,
    name_way: Callable[[str], str],
) -> Bars:
    """Return the header, the transport bar and the captions."""
    caption = build_view(session, is_presenting=is_presenting, is_taught=is_taught, name_way=name_way)
    return Bars(build_header(session, futures), build_transport(session), caption)


def build_header(session: Session, futures: Iterable[Session] = ()) -> HeaderView:
    """Return the content of the header."""
    world = session.simulation.world
    at_us = session.cursor_us
    height = get_canonical(world, at_us).height
    final, finality = get_final(world, at_us)
    return HeaderView(
        facts=get_facts(session),
        short=get_presentation(world).short,
        height=height,
        final=final,
        finality=finality,
        moment=format_time(at_us),
        clock=format_clock(at_us),
        state=get_state(session),
        is_replay=session.replay is not None,
        run=name_run(session),
        futures=tuple(map(name_run, futures)),
    )


def get_final(world: World, at_us: TimeUs) -> tuple[str, str]:
    """Return the height and kind of finality; both are empty if no block is final yet."""
    promise = get_promise(world)
    if not promise.word:
        return "never", ""
    final = get_finalized(world, at_us).height
    return (str(final), promise.word) if final > 0 else ("", "")


def get_facts(session: Session) -> tuple[str, ...]:
    """Return the protocol, kind of network, number of nodes, scenario and regions."""
    world = session.simulation.world
    title = session.simulation.scenario.title or session.simulation.scenario.name
    regions = len(dict.fromkeys(location.region for location in world.network.places))
    replay = ("replay",) if session.replay is not None else ()
    return (
        get_presentation(world).title,
        world.access.kind,
        *replay,
        plural(world.node_count, "node"),
        title,
        f"{regions} region{'s' if regions != 1 else ''}",
    )
