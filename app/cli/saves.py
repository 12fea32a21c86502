"""``chainroom saves``: the user's saved runs and the included ones."""

import sys
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

import click

from app.cli.base import (
    force_option,
    json_option,
    note,
    open_saves,
    print_json,
    print_result,
    print_table,
    print_text,
    saves_option,
    show_progress,
)
from app.cli.completion import offer
from app.cli.root import cli
from app.cli.secrets import PasswordSource, password_options
from app.terminal.exporting.formats import HANDOUT, LESSON_NOTES, SAVE, Format, find_format

if TYPE_CHECKING:
    from app.base.storage.saves import SaveDocument, SaveEntry
    from app.run.saves.transfer import Side
    from app.server.classroom.keys import ClassKeys
    from chain.replay import Bookmark

_STEPS = 100
_CLASS_LEFT_OUT = "Left out: the class's answers and keys. Names and payments are part of its run, so they stay."


@cli.group("saves")
@saves_option
def saves() -> None:
    """List, show, export, import and delete saved runs."""


@saves.command("list", short_help="List the saved runs.")
@json_option
@saves_option
def list_saves(as_json: bool) -> None:
    """List your own saved runs, then the included ones."""
    found = open_saves()
    entries = found.get_entries()
    if as_json:
        print_json([get_fields(entry) for entry in entries])
    elif not entries:
        print_text(f"There are no saved runs in {found.directory}.")
    else:
        print_table([("NAME", "WHOSE", "SIZE", "CHANGED", "WHAT"), *map(_get_row, entries)])


def get_fields(entry: SaveEntry) -> dict[str, object]:
    """Return an entry's fields for JSON output."""
    return {
        "name": entry.name,
        "path": str(entry.path),
        "shipped": entry.is_shipped,
        "size_bytes": entry.size_bytes,
        "changed_at": entry.changed_at.isoformat(timespec="seconds"),
        "problem": entry.problem,
        **{key: entry.summary[key] for key in ("scenario", "seed", "rules_version", "digest") if key in entry.summary},
    }


def _get_row(entry: SaveEntry) -> tuple[str, str, str, str, str]:
    whose = "shipped" if entry.is_shipped else "own"
    summary = entry.summary
    what = f"! {entry.problem}" if entry.problem else f"{summary.get('scenario', '?')}, seed {summary.get('seed', '?')}"
    what += f", {summary['done']}" if "done" in summary else ""
    if entry.path.name != f"{entry.name}.json" and not entry.problem:
        what += f", in the file {entry.path.name}"
    size = f"{(entry.size_bytes + 1023) // 1024} KB"
    return entry.name, whose, size, entry.changed_at.strftime("%Y-%m-%d %H:%M"), what


@saves.command("show", short_help="Show the details of a saved run.")
@click.argument("save", shell_complete=offer("save"))
@json_option
@saves_option
def show_save(save: str, as_json: bool) -> None:
    """Show the details of SAVE, a name or the path of a .json file, with its captions and your notes."""
    from app.base.storage.saves import read_entry
    from app.cli.sources import is_path, read_save
    from app.run.caption_labels import read_caption
    from chain.units import TimeUs, format_time

    document = read_save(save)
    entry = read_entry(Path(save)) if is_path(save) else open_saves().get_entry(save)
    lengths = {key: len(value) for key, value in document.items() if isinstance(value, list)}
    rows = [("name", entry.name), ("file", str(entry.path))]
    for key, value in entry.summary.items():
        is_end = key == "end_us" and isinstance(value, int)
        rows.append(("end", format_time(TimeUs(int(value)))) if is_end else (key, str(value)))
    rows += [(key, f"{length} entries") for key, length in lengths.items()]
    slides = _list_captions(document)
    for number, slide in enumerate(slides, 1):
        rows.append((f"caption {number}", f"{format_time(slide.time_us)}  {read_caption(slide)}"))
        rows += [("  note", slide.note)] if slide.note else []
    captions = [{"time_us": slide.time_us, "caption": read_caption(slide), "note": slide.note} for slide in slides]
    print_result(as_json, {**get_fields(entry), "counts": lengths, "captions": captions}, rows)


def _list_captions(document: SaveDocument) -> list[Bookmark]:
    from app.timeline.slides import is_caption

    return [*filter(is_caption, _list_bookmarks(document))]


def _list_bookmarks(document: SaveDocument) -> list[Bookmark]:
    """Return the bookmarks of a save; none if a later release has written them in another way."""
    import msgspec

    from chain.replay import Bookmark

    try:
        return msgspec.convert(document.get("bookmarks", ()), list[Bookmark])
    except msgspec.ValidationError:
        return []


@saves.command("export", short_help="Copy a saved run to a file.")
@click.argument("name", shell_complete=offer("save"))
@click.argument("target", type=click.Path())
@click.option(
    "--with-keys",
    is_flag=True,
    help="For a class: include the students' answers, and their keys encrypted with a password.",
)
@click.option(
    "--with-notes",
    is_flag=True,
    help="Include your speaker notes, and in a handout the lesson's answers and notes for the teacher.",
)
@click.option("--without-notes", is_flag=True, help="Leave your speaker notes out even with --with-keys.")
@password_options
@force_option
@saves_option
def export_save(
    name: str,
    target: str,
    with_keys: bool,
    with_notes: bool,
    without_notes: bool,
    password: PasswordSource,
    force: bool,
) -> None:
    """Copy the saved run NAME to TARGET, a file or a folder. A name that ends in a slash is a folder.

    The suffix selects the format: .html for a handout with each caption over its screen, .gif for an animation,
    .cast for an asciinema recording, .png or .svg for a picture of the end, .csv for a table of blocks and
    transactions. For a save file, use .json. Use --with-keys to move a class to another computer, and --with-notes
    for a copy of your own.
    """
    from app.base.storage.file_names import names_folder

    if with_notes and without_notes:
        raise click.UsageError("Use either --with-notes or --without-notes")
    file = Path(target)
    kind = SAVE
    if names_folder(target):
        _make_folder(name, file)
    else:
        kind = find_format(file.suffix) or SAVE
    if with_keys and kind != SAVE:
        raise click.UsageError(f"A {file.suffix} file can't hold keys. Use a name that ends in {SAVE.suffix}")
    wants_notes = with_notes if with_notes or without_notes else None  # without a choice, the user is told the default
    if with_keys:
        file = _export_class(name, file, password, force, wants_notes)
    elif kind == SAVE:
        file = _export_run(name, file, force, wants_notes)
    else:
        _convert_run(name, file, kind, force, wants_notes)
    print_text(f"exported to {file}", file)


def _make_folder(name: str, folder: Path) -> None:
    """Create the folder for an export if it is missing, and if there is such a save."""
    from app.base.storage.atomic import make_directory
    from app.cli.sources import open_saves_for

    open_saves_for(name).get_entry(name)
    make_directory(folder)
    if not folder.is_dir():
        raise click.ClickException(f"{folder} is a file, not a folder. Choose another name.")


def _convert_run(name: str, target: Path, kind: Format, force: bool, wants_notes: bool | None) -> None:
    """Export a run as anything but a save. None holds a class's answers, and only a handout can hold notes."""
    from app.base.storage.save_names import LAST
    from app.cli.sources import is_path, link_source, read_save
    from app.run.destroying import Request, check_writable, write_file
    from app.run.saves.transfer import find_saved_class
    from app.run.sharing import is_line
    from app.run.tag import NO_LINK
    from app.terminal.exporting.files import Export, build_content, name_after_save
    from app.timeline.slides import name_notes

    document = read_save(name)
    request = Request.FORCE if force else None
    check_writable(target, request)
    is_in_class = not (is_line(name) or is_path(name)) and find_saved_class(open_saves(), name) is not None
    origin = link_source(open_saves(), name, document) if kind.shows_screens else NO_LINK
    if not (name == LAST or is_line(name)):
        document = name_after_save(document, Path(name).stem if is_path(name) else name.removesuffix(SAVE.suffix))
    with show_progress("exporting", _STEPS) as advance:
        export = Export(document, kind, origin, with_notes=bool(wants_notes))
        content = build_content(export, lambda share: advance(int(share * _STEPS)))
        advance(_STEPS)
    write_file(target, content.data, request)
    if is_in_class:
        note(f"{_CLASS_LEFT_OUT} To move the class to another computer, export a .json file with --with-keys.")
    notes = name_notes(_list_bookmarks(document))
    if kind.holds_notes and wants_notes is None:
        _note_left_out(notes, LESSON_NOTES if content.has_lesson_notes else "")
    elif not kind.holds_notes and notes and wants_notes is not False:
        advice = f"export a {HANDOUT.suffix} file with --with-notes"
        note(f"Left out: {notes}. A {kind.suffix} file can't hold notes, so {advice}.")


def _export_run(name: str, target: Path, force: bool, wants_notes: bool | None) -> Path:
    """Export a save without the answers and keys of its class. Return the file."""
    from app.base.storage.errors import StorageError
    from app.cli.sources import open_saves_for
    from app.run.saves import transfer
    from app.run.saves.states import read_run
    from app.terminal.exporting.files import prepare_for_others
    from app.timeline.slides import name_notes

    found = open_saves_for(name)
    document = found.read(name)
    if not wants_notes:
        try:
            read_run(found, name)
        except StorageError as error:
            raise click.ClickException(
                "This save can't be read, so its speaker notes can't be left out. "
                f"To export it with any that it has, use --with-notes. The cause: {error}"
            ) from None
    record = transfer.find_saved_class(found, name)
    edit = None if wants_notes else prepare_for_others
    target = transfer.export_save(found, name, target, None, overwrite=force, edit=edit)
    if record is not None:
        note(f"{_CLASS_LEFT_OUT} To move the class to another computer, export again with --with-keys --force.")
    elif transfer.holds_class(document):
        note(f"{_CLASS_LEFT_OUT} This release can't read the class. To move it, copy {found.get_entry(name).path}.")
    if wants_notes is None:
        _note_left_out(name_notes(_list_bookmarks(document)))
    return target


def _note_left_out(*parts: str) -> None:
    if left_out := ", and ".join(filter(None, parts)):
        note(f"Left out: {left_out}. For a file with notes, export again with --with-notes --force.")


def _open_keys() -> ClassKeys:
    from app.server.authentication import open_authenticator
    from app.server.classroom.keys import ClassKeys

    return ClassKeys(open_authenticator(note), note)


def _export_class(name: str, target: Path, password: PasswordSource, force: bool, wants_notes: bool | None) -> Path:
    """Export a class with its keys, as it is now even if its server was killed. Return the file."""
    from app.base.formatting import plural
    from app.base.storage.errors import MissingFile
    from app.run.saves.journal import find_journal
    from app.run.saves.last_run import save_killed
    from app.run.saves.states import read_run
    from app.run.saves.transfer import find_saved_class
    from app.server.classroom.keys import export_class, find_other_runs
    from app.timeline.slides import describe_notes, drop_notes

    found = open_saves()
    save_killed(found)
    with suppress(MissingFile):
        find_journal(found.directory)
        note("Another copy of chainroom is running. To include its unsaved changes in the export, quit it first.")
    document = read_run(found, name)  # says what is wrong with the save
    record = find_saved_class(found, name, is_wanted=True)
    if record is None:
        raise click.ClickException(f"No one has joined the run {name}, so it has no keys.")
    secret = password.read(is_new=True)
    edit = drop_notes if wants_notes is False else None
    target, count = export_class(
        found, name, target, record, keys=_open_keys(), password=secret, overwrite=force, edit=edit
    )
    keys = plural(count, "key")
    note(f"The file contains the whole class {record.title} with its answers, and {keys} encrypted with your password.")
    runs = (document, *find_other_runs(found, name, record).values())
    warning = describe_notes(bookmark for run in runs for bookmark in _list_bookmarks(run))
    if warning and wants_notes is None:
        note(f"{warning} For a file without any, export again with --without-notes --force.")
    return target


@saves.command("import", short_help="Copy a file into your saved runs.")
@click.argument("source", type=click.Path(path_type=Path))
@click.option("--name", help="Name of the save [default: the name of the file]")
@click.option(
    "--network",
    type=click.Choice(["here", "file"]),
    help="Which copy's coins and payments to keep if both the local and imported copies of a class have changed. "
    "Students and answers are always merged. [default: here]",
)
@password_options
@force_option
@saves_option
def import_save(source: Path, name: str | None, network: Side | None, password: PasswordSource, force: bool) -> None:
    """Copy the file SOURCE into your saved runs. If it was exported with --with-keys, you need its password.

    If the file name is not a valid save name, or is “last”, a similar unused name is chosen.
    """
    from app.base.storage.save_names import check_lasting_name
    from app.base.storage.saves import CLASS_TABLE, get_run, open_save_file
    from app.run.saves import transfer
    from app.run.saves.saved_classes import name_serve, name_with_saves
    from chain.replay import read

    if name is not None:
        check_lasting_name(name)  # before asking for a password
    database = open_save_file(source)
    document = get_run(database, source)
    read(document)  # validates the whole run before writing anything
    found = open_saves()
    has_keys = CLASS_TABLE in database.tables()
    if has_keys:
        from app.server.classroom.keys import import_class

        name = import_class(found, source, name, _open_keys(), password.read(), overwrite=force)
    else:
        name = transfer.import_tables(found, database, source, name, overwrite=force)
    print_text(f"imported as {name}")
    imported = transfer.import_record(found, document, network)
    if imported is not None and imported.has_choice:
        again = ("saves", "import", str(source), "--name", name, "--force", "--network", "file")
        note(
            f"Both copies of the class {imported.record.title} have changed. Their students and answers were merged, "
            "but this computer's coins and payments were kept. To use the ones in the file instead, run: "
            f"{name_with_saves(found, *again)}"
        )
    which = (name,) if imported is None else ("--resume", imported.record.id)
    advice = f"To continue the class, run: {name_serve(found, '--class', *which)}"
    if has_keys:
        print_text(advice)
        print_text("Students can return using their “code to rejoin”, shown on your page.")
    elif imported is not None:
        note(advice)


@saves.command("delete", short_help="Delete one of your saved runs.")
@click.argument("name", shell_complete=offer("save"))
@click.option("--yes", is_flag=True, help="Delete without asking.")
@saves_option
def delete_save(name: str, yes: bool) -> None:
    """Delete your saved run NAME."""
    from app.run.saves.erasing import describe_class_left, erase_save

    found = open_saves()
    entry = found.get_entry(name)
    if not yes and not sys.stdin.isatty():
        raise click.UsageError("Cannot ask for confirmation without a terminal. Add --yes to delete the save")
    if class_left := describe_class_left(found, entry.name):
        note(class_left)
    if not yes:
        click.confirm(f"Delete {entry.name}?", abort=True, err=True)
    print_text(f"deleted {erase_save(found, entry)}")
