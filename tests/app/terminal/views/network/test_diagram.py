"""The message diagram, as a student and a teacher use it."""

import re
from pathlib import Path
from typing import Any

import pytest

from app.run.saves.starting import read_shipped_scenario
from app.terminal.views.network.consensus import ConsensusPage
from app.terminal.views.network.diagram import DiagramPage
from app.terminal.views.network.diagram_view import DiagramView
from app.terminal.views.network.node import NodePage
from app.terminal.widgets.explanation import ExplanationModal
from chain.scenario import Scenario, apply_settings, build
from chain.simulation import commands as c
from chain.trace.model import Step
from chain.units import SECOND, TimeUs
from chainroom import check_protocol, load_protocol
from tests.chain.lab.chaos.workshop import solve

VIEWS = ("network",)
SMALL = (80, 24)


def get_scenario(protocol: str, nodes: int) -> Scenario:
    settings = [f"consensus.protocol={protocol}", f"network.nodes={nodes}"]
    return apply_settings(read_shipped_scenario("classroom"), settings)


def load(folder: Path, source: str) -> str:
    (folder / "mine.py").write_text(source, encoding="utf-8")
    return load_protocol(str(folder / "mine.py"))


def get_step(app: Any) -> Step:
    step: Step = app.screen.query_one(DiagramView).stepper.step
    return step


async def see(app: Any, text: str) -> None:
    await app.wait_until(lambda: text in app.get_text())


def find_lane(app: Any, name: str) -> str:
    return next(row for row in app.get_text().splitlines() if row.startswith(f"{name} "))


async def test_a_failure_opens_on_its_messages_and_each_node_shows_its_own_final_block(
    still_app: Any, tmp_path: Path
) -> None:
    (failure,) = check_protocol(load(tmp_path, solve(find_final="tip")))["failures"]
    app = still_app(scenario=failure["moment"])
    app.views = VIEWS
    async with app.run_test(size=SMALL) as pilot:
        await app.wait_for_run()
        while app.session.catch_up_us is not None:
            app.session.tick(0)
        app.show()
        await see(app, "that led to the failure")
        stepper = app.screen.query_one(DiagramView).stepper
        story = " ".join(row[1:].strip() for row in app.get_text().splitlines() if row.startswith("┃"))
        assert story == f"{stepper.failure.headline} {stepper.failure.reason}"
        assert "blame" not in app.get_text()
        finals = dict(re.findall(r"(?m)^(n\d\d) .* ✕ Finalize (\w+)", app.get_text()))
        assert len({*finals.values()}) == 2
        assert re.search(r"▸ *\d+ .*yield", app.get_text())

        few = len(stepper.trace.steps)
        await pilot.press("a")
        assert "All messages" in app.get_text()
        assert len(stepper.trace.steps) > few
        await pilot.press("question_mark")
        assert isinstance(app.screen, ExplanationModal)
        assert app.screen.why.text == story
        await pilot.press("escape", "0")

        for lane, block in finals.items():
            app.push_screen(NodePage(int(lane[1:])))
            await see(app, "Its chain")
            app.show()
            await pilot.pause()
            assert re.search(rf"final +#{block}", app.get_text())
            assert f"✔{block}" in app.get_text()
            assert not any(f"✔{rival}" in app.get_text() for rival in finals.values() if rival != block)
            assert "hash rate" not in app.get_text()
            await pilot.press("escape")


async def test_a_file_opens_on_its_diagram_with_prints_twins_and_held_messages(
    start_still: Any, tmp_path: Path
) -> None:
    source = solve().replace(
        "def is_leader(", "def is_leader(*given):\n    print('[/asks]')\n    return _leads(*given)\n\n\ndef _leads("
    )
    run = build(get_scenario(load(tmp_path, source), 4), 7)
    run.submit(c.StartTwin(0, 3))
    run.submit(c.HoldMessages((1,), (2,), 60 * SECOND, 60 * SECOND))
    async with start_still((120, 36), 25, run=run) as (app, pilot):
        await pilot.press("c")
        await see(app, " runs ")
        assert "twin" in find_lane(app, "n03′")
        assert "▷held" in find_lane(app, "n02")
        assert "▷held" not in find_lane(app, "n00")
        while not get_step(app).printed:
            await pilot.press("left")
        assert "prints  [/asks]" in app.get_text()

        await pilot.press("v")
        assert isinstance(app.screen, ConsensusPage)
        assert "Grid" not in app.get_text()
        await pilot.press("escape", "0")
        for node, words in ((2, "❚ held"), (3, "runs beside n00"), (0, "a twin of n03")):
            app.push_screen(NodePage(node))
            await see(app, words)
            await pilot.press("escape")


async def test_a_round_of_twelve_validators_is_stepped_through_by_keys_and_by_mouse(start_still: Any) -> None:
    async with start_still(SMALL, 25, get_scenario("tendermint", 12)) as (app, pilot):
        await pilot.press("c")
        await see(app, "[d] Messages")
        await pilot.press("d")
        await see(app, "runs on_quorum for 9 × Precommit r0 2a")
        assert all("✔2a" in find_lane(app, f"n{node:02d}") for node in range(12))
        assert all(f"{phase} r0 2a" in app.get_text() for phase in ("Proposal", "Prevote", "Precommit"))

        last = get_step(app)
        await pilot.press("left")
        assert get_step(app).number == last.number - 1
        assert (app.session.cursor_us, app.session.is_playing) == (get_step(app).at_us, False)
        await pilot.press("full_stop")
        assert get_step(app) == last
        await pilot.press("down")
        assert get_step(app).lane == f"n{(int(last.lane[1:]) + 1) % 12:02d}"

        await pilot.click(offset=app.find_text("▶"))
        assert get_step(app).cause.startswith("Proposal")
        await pilot.click(offset=app.find_text(" s  ▸"))
        assert get_step(app).at_us == app.session.cursor_us

        await pilot.press("0", "shift+right")  # beyond the present
        await app.wait_until(lambda: get_step(app).at_us > 25 * SECOND)
        assert get_step(app).handler == "on_timer"
        assert "Proposal r0 3a" in app.get_text()
        assert not app.session.is_playing
        await pilot.press("home")
        await see(app, "runs start")


async def test_an_election_is_not_drowned_by_heartbeats(start_still: Any) -> None:
    async with start_still(SMALL, 65, get_scenario("raft", 5)) as (app, pilot):
        await pilot.press("c", "d")
        await see(app, " runs ")
        leader = app.world.tree.records[-1].origin
        app.submit(c.StopNode(leader))
        app.play(9)
        await see(app, "VoteReply t2")
        assert "RequestVote t2" in app.get_text()
        assert " off " in find_lane(app, f"n{leader:02d}")
        stepper = app.screen.query_one(DiagramView).stepper
        few = len(stepper.trace.messages)
        await pilot.press("a")
        assert len(stepper.trace.messages) > few

        await pilot.press("a")
        first = stepper.trace.steps[0]
        stepper.choose(first)
        await pilot.press("left")  # before the trace
        await app.wait_until(lambda: get_step(app).at_us < first.at_us)


async def test_a_partition_lies_between_its_sides_also_in_ascii(start_still: Any) -> None:
    async with start_still(SMALL, 15, get_scenario("tendermint", 6)) as (app, pilot):
        app.ascii_glyphs = True
        app.submit(c.Partition(groups=((0, 2, 4), (1, 3, 5)), duration="60s"))
        app.play(12)
        await pilot.press("c", "d")
        await see(app, "x cut")
        diagram = "\n".join(app.get_text().splitlines()[1:-2])
        assert re.findall(r"(?m)^n\d\d|^x cut", diagram)[:4] == ["n00", "n02", "n04", "x cut"]
        assert "!cut" in diagram
        assert diagram.isascii()


@pytest.mark.parametrize(("protocol", "nodes"), [("tendermint", 13), ("proof-of-work", 4)])
async def test_other_runs_say_which_have_a_diagram(start_still: Any, protocol: str, nodes: int) -> None:
    run = build(get_scenario(protocol, nodes), 7)
    run.run_until(TimeUs(SECOND))
    async with start_still(SMALL, 1, run=run) as (app, pilot):
        await pilot.press("c", "d")
        await see(app, "with up to 12")
        assert not isinstance(app.screen, DiagramPage)
        assert "[d] Messages" not in app.get_text()
