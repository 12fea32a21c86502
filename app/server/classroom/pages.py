"""What only the pages of a class show: teams, active faults and results. app/web has the rest."""

from typing import Final

from pydantic import BaseModel, Field

from app.base.formatting import FULL_CELLS, format_coins, name_node
from app.course.goals import Goal
from app.run.attacks import describe_attack
from app.run.attacks.war_game import compute_scores, describe_winner, get_team
from app.run.blocks.heads import get_canonical
from app.run.commands.given_commands import iter_commands
from app.run.faults.fault_words import describe_fault, name_nodes
from chain.simulation.commands import DoubleSpend, PassingFault
from chain.simulation.faults import find_faults
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, TimeUs, parse_span

RESULT_US: Final = MINUTE
"""Time for which the result of a war game is shown."""


class ActiveFaultModel(BaseModel):
    """An active fault."""

    number: int
    text: str = Field(examples=["Europe: cut off from the others"])
    left_s: int | None = Field(description="Seconds until it ends; null: it lasts until the teacher ends it.")


def list_teams(world: World, now_us: TimeUs) -> dict[int, str]:
    """Return the names of the participants' teams by node; they are empty without a war game."""
    teams = compute_scores(world, now_us)
    return {owner: teams[get_team(world, len(teams), owner) - 1].team if teams else "" for owner in world.tables.owners}


def name_robbery(world: World, now_us: TimeUs) -> dict[int, str]:
    """Return the names of the thief and the shop by node, while a payment is being taken back."""
    attack = describe_attack(world, now_us, is_recent=True)
    begun = iter_commands(world, attack.since_us, attack.since_us + 1) if attack.text else ()
    command = next((started for _, started in begun if isinstance(started, DoubleSpend)), None)
    roles = {command.node: "thief", command.victim % world.node_count: "shop"} if command else {}
    return {node: f"{name_node(world, node, FULL_CELLS)}, the {role}" for node, role in roles.items()}


def list_active_faults(world: World, now_us: TimeUs, speed: float) -> list[ActiveFaultModel]:
    """Return the active faults with their remaining time."""
    found = []
    for fault in find_faults(world, now_us):
        left_s = None
        if isinstance(fault.command, PassingFault) and fault.command.duration:
            left_s = round((fault.since_us + parse_span(fault.command.duration) - now_us) / SECOND / speed)
        text = describe_fault(fault.command, name_nodes(world))
        found.append(ActiveFaultModel(number=fault.number, text=text[:1].upper() + text[1:], left_s=left_s))
    return found


def list_own_faults(world: World, node: int, faults: list[ActiveFaultModel]) -> list[ActiveFaultModel]:
    """Return those of the active faults that affect a participant's node, addressed to that person."""
    name = name_nodes(world)
    found = []
    for shown in faults:
        fault = world.faults[shown.number - 1]
        if node in fault.nodes:
            text = describe_fault(fault.command, lambda other: "your node" if other == node else name(other))
            found.append(shown.model_copy(update={"text": text[:1].upper() + text[1:]}))
    return found


def find_game_end(world: World) -> TimeUs | None:
    """Return when the last war game ended; None if there has been none, or it is under way."""
    ended_us, game = next(reversed(world.tables.games), (0, None))
    if game is None or game.teams or len(world.tables.games) < 2:
        return None
    return TimeUs(ended_us)


def describe_game_result(world: World, now_us: TimeUs, speed: float) -> str:
    """Return the result of the last war game, or an empty string some minutes after its end."""
    ended_us = find_game_end(world)
    if ended_us is None or now_us - ended_us > RESULT_US * speed:
        return ""
    return describe_winner(world, ended_us)


def describe_halvings(world: World, now_us: TimeUs, goal: Goal) -> str:
    """Return how many halvings a lesson's step still waits for, as phones don't show rewards. Empty in other steps."""
    height = get_canonical(world, now_us).height
    ledger = world.setup.ledger
    done = height // ledger.halving_interval_blocks
    reward = format_coins(ledger.compute_subsidy(height), ledger)
    return f"{done} of {goal['halvings']} halvings: a block makes {reward}." if "halvings" in goal else ""
