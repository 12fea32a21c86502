"""Each protocol has one presentation, and nothing else in the interface refers to it by name."""

import re
from pathlib import Path

import pytest

from app.run.protocols.presentation import find_presentation
from chain.consensus.registry import PROTOCOLS

APP = Path(__file__).parents[4] / "app"


@pytest.mark.parametrize("name", PROTOCOLS)
def test_a_presentation_explains_proposers_and_finality(name: str) -> None:
    presentation = find_presentation(name)
    plain = find_presentation("unheard-of")
    assert presentation.title != name
    assert 0 < len(presentation.short) <= 10
    for label in ("head", "proposer", "final", "not final", "members"):
        rule, text = presentation.explained[label]
        assert "/" in rule
        assert text != plain.explained[label][1]


def test_a_protocol_without_a_presentation_uses_its_name_as_title() -> None:
    assert find_presentation("unheard-of").title == "unheard-of"
    assert find_presentation("board").title == "board"  # a module without a presentation


def test_only_presentations_refer_to_protocols_by_name() -> None:
    """The command line is exempt: its examples and workloads are settings of scenarios."""
    names = re.compile(rf"""["'\[]({"|".join(PROTOCOLS)})["'\]]""")
    others = [path for path in APP.rglob("*.py") if not {"protocols", "cli"} & set(path.relative_to(APP).parts)]
    assert {other.name: found for other in others if (found := names.findall(other.read_text(encoding="utf-8")))} == {}
