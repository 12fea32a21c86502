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
from app.run.blocks.heads import get_canonical, name_block
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.run.payments.transaction_view import TransactionView
from app.run.payments.transaction_words import name_reason
from app.run.protocols.finality import get_promise
from app.views.explorer.block import Times
from app.views.explorer.status import Status
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.joining import is_voted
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
        waiting = "waiting for a block" if view.undecided_block is None else "waiting for a decision"
        text = waiting if view.obstacle is None else f"{waiting}: {name_reason(view.obstacle)}"
        return [Milestone("◌", "", text, status.tone)]
    return [Milestone(mark="✗", time="", text=status.words, tone="bad", note=status.meaning)]


def _list_confirmations(world: World, view: TransactionView, block: BlockRecord) -> list[Milestone]:
    """Return the confirmations up to the final one."""
    head = view.observer.head
    finality = world.consensus.rules.finality
    depth = world.consensus.depth if finality is Finality.DEPTH else 0
    branch = get_index(world).get_branch(head)
    joined_us = view.observer.known.list_turns(block)[-1].time_us  # until then, its blocks confirmed nothing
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
                time=format_clock(max(on_top.published_us, joined_us)),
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
    """Return each block that included it, and what became of that block, in the order of time."""
    known = KnownChain(world, at_us)
    steps: list[Timed] = []
    for block in filter(known.knows, (world.tree.records[index] for index in record.blocks)):
        steps.append((block.published_us, _build_inclusion(world, record, block, at_us)))
        steps += _iter_turns(known, block)
    return sorted(steps, key=lambda step: step[0])


def _iter_turns(known: KnownChain, block: BlockRecord) -> Iterator[Timed]:
    """Yield when a block left the chain, and when it got there late. A decision by vote is among the last steps."""
    world = known.world
    title = f"block {name_block(world, block, known.at_us)}"
    status = known.get_status(block)
    turns = known.list_turns(block)
    for turn in turns:
        clock = format_clock(turn.time_us)
        if not turn.is_on_chain:
            winner = get_canonical(world, turn.time_us)
            is_over = status == "lost" and turn is turns[-1]
            text = f"{title} went stale: back in the mempools" if is_over else f"{title} left the main chain"
            note = f"reorg to #{winner.height} {shorten_hash(winner.hash)}"
            yield turn.time_us, Milestone("□", clock, text, "stale", note=note, entity=Entity("block", winner.hash))
        elif turn is not turns[0] or (turn.time_us > block.published_us and not is_voted(world)):
            yield turn.time_us, Milestone("■", clock, f"{title} joined the main chain", "good")
    if status in ("proposed", "undecided"):
        yield known.at_us, Milestone("◌", "", f"{title} is undecided", "pending")
    elif not turns:
        outcome = "stayed out of the main chain" if known.has_joined(block) else "was a proposal that failed"
        yield block.published_us, Milestone("□", format_clock(block.published_us), f"{title} {outcome}", "stale")
