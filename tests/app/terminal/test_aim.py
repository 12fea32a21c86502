"""In every live list, a menu's entries concern the item that it named, although blocks and a reorganisation arrive."""

import importlib
import os
import pkgutil
from contextlib import asynccontextmanager
from random import Random
from typing import NamedTuple

import pytest
from textual import events

import app.terminal
from app.base.formatting import format_clock_seconds
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.blocks.index import get_including_block
from app.run.faults.healing import can_heal, heal
from app.run.saves.starting import read_shipped_scenario
from app.terminal.shell.menu import MenuScreen, iter_entries
from app.terminal.timeline.locations import get_stage
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import LASTING
from app.terminal.widgets.timeline import Timeline
from app.views.explorer.pages import get_copy_text
from chain.scenario import apply_settings
from chain.simulation import commands
from chain.simulation.reorgs import find_reorgs
from chain.units import COIN
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import get_text
from tests.helpers.wallet_player import PASSWORD, PHRASE

pytestmark = pytest.mark.crossing
SEEDS = range(5 if os.environ.get("CHAINROOM_FULL") else 1)
SMALL = ("network.nodes=6", "traffic.rate_per_s=0.4", "traffic.people=6")
CUT_OFF = (0, 1)
STILL = {"Gallery", "ContractCards", "LibraryList", "FeePicker", "LinePicker", "FigureRows", "PaymentRows"}
"""Lists whose lines don't change while the run goes on, and base classes."""


class Stop(NamedTuple):
    """A screen, with the classes of its lists."""

    keys: tuple[str, ...]
    classes: set[str]
    scenario: str = "sandbox"


STOPS = {
    "network": Stop(("1",), {"NodePanel"}),
    "node": Stop(("1", "enter"), {"NodePanel", "VirtualTable"}),
    "chain": Stop(("2",), {"FieldList", "VirtualTable", "MerkleTree"}),
    "mining": Stop(("2", "w"), {"MinerList"}),
    "wallet": Stop(("3",), {"PaymentHistory"}),
    "transaction": Stop(("3", "enter"), {"Timeline"}),
    "mempool": Stop(("4",), {"BidQueue", "VirtualTable"}),
    "contracts": Stop(("5",), {"AboutPanel", "VirtualTable"}, "exchange-pool"),
}


def list_subclasses(kind):
    return {name for child in kind.__subclasses__() for name in (child, *list_subclasses(child))}


@pytest.mark.quick
def test_the_stops_have_every_class_of_list():
    for module in pkgutil.walk_packages(app.terminal.__path__, "app.terminal."):
        if not module.name.endswith("unix_driver"):  # Windows can't import it
            importlib.import_module(module.name)
    classes = {kind.__name__ for kind in list_subclasses(LinesWidget) if kind.__module__.startswith("app.")}
    assert classes - STILL <= {name for stop in STOPS.values() for name in stop.classes}


class Reader:
    """A user who opens the menu, and reads it for half a minute."""

    def __init__(self, program, pilot, stop, seed):
        self.app = program
        self.pilot = pilot
        self.stop = stop
        self.luck = Random(seed)

    async def arrive(self):
        """Go to the stop, in a split network with a payment on its weaker side."""
        program = self.app
        program.action_go("network")
        if not can_heal(program.run_shown):
            program.submit(commands.Partition((CUT_OFF,)))
        program.submit(commands.RequestCoins(0, program.account.address, COIN))
        program.play(1)
        program.submit(commands.MineBlock(0))
        program.play(4)
        for strip in program.home.query(BlockStrip):
            strip.chosen = None
        await self.pilot.press(*self.stop.keys)

    async def read(self):
        """Let the stronger side make blocks, and heal the split."""
        program = self.app
        for _ in range(3):
            program.submit(commands.MineBlock(5))
            program.play(1)
        heal(program.run_shown)
        program.submit(commands.RequestCoins(0, program.account.address, COIN))
        program.play(6)
        await self.pilot.pause()

    async def enter(self, lines):
        """Bring a list into view, and focus it. Return whether it has a line."""
        stage = get_stage(self.app)
        for index, panel in enumerate(stage._there if hasattr(stage, "get_panels") else ()):
            if panel.widget in lines.ancestors_with_self:
                stage.open_tab(index)
                self.app.show()
        await self.pilot.pause()
        lines.focus()
        await self.pilot.pause()
        for _ in range(10 if lines.has_focus and isinstance(lines, LinesWidget) else 0):
            if not lines.count:  # such as the transactions of an empty block
                self.app.submit(commands.MineBlock(5))
                self.app.play(5)
        return lines.has_focus and bool(lines.region) and (isinstance(lines, BlockStrip) or lines.count > 0)

    async def choose_item(self, lines):
        """Choose a line, or leave the cursor where the list has put it."""
        if isinstance(lines, BlockStrip):
            await self.pilot.press(*self.luck.choice((["end"], ["end", "left"])))
        elif self.luck.random() < 0.6 or isinstance(lines, FieldList | Timeline):
            rows = self.luck.sample(range(min(lines.count, 20)), min(lines.count, 20))
            for row in rows:  # the first that has an entity
                lines.choose(row)
                if find_lines_entity(self.app, lines) is not None:
                    break
        else:
            lines.forget_selection()
        await self.pilot.pause()

    async def open_menu(self):
        """Return the entries that concern the item, by title."""
        await self.pilot.press("f10")
        assert isinstance(self.app.screen, MenuScreen)
        page = next(entry for entry in iter_entries(self.app.screen._menu) if entry.title == "On this page")
        return [entry.title for entry in page.group if entry.title in CHECKS and not entry.obstacle]

    async def use(self, title):
        self.app.post_message(events.Paste(title))
        await self.pilot.pause()
        assert self.app.screen.entries[0].title == title
        self.app.clear_notifications()
        self.app.notices = ()
        await self.pilot.press("enter")


def get_block_of(program, item):
    if item.kind == "block":
        return item.key
    block = get_including_block(program.world, program.world.transactions.get(item.key), program.run_shown.cursor_us)
    return block and block.hash


def check_opened(program, item):
    screen = program.screen
    assert screen is not program.home, f"nothing has opened for {item}"
    if screen.is_modal:  # an explanation of the line
        return
    if item.kind == "node":
        assert screen.node == item.key
    else:
        assert item in (getattr(screen, "_entity", None), screen.get_subject())


def check_copied(program, item):
    holders = program.wallets.get_holders(program.world)
    text, _ = get_copy_text(program.run_shown.simulation, holders, item, program.run_shown.cursor_us)
    assert program.clipboard == text


def check_followed(program, item):
    assert program.screen.traveller.signed.id == item.key


def check_proved(program, item):
    assert program.screen._entity == item or item.kind not in ("transaction", "address")


def check_tampered(program, item):
    if item.kind not in ("block", "transaction"):
        return
    if type(program.screen).__name__ != "TamperPage":
        assert get_block_of(program, item) is None or "genesis" in program.notices[-1]
    else:
        assert item.key in (program.screen._block, program.screen._payment)


def check_debugged(program, item):
    if item.kind != "transaction":
        return
    if type(program.screen).__name__ == "DebuggerScreen":
        assert program.screen.get_subject() == item
    else:
        assert get_block_of(program, item) is None or "No code ran" in program.notices[-1]


def check_labelled(program, item):
    if item.kind == "transaction":
        sent_us = program.world.transactions.get(item.key).submitted_us
        assert f"sent at {format_clock_seconds(sent_us)}" in get_text(program)


CHECKS = {
    "Open": check_opened,
    "Copy": check_copied,
    "Follow the payment": check_followed,
    "Proof": check_proved,
    "Tamper": check_tampered,
    "Debug": check_debugged,
    "Label": check_labelled,
}
"""The entries that leave the run as it is. test_slow_reading.py has those that change it."""
OF_LINE = ("Open", "Copy")
"""On a line without an entity, these explain the line or copy its value."""


@asynccontextmanager
async def start_reader(still_app, home, stop, seed):
    keystore = Keystore(home / "wallet.json", cost=CHEAPEST)
    keystore.create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    scenario = read_shipped_scenario(stop.scenario)
    program = still_app(
        scenario=apply_settings(scenario, SMALL if stop.scenario == "sandbox" else SMALL[:1]), seed=seed
    )
    program.keystore = keystore
    async with program.run_test(size=(100, 30), notifications=True) as pilot:
        await program.wait_for_run()
        program.play(150)
        yield Reader(program, pilot, stop, seed)


async def try_entries(reader, position):
    """Use the entries of one of a stop's lists, each in a menu of its own. Return the list's class if there was any."""
    program = reader.app
    used = set()
    while True:
        lines = list_lists(program)[position]
        if not await reader.enter(lines):
            break
        await reader.choose_item(lines)
        item = program.screen.get_focused_entity()
        is_of_line = find_lines_entity(program, lines) is not None
        titles = [title for title in await reader.open_menu() if title not in used]
        titles = [title for title in titles if is_of_line or title not in OF_LINE]
        if item is None or not titles:
            await reader.pilot.press("escape")
            break
        used.add(titles[0])
        await reader.read()
        await reader.use(titles[0])
        CHECKS[titles[0]](program, item)
        await reader.arrive()
        if len(titles) == 1:
            break
    return {type(lines).__name__} if used else set()


def find_lines_entity(program, lines):
    if isinstance(lines, FieldList):
        return lines.fields[lines.cursor].entity
    return get_stage(program).get_chosen()[0]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("name", STOPS)
async def test_each_entry_concerns_the_item_that_the_menu_named(still_app, tmp_path, name, seed):
    stop = STOPS[name]
    tried = set()
    async with start_reader(still_app, tmp_path, stop, seed) as reader:
        program = reader.app
        await reader.arrive()
        for position in range(len(list_lists(program))):
            tried |= await try_entries(reader, position)
        assert find_reorgs(program.world)
    assert tried >= stop.classes


def list_lists(program):
    return [
        part
        for part in get_stage(program).query("*")
        if isinstance(part, LinesWidget | BlockStrip) and part.can_focus and not part.has_class(LASTING)
    ]
