"""A user does a week's work in one home, and nothing is lost. tests/helpers/week has her acts and the laws."""

import inspect
import os
from importlib import import_module
from traceback import walk_stack

import pytest

from app.run import destroying
from tests.helpers.week import reach
from tests.helpers.week.ways import UNPLAYED_CALLS
from tests.helpers.week.week import ACTS, begin_week

pytestmark = [pytest.mark.crossing, pytest.mark.e2e, pytest.mark.needs("file modes")]

SEEDS, STEPS = (50, 100) if os.environ.get("CHAINROOM_FULL") else (2, 60)
EVERYTHING = """
    open_window save kill_window delete_save_by_command

    open_window start_network write_caption save edit_listed_caption export_open_run delete_listed_caption
    write_caption save_again branch go_to_future go_to_future rename_run
    undo_payment delete_run present write_caption remove_caption go_back take_lesson go_back
    rename_save pay_by_command export_save import_over_save save_by_command export_over_files
    start_network continue_run rename_run try_protocol start_network pay delete_run delete_save
    save protect_save present adopt kill_window

    serve_new_class count_hands begin_plan stop_server develop serve_latest_class quiz poll name_class serve_open_class
    see_student_leave kill_server serve_latest_class see_student_return turn_class_back revert_class reset_class
    open_window let_others_join stop_hosting quit_window
    press_next press_back jump_in_plan start_class_lesson retry_class_step end_class_lesson
    stop_server resume_class stop_server

    open_window start_network let_others_join quiz save remove_student stop_hosting present_latest join_and_go_back
    branch keep_later_network take_class_back open_window change_window quit_window quit_window
    serve_named_save export_class delete_class import_save begin_another_class stop_server

    retry_on_page learn_in_two_tabs export_archive resume_lesson_by_command play_save kill_window import_tab_archive
    delete_automatic_save_by_command delete_wallet_by_command write_over_lesson_file

    open_window start_network pay quit_window export_archive open_window pay quit_window import_tab_archive
    open_window present go_back quit_window
"""
"""A week in which she does each thing at least once. Her dice choose with which run, save or class."""


@pytest.mark.parametrize("seed", range(SEEDS))
async def test_nothing_is_lost_and_the_way_back_leads_to_her_own_run(tmp_path, monkeypatch, seed):
    async with begin_week(seed, tmp_path, monkeypatch) as user:
        for _ in range(STEPS):
            await user.perform(user.choose())


async def test_one_week_has_every_act_every_request_and_every_call_that_destroys(tmp_path, monkeypatch):
    calls, requests = watch_destroying(monkeypatch)
    async with begin_week(0, tmp_path, monkeypatch) as user:
        for name in EVERYTHING.split():
            await user.perform(name)
    assert not ACTS.keys() - user.performed.keys()
    unplayed = {destroying.Request.DELETE}  # she deletes a class only in a server, which has closed its journal by then
    assert not {*destroying.Request} - requests - unplayed
    assert not {call for call in reach.list_calls() - calls if str(call[0]) not in UNPLAYED_CALLS}


def watch_destroying(monkeypatch):
    """Return the sets that collect who calls which function of the module, and on which requests."""
    known = reach.list_calls()
    calls = set()
    requests = set()

    def watch(function):
        def watched(*arguments, **details):
            stack = ((locate(frame), function.__name__) for frame, _ in walk_stack(inspect.currentframe()))
            calls.add(next((call for call in stack if call in known), None))  # it may have been passed on
            requests.update(argument for argument in arguments if isinstance(argument, destroying.Request))
            return function(*arguments, **details)

        return watched

    modules = {import_module(f"app.{caller.module}") for caller, _ in known}
    for name in {name for _, name in known}:
        function = getattr(destroying, name)
        for module in (destroying, *modules):
            if getattr(module, name, None) is function:
                monkeypatch.setattr(module, name, watch(function))
    return calls, requests


def locate(frame):
    module = frame.f_globals.get("__name__", "").removeprefix("app.")
    return reach.Function(module, frame.f_code.co_qualname.partition(".<")[0])
