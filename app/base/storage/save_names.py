"""The names of saves: which are valid, which are reserved, and which the program gives by itself.

A valid name is a safe file name on every system, and can't refer to another directory.
"""

import re
import unicodedata
from pathlib import Path
from urllib.parse import unquote

from app.base.storage.errors import ExistingFile
from app.base.storage.file_names import remove_suffix
from chain.characters import is_unassigned
from chain.errors import InvalidInput, format_value

SUFFIX = ".json"
NAME_LIMIT = 64
LAST = "last"
"""Name of the most recently open run."""
BEFORE = "before"
"""Alias for the latest replaced run, unless a save has this name."""
_LEFT_AT = re.compile(r" (\d{4}-\d\d-\d\d \d\d\.\d\d( \d+)?$|\d\d? [A-Z][a-z]{2}( \d\d\.\d\d( \d+)?)?, )")
"""The time in the names of replaced runs, at which they were left."""
_DONE = re.compile(r"\d.*|only.*|")
"""What follows that time. A long name is cut off."""
_STEM_LIMIT = NAME_LIMIT - 24
FUTURE = " future "
"""Stands before the number in the names of futures that were left."""
_RESERVED = {"con", "prn", "aux", "nul", *(f"{port}{number}" for port in ("com", "lpt") for number in range(10))}
_MARKS = " -_.,"
_ALLOWED = f"1 to {NAME_LIMIT} letters, digits, spaces, '-', '_', ',' or '.', beginning with a letter or digit"


def check_name(name: str, *, is_stored: bool = False) -> str:
    """Return the normalized name of a save. Raises InvalidInput if it is not a safe file name.

    A stored name may have letters that only a later Python knows.
    """
    name = unicodedata.normalize("NFC", name).removesuffix(SUFFIX)
    letters = {letter for letter in name if letter.isalnum() or (is_stored and is_unassigned(letter))}
    is_plain = {*name} <= {*letters, *_MARKS}
    is_short = len(name) <= NAME_LIMIT and len(name.encode("utf-8", "replace")) <= 3 * NAME_LIMIT
    if not (name and is_plain and is_short and name[0] in letters and name[-1] not in " .,"):
        raise InvalidInput("name of a save", name, _ALLOWED, sentence=_explain_name(name))
    if name.partition(".")[0].lower() in _RESERVED:
        sentence = f"The name '{format_value(name)}' is reserved by an operating system. Choose another name."
        raise InvalidInput(
            "name of a save", name, "any name that is not reserved by an operating system", sentence=sentence
        )
    return name


def _explain_name(name: str) -> str:
    if wrong := [letter for letter in name if not (letter.isalnum() or letter in _MARKS)]:
        shown = "an apostrophe" if wrong[0] in "'’" else f"'{format_value(wrong[0])}'"
        advice = "Use letters, digits, spaces, hyphens, underscores, commas or full stops."
        return f"A save's name can't contain {shown}. {advice}"
    if not name[:1].isalnum():
        return "A save's name must begin with a letter or digit."
    if name[-1] in " .,":
        return "A save's name can't end with a space, a comma or a full stop."
    return f"This name is too long. A save's name can have at most {NAME_LIMIT} characters."


def means_last(name: str) -> bool:
    """Return whether a save of this name could be the last run's file. Many file systems ignore case."""
    return remove_suffix(name, SUFFIX).casefold() == LAST


def check_lasting_name(name: str, *, is_stored: bool = False) -> str:
    """Like ``check_name``, for a save that the next run must not replace."""
    name = check_name(name, is_stored=is_stored)
    if means_last(name):
        raise ExistingFile(f"“{LAST}” always means the last run, which the next run replaces. Choose another name.")
    return name


def fit_name(text: str) -> str:
    """Return the valid name of a save that is nearest to any text: ``Ana's run (1)`` becomes ``Anas run 1``."""
    if is_name(text):
        return text
    letters = unicodedata.normalize("NFC", unquote(text))
    letters = "".join(letter for letter in letters if letter not in "'’" and unicodedata.category(letter)[0] != "M")
    words = re.findall(r"[\w,.-]+", letters.replace(SUFFIX, " json"))
    name = " ".join(words).lstrip(" -_.,") or "run"
    if name.partition(".")[0].lower().rstrip(" ,") in _RESERVED:
        name = f"run {name}"
    name = name[:NAME_LIMIT].encode()[: 3 * NAME_LIMIT - 8].decode(errors="ignore")  # with room for a number
    return unicodedata.normalize("NFC", name).rstrip(" .,")


def keep_name(text: str) -> str:
    """Like ``fit_name``, for a stored name."""
    return text if is_name(text, is_stored=True) else fit_name(text)


def name_file(path: Path) -> str:
    """Return the name of a save that is nearest to that of a file."""
    return keep_name(remove_suffix(path.name, SUFFIX))


def is_left(name: str) -> bool:
    """Return whether a save has the name of a replaced run."""
    return _LEFT_AT.search(name) is not None


def is_automatic_name(name: str, scenario: object) -> bool:
    """Return whether the program could have given a run this name. Earlier releases recorded nothing else."""
    found = _LEFT_AT.search(name) or re.search(rf"{FUTURE}\d+$", name)
    if found is None or not _DONE.fullmatch(name[found.end() :]):
        return False
    stem = name[: found.start()]  # it may begin with the name of a class
    return stem == build_stem(stem) and (stem.endswith(build_stem(scenario)) or len(stem) == _STEM_LIMIT)


def build_stem(scenario: object) -> str:
    """Return a scenario's name in a form that save names can begin with."""
    plain = "".join(letter if letter.isalnum() or letter in "-_" else "-" for letter in str(scenario))
    return plain.strip("-_")[:_STEM_LIMIT] or "run"


def is_name(text: str, *, is_stored: bool = False) -> bool:
    """Return whether a text is a valid name just as it is."""
    try:
        return check_name(text, is_stored=is_stored) == text
    except InvalidInput:
        return False
