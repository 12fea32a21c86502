"""A command line, read again after an error."""

import shlex
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import pairwise, takewhile
from typing import NamedTuple

import click

from app.cli.base import HELP


class Given(NamedTuple):
    """A value as it was typed."""

    context: click.Context
    parameter: click.Parameter
    option: str
    """The option's name as it was typed; empty for an argument."""
    typed: str

    def write(self, text: str) -> str:
        """Return what to type for another value."""
        return f"{self.option} {shlex.quote(text)}".lstrip()

    def is_repeatable(self) -> bool:
        """Return whether the parameter takes several values, each on its own."""
        return self.parameter.multiple or self.parameter.nargs == -1


@dataclass
class TypedLine:
    """What the words of a command line were taken for."""

    words: Sequence[str]
    context: click.Context
    """That of the last command that was recognised."""
    values: list[Given] = field(default_factory=list)
    rest: Sequence[str] = ()
    """The words that this command has no use for."""

    def name_option(self, parameter: click.Parameter) -> str:
        """Return the name under which an option was typed, or else its first long one. An argument has none."""
        if isinstance(parameter, click.Argument):
            return ""
        typed = [word.partition("=")[0] if word.startswith("--") else word[:2] for word in self.words]
        return next((name for name in reversed(typed) if name in parameter.opts), name_parameter(parameter))

    def list_words_after(self, given: Given) -> list[str]:
        """Return the words between an option's value and the next option."""
        names = given.parameter.opts
        for position, (before, word) in enumerate(pairwise(["", *self.words]), 1):
            if (before in names and word == given.typed) or word in (f"{name}={given.typed}" for name in names):
                return [*takewhile(lambda other: not other.startswith("-"), self.words[position:])]
        return []

    def has_option(self, name: str) -> bool:
        """Return whether the command has an option."""
        return any(name in parameter.opts for parameter in self.context.command.params)


def name_parameter(parameter: click.Parameter) -> str:
    """Return ``--until`` for an option, and ``SCENARIO`` for an argument."""
    if isinstance(parameter, click.Argument):
        return parameter.human_readable_name.strip("[]")
    return next((name for name in parameter.opts if name.startswith("--")), parameter.opts[0])


def read_line(root: click.Command, words: Sequence[str]) -> TypedLine:
    """Follow the words from the root to a command, as far as they can be parsed. No value is converted."""
    line = TypedLine(words, click.Context(root, info_name="chainroom", **root.context_settings), rest=words)
    with suppress(click.UsageError):
        while True:
            _read_values(line)
            group = line.context.command
            if not isinstance(group, click.Group):
                break
            line.rest = line.rest[1:] if line.rest[:1] == [HELP] else line.rest
            command = group.get_command(line.context, line.rest[0]) if line.rest else None
            if command is None:
                break
            line.context = click.Context(command, line.context, line.rest[0])
            line.rest = line.rest[1:]
    return line


def _read_values(line: TypedLine) -> None:
    command = line.context.command
    words = list(line.rest)
    line.rest = []  # in case they can't be parsed
    values, line.rest, _ = command.make_parser(line.context).parse_args(words)
    for parameter in command.params:
        value = values.get(parameter.name or "")
        texts = value if isinstance(value, list | tuple) else [value]
        option = line.name_option(parameter)
        line.values += [Given(line.context, parameter, option, text) for text in texts if isinstance(text, str)]
