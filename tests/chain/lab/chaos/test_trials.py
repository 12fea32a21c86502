"""Each checker finds a planted bug, and failures shrink to the commands that cause them."""

from dataclasses import replace
from typing import Any, get_args

import pytest

from chain.consensus import registry
from chain.consensus.proof_of_authority import CliqueRules
from chain.consensus.raft_rules import RaftRules
from chain.consensus.tendermint_rules import TendermintRules
from chain.consensus.uptime import RunningAgent
from chain.contracts.addresses import compute_create_address
from chain.encoding import encode
from chain.lab.chaos.audits.registry import AUDITS
from chain.lab.chaos.plans import Plan, draw_plan
from chain.lab.chaos.steps import TimedCommand
from chain.lab.chaos.transactions import CONTRACT, GAS_LIMIT, INITCODE, Payer
from chain.lab.chaos.trials import run_trial, shrink
from chain.ledger.actions import Call, Create
from chain.ledger.parameters import LedgerParameters
from chain.ledger.state_changes import StateChanges
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs


def build_plan(protocol: str, *commands: c.Command, nodes: int = 4) -> Plan:
    table = {
        "name": "chaos",
        "network": {"nodes": nodes, "topology": "complete"},
        "consensus": {"protocol": protocol, "interval": "2s", "grind_hashes": 16},
    }
    steps = [TimedCommand(TimeUs(5 * number * SECOND + 1), command) for number, command in enumerate(commands, 1)]
    return Plan(table, tuple(steps))


def get_failed_check(plan: Plan) -> str:
    failure = run_trial(plan).failure
    return "" if failure is None else failure.check


def test_plans_have_every_protocol_command_and_behaviour() -> None:
    plans = [draw_plan(1, number) for number in range(200)]
    commands = [step.command for plan in plans for step in plan.steps]
    assert {plan.protocol for plan in plans} == set(registry.PROTOCOLS)
    assert {plan.table["consensus"].get("variant") for plan in plans} == {None, "aura", "clique"}
    assert {type(command) for command in commands} == set(get_args(c.Command)) - {c.SetPayee}
    behaviours = {command.behaviour for command in commands if isinstance(command, c.TurnByzantine)}
    assert behaviours == set(get_args(c.Behaviour))


def test_finds_a_trace_of_a_refusal_that_the_digest_does_not_cover(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan("tendermint", c.MineBlock(0), c.Reorg(0, 1), c.StartNode(1))
    assert get_failed_check(plan) == ""
    submit = Simulation.submit

    def leave_trace(simulation: Simulation, command: c.Command) -> None:
        simulation.world.consensus.agents[2].watts += 1
        submit(simulation, command)

    monkeypatch.setattr(Simulation, "submit", leave_trace)
    assert run_trial(plan).failure.message.endswith("has changed world.consensus.agents.2.watts")


@pytest.mark.parametrize(("rules_version", "is_kept"), [(5, False), (6, True)])
def test_a_raft_leader_keeps_its_uncommitted_entries_after_a_refusal(rules_version: int, is_kept: bool) -> None:
    table = build_plan("raft", nodes=2).table | {"ledger": {"is_for_tests": True}}
    run = build(convert_scenario(table, rules_version), rules_version=rules_version)
    run.run_until("20s")
    leader = run.world.tree.records[-1].origin
    run.submit(c.StopNode(1 - leader))
    run.run_until("30s")
    uncommitted = run.world.tree.records[-1]
    run.submit(c.SetNextBlock(leader, coinbase=bytes(20)))
    run.run_until("35s")
    run.submit(c.SetNextBlock(leader, coinbase=run.world.setup.proposers[leader]))
    run.run_until("40s")
    assert (run.world.tree.records[-1].get_ancestor(uncommitted.height) is uncommitted) == is_kept


@pytest.mark.parametrize(("rules_version", "goes_on"), [(5, False), (6, True)])
def test_a_clique_signer_tries_again_after_a_refusal(rules_version: int, goes_on: bool) -> None:
    table = build_plan("proof-of-authority", nodes=2).table | {"ledger": {"is_for_tests": True}}
    run = build(convert_scenario(table, rules_version), rules_version=rules_version)
    run.submit(c.SetNextBlock(0, coinbase=bytes(20)))
    run.run_until("20s")
    run.submit(c.SetNextBlock(0, coinbase=run.world.setup.proposers[0]))
    run.run_until("40s")
    assert (run.world.get_canonical().height > 5) == goes_on


def test_the_contract_of_plans_succeeds_reverts_and_runs_out_of_gas() -> None:
    run = build(convert_scenario(draw_plan(1, 1, "raft").table))
    payer = Payer(run.seed, run.world.setup.ledger)
    contract = compute_create_address(payer.address, 0)
    for nonce, action in enumerate([Create(0, INITCODE), *(Call(contract, 5, bytes(size)) for size in range(3))]):
        run.submit(c.SubmitTransaction(0, encode(payer.sign(nonce, action))))
    run.run_until("20s")
    receipts = run.world.ledger.receipts(run.world.tree.records[1].hash)
    assert [receipt.is_success for receipt in receipts] == [True, True, False, False]
    assert receipts[2].gas_used < receipts[3].gas_used == GAS_LIMIT
    assert run.world.view(0).get_account_state().get_code(contract) == CONTRACT


def test_detects_coins_created_from_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    credit = StateChanges.credit
    monkeypatch.setattr(StateChanges, "credit", lambda self, address, amount: credit(self, address, amount + 1))
    assert get_failed_check(build_plan("proof-of-work")) == "supply"


def test_finds_conflicting_final_blocks(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan("raft", c.Partition(where="half"))
    assert run_trial(plan).is_finality_checked
    initialize = RaftRules.__init__

    def take_half_for_a_majority(rules: RaftRules, *arguments: Any) -> None:
        initialize(rules, *arguments)
        rules.majority = 2

    monkeypatch.setattr(RaftRules, "__init__", take_half_for_a_majority)
    assert get_failed_check(plan) == "protocol"
    monkeypatch.delitem(AUDITS, RaftRules)
    assert get_failed_check(plan) == "finality"


@pytest.mark.parametrize(("traitors", "is_checked"), [(1, True), (2, False)])
def test_requires_finality_only_below_the_protocols_limit(traitors: int, is_checked: bool) -> None:
    outcome = run_trial(build_plan("tendermint", *(c.TurnByzantine(node, "silent") for node in range(traitors))))
    assert outcome.failure is None
    assert outcome.is_finality_checked == is_checked


def test_finds_a_halt_and_shrinks_it_to_its_cause(monkeypatch: pytest.MonkeyPatch) -> None:
    cause = c.Stop(where="all", duration="5s")
    plan = build_plan("delegated-proof-of-stake", c.Lag(duration="2s"), cause, c.SetLag(1, SECOND))
    assert get_failed_check(plan) == ""
    start = RunningAgent.start
    monkeypatch.setattr(RunningAgent, "start", lambda agent, view: () if view.now_us else start(agent, view))
    failure = run_trial(plan).failure
    assert failure is not None
    assert failure.check == "progress"
    shorter, _ = shrink(plan, failure)
    assert [step.command for step in shorter.steps] == [cause]


def test_finds_a_command_that_is_missing_from_the_save(monkeypatch: pytest.MonkeyPatch) -> None:
    submit = Simulation.submit

    def forget_lags(simulation: Simulation, command: c.Command) -> None:
        submit(simulation, command)
        if isinstance(command, c.Lag):
            simulation.log.pop()

    monkeypatch.setattr(Simulation, "submit", forget_lags)
    assert get_failed_check(build_plan("proof-of-work", c.Lag())) == "replay"


def test_snowman_survives_all_nodes_stopping_during_a_poll() -> None:
    stop = TimedCommand(TimeUs(2_100_000), c.Stop(where="all", duration="2s"))
    assert get_failed_check(replace(build_plan("snowman"), steps=(stop,))) == ""


def test_old_keys_may_be_sold_twice() -> None:
    plan = build_plan(
        "delegated-proof-of-stake", c.OldKeys(where="all", duration="15s"), c.OldKeys(where="all", duration="3s")
    )
    assert get_failed_check(plan) == ""


def test_messages_outlive_the_links_of_two_eclipses() -> None:
    table = {
        "name": "chaos",
        "seed": 602334567122736158,
        "network": {"nodes": 8, "degree": 2, "relay": "announce", "delay_model": "constant"},
        "consensus": {"protocol": "raft", "interval": "2s"},
        "access": {"kind": "private", "payloads_per_1000_s": 50},
    }
    steps = (
        TimedCommand(TimeUs(22_726_731), c.Eclipse(duration="40s")),
        TimedCommand(TimeUs(26_781_332), c.Eclipse(duration="15s", where="minority")),
        TimedCommand(TimeUs(43_495_958), c.Stop(duration="40s", where="all")),
    )
    assert get_failed_check(Plan(table, steps)) == ""


@pytest.mark.parametrize("later", [(), (c.StopNode(0),)])
def test_tendermint_resumes_when_a_silent_validator_turns_honest(later: tuple[c.Command, ...]) -> None:
    assert get_failed_check(build_plan("tendermint", c.TurnByzantine(0, "silent"), *later, nodes=3)) == ""


def test_proof_of_stake_follows_the_highest_justified_checkpoint() -> None:
    table = {
        "name": "chaos",
        "seed": 924538383773544868,
        "network": {
            "topology": "ring",
            "relay": "push",
            "delay_model": "regions",
            "compact_blocks": True,
            "dandelion": False,
            "nodes": 7,
            "degree": 2,
        },
        "consensus": {"fork": "phase0", "protocol": "proof-of-stake", "interval": "2s", "slots_per_epoch": 4},
        "nodes": {"hash_rate_per_s": 1000000000000, "stakes_coins": [32, 64, 32, 32, 32, 32, 32]},
        "traffic": {"rate_per_s": 0.05, "people": 8},
        "access": {"kind": "private", "payloads_per_1000_s": 50},
    }
    steps = (
        TimedCommand(TimeUs(25_892_292), c.Crash(duration="40s", where="")),
        TimedCommand(TimeUs(32_524_625), c.TurnByzantine(node=2, behaviour="silent")),
        TimedCommand(TimeUs(34_355_812), c.CutNode(node=0)),
    )
    assert get_failed_check(Plan(table, steps)) == ""


def test_a_reorg_under_proof_of_stake_takes_no_finality_back() -> None:
    table = {
        "name": "chaos",
        "seed": 2424517445517552111,
        "network": {"nodes": 5, "topology": "complete", "delay_model": "uniform"},
        "consensus": {"protocol": "proof-of-stake", "interval": "2s", "slots_per_epoch": 2, "fork": "bellatrix"},
    }
    groups = {
        1: ((0, 3, 4),),
        24_650_088: ((4,),),
        33_450_482: ((1,), (2, 4)),
        46_000_001: ((0, 1, 2, 3, 4),),
        49_357_368: ((4,),),
        64_000_001: ((0, 1, 3, 4),),
        69_476_020: ((1,),),
        70_000_001: ((0, 1, 2, 3, 4),),
    }
    splits = [TimedCommand(TimeUs(at_us), c.Partition(groups=sides)) for at_us, sides in groups.items()]
    payer = Payer(table["seed"], LedgerParameters())  # the genesis block decides ties between branches
    table |= {"traffic": {"people": 2}, "account": [{"address": f"0x{payer.address.hex()}", "coins": 1000}]}
    table["ledger"] = {"is_for_tests": True}
    assert get_failed_check(Plan(table, (TimedCommand(TimeUs(1), c.StartTwin(2, 3)), *splits))) == ""


def test_a_report_survives_an_election_of_fewer_producers() -> None:
    plan = build_plan("delegated-proof-of-stake", c.ExitValidator(1), c.ExitValidator(2))
    plan.table["consensus"] |= {"irreversible": "bitshares", "election_interval": "10s"}
    assert get_failed_check(plan) == ""


def test_finds_a_block_that_does_not_wait_for_a_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan("proof-of-authority", c.ClockSkew(where="n01", by="3s", duration="20s"))
    assert get_failed_check(plan) == ""
    monkeypatch.setattr(CliqueRules, "clock_tolerance_us", 1)
    assert get_failed_check(plan) == "network"


def test_finds_a_timestamp_that_is_not_the_median(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan("tendermint", c.ClockSkew(where="n01", by="3s", duration="20s"))
    assert get_failed_check(plan) == ""
    monkeypatch.delattr(TendermintRules, "find_timestamp_skew_us")
    assert get_failed_check(plan) == "protocol"


def test_aura_survives_clocks_that_are_ahead() -> None:
    plan = build_plan("proof-of-authority", c.ClockSkew(by="20s"))
    plan.table["consensus"]["variant"] = "aura"
    assert get_failed_check(plan) == ""


@pytest.mark.parametrize("seed", range(4))
def test_snowman_with_two_nodes_decides_after_a_partition(seed: int) -> None:
    plan = build_plan("snowman", c.Partition(), nodes=2)
    assert get_failed_check(replace(plan, table=plan.table | {"seed": seed})) == ""
