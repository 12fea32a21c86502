"""Explanations of rules, and the page generated from them."""

import runpy
from pathlib import Path

from app.terminal.shell.rules import describe_rule
from chain.consensus.registry import PROTOCOLS


def test_the_rules_page_is_generated_from_the_rule_texts() -> None:
    root = Path(__file__).parents[4]
    made = runpy.run_path(str(root / "tools" / "make_rules.py"))["build_page"]()
    assert (root / "docs" / "rules.md").read_text(encoding="utf-8") == made, "run tools/make_rules.py"


def test_a_rule_explanation_cites_its_source() -> None:
    assert describe_rule("ledger/code", "raft") == (
        "The code that creates a contract must not exceed 49 152 bytes. Source: EIP-3860."
    )
    assert describe_rule("ledger/no-such-rule", "raft") == describe_rule("", "raft") == ""


def test_a_rule_is_explained_for_the_protocol_of_the_run() -> None:
    for name in PROTOCOLS:
        for rule in ("consensus/fork-choice", "consensus/finality"):
            assert "Here, " in describe_rule(rule, name), name
    assert "polls" not in describe_rule("consensus/finality", "proof-of-work")
