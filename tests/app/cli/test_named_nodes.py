"""The command line accepts and prints the names of nodes."""

import json
from html import escape
from pathlib import Path

from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.narrator import Narrator
from chain.scenario import build
from chain.units import SECOND, TimeUs
from tests.helpers.named_nodes import NAMES, write_named


def test_a_name_in_a_fault_changes_no_digest(chainroom) -> None:
    def run(*faults: str) -> str:
        options = (word for fault in faults for word in ("--fault", fault))
        return json.loads(chainroom("run", "cafe", "--until", "30s", "--json", *options).stdout)["digest"]

    named = run("5s lag CAFE-@mallory 2s", "9s partition Ana | Mei Bruno")
    assert named == run("5s lag n01-n02 2s", "9s partition n00 | n04 n03") != run()


def test_reports_and_options_have_names(chainroom, check_failure) -> None:
    report = chainroom("run", "cafe", "--until", "3m", "--save", "mine").stdout
    assert "partition Café-Mallory for 90s" in report
    assert "from node Mallory" in chainroom("analyse", "mine", "--node", "mallory").stdout
    check_failure(chainroom("analyse", "mine", "--node", "Malory"), "Mallory")


def test_a_narrated_run_takes_names_for_nodes_and_for_people() -> None:
    narrator = Narrator(Session(build(read_shipped_scenario("cafe"))))
    narrator.plan("stop-node node=Mei")
    narrator.plan("pay 5 to Café")
    story = " ".join(text for _, text in narrator.iter_sentences(TimeUs(2 * SECOND)))
    assert "switched off Mei" in story
    assert "5 CR to Café is waiting" in story


def test_exports_keep_names_as_text(chainroom, tmp_path: Path) -> None:
    assert chainroom("run", write_named(tmp_path), "--save", "mine").exit_code == 0
    for name in "handout.html", "picture.svg":
        assert chainroom("saves", "export", "mine", tmp_path / name).exit_code == 0
        text = (tmp_path / name).read_text(encoding="utf-8")
        assert NAMES[3] not in text
        assert any(escape(node) in text for node in NAMES[:-1])
