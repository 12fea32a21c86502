"""Converting plain tables to typed values, with every mistake that they have.

msgspec converts a valid table, but stops at the first mistake of any other. ``Conversion`` walks such a table along
msgspec's description of the type, so that users read ``network.nodes must be a whole number, not 'four'``
for each key. On the way, it accepts the forms that can mean only one thing: a number with or without quotes, a choice
in capitals, and one text for a list of texts. chain/toml_reader.py adds files and lines.
"""

import difflib
import re
from collections.abc import Callable
from contextlib import suppress
from datetime import time
from decimal import Decimal
from typing import Any, Final, NamedTuple

import msgspec
import tomli
from msgspec import inspect as types

from chain.errors import InvalidInput, InvalidScenario, KeyMistake, Mistake, format_value
from chain.schema_types import describe, format_count, get_names, list_members, needs_own_sentence, phrase_type, unwrap
from chain.units import Span, parse_span
from chain.wording import MAX_LISTED, join_choices, offer_choices, offer_nearest, quote_value

MISSING = "(missing)"
MAX_PARTS = 20
MAX_KEY_LETTERS: Final = 200
MAX_NUMBER_BITS: Final = 4096
"""Python refuses to write much longer numbers as text."""
FAULTY: Final[Any] = object()
"""What a value with a mistake is converted to."""
UNPARSED: Final = time(0)
"""Replaces a value that can't be parsed. No type allows it, so its refusal says what belongs there."""

Layout = Callable[[], dict[str, list[str]]]
"""Returns the keys of a whole file by table, as ``list_keys`` does. Only files with a mistake need them."""

# Not compiled here, since valid files don't need them.
_PART = r"""(?:[\w-]++|"(?:[^"\\\n]|\\.)*+"|'[^'\n]*+')"""
_LONG_KEY = rf"(?:^|[{{,])[ \t\[]*+{_PART}(?:[ \t]*+\.[ \t]*+{_PART}){{{MAX_PARTS}}}"
_NUMBER = r"[+-]?[0-9]{1,80}(_[0-9]{3}){0,30}(\.[0-9]{1,40})?([eE][+-]?[0-9]{1,2})?"
_THOUSANDS = r"[+-]?[0-9]{1,3}\.[0-9]{3}"


def read_toml(text: str) -> dict[str, Any]:
    """Return the table of a TOML text. Raises ValueError.

    tomli takes quadratic time for dotted keys, so very long ones are rejected.
    """
    for number, line in enumerate(text.split("\n"), 1):
        if line.count(".") >= MAX_PARTS and re.search(_LONG_KEY, line):
            raise ValueError(f"a key of more than {MAX_PARTS} parts (at line {number}, column 1)")
    try:
        return tomli.loads(text.removeprefix("\ufeff"))
    except RecursionError:
        raise ValueError("lists or tables are nested too deeply") from None


def join_key(key: str, part: object) -> str:
    """Return the key of an entry of a list or a table: ``step[1]``, ``step[1].goal``."""
    name = f"[{part}]" if isinstance(part, int) else f".{format_value(part)}"
    return f"{key}{name}".removeprefix(".")[:MAX_KEY_LETTERS]


# Words -----------------------------------------------------------------------------------------------------------


def suggest(value: object, names: list[str]) -> str:
    """Return ``" (did you mean …?)"`` with the closest name, or an empty string."""
    near = difflib.get_close_matches(value, names, 1) if isinstance(value, str) else []
    return f" (did you mean {near[0]}?)" if near else ""


def _describe_given(value: object, spelling: str | None, info: types.Type) -> str:
    """Name a refused value, so that it doesn't look like one that the type allows."""
    if isinstance(value, dict):
        return "a table"
    if isinstance(value, list | tuple):
        return f"a list with {format_count(len(value), 'entry', 'entries')}"
    if isinstance(value, bool):
        return str(value).lower()
    if spelling is None:
        return "such a long number" if isinstance(value, int) else format_value(str(value))
    match unwrap(info):
        case types.StrType(max_length=int(longest)) if len(spelling) > longest:
            return f"{len(spelling)} characters long"
        case types.VarTupleType() | types.TupleType() | types.DictType() | types.StructType() if isinstance(value, str):
            return f"the text '{format_value(value)}'"
    return quote_value(spelling)


def _explain_command(value: object, given: str, commands: list[str]) -> str:
    """Say what is wrong with an event's command. There are too many commands to list them."""
    manual = "The manual lists all commands under Scenario files and Faults."
    if value is MISSING or value == UNPARSED:
        problem = "is missing" if value is MISSING else "must be in quotes"
        return f'{problem}. Write a line such as command = "partition". {manual}'
    if value in ("fork", "split"):
        return f"can't be {given}. To split the network, use 'partition'. {manual}"
    return f"can't be {given or 'empty'}. {offer_choices(value, commands)} {manual}"


def _explain_comma(written: str, info: types.Type) -> str:
    """Say how to write a number that has a decimal comma, if the type then allows it."""
    if not isinstance(info, types.FloatType) or not re.fullmatch(r"-?[0-9]{1,20},[0-9]{1,20}", written):
        return ""
    pointed = written.replace(",", ".")
    grouped = written.replace(",", "")
    if re.fullmatch(r"-?[1-9][0-9]{0,2},[0-9]{3}", written):  # the comma may separate thousands
        readings = [number for number in (grouped, pointed) if _is_in_range(float(number), info)]
        return f"can't have a comma. Write {join_choices(readings)}." if readings else ""
    return f"can't have a comma. Use a decimal point: {pointed}." if _is_in_range(float(pointed), info) else ""


# Types -----------------------------------------------------------------------------------------------------------


def list_keys(kind: type) -> dict[str, list[str]]:
    """Return the keys of each table of a struct. Those of its own values and lists are under an empty name."""
    info = types.type_info(kind)
    assert isinstance(info, types.StructType)
    keys: dict[str, list[str]] = {"": []}
    for field in info.fields:
        if isinstance(field.type, types.StructType):
            keys[field.encode_name] = get_names(field.type)
        elif not isinstance(field.type, types.DictType):
            keys[""].append(field.encode_name)
    return keys


def _has_length(value: Any, info: types.StrType | types.BytesType | types.VarTupleType) -> bool:
    return len(value) >= (info.min_length or 0) and (info.max_length is None or len(value) <= info.max_length)


def _is_in_range(number: float, info: types.IntType | types.FloatType) -> bool:
    is_high_enough = (info.ge is None or number >= info.ge) and (info.gt is None or number > info.gt)
    return is_high_enough and (info.le is None or number <= info.le) and (info.lt is None or number < info.lt)


def _convert_plain(value: object, spelling: str, info: types.Type) -> Any:
    """Return a text or a number as a value of a type, or FAULTY. It may be written with or without quotes."""
    word = spelling.strip().lower()
    match info:
        case types.StrType() if _has_length(spelling, info) and re.search(info.pattern or "", spelling):
            return spelling
        case types.IntType() if (whole := _read_whole_number(value, word)) is not None and _is_in_range(whole, info):
            return whole
        case types.FloatType() if re.fullmatch(_NUMBER, word) and _is_in_range(float(word), info):
            return float(word)
        case types.FloatType() if isinstance(value, int | float) and _is_in_range(value, info):
            with suppress(OverflowError):
                return float(value)
        case types.BoolType() if word in ("true", "false"):
            return word == "true"
        case types.LiteralType():
            return next((choice for choice in info.values if str(choice).lower() == word), FAULTY)
        case types.CustomType() if info.cls is Span and isinstance(value, str):
            with suppress(InvalidInput):
                return Span(parse_span(value))
        case types.BytesType() if isinstance(value, str):
            with suppress(msgspec.ValidationError):
                return _convert_exact(msgspec.convert(value, bytes), info)
    return FAULTY


def _read_whole_number(value: object, word: str) -> int | None:
    if isinstance(value, int):
        return value
    if not re.fullmatch(_NUMBER, word) or re.fullmatch(_THOUSANDS, word):  # 1.000 is a thousand in many countries
        return None
    number = Decimal(word)
    return int(number) if number == int(number) else None


def _convert_exact(value: object, info: types.Type) -> Any:
    """Return a value that is neither a text nor a number if it has the type, or else FAULTY."""
    if isinstance(info, types.BytesType):
        return value if isinstance(value, bytes) and _has_length(value, info) else FAULTY
    return value if isinstance(info, types.BoolType) and isinstance(value, bool) else FAULTY


def spell(value: object) -> str | None:
    """Return a text or a number as text, and None for any other value."""
    if isinstance(value, bool) or (isinstance(value, int) and value.bit_length() > MAX_NUMBER_BITS):
        return None
    return str(value) if isinstance(value, str | int | float) else None


# Converting ------------------------------------------------------------------------------------------------------


class UnknownKey(KeyMistake):
    """A key that its table doesn't have. Its value is the key's last part."""

    __slots__ = ()


class Culprit(NamedTuple):
    """The attributes of an InvalidInput, by which programs tell what is wrong."""

    thing: str
    value: object
    allowed: str


class AlreadyReported(Exception):
    """A check needs a value whose mistake is known, so that it has nothing to add."""


class Incomplete:
    """Stands in for a struct with mistakes, so that its other fields can still be checked.

    It has the struct's properties and methods. Reading a faulty field raises AlreadyReported.
    """

    def __init__(self, kind: type[msgspec.Struct], values: dict[str, Any]) -> None:
        self._kind = kind
        self._values = values

    def __getattr__(self, name: str) -> Any:
        if name in self._values:
            return self._values[name]
        if name in self._kind.__struct_fields__:
            raise AlreadyReported
        return getattr(self._kind, name).__get__(self)

    def map_values(self, change: Callable[[Any], Any]) -> Incomplete:
        """Return a copy in which a function has changed each valid field."""
        return Incomplete(self._kind, {name: change(value) for name, value in self._values.items()})


class Conversion:
    """Converts values, and gives each mistake to ``report``. ``spell`` says how the value at a key was written.

    With ``layout``, a key in the wrong table is referred to the right one.
    """

    def __init__(
        self,
        report: Callable[[Mistake], None],
        spell: Callable[[str, object], str | None],
        *,
        is_in_file: bool = False,
        layout: Layout | None = None,
    ) -> None:
        self._is_in_file = is_in_file
        self._layout = layout
        self._report = report
        self._spell = spell
        self.obvious_forms: dict[str, tuple[object, object]] = {}
        """The values that were given as another type, each with what it became, by key."""
        self.unparsed: dict[str, str] = {}
        """What was written where a value is UNPARSED, by key."""

    def convert(self, value: Any, info: types.Type, key: str) -> Any:
        """Return the typed value at a key. With mistakes, it is FAULTY, or is or contains an Incomplete."""
        inner = unwrap(info)
        if isinstance(inner, types.AnyType) or (value is None and getattr(info, "includes_none", False)):
            return value
        members = list_members(inner) if isinstance(inner, types.UnionType) else [inner]
        for member in members:
            match member, value:
                case types.StructType(), dict():
                    return self._convert_choice(value, inner, key)
                case types.DictType(), dict():
                    return self._convert_table(value, member, key)
                case types.VarTupleType(), list() | tuple():
                    items = self._convert_list(value, [member.item_type] * len(value), key)
                    return items if _has_length(value, member) else self._refuse(value, info, key)
                case types.VarTupleType(), str() if _has_length([value], member):
                    if isinstance(unwrap(member.item_type), types.StrType):
                        self.obvious_forms[key] = value, (value,)
                        return self._convert_list([value], [member.item_type], key)
                case types.TupleType(), list() | tuple() if len(value) == len(member.item_types):
                    return self._convert_list(value, list(member.item_types), key)
        spelling = self._spell(key, value)
        # a value that may be a text or a number stays what it is
        members.sort(key=lambda member: isinstance(member, types.StrType) != isinstance(value, str))
        for member in members:
            result = _convert_exact(value, member) if spelling is None else _convert_plain(value, spelling, member)
            if result is FAULTY:
                continue
            if isinstance(value, str) != isinstance(result, str) and not isinstance(result, Span):
                self.obvious_forms[key] = value, result
            return result
        return self._refuse(value, info, key)

    def _refuse(self, value: object, info: types.Type, key: str) -> Any:
        inner = unwrap(info)
        choices = get_names(inner) if isinstance(inner, types.LiteralType | types.UnionType) else []
        phrase = phrase_type(info, is_in_file=self._is_in_file)
        mistake = KeyMistake(key, "", value, describe(info))._replace(
            phrase=phrase, choices=tuple(choices), is_key=True
        )
        allowed = mistake.allowed + suggest(value, choices)
        if choices and value == UNPARSED:  # probably one of them, without quotes
            allowed += ", in quotes"
        if isinstance(inner, types.VarTupleType) and isinstance(inner.item_type, types.StructType):
            header = re.sub(r"\[\d+\]", "", key)
            allowed += f". Begin each with a line [[{header}]]"
        self._report(mistake._replace(reason=self._explain(mistake, info), allowed=allowed))
        return FAULTY

    def _explain(self, mistake: Mistake, info: types.Type) -> str:
        """Return what is wrong with a value, as the rest of a sentence that begins with its key."""
        inner = unwrap(info)
        key = mistake.key
        value = mistake.value
        is_span = isinstance(inner, types.CustomType) and inner.cls is Span
        name = key.rpartition(".")[2]
        given = _describe_given(value, self._spell(key, value), info)
        is_tables = isinstance(inner, types.VarTupleType) and isinstance(inner.item_type, types.StructType)
        if is_tables and self._is_in_file and not isinstance(value, list | tuple):
            header = re.sub(r"\[\d+\]", "", key)
            problem = "is missing" if value is MISSING else "must be a list of tables"
            return f"{problem}. Write [[{header}]], with double brackets, before each entry."
        if key == "nodes" and isinstance(inner, types.StructType) and isinstance(value, int):
            return "is the name of a table. To set the number of nodes, use network.nodes."
        if key == "nodes" and isinstance(inner, types.StructType) and isinstance(value, list):
            return "is one table for all nodes. For single nodes, the name is 'node', without an s."
        if name == "command" and len(commands := get_names(inner)) > MAX_LISTED:
            return _explain_command(value, given, commands)
        if value == UNPARSED and is_span:
            return f'must be a time with units, in quotes, as in {name} = "15s".'
        if value is MISSING and is_span and self._is_in_file:
            return f'is missing. Add a line such as {name} = "3m".'
        if value is MISSING:
            return f"is missing. Set it to {mistake.phrase}"
        if advice := _explain_comma(self.unparsed.get(key) or spell(value) or "", inner):
            return advice
        if value == UNPARSED:
            is_choice = isinstance(inner, types.LiteralType)
            return f"must be {mistake.phrase}, in quotes" if is_choice else f"must be {mistake.phrase}"
        if given and needs_own_sentence(info):
            return f"can't be {given}. It must be {mistake.phrase}."
        return mistake.state_requirement(given, is_in_file=self._is_in_file)

    def _convert_list(self, values: list[Any] | tuple[Any, ...], infos: list[types.Type], key: str) -> Any:
        items = tuple(self.convert(value, infos[index], join_key(key, index)) for index, value in enumerate(values))
        return FAULTY if any(item is FAULTY for item in items) else items

    def _convert_table(self, table: dict[str, Any], info: types.DictType, key: str) -> Any:
        entries = {name: self.convert(value, info.value_type, join_key(key, name)) for name, value in table.items()}
        return FAULTY if any(entry is FAULTY for entry in entries.values()) else entries

    def _convert_choice(self, table: dict[str, Any], info: types.Type, key: str) -> Any:
        """Convert a table to a struct, or to the struct of a union that its tag names."""
        if isinstance(info, types.StructType):
            return self._convert_struct(table, info, key)
        assert isinstance(info, types.UnionType)
        members = {member.tag: member for member in list_members(info) if isinstance(member, types.StructType)}
        if None in members:  # the union's only struct needs no tag
            return self._convert_struct(table, members[None], key)
        tag_field = next(iter(members.values())).tag_field
        key = key.removesuffix(f".{tag_field}")  # files write the keys of an event's command beside `at`
        tag = table.get(tag_field or "", MISSING)
        if not isinstance(tag, str) or tag.lower() not in members:
            return self._refuse(tag, info, join_key(key, tag_field))
        return self._convert_struct(table, members[tag.lower()], key)

    def _convert_struct(self, table: dict[str, Any], info: types.StructType, key: str) -> Any:
        misspelt = self._report_unknown_keys(table, info, key)
        values = {}
        for field in info.fields:
            if field.encode_name in table:
                value = self.convert(table[field.encode_name], field.type, join_key(key, field.encode_name))
            elif field.encode_name in misspelt:
                value = FAULTY
            elif field.required:
                value = self._refuse(MISSING, field.type, join_key(key, field.encode_name))
            else:
                value = field.default if field.default_factory is msgspec.NODEFAULT else field.default_factory()
            values[field.name] = value
        if not any(map(_has_mistake, values.values())):
            return self._build(info.cls, values)
        if hasattr(info.cls, "__post_init__"):  # it can't run, so no field is known to be in its range
            return FAULTY
        return Incomplete(info.cls, {name: value for name, value in values.items() if value is not FAULTY})

    def _report_unknown_keys(self, table: dict[str, Any], info: types.StructType, key: str) -> set[str]:
        """Return the keys that the unknown ones were probably meant to be."""
        names = get_names(info)
        meant = set()
        for name, value in table.items():
            if info.forbid_unknown_fields and name not in names and name != info.tag_field:
                word = str(name).lower()
                meant.update(difflib.get_close_matches(word, names, 1))
                allowed = ", ".join(names) or "no other keys"
                reason = self._explain_unknown_key(name, value, names, key)
                mistake = UnknownKey(join_key(key, name), reason, name, allowed)
                self._report(mistake._replace(choices=tuple(names), is_key=True))
        return meant

    def _explain_unknown_key(self, name: object, value: object, names: list[str], table_key: str) -> str:
        has_tables = isinstance(value, list) and any(isinstance(entry, dict) for entry in value)
        is_misspelt = not has_tables and offer_nearest(str(name).lower(), names, 0.7)
        is_in_list = "[" in table_key  # its entries are about other things than the tables
        tables = self._layout() if self._layout and not is_misspelt and not is_in_list else {}
        if homes := [table for table, keys in tables.items() if name in keys]:
            if self._is_in_file:
                locations = [f"under [{home}]" if home else "at the top, above the first table" for home in homes]
                return f"is in the wrong place. It belongs {join_choices(locations)}."
            return f"is not a known key. Did you mean {join_choices([join_key(home, name) for home in homes])}?"
        return f"is not a known key. {offer_choices(name, names) if names else 'Remove it.'}"

    def _build(self, kind: type[msgspec.Struct], values: dict[str, Any]) -> Any:
        try:
            return kind(**values)
        except InvalidInput as error:  # from __post_init__
            for mistake in error.list_mistakes():
                self._report(mistake)
        return FAULTY


def _has_mistake(value: object) -> bool:
    if isinstance(value, tuple | dict):
        return any(isinstance(item, Incomplete) for item in (value.values() if isinstance(value, dict) else value))
    return value is FAULTY or isinstance(value, Incomplete)


def to_culprit(mistake: Mistake) -> Culprit:
    """Return the attributes of an error about a mistake."""
    if isinstance(mistake, UnknownKey):
        return Culprit("key", mistake.key, mistake.allowed + suggest(mistake.value, [*mistake.choices]))
    value = str(mistake.value).lower() if isinstance(mistake.value, bool) else mistake.value  # as TOML spells it
    return Culprit(mistake.key, value, mistake.allowed)


def find_refused_key(error: Exception, key: str) -> str:
    """Return the key at which msgspec has stopped in the table at ``key``. It has that only as text."""
    if isinstance(error, InvalidInput):  # from __post_init__
        return error.thing
    reason, _, path = str(error).partition(" - at `$")
    field = re.search(r"(?:unknown|missing required) field `(.*)`", reason)
    found = key + path.removesuffix("`") + (f".{field[1]}" if field else "")
    return found.replace("].command.", "].").removeprefix(".")  # files write the keys of an event's command beside `at`


def explain(error: msgspec.ValidationError, kind: type, table: Any, prefix: str = "") -> InvalidScenario:
    """Return the first mistake of a ``table`` that msgspec has refused as a ``kind``. ``prefix`` is its key.

    A refused command enters the digest with this sentence, so it has the form of every other InvalidInput.
    """
    mistakes: list[Mistake] = []
    Conversion(mistakes.append, lambda _, value: spell(value)).convert(table, types.type_info(kind), prefix)
    if not mistakes:  # an obvious form, which only files may have
        return InvalidScenario(prefix or kind.__name__, table, f"values of the exact types ({error})", is_key=False)
    return InvalidScenario(mistakes[0].key, mistakes[0].value, mistakes[0].allowed).shown_as(mistakes[0])
