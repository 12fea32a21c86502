"""A paper backup as plain text: the recovery phrase, and each account with its derivation path or its policy.

By default the sheet has numbered blanks, to fill in the words by hand. Files and copies never contain the words.
"""

import re
from collections.abc import Sequence
from typing import Final

from app.base.commands import name_key
from app.base.formatting import format_clock
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from chain.ledger.multisig import Policy
from chain.units import MILLISECOND
from chain.wallet.derivation import DEFAULT_PRESET, get_path
from chain.wallet.secret import Secret

WIDTH: Final = 66
WORD_LINES: Final = 24
"""Blanks on a locked wallet's sheet, as the file doesn't reveal the number of words."""
UNTIL: Final = "until "
"""Begins the line with the time of a lock."""
NEEDS_BACKUP: Final = "Your recovery phrase alone won't restore this account, so make a new paper backup."
NOT_RESTORED: Final = "To restore multisig and time-locked accounts, follow your paper backup."
_BLANK: Final = "________________"


def build_paper(
    name: str, accounts: Sequence[WalletAccount], phrase: Secret[str] | None = None, has_passphrase: bool | None = None
) -> Secret[str]:
    """Return the sheet, with the words if a phrase is given. ``has_passphrase`` is None while the wallet is locked."""
    rule = "-" * WIDTH
    lines = [f"chainroom wallet: {clean(name, 40)}", rule, *_build_words(phrase), ""]
    if has_passphrase is None:
        lines.append("passphrase (extra word), if you have one:  " + _BLANK)
    elif has_passphrase:
        lines.append("passphrase: there is one; without it, these words open a different wallet")
    else:
        lines.append("passphrase: none")
    lines += [rule, "accounts (not secret)"]
    for account in accounts:
        lines.append(f"  {clean(account.label, 40)}  ·  {account.path or describe_kind(account)}")
        lines.append(f"    {account.address_text}")
        if account.policy is not None:
            lines += _build_policy(account.policy, accounts)
    lines += [
        rule,
        "Anyone with these words can take your coins. Keep this sheet in a safe",
        "place. Don't photograph it or store it in a file.",
        f"To restore, start chainroom, open the Wallet page and press {name_key('wallet.restore')}.",
    ]
    if any(account.policy for account in accounts):
        lines += [
            "For a time lock or a multisig account, choose New multisig account in",
            "the menu, and replace the form's text with the lines below the",
            "account's address. If an account that signs for it is missing, press",
            f"{name_key('wallet.add')} to add accounts until its address appears.",
        ]
    return Secret("\n".join(lines) + "\n")


def _build_policy(policy: Policy, accounts: Sequence[WalletAccount]) -> list[str]:
    """Return all that an address depends on, as the form for a multisig account takes it."""
    labels = {account.public_key: account.label for account in accounts}
    lines = [f"    {policy.threshold} of these must sign"]
    for key in policy.public_keys:
        if key in labels:
            lines.append(f"    # the key of {clean(labels[key], 40)}:")
        lines.append(f"  {key.hex()}")  # as wide as the sheet
    if policy.not_before_us:
        lines.append(f"    {UNTIL}{format_clock(policy.not_before_us)}{policy.not_before_us % MILLISECOND:03d}")
    return lines


def describe_unrestored(accounts: Sequence[WalletAccount]) -> str:
    """Name the accounts whose coins the phrase alone doesn't lead back to, in a sentence; empty if there are none."""
    usual = {get_path(number, preset) for number in range(len(accounts)) for preset in (DEFAULT_PRESET, "ethereum")}
    lost = [account for account in accounts if not account.is_watch_only and account.path not in usual]
    names = ", ".join(f"“{clean(account.label, 40)}”" for account in lost)
    return names and f"The phrase alone doesn't restore {names}: you also need the paper backup or the key file."


def names_passphrase(text: str) -> bool:
    """Return whether a printed backup says that its wallet has a passphrase."""
    return re.search(r"^[^\S\n]*passphrase([^\S\n]{2}|:\s+there\sis)", text, re.MULTILINE | re.IGNORECASE) is not None


def _build_words(phrase: Secret[str] | None) -> list[str]:
    words = [_BLANK] * WORD_LINES if phrase is None else phrase.reveal().split()
    rows = -(-len(words) // 3)
    return [
        "".join(f"{index + 1:>2}. {words[index]:<19}" for index in range(row, len(words), rows)).rstrip()
        for row in range(rows)
    ]


def describe_kind(account: WalletAccount) -> str:
    """Describe an account without a derivation path: multisig, time-locked or watch-only."""
    if account.policy is None:
        return "watch-only: its key is elsewhere"
    keys = len(account.policy.public_keys)
    is_locked = account.policy.not_before_us > 0
    return "time lock" if is_locked and keys == 1 else f"{account.policy.threshold} of {keys} keys must sign"
