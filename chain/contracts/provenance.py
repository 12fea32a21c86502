"""Provenance of goods: reads the events of ``library/supply_chain.vy`` as a graph of batches.

A batch is either made, or derived from batches that are used up in the process; in between it changes hands. The
contract emits an event for each step, so the logs alone are enough to trace a batch from the field to the shop.

Invariant: parents have lower numbers than their children, so ascending numbers are in chronological order.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any, Final, NamedTuple

from chain.contracts.abi import Abi
from chain.contracts.evm.message import Log
from chain.units import Address

NOTHING: Final[Mapping[int, BatchHistory]] = {}


class HandOver(NamedTuple):
    """A transfer of a batch."""

    time_us: int
    giver: Address
    receiver: Address


@dataclass(frozen=True, slots=True)
class BatchHistory:
    """The history and state of a batch."""

    number: int
    product: str
    quantity: int
    """In the unit of the product."""
    maker: Address
    """The account that made, split or merged it."""
    time_us: int
    """Time of creation."""
    parents: tuple[int, ...] = ()
    """Batches that it was split or merged from. Empty for a newly made batch."""
    hand_overs: tuple[HandOver, ...] = ()
    """In chronological order."""
    offered_to: Address | None = None
    """The receiver of a pending transfer."""
    is_used: bool = False
    """Whether another batch was derived from it."""
    is_retired: bool = False
    recall: str | None = None
    """Reason of its own recall, or None."""

    @property
    def holder(self) -> Address:
        """Return the current or last holder."""
        return self.hand_overs[-1].receiver if self.hand_overs else self.maker

    @property
    def is_live(self) -> bool:
        """Return whether the goods still exist: neither used for another batch nor retired."""
        return not (self.is_used or self.is_retired)


def read_batches(abi: Abi, logs: Iterable[tuple[int, Log]]) -> dict[int, BatchHistory]:
    """Return the batches by number, from the contract's logs in order, each with its time in µs."""
    decoded = ((time_us, abi.decode_log(log)) for time_us, log in logs)
    return replay_batches((time_us, found[0].name, found[1]) for time_us, found in decoded if found)


def replay_batches(
    events: Iterable[tuple[int, str, Mapping[str, Any]]], before: Mapping[int, BatchHistory] = NOTHING
) -> dict[int, BatchHistory]:
    """Return the batches by number, from decoded events in order: (time in µs, name, values).

    With the batches of earlier events in ``before``, only later events are needed.
    """
    batches = dict(before)
    for time_us, name, values in events:
        if "batch" in values:
            _apply_event(batches, time_us, name, values)
    return batches


def _apply_event(batches: dict[int, BatchHistory], time_us: int, name: str, values: Mapping[str, Any]) -> None:
    number = values["batch"]
    if name == "Made":
        batches[number] = BatchHistory(
            number=number,
            product=values["product"],
            quantity=values["quantity"],
            maker=values["maker"],
            time_us=time_us,
        )
    elif name == "Derived":
        _derive(batches, time_us, number, parent=values["parent"], quantity=values["quantity"])
    elif name == "Offered":
        receiver = values["receiver"] if any(values["receiver"]) else None
        batches[number] = replace(batches[number], offered_to=receiver)
    elif name == "Handed":
        passed = HandOver(time_us, values["giver"], values["receiver"])
        batch = batches[number]
        batches[number] = replace(batch, hand_overs=(*batch.hand_overs, passed), offered_to=None)
    elif name == "Retired":
        batches[number] = replace(batches[number], is_retired=True, offered_to=None)
    elif name == "Recalled":
        batches[number] = replace(batches[number], recall=values["reason"])


def _derive(batches: dict[int, BatchHistory], time_us: int, number: int, parent: int, quantity: int) -> None:
    source = batches[parent]
    batch = batches.get(number, BatchHistory(number, source.product, quantity, source.holder, time_us))
    batches[number] = replace(batch, parents=(*batch.parents, parent))
    batches[parent] = replace(source, is_used=True, offered_to=None)


def get_lineage(batches: Mapping[int, BatchHistory], number: int) -> tuple[int, ...]:
    """Return a batch and all its ancestors, in chronological order."""
    found = {number}
    open_ends = [number]
    while open_ends:
        new = [parent for parent in batches[open_ends.pop()].parents if parent not in found]
        found.update(new)
        open_ends += new
    return tuple(sorted(found))


def get_descendants(batches: Mapping[int, BatchHistory], number: int) -> tuple[int, ...]:
    """Return a batch and all its descendants, in chronological order."""
    found = {number}
    for other in sorted(batches):
        if not found.isdisjoint(batches[other].parents):
            found.add(other)
    return tuple(sorted(found))


def find_recall(batches: Mapping[int, BatchHistory], number: int) -> BatchHistory | None:
    """Return the recalled batch that blocks this one (itself or an ancestor), or None."""
    return next((batches[n] for n in get_lineage(batches, number) if batches[n].recall is not None), None)
