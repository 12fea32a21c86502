"""Runs in notebooks: one-line representations, readable times and seeds, and tables for pandas."""

import pickle
from importlib.resources import files

import numpy as np
import pytest

from chain.errors import InvalidInput, InvalidScenario
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings, build, load_scenario
from chain.settings import network, nodes, proof_of_work, raft, traffic
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, TimeUs, parse_span

TEXT = (files("chain") / "scenarios/classroom.toml").read_text("utf-8")


@pytest.fixture(scope="module")
def run() -> Simulation:
    run = build(apply_settings(load_scenario(TEXT, "classroom"), network(nodes=6) | traffic(rate_per_s=0.5)), 3)
    run.run_until("15m")
    return run


def test_objects_print_as_one_short_line(run: Simulation) -> None:
    head = run.world.get_canonical()
    payment = run.world.transactions.records[0]
    assert len(run.world.tree) > 64  # the transactions of older blocks have been unloaded
    for thing in (run, head, head.parent, run.world.tree.records[1].block, payment, run.world.transactions):
        assert "\n" not in repr(thing)
        assert len(repr(thing)) < 120
    assert "classroom, seed 3" in repr(run)


def test_accepts_times_as_text_or_microseconds() -> None:
    run = build(load_scenario(TEXT, "classroom"), np.int64(3))
    for seconds in (5, 60, 3600, 86_400, 3600.0):
        with pytest.raises(InvalidInput, match="1h"):
            run.run_until(seconds)  # type: ignore[arg-type]
    assert run.now_us == 0
    for time_us in (parse_span("5ms"), np.int64(1_000_000), "1m"):
        run.run_until(time_us)  # type: ignore[arg-type]
    assert run.now_us == MINUTE
    assert type(run.now_us) is int
    other = build(load_scenario(TEXT, "classroom"), 3)
    other.run_until(TimeUs(MINUTE))
    assert run.compute_digest() == other.compute_digest()
    with pytest.raises(TypeError, match="can't be pickled"):
        pickle.dumps(run)


def test_exported_rows_match_the_run(run: Simulation) -> None:
    blocks, transactions, arrivals = (run.to_rows(table) for table in ("blocks", "transactions", "arrivals"))
    records = run.world.tree.records
    assert [row["hash"] for row in blocks] == [record.hash.hex() for record in records]
    assert sum(row["transactions"] for row in blocks if not row["is_stale"]) == sum(
        row["block"] is not None for row in transactions
    )
    assert len(transactions) == len(run.world.transactions) > 100
    paid = [row for row in transactions if row["block"] is not None]
    burned = sum(
        run.world.ledger.execution(record.hash).burned
        for record in run.world.tree.iter_branch(run.world.get_canonical())
    )
    assert sum(row["fee"] - row["tip"] for row in paid) == pytest.approx(burned / COIN)
    assert {row["fee"] for row in transactions if row["block"] is None} <= {None}
    assert [row["delay_seconds"] for row in arrivals[:6]] == [
        (us - records[1].published_us) / 1e6 for us in records[1].arrival_us.tolist()
    ]
    with pytest.raises(InvalidInput, match="blocks, transactions, arrivals"):
        run.to_rows("block")  # type: ignore[arg-type]


def test_settings_are_python_values() -> None:
    edges = np.array([[0, 1], [1, 2]])
    settings = network(nodes=3, topology="explicit", edges=edges) | raft(interval="2s") | nodes(stakes_coins=(5, 5))
    scenario = apply_settings(load_scenario(TEXT, "classroom"), settings)
    assert scenario.network.edges == ((0, 1), (1, 2))
    assert scenario.consensus["protocol"] == "raft"
    assert build(scenario).world.consensus.name == "raft"
    with pytest.raises(TypeError, match="'node'"):
        network(node=3)
    with pytest.raises(InvalidScenario, match=r"consensus\.interval"):
        apply_settings(scenario, proof_of_work(interval="soon"))


def test_a_latency_for_a_missing_link_is_refused() -> None:
    links = network(nodes=4, topology="explicit", edges=[(0, 1), (1, 2), (2, 3)])
    lags = [{"at": "0s", "command": "set-link-lag", "node": 1, "other": other, "extra_us": 9000} for other in (0, 3)]
    with pytest.raises(
        InvalidScenario, match=r"event\[1\]: '\(1, 3\)' is not allowed; allowed: a link in network.edges"
    ):
        apply_settings(load_scenario("", "mine"), links | {"event": lags})
    apply_settings(load_scenario("", "mine"), links | {"event": lags[:1]})
    text = "[network]\nnodes = 3\ntopology = 'explicit'\nedges = [[0, 1], [1, 2]]\n"
    file = load_scenario(f"{text}[[event]]\nat = '1s'\ncommand = 'cut-link'\nnode = 0\nother = 2", "mine")
    apply_settings(file, {"consensus.interval": "9s"})  # as with earlier releases, such an event has no effect


def test_a_refused_payment_says_why() -> None:
    run = build(load_scenario("", "mine"), 3)
    payer = Signer(bytes([7] * 32))
    payment = payer.sign(run.world.ledger.parameters.chain_id, 0, Transfer(payer.address, COIN), 1000, 60)
    refused = run.submit(SubmitTransaction(2, encode_transaction(payment)))
    assert (refused.kind, refused.detail[:33]) == ("refused-transaction", "ledger/balance: the account has 0")
    run.submit(RequestCoins(0, payer.address, 5 * COIN))
    run.run_until("5m")
    assert run.submit(SubmitTransaction(2, encode_transaction(payment))).kind == "transaction"
