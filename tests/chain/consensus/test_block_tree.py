"""The block tree: the head of each node over time, and how ties are resolved, regardless of insertion order."""

from itertools import pairwise, permutations
from unittest.mock import Mock

import numpy as np
import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.consensus.block_tree import BlockRecord, BlockTree
from chain.ledger.block import Block, Header
from chain.scenario import build
from chain.units import SECOND, Address, Hash, NodeId, TimeUs

NODES = 3
Entry = tuple[str, str, int, int, tuple[int, ...]]
"""Name, parent, weight, publication time, and arrival time per node."""


def make_block(name: str, parent: Hash, height: int) -> Block:
    nothing = Hash(bytes(32))
    proposer = Address(name.encode().ljust(20, b"."))
    return Block(Header(parent, height, 0, proposer, nothing, nothing, nothing, 0, 0, 0, b""))


def grow(entries: list[Entry]) -> tuple[BlockTree, dict[str, BlockRecord]]:
    """Insert blocks in this order; ``g`` is genesis."""
    tree = BlockTree()
    genesis = make_block("g", Hash(bytes(32)), 0)
    made = {"g": tree.add(genesis, None, 0, NodeId(0), TimeUs(0), np.zeros(NODES, dtype=np.int64))}
    for name, parent, weight, published_us, arrival_us in entries:
        block = make_block(name, made[parent].hash, made[parent].height + 1)
        arrivals = np.array(arrival_us, dtype=np.int64)
        made[name] = tree.add(block, None, weight, NodeId(0), TimeUs(published_us), arrivals)
    for record in made.values():
        assert tree[record.hash] is record
    return tree, made


def get_heads(entries: list[Entry], at_us: int) -> list[bytes]:
    tree, _ = grow(entries)
    return [tree.get_head(NodeId(node), TimeUs(at_us)).hash for node in range(NODES)]


def test_a_node_follows_the_heaviest_block_it_knows() -> None:
    entries: list[Entry] = [("a", "g", 1, 10, (10, 20, 30)), ("b", "a", 2, 15, (15, 40, 50))]
    _, made = grow(entries)
    a = made["a"].hash
    b = made["b"].hash
    g = made["g"].hash
    assert get_heads(entries, 10) == [a, g, g]
    assert get_heads(entries, 20) == [b, a, g]
    assert get_heads(entries, 50) == [b, b, b]


def test_the_first_seen_block_wins_a_tie() -> None:
    entries: list[Entry] = [("a", "g", 1, 10, (10, 30, 30)), ("b", "g", 1, 12, (20, 12, 20))]
    _, made = grow(entries)
    a = made["a"].hash
    b = made["b"].hash
    assert get_heads(entries, 100) == [a, b, b]


@pytest.mark.parametrize("count", [2, 3, 4])
def test_the_smallest_hash_wins_a_tie_between_simultaneous_blocks(count: int) -> None:
    entries: list[Entry] = [(name, "g", 1, 10, (25, 25, 25)) for name in "abcd"[:count]]
    _, made = grow(entries)
    smallest = min(made[name].hash for name in "abcd"[:count])
    for order in permutations(entries):
        assert get_heads(list(order), 25) == [smallest] * NODES


def test_weight_outranks_arrival_time_and_hash_in_any_order() -> None:
    entries: list[Entry] = [(name, "g", weight, 10, (20, 20, 20)) for name, weight in (("a", 1), ("b", 2), ("c", 1))]
    heaviest = grow(entries)[1]["b"].hash
    for order in permutations(entries):
        assert get_heads(list(order), 20) == [heaviest] * NODES


def test_a_block_is_known_once_its_parent_is() -> None:
    entries: list[Entry] = [("a", "g", 1, 10, (10, 90, 10)), ("b", "a", 2, 15, (15, 20, 15))]
    _, made = grow(entries)
    assert made["b"].known_us.tolist() == [15, 90, 15]
    assert get_heads(entries, 89)[1] == made["g"].hash
    assert get_heads(entries, 90)[1] == made["b"].hash


def test_a_block_equals_itself_in_a_copy_that_has_run_on():
    run = build(read_shipped_scenario("classroom"), 7)
    run.run_until(60 * SECOND)
    head = run.world.get_canonical()
    copy = run.copy()
    copy.run_until(90 * SECOND)
    assert copy.world.tree.records.index(head) == head.index
    assert head in set(copy.world.tree.iter_branch(copy.world.get_canonical()))
    assert head not in (head.parent, head.hash, None)


def test_comparing_blocks_walks_no_chain():
    names = ["g", *map(str, range(1, 2001))]
    tree, _ = grow([(name, parent, int(name), 0, (0, 0, 0)) for parent, name in pairwise(names)])
    assert tree.freeze()().records[-1] == tree.records[-1]


def test_an_ancestor_is_found_without_walking_the_chain_also_in_a_copy(monkeypatch: pytest.MonkeyPatch) -> None:
    names = ["g", *map(str, range(1, 1001))]
    tree, _ = grow([(name, parent, int(name), 0, (0, 0, 0)) for parent, name in pairwise(names)])
    copy = tree.freeze()()
    read_height = Mock(side_effect=BlockRecord.height.__get__)
    monkeypatch.setattr(BlockRecord, "height", property(read_height))
    for records in (tree.records, copy.records):
        for height in range(0, 1001, 37):
            read_height.reset_mock()
            assert records[-1].get_ancestor(height) is records[height]
            assert read_height.call_count < 60
