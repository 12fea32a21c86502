"""The end of a message: what to type instead."""

import shlex
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final

import click

from app.cli.slips.typed import Given
from app.cli.slips.values import find_usual_setting, get_kind, list_attacks, list_protocols, list_stored
from chain.errors import format_value

_THINGS: Final[Sequence[tuple[str, Callable[[], Iterable[str]], str]]] = (
    ("a scenario", partial(list_stored, "scenario"), "play"),
    ("a saved run", partial(list_stored, "save"), "play"),
    ("a lesson", partial(list_stored, "lesson"), "lesson start"),
    ("a protocol", list_protocols, "--consensus"),
    ("an attack", list_attacks, "lab attack run"),
)
"""Kinds of names, each with the command that takes it."""
SETTINGS: Final = ("A.B=VALUE", "A.B=1,2,4")
"""The placeholders of options that set keys."""


def offer(alternatives: Iterable[str]) -> str:
    """Return ``Try a or b``."""
    return f"Try {' or '.join(alternatives)}"


def offer_correction(given: Given) -> str:
    """Return the nearest values, or an empty string."""
    corrected = get_kind(given.context.command, given.parameter).correct(given.typed)
    return offer(map(given.write, corrected)) if corrected else ""


def give_example(given: Given) -> str:
    """Return a good value, as in ``Example: --until 30m``."""
    usual = find_usual_setting(given.typed) if given.parameter.metavar in SETTINGS and given.typed else ""
    return f"Example: {given.write(usual or get_kind(given.context.command, given.parameter).example)}"


def refuse(given: Given, label: str, reason: str) -> str:
    """Return the message about a value: with the nearest values, or else with the reason and an example."""
    if correction := offer_correction(given):
        return f"{label}: '{format_value(given.typed)}' is not allowed. {correction}"
    return f"{label}: {reason.rstrip('.')}. {give_example(given)}"


def explain_thing(word: str, context: click.Context) -> str:
    """Say what a name stands for and what opens it; nothing for an unknown one. The present group is tried first."""
    things = sorted(_THINGS, key=lambda thing: not f"chainroom {thing[2]}".startswith(context.command_path))
    for noun, list_known, command in things:
        if word in list_known():
            return f"That is {noun}. Try chainroom {command} {shlex.quote(word)}"
    return ""
