"""Corrections and examples for ``--set`` and ``--vary``. Each is tried on a scenario before it is offered."""

import re
from collections.abc import Collection, Iterator
from contextlib import suppress
from typing import Any, Final, Literal, get_args, get_origin

import msgspec

from app.cli.base import PROTOCOL_KEY
from app.cli.scenario_options import SHORT_FOR
from app.cli.slips.nearest import correct_name, correct_span, find_nearest
from chain.errors import ChainroomError
from chain.units import Span

_SETTING: Final = re.compile(r"\s*([^\s=:]*)\s*[=:]?\s*(.*?)\s*", re.DOTALL)
_RANGE: Final = re.compile(r"(\d{1,9}) *(?:-|\.\.+|:|to) *(\d{1,9})")


# Keys ------------------------------------------------------------------------------------------------------------


def _iter_fields(struct: type, prefix: str = "") -> Iterator[tuple[str, Any]]:
    for field in msgspec.structs.fields(struct):
        if isinstance(field.default, msgspec.Struct):
            yield from _iter_fields(type(field.default), f"{prefix}{field.encode_name}.")
        else:
            yield prefix + field.encode_name, field


def _get_fields() -> dict[str, Any]:
    """Return the field of each key that ``--set`` can reach."""
    from chain.consensus.registry import PROTOCOLS
    from chain.scenario import Scenario

    fields = dict(_iter_fields(Scenario))
    for protocol in PROTOCOLS.values():
        fields.update(_iter_fields(protocol.parameters, "consensus."))
    del fields["consensus"]
    return fields


def is_key(text: str) -> bool:
    """Return whether a text is a key of scenarios, or the last part of one."""
    return any(text in (key, key.rpartition(".")[2]) for key in (*_get_fields(), *SHORT_FOR))


def _find_keys(typed: str, keys: Collection[str]) -> list[str]:
    """Return the key itself or the nearest ones. Only last parts are compared, since keys share their tables."""
    if typed in SHORT_FOR:
        return [SHORT_FOR[typed]]
    if typed in keys:
        return [typed]
    if any(key.startswith(f"{typed}.") for key in keys):  # a table, whose error lists its keys
        return []
    table, _, last = typed.rpartition(".")
    near = find_nearest(last, keys)
    siblings = [key for key in keys if key.rpartition(".")[0] == table]
    is_misplaced = any(key.rpartition(".")[2] == last and "." in key for key in near)
    if table and not is_misplaced:
        return find_nearest(last, siblings) or near
    return [key for key in near if key in siblings] or near


# Values ----------------------------------------------------------------------------------------------------------


def _split(text: str) -> tuple[str, str]:
    """Return the key and the value, also if a space or a colon separates them."""
    parts = _SETTING.fullmatch(text)
    assert parts is not None
    return parts[1], parts[2]


def is_setting(text: str) -> bool:
    """Return whether ``--set`` takes a text, under a protocol that has its key."""
    from chain.consensus.registry import PROTOCOLS
    from chain.scenario import Scenario, apply_settings

    key = text.partition("=")[0].strip()
    if key not in _get_fields():
        return False
    owners = [name for name, known in PROTOCOLS.items() if key in dict(_iter_fields(known.parameters, "consensus."))]
    for consensus in [{"protocol": name} for name in owners] or [{}]:
        with suppress(ChainroomError):
            apply_settings(Scenario("example", consensus=consensus), [text])
            return True
    return False


def is_variation(text: str) -> bool:
    """Return whether ``--vary`` takes a text."""
    key, _, values = text.partition("=")
    return all(is_setting(f"{key}={value}") for value in values.split(","))


def _list_choices(key: str) -> list[str]:
    """Return the names that a key takes, if it takes only certain ones."""
    from chain.consensus.registry import PROTOCOLS

    if key == PROTOCOL_KEY:
        return [*PROTOCOLS]
    kind = _get_fields()[key].type
    return [*map(str, get_args(kind))] if get_origin(kind) is Literal else []


def _list_meant(key: str, value: str) -> list[str]:
    """Return the value if the key takes it, or else the nearest ones that it takes."""
    if is_setting(f"{key}={value}"):
        return [value]
    if _get_fields()[key].type is Span:
        near = correct_span(value)
    elif re.fullmatch(r"[1-9]\d{0,2}([, ]\d{3})+", value):
        near = [re.sub(r"\D", "", value)]
    elif choices := _list_choices(key):
        near = correct_name(value, choices)
    else:
        near = [value.replace(",", "."), f"[{value}]"]
    return [other for other in near if is_setting(f"{key}={other}")]


def _list_meant_series(key: str, values: str) -> list[str]:
    """Return values with commas between them, in place of a range or of other separators."""
    if ends := _RANGE.fullmatch(values):
        first, last = map(int, ends.groups())
        values = f"{first},{(first + last) // 2},{last}"
    for separators in (r"[,;\s]", "[,;]"):  # a value may contain spaces, as in "5 s"
        meant = [_list_meant(key, value.strip()) for value in re.split(separators, values) if value.strip()]
        if meant and all(meant):
            return [",".join(dict.fromkeys(near[0] for near in meant))]
    return []


def correct_setting(text: str, *, has_several: bool = False) -> list[str]:
    """Return the settings that may have been meant."""
    key, value = _split(text)
    if not value or value.startswith("{") or key.startswith("public."):  # tables have keys of their own
        return []
    list_values = _list_meant_series if has_several else _list_meant
    settings = [f"{meant}={other}" for meant in _find_keys(key, _get_fields()) for other in list_values(meant, value)]
    return [] if text in settings else settings


def find_usual_setting(text: str, *, has_several: bool = False) -> str:
    """Return a setting with the default of its key, and another value if it ``has_several``; or an empty string."""
    key = _split(text)[0]
    default = getattr(_get_fields().get(key), "default", None)
    if not isinstance(default, int | float | str) or default == "":
        return ""
    usual = str(default).lower()
    if not has_several:
        return f"{key}={usual}" if is_setting(f"{key}={usual}") else ""
    variations = (f"{key}={usual},{other}" for other in _list_others(key, default) if other != usual)
    return next(filter(is_variation, variations), "")


def _list_others(key: str, default: float | str) -> list[str]:
    """Return values to compare with the default of a key."""
    if isinstance(default, str):
        return _list_choices(key)
    if isinstance(default, bool):
        return ["true", "false"]
    return [str(type(default)(number)) for number in (2 * default, default / 2, 1)]
