"""A scenario names and places its nodes and people, gives out shares, and plans payments."""

import pytest

from chain.consensus.registry import PROTOCOLS
from chain.errors import InvalidScenario, describe_error
from chain.names import FIRST_NAMES, PersonNames
from chain.scenario import (
    apply_settings,
    build,
    compute_hash_rates,
    compute_stakes,
    convert_scenario,
    load_scenario,
    to_table,
)
from chain.simulation.commands import Heal
from chain.simulation.double_spend_attack import get_people
from chain.units import COIN

STORY = """
network = { nodes = 6 }
consensus = { interval = "5s", grind_hashes = 0 }
traffic = { names = ["Ana", "Café"] }
node = [
  { index = 2, name = "Mallory", place = "London", share = 30 },
  { index = 5, name = "North", place = "asia", joins = "40s" },
]
event = [
  { at = "10s", command = "pay", from = "ana", to = "Cafe", coins = 12.5 },
  { at = "20s", command = "lag", where = "mallory north america", for = "10s" },
  { at = "25s", command = "set-lag", node = "n03", extra_us = 5 },
]
"""


def play(text, *settings, until="3m"):
    run = build(apply_settings(load_scenario(text, "story"), settings))
    run.run_until(until)
    return run


def get_balance(run, rank, node=0):
    return run.world.view(node).get_account_state().get_account(get_people(run.world)[rank].address).balance


def list_mistakes(text):
    with pytest.raises(InvalidScenario) as raised:
        load_scenario(text, "story", file_name="story.toml")
    return describe_error(raised.value)


@pytest.mark.parametrize("protocol", [name for name, entry in PROTOCOLS.items() if entry.file is None])
def test_a_latecomer_catches_up_with_a_planned_payment(protocol):
    run = play(STORY, f"consensus.protocol={protocol}", until="30s")
    run.submit(Heal())
    assert not run.world.network.links.is_online_now(5)
    run.run_until("3m")
    assert get_balance(run, 1, node=5) == 20125 * COIN // 10
    assert not [record for record in run.history.records if record.kind.startswith("refused")]


def test_renaming_changes_no_digest():
    renamed = (
        STORY.replace("Mallory", "字字字字字字").replace("mallory", "字字字字字字").replace('"North"', '"[b]é[/]"')
    )
    assert play(renamed.replace("Ana", "Bea").replace("ana", "bea")).compute_digest() == play(STORY).compute_digest()
    assert load_scenario(STORY, "story").event[1].command.where == "n02 north america"


def test_a_stored_scenario_has_the_new_keys_only_where_they_are_set():
    scenario = load_scenario(STORY, "story")
    assert convert_scenario(to_table(scenario)) == scenario
    table = to_table(load_scenario("node = [{ index = 1 }]", "plain"))
    assert (table["node"], "names" in table["traffic"]) == (({"index": 1, "hash_rate_per_s": None},), False)


@pytest.mark.parametrize(
    "others", ["", "hash_rate_deviation_percent = 40", "hash_rates_per_s = [0], stakes_coins = [0]"]
)
def test_a_share_is_of_hash_rate_and_of_stake(others):
    scenario = load_scenario(f"nodes = {{ {others} }}\n{STORY}", "story")
    for weights in [*compute_hash_rates(scenario, 3).values()], compute_stakes(scenario):
        assert weights[2] / sum(weights) == pytest.approx(0.3)


def test_placing_a_node_moves_no_other():
    placed = play(STORY, until="0s").world.network.places
    dealt = play("network = { nodes = 6 }", until="0s").world.network.places
    assert (placed[2].city, placed[5].region) == ("London", "AP")
    assert [placed[node] for node in (0, 1, 3, 4)] == [dealt[node] for node in (0, 1, 3, 4)]


def test_an_amount_is_in_units_unless_it_says_coins():
    text = (
        'event = [{ at = "1s", command = "double-spend", node = 0, victim = "Ines", confirmations = 1, amount = %s }]'
    )
    assert load_scenario(text % "20", "story").event[0].command.amount == 20
    in_coins = load_scenario(text % '"20 CR"', "story")
    assert (in_coins.event[0].command.amount, in_coins.event[0].command.victim) == (20 * COIN, 1)
    assert apply_settings(in_coins, ["ledger.decimals=18"]).event[0].command.amount == 20 * 10**18


@pytest.mark.parametrize(
    ("change", "reason"),
    [(("12.5", "2000"), "can't afford 2000 coins"), (("12.5", '1, node = "North"'), "switched off")],
)
def test_a_payment_that_cannot_be_made_is_recorded_as_refused(change, reason):
    [refusal] = [record for record in play(STORY.replace(*change)).history.records if record.kind == "refused-command"]
    assert reason in refusal.reason


@pytest.mark.parametrize(
    ("old", "new", "line", "allowed"),
    [
        ('"Mallory"', '"half"', 6, "another name"),
        ('"Mallory"', '"Mal lory"', 6, "one word"),
        ('"Mallory"', '"字字字字字字x"', 6, "at most 12"),
        ('"Mallory"', '"n07"', 6, "look like n05"),
        ('"Mallory"', '"a\\u001bb"', 6, "printable"),
        ('"North"', '"MALLORY"', 7, "already called"),
        ('"North"', '"Ana"', 4, "already called"),
        ('"London"', '"Londn"', 6, "Did you mean 'London'?"),
        ('"London"', '"Lagos"', 6, "Tokyo"),
        ('joins = "40s"', "share = 71", 7, "101 %"),
        ("index = 5", "index = 2", 7, "two tables"),
        ('"Cafe"', '"Caffe"', 10, "Did you mean 'Café'?"),
        ('"Cafe"', "99", 10, "traffic.people is 24"),
        ('"Cafe"', '"n06"', 10, "from 0 to 5"),
        ("12.5", "-1", 10, "positive"),
        ("12.5", '"12 50"', 10, "such as 12 or 0.5"),
        ('"mallory north', '"malory north', 11, "Did you mean 'Mallory'?"),
        ('"mallory north', '"bob north', 11, "Mallory, North, n00 to n05"),
        ('"Cafe"', '"Nroth"', 10, "Did you mean 'North'?"),
        ('"Cafe"', '"Omar"', 10, "that person is called Ana"),
        ('"n03"', '"Bob"', 12, "Mallory, North or n00 to n05"),
    ],
)
def test_a_mistake_is_reported_with_its_line_and_what_is_allowed(old, new, line, allowed):
    report = list_mistakes(STORY.replace(old, new))
    assert any(f"line {line}" in row and allowed in row for row in report.splitlines()), report


def test_a_payment_without_coins_has_only_that_mistake():
    report = list_mistakes('event = [{ at = "1s", command = "pay", from = "Omar", to = "Ines" }]')
    assert report.endswith("coins is missing. Set it to a number of coins, such as 12 or 0.5.")


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("[network]\nnode = [{ index = 0 }]", "at the top, above the first table"),
        ('[network]\nevent = [{ at = "1s", command = "heal" }]', "at the top, above the first table"),
        ("[network]\nnode = 4", "Did you mean 'nodes'?"),
        ("[[nodes]]\nindex = 0", "'node', without an s"),
    ],
)
def test_a_misplaced_list_is_referred_to_its_location(text, advice):
    assert advice in list_mistakes(text)


def test_a_share_may_have_a_percent_sign():
    assert load_scenario('node = [{ index = 0, share = "40 %" }]', "story").node[0].share == 40


def test_a_payment_that_names_a_node_is_made_by_its_person():
    scenario = load_scenario(STORY.replace('"ana"', '"Mallory"'), "story")
    assert (scenario.event[0].command.payer, scenario.traffic.names) == (2, ("Ana", "Café", "Mallory"))


def test_a_taken_first_name_is_replaced_and_no_other_changes():
    names = PersonNames(24, ["Ana", "", "Omar"], {1: "Ines", 2: "Lars"})
    changed = {rank: names.get(rank) for rank in range(24) if names.get(rank) != FIRST_NAMES[rank]}
    assert changed == {0: "Ana", 2: "Omar", 4: "Nadia", 16: "Finn"}
    assert [names.find(names.get(rank)) for rank in range(24)] == [*range(24)]
