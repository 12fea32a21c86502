"""Generate docs/commands.md from the help of the command line: ``python tools/make_commands.py``."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

import click

from app.cli.root import cli

TARGET: Final = Path(__file__).resolve().parents[1] / "docs" / "commands.md"
WIDTH: Final = 100
INTRODUCTION: Final = """# Commands

To look up a command and its options, type `help` before it, as in `chainroom help lab sweep`, or add `--help`. This
page has those texts. Every command takes `--help` and `--debug`, so only the first lists them.
The [keys](keys.md) of the interface have their own page.
"""


def iter_contexts(context: click.Context) -> Iterator[click.Context]:
    """Yield the context of a command, then those of all its visible subcommands."""
    yield context
    group = context.command
    if not isinstance(group, click.Group):
        return
    for name in group.list_commands(context):
        command = group.get_command(context, name)
        if command is not None and not command.hidden:
            yield from iter_contexts(click.Context(command, parent=context, info_name=name))


def omit_common_options(text: str) -> str:
    """Return a command's help without the options that all have, and without a heading that is then empty."""
    text = re.sub(r"\n  (--debug|-h, --help) .*", "", text)
    return re.sub(r"\n\nOptions:(?=\n\n|$)", "", text)


def build_page() -> str:
    """Return the page, with a section for each command."""
    root = click.Context(cli, info_name="chainroom", terminal_width=WIDTH, **cli.context_settings)
    sections = [INTRODUCTION]
    for context in iter_contexts(root):
        is_nested = context.parent not in (None, root)
        heading = "###" if is_nested else "##"
        text = context.get_help() if context is root else omit_common_options(context.get_help())
        sections.append(f"{heading} {context.command_path}\n\n```text\n{text}\n```\n")
    return "\n".join(sections)


if __name__ == "__main__":
    TARGET.write_text(build_page(), encoding="utf-8")
    print("docs/commands.md")
