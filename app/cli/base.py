"""Shared by all commands: groups, options and sanitized output."""

import contextlib
import errno
import importlib
import json
import os
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextvars import ContextVar
from itertools import dropwhile, takewhile
from pathlib import Path
from shutil import get_terminal_size
from textwrap import fill
from typing import TYPE_CHECKING, Any
from unicodedata import combining, east_asian_width

import click

from app.base.storage.atomic import STANDARD_STREAM
from app.cli.streams import finish_streams

if TYPE_CHECKING:
    from app.base.storage.saves import Saves

HELP = "help"
PROTOCOL_KEY = "consensus.protocol"
SEED_LIMIT = 2**63 - 1
LEAST_ROOM = 20
"""Narrower columns are not wrapped."""
_ERASE_LINE = "\r\x1b[K"
_allows_closed_output = ContextVar("allows_closed_output", default=False)
_has_bar = ContextVar("has_bar", default=False)
_SPACES = "\u00a0\u2009\u202f"


class GlobalOptions:
    """Global options, which can come before or after the command."""

    debug: bool = False
    saves: Path | None = None
    """``--saves DIR``: folder of the user's saved runs."""
    ascii: bool = False
    """``--ascii``: use only ASCII glyphs in the interface."""


class LazyGroup(click.Group):
    """Commands in definition order.

    ``table`` has the module, help and completed names of lazily imported ones. ``sections`` has their names by heading.
    """

    def __init__(
        self,
        *args: Any,
        table: Mapping[str, tuple[str, ...]] | None = None,
        sections: Mapping[str, Iterable[str]] | None = None,
        **options: Any,
    ) -> None:
        super().__init__(*args, **options)
        self.table = table or {}
        self.sections = sections

    def add_command(self, cmd: click.Command, name: str | None = None) -> None:
        debug_option(cmd)
        super().add_command(cmd, name)

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(self.table or self.commands)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name in self.table and ctx.resilient_parsing:
            from app.cli.completion import Outline

            return Outline(self, cmd_name)
        if cmd_name in self.table:
            importlib.import_module(f"app.cli.{self.table[cmd_name][0]}")
        return super().get_command(ctx, cmd_name)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Take ``help COMMAND`` for ``COMMAND --help``."""
        if args[0] == HELP:
            args = list(takewhile(lambda word: not word.startswith("-"), dropwhile(HELP.__eq__, args)))
            if ctx.resilient_parsing:
                return super().resolve_command(ctx, args) if args else (HELP, self, [])
            if not args:
                click.echo(ctx.get_help())
                ctx.exit()
            args.append("--help")
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        width = max(map(len, self.list_commands(ctx)))  # the same in all sections
        for heading, names in (self.sections or {"Commands": self.list_commands(ctx)}).items():
            with formatter.section(heading):
                formatter.write_dl([(name.ljust(width), self._get_line(name)) for name in names])

    def _get_line(self, name: str) -> str:
        return self.table[name][1] if self.table else self.commands[name].short_help or ""


LazyGroup.group_class = LazyGroup  # also for nested groups


def clean_text(text: str) -> str:
    """Replace control, bidirectional and invalid characters with spaces, so that a text is safe to print."""
    return "".join(letter if letter.isprintable() or letter in _SPACES else " " for letter in text)


@contextlib.contextmanager
def allow_closed_output() -> Iterator[None]:
    """Drop texts and notes once their terminal or pipe has closed, so that a server can still answer and save."""
    token = _allows_closed_output.set(True)
    try:
        yield
    finally:
        _allows_closed_output.reset(token)


def _print_line(line: str, *, err: bool) -> None:
    try:
        click.echo(line, err=err)
    except OSError as error:
        if not (_allows_closed_output.get() and error.errno in (errno.EIO, errno.EPIPE, errno.ENXIO)):
            raise
        finish_streams()


def print_text(text: str, target: Path | None = None) -> None:
    """Print a result on standard output, or on standard error if ``target`` is standard output."""
    _print_line(clean_text(text), err=str(target) == STANDARD_STREAM)


def note(text: str) -> None:
    """Print a notice on standard error. A progress bar makes way for it, and goes on below."""
    erasure = _ERASE_LINE if _has_bar.get() else ""
    _print_line(f"{erasure}note: {clean_text(text)}", err=True)


def print_json(value: object) -> None:
    """Print JSON on standard output."""
    click.echo(json.dumps(value, indent=2, ensure_ascii=True))


def print_table(rows: Sequence[Sequence[str]], *, wraps: bool = True) -> None:
    """Print rows in aligned columns. With ``wraps``, a terminal's last column is wrapped between words."""
    cleaned = [[clean_text(cell) for cell in row] for row in rows]
    widths = [max(map(_count_cells, column)) for column in zip(*cleaned, strict=True)]
    indent = sum(widths[:-1]) + 2 * len(widths[:-1])
    room = get_terminal_size().columns - indent if wraps and sys.stdout.isatty() else 0
    for row in cleaned:
        pairs = zip(row, widths, strict=True)
        line = "  ".join(cell + " " * (width - _count_cells(cell)) for cell, width in pairs).rstrip()
        if room > LEAST_ROOM and _count_cells(line) > indent + room:
            line = fill(row[-1], room + indent, initial_indent=line[:indent], subsequent_indent=" " * indent)
        click.echo(line)


def _count_cells(text: str) -> int:
    return sum(2 if east_asian_width(letter) in "FW" else not combining(letter) for letter in text)


@contextlib.contextmanager
def show_progress(label: str, length: int) -> Iterator[Callable[[int], None]]:
    """Yield a function that takes the progress, up to ``length``. Draws a bar only on a terminal."""
    if os.environ.get("CHAINROOM_PROGRESS") and length > 0:  # the server reads it (app/server/routes/jobs.py)
        yield lambda done: click.echo(100 * done // length, err=True)
        return
    if not sys.stderr.isatty() or length <= 0:
        yield lambda _: None
        return
    with click.progressbar(length=length, label=label, file=sys.stderr) as bar:
        before = _has_bar.set(True)
        try:
            yield lambda done: bar.update(max(0, min(done, length) - bar.pos))
        finally:
            _has_bar.reset(before)


def work_through[T, R](label: str, items: Sequence[T], work: Callable[[T], R]) -> list[R]:
    """Return the result for each item, with a progress bar on a terminal."""
    return collect(label, len(items), map(work, items))


def collect[R](label: str, length: int, coming: Iterator[R]) -> list[R]:
    """Return results that are still being computed, with a progress bar on a terminal."""
    results = list[R]()
    with show_progress(label, length) as advance:
        for result in coming:
            results.append(result)
            advance(len(results))
    return results


def print_result(as_json: bool, value: object, *shown: str | Sequence[Sequence[str]]) -> None:
    """Print a result as JSON, or else as lines and tables."""
    if as_json:
        print_json(value)
        return
    for part in shown:
        print_text(part) if isinstance(part, str) else print_table(part)


def get_state() -> GlobalOptions:
    """Return the global options of the current command."""
    return click.get_current_context().find_root().ensure_object(GlobalOptions)


def open_saves(state: GlobalOptions | None = None) -> Saves:
    """Open the folder of saved runs. Notices go to standard error."""
    from app.base.storage.paths import get_saves, get_shipped_saves
    from app.base.storage.saves import Saves

    return Saves(get_saves((state or get_state()).saves), get_shipped_saves(), note)


def _store(name: str) -> Callable[[click.Context, click.Parameter, Any], None]:
    def callback(ctx: click.Context, _parameter: click.Parameter, value: Any) -> None:
        if value:
            setattr(ctx.find_root().ensure_object(GlobalOptions), name, value)

    return callback


def _check_encoding(_ctx: click.Context, _option: click.Parameter, encoding: str) -> str:
    from app.base.storage.list_encoding import check_encoding

    check_encoding(encoding)
    return encoding


class TargetFile(click.Path):
    """A file that a command writes."""

    def __init__(self) -> None:
        super().__init__(path_type=Path)

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Refuse a folder. A file would otherwise get the name of one that is missing."""
        from app.base.storage.file_names import names_folder

        if isinstance(value, str) and value != STANDARD_STREAM and names_folder(value):
            raise click.ClickException(f"{value} means a folder. Add the name of the file to write.")
        return super().convert(value, param, ctx)


debug_option = click.option(
    "--debug",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_store("debug"),
    help="Show the traceback of an error.",
)
saves_option = click.option(
    "--saves",
    metavar="DIR",
    type=click.Path(path_type=Path),
    expose_value=False,
    callback=_store("saves"),
    help="Folder for your saved runs (also CHAINROOM_SAVES).",
)
ascii_option = click.option(
    "--ascii",
    is_flag=True,
    expose_value=False,
    callback=_store("ascii"),
    help="Use only ASCII characters in the interface.",
)
encoding_option = click.option(
    "--encoding",
    default="",
    callback=_check_encoding,
    help="Encoding of the list or table, such as windows-1252 (Western), windows-1250 (Central European), "
    "windows-1251 (Cyrillic), windows-1254 (Turkish), mac-roman or gbk [default: detected].",
)
USE_ENCODING = "choose its encoding with --encoding (--help has examples)"
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
force_option = click.option("--force", is_flag=True, help="Overwrite an existing file or save.")
fault_option = click.option(
    "--fault",
    "faults",
    multiple=True,
    metavar="'AT FAULT …'",
    help="Inject a fault, such as '5m partition europe for 2m'. May be repeated.",
)
seed_option = click.option(
    "--seed", type=click.IntRange(0, SEED_LIMIT), metavar="N", help="Random seed; the same seed gives the same run."
)
