"""Heads, finality and events as the screens describe them, under every protocol."""

from functools import cache

import pytest

from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.protocols.events import get_log
from app.run.protocols.finality import get_promise
from app.run.protocols.fork_choice import explain_state
from app.run.protocols.presentation import get_presentation
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.captions import build_caption
from app.timeline.timeline import get_final, get_timeline
from app.views.explorer.block import build_block_fields, build_block_page
from app.views.explorer.status import get_block_status
from app.views.network.consensus import build_board, list_changes, parse_hash_rate
from app.views.network.map import compute_mining, describe_mining
from app.views.network.node import build_fields
from chain.consensus.base import Finality
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.facts import compute_heads
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

WORDS = {
    "proof-of-work": (Finality.DEPTH, "final by depth", "faster than all other miners"),
    "ghost": (Finality.DEPTH, "final by depth", "subtree"),
    "proof-of-authority": (Finality.DEPTH, "final by depth", "partition"),
    "proof-of-stake": (Finality.ECONOMIC, "finalized", "a third of all stake"),
    "tendermint": (Finality.INSTANT, "final at once", "less than a third is Byzantine"),
    "delegated-proof-of-stake": (Finality.INSTANT, "irreversible", "fewer than a third"),
    "snowman": (Finality.INSTANT, "accepted", "improbable"),
    "raft": (Finality.INSTANT, "final at once", "Byzantine faults"),
}


def play(protocol: str, seconds: int = 200, *settings: str) -> Simulation:
    scenario = read_shipped_scenario("classroom-pos" if protocol == "proof-of-stake" else "classroom")
    small = "consensus.interval=4s", "network.nodes=6", "traffic.rate_per_s=0.1"
    simulation = build(apply_settings(scenario, [f"consensus.protocol={protocol}", *small, *settings]), 7)
    simulation.run_until(TimeUs(seconds * SECOND))
    return simulation


@cache
def get_run(protocol: str) -> Simulation:
    """A run for those who only read it."""
    return play(protocol)


@pytest.mark.parametrize("protocol", WORDS)
def test_finality_is_described_accurately_under_every_protocol(protocol: str) -> None:
    simulation = get_run(protocol)
    world = simulation.world
    at_us = simulation.now_us
    kind, words, keeps = WORDS[protocol]
    promise = get_promise(world)
    head = get_canonical(world, at_us)
    final = get_finalized(world, at_us)
    assert world.consensus.rules.finality is kind
    assert head is (world.get_finalized(at_us) if protocol == "snowman" else world.get_canonical(at_us))
    assert 0 < final.height <= head.height
    assert get_final(world, at_us) == (str(final.height), promise.word)
    status = get_block_status(world, final, at_us)
    assert status.state == "final"
    assert words in status.words
    assert keeps in status.meaning
    if head is not final:
        newest = get_block_status(world, head, at_us)
        assert newest.state == ("pending" if protocol == "snowman" else "canonical")
        assert newest.meaning
    why = build_block_page(simulation, Holders(world), head.hash, at_us).explain()
    assert get_presentation(world).describe_weight(head) in why.numbers
    assert str(head.weight) not in dict(why.numbers).values() or head.weight < 10**6  # never a packed number


@pytest.mark.parametrize("protocol", WORDS)
def test_blocks_are_found_under_proof_of_work_and_proposed_otherwise(protocol: str) -> None:
    simulation = get_run(protocol)
    world = simulation.world
    fields = {
        field.key: field
        for field in build_block_fields(world, Holders(world), world.tree.records[1], simulation.now_us)
    }
    is_mined = protocol in ("proof-of-work", "ghost")
    assert fields["node"].label == ("found by" if is_mined else "proposed by")
    assert (fields["nonce"].note == "found by guessing") is is_mined


@pytest.mark.parametrize("protocol", WORDS)
def test_every_node_shows_the_head_of_its_own_view(protocol: str) -> None:
    simulation = get_run(protocol)
    world = simulation.world
    for at_us in (TimeUs(37 * SECOND), TimeUs(80 * SECOND), simulation.now_us):
        heads = [world.view(node, at_us).get_head().index for node in range(world.node_count)]
        assert compute_heads(world, at_us).tolist() == heads
    assert get_presentation(world).explained["head"][1] in explain_state(world, 3, simulation.now_us).text
    assert {field.key for field in build_fields(simulation, 3, simulation.now_us)} >= {"state", "head"}


def test_nothing_is_final_without_a_confirmation_depth() -> None:
    simulation = play("proof-of-work", 60, "consensus.confirmations=0")
    world = simulation.world
    at_us = simulation.now_us
    assert get_final(world, at_us) == ("never", "")
    assert get_finalized(world, at_us).height == 0
    status = get_block_status(world, get_canonical(world, at_us), at_us)
    assert "never become final" in status.meaning


def test_a_proposal_is_not_yet_on_the_chain() -> None:
    world = get_run("tendermint").world
    proposal = world.tree.records[5]
    at_us = TimeUs(proposal.published_us + 1)
    status = get_block_status(world, proposal, at_us)
    assert (status.state, status.confirmations, status.words) == ("pending", 0, "proposed")


# Who takes part --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("protocol", "text"), [("tendermint", "n03 lost its seat"), ("proof-of-stake", "n03 was slashed")]
)
def test_the_punishment_of_a_byzantine_validator_is_shown(protocol: str, text: str) -> None:
    simulation = play(protocol, 20)
    change = next(
        change for change in list_changes(simulation.world, 3, simulation.now_us) if change.title == "Make dishonest"
    )
    assert change.build_command is not None
    simulation.submit(change.build_command("equivocating"))
    simulation.run_until(TimeUs(200 * SECOND))
    events = get_log(simulation.world).get_until(simulation.now_us)
    found = next(event for event in events if event.text.startswith(text))
    assert found.tone == "attack"
    assert simulation.world.tree[found.block].published_us == found.time_us
    assert not get_log(simulation.world).get_until(TimeUs(found.time_us - 1))


UNPUNISHED = ("delegated-proof-of-stake", "proof-of-authority", "proof-of-authority aura", "snowman")


def play_unpunished(case: str, until_s: int) -> Simulation:
    protocol, _, variant = case.partition(" ")
    return play(protocol, until_s, *([f"consensus.variant={variant}"] if variant else []))


@pytest.mark.parametrize("case", UNPUNISHED)
def test_double_signing_is_reported_where_it_is_not_punished(case: str) -> None:
    simulation = play_unpunished(case, 20)
    simulation.submit(c.TurnByzantine(3, "equivocating"))
    simulation.run_until(TimeUs(200 * SECOND))
    (event,) = get_log(simulation.world).get_until(simulation.now_us)  # only once, however often it repeats it
    assert (event.text, event.tone, event.node) == ("n03 signed two blocks for one turn", "attack", 3)
    assert "fork choice" in event.why
    second = simulation.world.tree[event.block]
    assert any(
        record.parent is second.parent and record.origin == 3
        for record in simulation.world.tree.records[: second.index]
    )
    session = Session(simulation)
    session.seek(TimeUs(event.time_us + 1))
    assert build_caption(session).endswith("n03 signed two blocks for one turn.")
    marks = [mark for mark in get_timeline(simulation.world).build_marks(session) if mark.label == event.text]
    assert [mark.kind for mark in marks] == ["attack"]


@pytest.mark.parametrize("case", UNPUNISHED)
def test_honest_nodes_are_never_reported_for_double_signing(case: str) -> None:
    simulation = play_unpunished(case, 40)
    simulation.submit(c.Partition(((0, 1, 2), (3, 4, 5))))
    simulation.run_until(TimeUs(100 * SECOND))
    simulation.submit(c.StopNode(2))
    simulation.submit(c.Heal())
    simulation.run_until(TimeUs(150 * SECOND))
    simulation.submit(c.StartNode(2))
    simulation.run_until(TimeUs(300 * SECOND))
    assert not [event for event in get_log(simulation.world).events if "signed two" in event.text]


def test_the_status_strip_counts_proposers_by_role() -> None:
    roles = {
        "proof-of-stake": "validator", "tendermint": "validator", "snowman": "validator", "raft": "member",
        "proof-of-authority": "signer", "delegated-proof-of-stake": "producer",
    }  # fmt: skip
    for protocol, role in roles.items():
        simulation = play(protocol, 10)
        simulation.submit(c.StopNode(2))
        description = describe_mining(compute_mining(simulation.world, simulation.now_us))
        assert description == f"5 {role}s running"
        assert describe_mining(compute_mining(simulation.world, TimeUs(SECOND))) == f"6 {role}s running"
    halted = play("tendermint", 10)
    halted.submit(c.Partition(where="half"))
    halted.run_until(TimeUs(130 * SECOND))
    assert describe_mining(compute_mining(halted.world, halted.now_us)) == "halted · no block for 2 min 02 s"
    few = play("proof-of-authority", 10, "consensus.signers=2")
    assert describe_mining(compute_mining(few.world, few.now_us)) == "2 signers running"


def test_a_stopped_leader_is_replaced() -> None:
    simulation = play("raft", 60)
    log = get_log(simulation.world)
    leader = log.events[-1].node
    simulation.submit(c.StopNode(leader))
    simulation.run_until(TimeUs(120 * SECOND))
    after = get_log(simulation.world).events[-1]
    assert after.node != leader
    assert "leads, in term" in after.text


def test_a_past_leader_is_inferred_from_its_blocks() -> None:
    simulation = play("raft", 60)
    before = build_board(simulation.world, TimeUs(60 * SECOND)).fields[2]
    simulation.run_until(TimeUs(900 * SECOND))
    after = build_board(simulation.world, TimeUs(60 * SECOND)).fields[2]
    assert (after.label, after.value) == (before.label, before.value)
    assert "in term" in after.value


def test_available_node_changes_depend_on_the_protocol() -> None:
    titles = {name: {change.title for change in list_changes(play(name, 1).world, 2, TimeUs(0))} for name in WORDS}
    assert "Hash rate" in titles["proof-of-work"] & titles["ghost"]
    assert {"Vote in", "Vote out", "Withdraw votes"} <= titles["proof-of-authority"]
    assert {"Vote", "Stake", "Deposit"} <= titles["delegated-proof-of-stake"]
    assert {"Deposit", "Leave"} <= titles["proof-of-stake"] & titles["tendermint"]
    assert all({"Stop", "Make dishonest"} <= found for found in titles.values())


@pytest.mark.parametrize(("text", "rate"), [("1.2T", 1_200_000_000_000), ("500 GH/s", 500_000_000_000), ("0", 0)])
def test_parses_hash_rates_with_units(text: str, rate: int) -> None:
    assert parse_hash_rate(text) == rate


@pytest.mark.parametrize("text", ["", "fast", "-1", "1.2X", "1e9"])
def test_rejects_invalid_hash_rates(text: str) -> None:
    with pytest.raises(InvalidInput, match=r"500G or 1\.2T"):
        parse_hash_rate(text)
