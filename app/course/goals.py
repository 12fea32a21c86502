"""The goals of lessons: a condition, a puzzle or a payment. Those of the first edition are in ``editions``.

A goal takes the world, the start of the step, a moment, and its own parameters. Once it is reached, it returns what
happened, in a sentence for the student; until then, an empty string. It must depend only on the run, because grading
evaluates it again in a re-executed run.
"""

import re
from annotationlib import Format
from collections.abc import Callable, Mapping
from functools import cache
from inspect import Parameter, signature
from typing import Final

from app.course.conditions import evaluate, fill_template
from app.course.editions.answers import NONE, Boxes
from app.course.editions.goals import FIRST_EDITION_GOALS
from app.course.payment_goal import describe_payment
from app.course.probe import Probe
from chain.errors import InvalidInput
from chain.simulation.world import World
from chain.units import TimeUs


def _describe_condition(probe: Probe, holds: str = "", says: str = "") -> str:
    return fill_template(says, probe) if evaluate(holds, probe) else ""


def _describe_puzzle(probe: Probe, holds: str = "", says: str = "", page: str = "", boxes: Boxes = NONE) -> str:  # noqa: ARG001  # the page reads them
    return _describe_condition(probe, holds, says)


MEASURED_GOALS: Final[Mapping[str, Callable[..., str]]] = {"condition": _describe_condition, "puzzle": _describe_puzzle}
"""The goals that an author writes as conditions. They take a ``Probe``."""
Goal = Mapping[str, str | int | dict[str, str]]
GOALS: Final[Mapping[str, Callable[..., str]]] = {
    **MEASURED_GOALS,
    "payment": describe_payment,
    **FIRST_EDITION_GOALS,
}


@cache
def _get_parameters(name: str) -> Mapping[str, Parameter]:
    return signature(GOALS[name], annotation_format=Format.FORWARDREF).parameters


def read_defaults(goal: Goal) -> dict[str, object]:
    """Return the parameters that a goal may have, with their defaults. Raises InvalidInput if it doesn't exist."""
    name = goal.get("is", "")
    if not isinstance(name, str) or name not in GOALS:
        raise InvalidInput("goal.is", name, choices=GOALS, is_key=True)
    parameters = _get_parameters(name).values()
    own = (parameter for parameter in parameters if parameter.kind != parameter.KEYWORD_ONLY)
    return {parameter.name: parameter.default for parameter in own if parameter.default is not parameter.empty}


def read_parameter(goal: Goal, key: str) -> str | int | Boxes:
    """Return a goal's parameter in the type that it needs: a number with or without quotes. Raises InvalidInput."""
    defaults = read_defaults(goal)
    value = goal[key]
    if key not in defaults:
        raise InvalidInput("key", key, ", ".join(defaults) or "no parameters", choices=defaults)
    kind = type(defaults[key])
    if kind is int and isinstance(value, str) and re.fullmatch(r"-?[0-9]{1,18}", value):
        return int(value)
    if kind is str and isinstance(value, int):
        return str(value)
    if type(value) is not kind:
        phrase = {int: "a whole number", str: "text"}.get(kind, "a table of texts")
        raise InvalidInput(
            key, value, {int: "a whole number", str: "a text"}.get(kind, "a table of texts"), phrase=phrase, is_key=True
        )
    return value


def is_personal(goal: Goal) -> bool:
    """Return whether each person in a class can reach a goal."""
    return "node" in _get_parameters(str(goal["is"]))


def evaluate_goal(goal: Goal, world: World, since_us: TimeUs, at_us: TimeUs, **owner: int) -> str:
    """Return what happened if the goal is reached at a moment; otherwise an empty string.

    ``node`` is for personal goals in a class: its owner must have reached the goal.
    """
    return probe_goal(goal, Probe(world, since_us, at_us), **owner)


def probe_goal(goal: Goal, probe: Probe, **owner: int) -> str:
    """Return what ``evaluate_goal`` returns, for a probe, which may also have the learner's fields."""
    parameters = {key: value for key, value in goal.items() if key != "is"}
    describe = GOALS[str(goal["is"])]
    if goal["is"] in MEASURED_GOALS:
        return describe(probe, **parameters)
    return describe(probe.world, probe.since_us, probe.at_us, **parameters, **owner)
