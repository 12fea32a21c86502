"""Chooses the saved run that a link goes on with, and makes it the last run, with which the program starts."""

from contextlib import suppress
from typing import Final
from urllib.parse import parse_qsl

from app.base.storage.save_names import LAST
from app.base.storage.saves import SaveDocument, Saves
from app.course.homework.links import read_assignment
from app.course.saving import resume_lesson
from app.run.saves.last_run import choose_own, save_killed
from app.run.saves.states import find_own, find_state, list_states
from app.run.work import holds_work
from chain.errors import ChainroomError
from chain.scenario import convert_scenario

PROGRAM: Final = "program"
"""URL fragment that continues the visitor's own run."""
PAY_SOMEONE: Final = {"scenario": "classroom", "view": "pay"}
"""The link of that name. Its scenario is only for a visitor who has no network yet."""


def choose_last_run(saves: Saves, target: str, run_id: str, *, is_resumed: bool) -> bool:
    """Make the run that a link continues the last one. Return False if the link opens a new run instead.

    ``run_id`` is the run that this entry of the browser's history has shown, if any.
    """
    entry = dict(parse_qsl(target))
    if "lesson" in entry:
        with suppress(ChainroomError):  # the program reports what can't be read
            return resume_lesson(saves, *read_assignment(target))
        return False
    with suppress(ChainroomError):  # the program reports that too, and recovers what it can
        if entry == PAY_SOMEONE:
            return _choose_network(saves)
        if target != PROGRAM:
            return bool(run_id) and _choose_shown(saves, run_id)
        if not is_resumed:
            choose_own(saves)
    return True


def _choose_network(saves: Saves) -> bool:
    save_killed(saves)
    own = find_own(list_states(saves))
    if own is None or _is_idle(own.document):
        return False
    choose_own(saves)
    return True


def _is_idle(document: SaveDocument) -> bool:
    """Return whether a network was only looked at, and has nobody who pays. Its faucet might never deliver."""
    if holds_work(document):
        return False
    return not convert_scenario(document["scenario"], document["rules_version"]).traffic.rate_per_s


def _choose_shown(saves: Saves, run_id: str) -> bool:
    save_killed(saves)
    shown = find_state(list_states(saves), run_id)
    if shown is None:
        return False
    if shown.tag.is_visit:  # an earlier visit might lead home to a network that she has left since
        return shown.entry.name == LAST
    choose_own(saves, run_id)
    return True
