"""Whom an account can pay by name, and what a typed recipient means.

A recipient is an address, a payment link, or the name of a contact, an account, a simulated user or a named node, or
else the whole name of a deployed contract.
"""

import unicodedata
from collections import Counter, defaultdict
from collections.abc import Sequence
from contextlib import suppress
from difflib import get_close_matches
from typing import NamedTuple

from textual.await_complete import AwaitComplete

from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.text import clean, find_invisible
from app.run.address_holders import Holder, Holders, write_address
from app.run.contracts.names import is_whole_name, suggesting_first
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.views.wallet.wallet import Wallets, build_holder_elsewhere, get_kind
from chain.errors import ChainroomError
from chain.ledger.parameters import LedgerParameters
from chain.names import fold_name
from chain.units import Address
from chain.wallet.address import decode_address, is_address
from chain.wallet.payment_link import is_link, parse_link


class Recipient(NamedTuple):
    """A known recipient."""

    name: str
    kind: str
    address: Address
    wallet: str = ""
    """The name of the wallet that has this account, if that is not the open one."""


def list_recipients(app: WalletProgram, holders: Holders, account: WalletAccount) -> tuple[Recipient, ...]:
    """Return recipients that can be paid by name, participants first.

    A name that the user has given to several recipients means none of them. The sender is no recipient.
    """
    wallets = app.wallets
    mine = [Recipient(contact.label, "address book", contact.address) for contact in wallets.contacts]
    mine += [Recipient(other.label, get_kind(other), other.address) for other in wallets.accounts if other != account]
    known = {account.address, *(recipient.address for recipient in mine)}
    nodes = {Holder(name, "miner") for name in app.world.setup.node_names.names.values()}
    people = [
        Recipient(holders.name_payee(holder), holder.kind, address)
        for address, holder in holders.search("", 200)
        if (holder.kind in ("participant", "person") or holder in nodes) and address not in known
    ]
    address_counts = Counter(name for name, _ in {(recipient.name, recipient.address) for recipient in mine})
    shared = {name for name, count in address_counts.items() if count > 1}
    found = dict[str, Recipient]()
    taken = {name.casefold() for name in shared}
    taken_by_others = set[str]()
    for recipient in sorted((*mine, *people), key=lambda other: other.address not in holders.participants):
        name = recipient.name
        is_own = recipient.address in known  # only the user's own labels may differ just in their capitals
        if name in found or name in shared or name.casefold() in (taken_by_others if is_own else taken):
            name = f"{name} ({holders.shorten(recipient.address)})"
        found[name] = recipient._replace(name=name)
        taken.add(name.casefold())
        if not is_own:
            taken_by_others.add(name.casefold())
    listed = tuple(found.values())
    return (*listed, *_list_elsewhere(wallets, holders, listed))


def _list_elsewhere(wallets: Wallets, holders: Holders, listed: Sequence[Recipient]) -> list[Recipient]:
    """Return the accounts of the other wallets, under names that can't mean anybody else."""
    reserved = [fold_name(name) for name in (*(other.name for other in listed), *holders.labels.values())]
    offered = {(other.name, other.address) for other in listed}
    accounts = wallets.list_accounts_elsewhere()
    addresses = defaultdict[str, set[Address]](set)
    for account, _ in accounts:
        addresses[fold_name(account.label)].add(account.address)
    found = dict[str, Recipient]()
    for account, wallet_name in accounts:
        if (account.label, account.address) in offered:
            continue
        offered.add((account.label, account.address))
        holder = build_holder_elsewhere(account, wallet_name)
        label = fold_name(account.label)
        is_taken = any(name.startswith(label) for name in reserved)  # the form completes the beginning of a name
        is_ambiguous = is_taken or len(addresses[label]) > 1 or is_address(account.label)
        name = holder.name if is_ambiguous else account.label
        if fold_name(name) in (*reserved, *found):
            name = f"{name} ({holders.shorten(account.address)})"
        found[fold_name(name)] = Recipient(name, holder.kind, account.address, wallet_name)
    return list(found.values())


class RecipientDialog(ChoiceDialog):
    """Selects a contact, an account of the user, or a simulated user; returns a Recipient."""

    def __init__(self, recipients: Sequence[Recipient], ledger: LedgerParameters) -> None:
        lines = [
            Choice(
                str(index),
                recipient.name,
                f"{recipient.kind:<16}{write_address(recipient.address, ledger)[:14]}…  {recipient.wallet}".rstrip(),
            )
            for index, recipient in enumerate(recipients)
        ]
        super().__init__("Select a recipient", lines, hint="type part of a name")
        self._recipients = recipients

    def dismiss(self, result: object = None) -> AwaitComplete:
        """Return the selected Recipient."""
        return super().dismiss(self._recipients[int(result)] if isinstance(result, str) else None)


class Recipients:
    """Reads and writes the recipients of one form."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app
        self.listed: tuple[Recipient, ...] = ()
        self.sender: WalletAccount | None = None

    @property
    def sender_name(self) -> str:
        return "" if self.sender is None else clean(self.sender.label, 16)

    def find(self, text: str) -> Recipient | None:
        """Return the recipient with exactly this name, or else the only one whose name differs just in case."""
        name = text.strip()
        matches = [recipient for recipient in self.listed if recipient.name.casefold() == name.casefold()]
        if len(matches) > 1 or (self.sender is not None and name == self.sender.label):
            matches = [recipient for recipient in matches if recipient.name == name]
        return matches[0] if matches else None

    def find_contract(self, text: str) -> Recipient | None:
        """Return the deployed contract with this whole name."""
        with suppress(ChainroomError):
            if address := self._read_contract(text) if is_whole_name(text) else self._find_bundled(text):
                return Recipient(text, "contract", address)
        return None

    def _find_bundled(self, text: str) -> Address | None:
        """Return the scenario's contract with this name, unless the text may be the beginning of a recipient's."""
        if not text or any(fold_name(other.name).startswith(fold_name(text)) for other in self.listed):
            return None
        return get_holders(self._app, self._app.world).contracts.find_bundled(text)

    def _read_contract(self, text: str) -> Address | None:
        """Raises ChainroomError if the text is only a part of a contract's name."""
        return get_holders(self._app, self._app.world).contracts.find(text, is_whole=True)

    def read(self, text: str, key: str = "↓") -> tuple[Address, str]:
        """Resolve a name or an address to both. Raises ChainroomError, with the key that lists the names."""
        try:
            return self._resolve(text, key)
        except ChainroomError:
            index = find_invisible(text)
            if index is None:
                raise
        name = f"U+{ord(text[index]):04X} {unicodedata.name(text[index], 'control character').lower()}"
        raise ChainroomError(f"Character {index + 1} is invisible: {name}. Delete it.")

    def _resolve(self, text: str, key: str) -> tuple[Address, str]:
        known = self.find(text)
        if known is not None:
            return known.address, known.name
        if is_link(text):  # typed: enter or tab fills in the rest
            recipient = parse_link(text, self._app.ledger.decimals).recipient
            return recipient, self.get_name(recipient)
        if self._is_sender(text):
            raise ChainroomError(f"{self.sender_name} is the sender. {self._advise_on_sender(text, key)}")
        if contract := self._read_contract(text) if is_whole_name(text) else self._find_bundled(text):
            return contract, text
        if not is_address(text):
            names = {recipient.name.casefold(): recipient.name for recipient in self.listed}
            near = [other.name for other in self.listed if fold_name(other.name).startswith(fold_name(text))]
            if len(near) > 1:
                choices = ", ".join(near[:3]) + (" …" if len(near) > 3 else ".")
                advice = f"Press {key} to choose"  # first, since a narrow form cuts the end
                raise ChainroomError(f"'{clean(text, 20)}' matches {len(near)} names. {advice}: {choices}")
            if not near:
                near = [names[match] for match in get_close_matches(text.casefold(), names)]
                with suggesting_first(near):
                    self._read_contract(text)  # its error has the whole name
            advice = "See the Contracts screen." if is_whole_name(text) else f"Press {key} for a list."
            hint = f"Did you mean {', '.join(near)}?" if near else advice
            raise ChainroomError(f"There is no recipient '{clean(text, 20)}'. {hint}")
        address = decode_address(text)
        return address, self.get_name(address)

    def read_holder(self, text: str) -> Address:
        """Resolve an address or a name, except that of a contract. Raises ChainroomError."""
        if self.find(text) is None and self.find_contract(text):
            raise ChainroomError("This is the name of a contract.")
        return self.read(text)[0]

    def _advise_on_sender(self, name: str, key: str) -> str:
        """Suggest another wallet's account of the same name, since every wallet begins with the same one."""
        namesakes = [
            other.name
            for other in self.listed
            if other.wallet and fold_name(other.name).startswith(fold_name(f"{name.strip()} ("))
        ]
        if not namesakes:
            return "To pay this account, switch to another one first."
        more = f" Press {key} for a list." if len(namesakes) > 1 else ""
        return f"Did you mean {namesakes[0]}?{more}"

    def _is_sender(self, name: str) -> bool:
        return self.sender is not None and fold_name(name) == fold_name(self.sender.label)

    def get_name(self, address: Address) -> str:
        """Return the name of an address, or an empty string."""
        return next((recipient.name for recipient in self.listed if recipient.address == address), "")

    def write(self, recipient: Recipient) -> str:
        """Return a text that selects a recipient, even if the names have changed since it was listed."""
        if recipient in self.listed:
            return recipient.name
        return self.get_name(recipient.address) or write_address(recipient.address, self._app.ledger)

    def find_completion(self, typed: str) -> str | None:
        """Return the only name that begins with a text; None if the text is already a name, or fits several."""
        text = fold_name(typed)
        if not text or self.find(typed) is not None or self._is_sender(text) or self.find_contract(typed):
            return None
        begun = [recipient for recipient in self.listed if fold_name(recipient.name).startswith(text)]
        begun = [recipient for recipient in begun if not recipient.wallet] or begun  # other wallets come last
        # nobody means "Ana (simulated)"
        names = [recipient.name for recipient in begun if recipient.kind != "person" or recipient.name[-1] != ")"]
        names = [name for name in names if fold_name(name) == text] or names
        return names[0] if len(names) == 1 else None
