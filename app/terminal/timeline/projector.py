"""The presenter's side of ``chainroom watch``: what the projector is to show, and what it can't."""

from typing import TYPE_CHECKING, Final, cast

from app.base.models import ProjectorView
from app.terminal.timeline.locations import PAGES, find_selection, put_account
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.locations import Location, read_location
from app.timeline.projection import Projection
from app.timeline.slides import count_reached, list_slides

if TYPE_CHECKING:
    from app.terminal.views.lab.lab import LabView

FOLLOWS: Final = ProjectorView("The projector follows, except for selections and tabs.")
NO_PAGE: Final = ProjectorView("The projector can't show this page.", is_warning=True)
NO_DIALOG: Final = ProjectorView("The projector can't show this dialog.", is_warning=True)
NO_RESULT: Final = ProjectorView("The projector can't show this experiment or its result.", is_warning=True)


def build_projection(app: WalletProgram) -> Projection:
    """Return what the projector is to show."""
    account = app.shown_account
    return Projection(_find_page(app), Location() if account is None else put_account(Location(), account))


def describe_projector(app: WalletProgram) -> ProjectorView:
    """Return whether the audience sees the presenter's screen."""
    page = _find_page(app)
    if not page.screen:
        return NO_PAGE
    if page.screen == "lab" and cast("LabView", app.get_view()).shows_own_result:
        return NO_RESULT
    return NO_DIALOG if app.screen.is_modal else FOLLOWS


def _find_page(app: WalletProgram) -> Location:
    """Return the view on screen, or the page if the current caption was written on it."""
    if all(screen.is_modal for screen in app.screen_stack[1:]):
        return Location(app.get_view_name())
    session = app.run_shown
    slides = list_slides(session)
    begun = count_reached(session, slides) + session.is_on_way
    captioned = read_location(slides[begun - 1]) if begun else Location()
    shown = find_selection(app)
    if shown.screen not in PAGES or shown.screen != captioned.screen:
        return Location()
    if not PAGES[shown.screen].kinds:  # it is about the whole run
        return Location(shown.screen)
    return Location(shown.screen, shown.subject) if shown.subject == captioned.subject else Location()
