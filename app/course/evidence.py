"""What a claim is measured on when it is about a figure, and the values that show why a claim is false."""

from typing import Final

from app.base.formatting import format_clock
from app.course.conditions import evaluate, format_value, list_names, list_requirements, list_terms
from app.course.driver import LessonRun
from app.course.gestures import build_moment, list_figures
from app.course.probe import Probe

OF_WORDING: Final = frozenset({"caption", "figure_has"})
OF_FIGURES: Final = OF_WORDING | {"tagged"}


def is_about_figure(holds: str) -> bool:
    """Return whether a condition reads a figure."""
    return bool(list_names(holds) & OF_FIGURES)


def reads_wording(holds: str) -> bool:
    """Return whether a condition reads the words of a figure, which may have changed since it was written."""
    return bool(list_names(holds) & OF_WORDING)


def may_be_reworded(holds: str, probe: Probe) -> bool:
    """Return whether a false condition may be so only because a figure's words have changed: all else in it is true."""
    others = (requirement for requirement in list_requirements(holds) if not reads_wording(requirement))
    return reads_wording(holds) and all(evaluate(requirement, probe) for requirement in others)


def probe_figures(run: LessonRun) -> Probe:
    """Return the present moment of the step that the learner sees, with its figures."""
    return build_moment(run).probe._replace(figures=tuple(list_figures(run)))


def describe_evidence(holds: str, probe: Probe) -> str:
    """Return the moment, and the value of each part of a condition."""
    values = (f"{term} is {format_value(evaluate(term, probe))}" for term in list_terms(holds))
    return f"at {format_clock(probe.at_us)}: {', '.join(values)}"
