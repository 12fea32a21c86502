"""The list of a run's history records, and the page of a single record."""

from bisect import bisect_right
from typing import Final

from app.base.entities import Entity, Kind
from app.base.formatting import (
    format_clock,
    format_count,
    insert_names,
    name_node,
    plural,
    shorten_hash,
    widen_for_names,
)
from app.base.models import Cell, Column, Explanation, NamedValue, Table
from app.base.text import clean, clean_lines
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.views.explorer.block import build_refused_fields
from app.views.explorer.model import Listing, NotThere, Page
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs

_EVENT_COLUMNS: Final = (
    Column("when", 13, "right", kind="quantity"),
    Column("what", 20),
    Column("node", 5),
    Column("about", 9),
    Column("detail", 20, is_flexible=True, kind="sentence"),
)
_EVENT_TONES: Final = {"refused": "bad", "command": "accent", "block": "text", "transaction": "muted"}


def build_event_list(simulation: Simulation, _holders: Holders, at_us: TimeUs) -> Listing:
    records = simulation.history.records
    count = bisect_right(records, at_us, key=lambda record: record.time_us)

    def build_row(index: int) -> tuple[Cell, ...]:
        record = records[index]
        tone = _EVENT_TONES.get(record.kind.partition("-")[0], "warning")
        return (
            Cell(format_clock(record.time_us), "muted"),
            Cell(record.kind.replace("-", " "), tone),  # type: ignore[arg-type]
            Cell(name_node(simulation.world, record.node) if record.node >= 0 else "all", "muted"),
            Cell(shorten_hash(record.subject) if record.subject else ""),
            Cell(clean(insert_names(simulation.world, record.describe()), 120), "muted"),
        )

    fields = (
        NamedValue("events", "events", format_count(count)),
        NamedValue(
            "digest", "digest", simulation.history.compute_digest().hex(), "muted", note="for the whole run so far"
        ),
    )
    title = f"Events {format_count(count)}"
    newest_first = range(count - 1, -1, -1)
    table = Table(
        title=title,
        columns=widen_for_names(simulation.world, _EVENT_COLUMNS, "node"),
        items=newest_first,
        build_row=build_row,
        name_entity=lambda index: Entity("event", index),
        empty="Nothing has happened yet",
        is_newest_first=True,
    )
    meaning = (
        "This lists every record in the run's history, in order. Two runs with the same records have the same digest."
    )
    return Listing(f"● {plural(count, 'event')}", meaning, fields, table)


def build_event_page(simulation: Simulation, _holders: Holders, index: int, at_us: TimeUs) -> Page | NotThere:
    """Return the page of a history record."""
    records = simulation.history.records
    if not 0 <= index < len(records) or records[index].time_us > at_us:
        return NotThere(
            f"Event {index + 1}", f"This event had not happened by {format_clock(at_us)}. Go forward in time."
        )
    record = records[index]
    why = explain_event(simulation.world, index)
    title = record.kind.replace("-", " ")
    rest = clean_lines(insert_names(simulation.world, record.describe()))
    is_refusal = record.kind.startswith("refused")
    if record.kind.startswith("refused-"):
        fields = build_refused_fields(simulation.world, record, why.rule, why.text)
    else:
        node, where = (
            (name_node(simulation.world, record.node), Entity("node", record.node))
            if record.node >= 0
            else ("everywhere", None)
        )
        fields = (
            NamedValue("time", "time", format_clock(record.time_us), why=_TIME),
            NamedValue("node", "at", node, "accent", entity=where),
            NamedValue("detail", "detail", rest or "–"),
        )
    if record.subject:
        kind = _find_kind(simulation.world, record.subject)
        entity = Entity(kind, record.subject) if kind is not None else None
        fields = (*fields, NamedValue("subject", "about", record.subject.hex(), "accent", entity=entity))
    digest = simulation.history.short_digests[index * 4 : index * 4 + 4].hex()
    note = "first bytes, as of this event"
    has_next = index + 1 < len(records) and records[index + 1].time_us <= at_us
    return Page(
        title=f"Event {format_count(index + 1)}: {title}",
        state=f"{'✗' if is_refusal else '●'} {title}",
        tone="bad" if is_refusal else "accent",
        meaning=why.text,
        fields=(*fields, NamedValue("digest", "run digest", digest, "muted", note=note, why=_DIGEST)),
        tables=(),
        copy=(record.subject.hex() or rest, "what the event is about"),
        explain=lambda: why,
        previous=Entity("event", index - 1) if index else None,
        next=Entity("event", index + 1) if has_next else None,
    )


_TIME: Final = Explanation(
    "When", "", (), "The virtual time of the event. Simultaneous events are listed in order of execution."
)
_DIGEST: Final = Explanation(
    "The digest of the run",
    "",
    (),
    "A hash of every record up to this one. A replay, or the same scenario and seed on another machine, must show "
    "the same digest here; the first event at which it differs is where the two runs diverge.",
)


def explain_event(world: World, index: int) -> Explanation:
    """Return an explanation of a history record, for refusals the rule and its message."""
    record = world.history.records[index]
    title = record.kind.replace("-", " ")
    rest = clean(insert_names(world, record.describe()), 400)
    if record.kind.startswith("refused-") and record.reason:
        return Explanation(title, record.rule, (), clean(insert_names(world, record.reason), 400))
    return Explanation(title, "", (), rest or f"At {format_clock(record.time_us)}.")


def _find_kind(world: World, subject: bytes) -> Kind | None:
    index = get_index(world)
    if world.tree.get(subject) is not None or subject in index.refused_blocks:  # type: ignore[arg-type]
        return "block"
    is_transaction = world.transactions.get(subject) is not None or subject in index.refusals  # type: ignore[arg-type]
    return "transaction" if is_transaction else None
