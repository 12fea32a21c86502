"""Ends what keeps payments from a block or from finality, for every page that says why one waits."""

from collections.abc import Iterator

from app.run.faults.syntax import list_endings
from app.run.session import Session
from chain.errors import CommandRefused
from chain.simulation import commands as c
from chain.simulation.admission import get_joined_links
from chain.simulation.fault_base import find_active
from chain.simulation.world import World


def can_heal(session: Session) -> bool:
    """Return whether to offer ``heal``: the user may change the run now, and something in it can be ended."""
    is_own_run = session.send is None and session.replay is None and not session.is_lesson  # its faults teach
    return is_own_run and session.is_at_work and next(_iter_cures(session.simulation.world), None) is not None


def heal(session: Session) -> None:
    """End the faults and attacks, start the nodes that are off, and open the links that are cut.

    A change of traffic stays, since it never halts or splits a network. Raises CommandRefused.
    """
    if session.send is not None:
        raise CommandRefused("command/heal", "in a class, only the teacher can heal the network")
    for command in _iter_cures(session.simulation.world):
        session.submit(command)


def _iter_cures(world: World) -> Iterator[c.Command]:
    """Yield the commands one by one: what each finds depends on those before it having been applied."""
    yield from (c.Heal(fault.number) for fault in find_active(world) if not isinstance(fault.command, c.Traffic))
    yield from list_endings(world)
    links = world.network.links
    yield from (c.StartNode(node) for node in range(world.node_count) if not links.is_online_now(node))
    if not links.is_all_open:
        ends = world.network.topology.links
        cut = (link for link in range(len(ends)) if not links.is_open(link, world.now_us))
        yield from (c.OpenLink(*ends[link]) for link in get_joined_links(world, cut))
