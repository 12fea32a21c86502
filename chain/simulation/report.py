"""The figures of a run, as printed by ``chainroom run --json``. docs/report.md has the formulas.

A block is stale if it has joined the chain (joining.py), but is not on the canonical branch at the end.
"""

from itertools import pairwise
from typing import Any, Final

import msgspec
import numpy as np

from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.simulation import commands as c
from chain.simulation.command_base import get_node
from chain.simulation.facts import compute_wait, find_resumption, find_split_off, is_never_final
from chain.simulation.faults import ActiveFault
from chain.simulation.halts import Gap, compute_sync_delay_us, has_losing_blocks, list_gaps, list_halts
from chain.simulation.history import Record
from chain.simulation.joining import Joining
from chain.simulation.pauses import Pause, compute_expected_us, list_mentioned, list_pauses
from chain.simulation.reorgs import find_reorgs
from chain.simulation.safety import count_lost_finals, counts_signers, list_conflicting_finals
from chain.simulation.simulation import Simulation
from chain.simulation.stalls import judge_pauses
from chain.simulation.thefts import count_displaced, count_rewritten, list_abandoned, list_thefts
from chain.simulation.waiting import list_passed_over
from chain.simulation.world import World
from chain.units import MILLISECOND, NEVER, SECOND, TimeUs

_REQUESTS: Final = (
    c.SubmitTransaction,
    c.RequestCoins,
    c.SharePayload,
    c.StartNode,
    c.ReconnectNode,
    c.OpenLink,
    c.Heal,
    c.GrantAccess,
    c.GrantSending,
)


class Period(dict[str, Any]):
    """A halt or a pause in a verdict. Its attributes make its description exact, and are no part of the JSON.

    The library's entry points return plain dictionaries instead, which any serialiser can write.
    """

    has_losing_blocks = False
    """Whether blocks were made during a halt, off the best chain."""
    expected_seconds = 0.0
    """The time within which a healthy network ends such a pause."""


def compute_report(simulation: Simulation) -> dict[str, Any]:
    """Return the figures of a run so far, except for the wall-clock seconds."""
    world = simulation.world
    joining = Joining(world)
    best = joining.get_head()
    canonical = joining.list_chain()
    return {
        "scenario": simulation.scenario.name,
        "seed": simulation.seed,
        "rules_version": simulation.rules_version,
        "digest": simulation.compute_digest(),
        "consensus": world.consensus.name,
        "nodes": world.node_count,
        "virtual_seconds": world.now_us / SECOND,
        "blocks": compute_blocks(world, canonical),
        "reorgs": compute_reorgs(world),
        "transactions": compute_transactions(world, best),
        "finality": compute_finality(world, canonical),
        "propagation": compute_propagation(world),
        "proposers": compute_proposers(canonical),
        "supply": world.ledger.state(best.hash).compute_total_balance(),
        "energy_kwh": compute_energy_kwh(world),
        "faults": [compute_fault(world, fault, canonical) for fault in world.faults],
        "verdict": msgspec.to_builtins(compute_verdict(world)),
    }


def compute_verdict(world: World) -> dict[str, Any]:
    """Return whether a run has stayed safe and kept going. Every summary of a run takes these figures from here."""
    canonical = Joining(world).list_chain()
    path = [world.tree.records[0], *canonical]
    lost = count_lost_finals(world, path)
    is_guaranteed = world.consensus.rules.finality is not Finality.DEPTH
    gaps = list_gaps(world, canonical)
    block_halts = list_halts(world, gaps)
    pauses = list_pauses(world)
    delays = judge_pauses(world, pauses, path, block_halts)
    halts = {"blocks": block_halts, "finality": delays.stalls}
    return {
        "conflicting_final_blocks": lost if is_guaranteed else 0,
        "lost_confirmed_blocks": 0 if is_guaranteed else lost,
        "conflicting_nodes": len(list_conflicting_finals(world, path, world.now_us)) if lost else 0,
        "longest_gap_seconds": max(gap.span_us for gap in (*gaps, *halts["finality"])) / SECOND,
        "halted_seconds": sum(gap.span_us for gap in halts["blocks"]) / SECOND,
        "finality_stuck_seconds": sum(gap.span_us for gap in halts["finality"]) / SECOND,
        "final_blocks": min(world.get_finalized().height, len(canonical)),
        "payments_not_final": _count_not_final(world, canonical),
        "halts": [_write_halt(world, kind, gap) for kind, periods in halts.items() for gap in periods],
        "notes": _compute_notes(world, path, pauses, delays.late_us),
    }


def _write_halt(world: World, kind: str, gap: Gap) -> Period:
    halt = Period(of=kind, **_write_period(gap))
    halt.has_losing_blocks = kind == "blocks" and has_losing_blocks(world, gap)
    return halt


def _write_pause(world: World, pause: Pause) -> Period:
    period = Period(**_write_period(pause.gap), usual_seconds=pause.pace.usual_us / SECOND, is_first=pause.is_first)
    period.expected_seconds = compute_expected_us(world, pause) / SECOND
    return period


def _write_period(gap: Gap) -> dict[str, Any]:
    return {"from_seconds": gap.since_us / SECOND, "seconds": gap.span_us / SECOND, "is_ongoing": gap.is_ongoing}


def _compute_notes(world: World, path: list[BlockRecord], pauses: list[Pause], late_us: int) -> dict[str, Any]:
    """Return the facts that qualify a verdict, without making the run a failure."""
    thefts = list_thefts(world)
    abandoned = list_abandoned(world, path)
    waiting = list_passed_over(world, path, compute_sync_delay_us(world))
    return {
        "has_blocks": len(path) > 1,
        "has_finality": not is_never_final(world),
        "confirmation_depth": world.consensus.depth if world.consensus.rules.finality is Finality.DEPTH else 0,
        "double_spends": [
            {"at_seconds": theft.since_us / SECOND, "confirmations": theft.command.confirmations}
            for theft in thefts
            if theft.has_succeeded()
        ],
        "displaced_payments": count_displaced(world, path[-1], abandoned, thefts),
        "rewritten_blocks": count_rewritten(world, path, abandoned),
        "skipped_events": [
            {"at_seconds": record.time_us / SECOND, "reason": record.reason}
            for record in world.history.records
            if record.kind == "refused-command" and not _is_request(world, record)
        ],
        "waiting_payments": len(waiting),
        "longest_wait_seconds": (world.now_us - waiting[0].submitted_us) / SECOND if waiting else 0.0,
        "late_finality_seconds": late_us / SECOND,
        "finality_pauses": [_write_pause(world, pause) for pause in list_mentioned(world, pauses)],
    }


def _is_request(world: World, refusal: Record) -> bool:
    """Return whether a refused event was an everyday request. Refusing one is the network's job, not a skipped test."""
    events = [
        command
        for at_us, command in world.setup.events
        if (at_us, get_node(command)) == (refusal.time_us, refusal.node)
    ]
    return bool(events) and all(isinstance(command, _REQUESTS) for command in events)


def _count_not_final(world: World, canonical: list[BlockRecord]) -> int:
    """Return the number of transactions that the mean time until finality leaves out."""
    timed = zip(canonical, compute_final_times(world, canonical), strict=False)
    final = {record.index for record, final_us in timed if final_us < NEVER}
    return sum(final.isdisjoint(record.blocks) for record in world.transactions.get_recent(-1, world.now_us))


def compute_fault(world: World, fault: ActiveFault, canonical: list[BlockRecord]) -> dict[str, Any]:
    """Return the effect of a fault on the chain, and the time until all nodes had a new block, on the same branch."""
    since_us = fault.since_us
    until_us = min(fault.until_us, world.now_us)
    moments = [joined_us for joined_us in Joining(world).compute_times(canonical) if since_us < joined_us < until_us]
    waits = [later - earlier for earlier, later in pairwise((since_us, *moments, until_us))]
    is_over = fault.until_us <= world.now_us
    before_us = TimeUs(max(since_us, until_us - 1))
    recovered_us = find_resumption(world, TimeUs(until_us)) if is_over else None
    return {
        "fault": msgspec.to_builtins(fault.command),
        "from_seconds": since_us / SECOND,
        "until_seconds": until_us / SECOND if is_over else None,
        "off_best_chain": len(find_split_off(world, before_us)),
        "block_wait_seconds": max(waits) / SECOND,
        "final_wait_seconds": compute_wait(world, before_us).time_us / SECOND,
        "recovery_seconds": (recovered_us - until_us) / SECOND if recovered_us is not None else None,
    }


def compute_blocks(world: World, canonical: list[BlockRecord]) -> dict[str, Any]:
    """Return the number of blocks and of stale blocks, and the mean interval.

    A proposal that has failed, or is still under vote, is neither canonical nor stale. Nor is a block that is ahead.
    """
    joining = Joining(world)
    proposed = len(world.tree) - 1
    kept = len(canonical)
    stale = len(joining.list_joined()) - 1 - kept - len(joining.find_ahead())
    times_us = joining.compute_times(canonical)
    return {
        "proposed": proposed,
        "canonical": kept,
        "stale": stale,
        "stale_rate": stale / proposed if proposed else 0.0,
        "interval_mean_seconds": times_us[-1] / SECOND / joining.count_steps(times_us) if kept else None,
    }


def compute_reorgs(world: World) -> dict[str, int]:
    """Return the number of reorgs over all nodes, and the depth of the deepest."""
    depths = [reorg.depth for reorg in find_reorgs(world)]
    return {"count": len(depths), "max_depth": max(depths, default=0)}


def compute_transactions(world: World, best: BlockRecord) -> dict[str, int]:
    """Return the number of submitted, confirmed, pending and refused transactions."""
    submitted = len(world.transactions)
    confirmed = sum(len(record.block.transactions) for record in world.tree.iter_branch(best))
    refused = sum(record.kind == "refused-transaction" for record in world.history.records)
    return {"submitted": submitted, "confirmed": confirmed, "pending": submitted - confirmed, "refused": refused}


def compute_finality(world: World, canonical: list[BlockRecord]) -> dict[str, Any]:
    """Return the kind of finality, the final height, and the mean time until a block became final."""
    height = min(world.get_finalized().height, len(canonical))
    final_times_us = compute_final_times(world, canonical)
    lags = [final_us - record.published_us for record, final_us in zip(canonical, final_times_us, strict=False)]
    known = [lag for lag in lags if lag < NEVER // 2]
    lag_s = sum(known) / len(known) / SECOND if known else None
    return {"kind": world.consensus.rules.finality.value, "height": height, "lag_seconds_mean": lag_s}


def compute_final_times(world: World, canonical: list[BlockRecord], at_us: TimeUs | None = None) -> list[int]:
    """Return when each final block of the canonical branch became final, lowest first, in µs; NEVER if unknown.

    With a fixed depth, this is when the last required confirmation was published. Otherwise it is when half of the
    nodes had declared the block or a later one final or, if nodes declare nothing, when the deciding block was
    published.
    """
    kind = world.consensus.rules.finality
    height = min(world.get_finalized(at_us).height, len(canonical))
    if counts_signers(world):
        return _compute_followed_times(world, canonical)[:height]
    if kind is Finality.DEPTH:
        later = world.consensus.depth - 1
        last = len(canonical) - 1  # a protocol file may need fewer confirmations than it declares
        return [canonical[min(index + later, last)].published_us for index in range(height)]
    if all(record.final_us is None for record in canonical):
        return _compute_followed_times(world, canonical)
    times_us: list[int] = []
    final_us: int = NEVER
    for record in reversed(canonical[:height]):
        if record.final_us is not None:
            middle = (len(record.final_us) - 1) // 2
            final_us = min(final_us, int(np.partition(record.final_us, middle)[middle]))
        times_us.append(final_us)
    return times_us[::-1]


def _compute_followed_times(world: World, canonical: list[BlockRecord]) -> list[int]:
    """Return final times for protocols whose finality follows only from later blocks."""
    times_us: list[int] = []
    for record in canonical:
        height = min(world.get_finalized(record.published_us).height, len(canonical))
        times_us += [record.published_us] * (height - len(times_us))
    return times_us


def compute_propagation(world: World) -> dict[str, float | None]:
    """Return the mean time until a block has reached 50 % and 90 % of all nodes, in milliseconds."""
    times: dict[str, float | None] = {}
    nodes = world.node_count
    records = world.tree.records[1:]
    for name, per_cent in (("t50_ms", 50), ("t90_ms", 90)):
        rank = max(-(-nodes * per_cent // 100) - 1, 0)
        reached = [int(np.partition(r.arrival_us, rank)[rank]) - r.published_us for r in records]
        done = [time_us for time_us in reached if time_us < NEVER // 2]
        times[name] = sum(done) / len(done) / MILLISECOND if done else None
    return times


def compute_energy_kwh(world: World) -> float:
    """Return the energy that all nodes have used for the protocol, in kilowatt-hours."""
    joules = sum(agent.compute_energy_joules(world.now_us) for agent in world.consensus.agents.values())
    return joules / 3_600_000


def compute_proposers(canonical: list[BlockRecord]) -> dict[str, float]:
    """Return each node's share of the canonical blocks."""
    counts: dict[int, int] = {}
    for record in canonical:
        counts[record.origin] = counts.get(record.origin, 0) + 1
    return {f"n{node:02d}": counts[node] / len(canonical) for node in sorted(counts)}
