"""Starts the terminal program in a tab, and reports what the page shows around it."""

import asyncio
from typing import Any, Final, NamedTuple
from urllib.parse import parse_qsl

import msgspec
import segno
from textual.widgets import Input, Static, TextArea

from app.base.formatting import format_amount
from app.base.storage.atomic import write_whole
from app.base.storage.import_export import get_exports
from app.base.storage.paths import get_home, get_site
from app.base.text import clean, list_keys
from app.course.homework.links import prepare_link
from app.course.runs import get_student
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.caption_labels import read_caption
from app.run.session import Session
from app.run.sharing import asks_to_present, is_line, is_reproduced, write_line
from app.tab.bridge import open_saves, send, send_file
from app.tab.last_run import choose_last_run
from app.tab.merge import POSITION_FILE
from app.terminal.application import ChainroomApp
from app.terminal.shell.accessibility import takes_letters
from app.terminal.timeline.bookmarks import name_open_page
from app.terminal.views.wallet.wallet import WalletView
from app.timeline.captions import number_slide
from app.timeline.slides import find_slide
from chain.errors import ChainroomError, TooMuchWork, describe_error
from chain.ledger.actions import Transfer
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.world import World
from chain.work import Job

POLL_S: Final = 0.03
"""Interval of checking whether the run has opened."""
REPORT_S: Final = 0.3
"""Interval of reporting the run's state to the page."""
SHARE: Final = "timeline.bookmarks:share"
MAX_QR_LETTERS: Final = 1000


class Opening(msgspec.Struct, frozen=True, rename="camel"):
    """What the page asks the program to open."""

    ticket: int
    target: str
    """The URL fragment."""
    is_resumed: bool
    """Whether the visitor comes back to what was open last, as after a reload."""
    run_id: str
    """The run that this entry of the browser's history has shown; empty for a new entry."""
    is_touched: bool
    is_calm: bool
    size: tuple[int, int]


class ProgramStart(NamedTuple):
    """A program that is about to run."""

    app: ChainroomApp
    is_continued: bool
    problem: str
    """Why the link can't be opened."""


class TabApp(ChainroomApp):
    """Leaves sharing to the page, which can copy during a click and knows whether that has worked."""

    def action_page(self, where: str, *given: object) -> None:
        """Open a screen, or call a function that opens a dialog."""
        if where == SHARE:
            send_link(self)
        else:
            super().action_page(where, *given)


def prepare_program(opening: Opening) -> Job[ProgramStart]:
    """Compute the program for a link. Raises TooMuchWork."""
    saves = open_saves()
    entry = dict(parse_qsl(opening.target))
    is_continued = "join" in entry or choose_last_run(
        saves, opening.target, opening.run_id, is_resumed=opening.is_resumed
    )
    view = entry.get("view", "")
    problem = ""
    app: ChainroomApp
    if "join" in entry:
        from app.tab.pupil import Pupil

        app = Pupil(entry["join"], entry.get("name", ""))
    elif is_continued:
        app = TabApp(saves=lambda: saves)
    else:
        try:
            scenario, document = yield from prepare_link(f"#{opening.target}", saves)
            app = TabApp(scenario, document=document, saves=lambda: saves)
        except TooMuchWork:
            raise
        except ChainroomError as error:
            problem = f"The link cannot be opened: {clean(describe_error(error), 300)}"
            view = ""
            app = TabApp(saves=lambda: saves)
    if is_continued and opening.is_resumed:
        position = get_home() / POSITION_FILE
        view = position.read_text("utf-8") if position.exists() else ""
    app.set_class(opening.is_touched, "-touched")  # fingers need taller menus
    app.animation_level = "none" if opening.is_calm else "full"
    app.entry = view
    app.starts_presenting = asks_to_present(f"#{opening.target}") and not problem
    return ProgramStart(app, is_continued, problem)


async def _wait_for_run(start: ProgramStart, ticket: int) -> Session:
    app = start.app
    while app.session is None or app.session.catch_up_us is not None or app.entry:
        if start.is_continued and app.screen_stack and app.screen.is_mounted:
            send("program", {"ticket": ticket, "isShown": True})  # resuming can take long, and it shows how far it is
        elif app.session is not None and (work := app.find_work()) is not None:
            send("program", {"ticket": ticket, "progress": work.share, "canCancel": bool(work.escape)})
        await asyncio.sleep(POLL_S)
    return app.session


async def report_state(start: ProgramStart, opening: Opening) -> None:
    """Keep the page informed, and store the run at once when it changes, since the page may be reloaded."""
    app = start.app
    view = app.entry
    link = f"#{opening.target}"
    first = await _wait_for_run(start, opening.ticket)
    is_verified = is_line(link) and not (start.problem or start.is_continued) and is_reproduced(link, first.simulation)
    arrival = {"isShown": True, "problem": start.problem, "payment": _describe_payment(app.world, view)}
    opened = (app.get_view_name(), first.cursor_us)
    commands = 0
    position = ""
    reported: dict[str, Any] = {}
    while app.screen_stack:
        session = app.run_shown
        if commands != len(session.simulation.log):
            commands = len(session.simulation.log)
            await app.write_journal()
        if position != name_open_page(app):
            position = name_open_page(app)
            write_whole(get_home() / POSITION_FILE, position.encode())
        is_same_scenario = session.simulation.scenario.name == first.simulation.scenario.name
        is_same_run = is_same_scenario and session.tag.is_visit == first.tag.is_visit
        state = arrival | _describe_screen(app)
        state["runId"] = session.tag.id
        state["isVerified"] = is_verified and session is first
        state["hasMoved"] = app.autosave.is_on and not is_same_run  # a class changes its run itself
        state["hasLeft"] = (app.get_view_name(), session.cursor_us) != opened
        if state != reported:
            reported = state
            send("program", {"ticket": opening.ticket, **state})
        for path in get_exports().glob("*"):
            send_file(path.name, path.read_bytes())
            path.unlink()
        await asyncio.sleep(REPORT_S)


def _describe_screen(app: ChainroomApp) -> dict[str, Any]:
    world = app.world
    state: dict[str, Any] = {
        "height": get_canonical(world, app.run_shown.cursor_us).height,
        "digest": bytes(world.history.short_digests[-SHORT_DIGEST_BYTES:]).hex(),
        "isHomework": bool(get_student(app.run_shown.simulation)),
        "isTyping": any(isinstance(widget, Input | TextArea) for widget in app.screen.focus_chain),
    }
    is_slide_show = app.slide_show.is_on
    state["slide"] = number_slide(app.run_shown) if is_slide_show else ""
    state["slideText"] = read_caption(slide) if is_slide_show and (slide := find_slide(app.run_shown)) else ""
    helps = app.screen.query(".field-help").results(Static)  # it is far from the cursor, which screen readers follow
    state["fieldHelp"] = " ".join(str(line.content) for line in helps)
    state["isPresenting"] = app.is_presenting
    columns = list(app.screen.query("#lesson").results(Static))
    if app.is_in_lesson:
        state["isTyping"] |= takes_letters(app.focused)
    if columns or app.is_in_lesson:  # a dialog has none, and mustn't move
        text = "\n".join(str(column.content) for column in columns if column.display)
        state |= {"lesson": text, "keys": list_keys(text)}
    return state


def _describe_payment(world: World, view: str, stranger: str = "The sender of this link") -> str:
    """Say who paid whom, if a link names a payment. Simulated people have names; another payer is the ``stranger``."""
    signed = next((record.signed for record in world.transactions.records if record.id.hex() == view), None)
    if signed is None or not isinstance(action := signed.transaction.action, Transfer):
        return ""
    holders = Holders(world)
    payer = holders.describe(signed.sender) if holders.get(signed.sender) else stranger
    amount = format_amount(action.amount, world.setup.ledger)
    coins = "coin" if amount == "1" else "coins"
    return f"{payer[0].upper()}{payer[1:]} paid {holders.describe(action.recipient)} {amount} {coins}."


def send_link(app: ChainroomApp) -> None:
    """Send a link to the moment on the screen, with its QR code if it is short enough."""
    session = app.session
    if session is None:
        return
    view = name_open_page(app)
    if view == "wallet":  # others don't have this one, but can see the selected payment
        payment = app.screen_stack[0].query_one(WalletView).get_payment()
        view = payment.id.hex() if payment else "network"
    try:
        url = f"{get_site()}#{write_line(session.simulation, session.cursor_us)}&view={view}"
    except ChainroomError as error:
        send("notice", f"This moment has no link: {describe_error(error)}")
        return
    code = segno.make(url, micro=False).svg_data_uri(border=2, light="white") if len(url) <= MAX_QR_LETTERS else ""
    title = _describe_payment(app.world, view, "I") or f"A moment of a blockchain: {session.simulation.scenario.title}"
    send("link", {"url": url, "title": title, "code": code})
