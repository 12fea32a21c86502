"""The command “Bookmark”: it marks the moment on screen, and asks for its caption and the presenter's note."""

from collections.abc import Sequence
from functools import partial
from typing import Final

from app.base.formatting import format_clock
from app.run.caption_labels import rewrite_caption
from app.run.saves.saving import keep_captions
from app.run.session import Session
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Refused, Values
from app.terminal.timeline.arrival import has_moved, list_current, note_arrival
from app.terminal.timeline.locations import find_location
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.workers import start_worker
from app.timeline.locations import LOCATION, Location, put_location, read_location
from app.timeline.slides import find_index, is_caption, list_slides
from chain.replay import Bookmark
from chain.units import TimeUs

CAPTION_LETTERS: Final = 200
NOTE_LETTERS: Final = 1000
NEW: Final = (
    "Your caption will be shown with the current screen and selection. Press esc to add a bookmark without a caption."
)
ELSEWHERE: Final = "It stays on the screen that it was written for. To caption this one, choose “Add another”."
NO_EXPERIMENT: Final = (
    "Your caption will be shown on this screen, but it doesn't bring back an experiment or its result."
)
EXPERIMENTS: Final = ("lab", "tamper")
"""The screens whose content is more than a selection."""
NO_SCREEN: Final = "Captions can't be linked to this page, so yours will appear on whichever screen is open."
CONTACTS: Final = "In chainroom watch and in exports, your contacts appear as addresses. A memo can name the payee."


def ask_caption(app: WalletProgram) -> None:
    """Edit the bookmark of the moment at which the menu was opened. It is set first if there is none."""
    session = app.run_shown
    aim = app.aim
    location = find_location(app) if aim is None else aim.location
    if aim is None or aim.at_us == session.cursor_us:
        _edit(app, _find_bookmark(app, location), location)
    else:
        _edit(app, None, location, at_us=aim.at_us)


def _edit(
    app: WalletProgram,
    bookmark: Bookmark | None,
    location: Location,
    after: Bookmark | None = None,
    at_us: TimeUs | None = None,
) -> None:
    """Edit a bookmark, or a new one. What has changed is saved when the dialog closes."""
    session = app.run_shown
    before = tuple(session.bookmarks)

    def close(_: object) -> None:
        app.attempt(partial(keep_changes, app, before))

    form = _build_form(app, bookmark or _set_bookmark(session, after, at_us), location)
    app.push_screen(Dialog(form), close)


def keep_changes(app: WalletProgram, before: Sequence[Bookmark]) -> None:
    """Write the bookmarks into the run's save if they have changed, and say so. Raises StorageError."""
    session = app.run_shown
    original = session.tag.save.identity
    if session.bookmarks != before and not app.is_following and (name := keep_captions(app.saves, session)):
        notice = f"Your change was saved in {name}."
        if session.tag.save.identity != original:
            notice += " This is a new copy in your saves; the original is unchanged."
        app.show_notice(notice, is_answer=True)
        start_worker(app, app.write_journal)  # at once, or after a crash the run would not know its save


def _set_bookmark(session: Session, after: Bookmark | None, at_us: TimeUs | None) -> Bookmark:
    """Add a bookmark directly after another, or else at a moment: by default, at the cursor."""
    name = f"bookmark {len(session.bookmarks) + 1}"
    if after is None:
        return session.bookmark(name, at_us)
    added = Bookmark(after.time_us, name)
    session.bookmarks.add(added, after)
    return added


def _find_bookmark(app: WalletProgram, location: Location) -> Bookmark | None:
    """Return the bookmark to edit. Whoever has turned to something else at this moment wants another slide."""
    current = list_current(app.run_shown)
    written = [bookmark for bookmark in current if _is_written(bookmark)]
    here = [bookmark for bookmark in written if read_location(bookmark).selection == location.selection]
    blank = [bookmark for bookmark in current if not _is_written(bookmark)]
    if has_moved(app):
        return next(iter(here + blank), None)
    stepped = [bookmark for bookmark in written if bookmark is app.run_shown.bookmarks.slide]
    return next(iter(stepped + here + written + blank), None)


def _is_written(bookmark: Bookmark) -> bool:
    return is_caption(bookmark) or bool(bookmark.note)


def _build_form(app: WalletProgram, bookmark: Bookmark, location: Location) -> Form:
    session = app.run_shown

    def write(values: Values) -> Bookmark:
        if not values["name"] and not values.get("note"):
            raise Refused("Write a caption, or press esc.", "name")
        name = values["name"] or (f"bookmark {len(session.bookmarks)}" if is_caption(bookmark) else bookmark.name)
        written = rewrite_caption(bookmark, name, values.get("note", bookmark.note))
        if not (_is_written(bookmark) and LOCATION in bookmark.values):
            written = put_location(written, location)
        session.bookmarks.replace(bookmark, written)
        if is_caption(written) and not session.is_playing and session.cursor_us == written.time_us:
            session.bookmarks.slide = written
        app.arrival = None
        note_arrival(app)
        return written

    def save(values: Values) -> None:
        write(values)

    def remove(_: Values) -> bool:
        session.bookmarks.remove(bookmark)
        return True

    def add_another(values: Values) -> bool:
        app.call_later(_edit, app, None, location, write(values))
        return True

    others = [
        FormButton("Remove", remove, tooltip="Delete this mark and its caption."),
        FormButton("Add another", add_another, tooltip="Save this caption and write the next for the same moment."),
    ]
    title = f"Bookmark at {format_clock(bookmark.time_us)}"
    lead = _describe(session, bookmark, location) + (f"\n\n{CONTACTS}" if app.wallets.contacts else "")
    form = Form(title, lead, build_fields(app, bookmark), "Save", act=save, others=others)
    form.main.tooltip = "Save the caption with this bookmark."
    return form


def build_fields(app: WalletProgram, bookmark: Bookmark) -> list[Field]:
    """Return the fields ``name`` and, unless an audience would see it, ``note``."""
    name = bookmark.name if is_caption(bookmark) else ""
    fields = [Field("name", "caption", name, "what the audience reads", max_length=CAPTION_LETTERS)]
    if not app.is_presenting:
        hint = "presenter mode hides it; your save keeps it"
        fields.append(Field("note", "note", bookmark.note, hint, is_optional=True, max_length=NOTE_LETTERS))
    return fields


def _describe(session: Session, bookmark: Bookmark, location: Location) -> str:
    slides = list_slides(session)
    if (index := find_index(slides, bookmark)) is not None:
        editing = f"You are editing caption {index + 1} of {len(slides)}."
        is_elsewhere = read_location(bookmark).screen not in ("", location.screen)
        return f"{editing} {ELSEWHERE}" if is_elsewhere else editing
    if location.screen in EXPERIMENTS:
        return NO_EXPERIMENT
    return NEW if location.screen else NO_SCREEN
