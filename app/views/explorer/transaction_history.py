"""The timeline on a transaction's page: submission, propagation, blocks, reorganizations and confirmations."""

from bisect import bisect_left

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
from app.run.heads import get_canonical, get_letter, name_block
from app.run.index import get_index
from app.run.protocols.finality import get_promise
from app.run.transaction_view import TransactionView
from app.run.transaction_words import name_reason
from app.views.explorer.block import Times
from app.views.explorer.status import Status
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import TimeUs

Timed = tuple[int, Milestone]
"""Virtual time and event."""


def build_history(world: World, record: TransactionRecord, status: Status, at_us: TimeUs) -> tuple[Milestone, ...]:
    """Return submission, propagation, inclusion and confirmations, followed by pending steps."""
    start_us = record.submitted_us
    origin = Milestone("●", format_clock(start_us), f"submitted to {name_node(world, record.origin)}", "strong")
    reach = _list_reach(record.spread.arrival, start_us, at_us)
    blocks = _list_blocks(world, record, at_us)
    return (origin, *reach, *(step for _, step in blocks), *_list_end(world, status))


def _list_reach(arrival_us: Times, start_us: TimeUs, at_us: TimeUs) -> list[Milestone]:
    """Return when it reached the first peer, half of the nodes, and all nodes."""
    nodes = len(arrival_us)
    times = np.sort(arrival_us)
    steps: list[Milestone] = []
    for count, text in ((2, "reached its first peer"), ((nodes + 1) // 2, "reached half of the nodes"), (nodes, "")):
        if not 2 <= count <= nodes or (steps and count == 2):
            continue
        time_us = int(times[count - 1])
        if time_us > at_us:
            known = int(np.count_nonzero(arrival_us <= at_us))
            steps.append(Milestone("◔", "", f"on {known} of {nodes} nodes so far", "pending"))
            break
        mark, words = ("│", text) if count < nodes else ("●", f"reached all {nodes} nodes")
        steps.append(
            Milestone(
                mark=mark, time=format_clock(time_us), text=words, tone="text", note=format_delay(time_us - start_us)
            )
        )
    return steps


def _build_inclusion(world: World, record: TransactionRecord, block: BlockRecord, at_us: TimeUs) -> Milestone:
    title = name_block(world, block, at_us)
    text = f"in block {title} by {name_maker(world, block)}"
    note = format_span(block.published_us - record.submitted_us)
    clock = format_clock(block.published_us)
    return Milestone(
        mark="■", time=clock, text=text, tone="good", note=f"after {note}", entity=Entity("block", block.hash)
    )


def _list_end(world: World, status: Status) -> list[Milestone]:
    """Return the current status and pending steps."""
    view = status.view
    if view.block is not None:
        steps = _list_confirmations(world, view, view.block)
        steps = steps or [Milestone("✓", format_clock(view.observer.head.published_us), status.words, "good")]
        if view.has_failed:
            return [
                Milestone("✖", format_clock(view.block.published_us), "failed: only the fee is paid", "bad"),
                *steps,
            ]
        return steps
    if view.is_waiting:
        text = "waiting for a block" if view.obstacle is None else f"waiting for a block: {name_reason(view.obstacle)}"
        return [Milestone("◌", "", text, status.tone)]
    return [Milestone(mark="✗", time="", text=status.words, tone="bad", note=status.meaning)]


def _list_confirmations(world: World, view: TransactionView, block: BlockRecord) -> list[Milestone]:
    """Return the confirmations up to the final one."""
    head = view.observer.head
    finality = world.consensus.rules.finality
    depth = world.consensus.depth if finality is Finality.DEPTH else 0
    branch = get_index(world).get_branch(head)
    steps = []
    for count in range(2, min(depth, view.confirmations) + 1):
        on_top = branch[block.height + count - 1]
        is_final = count == depth
        text = f"{count} confirmations" + (" · final by depth" if is_final else "")
        entity = Entity("block", on_top.hash)
        mark = "✔" if is_final else "│"
        tone: Tone = "final" if is_final else "text"
        steps.append(
            Milestone(
                mark=mark,
                time=format_clock(on_top.published_us),
                text=text,
                tone=tone,
                note=f"#{on_top.height}",
                entity=entity,
            )
        )
    if not depth:
        return [_build_decision(world, view)]
    missing = depth - view.confirmations
    if missing > 0:
        steps.append(Milestone("◌", "", f"final by depth after {plural(missing, 'more block')}", "pending"))
    return steps


def _build_decision(world: World, view: TransactionView) -> Milestone:
    """Return whether a block is final, for protocols in which this does not depend on depth."""
    promise = get_promise(world)
    if view.final_us is not None:
        return Milestone("✔", format_clock(view.final_us), promise.final, "final")
    return Milestone("◌", "", promise.waits, "pending")


def _list_blocks(world: World, record: TransactionRecord, at_us: TimeUs) -> list[Timed]:
    """Return each block that included it, and any reorganization that removed that block."""
    steps: list[Timed] = []
    for block_index in record.blocks:
        block = world.tree.records[block_index]
        if block.published_us <= at_us:
            steps.append((block.published_us, _build_inclusion(world, record, block, at_us)))
            if not get_index(world).is_on_branch(block, get_canonical(world, at_us)):
                steps.append(_build_reorg(world, block, at_us))
    return steps


def _build_reorg(world: World, block: BlockRecord, at_us: TimeUs) -> Timed:
    """Return when a block stopped being canonical."""

    def is_lost(time_us: TimeUs) -> bool:
        return not is_ancestor(world, block, world.get_canonical(time_us))

    if is_lost(block.published_us):
        text = f"block #{block.height}{get_letter(world, block, at_us)}′ stayed out of the main chain"
        return block.published_us, Milestone("□", format_clock(block.published_us), text, "stale")
    records = world.tree.records[block.index + 1 : world.tree.count_published(at_us)]
    times = [record.published_us for record in records]
    index = bisect_left(times, True, key=is_lost)
    time_us = times[index] if index < len(times) else block.published_us
    winner = world.get_canonical(time_us)
    text = f"block #{block.height}{get_letter(world, block, at_us)}′ went stale: back in the mempools"
    note = f"reorg to #{winner.height} {shorten_hash(winner.hash)}"
    return time_us, Milestone(
        mark="□", time=format_clock(time_us), text=text, tone="stale", note=note, entity=Entity("block", winner.hash)
    )
