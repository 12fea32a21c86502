"""Writing a scenario and reading it again loses nothing."""

from contextlib import suppress
from random import Random

import pytest
from msgspec.structs import replace

from app.run.saves.starting import list_scenarios, name_chain, read_shipped_scenario
from app.run.scenario_writing import write_scenario
from chain.consensus.registry import PROTOCOLS
from chain.errors import InvalidScenario
from chain.scenario import build, convert_scenario, get_consensus_parameters, load_scenario
from chain.units import SECOND
from chain.wallet.address import encode_address

NODE_NAMES = ("Mallory", "Café", "東京銀行支店", 'O"Neil', "[b]x[/b]", "a\\b", "#x'", "+5", "North", "America", "Omar")
PEOPLE_NAMES = ("Zoë Ruiz", "", "d'Arc", '"""', "[red]", "Ana-Lu", "李", ".5", "Ines")
COINS = (12, 0.5, "0.000000001", "1999.999999999", "123456789012.123456789", "3 CR")
TEXTS = ("", 'A "quoted"\nline\\', "[table]\t# 🙂 \x7f")


def draw_event(random, nodes, people):
    one, other = random.sample(range(nodes), 2)
    payer, payee = (random.randrange(-1, people) for _ in range(2))
    payment = {"command": "pay", "from": payer, "to": payee, "coins": random.choice(COINS)}
    choices = [
        payment,
        payment | {"node": one, "to": encode_address(random.randbytes(20))},
        payment | {"to": f"n{other:02d}"},
        {"command": "partition", "groups": [[one], [other]], "for": "2500ms"},
        {"command": "partition", "where": f"n{one:02d}-n{other:02d}"},
        {"command": "lag", "where": f"n{one:02d} n{other:02d}", "by": "1s"},
        {"command": "stop", "where": f"{one}, europe", "for": "1s"},
        {"command": "cut-link", "node": one, "other": other},
        {"command": "set-lag", "node": 0, "extra_us": 0},
        {"command": "hold-messages", "senders": [one], "receivers": [other], "span_us": 5, "release_us": 9},
        {"command": "double-spend", "node": one, "victim": payee % people, "amount": "20 CR", "confirmations": 1},
        {"command": "deposit-stake", "node": one, "amount": 20},
        {"command": "turn-byzantine", "node": one, "behaviour": "censoring", "accounts": [random.randbytes(20)]},
        {"command": "heal", "fault": random.randrange(2)},
    ]
    at_us = random.choice((0, SECOND, random.randrange(5 * SECOND), random.randrange(10**11)))
    return {"at": f"{at_us}us"} | random.choice(choices)


def draw_table(random):
    nodes = random.randint(3, 6)
    people = random.randint(6, 8)
    entries = [
        {"index": index, "name": name, "place": "São Paulo", "share": random.choice((0, 12.5, 15)), "joins": "1.5s"}
        for index, name in enumerate(random.sample(NODE_NAMES, nodes - 1))
    ]
    line = {"topology": "explicit", "edges": [[node, node + 1] for node in range(nodes - 1)]}
    return {
        "name": "story",
        "title": random.choice(TEXTS),
        "seed": random.randrange(3),
        "network": {"nodes": nodes} | random.choice(({}, line)),
        "consensus": {"protocol": random.choice([*PROTOCOLS]), "interval": "2500ms", "grind_hashes": 0},
        "ledger": {"decimals": random.choice((9, 18))},
        "traffic": {"people": people, "names": random.sample(PEOPLE_NAMES, 3), "rate_per_s": random.choice((0, 0.7))},
        "node": [
            {key: value for key, value in entry.items() if key == "index" or random.random() < 0.7} for entry in entries
        ],
        "event": [draw_event(random, nodes, people) for _ in range(10)],
        "account": [{"address": f"0x{random.randbytes(20).hex()}", "coins": 10**9}][: random.randrange(2)],
    }


def list_parameters(scenario):
    """Return what the table means under each protocol. The interval is always written out."""
    table = {"interval": str(get_consensus_parameters(scenario).interval)} | scenario.consensus
    found = {}
    for protocol in PROTOCOLS:
        with suppress(InvalidScenario):
            found[protocol] = get_consensus_parameters(replace(scenario, consensus=table | {"protocol": protocol}))
    return found


def read_back(scenario):
    text = write_scenario(scenario)
    again = load_scenario(text, scenario.name)
    assert replace(again, consensus={}) == replace(scenario, consensus={}), text
    assert get_consensus_parameters(again) == get_consensus_parameters(scenario)
    assert list_parameters(again) == list_parameters(scenario)
    assert write_scenario(again) == text
    return again


def compute_digest(scenario):
    run = build(scenario)
    run.run_until(6 * SECOND)
    return run.compute_digest()


@pytest.mark.parametrize("seed", range(30))
def test_a_random_scenario_is_read_back_and_runs_the_same(seed):
    scenario = convert_scenario(draw_table(Random(seed)))
    assert compute_digest(read_back(scenario)) == compute_digest(scenario)


@pytest.mark.parametrize("name", list_scenarios())
def test_a_packaged_scenario_is_read_back(name):
    read_back(read_shipped_scenario(name))


def test_two_names_that_together_are_a_region_still_mean_their_nodes():
    nodes = [{"index": 0, "name": "North"}, {"index": 1, "name": "America"}]
    event = {"at": "1s", "command": "stop", "where": "n00 n01"}
    read_back(convert_scenario({"name": "story", "node": nodes, "event": [event]}))


def test_the_text_has_names_and_one_line_for_each_node_and_event():
    text = write_scenario(read_shipped_scenario("cafe"))
    assert '  { index = 2, name = "Mallory", place = "London", share = 40 },\n' in text
    assert '  { at = "58s", command = "pay", from = "Ana", to = "Café", coins = 12 },\n' in text
    assert 'where = "Café-Mallory"' in text
    assert '["Ana", "Café"], ["Café", "Mallory"]' in text


def test_defaults_a_derived_chain_id_and_a_students_name_are_not_written():
    scenario = name_chain(convert_scenario({"name": "story", "student": "Ana Ruiz", "seats": 30}), None)
    assert write_scenario(scenario) == '[consensus]\nprotocol = "proof-of-work"\ninterval = "10m"\n'
