"""Ends faults, for the menu and for every page that says why a payment waits, and names what remains."""

from collections.abc import Iterable, Iterator

from app.base.formatting import insert_names, join_names, name_node
from app.run.faults.byzantine import list_dishonest
from app.run.faults.syntax import list_endings, write_fault
from app.run.session import Session
from chain.errors import CommandRefused
from chain.simulation import commands as c
from chain.simulation.admission import get_joined_links
from chain.simulation.fault_base import find_active
from chain.simulation.world import World


def can_heal(session: Session) -> bool:
    """Return whether to offer ``heal``: the user may change the run now, and something in it can be ended."""
    is_own_run = session.send is None and session.replay is None and not session.is_lesson  # its faults teach
    return is_own_run and session.is_at_work and next(_iter_cures(session), None) is not None


def heal(session: Session) -> None:
    """End the faults and attacks, start the nodes that are off, and open the links that are cut.

    A change of traffic stays, since it never halts or splits a network. Raises CommandRefused.
    """
    if session.send is not None:
        raise CommandRefused("command/heal", "in a class, only the teacher can heal the network")
    for command in _iter_cures(session):
        session.submit(command)


def _iter_cures(session: Session) -> Iterator[c.Command]:
    """Yield the commands one by one: what each finds depends on those before it having been applied."""
    world = session.simulation.world
    yield from (c.Heal(fault.number) for fault in find_active(world) if not isinstance(fault.command, c.Traffic))
    yield from list_endings(world)
    yield from list_manual_cures(session)
    links = world.network.links
    yield from (c.StartNode(node) for node in range(world.node_count) if not links.is_online_now(node))
    if not links.is_all_open:
        ends = world.network.topology.links
        cut = (link for link in range(len(ends)) if not links.is_open(link, world.now_us))
        yield from (c.OpenLink(*ends[link]) for link in get_joined_links(world, cut))


def is_taught(session: Session) -> bool:
    """Return whether a run belongs to a lesson or a class, where stops and lags may be somebody else's."""
    is_class = session.send is not None or bool(session.tag.class_id or session.simulation.world.tables.owners)
    return session.is_lesson or is_class


def find_cure(command: c.Command) -> c.Command | None:
    """Return the command that restores the node or link which a command sets; None if it sets none."""
    match command:
        case c.StopNode(node) | c.StartNode(node):
            return c.StartNode(node)
        case c.CutNode(node) | c.ReconnectNode(node):
            return c.ReconnectNode(node)
        case c.CutLink(node, other) | c.OpenLink(node, other):
            return c.OpenLink(min(node, other), max(node, other))
        case c.SetLag(node):
            return c.SetLag(node, 0)
        case c.SetLinkLag(node, other):
            return c.SetLinkLag(min(node, other), max(node, other), 0)
    return None


def _find_stops_and_lags(world: World) -> dict[c.Command, tuple[int, c.Command]]:
    """Return the stops and lags in force that ``Heal`` doesn't end, with their times, by their cures."""
    found: dict[c.Command, tuple[int, c.Command]] = {}
    for index, command in world.history.commands.items():
        if (cure := find_cure(command)) is None:
            continue
        is_off = isinstance(command, c.StopNode) and not world.network.links.is_online_now(command.node)
        is_lag = isinstance(command, c.SetLag | c.SetLinkLag) and command.extra_us > 0
        if is_off or is_lag:
            found[cure] = world.history.records[index].time_us, command
        else:
            found.pop(cure, None)
    return found


def list_manual_cures(session: Session) -> list[c.Command]:
    """Return the commands that end the user's stops and lags. Those of a scenario, a lesson or a class stay."""
    if is_taught(session):
        return []
    run = session.simulation
    given = {(entry.time_us, entry.command) for entry in run.log if find_cure(entry.command)}
    return [cure for cure, cause in _find_stops_and_lags(run.world).items() if cause in given]


def has_manual_faults(session: Session) -> bool:
    """Return whether a stop, a lag or a cut from a node's page can be healed."""
    if is_taught(session):
        return False
    world = session.simulation.world
    links = world.network.links
    running = (link for link, ends in enumerate(world.network.topology.links) if all(map(links.is_online_now, ends)))
    is_cut = not all(links.is_open(link, world.now_us) for link in get_joined_links(world, running))
    return is_cut or bool(list_manual_cures(session))


def describe_remains(world: World) -> str:
    """Return what still disturbs a network that has been healed; empty if nothing does."""

    def name(nodes: Iterable[int]) -> str:
        return join_names([name_node(world, node) for node in nodes])

    sentences = []
    if stopped := [node for node in range(world.node_count) if not world.network.links.is_online_now(node)]:
        sentences.append(f"{name(stopped)} {'is' if len(stopped) == 1 else 'are'} still switched off.")
    cures = _find_stops_and_lags(world)
    lags = [name([cure.node]) for cure in cures if isinstance(cure, c.SetLag)]
    lags += [f"the link between {name([cure.node, cure.other])}" for cure in cures if isinstance(cure, c.SetLinkLag)]
    if lags:
        sentences.append(f"The lag set by the scenario still applies to {join_names(lags)}.")
    attackers = {c.get_node(ending) for ending in list_endings(world)} - {-1}
    if attackers:
        sentences.append(f"The attack by {name(sorted(attackers))} continues. Search the menu for “End the attack”.")
    if dishonest := [node for node in list_dishonest(world, world.now_us) if node not in attackers]:
        sentences.append(f"The dishonest behaviour of {name(dishonest)} continues.")
    faults = (command for command in world.history.commands.values() if isinstance(command, c.Fault))
    lasting = (fault for fault in faults if not isinstance(fault, c.PassingFault))
    sentences += [f"The rule change “{insert_names(world, write_fault(fault))}” can't be healed." for fault in lasting]
    return " ".join(dict.fromkeys(sentences))
