"""Drafts of lessons: each bookmark of a run becomes a step, and the commands after it become the step's solution.

The template is draft.txt, with ``TODO`` for what only the author can write.
"""

import json
import re
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import Any, Final

import msgspec

from app.commands import name_key
from app.formatting import format_amount
from app.lab.attacks import NETWORK_ATTACKS
from app.lessons.goals import GOALS, Goal, evaluate_goal
from app.run.address_holders import Holders
from app.run.faults import write_fault
from app.run.sharing import write_line
from app.widgets.text import clean_lines
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.transaction import decode_transaction
from chain.replay import Bookmark, Replay
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, TimeUs

MAX_STEPS: Final = 6
USUAL: Final[tuple[Goal, ...]] = (
    *({"is": "attack", "name": attack.name} for attack in NETWORK_ATTACKS),
    *({"is": goal} for goal in GOALS if goal != "event"),
    {"is": "payment", "faucet": 1},
    {"is": "payment", "blocks": 6},
)


def write_draft(replay: Replay) -> str:
    """Return a draft of a lesson's file from a replay that has finished. Raises InvalidInput."""
    run = replay.simulation
    marks = [_clean_bookmark(mark) for mark in replay.document.bookmarks]
    if not 1 <= len(marks) <= MAX_STEPS:
        raise InvalidInput(
            "bookmarks", len(marks), f"1 to {MAX_STEPS}. Press {name_key('run.bookmark')} at the beginning of each step"
        )
    times = [*(mark.time_us for mark in marks), run.now_us]
    notes = [f"{(mark.time_us - times[0]) // MINUTE}m {mark.note or 'TODO: what to ask or say'}" for mark in marks]
    head, step = re.split(r"(?=\n\[\[step)", Path(__file__).with_suffix(".txt").read_text(encoding="utf-8"))
    text = head.format(scenario=_quote(write_line(run, times[0])), notes=_quote(notes))
    for mark, (since_us, until_us) in zip(marks, pairwise(times), strict=True):
        done = [entry for entry in run.log if since_us <= entry.time_us < until_us]
        show = [
            f"{(entry.time_us - since_us) / SECOND:.1f}s {_write_action(run.world, entry.command)}" for entry in done
        ]
        name = re.sub(r"^bookmark \d+$", "TODO: what the student sees", mark.name)
        text += step.format(text=_quote(name), goal=_find_goal(run.world, since_us, until_us), show=_quote(show))
    return text


def _clean_bookmark(mark: Bookmark) -> Bookmark:
    return Bookmark(mark.time_us, clean_lines(mark.name), note=clean_lines(mark.note))


def _quote(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)


def _find_goal(world: World, since_us: TimeUs, until_us: TimeUs) -> str:
    """Return the first goal reached within a span. Commands issued at a bookmark count as after it."""
    before_us = TimeUs(max(0, since_us - 1))
    end_us = TimeUs(until_us - 1)
    for goal in USUAL:
        with suppress(ChainroomError, StopIteration):  # some need parameters
            if not evaluate_goal(goal, world, since_us, before_us) and evaluate_goal(goal, world, since_us, end_us):
                return ", ".join(f"{key} = {_quote(value)}" for key, value in goal.items())
    return 'is = "event", text = "TODO: the goal"'


def _write_action(world: World, command: c.Command) -> str:
    """Return a command as lessons write it (app/actions/language.py)."""
    if isinstance(command, c.Fault):
        return write_fault(command)
    if isinstance(command, c.RequestCoins):
        return "faucet"
    if isinstance(command, c.SubmitTransaction):
        for payment in decode_transaction(command.transaction).transaction.action.get_payments()[:1]:
            if re.fullmatch(r"\w+", name := Holders(world).describe(payment.recipient)):
                return f"pay {''.join(format_amount(payment.amount, world.setup.ledger).split())} to {name}"
    fields: dict[str, Any] = msgspec.to_builtins(command)
    return " ".join([fields.pop("command"), *(f"{key}={value}" for key, value in fields.items())])
