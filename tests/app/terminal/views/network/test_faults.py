"""The fault dialogs, as users operate them: a verb, then whom, with a preview."""

import pytest
from textual.widgets import OptionList

from app.run.faults.syntax import list_faults, write_fault
from app.run.new_run import set_protocol
from app.run.saves.starting import read_shipped_scenario
from chain.simulation.faults import get_name

VIEWS = ("network",)
RAFT = set_protocol(read_shipped_scenario("sandbox"), "raft")


def read(app):
    return " ".join(app.get_text().replace("│", " ").replace("▎", " ").split())


def list_titles(app):
    return [choice.title for choice in app.screen.find("")]


def list_started(app):
    return [write_fault(fault.command) for fault in app.world.faults]


async def test_a_verb_and_then_whom_start_a_fault_whose_preview_is_true(start_still):
    async with start_still((80, 24), 5, RAFT) as (app, pilot):
        await pilot.press("f")
        assert len(list_titles(app)) == 6
        await pilot.press("enter")
        assert "Cut off: which nodes?" in read(app)
        assert list_titles(app)[:2] == ["n00", "Half of the nodes"]
        await pilot.press(*"half")
        assert read(app).count("others are waiting with 6 of 12 members.") == 2
        await pilot.press("enter")
        assert list_started(app) == ["partition half"]
        await pilot.press("c")
        assert read(app).count("others are waiting with 6 of 12 members.") == 2
        await pilot.press("f")
        assert list_titles(app)[:3] == ["Heal partition half", "Heal everything", "Cut off"]


@pytest.mark.parametrize(
    ("fault", "preview"),
    [("stop half", "and 7 must vote. The chain will halt."), ("stop all", "No node is running. The chain will halt.")],
)
async def test_a_preview_does_not_say_that_the_chain_has_already_halted(start_still, fault, preview):
    async with start_still((80, 24), 5, RAFT) as (app, pilot):
        await pilot.press("f", *fault)
        assert preview in read(app)


async def test_nodes_can_be_typed_in_either_list_and_escape_leads_back(start_still):
    async with start_still((80, 24), 5, RAFT) as (app, pilot):
        await pilot.press("f", *"partition n00 n01")
        assert "n00 and n01 are waiting with 2 of 12 members." in read(app)
        await pilot.press("enter", "f", *"slow", "enter", "escape")
        assert "Start or heal a fault" in read(app)
        await pilot.press(*"stop", "enter", *"n04 n05 for 1m", "enter")
        assert list_started(app) == ["partition n00 n01", "stop n04 n05 for 1m"]


async def test_every_kind_of_fault_can_be_reached_without_typing(start_still):
    async with start_still((80, 24), 5, set_protocol(RAFT, "tendermint")) as (app, pilot):
        await pilot.press("f")
        notes = [choice.note for choice in app.screen.find("")]
        await pilot.press("end", "enter")
        notes += [choice.note for choice in app.screen.find("")]
        assert {note.partition(":")[0] for note in notes} >= set(map(get_name, list_faults(app.world, 0)))
        await pilot.press("enter", "enter")
        assert list_started(app) == ["crash n00"]
        assert not app.screen.query(OptionList)
