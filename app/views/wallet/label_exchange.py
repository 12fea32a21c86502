"""Import and export a wallet's labels in BIP-329 format.

==============  ===========================================================================
BIP-329 label   imported as
==============  ===========================================================================
own address     account name (``addr`` with the address, ``pubkey`` with the key)
other address   contact in the address book
``tx``          transaction label
anything else   kept in ``labels.json`` and exported again
==============  ===========================================================================
"""

import unicodedata
from typing import NamedTuple

from app.base.formatting import plural
from app.base.storage.accounts import JOINERS, LABEL_LIMIT, STRAY_JOINER, WalletAccount
from app.base.storage.errors import StorageError
from app.views.wallet.labels import LabelProblem, Record, format_labels, parse_labels
from app.views.wallet.wallet import Wallets
from chain.errors import InvalidAddress, InvalidInput, describe_error
from chain.units import Address
from chain.wallet.address import decode_address, encode_address, is_address


class Imported(NamedTuple):
    """The result of an import."""

    accounts: int
    addresses: int
    transactions: int
    kept: int
    """Records that this program doesn't use, kept for the next export."""
    problems: tuple[LabelProblem, ...]

    def describe(self) -> str:
        """Return a summary."""
        text = (
            f"Labelled {plural(self.accounts, 'account')}, {plural(self.addresses, 'address', 'addresses')} and "
            f"{plural(self.transactions, 'transaction')}, and kept {plural(self.kept, 'other label')}."
        )
        if not self.problems:
            return text
        first, *others = self.problems
        locations = ", ".join(problem.where for problem in others)
        text += f" {plural(len(self.problems), 'line')} had problems. The first was {first}"
        return f"{text}; also {locations}" if others else text


def export_labels(wallets: Wallets) -> str:
    """Return all labels: accounts, contacts, transactions, and unused records from imports."""
    records: list[Record] = []
    for account in wallets.get_all():
        records.append({"type": "addr", "ref": account.address_text, "label": account.label})
        if account.public_key is not None:
            records.append({"type": "pubkey", "ref": account.public_key.hex(), "label": account.label})
    own = {account.address for account in wallets.get_all()}
    records += [
        {"type": "addr", "ref": encode_address(contact.address), "label": contact.label}
        for contact in wallets.contacts
        if contact.address not in own
    ]
    return format_labels([*records, *wallets.labels.records])


def import_labels(wallets: Wallets, text: str) -> Imported:
    """Import labels, all or none. Raises InvalidInput if there are too many, StorageError."""
    reading = parse_labels(text)
    if reading.problems and not reading.records:
        raise StorageError(
            f"No BIP-329 labels were found. Electrum's own format is not supported. {reading.problems[0]}"
        )
    own = {account.address_text: account for account in wallets.get_all()}
    own |= {account.public_key.hex(): account for account in wallets.get_all() if account.public_key is not None}
    accounts: dict[WalletAccount, str] = {}
    addresses: dict[Address, str] = {}
    kept: list[Record] = []
    problems = list(reading.problems)
    for record in reading.records:
        label = make_label(str(record.get("label", "")))
        ref = str(record["ref"]).strip()
        if not label or record["type"] not in ("addr", "pubkey"):
            kept.append(record)
        elif ref.lower() in own:
            accounts[own[ref.lower()]] = label
        else:
            try:
                addresses[decode_address(ref)] = label
            except InvalidAddress as error:
                kept.append(record)
                if record["type"] == "addr" and is_address(ref):  # not one of another blockchain
                    problems.append(LabelProblem(f"'{label}'", f"kept, but not as a contact: {describe_error(error)}"))
    wallets.address_book.check_room(addresses)
    wallets.labels.add(kept)
    wallets.address_book.name_all(addresses)
    renamed = len(accounts)
    for account, label in accounts.items():
        try:
            if account.label != label:
                wallets.keystore.rename_account(account, label)
        except InvalidInput as error:
            renamed -= 1
            problems.append(LabelProblem(f"account {account.number}", describe_error(error)))
    wallets.reload()
    transactions = sum(record["type"] == "tx" and len(str(record["ref"])) == 64 for record in kept)
    return Imported(
        accounts=renamed,
        addresses=len(addresses),
        transactions=transactions,
        kept=len(kept) - transactions,
        problems=tuple(problems),
    )


def make_label(text: str) -> str:
    """Turn any text into a valid label by removing what labels don't allow; may return an empty string."""
    kept = "".join(
        " " if unicodedata.category(letter) in ("Zs", "Zl", "Zp", "Cc") else letter
        for letter in text
        if letter in JOINERS or unicodedata.category(letter) not in ("Cf", "Cs", "Co", "Cn")
    )
    return STRAY_JOINER.sub("", " ".join(kept.split())[:LABEL_LIMIT]).strip()
