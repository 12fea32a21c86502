"""The faults that a run was given, in a form that another run of its scenario can repeat."""

from collections.abc import Iterable
from typing import NamedTuple

from chain.simulation import commands as c
from chain.simulation.fault_base import find_active
from chain.simulation.fault_record import ActiveFault
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs


class FaultStep(NamedTuple):
    """A command that begins or ends a fault."""

    time_us: TimeUs
    command: c.Command
    ended: ActiveFault | None = None
    """The single fault that it heals. Its number differs in a run that lacks an earlier fault."""


def begins_fault(command: c.Command) -> bool:
    """Return whether a command causes a fault, including those that a node's page offers."""
    if isinstance(command, c.SetLag | c.SetLinkLag):
        return command.extra_us > 0
    return isinstance(command, c.Fault | c.StopNode | c.CutNode | c.CutLink | c.HoldMessages)


def ends_fault(command: c.Command) -> bool:
    """Return whether a command ends one or more faults."""
    if isinstance(command, c.SetLag | c.SetLinkLag):
        return command.extra_us == 0
    return isinstance(command, c.Heal | c.StartNode | c.ReconnectNode | c.OpenLink)


def get_healed_number(command: c.Command) -> int:
    """Return the number of the single fault that a command heals, or else 0."""
    return command.fault if isinstance(command, c.Heal) else 0


def plan_faults(world: World, entries: Iterable[c.CommandEntry]) -> list[FaultStep]:
    """Return the faults and endings among a run's commands. The world must have reached those that are healed."""
    faults = {fault.number: fault for fault in world.faults}
    return [
        FaultStep(entry.time_us, entry.command, faults.get(get_healed_number(entry.command)))
        for entry in entries
        if begins_fault(entry.command) or ends_fault(entry.command)
    ]


def apply_step(simulation: Simulation, step: FaultStep) -> bool:
    """Apply a step now. Return False if it heals a fault that this run doesn't have. Raises CommandRefused."""
    if step.ended is None:
        simulation.submit(step.command)
        return True
    for fault in find_active(simulation.world):
        if fault.since_us == step.ended.since_us and fault.command == step.ended.command:
            simulation.submit(c.Heal(fault.number))
            return True
    return False
