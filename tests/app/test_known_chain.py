"""Every screen tells the same story of a block and a payment, under every protocol and seeded random faults.

The nodes are asked directly while the run is live. What screens would show is held against their answers.
"""

import os
from random import Random
from typing import NamedTuple

import pytest

from app.run.blocks.known_chain import KnownChain
from app.run.blocks.tree import build_tree
from app.run.faults.syntax import add_faults
from app.run.payments.transaction_view import TransactionViews
from app.run.protocols.events import get_log
from app.run.saves.starting import read_shipped_scenario
from app.views.explorer.status import get_block_status, get_status
from app.views.explorer.transaction_history import build_history
from app.views.wallet.balances import compute_account
from chain.consensus.registry import PROTOCOLS
from chain.replay import Replay, record
from chain.scenario import apply_settings, build
from chain.units import SECOND
from tests.chain.trace.schedules import load
from tests.helpers.protocol_variants import FILES, VARIANTS, VOTED
from tests.helpers.random_faults import NODES, draw_faults, list_chain

pytestmark = [pytest.mark.slow, pytest.mark.crossing]
SEEDS = range(12) if os.environ.get("CHAINROOM_FULL") else (7,)
END_S = 70
LATER_S = 170
"""When the moments are looked at again. By then, proof of stake has forgotten their votes."""
MOMENTS = 36


class Answers(NamedTuple):
    """What the nodes say at a moment, as sets of blocks."""

    followed: set
    """What running nodes build on."""
    chains: list
    finals: list


def ask_nodes(world, protocol):
    views = [world.view(node) for node in range(NODES)]
    running = world.network.links.get_online(world.now_us).tolist()
    finals = [list_chain(view.get_finalized()) for view in views]
    tips = [list_chain(view.get_head()) for view in views]
    return Answers(set().union(*(tips[node] for node in running)), finals if protocol in VOTED else tips, finals)


def read_screens(world, at_us):
    """Return the facts of a moment that strips, pages, wallets and the event log state."""
    sent = [payment for payment in world.transactions.records if payment.submitted_us <= at_us]
    blocks = world.tree.records[: world.tree.count_published(at_us)]
    observers = [TransactionViews(world, at_us, node) for node in (0, NODES - 1)]
    statuses = {payment.id: get_status(world, payment, at_us) for payment in sent}
    return {
        "strips": {node: build_tree(world, at_us, 0, 999, node) for node in (None, 0, NODES - 1)},
        "blocks": {block.hash: get_block_status(world, block, at_us) for block in blocks},
        "confirmations": {
            (views.node, payment.id): views.get(payment).confirmations for views in observers for payment in sent
        },
        "payments": {key: status.words for key, status in statuses.items()},
        "histories": {payment.id: build_history(world, payment, statuses[payment.id], at_us) for payment in sent},
        "events": [event.text for event in get_log(world).get_until(at_us)],
    }


def check_moment(world, shown, answers):
    lost = {key for key, status in shown["blocks"].items() if status.state == "stale"}
    drawn_lost = {
        bytes.fromhex(block.block) for strip in shown["strips"].values() for block in strip if block.state == "stale"
    }
    assert not (lost | drawn_lost) & answers.followed
    for node, finals in enumerate(answers.finals):
        known = KnownChain(world, world.now_us, node)
        assert {key for key in shown["blocks"] if known.get_status(world.tree[key]) == "final"} == finals
    for (node, payment), confirmations in shown["confirmations"].items():
        carriers = [world.tree.records[index] for index in world.transactions.get(payment).blocks]
        heights = [block.height for block in carriers if block.hash in answers.chains[node]]
        assert confirmations == sum(len(answers.chains[node]) - height for height in heights)
    payer = world.transactions.records[0].signed.sender if shown["payments"] else None
    if payer is not None:
        head = max(answers.chains[0], key=lambda key: world.tree[key].height)
        balance = compute_account(world, 0, world.now_us, payer).balance
        assert balance.confirmed == world.ledger.state(head).get_account(payer).balance
    return lost


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", [*PROTOCOLS, *FILES])
def test_screens_agree_with_the_nodes_live_rewound_and_from_the_save(protocol, seed):
    luck = Random(f"{protocol} {seed}")
    faults = draw_faults(luck, protocol)
    print(faults)
    name = load(FILES[protocol]) if protocol in FILES else protocol
    settings = [f"consensus.protocol={name}", f"network.nodes={NODES}", "consensus.interval=2s"]
    settings += ["traffic.rate_per_s=0.15", *VARIANTS.get(protocol, ())]
    run = build(add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), faults), seed)
    world = run.world
    live = {}
    called_lost = set()
    for at_us in sorted(luck.randrange(SECOND, END_S * SECOND) for _ in range(MOMENTS)):
        run.run_until(at_us)
        live[at_us] = read_screens(world, at_us)
        called_lost |= check_moment(world, live[at_us], ask_nodes(world, protocol))
    run.run_until(END_S * SECOND)
    if protocol in VOTED:
        assert not called_lost & set().union(*ask_nodes(world, protocol).finals)

    for event in get_log(world).events:
        if "not for others" in event.text:
            finals = [list_chain(world.view(node, event.time_us).get_finalized()) for node in range(NODES)]
            assert any(one - other and other - one for one in finals for other in finals)

    run.run_until(LATER_S * SECOND)
    replay = Replay(record(run))
    while not replay.is_finished:
        replay.advance(10_000)
    for at_us, shown in live.items():
        assert read_screens(world, at_us) == shown
        assert read_screens(replay.simulation.world, at_us) == shown


@pytest.mark.parametrize(("faults", "most"), [([], 0), (["5s partition half for 60s"], 3 * NODES * NODES)])
def test_forgotten_votes_are_kept_only_around_forks_and_up_to_a_limit(faults, most, monkeypatch):
    monkeypatch.setattr("chain.node.messages.ARCHIVE_LIMIT", 3 * NODES * NODES)
    settings = ["consensus.protocol=proof-of-stake", f"network.nodes={NODES}", "consensus.interval=2s"]
    settings += ["traffic.rate_per_s=0", *VARIANTS["proof-of-stake"]]
    run = build(add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), faults), 1)
    run.run_until(LATER_S * SECOND)
    kept = sum(len(tally.records) for tally in run.world.messages.archive.values()) * NODES
    assert most // 2 <= kept <= most
