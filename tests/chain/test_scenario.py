"""Scenarios: TOML that describes a run. Errors name the key, the value and what is allowed."""

import contextlib
import re
from importlib.resources import files

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.errors import InvalidScenario
from chain.scenario import (
    Scenario,
    apply_settings,
    build,
    compute_hash_rates,
    convert_scenario,
    load_scenario,
    to_table,
)
from chain.simulation.report import compute_report
from chain.units import COIN, MINUTE, SECOND, Span, TimeUs

LIBRARY = {path.name.removesuffix(".toml"): path for path in (files("chain") / "scenarios").iterdir()}

EVERYTHING = """
title = "Everything"
seed = 9
until = "90m"
[network]
nodes = 4
topology = "explicit"
edges = [[0, 1], [1, 2], [2, 3]]
regions = ["EU", "AP"]
[consensus]
interval = "20s"
grind_hashes = 16
[ledger]
chain_id = 7
[nodes]
hash_rates_per_s = [5_000, 6_000]
[[node]]
index = 3
hash_rate_per_s = 7_000
[traffic]
rate_per_s = 0.25
[[event]]
at = "30s"
command = "partition"
groups = [[0, 1]]
[[event]]
at = "40s"
command = "request-coins"
node = 0
address = "AAECAwQFBgcICQoLDA0ODxAREhM="
amount = 5_000_000_000
[[event]]
at = "1m"
command = "heal"
[view]
layout = "ring"
"""


def load(name: str, *settings: str) -> Scenario:
    return apply_settings(load_scenario(LIBRARY[name].read_text(encoding="utf-8"), name), settings)


def explain(*settings: str) -> str:
    """Return the error for a scenario with these settings."""
    with pytest.raises(InvalidScenario) as caught:
        load("two-continents", *settings)
    return str(caught.value)


def test_the_library_has_the_scenarios_the_documentation_names() -> None:
    assert {"classroom", "bitcoin-2015", "bitcoin-2019", "two-continents", "quiet"} <= set(LIBRARY)


@pytest.mark.parametrize("name", sorted(LIBRARY))
def test_a_shipped_scenario_has_a_description_and_runs(name: str) -> None:
    scenario = load(name)
    assert scenario.title
    assert scenario.description
    assert scenario.until > 0
    simulation = build(scenario)
    span_us = int(scenario.until) // 96
    simulation.run_until(TimeUs(span_us))
    report = compute_report(simulation)
    assert (report["scenario"], report["seed"], report["virtual_seconds"]) == (name, scenario.seed, span_us / SECOND)
    assert not [record for record in simulation.history.records if record.kind.startswith("refused")]


@pytest.mark.parametrize("name", sorted(LIBRARY))
def test_a_scenario_round_trips_through_serialization(name: str) -> None:
    scenario = load(name)
    assert convert_scenario(to_table(scenario)) == scenario


def test_every_table_configures_its_part_of_the_run() -> None:
    scenario = load_scenario(EVERYTHING, "everything")
    assert compute_hash_rates(scenario, 1) == {0: 5_000, 1: 6_000, 2: 0, 3: 7_000}
    assert [(str(Span(event.at)), type(event.command).__name__) for event in scenario.event] == [
        ("30s", "Partition"),
        ("40s", "RequestCoins"),
        ("1m", "Heal"),
    ]
    simulation = build(scenario)
    world = simulation.world
    assert simulation.seed == 9
    assert [location.region for location in world.network.places] == ["EU", "AP", "EU", "AP"]
    assert world.ledger.parameters.chain_id == 7
    simulation.run_until(TimeUs(MINUTE))
    commands = [(record.time_us, record.detail) for record in simulation.history.records if record.kind == "command"]
    assert commands == [(30 * SECOND, "partition"), (40 * SECOND, "request-coins"), (60 * SECOND, "heal")]
    simulation.run_until(TimeUs(10 * MINUTE))
    head = world.view(3).get_head()
    assert world.ledger.state(head.hash).get_account(bytes(range(20))).balance == 5 * COIN  # type: ignore[arg-type]


def test_serializing_a_scenario_keeps_its_digest() -> None:
    scenario = load_scenario(EVERYTHING, "everything")
    digests = []
    for described in (scenario, convert_scenario(to_table(scenario))):
        simulation = build(described)
        simulation.run_until(TimeUs(5 * MINUTE))
        digests.append(simulation.compute_digest())
    assert digests[0] == digests[1]


def test_reports_an_inapplicable_event_and_continues() -> None:
    scenario = load("quiet", 'event=[{at="5s", command="start-node", node=2}]')
    simulation = build(scenario)
    simulation.run_until(TimeUs(10 * SECOND))
    (record,) = simulation.history.records
    assert (record.time_us, record.kind, record.node) == (5 * SECOND, "refused-command", 2)
    assert record.detail == "command/online: node n02 is already running"


def test_hash_rates_are_drawn_by_seed_with_the_requested_deviation() -> None:
    scenario = load("bitcoin-2019", "network.nodes=2000")
    rates = compute_hash_rates(scenario, 1)
    assert rates == compute_hash_rates(scenario, 1) != compute_hash_rates(scenario, 2)
    mean = sum(rates.values()) / 2000
    deviation = (sum((rate - mean) ** 2 for rate in rates.values()) / 2000) ** 0.5
    assert mean == pytest.approx(400_000_000, rel=0.025)  # 4.5 standard errors
    assert deviation == pytest.approx(100_000_000, rel=0.07)


# Settings ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("setting", "value"),
    [
        ("network.nodes=10", 10),
        (" network . nodes = 10 ", 10),
        ("network.relay=announce", "announce"),  # no quotes needed
        ('network.relay="announce"', "announce"),
        ("network.compact_blocks=true", True),
        ("network.regions=['EU', 'NA']", ("EU", "NA")),
        ("consensus.interval=1h30m", "1h30m"),
        ("until=2h", 2 * 3600 * SECOND),
        ("traffic.rate_per_s=1_000.5", 1000.5),
        ("title=Two words", "Two words"),
    ],
)
def test_any_key_can_be_set(setting: str, value: object) -> None:
    found: object = load("two-continents", setting)
    for part in setting.partition("=")[0].split("."):
        found = found[part.strip()] if isinstance(found, dict) else getattr(found, part.strip())
    assert found == value


def test_later_settings_win() -> None:
    assert load("classroom", "network.nodes=20", "network.nodes=30").network.nodes == 30


def test_settings_do_not_mutate_the_original_scenario() -> None:
    scenario = load("classroom")
    apply_settings(scenario, ["network.nodes=20", "consensus.interval=3s"])
    assert scenario == load("classroom")


@pytest.mark.parametrize("setting", ["network.nodes", "=5", "a..b=5", "", ".=1"])
def test_a_setting_needs_a_key_and_a_value(setting: str) -> None:
    assert explain(setting).endswith("key=value, such as network.nodes=40.")


def test_rejects_a_setting_nested_under_a_plain_value() -> None:
    assert "'nodes' is not a table" in explain("network.nodes.more=5")


# What is refused ---------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        # unknown keys, with a suggestion
        ("network.nods=4", "network.nods is not a known key. Did you mean 'nodes'?"),
        ("netwrk.nodes=4", "'netwrk' is not a known key. Did you mean 'network'?"),
        ("consensus.intervall=10s", "consensus.intervall is not a known key. Did you mean 'interval'?"),
        ("node=[{indx=1}]", "node[0].indx is not a known key. Did you mean 'index'?"),
        # types
        ("network.nodes=four", "network.nodes must be a whole number, not 'four'."),
        ("network.nodes=4.5", 'network.nodes must be a whole number, not 4.5.'),
        ("network.nodes=true", 'network.nodes must be a whole number, not true.'),
        ("network.nodes=", 'network.nodes must be a whole number.'),
        ("network.nodes=1979-05-27", 'network.nodes must be a whole number, not 1979-05-27.'),
        ("network.compact_blocks=1", 'network.compact_blocks must be true or false, not 1.'),
        ("title=[5]", "'title' must be text, not a list with 1 entry."),
        ("network=5", "'network' can't be 5. It must be a table with the keys nodes, topology, degree, degrees,"),
        ("consensus=5", "'consensus' must be a table, not 5."),
        ("network.regions=5", "network.regions can't be 5. It must be a list in which each entry is text."),
        ("network.edges=[[0, 1, 2]]", "network.edges[0] can't be a list with 3 entries. It must be a list of 2: a"),
        ("network.edges=[[0, 'one']]", "network.edges: There is no node called 'one'. Use n00 to n09."),
        # ranges
        ("network.nodes=0", 'network.nodes must be between 1 and 20000, not 0.'),
        ("ledger.gas_limit=5", 'ledger.gas_limit must be a whole number from 21000 to 1000000000000, not 5.'),
        ("nodes.hash_rates_per_s=[1, -3]", 'nodes.hash_rates_per_s[1] must be a whole number from 0 to'),
        ("traffic.rate_per_s=nan", "traffic.rate_per_s must be a number from 0 to 10000, not 'nan'."),
        ("traffic.rate_per_s=inf", "traffic.rate_per_s must be a number from 0 to 10000, not 'inf'."),
        ("view.speed=0", 'view.speed must be a number from 0.1 to 10000, not 0.'),
        ("seed=-1", "'seed' must be a whole number from 0 to 9223372036854775807, not -1."),
        ("node=[{index=10}]", 'node[0].index: There is no node 10. The nodes are numbered from 0 to 9.'),
        ("node=[{index=-1}]", 'node[0].index must be a whole number of at least 0, not -1.'),
        ("nodes.hash_rates_per_s=[1,1,1,1,1,1,1,1,1,1,1]", "nodes.hash_rates_per_s: The list has 11 rates, but"),
        # choices
        ("network.relay=pull", "network.relay can't be 'pull'. Choose announce or push."),
        ("network.relay=anounce", "network.relay can't be 'anounce'. Did you mean 'announce'?"),
        ("consensus.mining=lazy", "consensus.mining can't be 'lazy'. Choose automatic or manual."),
        ("consensus.protocol=proof-of-wrok", "consensus.protocol can't be 'proof-of-wrok'. Did you mean"),
        ("consensus.protocol=5", "consensus.protocol can't be 5. Choose delegated-proof-of-stake, ghost,"),
        ("consensus.protocol=[]", "consensus.protocol can't be a list with 0 entries. Choose"),
        # spans
        ("until=5", "'until' needs a unit, such as 5s or 5m."),
        ("consensus.interval=10", 'consensus.interval needs a unit, such as 10s or 10m.'),
        ("consensus.interval=10 parsecs", "consensus.interval can't be '10 parsecs'. It must be a time with"),
        ("until=-5s", "'until' can't be '-5s'. It must be a time with units, such as 30s, 3m or 1h30m."),
        # events, as people write them
        ("event=5", "'event' can't be 5. It must be a list in which each entry is a table with the keys at,"),
        ("event=[5]", "event[0] can't be 5. It must be a table with the keys at, command, amount."),
        ("event=[{at='1s'}]", 'event[0].command is missing. Write a line such as command = "partition". The'),
        ("event=[{at='1s', command='mine-bloc', node=0}]", "event[0].command can't be 'mine-bloc'. Did you mean"),
        ("event=[{at='1s', command={command='heal'}}]", "event[0].command can't be a table. Of the 52 choices,"),
        ("event=[{command='heal'}]", 'event[0].at is missing. Set it to a time with units, such as 30s, 3m or'),
        ("event=[{at=1, command='heal'}]", 'event[0].at needs a unit, such as 1s or 1m.'),
        ("event=[{at='1s', command='mine-block'}]", 'event[0].node is missing. Set it to a whole number.'),
        ("event=[{at='1s', command='mine-block', node='a'}]", "event[0].node: There is no node called 'a'."),
        ("event=[{at='1s', command='mine-block', nod=0}]", "event[0].nod is not a known key. Did you mean 'node'?"),
        ("event=[{at='1s', command='cut-link', node=0, other=10}]", 'event[0].other: There is no node 10. The'),
        ("event=[{at='1s', command='request-coins', node=0, address='?', amount=1}]", "event[0].address can't be"),
    ],
)  # fmt: skip
def test_reports_an_invalid_value_with_its_key_and_the_allowed_values(setting: str, message: str) -> None:
    assert message in explain(setting)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[network]\nnodes = four", "line 2: network.nodes must be a whole number"),
        ("title = 'a'\n[network\n", "scenario mine, line 2: This line can't be read. Write key = value, or a header"),
        ("seed = 1\nseed = 2", "scenario mine, line 2: 'seed' is set twice"),
        ("\x00", "scenario mine, line 1: This line can't be read"),
        (".".join("a" * 3000) + " = 1", "a key of more than 20 parts"),
    ],
)
def test_reports_invalid_toml_with_its_line(text: str, message: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        load_scenario(text, "mine")
    assert message in str(caught.value)


@pytest.mark.parametrize("key", ["consensus", "network", "view", "deeper"])
def test_rejects_excessively_nested_tables(key: str) -> None:
    deep: dict[str, object] = {}
    for _ in range(100_000):
        deep = {"a": deep}
    with pytest.raises(InvalidScenario):
        convert_scenario({"name": "deep", key: deep})


def test_rejects_a_key_that_is_not_a_text() -> None:
    with pytest.raises(InvalidScenario, match="is not a known key"):
        convert_scenario({"name": "any", "consensus": {1: 2}})


@pytest.mark.parametrize("seed", [-1, 1 << 63])
def test_a_seed_has_63_bits(seed: int) -> None:
    with pytest.raises(InvalidScenario, match=f"seed: '{seed}' is not allowed; allowed: 0 to {(1 << 63) - 1}"):
        build(load("quiet"), seed)


KEYS = st.sampled_from(
    ["network", "nodes", "event", "consensus", "at", "command", "node", "index", "edges", "interval"]
)
VALUES = st.recursive(
    st.one_of(st.none(), st.booleans(), st.integers(), st.floats(), st.text(max_size=5), st.binary(max_size=3)),
    lambda inner: st.one_of(
        st.lists(inner, max_size=3), st.dictionaries(KEYS | st.text(max_size=3), inner, max_size=3)
    ),
    max_leaves=12,
)


@given(
    st.dictionaries(KEYS | st.sampled_from(["name", "until", "traffic", "ledger", "view", "seed"]), VALUES, max_size=4)
)
def test_any_table_is_a_scenario_or_refused(table: dict[str, object]) -> None:
    with contextlib.suppress(InvalidScenario):
        convert_scenario({"name": "any"} | table)


@given(st.sampled_from(["network.nodes", "event", "until", "consensus.interval", "traffic"]), st.text(max_size=20))
def test_any_setting_is_applied_or_refused(key: str, value: str) -> None:
    with contextlib.suppress(InvalidScenario):
        apply_settings(load("quiet"), [f"{key}={value}"])


def test_a_key_of_very_many_parts_is_refused_at_once() -> None:
    with pytest.raises(InvalidScenario, match=r"line 2.*a key of more than 20 parts"):
        load_scenario("title = 'x'\n" + ".".join(["a"] * 40_000) + " = 1", "long")


def test_reports_the_mistakes_of_all_tables_at_once() -> None:
    text = """seed = "five"
        [consensus]
        interval = 10s
        [[event]]
        at = "1s"
        command = "cut-node"
        node = 99
        [access]
        kind = "hybrid"
        [public.network]
        year = 1
        delay_us = 0
    """
    with pytest.raises(InvalidScenario) as caught:
        load_scenario(text, "mine")
    assert [re.match(r"(.+?): '?([^' :]+)", line).groups() for line in str(caught.value).splitlines()] == [
        ("scenario mine, line 1", "seed"),
        ("scenario mine, line 3", "consensus.interval"),
        ("scenario mine, line 7", "event[0].node"),
        ("scenario mine, line 11", "public.network.year"),
        ("scenario mine, line 12", "public.network.delay_us"),
    ]
    assert len(explain("seed=x", "nothing", "view.speed=0").splitlines()) == 3


def test_the_obvious_forms_give_the_same_scenario() -> None:
    text = EVERYTHING.replace("seed = 9", 'seed = "9"').replace("= 16", '= "16"').replace("7_000", "7e3")
    assert load_scenario(text.replace('"ring"', '"Ring"'), "mine") == load_scenario(EVERYTHING, "mine")
    assert load("quiet", "title=1.50", "network.regions=EU") == load("quiet", "title='1.50'", "network.regions=['EU']")
    assert load("quiet", "consensus.protocol=Raft") == load("quiet", "consensus.protocol=raft")
