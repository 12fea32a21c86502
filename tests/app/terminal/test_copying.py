"""``y`` copies the whole of every field and row, never what the program has shortened."""

from pathlib import Path

import pytest

from app.base.models import NamedValue
from app.run.address_holders import Holders
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.contracts.stories import find_story
from app.views.network.consensus import build_board
from chain.simulation.commands import TakeNode
from chain.units import SECOND
from tests.helpers.runs import begin
from tests.helpers.screen_tour import MEMOS, PARTICIPANTS, STRANGER, ScreenTour, use_run_with_numbers
from tests.helpers.wallet_player import Player, play_with_coins

MAX_ROWS = 3
"""The later rows of a list are like the first."""
STORIES = ("attack-access", "attack-front-running", "auctions", "identity", "shared-house", "classroom-private")


class Copier(ScreenTour):
    """Presses ``y`` on each line that it hasn't met before."""

    def __init__(self, player: Player) -> None:
        super().__init__(player)
        self.copies: dict[object, tuple[str, str]] = {}
        """The location of each line, and what was copied."""

    async def inspect(self, location: str) -> None:
        screen = self.app.screen
        focused = screen.focused
        if screen.is_modal:
            return
        for widget in screen.query("FieldList, VirtualTable"):
            if widget in screen.focus_chain:
                await self.copy_lines(widget, location)
        screen.set_focus(focused)

    async def copy_lines(self, widget: FieldList | VirtualTable, location: str) -> None:
        cursor = widget.cursor
        if isinstance(widget, FieldList):
            lines = [(field.label.strip(), field.value) for field in widget.fields]
        else:
            lines = [("row", tuple(widget.get_row(index))) for index in range(min(widget.count, MAX_ROWS))]
        for index, line in enumerate(lines):
            if line not in self.copies:
                self.app.screen.set_focus(widget)
                widget.cursor = index
                self.app._clipboard = ""
                await self.player.press("y")
                self.app.clear_notifications()
                self.copies[line] = f"{location}, {line[0]}", self.app.clipboard
                assert self.app.clipboard or line[0] == "row" or not line[1], f"{location}: {line} copies nothing"
        widget.cursor = cursor


async def test_y_copies_nothing_that_the_program_has_shortened(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36), scenario="sandbox", views=()) as player:
        await use_run_with_numbers(player)
        own = Holders(player.app.world).write(player.app.account.address)
        copier = Copier(player)
        await copier.visit_main_screens()
        await copier.visit_details()
    copies = set(copier.copies.values())
    assert not {(location, text) for location, text in copies if "…" in text}
    assert copies >= {
        ("contracts, deployed by", own),
        ("d on a transaction, called by", own),
        ("a transaction, does", f"pay {STRANGER}"),
        ("a transaction, call", f"transfer({STRANGER}, 123 456 789 012 345 678)"),
        ("a transaction, memo", MEMOS[1]),
    }
    assert PARTICIPANTS[0] in {text for _, text in copies}
    assert {STRANGER, MEMOS[1]} <= {text for location, text in copies if location.startswith("t on a transaction")}


def list_shortened(fields: tuple[NamedValue, ...]) -> list[NamedValue]:
    return [field for field in fields if field.entity is None and "…" in (field.whole or field.value)]


def begin_with_long_names(scenario: str, seconds: int):
    simulation = begin(scenario, 1, seconds)
    for node in range(min(4, simulation.world.node_count)):
        simulation.submit(TakeNode(node, f"Maximiliane Mustermann {node}", bytes([node + 1]) * 20))
    simulation.run_until(simulation.now_us + SECOND)
    return simulation


@pytest.mark.parametrize("scenario", STORIES)
def test_a_story_copies_strangers_and_long_names_whole(scenario, monkeypatch) -> None:
    simulation = begin_with_long_names(scenario, 400)
    monkeypatch.setattr(Holders, "get", lambda _holders, _address: None)
    moments = range(0, simulation.now_us + 1, simulation.now_us // 20)
    stories = [find_story(simulation, at_us, Holders(simulation.world)) for at_us in moments]
    fields = tuple(field for story in stories for field in story.fields)
    assert any("…" in field.value for field in fields)
    assert not list_shortened(fields)


@pytest.mark.parametrize("scenario", ["classroom-pos", "bitshares", "traitors"])
def test_the_consensus_page_copies_long_names_whole(scenario) -> None:
    simulation = begin_with_long_names(scenario, 30)
    moments = range(0, simulation.now_us + 1, SECOND)
    fields = tuple(field for at_us in moments for field in build_board(simulation.world, at_us).fields)
    assert any("Maximiliane…" in field.value for field in fields)
    assert not list_shortened(fields)
