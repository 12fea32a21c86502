"""Let a class join the open run from within the program."""

import asyncio
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

from app.base.background import IS_POSSIBLE
from app.base.storage.paths import get_home
from app.run.session import Session
from app.server.addresses import find_addresses
from app.terminal.shell.clipboard import copy_text
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused
from app.terminal.widgets.qr_code import QrCode, get_qr_rows
from chain.errors import ChainroomError

if TYPE_CHECKING:
    from app.server.classroom.room import Classroom
    from app.terminal.shell.program import Program

EVERYWHERE = "0.0.0.0"
PORT = 8000
"""The port of ``chainroom serve``, so that open pages find a class that continues here."""
DIALOG_ROWS = 9
"""Rows that the dialog needs in addition to the QR code."""
_serving: "WeakKeyDictionary[Program, tuple[Any, Classroom]]" = WeakKeyDictionary()
"""The server and its class, by program."""


def ask_serve(app: "Program") -> None:
    """Start the server if it isn't running, and show how to join."""
    if not IS_POSSIBLE:
        raise Refused("A browser tab can't run a server. Install chainroom to let your class join.")
    if app not in _serving:
        _start(app)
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
    app.push_screen(Dialog(Form("A class", lead, picture, "OK", others=others)))


class _SessionLink:
    """Keeps the program and the server on the same run, whichever of them opens another one."""

    def __init__(self, app: "Program", room: "Classroom") -> None:
        self._app = app
        self._room = room
        self._shared = room.host.session
        self._rejected = room.host.session
        """The latest run that was too small for the class, so that the notice comes only once."""

    async def follow(self) -> None:
        host = self._room.host
        opened = self._app.session
        if host.session is not self._shared:
            self._app.session = self._shared = host.session
            self._app.futures.append(self._shared)
        elif opened is not None and opened.is_at_work and opened not in (self._shared, self._rejected):
            await self._move_class(opened)
        host.follow()

    def is_on_hold(self) -> bool:
        """Return whether the program shows something else than the class's present, so that its clock stands."""
        is_shared = self._room.host.session is self._shared  # otherwise the program is about to follow the server
        return is_shared and not (self._app.session is self._shared and self._shared.is_live)

    def drop_class(self) -> None:
        """Let go of the runs of a class that has been replaced, or the program would save them again."""
        self._app.session = self._shared = self._room.host.session
        self._app.futures = [self._shared]

    async def _move_class(self, opened: Session) -> None:
        try:
            larger = await self._room.enlarge(opened)
        except ChainroomError:
            self._rejected = opened
            notice = "This run has too few nodes for your class, which waits in its own network."
            self._app.show_notice(notice, "warning")
            return
        if self._app.session is opened:
            self._app.session = self._shared = larger
            self._room.open(larger, "Another run has been opened, or this one was turned back.")


def _start(app: "Program") -> None:
    from app.server.api import LOOPBACK, Server, build_api, listen
    from app.server.authentication import Authenticator, read_secret
    from app.server.classroom.lifecycle import invite_class
    from app.server.classroom.room import Classroom
    from app.server.host import TICKS_PER_S, SessionHost

    assert app.session is not None
    try:
        listener = listen(EVERYWHERE, PORT)
    except OSError:  # in use
        listener = listen(EVERYWHERE, 0)
    names = find_addresses() or LOOPBACK
    host = SessionHost(app.session, app.saves)
    access = Authenticator(read_secret(get_home() / "server.key", app.saves.on_notice))
    room = Classroom(host, access)
    url = f"http://{names[0]}:{listener.getsockname()[1]}"
    room.url = url
    room.options = ["--port", str(listener.getsockname()[1])]
    invite_class(room)
    if missing := room.members.explain_missing_keys():
        app.show_notice(missing, "warning")
    server = Server(build_api(host, access, {*LOOPBACK, *names}, room))
    link = _SessionLink(app, room)
    room.on_new_class = link.drop_class
    host.is_on_hold = link.is_on_hold

    async def serve() -> None:
        clock = app.set_interval(1 / TICKS_PER_S, link.follow)
        try:
            await room.make_room()
            await server.serve([listener])
        except asyncio.CancelledError:  # the program ends
            await server.shutdown([listener])
        finally:
            _serving.pop(app, None)
            clock.stop()
            listener.close()
            await host.close()

    _serving[app] = server, room
    app.run_worker(serve(), group="serve")
