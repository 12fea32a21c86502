"""For every address, at any moment, the changes in its history add up to its balance in the ledger."""

import csv
import os
import sys
from fractions import Fraction
from random import Random

import pytest

from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_node_head
from app.run.faults.syntax import add_faults
from app.run.payments.income import Income
from app.run.payments.income_words import explain_income
from app.run.payments.payment import read_payment
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import list_scenarios, read_shipped_scenario
from app.views.explorer.address import build_address_page
from app.views.wallet.balances import compute_account
from app.views.wallet.payment_history import build_csv
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Create
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.units import COIN, SECOND
from tests.helpers.payer import PAYEE, Payer
from tests.helpers.protocol_variants import VARIANTS
from tests.helpers.random_faults import NODES, draw_faults

pytestmark = [pytest.mark.slow, pytest.mark.crossing]
IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEEDS = range(8) if IS_FULL else (1,)
QUICK_WITHDRAWALS = {
    "proof-of-stake": ["consensus.withdrawability_delay_epochs=1", "consensus.least_service_epochs=1"],
    "delegated-proof-of-stake": ["consensus.refund_delay=4s"],
    "tendermint": ["consensus.unbonding=4s"],
}
WITH_CONTRACTS = [name for name in list_scenarios() if read_shipped_scenario(name).application]


def list_addresses(world):
    """Return everybody whom a block may have paid, without asking the index."""
    found = {PAYEE}
    for record in world.tree.records:
        execution = world.ledger.execution(record.hash)
        found.add(record.block.header.proposer)
        found.update(address for address, _ in (*execution.balances, *execution.rewards))
        for signed in record.block.transactions:
            found.update(payment.recipient for payment in signed.transaction.action.get_payments())
    return sorted(found)


def add_up_page(run, holders, address, at_us):
    page = build_address_page(run, holders, address, at_us)
    rows = [*next(table for table in page.tables if table.title.startswith("History")).items]
    times_us = [row.time_us if isinstance(row, Income) else row.submitted_us for row in rows]
    assert times_us == sorted(times_us, reverse=True)
    views = TransactionViews(run.world, at_us)
    payments = [read_payment(views.get(row), address) for row in rows if not isinstance(row, Income)]
    earned = sum(row.amount for row in rows if isinstance(row, Income) and row.is_paid)
    return earned + sum(payment.shown_amount - payment.own_fee for payment in payments if payment.view.block)


def check_books(run, at_us, node=0):
    """Hold every export and page against the ledger, and return the names in the exports."""
    world = run.world
    holders = Holders(world)
    at_node = world.ledger.state(get_node_head(world, node, at_us).hash)
    canonical = world.ledger.state(get_canonical(world, at_us).hash)
    names = set()
    for address in list_addresses(world):
        history = compute_account(world, node, at_us, address, sys.maxsize).list_history()
        assert all(explain_income(row).text for row in history if isinstance(row, Income))
        rows = [*csv.DictReader(build_csv(history, holders, lambda _: "").splitlines())]
        coins = sum(Fraction(row["change"]) for row in rows)
        assert coins * 10**holders.ledger.decimals == at_node.get_account(address).balance
        assert all(int(row["time_us"]) <= at_us for row in rows)
        assert add_up_page(run, holders, address, at_us) == canonical.get_account(address).balance
        names.update(row["name"] for row in rows)
    return names


def check_live_and_rewound(run, luck, end_s, count):
    moments_us = sorted(luck.randrange(end_s * SECOND) for _ in range(count))
    for at_us in (*moments_us, end_s * SECOND):
        run.run_until(at_us)
        names = check_books(run, at_us, luck.randrange(run.world.node_count))
    check_books(run, luck.choice(moments_us))
    return names


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_histories_add_up_under_faults(protocol, seed):
    luck = Random(f"{protocol} {seed}")
    settings = [f"consensus.protocol={protocol}", f"network.nodes={NODES}", "consensus.interval=2s"]
    settings += ["traffic.rate_per_s=0.4", *VARIANTS.get(protocol, ())]
    scenario = add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), draw_faults(luck, protocol))
    assert {"genesis", "block reward"} <= check_live_and_rewound(build(scenario, seed), luck, 80, 5)


@pytest.mark.parametrize("name", WITH_CONTRACTS)
def test_histories_add_up_with_contracts(name):
    luck = Random(name)
    fault = f"{luck.randint(40, 80)}s partition half for {luck.randint(10, 30)}s"
    run = build(add_faults(read_shipped_scenario(name), [fault]), 1)
    check_live_and_rewound(run, luck, 900 if IS_FULL else 150, 1)


def test_histories_have_uncles():
    payer = Payer("ghost", "consensus.interval=300ms")
    payer.run(15)
    assert "uncle reward" in check_books(payer.simulation, payer.world.now_us)


@pytest.mark.parametrize("protocol", QUICK_WITHDRAWALS)
def test_histories_have_withdrawals(protocol):
    payer = Payer(protocol, *QUICK_WITHDRAWALS[protocol])
    world = payer.world
    payer.simulation.submit(c.DepositStake(3, COIN))
    payer.run(10)
    payer.simulation.submit(c.ExitValidator(3))
    payer.run_until(lambda: any(world.ledger.execution(block.hash).rewards for block in world.tree.records[:-2]))
    assert "withdrawal" in check_books(payer.simulation, world.now_us)


def test_histories_add_up_after_a_double_spend():
    run = build(read_shipped_scenario("attack-double-spend"))
    run.run_until("10m")
    check_books(run, run.now_us)


def test_histories_have_the_coins_of_a_destroyed_contract():
    payer = Payer()
    leaves_all_to_payee = b"\x73" + PAYEE + b"\xff"
    payer.include(payer.send(Create(COIN, leaves_all_to_payee), gas=200_000))
    payer.include(payer.call(leaves_all_to_payee))
    check_books(payer.simulation, payer.world.now_us)
    history = compute_account(payer.world, 0, payer.world.now_us, PAYEE).list_history()
    assert [payment.amount for payment in history] == [10 * COIN, COIN]


def test_histories_have_balances_that_tests_set():
    run = build(apply_settings(read_shipped_scenario("ethereum-dev"), ["ledger.is_for_tests=true"]), 1)
    for command in (c.SetAccount(0, PAYEE, 9), c.SetBalance(0, PAYEE, 4), c.SetAccount(0, PAYEE, 1)):
        run.submit(command)
        run.submit(c.MineBlock(0))
        run.run_until(run.now_us + SECOND)
        assert "set balance" in check_books(run, run.now_us)
