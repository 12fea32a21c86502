"""What phones show of a war game."""

from pydantic import BaseModel, Field

from app.run.attacks.war_game import PRICES, compute_scores, find_off, get_team
from app.run.blocks.heads import get_node_head
from app.run.faults.syntax import write_fault
from app.server.classroom.room import Classroom


class GameModel(BaseModel):
    """A war game as seen by a player."""

    team: str
    mates: list[str] = Field(description="The others on your team.")
    nodes: list[str] = Field(
        examples=[["Ana in Quito: block 12, on the best chain"]], description="Nodes of your team."
    )
    nodes_off: list[str] = Field(description="Those of `nodes` that are off the best chain.")
    rivals: list[str]
    prices: dict[str, int] = Field(examples=[{"partition half": 2}], description="Coins per node and minute.")
    allowance: int = Field(description="How many of your team's coins you may still spend.")


def describe_game(room: Classroom, node: int) -> GameModel | None:
    """Return the war game for a node's owner; None without one."""
    teams = room.share(_describe_teams)
    if not teams:
        return None
    world = room.host.world
    team = teams[get_team(world, len(teams), node) - 1]
    own_name = world.tables.owners[node].name
    mates = [name for name in team.mates if name != own_name]
    allowance = min(room.share(_list_allowances)[node], team.allowance)
    return team.model_copy(update={"mates": mates, "allowance": allowance})


def _list_allowances(room: Classroom) -> dict[int, int]:
    return room.controls.compute_allowances(room.host.world)


def _describe_teams(room: Classroom) -> list[GameModel]:
    """Return the game as each team sees it: with all members as ``mates``, and all its coins as ``allowance``."""
    world = room.host.world
    now_us = room.host.now_us
    scores = compute_scores(world, now_us)
    if not scores:
        return []
    owners = world.tables.owners
    prices = {write_fault(fault): price for fault, price in PRICES.items()}
    off = find_off(world, now_us)
    teams = []
    for number, score in enumerate(scores, 1):
        team = GameModel(
            team=score.team, mates=[], nodes=[], nodes_off=[], rivals=[], prices=prices, allowance=score.coins
        )
        for node, owner in owners.items():
            if get_team(world, len(scores), node) != number:
                team.rivals.append(owner.name)
                continue
            used = world.get_used_node(node)
            height = get_node_head(world, used, now_us).height
            position = "off" if used in off else "on"
            line = f"{owner.name} in {world.network.places[used].city}: block {height}, {position} the best chain"
            team.mates.append(owner.name)
            team.nodes.append(line)
            if used in off:
                team.nodes_off.append(line)
        teams.append(team)
    return teams
