"""The race of two protocols tells each payment's whole course, and its conclusion is true."""

import os
import re
from functools import cache

import pytest

from app.run.address_holders import Holders
from app.run.payment_comparison import compare_runs
from app.run.signing import sign_action
from app.run.starting import read_shipped_scenario
from app.run.switching import ProtocolSwitch
from app.run.transaction_view import TransactionViews
from app.terminal.timeline.race_picture import RacePicture
from app.terminal.widgets.canvas import Canvas
from app.timeline.race import Race
from app.timeline.tour import choose_cut
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND

USER = Signer(bytes(32))
RIVALS = [name for name in PROTOCOLS if name != "proof-of-work"] if os.environ.get("CHAINROOM_FULL") else ["tendermint"]


@cache
def play(*, coins=5, is_cut=False, is_healed=True):
    """A run under proof of work in which the user pays Omar, perhaps on the small side of a cut."""
    run = build(apply_settings(read_shipped_scenario("sandbox"), ["traffic.rate_per_s=0.05"]), 3)
    run.submit(c.RequestCoins(0, USER.address, 100 * COIN))
    run.run_until("60s")
    if is_cut:
        run.submit(choose_cut(run.world, 0))
        run.run_until("160s")  # the blocks that will undo the payment are older than its own
    signed = sign_action(run.world, 0, Transfer(Holders(run.world).find("Omar"), coins * COIN), USER.copy())
    run.submit(c.SubmitTransaction(0, encode_transaction(signed)))
    while is_cut and TransactionViews(run.world, run.now_us, 0).find(signed.id).block is None:
        run.run_until(run.now_us + SECOND)
    if is_cut and is_healed:
        run.run_until(run.now_us + 30 * SECOND)
        run.submit(c.Heal())
    return run


def race(run, protocol="tendermint"):
    switch = ProtocolSwitch(run, protocol, [USER.address])
    list(switch.iter_steps())
    work = compare_runs(run, switch.simulation)
    while True:
        try:
            next(work)
        except StopIteration as done:
            return Race(done.value, Holders(run.world), may_pair=True).build_heat(0)


def list_stages(lane):
    return [turn.stage for turn in lane.payments[-1][1].turns]


def draw(heat, width, height):
    canvas = Canvas(width, height)
    RacePicture(heat).paint_on(canvas)
    return "\n".join("".join(row) for row in canvas.rows)


def test_proof_of_work_undoes_what_tendermint_holds_back():
    heat = race(play(is_cut=True))
    mining, voting = heat.lanes
    assert list_stages(mining) == ["waiting", "in a block", "undone", "in a block again", "final"]
    assert list_stages(voting) == ["waiting", "final"]
    assert [bool(timed.block.mine) for timed in mining.stale].count(True) == 1
    assert not voting.stale
    assert "but undoes it; Tendermint makes it wait" in heat.conclusion
    for size in ((76, 15), (116, 28)):
        picture = draw(heat, *size)
        assert all(text in picture for text in ("The network is cut", "✕ undone", "again", "stale", "✔ final", "0 s"))
    assert not mining.shortfalls
    assert re.search(r"waits: your side has [1-4] of 12 validators", draw(heat, 116, 28))
    for size in ((1, 1), (20, 3), (56, 9)):
        assert draw(heat, *size)


@pytest.mark.parametrize("protocol", RIVALS)
@pytest.mark.parametrize("is_cut", [False, True])
def test_the_conclusion_follows_from_the_courses(protocol, is_cut):
    heat = race(play(is_cut=is_cut), protocol)
    stages = [list_stages(lane) for lane in heat.lanes]
    undone = sum("undone" in course for course in stages)
    assert heat.conclusion.count("but undoes it") == undone
    assert heat.conclusion.startswith("Neither undoes") == (not undone and all("final" in course for course in stages))
    assert ("The network is cut" in draw(heat, 76, 15)) == is_cut


def test_without_a_cut_the_faster_protocol_is_named():
    assert "your payment to Omar, but Tendermint makes it final sooner" in race(play()).conclusion


def test_a_block_on_the_small_side_of_a_lasting_cut_is_not_called_safe():
    assert "but only on your node's own branch;" in race(play(is_cut=True, is_healed=False)).conclusion


def test_a_refused_payment_has_its_reason():
    heat = race(play(coins=500))
    assert heat.conclusion == "Proof of Work refuses your payment to Omar; Tendermint refuses it."
    assert heat.lanes[0].payments[0][1].reason[:20] in draw(heat, 76, 15)
