"""What a run is called: in the header, in the list of runs and in messages."""

from typing import NamedTuple

from app.base.formatting import format_clock_seconds
from app.run.protocols.presentation import find_presentation
from app.run.session import Session
from app.run.tag import RunTag


class Origin(NamedTuple):
    """What a run can be named after, besides its tag."""

    scenario: str
    protocol: str
    lesson: str
    """The title of its lesson, or empty."""
    class_name: str
    """The name of the class that is in it now, or empty."""


def name_run(session: Session, tag: RunTag | None = None) -> str:
    """Return the name of an open run. For the copy of another program's run, ``tag`` is that of the original."""
    tag = tag or session.tag
    scenario = session.simulation.scenario
    lesson = (scenario.title or scenario.name) if session.is_lesson else ""
    origin = Origin(scenario.name, session.simulation.world.consensus.name, lesson, session.class_name)
    return add_number(choose_name(tag, origin), tag.number)


def choose_name(tag: RunTag, origin: Origin) -> str:
    """Return the name of a run, without the number that tells it from its namesakes."""
    if origin.class_name:
        return f"{origin.class_name}: {origin.lesson}" if origin.lesson else origin.class_name
    save_name = "" if tag.save.is_automatic or origin.lesson else tag.save.name
    if save_name and tag.save.identity:
        return save_name
    if tag.label or origin.lesson:
        return tag.label or origin.lesson
    if tag.is_switched:
        return f"under {find_presentation(origin.protocol).title}"
    if tag.branched_us is not None:
        return f"branch at {name_time(tag.branched_us)}"
    return save_name or origin.scenario


def add_number(name: str, number: int) -> str:
    """Return a name with its number. The first of several namesakes has none."""
    return f"{name} ({number})" if number > 1 else name


def name_time(time_us: int) -> str:
    """Return a moment in few digits: ``4:03``, ``1:04:03``."""
    return format_clock_seconds(time_us).removeprefix("00:").removeprefix("0")
