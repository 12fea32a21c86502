"""The presenter's side of ``chainroom watch``: what the projector is to show, and what it can't.

The presenter reads that it follows only on the screens that are listed here. Any other gets a warning.
"""

import re
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.entities import Entity
from app.terminal.timeline.locations import PAGES, can_show, find_selection, get_stage, name_screen, put_account
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.internals import render_screen
from app.timeline.locations import OVERVIEW, Location, read_location, write_subject
from app.timeline.projection import Projection
from app.timeline.slides import count_reached, list_slides

FOLLOWS: Final = "The projector follows, except for selections and tabs."
NO_CONTACTS: Final = "The projector follows, but shows your contacts as addresses."
NO_PAGE: Final = "The projector can't show this page."
NO_DIALOG: Final = "The projector can't show this dialog."
NO_RESULT: Final = "The projector can't show this experiment or its result."
NO_NODE: Final = "The projector doesn't follow your choice of node."
LEAST_LETTERS: Final = 3
"""How much of a shortened name must be left to recognize it."""

MIRRORED: Final = {
    "network": "",
    "chain": "",
    "wallet": "The projector can't show this search.",
    "mempool": "",
    "contracts": "",
    "lab": NO_RESULT,
    "analytics": "The projector can't show your weights.",
    "page": "",
    "node": "",
    "proof": NO_RESULT,
    "tamper": NO_RESULT,
    "follow": "",
    "debugger": "",
    "consensus": "",
    "diagram": "",
    "mining": "",
    "access": "",
    "portfolio": "",
}
"""The views, and the pages with a caption. One with a warning has ``shows_own_result``, which says when it applies."""


class Setting(NamedTuple):
    """A part of a screen's location that is more than a selection. The projector has that of the caption."""

    field: str
    warning: str


SETTINGS: Final = {
    "network": Setting("layout", "The projector shows another layout."),
    "mempool": Setting("subject", NO_NODE),
    "analytics": Setting("viewer", NO_NODE),
    "consensus": Setting("viewer", NO_NODE),
    "tamper": Setting("viewer", "The projector shows another node's copy."),
    "debugger": Setting("row", "The projector shows another step."),
}


def build_projection(app: WalletProgram) -> Projection:
    """Return what the projector is to show."""
    account = app.shown_account
    wallet = Location() if account is None else put_account(Location(), account)
    return Projection(_find_page(app), wallet, is_overview=shows_overview(app))


def shows_overview(app: WalletProgram) -> bool:
    """Return whether Chain's overview is on screen."""
    return name_screen(app) == OVERVIEW.screen and find_selection(app).panel == OVERVIEW.panel


def describe_projector(app: WalletProgram) -> str:
    """Return whether the audience sees the presenter's screen: ``FOLLOWS``, or a warning."""
    if difference := _find_difference(app):
        return difference
    if app.screen.is_modal:
        return NO_DIALOG
    return NO_CONTACTS if _shows_contact(app) else FOLLOWS


def _shows_contact(app: WalletProgram) -> bool:
    """Return whether a contact's name is on screen. Any widget may show one, so this reads what is painted."""
    if not app.wallets.contacts:
        return False
    rows = [strip.text for strip in render_screen(app.screen)]
    text = "\n".join(row for row in rows if FOLLOWS not in row and NO_CONTACTS not in row)
    names = [contact.label for contact in app.wallets.contacts if contact.label[:LEAST_LETTERS].rstrip() in text]
    shortened = [f"{name[:end].rstrip()}…" for name in names for end in range(LEAST_LETTERS, len(name))]
    return any(re.search(rf"(?<!\w){re.escape(name)}(?!\w)", text) for name in (*names, *shortened) if name in text)


def _find_difference(app: WalletProgram) -> str:
    """Return the warning about the screen below any dialogs; empty if the projector shows the same."""
    stage = get_stage(app)
    if app.is_in_lesson:
        return "" if stage is not None and stage.has_class("-lesson") and app.describe_lesson() else NO_PAGE
    page = _find_page(app)
    if page.screen not in MIRRORED:
        return NO_PAGE
    if MIRRORED[page.screen] and getattr(stage, "shows_own_result", True):
        return MIRRORED[page.screen]
    setting = SETTINGS.get(page.screen)
    if setting and getattr(page, setting.field) != getattr(find_selection(app), setting.field):
        return setting.warning
    return ""


def _find_page(app: WalletProgram) -> Location:
    """Return the view on screen, or the page if the current caption was written on it, with its setting."""
    screen = name_screen(app)
    if screen not in PAGES and screen not in SETTINGS:
        return Location(screen)
    session = app.run_shown
    slides = list_slides(session)
    begun = slides[: count_reached(session, slides) + session.is_on_way]
    if screen not in PAGES:
        field = SETTINGS[screen].field
        layout: str = session.simulation.scenario.view.layout  # type: ignore[attr-defined]  # built from a scenario
        first = Location(screen, write_subject(Entity("node", 0)), layout=layout)
        shown = (found for found in (*map(read_location, reversed(begun)), first) if found.screen == screen)
        value = next(getattr(found, field) for found in shown if getattr(found, field) != "")
        return replace(Location(screen), **{field: value})
    captioned = read_location(begun[-1]) if begun else Location()
    if screen != captioned.screen:
        return Location()
    page = Location(screen)
    if PAGES[screen].kinds:  # otherwise it is about the whole run
        page = Location(screen, captioned.subject)
        if find_selection(app).subject != page.subject or not can_show(app, page):
            return Location()
    setting = SETTINGS.get(screen)
    return page if setting is None else replace(page, **{setting.field: getattr(captioned, setting.field)})
