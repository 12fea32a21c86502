"""A message names the real mistake in a fault, a key or a name, and what it offers is accepted."""

import re
import shlex
from pathlib import Path
from typing import Any

import pytest

from app.course.lesson import StepInput
from chain.errors import CommandRefused, InvalidInput, InvalidScenario, describe_error
from chain.scenario import build, load_scenario
from chain.simulation.commands import TurnByzantine

RUN = "run classroom --until 1s"


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("lag n01 by 20", "1m lag n01 by 20s"),
        ("0s lag by 20 europe", "0s lag by 20s europe"),
        ("0s lag n01 by=20", "0s lag n01 by=20s"),
        ("0s clock-skew n01 by -20 seconds", "0s clock-skew n01 by -20s"),
        ("0s churn all every 20", "0s churn all every 20s"),
        ("0s stop n01 for 20", "0s stop n01 for 20m"),
    ],
)
def test_names_the_missing_unit_of_a_fault(shell: Any, typed: str, meant: str) -> None:
    refused = shell(f"{RUN} --fault {shlex.quote(typed)}")
    assert refused.exit_code == 1
    assert f"needs a unit, such as 20s or 20m. Did you mean --fault '{meant}'?" in refused.stderr
    assert shell(f"{RUN} --fault '{meant}'").exit_code == 0


@pytest.mark.parametrize("typed", ["1m traffic lots", "lag nowhere", "1m partition lots", "loss half 99%"])
def test_offers_no_fault_that_is_refused_in_turn(shell: Any, typed: str) -> None:
    refused = shell(f"{RUN} --fault '{typed}'")
    assert (refused.exit_code, "Did you mean" in refused.stderr) == (1, False)


def test_a_later_span_does_not_hide_a_number_without_a_unit(shell: Any) -> None:
    assert shell(f"{RUN} --fault '0s lag by 2 3s'").exit_code == 1


def test_shows_the_form_of_a_fault_without_a_location(shell: Any) -> None:
    [form] = re.findall("as in '(.+?)'", shell(f"{RUN} --fault '0s traffic lots'").stderr)
    assert shell(f"{RUN} --fault '0s {form}'").exit_code == 0


@pytest.mark.parametrize("mistake", ["--protocols pow,pos", "--protocols=pow,pos"])
def test_offers_the_required_option_that_a_value_fits(shell: Any, mistake: str) -> None:
    compare = "lab compare quiet --until 1s --nodes 4"
    [meant] = re.findall(r"Did you mean (.+)\?", shell(f"{compare} {mistake}").stderr)
    assert shell(f"{compare} {meant}").exit_code == 0


def test_gives_no_example_of_a_wallet_that_does_not_exist(shell: Any) -> None:
    assert "Example" not in shell("wallet --wallet Clubs list").stderr
    Path("password.txt").write_text("slow otter lamp 42")
    assert shell("wallet create --password-file password.txt").exit_code == 0
    refused = shell("wallet --wallet Clubs list")
    assert (refused.exit_code, "Example" in refused.stderr) == (1, False)


@pytest.mark.parametrize(
    ("table", "line", "home"),
    [
        ("[network]", "seed = 7", ""),
        ("[consensus]", 'until = "10m"', ""),
        ("", 'protocol = "raft"', "[consensus]"),
        ("", 'interval = "5s"', "[consensus]"),
        ("[network]", 'protocol = "raft"', "[consensus]"),
    ],
)
def test_refers_a_key_to_the_top_or_to_the_consensus_table(table: str, line: str, home: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        load_scenario(f"{table}\n{line}", "week")
    assert f"It belongs {f'under {home}' if home else 'at the top'}" in describe_error(caught.value)
    assert load_scenario(f"{home}\n{line}", "week") != load_scenario("", "week")


def test_says_that_the_range_of_an_input_is_empty() -> None:
    with pytest.raises(InvalidInput) as caught:
        StepInput("blocks", "Blocks", min=30, max=1).parse("30")
    assert "its min (30) is above its max (1)" in describe_error(caught.value)


def test_names_the_protocol_that_selfish_mining_needs(shell: Any) -> None:
    assert "only for the protocol proof-of-work" in shell("lab attack run selfish-mining --consensus raft").stderr
    with pytest.raises(CommandRefused) as caught:
        build(load_scenario('[consensus]\nprotocol = "raft"', "week")).submit(TurnByzantine(1, "selfish"))
    assert "only for the protocol proof-of-work" in caught.value.message
    assert caught.value.recorded.startswith("a secret branch takes proof of work")


def test_an_unknown_behaviour_leaves_the_run_unchanged() -> None:
    run = build(load_scenario("", "week"))
    count = len(run.history.records)
    with pytest.raises(InvalidInput, match="sleepy"):
        run.submit(TurnByzantine(1, "sleepy"))
    assert (len(run.history.records), run.is_damaged) == (count, False)
