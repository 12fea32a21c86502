"""The address book: one address per name, in an unencrypted file next to the wallets."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final, NamedTuple

from tinydb.table import Document

from app.base.storage.accounts import LABEL_LIMIT, check_label, read_label
from app.base.storage.database import FileKind, Notice, change_database, log_notice, read_entries
from chain.errors import ChainroomError, InvalidInput
from chain.units import Address
from chain.wallet.address import decode_address, encode_address

CONTACTS: Final = FileKind("contacts", format=1, begins_anew=True)
CONTACTS_FILE: Final = "contacts.json"
MAX_CONTACTS: Final = 500
_TABLE: Final = "contacts"


class Contact(NamedTuple):
    """An entry in the address book. Its label and its address together identify it."""

    label: str
    address: Address


class NameTaken(ChainroomError):
    """Another contact already has the name."""

    def __init__(self, contact: Contact) -> None:
        self.contact = contact
        super().__init__(f"You already have a contact called “{contact.label}”.")


class AddressBook:
    """The user's contacts, shared by all wallets."""

    def __init__(self, path: Path, on_notice: Notice = log_notice) -> None:
        self._path = path
        self._on_notice = on_notice
        self.contacts: tuple[Contact, ...] = ()
        self.is_whole = True
        """Whether the file was read without a problem. Otherwise, it may have further names."""
        self.reload()

    def reload(self) -> None:
        """Reload the file. Reports contacts that cannot be read, and continues without them."""
        problems: list[str] = []
        contacts = read_entries(
            self._path,
            kind=CONTACTS,
            table=_TABLE,
            what="contacts in the address book",
            read=_read,
            on_notice=problems.append,
        )
        self.is_whole = not problems
        for problem in problems:
            self._on_notice(problem)
        self.contacts = tuple(sorted(contacts, key=lambda contact: contact.label.lower()))

    def add(
        self, label: str, address: str, replaced: Collection[Contact] = (), *, ignores_case: bool = False
    ) -> Contact:
        """Add a contact, in place of those that the user has edited or agreed to replace.

        With ``ignores_case``, a new name is also taken if another one differs only in its capitals.
        Raises NameTaken, InvalidAddress, InvalidInput, StorageError, and ChainroomError if one of those has changed.
        """
        contact = Contact(address=decode_address(address), label=check_label(label))
        with self._change() as contacts:
            for old in replaced:
                _remove(contacts, old)
            for other in contacts:
                if other.label == contact.label and other != contact:
                    raise NameTaken(other)
            if ignores_case and all(old.label != contact.label for old in (*replaced, *contacts)):
                for other in contacts:
                    if other.label.casefold() == contact.label.casefold():
                        raise NameTaken(other)
            if len(contacts) >= MAX_CONTACTS:
                sentence = f"An address book can hold at most {MAX_CONTACTS} names."
                raise InvalidInput(
                    "address book", f"{len(contacts)} names", f"at most {MAX_CONTACTS}", sentence=sentence
                )
            contacts.append(contact)
        return contact

    def name_all(self, labels: Mapping[Address, str]) -> None:
        """Replace all names of these addresses. A taken name gets a number. Raises InvalidInput, StorageError."""
        with self._change() as contacts:
            contacts[:] = [contact for contact in contacts if contact.address not in labels]
            for address, label in labels.items():
                contacts.append(Contact(find_free_label(check_label(label), contacts), address))

    def check_room(self, addresses: Collection[Address]) -> None:
        """Check that new addresses stay within the limit. Raises InvalidInput."""
        new = len(set(addresses) - {contact.address for contact in self.contacts})
        if new and len(self.contacts) + new > MAX_CONTACTS:
            sentence = f"An address book can hold at most {MAX_CONTACTS} names."
            raise InvalidInput(
                "address book",
                f"{len(self.contacts)} names plus {new} new",
                f"at most {MAX_CONTACTS}",
                sentence=sentence,
            )

    def remove(self, contact: Contact) -> None:
        """Delete a contact. Raises StorageError, and ChainroomError if it has changed."""
        with self._change() as contacts:
            _remove(contacts, contact)

    @contextmanager
    def _change(self) -> Iterator[list[Contact]]:
        """Yield the stored contacts to be edited under the file's lock. Entries that cannot be read are kept."""
        try:
            with change_database(self._path, CONTACTS, on_notice=self._on_notice) as database:
                table = database.table(_TABLE)
                stored = dict[int, Contact]()
                for document in table:
                    with suppress(ChainroomError, KeyError, TypeError, ValueError, AttributeError):
                        stored[document.doc_id] = _read(document)
                contacts = list(dict.fromkeys(stored.values()))
                yield contacts
                table.remove(doc_ids=[number for number, contact in stored.items() if contact not in contacts])
                table.insert_multiple(_write(contact) for contact in contacts if contact not in stored.values())
        finally:
            self.reload()


def find_free_label(label: str, contacts: Collection[Contact]) -> str:
    """Return an unused label: ``Omar``, then ``Omar (2)``."""
    taken = {contact.label for contact in contacts}
    number = 1
    candidate = label
    while candidate in taken:
        number += 1
        tail = f" ({number})"
        candidate = label[: LABEL_LIMIT - len(tail)].rstrip() + tail
    return candidate


def _remove(contacts: list[Contact], contact: Contact) -> None:
    if contact not in contacts:
        raise ChainroomError(f"Another program has edited or deleted “{contact.label}”. Nothing was changed.")
    contacts.remove(contact)


def _read(document: Document) -> Contact:
    return Contact(read_label(document["label"]), decode_address(document["address"]))


def _write(contact: Contact) -> dict[str, str]:
    return {"label": contact.label, "address": encode_address(contact.address)}
