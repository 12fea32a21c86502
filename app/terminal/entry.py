"""Shows what an opened link names (app/course/homework/links.py): a view, the payment form or a transaction."""

import asyncio
from typing import Final

from app.base.entities import Entity
from app.terminal.main_screen import MainScreen
from app.terminal.wallet_dialogs.program import WalletProgram

PAY: Final = "pay"
"""Entry that begins a payment."""
POLL_INTERVAL_S: Final = 0.05
"""Interval between looks whether the run has reached the link's moment."""


async def show_entry(app: WalletProgram, home: MainScreen) -> None:
    """Show the application's entry once the run has reached its moment, unless the user has gone elsewhere."""
    before = app.get_view_name()
    while app.entry and app.run_shown.catch_up_us is not None:
        await asyncio.sleep(POLL_INTERVAL_S)
    view = "wallet" if app.entry == PAY else app.entry
    records = app.world.transactions.records if view else []
    found = next((record.id for record in records if record.id.hex() == view), None)
    if view and home.get_view(view) is None:
        await home.mount_views(view)
    if app.get_view_name() != before:
        pass
    elif found is not None:
        app.open_entity(Entity("transaction", found))
    elif app.entry == PAY:
        _provide_coins(app)
        await app.run_action("send")
    elif view:
        app.action_go(view)
    app.entry = ""


def _provide_coins(app: WalletProgram) -> None:
    """Ask the faucet for an account that has no coins in this run, such as one that was made during a lesson."""
    account = app.wallets.account
    if account is None or app.payments.find_hindrance(account):  # a new account gets its coins by itself
        return
    balance = app.payments.compute_account(account.address).balance
    if not (balance.confirmed or balance.incoming):
        app.attempt(lambda: app.payments.request_coins(account.address))
