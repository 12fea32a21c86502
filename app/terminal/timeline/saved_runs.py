"""Dialogs for saving and opening runs, for their futures, and for the theme."""

import os
from collections.abc import Sequence
from contextlib import suppress
from functools import partial

from textual import on
from textual.theme import BUILTIN_THEMES
from textual.widgets import OptionList

from app.base.background import run_beside
from app.base.formatting import format_clock, format_span
from app.base.models import Choice, WorkView
from app.base.storage.errors import MissingFile
from app.base.storage.file_names import has_suffix
from app.base.storage.import_export import read_path, read_text
from app.base.storage.saves import SUFFIX, Saves, check_name
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.futures.branches import compare, find_parting
from app.run.names import name_run
from app.run.protocols.presentation import get_presentation
from app.run.saves.last_run import continue_state, find_saved_futures
from app.run.saves.run_list import OPEN, RunList
from app.run.saves.saving import propose_name, save_session
from app.run.saves.starting import FILE, LIVE, OWN, Source, parse_choice
from app.run.saves.states import SavedState, find_state, list_states
from app.run.saves.tidying import delete_run, rename_run
from app.run.session import Session
from app.run.sharing import is_line
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog, TextDialog
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused, Values
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.timeline.switching import compare_protocols
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.slides import has_slides
from chain.errors import ChainroomError


def ask_save(app: WalletProgram) -> None:
    """Ask for a name and save the run."""
    session = app.run_shown
    lead = "The file replays the run exactly. It holds signed transactions and addresses, never a key."

    def confirm(name: str | None) -> None:
        if name:
            purpose = "replay or present" if has_slides(session) else "replay"
            app.show_notice(f"Saved as {name}. Press {describe_way(app, 'run.open')} to {purpose} it.")
            app.run_worker(app.write_journal())  # at once, or after a crash the run would not know its save

    save = partial(save_session, app.saves, session)
    where = f"Saves are kept in {app.saves.directory}."
    proposed = propose_name(app.saves, session)
    app.push_screen(NameDialog("Save the run", f"{lead} {where}", proposed, save, "Save"), confirm)


class OpenDialog(ChoiceDialog):
    """Select a scenario or saved run, or paste a shared moment or the path of a file."""

    app: WalletProgram

    def __init__(self) -> None:
        own_buttons = (
            FormButton("Delete", lambda _: self._ask_to_delete(), "f8", compact=True, tooltip="Delete this save."),
            FormButton("Rename", lambda _: self._ask_for_name(), "f2", compact=True, tooltip="Rename this save."),
        )
        tooltip = "Open this recording paused and in presenter mode, to step through its captions."
        presenter = FormButton("Present", self._present, "f5", compact=True, tooltip=tooltip)
        opener = FormButton(
            "Open",
            lambda values: self._find_source(self._get_key(values)),
            compact=True,
            variant="primary",
            tooltip="Replay or continue it.",
        )
        choices = self._list_runs()
        latest = self._runs.latest_named or "new/"
        hint = "type to search, or paste a moment or a file's path"
        super().__init__("Replay or open a run", choices, latest, hint=hint, others=[*own_buttons, presenter, opener])

    def show_choices(self, choices: Sequence[Choice], current: str) -> None:
        """List the runs. One that can't be read can be selected too, so that it can be deleted."""
        super().show_choices([choice._replace(is_possible=True) for choice in choices], current)

    def _list_runs(self) -> list[Choice]:
        self._runs = RunList(self.app.saves, self.app.run_shown)
        return self._runs.choices

    def choose(self, key: str) -> None:
        """Open a line's run."""
        self.dismiss(self._find_source(key))

    def _find_source(self, key: str | None) -> Source | None:
        """The user's own run and that of a class open as they were left."""
        waiting = [self._runs.own_id, *([self.app.class_run.tag.id] if self.app.class_run else [])]
        for run_id in waiting:
            if key is not None and key == self._runs.find_key(run_id):
                return Source(OWN, run_id)
        return parse_choice(key) if key else None

    def _get_key(self, _: Values) -> str | None:
        option = self._list.highlighted_option
        return None if option is None else option.id

    def _present(self, values: Values) -> Source:
        """Return the highlighted run as a slide show. Raises Refused if the line isn't a saved run."""
        source = parse_choice(self._get_key(values) or "")
        if source.kind not in ("save", LIVE, FILE):
            raise Refused("Only a saved run can be presented.")
        return source._replace(kind="save" if source.kind == LIVE else source.kind, is_presented=True)

    def _get_own_name(self) -> str:
        """Return the name of the highlighted save. Raises Refused if the line isn't one of the user's saves."""
        source = parse_choice(self._get_key({}) or "")
        if source.kind == OPEN:
            raise Refused("This run is open. Save it to give it a name, or leave it to delete it.")
        if source.kind not in (LIVE, "save") or not self.app.saves.is_own(source.name):
            raise Refused("Only your own runs can be renamed or deleted.")
        return source.name

    @on(OptionList.OptionHighlighted)
    def on_run_highlighted(self) -> None:
        """Remove what was said about the line before."""
        self.form.show_message("")

    def _ask_for_name(self) -> None:
        name = self._get_own_name()

        def rename(new_name: str) -> None:
            if new_name != name:
                rename_run(self.app.saves, name, check_name(new_name), _list_open(self.app))
                self.show_choices(self._list_runs(), f"save/{check_name(new_name)}")

        self.app.push_screen(NameDialog("Rename the run", "", name, rename, "Rename"))

    def _ask_to_delete(self) -> None:
        name = self._get_own_name()

        def delete(_: Values) -> bool:
            _delete(self.app, name)
            self.show_choices(self._list_runs(), "new/")  # a second press must not aim at another run
            return True

        lead = self._runs.describe_deletion(name)
        self.app.push_screen(Dialog(Form("Delete the run?", lead, button="Delete", act=delete, variant="error")))

    def find(self, text: str) -> list[Choice]:
        """Return the matching runs, or the pasted moment, or what is in the file with this path."""
        files = []
        with suppress(ChainroomError):
            if os.path.isfile(path := read_path(text)):
                files = [Choice(f"{FILE}/{text.strip()}", "the run in this file", "It is replayed and verified.")]
                if has_suffix(path.name, SUFFIX):
                    return files
                if has_suffix(path.name, ".txt") and is_line(content := read_text(text)):
                    text = content
        if is_line(text):
            return [Choice(f"moment/{text.strip()}", "the moment you pasted", "It is recomputed and verified.")]
        lines = super().find(text)
        if text.strip():  # a name means its scenario or save before the runs that are called after it
            named = [line for line in lines if not line.key.startswith((f"{LIVE}/", f"{OPEN}/"))]
            first = [line for line in named if line.title.casefold().startswith(text.strip().casefold())]
            lines = [*first, *(line for line in lines if line not in first)]
        return [*lines, *files]  # a word that is searched for may be a file's name by chance


def _list_open(app: WalletProgram) -> list[Session]:
    """Return the open runs, beginning with the one on screen."""
    return [app.run_shown, *app.futures, *filter(None, [app.class_run])]


def _delete(app: WalletProgram, name: str) -> None:
    """Delete a save. An automatic one stands for its run, which is closed too. Raises StorageError."""
    run_id = delete_run(app.saves, name, _list_open(app))
    app.futures = [future for future in app.futures if future.tag.id != run_id or future is app.session]


def ask_open(app: WalletProgram) -> None:
    """Ask for a scenario or saved run and open it."""
    app.push_screen(OpenDialog(), lambda source: _open(app, source) if source else None)


def _open(app: WalletProgram, source: Source) -> None:
    if source.kind == "new":
        app.action_page("timeline.new_run:NewRunScreen")
    elif source.kind != OPEN:
        app.open_run(source)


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


# Futures -----------------------------------------------------------------------------------------------------------


MAX_SEARCHED = 1_000
"""Maximum number of accounts compared."""


async def _open_saved_futures(app: WalletProgram) -> None:
    """Open the futures that were left before a restart, or before another run was opened. Raises Cancelled."""
    futures = app.futures
    if app.class_run and app.class_run not in futures and app.class_run.tag.family == app.run_shown.tag.family:
        futures.append(app.class_run)  # its save may be behind
    for state in find_saved_futures(app.saves, app.run_shown, futures):
        with app.waits.begin(WorkView("Opening the other futures")) as wait:
            try:
                future = await run_beside(_continue_future, app.saves, state, wait)
            except ChainroomError as error:
                app.show_notice(f"The future {state.entry.name} was not opened: {error}", "warning")
            else:
                futures.append(future)


def _continue_future(saves: Saves, state: SavedState, wait: Wait) -> Session:
    future = continue_state(saves, state, lambda percent: wait.report(percent / 100))
    future.is_playing = False
    get_index(future.simulation.world)
    return future


async def ask_future(app: WalletProgram) -> None:
    """List the futures and the actions for each."""
    try:
        await _open_saved_futures(app)
    except Cancelled:
        return
    if len(app.futures) < 2:
        way = describe_way(app, "run.branch")
        app.show_notice(f"There is only one future. To begin another, go back in time and press {way}.")
        return
    choices = [
        Choice(
            str(index), _get_title(app, future), ("on screen · " if future is app.session else "") + _describe(future)
        )
        for index, future in enumerate(app.futures)
    ]
    other = next(index for index, future in enumerate(app.futures) if future is not app.session)
    dialog = ChoiceDialog("Futures", choices, str(other))
    app.push_screen(dialog, lambda key: _ask_what(app, app.futures[int(key)]) if key else None)


def _ask_what(app: WalletProgram, future: Session) -> None:
    if future is app.session:
        app.show_notice("This future is already on screen.")
        return
    others = [
        FormButton("Delete", lambda _: "Delete", "x"),
        FormButton("Rename", lambda _: "Rename", "n"),
        FormButton("Compare", lambda _: "Compare", "c"),
    ]
    form = Form(
        title=_get_title(app, future),
        lead=_describe(future),
        fields=(),
        button="Go there",
        act=lambda _: "Go there",
        others=others,
    )
    app.push_screen(Dialog(form), lambda chosen: app.start(DEEDS[chosen], app, future) if chosen else None)


async def _go(app: WalletProgram, future: Session) -> None:
    await app.switch_future(future)


def _forget(app: WalletProgram, future: Session) -> None:
    """Remove a future and delete its save. Raises StorageError."""
    app.futures.remove(future)
    if state := find_state(list_states(app.saves), future.tag.id):
        _delete(app, state.entry.name)


def _rename(app: WalletProgram, future: Session) -> None:
    def rename(name: str) -> None:
        state = find_state(list_states(app.saves), future.tag.id)
        if state is None:
            raise MissingFile("This future has no save.")
        rename_run(app.saves, state.entry.name, check_name(name), _list_open(app))

    app.push_screen(NameDialog("Rename the future", "This also renames its save.", future.tag.save.name, rename))


async def _compare(app: WalletProgram, future: Session) -> None:
    """Show where two futures diverge and how they differ."""
    if future.simulation.world.consensus.name != app.world.consensus.name:
        await compare_protocols(app, future)
        return
    one = app.run_shown
    other = future
    parting = find_parting(one, other)
    lead = f"They diverge at {format_clock(parting.time_us)}. {parting.reason}".rstrip()
    if ahead_us := abs(one.now_us - other.now_us):
        late = _get_title(app, min(one, other, key=lambda session: session.now_us))
        lead += f" To compare like with like, let {late} run for another {format_span(ahead_us)} first."
    found = get_holders(app, one.simulation.world).search("", MAX_SEARCHED)
    accounts = [(holder.name, address) for address, holder in found]
    rows = [("", "on screen", "the other"), *compare((one, other), accounts)]
    text = "\n".join(f"{label[:20]:<20}  {left[:21]:>21}  {right[:21]:>21}" for label, left, right in rows)
    app.push_screen(
        TextDialog("Two futures", f"The other one is {_get_title(app, other)}. {lead}", text, file_name="futures.txt")
    )


DEEDS = {"Go there": _go, "Compare": _compare, "Rename": _rename, "Delete": _forget}


def _get_title(app: WalletProgram, future: Session) -> str:
    if future.replay is not None:
        return "the recording"
    namesakes = [other for other in app.futures if other.replay is None and name_run(other) == name_run(future)]
    return name_run(future) + (f" ({namesakes.index(future) + 1})" if len(namesakes) > 1 else "")


def _describe(future: Session) -> str:
    world = future.simulation.world
    height = get_canonical(world, future.now_us).height
    return f"{get_presentation(world).title} · now {format_clock(future.now_us)} · block {height}"
