"""The race of two protocols tells each payment's whole course, and its conclusion is true."""

import os
import random
import re
from functools import cache

import pytest
from msgspec.structs import replace

from app.run.address_holders import Holders
from app.run.faults.syntax import parse_fault
from app.run.futures.payment_comparison import compare_runs
from app.run.futures.switching import ScenarioSwitch
from app.run.new_run import set_protocol
from app.run.payments.signing import sign_action
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import read_shipped_scenario
from app.terminal.timeline.race_picture import RacePicture
from app.terminal.widgets.canvas import Canvas
from app.timeline.race import Race
from app.timeline.race_conclusion import DEPTH_CAVEAT, OTHER_CAVEAT, is_finished
from app.timeline.tour import choose_cut
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import EventParameters, apply_settings, build
from chain.simulation import commands as c
from chain.simulation.facts import is_included, is_never_final
from chain.simulation.signer import Signer
from chain.units import COIN, NEVER, SECOND, Span

USER = Signer(bytes(32))
RIVALS = [name for name in PROTOCOLS if name != "proof-of-work"] if os.environ.get("CHAINROOM_FULL") else ["tendermint"]

NAMES = list(PROTOCOLS)
ROUNDS = 20 if os.environ.get("CHAINROOM_FULL") else 2
RETURNS_ON_ONE_SIDE = 132
SEEDS = sorted({*range(ROUNDS * len(NAMES)), RETURNS_ON_ONE_SIDE})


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


def switch_to(run, protocol):
    switch = ScenarioSwitch(run, set_protocol(run.scenario, protocol), [USER.address])
    list(switch.iter_steps())
    return switch.simulation


def compare(*runs):
    work = compare_runs(*runs)
    while True:
        try:
            next(work)
        except StopIteration as done:
            return Race(done.value, Holders(runs[0].world), may_pair=True)


def race(run, protocol="tendermint"):
    return compare(run, switch_to(run, protocol)).build_heat(0)


def pay_during(protocol, seed, faults, events=()):
    """A small network in which the user pays Omar just after some faults have begun. Returns the payment's hash too."""
    scenario = apply_settings(read_shipped_scenario("sandbox"), ["traffic.rate_per_s=0", "network.nodes=6"])
    run = build(replace(set_protocol(scenario, protocol), event=events), seed)
    run.submit(c.RequestCoins(0, USER.address, 100 * COIN))
    run.run_until("60s")
    for fault in faults:
        run.submit(parse_fault(fault) if isinstance(fault, str) else fault)
    run.run_until("65s")
    signed = sign_action(run.world, 0, Transfer(Holders(run.world).find("Omar"), COIN), USER.copy())
    run.submit(c.SubmitTransaction(0, encode_transaction(signed)))
    return run, signed.id


def draw_faults(seed):
    chance = random.Random(seed)
    kinds = ("partition half", "partition n00 n01", "partition n05", "stop n03 n04 n05", "stop n05")
    return [chance.choice(kinds) + chance.choice(("", " for 1m", " for 4m")) for _ in range(chance.randint(1, 2))]


def list_holders(run, payment, *, is_final):
    """Return the running nodes whose own chain has a payment. Under Snowman, that chain is what they have accepted."""
    world = run.world
    record = world.transactions.get(payment)
    if record is None:  # its node has refused it, as when the base fee is above its cap in this lane
        return set()
    is_accepted = is_final or world.consensus.name == "snowman"
    views = {node: world.view(node) for node in range(world.node_count) if world.network.links.is_online_now(node)}
    heads = {node: view.get_finalized() if is_accepted else view.get_head() for node, view in views.items()}
    return {node for node, head in heads.items() if is_included(world, record, head)}


def play_on(run, payment, until_us):
    """Return the nodes that lose a payment from their chain, and those for which it is final in the end."""
    losers = set()
    holders = set()
    while run.now_us < until_us:
        run.run_until(min(until_us, run.now_us + SECOND))
        before = holders
        holders = list_holders(run, payment, is_final=False)
        losers |= before - holders
    return losers, set() if is_never_final(run.world) else list_holders(run, payment, is_final=True)


def list_stages(lane):
    return [turn.stage for turn in lane.payments[-1][1].turns]


def count_undoers(heat):
    """Return how many of the protocols are said to undo the payment."""
    text = heat.conclusion.text
    if text.startswith("Both undo"):
        return 2
    return len(re.findall(r"but undoes it|undoes your payment to Omar (?:once|twice|\d+ times)", text))


def read_seconds(text):
    minutes, seconds = re.fullmatch(r"(?:(\d+) min )?([\d.]+) s", text).groups()
    return 60 * int(minutes or 0) + float(seconds)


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
    assert heat.conclusion.text.startswith(
        "Proof of Work undoes your payment to Omar once; Tendermint makes it wait, but never undoes it"
    )
    for size in ((76, 15), (116, 28)):
        picture = draw(heat, *size)
        assert all(text in picture for text in ("The network is split", "✕ undone", "again", "stale", "✔ final", "0 s"))
    assert not mining.shortfalls
    assert re.search(r"waits: this side has [1-4] of 12 validators", draw(heat, 116, 28))
    for size in ((1, 1), (20, 3), (56, 9)):
        assert draw(heat, *size)


@pytest.mark.parametrize("protocol", RIVALS)
@pytest.mark.parametrize("is_cut", [False, True])
def test_the_conclusion_follows_from_the_courses(protocol, is_cut):
    heat = race(play(is_cut=is_cut), protocol)
    stages = [list_stages(lane) for lane in heat.lanes]
    undone = sum("undone" in course for course in stages)
    assert count_undoers(heat) == undone
    assert heat.conclusion.text.startswith("Neither undoes") == (
        not undone and all("final" in course for course in stages)
    )
    assert ("The network is split" in draw(heat, 76, 15)) == is_cut


def test_without_a_cut_the_faster_protocol_is_named():
    text, caveat = race(play()).conclusion
    assert re.fullmatch(
        r"Neither undoes your payment to Omar; Tendermint makes it final .* sooner \(forecast\)\.", text
    )
    assert caveat == OTHER_CAVEAT


def test_if_both_undo_a_payment_the_conclusion_is_the_difference_of_the_times_shown():
    heat = race(play(is_cut=True), "proof-of-stake")
    text, caveat = heat.conclusion
    lead = re.match(r"Both undo your payment to Omar; Proof of Work makes it final (.*) sooner", text)[1]
    assert caveat == DEPTH_CAVEAT
    headings = [row for row in draw(heat, 76, 16).split("\n") if row.startswith("Proof of")]
    sooner, later = (read_seconds(re.search(r"final after (\d.* s)\b", row)[1]) for row in headings)
    assert read_seconds(lead) == later - sooner
    assert "final by depth" in headings[0]


def test_only_what_has_not_happened_yet_is_marked_as_a_forecast():
    run = play().copy()
    assert draw(race(run), 76, 16).count("(forecast)") == 2
    run.run_until("10m")
    heat = race(run)
    assert "forecast" not in heat.conclusion.text + draw(heat, 76, 16)


@pytest.mark.parametrize("size", [(76, 16), (116, 28), (196, 40)])
def test_the_lanes_are_apart_and_no_word_is_shaded(size):
    picture = RacePicture(race(play(is_cut=True)))
    canvas = Canvas(*size)
    picture.paint_on(canvas)
    shaded = "".join(canvas.rows[y][x] for y, spans in picture._shades.items() for span in spans for x in span)
    assert shaded
    assert not re.search(r"\w", shaded)
    rows = ["".join(row).strip() for row in canvas.rows]
    heading = next(y for y, row in enumerate(rows) if row.startswith("Tendermint"))
    assert not rows[heading - 1]


def test_a_block_on_the_small_side_of_a_lasting_cut_is_not_called_safe():
    heat = race(play(is_cut=True, is_healed=False))
    assert "but only on the sending node's own branch;" in heat.conclusion.text
    assert {timed.block.state for timed in heat.lanes[0].stale} == {"pending"}


def test_a_payment_that_was_sped_up_is_not_said_to_be_dropped():
    run = play().copy()
    ledger = run.world.ledger
    base_fee = 2 * ledger.next_base_fee(run.world.get_canonical().hash)
    payment = Transfer(Holders(run.world).find("Omar"), 5 * COIN)
    faster = USER.copy().sign(ledger.parameters.chain_id, 0, payment, base_fee, tip=10_000)
    run.submit(c.SubmitTransaction(0, encode_transaction(faster)))
    result = compare(run, switch_to(run, "tendermint"))
    result.heats = [[key] for keys in result.heats for key in keys]  # as in a small window
    assert result.build_heat(0).conclusion.text.startswith(
        "Proof of Work replaces your payment to Omar with one that has the same nonce"
    )


def test_an_undone_payment_is_distinguished_from_a_later_one_to_the_same_person():
    run = play(is_cut=True).copy()
    run.run_until(run.now_us + 600 * SECOND)
    signed = sign_action(run.world, 0, Transfer(Holders(run.world).find("Omar"), COIN), USER.copy())
    run.submit(c.SubmitTransaction(0, encode_transaction(signed)))
    result = compare(run, switch_to(run, "ghost"))
    assert "your earlier payment to Omar" in result.build_heat(result.find_first_heat()).conclusion.text
    assert "your payment to Omar" in result.build_heat(0).conclusion.text


def mine(seed):
    """A run in which the user has only what she has mined."""
    run = build(apply_settings(read_shipped_scenario("sandbox"), ["traffic.rate_per_s=0.05"]), seed)
    run.submit(c.SetPayee(0, USER.address))
    while run.world.view(0).get_account_state().get_account(USER.address).balance < 10 * COIN:
        run.run_until(run.now_us + 30 * SECOND)
    run.submit(c.SetPayee(0))
    return run


@pytest.mark.slow
@pytest.mark.parametrize(("seed", "protocol"), list(enumerate(name for name in NAMES if name != "proof-of-work")))
def test_mined_coins_can_be_spent_under_the_other_protocol_even_in_a_split(seed, protocol):
    run = mine(seed)
    run.submit(c.Partition(where="n00", duration="3m"))
    signed = sign_action(run.world, 0, Transfer(Holders(run.world).find("Omar"), 9 * COIN), USER.copy())
    run.submit(c.SubmitTransaction(0, encode_transaction(signed)))
    assert switch_to(run, protocol).world.transactions.get(signed.id).submitted_us == run.now_us


def test_the_coins_that_stand_in_for_mined_ones_are_not_compared():
    assert race(mine(1)).conclusion.text.startswith("You have no payments")


def test_a_refused_payment_has_its_reason():
    heat = race(play(coins=500))
    assert heat.conclusion.text == (
        "Proof of Work refuses your payment to Omar for insufficient funds; "
        "Tendermint refuses it for insufficient funds."
    )
    assert heat.lanes[0].payments[0][1].reason[:20] in draw(heat, 76, 15)


@pytest.mark.slow
@pytest.mark.crossing
@pytest.mark.parametrize("seed", SEEDS)
def test_a_verdict_is_what_happens_when_each_lane_is_played_on(seed):
    first, payment = pay_during(NAMES[seed % len(NAMES)], seed, draw_faults(seed))
    rivals = [name for name in NAMES if name != first.world.consensus.name]
    runs = [first, switch_to(first, random.Random(seed).choice(rivals))]
    result = compare(*runs)
    heat = result.build_heat(0)
    (end_us,) = {course.ahead.now_us for course in result.runs}
    assert heat.lanes[0].cuts == heat.lanes[1].cuts
    courses = [lane.payments[-1][1] for lane in heat.lanes]
    for run, course in zip(runs, courses, strict=True):
        losers, finalisers = play_on(run, payment, end_us)
        assert all(fault.until_us < end_us for fault in run.world.faults if fault.command.duration)
        if course.final_us < NEVER:
            assert 0 in finalisers
        else:
            assert 0 not in finalisers
        later_losers, later_finalisers = play_on(run, payment, end_us + 60 * SECOND)
        assert course.is_undone or 0 not in losers | later_losers
        assert finalisers <= later_finalisers
    assert count_undoers(heat) == sum(course.is_undone for course in courses)
    returned = [course for course in courses if course.is_undone and course.state in ("confirmed", "final")]
    if not all(map(is_finished, courses)):
        assert heat.conclusion.text.count("includes it again") == len(returned)
    if heat.conclusion.text.startswith("Neither undoes"):
        assert all(course.final_us < NEVER and not course.is_undone for course in courses)


@pytest.mark.slow
@pytest.mark.parametrize("faults", [["stop n03 n04 n05"], [c.TurnByzantine(node, "silent") for node in (3, 4, 5)]])
def test_the_verdict_says_if_neither_can_finish(faults):
    conclusion = race(pay_during("tendermint", 1, faults)[0], "raft").conclusion.text
    assert conclusion.startswith("Neither is finished: Tendermint leaves your payment to Omar waiting; Raft leaves it")


def test_a_payment_that_is_final_on_one_side_is_followed_until_the_cut_ends():
    run, _ = pay_during("proof-of-work", 4, ["partition half for 5m"])
    mining = race(run).lanes[0]
    assert list_stages(mining) == ["waiting", "in a block", "final"], "the lead changed, but not at its node"
    assert mining.cuts[0].until_us == 360 * SECOND


def test_a_payment_is_followed_until_the_scenario_heals_the_cut():
    healing = EventParameters(Span(1800 * SECOND), c.Heal())
    run, _ = pay_during("proof-of-work", 4, ["partition half"], events=(healing,))
    assert [lane.cuts[0].until_us for lane in race(run).lanes] == [1800 * SECOND] * 2


def test_a_race_over_a_long_fault_says_how_far_it_looked():
    run, _ = pay_during("proof-of-work", 4, ["stop n05 for 1d"])
    assert re.search(
        r"The forecast ends after \d+ min.*, while the fault is still active\.$", race(run).conclusion.text
    )
    assert next(filter(None, compare_runs(run))).endswith(" ahead")


def test_the_larger_side_of_a_lasting_cut_does_not_speak_for_the_network():
    run, _ = pay_during("proof-of-work", 1, ["partition n05"])
    assert race(run).conclusion.text.count("but not for all nodes") == 2


@pytest.mark.slow
@pytest.mark.parametrize("seed", [1, 2, 3, 4])
def test_both_are_said_to_make_it_final_whichever_side_of_a_lasting_cut_leads(seed):
    heat = race(pay_during("proof-of-work", seed, ["partition half"])[0], "ghost")
    assert [list_stages(lane)[-1] for lane in heat.lanes] == ["final", "final"]
    assert heat.conclusion.text.count(" final after ") == 2


@pytest.mark.slow
def test_the_conclusion_says_which_protocol_makes_an_undone_payment_final():
    run, _ = pay_during("proof-of-work", 4, ["partition n00 for 4m", "stop n03 n04 n05"])
    heat = race(run, "proof-of-stake")
    assert [list_stages(lane)[-1] for lane in heat.lanes] == ["final", "in a block again"]
    mining, staking = heat.conclusion.text.split("; ")
    assert mining.endswith("includes it again and makes it final")
    assert "includes it again but doesn't make it final" in staking
