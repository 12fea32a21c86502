"""The option ``--trace`` of ``run`` and ``replay``: what each node did, handler by handler, as text."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Final

import click

from app.base.formatting import plural
from app.cli.base import note, print_text
from chain.simulation.simulation import Simulation
from chain.trace.failures import explain_failure, find_end_us
from chain.trace.model import Explanation
from chain.trace.notation import format_seconds
from chain.trace.text import iter_lines
from chain.trace.tracer import MAX_NODES, can_trace, compute_first_steps
from chain.units import parse_span

MAX_STEPS: Final = 2_000


def trace_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add ``--trace`` and ``--since``."""
    trace = click.option(
        "--trace",
        is_flag=True,
        help="Print each handler call instead. If the run fails, print only the calls that led to the failure.",
    )
    since = click.option(
        "--since", metavar="SPAN", help="Print every call made at or after this time, such as 0s or 90s."
    )
    return trace(since(command))


def read_request(trace: bool, since: str | None, as_json: bool) -> tuple[bool, int | None]:
    """Return whether a trace is wanted, and from when. Raises UsageError, InvalidInput."""
    is_wanted = trace or since is not None
    if is_wanted and as_json:
        raise click.UsageError("A trace is only available as text. Leave out --json", click.get_current_context())
    return is_wanted, None if since is None else parse_span(since)


@contextmanager
def printing_trace(run: Simulation, since_us: int | None) -> Iterator[None]:
    """Print the trace of a run once the block has run it, also if a protocol file has failed on the way."""
    _check_is_traceable(run)
    try:
        yield
    except click.ClickException:
        print_trace(run, since_us)
        raise
    print_trace(run, since_us)


def _check_is_traceable(run: Simulation) -> None:
    """Raise ClickException unless a run has a trace."""
    if not can_trace(run.world):
        raise click.ClickException(
            f"Traces are available only for Tendermint, Raft and protocol files, with up to {MAX_NODES} nodes. This "
            f"run uses {run.world.consensus.name} on {plural(run.world.node_count, 'node')}."
        )


def print_trace(run: Simulation, since_us: int | None) -> None:
    """Print the steps from a time on. Without one, print why the run has failed, or else its first steps."""
    _check_is_traceable(run)
    if since_us is None and (explanation := explain_failure(run)):
        _print_explanation(explanation)
        return
    if (since_us or 0) > run.now_us:
        raise click.ClickException(f"The run ends at {format_seconds(run.now_us)}, before the time given with --since.")
    until_us = find_end_us(run)
    trace = compute_first_steps(run, since_us or 0, until_us, MAX_STEPS)
    for line in list(iter_lines(trace)) or ["No handler was called during this period."]:
        print_text(line)
    if trace.until_us < until_us:
        note(f"These are the first {len(trace.steps)} steps. To see more, add --since {trace.until_us + 1}us.")


def _print_explanation(explanation: Explanation) -> None:
    for line in (*filter(None, (explanation.headline, explanation.reason)), *explanation.details, ""):
        print_text(line)
    for line in iter_lines(explanation.slice):
        print_text(line)
    note("This is an excerpt. For all steps, add --since 0s.")
