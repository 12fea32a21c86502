"""Runs with amounts in wei: every account has the same coins, and consensus still counts in units of 10⁻⁹."""

from collections.abc import Callable

import pytest

from chain.errors import CommandRefused, InvalidScenario
from chain.ledger.actions import Deposit
from chain.scenario import build, convert_scenario, load_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, TimeUs

Start = Callable[..., Simulation]
WEI = 10**18
VISITOR = bytes(range(20))


def test_balances_and_payments_in_coins_do_not_depend_on_decimals(start: Start) -> None:
    usual, run = (start("classroom", 1, f"ledger.decimals={decimals}") for decimals in (9, 18))
    assert {amount // 10**9 for amount in run.world.setup.allocations.values()} == set(
        usual.world.setup.allocations.values()
    )
    first = []
    for simulation in (usual, run):
        simulation.run_until(TimeUs(60 * SECOND))
        first.append(simulation.world.transactions.records[0].signed.transaction)
    assert first[1].action.amount == first[0].action.amount * 10**9
    assert first[1].max_fee_per_gas == first[0].max_fee_per_gas * 10**6
    block = run.world.get_canonical()
    assert block.height > 0
    execution = run.world.ledger.execution(block.hash)
    state = run.world.ledger.state(block.hash)
    assert (block.block.header.proposer, state.get_account(block.block.header.proposer).balance) in execution.balances
    assert execution.subsidy == usual.world.ledger.parameters.compute_subsidy(1) * 10**9
    assert run.world.ledger.genesis.header.base_fee_per_gas == 10**9, "1 gwei"


@pytest.mark.parametrize("protocol", ["tendermint", "delegated-proof-of-stake"])
def test_stake_is_counted_in_gwei_and_withdrawn_in_wei(start: Start, protocol: str) -> None:
    changes = ("traffic.rate_per_s=0", "consensus.interval=3s", "consensus.unbonding=20s", "consensus.refund_delay=20s")
    run = start(
        "classroom", 1, f"consensus.protocol={protocol}", "ledger.decimals=18", "traffic.rate_per_s=0", *changes
    )
    run.submit(c.DepositStake(1, 40 * WEI))
    run.run_until(TimeUs(20 * SECOND))
    blocks = list(run.world.tree.iter_branch(run.world.get_canonical()))
    actions = [change.action for block in blocks for change in run.world.ledger.execution(block.hash).changes]
    assert actions == [Deposit(40 * COIN, run.world.tables.proposers[1])]
    assert sum(run.world.ledger.execution(block.hash).deposited for block in blocks) == 40 * WEI
    run.submit(c.ExitValidator(1))
    run.run_until(TimeUs(90 * SECOND))
    blocks = list(run.world.tree.iter_branch(run.world.get_canonical()))
    rewards = [reward.amount for block in blocks for reward in run.world.ledger.execution(block.hash).rewards]
    assert rewards
    assert all(amount % 10**9 == 0 and amount >= 32 * WEI for amount in rewards)


def test_the_faucet_counts_in_the_units_of_the_run(start: Start) -> None:
    run = start("quiet", 1, "ledger.decimals=18")
    with pytest.raises(CommandRefused, match=r"up to 1 000 coins at once, 1 000.000000000000000001 were asked for"):
        run.submit(c.RequestCoins(0, VISITOR, 1000 * WEI + 1))
    for amount in (1, 1000 * WEI):
        run.submit(c.RequestCoins(0, VISITOR, amount))
    run.submit(c.MineBlock(0))
    run.run_until(TimeUs(SECOND))
    assert run.world.ledger.state(run.world.get_canonical().hash).get_account(VISITOR).balance == 1000 * WEI + 1


def test_scenario_accounts_are_funded_at_genesis() -> None:
    text = '[ledger]\ndecimals = 18\n[[account]]\naddress = "0x{}"\ncoins = 10_000\n'
    run = build(load_scenario(text.format(VISITOR.hex()), "mine"))
    assert run.world.ledger.state(run.world.ledger.genesis.hash).get_account(VISITOR).balance == 10_000 * WEI
    with pytest.raises(InvalidScenario, match=r"account\[0\].address"):
        load_scenario(text.format("12"), "mine")


def test_rejects_settings_incompatible_with_eighteen_decimals() -> None:
    with pytest.raises(InvalidScenario, match=r"ledger.decimals must be 9 in scenarios with"):
        convert_scenario({"name": "mine", "ledger": {"decimals": 18}, "application": [{"name": "dao"}]})
    with pytest.raises(InvalidScenario, match=r"ledger.decimals can't be 12. Choose 9 or 18"):
        convert_scenario({"name": "mine", "ledger": {"decimals": 12}})


def test_the_public_chain_of_a_hybrid_network_has_the_same_decimals(start: Start) -> None:
    run = start("classroom-hybrid", 1, "ledger.decimals=18")
    run.run_until(TimeUs(120 * SECOND))
    public = next(actor for actor in run.world.actors if actor.name == "anchoring")
    assert public.public.world.ledger.parameters.decimals == 18
    assert public.anchors


def test_contracts_see_the_configured_start_time(start: Start) -> None:
    run = start("quiet", 1, "ledger.start_s=1800000000")
    _, context = run.world.ledger.open_next(run.world.ledger.genesis.hash, 3 * SECOND)
    assert context.time_s == 1_800_000_003
