"""The wallet's group in the menu. Each item is a Textual action: a page's function, or an action of the wallet view."""

from typing import Final

from app.base.models import Choice


def _call(name: str) -> str:
    return f"app.page('{name}')"


PAYING: Final = "Receive and pay"
GROUPS: Final[dict[str, tuple[Choice, ...]]] = {
    PAYING: (
        Choice(
            _call("views.wallet.accounts:show_qr"),
            "Request a payment",
            "show your address, a payment link and a QR code",
        ),
        Choice("note_contact(True)", "Add a contact", "save a name in the address book"),
        Choice("pay_many", "Pay several at once", "pay everyone in one all-or-nothing transaction"),
        Choice("pay_later", "Pay later", "schedule the payment that you have entered"),
        Choice(
            _call("wallet_dialogs.pay:list_scheduled"), "Scheduled payments", "view or cancel your scheduled payments"
        ),
        Choice(
            _call("wallet_dialogs.pay:open_proposal"),
            "Partially signed payment",
            "open, sign or send a multisig payment",
        ),
    ),
    "History": (
        Choice("filter", "Search history", "find payments by state, name, memo or amount"),
        Choice("label", "Label", "add a note that stays on this computer"),
        Choice(
            "export_csv",
            "Export the payments",
            "save your payments as CSV for a spreadsheet",
            more="export history, bank statement accounting",
        ),
    ),
    "Tokens": (
        Choice(
            "app.page('views.contracts.approvals:show_approvals')",
            "Approvals",
            "see who can spend your tokens, or revoke an approval",
            more="allowance permission spender",
        ),
    ),
    "Accounts": (
        Choice(
            _call("views.wallet.accounts:add_account"),
            "New account",
            "derive an account from your phrase, or watch an address",
        ),
        Choice(_call("views.wallet.accounts:rename_account"), "Rename this account"),
        Choice(
            _call("views.wallet.accounts:hide_account"), "Hide this account", "a hidden account keeps its coins and key"
        ),
        Choice(_call("views.wallet.accounts:unhide_account"), "Show a hidden account"),
        Choice(
            _call("views.wallet.accounts:add_shared"),
            "New multisig account",
            "create an account that needs m of n keys to sign",
            more="shared together joint",
        ),
        Choice(
            _call("views.wallet.accounts:show_key"),
            "Show the public key",
            "share it to set up a multisig account with others",
        ),
        Choice(
            _call("views.wallet.accounts:add_locked"),
            "New time-locked account",
            "lock coins so that they can't be spent before a set time",
        ),
    ),
    "Messages": (
        Choice(_call("views.wallet.accounts:sign_text"), "Sign a message", "prove that this account is yours"),
        Choice(_call("views.wallet.accounts:verify_text"), "Verify a signed message", "check who signed a message"),
    ),
    "Wallets": (
        Choice(
            _call("views.wallet.accounts:get_coins"),
            "Get coins",
            "get 100 simulated coins from the faucet",
            more="free money",
        ),
        Choice(_call("wallet_dialogs.manage:switch_wallet"), "Switch to another wallet"),
        Choice(
            _call("wallet_dialogs.manage:make_wallet"),
            "Make a wallet",
            "create a wallet with a new recovery phrase",
            more="create key seed",
        ),
        Choice(
            _call("wallet_dialogs.manage:restore_wallet"),
            "Restore a wallet",
            "restore a wallet from its recovery phrase",
        ),
        Choice(
            _call("wallet_dialogs.manage:show_addresses"),
            "Addresses on real chains",
            "see your phrase's addresses on Bitcoin, Ethereum and other chains",
        ),
        Choice(_call("wallet_dialogs.manage:rename_wallet"), "Rename this wallet"),
        Choice(
            _call("wallet_dialogs.manage:delete_wallet"), "Delete this wallet", "you will need a backup to restore it"
        ),
    ),
    "Safety": (
        Choice(
            _call("wallet_dialogs.manage:show_paper"),
            "Backup on paper",
            "get a sheet for writing down your recovery phrase",
        ),
        Choice(_call("wallet_dialogs.manage:export_key_file"), "Copy the key file", "the copy stays encrypted"),
        Choice(
            _call("wallet_dialogs.manage:import_key_file"),
            "Restore from a key file",
            "add the file as a separate wallet",
        ),
        Choice(_call("wallet_dialogs.manage:change_password"), "Change the password"),
        Choice(
            _call("wallet_dialogs.manage:set_auto_lock"),
            "Auto-lock",
            "choose how soon the wallet locks when it is idle",
        ),
        Choice(
            _call("wallet_dialogs.manage:save_labels"),
            "Export labels",
            "save your account, address and transaction labels in BIP-329 format",
        ),
        Choice(
            _call("wallet_dialogs.manage:read_labels"), "Import labels", "load labels from another wallet or computer"
        ),
    ),
}
LIKE_COMMANDS: Final = {
    "Request a payment": "wallet.qr",
    "Pay several at once": "wallet.many",
    "Pay later": "wallet.many",
    "Get coins": "wallet.faucet",
}
"""Entries that can't be done whenever these commands can't, as in a replay."""
WITHOUT_ACCOUNT: Final = ("Messages", "Wallets", "Safety")
"""The groups that also work without an account."""
FREQUENT: Final = ("Send coins", "Follow the payment", "Request a payment", "Add a contact", "Get coins", "New account")
"""The entries that stand above the groups. Both must fit in 24 rows."""
FIRST_STEPS: Final = ("Get coins", "Make a wallet", "Restore a wallet")
"""Those entries while there is no account."""
