"""An export of the open run. It is built while the program stays usable, and escape cancels it."""

from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from app.base.background import IS_POSSIBLE, run_beside
from app.base.models import WorkView
from app.base.storage.atomic import make_directory
from app.base.storage.import_export import propose_path, read_target
from app.run.advice import explain_mistake
from app.run.destroying import Request, write_file
from app.run.names import name_run
from app.run.processes import work_apart
from app.run.saves.saving import record_whole_run
from app.run.tag import SaveLink
from app.terminal.exporting.files import Export, build_content, name_after_save
from app.terminal.exporting.formats import SAVE, Format, add_suffix
from app.terminal.shell.forms import Dialog, Field, Form, Values
from app.terminal.shell.program import Program
from app.terminal.shell.waiting import Cancelled
from app.terminal.widgets.workers import start_worker
from chain.errors import ChainroomError
from chain.wording import end_sentence

NOTICE_S: Final = 30.0
"""The user may have turned to something else meanwhile."""


class Order(NamedTuple):
    """What the user has chosen."""

    format: Format
    target: Path
    with_notes: bool
    notes: str
    """The notes that the file could include, in words."""
    request: Request | None = None
    """Allows replacing a file."""


def start_export(app: Program, order: Order) -> None:
    """Take the open run as it is now, and begin to export it."""
    session = app.run_shown
    name = name_run(session)
    document = record_whole_run(session)  # without the slide on screen, since others begin at the start
    link = session.tag.save
    if order.format != SAVE and link.name and not link.is_automatic:
        document = name_after_save(document, link.name)
    export = Export(document, order.format, SaveLink(name), with_notes=order.with_notes)
    start_worker(app, partial(_export, app, export, order), group="export")


async def _export(app: Program, export: Export, order: Order) -> None:
    build = partial(build_content, export)
    is_quick = order.format == SAVE or not IS_POSSIBLE
    try:
        with app.waits.begin(WorkView(f"Exporting the {order.format.noun}"), is_background=True) as wait:
            content = await run_beside(build if is_quick else partial(work_apart, build), wait.report)
            wait.report(1)
    except Cancelled:
        app.show_notice("The export was cancelled, so no file was written.", is_answer=True)
        return
    except ChainroomError as error:
        app.show_notice(f"The run was not exported. {end_sentence(explain_mistake(error))}", "error")
        return
    try:
        _write(app, order, content.data)
    except ChainroomError as error:
        _ask_for_another_file(app, order, content.data, error)


def _write(app: Program, order: Order, data: bytes) -> None:
    """Write the file, and say where it is. Raises StorageError."""
    make_directory(order.target.parent)
    write_file(order.target, data, order.request)
    where = f"as {order.target}" if IS_POSSIBLE else f"as the download {order.target.name}"
    verb = "includes" if order.with_notes else "leaves out"
    notes = f" It {verb} {order.notes}." if order.notes else ""
    app.show_notice(f"The {order.format.noun} was exported {where}.{notes}", lasts_s=NOTICE_S, is_answer=True)


def _ask_for_another_file(app: Program, order: Order, data: bytes, error: ChainroomError) -> None:
    """Keep the work of an export that couldn't be written."""

    def write(values: Values) -> None:
        target = add_suffix(read_target(values["file"], order.target.name), order.format)
        _write(app, order._replace(target=target, request=None), data)

    lead = f"The {order.format.noun} is ready, but {end_sentence(explain_mistake(error))} Choose another file."
    field = Field("file", "file", str(propose_path(order.target.name)))
    app.push_screen(Dialog(Form("The file was not written", lead, [field], "Write", write)))
