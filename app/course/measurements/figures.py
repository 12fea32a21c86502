"""What a figure shows."""

from app.course.probe import Probe
from chain.errors import InvalidInput


def measure_caption(probe: Probe) -> str:
    """The sentence below the step's figure. Only for claims."""
    return _get_shown(probe)[0]


def measure_figure_has(probe: Probe, words: str) -> int:
    """How many texts of the step's figures contain these words, the caption included. Only for claims."""
    return sum(str(words) in text for text in _get_shown(probe))


def _get_shown(probe: Probe) -> tuple[str, ...]:
    if not probe.shown:
        raise InvalidInput("measurement", "of a figure", "in a claim about a step that has a figure")
    return probe.shown
