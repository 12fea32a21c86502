"""Byzantine behaviours: their effects, how other nodes respond, and how to turn a node honest again."""

import subprocess
import sys
from importlib.resources import files
from pathlib import Path

import pytest

from chain.adversary.behaviours import BEHAVIOURS, get_refusal
from chain.adversary.byzantine import Byzantine
from chain.consensus.tendermint_messages import EVIDENCE, Evidence
from chain.errors import CommandRefused, InvalidScenario
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import TurnByzantine
from chain.simulation.simulation import Simulation
from chain.units import SECOND, NodeId, TimeUs

pytestmark = pytest.mark.slow

SIGNED = ("proof-of-stake", "delegated-proof-of-stake", "proof-of-authority", "tendermint", "snowman")
TRAITOROUS = (*SIGNED, "proof-of-work", "ghost")
ALL = (*TRAITOROUS, "raft")

NEW_BEHAVIOUR = """
from chain.adversary import behaviours
from chain.adversary.byzantine import Byzantine

class Deaf(Byzantine):
    name = "deaf"

    def on_block(self, view, block):
        return ()

behaviours.BEHAVIOURS["deaf"] = Deaf  # what its line in chain/adversary/behaviours.py does

from chain.replay import record
from tests.helpers.verification import iter_verification
from chain.scenario import build, load_scenario
from chain.simulation.commands import TurnByzantine

event = '[[event]]\\nat = "2s"\\ncommand = "turn-byzantine"\\nnode = 1\\nbehaviour = "deaf"'
simulation = build(load_scenario(event, "deaf"), 1)
simulation.run_until(5_000_000)
simulation.submit(TurnByzantine(2, "deaf"))
simulation.run_until(9_000_000)
assert [simulation.world.consensus.agents[node].name for node in (1, 2)] == ["deaf", "deaf"]
list(iter_verification(record(simulation)))
"""


def start(protocol: str, *changes: str, seed: int = 3) -> Simulation:
    """Start a small network; proof of stake has short epochs."""
    name = "classroom-pos" if protocol == "proof-of-stake" else "classroom"
    text = (files("chain") / f"scenarios/{name}.toml").read_text(encoding="utf-8")
    base = (f"consensus.protocol={protocol}", "network.nodes=7", "nodes.stake_coins=32", "consensus.interval=2s")
    return build(apply_settings(load_scenario(text, name), (*base, "traffic.rate_per_s=0.5", *changes)), seed)


def run(simulation: Simulation, seconds: int) -> Simulation:
    simulation.run_until(TimeUs(simulation.now_us + seconds * SECOND))
    return simulation


def count_by_origin(simulation: Simulation, since: int = 1) -> dict[int, int]:
    counts: dict[int, int] = {}
    for record in simulation.world.tree.records[since:]:
        counts[record.origin] = counts.get(record.origin, 0) + 1
    return counts


@pytest.mark.parametrize("protocol", ALL)
def test_silent_nodes_propose_no_blocks_until_they_are_honest_again(protocol: str) -> None:
    simulation = start(protocol)
    simulation.submit(TurnByzantine(2, "silent"))
    run(simulation, 60)
    assert 2 not in count_by_origin(simulation)
    before = len(simulation.world.tree)
    assert before > 12  # the other nodes continue
    simulation.submit(TurnByzantine(2, "honest"))
    run(simulation, 75 if protocol != "raft" else 5)
    assert protocol == "raft" or 2 in count_by_origin(simulation, before)  # under Raft, only the leader proposes blocks


def test_members_replace_a_leader_that_turns_silent() -> None:
    simulation = run(start("raft"), 21)
    leader = simulation.world.get_canonical().origin
    simulation.submit(TurnByzantine(leader, "silent"))
    before = len(run(simulation, 5).world.tree)
    assert leader not in count_by_origin(run(simulation, 60), before)
    assert len(simulation.world.tree) > before + 15
    simulation.submit(TurnByzantine(leader, "honest"))
    run(simulation, 20)
    assert {view.latest_final().height for view in map(simulation.world.view, range(7))} == {
        simulation.world.get_finalized().height
    }


@pytest.mark.parametrize("protocol", TRAITOROUS)
def test_forged_blocks_reach_neighbours_and_are_not_relayed(protocol: str) -> None:
    simulation = start(protocol)
    simulation.submit(TurnByzantine(4, "forging"))
    run(simulation, 60)
    world = simulation.world
    assert world.refusals.items
    neighbours = {(origin, node) for origin in range(7) for node in world.network.topology.get_neighbors(origin)}
    for item in world.refusals.items:
        refused = [node for _, node, block, _ in world.invalid_blocks if block is item.block]
        assert len(set(refused)) == len(refused)
        assert {(item.spread.origin, node) for node in refused} <= neighbours
    assert 4 not in count_by_origin(simulation)
    rules = {record.detail.split(":")[0] for record in world.history.records if record.kind == "refused-block"}
    assert len(rules) == 1  # of the protocol's seal, or of the ledger


def test_three_validators_move_to_the_next_proposer_if_one_forges() -> None:
    simulation = run(start("tendermint", "network.nodes=3"), 20)
    simulation.submit(TurnByzantine(0, "forging"))
    before = len(simulation.world.tree)
    assert set(count_by_origin(run(simulation, 60), before)) == {1, 2}
    before = len(simulation.world.tree)
    simulation.submit(TurnByzantine(0, "honest"))
    assert set(count_by_origin(run(simulation, 60), before)) == {0, 1, 2}


@pytest.mark.parametrize("protocol", TRAITOROUS)
def test_withholding_nodes_publish_one_interval_late(protocol: str) -> None:
    simulation = start(protocol)
    simulation.submit(TurnByzantine(1, "withholding"))
    run(simulation, 60)
    own = [record for record in simulation.world.tree.records[1:] if record.origin == 1]
    assert own
    assert all(record.published_us - record.block.header.time_us >= 2 * SECOND for record in own)


@pytest.mark.parametrize("protocol", SIGNED)
def test_equivocating_nodes_propose_two_blocks_per_turn(protocol: str) -> None:
    simulation = start(protocol)
    first = run(simulation.copy(), 30).world.tree.records[1].origin
    simulation.submit(TurnByzantine(first, "equivocating"))
    run(simulation, 60)
    world = simulation.world
    counts: dict[tuple[int, bytes, int], int] = {}
    for record in world.tree.records[1:]:
        key = (record.origin, record.block.header.parent, record.block.header.time_us // 2)
        counts[key] = counts.get(key, 0) + 1
    assert {origin for (origin, _, _), count in counts.items() if count == 2} == {first}
    assert not world.invalid_blocks  # each is valid on its own


def test_double_votes_and_double_proposals_are_slashed() -> None:
    simulation = start("proof-of-stake")
    simulation.submit(TurnByzantine(3, "equivocating"))
    run(simulation, 120)
    registry = simulation.world.get_canonical().state.registry
    assert [index for index, validator in enumerate(registry.validators) if validator.is_slashed] == [3]
    assert registry.validators[3].exit_epoch < 10**6
    assert simulation.world.get_finalized().height > 30


def test_tendermint_removes_a_validator_that_votes_twice() -> None:
    simulation = start("tendermint")
    simulation.submit(TurnByzantine(3, "equivocating"))
    run(simulation, 60)
    world = simulation.world
    evidence = world.view(0).get_messages(EVIDENCE)
    assert {proof.one.validator for proof in evidence if isinstance(proof, Evidence)} == {3}
    state = world.get_finalized().state
    assert (state.convicted, state.powers[3]) == ((3,), 0)
    assert world.get_finalized().height > 20


def test_a_scenario_event_turns_nodes_byzantine_and_a_copy_runs_identically() -> None:
    text = (files("chain") / "scenarios/classroom-pos.toml").read_text(encoding="utf-8")
    event = '\n[[event]]\nat = "9s"\ncommand = "turn-byzantine"\nnode = 2\nbehaviour = "withholding"\n'
    simulation = run(build(load_scenario(text + event, "x"), 1), 20)
    agent = simulation.world.consensus.agents[NodeId(2)]
    assert isinstance(agent, Byzantine)
    assert agent.name == "withholding"
    copy = simulation.copy()
    assert run(copy, 60).compute_digest() == run(simulation, 60).compute_digest()


def test_the_traitors_scenario_shows_slashing_and_rejected_blocks_and_stays_live() -> None:
    text = (files("chain") / "scenarios/traitors.toml").read_text(encoding="utf-8")
    simulation = run(build(load_scenario(text, "traitors"), 7), 900)
    world = simulation.world
    slashed = [
        index for index, validator in enumerate(world.get_canonical().state.registry.validators) if validator.is_slashed
    ]
    assert slashed == [3]
    assert {item.spread.origin for item in world.refusals.items} == {10}
    assert world.get_canonical().state.epoch - world.get_canonical().state.justification.finalized.epoch <= 3


def test_rejects_an_unsupported_behaviour() -> None:
    with pytest.raises(CommandRefused, match="command/byzantine"):
        start("proof-of-work").submit(TurnByzantine(0, "equivocating"))
    with pytest.raises(CommandRefused, match="command/byzantine"):
        start("raft").submit(TurnByzantine(0, "forging"))
    with pytest.raises(CommandRefused, match="command/byzantine"):
        start("proof-of-authority", "consensus.variant=aura", "consensus.signers=3").submit(TurnByzantine(6, "silent"))


def test_a_new_behaviour_needs_only_a_module_and_a_registry_entry() -> None:
    subprocess.run([sys.executable, "-c", NEW_BEHAVIOUR], check=True, cwd=Path(__file__).parents[3])


def test_rejects_an_unknown_behaviour_and_offers_the_closest() -> None:
    event = '[[event]]\nat = "1s"\ncommand = "turn-byzantine"\nnode = 1\nbehaviour = "silnt"'
    offer = r"Did you mean 'silent'\?"
    with pytest.raises(InvalidScenario, match=rf"event\[0\].behaviour can't be 'silnt'. {offer}"):
        load_scenario(event, "x")


def test_a_behaviour_is_checked_whatever_its_name(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("selfish", "equivocating"):
        monkeypatch.setitem(BEHAVIOURS, f"my {name}", BEHAVIOURS[name])
        rules = start("ghost").world.consensus.rules
        assert get_refusal(rules, f"my {name}") == get_refusal(rules, name) != ""
    assert get_refusal(start("raft").world.consensus.rules, "my selfish")
