"""What screens say about votes in a split network."""

from collections import Counter

import pytest

from app.run.faults.liveness import is_halted
from app.run.faults.syntax import parse_fault
from app.views.network.consensus import build_board
from chain.simulation.halts import sum_synced_power
from chain.simulation.report import compute_verdict
from tests.helpers.payer import Payer


@pytest.mark.parametrize("protocol", ["tendermint", "proof-of-stake"])
def test_a_vote_beyond_a_partition_is_not_said_to_be_on_its_way(protocol):
    payer = Payer(protocol)
    payer.simulation.submit(parse_fault("partition half"))
    payer.run(13)
    grid = build_board(payer.world, payer.simulation.now_us, 0).grid
    unheard = [cell for row in grid.rows for cell in row.cells if cell.text.endswith("◔")]
    assert unheard
    assert all(cell.words.endswith("has not reached n00.") for cell in unheard)
    assert "◔ not heard" in grid.legend


def test_colluders_who_complete_a_quorum_on_both_sides_keep_the_chain_going():
    payer = Payer("tendermint")
    payer.simulation.submit(parse_fault("collude half"))
    height = payer.world.get_canonical().height
    payer.run(20)
    assert payer.world.get_canonical().height > height + 3
    assert not is_halted(payer.world, payer.simulation.now_us)


@pytest.mark.parametrize("protocol", ["delegated-proof-of-stake", "proof-of-stake"])
def test_colluders_count_for_the_quorum_and_keep_their_own_turns(protocol):
    payer = Payer(protocol)
    payer.run(24)
    payer.simulation.submit(parse_fault("collude n04 n05 n06 n07 n08 n09 n10 n11"))
    payer.run(50)
    world = payer.world
    assert compute_verdict(world)["finality_stuck_seconds"] == 0
    power = world.consensus.rules.get_holdings(world.get_canonical().state, world.consensus.agents)
    settled = world.get_canonical().parent
    quorum = world.consensus.rules.get_quorum(sum(power.amounts)).amount
    assert quorum <= sum_synced_power(world, power, settled, world.now_us) < sum(power.amounts)
    board = build_board(world, world.now_us, 0)
    keys = Counter(world.setup.proposers.index(record.block.header.proposer) for record in board.branch)
    assert board.made == keys != Counter(record.origin for record in board.branch)
