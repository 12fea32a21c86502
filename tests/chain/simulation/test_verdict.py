"""The verdict on a run agrees with an observer who asks every node for its chain once a second."""

import os
from itertools import pairwise
from random import Random

import pytest

from app.run.faults.syntax import add_faults
from chain.consensus.base import Finality
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.double_spend_attack import get_people
from chain.simulation.facts import is_never_final
from chain.simulation.joining import is_voted
from chain.simulation.report import compute_final_times, compute_verdict
from chain.simulation.simulation import Simulation
from chain.simulation.waiting import MANY_BLOCKS, list_passed_over
from chain.units import SECOND
from tests.chain.trace.schedules import read_source
from tests.helpers.resting_protocol import build_streamlet
from tests.protocol_files import TUTORIAL

pytestmark = pytest.mark.slow

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEEDS = range(25) if IS_FULL else (0, 1)
SMALL = """
network.nodes = 7
traffic.rate_per_s = 0.1
consensus = {interval = "5s", slots_per_epoch = 4, confirmations = 4}
"""
VARIANTS = [
    *PROTOCOLS,
    "proof-of-authority consensus.variant=aura",
    "delegated-proof-of-stake consensus.irreversible=bitshares",
]
FAULTS = (
    "collude n00 n01 n02",
    "partition half",
    "stop n00 n01 n02",
    "stop all",
    "partition n01 n04",
    "clock-skew n03 2m",
    "lag half 8s",
    "crash n02",
)


def begin(variant: str, *faults: str, seed: int = 1) -> Simulation:
    scenario = apply_settings(load_scenario(SMALL, "small"), f"consensus.protocol={variant}".split())
    return build(add_faults(scenario, faults), seed)


def measure_longest(seconds: list[int]) -> int:
    return max(later - earlier for earlier, later in pairwise([0, *seconds, 400]))


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("variant", VARIANTS)
def test_conflicts_and_halts_are_those_in_the_chains_of_the_nodes(variant: str, seed: int) -> None:
    random = Random(f"{variant} {seed}")
    ending = random.choice(("", f" for {random.randint(20, 200)}s"))
    run = begin(variant, f"{random.randint(20, 120)}s {FAULTS[seed % len(FAULTS)]}{ending}", seed=seed)
    world = run.world
    finals = {world.tree.records[0]}
    heads = set(finals)
    grown_s = []
    finalised_s = []
    for second in range(1, 401):
        run.run_until(second * SECOND)
        views = [world.view(node) for node in range(7)]
        new_finals = {view.get_finalized() for view in views} - finals
        new_heads = new_finals if is_voted(world) else {view.get_head() for view in views} - heads
        grown_s += [(second, head) for head in new_heads]
        finalised_s += [second for _ in new_finals]
        finals |= {block for final in new_finals for block in world.tree.iter_branch(final)}
        heads |= new_heads
    chain = set(world.tree.iter_branch(world.get_finalized() if is_voted(world) else world.get_canonical()))
    verdict = compute_verdict(world)

    lost = len(finals - chain)
    expected = (0, lost) if world.consensus.rules.finality is Finality.DEPTH else (lost, 0)
    assert (verdict["conflicting_final_blocks"], verdict["lost_confirmed_blocks"]) == expected

    halt_s = max((halt["seconds"] for halt in verdict["halts"] if halt["of"] == "blocks"), default=0)
    is_mined = variant in ("ghost", "proof-of-work")
    silence_s = measure_longest([second for second, _ in grown_s])
    assert halt_s <= measure_longest([second for second, head in grown_s if head in chain]) + 1
    if silence_s > (101 if is_mined else 31):
        assert halt_s >= silence_s - 1
    if not (is_mined or is_never_final(world)) and measure_longest(finalised_s) > 120:
        assert verdict["halts"]
    if verdict["finality_stuck_seconds"]:
        assert measure_longest(finalised_s) >= 30

    settled = sum(len(block.block.transactions) for block in chain & finals)
    assert len(world.transactions) - settled <= verdict["payments_not_final"] <= len(world.transactions)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("variant", VARIANTS)
def test_a_healthy_run_raises_no_alarm(variant: str, seed: int) -> None:
    random = Random(seed)
    settings = f"network.nodes={random.randint(1, 12)} consensus.interval={random.choice((2, 5, 15))}s"
    check_no_alarm(begin(f"{variant} {settings}", seed=seed))


@pytest.mark.parametrize("seed", SEEDS if IS_FULL else [0])
@pytest.mark.parametrize("variant", VARIANTS)
def test_tiny_and_unequal_networks_raise_no_alarm(variant: str, seed: int) -> None:
    quiet = f"{variant} traffic.rate_per_s=0 consensus.slots_per_epoch={(8, 4, 16)[seed % 3]}"
    for nodes in range(1, 5):
        check_no_alarm(begin(f"{quiet} network.nodes={nodes}", seed=seed))
    stakes = ",".join(map(str, Random(seed).sample(range(10, 60), 4)))
    check_no_alarm(begin(f"{quiet} network.nodes=4 nodes.stakes_coins=[{stakes}]", seed=seed))


@pytest.mark.parametrize("seed", SEEDS if IS_FULL else [0])
@pytest.mark.parametrize("variant", VARIANTS)
def test_tolerated_crashes_raise_no_alarm(variant: str, seed: int) -> None:
    random = Random(seed)
    nodes = random.choice((4, 7, 8, 12))
    tolerated = nodes // 8 if variant == "snowman" else nodes // 4
    crashes = [f"{random.randint(5, 90)}s crash n{node:02d}" for node in random.sample(range(nodes), tolerated)]
    settings = f"network.nodes={nodes} traffic.rate_per_s=0 consensus.slots_per_epoch=8"
    check_no_alarm(begin(f"{variant} {settings}", *crashes, seed=seed))


def check_no_alarm(run: Simulation) -> None:
    for second in (3, 70, 400):
        run.run_until(second * SECOND)
        verdict = compute_verdict(run.world)
        assert (verdict["halts"], verdict["conflicting_final_blocks"], verdict["lost_confirmed_blocks"]) == ([], 0, 0)
        assert not verdict["notes"]["waiting_payments"]


@pytest.mark.parametrize(
    ("variant", "faults", "expected"),
    [
        ("proof-of-work consensus.mining=manual", (), []),
        ("proof-of-work", ("1m stop all for 40s",), [("blocks", False)]),
        ("raft consensus.election_timeout=40s", (), []),
        ("tendermint", ("1m partition half for 15s",), []),
        ("tendermint", ("1m partition half for 35s", "3m stop half"), [("blocks", False), ("blocks", True)]),
        ("tendermint network.nodes=20", ("10s crash n03 n04 n05 n06 n07 n08",), []),
        ("tendermint", ("10s crash n00", "1m partition half for 35s"), [("blocks", False)]),
        ("proof-of-stake", ("1m stop n00 n01 n02",), [("finality", True)]),
        ("proof-of-stake consensus.slots_per_epoch=32", ("1m partition half",), [("finality", True)]),
        ("proof-of-stake consensus.slots_per_epoch=32", ("1m stop n00 n01",), []),
        ("proof-of-stake consensus.slots_per_epoch=32", ("10s stop n00 n01 n02 for 200s",), [("blocks", False)]),
        ("proof-of-stake consensus.slots_per_epoch=32", ("1m stop n00 n01 n02 for 50s",), []),
        ("delegated-proof-of-stake", ("1m stop n00 n01 n02 for 55s",), [("finality", False)]),
    ],
)
def test_what_counts_as_a_halt(variant: str, faults: tuple[str, ...], expected: list[tuple[str, bool]]) -> None:
    run = begin(variant, *faults)
    run.run_until(240 * SECOND)
    assert [(halt["of"], halt["is_ongoing"]) for halt in compute_verdict(run.world)["halts"]] == expected


@pytest.mark.parametrize("variant", VARIANTS[-2:])
def test_the_time_until_finality_includes_an_outage(variant: str) -> None:
    run = begin(variant, "1m stop n00 n01 n02 n03 for 200s")
    world = run.world
    observed_s = []
    for second in range(1, 360):
        run.run_until(second * SECOND)
        observed_s += [second] * (world.get_finalized().height - len(observed_s))
    canonical = [block for block in world.tree.iter_branch(world.get_canonical()) if block.height][::-1]
    assert [final_us / SECOND for final_us in compute_final_times(world, canonical)] == pytest.approx(observed_s, abs=1)
    assert measure_longest(observed_s) > 150


@pytest.mark.parametrize(
    ("name", "faults", "is_halted"),
    [
        ("round robin", (), False),
        ("round robin", ("30s stop all for 1m",), False),  # its blocks might come at random times
        ("round robin", ("30s stop all for 2m",), True),
        ("simplex", (), False),
        ("simplex", ("30s stop n00 for 1m",), False),
        ("simplex", ("2m partition half",), True),
    ],
)
def test_what_counts_as_a_halt_under_a_protocol_file(name: str, faults: tuple[str, ...], is_halted: bool) -> None:
    source = TUTORIAL if name == "round robin" else read_source(name)
    run = begin(register(ProtocolFile("mine.py", source)), *faults)
    run.run_until(180 * SECOND)
    assert [halt["of"] for halt in compute_verdict(run.world)["halts"]] == (["blocks"] if is_halted else [])


@pytest.mark.parametrize(
    ("condition", "faults", "is_halted"),
    [
        ("block.transactions or has_unfinished(view)", (), False),
        ("block.transactions or has_unfinished(view)", ("150s partition half",), False),
        ("block.transactions or has_unfinished(view)", ("150s stop all",), True),
        ("block.transactions or has_unfinished(view)", ("30s partition half",), True),
        ("block.transactions", (), True),  # its last payments never become final
        ("True", ("150s partition half",), True),
    ],
)
def test_a_protocol_file_may_rest_only_while_idle(condition: str, faults: tuple[str, ...], is_halted: bool) -> None:
    protocol = register(ProtocolFile("mine.py", build_streamlet(condition)))
    run = begin(f"{protocol} network.nodes=4 traffic.rate_per_s=0.5", "1m traffic 0", *faults)
    run.run_until(300 * SECOND)
    assert [halt["is_ongoing"] for halt in compute_verdict(run.world)["halts"]] == ([True] if is_halted else [])


def pay(run: Simulation, *, person: int, nonce: int, node: int = 0, amount: int = 1, tip: int = 100) -> None:
    world = run.world
    people = get_people(world)
    base_fee = world.ledger.next_base_fee(world.get_canonical().hash)
    signed = people[person].sign(
        world.setup.ledger.chain_id, nonce, Transfer(people[-1].address, amount, ""), base_fee, tip
    )
    assert world.submit_transaction(node, signed)


@pytest.mark.parametrize(("blocks", "expected"), [(MANY_BLOCKS - 1, 0), (MANY_BLOCKS, 2)])
def test_only_payments_that_blocks_could_include_count_as_waiting(blocks: int, expected: int) -> None:
    run = begin("proof-of-authority traffic.rate_per_s=0", "1s partition n00")
    run.run_until(2 * SECOND)
    pay(run, person=0, nonce=0)
    pay(run, person=0, nonce=0, tip=100_000)
    pay(run, person=0, nonce=1)
    pay(run, person=1, nonce=1)
    while run.world.get_canonical().height < blocks:
        run.run_until(run.now_us + SECOND)
    notes = compute_verdict(run.world)["notes"]
    assert notes["waiting_payments"] == expected
    assert notes["longest_wait_seconds"] == (run.now_us / SECOND - 2 if expected else 0)


@pytest.mark.parametrize(("amount", "expected"), [(1, 0), (2, 1)])
def test_paying_on_both_sides_is_a_double_spend_unless_only_the_fee_differs(amount: int, expected: int) -> None:
    run = begin("proof-of-work network.nodes=2 traffic.rate_per_s=0", "1s partition n00 for 1m")
    run.run_until(2 * SECOND)
    pay(run, person=0, nonce=0)
    pay(run, person=0, nonce=0, node=1, amount=amount, tip=200)
    run.run_until(120 * SECOND)
    assert compute_verdict(run.world)["notes"]["displaced_payments"] == expected


@pytest.mark.parametrize(("rate", "expected"), [(0, 1), (10, 0)])
def test_a_payment_that_the_base_fee_has_overtaken_does_not_count_as_waiting(rate: int, expected: int) -> None:
    run = begin("proof-of-authority traffic.rate_per_s=0", "1s partition n00", f"3s traffic {rate}")
    run.run_until(2 * SECOND)
    world = run.world
    payer, payee, *_ = get_people(world)
    half_fee = world.ledger.next_base_fee(world.get_canonical().hash) // 2  # the fee cap is twice this, plus the tip
    assert world.submit_transaction(
        0, payer.sign(world.setup.ledger.chain_id, 0, Transfer(payee.address, 1), half_fee, 2)
    )
    payment = world.transactions.records[-1]
    while world.get_canonical().height < 2 * MANY_BLOCKS:
        run.run_until(run.now_us + SECOND)
    path = [*world.tree.iter_branch(world.get_canonical())][::-1]
    highest_fee = max(record.block.header.base_fee_per_gas for record in path[-MANY_BLOCKS:])
    assert (payment.signed.transaction.max_fee_per_gas >= highest_fee) == bool(expected)
    assert list_passed_over(world, path, 0).count(payment) == expected


def test_a_pause_of_the_best_chain_is_a_note_while_some_nodes_make_blocks_final() -> None:
    run = begin(VARIANTS[-1], "40s lag half 8s for 150s")
    run.run_until(180 * SECOND)
    assert run.world.view(0).get_finalized().height > run.world.get_finalized().height + 10
    run.run_until(240 * SECOND)
    verdict = compute_verdict(run.world)
    [pause] = verdict["notes"]["finality_pauses"]
    assert pause["seconds"] > 100
    assert not verdict["halts"]
