"""The goals of the first edition, which the course no longer uses. app/course/goals.py defines what a goal is."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from app.base.formatting import name_maker, name_node, plural
from app.course.editions.answers import find_answer
from app.course.editions.ledger_goals import LEDGER_GOALS
from app.run.attacks import NETWORK_ATTACKS, get_beginning
from app.run.attacks.war_game import compute_scores, describe_scores
from app.run.commands.given_commands import iter_commands
from app.run.protocols.events import get_log
from app.views.mempool.nodes import compare_nodes
from chain.consensus.block_tree import BlockRecord
from chain.simulation import commands as c
from chain.simulation.facts import compute_wait, find_rivals, find_strays, is_ancestor, is_included
from chain.simulation.reorgs import Fork, find_forks, get_winner
from chain.simulation.world import World
from chain.units import SECOND, NodeId, TimeUs

# Forks -----------------------------------------------------------------------------------------------------------


def _iter_own_forks(world: World, at_us: TimeUs) -> Iterator[Fork]:
    """Yield the forks between two blocks that were mined on command, latest first.

    If another block was there just before both, it is the fork between that one and the second of them.
    """
    asked = {(at, command.node) for at, command in iter_commands(world, 0, at_us) if isinstance(command, c.MineBlock)}
    forks = find_forks(world, stop=world.tree.count_published(at_us)) if asked else iter(())
    own = [fork for fork in forks if _get_making(fork.rival) in asked]
    beaten = Counter(fork.first.index for fork in own)
    return (fork for fork in reversed(own) if _get_making(fork.first) in asked or beaten[fork.first.index] > 1)


def _get_making(record: BlockRecord) -> tuple[int, int]:
    return record.published_us, record.origin


def _describe_fork(world: World, since_us: TimeUs, at_us: TimeUs) -> str:
    fork = next(_iter_own_forks(world, at_us), None)
    if fork is None or fork.time_us < since_us:
        return ""
    one = name_maker(world, fork.first)
    other = name_maker(world, fork.rival)
    return f"{one} and {other} have both found a block {fork.first.height}. Some nodes follow one, some the other."


def _describe_fork_decided(world: World, _: TimeUs, at_us: TimeUs) -> str:
    forks = [*_iter_own_forks(world, at_us)]  # several if more than two blocks were found
    latest = (fork for fork in forks if fork.first.height == forks[0].first.height)
    fork, winner = next(
        ((candidate, won) for candidate in latest if (won := get_winner(world, candidate, at_us))), (None, None)
    )
    if fork is None or winner is None:
        return ""
    loser = fork.first if winner is fork.rival else fork.rival
    one = name_maker(world, winner)
    other = name_maker(world, loser)
    text = f"All nodes build on {one}'s block {winner.height}. {other}'s is"
    return f"{text} lost. {_describe_payments(world, [loser], at_us)}"


def _describe_payments(world: World, lost: list[BlockRecord], at_us: TimeUs) -> str:
    """Describe what happens to the payments in lost blocks."""
    head = world.get_canonical(at_us)
    payments = {
        transaction.id: world.transactions.get(transaction.id)
        for record in lost
        for transaction in record.block.transactions
    }
    waiting = sum(payment is not None and not is_included(world, payment, head) for payment in payments.values())
    if waiting:
        return f"{waiting} of {plural(len(payments), 'payment')} there must wait for a block again."
    return "Its payments are in the other branch, too." if payments else "It had no payments."


# Partitions ------------------------------------------------------------------------------------------------------


def _find_lost(world: World, since_us: int, at_us: TimeUs) -> tuple[list[BlockRecord], int]:
    """Return the longest losing branch since the last split, and the canonical branch's length since their fork."""
    kinds = c.Partition | c.BlockSize
    cut_us = next((at for at, command in iter_commands(world, since_us, at_us) if isinstance(command, kinds)), None)
    found: list[tuple[list[BlockRecord], int]] = [([], 0)]
    head = world.get_canonical(at_us)
    for tip, fork in find_rivals(world, at_us, head) if cut_us is not None else ():
        branch = []
        for record in world.tree.iter_branch(tip):
            if record is fork:
                break
            branch.append(record)
        if tip.published_us > (cut_us or 0):
            found.append((branch, head.height - fork.height))
    return max(found, key=lambda pair: len(pair[0]))


def _describe_split(world: World, since_us: TimeUs, at_us: TimeUs, blocks: int = 2) -> str:
    branch, other = _find_lost(world, since_us, at_us)
    if min(len(branch), other) < blocks or not find_strays(world, at_us):
        return ""
    return f"One part has built {other} blocks, the other part {len(branch)} different ones."


def _describe_healed(world: World, _: TimeUs, at_us: TimeUs, blocks: int = 1) -> str:
    branch, _length = _find_lost(world, 0, at_us)
    if len(branch) < blocks or find_strays(world, at_us):
        return ""
    undone = f"{plural(len(branch), 'block')} of the other {'is' if len(branch) == 1 else 'are'} undone"
    return f"All nodes are on one branch again, and {undone}. {_describe_payments(world, branch, at_us)}"


# Attacks ---------------------------------------------------------------------------------------------------------


def _describe_attack(world: World, since_us: TimeUs, at_us: TimeUs, name: str = "", wins: int = 1) -> str:
    attack = next(attack for attack in NETWORK_ATTACKS if attack.name == name)
    for time_us, command in iter_commands(world, since_us, at_us):
        begins = get_beginning(command)
        is_eclipse = isinstance(command, c.DoubleSpend) and command.eclipse_us > 0
        if attack.begins == begins and is_eclipse == (name == "eclipse"):
            is_late = at_us > time_us + attack.compute_span(world)
            if begins != "double-spend" and not is_late:  # an early lead can be luck
                return ""
            story = attack.story(world, command, time_us, at_us)
            is_lost = story.is_hopeless
            ending = "" if wins or is_lost else " The attack has failed."
            return story.text + ending if story.has_succeeded == bool(wins) and (wins or is_late or is_lost) else ""
    return ""


# Other events ----------------------------------------------------------------------------------------------------


def _describe_event(world: World, since_us: TimeUs, at_us: TimeUs, text: str = "", commands: int = 0) -> str:
    if commands:  # what happens before them is chance
        given = [at for at, _ in iter_commands(world, since_us, at_us)]
        since_us = TimeUs(sorted(given)[commands - 1]) if len(given) >= commands else at_us
    events = (
        event.text for event in get_log(world).get_until(at_us) if event.time_us > since_us and text in event.text
    )
    return next((f"{event}." for event in events), "")


def _describe_points(world: World, _: TimeUs, at_us: TimeUs, least: int = 100) -> str:
    teams = compute_scores(world, at_us)
    return describe_scores(world, at_us) if teams and teams[0].points >= least else ""


def _describe_standstill(world: World, since_us: TimeUs, at_us: TimeUs, seconds: int = 30) -> str:
    if at_us - max(since_us, world.get_canonical(at_us).published_us) < seconds * SECOND:
        return ""
    held = world.consensus.rules.get_holdings(world.get_canonical(at_us).state, world.consensus.agents)
    members = [node for node, amount in zip(held.nodes, held.amounts, strict=True) if amount]
    count = sum(world.network.links.is_online(node, at_us) for node in members)
    return f"No block for {seconds} seconds: {count} of {len(members)} members are too few to agree on one."


def _describe_refused(world: World, since_us: TimeUs, at_us: TimeUs) -> str:
    sent = {at for at, command in iter_commands(world, since_us, at_us) if isinstance(command, c.SubmitTransaction)}
    records = world.history.records if sent else ()
    refused = (record for record in records if record.time_us in sent and record.kind == "refused-transaction")
    return next((f"{name_node(world, record.node)} refused it: {record.reason}." for record in refused), "")


def _describe_mempools(world: World, _: TimeUs, at_us: TimeUs, missing: int = 5) -> str:
    nodes = compare_nodes(world, NodeId(0), at_us)
    if not missing:
        return "" if any(node.missing or node.extra for node in nodes) else "The same payments wait at all nodes."
    late = (
        node for node in nodes if node.missing >= missing and is_ancestor(world, node.head, nodes[0].head)
    )  # not ahead
    return next((f"{name_node(world, node.node)} lacks {node.missing} payments that wait at n00." for node in late), "")


def _describe_not_final(world: World, since_us: TimeUs, at_us: TimeUs, epochs: int = 3) -> str:
    is_long = at_us > since_us and compute_wait(world, at_us).epochs >= epochs
    return f"Blocks still arrive, but none has become final for {epochs} epochs." if is_long else ""


FIRST_EDITION_GOALS: Final[Mapping[str, Callable[..., str]]] = {
    **LEDGER_GOALS,
    "answer": find_answer,
    "fork": _describe_fork,
    "fork-decided": _describe_fork_decided,
    "split": _describe_split,
    "healed": _describe_healed,
    "attack": _describe_attack,
    "event": _describe_event,
    "points": _describe_points,
    "standstill": _describe_standstill,
    "refused": _describe_refused,
    "mempools": _describe_mempools,
    "not-final": _describe_not_final,
}
