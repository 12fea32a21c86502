"""Values that the program has refused, traced back to the options that they came from."""

import os
import re
from contextlib import suppress
from pathlib import Path

from app.base.formatting import to_sentence
from app.base.storage.errors import ExistingFile, ExistingSave, MissingFile, StorageError, UnknownName
from app.cli.base import HELP
from app.cli.scenario_options import SHORT_FOR
from app.cli.slips.advice import (
    SETTINGS,
    explain_split_value,
    explain_thing,
    give_example,
    offer_correction,
    offer_values,
    refuse,
)
from app.cli.slips.nearest import fold
from app.cli.slips.typed import Given, TypedLine, name_parameter
from app.cli.slips.values import correct_file, get_kind
from chain.errors import (
    ChainroomError,
    ExplainedMistake,
    InvalidInput,
    InvalidMnemonic,
    InvalidReplay,
    InvalidScenario,
    Mistake,
    ReplayDiverged,
    RuleBroken,
    describe_error,
)
from chain.wording import end_sentence


def explain_refusal(error: ChainroomError, line: TypedLine) -> str:
    """Return an error's message, with a line for each mistake. It stays as it is if nothing typed has caused it."""
    if isinstance(error, UnknownName):
        return _explain_name(error, line)
    if isinstance(error, ExistingSave) or (isinstance(error, ExistingFile) and error.is_about_file):
        return _explain_existing(error, line)
    if isinstance(error, RuleBroken):
        return f"{to_sentence(error.message).removesuffix('.')} (rule: {error.rule})."
    if isinstance(error, ReplayDiverged):
        return f"The replay {error}"
    if isinstance(error, InvalidReplay) or (isinstance(error, MissingFile) and not error.where):
        return to_sentence(str(error))
    if isinstance(error, StorageError):
        return _explain_file(error, line)
    mistakes = error.list_mistakes()
    message = describe_error(error)
    is_plain = message == "\n".join(mistake.describe() for mistake in mistakes)  # those of files have lines
    if isinstance(error, InvalidInput) and is_plain:
        return "\n".join(_explain_mistake(mistake, error, line) for mistake in mistakes)
    return message


def _explain_name(error: UnknownName, line: TypedLine) -> str:
    given = next((given for given in line.values if error.name in (given.typed, *given.typed.split(","))), None)
    if given is None:
        return str(error)
    if given.typed == HELP:
        advice = f"Try {line.context.command_path} --help"
    else:
        files = correct_file(given.typed) if os.path.splitext(given.typed)[1] else []
        advice = explain_thing(given.typed, given.context) or offer_values(given, files) or offer_correction(given)
    advice = advice or _explain_stray_word(given.typed, line)
    text = f"{error.fact}. {advice}" if advice else f"{str(error).rstrip('.')}. {give_example(given)}".rstrip()
    return f"{given.option}: {text}" if given.option else text


def _explain_stray_word(word: str, line: TypedLine) -> str:
    """Say how to keep a word in the option's value that it follows, or return an empty string."""
    for given in line.values:
        if given.option and line.list_words_after(given)[:1] == [word]:
            if " " in get_kind(given.context.command, given.parameter).example:
                return f"If it is part of {given.option}, put that value in quotes. {give_example(given)}".rstrip()
            return explain_split_value(line, 1)
    return ""


def _explain_existing(error: ExistingFile, line: TypedLine) -> str:
    if line.has_option("--force") and "--force" not in line.words:
        if not isinstance(error, ExistingSave):
            return f"{error}. Use --force to overwrite it."
        naming = "--name to choose" if line.has_option("--name") else "choose"
        return f"{error}. Use --force to replace it, or {naming} another name."
    is_typed = any(Path(given.typed).stem == Path(error.where).stem for given in line.values)
    if is_typed or isinstance(error, ExistingSave):
        return f"{error}. Choose another name."
    return f"{error}. Move or delete it first."


def _normalise(path: str | Path) -> str:
    try:
        return os.path.abspath(path)
    except OSError:  # the working folder has been deleted
        return os.path.normpath(path)


def _explain_file(error: StorageError, line: TypedLine) -> str:
    path = _normalise(error.where) if error.where else None
    given = next((given for given in line.values if given.typed and _normalise(given.typed) == path), None)
    if given is None:
        return end_sentence(str(error)) if error.is_about_file else str(error)
    text = end_sentence(f"{given.option}: {error}" if given.option else str(error))
    if not isinstance(error, MissingFile):
        return text
    if near := correct_file(given.typed):
        return f"{text} {offer_values(given, near)}"
    return f"{text} {give_example(given)}".rstrip() if given.option else text


def _explain_mistake(mistake: Mistake, error: InvalidInput, line: TypedLine) -> str:
    given = max(line.values, key=lambda given: _measure_blame(given, mistake, error), default=None)
    if given is not None and _measure_blame(given, mistake, error):
        return refuse(given, given.option, _fit_to_option(given, mistake))
    changes = [given.write(given.typed) for given in line.values if _find_key(given)]
    text = mistake.describe()
    return f"With {' '.join(changes)}: {text}" if changes and isinstance(error, InvalidScenario) else text


def _fit_to_option(given: Given, mistake: Mistake) -> Mistake:
    """Return a mistake as it reads after the name of its option. It keeps its own key if that says more."""
    if not given.option:
        return mistake
    if isinstance(mistake.value, float) and _is_same(given.typed, mistake.value):  # 30, not 30.0
        return mistake._replace(value=given.typed)
    if isinstance(mistake, ExplainedMistake) and given.parameter.metavar not in SETTINGS:
        return mistake
    is_about_key = given.parameter.metavar in SETTINGS and not _is_same(given.typed, mistake.value)
    is_plain = given.parameter.name in SHORT_FOR or _is_same(given.typed, mistake.value) or mistake.key == given.option
    if is_plain and not is_about_key:
        return mistake
    return Mistake("", mistake.describe(), mistake.value, mistake.allowed)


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
    is_part = words and re.search(rf"(?<![^\s,=])-?{words}(?![^\s,=])", text, re.IGNORECASE)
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
