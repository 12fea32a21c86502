"""The functions that the page calls. A tab runs the terminal program, the run of a web page, or a class.

A web page needs neither Textual nor the program's screens, so the functions that do import them.
"""

import asyncio
import os
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any

import msgspec

from app.base.formatting import to_sentence
from app.base.storage.archives import UnreadableArchive
from app.base.storage.paths import get_home
from app.base.storage.persistence import PERSISTENCE
from app.base.storage.throwaway_file import THROWAWAY_FILE
from app.course.catalogue import SLOW_LESSON
from app.course.homework.hand_in import build_set_hand_in
from app.course.homework.links import LESSON_KEY, read_set, trust_link
from app.course.saving import build_hand_in, save_lesson
from app.run.saves.last_run import save_killed
from app.tab.bridge import open_saves, send, send_file
from app.tab.export import EXPORT_NAME, build_export, describe_export, list_exported
from app.tab.faults import explain_fault, log_fault, report_fault, reporting_faults
from app.tab.loop import TabLoop, finish_in_turns
from app.tab.merge import NO_PROGRESS, Merge, import_archive, import_file, is_export, read_export
from app.tab.page import PageHost
from app.tab.terminal_imports import import_terminal
from app.web.history import is_overtaken, read_visits
from app.web.hosted import HostedSet
from app.web.web_set import describe_list, retake_exam
from chain.errors import ChainroomError, TooMuchWork, describe_error

if TYPE_CHECKING:
    from app.tab.desk import DeskHost
    from app.tab.projector import TabServer
    from app.terminal.application import ChainroomApp


@dataclass
class Visit:
    """What runs in this tab."""

    app: ChainroomApp | None = None
    page: PageHost | None = None
    desk: DeskHost | None = None
    """The teacher's. It stays while others come and go."""
    server: TabServer | None = None
    """A class with a projector alone. Its tab runs nothing else."""
    task: asyncio.Task[None] | None = None
    """Runs the program or the page. Each task first ends the one before."""
    last_import: asyncio.Task[None] | None = None
    """An export waits for it."""


visit = Visit()
run_slice = TabLoop(report_fault).run_slice


def answer(name: str, *values: object) -> None:
    """Call the function with this name for the page, which is told of any error."""
    with reporting_faults():
        globals()[name](*values)


def _switch(work: Callable[[], Coroutine[Any, Any, None]], *, can_skip: bool = True) -> None:
    """End what runs, which saves it, and begin something else unless a later request has replaced this one."""

    async def run(before: asyncio.Task[None] | None) -> None:
        with reporting_faults("What was open may not be saved."):
            await _end_current()
        if before is not None:
            await asyncio.wait([before])
        if visit.task is asyncio.current_task() or not can_skip:
            await work()

    visit.task = asyncio.create_task(run(visit.task))


def _open(ticket: int, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
    """Switch to what the page waits for. If an error ends it, the page offers to open it again."""

    async def run() -> None:
        try:
            await work()
        except Exception as error:
            log_fault(error)
            send("stopped", {"ticket": ticket, "problem": explain_fault(error)})

    _switch(run)


async def _end_current() -> None:
    app = visit.app
    visit.app = None
    if visit.page is not None:
        visit.page.close()
        visit.page = None
    if app is not None:
        app.wallets.lock()  # the page has moved on, so nobody could answer a question about a throwaway account
        await app.action_quit()


# Web pages -------------------------------------------------------------------------------------------------------


def open_page(ticket: int, kind: str, name: str, hosted_state: str | None = None) -> None:
    """Open a lesson, or the live network at a moment. Reports carry the ticket, so that the page can drop old ones."""

    async def run() -> None:
        visit.page = PageHost(ticket, kind, name, hosted_state)
        await visit.page.keep_going()

    _open(ticket, run)


def open_set(ticket: int, target: str, hosted_state: str | None = None) -> None:
    """Report the list of a set, once the lesson that was open is saved."""

    async def run() -> None:
        saves = open_saves()
        with suppress(ChainroomError):  # the program reports what can't be read
            save_killed(saves)
        try:
            view = (
                describe_list(target, saves)
                if hosted_state is None
                else HostedSet(target, hosted_state).describe_list()
            )
            send("page", {"ticket": ticket, "view": view})
        except ChainroomError as error:
            send("page", {"ticket": ticket, "problem": to_sentence(describe_error(error))})

    _open(ticket, run)


def retake(target: str) -> None:
    """Begin an exam again."""
    try:
        retake_exam(target, open_saves())
    except ChainroomError as error:
        send("notice", f"The exam cannot be begun again: {describe_error(error)}")
    send("changed", False)


def take_over() -> None:
    """Report that other tabs may have changed the files. A lesson that they have overtaken has to be opened again."""
    running = visit.page.run if visit.page is not None else visit.app
    session = running.session if running is not None else None
    is_outdated = session is not None and session.is_lesson and is_overtaken(open_saves(), session)
    if is_outdated and visit.page is not None:
        visit.page.abandon()
        visit.page = None
    send("changed", is_outdated)


def close_page() -> None:
    """Save and stop the run of a web page. The terminal program would go on."""
    if visit.page is not None:
        visit.page.close()
        visit.page = None


def trust(target: str) -> None:
    """Let the lesson of a link compute as much as it needs. ``target`` is what follows ``#lesson=``."""
    trust_link(f"#{LESSON_KEY}{target}")


def give_up() -> None:
    """Stop preparing a lesson."""
    _switch(partial(asyncio.sleep, 0))


def act(action: str, values: str) -> None:
    """Pass on what the visitor has done on a web page. ``values`` are texts by name, as JSON."""
    if visit.page is not None:
        visit.page.act(action, msgspec.json.decode(values, type=dict[str, str]))


def at_desk(action: str, *values: object) -> None:
    """Pass on what the teacher has done at the desk."""
    from app.tab.desk import DeskHost

    visit.desk = visit.desk or DeskHost()
    getattr(visit.desk, action)(*values)


def report_history() -> None:
    """Report the progress in the course, and where the visitor has stopped."""
    send("history", read_visits(open_saves()))


# A class ---------------------------------------------------------------------------------------------------------


def open_class() -> None:
    """Continue the class that was open last, or begin one."""
    try:
        from app.tab.projector import TabServer  # a download

        visit.server = TabServer()
    except Exception as error:
        log_fault(error)
        send("error", explain_fault(error))
    else:
        send("serving")


def ask_class(request: str) -> None:
    """Pass on a request of the teacher's page or the projector."""
    if visit.server is not None:
        visit.server.receive(request)


# The terminal program --------------------------------------------------------------------------------------------


def open_program(opening: str) -> None:
    """Open the program as an ``Opening`` in JSON describes."""
    _open(msgspec.json.decode(opening)["ticket"], partial(_run_program, opening))


async def _run_program(described: str) -> None:
    import_terminal()
    from app.tab.driver import TabDriver
    from app.tab.program import Opening, prepare_program, report_state

    opening = msgspec.json.decode(described, type=Opening)
    TabDriver.size = opening.size

    def report(share: float) -> None:
        if visit.task is not asyncio.current_task():
            raise asyncio.CancelledError
        send("program", {"ticket": opening.ticket, "share": share})

    try:
        start = await finish_in_turns(prepare_program(opening), report)
    except TooMuchWork:
        send("program", {"ticket": opening.ticket, "question": SLOW_LESSON})
        return
    send("program", {"ticket": opening.ticket, "share": None})
    app = visit.app = start.app
    reporter = asyncio.create_task(report_state(start, opening))
    await app.run_async()
    reporter.cancel()
    if visit.app is app:  # otherwise the page has ended it
        visit.app = None
        send("ended", app.return_code or 0)


def key(data: str, at_ms: float) -> None:
    """Process keys and clicks. They may have waited for Python, and mustn't answer what has appeared since."""
    from app.tab.driver import TabDriver

    if TabDriver.current is not None:
        TabDriver.current.feed(data, time.time() - at_ms / 1000)


def resize(columns: int, rows: int) -> None:
    """Resize the terminal."""
    from app.tab.driver import TabDriver

    TabDriver.size = (columns, rows)
    if TabDriver.current is not None:
        TabDriver.current.resize(columns, rows)


def open_own() -> None:
    """Return from a lesson or an attack to the visitor's own network."""
    app = visit.app
    if app is not None and app.session is not None and app.autosave.is_on and app.session.tag.is_visit:
        app.call_later(app.action_page, "shell.own_run:open_own")


def press(name: str) -> None:
    """Press the key with this name, after what was typed before. What it opens belongs to the program's task."""
    from textual import events

    from app.tab.driver import TabDriver

    app = visit.app
    if app is not None and TabDriver.current is not None:
        turn = events.Callback(partial(app.action_press, name))
        TabDriver.current.process_message(events.Callback(partial(app.input_queue.put, turn)))


def share() -> None:
    """Send a link to the moment on the screen."""
    from app.tab.program import send_link

    if visit.app is not None:
        send_link(visit.app)


# Files -----------------------------------------------------------------------------------------------------------


def save() -> None:
    """Export the files stored in this browser as a ZIP archive. The throwaway accounts' phrase stays here."""
    if visit.app is not None:
        from app.terminal.widgets.workers import start_worker

        start_worker(visit.app, partial(_save, visit.app))


async def _save(app: ChainroomApp, is_on_map: bool = False) -> None:
    if app.session is not None:
        await app.autosave.save_run()
    send_file(EXPORT_NAME, build_export(get_home()))
    if is_on_map:
        send("notice", describe_export(app, is_on_map=True))
    else:
        app.show_notice(describe_export(app, is_on_map=False), is_answer=True)


def back_up() -> None:
    """Export from the course map, without starting the program. It may be running behind the map."""
    if visit.last_import is not None and not visit.last_import.done():
        visit.last_import.add_done_callback(lambda _: back_up())
        return
    if visit.app is not None:
        from app.terminal.widgets.workers import start_worker

        start_worker(visit.app, partial(_save, visit.app, is_on_map=True))
        return
    with suppress(ChainroomError):  # the program reports what can't be read
        save_killed(open_saves())  # an export has no journals
    if list_exported(get_home()):
        send_file(EXPORT_NAME, build_export(get_home()))
        send("notice", describe_export(None, is_on_map=True))
    else:
        send("notice", "This browser has nothing to export yet.")


def hand_in(set_target: str) -> None:
    """Download the homework that is open, on its page or in the program. With the target of a set, all of that."""
    running = visit.page.run if visit.page is not None else visit.app
    session = running.session if running is not None else None
    saves = open_saves()
    try:
        if set_target:
            if session is not None and session.is_lesson:
                save_lesson(saves, session, "")
            name, content = build_set_hand_in(saves, *read_set(set_target))
        elif session is not None:
            name, content = build_hand_in(saves, session)
        else:
            return
    except ChainroomError as error:
        send("notice", f"Your homework cannot be saved: {describe_error(error)}")
    else:
        send_file(name, content)
        send("notice", f"Now give your teacher the file “{name}” from your downloads.")


def restore(name: str, buffer: Any, is_on_map: bool) -> None:
    """Add the files of an exported archive, and continue its run. Store any other file. Nothing is replaced."""
    content = buffer.to_bytes()
    if not (name.lower().endswith(".zip") or is_export(content)):
        send("importReport", import_file(name, content, is_on_map=is_on_map))
        return
    try:
        files = read_export(content)
    except UnreadableArchive as error:
        problem = f"This file cannot be loaded: {error}"
        send("importReport", f"{NO_PROGRESS} {problem}" if is_on_map else problem)
    else:
        _switch(partial(_restore, files, is_on_map), can_skip=False)
        visit.last_import = visit.task


async def _restore(files: Mapping[str, bytes], is_on_map: bool) -> None:
    send("imported", import_archive(files, is_on_map=is_on_map))


def keep_both(files: Any) -> None:
    """Add another tab's versions of the files that this tab has changed too."""
    merge = Merge("other tab")
    contents = {name: content.to_bytes() for name, content in files}
    if THROWAWAY_FILE in contents:
        merge.join_throwaway(contents.pop(THROWAWAY_FILE))
    merge.add(contents)
    if merge.notes:
        send("notice", merge.describe("Another tab has changed the same files."))


def begin_visit(site: str, home: str, flush: Callable[[], Awaitable[object]]) -> None:
    """Set what differs between visits, and so must stay out of the stored memory."""
    os.environ["CHAINROOM_SITE"] = site
    os.environ["CHAINROOM_HOME"] = home
    PERSISTENCE.flush = flush


def set_storage_problem(problem: str, unsaved: Iterable[str]) -> None:
    """Note why the browser isn't storing the files and which have changed, or that it is again."""
    PERSISTENCE.problem = problem
    PERSISTENCE.unsaved = tuple(unsaved)
