"""What a type allows, in words: those that programs and digests read, and those that people read."""

from functools import partial

from msgspec import inspect as types

from chain.units import Span
from chain.wording import SPANS, join_choices, phrase_span


def get_names(info: types.Type) -> list[str]:
    """Return the names that a type allows: its keys, values or commands."""
    match info:
        case types.StructType():
            return [field.encode_name for field in info.fields]
        case types.LiteralType():
            return [str(value) for value in info.values]
        case types.UnionType():
            return [str(member.tag) for member in info.types if isinstance(member, types.StructType) and member.tag]
    return []


def list_members(info: types.UnionType) -> list[types.Type]:
    """Return the types of a union without None, which TOML writes by leaving the key out."""
    return [member for member in info.types if not isinstance(member, types.NoneType)]


def unwrap(info: types.Type) -> types.Type:
    """Return a type without its description, and without None."""
    if isinstance(info, types.Metadata):
        return unwrap(info.type)
    if isinstance(info, types.UnionType) and len(members := list_members(info)) == 1:
        return unwrap(members[0])
    return info


def describe(info: types.Type) -> str:
    """Return ``allowed`` for a type, which can enter digests. ``Meta(description=…)`` replaces the words."""
    match info:
        case types.Metadata():
            return _get_description(info) or describe(info.type)
        case types.IntType():
            return "a whole number" + _describe_range(info)
        case types.FloatType():
            return "a number" + _describe_range(info)
        case types.BoolType():
            return "true or false"
        case types.StrType():
            pattern = f" that matches {info.pattern}" if info.pattern else ""
            return "a text in quotes" + _describe_length(info, "letter", "letters") + pattern
        case types.BytesType():
            return "bytes, written as base64 in quotes" + _describe_length(info, "byte", "bytes")
        case types.LiteralType():
            return ", ".join(map(str, info.values))
        case types.VarTupleType():
            return f"a list{_describe_length(info, 'entry', 'entries')}, each entry {describe(info.item_type)}"
        case types.TupleType():
            return f"a list of {len(info.item_types)}: {'; '.join(map(describe, info.item_types))}"
        case types.CustomType() if info.cls is Span:
            return SPANS
        case types.StructType():
            return f"a table with the keys {', '.join(get_names(info))}"
        case types.UnionType():
            return ", ".join(get_names(info)) or " or ".join(map(describe, list_members(info)))
    return "a table"


def phrase_type(info: types.Type, *, is_in_file: bool) -> str:
    """Return what a type allows as people read it after “must be”. Only files need quotes around their texts."""
    phrase = partial(phrase_type, is_in_file=is_in_file)
    quotes = " in quotes" if is_in_file else ""
    match info:
        case types.Metadata():
            return _get_description(info) or phrase(info.type)
        case types.StrType():
            length = _count_length(info, "character", "characters")
            pattern = f" that matches {info.pattern}" if info.pattern else ""
            return f"text{quotes} ({length}){pattern}" if length else f"text{quotes}{pattern}"
        case types.BytesType():
            return f"bytes, written as base64{quotes}" + _describe_length(info, "byte", "bytes")
        case types.LiteralType():
            return join_choices(get_names(info))
        case types.VarTupleType():
            return f"a list{_describe_length(info, 'entry', 'entries')} in which each entry is {phrase(info.item_type)}"
        case types.TupleType():
            return f"a list of {len(info.item_types)}: {'; '.join(map(phrase, info.item_types))}"
        case types.CustomType() if info.cls is Span:
            return phrase_span(is_in_file=is_in_file)
        case types.UnionType():
            return join_choices(get_names(info)) or " or ".join(map(phrase, list_members(info)))
    return describe(info)


def needs_own_sentence(info: types.Type) -> bool:
    """Return whether the phrase of a type has so many parts that “, not …” would get lost after it."""
    match info:
        case types.Metadata():
            return bool(_get_description(info)) or needs_own_sentence(info.type)
        case types.UnionType():
            return not get_names(info) and any(map(needs_own_sentence, list_members(info)))
        case types.StrType():
            return bool(info.pattern)
    return isinstance(info, types.BytesType | types.VarTupleType | types.TupleType | types.StructType)


def _get_description(info: types.Metadata) -> str:
    return str((info.extra_json_schema or {}).get("description", ""))


def _describe_range(info: types.IntType | types.FloatType) -> str:
    if info.ge is not None and info.le is not None:
        return f" from {info.ge} to {info.le}"
    bounds = {"more than": info.gt, "at least": info.ge, "less than": info.lt, "at most": info.le}
    words = " and ".join(f"{word} {bound}" for word, bound in bounds.items() if bound is not None)
    return f" of {words}" if words else ""


def _describe_length(info: types.StrType | types.BytesType | types.VarTupleType, one: str, many: str) -> str:
    length = _count_length(info, one, many)
    return f" with {length}" if length else ""


def _count_length(info: types.StrType | types.BytesType | types.VarTupleType, one: str, many: str) -> str:
    if info.max_length is None:
        return f"at least {format_count(info.min_length, one, many)}" if info.min_length else ""
    longest = format_count(info.max_length, one, many)
    if info.min_length == info.max_length:
        return longest
    return f"{info.min_length} to {longest}" if info.min_length else f"at most {longest}"


def format_count(number: int, one: str, many: str) -> str:
    return f"{number} {one if number == 1 else many}"
