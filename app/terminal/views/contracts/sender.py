"""Chooses the account that calls a contract. It is the wallet's selected account, so all screens agree."""

from typing import Final

from app.base.formatting import format_coins
from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from app.run.address_holders import Holders
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.wallet_dialogs.dialogs import AccountDialog
from app.terminal.wallet_dialogs.manage import unlock
from app.terminal.wallet_dialogs.program import WalletProgram

NEW: Final = "new"


async def choose_sender(app: WalletProgram, holders: Holders) -> None:
    """Select an account or add one. If it has no coins for fees, the faucet sends some. Raises ChainroomError."""
    wallets = app.wallets
    accounts = {str(account.number): account for account in wallets.accounts}
    is_stored = wallets.exists and wallets.throwaway is None
    choices = [
        *(Choice(key, clean(account.label, 40), _describe(app, account, holders)) for key, account in accounts.items()),
        Choice(NEW, "new account" if is_stored else "new throwaway account", "with coins from the faucet"),
    ]
    before = wallets.account
    key = await app.push_screen_wait(ChoiceDialog("Call from", choices, str(before.number) if before else NEW))
    if key is None:
        return
    if key != NEW:
        wallets.reload(accounts[key].number)
    elif not is_stored:
        wallets.add_throwaway()
    elif await unlock(app, "Unlock the wallet to derive a new account."):
        await app.push_screen_wait(AccountDialog(wallets))
    account = wallets.account
    is_cancelled = key == NEW and account == before
    if account is not None and not is_cancelled:
        fund(app, account)


def fund(app: WalletProgram, account: WalletAccount) -> bool:
    """Ask the faucet if an account has no coins for fees, and return whether it was asked. Raises ChainroomError."""
    if needs_coins := _needs_coins(app, account):
        app.payments.request_coins(account.address)
    return needs_coins


def _needs_coins(app: WalletProgram, account: WalletAccount) -> bool:
    """Return whether an account could pay for calls but for its empty balance."""
    balance = app.payments.compute_account(account.address).balance
    return not (balance.confirmed or balance.incoming or app.payments.find_hindrance(account))


def _describe(app: WalletProgram, account: WalletAccount, holders: Holders) -> str:
    balance = app.payments.compute_account(account.address).balance
    coins = format_coins(balance.confirmed, app.ledger, 2)
    note = " · the faucet will send coins" if _needs_coins(app, account) else ""
    return f"{holders.shorten(account.address)}  {coins}{note}"
