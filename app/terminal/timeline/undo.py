"""The command that undoes a payment, by branching to just before its signature."""

from typing import Final

from app.base.entities import Entity
from app.run.address_holders import Holders
from app.run.futures.undoing import (
    ONLY_HERE,
    Undoing,
    find_latest_signed,
    find_undoing,
    list_left_behind,
    name_undone_payment,
)
from app.run.names import name_run
from app.terminal.shell.forms import Dialog, Form, Refused
from app.terminal.shell.keys_in_force import describe_way, find_target
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.units import Hash

FOLLOWING: Final = "This terminal is following another program. Only that program can branch the run."
IN_LESSON: Final = (
    "You can't undo payments in a lesson, because its steps and marks depend on them. Retry the step instead."
)
NOT_SIGNED: Final = "You can only undo payments that were sent manually, not simulated ones."
NO_PAYMENT: Final = "You haven't sent any payments in this run."
COMPUTING: Final = "This future is still being computed. Try again in a moment."
NOTICE_S: Final = 15.0


def plan_undoing(app: WalletProgram, item: Entity | None) -> Undoing:
    """Return how to undo the selected transaction, or else the user's latest. Raises Refused with the reason."""
    session = app.run_shown
    if app.is_following:
        raise Refused(FOLLOWING)
    if session.is_lesson:
        raise Refused(IN_LESSON)
    if session.catch_up_us is not None:  # it lacks some of its commands until then
        raise Refused(COMPUTING)
    if item is not None:
        transaction: Hash | None = Hash(item.key)
    else:
        transaction = find_latest_signed(session, frozenset(app.own_addresses))
    if transaction is None:
        raise Refused(NO_PAYMENT)
    if (undoing := find_undoing(session, transaction)) is None:
        raise Refused(NOT_SIGNED)
    return undoing


async def undo_selected(app: WalletProgram) -> None:
    """Undo a payment. If anything else would stay behind, ask first."""
    session = app.run_shown
    undoing = plan_undoing(app, find_target(app.screen, "thing.undo"))
    holders = get_holders(app, app.world)
    payment = name_undone_payment(undoing, holders)
    gives_up_name = session.is_served and session.class_name  # the class takes it along
    left = "the run with the payment" if gives_up_name else f"“{name_run(session)}”"
    if lines := list_left_behind(session, undoing, len(app.payments.get_scheduled()), holders):
        listed = "\n".join(f"• {line}" for line in lines)
        lead = f"This rewinds the run to before {payment}. These will also be left out:\n\n{listed}\n\n"
        lead += f"Everything is kept in {left}, and you can return there at any time."
        if not await app.push_screen_wait(Dialog(Form("Undo this payment?", lead, button="Undo"))):
            return
    if session is not app.session:  # a class has moved on meanwhile
        return
    for screen in app.screen_stack:
        if isinstance(screen, RunScreen):
            screen.release_clock()
    app.action_go(app.get_view_name())  # the payment's pages have nothing more to show
    public = Holders(app.world, name_code=app.contract_lookup.name_code)  # an audience sees the future's name
    if await app.branch_before(undoing.kept, f"without {name_undone_payment(undoing, public)}"):
        way = describe_way(app, "run.futures")
        text = f"In this future, {payment} was never signed. Press {way} to return to {left}. {ONLY_HERE}"
        app.show_notice(text, lasts_s=NOTICE_S)
