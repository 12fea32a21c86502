"""``chainroom check --chaos --protocol``, and the exercise of docs/workshop.md."""

import json
import os
import re
import shlex
import signal
from pathlib import Path

import pytest

from app.run.sharing import read_line
from chain.lab.chaos.finality import FinalityChecker
from chain.lab.chaos.violation import Violation
from chainroom import check_protocol, load_protocol
from tests.chain.lab.chaos.workshop import MISTAKES, ONCE, solve

pytestmark = pytest.mark.slow
IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))


@pytest.fixture
def check(chainroom, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(source: str, runs: int = 100, *options: str):
        Path("mine.py").write_text(source, encoding="utf-8")
        return chainroom("check", "--chaos", runs, "--seed", 1, "--protocol", "./mine.py", *options)

    return run


def test_the_starter_fails_its_first_run_and_is_never_overwritten(chainroom, tmp_path) -> None:
    path = tmp_path / "my protocol.py"
    advice = chainroom("check", "--starter", path).stdout.partition("To test it: ")[2]
    result = chainroom(*shlex.split(advice)[1:])
    assert result.exit_code == 1
    assert "Run 1, my protocol.py, progress" in result.stdout
    assert "have not agreed" in result.stdout
    path.write_text("mine")
    assert chainroom("check", "--starter", path).exit_code == 1
    assert path.read_text() == "mine"


@pytest.mark.parametrize(("stage", "claim"), [(1, "not tested"), (2, "not tested"), (3, "even with liars")])
def test_the_solution_passes_each_stage(check, stage, claim) -> None:
    result = check(solve(stage), 100 if IS_FULL else 5)
    assert result.exit_code == 0, result.output
    assert claim in result.stdout


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_within_100_runs(check, name) -> None:
    stage, answers, complaint = MISTAKES[name]
    result = check(solve(stage, **answers))
    assert result.exit_code == 1
    assert complaint in result.stdout


def test_an_error_of_the_engine_is_no_verdict_on_the_file(check, monkeypatch) -> None:
    monkeypatch.setattr("chain.node.messages.Watch.pop_due", lambda *_: 1 / 0)
    result = check(solve())
    assert (result.exit_code, result.stdout) == (1, "")
    assert "chainroom itself failed in run 1 with seed 1 (ZeroDivisionError" in result.stderr
    assert "says nothing about mine.py" in result.stderr


def test_an_error_in_a_call_of_the_engine_may_be_either_sides(check, monkeypatch) -> None:
    assert "chainroom has a bug" not in check(solve(may_vote="1 / 0")).stdout
    monkeypatch.setattr("chain.node.messages.Stack.compute_weight", lambda *_: 1 / 0)
    assert "inside chainroom's get_weight: either an argument is wrong, or chainroom has a bug" in check(solve()).stdout


def test_a_conflict_is_described_briefly_and_its_command_leads_to_it(chainroom, check) -> None:
    text = check(solve(may_vote=ONCE)).stdout
    assert re.search(r"(n\d\d) finalised \d+[a-z], and (?!\1)n\d\d finalised .*\d[a-z]", text)
    assert re.search(r"Honest n\d\d sent Vote for .*, then Vote for ", text)
    assert 1 <= len(re.findall(r"(?m)^ +[\d.]+ s  ", text)) <= 6
    _, command, *arguments = shlex.split(text.splitlines()[-1])
    assert (command, *arguments[:2]) == ("play", "--protocol", "./mine.py")
    assert chainroom("replay", *arguments).exit_code == 0
    moment = read_line(arguments[-1])
    moment.simulation.run_until(moment.at_us)
    with pytest.raises(Violation):
        FinalityChecker(moment.simulation).check()
    headline, reason, *steps = chainroom("replay", "--trace", *arguments).stdout.splitlines()
    assert f"finality: {headline}\n{reason}\n" in text
    assert sum(line.strip().startswith("Finalize") for line in steps) == 2


def test_a_majority_is_enough_where_no_liars_are_tolerated(check) -> None:
    source = solve(count_needed_votes="node_count // 2 + 1")
    assert check(source, 8).exit_code == 1
    assert "without them" in check(source + "Rules.tolerates_liars = False\n", 8).stdout


def test_finds_a_protocol_that_cannot_be_replayed(check) -> None:
    source = solve(1).replace("p.encode(seal))", "p.encode(seal), later_us=hash('salted') % 100_000)")
    assert re.search(r"determinism: mine.py, line \d+, in on_timer: the run depends on hash", check(source).stdout)


def test_names_the_line_of_an_endless_loop_also_in_a_background_job(check, monkeypatch, request) -> None:
    handler = signal.signal(signal.SIGINT, signal.SIG_IGN)
    request.addfinalizer(lambda: signal.signal(signal.SIGINT, handler))
    monkeypatch.setattr("app.views.lab.watchdog.PATIENCE_S", 2)
    result = check(solve(is_leader="any(False for _ in range(10**9)) or 1 / 0"))
    assert result.exit_code == 1
    assert re.search(r"mine.py, line 18.*infinite loop", result.stderr)


def test_a_failure_while_building_has_no_moment(check) -> None:
    [failure] = json.loads(check(solve(count_needed_votes="print('hello') + 1"), 5, "--json").stdout)["failures"]
    assert failure["message"].startswith("mine.py, line 23, in count_needed_votes: TypeError")
    assert failure["moment"] is None


@pytest.mark.parametrize("protocol", ["tendermint", "raft", "proof-of-work"])
def test_takes_the_name_of_a_shipped_protocol(chainroom, protocol) -> None:
    report = json.loads(chainroom("check", "--chaos", 4, "--seed", 1, "--protocol", protocol, "--json").stdout)
    assert [(row["protocol"], row["runs"], row["failed"]) for row in report["protocols"]] == [(protocol, 4, 0)]


def test_refuses_what_it_cannot_test(chainroom, tmp_path) -> None:
    assert chainroom("check", "--protocol", "raft").exit_code == 2
    assert "tendermint" in chainroom("check", "--chaos", 1, "--protocol", "tendermind").stderr
    assert "end in .py" in chainroom("check", "--chaos", 1, "--protocol", tmp_path).stderr


def test_each_submission_gets_its_own_verdict(chainroom, tmp_path) -> None:
    files = {
        "a/mine.py": solve(),
        "b/mine.py": solve(count_needed_votes="1"),
        "c.py": "def build(:",
        "d.py": "import os\nos._exit(0)",
        "e.py": solve(1),
        "__MACOSX/._c.py": "",
    }
    for name, source in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(source, encoding="utf-8")
    result = chainroom("check", "--chaos", 4, "--seed", 1, "--protocol", tmp_path, "--json")
    rows = json.loads(result.stdout)["files"]
    assert [(row["file"], row["verdict"], row["promise"]) for row in rows] == [
        ("a/mine.py", "passed", "Byzantine finality"),
        ("b/mine.py", "failed", "Byzantine finality"),
        ("c.py", "error", ""),
        ("d.py", "error", ""),
        ("e.py", "passed", "progress"),
    ]
    assert "c.py, line 1" in rows[2]["message"]
    assert result.exit_code == 1


def test_the_library_gives_the_report_of_the_command(check) -> None:
    printed = json.loads(check(solve(find_final="tip"), 100, "--json").stdout)
    report = check_protocol(load_protocol("mine.py"), runs=100, seed=1)
    assert report["failures"]
    assert json.loads(json.dumps(report)) == printed
