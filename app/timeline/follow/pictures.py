"""The pictures of a journey: its stages, the map, and the way from the mempool into the chain."""

from collections import Counter
from collections.abc import Collection
from typing import Final

import numpy as np

from app.base.formatting import format_coins, format_span
from app.base.glyphs import BLOCK, FINAL, PAYMENT
from app.base.journey_models import Heading, RailStop
from app.base.models import ChainPicture, MapKey, MapView, Pulse
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_node_finalized, list_node_heads
from app.run.blocks.tree import build_intake, build_tree, list_followers
from app.run.payments.action_words import describe_action
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.payments.transaction_words import find_token_payment, has_no_effect, name_cancelled
from app.timeline.follow.journey import Journey, Stage, measure_wave
from app.timeline.follow.wording import get_wording, name_stages
from app.views.network.map import MAX_FLIGHTS, MAX_TRAILS, NetworkPresenter, build_pulses, iter_hops
from chain.consensus.block_tree import BlockRecord
from chain.network.propagation import Spread
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import Address, NodeId, TimeUs

MAX_ASKED_NODES: Final = 64
"""In larger networks, nodes are not asked one by one whether they have dropped it, or consider it final."""
SHOWN_HEIGHTS: Final = 24
"""More blocks than the widest screen shows."""
NEWS_CONFIRMATIONS: Final = 2
"""Until a new block has more, the one that had the transaction and lost stays in view."""
_MARKS: Final = {
    "unaware": ("●", "stale"),
    "mempool": (PAYMENT, "payment"),
    "dropped": ("✗", "bad"),
    "block": (BLOCK, "canonical"),
    "final": (FINAL, "key"),
}


def build_heading(holders: Holders, view: TransactionView) -> Heading:
    """Return who does what."""
    signed = view.signed
    if cancelled := name_cancelled(view, holders):
        return Heading(holders.describe(signed.sender), f"cancel {cancelled}", "", "", signed.id.hex())
    if payment := find_token_payment(view):
        recipient = holders.describe(payment.other)
        return Heading(holders.describe(signed.sender), recipient, str(payment.tokens), "", signed.id.hex())
    action = signed.transaction.action
    phrase = describe_action(action, holders)
    is_payment = bool(action.get_payments())
    return Heading(
        sender=holders.describe(signed.sender),
        target=phrase.object if is_payment else f"{phrase.verb} {phrase.object}",
        amount=format_coins(action.amount, holders.ledger, 4) if action.amount else "",
        memo=phrase.note if is_payment else "",
        digest=signed.id.hex(),
    )


def build_stops(world: World, journey: Journey) -> tuple[RailStop, ...]:
    """Return the stages, each with the time after the signature at which it began."""
    stops = []
    signed_us = journey.view.submission.submitted_us
    is_undecided = not journey.view.confirmations and bool(world.consensus.depth or journey.view.obstacle)
    reached = min(journey.stage, Stage.BLOCK) if is_undecided else journey.stage
    for stage, name in name_stages(world).items():
        start_us = journey.starts_us.get(stage)
        time = f"+{format_span(start_us - signed_us)}" if start_us is not None and start_us > signed_us else ""
        if journey.dead_end and stage == journey.stage + 1:
            stops.append(RailStop(journey.dead_end, "failed"))
        elif stage is Stage.BLOCK and has_no_effect(journey.view):
            stops.append(RailStop("failed", "failed", time))
        elif stage > reached or (stage is Stage.SPREADING and journey.view.nodes_reached == 1):
            stops.append(RailStop(name, "ahead"))
        elif stage is Stage.FINAL:
            stops.append(RailStop(name, "final", time))
        else:
            is_current = stage is reached and not journey.dead_end
            stops.append(RailStop(name, "current" if is_current else "done", time))
    return tuple(stops)


# The map -------------------------------------------------------------------------------------------------------------


def build_map(presenter: NetworkPresenter, journey: Journey, glow_us: int, *, has_links: bool) -> MapView:
    """Return the map with nothing on it but this transaction, its block, and what each node knows of them."""
    world = presenter.world
    at_us = journey.at_us
    network = presenter.build_network(at_us)
    states = _list_states(world, journey)
    nodes = tuple(node._replace(mark=_MARKS[state]) for node, state in zip(network.nodes, states, strict=True))
    counts = Counter(states[node] for node in world.network.links.get_online(at_us).tolist())
    words = {"block": "in a block", "final": get_wording(world).final}
    keys = (
        MapKey(*mark, f"{words.get(state, state)} {counts[state]}") for state, mark in _MARKS.items() if counts[state]
    )
    view = MapView(
        nodes=nodes,
        links=tuple(link for link in network.links if has_links or link.is_cut),
        offline=network.offline,
        keys=tuple(keys),
    )
    record = journey.view.record
    if record is None or journey.dead_end or journey.stage is Stage.FINAL:
        return view
    if journey.block is None:
        return _add_wave(view, record.spread, "payment", at_us)
    if journey.view.confirmations > 1:
        return view._replace(pulses=build_pulses(world, at_us, glow_us))
    return _add_wave(view, world.spreads[journey.block.hash], "carrier", at_us)


def _add_wave(view: MapView, spread: Spread, kind: str, at_us: int) -> MapView:
    """Add the hops of a propagation: those under way, and the trails of the others."""
    wave = measure_wave(spread)
    reached = np.flatnonzero((spread.arrival <= at_us) & (spread.parent >= 0)).tolist()
    trails = tuple((spread.parent_of(node), node) for node in reached[:: 1 + len(reached) // MAX_TRAILS])
    if at_us >= wave.last_us:
        return view._replace(trails=trails)
    flights = [hop for hop in iter_hops(spread, kind, at_us) if spread.arrival_us(hop.target) <= wave.last_us]
    ring = Pulse(spread.origin, 2 * (at_us - wave.start_us) / (wave.last_us - wave.start_us))
    return view._replace(trails=trails, flights=tuple(flights[:MAX_FLIGHTS]), pulses=(ring,))


def _list_states(world: World, journey: Journey) -> list[str]:
    """Return what each node knows, as a key of ``_MARKS``."""
    record = journey.view.record
    if record is None:
        return ["unaware"] * world.node_count
    at_us = journey.at_us
    states = ["mempool" if arrival_us <= at_us else "unaware" for arrival_us in record.spread.arrival.tolist()]
    if journey.dead_end:
        for node, state in enumerate(states):
            if state == "mempool" and _has_dropped(world, record, NodeId(node), at_us):
                states[node] = "dropped"
    blocks = [world.tree.records[index] for index in record.blocks]
    blocks = [block for block in blocks if block.published_us <= at_us]
    if not blocks:
        return states
    for node, head in enumerate(list_node_heads(world, at_us)):
        followed = next((block for block in blocks if is_ancestor(world, block, head)), None)
        if followed is not None:
            states[node] = "final" if _is_final_for(world, journey, node, followed) else "block"
        elif journey.block is not None and not journey.view.confirmations and journey.block.known_us[node] <= at_us:
            states[node] = "block"  # a proposal, which is nobody's head until it is decided
    return states


def _has_dropped(world: World, record: TransactionRecord, node: NodeId, at_us: TimeUs) -> bool:
    if world.node_count > MAX_ASKED_NODES:
        return True
    return TransactionViews(world, at_us, node).get(record).is_void


def _is_final_for(world: World, journey: Journey, node: int, block: BlockRecord) -> bool:
    if world.node_count > MAX_ASKED_NODES:
        return journey.stage is Stage.FINAL and block is journey.block
    return block.height <= get_node_finalized(world, node, journey.at_us).height


# From the mempool into the chain -------------------------------------------------------------------------------------


def build_chain(world: World, journey: Journey, paid: Collection[Address] = ()) -> ChainPicture:
    """Return the mempool of the transaction's node, and all branches up to its newest confirmation.

    Blocks that pay an account in ``paid`` are marked as the user's.
    """
    view = journey.view
    at_us = journey.at_us
    mine = () if view.record is None else (view.record,)
    end_us = TimeUs(journey.starts_us.get(Stage.FINAL, at_us))  # later blocks are not part of the journey
    head = get_canonical(world, at_us)
    top = min(head.height, get_canonical(world, end_us).height) if end_us < at_us else head.height
    is_current = top == head.height
    low = top - SHOWN_HEIGHTS
    blocks = build_tree(world, at_us, low=low, high=top + SHOWN_HEIGHTS if is_current else top, mine=mine, paid=paid)
    is_loss_recent = view.undecided_block is None and view.confirmations <= NEWS_CONFIRMATIONS
    carrier = view.lost_block if view.lost_block is not None and is_loss_recent else journey.block
    if carrier is not None and carrier.height <= low:
        high = min(carrier.height, low - 1)
        blocks = (*build_tree(world, at_us, low=carrier.height - 1, high=high, mine=mine, paid=paid), *blocks)
    return ChainPicture(
        blocks=blocks,
        followers=list_followers(world, at_us) if is_current else (),
        intake=build_intake(world, view.submission.origin, at_us, mine) if is_current else None,
        anchor=None if carrier is None else carrier.height,
        undone=view.lost_block.hash.hex() if view.lost_block is not None and view.is_undone else "",
    )
