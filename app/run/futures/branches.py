"""Futures of a run: where they diverge, and how they differ."""

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from app.base.formatting import format_clock
from app.run.blocks.known_chain import KnownChain
from app.run.commands.command_words import describe_recorded
from app.run.names import name_run
from app.run.session import Session
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.joining import Joining
from chain.simulation.report import compute_blocks, compute_report
from chain.simulation.world import World
from chain.units import TimeUs

LABELS = {
    "blocks.canonical": "height",
    "blocks.stale": "stale blocks",
    "blocks.interval_mean_seconds": "seconds a block",
    "reorgs.count": "reorgs",
    "transactions.confirmed": "payments confirmed",
    "transactions.pending": "payments waiting",
    "energy_kwh": "energy, kWh",
}
"""Labels of the compared report values."""


class Divergence(NamedTuple):
    """The point at which two futures diverge."""

    time_us: TimeUs
    reason: str
    """The commands that made the difference, each with the name of its run. May be empty."""


def find_parting(one: Session, other: Session) -> Divergence:
    """Return when two futures diverge, and why."""
    histories = [session.simulation.history for session in (one, other)]
    index = _count_shared_events(*(bytes(history.short_digests) for history in histories))
    if reasons := list(_find_reasons((one, other), index)):
        first_us = min(time_us for time_us, _ in reasons)
        return Divergence(TimeUs(first_us), " ".join(reason for time_us, reason in reasons if time_us == first_us))
    next_us = [history.records[index].time_us for history in histories if index < len(history.records)]
    return Divergence(min(next_us, default=min(one.now_us, other.now_us)), "")


def _count_shared_events(one: bytes, other: bytes) -> int:
    """Return how many events two histories share at their start, given their short digests."""
    size = SHORT_DIGEST_BYTES
    length = min(len(one), len(other))
    for offset in range(0, length, size):
        if one[offset : offset + size] != other[offset : offset + size]:
            return offset // size
    return length // size


def _find_reasons(sessions: Iterable[Session], start: int) -> Iterator[tuple[int, str]]:
    """Yield each run's first command after the given number of events."""
    for session in sessions:
        records = session.simulation.history.records
        found = next((index for index in range(start, len(records)) if records[index].kind == "command"), None)
        if found is not None:
            yield (
                records[found].time_us,
                f"In “{name_run(session)}”: {describe_recorded(session, found, session.now_us)}",
            )


def compare(futures: tuple[Session, Session]) -> list[tuple[str, ...]]:
    """Return the differences between the networks as rows: a label and the value in each future."""
    reports = [_measure(future) for future in futures]
    rows = [("time", *(format_clock(future.now_us) for future in futures))]
    rows += [(label, *(_show(report.get(key)) for report in reports)) for key, label in LABELS.items()]
    return [(label, one, other) for label, one, other in rows if one != other or label in ("time", "height")]


def _measure(future: Session) -> dict[str, Any]:
    world = future.simulation.world
    return _flatten(compute_report(future.simulation)) | {"blocks.stale": count_stale(world)}


def count_stale(world: World) -> int:
    """Return the stale blocks of a run's report, without those of a branch that may still win."""
    chain = KnownChain(world, world.now_us)
    statuses = [chain.get_status(world.tree.records[index]) for index in chain.contending]
    stale: int = compute_blocks(world, Joining(world).list_chain())["stale"]
    return stale - statuses.count("undecided")


def _flatten(report: dict[str, Any], prefix: str = "") -> dict[str, Any]:
    flat: dict[str, Any] = {}
    for key, value in report.items():
        flat |= _flatten(value, f"{prefix}{key}.") if isinstance(value, dict) else {prefix + key: value}
    return flat


def _show(value: float | None) -> str:
    return "–" if value is None else f"{value:,.2f}".removesuffix(".00")
