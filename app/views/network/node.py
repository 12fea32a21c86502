"""A node at a point in time: its status, peers, mempool and recent events.

Everything is shown from the node's own view, including its rewards. Hash rates are always current because no history is
kept. Lag is derived from the command history.
"""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from functools import partial
from typing import Final, NamedTuple

from app.base.entities import Entity, Kind
from app.base.formatting import (
    format_amount,
    format_clock,
    format_clock_seconds,
    format_coins,
    format_count,
    format_delay,
    format_hashes,
    format_span,
    format_tip,
    name_node,
    plural,
    shorten_hash,
    widen_for_names,
)
from app.base.glyphs import get_sparkline
from app.base.models import Cell, Column, Explanation, Milestone, NamedValue, Table, Tone
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_node_finalized, get_node_head, get_node_tip, name_block
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.run.commands.command_words import describe_recorded
from app.run.faults.byzantine import list_twins
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import explain_transaction
from app.run.protocols.presentation import describe_role, get_hash_rate, get_power
from app.run.session import Session
from app.views.network.permissions import build_reading_field
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Counted
from chain.consensus.validators import HasKeyring
from chain.ledger.fees import compute_effective_tip
from chain.network.regions import REGIONS, YEARS
from chain.node.transaction_records import TransactionRecord
from chain.simulation.commands import SetLag
from chain.simulation.joining import is_voted
from chain.simulation.payees import find_payee
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.simulation.wrong_clocks import compute_skews_us, is_waiting, list_waiting_blocks
from chain.units import HOUR, MILLISECOND, NodeId, TimeUs

MAX_EVENTS: Final = 80
"""Maximum number of events listed."""
_LOOK_BACK_BLOCKS: Final = 40
_LOOK_BACK_TRANSACTIONS: Final = 120
_LOOK_BACK_RECORDS: Final = 400
_WINDOWS: Final = 8
_WINDOW_BLOCKS: Final = 10


class Peer(NamedTuple):
    """A peer of a node."""

    node: int
    city: str
    latency_us: int
    """Mean message latency, including lag."""
    state: str
    """``open``, ``cut``, ``offline``, ``closed`` if only this node is offline, ``held`` if messages are held back, or
    ``new`` if found during a partition."""
    head: str
    """The peer's head: ``#812``."""


def describe_node(world: World, node: int) -> str:
    """Return a node's name, location and role: ``n07 · Frankfurt · miner``."""
    location = world.network.places[node]
    number = f" (n{node:02d})" if node in world.setup.node_names.names else ""  # refusals and files have it
    return f"{name_node(world, node)}{number} · {location.city} · {describe_role(world, node)}"


def build_fields(
    simulation: Simulation, node: int, at_us: TimeUs, own: Collection[bytes] = ()
) -> tuple[NamedValue, ...]:
    """Return a summary of a node. ``own`` are the user's addresses."""
    world = simulation.world
    has_final_line = world.consensus.traits.counted is Counted.UNKNOWN
    tip = get_node_tip(world, node, at_us)
    head = tip if has_final_line else get_node_head(world, node, at_us)
    age = f"{format_span(at_us - head.published_us)} old" if head.height else "the first block"
    return (
        _build_state(world, node, at_us),
        NamedValue("head", "head", f"{name_block(world, head, at_us)} {shorten_hash(head.hash)}", "strong", note=age),
        *_iter_clock(world, node, at_us),
        _build_final(world, node, at_us) if has_final_line else _build_hash_rate(world, node, at_us),
        *_iter_twins(world, node, at_us),
        _build_mempool(world, node, at_us, tip),
        _build_peers(simulation, node, at_us),
        _build_rewards(world, node, at_us),
        *_iter_payee(world, node, at_us, own),
    )


def _build_state(world: World, node: int, at_us: TimeUs) -> NamedValue:
    if not world.network.links.is_online(node, at_us):
        return NamedValue("state", "state", "○ switched off", "warning", has_why=True)
    if (reading := build_reading_field(world, node, at_us)) is not None:
        return reading
    best = get_canonical(world, at_us)
    head = get_node_head(world, node, at_us)
    shared = world.tree.get_fork_point(best, head)
    final = get_node_finalized(world, node, at_us)
    is_for_good = shared is best or is_voted(world)  # otherwise it may just be on the losing side of a split
    if is_for_good and world.tree.get_fork_point(best, final) is not final:
        return NamedValue("state", "state", "✕ final on another branch", "bad", has_why=True)
    if shared is not best:
        late = best.height - head.height
        forked = " · forked" if head is not shared else ""
        text = f"◆ {plural(late, 'block')} behind{forked}" if late > 0 else "◆ on another branch"
        return NamedValue("state", "state", text, "warning", has_why=True)
    return NamedValue("state", "state", "● up to date", "good", has_why=True)


def _iter_clock(world: World, node: int, at_us: TimeUs) -> Iterator[NamedValue]:
    """Yield how wrong a node's clock is, and which blocks wait for it."""
    skew_us = int(compute_skews_us(world, at_us)[node]) if world.skews_us else 0
    if skew_us:
        direction = "fast" if skew_us > 0 else "slow"
        yield NamedValue("clock", "clock", f"{format_span(abs(skew_us))} {direction}", "warning")
    waiting = list_waiting_blocks(world, node, at_us)
    if not waiting:
        return
    first = min(waiting, key=lambda record: record.block.header.time_us)
    blocks = plural(len(waiting), "block") if len(waiting) > 1 else name_block(world, first, at_us)
    ahead = f"dated {format_span(first.block.header.time_us - at_us - skew_us)} ahead"
    yield NamedValue(
        "waiting", "waiting", f"for its clock: {blocks}", "warning", note=ahead, entity=Entity("block", first.hash)
    )


def _build_final(world: World, node: int, at_us: TimeUs) -> NamedValue:
    final = get_node_finalized(world, node, at_us)
    if not final.height:
        return NamedValue("final", "final", "nothing", "muted")
    return NamedValue("final", "final", f"{name_block(world, final, at_us)} {shorten_hash(final.hash)}", "final")


def _iter_twins(world: World, node: int, at_us: TimeUs) -> Iterator[NamedValue]:
    for host, original in list_twins(world, at_us).items():
        if node == original:
            yield NamedValue("twin", "twin", f"runs beside {name_node(world, host)}", "attack")
        elif node == host:
            yield NamedValue("guest", "hosts", f"a twin of {name_node(world, original)}", "warning")


def _build_hash_rate(world: World, node: int, at_us: TimeUs) -> NamedValue:
    if isinstance(world.consensus.rules, HasKeyring):
        return _build_part(world, node)
    rates = [get_hash_rate(world, other, at_us) for other in range(world.node_count)]
    total = sum(rates)
    if not rates[node]:
        return NamedValue("hashrate", "hash rate", "does not mine", "muted")
    share = f"{100 * rates[node] / total:.1f} % {get_sparkline(_count_found(world, node, at_us))}"
    return NamedValue("hashrate", "hash rate", share, note=f"{format_hashes(rates[node])}/s")


def _build_part(world: World, node: int) -> NamedValue:
    """Return a node's role under protocols without mining."""
    note = "c for details"
    if not get_power(world, node):
        return NamedValue("role", "role", "only follows", "muted", note=note)
    return NamedValue("role", "role", describe_role(world, node), note=note)


def _count_found(world: World, node: int, at_us: TimeUs) -> list[int]:
    """Return how many blocks the node found in each of the latest windows of blocks, oldest first."""
    stop = world.tree.count_published(at_us)
    origins = [record.origin for record in world.tree.records[max(1, stop - _WINDOWS * _WINDOW_BLOCKS) : stop]]
    return [
        origins[start : start + _WINDOW_BLOCKS].count(NodeId(node)) for start in range(0, len(origins), _WINDOW_BLOCKS)
    ]


def _build_mempool(world: World, node: int, at_us: TimeUs, head: BlockRecord) -> NamedValue:
    mempool = world.view(node, at_us).compute_mempool(head)
    waiting = [*mempool.pending, *(hindrance.signed for hindrance in mempool.queued)]
    size = sum(signed.size_bytes for signed in waiting)
    return NamedValue("mempool", "mempool", f"{format_count(len(waiting))} tx · {size / 1000:.1f} kB")


def _build_peers(simulation: Simulation, node: int, at_us: TimeUs) -> NamedValue:
    peers = build_peers(simulation, node, at_us)
    connected = sum(peer.state in CONNECTED for peer in peers)
    others = Counter(peer.state for peer in peers if peer.state not in CONNECTED)
    parts = [f"{connected} open", *(f"{count} {state}" for state, count in sorted(others.items()))]
    if lag_us := get_lag_us(simulation, node, at_us):
        parts.append(f"+{format_span(lag_us)} lag")
    return NamedValue("peers", "peers", " · ".join(parts), "warning" if connected < len(peers) or lag_us else "text")


def _build_rewards(world: World, node: int, at_us: TimeUs) -> NamedValue:
    count, earned = get_index(world).get_node_earnings(node, get_node_head(world, node, at_us))
    return NamedValue("rewards", "rewards", f"{plural(count, 'block')} · {format_coins(earned, world.setup.ledger, 3)}")


def _iter_payee(world: World, node: int, at_us: TimeUs, own: Collection[bytes]) -> Iterator[NamedValue]:
    payee = find_payee(world, at_us)
    if payee is not None and payee.node == node:
        name = "you" if payee.address in own else Holders(world).describe(payee.address)
        since = f"since {format_clock_seconds(payee.since_us)}"  # the rewards above include those before
        yield NamedValue("payee", "mines for", name, "accent", note=since, entity=Entity("address", payee.address))


# Peers -----------------------------------------------------------------------------------------------------------


def build_peers(simulation: Simulation, node: int, at_us: TimeUs) -> tuple[Peer, ...]:
    """Return the node's peers, nearest first."""
    world = simulation.world
    links = world.network.links
    peers = []
    for index, ends in enumerate((*links.topology.links, *links.get_new_links(at_us))):
        if node not in ends:
            continue
        other = ends[1] if ends[0] == node else ends[0]
        if links.is_open(index, at_us):
            state = "held" if _is_held(world, node, other, at_us) else "open"
        elif not links.is_online(other, at_us):
            state = "offline"
        else:
            state = "cut" if links.is_online(node, at_us) else "closed"
        state = "new" if state == "open" and index >= len(links.topology.links) else state
        lag_us = get_lag_us(simulation, node, at_us) + get_lag_us(simulation, other, at_us)
        latency_us = _get_latency_us(world, node, other) + lag_us
        head = name_block(world, get_node_head(world, other, at_us), at_us)
        peers.append(
            Peer(node=other, city=world.network.places[other].city, latency_us=latency_us, state=state, head=head)
        )
    return tuple(sorted(peers, key=lambda peer: (peer.latency_us, peer.node)))


def _is_held(world: World, node: int, other: int, at_us: TimeUs) -> bool:
    """Return whether messages between two nodes are being held back, in either direction."""
    return any(
        sender in hold.senders and receiver in hold.receivers
        for hold in world.network.holds
        if hold.after_us <= at_us < hold.release_us
        for sender, receiver in ((node, other), (other, node))
    )


def _get_latency_us(world: World, node: int, other: int) -> int:
    parameters = world.network.parameters
    if parameters.delay_model != "regions":
        return parameters.delay_us
    one, two = (REGIONS.index(world.network.places[end].region) for end in (node, other))
    return YEARS[parameters.year].latency_ms[one][two] * MILLISECOND


def get_lag_us(simulation: Simulation, node: int, at_us: TimeUs) -> int:
    """Return the delay added to a node by the latest command."""
    history = simulation.world.history
    given = [
        (history.records[index].time_us, command)
        for index, command in history.commands.items()
        if isinstance(command, SetLag)
    ]
    lags = [command.extra_us for time_us, command in given if time_us <= at_us and command.node == node]
    return lags[-1] if lags else 0


CONNECTED: Final = ("open", "new")
NEW_PEER: Final = (
    "This link was opened because a partition or offline nodes would otherwise have left this side of the network "
    "disconnected. It closes when that fault ends. Links that you cut yourself are not replaced."
)
HELD_PEER: Final = "The link is open, but messages from one of these nodes to the other are being held back."
CLOSED_PEER: Final = "This peer is running, but the link is closed because the node that you are viewing is offline."
_PEER_STATES: Final = {
    "closed": Explanation("The link is closed", "", (), CLOSED_PEER),
    "new": Explanation("A new peer", "", (), NEW_PEER),
    "held": Explanation("Messages are held back", "", (), HELD_PEER),
}
_CLOSED_GLYPHS: Final = {"cut": "✕", "offline": "○", "closed": "✕", "held": "❚"}
_PEER_COLUMNS: Final = (
    Column("peer", 5),
    Column("place", 11, is_flexible=True),
    Column("latency", 8, "right", kind="quantity"),
    Column("head", 6, "right", kind="integer"),
    Column("state", 9, kind="sentence"),
)


def build_peers_table(simulation: Simulation, node: int, at_us: TimeUs) -> Table[Peer]:
    """Return the node's peers. Closed links have no latency."""

    def build_row(peer: Peer) -> tuple[Cell, ...]:
        if peer.state in CONNECTED:
            latency = format_span(peer.latency_us)
            state = Cell(f"● {peer.state}", "good")
        else:
            latency = "–"
            state = Cell(f"{_CLOSED_GLYPHS[peer.state]} {peer.state}", "bad")
        return (
            Cell(name_node(simulation.world, peer.node), "strong"),
            Cell(peer.city),
            Cell(latency),
            Cell(peer.head, "muted"),
            state,
        )

    peers = build_peers(simulation, node, at_us)
    return Table(
        title="Peers",
        columns=widen_for_names(simulation.world, _PEER_COLUMNS, "peer"),
        items=peers,
        build_row=build_row,
        name_entity=lambda peer: Entity("node", peer.node),
        empty="no peers",
        explain=lambda peer: _PEER_STATES.get(peer.state),
    )


# Its mempool -----------------------------------------------------------------------------------------------------

_MEMPOOL_COLUMNS: Final = (
    Column("#", 3, "right", kind="quantity"),
    Column("tx", 9),
    Column("amount", 9, "right", is_flexible=True, kind="quantity"),
    Column("tip/gas", 7, "right", kind="cost"),
    Column("state", 8, kind="sentence"),
)


def build_mempool_table(world: World, node: int, at_us: TimeUs) -> Table[int]:
    """Return the node's pending transactions by tip, then the queued ones with the reason."""
    view = world.view(node, at_us)
    head = view.get_head()
    mempool = view.compute_mempool(head)
    base_fee = world.ledger.next_base_fee(head.hash)
    waiting = [*mempool.pending, *(queued.signed for queued in mempool.queued)]
    views = TransactionViews(world, at_us, NodeId(node))

    def build_row(index: int) -> tuple[Cell, ...]:
        signed = waiting[index]
        transaction = waiting[index].transaction
        tip = compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, base_fee)
        return (
            Cell(str(index + 1)),
            Cell(shorten_hash(signed.id), "strong"),
            Cell(format_amount(transaction.action.amount, world.setup.ledger, 3)),
            Cell(format_tip(tip, world.setup.ledger)),
            Cell("pending", "pending") if index < len(mempool.pending) else Cell("queued ?", "warning"),
        )

    return Table(
        title="Its mempool",
        columns=_MEMPOOL_COLUMNS,
        items=range(len(waiting)),
        build_row=build_row,
        name_entity=lambda index: Entity("transaction", waiting[index].id),
        empty="The mempool is empty",
        explain=lambda index: explain_transaction(views, waiting[index].id, f"tx {waiting[index].id.hex()[:4]} waits"),
        is_ranked=True,
    )


# Recent events ---------------------------------------------------------------------------------------------------


Timed = tuple[int, Callable[[], Milestone]]
"""Virtual time, and a function that describes the event."""


def build_events(session: Session, node: int, at_us: TimeUs, most: int = MAX_EVENTS) -> tuple[Milestone, ...]:
    """Return the node's latest events, newest first."""
    world = session.simulation.world
    seen = [
        *_see_blocks(world, node, at_us),
        *_see_records(session, node, at_us),
        *_see_transactions(world, node, at_us),
    ]
    seen.sort(key=lambda entry: -entry[0])
    return tuple(build_event()._replace(time=_format_moment(time_us)) for time_us, build_event in seen[:most])


def _format_moment(time_us: int) -> str:
    """Return the time with tenths of a second, or with hours and whole seconds after the first hour."""
    clock = format_clock(time_us)
    return clock[-12:-4] if time_us >= HOUR else clock[-9:-2]


def _see_blocks(world: World, node: int, at_us: TimeUs) -> Iterator[Timed]:
    published = world.tree.count_published(at_us)
    known = KnownChain(world, at_us, node)

    def build_milestone(record: BlockRecord, seen_us: int) -> Milestone:
        is_own = record.origin == node
        source = "found" if is_own else f"from {name_node(world, world.spreads[record.hash].parent_of(node))}"
        delay = format_delay(seen_us - record.published_us)
        note = plural(len(record.block.transactions), "tx", "tx") if is_own else delay
        tone: Tone = "good" if is_own else "strong"
        if is_waiting(record, node, at_us):
            note = "too early"
            tone = "warning"
        elif not known.is_on_chain(record):
            tone = "stale" if known.get_status(record) == "lost" else "pending"
        text = f"block {name_block(world, record, at_us)} {source}"
        return Milestone(mark="", time="", text=text, tone=tone, note=note, entity=Entity("block", record.hash))

    for record in world.tree.records[max(1, published - _LOOK_BACK_BLOCKS) : published]:
        if (seen_us := int(record.arrival_us[node])) <= at_us:
            yield seen_us, partial(build_milestone, record, seen_us)


def _see_transactions(world: World, node: int, at_us: TimeUs) -> Iterator[Timed]:
    records = world.transactions.records
    stop = records.count_submitted(at_us)

    def build_milestone(record: TransactionRecord, seen_us: int) -> Milestone:
        is_own = record.origin == node
        source = "submitted" if is_own else f"from {name_node(world, record.spread.parent_of(node))}"
        delay = "" if is_own else format_delay(seen_us - record.submitted_us)
        entity = Entity("transaction", record.id)
        return Milestone(
            mark="", time="", text=f"tx {record.id.hex()[:4]} {source}", tone="muted", note=delay, entity=entity
        )

    for record in records[max(0, stop - _LOOK_BACK_TRANSACTIONS) : stop]:
        if (seen_us := record.spread.arrival_us(node)) <= at_us:
            yield seen_us, partial(build_milestone, record, seen_us)


def _build_command_event(session: Session, index: int, at_us: TimeUs) -> Milestone:
    return Milestone("", "", describe_recorded(session, index, at_us), "accent")


def _see_records(session: Session, node: int, at_us: TimeUs) -> Iterator[Timed]:
    """Yield the refusals and commands in the node's history."""
    world = session.simulation.world
    records = world.history.records
    events = get_index(world).events
    stop = bisect_right(records, at_us, key=lambda record: record.time_us)
    for index in events[bisect_left(events, stop - _LOOK_BACK_RECORDS) : bisect_left(events, stop)]:
        record = records[index]
        if record.node != node:
            continue
        if record.kind == "command":
            yield record.time_us, partial(_build_command_event, session, index, at_us)
            continue
        kinds: dict[str, tuple[str, Kind]] = {
            "refused-transaction": ("tx", "transaction"),
            "refused-block": ("block", "block"),
        }
        what, kind = kinds.get(record.kind, ("command", None))
        name = f"{what} {record.subject.hex()[:4]}".strip()
        why = Explanation(f"{name} was refused by {name_node(world, node)}", record.rule, (), record.reason)
        entity = Entity(kind, record.subject) if kind is not None else None
        text = f"{name} refused: {record.rule.partition('/')[2]}"
        yield record.time_us, partial(Milestone, "", "", text, "bad", entity=entity, why=why)
