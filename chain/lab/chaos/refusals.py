"""A refused command changes nothing: the whole state of the run is compared, not only its digest."""

from contextlib import suppress
from types import FunctionType
from typing import Any, Final

import numpy as np
from nacl.hashlib import blake2b

from chain.consensus.base import Rules
from chain.errors import CommandRefused
from chain.lab.chaos.violation import Violation
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.snapshot import read_snapshot, write_snapshot

CACHES: Final = {
    "Ledger": ("_blocks", "_built", "_checkpoints", "_executions", "_recent"),
    "TransactionTable": ("_is_shared",),
    "Tally": ("_stacks",),
}
"""By class, the attributes that reading or copying may change. In ``Rules``, which are pure, all of them may."""


def give_command(simulation: Simulation, command: c.Command, is_checked: bool = True) -> None:
    """Give a command. If it is refused, check that it has left the run as it was."""
    if not is_checked or _is_routine(command):
        with suppress(CommandRefused):
            simulation.submit(command)
        return
    before = _write(simulation)
    try:
        simulation.submit(command)
    except CommandRefused as error:
        after = _write(simulation)
        if after != before and (path := _find_change(read_snapshot(before)[0], read_snapshot(after)[0], {})):
            name = command.__struct_config__.tag
            message = f"{name} was refused ({error.message}), but has changed {'.'.join(filter(None, path))}"
            raise Violation("refusal", message) from None


def _is_routine(command: c.Command) -> bool:
    """Return whether a command is one that plans give by the dozen, and that no run refuses. Snapshots take time."""
    match command:
        case c.Partition(where="", groups=[_]) | c.Heal(fault=0):
            return True
        case c.SetLag(extra_us=extra_us):
            return extra_us >= 0
    return isinstance(command, c.SubmitTransaction)


def _write(simulation: Simulation) -> bytes:
    simulation.compute_digest()  # takes in the notes that were put off
    return write_snapshot(simulation)


def _find_change(before: Any, after: Any, seen: dict[tuple[int, int], object]) -> list[str]:
    """Return the path to a value that differs, if any. Equal states can have different pickles."""
    if type(before) is not type(after):
        return [""]
    if isinstance(before, np.ndarray):
        return [] if np.array_equal(before, after) else [""]
    if isinstance(before, int | float | str | bytes | set | frozenset | type | FunctionType | None):
        return [] if before == after else [""]
    if before is after or isinstance(before, Rules) or (id(before), id(after)) in seen:
        return []
    seen[id(before), id(after)] = before, after  # keeps their ids from being used again
    old = _get_parts(before)
    new = _get_parts(after)
    if list(old) != list(new):
        return [""]
    for name, part in old.items():
        if path := _find_change(part, new[name], seen):
            return [str(name), *path]
    return []


def _get_parts(value: Any) -> dict[Any, Any]:
    if isinstance(value, dict):
        return value
    if isinstance(value, list | tuple):
        return dict(enumerate(value))
    if isinstance(value, blake2b):
        return {"digest": value.digest()}
    slots = [name for kind in type(value).__mro__ for name in getattr(kind, "__slots__", ()) if name != "__weakref__"]
    names = sorted({*slots, *getattr(value, "__dict__", ())} - set(CACHES.get(type(value).__name__, ())))
    return {name: getattr(value, name, None) for name in names} or {"": value.__reduce_ex__(4)[1:3]}
