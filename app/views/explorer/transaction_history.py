"""The timeline on a transaction's page: submission, propagation, blocks, reorganizations and confirmations."""

from collections.abc import Iterator

import numpy as np

from app.base.entities import Entity
from app.base.formatting import (
    format_clock,
    format_delay,
    format_span,
    name_maker,
    name_node,
    plural,
    shorten_hash,
)
from app.base.models import Milestone, Tone
from app.run.blocks.heads import name_block
from app.run.blocks.index import get_index
from app.run.payments.transaction_view import Move, TransactionView, TransactionViews
from app.run.payments.transaction_words import has_no_effect, name_own_node, name_reason
from app.run.protocols.finality import get_promise
from app.views.explorer.block import Times
from app.views.explorer.status import Status
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.joining import is_voted
from chain.simulation.safety import counts_signers
from chain.simulation.world import World
from chain.units import NEVER, TimeUs

Timed = tuple[int, Milestone]
"""Virtual time and event. What has yet to happen has the time NEVER."""


def build_history(world: World, record: TransactionRecord, status: Status, at_us: TimeUs) -> tuple[Milestone, ...]:
    """Return submission, propagation, inclusion and confirmations, followed by pending steps."""
    start_us = record.submitted_us
    origin = Milestone("●", format_clock(start_us), f"submitted to {name_node(world, record.origin)}", "strong")
    reach = _list_reach(record.spread.arrival, start_us, at_us)
    steps = [*reach, *_iter_blocks(record, status), *_list_end(world, status)]
    return (origin, *(step for _, step in sorted(steps, key=lambda step: step[0])))


def _date(time_us: int, mark: str, text: str, tone: Tone, *, note: str = "", block: BlockRecord | None = None) -> Timed:
    clock = format_clock(time_us) if time_us < NEVER else ""
    step = Milestone(mark, clock, text, tone, note=note)
    return time_us, step if block is None else step._replace(entity=Entity("block", block.hash))


def _list_reach(arrival_us: Times, start_us: TimeUs, at_us: TimeUs) -> list[Timed]:
    """Return when it reached the first peer, half of the nodes, and all nodes."""
    nodes = len(arrival_us)
    times = np.sort(arrival_us)
    steps: list[Timed] = []
    for count, text in ((2, "reached its first peer"), ((nodes + 1) // 2, "reached half of the nodes"), (nodes, "")):
        if not 2 <= count <= nodes or (steps and count == 2):
            continue
        time_us = int(times[count - 1])
        if time_us > at_us:
            known = int(np.count_nonzero(arrival_us <= at_us))
            steps.append(_date(NEVER, "◔", f"on {known} of {nodes} nodes so far", "pending"))
            break
        mark, words = ("│", text) if count < nodes else ("●", f"reached all {nodes} nodes")
        steps.append(_date(time_us, mark, words, "text", note=format_delay(time_us - start_us)))
    return steps


def _list_end(world: World, status: Status) -> list[Timed]:
    """Return the current status and pending steps."""
    view = status.view
    if view.block is not None:
        joined_us = view.moves[-1].time_us
        steps = _list_confirmations(world, view, view.block) or [_date(NEVER, "✓", status.words, "good")]
        if view.is_at_risk:
            steps.append(_date(NEVER, "▲", "not final on the main chain", "warning"))
        return [_date(joined_us, "✖", "failed: only the fee is paid", "bad"), *steps] if has_no_effect(view) else steps
    if view.is_waiting:
        waiting = "waiting for a block" if view.undecided_block is None else "waiting for a decision"
        text = waiting if view.obstacle is None else f"{waiting}: {name_reason(view.obstacle)}"
        return [_date(NEVER, "◌", text, status.tone)]
    return [_date(NEVER, "✗", status.words, "bad", note=status.meaning)]


def _list_confirmations(world: World, view: TransactionView, block: BlockRecord) -> list[Timed]:
    """Return the confirmations up to the final one."""
    depth = world.consensus.depth if world.consensus.rules.finality is Finality.DEPTH else 0
    if not depth or counts_signers(world):
        return [_build_decision(world, view)]
    joined_us = view.moves[-1].time_us  # until then, its blocks confirmed nothing
    branch = get_index(world).get_branch(view.observer.head)
    steps = []
    for count in range(2, min(depth, view.confirmations) + 1):
        on_top = branch[block.height + count - 1]
        is_final = count == depth
        text = f"{count} confirmations" + (" · final by depth" if is_final else "")
        mark = "✔" if is_final else "│"
        tone: Tone = "final" if is_final else "text"
        time_us = max(view.observer.known.get_known_us(on_top), joined_us)
        steps.append(_date(time_us, mark, text, tone, note=f"#{on_top.height}", block=on_top))
    missing = depth - view.confirmations
    if missing > 0:
        steps.append(_date(NEVER, "◌", f"final by depth after {plural(missing, 'more block')}", "pending"))
    return steps


def _build_decision(world: World, view: TransactionView) -> Timed:
    """Return whether a block is final, for protocols in which this does not depend on depth alone."""
    promise = get_promise(world)
    if (final_us := view.final_us) is not None:
        return _date(final_us, "✔", promise.final, "final")
    return _date(NEVER, "◌", promise.waits, "pending")


def _iter_blocks(record: TransactionRecord, status: Status) -> Iterator[Timed]:
    """Yield each block that included it, and what became of that block in the network and at its node."""
    network = status.view.in_network
    own = status.view.at_node
    known = network.observer.known
    world = known.world
    followed = {move.block.index for move in (*network.moves, *own.moves)}
    for block in filter(known.knows, (world.tree.records[index] for index in record.blocks)):
        title = f"block {name_block(world, block, known.at_us)}"
        note = f"after {format_span(block.published_us - record.submitted_us)}"
        yield _date(
            block.published_us, "■", f"in {title} by {name_maker(world, block)}", "good", note=note, block=block
        )
        if known.get_status(block) in ("proposed", "undecided"):
            yield _date(NEVER, "◌", f"{title} is undecided", "pending")
        elif block.index not in followed:  # that happened at no one moment, so it has a place but no time
            outcome = "stayed out of the main chain" if known.has_joined(block) else "was a failed proposal"
            yield block.published_us, Milestone("□", "", f"{title} {outcome}", "stale")
    for number, move in enumerate(network.moves):
        is_usual = move.time_us == move.block.published_us or (not number and is_voted(world))
        if not is_usual:
            yield _build_move(network, move, "the main chain")
    for move in own.moves:
        yield _build_move(own, move, f"{name_own_node(own, is_yours=status.is_yours)}'s chain")


def _build_move(view: TransactionView, move: Move, chain: str) -> Timed:
    observer = view.observer
    name = name_block(observer.world, move.block, observer.at_us)
    if move.is_joining:
        return _date(move.time_us, "■", f"block {name} joined {chain}", "good")
    then = TransactionViews(observer.world, move.time_us, observer.node)
    is_undone = observer.node is not None and then.get(view.submission).block is None
    text = f"undone: {name} left {chain}" if is_undone else f"block {name} left {chain}"
    note = f"reorg to #{then.head.height} {shorten_hash(then.head.hash)}"
    return _date(move.time_us, "□", text, "stale", note=note, block=then.head)
