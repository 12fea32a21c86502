"""``chainroom wallet``: shared functions and the table of its commands."""

import math
from functools import partial
from typing import TYPE_CHECKING, Any

import click

from app.base.storage.accounts import WalletAccount, write_policy
from app.base.storage.installation import name_command
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_settings_file, get_wallet_file
from app.base.storage.settings import Settings
from app.base.storage.wallet_files import choose_path, find_wallet, list_quietly, name_for_command, name_wallet
from app.cli.base import note
from app.cli.root import cli

if TYPE_CHECKING:
    from app.views.wallet.wallet import Wallets

_WALLET = "chainroom.wallet"
_KEYSTORE = "chainroom.keystore"
LIMIT_BYTES = 4 * 1024 * 1024
"""Maximum size of a message, a payment to sign, or a list of payments."""
COMMANDS = {
    "create": ("wallet.keys", "Create a wallet."),
    "restore": ("wallet.keys", "Restore a wallet from its recovery phrase."),
    "list": ("wallet.accounts", "List the accounts."),
    "wallets": ("wallet.accounts", "List the wallets; select, rename or delete one."),
    "account": ("wallet.accounts", "Rename, hide or show an account."),
    "password": ("wallet.keys", "Change the password."),
    "paper": ("wallet.keys", "Print a paper backup."),
    "labels": ("wallet.accounts", "Export or import labels (BIP-329)."),
    "history": ("wallet.payments", "Show the payments of an account in a saved run."),
    "link": ("wallet.accounts", "Create a payment link or QR code."),
    "multisig": ("wallet.multisig", "Use multisig and time-locked accounts."),
    "addresses": ("wallet.keys", "Show the recovery phrase's addresses on real blockchains."),
    "address": ("wallet.accounts", "Show an address, or add an account."),
    "balance": ("wallet.payments", "Show account balances in a saved run."),
    "send": ("wallet.payments", "Send coins in a saved run."),
    "sign": ("wallet.accounts", "Sign a message."),
    "verify": ("wallet.accounts", "Verify a signed message."),
    "export": ("wallet.keys", "Copy the encrypted wallet, or show its recovery phrase."),
    "import": ("wallet.keys", "Import a wallet, or watch an address."),
}


@cli.group("wallet", table=COMMANDS)
@click.option(
    "--wallet", "name", metavar="NAME", envvar="CHAINROOM_WALLET", help="Wallet to use [default: the selected one]"
)
@click.pass_context
def wallet(ctx: click.Context, name: str | None) -> None:
    """Create and use wallets.

    A wallet is an encrypted file in your data directory (CHAINROOM_HOME). Passwords and recovery phrases are never
    arguments. Enter them at a prompt, or read them from standard input or a file.
    """
    ctx.meta[_WALLET] = name


def select_keystore() -> Keystore:
    """Return the wallet given by ``--wallet``, or the selected one. It doesn't lock itself. Raises InvalidInput."""
    first = Keystore(get_wallet_file(), auto_lock_s=math.inf, on_notice=note)
    entries = list_quietly(first.path.parent)
    name = _get_meta().get(_WALLET)
    path = find_wallet(entries, name).path if name else choose_path(first.path.parent, open_settings())
    return first.at(path, next((entry.first_address for entry in entries if entry.path == path), None))


def open_keystore(*, must_exist: bool = False) -> Keystore:
    """Select the wallet once for the whole command, and name it if there are several. Raises InvalidInput.

    With ``must_exist``, raises MissingFile, StorageError, so that nobody enters a password for a missing wallet.
    """
    meta = _get_meta()
    if _KEYSTORE not in meta:
        meta[_KEYSTORE] = select_keystore()
        announce(meta[_KEYSTORE], "Using")
    keystore: Keystore = meta[_KEYSTORE]
    if must_exist:
        keystore.get_accounts()
    return keystore


def _get_meta() -> dict[str, Any]:
    ctx = click.get_current_context(silent=True)
    return {} if ctx is None else ctx.meta


def name_among_several(keystore: Keystore) -> str:
    """Return a wallet's listed name; empty if it is the only wallet."""
    entries = list_quietly(keystore.path.parent)
    names = (name_wallet(entries, entry) for entry in entries if entry.path == keystore.path)
    return next(names, "") if len(entries) > 1 else ""


def announce(keystore: Keystore, verb: str) -> None:
    """Name the wallet if there are several. This goes to standard error, because scripts read standard output."""
    if name := name_among_several(keystore):
        note(f"{verb} the wallet “{name}”.")


def suggest_command(keystore: Keystore, *words: str) -> str:
    """Return a command that applies to this wallet, whichever one is selected."""
    entries = list_quietly(keystore.path.parent)
    entry = next((entry for entry in entries if entry.path == keystore.path), None)
    if entry is not None and (len(entries) > 1 or _get_meta().get(_WALLET)):
        return name_command("wallet", "--wallet", name_for_command(entries, entry), *words)
    return name_command("wallet", *words)


def _drop_default(ctx: click.Context, _: click.Parameter, text: str) -> str | None:
    """Return None for the default account, so that it is never compared with labels."""
    return None if ctx.get_parameter_source("account") is click.core.ParameterSource.DEFAULT else text


account_option = partial(click.option, "--account", default="0", show_default=True, callback=_drop_default)


def find_account(keystore: Keystore, text: str | None) -> WalletAccount:
    """Resolve a typed account, by default the first. Raises InvalidInput, StorageError."""
    return keystore.get_account(0 if text is None else text)


def open_settings() -> Settings:
    """Return the user's settings."""
    return Settings(get_settings_file(), note)


def open_wallets(*, must_exist: bool = False) -> Wallets:
    """Return the wallet with its address book and labels. With ``must_exist``, raises MissingFile, StorageError."""
    from app.views.wallet.wallet import Wallets  # imports the engine

    return Wallets(open_keystore(must_exist=must_exist), note, settings=open_settings())


def get_fields(account: WalletAccount) -> dict[str, object]:
    """Return an account's fields for JSON output."""
    return {
        "number": account.number,
        "label": account.label,
        "address": account.address_text,
        "path": account.path,
        "public_key": account.public_key.hex() if account.public_key else None,
        "watch_only": account.is_watch_only,
        "hidden": account.is_hidden,
        "policy": None if account.policy is None else write_policy(account.policy),
    }


def name_account(account: WalletAccount) -> str:
    """Return an account's number, label and address."""
    return f"account {account.number}  {account.label}  {account.address_text}"
