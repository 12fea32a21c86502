"""When a claim is true, false or empty: on which run, at which moments, and on how many seeds."""

import pytest
from msgspec.structs import replace

from app.course.catalogue import adopt_text
from app.course.checking import check_seed, measure_coverage
from app.course.claims import ClaimVerdict, Examination, Refutation, judge_claims, list_seeds
from app.course.lesson import LessonClaim
from chain.errors import InvalidInput

HEAD = """
title = "Six nodes"
idea = "Nodes stop."
scenario = "quiet"
seed = 4
begin = "5s"
question = { ask = "Who is left?", answers = ["Four", "Nobody"], right = 1, reveal = "They go on." }
"""
STEP = """
[[step]]
text = ""
task = "Stop node NUMBER."
button = "Stop it"
input = [{ key = "node", label = "Node", max = 5 }]
figure = { is = "hash", of = "edit", text = "Step NUMBER, node ", spin = "node" }
do = ["2s stop-node node={node}"]
solution = { node = "NUMBER" }
goal = { is = "condition", holds = "seconds >= 3 and command_value('stop-node', 'node') == NUMBER", says = "Done." }
setback = [{ holds = "seconds > 4", says = "Not that one. Try again." }]
"""
TEXT = HEAD + STEP.replace("NUMBER", "1") + STEP.replace("NUMBER", "2")
"""Each step stops one of six nodes, and takes three seconds. The block interval is ten seconds."""
UNSOLVED = TEXT.replace('node = "2"', 'node = "3"')
SOURCED = LessonClaim("Four", source="A book")


def build_lesson(*claims, text=TEXT):
    return replace(adopt_text("six", text), claim=claims)


def examine(holds, text=TEXT, **keys):
    return Examination(build_lesson(SOURCED, LessonClaim("Four", holds, **keys), text=text), 4)


@pytest.mark.parametrize(
    ("seeds", "percent", "needed"), [(100, 100, 100), (100, 99, 99), (20, 90, 18), (20, 89, 17), (2, 90, 1), (1, 51, 1)]
)
def test_a_claim_needs_its_share_of_the_seeds(seeds, percent, needed):
    claim = LessonClaim("Four", percent=percent)
    refutations = [Refutation(0, seed, "it fails") for seed in range(seeds - needed + 1)]
    enough = ClaimVerdict(claim, seeds, refutations[1:])
    too_few = ClaimVerdict(claim, seeds, refutations)
    assert (enough.is_true, too_few.is_true) == (True, False)
    assert enough.describe().removesuffix("s") == f"holds on {needed} of {seeds} seed"
    assert too_few.describe().endswith("; with seed 0, it fails")


def test_a_lesson_has_twenty_seeds_and_a_moment_one():
    assert list_seeds(build_lesson()) == range(4, 24)
    assert list_seeds(replace(build_lesson(), scenario="moment:abc")) == range(4, 5)


@pytest.mark.parametrize(
    ("keys", "first_s", "last_s"),
    [
        ({"after": 0}, 0, 600),
        ({"after": 0, "wait": "7s", "lasts": "1m"}, 7, 67),
        ({"after": 1, "lasts": "0s"}, 3, 3),
        ({"lasts": "0s"}, 3, 3),
        ({"do": ("1s stop n03", "9s stop n04"), "wait": "1s", "lasts": "6s"}, 10, 16),
        ({"after": 1, "values": {"node": "4"}, "lasts": "0s"}, 2, 2),
    ],
)
def test_a_claim_must_hold_from_its_first_moment_to_its_last(keys, first_s, last_s):
    assert not examine(f"seconds >= {first_s} and seconds <= {last_s}", **keys).find_refutations()
    assert examine(f"seconds > {first_s}", **keys).find_refutations()
    assert examine(f"seconds < {last_s}", **keys).find_refutations()


def test_each_claim_gets_its_own_first_refutation():
    conditions = ("seconds < 5", "seconds != 50", "online == 6")
    lesson = build_lesson(SOURCED, *(LessonClaim("Four", holds, after=0, lasts="1m") for holds in conditions))
    verdicts = judge_claims(lesson, [Examination(lesson, 4).find_refutations(), []])
    assert [verdict.describe() for verdict in verdicts] == [
        "holds on 1 of 2 seeds; with seed 4, at 00:00:15.000: seconds is 10",
        "holds on 1 of 2 seeds; with seed 4, at 00:00:55.000: seconds is 50",
        "holds on 2 of 2 seeds",
    ]


@pytest.mark.parametrize(
    ("keys", "online", "in_control"),
    [
        ({}, 4, 5),
        ({"after": 1}, 5, 6),
        ({"do": ("0s stop n03 n04",)}, 2, 4),
        ({"after": 1, "values": {"node": "4"}}, 4, 5),
        ({"settings": ("network.nodes=9",)}, 7, 8),
        ({"after": 0, "settings": ("network.nodes=9",)}, 9, 6),
    ],
)
def test_the_control_leaves_out_what_was_done_last(keys, online, in_control):
    sharp = examine(f"online == {online}", **keys)
    assert sharp.find_refutations() == sharp.find_empty_claims() == []
    assert examine(f"online == {in_control}", **keys).find_empty_claims()
    assert not examine(f"online == {in_control}", given=True, **keys).find_empty_claims()


def test_the_control_waits_as_long_as_the_actions_would_take():
    assert examine("seconds == 9", do=("9s stop n03",), lasts="0s").find_empty_claims()


def test_only_a_control_may_have_nothing_to_measure():
    assert not examine("height_at('n08') == 0", after=0, settings=("network.nodes=9",)).find_empty_claims()
    with pytest.raises(InvalidInput, match="nodes of this run"):
        examine("height_at('n08') == 0").find_refutations()


@pytest.mark.parametrize(
    ("keys", "step", "online", "is_edited"),
    [
        ({"after": 0}, 1, 6, False),
        ({"after": 1}, 1, 5, True),
        ({}, 2, 4, True),
        ({"after": 1, "values": {"node": "4"}}, 2, 5, True),
        ({"after": 1, "values": {"node": "4"}, "wait": "1s"}, 2, 4, True),
    ],
)
def test_a_claim_about_a_figure_sees_the_last_step_or_its_own_values(keys, step, online, is_edited):
    holds = f"figure_has('Step {step}') > 0 and online == {online} and tagged('flipped=0') == {int(not is_edited)}"
    assert examine(holds, **keys).find_refutations() == []
    assert examine(f"not ({holds})", **keys).find_refutations()
    assert bool(examine(holds, **keys).find_empty_claims()) != is_edited


def test_a_claim_after_an_unsolved_step_is_false():
    lesson = build_lesson(LessonClaim("Four", "online > 0", after=1), LessonClaim("Four", "online > 0"), text=UNSOLVED)
    result = check_seed(lesson, 4)
    assert result.refutations == [Refutation(1, 4, "the solution doesn't reach the goal of step 2")]
    assert result.problem.startswith("with seed 4, ")


@pytest.mark.parametrize("backing", ['claim = "online > 0"', 'source = "A book"'])
def test_coverage_names_what_has_no_backing(backing):
    lesson = build_lesson(text=TEXT.replace('again."', f'again.", {backing}', 1))
    assert measure_coverage(lesson, None) == (
        "0 of 1 right answer and 1 of 2 setbacks have a claim or a source",
        ["the right answer “Four” has no claim", "setback 1 of step 2 has no claim"],
    )


def test_a_quoted_setback_is_covered_once_it_has_been_met():
    lesson = build_lesson(SOURCED, replace(SOURCED, says="Not that one."))
    assert measure_coverage(lesson, {(2, 1)}).gaps == ["setback 1 of step 1 was never met, so its claim is untested"]
