"""What a run records of a fault: its command and its words, its target and its duration.

The world keeps these records without knowing what a fault does. That is in ``fault_base`` and ``fault_kinds``.
"""

import re
from dataclasses import dataclass, field
from typing import ClassVar, Final

import msgspec
import numpy as np

from chain.network.placement import SLUGS
from chain.network.regions import NAMES
from chain.network.topology import IntArray, Mask
from chain.simulation.command_base import BaseCommand
from chain.units import NEVER, TimeUs

_LOCATION_NAMES: Final = {slug: NAMES[region] for slug, region in SLUGS.items()} | {
    "half": "half of the nodes",
    "minority": "fewer than half of the nodes",
    "all": "all nodes",
    "bridge": "half of the nodes",
}


class FaultCommand(BaseCommand, frozen=True, omit_defaults=True):
    """A fault as a command, and what is said about it."""

    EFFECT: ClassVar[str] = "disturbed"
    """What the fault does, for captions. Fields may be inserted, as in ``{percent}``."""
    ENDING: ClassVar[str] = "as before"
    """The situation after it has ended."""
    FORMS: ClassVar[dict[str, str]] = {}
    """How numbers are written in the text form, by field, such as ``{}%``."""

    def get_where(self) -> str:
        """Return the location as it is typed; empty if the fault has none."""
        return ""

    def describe_effect(self, is_over: bool) -> str:
        """Return the effect, or that it has ended, without the location."""
        template = self.ENDING if is_over else self.EFFECT
        return template.format_map(msgspec.structs.asdict(self))

    def describe(self, is_over: bool = False) -> str:
        """Return the location and the effect, or that it has ended: ``Europe: cut off from the others …``."""
        effect = self.describe_effect(is_over)
        where = self.get_where()
        return f"{describe_location(where)}: {effect}" if where else effect


@dataclass(frozen=True, slots=True, eq=False)
class ActiveFault:
    """A fault with its target and duration, also after its end."""

    number: int
    """From 1."""
    command: FaultCommand
    nodes: tuple[int, ...]
    """The affected nodes. Empty for faults of links."""
    links: Mask
    """The links it closes or disturbs."""
    since_us: TimeUs
    until_us: int = NEVER
    """When it ended, or NEVER while it is active."""
    rate_before: int = 0
    """For a change of traffic: the rate of payments between people before it, per 1000 s."""
    sides: IntArray = field(default_factory=lambda: np.zeros(0, np.int64))
    """Label per node. A partition separates nodes with different labels."""


def describe_location(where: str) -> str:
    """Return a location in words: ``Europe``, ``half of the nodes``."""
    for word, name in _LOCATION_NAMES.items():
        where = re.sub(rf"\b{word}\b", name, where)
    return where
