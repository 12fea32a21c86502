"""What a run is called in the header and in lists."""

from app.base.formatting import format_clock
from app.run.protocols.presentation import find_presentation
from app.run.session import Session
from app.run.tag import LESSON, RunTag


def name_run(session: Session, *, is_short: bool = False) -> str:
    """Return the name of an open run. The short one is for the header, which shows the protocol anyway."""
    scenario = session.simulation.scenario
    tag = session.tag
    origin = name_origin(tag, scenario.name, scenario.title)
    if tag.save.identity:
        return origin
    if is_short:
        return origin if tag.branched_us is None else f"{origin} from {name_time(tag.branched_us)}"
    return f"{origin} {describe_difference(tag, session.simulation.world.consensus.name)}".strip()


def name_origin(tag: RunTag, scenario: str, title: str) -> str:
    """Return what a run came from: a lesson, a named save or a scenario."""
    if scenario.startswith(LESSON):
        return title or scenario
    return tag.save.name if tag.save.name and not tag.save.is_automatic else scenario


def describe_difference(tag: RunTag, protocol: str) -> str:
    """Return how a future differs from the run that it came from, or an empty string."""
    if tag.is_switched:
        return f"under {find_presentation(protocol).title}"
    return "" if tag.branched_us is None else f"branched at {name_time(tag.branched_us)}"


def name_time(time_us: int) -> str:
    """Return a moment in few digits: ``4:03``, ``1:04:03``."""
    return format_clock(time_us).partition(".")[0].removeprefix("00:").removeprefix("0")
