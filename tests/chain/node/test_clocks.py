"""A wrong clock does what it does in the real system."""

import pytest

import chainroom
from chain.adversary.byzantine import OtherView
from chain.consensus.file_loading import register
from chain.consensus.gasper import KEPT_EPOCHS, get_vote_topic
from chain.consensus.protocol_file import ProtocolFile
from chain.simulation import commands as c
from chain.simulation.report import compute_report
from chain.simulation.wrong_clocks import list_waiting_blocks
from chain.units import HOUR, SECOND
from tests.protocol_files import VOTING

VARIANTS = {
    "work": {"protocol": "proof-of-work", "grind_hashes": 0},
    "ghost": {"protocol": "ghost", "grind_hashes": 0},
    "stake": {"protocol": "proof-of-stake", "slots_per_epoch": 4},
    "clique": {"protocol": "proof-of-authority"},
    "aura": {"protocol": "proof-of-authority", "variant": "aura"},
    "eos": {"protocol": "delegated-proof-of-stake"},
    "bitshares": {"protocol": "delegated-proof-of-stake", "irreversible": "bitshares"},
    "snowman": {"protocol": "snowman", "poll_interval": "500ms", "beta": 4},
    "tendermint": {"protocol": "tendermint"},
    "raft": {"protocol": "raft"},
}
TOLERANCES_S = {"work": 120, "ghost": 15, "stake": 0, "clique": 0, "aura": 0, "eos": 7, "bitshares": 2.5, "snowman": 10}
RELEASED_DIGESTS = {
    "work": "bfcd057608b7e3c2",
    "ghost": "3e78907d01eec787",
    "stake": "10f12b5675f394b0",
    "clique": "bbb91e67987e60af",
    "aura": "89fdfff74bfd33df",
    "eos": "6998075ebae505f8",
    "bitshares": "eb94e97ff152b303",
    "snowman": "c4592eb5a9a69be5",
    "tendermint": "d92dc3c1bab0108f",
    "raft": "eedbab62fbaea30d",
}
"""Of ``play(name, skew("n03", "1m", duration="2m"), until="4m")``, as 0.15.0 computed them."""


def skew(where, by, at="20s", duration=None):
    return {"at": at, "command": "clock-skew", "where": where, "by": by} | ({"for": duration} if duration else {})


def play(name, *events, until, rules_version=9):
    consensus = VARIANTS.get(name, {"protocol": name})
    keys = {"traffic.rate_per_s": 0, "event": list(events)} | {f"consensus.{key}": consensus[key] for key in consensus}
    scenario = chainroom.apply_settings(chainroom.read_scenario("classroom"), keys)
    run = chainroom.build(scenario, 1, rules_version=rules_version)
    run.run_until(until)
    return run


def list_made(run, node):
    return [record for record in run.world.tree.records[1:] if record.origin == node]


@pytest.mark.parametrize("name", TOLERANCES_S)
def test_the_others_go_on_whatever_one_clock_shows(name):
    usual = play(name, until="10m").world
    for by in ("10m", "-10m"):
        world = play(name, skew("n03", by), until="10m").world
        assert world.view(7).get_head().height >= 0.85 * usual.view(7).get_head().height
        assert world.view(7).get_finalized().height >= 0.8 * usual.view(7).get_finalized().height
        for record in world.tree.records:  # not even for a moment
            assert world.get_canonical(record.published_us).block.header.time_us <= record.published_us


@pytest.mark.parametrize(("name", "tolerance_s"), TOLERANCES_S.items())
def test_a_block_waits_until_the_clock_is_within_the_tolerance(name, tolerance_s):
    run = play(name, skew("n00", "125s"), until="6m")
    record = next(record for record in list_made(run, 0) if record.published_us > 20 * SECOND)
    due_us = record.block.header.time_us - int(tolerance_s * SECOND)
    assert record.known_us[0] == record.published_us
    assert record in list_waiting_blocks(run.world, 7, due_us - 1)
    assert record not in list_waiting_blocks(run.world, 7, due_us)
    assert run.world.view(7, due_us).get_known(record.hash) is record


def test_a_corrected_clock_releases_what_has_waited_and_takes_nothing_back():
    run = play("aura", skew("n03", "-1h", at="25s"), until="65s")
    before = run.copy()
    assert run.world.view(3).get_head().height == 2
    run.submit(c.Heal())
    assert run.world.view(3).get_head().height == 5
    assert before.world.view(3).get_head().height == 2
    assert run.world.view(3, run.now_us - 1).get_head().height == 2
    run.submit(c.ClockSkew(where="n03", by="-1h"))
    assert run.world.view(3).get_head().height == 5


@pytest.mark.parametrize("name", ["clique", "aura", "tendermint"])
def test_clocks_that_are_all_wrong_alike_keep_the_chain_going(name):
    run = play(name, skew("all", "1h", at="1s"), until="2m")
    head = run.world.get_canonical()
    assert head.height >= 10
    assert head.block.header.time_us == head.published_us + HOUR


def test_miners_that_let_each_others_blocks_wait_are_reported_as_halted():
    run = play("work", skew("all", "1h", duration="1m"), until="8m")
    assert run.world.tree.records[-1].published_us > 7 * 60 * SECOND
    [halt] = compute_report(run)["verdict"]["halts"]
    assert halt["is_ongoing"]


def test_tendermint_takes_no_notice_of_a_minority():
    usual = play("tendermint", until="1m").world.get_canonical()
    run = play("tendermint", skew("n00,n01,n02", "3h"), skew("n03,n04,n05,n06,n07", "-1h"), until="1m")
    assert run.world.get_canonical() == usual


def test_tendermint_keeps_its_pace_while_most_clocks_are_slow():
    head = play("tendermint", skew("all", "-1h"), until="1m").world.get_canonical()
    assert head.height == 5
    assert head.block.header.time_us < 21 * SECOND


def test_a_new_leader_of_raft_does_not_wait_for_the_time_of_the_last_one():
    leader = play("raft", until="20s").world.get_canonical().origin
    stop = {"at": "45s", "command": "stop", "where": f"n{leader:02d}"}
    head = play("raft", skew(f"n{leader:02d}", "3h"), stop, until="90s").world.get_canonical()
    assert head.height == play("raft", stop, until="90s").world.get_canonical().height
    assert head.block.header.time_us > 3 * HOUR


def test_a_follower_of_raft_starts_no_election_because_of_its_clock():
    usual = play("raft", until="1m").world.get_canonical()
    assert play("raft", skew(f"n{(usual.origin + 1) % 12:02d}", "3h"), until="1m").world.get_canonical() == usual


def test_a_miner_whose_clock_was_set_far_back_mines_on():
    run = play("work", skew("n00", "-1d", duration="10m"), until="30m")
    assert list_made(run, 0)[-1].published_us > 20 * 60 * SECOND


def test_a_fast_proposer_discards_nobodys_votes():
    epoch_s = 40
    run = play("stake", skew("n00,n01,n02", f"{(KEPT_EPOCHS + 2) * epoch_s}s"), until="4m")
    assert any(list_made(run, node) for node in range(3))
    assert all(run.world.view(7).get_messages(get_vote_topic(epoch)) for epoch in range(1, 6))


@pytest.mark.parametrize("name", VARIANTS)
def test_rules_8_and_9_differ_only_where_a_clock_is_wrong(name):
    split = {"at": "20s", "command": "partition", "where": "half", "for": "15s"}
    old, new = (play(name, split, until="1m", rules_version=version).compute_digest() for version in (8, 9))
    assert old == new
    skewed = play(name, skew("n03", "1m", duration="2m"), until="4m", rules_version=8)
    assert skewed.compute_digest()[:16] == RELEASED_DIGESTS[name]


def test_a_protocol_file_treats_a_wrong_clock_as_before():
    protocol = register(ProtocolFile("mine.py", VOTING))
    old, new = (play(protocol, skew("n03", "25s"), until="2m", rules_version=version) for version in (8, 9))
    assert old.compute_digest() == new.compute_digest()


@pytest.mark.parametrize(("fast", "has_fork"), [(12, False), (10, True)])
def test_the_blocks_that_fast_validators_follow_are_not_stale(fast, has_fork):
    run = play("stake", skew(",".join(f"n{node:02}" for node in range(fast)), "5m"), until="10m")
    world = run.world
    views = (OtherView(world.view(node), world.now_us + world.skews_us[node]) for node in range(fast))
    head = max(map(world.consensus.rules.head, views), key=lambda record: record.height)
    assert head.height > world.get_canonical().height + 1
    lost = len(world.tree) - 1 - head.height
    assert bool(lost) == has_fork
    assert compute_report(run)["blocks"]["stale"] == lost
    assert sum(row["is_stale"] for row in run.to_rows("blocks")) == lost
