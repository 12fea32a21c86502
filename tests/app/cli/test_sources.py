"""Moment lines as arguments of commands."""

from collections.abc import Callable

import pytest
from click.testing import Result

from app.run.saves.starting import build_session
from app.run.sharing import PREFIX, write_line
from chain.consensus.registry import MANY_VOTES


@pytest.mark.parametrize("command", ["replay", "tell --until 1s"])
def test_warns_of_the_memory_that_a_shared_moment_needs(
    chainroom: Callable[..., Result], monkeypatch: pytest.MonkeyPatch, command: str
) -> None:
    run = build_session("classroom-pos", 7, None).simulation
    line = write_line(run, run.now_us)
    assert "memory" not in chainroom(*command.split(), line).stderr
    monkeypatch.setitem(MANY_VOTES, "proof-of-stake", 10)
    assert chainroom(*command.split(), line).stderr.count("gigabytes of memory") == 1


@pytest.mark.parametrize("command", ["replay", "tell", "analyse"])
def test_does_not_echo_a_rejected_moment(chainroom: Callable[..., Result], command: str) -> None:
    result = chainroom(command, PREFIX + "A" * 3000)
    assert result.stderr == "chainroom: This line is damaged: copy it again in full.\n"
