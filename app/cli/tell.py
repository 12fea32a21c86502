"""``chainroom tell``: a run in sentences, for listeners and logs.

On a terminal, each sentence gets the time to be heard. Elsewhere, the run is told as fast as it is computed.
"""

import sys
import time
from contextlib import suppress
from queue import Empty, SimpleQueue
from threading import Thread
from typing import TYPE_CHECKING, Any

import click

from app.cli.base import note, print_text, saves_option, seed_option, show_progress
from app.cli.completion import offer
from app.cli.root import cli
from app.cli.scenario_options import scenario_options
from app.run.advice import explain_mistake
from chain.errors import ChainroomError

if TYPE_CHECKING:
    from app.timeline.narrator import Narrator

WORDS_PER_S = 4
PIPE_S = 0.5
"""Time for a file or pipe to deliver its actions before the run begins."""


@cli.command("tell")
@click.argument("source", metavar="SCENARIO|SAVE|MOMENT", default="classroom", shell_complete=offer("scenario save"))
@click.option(
    "--until", metavar="SPAN", help="Virtual time to narrate, such as 30m or 2h [default: set by the scenario]"
)
@seed_option
@scenario_options
@saves_option
def narrate_run(source: str, until: str | None, seed: int | None, settings: tuple[str, ...]) -> None:
    """Describe what happens in a run, one sentence per line.

    While it runs, you can type an action and press Enter: "pay 5 to Ana", "stop n03", "partition europe for 2m" or any
    other action of a lesson. "30s stop n03" waits 30 seconds first. You can also supply actions from a file or pipe, in
    which case their times are measured from the start.

    Press Enter on an empty line to pause or resume, and Ctrl+C to quit.
    """
    from app.base.formatting import format_clock_seconds
    from app.cli.sources import check_is_sound, read_source, reporting_failure, sets_chain_id
    from app.run.saves.starting import build_session, find_description
    from app.timeline.narrator import Narrator
    from chain.scenario import Scenario
    from chain.units import parse_span

    scenario, document = read_source(source, seed, settings)
    keeps_chain_id = isinstance(scenario, Scenario) and sets_chain_id(source, settings)
    session = build_session(scenario, seed, document, keeps_chain_id=keeps_chain_id)
    about: Any = session.simulation.scenario
    until_us = about.until if until is None else parse_span(until)
    with show_progress("computing", 0 if session.is_lesson else session.catch_up_us or 0) as advance:
        while session.catch_up_us is not None:
            session.tick(0)
            advance(session.now_us)
    narrator = Narrator(session)
    check_is_sound(session.simulation)
    is_heard = sys.stdin.isatty() and sys.stdout.isatty()
    lines = SimpleQueue[str]()
    reader = Thread(target=_listen, args=(lines,), daemon=True)
    reader.start()
    reader.join(0 if is_heard else PIPE_S)
    print_text(about.title)
    print_text(find_description(about))
    with suppress(KeyboardInterrupt), reporting_failure(session.simulation):
        _plan_actions(lines, narrator, 0, is_heard)
        for at_us, text in narrator.iter_sentences(until_us):
            print_text(f"{format_clock_seconds(at_us).removeprefix('00:')} {text}")
            _plan_actions(lines, narrator, len(text.split()) / WORDS_PER_S, is_heard)
    print_text("The end.")


def _listen(lines: SimpleQueue[str]) -> None:
    """Pass on the lines of standard input. Unlike ``sys.stdin``, this doesn't block the end of the program."""
    with suppress(OSError), open(0, "rb", buffering=0, closefd=False) as source:
        for line in source:
            lines.put(line.decode(errors="replace").strip())


def _plan_actions(lines: SimpleQueue[str], narrator: Narrator, wait_s: float, is_heard: bool) -> None:
    """Plan the actions entered so far. A listener gets time for the last sentence, or a pause."""
    is_paused = False
    end_s = time.monotonic() + (wait_s if is_heard else 0)
    with suppress(Empty):
        while True:
            line = lines.get(timeout=1e6 if is_paused else max(0.0, end_s - time.monotonic()))
            is_paused = is_heard and not (line or is_paused)
            end_s = 0.0
            why = "Paused: you can type an action"
            try:
                narrator.plan(line)
            except ChainroomError as error:
                if not is_heard:
                    raise
                is_paused = True
                why = explain_mistake(error)
            if is_paused:
                note(f"{why}. Press Enter to continue.")
