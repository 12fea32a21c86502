"""A payment is told as its node lived it. The nodes are asked for their heads while the run is live."""

import os
import re
from random import Random

import pytest

from app.base.formatting import format_clock, name_node
from app.run.faults.syntax import add_faults
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.narrator import Narrator
from app.views.explorer.status import get_status
from app.views.explorer.transaction_history import build_history
from chain.consensus.registry import PROTOCOLS
from chain.scenario import apply_settings, build
from chain.units import SECOND
from tests.helpers.protocol_variants import VARIANTS, VOTED
from tests.helpers.random_faults import NODES, draw_faults, list_chain

pytestmark = [pytest.mark.slow, pytest.mark.crossing]
IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEEDS = range(10) if IS_FULL else (1, 5)
WITH_CONTRACTS = ["vault", "escrow", "crowdfunding", "token-market", "auctions", "dao", "exchange-pool", "supply-chain"]


def build_small(protocol, faults, seed):
    settings = [f"consensus.protocol={protocol}", f"network.nodes={NODES}", "consensus.interval=2s"]
    settings += ["traffic.rate_per_s=0.4", *VARIANTS.get(protocol, ())]
    return build(add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), faults), seed)


def ask_head(world, node, at_us):
    view = world.recall(at_us).view(node, at_us)
    return view.get_finalized() if world.consensus.name in VOTED else view.get_head()


def check_histories(run, end_us, tick_us):
    world = run.world
    heads = [{} for _ in range(world.node_count)]
    for at_us in range(0, end_us + 1, tick_us):
        run.run_until(at_us)
        for node, asked in enumerate(heads):
            asked[at_us] = ask_head(world, node, at_us)
    for node, asked in enumerate(heads):  # a block may come and go between two ticks
        arrivals_us = (block.get_known_us(node) for block in world.tree.records)
        asked.update((at_us, ask_head(world, node, at_us)) for at_us in arrivals_us if at_us <= end_us)
    chains = {block: list_chain(block) for block in world.tree.records}
    for payment in world.transactions.records:
        node = payment.origin
        moves = TransactionViews(world, end_us, node).get(payment).moves
        for time_us, is_joining, block in moves:
            around = [block.hash in chains[ask_head(world, node, at_us)] for at_us in (time_us - 1, time_us)]
            assert around == [not is_joining, is_joining]
        for block in (world.tree.records[index] for index in payment.blocks):
            times_us = [move.time_us for move in moves if move.block is block]
            for at_us, head in heads[node].items():
                assert sum(time_us <= at_us for time_us in times_us) % 2 == (block.hash in chains[head]), at_us
        history = build_history(world, payment, get_status(world, payment, end_us), end_us)
        shown = [
            (step.time, "joined" in step.text) for step in history if f"{name_node(world, node)}'s chain" in step.text
        ]
        assert shown == [(format_clock(move.time_us), move.is_joining) for move in moves]
        times = [step.time for step in history if step.time]
        assert times == sorted(times)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_history_has_exactly_the_times_at_which_its_node_took_and_left_its_blocks(protocol, seed):
    faults = draw_faults(Random(f"{protocol} {seed}"), protocol)
    check_histories(build_small(protocol, faults, seed), 70 * SECOND, SECOND // 20)


@pytest.mark.parametrize("name", WITH_CONTRACTS if IS_FULL else WITH_CONTRACTS[:3])
def test_so_has_the_history_of_a_call(name):
    luck = Random(name)
    faults = [f"{luck.randint(10, 60)}s partition half for {luck.randint(40, 90)}s"]
    run = build(add_faults(read_shipped_scenario(name), faults), 1)
    check_histories(run, 180 * SECOND, SECOND)
    assert any(payment.blocks for payment in run.world.transactions.records)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", [name for name in PROTOCOLS if name not in VOTED])
def test_the_narrator_counts_what_nodes_left_at_a_healing_and_follows_the_payment(protocol, seed):
    settings = [f"consensus.protocol={protocol}", "traffic.rate_per_s=0.02", f"network.nodes={NODES}"]
    run = build(apply_settings(read_shipped_scenario("sandbox"), settings), seed)
    world = run.world
    narrator = Narrator(Session(run))
    narrator.plan("23s partition half for 80s")
    narrator.plan("28s pay 7 to Omar")
    said = [text for _, text in narrator.iter_sentences(103 * SECOND)]
    held = set().union(*(list_chain(ask_head(world, node, run.now_us)) for node in range(NODES)))
    later = [text for _, text in narrator.iter_sentences(180 * SECOND)]
    kept = list_chain(ask_head(world, 0, run.now_us))
    left = held - kept
    left |= {
        block.hash for block in world.tree.records if block.published_us >= 103 * SECOND and list_chain(block) & left
    }
    if left:
        assert re.findall(r"(\d+) blocks? (?:is|are) undone", " ".join(later))[-1:] == [str(len(left))], later
    payment = next(record for record in world.transactions.records if record.submitted_us == 28 * SECOND)
    (height,) = (world.tree.records[index].height for index in payment.blocks if world.tree.records[index].hash in kept)
    assert re.findall(r"It is in block (\d+)", " ".join(said + later))[-1] == str(height)
