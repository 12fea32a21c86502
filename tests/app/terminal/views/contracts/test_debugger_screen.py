"""The debugger stays responsive for every transaction: long code runs in turns, and can be stopped."""

import threading

import pytest

from app.run.contracts.contracts import get_library
from app.run.contracts.debugger import find_debugged, open_debugger
from app.run.session import Session
from app.terminal.views.contracts import debugger as screens
from app.terminal.views.contracts.debugger import DebuggerScreen
from app.terminal.widgets.field_list import FieldList
from chain.ledger.actions import Create
from chain.scenario import build, load_scenario
from chain.units import SECOND, NodeId, TimeUs

ENDLESS = bytes.fromhex("5b60205f20505f56")  # JUMPDEST, hash 32 bytes and forget it, JUMP to 0
GAS = 300_000
TEXT = """
[network]
nodes = 4
[consensus]
interval = "5s"
grind_hashes = 0
[ledger]
gas_limit = 30000000
initial_base_fee_per_gas = 10
[[application]]
name = "token"
people = 2
rate_per_s = 0
"""


def build_hostile_run():
    """A run with an endless transaction in a block, and its position."""
    simulation = build(load_scenario(TEXT, "hostile"), 3)
    simulation.run_until(TimeUs(120 * SECOND))
    world = simulation.world
    signed = world.sign_action(world.actors[1].signers[1], NodeId(1), Create(0, ENDLESS), 100, 4, GAS)
    world.submit_transaction(NodeId(1), signed)
    simulation.run_until(TimeUs(180 * SECOND))
    block = next(record for record in world.tree.records if signed in record.block.transactions)
    return simulation, block, block.block.transactions.index(signed)


@pytest.fixture
def hostile(monkeypatch):
    """The run on screen. Code that can yield does so at every opportunity."""
    simulation, block, position = build_hostile_run()
    monkeypatch.setattr("app.run.saves.starting.build_session", lambda *_, **__: Session(simulation, is_playing=False))
    monkeypatch.setattr(screens, "TURN_S", 0.0005)
    monkeypatch.setattr(screens, "FIRST_TURN_S", 0)
    return block, position


def count_jobs():
    return sum(thread.name == "job" for thread in threading.enumerate())


async def test_the_interface_stays_responsive_while_tracing_hostile_code(still_app, hostile):
    app = still_app("quiet")
    async with app.run_test(size=(120, 36), notifications=True) as pilot:
        await app.wait_for_run()
        app.session.is_playing = True
        app.push_screen(DebuggerScreen(*hostile, get_library()))
        await app.wait_until(lambda: "esc to stop" in app.get_text())
        assert count_jobs() == 1
        assert not app.session.is_playing
        await pilot.press("escape")  # leave before anything is shown
        await app.wait_until(lambda: app.screen is app.home)
        assert app.session.is_playing  # as before
        app.session.is_playing = False
        await app.wait_until(lambda: count_jobs() == 0)

        screen = DebuggerScreen(*hostile, get_library())
        app.push_screen(screen)
        await app.wait_until(lambda: "out of gas" in app.get_text())
        assert screen._debugger.index == 0
        steps = len(screen._debugger.trace)
        assert steps > 10_000

        await pilot.press("end")  # far away, so the run is repeated up to there
        await app.wait_until(lambda: "esc to stop" in app.get_text())
        await pilot.press("escape")
        await app.wait_until(lambda: screen._job is None)
        assert app.screen is screen
        assert screen._debugger.index == 0
        assert count_jobs() == 0

        await pilot.press("end")
        await app.wait_until(lambda: screen._debugger.index == steps - 1)
        await pilot.pause()
        assert f"{steps:,} of {steps:,}".replace(",", " ") in app.get_text()
        assert app.screen.query_one(FieldList).fields[0].value.startswith(f"{steps:,}".replace(",", " "))
        await pilot.press("home")
        await app.wait_until(lambda: screen._debugger.index == 0 and screen._job is None)
        await pilot.press("full_stop")
        await app.wait_until(lambda: screen._debugger.index == 1 and screen._job is None)
        await pilot.press("escape")
        assert app.screen is app.home
        assert not app.session.is_playing


async def test_clicking_the_border_hints_steps_the_debugger(still_app, hostile):
    app = still_app("quiet")
    async with app.run_test(size=(120, 36), notifications=True) as pilot:
        await app.wait_for_run()
        screen = DebuggerScreen(*hostile, get_library())
        app.push_screen(screen)
        await app.wait_until(lambda: screen._debugger is not None and "opcode" in app.get_text())
        rows = app.get_text().splitlines()
        row = next(number for number, line in enumerate(rows) if ". opcode" in line)

        async def click(text):
            await pilot.click(offset=(rows[row].index(text), row))
            await app.wait_until(lambda: screen._job is None)
            await pilot.pause()

        await click(". opcode")
        await app.wait_until(lambda: screen._debugger.index == 1)
        await click(", ")
        await app.wait_until(lambda: screen._debugger.index == 0)
        await pilot.click(offset=(rows[row].index("esc"), row))
        await app.wait_until(lambda: app.screen is app.home)


async def test_a_dry_run_shows_no_step_before_its_first_line(start_still, monkeypatch):
    drawn = []
    describe_position = screens.present.describe_position

    def note_position(debugger):
        drawn.append(debugger.index)
        return describe_position(debugger)

    monkeypatch.setattr(screens.present, "describe_position", note_position)
    async with start_still(scenario="token-launch", views=("network",)) as (app, _):
        calls = (find_debugged(app.world, record.id, app.world.now_us) for record in app.world.transactions.records)
        *_, (block, position) = filter(None, calls)
        debugger = open_debugger(app.world, block.hash, position, get_library())
        await app.push_screen(DebuggerScreen(None, 0, get_library(), debugger))
        app.show()  # as the clock does, perhaps before the first paint
        await app.wait_until(lambda: any(drawn))
    assert set(drawn) == {debugger.index}
