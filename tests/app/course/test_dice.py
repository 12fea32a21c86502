"""A teacher's dice, and what ``lesson check`` finds out with other seeds, controls and the claims of setbacks."""

from itertools import permutations

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.catalogue import read_lesson
from app.course.lesson import roll_lesson
from app.course.own_dice import roll_dice
from app.course.solving import solve

LESSON = """
title = "Crashes"
idea = "A node that is stopped is offline."
rules = 6
begin = "1s"
settings = ["network.nodes={size}", "network.degree=2", "traffic.rate_per_s=0"]
question = { ask = "Who is left?", answers = ["All the others", "Nobody"], right = 1, reveal = "They go on." }

[dice]
size = { min = 5, max = 9 }
case = [{ victim = 1, called = '"One"' }, { victim = 3, called = "Three" }]
left = "{= {size} - 1}"

[[step]]
text = ""
task = "Of {size} nodes, stop {called}."
button = "Stop it"
input = [{ key = "node", label = "Node", max = 4 }]
do = ["0s stop-node node={node}"]
solution = { node = "{victim}" }
goal = { is = "condition", holds = "command_value('stop-node', 'node') == {victim}", says = "Done." }
setback = [{ holds = "seconds > 2", says = "That was another one.", claim = "online == {left}" }]

[[wrong]]
name = "the first"
step = 1
values = { node = "0" }

[[claim]]
says = "All the others"
lasts = "1s"
holds = "online == {left}"
"""


def write(tmp_path, old="", new=""):
    assert old in LESSON
    path = tmp_path / "mine.toml"
    path.write_text(LESSON.replace(old, new, 1), encoding="utf-8")
    return path


def check(path):
    return CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "6"])


def test_dice_reach_the_texts_the_run_and_the_solution(tmp_path):
    lesson = read_lesson(write(tmp_path))
    assert lesson.uses_dice
    tasks = set()
    for seed in range(12):
        run = solve(lesson, seed)
        task = run.lesson.step[0].task
        assert task in {f"Of {run.world.node_count} nodes, stop {name}." for name in ('"One"', "Three")}
        assert run.progress.is_done
        tasks.add(task)
    assert len(tasks) > 4


def test_a_range_has_both_its_ends_and_nothing_beyond(tmp_path):
    lesson = read_lesson(write(tmp_path))
    assert {roll_lesson(lesson, seed).settings[0] for seed in range(60)} == {f"network.nodes={n}" for n in range(5, 10)}


def test_several_names_are_dealt_different_faces_in_every_order(tmp_path):
    dice = """"a, b, c" = { min = 1, max = 3 }
"x, y" = [{ sign = "+" }, { sign = "-" }]
dealt = "{a}{b}{c}{x_sign}{y_sign}"
left ="""
    lesson = read_lesson(write(tmp_path, "left =", dice))
    orders = {"".join(digits) + signs for digits in permutations("123") for signs in ("+-", "-+")}
    assert {roll_dice(lesson.dice, seed)["dealt"] for seed in range(100)} == orders


def test_a_lesson_without_hints_or_notes_is_valid_and_covered(tmp_path):
    checked = check(write(tmp_path))
    assert checked.exit_code == 0, checked.output
    assert "1 of 1 right answer and 1 of 1 setback have a claim or a source" in checked.stdout
    assert "on 6 seeds" in checked.stdout


@pytest.mark.parametrize(
    ("old", "new", "exit_code", "complaint"),
    [
        ("min = 5, max = 9", "min = 5, max = 4", 1, "line 10: dice.size: 'max' must be at least 5"),
        ("left =", '"a, b, c" = [1, 2]\nleft =', 1, "at most one for each face: 2"),
        ("left =", '"a, a" = [1, 2]\nleft =', 1, "Each name may appear only once"),
        ("left =", "node =", 1, "no name of an input"),
        ("{= {size} - 1}", "{= online}", 1, "can't be 'online'"),
        ('called = "Three"', 'named = "Three"', 1, "Each row must have the same keys"),
        ("right = 1", "right = 2", 1, "doesn't say “All the others”"),
        ('node = "0"', 'node = "{= {victim} * ({size} == 8)}"', 1, "completes step 1"),
        ('claim = "online == {left}"', 'claim = "online == {size}"', 1, "whose claim is false"),
        ('holds = "online == {left}"', 'holds = "online >= {left}"', 1, "also holds when nothing is done"),
        ('holds = "online == {left}"', 'holds = "online >= {left}"\ngiven = true', 0, "as a given"),
        (', claim = "online == {left}"', "", 0, "setback 1 of step 1 has no claim"),
        ("setback = [", "setback = [{ holds = 'online == 0', says = 'None.', claim = 'True' }, ", 0, "was never met"),
        ('says = "All the others"', 'says = "They go on."', 0, "the right answer “All the others” has no claim"),
    ],
)
def test_the_check_says_what_is_wrong(old, new, exit_code, complaint, tmp_path):
    checked = check(write(tmp_path, old, new))
    assert (checked.exit_code, complaint in checked.output) == (exit_code, True), checked.output


def test_a_file_of_an_earlier_release_is_only_warned(tmp_path):
    path = write(tmp_path, 'holds = "online == {left}"', 'holds = "online >= {left}"')
    path.write_text(path.read_text(encoding="utf-8").replace("rules = 6", "rules = 5"), encoding="utf-8")
    checked = check(path)
    assert (checked.exit_code, "would be faulty" in checked.output) == (0, True)
