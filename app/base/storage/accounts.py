"""Public account data in a wallet file, readable without the password.

There are three kinds of account: derived from the wallet's recovery phrase (with a path), watch-only (just an address),
and multisig (with a policy, whose keys may belong to several wallets).
"""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final, NamedTuple

from tinydb import TinyDB

from app.base.storage.errors import DamagedFile, ExistingFile
from chain.characters import is_storable
from chain.errors import ChainroomError, InvalidInput, format_value
from chain.ledger.multisig import Policy, build_policy
from chain.units import Address
from chain.wallet.address import compute_address, decode_address, encode_address, encode_ethereum_address
from chain.wallet.derivation import DerivedKey, check_path, is_ethereum_path, normalize_path

LABEL_LIMIT: Final = 40
JOINERS: Final = "\u200c\u200d"
"""Invisible characters that the spelling of Persian, Hindi and other languages needs."""
STRAY_JOINER: Final = re.compile(rf"(?<![^\0-\x7f\s{JOINERS}])[{JOINERS}]|[{JOINERS}](?![^\0-\x7f\s{JOINERS}])")
"""A joiner outside such a word, which could only make two different names look the same."""


class WalletAccount(NamedTuple):
    """Public data of a wallet account."""

    number: int
    """Counts from 0 in order of creation. Numbers are never reused."""
    label: str
    address: Address
    path: str | None
    """Derivation path, or None if the wallet has no key for the account."""
    public_key: bytes | None
    """Ed25519 public key, or None for watch-only, multisig and Ethereum accounts."""
    is_hidden: bool = False
    """Whether the user has hidden the account from lists."""
    policy: Policy | None = None
    """Required signatures and earliest spending time of a multisig account; None for other accounts."""

    @property
    def is_watch_only(self) -> bool:
        """Whether only the address is known, so the wallet cannot pay from the account."""
        return self.path is None and self.policy is None

    @property
    def is_ethereum(self) -> bool:
        """Whether the account signs transactions in Ethereum's format."""
        return self.path is not None and is_ethereum_path(self.path)

    @property
    def authority(self) -> bytes | Policy | None:
        """The sender's authority in the account's transactions; None for watch-only accounts."""
        return self.address if self.is_ethereum else self.policy or self.public_key

    @property
    def address_text(self) -> str:
        """The address in its text form."""
        return encode_ethereum_address(self.address) if self.is_ethereum else encode_address(self.address)


def check_label(label: str) -> str:
    """Return a new label, stripped of whitespace. Raises InvalidInput if it is empty, too long or not printable."""
    return _check_label(label, str.isprintable)


def read_label(label: str) -> str:
    """Like ``check_label``, for one that a Python with a later Unicode may have stored."""
    return _check_label(label, is_storable)


def _check_label(label: str, is_allowed: Callable[[str], bool]) -> str:
    label = label.strip()
    visible = label if STRAY_JOINER.search(label) else re.sub(f"[{JOINERS}]", "", label)
    if not 1 <= len(label) <= LABEL_LIMIT or not is_allowed(visible):
        phrase = f"1 to {LABEL_LIMIT} printable characters long"
        raise InvalidInput("label", label, f"1 to {LABEL_LIMIT} printable characters", phrase=phrase)
    return label


def add_account(
    database: TinyDB, label: str, address: Address, key: DerivedKey | None = None, policy: Policy | None = None
) -> WalletAccount:
    """Store an account with a key, a policy or neither (watch-only). Raises InvalidInput, ExistingFile.

    One with a key or a policy takes the place and the number of the account that only watched its address.
    """
    accounts = read_accounts(database, Path())
    known = next((account for account in accounts if account.address == address), None)
    check_label_is_free(label, [account for account in accounts if account is not known])
    if known is not None and not (known.is_watch_only and (key or policy)):
        raise ExistingFile(f"{known.address_text} is already account {known.number} ({known.label}).")
    document: dict[str, Any] = {
        "label": label,
        "address": encode_address(address),
        "path": key.path if key else None,
        "public_key": key.public_key.hex() if key and key.public_key else None,
    }
    if policy is not None:
        document["policy"] = write_policy(policy)
    table = database.table("accounts")
    if known is None:
        return _read_account(table.insert(document) - 1, document)
    table.update(document | {"hidden": False}, doc_ids=[known.number + 1])
    return _read_account(known.number, document)


def _match_accounts(accounts: list[WalletAccount], text: str) -> list[WalletAccount]:
    """Return the accounts that have a typed number, label or address."""
    return [
        account
        for account in accounts
        if text.strip() in (str(account.number), account.label, account.address_text, account.address_text.lower())
    ]


def pick_account(accounts: list[WalletAccount], name: str | int) -> WalletAccount:
    """Return the only account that a typed text matches. An integer never matches a label. Raises InvalidInput."""
    if isinstance(name, int):
        matches = [account for account in accounts if account.number == name]
    else:
        matches = _match_accounts(accounts, name)
    if not matches:
        names = [f"{account.number} ({account.label})" for account in accounts]
        # With several accounts, the usual wording offers the closest one.
        sentence = (
            f"There is no account '{format_value(name)}'. The only account is {names[0]}." if len(names) == 1 else ""
        )
        raise InvalidInput("account", name, choices=names, sentence=sentence)
    if len({account.address for account in matches}) > 1:
        choices = " or ".join(f"{account.address_text} ({account.number}, {account.label})" for account in matches)
        sentence = f"Several accounts match '{format_value(name)}'. Enter the address instead: {choices}."
        raise InvalidInput("account", name, "unambiguous", sentence=sentence)
    return matches[0]


def check_label_is_free(label: str, accounts: list[WalletAccount]) -> None:
    """Check that no other account has the label. Raises InvalidInput."""
    if any(account.label == label for account in accounts):
        sentence = f"Another account is already called '{format_value(label)}'. Choose another label."
        raise InvalidInput("label", label, "one that no other account has", sentence=sentence)


def read_accounts(database: TinyDB, where: Path) -> list[WalletAccount]:
    """Return the accounts by number. Raises DamagedFile naming the damaged account."""
    accounts = []
    for document in database.table("accounts"):
        try:
            accounts.append(_read_account(document.doc_id - 1, document))
        except KeyError, TypeError, ValueError, AttributeError, ChainroomError:
            raise DamagedFile(f"account {document.doc_id - 1} is damaged", where) from None
    return sorted(accounts, key=lambda account: account.number)


def _read_account(number: int, document: Any) -> WalletAccount:
    address = decode_address(document["address"])
    label = read_label(document["label"])
    is_hidden = bool(document.get("hidden", False))
    if "policy" in document:
        policy = read_policy(document["policy"])
        if policy.address != address:
            raise ValueError("the address is not the policy's")
        return WalletAccount(
            number=number, label=label, address=address, path=None, public_key=None, is_hidden=is_hidden, policy=policy
        )
    if document["path"] is None:
        return WalletAccount(
            number=number, label=label, address=address, path=None, public_key=None, is_hidden=is_hidden
        )
    check_path(document["path"])
    path = normalize_path(document["path"])  # up to 0.15.0, it was stored as typed
    if is_ethereum_path(path):
        return WalletAccount(
            number=number, label=label, address=address, path=path, public_key=None, is_hidden=is_hidden
        )
    public_key = bytes.fromhex(document["public_key"])
    if compute_address(public_key) != address:
        raise ValueError("the address is not the key's")
    return WalletAccount(
        number=number, label=label, address=address, path=path, public_key=public_key, is_hidden=is_hidden
    )


def write_policy(policy: Policy) -> dict[str, object]:
    """Return a policy as a JSON object."""
    keys = [key.hex() for key in policy.public_keys]
    return {"threshold": policy.threshold, "public_keys": keys, "not_before_us": policy.not_before_us}


def read_policy(document: Any) -> Policy:
    """Parse a policy from a JSON object. Raises InvalidInput, InvalidTransaction."""
    try:
        keys = tuple(bytes.fromhex(key) for key in document["public_keys"])
        threshold = document["threshold"]
        not_before_us = document.get("not_before_us", 0)
    except KeyError, TypeError, ValueError, AttributeError:
        phrase = "a table with threshold, public_keys in hexadecimal and not_before_us"
        raise InvalidInput(
            "policy", document, "threshold, public_keys in hexadecimal and not_before_us", phrase=phrase
        ) from None
    if type(threshold) is not int or type(not_before_us) is not int:
        raise InvalidInput("policy", document, "whole numbers for threshold and not_before_us")
    return build_policy(threshold, keys, not_before_us)
