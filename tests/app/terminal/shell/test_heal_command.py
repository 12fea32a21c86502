"""“Heal the network” ends the user's faults, however they were set, and names what remains."""

import pytest
from msgspec.structs import replace

from app.run.saves.starting import read_shipped_scenario
from chain.scenario import EventParameters, build
from chain.simulation import commands as c
from chain.units import SECOND, Span
from tests.helpers.quiet_pilot import in_menu

VIEWS = ("network",)


@pytest.mark.parametrize("keys", [in_menu("Heal the network"), ("f", "enter")])
async def test_stops_and_lags_from_a_nodes_page_end(start_still, keys):
    async with start_still(seconds=5) as (app, pilot):
        await pilot.press("enter", "x", "right_square_bracket", "l", "escape", *keys)
        await app.wait_until(lambda: "All faults have ended." in app.notices)
        kinds = [type(entry.command) for entry in app.session.simulation.log]
        assert kinds == [c.StopNode, c.SetLag, c.StartNode, c.SetLag, c.Heal]
        assert app.world.network.links.is_all_open
        assert not app.world.network.links.is_lagged


async def test_what_remains_is_named(start_still):
    commands = (c.StopNode(1), c.SetLag(2, SECOND), c.TurnByzantine(3, "silent"), c.BlockSize())
    events = tuple(EventParameters(Span(SECOND), command) for command in commands)
    async with start_still(seconds=5, run=build(replace(read_shipped_scenario("classroom"), event=events))) as (app, _):
        await app.run_command("do.heal")
        for words in ("n01 is still switched off", "still applies to n02", "attack by n03 continues", "block-size"):
            assert words in app.notices[-1]


async def test_a_students_node_stays_off(start_still):
    async with start_still(seconds=5) as (app, _):
        app.submit(c.TakeNode(1, "Ana", bytes(20)))
        app.submit(c.StopNode(1))
        await app.run_command("do.heal")
        assert [entry.command for entry in app.session.simulation.log[2:]] == [c.Heal()]
