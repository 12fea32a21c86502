"""Faults do what they say, and blocks, transactions and messages arrive when their links allow."""

from collections.abc import Iterator
from itertools import pairwise
from typing import Final

import numpy as np

from chain.access import Right
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.clocks import check_known_times
from chain.lab.chaos.links import KNOWN_FAULTS, Pair, Period, list_periods
from chain.lab.chaos.steps import list_given
from chain.lab.chaos.travel import Travel, name_item
from chain.lab.chaos.violation import Violation
from chain.network.propagation import Spread
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import NEVER, SECOND, format_time, parse_span

PROBES: Final = 200
PROBE_TOLERANCE: Final = 50
"""By Hoeffding's inequality, chance exceeds it less than once in 10¹⁰ times."""


class NetworkChecker:
    """Collects the items of a run while it keeps them, and judges their ways in the end."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        self._seen: dict[tuple[bytes, int], tuple[Spread, int]] = {}
        """By key and start, each item as it was last seen, and when. Later arrivals were only foreseen."""
        self._probed: set[int] = set()

    def check_news(self) -> None:
        """Note the items of this moment, and check that none of their past arrivals has moved."""
        world = self._audit.world
        now_us = world.now_us
        for spread, _ in _iter_items(world):
            key = spread.key, spread.start_us  # a forgotten message can be sent again
            before, seen_us = self._seen.get(key, (spread, now_us))
            self._seen[key] = spread, now_us
            if before is not spread and (before.arrival.clip(max=seen_us) != spread.arrival.clip(max=seen_us)).any():
                raise Violation("network", f"{name_item(spread)} has changed its past")
        self._check_loss()

    def check_end(self) -> None:
        """Check everything that has been noted against the run's commands."""
        world = self._audit.world
        check_known_times(self._audit)
        _check_durations(self._audit)
        if any(type(fault.command) not in KNOWN_FAULTS for fault in world.faults):
            return
        periods = list_periods(world)
        _check_links(world, periods)
        held = _find_held(world)
        travel = Travel(world, periods)
        for spread, seen_us in self._seen.values():
            self._check_way(travel, spread, seen_us, held)
        self._check_holds()
        _check_reach(world, periods[-1], held)

    def _check_way(self, travel: Travel, spread: Spread, seen_us: int, held: set[int]) -> None:
        origin = spread.origin
        arrivals_us = spread.arrival.tolist()
        if arrivals_us[origin] != spread.start_us and origin not in held:
            raise Violation("network", f"{name_item(spread)} is there at another time")
        is_off = all(origin in period.off for period in travel.list_periods(spread.start_us, spread.start_us + 1))
        if is_off and origin not in self._audit.traitors:
            raise Violation("network", f"{name_item(spread)} comes from a node that is switched off")
        is_invalid = spread.key in self._audit.world.refusals.index
        for node, sender in enumerate(spread.parent.tolist()):
            if node == origin or node in held or arrivals_us[node] >= seen_us:
                continue
            if is_invalid and sender != origin:
                raise Violation("network", f"n{sender:02d} passes on {name_item(spread)}, although it is invalid")
            has_us = None if sender in held else arrivals_us[sender]
            travel.check_hop(spread, sender, node, has_us, arrivals_us[node])

    def _check_holds(self) -> None:
        given = list_given(self._audit.world)
        heals_us = [time_us for time_us, command, _ in given if command == c.Heal()]
        holds = [(time_us, command) for time_us, command, _ in given if isinstance(command, c.HoldMessages)]
        releases_us = {time_us + hold.release_us for time_us, hold in holds}  # one hold may end within another
        for since_us, hold in holds:
            until_us = min([since_us + hold.span_us, *(heal_us for heal_us in heals_us if heal_us >= since_us)])
            for spread, seen_us in self._seen.values():
                for node in hold.receivers if spread.origin in hold.senders else ():
                    at_us = spread.arrival_us(node)
                    is_within = since_us + 1 < at_us < min(until_us, seen_us)
                    if is_within and node != spread.origin and at_us not in releases_us:
                        raise Violation("network", f"{name_item(spread)} is not held back from n{node:02d}")

    def _check_loss(self) -> None:
        """Send probes over a link of each new loss, in a copy of the network. Lost ones take a second longer."""
        world = self._audit.world
        links = world.network.links
        losses = {
            fault: fault.command.percent
            for fault in world.faults
            if fault.until_us == NEVER and isinstance(fault.command, c.Loss)
        }
        for fault in losses:
            open_links = [link for link in np.flatnonzero(fault.links).tolist() if links.is_open(link, world.now_us)]
            if fault.number in self._probed or not open_links:
                continue
            self._probed.add(fault.number)
            link = open_links[0]
            percent = max(percent for other, percent in losses.items() if other.links[link])
            one, other = world.network.topology.links[link]
            network = world.network.copy()
            network.holds = ()
            network.compute_opened = None
            keys = (number.to_bytes(2) for number in range(PROBES))
            probes = [network.send(key, one, world.now_us, 1, kind="probe", target=other) for key in keys]
            lost = sum(probe.arrival_us(other) >= world.now_us + links.extra_us[link] + SECOND for probe in probes)
            if abs(lost - PROBES * percent // 100) > PROBE_TOLERANCE:
                raise Violation("network", f"a link that should lose {percent} % loses {lost} of {PROBES} messages")


def _iter_items(world: World) -> Iterator[tuple[Spread, int | None]]:
    """Yield the items that a run keeps, each with its only recipient if it has one."""
    for record in world.messages.records.values():
        if record.spread.kind != "block":
            yield record.spread, record.target
    for spread in world.spreads.values():
        yield spread, None
    for transaction in world.transactions.get_recent(-1, world.now_us):
        yield transaction.spread, None
    for item in world.refusals.items:
        yield item.spread, item.spread.origin


def _find_held(world: World) -> set[int]:
    """Return the nodes that may relay an item before they get it: from a hold, or with the right to read it."""
    held = {node for node in range(world.node_count) if not world.setup.access.is_allowed(Right.READ, node, 0)}
    for _, command, _ in list_given(world):
        match command:
            case c.HoldMessages(receivers=receivers):
                held.update(receivers)
            case c.RevokeAccess(node=node, right="join" | "read"):
                held.add(node)
    return held


def _check_durations(audit: Audit) -> None:
    """Check that each fault has ended when its time was up, or with a command that can end it."""
    world = audit.world
    ends_us = {entry.time_us for entry in audit.log if isinstance(entry.command, c.Heal | c.Partition)}
    for fault in world.faults:
        command = fault.command
        assert isinstance(command, c.PassingFault)
        due_us = fault.since_us + parse_span(command.duration) if command.duration else NEVER
        is_early = fault.until_us < due_us and fault.until_us not in ends_us and not isinstance(command, c.LongRange)
        if is_early or due_us < min(fault.until_us, world.now_us):
            raise Violation("network", f"fault {fault.number} does not last as long as it should")


def _check_links(world: World, periods: list[Period]) -> None:
    """Check the run's own record of which links were open."""
    links = world.network.links
    lasting = [period for period, following in pairwise(periods) if period.since_us < following.since_us]
    for link, (one, other) in enumerate(world.network.topology.links):
        pair = Pair((one, other))
        for period in (*lasting, periods[-1]):
            is_open = links.is_open(link, period.since_us)
            if is_open != period.is_open(pair) and is_open != period.may_be_open(pair):
                state = f"{'open' if is_open else 'closed'} at {format_time(period.since_us)}"
                raise Violation("network", f"the link between n{one:02d} and n{other:02d} is wrongly {state}")


def _check_reach(world: World, period: Period, held: set[int]) -> None:
    """Check that nothing stays for good at one end of an open link."""
    links = [ends for ends in world.network.topology.links if period.is_open(Pair(ends)) and held.isdisjoint(ends)]
    for spread, target in _iter_items(world):
        may_be_too_large = spread.kind == "block" and world.tables.limits
        if may_be_too_large or spread.arrival.max() < NEVER:
            continue
        for one, other in links:
            is_on_way = target is None or {one, other} == {spread.origin, target}
            if is_on_way and (spread.arrival[one] < NEVER) != (spread.arrival[other] < NEVER):
                raise Violation("network", f"{name_item(spread)} never crosses the open link n{one:02d}-n{other:02d}")
