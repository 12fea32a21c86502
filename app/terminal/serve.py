"""Let a class join the open run from within the program."""

import asyncio
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple
from weakref import WeakKeyDictionary

from app.base.background import IS_POSSIBLE, run_beside
from app.base.commands import NOW_KEY, name_key
from app.base.storage.saves import Saves
from app.run.classes.links import find_class
from app.run.classes.record import ClassIsOpen, check_is_free
from app.run.saves.last_run import build_document
from app.run.saves.saved_classes import (
    continue_class,
    describe_later,
    find_later,
    has_class_payments,
    is_behind,
    seat_class,
)
from app.run.session import Session
from app.server.addresses import find_addresses
from app.terminal.shell.copy_notices import copy_text
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.own_run import adopt, open_own
from app.terminal.widgets.qr_code import QrCode, get_qr_rows
from app.terminal.widgets.workers import start_worker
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
GOING_BACK = "“Go back” takes it to the run that you had open instead, without any later payments."
LATER_ROWS = 4
OTHER_CLASS = "This run belongs to another class. The class that you are serving is on hold in its own network."
OTHER_BLOCKS = (
    "The class gets a copy of this run with more nodes. The copy's blocks are different, so the captions may not "
    "match. To show the captions, present the original."
)


class _Serving(NamedTuple):
    server: Any
    room: Classroom
    link: _SessionLink


_serving: WeakKeyDictionary[Program, _Serving] = WeakKeyDictionary()


async def ask_serve(app: Program) -> None:
    """Start the server if it isn't running, and show how to join."""
    if not IS_POSSIBLE:
        raise Refused("A browser tab can't run a server. Install chainroom to let your class join.")
    if app in _serving:
        _invite(app)
        return
    if app.run_shown.is_lesson and app.run_shown.replay is not None:
        raise Refused(f"A class can't join the replay of a lesson. Press {describe_way(app, 'run.branch')} first.")
    if app.offers("run.adopt"):
        await adopt(app)
    shown = app.run_shown
    if shown.replay is not None:  # the user didn't wait for its end
        return
    shown.go_live()
    try:
        session, is_later = await run_beside(_open_class_run, app.saves, shown)
    except ClassIsOpen as error:
        _offer_new_class(app, str(error))
        return
    await _serve(app, session, earlier=shown if is_later else None)


def _open_class_run(saves: Saves, shown: Session) -> tuple[Session, bool]:
    """Return the run in which the class of a run goes on, and whether that is a later one. Raises ClassIsOpen."""
    record = find_class(saves, shown)
    if record is None:
        return shown, False
    check_is_free(saves, record)
    if later := find_later(saves, shown, record):
        return continue_class(saves, record, later, lambda _: None), True
    return seat_class(shown, record), False


def _offer_new_class(app: Program, problem: str) -> None:
    from app.server.classroom.steps import build_network

    async def begin() -> None:
        await _serve(app, await run_beside(build_network, 0))

    lead = f"{problem} Stop the class there to continue it here. You can also start another class in a new network."
    form = Form("This class is already open", lead, button="Begin another class")
    app.push_screen(Dialog(form), lambda is_wanted: app.start(begin) if is_wanted else None)


async def _serve(app: Program, session: Session, earlier: Session | None = None) -> None:
    """Serve a run, and show it. ``earlier`` is the run that the teacher has asked for, if the class is further."""
    if session is not app.session:
        await app.switch_future(session)
    _start(app, session)
    _invite(app, earlier)


def _invite(app: Program, earlier: Session | None = None) -> None:
    """Show how to join."""
    server, room, session_link = _serving[app]
    url = room.url
    code = room.codes.compute()
    link = f"{url}/#token={room.members.issue_teacher_token()}"

    def stop(_: object) -> bool:
        server.should_exit = True
        return True

    def go_back(_: object) -> bool:
        app.start(session_link.take_class_to, earlier)
        return True

    rows = get_qr_rows(invitation := f"{url}/#code={code}")
    is_high = len(rows) < app.size.height - DIALOG_ROWS - (0 if earlier is None else LATER_ROWS)
    picture = [QrCode(invitation)] if is_high else []
    lead = f"Join at {url} with the code {code}."
    lead += "" if is_high else "\nEnlarge the window to see a QR code."
    what = "the link to your page. Open it in a browser, and keep it private"
    copy = FormButton("Copy the link to my page", lambda _: copy_text(app, link, what), "c")
    others = [FormButton("Stop", stop, "x"), copy]
    if earlier is not None:
        lead += f"\n\nThe class {describe_later(room.host.session)}. {GOING_BACK}"
        others.insert(0, FormButton("Go back", go_back, "b"))
    title = f"A class: {room.controls.name}" if room.controls.name else "A class"
    dialog = Dialog(Form(title, lead, picture, "OK", others=others))
    session_link.invitation = dialog, code
    app.push_screen(dialog)


class _SessionLink:
    """Keeps the program and the server on the same run, whichever of them opens another one, except during visits."""

    def __init__(self, app: Program, room: Classroom) -> None:
        self._app = app
        self._room = room
        self._rejected: Session | None = None
        """The latest run that the class didn't enter. It isn't tried again while it is a visit."""
        self._chosen: Session | None = None
        """The run that the teacher has chosen for the class, although something stays behind."""
        self._entered: set[str] = set()
        """The ids of the runs that the class has been in. Only making a branch is a choice to go back."""
        self.invitation: tuple[Dialog, str] | None = None
        """The latest dialog that shows how to join, with its code."""
        self._share(room.host.session)

    async def take_class_to(self, chosen: Session) -> None:
        """Let the class go on in an earlier state of its network, or in another one."""
        self._chosen = chosen
        chosen.tag.is_visit = False
        chosen.go_live()
        if chosen is not self._app.session:
            await self._app.switch_future(chosen)

    async def follow(self) -> None:
        app = self._app
        host = self._room.host
        opened = app.run_shown
        if host.session is not app.class_run:
            if opened is not app.class_run:  # the server has saved only its own run
                await app.switch_future(host.session)
            self._share(host.session)
        elif opened.is_at_work and opened is not app.class_run:
            await self._move_class(opened)
        host.follow()
        self._renew_invitation()

    def _renew_invitation(self) -> None:
        """Replace an open invitation once the teacher's page has changed the code, or begun another class."""
        if self.invitation is None or self._app not in _serving:
            return
        dialog, code = self.invitation
        if self._app.screen_stack[-1:] == [dialog] and code != self._room.codes.compute():
            self._app.pop_screen()
            _invite(self._app)

    def _share(self, session: Session) -> None:
        app = self._app
        is_enlarged = session.simulation.world.node_count > app.world.node_count
        if is_enlarged and session.tag.family == app.run_shown.tag.family and has_slides(session):
            app.show_notice(OTHER_BLOCKS, "warning")
        app.session = app.class_run = session
        self._rejected = self._chosen = None
        self._entered.add(session.tag.id)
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
            app.run_shown.given_up = None if app.class_run is None else app.class_run.given_up
            self._share(self._room.host.session)
            start_worker(app, app.write_journal)  # at once, since the journal has the students' names

    async def _move_class(self, opened: Session) -> None:
        """Take the class along into the teacher's own run or a lesson."""
        from app.server.classroom.stage import end_drill
        from app.server.errors import FewAnswers

        room = self._room
        is_for_class = opened.is_lesson or opened.tag.id == room.keeper.record.network
        if opened.tag.is_visit and (opened is self._rejected or not is_for_class):
            return
        if self._app.is_closed_to_class(opened):
            self._reject(opened, OTHER_CLASS)
            return
        if await self._leaves_work_behind(opened):
            self._ask_to_move(opened)
            return
        try:
            larger = await room.enlarge(opened)
        except ChainroomError:
            self._reject(
                opened, "This run has too few nodes for your class, so the class is on hold in its own network."
            )
            return
        if self._app.session is not opened:
            return
        left = room.host.session
        if not left.is_lesson:
            room.lessons.own = left
        elif not opened.is_lesson:
            room.questions.close()
        if opened.is_lesson and opened.tag.family != left.tag.family:
            with suppress(FewAnswers):  # the drill then stays, until the teacher decides on their page
                end_drill(room)
        self._app.futures = [future for future in self._app.futures if future is not opened]
        self._share(larger)
        room.open(larger, "Another run has been opened, or this one was rewound.")

    async def _leaves_work_behind(self, opened: Session) -> bool:
        """Return whether something of the class would stay behind, and the teacher hasn't chosen that by branching."""
        from app.server.classroom.steps import load_own_run

        is_new_branch = opened.parent is self._app.class_run and opened.tag.id not in self._entered
        if is_new_branch or opened is self._chosen or opened.is_lesson:
            return False
        try:
            network = await load_own_run(self._room)
        except ChainroomError:
            return False
        if opened.tag.class_id == self._room.id:
            return is_behind(opened, build_document(network) or {})
        return has_class_payments(network)

    def _ask_to_move(self, opened: Session) -> None:
        is_earlier = opened.tag.class_id == self._room.id

        def answer(is_wanted: object) -> None:
            if is_wanted:
                self._app.start(self.take_class_to, opened)
            elif is_earlier:
                open_own(self._app)

        self._keep_out(opened)
        self._app.push_screen(Dialog(_build_move_question(is_earlier=is_earlier)), answer)

    def _reject(self, opened: Session, notice: str) -> None:
        self._keep_out(opened)
        self._app.show_notice(notice, "warning")

    def _keep_out(self, opened: Session) -> None:
        self._rejected = opened
        opened.tag.is_visit = True
        opened.tag.home = self._room.host.session.tag.own_id


def _build_move_question(*, is_earlier: bool) -> Form:
    if is_earlier:
        lead = (
            "A newer version of this class's network exists. "
            "If the class continues in this run, its newer payments will be left behind."
        )
        return Form("Take the class back?", lead, button="Go back", way_back="esc keep the newer network")
    lead = (
        "If the class moves to this network, it keeps its answers, but its coins and payments stay behind. "
        f"If you only visit this run, the class will be on hold until you press {name_key('run.own')}."
    )
    return Form("Take the class along?", lead, button="Take it along", way_back="esc only visit")


def _start(app: Program, session: Session) -> None:
    """Serve the class of a run. From there, it follows the program."""
    from app.server.api import LOOPBACK, Server, build_api, listen
    from app.server.authentication import open_authenticator
    from app.server.classroom.lifecycle import invite_class
    from app.server.classroom.room import Classroom
    from app.server.host import TICKS_PER_S, SessionHost

    host = SessionHost(session, app.saves)
    access = open_authenticator(app.saves.on_notice)
    room = Classroom(host, access)
    try:
        listener = listen(EVERYWHERE, PORT)
    except OSError:  # in use
        listener = listen(EVERYWHERE, 0)
    names = find_addresses() or LOOPBACK
    url = f"http://{names[0]}:{listener.getsockname()[1]}"
    room.url = url
    room.options = ["--port", str(listener.getsockname()[1])]
    invite_class(room)
    if missing := room.members.accounts.explain_missing_keys():
        app.show_notice(missing, "warning")
    if find_payee(host.world, host.now_us):
        app.show_notice(
            "To keep the podium fair, mining rewards stop going to your wallet when the first person joins."
        )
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
            if server.started:
                await server.shutdown([listener])
        finally:
            _serving.pop(app, None)
            app.class_run = None
            clock.stop()
            listener.close()
            if problem := await host.close():
                app.saves.on_notice(problem)

    _serving[app] = _Serving(server, room, link)
    start_worker(app, serve, group="serve")
