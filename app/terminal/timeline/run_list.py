"""The list of runs: scenarios, recordings, and the user's runs as trees of their futures."""

import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

import msgspec
from rich.cells import cell_len
from textual import events, on
from textual.content import Content
from textual.widgets import OptionList

from app.base.models import Choice
from app.base.short_names import shorten_name
from app.base.storage.errors import ChangedFile
from app.base.storage.file_names import has_suffix
from app.base.storage.import_export import read_path, read_text
from app.base.storage.save_names import SUFFIX, check_name
from app.base.storage.saves import SaveEntry
from app.base.text import clean, fit
from app.run.names import name_time
from app.run.new_run import warn_of_memory
from app.run.saves.run_list import CLASS, OPEN, RunList, find_run_key
from app.run.saves.run_rows import Row, Run
from app.run.saves.saved_classes import name_serve
from app.run.saves.scenario_files import SCENARIO_SUFFIX, holds_scenario, read_scenario_source
from app.run.saves.starting import FILE, LIVE, OWN, Source, parse_choice
from app.run.saves.states import find_again
from app.run.saves.tidying import delete_runs, rename_run, rename_save
from app.run.saves.tree_drawing import draw_lines, measure_width
from app.run.session import Session
from app.run.sharing import is_line
from app.terminal.shell.dialogs import WIDTH, ChoiceDialog, NameDialog
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused, Values
from app.terminal.timeline.open_futures import FUTURE, compare_future, go_to_future
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import ENTER
from app.terminal.widgets.modal import fit_width
from app.timeline.left_recording import PRESENT_KEY
from chain.errors import ChainroomError

COMPARE: Final = "compare"
"""The kind of the result that asks for a comparison with a future."""
_SCENARIO_FILE: Final = "scenario-file"
_LEFT_FILE: Final = f"{FILE}/"
"""The key of the line for a recording that the user has branched from, if that isn't one of the saves."""
_MIN_LINE_CELLS: Final = 20
_MIN_TITLE_CELLS: Final = 22
_FRAME_CELLS: Final = 9
_LIST_FRAME_CELLS: Final = 3
"""How much wider the row of buttons is than a line of the list."""
_BUTTON_GAP: Final = 1
_MARKER: Final = "open"
_RENAMING_SAVES: Final = (
    "This also saves the run's current state under the new name. You can continue the run afterwards."
)


class OpenDialog(ChoiceDialog):
    """Select a scenario or saved run, or paste a shared moment or the path of a file."""

    DEFAULT_CSS = "OpenDialog Form .in-full { height: 3; }"
    app: WalletProgram

    def __init__(self, *, is_for_futures: bool = False) -> None:
        comparing = "Compare this future with the current one."
        switching = "Switch between replaying and continuing the run."
        presenting = "Open this recording in presenter mode, paused, so you can step through its captions."
        self._compare = FormButton("Compare", self._choose_comparison, "f3", compact=True, tooltip=comparing)
        self._other = FormButton("Replay", self._choose_other, "f4", compact=True, tooltip=switching)
        self._presenter = FormButton("Present", self._present, PRESENT_KEY, compact=True, tooltip=presenting)
        self._opener = FormButton("Open", self._choose_line, ENTER, compact=True, variant="primary")
        buttons = [
            self._compare,
            FormButton("Delete", self._delete_line, "f8", compact=True, tooltip="Delete the selected item."),
            FormButton("Rename", self._ask_for_name, "f2", compact=True, tooltip="Rename the selected item."),
            self._presenter,
            self._other,
            self._opener,
        ]
        self._is_for_futures = is_for_futures
        self._is_searching = False
        choices = self._list_runs()
        current = self._find_open_key() if is_for_futures else self._find_likely_key()
        hint = "type to search, or paste a moment or a file's path"
        super().__init__("Replay or open a run", choices, current or "new/", hint=hint, others=buttons)

    def show_choices(self, choices: Sequence[Choice], current: str) -> None:
        """List the runs. One that can't be read can be selected too, so that it can be deleted."""
        super().show_choices([choice._replace(is_possible=True) for choice in choices], current)

    def _list_runs(self) -> list[Choice]:
        """Read the list. The open runs take their names from there."""
        app = self.app
        self._runs = RunList(app.saves, app.run_shown, app.list_unsaved())
        self._runs.pass_names(_list_open(app))
        self._names = [clean(row.name) for row in self._runs.rows.values()]
        self._tree_lines = self._draw_trees()
        if app.left_recording is None or self._find_recording_key() != _LEFT_FILE:
            return self._runs.choices
        line = Choice(_LEFT_FILE, app.left_recording.name, "recording · not among your saves")
        return [Choice("", "the recording you left"), line, *self._runs.choices]

    def _find_recording_key(self) -> str:
        """Return the key of the recording that the user has branched from. Empty if its save has been deleted."""
        recording = self.app.left_recording
        if recording is None:
            return ""
        return self._runs.find_save_key(recording.link) or ("" if recording.link.identity else _LEFT_FILE)

    def _find_likely_key(self) -> str:
        """Return the key of the recording behind a branch until that branch is saved, or else of the latest save."""
        recording = self.app.left_recording
        shown = self.app.run_shown
        if recording is not None and recording.is_origin_of(shown) and not shown.tag.save.identity:
            return self._find_recording_key()
        return self._runs.latest_named

    def _find_open_key(self) -> str:
        """Return the key of the run on screen, or of the save that is being replayed."""
        keys = (key for key, row in self._runs.rows.items() if row is self._runs.open_row)
        return next(keys, self._runs.find_save_key(self.app.run_shown.tag.save))

    def _find_save_key(self, name: str) -> str:
        keys = (key for key, row in self._runs.rows.items() if row.save is not None and row.save.name == name)
        return next(keys, f"save/{name}")

    # Drawing ---------------------------------------------------------------------------------------------------------

    def _draw_trees(self) -> dict[str, Content]:
        """Return the lines of all futures by their keys: name, whether it is open, its line, and its length."""
        room = self._measure_room()
        lines = {}
        for tree in self._runs.trees:
            rows = [self._runs.rows[key] for key in tree.keys]
            titles = [clean(row.name) for row in rows]
            times = [name_time(branch.end_us) for branch in tree.branches]
            time_cells = max(map(len, times))
            free = room - len(_MARKER) - time_cells - 4
            line_cells = max(_MIN_LINE_CELLS, measure_width(tree.branches))
            title_cells = min(max(map(cell_len, titles)), max(_MIN_TITLE_CELLS, free - line_cells))
            drawn = draw_lines(tree.branches, max(1, free - title_cells))
            for key, row, title, line, time in zip(tree.keys, rows, titles, drawn, times, strict=True):
                is_open = row is self._runs.open_row
                marker = f"  {_MARKER if is_open else '':{len(_MARKER)}} "
                style = "bold" if is_open else ""
                lines[key] = Content.assemble(
                    (fit(shorten_name(title, title_cells, titles), title_cells) + marker, style),
                    (line, style or "dim"),
                    (f" {time:>{time_cells}}", "dim"),
                )
        return lines

    def build_line(self, choice: Choice, title_cells: int) -> Content:
        """Draw futures as a tree, unless a search has torn that apart."""
        tree_line = None if self._is_searching else self._tree_lines.get(choice.key)
        if tree_line is None and choice.key in self._runs.rows:
            choice = choice._replace(title=shorten_name(clean(choice.title), title_cells, self._names))
        return tree_line or super().build_line(choice, title_cells)

    def describe(self, choice: Choice) -> str:
        """Describe the highlighted run. The names of recipients are known only for the network on screen."""
        run = self._runs.rows.get(choice.key, Row()).run
        shown = self.app.run_shown
        is_related = run is not None and run.tag.family == shown.tag.family
        holders = get_holders(self.app, shown.simulation.world) if is_related else None
        details = self._runs.describe(choice, holders)
        if (recording := self.app.left_recording) and choice.key == self._find_recording_key():
            details = f"{PRESENT_KEY} returns to {recording.position} · {details}"
        return f"{choice.title}: {details}"

    @on(events.Resize)
    def on_width_changed(self) -> None:
        """Fit the buttons and the trees again."""
        self._fit_buttons()
        former = self._tree_lines
        self._tree_lines = self._draw_trees()
        if self._tree_lines != former and not self._is_searching:
            self.show_choices(self._choices, self._get_key())

    @on(OptionList.OptionHighlighted)
    def on_run_highlighted(self) -> None:
        """Remove what was said about the line before, and show the buttons for this one."""
        self.form.show_message("")
        self._fit_buttons()

    def _fit_buttons(self) -> None:
        row = self._get_row()
        key, other = self._list_ways()
        self._compare.display = self._find_comparable() is not None
        self._other.display = bool(other)
        self._other.title = _name_way(other)
        self._opener.title = _name_way(key) if row.run and row.save else "Open"
        self._presenter.display = True
        self._presenter.display = self._has_room(())
        ways = [self._other, self._opener]
        with_keys = next(filter(self._has_room, (self.form.buttons, [self._presenter, *ways], ways)), ())
        for button in self.form.buttons:
            button.disabled = not button.display and button is not self._presenter
            button.relabel(is_key_shown=button in with_keys)

    def on_key(self, event: events.Key) -> None:
        """Keep the key of Present working where its button doesn't fit."""
        if event.key == PRESENT_KEY and not self._presenter.display:
            self.form.do(self._present)

    def _has_room(self, with_keys: Sequence[FormButton]) -> bool:
        """Return whether the buttons fit if some of them show their keys."""
        shown = (button for button in self.form.buttons if button.display)
        cells = sum(button.measure(is_key_shown=button in with_keys) + _BUTTON_GAP for button in shown)
        return cells <= self._measure_room() + _LIST_FRAME_CELLS

    def _measure_room(self) -> int:
        return fit_width(WIDTH, self.app.size.width) - _FRAME_CELLS

    # Choosing --------------------------------------------------------------------------------------------------------

    def _get_row(self) -> Row:
        return self._runs.rows.get(self._get_key(), Row())

    def _list_ways(self) -> tuple[str, str]:
        """Return the key of what enter opens and, if the line has both a save and a run, that of the other."""
        key = self._get_key()
        row = self._get_row()
        if row.run is None or row.save is None:
            return key, ""
        replay = f"save/{row.save.name}"
        live = find_run_key(row.run)
        return (replay, live) if key == replay and not self._is_for_futures else (live, replay)

    def _find_future(self) -> str | None:
        """Return the key that continues the highlighted run, if that is another future of the one on screen."""
        run = self._get_row().run
        is_future = run is not None and not run.is_open and run.tag.family == self.app.run_shown.tag.family
        return find_run_key(run) if run is not None and is_future else None

    def _find_comparable(self) -> str | None:
        """Return the same, or the key of the highlighted save's replay, if the run on screen has branched from that."""
        key = self._get_key()
        replays = [run for run in self.app.futures if run.replay is not None and run is not self.app.session]
        keys = (
            f"{OPEN}/{run.tag.id}" for run in replays if key == (self._runs.find_save_key(run.tag.save) or _LEFT_FILE)
        )
        return self._find_future() or next(keys, None)

    def choose(self, key: str) -> None:
        """Open a line's run."""
        self.form.do(self._choose_line)

    def _choose_line(self, _: Values) -> Source | None:
        return self._find_source(self._list_ways()[0])

    def _choose_other(self, _: Values) -> Source | None:
        return self._find_source(self._list_ways()[1])

    def _choose_comparison(self, _: Values) -> Source | None:
        future = self._find_comparable()
        return None if future is None else Source(COMPARE, self._update_key(future))

    def _find_entry(self, key: str) -> SaveEntry | None:
        """Return the user's save behind a key, as it was listed."""
        source = parse_choice(key)
        return self._runs.entries.get(source.name) if source.kind in (LIVE, "save") else None

    def _update_key(self, key: str) -> str:
        """Return the key that opens a listed save now, since another window may have moved it. Raises StorageError."""
        entry = self._find_entry(key)
        return key if entry is None else f"{parse_choice(key).kind}/{find_again(self.app.saves, entry).name}"

    def _read_source(self, key: str) -> Source:
        """Return what a key opens. Raises StorageError, InvalidScenario."""
        source = parse_choice(key)
        if source.kind == _SCENARIO_FILE:
            return read_scenario_source(read_path(source.name))
        if key == _LEFT_FILE and (recording := self.app.left_recording):
            return Source(FILE, recording.link.name, document=msgspec.to_builtins(recording.document))
        return source

    def _find_source(self, key: str) -> Source | None:
        """The user's own run and that of a class open as they were left. Raises Refused, StorageError."""
        row = self._get_row()
        run = row.run
        key = self._update_key(f"{LIVE}/{row.class_save}" if row.class_save else key)
        source = self._read_source(key)
        if row.class_save:
            return source._replace(title=row.name)
        if source.kind == CLASS:
            command = name_serve(self.app.saves, "--class", "--resume", source.name)
            raise Refused(f"This class has no saved run. To continue or delete it, run: {command}")
        if run is None or run.is_open or source.kind == "save":
            return source if key else None
        is_waiting = run.tag.id in (self._runs.own_id, self.app.class_run and self.app.class_run.tag.id)
        if is_waiting and self.app.is_visiting:
            return Source(OWN, run.tag.id)
        if self._find_future() or source.kind == OPEN:
            return Source(FUTURE, key)
        return source._replace(title=row.name)

    def _present(self, _: Values) -> Source:
        """Return the highlighted run as a slide show. Raises Refused if the line isn't a saved run."""
        save = self._get_row().save
        source = self._read_source(self._update_key(self._get_key() if save is None else f"save/{save.name}"))
        if source.kind not in ("save", LIVE, FILE):
            raise Refused("Only a saved run can be presented.")
        return source._replace(kind="save" if source.kind == LIVE else source.kind, is_presented=True)

    # Tidying ---------------------------------------------------------------------------------------------------------

    def _get_own_entry(self, key: str) -> SaveEntry:
        """Return the save behind a key, as it was listed. Raises Refused if that isn't one of the user's."""
        if key.startswith(f"{CLASS}/") and self._find_source(key):
            key = f"{LIVE}/{self._get_row().class_save}"
        entry = self._find_entry(key)
        if entry is None:
            raise Refused("Only your own runs can be renamed or deleted.")
        return entry

    @contextmanager
    def _refresh_if_outdated(self) -> Iterator[None]:
        """Read the list again if an action finds that its save has changed."""
        try:
            yield
        except ChangedFile as error:
            self.show_choices(self._list_runs(), "new/")
            raise ChangedFile(f"{error} Go back to see the updated list.") from None

    def _ask_for_name(self, _: Values) -> None:
        app = self.app
        key = self._get_key()
        row = self._get_row()
        if row.record is not None:
            raise Refused("Use the teacher's page to rename a class.")
        target = row.save or row.run or self._get_own_entry(key)
        file_name = "" if isinstance(target, Run) else target.name

        def rename(typed: str) -> None:
            name = check_name(typed)
            if name == (row.name or file_name):
                return
            if any(name == other.name for other in self._runs.rows.values()):
                raise Refused(f"A run named {name} already exists. Choose another name.")
            if isinstance(target, Run):
                rename_run(app.saves, target.document, name, _list_open(app))
            else:
                with self._refresh_if_outdated():
                    rename_save(app.saves, target, name, _list_open(app))
            choices = self._list_runs()
            self.show_choices(choices, self._find_save_key(name))
            app.show()

        lead = _RENAMING_SAVES if isinstance(target, Run) else ""
        app.push_screen(NameDialog("Rename the run", lead, row.stem or file_name, rename, "Rename"))

    def _delete_line(self, _: Values) -> None:
        key, other = self._list_ways()
        if other and key.startswith(f"{OPEN}/"):  # an open run can't be deleted, but its save can
            self._ask_to_delete(other, "")
        else:
            self._ask_to_delete(key, "" if other.startswith(f"{OPEN}/") else other)

    def _get_deletable(self, key: str) -> SaveEntry:
        """Return the save behind a key of the highlighted line. Raises Refused if it can't be deleted now."""
        run = self._get_row().run
        if key.startswith(f"{OPEN}/"):
            raise Refused("This run is open. Leave it before you delete it.")
        if key.startswith(f"{LIVE}/") and run is not None and _is_served(run, self.app.class_run):
            raise Refused("Your class is using this run. Stop serving the class first.")
        return self._get_own_entry(key)

    def _ask_to_delete(self, key: str, other: str) -> None:
        """Ask about one of a line's files. If it has both a save and a run, offer the other one too."""
        app = self.app
        runs = self._runs
        row = self._get_row()
        entry = self._get_deletable(key)

        def delete(*confirmed: SaveEntry) -> bool:
            with self._refresh_if_outdated():
                run_ids = delete_runs(app.saves, confirmed, _list_open(app))
            app.futures = [future for future in app.futures if future.tag.id not in run_ids or future is app.session]
            self.show_choices(self._list_runs(), "new/")  # a second press must not aim at another run
            app.show()
            return True

        def ask_about_other(answer: object) -> None:
            if answer == other and self._runs is runs:  # in an updated list, the key may mean another run
                self.form.do(lambda _: self._ask_to_delete(other, key))

        instead = f"The {'save' if other.startswith('save/') else 'run'} instead"
        others = [FormButton(instead, lambda _: other, "f4")] if other else []
        if other.startswith("save/"):  # only the question about the run says all that is lost
            save = self._get_deletable(other)
            others.append(FormButton("Delete both", lambda _: delete(entry, save), "f5"))
        lead = runs.describe_deletion(entry.name)
        title = "Delete the save?" if key.startswith("save/") and row.run is not None else "Delete the run?"
        form = Form(title, lead, button="Delete", act=lambda _: delete(entry), variant="error", others=others)
        app.push_screen(Dialog(form), ask_about_other)

    def find(self, text: str) -> list[Choice]:
        """Return the matching runs, or the pasted moment, or what is in the file with this path."""
        self._is_searching = bool(text.strip())
        files = []
        with suppress(ChainroomError):
            if os.path.isfile(path := read_path(text)):
                files = [_describe_file(path, text.strip())]
                if has_suffix(path.name, SUFFIX) or has_suffix(path.name, SCENARIO_SUFFIX):
                    return files
                if has_suffix(path.name, ".txt") and is_line(content := read_text(text)):
                    text = content
        if is_line(text):
            return [Choice(f"moment/{text.strip()}", "the moment you pasted", "Recreate and verify this moment.")]
        lines = super().find(text)
        if self._is_searching:
            lines.sort(key=lambda line: self._rank_match(line, text.strip()), reverse=True)
        return [*lines, *files]  # a word that is searched for may be a file's name by chance

    def _rank_match(self, line: Choice, typed: str) -> tuple[bool, ...]:
        """Rank a search result, the best highest. In Futures a name means a run; otherwise, a scenario or a save."""
        row = self._runs.rows.get(line.key)
        title = line.title.casefold()
        is_named = (row is None or row.save is not None) and title.startswith(typed.casefold())
        is_preferred = (row is not None and typed.casefold() in title) if self._is_for_futures else is_named
        if not is_preferred:
            return False, is_named
        is_run = self._is_for_futures and row is not None and row.run is not None
        return True, line.title == typed, title == typed.casefold(), is_run


def _describe_file(path: Path, typed: str) -> Choice:
    if holds_scenario(path):
        return Choice(f"{_SCENARIO_FILE}/{typed}", "the scenario in this file", "Start a new run from this scenario.")
    return Choice(f"{FILE}/{typed}", "the run in this file", "Open this file and replay it.")


def _is_served(run: Run, class_run: Session | None) -> bool:
    """Return whether the served class is in a run, or returns to it after its lesson."""
    if class_run is None:
        return False
    return run.tag.id == class_run.tag.id or (run.has_class_now and run.tag.class_id == class_run.tag.class_id)


def _name_way(key: str) -> str:
    return "Replay" if key.startswith("save/") else "Continue"


def _list_open(app: WalletProgram) -> list[Session]:
    """Return the open runs, beginning with the one on screen."""
    return [app.run_shown, *app.futures, *filter(None, [app.class_run])]


def ask_open(app: WalletProgram) -> None:
    """Ask for a scenario or saved run and open it."""
    app.push_screen(OpenDialog(), lambda source: _open(app, source) if source else None)


def ask_future(app: WalletProgram) -> None:
    """Open the same list at the run on screen."""
    app.push_screen(OpenDialog(is_for_futures=True), lambda source: _open(app, source) if source else None)


def _open(app: WalletProgram, source: Source) -> None:
    if source.kind == "new":
        app.action_page("timeline.new_run:NewRunScreen")
    elif source.kind in (FUTURE, COMPARE):
        app.start(go_to_future if source.kind == FUTURE else compare_future, app, source.name)
    elif source.kind != OPEN:
        if source.scenario is not None and (warning := warn_of_memory(source.scenario)):
            app.show_notice(warning, "warning")
        app.open_run(source)
