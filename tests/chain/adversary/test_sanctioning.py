"""Miners who obey a sanctions list delay the listed account, or as a boycotting majority stop it. Others still pay."""

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.errors import CommandRefused
from chain.scenario import apply_settings, build
from chain.simulation.commands import TurnByzantine
from chain.simulation.double_spend_attack import get_people
from chain.units import SECOND, TimeUs

SETTINGS = ["consensus={protocol='delegated-proof-of-stake', irreversible='bitshares'}", "network.nodes=7"]


@pytest.mark.parametrize(
    ("behaviour", "members", "is_stopped"),
    [("boycotting", 4, True), ("boycotting", 3, False), ("censoring", 6, False), ("censoring", 7, True)],
)
def test_a_list_stops_only_the_listed_account(behaviour: str, members: int, is_stopped: bool) -> None:
    run = build(apply_settings(read_shipped_scenario("classroom"), SETTINGS), 1)
    listed = get_people(run.world)[0].address
    for node in range(members):
        run.submit(TurnByzantine(node, behaviour, (listed,)))
    run.run_until(TimeUs(150 * SECOND))
    branch = run.world.tree.iter_branch(run.world.get_canonical())
    settled = [record for record in branch if record.published_us < 100 * SECOND]
    senders = {signed.sender for record in settled for signed in record.block.transactions}
    assert senders - {listed}
    assert (listed not in senders) is is_stopped


def test_refuses_a_list_for_another_behaviour() -> None:
    run = build(read_shipped_scenario("classroom"), 1)
    with pytest.raises(CommandRefused, match="a list of accounts is for boycotting and censoring"):
        run.submit(TurnByzantine(0, "silent", (bytes(20),)))
