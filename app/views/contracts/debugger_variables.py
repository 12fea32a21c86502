"""The debugger's table of arguments and local variables."""

from collections.abc import Iterator
from itertools import islice
from typing import Final, NamedTuple

from app.base.models import Cell, Column, Table
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.contracts.debugger import Debugger
from app.run.contracts.storage import describe_path
from app.run.contracts.values import format_integer, format_value, name_type
from chain.contracts.abi_types import AbiType, Array, Tuple
from chain.contracts.artifact import Artifact
from chain.contracts.local_variables import LocalValue
from chain.errors import InvalidEncoding

MAX_ROWS: Final = 100
"""For the members and items of one variable."""
_SHORT_LIST_CELLS: Final = 24
_MAX_LABEL_CELLS: Final = 18


class VariableRow(NamedTuple):
    """A variable, or one of its members or items."""

    name: str
    type: str
    value: str


def _iter_rows(name: str, label: str, kind: AbiType, value: object, holders: Holders) -> Iterator[VariableRow]:
    """Yield a value. The members of a struct and the items of a long list get rows of their own."""
    text = format_value(kind, value, holders.describe)
    if isinstance(kind, Tuple) and isinstance(value, tuple) and kind.members:
        parts = list(zip(kind.members, kind.items, value, strict=True))
        yield VariableRow(name, label, "")
    elif isinstance(kind, Array) and isinstance(value, tuple) and len(text) > _SHORT_LIST_CELLS:
        parts = [(f"[{index}]", kind.item, item) for index, item in enumerate(value)]
        yield VariableRow(name, label, f"length {len(value)}")
    else:
        parts = []
        yield VariableRow(name, label, f'"{text}"' if isinstance(value, str) else text)
    for part_name, part_type, part in parts:
        for row in _iter_rows(part_name, name_type(part_type), part_type, part, holders):
            yield row._replace(name=f"  {row.name}")


def _iter_local(debugger: Debugger, local: LocalValue, artifact: Artifact, holders: Holders) -> Iterator[VariableRow]:
    variable, kind, value = local
    if kind is not None:
        yield from islice(_iter_rows(variable.name, variable.type, kind, value, holders), MAX_ROWS)
    elif value is None:
        yield VariableRow(variable.name, variable.type, "unknown")
    else:
        path = debugger.sources.find_path(debugger.call, value)
        target = describe_path(path[: max(0, len(path) - variable.nesting)], holders, artifact.enums)
        yield VariableRow(variable.name, variable.type, f"→ {target or f'storage slot {value:#x}'}")


def _iter_arguments(debugger: Debugger, artifact: Artifact, holders: Holders) -> Iterator[VariableRow]:
    function = artifact.abi.find_function(debugger.call.data)
    if function is None:
        return
    try:
        values = function.decode_call(debugger.call.data)
    except InvalidEncoding:
        return
    for parameter, value in zip(function.inputs, values, strict=True):
        yield from islice(
            _iter_rows(parameter.name, name_type(parameter.type), parameter.type, value, holders), MAX_ROWS
        )


def build_variable_table(debugger: Debugger, holders: Holders) -> Table[VariableRow]:
    """Return the variables in scope. For code whose variables are unknown, return the arguments of its call."""
    artifact = debugger.get_artifact(debugger.call)
    if artifact is not None and artifact.scopes:
        title = "Variables"
        named = (local for local in debugger.list_variables() if local.variable.name)
        rows = [row for local in named for row in _iter_local(debugger, local, artifact, holders)]
    else:
        title = "Call arguments"
        rows = [] if artifact is None else list(_iter_arguments(debugger, artifact, holders))
    rows.append(VariableRow("msg.sender", "address", holders.describe(debugger.call.caller)))
    rows.append(VariableRow("msg.value", "uint256", format_integer(debugger.call.value)))

    def fit(heading: str, texts: list[str]) -> Column:
        return Column(heading, min(max(map(len, [heading, *texts])) + 1, _MAX_LABEL_CELLS))

    columns = (
        fit("name", [row.name for row in rows]),
        fit("type", [row.type for row in rows]),
        Column("value", 6, is_flexible=True),
    )
    return Table(title, columns, rows, _build_cells)


def _build_cells(row: VariableRow) -> tuple[Cell, ...]:
    return Cell(clean(row.name, 60), "accent"), Cell(clean(row.type, 60), "muted"), Cell(clean(row.value, 200))
