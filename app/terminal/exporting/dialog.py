"""The command “Export the run”: asks for a format and a file. It creates and changes no save."""

import os
from functools import partial
from pathlib import Path
from typing import Final

from textual import on
from textual.widgets import Input, Select

from app.base.background import IS_POSSIBLE
from app.base.storage.import_export import get_exports, propose_path, read_target
from app.base.storage.paths import get_home
from app.base.storage.save_names import fit_name
from app.base.text import clean
from app.run.destroying import Request
from app.run.names import name_run
from app.terminal.exporting.formats import FORMATS, HANDOUT, LESSON_NOTES, SAVE, Format, add_suffix, find_format
from app.terminal.exporting.job import Order, start_export
from app.terminal.shell.forms import Dialog, Field, Form, Refused, Values
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.slides import has_slides, name_notes

LEAD: Final = "The file has the run as it is now, without your contacts and labels. No save is created or changed."
OF_CLASS: Final = "It has the names and payments of the class, but not its answers or keys."
LEAVE_OUT: Final = "leave out"
INCLUDE: Final = "include"
NOTE_CHOICES: Final = (("leave them out", LEAVE_OUT), ("include them, for anyone who gets the file", INCLUDE))


class ExportDialog(Dialog):
    """Choose a format and a file for the run. Notes are left out unless you include them."""

    DEFAULT_CSS = "ExportDialog Field Label { width: 8; }"
    app: WalletProgram

    def __init__(self) -> None:
        session = self.app.run_shown
        self._formats = [kind for kind in FORMATS.values() if IS_POSSIBLE or not kind.shows_screens]
        first = HANDOUT if HANDOUT in self._formats and has_slides(session) else SAVE
        self._stem = fit_name(name_run(session))
        self._proposed = self._propose(first)
        choices = [(f"{kind.noun} ({kind.suffix}): {kind.purpose}", kind.suffix) for kind in self._formats]
        self._format_field = Field("format", "as", first.suffix, choices=choices)
        self._notes_field = Field("notes", "notes", LEAVE_OUT, choices=NOTE_CHOICES)
        self._file_field = Field("file", "file", self._proposed)
        self._offer_notes(first)
        lead = f"{LEAD} {OF_CLASS}" if session.simulation.world.tables.owners else LEAD
        title = f"Export “{clean(name_run(session), 40)}”"
        super().__init__(
            Form(
                title, lead, [self._format_field, self._notes_field, self._file_field], "Export", self._export, width=90
            )
        )

    def on_mount(self) -> None:
        """Follow the lists."""
        for field in (self._format_field, self._notes_field):
            self.watch(field.control, "expanded", self._leave_list, init=False)
        super().on_mount()

    def _leave_list(self, is_open: bool) -> None:
        """After a choice, enter exports. It would otherwise open the list again."""
        if not is_open:
            self.call_later(self._file_field.control.focus)

    def _propose(self, kind: Format) -> str:
        """Return the path of a new file. A browser chooses the folder itself."""
        path = propose_path(self._stem + kind.suffix)
        return str(path) if IS_POSSIBLE else path.name

    def _name_notes(self, kind: Format) -> str:
        """Return the notes that a format could include; empty if there are none."""
        app = self.app
        session = app.run_shown
        if not kind.holds_notes or app.is_following:
            return ""
        if not (session.is_lesson and kind == HANDOUT):
            return name_notes(session.bookmarks)
        is_sealed = any(guide.is_sealed for guide in session.guides)
        may_show_answers = app.is_lesson_complete and not (app.is_in_exam or is_sealed)
        return LESSON_NOTES if may_show_answers else ""

    def _offer_notes(self, kind: Format) -> None:
        """Ask about the notes of a format. A choice for one format doesn't count for the next."""
        self._notes_field.display = bool(self._name_notes(kind))
        if self._notes_field.control.value == INCLUDE:
            self._notes_field.control.value = LEAVE_OUT

    @on(Select.Changed, "#format")
    def on_format_chosen(self, event: Select.Changed) -> None:
        """Give the file the format's suffix."""
        kind = FORMATS[str(event.value)]
        self._offer_notes(kind)
        self.form.show_message("")
        typed = str(self._file_field.control.value)
        stem, suffix = os.path.splitext(typed)
        if suffix.lower() not in FORMATS or suffix.lower() == kind.suffix:
            return
        if typed == self._proposed:
            self._proposed = self._propose(kind)
            self._file_field.control.value = self._proposed
        else:
            self._file_field.control.value = stem + kind.suffix

    @on(Input.Changed, "#file")
    def on_file_typed(self, event: Input.Changed) -> None:
        """Select the format whose suffix has been typed."""
        suffix = os.path.splitext(event.input.value.strip())[1].lower()
        if FORMATS.get(suffix) in self._formats:
            self._format_field.control.value = suffix

    def _export(self, values: Values) -> Form | None:
        """Begin the export, or return the question whether to replace a file."""
        chosen = FORMATS[values["format"]]
        target = read_target(values["file"], self._stem + chosen.suffix)
        if not IS_POSSIBLE:  # the page downloads whatever is written there
            target = get_exports() / target.name
        kind = find_format(target.suffix) or chosen
        target = add_suffix(target, kind)
        if kind not in self._formats:
            raise Refused(f"A browser can't make a {kind.suffix} file. Install chainroom for that.", "file")
        self._check_folder(target)
        with_notes = kind == chosen and values["notes"] == INCLUDE and bool(self._name_notes(kind))
        order = Order(kind, target, with_notes=with_notes, notes=self._name_notes(kind))
        if not os.path.lexists(target):
            self._start(order, values)
            return None
        lead = f"{clean(str(target), 300)} already exists. Replacing it can't be undone."
        replace = partial(self._start, order._replace(request=Request.FORCE))
        return Form("Replace the file?", lead, button="Replace", act=replace, variant="error")

    def _start(self, order: Order, _: Values) -> None:
        start_export(self.app, order)

    def _check_folder(self, target: Path) -> None:
        """Raise Refused for a file that chainroom would take for a save, or for one of its own."""
        folder = os.path.realpath(target.parent)
        is_save = folder == os.path.realpath(self.app.saves.directory) and target.suffix.lower() == SAVE.suffix
        if is_save or folder == os.path.realpath(get_home()):
            raise Refused("chainroom keeps its own files in this folder. Choose another one.", "file")
