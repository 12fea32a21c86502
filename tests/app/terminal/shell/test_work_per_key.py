"""Keys leave out work that would grow with the run. It is counted here, and timed by tests/bench/bench_keys.py."""

from collections.abc import Callable
from typing import Any
from unittest.mock import Mock

import pytest

from app.run.contracts.factories import FactoryWatch
from app.run.new_run import set_protocol
from app.run.saves.starting import read_shipped_scenario
from app.terminal.shell.next_slice import NextSlice
from chain.contracts.library import iter_names, load_artifact, read_source
from chain.scenario import apply_settings, build
from chain.simulation.reorgs import ReorgFinder, find_reorgs
from chain.units import MINUTE


async def test_contracts_skip_blocks_of_payments_and_the_portfolio_counts_down(
    still_app: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    examine = Mock(return_value={})
    monkeypatch.setattr(FactoryWatch, "find_created", examine)
    monkeypatch.setattr("app.terminal.views.analytics.portfolio.SLICE_S", 0)
    monkeypatch.setattr(NextSlice, "ask", Mock())
    app = still_app(scenario="sandbox", seed=7)
    async with app.run_test(size=(80, 24)) as pilot:
        await app.wait_for_run()
        app.run_shown.simulation.run_until(8 * MINUTE)
        await pilot.press("0", "5")
        assert app.get_view_name() == "contracts"
        assert examine.call_count == 1  # genesis
        await pilot.press("7", "w")
        await app.wait_until(lambda: "blocks to go" in app.get_text())


def test_slices_do_not_multiply_and_wait_for_keys() -> None:
    app = Mock()
    timers: list[Callable[[], None]] = []
    next_slice = NextSlice(app, Mock(set_timer=lambda _, act: timers.append(act)))
    next_slice.ask()
    next_slice.ask()
    for is_key_waiting, shown in ((True, 0), (False, 1)):
        app.input_queue.is_at_work = is_key_waiting
        timers.pop()()
        assert app.show.call_count == shown
    assert not timers


def test_finds_a_reorg_without_examining_all_forks() -> None:
    scenario = apply_settings(read_shipped_scenario("sandbox"), ["consensus.interval=1s", "consensus.grind_hashes=0"])
    simulation = build(scenario, 7)
    simulation.run_until(2 * MINUTE)
    reorgs = list(find_reorgs(simulation.world))
    finder = ReorgFinder(simulation.world)
    assert reorgs
    for reorg in reorgs:
        near = list(finder.find_around(reorg.time_us, reorg.time_us))
        assert reorg in near
        assert len(near) < len(reorgs)


def test_finds_the_final_block_of_any_past_time() -> None:
    simulation = build(set_protocol(read_shipped_scenario("sandbox"), "tendermint"), 7)
    simulation.run_until(MINUTE)
    tree = simulation.world.tree
    finals = [record for record in tree.records[1:] if record.final_us is not None][:-1]
    assert len(finals) > 3
    for record in finals:
        assert tree.get_first_final(record.final_us.min()) is tree.get_final(0, record.final_us[0]) is record
        assert tree.get_first_final(record.final_us.min() - 1) is record.parent


def test_the_library_search_reads_the_sources_of_the_artifacts() -> None:
    for name in iter_names():
        assert read_source(name) == load_artifact(name).source
