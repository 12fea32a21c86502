"""A paper backup as plain text: accounts, derivation paths, and the recovery phrase.

By default the sheet has numbered blanks, to fill in the words by hand. Files and copies never contain the words.
"""

import re
from collections.abc import Sequence
from typing import Final

from app.base.commands import name_key
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from chain.wallet.secret import Secret

WIDTH: Final = 66
WORD_LINES: Final = 24
"""Blanks on a locked wallet's sheet, as the file doesn't reveal the number of words."""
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
        lines.append("passphrase: there is one; without it, these words open another wallet")
    else:
        lines.append("passphrase: none")
    lines += [rule, "accounts (not secret)"]
    for account in accounts:
        lines.append(f"  {clean(account.label, 40)}  ·  {account.path or describe_kind(account)}")
        lines.append(f"    {account.address_text}")
    lines += [
        rule,
        "Anyone with these words can take the coins. Keep this sheet in a safe",
        "place. Don't photograph it or store it in a file.",
        f"To restore, start chainroom, open the Wallet page and press {name_key('wallet.restore')}.",
    ]
    return Secret("\n".join(lines) + "\n")


def names_passphrase(text: str) -> bool:
    """Return whether a printed backup says that its wallet has a passphrase."""
    return re.search("^passphrase(  |: there is)", text, re.MULTILINE) is not None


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
