"""Values that the program has refused, traced back to the options that they came from."""

import os
import re
from contextlib import suppress

from app.base.storage.errors import MissingFile, StorageError, UnknownName
from app.cli.base import HELP
from app.cli.scenario_options import SHORT_FOR
from app.cli.slips.advice import SETTINGS, explain_thing, give_example, offer, offer_correction, refuse
from app.cli.slips.nearest import fold
from app.cli.slips.typed import Given, TypedLine, name_parameter
from app.cli.slips.values import correct_file
from chain.errors import ChainroomError, InvalidInput, InvalidMnemonic, InvalidScenario, Mistake, format_value


def explain_refusal(error: ChainroomError, line: TypedLine) -> str:
    """Return an error's message, with a line for each mistake. It stays as it is if nothing typed has caused it."""
    if isinstance(error, UnknownName):
        return _explain_name(error, line)
    if isinstance(error, StorageError):
        return _explain_file(error, line)
    mistakes = error.list_mistakes()
    if isinstance(error, InvalidInput) and str(error) == "\n".join(map(str, mistakes)):  # those of files have lines
        return "\n".join(_explain_mistake(mistake, error, line) for mistake in mistakes)
    return str(error)


def _explain_name(error: UnknownName, line: TypedLine) -> str:
    given = next((given for given in line.values if error.name in (given.typed, *given.typed.split(","))), None)
    if given is None:
        return str(error)
    if given.typed == HELP:
        advice = f"Try {line.context.command_path} --help"
    else:
        advice = explain_thing(given.typed, given.context) or offer_correction(given)
    text = f"{error.fact}. {advice}" if advice else f"{str(error).rstrip('.')}. {give_example(given)}"
    return f"{given.option}: {text}" if given.option else text


def _explain_file(error: StorageError, line: TypedLine) -> str:
    path = os.path.abspath(error.where) if error.where else None
    given = next((given for given in line.values if given.typed and os.path.abspath(given.typed) == path), None)
    if given is None:
        return str(error)
    text = f"{given.option} {error}".lstrip()
    if not isinstance(error, MissingFile):
        return text
    if near := correct_file(given.typed):
        return f"{text.rstrip('.')}. {offer(map(given.write, near))}"
    return f"{text.rstrip('.')}. {give_example(given)}" if given.option else text


def _explain_mistake(mistake: Mistake, error: InvalidInput, line: TypedLine) -> str:
    given = max(line.values, key=lambda given: _measure_blame(given, mistake, error), default=None)
    if given is not None and _measure_blame(given, mistake, error):
        return refuse(given, *_label(given, mistake))
    changes = [given.write(given.typed) for given in line.values if _find_key(given)]
    return f"With {' '.join(changes)}, {mistake}" if changes and isinstance(error, InvalidScenario) else str(mistake)


def _label(given: Given, mistake: Mistake) -> tuple[str, str]:
    """Return what a message begins with, and the reason. It keeps the mistake's key if that says more."""
    if not given.option:
        return mistake.key, mistake.reason
    if isinstance(mistake.value, float) and _is_same(given.typed, mistake.value):  # 30, not 30.0
        return given.option, f"'{format_value(given.typed)}' is not allowed; allowed: {mistake.allowed}"
    is_about_key = given.parameter.metavar in SETTINGS and not _is_same(given.typed, mistake.value)
    is_plain = given.parameter.name in SHORT_FOR or _has_word(given.typed, mistake.value)
    return given.option, mistake.reason if is_plain and not is_about_key else str(mistake)


def _find_key(given: Given) -> str:
    """Return the key of the scenario that an option sets, or an empty string."""
    if given.parameter.metavar in SETTINGS:
        return given.typed.partition("=")[0].strip()
    return SHORT_FOR.get(given.parameter.name or "", "")


def _is_same(text: str, value: object) -> bool:
    with suppress(ValueError):
        return text == str(value) or (isinstance(value, float) and float(text) == value)
    return False


def _has_word(text: str, value: object) -> bool:
    """Return whether a value is the text, or one or more words of it."""
    words = re.escape(value) if isinstance(value, str) else ""
    is_part = words and re.search(rf"(?<![^\s,=]){words}(?![^\s,=])", text, re.IGNORECASE)
    return bool(is_part) or _is_same(text, value)


def _measure_blame(given: Given, mistake: Mistake, error: InvalidInput) -> int:
    """Return how sure it is that a mistake comes from a typed value; 0 if nothing says so."""
    if isinstance(error, InvalidMnemonic):
        return int(given.parameter.metavar == "PHRASE")
    key = _find_key(given)
    if key and (f"{key}.".startswith(f"{mistake.key}.") or mistake.key.startswith((f"{key}.", f"{key}["))):
        return 5
    names = {fold(name_parameter(given.parameter)), fold(given.parameter.metavar or "")}
    is_named = any(len(name) > 2 and name in fold(mistake.key) for name in names)
    if hasattr(given.parameter.type, "min") and not is_named:  # click has checked its range, so it is a coincidence
        return 0
    if _is_same(given.typed, mistake.value):
        return 4 if is_named else 3
    if _has_word(given.typed, mistake.value):
        return 2
    is_about = is_named and fold(mistake.key).startswith(tuple(names - {""}))  # such as an address's length
    return int(is_about and not isinstance(error, InvalidScenario))
