"""``chainroom tell``: a run as sentences, in a pipe and on a terminal."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from app.run.attacks import describe_attack
from app.run.attacks.purchase import find_purchase
from app.run.saves.starting import build_session
from app.timeline.narrator import Narrator
from chain.simulation.commands import DoubleSpend
from chain.units import COIN, SECOND, TimeUs
from tests.helpers.quiet_pilot import PATIENCE_S


def narrate(home: Path, actions: str, *options: str) -> list[str]:
    done = subprocess.run(
        [sys.executable, "-m", "app", "tell", "classroom", "--seed", "7", "--until", "3m", *options],
        input=actions,
        capture_output=True,
        text=True,
        check=True,
        env={**os.environ, "CHAINROOM_HOME": str(home)},
    )
    return done.stdout.splitlines()


def test_reads_actions_from_a_pipe_and_prints_captions(tmp_path: Path) -> None:
    lines = narrate(tmp_path, "pay 5 to Ana\n20s partition half for 1m\n")
    assert lines[0] == "Classroom"
    assert lines[1].startswith("Twelve miners in six regions")
    assert "00:20 You cut half of the nodes off from the others." in lines
    assert lines[2] == "00:01 Your payment of 5 CR to Ana is waiting for a block."
    assert any("You paid Ana 5 CR. It is in block " in line for line in lines)
    assert any("All nodes follow one chain again." in line for line in lines)
    assert lines[-1] == "The end."
    assert lines[2:-1] == sorted(lines[2:-1], key=lambda line: line[:5])


@pytest.mark.parametrize("setting", ["consensus.protocol=raft", "network.nodes=7"])
def test_a_description_that_no_longer_fits_is_left_out(tmp_path: Path, setting: str) -> None:
    assert "Twelve miners" not in "".join(narrate(tmp_path, "", "--set", setting))


def test_the_return_of_a_minority_does_not_suggest_that_the_others_are_missing(tmp_path: Path) -> None:
    assert "00:50 The nodes in the minority are running again." in narrate(tmp_path, "20s stop minority for 30s\n")


def test_a_payment_that_the_accounts_simulated_owner_replaces_says_so(tmp_path: Path) -> None:
    lines = narrate(tmp_path, "60s partition n00 n02 n05 for 3m\n80s pay 5 to Ana\n", "--seed", "2", "--until", "5m")
    (replaced,) = (line for line in lines if "was replaced" in line)
    assert replaced.endswith(
        "You share this account with Tomas, a simulated person, who sent that transaction through n11."
    )


def test_nobody_else_is_blamed_for_a_replacement_of_your_own(tmp_path: Path) -> None:
    lines = narrate(tmp_path, "pay 5 to Ana nonce 0\npay 5 to Omar nonce 0 tip 9000 cap 90000\n")
    assert any("was replaced" in line for line in lines)
    assert "You share" not in "".join(lines)


def test_a_healing_is_printed_before_the_payment_that_it_undoes(tmp_path: Path) -> None:
    actions = "20s partition n00\n21s pay 5 to Ana\n22s mine-block node=0\n120100ms heal\n"
    lines = narrate(tmp_path, actions, "--set", "traffic.rate_per_s=0")
    healed, undone = (line for line in lines if "You healed" in line or "was undone and is pending" in line)
    assert healed[:5] == undone[:5]
    assert "You healed" in healed


def test_nodes_are_connected_again_only_when_the_last_cut_ends(tmp_path: Path) -> None:
    lines = narrate(tmp_path, "20s partition half for 1m\n60s partition half for 1m\n")
    assert [line[:5] for line in lines if "another is still active" in line] == ["01:20"]
    assert [line[:5] for line in lines if "connected again" in line] == ["02:00"]


def test_announces_no_fork_for_a_partition_that_leaves_one_chain(tmp_path: Path) -> None:
    output = "\n".join(narrate(tmp_path, "20s partition bridge for 30s\n60s partition europe-asia for 30s\n"))
    assert "off from the others" not in output
    assert "You split the network into two halves connected by a single node." in output
    assert "You cut the links between Europe and Asia." in output


def test_tells_a_double_spend_without_repeating_its_beginning() -> None:
    narrator = Narrator(build_session("classroom", 7, None))
    narrator.plan("20s attack double-spend")
    text = " ".join(text for _, text in narrator.iter_sentences(TimeUs(60 * SECOND)))
    assert text.count("30 coins.") == 1
    assert text.count("is waiting for 6 confirmations") == 1
    assert text.count("In secret") == 1
    assert "now sees 1 confirmation." in text


def test_tells_the_handing_over_once_and_each_count_when_it_is_true() -> None:
    session = build_session("classroom", 7, None)
    theft = DoubleSpend(1, 2, 30 * COIN, confirmations=2)
    session.submit(theft)
    counts = []
    sentences = []
    for at_us, text in Narrator(session).iter_sentences(TimeUs(90 * SECOND)):
        sentences += text.split(". ")
        if said := re.search(r"(?:sees|has seen) (\d+)", text):
            counts.append(int(said[1]))
            assert counts[-1] == find_purchase(session.simulation.world, theft, TimeUs(0), at_us).confirmations
    assert counts == sorted(set(counts))
    assert counts[-1] > 4
    assert sum("over the goods" in sentence for sentence in sentences) == 1
    assert "has handed over the goods, and sees" in describe_attack(session.simulation.world, session.now_us).text


def test_folds_routine_blocks_and_loses_none() -> None:
    session = build_session("classroom", 1, None)
    text = " ".join(text for _, text in Narrator(session).iter_sentences(TimeUs(200 * SECOND)))
    assert re.findall(r"found block (\d+)", text) == ["1"]
    folds = re.findall(r"Blocks (\d+) to (\d+) were added to the chain, with (\d+) transactions", text)
    world = session.simulation.world
    blocks = [record for record in world.tree.iter_branch(world.get_canonical()) if record.height]
    heights = [height for first, last, _ in folds for height in range(int(first), int(last) + 1)]
    assert len(folds) == 3
    assert heights == sorted(record.height for record in blocks)
    assert sum(int(count) for _, _, count in folds) == sum(len(record.block.transactions) for record in blocks)


def test_a_halted_chain_is_not_said_to_grow() -> None:
    narrator = Narrator(build_session("classroom", 1, None))
    narrator.plan("stop all")
    assert not any("added" in text for _, text in narrator.iter_sentences(TimeUs(200 * SECOND)))


@pytest.mark.needs("pseudo-terminals")
def test_a_listener_pauses_acts_and_ends(tmp_path: Path) -> None:
    import pexpect

    program = pexpect.spawn(
        sys.executable,
        ["-m", "app", "tell", "classroom"],
        env={**os.environ, "CHAINROOM_HOME": str(tmp_path)},
        encoding="utf-8",
        timeout=PATIENCE_S,
    )
    program.expect("The network has started")
    program.sendline("")
    program.expect("Paused: you can type an action. Press Enter to continue.")
    program.sendline("fly to the moon")
    program.expect("'fly to the moon'. It must be a fault")
    program.sendline("stop n03")
    program.expect("You switched off n03.")
    program.sendintr()
    program.expect("The end.")
    program.expect(pexpect.EOF)
    assert program.wait() == 0  # before the window closes, which would end it
    program.close()


def test_says_why_no_contract_was_created(tmp_path: Path) -> None:
    text = "\n".join(narrate(tmp_path, "deploy token Gold G 9 1000\n"))
    assert "Your deployment of a contract failed. It used all of its" in text
    assert "The block gas limit is 420000." in text


def test_deploys_and_calls_the_token_of_the_manual() -> None:
    narrator = Narrator(build_session("token-launch", 7, None))
    narrator.plan("deploy token Gold G 9 1000")
    narrator.plan("1m call token transfer Ana 5")
    sentences = [text for _, text in narrator.iter_sentences(TimeUs(120 * SECOND))]
    assert (
        len(
            [
                text
                for text in sentences
                if re.fullmatch(r"You (deployed .*|paid Ana [\d.]+ \w+)\. It is in block \d+\.", text)
            ]
        )
        == 2
    )
