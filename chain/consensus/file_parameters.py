"""The parameters of a protocol file: a msgspec struct, dataclass, named tuple or class with annotated attributes.

Scenarios are read into a struct with the same fields, plus ``protocol`` and ``interval``, which every protocol has.
"""

import inspect
from copy import deepcopy
from functools import partial
from types import ModuleType
from typing import Any, ClassVar, Final, get_origin, get_type_hints

import msgspec

from chain.consensus.base import Timed
from chain.consensus.protocol_file import Misuse
from chain.units import SECOND, Span, parse_span

DEFAULT_INTERVAL: Final = Span(5 * SECOND)


def find_parameters(module: ModuleType) -> type:
    """Return the class ``Parameters``, or else the only one whose name ends in that word. Raises Misuse."""
    classes = {name: value for name, value in vars(module).items() if isinstance(value, type)}
    if "Parameters" in classes:
        return classes["Parameters"]
    candidates = [value for name, value in classes.items() if name.endswith("Parameters")]
    candidates = [value for value in candidates if value.__module__ == module.__name__] or candidates
    if len(candidates) != 1:
        raise Misuse("it needs one class named Parameters")
    return candidates[0]


def build_table_type(own_type: type, protocol: str) -> type:
    """Return the struct for the table ``[consensus]``. Raises Misuse."""
    for name, parameter in inspect.signature(own_type).parameters.items():
        if parameter.default is parameter.empty:
            raise Misuse(f"the parameter {name} needs a default")
    defaults = own_type()
    fields: list[tuple[str, Any, Any]] = [("protocol", str, protocol)]
    for name, kind in (_list_fields(own_type) | {"interval": Span}).items():
        default = getattr(defaults, name, DEFAULT_INTERVAL) if name == "interval" else getattr(defaults, name)
        if kind is Span:
            default = Span(parse_span(default))
        is_mutable = isinstance(default, list | dict | set)
        fields.append(
            (name, kind, msgspec.field(default_factory=partial(deepcopy, default)) if is_mutable else default)
        )
    # Under the author's names, so that forms find the docstrings of the fields.
    table_type = msgspec.defstruct(
        own_type.__name__, fields, bases=(Timed,), module=own_type.__module__, forbid_unknown_fields=True
    )
    msgspec.convert({}, table_type)  # raises for types that no scenario can have
    return table_type


def build_parameters(own_type: type, table: Any) -> Any:
    """Return the author's parameters with a table's values. A field ``protocol`` keeps the author's name."""
    values = {name: getattr(table, name) for name in _list_fields(own_type)}
    if accepted := inspect.signature(own_type).parameters:
        return own_type(**{name: value for name, value in values.items() if name in accepted})
    parameters = own_type()
    for name, value in values.items():
        setattr(parameters, name, value)
    return parameters


def _list_fields(own_type: type) -> dict[str, Any]:
    hints = get_type_hints(own_type, include_extras=True)
    return {name: kind for name, kind in hints.items() if name != "protocol" and get_origin(kind) is not ClassVar}
