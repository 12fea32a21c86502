"""An author's conditions and texts on cards, each computed once for a state of the step."""

from typing import Any

import msgspec

from app.course.subjects.subject import Moment


class Sentence(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A sentence below the figure."""

    text: str
    """With measurements."""
    when: str = ""
    """A condition; without one, it always applies."""


def measure(moment: Moment, condition: str) -> Any:
    """Return the value of a condition. Raises InvalidInput."""
    return moment.remember(("when", condition, *_identify(moment)), lambda: moment.measure(condition))


def fill(moment: Moment, template: str) -> str:
    """Return a text with its measurements. Raises InvalidInput."""
    return moment.remember(("text", template, *_identify(moment)), lambda: moment.fill(template))


def _identify(moment: Moment) -> tuple[object, ...]:
    """Return all that a measurement depends on."""
    probe = moment.probe
    return probe.at_us, len(probe.world.history.commands), *probe.fields.items()
