"""Every summary begins with a failure of safety or liveness, and no setting is silently ignored."""

import csv
import errno
import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import Result

from app.cli.lab import experiments
from app.run.commands.caveats import describe_simplification, list_caveats
from app.run.saves.starting import list_scenarios, read_shipped_scenario
from chain.lab.compare import Comparison
from chain.lab.sweep import VERDICT_COLUMNS
from chain.scenario import apply_settings, build, convert_scenario, load_scenario
from chain.simulation.commands import ClockSkew
from chain.simulation.report import compute_report
from chain.units import SECOND
from tests.helpers.resting_protocol import build_streamlet
from tests.protocol_files import TUTORIAL

Chainroom = Callable[..., Result]
pytestmark = pytest.mark.slow

MANUAL = Path(__file__).parents[3] / "docs/experiments.md"
SPLIT = """until = "10m"
network.nodes = 4
consensus.interval = "10s"
traffic.rate_per_s = 0.1
event = [{at = "1m", command = "partition", where = "half"}]
"""
SWEEP = ("lab", "sweep", "split.toml", "--consensus", "raft", "--seeds")


@pytest.fixture(autouse=True)
def _folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(experiments, "work_on", lambda tasks, work, *_: map(work, tasks))
    Path("split.toml").write_text(SPLIT)


@pytest.mark.parametrize(
    ("source", "protocol", "lead"),
    [
        ("split.toml", "tendermint", "The chain has halted: no block was added for 3 min"),
        ("split.toml", "proof-of-work", "The chain is split beyond the confirmation depth"),
        ("attack-collusion", "tendermint", "Final blocks conflict:"),
    ],
)
def test_all_summaries_begin_with_the_same_failure(chainroom: Chainroom, source: str, protocol: str, lead: str) -> None:
    options = (source, "--consensus", protocol, "--until", "4m", "--set", "ledger.chain_id=1")
    sentence = chainroom("run", *options, "--save", "one").stdout.splitlines()[0]
    assert sentence.startswith(lead)
    assert chainroom("analyse", "one").stdout.startswith(sentence)
    assert sentence in chainroom("lab", "compare", *options).stdout.splitlines()[0]
    verdict = json.loads(chainroom("replay", "one", "--json").stdout)["verdict"]
    assert "in 1 of 1 run" in chainroom("lab", "sweep", *options, "--seeds", "1", "--csv", "one.csv").stdout
    [row] = csv.DictReader(Path("one.csv").read_text().splitlines())
    assert all(row[column] == str(verdict[column]) for column in VERDICT_COLUMNS[:-1])


def test_a_healed_split_under_mining_is_a_reorganisation(chainroom: Chainroom) -> None:
    Path("split.toml").write_text(SPLIT.replace('"half"', '"half", for = "6m"'))
    printed = chainroom("run", "split.toml").stdout
    assert printed.startswith("A reorganisation went beyond the confirmation depth")
    assert "conflict" not in printed


def test_the_manual_shows_the_real_comparison(chainroom: Chainroom) -> None:
    section = MANUAL.read_text().split("### A comparison under a partition")[1]
    assert SPLIT in section
    shown = section.split("```text\n")[1].split("…")[0]
    protocols = ("--consensus", "proof-of-work,tendermint")
    assert chainroom("lab", "compare", "split.toml", *protocols, "--until", "10m").stdout.startswith(shown)


def test_an_earlier_table_is_continued_and_its_rows_are_not_measured(chainroom: Chainroom) -> None:
    table = Path("split.csv")
    chainroom(*SWEEP, "2")
    earlier = [line.rsplit(",", len(VERDICT_COLUMNS))[0] for line in table.read_text().splitlines()]
    assert earlier[0].endswith(",rules_version")
    table.write_text("\n".join(earlier))
    result = chainroom(*SWEEP, "3", "--svg", "plot.svg", "--plot", "seed,halted_seconds")
    assert result.stdout.startswith("The chain halted in 1 of 1 measured run.")
    assert "not measured in 2 runs" in result.stderr
    assert table.read_text().splitlines()[1:3] == [line + "," * len(VERDICT_COLUMNS) for line in earlier[1:]]
    plot = Path("plot.svg").read_text()
    assert "leaves out 2 of 3 runs" in plot
    assert "! seed = 3: the chain halted in 1 of 1 run." in plot
    assert plot.count(">!<") == 1
    whole = table.read_text()
    for cut in (1, 2, 3, 4, 20):
        table.write_text(whole[:-cut])
        chainroom(*SWEEP, "3")
        assert table.read_text() == whole


def test_late_events_and_other_rows_get_notes(chainroom: Chainroom) -> None:
    late = "never reaches the event 'partition' at 1m."
    for command in (("run", "split.toml"), ("lab", "compare", "split.toml", "--consensus", "raft"), (*SWEEP, "2")):
        assert late in chainroom(*command, "--until", "59s").stderr
        assert late not in chainroom(*command, "--until", "1m").stderr
    assert "4 rows with other values of virtual_seconds." in chainroom(*SWEEP, "2").stderr


def test_a_key_in_a_file_gets_a_note_only_if_no_protocol_uses_it(chainroom: Chainroom) -> None:
    Path("split.toml").write_text(f"{SPLIT}network.delay_us = 9\nnodes.stake_coins = 5\nconsensus.heartbeat = '1s'")
    note = "note: network.delay_us has no effect unless network.delay_model is constant or uniform.\n"
    assert chainroom("scenario", "check", "split.toml").stderr == note
    assert chainroom("run", "split.toml", "--set", "network.delay_us=5").stderr == note
    assert chainroom(*SWEEP, "1", "--csv", "other.csv").stderr == note
    assert chainroom(*SWEEP, "1", "--vary", "network.delay_model=regions,constant").stderr == ""


def test_shipped_scenarios_get_no_notes_on_their_events() -> None:
    for scenario in map(read_shipped_scenario, list_scenarios()):
        assert list_caveats([scenario], scenario.until) == [], scenario.name


@pytest.mark.parametrize(
    ("event_at", "options", "length", "seconds"),
    [("70m", (), "1h30m", 5400), ("1m", (), "1h", 3600), ("70m", ("--until", "5m"), "5m", 300)],
)
def test_a_comparison_reaches_later_events_and_first_says_how_long_it_runs(
    chainroom: Chainroom, event_at: str, options: tuple[str, ...], length: str, seconds: int
) -> None:
    Path("late.toml").write_text(SPLIT.replace('"10m"', '"90m"').replace('"1m"', f'"{event_at}"'))
    light = ("--set", "traffic.rate_per_s=0", "--set", "consensus.interval=2m")
    result = chainroom("lab", "compare", "late.toml", "--consensus", "proof-of-work", *light, *options, "--json")
    assert result.stderr.startswith(f"note: Each protocol runs for {length} of virtual time.")
    assert json.loads(result.stdout)[0]["virtual_seconds"] == seconds


def test_a_comparison_notes_a_length_that_it_does_not_use(chainroom: Chainroom) -> None:
    light = ("--set", "traffic.rate_per_s=0", "--set", "consensus.interval=2m")
    result = chainroom("lab", "compare", "split.toml", "--consensus", "proof-of-work", *light, "--set", "until=2h")
    assert "until has no effect" in result.stderr


def test_a_sweep_does_not_blame_its_table_for_a_failure_of_the_computer(
    chainroom: Chainroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(*_: object) -> None:
        raise OSError(errno.EMFILE, "Too many open files")

    monkeypatch.setattr("app.cli.lab.experiments.work_on", fail)
    result = chainroom(*SWEEP, "1")
    assert "Too many open files" in result.stderr
    assert "split.csv" not in result.stderr


def test_a_wrong_clock_needs_no_note_in_a_new_run(chainroom: Chainroom) -> None:
    result = chainroom("run", "split.toml", "--consensus", "tendermint", "--fault", "5s clock-skew n03 1m")
    assert "Simplified" not in result.stderr


@pytest.mark.parametrize(
    ("protocol", "skew", "is_simplified"),
    [
        ("tendermint", "1m", True),
        ("raft", "1m", False),
        ("proof-of-stake", "1m", False),
        ("proof-of-work", "2h", False),
        ("proof-of-work", "3h", True),
    ],
)
def test_a_wrong_clock_names_the_simplification_of_earlier_rules(protocol: str, skew: str, is_simplified: bool) -> None:
    scenario = convert_scenario({"name": "clocks", "network": {"nodes": 4}, "consensus": {"protocol": protocol}})
    old, new = (build(scenario, rules_version=version).world for version in (8, 9))
    assert (f"Simplified in {protocol}" in describe_simplification(ClockSkew(by=skew), old)) == is_simplified
    assert not describe_simplification(ClockSkew(by=skew), new)


BOYCOTT = SPLIT.split("event", maxsplit=1)[0] + "".join(
    f'[[event]]\nat = "10s"\ncommand = "turn-byzantine"\nnode = {node}\nbehaviour = "boycotting"\n' for node in range(4)
)


@pytest.mark.parametrize(
    ("source", "protocol", "row", "words"),
    [
        ("attack-eclipse --set consensus.confirmations=20", "proof-of-work", "safety", "A double spend succeeded"),
        ("attack-old-keys", "delegated-proof-of-stake", "safety", "History was rewritten"),
        ("boycott.toml", "proof-of-work", "liveness", "still waiting after 10 or more blocks"),
        ("boycott.toml", "raft", "safety", "could not be applied"),
        ("classroom-pos --nodes 2", "proof-of-stake", "liveness", "Finality paused for"),
    ],
)
def test_all_summaries_show_the_same_note(
    chainroom: Chainroom, source: str, protocol: str, row: str, words: str
) -> None:
    Path("boycott.toml").write_text(BOYCOTT)
    options = (*source.split(), "--consensus", protocol, "--until", "5m", "--set", "ledger.chain_id=1")
    lines = chainroom("run", *options, "--seed", "1", "--save", "one").stdout.splitlines()
    [sentence] = [line for line in lines if words in line]
    assert any(line.split()[:2] == [row, "held"] and "(see above)" in line for line in lines)
    assert sentence in chainroom("replay", "one").stdout
    assert sentence in chainroom("analyse", "one").stdout
    compared = chainroom("lab", "compare", *options, "--seed", "1").stdout
    assert sentence in compared
    assert any(line.startswith(row) and line.endswith("*") for line in compared.splitlines())
    assert words in chainroom("lab", "sweep", *options, "--seeds", "1", "--svg", "plot.svg").stdout
    assert words in Path("plot.svg").read_text()


def test_a_resumed_sweep_says_which_runs_its_notes_cover(chainroom: Chainroom) -> None:
    Path("split.toml").write_text(BOYCOTT)
    chainroom(*SWEEP, "1", "--until", "1m")
    printed = chainroom(*SWEEP, "3", "--until", "1m").stdout
    assert "in 2 of 2 new runs" in printed
    assert "for its 1 earlier run." in printed


def test_held_says_what_the_protocol_promises(chainroom: Chainroom) -> None:
    Path("mine.py").write_text(TUTORIAL)
    assert "held at depth 6\n" in chainroom("run", "split.toml", "--until", "50s").stdout
    printed = chainroom("run", "split.toml", "--until", "50s", "--protocol", "./mine.py").stdout
    assert "not promised\n" in printed
    assert "chain grew," in printed
    assert "growing" not in chainroom("run", "split.toml", "--until", "1ms").stdout


def test_the_tester_says_that_it_sent_no_payments(chainroom: Chainroom) -> None:
    Path("mine.py").write_text(build_streamlet("block.transactions or has_unfinished(view)"))
    assert "No payments were sent" in chainroom("check", "--chaos", "1", "--protocol", "./mine.py").stdout


def test_a_repeated_account_and_a_disconnected_node_get_notes(chainroom: Chainroom) -> None:
    accounts = f'account = [{{address = "0x{"AB" * 20}", coins = 70}}, {{address = "0x{"ab" * 20}", coins = 5}}]'
    Path("odd.toml").write_text(f'network = {{nodes = 3, topology = "explicit", edges = [[1, 2]]}}\n{accounts}')
    for command in (("scenario", "check", "odd.toml"), ("run", "odd.toml", "--until", "1s")):
        result = chainroom(*command)
        assert result.exit_code == 0
        assert "2 times. Only the last balance listed, 5 coins, is used." in result.stderr
        assert "there is no path from n01 to n00. Nodes are numbered from 0." in result.stderr


def test_a_lag_may_be_written_with_by(chainroom: Chainroom) -> None:
    result = chainroom("run", "split.toml", "--until", "5s", "--fault", "1s lag n02 by 12s for 20s")
    assert "lag n02 12s for 20s" in result.stdout


def test_refusing_an_outsider_is_not_a_skipped_attack(chainroom: Chainroom) -> None:
    result = chainroom("run", "classroom-private", "--until", "241s")
    assert "00:04:00" in result.stderr
    assert "see above" not in result.stdout


def test_an_early_stall_says_that_part_of_it_is_normal(chainroom: Chainroom) -> None:
    shown = chainroom("run", "split.toml", "--consensus", "proof-of-stake", "--until", "3m").stdout
    assert "from 00:00:00 to the end. That includes the normal wait for the first final block." in shown
    assert "between new blocks" not in shown
    assert "between new blocks" in chainroom("run", "split.toml", "--until", "50s").stdout


@pytest.mark.parametrize(("producers", "order"), [(4, "fixed"), (7, "fixed"), (6, "shuffled")])
def test_a_healthy_eos_network_is_final_within_the_stated_wait(
    chainroom: Chainroom, producers: int, order: str
) -> None:
    settings = (f"producers={producers}", "repetitions=1", "interval=1s", f"order={order}")
    options = ("eos", "--nodes", str(producers), *(f"--set=consensus.{setting}" for setting in settings))
    stopped = (*options, "--until", "2m", "--fault", "1s stop half")
    stated_s = re.search(r"usually becomes final within ([\d.]+) s", chainroom("run", *stopped).stdout)[1]
    assert json.loads(chainroom("run", *options, "--until", f"{stated_s}s", "--json").stdout)["verdict"]["final_blocks"]
    [pause] = json.loads(chainroom("run", *stopped, "--json").stdout)["verdict"]["notes"]["finality_pauses"]
    assert pause == {
        "from_seconds": 0,
        "seconds": 120,
        "is_ongoing": True,
        "usual_seconds": 2 * producers,
        "is_first": True,
    }


def test_a_comparison_states_the_same_wait_for_finality_as_a_run(chainroom: Chainroom) -> None:
    settings = ("producers=4", "repetitions=1", "interval=1s")
    options = ("eos", "--nodes=4", "--until=2m", *(f"--set=consensus.{setting}" for setting in settings))
    stopped = (
        *options,
        "--consensus=delegated-proof-of-stake",
        "--set=event=[{at='1s', command='stop', where='half'}]",
    )
    [sentence] = re.findall(r"usually becomes final within [\d.]+ s", chainroom("run", *stopped).stdout)
    assert sentence in chainroom("lab", "compare", *stopped).stdout


def test_the_library_returns_halts_and_pauses_as_plain_data() -> None:
    scenario = apply_settings(load_scenario(SPLIT, "split"), ["consensus.protocol=tendermint"])
    comparison = Comparison(scenario, ("tendermint",), 1, 300 * SECOND)
    while not comparison.advance():
        pass
    run = build(scenario, 1)
    run.run_until(300 * SECOND)
    for verdict in (compute_report(run)["verdict"], *comparison.scores):
        assert {type(period) for period in verdict["halts"]} == {dict}
        assert {type(period) for period in verdict["notes"]["finality_pauses"]} == {dict}


def test_a_halt_does_not_deny_the_blocks_of_a_shorter_side(chainroom: Chainroom) -> None:
    settings = (
        "consensus.interval=30s",
        "consensus.slots_per_epoch=32",
        "traffic.rate_per_s=0.05",
        "ledger.chain_id=1",
    )
    options = ("--nodes=9", "--seed=9822", "--until=96m", "--fault=3695s partition half for 814s")
    printed = chainroom("run", "classroom-pos", *options, *(f"--set={setting}" for setting in settings)).stdout
    assert printed.splitlines()[0] == (
        "The best chain halted: it gained no block for 4 min 00 s, from 01:07:00. "
        "Blocks were still made on another branch."
    )


def test_a_report_keeps_the_groups_of_a_partition(chainroom: Chainroom) -> None:
    Path("groups.toml").write_text(SPLIT.replace('where = "half"', "groups = [[0, 1], [2, 3]]"))
    assert "partition n00 n01 | n02 n03:" in chainroom("run", "groups.toml", "--until", "2m").stdout


def test_a_chain_without_a_fork_has_no_stale_blocks_when_all_clocks_are_fast(chainroom):
    skew = 'event=[{at="10s", command="clock-skew", where="all", by="5m"}]'
    options = ("classroom-pos", "--seed", "1", "--set", skew)
    assert " 0 stale" in chainroom("run", *options, "--until", "10m").stdout
    chainroom("run", *options, "--until", "2m", "--save", "fast")
    assert re.search(r"stale_rate +0 +%", chainroom("analyse", "fast", "--metric", "stale_rate").stdout)
