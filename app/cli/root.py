"""The ``chainroom`` command, which opens the interface if no subcommand is given."""

import gc
import os
import sys
import time
from functools import partial
from typing import TYPE_CHECKING, Any

import click

from app.base.storage.installation import name_command
from app.cli.base import ascii_option, debug_option, get_state, open_saves, saves_option
from app.cli.root_group import RootGroup
from app.cli.scenario_options import build_settings, consensus_option, nodes_option, settings_option

if TYPE_CHECKING:
    from app.terminal.application import ChainroomApp

SECTIONS: dict[str, dict[str, tuple[str, ...]]] = {
    "Start": {
        "play": ("play", "Open the interface on a scenario or a saved run.", "scenario save"),
        "tell": ("tell", "Narrate a run as text, for screen readers and logs.", "scenario save"),
        "scenario": ("scenario", "List, show and check scenarios."),
        "saves": ("saves", "List, show, export, import and delete saved runs."),
        "wallet": ("wallet", "Create and use wallets."),
    },
    "Teach": {
        "lesson": ("lesson", "Take lessons; assign, grade and write them."),
        "serve": ("serve", "Serve a run over HTTP; add --class for a class.", "scenario save"),
        "join": ("join", "Run a node in a class."),
        "watch": ("play", "Mirror a running chainroom session for an audience."),
    },
    "Experiment": {
        "run": ("run", "Run a scenario without the interface.", "scenario"),
        "analyse": ("analyse", "Print metrics of a scenario or a saved run.", "scenario save"),
        "lab": ("lab", "Run comparisons, attacks, futures and sweeps; make datasets."),
        "replay": ("run", "Replay a saved run and check every digest.", "save"),
        "check": ("check", "Compare the simulation with theory and published values."),
        "bench": ("bench", "Measure the speed of this machine."),
    },
    "Develop": {
        "dev": ("dev", "Run a development chain for Ethereum tools.", "scenario save"),
        "debug": ("debug", "Step through a transaction on the development chain."),
        "inspect": ("inspect", "Check a real Bitcoin block or transaction."),
        "verify-proof": ("verify_proof", "Verify an exported proof without the chain."),
    },
}
COMMANDS = {name: entry for section in SECTIONS.values() for name, entry in section.items()}


def _show_version(ctx: click.Context, _parameter: click.Parameter, value: bool) -> None:
    if value and not ctx.resilient_parsing:
        from importlib.metadata import version

        click.echo(f"chainroom {version('chainroom')}")
        ctx.exit()


version_option = click.option(
    "--version",
    is_flag=True,
    is_eager=True,
    expose_value=False,
    callback=_show_version,
    help="Show the version and exit.",
)
COMPLETION = """\b
To complete commands and names with Tab, add a line to your shell's startup file:
  ~/.bashrc                   eval "$(_CHAINROOM_COMPLETE=bash_source chainroom)"
  ~/.zshrc                    eval "$(_CHAINROOM_COMPLETE=zsh_source chainroom)"
  ~/.config/fish/config.fish  _CHAINROOM_COMPLETE=fish_source chainroom | source"""


@click.group(
    cls=RootGroup,
    table=COMMANDS,
    sections=SECTIONS,
    invoke_without_command=True,
    epilog=COMPLETION,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@consensus_option
@nodes_option
@settings_option
@version_option
@debug_option
@saves_option
@ascii_option
@click.pass_context
def cli(ctx: click.Context, /, **given: Any) -> None:
    """A blockchain network in your terminal.

    Without a command it opens the interface. To learn about a command, put 'help' before it: chainroom help run.
    """
    if ctx.invoked_subcommand is None:
        open_interface(settings=build_settings(**given))


TYPING_PAUSE_S = 1.0
"""Seconds without input after which the user is assumed to have stopped typing."""
MAX_PAUSE_S = 10.0


def open_interface(
    source: str | None = None,
    seed: int | None = None,
    settings: tuple[str, ...] = (),
    *,
    first_page: tuple[object, ...] = (),
    is_presented: bool = False,
) -> None:
    """Run the interface and exit with its exit code.

    Without a ``source``, continues the last run or offers the tour, unless settings ask for a new run of the default
    scenario. Errors in the source are raised before the screen switches.
    """
    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        command = name_command("run", "classroom")
        raise click.ClickException(f"The interface needs a terminal. Without one, try '{command}'.")
    gc.disable()  # until all has been imported, since nothing of it is garbage
    os.environ.setdefault("TEXTUAL_FPS", "120")  # read on import; halves the delay after a key press
    app = build_interface(source, seed, settings, is_presented=is_presented)
    app.first_page = first_page
    app.run()
    if app.return_code == 1:
        _discard_typing()
    click.get_current_context().exit(app.return_code or 0)


def build_interface(
    source: str | None = None,
    seed: int | None = None,
    settings: tuple[str, ...] = (),
    *,
    is_presented: bool = False,
) -> ChainroomApp:
    """Return the application for a command line. Raises ChainroomError, UsageError."""
    from app.base.storage.paths import get_saves
    from app.terminal.application import ChainroomApp

    state = get_state()
    get_saves(state.saves)  # reports an invalid folder before the screen switches
    scenario = None
    document = None
    entry = ""
    origin = None
    keeps_chain_id = False
    if source is None and settings:
        from app.run.saves.starting import DEFAULT_SCENARIO

        source = DEFAULT_SCENARIO
    if source is not None:
        from app.cli.sources import link_source, read_source, sets_chain_id
        from app.run.sharing import asks_to_present, read_entry
        from chain.scenario import Scenario

        scenario, document = read_source(source, seed, settings)
        origin = None if document is None else link_source(open_saves(state), source, document)
        keeps_chain_id = isinstance(scenario, Scenario) and sets_chain_id(source, settings)
        entry = read_entry(source)
        is_presented = is_presented or asks_to_present(source)
    is_plain = state.ascii or "utf" not in str(getattr(sys.stdout, "encoding", "utf-8")).lower()
    app = ChainroomApp(scenario, seed, document, partial(open_saves, state), ascii_glyphs=is_plain)
    app.entry = entry
    app.origin = origin
    app.keeps_chain_id = keeps_chain_id
    app.starts_presenting = is_presented
    return app


def _discard_typing() -> None:
    """Discard pending input after a crash. Otherwise the shell would show and run it, even a password."""
    try:
        import select
        import termios
    except ImportError:  # Windows
        return
    before = termios.tcgetattr(sys.stdin)
    silent = termios.tcgetattr(sys.stdin)
    silent[3] &= ~(termios.ECHO | termios.ICANON)
    termios.tcsetattr(sys.stdin, termios.TCSANOW, silent)
    end_s = time.monotonic() + MAX_PAUSE_S
    while time.monotonic() < end_s and select.select([sys.stdin], [], [], TYPING_PAUSE_S)[0]:
        os.read(sys.stdin.fileno(), 1024)
    termios.tcsetattr(sys.stdin, termios.TCSAFLUSH, before)
