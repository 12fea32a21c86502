"""Metrics checked against independent recounts, on runs with reorgs."""

import runpy
from collections import defaultdict, deque
from collections.abc import Callable
from functools import cache, partial
from pathlib import Path

import numpy as np
import pytest

from chain.analytics import metrics
from chain.analytics.analysis import Analysis, find_metrics
from chain.analytics.reader import BranchReader
from chain.consensus.block_tree import BlockRecord
from chain.contracts.library import load_artifact
from chain.crypto.keccak import compute_keccak
from chain.economy.application import Application
from chain.errors import InvalidInput
from chain.ledger.ledger import Ledger
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import SetHashRate
from chain.simulation.simulation import Simulation
from chain.units import COIN, DAY, HOUR, MINUTE, SECOND, NodeId, TimeUs

SCENARIOS = Path(__file__).parents[3] / "chain" / "scenarios"
Recount = Callable[[Ledger, BlockRecord], int]


def open_run(name: str, seed: int, *settings: str) -> Simulation:
    text = (SCENARIOS / f"{name}.toml").read_text(encoding="utf-8")
    return build(apply_settings(load_scenario(text, name), ["consensus.grind_hashes=16", *settings]), seed)


@cache
def follow(seed: int) -> tuple[Simulation, Analysis, int]:
    """Return a run with frequent forks, an analysis that followed it live, and the number of reorgs."""
    simulation = open_run(
        "classroom", seed, "consensus.interval=1s", "traffic.rate_per_s=6", "traffic.savings_coins=20"
    )
    analysis = Analysis(simulation)
    reorgs = 0
    while simulation.now_us < 2 * MINUTE:
        simulation.run_until(TimeUs(simulation.now_us + SECOND))
        before = analysis.before
        analysis.update()
        reorgs += analysis.before is not before
    return simulation, analysis, reorgs


def sum_receipts(field: str, ledger: Ledger, record: BlockRecord) -> int:
    return sum(getattr(receipt, field) for receipt in ledger.receipts(record.hash))


def sum_paid(_: Ledger, record: BlockRecord) -> int:
    return sum(signed.transaction.action.amount for signed in record.block.transactions)


RECOUNTS: dict[str, tuple[Recount, int]] = {
    "transactions": (lambda _, record: len(record.block.transactions), 1),
    "blocks": (lambda _, record: 1, 1),
    "transfer_value": (sum_paid, COIN),
    "fees": (partial(sum_receipts, "fee"), COIN),
    "tips": (partial(sum_receipts, "tip"), COIN),
    "burned": (partial(sum_receipts, "burned"), COIN),
    "issuance": (lambda ledger, record: ledger.execution(record.hash).subsidy, COIN),
}


@pytest.mark.parametrize("seed", range(2))
def test_drill_down_equals_a_recount_and_reorgs_leave_no_trace(seed: int) -> None:
    simulation, analysis, reorgs = follow(seed)
    assert reorgs >= 3
    world = simulation.world
    canonical = list(world.tree.iter_branch(world.get_canonical()))[-2::-1]
    values = analysis.compute()
    for name, (recount, unit) in RECOUNTS.items():
        counts = {record.height: recount(world.ledger, record) for record in canonical}
        assert values[name] == sum(counts.values()) / unit, name
        behind = [record.height for record in analysis.find_blocks(name)]
        assert behind == [height for height, count in counts.items() if count], name
    fresh = Analysis(simulation)
    assert fresh.compute() == values
    for name in values:
        assert fresh.find_blocks(name) == analysis.find_blocks(name), name


@pytest.mark.parametrize("seed", range(2))
def test_lots_match_a_reference_ledger(seed: int) -> None:
    simulation, analysis, _ = follow(seed)
    world = simulation.world
    lots = defaultdict[bytes, deque[list[int]]](deque)
    canonical = list(world.tree.iter_branch(world.get_canonical()))[::-1]
    for address, account in world.ledger.state(canonical[0].hash).iterate_accounts():
        lots[address].append([0, account.balance])
    destroyed = 0
    for record in canonical[1:]:
        execution = world.ledger.execution(record.hash)
        costs = defaultdict[bytes, int](int)
        lots[record.block.header.proposer].append([record.published_us, execution.subsidy + execution.tips])
        for signed, receipt in zip(record.block.transactions, execution.receipts, strict=True):
            payment = signed.transaction.action
            assert payment.recipient is not None
            lots[payment.recipient].append([record.published_us, payment.amount])
            costs[signed.sender] += payment.amount + receipt.fee
        for sender, cost in costs.items():
            while cost:
                lot = lots[sender][0]
                part = min(cost, lot[1])
                cost = cost - part  # noqa: PLW2901
                lot[1] = lot[1] - part
                destroyed += part * (record.published_us - lot[0])
                if not lot[1]:
                    lots[sender].popleft()
    values = analysis.compute()
    now_us = world.now_us
    faucet = sum(amount for _, amount in lots.pop(world.faucet.address))
    supply = sum(amount for owned in lots.values() for _, amount in owned)
    alive = sum(amount * (now_us - came_us) for owned in lots.values() for came_us, amount in owned)
    assert supply + faucet == world.ledger.state(canonical[-1].hash).compute_total_balance()
    assert values["supply"] == (supply + faucet) / COIN
    assert values["circulating_supply"] == supply / COIN
    assert values["coin_days_destroyed"] == pytest.approx(destroyed / COIN / DAY)
    assert values["liveliness"] == pytest.approx(destroyed / (destroyed + alive))
    assert values["mean_coin_age"] == pytest.approx(alive / supply / DAY)


def test_windows_end_now() -> None:
    """A day from a 30-hour run, recounted from its blocks."""
    simulation = open_run("classroom", 3, "consensus.interval=600s", "traffic.rate_per_s=0.01")
    simulation.run_until(TimeUs(30 * HOUR))
    analysis = Analysis(simulation)
    world = simulation.world
    values = analysis.compute()
    view = analysis.open_view()
    canonical = list(world.tree.iter_branch(world.get_canonical()))[::-1]
    times = [record.published_us for record in canonical]
    now_us = world.now_us
    late = [record for record in canonical if record.published_us > now_us - DAY]
    assert values["transactions"] == sum(len(record.block.transactions) for record in late)
    recent = [record for record in canonical if record.published_us > now_us - 10 * HOUR]
    assert values["block_interval"] == pytest.approx(10 * HOUR / SECOND / len(recent))
    lots = view.lots.peek
    owned = defaultdict[int, int](int)
    supply = float(values["circulating_supply"]) * COIN
    moved = held = 0
    for height, owner, left, at in zip(
        *(lots[column].tolist() for column in ("block", "owner", "left", "moved")), strict=True
    ):
        owned[owner] += left
        moved += left if at >= 0 and times[height] > now_us - DAY else 0
        held += left if HOUR <= now_us - times[height] < DAY else 0
    assert 0 < moved < sum(lots["left"][lots["block"] >= late[0].height]), "coins that are new have not moved"
    assert values["active_supply"] == pytest.approx(moved / COIN)
    assert values["held_an_hour_to_a_day"] == pytest.approx(100 * held / supply)
    rich = sum(amount for amount in owned.values() if amount * 10**4 >= supply)
    assert values["network_distribution_factor"] == pytest.approx(rich / supply, rel=1e-9)


def test_values_from_before_a_reorg_are_kept() -> None:
    simulation = open_run("classroom", 1, "consensus.interval=1s")
    analysis = Analysis(simulation, ["height", "deepest_reorg"])
    values = dict[str, float | str]()
    while not analysis.before:
        values = analysis.compute()
        simulation.run_until(TimeUs(simulation.now_us + SECOND // 10))
        analysis.update()
    assert analysis.before["height"] == values["height"]
    assert "network" in str(analysis.before["deepest_reorg"])


def test_price_metrics_report_a_missing_price() -> None:
    simulation = open_run("classroom", 1)
    simulation.run_until(TimeUs(2 * MINUTE))
    values = Analysis(simulation, ["mvrv", "CapRealUSD", "sopr", "price"]).compute()
    assert set(values) == {"mvrv", "realised_cap", "sopr", "price"}
    assert all("there is no price" in str(value) for value in values.values())


def test_block_shares_are_undefined_before_the_first_block() -> None:
    values = Analysis(open_run("classroom", 1)).compute()
    assert values["blocks"] == values["fees"] == 0
    for name in ("producer_hhi", "producer_entropy", "fee_mean", "block_interval", "hash_rate", "stale_rate"):
        assert values[name] == "there were no such events in the window", name


def test_a_pool_gives_the_price() -> None:
    simulation = open_run("exchange-pool", 1)
    simulation.run_until(TimeUs(4 * MINUTE))
    values = Analysis(simulation).compute()
    (pool,) = (actor.addresses["pool"] for actor in simulation.world.actors if hasattr(actor, "addresses"))
    state = simulation.world.ledger.state(simulation.world.get_canonical().hash)
    slots = {variable.name: variable.slot for variable in load_artifact("pool").variables}
    coins, dollars = (state.get_storage(pool, slots[name]) for name in ("reserve0", "reserve1"))
    assert values["price"] == pytest.approx(dollars / coins)
    assert values["pool_value"] == pytest.approx(2 * dollars / COIN)
    assert values["supply"] == state.compute_total_balance() / COIN
    assert values["nupl"] == pytest.approx(1 - 1 / float(values["mvrv"]))
    assert values["thermocap"] == pytest.approx(recount_earnings(simulation, pool))


def recount_earnings(simulation: Simulation, pool: bytes) -> float:
    """Return the producers' income in dollars at the price of the time, or at the first price if there was none yet."""
    abi = load_artifact("pool").abi
    world = simulation.world
    price = 0.0
    earned = 0.0
    early = 0
    for record in list(world.tree.iter_branch(world.get_canonical()))[-2::-1]:
        execution = world.ledger.execution(record.hash)
        for log in (log for receipt in execution.receipts for log in receipt.logs if log.address == pool):
            event, fields = abi.decode_log(log) or (None, {})
            if event is not None and event.name == "Sync":
                price = fields["reserve1"] / fields["reserve0"]
        early += 0 if price else execution.subsidy + execution.tips
        earned += price * (execution.subsidy + execution.tips + early)
        early = 0 if price else early
    return earned / COIN


def test_amounts_in_wei_are_reported_in_coins() -> None:
    simulation = open_run("classroom", 1, "ledger.decimals=18", "consensus.interval=2s")
    analysis = Analysis(simulation)
    while not analysis.before or simulation.now_us < 2 * MINUTE:
        simulation.run_until(TimeUs(simulation.now_us + SECOND))
        analysis.update()
    world = simulation.world
    values = analysis.compute()
    canonical = list(world.tree.iter_branch(world.get_canonical()))[-2::-1]
    assert values["supply"] == pytest.approx(world.ledger.state(canonical[-1].hash).compute_total_balance() / 10**18)
    fees = sum(sum_receipts("fee", world.ledger, record) for record in canonical) / 10**18
    assert values["fees"] == pytest.approx(fees, rel=1e-12), "nothing is rounded"
    assert values["next_base_fee"] == world.ledger.next_base_fee(canonical[-1].hash) / 10**9


def test_concentration_metrics_match_published_values() -> None:
    four = np.array([30, 30, 20, 20])
    assert metrics._compute_hhi(four) == pytest.approx(2600)  # the example of the US Department of Justice
    assert metrics._compute_entropy([1] * 8) == pytest.approx(3)
    assert metrics._compute_gini([1, 1, 1, 1]) == pytest.approx(0)
    assert metrics._compute_gini([0, 0, 0, 5]) == pytest.approx(0.75)
    differences = sum(abs(one - other) for one in four for other in four)
    assert metrics._compute_gini(four) == pytest.approx(differences / (2 * 4**2 * four.mean()))


def test_each_metric_has_a_definition_and_a_function() -> None:
    found = find_metrics()
    assert list(found) == list(metrics.METRICS)
    assert len(found) >= 80
    ids = [metric.id for metric in found.values() if metric.id]
    assert len({metric_id.lower() for metric_id in ids}) == len(ids)
    assert all(found[metric_id.lower()].id == metric_id for metric_id in ids if metric_id.lower() in found)
    assert list(find_metrics(["CapMVRVCur", "MVRV", "NUPL"])) == ["mvrv", "nupl"]
    with pytest.raises(InvalidInput, match="mvrv"):
        find_metrics(["mvvr"])


def test_the_documented_metrics_are_up_to_date() -> None:
    root = Path(__file__).parents[3]
    made = runpy.run_path(str(root / "tools" / "make_analytics.py"))["build_page"]()
    assert (root / "docs" / "analytics.md").read_text(encoding="utf-8") == made, "run tools/make_analytics.py"


def test_payments_by_contracts_are_counted() -> None:
    """A thief's contract receives and forwards money within one transaction, so no balance shows it."""
    simulation = open_run("attack-reentrancy", 1)
    analysis = Analysis(simulation, ["supply", "supply_in_contracts"])
    while simulation.now_us < 12 * MINUTE:
        simulation.run_until(TimeUs(simulation.now_us + MINUTE))
        analysis.update()
    state = simulation.world.ledger.state(simulation.world.get_canonical().hash)
    contracts = sum(state.get_account(address).balance for address, _ in state.iterate_contracts())
    values = analysis.compute()
    assert values["supply"] == state.compute_total_balance() / COIN
    assert values["supply_in_contracts"] == contracts / COIN > 0


def test_markets_are_kept_apart() -> None:
    """Stable-coin loans are repaid and liquidated too, but don't count as the lending market's."""
    text = 'network.nodes = 4\nconsensus.protocol = "proof-of-stake"\nconsensus.interval = "6s"\n'
    people = "".join(
        f'[[application]]\nname = "{name}"\npeople = 9\nrate_per_s = 0.5\n' for name in ("lending", "stable_coin")
    )
    simulation = build(
        load_scenario(f"{text}ledger.gas_limit = 30_000_000\nledger.initial_base_fee_per_gas = 10\n{people}", "both"), 8
    )
    simulation.run_until(TimeUs(16 * MINUTE))
    analysis = Analysis(simulation, ["utilisation"])
    head = simulation.world.get_canonical()
    market = next(
        actor for actor in simulation.world.actors if isinstance(actor, Application) and actor.name == "lending"
    )
    node = next(
        candidate for candidate in map(NodeId, range(99)) if simulation.world.view(candidate).get_head() is head
    )
    person_view = market._build_view(simulation.world, node, 0)
    cash, borrows, reserves = (person_view.read("lending", function) for function in ("cash", "borrows", "reserves"))
    assert len(set(analysis.open_view().get_events("Repaid").peek["contract"].tolist())) == 2
    assert analysis.compute()["utilisation"] == pytest.approx(100 * borrows / (cash + borrows - reserves), rel=1e-10)


def test_nft_transfers_count_and_self_transfers_do_not() -> None:
    for name, minutes in (("shared-house", 12), ("exchange-pool", 8)):
        simulation = open_run(name, 77)
        count = 0
        simulation.run_until(TimeUs(minutes * MINUTE))
        world = simulation.world
        topic = compute_keccak(b"Transfer(address,address,uint256)")
        for record in world.tree.iter_branch(world.get_canonical()):
            logs = [log for receipt in world.ledger.receipts(record.hash) for log in receipt.logs]
            moves = [log for log in logs if log.topics[0] == topic and log.topics[1] != log.topics[2]]
            count += sum(len(move.topics) == 4 or int.from_bytes(move.data) > 0 for move in moves)
        assert Analysis(simulation, ["token_transfers"]).compute() == {"token_transfers": count}


def test_uncle_work_is_not_credited_to_the_including_block() -> None:
    simulation = open_run(
        "classroom", 11, "consensus.protocol=ghost", "consensus.interval=2s", "consensus.fork_choice=total-difficulty"
    )
    simulation.run_until(TimeUs(3 * MINUTE))
    head = simulation.world.get_canonical()
    difficulties = [record.state.difficulty for record in simulation.world.tree.iter_branch(head)][:-1]
    assert head.weight > sum(difficulties), "there are uncles"
    rate = Analysis(simulation, ["hash_rate"]).compute()["hash_rate"]
    assert rate == pytest.approx(sum(difficulties) / simulation.now_us * SECOND)


def test_each_block_is_read_once(monkeypatch: pytest.MonkeyPatch) -> None:
    simulation = open_run("classroom", 1, "consensus.interval=1s")
    read = list[bytes]()
    read_block = BranchReader.read

    def count(self: BranchReader, record: BlockRecord, joined_us: TimeUs) -> None:
        read.append(record.hash)
        read_block(self, record, joined_us)

    monkeypatch.setattr(BranchReader, "read", count)
    analysis = Analysis(simulation, ["height"])
    while not analysis.before or simulation.now_us < MINUTE:
        simulation.run_until(TimeUs(simulation.now_us + SECOND))
        analysis.update()
    canonical = {record.hash for record in simulation.world.tree.iter_branch(simulation.world.get_canonical())}
    assert len(set(read)) == len(read)
    assert canonical < set(read)


def test_past_metrics_use_historical_hash_rates() -> None:
    """An analysis that follows a takeover live gives the same values as one made at the end."""
    simulation = open_run("classroom", 1, "network.nodes=4", "traffic.rate_per_s=0")
    names = ["power_hhi", "power_nakamoto", "hash_rate_majority_cost"]
    live = {}
    follower = Analysis(simulation, names)
    live[0] = follower.compute()
    for minute in range(1, 13):
        simulation.run_until(TimeUs(minute * MINUTE))
        while (height := follower.advance()) is not None:
            live[height] = follower.compute()
        if minute == 6:
            simulation.submit(SetHashRate(0, 10**13))
    reader = Analysis(simulation, names, is_read=False)
    assert {height: reader.compute() for height in iter(reader.advance, None)} == live
    assert live[1]["power_nakamoto"] != live[max(live)]["power_nakamoto"] == 1
