"""``--trace`` of ``run`` and ``replay``, and the explanations that the tester prints."""

import json
import re
import shlex
from pathlib import Path

import pytest

from app.run.commands.command_words import describe_command
from chain.simulation import commands as c
from tests.chain.lab.chaos.workshop import solve
from tests.chain.trace.schedules import play, read_source

RAFT = ("run", "classroom", "--consensus", "raft", "--set", "network.nodes=3", "--until", "8s")


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)


def check(chainroom, source: str, *options: str):
    Path("mine.py").write_text(source, encoding="utf-8")
    return chainroom("check", "--chaos", 8, "--seed", 1, "--protocol", "./mine.py", *options)


@pytest.mark.parametrize(
    ("mistake", "story"),
    [
        ("half-is-enough", r"no honest node is in both\. A quorum of 2 is too small: \d nodes need 3"),
        ("votes-twice", r"Honest n0\d sent .* it also sent .*2 × Granted t\d"),
        ("votes-for-any-log", r"Honest n0\d sent .* it also sent .*Granted t\d"),
        ("follows-old-leader", r"Honest n0\d sent .* in answer to Append t\d"),
    ],
)
def test_the_tester_tells_each_mistake_in_raft(chainroom, mistake, story) -> None:
    [failure] = json.loads(check(chainroom, read_source("raft", mistake), "--json").stdout)["failures"]
    assert re.search(story, failure["explanation"][0])


def test_a_failed_assertion_is_explained_and_its_trace_has_the_prints(chainroom) -> None:
    text = check(chainroom, solve(2, may_vote="print('asked about', block.height) or True")).stdout
    assert re.search(r"Honest n0\d sent Vote twice in epoch \d", text)
    _, _, *arguments = shlex.split(text.splitlines()[-1].replace("\\", "/"))
    short = chainroom("replay", "--trace", *arguments).stdout
    whole = chainroom("replay", "--since", "0s", *arguments).stdout
    assert whole.startswith("   0.000 s")
    assert len(short) < len(whole)
    for trace in (short, whole):
        assert "prints: asked about" in trace
        assert re.search(r"fails: AssertionError: .* \(line \d+\)\n$", trace)


def test_a_run_that_raises_is_traced_up_to_there(chainroom) -> None:
    Path("mine.py").write_text(solve(2, may_vote="1 / 0"), encoding="utf-8")
    result = chainroom("run", "classroom", "--protocol", "./mine.py", "--until", "30s", "--trace")
    assert result.exit_code == 1
    assert "runs on_block for block 1a" in result.stdout
    assert "fails: ZeroDivisionError" in result.stdout


def test_a_long_trace_goes_on_where_it_has_stopped(chainroom, monkeypatch) -> None:
    whole = chainroom(*RAFT, "--trace").stdout
    assert "role: candidate → leader" in whole
    monkeypatch.setattr("app.cli.traces.MAX_STEPS", 5)
    monkeypatch.setattr("chain.trace.tracer.SLICE_EVENTS", 1)
    first = chainroom(*RAFT, "--trace")
    monkeypatch.undo()
    rest = chainroom(*RAFT, "--since", re.search(r"--since (\w+)", first.stderr)[1])
    heads = [re.findall(r"(?m)^ +[\d.]+ s  .*", text) for text in (first.stdout + rest.stdout, whole)]
    assert heads[0] == heads[1]


def test_refuses_what_has_no_trace(chainroom, check_failure) -> None:
    check_failure(chainroom("run", "classroom", "--trace"), "only for Tendermint, Raft and protocol files")
    check_failure(chainroom(*RAFT, "--since", "9s"), "The run ends at 8.000 s")
    assert chainroom(*RAFT, "--since", "8s").exit_code == 0
    assert chainroom(*RAFT, "--trace", "--json").exit_code == 2


def test_all_nodes_are_not_cut_off_from_the_others() -> None:
    world = play("raft", [], 0).world
    assert "nothing is cut off" in describe_command(world, c.Partition(groups=((0, 1, 2, 3),)))
    assert "cut off from the others" in describe_command(world, c.Partition(groups=((0, 1, 2),)))
