"""``chainroom play`` opens the interface, ``chainroom watch`` a second screen for an audience."""

import sys

import click

from app.cli.base import ascii_option, get_state, open_saves, saves_option, seed_option
from app.cli.completion import offer
from app.cli.root import cli, open_interface
from app.cli.scenario_options import scenario_options


@cli.command("play")
@click.argument("source", metavar="SCENARIO|SAVE|MOMENT", default="classroom", shell_complete=offer("scenario save"))
@click.option("--present", is_flag=True, help="Open paused and in presenter mode, to step through the captions.")
@seed_option
@scenario_options
@saves_option
@ascii_option
def play(source: str, seed: int | None, settings: tuple[str, ...], present: bool) -> None:
    """Open the interface on a scenario, a saved run, or a copied moment."""
    open_interface(source, seed, settings, is_presented=present)


@cli.command("watch")
@saves_option
@ascii_option
def watch() -> None:
    """Mirror another chainroom that is running on this machine, with captions for an audience.

    Start it on the projector's terminal. The other program then shows your notes and what comes next.

    The projector follows the clock, the seven main screens and your account, without your labels and contacts. Your
    own screen warns you when the projector shows something else.
    """
    if not (sys.stdin.isatty() and sys.stdout.isatty()):
        raise click.ClickException("This command needs a terminal.")
    from app.base.storage.errors import MissingFile
    from app.base.storage.installation import name_program
    from app.run.saves.spectators import wait_for_journal
    from app.terminal.audience import Audience

    directory = open_saves().directory
    try:
        wait_for_journal(directory)  # before the screen switches
    except MissingFile as error:
        advice = f"Start '{name_program()}' in another terminal first, then run this command again."
        raise MissingFile(f"There is nothing to watch yet. {advice} {error}") from None
    app = Audience(directory, ascii_glyphs=get_state().ascii)
    app.run()
    click.get_current_context().exit(app.return_code or 0)
