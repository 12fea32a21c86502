"""The losses on a step's figure ``tally of margin``. Goals, setbacks and solutions can use them; claims have tags."""

from app.course.lesson import Step
from app.course.probe import Probe
from app.course.subjects import read_subject
from app.course.subjects.tally.margin import Subject, Survey
from chain.errors import InvalidInput


def measure_average_loss(probe: Probe, margin: int) -> float:
    """Return the average loss with a margin, on the step's `tally of margin`."""
    survey = _survey(probe)
    return float(survey.trials[survey.values.index(str(margin))].average)


def measure_least_sensible(probe: Probe) -> int:
    """Return the lowest sensible margin on that figure."""
    survey = _survey(probe)
    return int(survey.values[survey.sensible[0]])


def measure_most_sensible(probe: Probe) -> int:
    """Return the highest sensible margin on that figure."""
    survey = _survey(probe)
    return int(survey.values[survey.sensible[-1]])


def measure_chance_of_all(_: Probe, percent: float, times: int) -> float:
    """Return the chance, from 0 to 1, that all of so many independent draws hit, if each does so many times in 100."""
    if not (0 <= percent <= 100 and times >= 0):
        raise ValueError("it takes 0 to 100 per cent, and 0 or more draws")
    return float((percent / 100) ** times)


def _survey(probe: Probe) -> Survey:
    if isinstance(step := probe.step, Step):
        for table in filter(None, (step.figure, step.beside, step.afterwards)):
            if isinstance(subject := read_subject(table), Subject):
                return subject.survey(probe, step.input)
    sentence = "This measurement can only be used in a goal, setback or solution of a step with a tally of margin."
    raise InvalidInput(
        "measurement",
        "of a margin",
        "in a goal, setback or solution of a step with a tally of margin",
        sentence=sentence,
    )
