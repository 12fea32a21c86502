"""Reads a caption's location (app/timeline/locations.py) from the screen, and goes there again.

Views and pages say themselves what is selected on them (``Choosing.get_location``). A page also needs a line here, so
that it can be opened. What a run or this program doesn't have is left out.
"""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from msgspec.structs import replace
from textual.screen import Screen
from textual.widget import AwaitMount, Widget

from app.base.entities import Entity, Kind
from app.base.storage.accounts import WalletAccount
from app.run.blocks.index import get_block
from app.run.payments.transaction_view import find_submission
from app.run.session import Session
from app.terminal.shell.panels import Choosing
from app.terminal.shell.program import find_page
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.phase import Phase, Phased
from app.timeline.locations import Location, read_account, read_subject, write_subject
from chain.wallet.address import ADDRESS_BYTES

EXPLORED: Final[tuple[Kind, ...]] = ("block", "transaction", "address", "event", "list")
OF_ACCOUNT: Final = ("wallet", "portfolio")
"""The screens that are about the selected account."""


class Page(NamedTuple):
    """A page on which a caption can be shown."""

    title: str
    where: str
    """Its class, as ``find_page`` takes it."""
    kinds: tuple[Kind, ...] = ()
    """What it can be about; nothing if it is about the whole run."""
    open: Callable[[WalletProgram, Entity], object] | None = None
    """Opens it for such a subject."""
    is_still: bool = False
    """Whether it keeps the moment at which it was opened, so that it can't show the way to a caption."""


def _open_entity(app: WalletProgram, subject: Entity) -> None:
    app.open_entity(subject)


def _open_proof(app: WalletProgram, subject: Entity) -> None:
    app.push_screen(find_page(PAGES["proof"].where)(subject))


def _open_tampering(app: WalletProgram, subject: Entity) -> None:
    app.push_screen(find_page(PAGES["tamper"].where)(subject.key))


def _open_journey(app: WalletProgram, subject: Entity) -> None:
    from app.terminal.timeline.follow import follow_transaction

    follow_transaction(app, subject.key, is_from_start=False)


def _open_debugger(app: WalletProgram, subject: Entity) -> None:
    from app.terminal.views.contracts.debugger import build_debugger_screen

    if screen := build_debugger_screen(app.world, subject.key, app.run_shown.cursor_us):
        app.push_screen(screen)


PAGES: Final[dict[str, Page]] = {
    "page": Page("Page", "views.explorer.entity:EntityPage", EXPLORED, _open_entity),
    "node": Page("Node", "views.network.node:NodePage", ("node",), _open_entity),
    "proof": Page("Proof", "views.explorer.proof:ProofPage", ("transaction", "address"), _open_proof, is_still=True),
    "tamper": Page("Tamper", "views.explorer.tampering:TamperPage", ("block",), _open_tampering, is_still=True),
    "follow": Page("Journey", "timeline.follow:FollowPage", ("transaction",), _open_journey),
    "debugger": Page(
        "Debugger", "views.contracts.debugger:DebuggerScreen", ("transaction",), _open_debugger, is_still=True
    ),
    "consensus": Page("Consensus", "views.network.consensus:ConsensusPage"),
    "diagram": Page("Messages", "views.network.diagram:DiagramPage"),
    "mining": Page("Mining", "views.explorer.mining:MiningPage"),
    "access": Page("Permissions", "views.network.permissions:AccessPage"),
    "portfolio": Page("Portfolio", "views.analytics.portfolio:PortfolioPage"),
}
"""By the names that saves have for them."""


def get_screen_title(app: WalletProgram, location: Location) -> str:
    """Return what a list calls a location's screen; empty if this program has no such screen."""
    if (page := PAGES.get(location.screen)) is None:
        return location.screen.capitalize() if can_show(app, location) else ""
    subject = read_subject(location)
    return subject.kind.capitalize() if location.screen == "page" and subject is not None else page.title


def _get_top(app: WalletProgram) -> Screen[Any]:
    return [screen for screen in app.screen_stack if not screen.is_modal][-1]


def get_stage(app: WalletProgram) -> Widget | None:
    """Return the page on top, or else the visible view."""
    top = _get_top(app)
    return app.get_view() if top is app.screen_stack[0] else top


def is_stage_ready(app: WalletProgram) -> bool:
    """Return whether the page or view has its widgets, so that it can be asked what they show."""
    stage = get_stage(app)
    return not isinstance(stage, Phased) or stage.is_ready


def name_screen(app: WalletProgram) -> str:
    """Return the name of the view or page that the user sees; empty if a caption can't be shown there."""
    top = _get_top(app)
    if top is app.screen_stack[0]:
        return app.get_view_name()
    where = f"{type(top).__module__}:{type(top).__name__}".partition(".terminal.")[2]
    return next((name for name, page in PAGES.items() if page.where == where), "")


def find_location(app: WalletProgram) -> Location:
    """Return where the user is, and with which account. One that plays no part isn't given away."""
    location = find_selection(app)
    account = app.shown_account
    if account is None:
        return location
    if location.screen not in OF_ACCOUNT and not app.payments.compute_account(account.address, 1).payments:
        return location
    return put_account(location, account)


def put_account(location: Location, account: WalletAccount) -> Location:
    """Return a location with an account's address and name, and nothing else of it."""
    return replace(location, account=write_subject(Entity("address", account.address)), label=account.label)


def find_selection(app: WalletProgram) -> Location:
    """Return the screen that the user sees, and what is selected there."""
    screen = name_screen(app)
    if not screen or not is_stage_ready(app):
        return Location(screen)
    stage = get_stage(app)
    if isinstance(stage, Choosing):
        return replace(stage.get_location(), screen=screen)
    if PAGES[screen].kinds and isinstance(stage, RunScreen):
        return Location(screen, write_subject(stage.get_focused_entity()))
    return Location(screen)


def _exists(session: Session, subject: Entity) -> bool:
    """Return whether the run has an entity at the cursor."""
    from app.views.explorer.pages import LISTS

    world = session.simulation.world
    at_us = session.cursor_us
    records = world.history.records
    match subject.kind:
        case "block":
            return get_block(world, subject.key, at_us) is not None
        case "transaction":
            return find_submission(world, subject.key, at_us) is not None
        case "address":
            return len(subject.key) == ADDRESS_BYTES
        case "node":
            return bool(0 <= subject.key < world.node_count)
        case "event":
            return bool(0 <= subject.key < len(records) and records[subject.key].time_us <= at_us)
    return subject.key in LISTS


def can_show(app: WalletProgram, location: Location) -> bool:
    """Return whether the program has a location's screen, and the run has what a page is about."""
    page = PAGES.get(location.screen)
    if page is None:
        return bool(location.screen) and app.get_view(location.screen) is not None
    subject = read_subject(location)
    return not page.kinds or (subject is not None and subject.kind in page.kinds and _exists(app.run_shown, subject))


async def show_location(app: WalletProgram, location: Location) -> None:
    """Go to a location's screen and make its selection. If there is no such screen, stay."""
    if not can_show(app, location):
        return
    page = PAGES.get(location.screen)
    _choose_account(app, location)
    now = find_selection(app)
    if now.screen != location.screen or (page is not None and page.kinds and now.subject != location.subject):
        with app.batch_update():  # the audience doesn't see what lies between two pages
            await _close_pages(app)
            await _open(app, location)
    stage = get_stage(app)
    if isinstance(stage, Choosing) and name_screen(app) == location.screen and app.life_cycle.phase is Phase.READY:
        app.show()  # lists are filled before a line is chosen
        stage.show_location(location)
        app.show()


def _choose_account(app: WalletProgram, location: Location) -> None:
    """Select the author's account on a screen about it, if the wallet has it. Otherwise, it is ``authors_account``."""
    account = read_account(location) if location.screen in OF_ACCOUNT else None
    addresses = [own.address for own in app.wallets.accounts]
    if account is not None and account.address in addresses:
        app.wallets.chosen = addresses.index(account.address)


async def _close_pages(app: WalletProgram) -> None:
    """Return to the home screen, without the jump in time that leaving a payment's page makes."""
    from app.terminal.timeline.follow import FollowPage

    while len(app.screen_stack) > 1:
        if isinstance(app.screen, FollowPage):
            app.screen.is_from_start = False
        await app.pop_screen()


async def _open(app: WalletProgram, location: Location) -> None:
    page = PAGES.get(location.screen)
    subject = read_subject(location)
    if page is None:
        app.action_go(location.screen)
    elif page.open is None:
        app.action_page(page.where)
    elif subject is not None:
        page.open(app, subject)
    await AwaitMount(app.screen, [app.screen])
