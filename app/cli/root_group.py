"""The group above all commands, which turns their errors into messages and exit codes.

Exit codes: 0 success, 1 failure, 2 invalid command line, 130 interrupted. Errors are one line on standard error, with a
traceback only under ``--debug``. Unexpected exceptions show only their type, because their text may contain secrets.
"""

import contextlib
import os
import sys
import traceback
from collections.abc import Sequence
from typing import Any

import click

from app.cli.base import GlobalOptions, LazyGroup, clean_text
from app.cli.failures import describe_outside_failure
from chain.errors import ChainroomError


class RootGroup(LazyGroup):
    """Reports every error as one line and an exit code."""

    def main(self, args: Sequence[str] | None = None, prog_name: str | None = None, **extra: Any) -> Any:  # type: ignore[override]
        state = GlobalOptions()
        extra |= {"standalone_mode": False, "obj": state}
        if os.environ.get("NO_COLOR"):
            extra["color"] = False
        try:
            code = super().main(args, prog_name, **extra)
            sys.stdout.flush()
        except click.exceptions.NoArgsIsHelpError as error:
            error.show()
            code = error.exit_code
        except Exception as error:
            if state.debug:
                traceback.print_exc()
            with click.Context(self, obj=state):  # suggestions come from the folder of --saves
                try:
                    text, code = _describe(error, self, sys.argv[1:] if args is None else args)
                except (ImportError, MemoryError) as failure:  # they import more than the command did
                    text, code = _describe(failure, self)
            has_many = isinstance(error, ChainroomError) and len(error.list_mistakes()) > 1
            with contextlib.suppress(OSError):  # standard error may be what has failed
                for line in text.split("\n") if has_many else [text]:
                    click.echo(f"chainroom: {clean_text(line)}", err=True)
        sys.exit(code if isinstance(code, int) else 0)

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Pass on the options of a run that came before the command, so that it takes or refuses them."""
        name, command, rest = super().resolve_command(ctx, args)
        for option in self.params:
            if given := ctx.params.get(option.name or ""):
                rest += [f"{option.opts[0]}={value}" for value in (given if option.multiple else [given])]
        return name, command, rest

    def invoke(self, ctx: click.Context) -> Any:
        """Explain broken pipes. Click hides them all, which is right only for standard output, as in ``| head``."""
        try:
            return super().invoke(ctx)
        except BrokenPipeError as error:  # standard output raises OutputError instead
            raise click.ClickException(_describe(error, self)[0]) from error


def _describe(error: Exception, root: click.Command, arguments: Sequence[str] = ()) -> tuple[str, int]:
    """Return the error message and the exit code."""
    from app.cli.slips.typed import read_line
    from chain.consensus.protocol_file import MissingProtocol, describe_file_error

    if isinstance(error, MissingProtocol):
        from app.cli.protocol_files import name_without_files

        if not read_line(root, arguments).has_option("--protocol"):
            return f"{error.need}, which this command can't load. The commands play, tell and replay can.", 1
        return error.describe(name_without_files(arguments)), 1
    if isinstance(error, click.Abort):
        is_interrupt = isinstance(error.__cause__ or error.__context__, KeyboardInterrupt)
        return ("interrupted", 130) if is_interrupt else ("stopped: end of input, or interrupted", 1)
    if isinstance(error, click.UsageError):
        from app.cli.slips.usage import explain_usage

        return explain_usage(error, read_line(root, arguments)), 2
    if isinstance(error, click.ClickException):
        return error.format_message(), error.exit_code
    if isinstance(error, ChainroomError):
        from app.cli.slips.refusals import explain_refusal

        return explain_refusal(error, read_line(root, arguments)), 1
    if failure := describe_file_error(error) or describe_outside_failure(error):
        return failure, 1
    return f"This is a bug ({type(error).__name__}). Repeat the command with --debug to see where it occurred.", 1
