"""Packing old votes saves memory, and changes neither their arrivals nor a run."""

import pickle

import numpy as np
import pytest

from app.cli.sources import read_scenario
from app.run.faults.syntax import add_faults
from chain.network.flight import Item, build_spread
from chain.network.packed_spreads import PackedSpread, pack_spreads
from chain.node import messages
from chain.scenario import build
from chain.simulation.simulation import Simulation
from chain.snapshot import read_snapshot, write_snapshot
from chain.units import SECOND, TimeUs


@pytest.mark.parametrize("delay_us", [0, 255, 256, 2**24 - 1, 2**24, 2**32])
def test_keeps_every_arrival_and_parent(delay_us: int) -> None:
    first, *_ = build_spread(Item(b"a", 0, 5, 100, "message", True), [0, 0, 0], [-1, 0, 0])
    second, *_ = build_spread(Item(b"b", 1, 2**40, 100, "message", True), [delay_us // 2, 0, delay_us], [1, -1, 0])
    restored = pickle.loads(pickle.dumps(pack_spreads([first, second])))
    for plain, packed in zip((first, second), restored, strict=True):
        assert packed.is_like(plain)
        assert packed.arrival.dtype == np.int64
        assert [packed.arrival_us(node) for node in range(3)] == plain.arrival.tolist()
        assert (packed.key, packed.origin) == (plain.key, plain.origin)


def run(nodes: int, seconds: int, *faults: str) -> Simulation:
    settings = ("consensus.protocol=tendermint", f"network.nodes={nodes}", "traffic.rate_per_s=0")
    simulation = build(add_faults(read_scenario("classroom", settings), faults), 1)
    simulation.run_until(TimeUs(seconds * SECOND))
    return simulation


@pytest.mark.parametrize("fault", ["15s stop n03 for 50s", "15s lag n03 25s for 1m", "31s partition half for 30s"])
def test_a_run_with_late_nodes_is_the_same_when_packed(fault: str, monkeypatch: pytest.MonkeyPatch) -> None:
    plain = run(7, 120, fault)
    monkeypatch.setattr(messages, "PACK_AT", 0)
    packed, _ = read_snapshot(write_snapshot(run(7, 50, fault)))
    packed.run_until(plain.now_us)
    assert any(isinstance(record.spread, PackedSpread) for record in packed.world.messages.records.values())
    assert packed.world.history.compute_digest() == plain.world.history.compute_digest()


def test_old_votes_of_a_large_network_take_less_than_half_the_room() -> None:
    tallies = run(200, 25).world.messages.tallies
    old, recent = (len(pickle.dumps(tallies["prevote", height, 0])) for height in (1, 2))
    assert old < recent / 2
