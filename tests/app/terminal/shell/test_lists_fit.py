"""The lines of the program's own lists of choices fit a window of 80 columns."""

import pytest
from textual.widgets import OptionList

from app.base.storage.paths import get_shipped_saves
from app.run.contracts.contracts import get_library
from app.run.new_run import set_protocol
from app.run.protocols.presentation import rank_protocols
from app.run.saves.briefs import RECORDING_BRIEFS, SCENARIO_BRIEFS
from app.run.saves.starting import list_scenarios, read_shipped_scenario
from app.terminal.shell.dialogs import ChoiceDialog
from app.views.contracts.briefs import CONTRACT_BRIEFS
from chain.scenario import build

LISTS = "run.switch go.attack do.fault run.open go.lesson go.real contracts.search app.theme app.manual"


def find_cut(app):
    """The lines of the open list, also those out of sight, that aren't painted in full."""
    dialog = app.screen
    assert isinstance(dialog, ChoiceDialog)
    options = dialog.query_one(OptionList)
    width = options.scrollable_content_region.width
    lines = {option.id: option.prompt for option in options.options}
    return [
        f"{choice.title}  {choice.note}"
        for choice in dialog.find("")
        if choice.key and (lines[choice.key].cell_length > width or choice.title not in lines[choice.key].plain)
    ]


async def open_list(app, pilot, *commands):
    app.action_go("network")
    for command in commands:
        await app.run_command(command)
        await pilot.pause()


async def test_no_line_is_cut(start_still):
    async with start_still((80, 24), 5, "sandbox") as (app, pilot):
        cut = []
        for command in LISTS.split():
            await open_list(app, pilot, command)
            cut += find_cut(app)
        assert cut == []


@pytest.mark.parametrize("protocol", rank_protocols())
async def test_no_line_that_depends_on_the_protocol_is_cut(start_still, protocol):
    run = build(set_protocol(read_shipped_scenario("classroom"), protocol), 7)
    async with start_still((80, 24), 1, views=("network",), run=run) as (app, pilot):
        cut = []
        for commands in ("run.switch", "go.attack", "do.fault", "go.consensus consensus.change"):
            await open_list(app, pilot, *commands.split())
            cut += find_cut(app)
        assert cut == []


async def test_enter_tries_tendermint_and_the_preview_says_more(start_still):
    async with start_still((80, 24), 1, views=("network",)) as (app, pilot):
        await open_list(app, pilot, "run.switch")
        assert "votes · final at once" in app.get_text()
        assert "Tendermint: It suits companies" in app.get_text()
        await pilot.press("enter")
        await app.wait_until(lambda: "Go on with" in app.get_text())
        assert "Tendermint" in app.get_text().splitlines()[0]


def test_briefs_describe_what_is_shipped():
    assert SCENARIO_BRIEFS.keys() <= {*list_scenarios()}
    assert RECORDING_BRIEFS.keys() == {path.stem for path in get_shipped_saves().glob("*.json")}
    assert CONTRACT_BRIEFS.keys() <= {*get_library().get_names()}
