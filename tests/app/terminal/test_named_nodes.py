"""The screens show the names that a scenario gives to nodes, and what is typed can use them."""

import re
from pathlib import Path

from rich.cells import cell_len

from app.base.entities import Entity
from app.run.address_holders import Holders
from app.run.commands.command_words import describe_command
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.terminal.views.network.diagram import DiagramPage
from app.views.explorer.pages import LISTS
from chain.scenario import build, load_scenario
from chain.simulation.commands import Partition, StartNode, Stop
from chain.simulation.double_spend_attack import get_people
from chain.units import SECOND, Address
from tests.helpers.named_nodes import NAMES, write_named
from tests.helpers.screen_tour import ScreenTour
from tests.helpers.terminal_flaws import iter_finish_flaws
from tests.helpers.wallet_player import play, play_with_coins


class Reader(ScreenTour):
    """Checks that no screen has a bare ID or a broken line."""

    async def inspect(self, location: str) -> None:
        text = self.player.text
        assert not re.search(r"(?<!\()\bn0\d\b", text), f"{location}:\n{text}"
        assert max(map(cell_len, text.splitlines())) <= self.app.size.width, location
        assert not [*iter_finish_flaws(self.app)], location


async def test_names_stay_text_and_break_no_screen(tmp_path: Path) -> None:
    scenario = load_scenario(write_named(tmp_path).read_text(encoding="utf-8"), "named")
    async with play_with_coins(tmp_path, scenario=scenario, views=()) as player:
        player.app.submit(Partition(where="n00 n01 n04"))
        await player.advance(90)
        await player.press("1")
        await player.see(*NAMES)
        reader = Reader(player)
        await reader.visit_main_screens()
        for name in LISTS:
            await reader.visit_entity(Entity("list", name))


async def test_the_message_diagram_has_names(tmp_path: Path) -> None:
    scenario = load_scenario(write_named(tmp_path, "tendermint").read_text(encoding="utf-8"), "named")
    async with play(tmp_path, (80, 24), (), scenario=scenario) as player:
        await player.advance(5)
        player.app.push_screen(DiagramPage())
        await player.see(*NAMES, " runs on_")
        await Reader(player).inspect("the diagram")


async def test_a_click_on_a_name_selects_its_node_and_faults_offer_every_name(tmp_path: Path) -> None:
    async with play(tmp_path, (120, 36), ("network",), scenario="cafe") as player:
        await player.click("Newcomer")
        await player.see("Newcomer (n05)")
        await player.press("f", "enter")
        await player.see("which nodes?", "in London", "in Singapore")


def test_a_node_that_is_off_is_not_said_to_be_connected() -> None:
    session = Session(build(read_shipped_scenario("cafe")))
    for node in "n03", "n05":  # the second hasn't joined yet
        session.simulation.submit(Partition(where=node, duration="5s"))
        session.simulation.run_until(session.simulation.now_us + 10 * SECOND)
    history = session.simulation.history
    said = [describe_command(session.simulation.world, command, "") for command in history.commands.values()]
    assert "Bruno is connected again." in said
    assert "The split has ended, but Newcomer is switched off." in said


async def test_faults_the_search_and_refusals_have_names(tmp_path: Path) -> None:
    scenario = load_scenario(write_named(tmp_path).read_text(encoding="utf-8"), "named")
    async with play(tmp_path, (80, 24), (), scenario=scenario) as player:
        player.app.input_queue.call(lambda: player.app.run_command("do.fault"))
        await player.type("stop STOP @zoe for 1m")
        await player.see("stop stop Zoë for 1m")
        await player.press("enter")
        await player.until(lambda: player.session.simulation.log, "started")
        assert player.session.simulation.log[0].command == Stop(where="n05 n00", duration="1m")
        player.app.submit(StartNode(2))
        await player.see("[b]x[/b] is already running")
        await player.press("slash")
        await player.type("zoe")
        await player.see("switched off")


def test_a_name_means_the_person_and_no_contact_passes_for_them() -> None:
    world = build(read_shipped_scenario("cafe")).world
    holders = Holders(world)
    miners = world.setup.proposers
    assert holders.find("cafe") == get_people(world)[1].address
    assert [holders.describe(address) for address in miners[1:3]] == ["Café (miner)", "Mallory"]
    assert holders.find("Mallory") == holders.find("n02") == miners[2]
    stranger = Address(bytes([7]) * 20)
    for label in "cafe", "Mallory", "Café (miner)":
        assert Holders(world, {stranger: label}).describe(stranger) == f"{label} (address book)"
