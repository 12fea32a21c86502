"""The one reader of the TOML that users write: scenarios, lessons, plans, themes and weights.

::

    with TomlReader(InvalidPlan, text, "mine.toml") as reader:
        plan = reader.convert(reader.parse(), ClassPlan)
        with reader.at("part[0].lesson"):
            read_lesson(plan.part[0].lesson)

The end of the block raises one error with all mistakes, a line for each, in the order of the file: those of the syntax,
of the types, and of the format's own checks. A check that needs a faulty value ends silently, since it could only add
a consequence. Lines are looked up only if there is a mistake, so a valid file costs no more than tomli and msgspec.

An InvalidInput has the attributes of one mistake, that at which a strict reader would stop: syntax comes before types,
and types before checks.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cached_property
from types import TracebackType
from typing import TYPE_CHECKING, Any, Final, Self

import msgspec
from msgspec.inspect import type_info

from chain.errors import ChainroomError, InvalidInput, KeyMistake, Mistake, format_value
from chain.schema import (
    FAULTY,
    UNPARSED,
    AlreadyReported,
    Conversion,
    Culprit,
    Layout,
    find_refused_key,
    read_toml,
    spell,
    to_culprit,
)
from chain.units import Span, parse_span

if TYPE_CHECKING:
    from chain.toml_statements import Location, Statement


MAX_SHOWN_MISTAKES: Final = 20
MAX_MISTAKES: Final = 200
"""Reading stops here, which limits the work on a file of another kind."""


class _TooManyMistakes(Exception):
    """Ends the reading."""


class TomlReader:
    """Collects the mistakes of a text, and raises them as an ``error_type``. Without a name, it shows no lines.

    ``name_key`` says how messages write a key. ``shown_name`` replaces ``file_name`` in them, but not in ``thing``.
    With ``layout``, the type of the whole text, a key in the wrong table is referred to the right one.
    """

    def __init__(
        self,
        error_type: type[ChainroomError],
        text: str = "",
        file_name: str = "",
        *,
        name_key: Callable[[str], str] = str,
        shown_name: str = "",
        layout: Layout | None = None,
    ) -> None:
        self._shown_name = shown_name or file_name
        self._name_key = name_key
        self._error_type = error_type
        self._text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
        self._file_name = file_name
        self._mistakes: list[tuple[int, Mistake]] = []
        """Each with its line, or with 0 if that is the line of its key."""
        self._unparsed: dict[str, Statement] = {}
        """The assignments with a mistake of syntax, by key."""
        self._requirements: dict[str, Mistake] = {}
        """What their keys allow."""
        self._first: Culprit | None = None
        """The mistake that gives the error its attributes."""
        self._conversion = Conversion(self.add, self._spell, is_in_file=bool(file_name), layout=layout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: TracebackType | None) -> None:
        if error is not None and not isinstance(error, AlreadyReported | _TooManyMistakes):
            return
        if self._mistakes or self._unparsed:
            raise self._build_error(is_complete=not isinstance(error, _TooManyMistakes)) from None

    def parse(self) -> dict[str, Any]:
        """Return the table of the text, as far as it can be read."""
        try:
            return read_toml(self._text)
        except ValueError as error:
            self._first = self._first or self._locate_syntax_error(error)
        return self._parse_statements()

    def convert[T](self, table: Any, kind: type[T], key: str = "") -> T:
        """Return the typed value of the table at a key. With mistakes, only its valid fields can be read."""
        try:
            return msgspec.convert(table, kind, dec_hook=_decode_span)
        except (msgspec.ValidationError, InvalidInput, RecursionError) as error:
            refused_key = find_refused_key(error, key)
        is_first = self._first is None
        value: T = self._conversion.convert(table, type_info(kind), key)
        refused = [mistake for _, mistake in self._mistakes if mistake.key == refused_key]
        if is_first and refused:  # msgspec goes in the order of the table, and the conversion in that of the type
            self._first = to_culprit(refused[0])
        if value is FAULTY:
            raise AlreadyReported
        return value

    def add(self, mistake: Mistake, line: int = 0) -> None:
        """Note a mistake. Its line is by default that of its key."""
        self._first = self._first or to_culprit(mistake)
        if mistake.key in self._unparsed and mistake.value == UNPARSED:
            self._requirements[mistake.key] = mistake
        else:
            self._mistakes.append((line, mistake))
        self._limit_work()

    def refuse(self, key: str, reason: str) -> None:
        """Note that a check has failed at a key, such as ``step[1].goal``."""
        self.add(Mistake(key, reason))

    def is_valid(self, *keys: str) -> bool:
        """Return whether no check has failed at these keys, or within their tables, so far."""
        tables = tuple(f"{key}." for key in keys)
        return not any(f"{mistake.key}.".startswith(tables) for _, mistake in self._mistakes)

    @contextmanager
    def at(self, key: str) -> Iterator[None]:
        """Run a check of a key, and note its error instead of raising it."""
        try:
            yield
        except AlreadyReported:
            pass
        except ChainroomError as error:
            for mistake in error.list_mistakes():
                is_same_key = not mistake.key or f".{key}".endswith(f".{mistake.key}")
                if is_same_key:
                    self.add(mistake._replace(key=key, is_key=True))
                else:
                    self.add(Mistake(key, mistake.describe(), mistake.value, mistake.allowed))

    @contextmanager
    def within(self, key: str = "") -> Iterator[None]:
        """Run a check whose errors name their own keys, inside the table at a key."""
        try:
            yield
        except AlreadyReported:
            pass
        except ChainroomError as error:
            if self._first is None and isinstance(error, InvalidInput):
                self._first = Culprit(f"{key}.{error.thing}".strip("."), error.value, error.allowed)
            for mistake in error.list_mistakes():
                self.add(mistake._replace(key=f"{key}.{mistake.key}".strip("."), is_key=bool(key) or mistake.is_key))

    def _limit_work(self) -> None:
        if len(self._mistakes) + len(self._unparsed) >= MAX_MISTAKES:
            raise _TooManyMistakes

    # Lines -------------------------------------------------------------------------------------------------------

    @cached_property
    def _statements(self) -> list[Statement]:
        from chain.toml_statements import list_statements  # valid files don't need its patterns

        return list_statements(self._text)

    @cached_property
    def _locations(self) -> dict[str, Location]:
        return {key: location for statement in self._statements for key, location in statement.locations.items()}

    def _find_line(self, key: str) -> int:
        """Return the line of a key, or else of the innermost table that should have it."""
        while key and key not in self._locations:
            key = key[: max(0, key.rfind("."), key.rfind("["))]
        return self._locations[key].line if key else 1

    def _spell(self, key: str, value: object) -> str | None:
        """Return a number as it is written, so that 1.50 and 0xff stay the same as texts."""
        if isinstance(value, int | float) and spell(value) and key in self._locations:
            written = self._locations[key].spelling
            with suppress(ValueError):
                if read_toml(f"number = {written}")["number"] == value:  # a setting may have replaced it
                    return written
        return spell(value)

    # Syntax ------------------------------------------------------------------------------------------------------

    def _locate_syntax_error(self, error: ValueError) -> Culprit:
        """Return the line at which tomli has stopped, unless it looks like one of a password file."""
        reason, number = _split_error(error)
        lines = self._text.removesuffix("\n").split("\n")
        number = min(number or len(lines), len(lines))
        line = lines[number - 1].strip()
        shown = line if re.search(r"[=\[]|^\W*$", line) else "another text"
        return Culprit(f"{self._file_name}, line {number}", shown, f"TOML ({reason})")

    def _parse_statements(self) -> dict[str, Any]:
        """Parse each statement by itself to find all mistakes of syntax, and then the others together."""
        lines = self._text.split("\n")
        assigned: set[str] = set()
        has_gaps = False
        for statement in self._statements:
            replacement = None
            if statement.is_header:
                assigned.clear()
            if statement.written_key in assigned:
                self.add(KeyMistake(statement.key, "is set twice. Remove one of the lines"), statement.line)
                replacement = ""
            elif _find_syntax_error(statement.text):
                replacement = self._replace_unparsed(statement)
                has_gaps |= not replacement
            if replacement is not None:
                count = statement.text.count("\n") + 1
                lines[statement.line - 1 : statement.line - 1 + count] = [replacement] + [""] * (count - 1)
            if statement.written_key:
                assigned.add(statement.written_key)
        if has_gaps:  # keys might seem to be missing, or to be in the wrong table
            raise AlreadyReported
        try:
            return read_toml("\n".join(lines))
        except ValueError as error:
            reason, line = _split_error(error)
            advice = "Each table and key can appear only once, and tables in a list need [[double brackets]]"
            self.add(Mistake("", f"This line can't be read ({reason}). {advice}"), line or 1)
            raise AlreadyReported from None

    def _replace_unparsed(self, statement: Statement) -> str:
        """Note a statement that can't be parsed. Return one that can, or nothing if not even its key is clear."""
        replacement = f"{statement.written_key} = {UNPARSED}"
        if _find_syntax_error(replacement):
            self.add(Mistake("", f"This line {_explain_syntax(statement)}"), statement.line)
            return ""
        self._unparsed[statement.key] = statement
        self._conversion.unparsed[statement.key] = statement.text.partition("=")[2].partition("#")[0].strip()
        self._limit_work()
        return replacement

    # The error ---------------------------------------------------------------------------------------------------

    def _build_error(self, *, is_complete: bool) -> ChainroomError:
        located = [(line or self._find_line(mistake.key), mistake) for line, mistake in self._mistakes]
        for key, statement in self._unparsed.items():
            required = self._requirements.get(key, Mistake(key, ""))
            reason = _explain_syntax(statement, required.reason)
            located.append((statement.line, KeyMistake(key, reason, "", required.allowed)))
        located.sort(key=lambda entry: entry[0])
        texts = [*dict.fromkeys(self._format(line, mistake) for line, mistake in located)]
        shown = texts[:MAX_SHOWN_MISTAKES]
        if more := len(texts) - len(shown):
            shown.append(f"and {more} more" if is_complete else f"and at least {more} more")
        error = self._error_type.gather([mistake for _, mistake in located], "\n".join(shown))
        if isinstance(error, InvalidInput) and self._first is not None:
            error.thing, error.value, error.allowed = self._find_as_written(self._first)
        return error

    def _find_as_written(self, culprit: Culprit) -> Culprit:
        """Return a culprit as it was written, if a check has refused what an obvious form became."""
        for key, (written, converted) in self._conversion.obvious_forms.items():
            is_same_table = key.rpartition(".")[0] == culprit.thing.rpartition(".")[0]
            if key == culprit.thing or (is_same_table and converted == culprit.value):
                return Culprit(key, written, culprit.allowed)
        return culprit

    def _format(self, line: int, mistake: Mistake) -> str:
        named = mistake._replace(key=self._name_key(mistake.key)).describe(is_in_file=bool(self._file_name))
        text = f"{self._shown_name}, line {line}: {named}" if self._file_name else named
        return " ".join(text.splitlines())


def _decode_span(kind: type, value: Any) -> Any:
    if kind is Span and isinstance(value, str):
        with suppress(InvalidInput):  # msgspec adds the key only to a ValueError
            return Span(parse_span(value))
    raise ValueError("not a span")


def _split_error(error: ValueError) -> tuple[str, int]:
    """Return the reason and the line of an error of tomli, which has them only as text. The line may be 0."""
    reason, _, position = str(error).partition(" (at ")
    line = re.match(r"line (\d+)", position)
    return format_value(reason), int(line[1]) if line else 0


def _find_syntax_error(text: str) -> str:
    try:
        read_toml(text)
    except ValueError as error:
        return _split_error(error)[0]
    return ""


def _explain_syntax(statement: Statement, requirement: str = "") -> str:
    """Say how to correct a statement. It isn't quoted: the file may hold passwords, and be given by mistake."""
    if any(token.kind == "typographic" for token in statement.tokens) and statement.key:
        return 'has curly quotes. Use straight quotes, "like this"'
    if advice := statement.find_advice():
        return f"can't be read. {advice}"
    reason = _find_syntax_error(statement.text)
    return requirement or f"can't be read ({reason}). If the value is text, put it in quotes"
