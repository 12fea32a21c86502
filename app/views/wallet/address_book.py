"""The address book: one address per name, in an unencrypted file next to the wallets."""

from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Final, NamedTuple

from tinydb.table import Document

from app.base.storage.accounts import check_label
from app.base.storage.database import FileKind, Notice, change_database, log_notice, read_entries
from chain.errors import InvalidInput
from chain.units import Address
from chain.wallet.address import decode_address, encode_address

CONTACTS: Final = FileKind("contacts", format=1, begins_anew=True)
CONTACTS_FILE: Final = "contacts.json"
MAX_CONTACTS: Final = 500
_TABLE: Final = "contacts"


class Contact(NamedTuple):
    """An entry in the address book."""

    label: str
    address: Address


class AddressBook:
    """The user's contacts, shared by all wallets."""

    def __init__(self, path: Path, on_notice: Notice = log_notice) -> None:
        self._path = path
        self._on_notice = on_notice
        self.contacts: tuple[Contact, ...] = ()
        self.reload()

    def reload(self) -> None:
        """Reload the file. Reports contacts that cannot be read, and continues without them."""

        def read(document: Document) -> Contact:
            return Contact(check_label(document["label"]), decode_address(document["address"]))

        contacts = read_entries(
            self._path,
            kind=CONTACTS,
            table=_TABLE,
            what="contacts in the address book",
            read=read,
            on_notice=self._on_notice,
        )
        self.contacts = tuple(sorted(contacts, key=lambda contact: contact.label.lower()))

    def add(self, label: str, address: str) -> Contact:
        """Add a contact, or change its address. Raises InvalidAddress, InvalidInput, StorageError."""
        contact = Contact(address=decode_address(address), label=check_label(label))
        if len(self.contacts) >= MAX_CONTACTS:
            raise InvalidInput("address book", f"{len(self.contacts)} names", f"at most {MAX_CONTACTS}")
        self._change((contact.label,), (contact,))
        return contact

    def name_all(self, labels: Mapping[Address, str]) -> None:
        """Replace all names of these addresses in one write. Raises InvalidInput, StorageError."""
        named = [Contact(check_label(label), address) for address, label in labels.items()]
        self._change({contact.label for contact in self.contacts if contact.address in labels}, named)

    def check_room(self, addresses: Collection[Address]) -> None:
        """Check that new addresses stay within the limit. Raises InvalidInput."""
        new = len(set(addresses) - {contact.address for contact in self.contacts})
        if new and len(self.contacts) + new > MAX_CONTACTS:
            raise InvalidInput("address book", f"{len(self.contacts)} names plus {new} new", f"at most {MAX_CONTACTS}")

    def remove(self, label: str) -> None:
        """Delete a contact. Raises StorageError."""
        self._change((label,), ())

    def _change(self, forgotten: Collection[str], added: Collection[Contact]) -> None:
        with change_database(self._path, CONTACTS, on_notice=self._on_notice) as database:
            table = database.table(_TABLE)
            table.remove(doc_ids=[document.doc_id for document in table if document.get("label") in forgotten])
            table.insert_multiple(
                {"label": contact.label, "address": encode_address(contact.address)} for contact in added
            )
        self.reload()
