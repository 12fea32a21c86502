"""Lays out TOML compactly. tomli-w writes each key and value; by itself, it gives each number in a list a line."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

import tomli_w

from app.base.text import wrap

WIDTH: Final = 70
"""Comments and lists of this width fit a dialog in a window of 80 columns."""
_INDENT: Final = "  "


def write_toml(table: Mapping[str, Any], comment: str = "") -> str:
    """Return a table as TOML, with one line for each table in a list. Each line of ``comment`` is a paragraph."""
    lines = [line for paragraph in comment.splitlines() for line in wrap(paragraph, WIDTH - len("# "))]
    blocks = ["\n".join(f"# {line}" for line in lines), *_iter_blocks(table, "")]
    return "\n\n".join(filter(None, blocks)) + "\n"


def _iter_blocks(table: Mapping[str, Any], path: str) -> Iterator[str]:
    """Yield a table's values, then its lists of tables, and then its tables, which TOML needs last."""
    tables = {key: value for key, value in table.items() if isinstance(value, dict)}
    lists = {key: value for key, value in table.items() if _is_list_of_tables(value)}
    lines = [_write_line(key, value) for key, value in table.items() if key not in tables | lists]
    yield "\n".join([f"[{path}]", *lines] if path else lines)
    for key, entries in lists.items():
        yield _write_rows(key, [f"{_write_value(entry)}," for entry in entries])
    for key, value in tables.items():
        yield from _iter_blocks(value, f"{path}.{_write_key(key)}" if path else _write_key(key))


def _is_list_of_tables(value: Any) -> bool:
    return isinstance(value, list | tuple) and any(isinstance(element, dict) for element in value)


def _write_line(key: str, value: Any) -> str:
    line = _write_pair(key, value)
    if len(line) <= WIDTH or not isinstance(value, list | tuple):
        return line
    rows: list[str] = []
    for element in value:
        text = f"{_write_value(element)},"
        if rows and len(f"{_INDENT}{rows[-1]} {text}") <= WIDTH:
            rows[-1] += f" {text}"
        else:
            rows.append(text)
    return _write_rows(key, rows)


def _write_rows(key: str, rows: Sequence[str]) -> str:
    return "\n".join([f"{_write_key(key)} = [", *(_INDENT + row for row in rows), "]"])


def _write_pair(key: str, value: Any) -> str:
    return f"{_write_key(key)} = {_write_value(value)}"


def _write_key(key: str) -> str:
    return tomli_w.dumps({key: 0}).removesuffix(" = 0\n")


def _write_value(value: Any) -> str:
    if isinstance(value, list | tuple):
        return f"[{', '.join(map(_write_value, value))}]"
    if isinstance(value, dict):
        return f"{{ {', '.join(_write_pair(*pair) for pair in value.items())} }}"
    return tomli_w.dumps({"value": value}).removeprefix("value = ").removesuffix("\n")
