"""Dialogs for saving a run, and for the theme."""

from functools import partial

from textual.theme import BUILTIN_THEMES

from app.base.models import Choice
from app.run.saves.saving import propose_name, save_session
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.workers import start_worker
from app.timeline.left_recording import PRESENT_KEY
from app.timeline.slides import has_slides


def ask_save(app: WalletProgram) -> None:
    """Ask for a name and save the run."""
    session = app.run_shown
    lead = "The file replays the run exactly. It contains signed transactions and addresses, but no private keys."

    def confirm(name: str | None) -> None:
        if name:
            app.show_notice(f"Saved as {name}. {_describe_next(app)}", is_answer=True)
            start_worker(app, app.write_journal)  # at once, or after a crash the run would not know its save

    save = partial(save_session, app.saves, session)
    where = f"Saves are kept in {app.saves.directory}."
    proposed = propose_name(app.saves, session)
    app.push_screen(NameDialog("Save the run", f"{lead} {where}", proposed, save, "Save"), confirm)


def _describe_next(app: WalletProgram) -> str:
    """Say how to open the new save. The list now selects that, so the way back to a slide has changed."""
    way = describe_way(app, "run.open")
    recording = app.left_recording
    if recording is not None and recording.is_origin_of(app.run_shown):
        return f"To return to {recording.position}, press {way}, select “{recording.name}” and press {PRESENT_KEY}."
    purpose = "replay or present" if has_slides(app.run_shown) else "replay"
    return f"Press {way} to {purpose} it."


def ask_theme(app: WalletProgram) -> None:
    """Select a theme, with a live preview. Cancelling restores the old one."""
    themes = {name: theme for name, theme in app.available_themes.items() if not name.startswith("ansi")}
    names = sorted(themes, key=lambda name: (name in BUILTIN_THEMES, name))
    choices = []
    for name in names:
        description = "dark" if themes[name].dark else "light"
        if name in BUILTIN_THEMES:
            description += ", from Textual"
        choices.append(Choice(name, name, description))
    app.push_screen(
        ChoiceDialog("Theme", choices, app.theme, partial(app.apply_theme, is_kept=False)),
        lambda name: app.apply_theme(name) if name else None,
    )
