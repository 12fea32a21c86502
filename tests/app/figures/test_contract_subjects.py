"""Figures of what contracts record: a token's table, records beside facts, and the batches of a supply chain."""

import pytest

from app.course.conditions import evaluate
from app.course.gestures import build_moment, touch
from app.course.solving import play_entries
from app.terminal.figures import tally, tree
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure

RUN = """
settings = [
  "network.nodes=4", 'consensus.mining="manual"', "traffic.rate_per_s=0",
  "ledger.gas_limit=30_000_000", "ledger.initial_base_fee_per_gas=10",
]
begin = "5s"
before = [
  "0s as Omar deploy managed_token Club CLUB 0 [you,Ines] 30e9 true false false",
  "0s deploy supply_chain",
  "1s mine-block node=0",
  "2s call supply_chain license you true",
  "2s call supply_chain make rye 10",
  "2s call supply_chain make rye 10",
  "2s call supply_chain split 0 [4,6]",
  "2s call supply_chain merge [1,2]",
  "3s mine-block node=0",
]
"""
GOAL = 'goal = { is = "condition", holds = "new_blocks >= 1", says = "Done." }\n'
MINT = """
input = [{ key = "who", label = "Key", choices = { you = "you", Omar = "Omar" } }]
do = ["0s as {who} call CLUB mint Omar 40e9", "1s mine-block node=0"]
solution = { who = "Omar" }
"""
TOKEN = (
    'figure = { is = "tally", of = "token", token = "CLUB", holders = ["you", "Omar"], pick = "who", preview = "mint" }'
)
RECORDS = """
[step.figure]
is = "tree"
of = "records"
says = [{ when = "new_blocks > 0", text = "Minted." }, { text = "Not yet." }]

[[step.figure.rows]]
pick = "who"
by_name = true
cards = [
  { label = "You", value = "{= tokens('CLUB')}", choice = "you" },
  { label = "Omar", value = "{= tokens('CLUB', 'Omar')}", choice = "Omar", changes = [
    { when = "new_blocks > 0", is = "broken" },
  ] },
]
"""
BATCHES = """
input = [{ key = "sack", label = "Sack", choices = { 0 = "0", 1 = "1" } }]
do = ["0s call supply_chain recall {sack} mould", "1s mine-block node=0"]
solution = { sack = "1" }

[step.figure]
is = "tree"
of = "batches"
pick = "sack"
opening = "Pick one."
stages = [
  { batches = [{ number = 0, label = "Sack A" }, { number = 1, label = "Sack B" }] },
  { batches = [{ number = 3, label = "Buns" }, { number = 4, label = "Rolls" }] },
]
"""


def list_amounts(figure):
    return {segment.label: segment.amount for segment in figure.columns[1].segments}


def test_a_tokens_preview_agrees_with_the_run_and_leaves_it_unchanged():
    run = begin(GOAL + MINT + TOKEN, RUN)
    touch(run, "who-Omar")
    preview = get_figure(run)
    draw(tally, preview)
    assert preview.sentence == "You keep 30 CLUB, but would have 30 % instead of 50 %."
    assert evaluate("tokens('CLUB', 'Omar')", build_moment(run).probe) == 0
    play_entries(run)
    assert list_amounts(get_figure(run)) == list_amounts(preview) == {"You": "30", "Omar": "40", "Others": "30"}


def test_a_tokens_preview_gives_the_contracts_refusal_except_in_a_challenge():
    for kind, is_shown in (("lesson", True), ("challenge", False)):
        run = begin(GOAL + MINT + TOKEN, f'kind = "{kind}"{RUN}')
        touch(run, "who-you")
        assert ("not allowed to mint" in get_figure(run).sentence) == is_shown


def test_records_follow_the_run():
    run = begin(GOAL + MINT + RECORDS, RUN)
    draw(tree, get_figure(run))
    assert [(card.label, card.value) for card in get_figure(run).levels[0]] == [("Omar", "0"), ("You", "30")]
    assert get_figure(run).sentence == "Not yet."
    touch(run, "card-0-0")
    play_entries(run)
    figure = get_figure(run)
    assert (figure.levels[0][0].value, figure.levels[0][0].state, figure.sentence) == ("40", "broken", "Minted.")


@pytest.mark.parametrize("sack", [0, 1])
def test_batches_show_the_origins_and_recalls_that_the_contract_reports(sack):
    run = begin(GOAL + BATCHES, RUN)
    assert [card.value for card in get_figure(run).levels[1]] == ["from A", "from A+B"]
    touch(run, f"batch-{sack}")
    play_entries(run)
    figure = get_figure(run)
    draw(tree, figure)
    probe = build_moment(run).probe
    recalled = [bool(evaluate(f"read('supply_chain', 'is_recalled', {batch})", probe)) for batch in (3, 4)]
    assert [card.state == "broken" for card in figure.levels[1]] == recalled == [sack == 0, True]
    assert [evaluate(f"made_from({batch}, {sack})", probe) for batch in (3, 4)] == recalled


@pytest.mark.parametrize(
    ("step", "allowed"),
    [
        (
            MINT + TOKEN.replace('"CLUB"', '"supply_chain"').replace(', preview = "mint"', ""),
            "a token that is deployed",
        ),
        (MINT + TOKEN.replace('["you", "Omar"]', '["you"]'), "has Omar once"),
        (MINT + RECORDS.replace('choice = "you"', 'choice = "me"'), "one of you, Omar"),
        (BATCHES.replace("number = 4", "number = 5"), "5 batches"),
    ],
)
def test_refuses_a_figure_that_does_not_fit_the_run(step, allowed):
    with pytest.raises(InvalidInput, match=allowed):
        get_figure(begin(GOAL + step, RUN))
