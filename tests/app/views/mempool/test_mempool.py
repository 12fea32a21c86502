"""The mempool screen: projected blocks, the effect of fees, differences between nodes, and past moments."""

from pathlib import Path
from typing import Any

import pytest

from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.views.mempool.bids import build_queue, read_bids
from app.views.mempool.fee_statistics import build_fee_history, build_histogram, quote
from app.views.mempool.mempool import Mempool, build_fields, find_oldest, get_arrival_us, get_mempool
from app.views.mempool.next_blocks import build_waiting_table, project_blocks
from app.views.mempool.nodes import compare_nodes
from chain.crypto.signatures import get_public_key
from chain.ledger.actions import Transfer
from chain.ledger.parameters import LedgerParameters
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.node.mempool import NodeMempool
from chain.scenario import build, load_scenario
from chain.simulation.commands import MineBlock, StopNode
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, Address, NodeId, TimeUs
from tests.helpers.payer import PAYEE, Payer


def sign(person: int, nonce: int, tip: int, cap: int = 10_000) -> SignedTransaction:
    """A simulated payment that needs the gas of a transfer."""
    seed = bytes([person]) * 32
    action = Transfer(Address(bytes(20)), 1)
    return sign_transaction(Transaction(1, get_public_key(seed), nonce, 21_000, cap, tip, action), seed)


def build_mempool(story: Any, *pending: SignedTransaction, gas_limit: int = 42_000) -> Mempool:
    """A mempool with a base fee of 100 and room for two payments per block."""
    head = story.simulation.world.tree.records[0]
    return Mempool(NodeId(0), TimeUs(0), head, 100, LedgerParameters(gas_limit=gas_limit), NodeMempool(pending, (), ()))


@pytest.fixture(scope="module")
def classroom() -> Simulation:
    """Ten minutes with simulated payments."""
    path = Path(__file__).parents[4] / "chain" / "scenarios" / "classroom.toml"
    simulation = build(load_scenario(path.read_text(encoding="utf-8"), "classroom"), 3)
    simulation.run_until(TimeUs(10 * MINUTE))
    return simulation


def test_blocks_are_filled_in_mempool_order(story: Any) -> None:
    waiting = [sign(1, 0, 300), sign(2, 0, 200), sign(3, 0, 60), sign(4, 0, 20), sign(5, 0, 5)]
    blocks = project_blocks(build_mempool(story, *waiting))
    assert [list(block.transactions) for block in blocks] == [waiting[:2], waiting[2:4], waiting[4:]]
    assert [block.base_fee for block in blocks] == [100, 112, 126], "full blocks raise the base fee by an eighth"


def test_a_transaction_that_cannot_pay_the_base_fee_holds_up_its_sender_only(story: Any) -> None:
    waiting = [sign(1, 0, 50, cap=99), sign(1, 1, 50), sign(2, 0, 40)]
    first = project_blocks(build_mempool(story, *waiting))[0]
    assert [signed.sender for signed in first.transactions] == [waiting[2].sender]


def test_a_queued_transaction_shows_why_its_predecessor_waits() -> None:
    payer = Payer("tendermint")
    for coins in (70, 70, 1):
        last = payer.send(Transfer(PAYEE, coins * COIN))
    mempool = get_mempool(payer.world, NodeId(0), payer.simulation.now_us)
    table = build_waiting_table(payer.world, Holders(payer.world), mempool, ())
    why = table.explain(next(entry for entry in table.items if entry.signed.id == last))
    assert why.text.startswith("It has nonce 2 and is waiting for nonce 1, which is held up. It could cost up to 70.0")


def test_a_quote_counts_the_transactions_ahead(story: Any) -> None:
    mempool = build_mempool(story, sign(1, 0, 300), sign(2, 0, 200), sign(3, 0, 60), sign(4, 0, 20))
    low, high = quote(mempool, 10, 1_000), quote(mempool, 250, 1_000)
    assert (low.ahead, low.blocks, low.wait_us) == (4, 3, 3_000)
    assert (high.ahead, high.blocks, high.fee) == (1, 1, 21_000 * 350)


def test_the_box_of_the_queue_holds_what_the_next_block_then_takes() -> None:
    payer = Payer("proof-of-work", "consensus.mining=manual", "ledger.gas_limit=84000")
    sent = [payer.send(tip=tip) for tip in (90, 80, 70, 60, 50, 40)]

    def read(*own: Address) -> Any:
        return read_bids(payer.world, get_mempool(payer.world, NodeId(0), payer.simulation.now_us), own)

    bids = read()
    assert bids.sentence == "Only 4 of 6 fit. The lowest tip that gets into the block is 60."
    assert read(payer.address).sentence == "With a tip of 40, the last of yours is number 6 of 6. It has to wait."
    figure, positions = build_queue(bids._replace(mine={0}), Holders(payer.world), rows=3, cursor=3, middle=3)
    assert positions == [0, 3, 4], "the user's own, the cursor's, and the best that is left out"
    assert [row.state for row in (*figure.inside, *figure.outside)] == ["yours", "holds", "plain"]
    assert (figure.box.label[-13:], figure.outside_label) == ("(2 not shown)", "Left out: 2 (1 not shown)")
    payer.simulation.submit(MineBlock(0))
    payer.run(1)
    assert payer.world.get_canonical().block.transactions == tuple(bids.ranked[: bids.taken])
    payer.simulation.submit(MineBlock(0))
    payer.run(1)
    mined = read()
    assert ([signed.id for signed in mined.ranked], mined.box.state) == (sent[4:], "holds")
    assert mined.sentence.startswith("No payments are pending at n00.")


def test_the_queue_promises_no_block_in_a_halted_network() -> None:
    payer = Payer("tendermint")
    for node in range(6, 12):
        payer.simulation.submit(StopNode(node))
    payer.send()
    bids = read_bids(payer.world, get_mempool(payer.world, NodeId(0), payer.simulation.now_us), [payer.address])
    assert bids.sentence == "6 of 12 validators are off, and 9 must vote."


def test_the_histogram_counts_every_pending_transaction_once(story: Any) -> None:
    bars = build_histogram(build_mempool(story, sign(1, 0, 300), sign(2, 0, 200), sign(3, 0, 60), sign(4, 0, 0)))
    counts = {bar.label: bar.parts[0] for bar in bars if bar.parts[0]}
    assert counts == {"<10": 1, "50": 1, "200": 2}


def test_mempools_diverge_in_a_partition_and_converge_after_it(story: Any) -> None:
    world = story.simulation.world
    apart = compare_nodes(world, NodeId(0), story.moments["asked"])
    assert [difference.waiting for difference in apart] == [0, 0, 0, 1, 1, 1]
    assert [(difference.missing, difference.extra) for difference in apart] == [(0, 0)] * 3 + [(0, 1)] * 3
    seen_from_the_other_side = compare_nodes(world, NodeId(4), story.moments["asked"])
    assert [(difference.missing, difference.extra) for difference in seen_from_the_other_side] == [(1, 0)] * 3 + [
        (0, 0)
    ] * 3
    healed = compare_nodes(world, NodeId(0), story.moments["healed"])
    assert [difference.waiting for difference in healed] == [1] * 6, (
        "the stale block's transaction waits again, everywhere"
    )
    assert all(difference.waiting == 0 for difference in compare_nodes(world, NodeId(0), story.moments["included"]))


def test_counts_match_each_node_s_mempool(classroom: Simulation) -> None:
    world = classroom.world
    for at_us in (TimeUs(3 * MINUTE), TimeUs(7 * MINUTE), world.now_us):
        for difference in compare_nodes(world, NodeId(2), at_us):
            view = get_mempool(world, difference.node, at_us).view
            assert difference.waiting == len(view.pending) + len(view.queued) + len(view.refused)


def test_a_past_mempool_is_unchanged_by_later_events(classroom: Simulation) -> None:
    at_us = TimeUs(4 * MINUTE)
    path = Path(__file__).parents[4] / "chain" / "scenarios" / "classroom.toml"
    then = build(load_scenario(path.read_text(encoding="utf-8"), "classroom"), 3)
    then.run_until(at_us)
    for node in (NodeId(0), NodeId(5)):
        assert get_mempool(classroom.world, node, at_us).view == get_mempool(then.world, node, at_us).view


def test_the_oldest_transaction_is_the_first_to_arrive(classroom: Simulation) -> None:
    world = classroom.world
    mempool = get_mempool(world, NodeId(1), TimeUs(5 * MINUTE))
    oldest = find_oldest(world, mempool)
    assert oldest is not None
    arrivals = [get_arrival_us(world, signed.id, NodeId(1)) for signed in mempool.view.pending]
    assert oldest[1] == mempool.at_us - min(arrivals)
    fields = {field.key: field for field in build_fields(world, get_index(world), mempool)}
    assert fields["oldest"].entity.key == oldest[0].id


def test_base_fee_history_ends_at_the_head(classroom: Simulation) -> None:
    world = classroom.world
    head = world.tree.get_best(world.now_us)
    points = build_fee_history(get_index(world), get_mempool(world, NodeId(0), world.now_us), 10).points
    assert points[-1] == (head.height, head.block.header.base_fee_per_gas)
    assert [x for x, _ in points] == list(range(head.height - 9, head.height + 1))
