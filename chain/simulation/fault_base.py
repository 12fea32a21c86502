"""What all faults have in common: their base classes, and the state that they share.

The faults themselves are in ``fault_kinds``. ``faults`` begins and ends them.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cache
from typing import Annotated, ClassVar, Protocol, runtime_checkable

import msgspec
import numpy as np
from msgspec import inspect

from chain.errors import InvalidInput
from chain.network.placement import BRIDGE
from chain.network.topology import IntArray, Mask
from chain.simulation.fault_record import ActiveFault, FaultCommand
from chain.simulation.partitions import FaultTarget, find_node_target
from chain.simulation.signer import Signer
from chain.simulation.world import World
from chain.units import DAY, NEVER, parse_span


@dataclass(slots=True)
class LinkEffects:
    """The combined effect of all active faults on the links."""

    closed: Mask
    """Per link."""
    loss_percent: IntArray
    """Per link."""
    link_delay_us: IntArray
    node_delay_us: IntArray
    """Added to everything that a node sends or receives."""
    sides: IntArray
    """Label per node. Nodes with different labels cannot reach each other."""

    @property
    def delays_us(self) -> IntArray:
        """The delays of all links, followed by those of all nodes."""
        return np.concatenate([self.link_delay_us, self.node_delay_us])

    def separate(self, fault: ActiveFault) -> None:
        """Close the links of a fault, and split the network into its sides."""
        self.closed |= fault.links
        _, new_sides = np.unique(fault.sides, return_inverse=True)
        pairs = self.sides.astype(np.int64) * len(new_sides) + new_sides  # NumPy sorts rows far more slowly
        _, self.sides = np.unique(pairs, return_inverse=True)


class Fault(FaultCommand, frozen=True):
    """Base of all faults. One that is no ``PassingFault`` only begins, and is never listed as active."""

    HAS_SIGNED_SPANS: ClassVar[bool] = False
    """Whether its own spans of time may be negative."""

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:  # noqa: ARG003  # for overrides
        """Return whether menus offer the fault for a location."""
        return where != BRIDGE

    def check_spans(self) -> None:
        """Check the fault's own text fields, which are spans of time. Raises InvalidInput."""
        for parameter in get_parameters(type(self)):
            if isinstance(parameter.type, inspect.StrType):
                text = getattr(self, parameter.name)
                span_us = abs(read_span(text)) if self.HAS_SIGNED_SPANS else parse_span(text)
                _check_span(parameter.name, text, span_us, DAY)

    def find_target(self, world: World) -> FaultTarget:
        """Return the nodes and links that the fault would affect. Raises InvalidInput."""
        return find_node_target(world, self.get_where() or "all")

    def find_refusal(self, world: World) -> str | None:
        """Return why the fault cannot happen in this run, if so."""
        return None

    def begin(self, world: World, fault: ActiveFault) -> None:
        """Take effect on nodes and people."""

    def end(self, world: World, fault: ActiveFault) -> None:
        """Undo ``begin``, except for what other active faults still cause."""

    def on_timer(self, world: World, fault: ActiveFault) -> None:
        """Act at a time that the fault has scheduled, while it is active."""

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        """Add the effect on links. Called anew whenever any fault begins or ends, so there is nothing to undo."""

    def get_stopped(self, fault: ActiveFault) -> tuple[int, ...]:
        """Return the nodes that stay off as long as the fault is active, even if another one ends."""
        return ()


class PassingFault(Fault, frozen=True, kw_only=True):
    """Base of faults that end when healed or after a set time."""

    duration: str = msgspec.field(default="", name="for")
    """Duration such as ``2m``. If empty, the fault lasts until it is healed."""

    def check_spans(self) -> None:
        """Check the duration too."""
        super().check_spans()
        if self.duration:
            _check_span("duration", self.duration, parse_span(self.duration), NEVER)


class LocalFault(PassingFault, frozen=True, kw_only=True):
    """Base of faults with a location."""

    where: str = ""
    """Nodes and regions such as ``europe n03``, ``minority``, ``all``, ``half`` (default); links as ``europe-asia``."""
    team: Annotated[int, msgspec.Meta(ge=0)] = 0
    """The team that pays for it in a war game, from 1."""

    def get_where(self) -> str:
        """Return the location, by default half of the nodes."""
        return self.where or "half"


@cache
def get_parameters(kind: type) -> tuple[inspect.Field, ...]:
    """Return the fields that a kind of fault adds to its location and duration."""
    described = inspect.type_info(kind)
    assert isinstance(described, inspect.StructType)
    return tuple(parameter for parameter in described.fields if parameter.name not in LocalFault.__struct_fields__)


def read_span(text: str) -> int:
    """Return a duration in µs, which may be negative. Raises InvalidInput."""
    return -parse_span(text[1:]) if text.startswith("-") else parse_span(text)


def _check_span(name: str, text: str, span_us: int, max_us: int) -> None:
    if not 1 <= span_us <= max_us:
        limit = " and at most a day" if max_us == DAY else ""
        sentence = f"The time must be longer than zero{limit}."
        raise InvalidInput(name, text, "a span of up to a day, but not 0", sentence=sentence)


def find_faults(world: World, at_us: int) -> list[ActiveFault]:
    """Return the faults that are active at a given time."""
    return [fault for fault in world.faults if fault.since_us <= at_us < fault.until_us]


def find_active(world: World) -> list[ActiveFault]:
    """Return the faults that have not ended."""
    return find_faults(world, NEVER - 1)


def get_command(fault: ActiveFault) -> Fault:
    """Return the command of a fault, with its effects."""
    assert isinstance(fault.command, Fault)
    return fault.command


def end_fault(world: World, fault: ActiveFault) -> None:
    """End a fault and undo its effect on nodes and people. The caller refreshes the links."""
    world.faults[fault.number - 1] = replace(fault, until_us=world.now_us)
    get_command(fault).end(world, fault)


def find_stopped(world: World) -> set[int]:
    """Return the nodes that active faults keep switched off."""
    return {node for fault in find_active(world) for node in get_command(fault).get_stopped(fault)}


def restart_nodes(world: World, nodes: Iterable[int]) -> None:
    """Switch nodes on, except those that an active fault keeps off."""
    stopped = find_stopped(world)
    for node in nodes:
        world.switch_node(node, is_online=node not in stopped)


@runtime_checkable
class Payers(Protocol):
    """An actor that simulates payments between people."""

    signers: tuple[Signer, ...]
    per_1000_s: int

    def set_rate(self, world: World, per_1000_s: int) -> None:
        """Set the number of payments per 1000 virtual seconds."""


def get_payers(world: World) -> list[Payers]:
    """Return the actors that simulate payments between people."""
    return [actor for actor in world.actors if isinstance(actor, Payers)]
