"""Healing ends whatever holds a payment up, however it was caused."""

import pytest

from app.run import reasons
from app.run.faults.healing import can_heal, heal
from app.run.faults.syntax import parse_fault
from app.run.session import Session
from chain.errors import CommandRefused
from chain.simulation import commands as c
from chain.simulation.fault_base import find_active
from tests.helpers.payer import Payer

CAUSES = {
    "a fault that stops nodes": [parse_fault("stop n01 n02 n03 n04")],
    "two faults": [parse_fault("partition half"), parse_fault("crash n01")],
    "nodes stopped by hand": [c.StopNode(node) for node in range(1, 5)],
    "links cut by hand": [c.CutNode(0), c.StopNode(5)],
    "silent validators": [c.TurnByzantine(node, "silent") for node in range(1, 6)],
}


def open_session(payer):
    return Session(payer.simulation, cursor_us=payer.simulation.now_us)


@pytest.mark.parametrize("cause", CAUSES)
def test_a_payment_that_an_outage_holds_up_becomes_final_after_healing(cause):
    payer = Payer("tendermint")
    assert not can_heal(open_session(payer))
    for command in CAUSES[cause]:
        payer.simulation.submit(command)
    payment = payer.send()
    payer.run_until(lambda: isinstance(payer.view(payment, 0).reason, reasons.Outage), 120)
    session = open_session(payer)
    assert can_heal(session)
    heal(session)
    assert not can_heal(session)
    payer.run_until(lambda: payer.view(payment, 0).state == "final", 300)


def test_a_change_of_traffic_stays():
    payer = Payer("tendermint", "traffic.people=4", "traffic.rate_per_s=0.1")
    for text in "traffic 2/s", "partition half":
        payer.simulation.submit(parse_fault(text))
    heal(open_session(payer))
    assert [fault.command for fault in find_active(payer.simulation.world)] == [c.Traffic(per_s=2)]


def test_healing_is_refused_in_a_class_and_in_the_past():
    payer = Payer("tendermint")
    payer.simulation.submit(parse_fault("partition half"))
    assert not can_heal(Session(payer.simulation))
    sent = []
    student = Session(payer.simulation, cursor_us=payer.simulation.now_us, send=sent.append)
    assert not can_heal(student)
    with pytest.raises(CommandRefused, match="only the teacher"):
        heal(student)
    assert sent == []
