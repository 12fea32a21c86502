"""Let a class join the open run from within the program."""

import asyncio
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

from app.base.background import IS_POSSIBLE, run_beside
from app.base.commands import NOW_KEY, name_key
from app.base.storage.paths import get_home
from app.run.saves.saved_classes import open_latest_of_class
from app.run.session import Session
from app.server.addresses import find_addresses
from app.terminal.shell.clipboard import copy_text
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.own_run import adopt
from app.terminal.widgets.qr_code import QrCode, get_qr_rows
from app.timeline.slides import has_slides
from chain.errors import ChainroomError
from chain.simulation.payees import find_payee

if TYPE_CHECKING:
    from app.server.classroom.room import Classroom
    from app.terminal.shell.program import Program

EVERYWHERE = "0.0.0.0"
PORT = 8000
"""The port of ``chainroom serve``, so that open pages find a class that continues here."""
DIALOG_ROWS = 9
"""Rows that the dialog needs in addition to the QR code."""
OTHER_CLASS = "This run belongs to another class. The one that you are serving waits in its own network."
OTHER_BLOCKS = (
    "The class gets a larger copy of this run. It has other blocks, so the captions may not fit. "
    "To show them, present the original."
)
_serving: "WeakKeyDictionary[Program, tuple[Any, Classroom]]" = WeakKeyDictionary()
"""The server and its class, by program."""


async def ask_serve(app: "Program") -> None:
    """Start the server if it isn't running, and show how to join."""
    if not IS_POSSIBLE:
        raise Refused("A browser tab can't run a server. Install chainroom to let your class join.")
    if app not in _serving:
        if app.run_shown.is_lesson and app.run_shown.replay is not None:
            raise Refused(f"A class can't join the replay of a lesson. Press {describe_way(app, 'run.branch')} first.")
        if app.offers("run.adopt"):
            await adopt(app)
        session = app.run_shown
        if session.replay is not None:  # the user didn't wait for its end
            return
        session.go_live()
        _start(app, await run_beside(open_latest_of_class, app.saves, session))
    server, room = _serving[app]
    url = room.url
    code = room.codes.compute()
    link = f"{url}/#token={room.members.issue_teacher_token()}"

    def stop(_: object) -> bool:
        server.should_exit = True
        return True

    rows = get_qr_rows(invitation := f"{url}/#code={code}")
    is_high = len(rows) < app.size.height - DIALOG_ROWS
    picture = [QrCode(invitation)] if is_high else []
    lead = f"Join at {url} with the code {code}."
    lead += "" if is_high else "\nEnlarge the window to see a QR code."
    what = "the link to your page. Open it in a browser, and keep it private"
    copy = FormButton("Copy the link to my page", lambda _: copy_text(app, link, what), "c")
    others = [FormButton("Stop", stop, "x"), copy]
    title = f"A class: {room.controls.name}" if room.controls.name else "A class"
    app.push_screen(Dialog(Form(title, lead, picture, "OK", others=others)))


class _SessionLink:
    """Keeps the program and the server on the same run, whichever of them opens another one, except during visits."""

    def __init__(self, app: "Program", room: "Classroom") -> None:
        self._app = app
        self._room = room
        self._rejected: Session | None = None
        """The latest run that the class couldn't enter, so that the notice comes only once."""
        app.class_run = room.host.session

    async def follow(self) -> None:
        app = self._app
        host = self._room.host
        opened = app.run_shown
        if host.session is not app.class_run:
            if opened is not app.class_run:  # the server has saved only its own run
                await app.switch_future(host.session)
            self._share(host.session)
        elif opened.is_at_work and opened not in (app.class_run, self._rejected):
            await self._move_class(opened)
        host.follow()

    def _share(self, session: Session) -> None:
        app = self._app
        is_enlarged = session.simulation.world.node_count > app.world.node_count
        if is_enlarged and session.tag.family == app.run_shown.tag.family and has_slides(session):
            app.show_notice(OTHER_BLOCKS, "warning")
        app.session = app.class_run = session
        self._rejected = None
        relatives = (future for future in app.futures if future.tag.family == session.tag.family)
        app.futures = [*(future for future in relatives if future.tag.id != session.tag.id), session]

    def find_hold(self) -> str:
        """Return what the teacher is told while the program shows something else than the class's present."""
        session = self._room.host.session
        if session is not self._app.class_run:  # the program is about to follow the server
            return ""
        if session is not self._app.session:
            return f"The class is on hold while your terminal shows another run. Press {name_key('run.own')} there."
        if not session.is_live:
            return f"The class is on hold while your terminal shows the past. Press {NOW_KEY} there."
        return ""

    def drop_class(self) -> None:
        """Let go of the run of a class that has been replaced, or the program would save it again."""
        app = self._app
        has_its_students = app.world.tables.owners and not app.is_closed_to_class(app.run_shown)
        if app.session is app.class_run or has_its_students:
            self._share(self._room.host.session)

    async def _move_class(self, opened: Session) -> None:
        """Take the class along into the teacher's own run or a lesson."""
        room = self._room
        if opened.tag.is_visit and not (opened.is_lesson or opened.notes):
            return
        if self._app.is_closed_to_class(opened):
            self._reject(opened, OTHER_CLASS)
            return
        try:
            larger = await room.enlarge(opened)
        except ChainroomError:
            self._reject(opened, "This run has too few nodes for your class, which waits in its own network.")
            return
        if self._app.session is not opened:
            return
        if not room.knows_questions(larger):  # then its save must stay as it is
            larger.tag = larger.tag.copy()
        if not room.host.session.is_lesson:
            room.lessons.own = room.host.session
        elif not opened.is_lesson:
            room.questions.close()
        self._app.futures = [future for future in self._app.futures if future is not opened]
        self._share(larger)
        room.open(larger, "Another run has been opened, or this one was turned back.")

    def _reject(self, opened: Session, notice: str) -> None:
        self._rejected = opened
        opened.tag.is_visit = True
        opened.tag.home = self._room.host.session.tag.own_id
        self._app.show_notice(notice, "warning")


def _start(app: "Program", session: Session) -> None:
    """Serve the class of a run. From there, it follows the program."""
    from app.server.api import LOOPBACK, Server, build_api, listen
    from app.server.authentication import Authenticator, read_secret
    from app.server.classroom.lifecycle import invite_class
    from app.server.classroom.room import Classroom
    from app.server.host import TICKS_PER_S, SessionHost

    try:
        listener = listen(EVERYWHERE, PORT)
    except OSError:  # in use
        listener = listen(EVERYWHERE, 0)
    names = find_addresses() or LOOPBACK
    host = SessionHost(session, app.saves)
    access = Authenticator(read_secret(get_home() / "server.key", app.saves.on_notice))
    room = Classroom(host, access)
    url = f"http://{names[0]}:{listener.getsockname()[1]}"
    room.url = url
    room.options = ["--port", str(listener.getsockname()[1])]
    invite_class(room)
    if missing := room.members.explain_missing_keys():
        app.show_notice(missing, "warning")
    if find_payee(host.world, host.now_us):
        app.show_notice("Mining into your wallet ends when the first person joins, so that the podium stays fair.")
    server = Server(build_api(host, access, {*LOOPBACK, *names}, room))
    link = _SessionLink(app, room)
    room.on_new_class = link.drop_class
    host.find_hold = link.find_hold

    async def serve() -> None:
        clock = app.set_interval(1 / TICKS_PER_S, link.follow)
        try:
            await room.make_room()
            await server.serve([listener])
        except asyncio.CancelledError:  # the program ends
            await server.shutdown([listener])
        finally:
            _serving.pop(app, None)
            app.class_run = None
            clock.stop()
            listener.close()
            await host.close()

    _serving[app] = server, room
    app.run_worker(serve(), group="serve")
