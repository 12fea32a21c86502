"""What the wallet promises before a payment, held against what then happens: every protocol with every fault."""

import os
from functools import cache
from statistics import mean

import pytest

from app.run import reasons
from app.run.faults.healing import heal
from app.run.faults.syntax import parse_fault
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.outlook import Outlook, compute_outlook
from app.run.session import Session
from chain.consensus.registry import PROTOCOLS
from chain.errors import CommandRefused
from chain.ledger.parameters import TRANSFER_GAS
from chain.simulation import commands as c
from chain.simulation.facts import is_never_final
from chain.units import COIN, SECOND
from tests.helpers.payer import Payer

pytestmark = pytest.mark.crossing

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
PAYMENTS = 40 if IS_FULL else 5
INTERVAL_S = 2
STEP_S = 0.25
FAULTS = {
    "partition": ["partition n00", "partition half", "partition n11", "partition bridge"],
    "stop": ["stop n01 n02 n03 n04 n05 n06 n07 n08 n09", "stop n11", "stop n09 n10 n11", "stop n00"],
    "crash": ["crash n11", "crash n06 n07 n08 n09 n10 n11"],
    "old-keys": ["old-keys n01 n02 n03 n04 n05 n06 n07 n08 n09"],
    "collude": ["collude n01 n02 n03 n04 n05"],
    "long-range": ["long-range n01 n02 n03 n04 n05 n06 n07 n08 n09 after=20s"],
    "lag": ["lag n00 20s", "lag all 5s"],
    "loss": ["loss all 90%", "loss n00 50%"],
    "clock-skew": ["clock-skew half 1m", "clock-skew all -1m"],
    "eclipse": ["eclipse n00", "eclipse n11"],
    "churn": ["churn all 1s"],
    "traffic": ["traffic 30/s", "traffic 1/s"],
    "block-size": ["block-size half 1%", "block-size half 300%"],
}
"""Examples of each kind. The reduced test takes only the first."""
CASES = ["", *(text for texts in FAULTS.values() for text in texts[: None if IS_FULL else 1])]


@cache
def _build_payer(protocol):
    return Payer(protocol, "traffic.rate_per_s=0.1", "ledger.gas_limit=210000", "consensus.interval=2s")


def begin(protocol):
    return _build_payer(protocol).copy()


def get_outlook(payer):
    return compute_outlook(payer.world, 0, payer.simulation.now_us)


def measure_lateness(payer, outlook):
    """Pay the normal fee, and return the wait for a block as a multiple of the promised one, at most 12."""
    fee = compute_fees(payer.world, 0, payer.simulation.now_us, TRANSFER_GAS)[1]
    promised_us = fee.blocks * outlook.interval_us + outlook.extra_us
    sent_us = payer.simulation.now_us
    payment = payer.send(coins=1, tip=fee.tip_per_gas, fee_cap=fee.max_fee_per_gas)
    while payer.view(payment, 0).block is None and payer.simulation.now_us - sent_us < 12 * promised_us:
        payer.run(STEP_S)
    return (payer.simulation.now_us - sent_us) / promised_us


def test_every_kind_of_fault_has_an_example():
    assert FAULTS.keys() == c.FAULTS.keys()


@pytest.mark.slow
@pytest.mark.parametrize("fault", CASES)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_promised_time_is_kept(protocol, fault):
    payer = begin(protocol)
    try:
        if fault:
            payer.simulation.submit(parse_fault(fault))
    except CommandRefused:  # an attack on another protocol, which must change nothing
        fault = ""
    latenesses = []
    for number in range(PAYMENTS):
        payer.run(0.3 + number % 5 * 0.4)  # at different points between two blocks
        if compute_fees(payer.world, 0, payer.simulation.now_us, TRANSFER_GAS)[1].fee > 5 * COIN:
            break  # a flood has raised the base fee so far that the payer would soon run out of coins
        outlook = get_outlook(payer)
        assert ("~" in outlook.describe_wait(1)) == (outlook.interval_us is not None)
        assert fault or outlook.interval_us, "a healthy network has an estimate"
        if outlook.interval_us is not None:
            latenesses.append(measure_lateness(payer, outlook))
    if latenesses:
        spread = 3 / len(latenesses) ** 0.5  # three standard errors of a miner's wait
        assert 0.2 < mean(latenesses) < 1.25 + spread
        assert max(latenesses) < 12


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["partition n00", FAULTS["stop"][0]])
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_an_announced_outage_holds_the_payment_up_until_it_is_healed(protocol, fault):
    payer = begin(protocol)
    payer.simulation.submit(parse_fault(fault))
    if is_never_final(payer.world):
        return  # such as the protocol of the tutorial
    outage = get_outlook(payer).outage
    if outage is None:  # three miners are slow, but need nobody else
        assert get_outlook(payer).interval_us > 2 * INTERVAL_S * SECOND
        return
    payment = payer.send()
    payer.run(15 * INTERVAL_S)
    assert payer.view(payment).state != "final"
    assert isinstance(payer.view(payment, 0).reason, reasons.TooFewValidators | reasons.Partitioned)
    heal(Session(payer.simulation, cursor_us=payer.simulation.now_us))
    payer.run_until(lambda: payer.view(payment).state == "final", 600)


@pytest.mark.parametrize(
    "command", [c.SetLag(0, 20 * SECOND), c.TurnByzantine(3, "silent"), parse_fault("stop n10 n11")], ids=str
)
def test_promises_no_time_that_depends_on_delays_liars_or_turns(command):
    payer = begin("tendermint")
    payer.simulation.submit(c.StopNode(11))
    assert get_outlook(payer) == Outlook(interval_us=INTERVAL_S * SECOND)
    payer.simulation.submit(command)
    assert get_outlook(payer) == Outlook()


def test_the_promised_time_includes_a_vote_that_outlasts_the_interval():
    assert get_outlook(begin("tendermint")).describe_wait(1) == "~2 s, next block"
    assert get_outlook(begin("snowman")).describe_wait(1) == "~4 s, next block"


def test_miners_with_a_tenth_of_their_hash_rate_take_ten_times_as_long():
    payer = begin("proof-of-work")
    usual_us = get_outlook(payer).interval_us
    for node, miner in payer.world.consensus.agents.items():
        payer.simulation.submit(c.SetHashRate(node, miner.hash_rate_per_s // 10))
    assert get_outlook(payer).interval_us == pytest.approx(10 * usual_us, rel=0.01)
