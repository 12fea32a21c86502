"""Supply chain: the route of a batch from field to shop, or the reach of a recall."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.base.formatting import format_count, plural
from app.base.models import Line, NamedValue, Tone
from app.base.text import cut, fit
from app.run.cache import per_world
from app.views.contracts.picture import DOWN, LEFT, RIGHT, UP, Picture
from app.views.contracts.reader import ContractReader, EmittedEvent, Story
from chain.contracts.provenance import BatchHistory, find_recall, get_descendants, get_lineage, replay_batches
from chain.units import MINUTE, Address

OPENING: Final = "The authority is deploying the batch registry and licensing three farms."
CAVEAT: Final = "The chain records what people enter. It can't know whether a label is true."
RECALL_SHOWN_US: Final = 4 * MINUTE
"""How long to show the reach of a recall instead of a batch's route."""
BOX: Final = 17
GUTTER: Final = 2
ROWS: Final = 3
"""Height of a box."""
MAX_COLUMNS: Final = 4
STATES: Final[dict[str, Tone]] = {
    "recalled": "bad",
    "sold": "good",
    "used": "text",
    "on offer": "pending",
    "live": "accent",
}
SENTENCES: Final = {
    "Made": "{maker} registered a harvest of {quantity} kg of {product}: batch #{batch}.",
    "Offered": "{holder} offers batch #{batch} to {receiver}, who must confirm receipt.",
    "Handed": "{receiver} confirmed that batch #{batch} came from {giver}.",
    "Recalled": "{who} recalled batch #{batch} from {maker}: {reason}. The recall affects {count}, {left}.",
    "mixed": "{maker} mixed batches {parents} into batch #{batch}: {quantity} kg of {product}.",
    "split": "{maker} split batch {parents} into {parts} parts.",
    "sold": "{holder} sold batch #{batch}, which can be traced back to the field.",
    "withdrawn": "{holder} withdrew batch #{batch} from sale because #{cause} was recalled.",
}
_known = per_world(list[tuple[list[EmittedEvent], dict[int, BatchHistory]]])
"""Events and batches from the last call, so that only new events need processing."""


class SupplyHistory(NamedTuple):
    """The batches, their events and the reach of recalls."""

    events: list[EmittedEvent]
    batches: dict[int, BatchHistory]
    stopped: frozenset[int]
    """Batches affected by a recall."""
    sold: frozenset[int]
    """Batches retired before any recall affected them. Later ones were withdrawn."""


def build_story(reader: ContractReader) -> Story:
    events = reader.list_events("supply_chain")
    batches = _read_batches(reader, events)
    if not batches:
        return Story("The registry is open and the farms are licensed; nothing has been harvested yet.")
    recalls = [event for event in events if event.name == "Recalled"]
    reached = frozenset(number for event in recalls for number in get_descendants(batches, event.values["batch"]))
    past = SupplyHistory(events, batches, reached, _find_sold(events, batches))
    is_recent = bool(recalls) and reader.at_us - recalls[-1].time_us < RECALL_SHOWN_US
    chosen = recalls[-1].values["batch"] if is_recent else _choose(past)
    shown = get_descendants(batches, chosen) if is_recent else get_lineage(batches, chosen)
    what = "Everything that batch" if is_recent else "Route of batch"
    heading: Line = (
        (f"{what} #{chosen}{' went into' if is_recent else ' from the field'}", "strong"),
        (f" · {batches[chosen].product}", "muted"),
    )
    return Story(
        headline=_build_headline(reader, past, recalls if is_recent else []),
        fields=_build_fields(past, recalls),
        drawing=(heading, *draw_batches(reader, past, shown)),
        small_drawing=(heading, *draw_batches(reader, past, shown, rows=1)),
        main_fields=(),
    )


def _read_batches(reader: ContractReader, events: list[EmittedEvent]) -> dict[int, BatchHistory]:
    """Return all batches, updating the cached ones if the events only continue them."""
    known = _known(reader.world)
    old, batches = known[0] if known else ([], {})
    is_further = len(old) <= len(events) and (not old or events[len(old) - 1] is old[-1])
    new = events[len(old) :] if is_further else events
    batches = replay_batches(
        ((event.time_us, event.name, event.values) for event in new), batches if is_further else {}
    )
    known[:] = [(events, batches)]
    return batches


def _find_sold(events: list[EmittedEvent], batches: dict[int, BatchHistory]) -> frozenset[int]:
    stopped = set[int]()
    sold = set[int]()
    for event in events:
        if event.name == "Recalled":
            stopped.update(get_descendants(batches, event.values["batch"]))
        elif event.name == "Retired" and event.values["batch"] not in stopped:
            sold.add(event.values["batch"])
    return frozenset(sold)


def _build_fields(past: SupplyHistory, recalls: list[EmittedEvent]) -> tuple[NamedValue, ...]:
    live = [batch for batch in past.batches.values() if batch.is_live]
    left = sum(past.batches[number].is_live for number in sorted(past.stopped))
    products = sorted({batch.product for batch in past.batches.values()})
    product_fields = []
    for product in products:
        batches = [batch for batch in live if batch.product == product]
        quantity = sum(batch.quantity for batch in batches)
        note = plural(len(batches), "live batch", "live batches")
        product_fields.append(NamedValue(product, product, f"{format_count(quantity)} kg", "strong", note=note))
    offered = sum(batch.offered_to is not None for batch in live)
    return (
        *product_fields,
        NamedValue("offer", "on offer", plural(offered, "batch", "batches")),
        NamedValue("sold", "sold", plural(len(past.sold), "batch", "batches"), "good"),
        NamedValue(
            "recalls",
            "recalls",
            format_count(len(recalls)),
            "bad" if recalls else "muted",
            note=recalls[-1].values["reason"] if recalls else "none yet",
        ),
        NamedValue(
            "reached",
            "recall reach",
            plural(len(past.stopped), "batch", "batches"),
            "warning" if left else "text",
            note=f"{left} still on sale" if left else "none on sale",
        ),
    )


def _choose(past: SupplyHistory) -> int:
    """Return the batch sold last, or the one with the longest lineage."""
    for event in reversed(past.events):
        if event.name == "Retired" and event.values["batch"] not in past.stopped:
            return int(event.values["batch"])
    return max(past.batches, key=lambda number: (len(get_lineage(past.batches, number)), number))


def _build_headline(reader: ContractReader, past: SupplyHistory, recalls: list[EmittedEvent]) -> str:
    last = (recalls or past.events)[-1]
    batches = past.batches
    if "batch" not in last.values:
        return reader.fill_template("{maker} is now licensed to register batches.", last)
    batch = batches[last.values["batch"]]
    key = last.name
    more = {"maker": batch.maker, "quantity": batch.quantity, "product": batch.product}
    if key == "Recalled":
        reached = get_descendants(batches, batch.number)
        left = sum(batches[number].is_live for number in reached)
        more["count"] = plural(len(reached), "batch", "batches")
        more["left"] = f"{left} of them still on sale" if left else "none of them still on sale"
        if sold := len(past.sold.intersection(reached)):
            more["left"] = f"{more['left']}; {sold} had already been sold"
    elif key == "Derived":
        key = "mixed" if len(batch.parents) > 1 else "split"
        more["parents"] = " and ".join(f"#{parent}" for parent in batch.parents)
        more["parts"] = sum(other.parents == batch.parents for other in batches.values())
    elif key == "Retired":
        cause = find_recall(batches, batch.number)
        key, more["cause"] = ("sold", 0) if cause is None else ("withdrawn", cause.number)
    return reader.fill_template(SENTENCES[key], last, **more)


# The drawing ------------------------------------------------------------------------------------------------------


def draw_batches(
    reader: ContractReader, past: SupplyHistory, shown: Sequence[int], rows: int = ROWS
) -> tuple[Line, ...]:
    """Draw a box or a single row per batch, in columns by the number of splits and mixes, connected by lines."""
    positions = compute_layout(past.batches, shown, rows)
    middles = {number: (column, y + rows // 2) for number, (column, y) in positions.items()}
    picture = Picture()
    for is_stopped in (False, True):  # recalled batches last, so that their red lines stay on top
        for number, middle in middles.items():
            for parent in past.batches[number].parents:
                if parent in positions and (number in past.stopped) == is_stopped:
                    _draw_way(picture, middles[parent], middle, "bad" if is_stopped else "muted")
    draw = _draw_batch if rows == ROWS else _write_batch
    for number, (column, y) in positions.items():
        draw(reader, picture, past, batch=past.batches[number], x=column * (BOX + GUTTER), y=y)
    return picture.get_lines()


def compute_layout(
    batches: dict[int, BatchHistory], shown: Sequence[int], height: int = ROWS
) -> dict[int, tuple[int, int]]:
    """Return the column and top row of each batch. Parents are left of their children, and boxes don't overlap.

    The fullest column is laid out first, in order of lineage; the other columns align with it. Only the newest columns
    are shown.
    """
    depths: dict[int, int] = {}
    keys: dict[int, tuple[int, ...]] = {}
    for number in shown:  # parents have smaller numbers than their children
        parents = [parent for parent in batches[number].parents if parent in depths]
        depths[number] = 1 + max((depths[parent] for parent in parents), default=-1)
        keys[number] = (*min((keys[parent] for parent in parents), default=()), number)
    first = max(0, max(depths.values()) - MAX_COLUMNS + 1)
    columns = [[n for n in shown if depths[n] == depth] for depth in range(first, max(depths.values()) + 1)]
    anchor = max(range(len(columns)), key=lambda index: len(columns[index]))
    rows = {n: index * height for index, n in enumerate(sorted(columns[anchor], key=keys.__getitem__))}
    for column in (*range(anchor - 1, -1, -1), *range(anchor + 1, len(columns))):
        wanted = {n: _get_middle(batches, rows, n) for n in columns[column]}
        free = 0
        for number in sorted(columns[column], key=lambda n: (wanted[n], keys[n])):
            rows[number] = max(free, wanted[number])
            free = rows[number] + height
    return {n: (depths[n] - first, rows[n]) for n in shown if n in rows}


def _get_middle(batches: dict[int, BatchHistory], rows: dict[int, int], number: int) -> int:
    """Return the mean row of the connected batches that already have one."""
    joined = [rows[row] for row in rows if row in batches[number].parents or number in batches[row].parents]
    return sum(joined) // len(joined) if joined else 0


def _draw_way(picture: Picture, source: tuple[int, int], target: tuple[int, int], tone: Tone) -> None:
    """Connect the right edge of one box to the left edge of the next."""
    x = target[0] * (BOX + GUTTER) - GUTTER
    start = source[1]
    end = target[1]
    if source[0] + 1 != target[0]:
        return  # no line across several columns; the number in the box identifies the parent
    top, bottom = sorted((start, end))
    for y in range(top, bottom + 1):
        picture.join(x, y, UP * (y > top) | DOWN * (y < bottom) | LEFT * (y == start) | RIGHT * (y == end), tone)
    picture.put(x + 1, end, "▸", tone)


def _describe_state(past: SupplyHistory, batch: BatchHistory) -> tuple[str, Tone]:
    if batch.number in past.sold:
        state = "sold"
    elif batch.number in past.stopped and (batch.is_live or batch.is_retired or batch.recall is not None):
        state = "recalled"
    elif batch.is_used:
        state = "used"
    elif batch.offered_to is not None:
        state = "on offer"
    else:
        state = "live"
    tone = "bad" if batch.number in past.stopped else STATES[state]
    return "withdrawn" if state == "recalled" and batch.is_retired else state, tone


def _write_batch(
    reader: ContractReader, picture: Picture, past: SupplyHistory, batch: BatchHistory, x: int, y: int
) -> None:
    """Draw a batch in one row: with who used it, or else with what has become of it."""
    word, tone = _describe_state(past, batch)
    if word == "used":
        holder = batch.hand_overs[-1].receiver if batch.hand_overs else batch.maker
        word = reader.name(Address(holder))
    text = cut(f" #{batch.number} {word} ", BOX)
    picture.put(x, y, text.ljust(BOX, "─") if batch.is_used else text, tone)


def _draw_batch(
    reader: ContractReader, picture: Picture, past: SupplyHistory, batch: BatchHistory, x: int, y: int
) -> None:
    word, tone = _describe_state(past, batch)
    title = f"╭ #{batch.number} {batch.quantity} kg "
    picture.put(x, y, f"{title:─<{BOX - 1}}╮", tone)
    picture.put(x, y + 1, f"│{fit(_describe_hands(reader, batch), BOX - 2)}│", tone)
    picture.put(x, y + 2, f"╰{f' {word} ':─>{BOX - 3}}─╯", tone)


def _describe_hands(reader: ContractReader, batch: BatchHistory) -> str:
    """Return the last two holders, which is all that fits into a box."""
    hands = [batch.maker, *(over.receiver for over in batch.hand_overs)]
    if batch.offered_to is not None:
        hands.append(batch.offered_to)
    return "→".join(reader.name(Address(hand)) for hand in hands[-2:])
