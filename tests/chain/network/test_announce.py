"""Announce: inventory, request, block, one upload at a time, compact blocks. Compiled code gives the same times."""

import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

from chain.network import announce, gossip_announce, machine_code
from chain.network.announce_changes import run_changes
from chain.network.compact_blocks import MISSING_PERCENT, draw_compact_nodes
from chain.network.flight import Base, Item, build_reserved
from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.network.propagation import Spread
from chain.randomness import draw_below

SECOND = 1_000_000


def build(seed: int = 1, fast: bool | None = False, **fields: object) -> Network:
    return Network(NetworkParameters(**{"relay": "announce", **fields}), seed, fast)


def publish_many(network: Network, count: int, gap_us: int = 600 * SECOND) -> list[Spread]:
    nodes = network.topology.nodes
    return [
        network.publish(b"block %d" % index, draw_below(1, nodes, "who", index), index * gap_us, 535_000, "block")
        for index in range(count)
    ]


def test_a_hop_is_an_inventory_a_request_and_a_block() -> None:
    network = build(nodes=3, topology="explicit", edges=((0, 1), (1, 2)), delay_model="constant", delay_us=SECOND)
    spread = network.publish(b"key", 0, 0, 1000, "block")
    assert spread.arrival.tolist() == [0, 3 * SECOND, 6 * SECOND]
    assert spread.parent.tolist() == [-1, 0, 1]
    assert (network.messages, network.bytes_sent) == (4 + 2 * 2, 2000)


def test_transactions_are_pushed_under_the_announce_relay() -> None:
    network = build(nodes=3, topology="explicit", edges=((0, 1), (1, 2)), delay_model="constant", delay_us=SECOND)
    assert network.publish(b"key", 0, 0, 100, "transaction").arrival.tolist() == [0, SECOND, 2 * SECOND]


def test_a_node_uploads_to_one_neighbour_at_a_time() -> None:
    """A star of five nodes in one region, with 1 MB at 20.7 Mbit/s: the hub needs one transfer after another."""
    network = build(nodes=5, topology="explicit", edges=((0, 1), (0, 2), (0, 3), (0, 4)), regions=("EU",))
    spread = network.publish(b"key", 0, 0, 1_000_000, "block")
    arrivals = np.sort(spread.arrival[1:])
    transfer_us = 1_000_000 * 8_000_000 // 20_700_000 + 2_000
    assert arrivals[0] > transfer_us
    assert (np.diff(arrivals) >= transfer_us + 6_000).all()


def test_uploads_of_an_earlier_block_go_first() -> None:
    network = build(nodes=2, topology="ring", regions=("EU",))
    first = network.publish(b"1", 0, 0, 1_000_000, "block").arrival_us(1)
    alone = build(nodes=2, topology="ring", regions=("EU",)).publish(b"2", 0, 1000, 1_000_000, "block").arrival_us(1)
    queued = network.publish(b"2", 0, 1000, 1_000_000, "block").arrival_us(1)
    assert alone < queued
    transfer_us = 1_000_000 * 8_000_000 // 20_700_000 + 2_000
    assert queued >= first + transfer_us + 6_000
    later = network.publish(b"3", 0, 9 * SECOND, 1_000_000, "block").arrival_us(1)
    assert later - 9 * SECOND < queued


def test_compact_blocks_save_most_of_the_bytes() -> None:
    full = build(nodes=100, degree=8)
    compact = build(nodes=100, degree=8, compact_blocks=True)
    slow = publish_many(full, 5)
    quick = publish_many(compact, 5)
    assert full.bytes_sent == 5 * 99 * 535_000
    assert compact.bytes_sent < full.bytes_sent / 4
    assert sum(s.get_last_us() - s.start_us for s in quick) < sum(s.get_last_us() - s.start_us for s in slow)


def test_compact_blocks_fail_at_the_measured_rate() -> None:
    nodes = draw_compact_nodes(6000, 1, enabled=True)
    assert nodes.supports.sum() == 6000 * 964 // 1000
    assert abs(nodes.failure.mean() / 65536 - (0.976 * 0.27 + 0.024 * 0.13)) < 1e-4
    assert (round(MISSING_PERCENT.mean(), 2), np.median(MISSING_PERCENT), MISSING_PERCENT.max()) == (8.72, 1, 96)
    assert not draw_compact_nodes(10, 1, enabled=False).supports.any()


def test_an_invalid_block_is_fetched_by_neighbours_only() -> None:
    network = build(nodes=6, topology="ring")
    spread = network.publish(b"bad", 2, 0, 1000, "block", relay=False)
    assert [node for node in range(6) if spread.is_known(node, 10**9)] == [1, 2, 3]


def test_a_node_that_comes_back_catches_up() -> None:
    network = build(nodes=30, degree=3)
    network.set_online(4, False, 0)
    (before,) = publish_many(network, 1)
    (after,) = network.set_online(4, True, 3600 * SECOND)
    assert before.count_known(10**15) == 29
    assert 3600 * SECOND < after.arrival_us(4) < 3602 * SECOND
    others = [node for node in range(30) if node != 4]
    assert np.array_equal(before.arrival[others], after.arrival[others])


def test_the_loop_matches_single_events_on_static_links() -> None:
    network = build(nodes=120, degrees="btc2015", compact_blocks=True)
    relay = network._announce
    assert relay is not None
    for spread in publish_many(network, 3):
        item = Item(spread.key, spread.origin, spread.start_us, spread.size_bytes, spread.kind, spread.relay)
        base = Base(build_reserved(120, []), None, network.links, ())
        arrival, parent, _, _ = run_changes(relay._announcing, item, base)
        assert (arrival + spread.start_us).tolist() == spread.arrival.tolist()
        assert parent == spread.parent.tolist()


WAYS = {
    "btc": {"degrees": "btc2015", "compact_blocks": True, "block_bytes": 535_000},
    "full": {"degree": 3, "block_bytes": 535_000},
    "ties": {"degree": 4, "delay_model": "constant", "compact_blocks": True},
    "no-delay": {"degree": 4, "delay_model": "uniform", "delay_us": 1},
    "slow": {"degree": 4, "delay_model": "uniform", "delay_us": 400 * SECOND},
    "ring": {"topology": "ring"},
    "huge": {"degree": 4, "block_bytes": 10**10},
}


LOOP = "define i32 @loop() {\n  ret i32 0\n}"


def follow(monkeypatch: pytest.MonkeyPatch, way: str, gap_us: int, **settings: object) -> list[object]:
    """Publish blocks while one node leaves and another lags; ``way`` is events, rounds or compiled."""
    monkeypatch.setattr(gossip_announce, "ROUNDS_AT_NODES", 2 if way == "rounds" else 10**9)
    network = build(fast=way == "compiled", **settings)
    spreads = publish_many(network, 4, gap_us)
    spreads.append(network.publish(b"bad", 1, 4 * gap_us, 1000, "block", relay=False))
    spreads += network.set_online(5, False, 5 * gap_us)
    spreads.append(network.publish(b"cut", 1, 5 * gap_us, 1000, "block"))
    spreads += network.partition([range(9)], 5 * gap_us + 100_000)
    spreads.append(network.publish(b"parted", 20, 6 * gap_us, 1000, "block"))
    network.set_lag(6 * gap_us, nodes=[7], extra_us=50_000, bandwidth_per_mille=100)
    spreads.append(network.publish(b"late", 1, 7 * gap_us, 1000, "block"))
    return [[spread.arrival.tolist(), spread.parent.tolist()] for spread in spreads] + [
        network.messages,
        network.bytes_sent,
    ]


@pytest.mark.parametrize("gap_us", [SECOND, 600 * SECOND])
@pytest.mark.parametrize("settings", WAYS.values(), ids=WAYS)
def test_rounds_and_single_events_give_the_same_arrival_times(
    monkeypatch: pytest.MonkeyPatch, settings: dict[str, object], gap_us: int
) -> None:
    ways = [follow(monkeypatch, way, gap_us, nodes=60, **settings) for way in ("events", "rounds")]
    assert ways[0] == ways[1]


def test_large_networks_need_no_single_events(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(announce, "run_announce", None)
    network = build(nodes=600, **WAYS["btc"])
    network.set_online(5, False, 0)
    assert [spread.count_known(10**15) for spread in publish_many(network, 3)] == [599] * 3


@pytest.mark.skipif(not announce.is_numba_installed(), reason="the extra `fast` is not installed")
@pytest.mark.parametrize("relay", ["announce", "push"])
@pytest.mark.parametrize("nodes", [30, 300, 1500])
def test_compiled_and_plain_loops_give_the_same_arrival_times(
    monkeypatch: pytest.MonkeyPatch, nodes: int, relay: str
) -> None:
    settings = {**WAYS["btc"], "nodes": nodes, "relay": relay}
    ways = [follow(monkeypatch, way, 2 * SECOND, **settings) for way in ("rounds", "compiled")]
    assert ways[0] == ways[1]


@pytest.mark.skipif(not announce.is_numba_installed(), reason="the extra `fast` is not installed")
def test_cached_machine_code_loads_without_importing_numba() -> None:
    announce.get_compiled(announce.run_announce)
    code = (
        "import sys; from chain.network.network import Network\n"
        "from chain.network.parameters import NetworkParameters as P\n"
        "Network(P(nodes=20, relay='announce'), 1, True).publish(b'a', 0, 0, 9, 'block')\n"
        "print('llvmlite' in sys.modules, 'numba' in sys.modules)"
    )
    assert subprocess.run([sys.executable, "-c", code], capture_output=True, check=True).stdout == b"True False\n"


@pytest.mark.skipif(not announce.is_numba_installed(), reason="the extra `fast` is not installed")
def test_recompiles_if_the_cache_is_truncated_or_unwritable(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    texts: list[str] = []
    monkeypatch.setattr(machine_code, "translate", lambda *_: texts.append("") or LOOP)
    monkeypatch.setattr(machine_code, "user_cache_path", lambda _: tmp_path / "cache")
    for _ in range(2):
        machine_code.load(announce.run_announce, 4, 27)
    assert len(texts) == 1
    (kept,) = (tmp_path / "cache").iterdir()
    kept.write_text(kept.read_text()[:-1])
    machine_code.load(announce.run_announce, 4, 27)
    assert len(texts) == 2
    monkeypatch.setattr(machine_code, "user_cache_path", lambda _: kept / "not a folder")
    machine_code.load(announce.run_announce, 4, 27)
    assert len(texts) == 3


def test_small_networks_never_import_numba() -> None:
    network = build(nodes=12, fast=None)
    publish_many(network, 1)
    assert "numba" not in sys.modules or announce.get_compiled.cache_info().currsize


def test_nothing_depends_on_the_hash_seed_of_the_process() -> None:
    code = (
        "from chain.network.network import Network; from chain.network.parameters import NetworkParameters as P\n"
        "n = Network(P(nodes=40, relay='announce', compact_blocks=True, block_bytes=535000), 3, False)\n"
        "n.publish(b'a', 0, 0, 9, 'block'); n.publish(b'b', 3, 100, 9, 'block')\n"
        "changed = n.partition([range(20)], 300000) + n.heal(900000) + n.set_online(2, False, 950000)\n"
        "print([(s.arrival.tolist(), s.parent.tolist()) for s in changed + n.get_flights()])\n"
        "print(n.places, n.topology.links)"
    )
    outputs = {
        subprocess.run(
            [sys.executable, "-c", code], env={"PYTHONHASHSEED": seed}, capture_output=True, check=True
        ).stdout
        for seed in ("1", "2")
    }
    assert len(outputs) == 1
