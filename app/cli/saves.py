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
)
from app.cli.completion import offer
from app.cli.root import cli
from app.cli.secrets import PasswordSource, password_options

if TYPE_CHECKING:
    from app.base.storage.saves import SaveDocument, SaveEntry
    from app.run.saves.transfer import Edit, Side
    from app.server.classroom.keys import ClassKeys
    from chain.replay import Bookmark

FORMATS = {
    ".png": "app.terminal.recording:draw_picture",
    ".svg": "app.terminal.recording:draw_picture",
    ".cast": "app.terminal.recording:build_film",
    ".html": "app.web.handout:build_handout",
    ".csv": "app.terminal.recording:build_table",
}
"""The function that makes a file, by its suffix."""
_SCREENS = (".png", ".svg", ".cast")
"""The formats that show the terminal, whose header names the save."""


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


def get_fields(entry: "SaveEntry") -> dict[str, object]:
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


def _get_row(entry: "SaveEntry") -> tuple[str, str, str, str, str]:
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
        rows.append((f"caption {number}", f"{format_time(slide.time_us)}  {slide.name}"))
        rows += [("  note", slide.note)] if slide.note else []
    captions = [{"time_us": slide.time_us, "caption": slide.name, "note": slide.note} for slide in slides]
    print_result(as_json, {**get_fields(entry), "counts": lengths, "captions": captions}, rows)


def _list_captions(document: "SaveDocument") -> "list[Bookmark]":
    from app.timeline.slides import is_caption

    return [*filter(is_caption, _list_bookmarks(document))]


def _list_bookmarks(document: "SaveDocument") -> "list[Bookmark]":
    """Return the bookmarks of a save; none if a later release has written them in another way."""
    import msgspec

    from chain.replay import Bookmark

    try:
        return msgspec.convert(document.get("bookmarks", ()), list[Bookmark])
    except msgspec.ValidationError:
        return []


def _warn_of_notes(*documents: "SaveDocument") -> None:
    from app.timeline.slides import describe_notes

    bookmarks = [bookmark for document in documents for bookmark in _list_bookmarks(document)]
    if warning := describe_notes(bookmarks):
        note(f"{warning} For a file without any, export again with --without-notes --force.")


@saves.command("export", short_help="Copy a saved run to a file.")
@click.argument("name", shell_complete=offer("save"))
@click.argument("target", type=click.Path(path_type=Path))
@click.option("--with-keys", is_flag=True, help="For a class: include the students' keys, encrypted with a password.")
@click.option("--without-notes", is_flag=True, help="Leave your speaker notes out of the copy.")
@password_options
@force_option
@saves_option
def export_save(
    name: str, target: Path, with_keys: bool, without_notes: bool, password: PasswordSource, force: bool
) -> None:
    """Copy the saved run NAME to TARGET, a file or a directory.

    The suffix selects the format: .cast for an asciinema recording, .html for a handout with a picture of every
    bookmark, .png or .svg for a picture of the end, .csv for a table of blocks and transactions. Any other suffix
    produces a save file. Use --with-keys to move a class to another computer.
    """
    from app.timeline.slides import drop_notes

    edit = drop_notes if without_notes else None
    if with_keys:
        target = _export_class(name, target, password, force, edit)
    elif (suffix := target.suffix.lower()) in FORMATS:
        from pkgutil import resolve_name

        from app.base.storage.save_names import LAST
        from app.cli.sources import link_source, read_save
        from app.run.csv_export import write_csv
        from app.run.destroying import Request, write_file
        from app.run.sharing import is_line
        from app.run.tag import is_lesson
        from app.terminal.widgets.screenshot import build_png

        document = read_save(name)
        origin = [link_source(open_saves(), name, document)] if suffix in _SCREENS else []
        if edit is not None:
            document = edit(document)
        if not (name == LAST or is_line(name) or is_lesson(document)):
            title = Path(name).stem.replace("-", " ")  # several recordings share a scenario
            document["scenario"]["title"] = title[:1].upper() + title[1:]
        text = resolve_name(FORMATS[suffix])(document, *origin)
        if suffix == ".csv":
            write_csv(target, text, overwrite=force)
        else:
            data = build_png(text) if suffix == ".png" else text.encode()
            write_file(target, data, Request.FORCE if force else None)
        if suffix == ".html":  # the other formats leave the notes out
            _warn_of_notes(document)
    else:
        target = _export_run(name, target, force, edit)
    if target.suffix.lower() not in ("", ".json", *FORMATS):
        note(
            f"{target.name} is a save file. chainroom can't convert runs to {target.suffix}. "
            "For a picture, use .png or .svg; for a printable handout, use .html."
        )
    print_text(f"exported to {target}", target)


def _export_run(name: str, target: Path, force: bool, edit: "Edit | None") -> Path:
    """Export a save without keys. An automatic one takes its class along, while a named one is for sharing."""
    from app.cli.sources import open_saves_for
    from app.run.saves import transfer
    from app.run.saves.states import read_run
    from chain.errors import ChainroomError

    found = open_saves_for(name)
    record = transfer.find_saved_class(found, name)
    is_automatic = found.get_entry(name).is_automatic
    target = transfer.export_save(found, name, target, record if is_automatic else None, overwrite=force, edit=edit)
    if record is not None:
        content = "the class's names and answers, but no keys" if is_automatic else "no answers and no keys"
        note(f"The file has {content}. To move the class to another computer, add --with-keys.")
    if edit is None:
        with suppress(ChainroomError):  # a save of a newer release is copied without being understood
            _warn_of_notes(read_run(found, name))
    return target


def _open_keys() -> "ClassKeys":
    from app.base.storage.paths import get_home
    from app.server.authentication import Authenticator, read_secret
    from app.server.classroom.keys import ClassKeys

    return ClassKeys(Authenticator(read_secret(get_home() / "server.key", note)), note)


def _export_class(name: str, target: Path, password: PasswordSource, force: bool, edit: "Edit | None") -> Path:
    """Export a class with its keys, as it is now even if its server was killed. Return the file."""
    from app.base.formatting import plural
    from app.base.storage.errors import MissingFile
    from app.run.saves.journal import find_journal
    from app.run.saves.last_run import save_killed
    from app.run.saves.states import read_run
    from app.run.saves.transfer import find_saved_class
    from app.server.classroom.keys import export_class, find_other_runs

    if target.suffix.lower() in FORMATS:
        raise click.UsageError(f"A {target.suffix} file can't hold keys. Use a name that ends in .json")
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
    target, count = export_class(
        found, name, target, record, keys=_open_keys(), password=secret, overwrite=force, edit=edit
    )
    keys = plural(count, "key")
    note(f"The file contains the whole class {record.title} with its answers, and {keys} encrypted with your password.")
    if edit is None:
        _warn_of_notes(document, *find_other_runs(found, name, record).values())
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
def import_save(source: Path, name: str | None, network: "Side | None", password: PasswordSource, force: bool) -> None:
    """Copy the file SOURCE into your saved runs. If it was exported with --with-keys, you need its password.

    If the file name is not a valid save name, a similar unused name is chosen.
    """
    from app.base.storage.saves import CLASS_TABLE, open_save_file, read_save_file
    from app.cli.sources import note_if_last
    from app.run.saves import transfer
    from app.run.saves.saved_classes import name_serve, name_with_saves
    from chain.replay import read

    document = read_save_file(source)
    read(document)  # validates the whole run before writing anything
    found = open_saves()
    has_keys = CLASS_TABLE in open_save_file(source).tables()
    if has_keys:
        from app.server.classroom.keys import import_class

        name = import_class(found, source, name, _open_keys(), password.read(), overwrite=force)
    else:
        name = transfer.import_save(found, source, name, overwrite=force)
    print_text(f"imported as {name}")
    note_if_last(name)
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
