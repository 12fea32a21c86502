"""The obvious ways to write a plan that TOML or the plan's types would refuse. Teachers use word processors.

Only what would otherwise be a mistake is rewritten, and every line keeps its number for the messages.
"""

import json
import re
from contextlib import suppress
from typing import Any, Final

from app.base.storage.file_names import find_name
from app.course.catalogue import find_names, list_titles
from chain.names import fold_name
from chain.schema import read_toml
from chain.toml_statements import Statement, list_statements

_DOUBLE: Final = '["“”„«»]'
_SINGLE: Final = "['‘’‚]"
_COMMENT: Final = r"(?:[ \t]++#[ \t].*)?"
_TEXT: Final = re.compile(rf"(?:{_DOUBLE}(.*?){_DOUBLE}|{_SINGLE}(.*?){_SINGLE}|(\w[^#\n]*?)){_COMMENT}")
_SEVERAL_TEXTS: Final = re.compile(rf"{_DOUBLE}[,;] *+{_DOUBLE}")
_ENTRY: Final = re.compile(
    rf'(?:(?P<valid>"(?:[^"\\\n]|\\.)*+")|{_DOUBLE}(?P<double>.*?){_DOUBLE}|{_SINGLE}(?P<single>.*?){_SINGLE})'
    rf"(?:[ \t,;]++(?={_DOUBLE}|{_SINGLE})|[ \t,;]*+(?=[\]#\n]))"
)
_MAX_LINE_LETTERS: Final = 1000
"""Longer lines are left alone, which limits the work of the patterns."""
_UNITS: Final = {"minutes": "m|mins?|minutes?", "seconds": "s|secs?|seconds?"}
_SYNONYMS: Final = {"question": "ask", "note": "notes", "parts": "part"}
_LETTERS: Final = ("a", "b", "c", "d")


def mend_syntax(text: str) -> str:
    """Return a text with straight quotes and plain spaces, and with the quotes and commas that it plainly lacks."""
    lines = re.split(r"\r\n?|\n", text.removeprefix("\ufeff"))
    for statement in list_statements("\n".join(lines)):
        written = statement.text.split("\n")
        if max(map(len, written)) > _MAX_LINE_LETTERS or _is_valid(statement.text):
            continue
        if _is_valid(mended := _mend_statement(statement)):
            first = statement.line - 1
            lines[first : first + len(written)] = mended.split("\n")
    return "\n".join(lines)


def _is_valid(text: str) -> bool:
    with suppress(ValueError):
        read_toml(text)
        return True
    return False


def _mend_statement(statement: Statement) -> str:
    text = re.sub(r"[^\S\n]", " ", statement.text)
    if _is_valid(text) or not statement.key:
        return text
    key, _, value = text.partition("=")
    value = value.strip(" ")
    if _SEVERAL_TEXTS.search(value) and not value.startswith("["):
        value = f"[{value}]"
    if value.startswith("["):
        return f"{key}= {_ENTRY.sub(_mend_entry, value)}"
    found = _TEXT.fullmatch(value)
    return f"{key}= {_quote(''.join(found.groups('')))}" if found else text


def _mend_entry(entry: re.Match[str]) -> str:
    return f"{entry['valid'] or _quote(entry['double'] or entry['single'] or '')},"


def _quote(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def mend_values(plan: dict[str, Any]) -> dict[str, Any]:
    """Return a plan's table with its keys and values as the format has them."""
    plan = _mend_keys(plan)
    parts = plan.get("part")
    if isinstance(parts, list):
        plan["part"] = parts = [_mend_keys(part) if isinstance(part, dict) else part for part in parts]
        tables = [part for part in parts if isinstance(part, dict)]
        for part in tables:
            _mend_kind(part)
            _hyphenate_names(part)
            _drop_units(part)
        _number_right_answers(tables)
        _name_lessons(tables)
    return plan


def _mend_keys(table: dict[str, Any]) -> dict[str, Any]:
    mended = {_SYNONYMS.get(key.lower(), key.lower()): value for key, value in table.items()}
    return mended if len(mended) == len(table) else table


def _mend_kind(part: dict[str, Any]) -> None:
    if "title" in part and part.keys() <= {"title", "text", "minutes", "notes"}:
        part["heading"] = part.pop("title")
    if part.get("drill") is True:
        part["drill"] = "bonus"


def _hyphenate_names(part: dict[str, Any]) -> None:
    if "scene" in part:
        part["scene"] = _hyphenate(part["scene"])
    if isinstance(part.get("controls"), str):
        part["controls"] = part["controls"].split(",")
    if isinstance(part.get("controls"), list):
        part["controls"] = [_hyphenate(name) for name in part["controls"]]


def _hyphenate(name: object) -> object:
    return re.sub("[ _]", "-", name.strip()) if isinstance(name, str) else name


def _drop_units(part: dict[str, Any]) -> None:
    for key, unit in _UNITS.items():
        value = part.get(key)
        if isinstance(value, str) and (found := re.fullmatch(rf"([0-9]{{1,4}}) ?(?:{unit})\.?", value.lower())):
            part[key] = int(found[1])


def _number_right_answers(parts: list[dict[str, Any]]) -> None:
    """The right answer may be given by its text or its letter. Digits are always its number."""
    asked: dict[str, list[str]] = {}
    for part in parts:
        ask = str(part.get("ask"))
        answers = asked.get(ask, [])
        if isinstance(part.get("answers"), list):
            answers = [str(answer).casefold() for answer in part["answers"]]
            asked.setdefault(ask, answers)
        right = part.get("right")
        if isinstance(right, str) and not right.strip().isdecimal():
            names = answers if right.casefold() in answers else _LETTERS
            if names.count(right.casefold()) == 1:
                part["right"] = names.index(right.casefold()) + 1


def _name_lessons(parts: list[dict[str, Any]]) -> None:
    """A lesson may be given by its file, or by any title that it has had."""
    known = find_names()
    unknown = [part for part in parts if isinstance(part.get("lesson"), str) and part["lesson"] not in known]
    titles = {fold_name(lesson.title): lesson.name for lesson in list_titles()} if unknown else {}
    for part in unknown:
        written = fold_name(part["lesson"])
        guess = titles.get(written, written.removesuffix(".toml").replace(" ", "-"))
        if name := find_name(known, part["lesson"], ".toml") or find_name(known, guess, ".toml"):
            part["lesson"] = name
