"""Scores in a war game, and the price of faults."""

import pytest
from msgspec.structs import replace

from app.run.attacks.war_game import compute_scores, describe_scores, find_off
from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from chain.scenario import build
from chain.simulation.commands import Command, MineBlock, PlayWarGame, TakeNode
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs


def play(*commands: Command) -> Simulation:
    """Play with two teams and ten coins. n00 finds the only block after 20 s, and the game ends a minute later."""
    simulation = build(read_shipped_scenario("quiet"), 1)
    for command in (PlayWarGame(2, 10), *commands):
        simulation.submit(command)
    simulation.run_until(TimeUs(20 * SECOND))
    simulation.submit(MineBlock(0))
    simulation.run_until(TimeUs(80 * SECOND))
    return simulation


@pytest.mark.parametrize(
    ("faults", "points", "coins"),
    [
        ("partition n01 for 2m", 55, 6),  # starting five seconds after the block
        ("partition n01 for 30s", 5, 8),
        ("partition n01 n03 for 2m", 110, 2),
        ("partition n01 for 1m, stop n01 for 1m", 35, 5),  # a node is off the chain only once
        ("partition n00 for 2m", 0, 6),  # the team's own node
        ("partition n01 for 6m", 0, 10),  # too expensive
        ("lag n01 9m for 1m", 0, 10),  # not for sale
        ("partition n01", 0, 10),
    ],
)
def test_a_team_scores_while_rivals_lack_a_block(faults: str, points: int, coins: int) -> None:
    world = play(*map(parse_fault, faults.split(", "))).world
    red, blue = compute_scores(world, world.now_us)
    assert (red.points, red.coins) == (points, coins)
    assert (blue.points, blue.coins) == (0, 10)


def test_only_faults_that_a_team_paid_for_score_in_a_class() -> None:
    people = [TakeNode(node, name, bytes(20)) for node, name in enumerate(("Ana", "Ben", "Chen"))]
    cut = parse_fault("partition n01 n04 for 2m")  # n04 has no participant
    world = play(*people, cut).world
    assert [score.points for score in compute_scores(world, world.now_us)] == [0, 0]
    world = play(*people, replace(cut, team=1)).world
    assert [score.points for score in compute_scores(world, world.now_us)] == [55, 0]
    assert [node in find_off(world, world.now_us) for node in (0, 1, 5)] == [False, True, False]


def test_a_finished_game_has_no_score_text() -> None:
    simulation = play()
    assert (
        describe_scores(simulation.world, simulation.now_us)
        == "Red has 0 points and 10 coins · Blue has 0 points and 10 coins. "
        "You score a point for each second that a rival's node is missing the newest block."
    )
    simulation.submit(PlayWarGame(0, 0))
    assert describe_scores(simulation.world, simulation.now_us) == ""
