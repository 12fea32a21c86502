"""Old transactions are stored as bytes, without any visible difference."""

from typing import Any

from app.cli.sources import read_scenario
from chain.ledger.block import decode_block, encode_block
from chain.scenario import apply_settings, build
from chain.simulation.commands import StartNode, StopNode
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import MINUTE, NEVER, Hash, NodeId, TimeUs

SETTINGS = [f"ledger.expiry_us={MINUTE}", "consensus.interval=2s", "traffic.rate_per_s=2", "consensus.grind_hashes=16"]


def describe(world: World, transactions: int, blocks: int) -> list[Any]:
    """Return all properties of the first transactions and blocks."""
    records = world.transactions.records[:transactions]
    chain = world.tree.records[:blocks]
    return [
        [
            (record.id, record.signed, record.spread.arrival.tolist(), record.spread.parent.tolist())
            for record in records
        ],
        [(encode_block(record.block), record.block.size_bytes, world.ledger.receipts(record.hash)) for record in chain],
    ]


def start() -> Simulation:
    return build(apply_settings(read_scenario("classroom"), SETTINGS), 1)


def test_packed_transactions_read_the_same_as_unpacked_ones() -> None:
    simulation = start()
    simulation.run_until(TimeUs(MINUTE))
    world = simulation.world
    counts = len(world.transactions), len(world.tree)
    before = describe(world, *counts)
    blocks = [record.block for record in world.tree.records]
    signed = world.transactions.records[0].signed
    simulation.run_until(TimeUs(4 * MINUTE))
    assert world.transactions.records[0].signed is not signed, "it is still there as an object"
    assert describe(world, *counts) == before
    records = world.transactions.records
    assert [world.transactions.get(record.id) for record in records] == [*records] == records[:]
    assert not any(
        world.transactions.get(Hash(unknown)) for unknown in (records[0].id[:5] + bytes(27), records[0].id[:5], b"")
    )
    assert blocks == [decode_block(encode_block(block)) for block in blocks]


def test_a_branch_has_the_transactions_known_at_its_checkpoint() -> None:
    simulation = start()
    other = start()
    for run in (simulation, other):
        run.run_until(TimeUs(2 * MINUTE))
    build_branch = simulation.freeze()
    simulation.submit(StopNode(NodeId(3)))
    simulation.run_until(TimeUs(4 * MINUTE))
    branch = build_branch()
    counts = len(other.world.transactions), len(other.world.tree)
    assert describe(branch.world, *counts) == describe(other.world, *counts)
    for run in (branch, other):
        run.submit(StopNode(NodeId(5)))
        run.run_until(TimeUs(4 * MINUTE))
    assert branch.compute_digest() == other.compute_digest()
    assert simulation.copy().world.transactions.records[0] is simulation.world.transactions.records[0]


def test_a_late_arrival_in_a_branch_does_not_affect_the_original_run() -> None:
    simulation = start()
    simulation.submit(StopNode(NodeId(3)))
    simulation.run_until(TimeUs(4 * MINUTE))
    branch = simulation.copy()
    branch.submit(StartNode(NodeId(3)))
    first, same = (run.world.transactions.records[0].spread.arrival[3] for run in (branch, simulation))
    assert first < NEVER == same
