"""The history of a transaction as a timeline.

The transaction page shows a summary. The full version lists the submission, the signature, the arrival at each node,
each block that included it, reorganizations and confirmations.
"""

from bisect import bisect_left
from typing import Final

import numpy as np

from app.entities import Entity
from app.explorer.block import Times
from app.explorer.model import NotThere, Page
from app.explorer.status import Status, format_title, get_block_status, get_status
from app.formatting import (
    format_clock,
    format_coins,
    format_delay,
    format_span,
    name_maker,
    name_node,
    plural,
    shorten_hash,
)
from app.protocols.finality import get_promise
from app.run.address_holders import Holders
from app.run.heads import get_canonical
from app.run.index import get_index, get_submitted
from app.run.transaction_view import TransactionView
from app.run.transaction_words import name_reason
from app.widgets.models import Explanation, Milestone, Tone
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.network.propagation import NO_PARENT
from chain.node.transaction_records import TransactionRecord
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.facts import is_ancestor
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Hash, TimeUs

MAX_NODES: Final = 40
"""Maximum number of nodes listed. If there are more, the middle ones are left out."""


# Summary ---------------------------------------------------------------------------------------------------------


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
    title = format_title(block, get_block_status(world, block, at_us))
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
        mark = "▣" if is_final else "│"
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
        return Milestone("▣", format_clock(view.final_us), promise.final, "final")
    return Milestone("◌", "", promise.waits, "pending")


# Full history ----------------------------------------------------------------------------------------------------


def build_history_page(simulation: Simulation, holders: Holders, transaction: Hash, at_us: TimeUs) -> Page | NotThere:
    """Return the page with the full history of a transaction."""
    world = simulation.world
    title = f"History of transaction {shorten_hash(transaction)}"
    record = get_submitted(world, transaction, at_us)
    if record is None:
        return NotThere(title, "It has not been sent by this moment. Go forward in time, or press esc to go back.")
    status = get_status(world, record, at_us)
    return Page(
        title=title,
        state=str(status),
        tone=status.tone,
        meaning=status.meaning,
        fields=(),
        tables=(),
        copy=(transaction.hex(), "the hash of the transaction"),
        explain=lambda: Explanation(title, status.rule, (), status.meaning),
        timeline=(
            *_list_beginning(simulation, holders, record),
            *_list_way(world, record, at_us),
            *_list_end(world, status),
        ),
    )


def _list_beginning(simulation: Simulation, holders: Holders, record: TransactionRecord) -> list[Milestone]:
    signed = record.signed
    clock = format_clock(record.submitted_us)
    sender = Entity("address", signed.sender)
    commands = [entry.command for entry in simulation.log if entry.time_us == record.submitted_us]
    if any(isinstance(command, SubmitTransaction) for command in commands):
        start = "sent from the wallet"
    elif any(isinstance(command, RequestCoins) for command in commands):
        start = "coins requested from the faucet"
    else:
        start = f"{holders.describe(signed.sender)} decides to pay"
    amount = format_coins(signed.transaction.action.amount, holders.ledger, 4)
    words = "the signature is valid" if signed.is_signature_valid else "the signature is not valid"
    nonce = f"nonce {signed.transaction.nonce}"
    return [
        Milestone(mark="●", time=clock, text=start, tone="strong", note=amount, entity=sender),
        Milestone(
            mark="✎",
            time=clock,
            text=f"signed by {holders.describe(signed.sender)}: {words}",
            tone="accent",
            note=nonce,
            entity=sender,
        ),
        Milestone(
            mark="→",
            time=clock,
            text=f"its hash is {shorten_hash(signed.id)}",
            tone="text",
            note=f"{signed.size_bytes} B",
        ),
    ]


Timed = tuple[int, Milestone]
"""Virtual time and event."""


def _list_way(world: World, record: TransactionRecord, at_us: TimeUs) -> list[Milestone]:
    """Return the arrivals at nodes and in blocks, in chronological order."""
    timed = [*_list_arrivals(world, record, at_us), *_list_blocks(world, record, at_us)]
    steps = [step for _, step in sorted(timed, key=lambda timed_step: timed_step[0])]
    missing = world.node_count - record.spread.count_known(at_us)
    if missing:
        steps.append(Milestone("◌", "", f"{plural(missing, 'node has', 'nodes have')} not received it", "muted"))
    return steps


def _list_arrivals(world: World, record: TransactionRecord, at_us: TimeUs) -> list[Timed]:
    """Return when and from which peer each node received it."""
    arrival_us = record.spread.arrival
    start_us = record.submitted_us
    order = [int(node) for node in np.argsort(arrival_us, kind="stable") if arrival_us[node] <= at_us]
    shown = order if len(order) <= MAX_NODES else [*order[: MAX_NODES // 2], *order[-MAX_NODES // 2 :]]
    steps: list[Timed] = []
    for node in shown:
        source = record.spread.parent_of(node)
        text = f"in the mempool of {name_node(world, node)} {world.network.places[node].city}"
        text += "" if source == NO_PARENT else f", from {name_node(world, source)}"
        time_us = int(arrival_us[node])
        delay = format_delay(time_us - start_us) if time_us > start_us else ""
        step = Milestone(
            mark="◔", time=format_clock(time_us), text=text, tone="pending", note=delay, entity=Entity("node", node)
        )
        steps.append((time_us, step))
    if len(shown) < len(order):
        hidden = Milestone("⋮", "", f"{plural(len(order) - len(shown), 'more node')} in between", "muted")
        steps.insert(MAX_NODES // 2, (steps[MAX_NODES // 2 - 1][0], hidden))
    return steps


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
        text = f"block #{block.height}′ stayed out of the main chain"
        return block.published_us, Milestone("□", format_clock(block.published_us), text, "stale")
    records = world.tree.records[block.index + 1 : world.tree.count_published(at_us)]
    times = [record.published_us for record in records]
    index = bisect_left(times, True, key=is_lost)
    time_us = times[index] if index < len(times) else block.published_us
    winner = world.get_canonical(time_us)
    text = f"block #{block.height}′ went stale: back in the mempools"
    note = f"reorg to #{winner.height} {shorten_hash(winner.hash)}"
    return time_us, Milestone(
        mark="□", time=format_clock(time_us), text=text, tone="stale", note=note, entity=Entity("block", winner.hash)
    )
