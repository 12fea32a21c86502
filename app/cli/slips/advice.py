"""The end of a message: what to type instead."""

import shlex
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final

import click

from app.cli.base import get_state
from app.cli.slips.settings import find_usual_setting
from app.cli.slips.typed import Given, TypedLine
from app.cli.slips.values import get_kind, list_attacks, list_protocols, list_stored
from chain.errors import Mistake
from chain.wording import SPANS, TYPED_SPANS, join_choices, quote_value

_THINGS: Final[Sequence[tuple[str, Callable[[], Iterable[str]], str]]] = (
    ("a scenario", partial(list_stored, "scenario"), "play"),
    ("a saved run", partial(list_stored, "save"), "play"),
    ("a lesson", partial(list_stored, "lesson"), "lesson start"),
    ("a protocol", list_protocols, "--consensus"),
    ("an attack", list_attacks, "lab attack run"),
)
"""Kinds of names, each with the command that takes it."""
_VARIATION: Final = "A.B=1,2,4"
SETTINGS: Final = ("A.B=VALUE", _VARIATION)
"""The placeholders of options that set keys."""


def offer(alternatives: Iterable[str]) -> str:
    """Return ``Did you mean a or b?``"""
    return f"Did you mean {join_choices([*alternatives])}?"


def offer_correction(given: Given) -> str:
    """Return the nearest values, or an empty string."""
    kind = get_kind(given.context.command, given.parameter)
    if kind.accepts and kind.accepts(given.typed):
        return ""
    return _offer_repetition(given, given.typed) or offer_values(given, kind.correct(given.typed))


def _offer_repetition(given: Given, text: str) -> str:
    """Offer to give the values in a text one by one, or return an empty string."""
    values = get_kind(given.context.command, given.parameter).split(text) if given.is_repeatable() else []
    return offer([" ".join(map(given.write, values))]) if values else ""


def explain_split_value(line: TypedLine, most: int) -> str:
    """Say how to write a value that has run on into ``most`` further words; nothing if no value has."""
    for given in (given for given in line.values if given.option):
        kind = get_kind(given.context.command, given.parameter)
        following = line.list_words_after(given)[:most]
        for count in range(len(following), 0, -1):
            words = [given.typed, *following[:count]]
            text = " ".join(words)
            if advice := _offer_repetition(given, text):
                return f"{given.option} takes one value at a time. {advice}"
            spellings = [*kind.correct(text), text]
            joined = [value for value in spellings if value not in words and kind.accepts and kind.accepts(value)]
            if advice := offer_values(given, joined[:1]):
                return f"{given.option} takes its value as one word. {advice}"
    return ""


def offer_values(given: Given, values: Sequence[str]) -> str:
    """Offer values in place of a typed one, or return an empty string if there are none."""
    if not values:
        return ""
    return offer(given.write(value) if given.option else f"'{value}'" for value in values)


def give_example(given: Given) -> str:
    """Return a good value, as in ``Example: --until 30m``; nothing if that is the value which has been refused."""
    metavar = given.parameter.metavar
    usual = find_usual_setting(given.typed, has_several=metavar == _VARIATION) if metavar in SETTINGS else ""
    example = usual or get_kind(given.context.command, given.parameter).example
    return "" if example == given.typed else f"Example: {given.write(example)}"


def refuse(given: Given, label: str, mistake: Mistake) -> str:
    """Return the message about a value: with the nearest values, or else with the reason and an example."""
    is_span = mistake.allowed in (SPANS, TYPED_SPANS)
    if is_span and given.typed.isdecimal():  # the reason has the nearest values
        return mistake.describe(label)
    if correction := offer_correction(given):
        lacks_unit = is_span and str(mistake.value).replace(".", "", 1).isdecimal()
        if lacks_unit and len(given.typed.split()) > 2:  # among many words, the correction is easy to miss
            return f"{mistake.describe(label)} {correction}"
        return f"{label or mistake.subject} can't be {quote_value(given.typed) or 'empty'}. {correction}"
    if get_kind(given.context.command, given.parameter).is_own_name:
        return mistake.describe(label)
    return f"{mistake.describe(label)} {give_example(given)}".rstrip()


def explain_thing(word: str, context: click.Context) -> str:
    """Say what a name stands for and what opens it; nothing for an unknown one. The present group is tried first."""
    things = sorted(_THINGS, key=lambda thing: not f"chainroom {thing[2]}".startswith(context.command_path))
    for noun, list_known, command in things:
        if word in list_known():
            folder = get_state().saves
            words = [word, "--saves", str(folder)] if folder and word in list_stored("save") else [word]
            return f"That is {noun}. Try chainroom {command} {shlex.join(words)}"
    return ""
