"""The metrics that say whether a network works at a moment. They count what fails to happen, too.

Each uses only what had happened by the moment of its window, so it has the same value whenever it is computed.
"""

from math import sqrt
from typing import Final

import numpy as np

from chain.analytics.thresholds import find_quorum
from chain.analytics.view import BlockWindow, Missing
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import MIN_DELAY_US
from chain.consensus.validators import Holdings
from chain.simulation.facts import is_never_final
from chain.simulation.halts import compute_sync_delay_us, is_on_demand, sum_synced_power
from chain.simulation.pauses import count_intervals_to_finality
from chain.simulation.safety import list_conflicting_finals
from chain.simulation.world import World
from chain.simulation.wrong_clocks import compute_timestamp_skew_us
from chain.units import SECOND

MIN_BLOCKS: Final = 30
"""Lost blocks are compared with at least this many."""


def get_interval_us(view: BlockWindow) -> int:
    """Return the target time between blocks. Raises Missing if there is none."""
    if is_on_demand(view.world):
        raise Missing("blocks are made on request here, so none is ever due")
    return view.world.consensus.rules.interval_us


def get_sync_delay_us(view: BlockWindow) -> int:
    """Return the time within which the nodes of a working network agree on a block."""
    return compute_sync_delay_us(view.world)


def measure_silence(view: BlockWindow) -> float:
    """Return the time since the last block, in block intervals."""
    view.note_blocks([view.head.height])
    return (view.at_us - view.reader.head_us) / get_interval_us(view)


def _count_steps(view: BlockWindow) -> int:
    return view.reader.joining.count_steps(view.blocks["time_us"])


def measure_block_interval(view: BlockWindow) -> float:
    """Return the mean time between blocks. If the window has none, it is the time since the last one."""
    if len(view.blocks) or not view.head.height:
        return view.seconds / _count_steps(view)
    return (view.at_us - view.reader.head_us) / SECOND


def measure_missed_blocks(view: BlockWindow) -> float:
    """Return the percentage of due blocks that are missing. Mining is allowed two standard deviations of bad luck."""
    due = view.seconds * SECOND / get_interval_us(view)
    allowance = 1 + (2 * sqrt(due) if view.get_power().resource == "hash rate" else 0)
    return _to_percent(max(0, due - allowance - _count_steps(view)), due)


def measure_waiting_time(view: BlockWindow) -> float:
    """Return the mean wait in seconds of the transactions that were included in the window or are still waiting."""
    waited_us = view.inclusions.sum("waited_us") + sum(view.at_us - record.submitted_us for record in view.waiting)
    count = view.inclusions.sum("included") + len(view.waiting)
    return waited_us / SECOND / max(1, count)


def measure_skipped(view: BlockWindow) -> float:
    """Return the percentage of the transactions that blocks should have included but did not."""
    skipped = view.inclusions.sum("skipped")
    return _to_percent(skipped, skipped + int(view.inclusions.peek["included"].sum()))


def measure_late_blocks(view: BlockWindow) -> float:
    """Return the percentage of blocks that reached the running nodes long after they were made."""
    delay_us = max(MIN_DELAY_US, view.world.consensus.rules.interval_us // 2)
    late = []
    for record in view.reader.path[view.first :]:
        due_us = _find_built_us(view.world, record) + delay_us
        if due_us <= view.at_us:
            arrivals_us = record.arrival_us[view.world.network.links.get_online(due_us)]
            if 2 * np.count_nonzero(arrivals_us <= due_us) < len(arrivals_us):
                late.append(record.height)
    view.note_blocks(late)
    return _to_percent(len(late), len(view.blocks.peek["block"]))


def _find_built_us(world: World, record: BlockRecord) -> int:
    """Return when a block was made: its timestamp, corrected for a slow clock."""
    skew_us = compute_timestamp_skew_us(world, record)
    return min(record.published_us, record.block.header.time_us - min(0, skew_us))


def list_stale(view: BlockWindow) -> list[BlockRecord]:
    """Return the blocks that joined in the window, but are not on the chain."""
    view.check_canonical()
    path = view.reader.path
    joined = view.outcomes.list_joined(view.start_us, view.at_us)
    lost = [record for record in joined if record.height < len(path) and path[record.height] is not record]
    ahead = [record for record in joined if record.height >= len(path) and view.outcomes.is_stale(record)]
    return lost if view.reader.joining.counts_proposals else lost + ahead


def measure_stale_rate(view: BlockWindow) -> float:
    """Return the percentage of the window's valid blocks that are not on the chain."""
    if not view.head.height:
        raise Missing
    stale = list_stale(view)
    view.note_blocks([min(record.height, view.head.height) for record in stale])
    return _to_percent(len(stale), len(stale) + len(view.blocks.peek["block"]))


def measure_lost_blocks(view: BlockWindow) -> float:
    """Return the stale rate without Clique's reserve blocks, and without the noise of a run's first few blocks."""
    path = view.reader.path
    lost = [record for record in list_stale(view) if not _is_reserve(view.world, record, path)]
    view.note_blocks([min(record.height, view.head.height) for record in lost])
    return _to_percent(len(lost), max(MIN_BLOCKS, len(lost) + len(view.blocks.peek["block"])))


def _is_reserve(world: World, record: BlockRecord, path: list[BlockRecord]) -> bool:
    """Return whether a signer offered a block out of turn, in case the one in turn did not come."""
    if not world.consensus.traits.offers_reserves or record.height >= len(path):
        return False
    rival = path[record.height]
    return record.parent is rival.parent and record.weight < rival.weight


def count_slashings(view: BlockWindow) -> int:
    """Return the number of validators that the window's blocks have slashed."""
    traits = view.world.consensus.traits
    if not traits.slashes:
        raise Missing("this protocol has no slashing")
    blocks = view.reader.path[view.first : view.get_head().height + 1]
    return len({index for record in blocks for index in traits.list_convicted(record)})


def list_reorg_depths(view: BlockWindow) -> list[int]:
    """Return the depth of each reorg of a node in the window."""
    view.check_canonical()
    reorgs = view.outcomes.list_reorgs(view.start_us, view.at_us)
    view.note_blocks([min(reorg.new.height, view.head.height) for reorg in reorgs])
    return [reorg.depth for reorg in reorgs]


def count_reversed(view: BlockWindow) -> int:
    """Return the number of transactions on recently abandoned branches whose nonce the chain has used for another."""
    path = view.reader.path
    abandoned = dict[int, BlockRecord]()
    for tip in list_stale(view):
        for record in view.world.tree.iter_branch(tip):
            if record.index in abandoned or (record.height < len(path) and path[record.height] is record):
                break
            abandoned[record.index] = record
    if view.reader.joining.counts_proposals:  # a rejected proposal confirms nothing
        followed = {reorg.old.index for reorg in view.outcomes.reorgs if reorg.time_us <= view.at_us}
        abandoned = abandoned if followed & abandoned.keys() else {}
    heights = {}
    for record in abandoned.values():
        for signed in record.block.transactions:
            payment = view.world.transactions.get(signed.id)
            if payment is not None and view.reader.backlog.is_replaced(payment, path):
                heights[signed.id] = min(record.height, view.head.height)
    view.note_blocks(list(heights.values()))
    return len(heights)


def count_conflicting_nodes(view: BlockWindow) -> int:
    """Return the number of running nodes that hold a block final for good which is not on the chain."""
    view.check_canonical()
    world = view.world
    if world.consensus.rules.finality is Finality.DEPTH:
        raise Missing("confirmations never make a block permanently final")
    heights = [final.height for final in list_conflicting_finals(world, view.reader.path, view.at_us)]
    view.note_blocks(heights)
    return len(heights)


def count_invalid_blocks(view: BlockWindow) -> int:
    """Return the number of blocks in the window that broke a rule."""
    return sum(view.start_us < time_us <= view.at_us for time_us, *_ in view.world.invalid_blocks)


def measure_finality_lag(view: BlockWindow) -> float:
    """Return the mean time to finality in seconds. Blocks that have already waited longer than that count, too."""
    view.check_canonical()
    if is_never_final(view.world) or not view.head.height:
        raise Missing
    published_us = np.array(view.reader.blocks.columns["published_us"])[1:]
    final_us = view.outcomes.final_us[: len(published_us)]
    is_recent = (final_us > view.start_us) & (final_us <= view.at_us)
    lags_us = (final_us - published_us)[is_recent]
    waits_us = view.at_us - published_us[final_us > view.at_us]
    counted_us = np.concatenate((lags_us, waits_us[waits_us > (lags_us.mean() if len(lags_us) else 0)]))
    view.note_blocks((np.flatnonzero(is_recent) + 1).tolist())
    return float(counted_us.mean() if len(counted_us) else view.at_us - view.head.published_us) / SECOND


def measure_finality_overdue(view: BlockWindow) -> float:
    """Return by how many block intervals the last final block is further behind the head than the protocol needs."""
    world = view.world
    if is_never_final(world):
        raise Missing("no block ever becomes final here")
    final = world.get_finalized(view.at_us)
    if view.get_head().height - final.height <= max(1, world.consensus.depth):
        return 0
    behind = (view.head.published_us - final.published_us) / world.consensus.rules.interval_us
    return max(0, behind - count_intervals_to_finality(world, holders=len(view.get_power().amounts)))


def measure_running_power(view: BlockWindow) -> float:
    """Return the percentage of the power that is held by running nodes."""
    return _to_percent(sum(view.running_power.amounts), sum(view.get_power().amounts))


def measure_synced_power(view: BlockWindow) -> float:
    """Return the percentage of the running power whose nodes have the chain, apart from its newest blocks."""
    running = view.running_power
    return _to_percent(_sum_synced(view, running), sum(running.amounts))


def _sum_synced(view: BlockWindow, power: Holdings) -> int:
    delay_us = get_sync_delay_us(view)
    height = max(0, int(np.searchsorted(view.times, view.at_us - delay_us, "right")) - 1)
    view.note_blocks([height])
    return sum_synced_power(view.world, power, view.reader.path[height], view.at_us)


def measure_quorum_margin(view: BlockWindow) -> float:
    """Return how many more percent of the power can drop out before blocks stop becoming final."""
    power = view.get_power()
    quorum = find_quorum(view)
    if quorum is None:
        raise Missing("mining needs no quorum" if power.resource == "hash rate" else "this protocol needs no quorum")
    margin = _to_percent(_sum_synced(view, view.running_power) - quorum, sum(power.amounts))
    if margin < 0 and view.world.consensus.rules.finality is not Finality.DEPTH and count_conflicting_nodes(view):
        return 0  # validators that vote on both branches give each a quorum
    return margin


def _to_percent(part: float, whole: float) -> float:
    return 100 * part / whole if whole else 0.0
