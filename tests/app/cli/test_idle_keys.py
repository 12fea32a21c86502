"""A key of ``--set`` or ``--vary`` either acts, or is said not to."""

import json
import re

import pytest

from app.cli.sources import read_scenario
from app.run.protocols.idle_keys import find_idle_keys
from chain.consensus.registry import PROTOCOLS
from chain.consensus.traits import Production
from chain.lab.compare import compute_score
from chain.scenario import apply_settings, build
from chain.units import SECOND

SMALL = ["network.nodes=6", "consensus.interval=2s", "consensus.grind_hashes=0", "traffic.people=4"]
AURA = "consensus.protocol=proof-of-authority consensus.variant=aura"
CLIQUE = "consensus.protocol=proof-of-authority"
CASES = [
    # a setting, others under which it is idle, and others under which it acts
    ("network.delay_us=900000", "", "network.delay_model=uniform"),
    ("network.year=2015", "network.delay_model=constant", ""),
    ("network.degree=4", "network.topology=ring", "network.topology=regular"),
    ("network.degree=4", "network.degrees=ltc", "network.degrees=ltc network.topology=small-world"),
    ("network.degrees=ltc", "network.topology=complete", ""),
    ("network.rewire_per_mille=900", "", "network.topology=small-world"),
    ("network.edges=[[0,1]]", "", "network.topology=explicit"),
    ("network.shares=doge", 'network.regions=["EU"]', ""),
    ("network.compact_blocks=true", "", "network.relay=announce"),
    ("access.anchor_every=1", "access.kind=private", "access.kind=hybrid consensus.protocol=raft"),
    ("access.payloads_per_1000_s=900", "", "access.kind=private"),
    ("public.network.delay_us=900000", "access.kind=hybrid", None),
    ("traffic.skew=3", "traffic.rate_per_s=0", ""),
    ("traffic.amount_mean_coins=90", "traffic.rate_per_s=0", ""),
    ("ledger.halving_interval_blocks=1", "ledger.initial_subsidy=0", ""),
    ("nodes.hash_rate_per_s=9", "nodes.hash_rates_per_s=[5,5]", ""),
    ("nodes.hash_rate_deviation_percent=90", "consensus.protocol=tendermint", "consensus.protocol=ghost"),
    ("nodes.hash_rates_per_s=[5,5]", "consensus.protocol=proof-of-stake", ""),
    ("node=[{index=0,hash_rate_per_s=5}]", "consensus.protocol=delegated-proof-of-stake", ""),
    ("nodes.stake_coins=9", "", "consensus.protocol=tendermint"),
    ("nodes.stake_coins=9", "consensus.protocol=raft", None),
    ("nodes.stake_coins=9", AURA, None),
    ("nodes.stake_coins=9", "consensus.protocol=tendermint nodes.stakes_coins=[5,5]", None),
    ("nodes.stakes_coins=[5,5]", "consensus.protocol=ghost", "consensus.protocol=raft"),
    ("nodes.stakes_coins=[5,5]", f"{CLIQUE} consensus.signers=3", CLIQUE),
    ("consensus.heartbeat=500ms", "", "consensus.protocol=raft"),
    ("consensus.wiggle=1ms", AURA, CLIQUE),
    ("consensus.epoch_blocks=2", AURA, CLIQUE),
    ("consensus.confirmations=1", AURA, CLIQUE),
    ("consensus.fork_choice=first-seen", AURA, None),
    ("consensus.majority=two-thirds", CLIQUE, AURA),
]


def list_noted(result):
    assert result.exit_code == 0, result.output
    return re.findall(r"^note: (\S+) has no effect", result.stderr, re.MULTILINE)


def observe(scenario):
    simulation = build(scenario)
    simulation.run_until(20 * SECOND)
    return simulation.compute_digest(), compute_score(simulation)


@pytest.mark.slow
@pytest.mark.parametrize(("setting", "idle", "acting"), CASES)
def test_a_key_is_called_idle_only_if_the_run_stays_the_same(setting, idle, acting):
    for others, is_idle in ((idle, True), (acting, False)):
        if others is not None:
            before = apply_settings(read_scenario("classroom"), [*SMALL, *others.split()])
            after = apply_settings(before, [setting])
            assert (setting.partition("=")[0] in find_idle_keys(after)) == is_idle
            assert (observe(before) == observe(after)) == is_idle


@pytest.mark.slow
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_each_protocol_reads_either_hash_rates_or_stakes(protocol):
    before = apply_settings(read_scenario("classroom"), [*SMALL, f"consensus.protocol={protocol}"])
    if build(before).world.consensus.traits.production is Production.UNKNOWN:
        assert not {"nodes.hash_rates_per_s", "nodes.stakes_coins"} & find_idle_keys(before).keys()
        return
    usual = observe(before)
    for key in ("nodes.hash_rates_per_s", "nodes.stakes_coins"):
        after = apply_settings(before, [f"{key}=[40,50,60]"])
        assert (key in find_idle_keys(after)) == (observe(after) == usual)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "noted"),
    [
        ("run quiet --until 1s --consensus raft", ""),
        ("run quiet --until 1s --set until=2s --set seed=3 --set view.speed=2", "until view.speed"),
        ("run quiet --set until=2s --set seed=3 --seed 4 --set view.speed=2 --save kept", "seed"),
        ("run quiet --until 1s --set traffic.skew=2 --set traffic.skew=3", "traffic.skew"),
        ("run quiet --until 1s --set traffic.skew=2 --fault 0s~traffic~5/s", ""),
        ("lab compare quiet --until 1s --consensus ghost,raft --set consensus.heartbeat=2s", ""),
        ("lab compare quiet --until 1s --consensus ghost --set consensus.heartbeat=2s", "consensus.heartbeat"),
        ("lab compare quiet --until 1s --consensus ghost --set consensus.protocol=raft", "consensus.protocol"),
    ],
)
def test_a_note_holds_for_all_that_the_command_runs(chainroom, line, noted):
    result = chainroom(*(word.replace("~", " ") for word in line.split()), "--json")
    assert list_noted(result) == noted.split()
    assert json.loads(result.stdout)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "notes"),
    [
        (
            "--vary network.delay_us=10,5000000",
            ["network.delay_us has no effect unless network.delay_model is constant or uniform."],
        ),
        ("--vary network.delay_us=10,5000000 --vary network.delay_model=regions,constant", []),
        (
            "--vary ledger.max_transactions=900,9000 --vary network.nodes=3,4",
            ["All values of ledger.max_transactions gave the same results."],
        ),
        (
            "--vary network.nodes=3,4 --nodes 5",
            ["network.nodes has no effect here, since this command overrides it."],
        ),
        ("--vary network.nodes=3", []),
        (
            "--set network.delay_model=constant --vary network.block_bytes=1000,8000000 --plot seed,stale_rate",
            ["All values of network.block_bytes gave the same stale_rate."],
        ),
        ("--vary network.nodes=3,4 --plot network.nodes,messages", []),
    ],
)
def test_a_sweep_draws_no_flat_line_in_silence(chainroom, monkeypatch, tmp_path, options, notes):
    monkeypatch.setattr("app.cli.lab.experiments.work_on", lambda trials, run, _: map(run, trials))
    line = ["lab", "sweep", "classroom", "--until", "30s", "--csv", tmp_path / "table.csv", *options.split()]
    for seeds in (1, 2):  # the second reads the rows of the first
        result = chainroom(*line, "--seeds", seeds)
        assert result.stderr.splitlines() == [f"note: {text}" for text in notes]


@pytest.mark.parametrize(("chain_id", "is_replaced"), [(1, True), (77, False)])
def test_a_server_says_that_it_replaces_the_chain_id_of_mainnet(serve, chain_id, is_replaced):
    served = serve("classroom", "--set", f"ledger.chain_id={chain_id}")
    assert ("ledger.chain_id has no effect here" in served.output.read_text()) == is_replaced
