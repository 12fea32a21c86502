"""Drafts of lessons: each bookmark of a run becomes a step, whose button repeats the commands after it.

The template is draft.txt.
"""

import json
import re
from collections.abc import Sequence
from itertools import pairwise
from math import ceil
from pathlib import Path
from textwrap import shorten
from typing import Any, Final

import msgspec

from app.base.formatting import format_amount, plural
from app.base.text import clean_lines
from app.run.address_holders import Holders
from app.run.caption_labels import read_caption
from app.run.commands.command_words import name_command
from app.run.faults.syntax import write_fault
from app.run.sharing import write_line
from chain.errors import InvalidInput
from chain.ledger.transaction import decode_transaction
from chain.replay import Bookmark, Replay
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, TimeUs

MAX_STEPS: Final = 12
WATCHED_S: Final = 8
"""For how long a step plays, in real time, unless it is shorter than that."""
MAX_SPEED: Final = 1000
BRACES: Final = str.maketrans("{}", "()")
TITLE_LETTERS: Final = 60
TEXT_LETTERS: Final = 75
NOTE_LETTERS: Final = 390


def write_draft(replay: Replay, name: str, *, with_notes: bool) -> str:
    """Return a lesson's file from a replay that has finished, and the name of its save. Raises InvalidInput."""
    run = replay.simulation
    bookmarks = [_clean_bookmark(bookmark) for bookmark in replay.document.bookmarks]
    if not 1 <= len(bookmarks) <= MAX_STEPS:
        allowed = f"1 to {MAX_STEPS}. Choose Bookmark in the menu at the beginning of each step"
        sentence = (
            f"A draft needs 1 to {MAX_STEPS} bookmarks, not {len(bookmarks)}. "
            "Choose Bookmark in the menu at the beginning of each step."
        )
        raise InvalidInput("bookmarks", len(bookmarks), allowed, sentence=sentence)
    # A command at a bookmark belongs to the step after it.
    begins = [max(0, bookmark.time_us - 1) for bookmark in bookmarks]
    noted = [bookmark for bookmark in bookmarks if bookmark.note and with_notes]  # the file goes to students
    notes = [f"{(bookmark.time_us - begins[0]) // MINUTE}m {bookmark.note}" for bookmark in noted]
    head, step = re.split(r"(?=\n\[\[step)", Path(__file__).with_suffix(".txt").read_text(encoding="utf-8"))
    text = head.format(
        title=_quote(_shorten(name[:1].upper() + name[1:].replace("-", " "), TITLE_LETTERS) or "Draft"),
        idea=_quote(f"A run in {plural(len(bookmarks), 'step')}."),
        scenario=_quote(write_line(run, TimeUs(begins[0]))),
        notes=_quote(notes),
    )
    for bookmark, (since_us, until_us) in zip(bookmarks, pairwise([*begins, run.now_us]), strict=True):
        done = [(entry.time_us - since_us, entry.command) for entry in run.log if since_us < entry.time_us <= until_us]
        seconds = max(1, ceil((until_us - since_us) / SECOND))
        text += step.format(
            text=_quote(re.sub(r"^bookmark \d+$", "", bookmark.name)),
            task=_quote(_write_task(run.world, [command for _, command in done])),
            speed=min(MAX_SPEED, ceil(seconds / WATCHED_S)),
            actions=_quote([f"{at_us / SECOND:.1f}s {_write_action(run.world, command)}" for at_us, command in done]),
            holds=_quote(f"seconds >= {seconds}" + (" and commands > 0" if done else "")),
        )
    return text


def _write_task(world: World, commands: Sequence[c.Command]) -> str:
    if not commands:
        return "Watch what happens."
    return f"{_shorten(name_command(world, commands[0]), TITLE_LETTERS)}, and watch."


def _shorten(text: str, letters: int) -> str:
    """Return someone's text on one line, and without the braces that a lesson would fill in."""
    return shorten(clean_lines(text).translate(BRACES), letters, placeholder="…")


def _clean_bookmark(bookmark: Bookmark) -> Bookmark:
    text = _shorten(read_caption(bookmark), TEXT_LETTERS)
    return Bookmark(bookmark.time_us, text, note=_shorten(bookmark.note, NOTE_LETTERS))


def _quote(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)


def _write_action(world: World, command: c.Command) -> str:
    """Return a command as lessons write it (app/run/actions/language.py)."""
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
