"""What screens say about votes in a split network."""

import pytest

from app.run.faults.liveness import is_halted
from app.run.faults.syntax import parse_fault
from app.views.network.consensus import build_board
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
