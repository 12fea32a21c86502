"""The end of a message: what to type instead."""

import shlex
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final

import click

from app.cli.slips.typed import Given
from app.cli.slips.values import find_usual_setting, get_kind, list_attacks, list_protocols, list_stored
from chain.errors import Mistake
from chain.wording import SPANS, TYPED_SPANS, join_choices, name_subject, quote_value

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
    """Return ``Did you mean a or b?``"""
    return f"Did you mean {join_choices([*alternatives])}?"


def offer_correction(given: Given) -> str:
    """Return the nearest values, or an empty string."""
    corrected = get_kind(given.context.command, given.parameter).correct(given.typed)
    return offer_values(given, corrected)


def offer_values(given: Given, values: Sequence[str]) -> str:
    """Offer values in place of a typed one, or return an empty string if there are none."""
    if not values:
        return ""
    return offer(given.write(value) if given.option else f"'{value}'" for value in values)


def give_example(given: Given) -> str:
    """Return a good value, as in ``Example: --until 30m``."""
    usual = find_usual_setting(given.typed) if given.parameter.metavar in SETTINGS and given.typed else ""
    return f"Example: {given.write(usual or get_kind(given.context.command, given.parameter).example)}"


def refuse(given: Given, label: str, mistake: Mistake) -> str:
    """Return the message about a value: with the nearest values, or else with the reason and an example."""
    if mistake.allowed in (SPANS, TYPED_SPANS) and given.typed.isdecimal():  # the reason has the nearest values
        return mistake.describe(label)
    if correction := offer_correction(given):
        return f"{label or name_subject(mistake.key)} can't be {quote_value(given.typed) or 'empty'}. {correction}"
    return f"{mistake.describe(label)} {give_example(given)}"


def explain_thing(word: str, context: click.Context) -> str:
    """Say what a name stands for and what opens it; nothing for an unknown one. The present group is tried first."""
    things = sorted(_THINGS, key=lambda thing: not f"chainroom {thing[2]}".startswith(context.command_path))
    for noun, list_known, command in things:
        if word in list_known():
            return f"That is {noun}. Try chainroom {command} {shlex.quote(word)}"
    return ""
