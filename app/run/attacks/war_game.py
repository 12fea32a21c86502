"""War games: teams attack each other's nodes, and score while these are off the best chain.

Scores are computed from the run alone, so a saved run gives the same result.
"""

from collections import Counter
from functools import lru_cache
from itertools import takewhile
from typing import Final, NamedTuple

import numpy as np
from msgspec.structs import replace

from app.base.formatting import plural
from app.run.blocks.heads import get_canonical
from app.run.cache import Latest
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, TimeUs, parse_span

PRICES: Final[dict[c.LocalFault, int]] = {
    c.Lag(by="10s"): 1,
    c.Churn(): 1,
    c.Partition(): 2,
    c.Stop(): 3,
}
"""Faults for sale, with the price in coins per node and minute."""
TEAMS: Final = ("Red", "Blue", "Green", "Yellow", "Purple", "Orange")
GRACE_US: Final = 5 * SECOND
"""Time that a block may take to reach a node before the node counts as off the chain."""


class Score(NamedTuple):
    """A team's score."""

    team: str
    points: int
    """Total seconds that other teams' nodes were off the best chain because of this team."""
    coins: int
    """Remaining budget."""


_scores = Latest[list[Score]]()
"""Shared by all participants."""


def get_team(world: World, teams: int, node: int) -> int:
    """Return a node's team, from 1. Return 0 without teams, and in a class for nodes without a participant."""
    owners = world.tables.owners
    return node % teams + 1 if teams and (node in owners or not owners) else 0


@lru_cache(maxsize=1024)  # each score prices all strikes so far
def compute_price(command: c.FaultCommand, nodes: int = 1) -> int:
    """Return the price of a fault, or 0 if it is not for sale."""
    if not isinstance(command, c.LocalFault) or not command.duration:
        return 0
    price = PRICES.get(replace(command, where="", duration="", team=0), 0)
    return price * nodes * -(-parse_span(command.duration) // MINUTE)


def compute_scores(world: World, at_us: int) -> list[Score]:
    """Return the scores, based on the best chain at the given time. Empty without a game.

    Faults that a team cannot afford do not count. Without participants, the user is the first team.
    """
    moment = at_us, world.kernel.steps, len(world.history.records)
    return _scores.get(world, moment, lambda: _compute_scores(world, at_us))


def _compute_scores(world: World, at_us: int) -> list[Score]:
    since_us, game = next((game for game in reversed(world.tables.games) if game[0] <= at_us), (0, None))
    if game is None or not game.teams:
        return []
    branch = world.tree.iter_branch(get_canonical(world, TimeUs(at_us)))
    blocks = [*takewhile(lambda block: block.published_us >= since_us, branch)]
    due_us = np.array([block.published_us + GRACE_US for block in blocks])
    known_us = np.array([block.known_us for block in blocks]).reshape(len(blocks), world.node_count)
    spent = Counter[int]()
    off = set[tuple[int, int, int]]()
    for fault in world.faults:
        if not since_us <= fault.since_us <= at_us or not isinstance(fault.command, c.LocalFault):
            continue
        team = fault.command.team or (0 if world.tables.owners else 1)
        price = compute_price(fault.command, len(fault.nodes))
        if not team or not price or spent[team] + price > game.coins:
            continue
        spent[team] += price
        rivals = [node for node in fault.nodes if get_team(world, game.teams, node) not in (0, team)]
        for node in rivals:
            begin = np.maximum(due_us, fault.since_us) // SECOND
            end = np.minimum(known_us[:, node], min(fault.until_us, at_us)) // SECOND
            for first, last in zip(begin[begin < end].tolist(), end[begin < end].tolist(), strict=True):
                off.update((team, node, second) for second in range(first, last))
    points = Counter(team for team, _, _ in off)
    return [Score(name, points[team], game.coins - spent[team]) for team, name in enumerate(TEAMS[: game.teams], 1)]


def find_off(world: World, at_us: int) -> set[int]:
    """Return the nodes that lack a block that has had time to reach all of them."""
    due = world.get_canonical(TimeUs(at_us - GRACE_US))
    return set(np.flatnonzero(due.known_us > at_us).tolist())


def describe_winner(world: World, end_us: int) -> str:
    """Return the result of a game that ends at the given time; empty without a game."""
    if not (scores := compute_scores(world, end_us - 1)):
        return ""
    first, *others = sorted(scores, key=lambda score: -score.points)
    points = " to ".join(str(score.points) for score in (first, *others))
    is_draw = bool(others) and others[0].points == first.points
    return f"The war game is over. {'It is a draw:' if is_draw else f'{first.team} wins with'} {points} points."


def describe_scores(world: World, at_us: int) -> str:
    """Return the scores as a sentence; empty without a game."""
    teams = compute_scores(world, at_us)
    scores = (f"{team.team} has {plural(team.points, 'point')} and {plural(team.coins, 'coin')}" for team in teams)
    rule = "You score a point for each second that a rival's node is missing the newest block."
    rules = [] if any(team.points for team in teams) else [rule]
    return " ".join([f"{' · '.join(scores)}.", *rules]) if teams else ""
