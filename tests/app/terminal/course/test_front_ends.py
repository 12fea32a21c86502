"""The same entries have the same outcome in the terminal, on the page, in a class and in ``lesson check``."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.catalogue import find_lesson, get_own
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from app.web.web_lesson import WebLesson
from chain.scenario import build
from chain.units import SECOND
from tests.app.server.class_driver import Class
from tests.helpers.learner import begin_lesson

OUTAGE = Path(__file__).parents[2].joinpath("course/outage.toml").read_text(encoding="utf-8")
LABELS = {"soon": "After five seconds", "late": "After a minute"}
CASES = {
    "right": ({"miner": "7", "when": "soon"}, "Omar has his 5 coins."),
    "wrong": ({"miner": "7", "when": "late"}, "No block has come."),
    "refused": ({"miner": "3", "when": "soon"}, "That was refused. Node n03 is switched off."),
}


def list_commands(session):
    return [(entry.time_us, entry.command) for entry in session.simulation.log], session.now_us // SECOND


def play_page(saves, entries):
    page = WebLesson("outage", saves)
    page.act("guess", {"answer": "0"})
    page.act("submit", entries)
    while page.session.is_playing:
        page.tick(0.25)
    step = page.describe()["step"]
    return step["happened"] or step["setback"], list_commands(page.session)


async def play_class(saves, entries):
    session = Session(build(read_shipped_scenario("class"), 5))
    room = Class(SessionHost(session, saves), Authenticator(bytes(32)))
    await room.do("PUT", "/class/lesson", name="outage")
    await room.do("POST", "/class/lesson/action", values=entries)
    while room.host.session.is_playing:
        room.host.session.tick(0.25)
        room.host.follow()
    screen = await room.do("GET", "/class/screen")
    await room.host.close()
    return screen["setback"] or screen["lesson_words"]["happened"], list_commands(room.host.session)


@pytest.mark.parametrize("case", CASES)
async def test_an_entry_has_one_outcome(case, still_app, tmp_path):
    entries, outcome = CASES[case]
    values = "".join(f"values.{key} = '{entry}'\n" for key, entry in entries.items())
    wrong = f"[[wrong]]\nname = '{case}'\nstep = 1\n{values}"
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "outage.toml").write_text(OUTAGE if case == "right" else OUTAGE + wrong, encoding="utf-8")

    async with begin_lesson(still_app, find_lesson("outage")) as learner:
        await learner.follow(f"Press E. Type “{entries['miner']}”. Press Enter. Choose “{LABELS[entries['when']]}”.")
        await learner.wait_for_outcome(0)
        assert outcome in learner.read_column()
        run = list_commands(learner.app.run_shown)

    assert play_page(Saves(tmp_path / "page"), entries) == (outcome, run)
    assert await play_class(Saves(tmp_path / "class"), entries) == (outcome, run)
    checked = CliRunner().invoke(cli, ["lesson", "check", "outage"])
    assert (checked.exit_code, outcome in checked.stdout) == (0, True), checked.output
