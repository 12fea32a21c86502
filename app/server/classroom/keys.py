"""The keys of participants without a wallet, and how a class takes them to another computer.

A key derives from the server's secret and the name that its owner joined with, so saves hold none. An exported class
holds its keys under a password. After an import, they are in ``class-keys.json``, encrypted under the secret there.
"""

import json
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from itertools import chain, count
from pathlib import Path
from typing import Final

from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

from app.base.storage import encryption
from app.base.storage.database import FileKind, Notice, change_database, get_document, read_entries
from app.base.storage.errors import DamagedFile, WrongPassword
from app.base.storage.passwords import check_password
from app.base.storage.paths import get_home
from app.base.storage.save_names import NAME_LIMIT, check_lasting_name
from app.base.storage.saves import CLASS_TABLE, SaveDocument, Saves, open_save_file
from app.run.classes.record import ClassRecord
from app.run.saves.saved_classes import find_network, find_run
from app.run.saves.states import list_states, read_run
from app.run.saves.transfer import Edit, export_save, import_tables
from app.server.authentication import Authenticator
from chain.replay import read
from chain.simulation.commands import TakeNode
from chain.simulation.signer import Signer
from chain.wallet.mnemonic import NO_PASSPHRASE
from chain.wallet.secret import Secret

KEYS: Final = FileKind("list of class keys", format=1, begins_anew=True)
FILE_NAME: Final = "class-keys.json"
OTHER_SECRET: Final = (
    "The data directory has vanished, and now has another server.key. "
    "Once this server stops, its links end, and students who join again get new accounts."
)
_TABLE: Final = "keys"
_RUNS: Final = ("network", "lesson")
"""The present runs of a class, which an export has unless they are its own run. Their saves' names end in this."""


class ClassKeys:
    """The keys that this computer has."""

    def __init__(self, access: Authenticator, on_notice: Notice) -> None:
        self._access = access
        self._on_notice = on_notice
        self._path = get_home() / FILE_NAME
        self._box = SecretBox(access.derive("class keys"))
        self._addresses: dict[str, bytes] = {}
        """Those of the derived keys, by name. The teacher's page checks all of them every second."""
        self._imported: dict[bytes, bytes] = {}
        for box in read_entries(
            self._path,
            kind=KEYS,
            table=_TABLE,
            what="keys",
            read=lambda row: bytes.fromhex(row["box"]),
            on_notice=on_notice,
        ):
            with suppress(CryptoError):  # server.key has been replaced since
                key = self._box.decrypt(box)
                self._imported[Signer(key).address] = key

    def derive(self, name: str) -> bytes:
        """Return the key of someone who joins on this computer."""
        return self._access.derive(f"key {name}")

    def find(self, name: str, address: bytes) -> bytes | None:
        """Return the key of an address, whose owner first joined with this name, or None."""
        key = self.derive(name)
        if name not in self._addresses:
            self._addresses[name] = Signer(key).address
        return key if self._addresses[name] == address else self._imported.get(address)

    def add(self, keys: Iterable[bytes]) -> None:
        """Store keys from another computer. Raises StorageError."""
        with change_database(self._path, KEYS, on_notice=self._on_notice) as database:
            for key in keys:
                address = Signer(key).address
                if address not in self._imported:
                    database.table(_TABLE).insert(self._build_row(key))
                    self._imported[address] = key

    def restore(self) -> None:
        """Write the secret and the imported keys again, after the data directory has vanished. Raises StorageError."""
        if not self._access.restore_secret():
            self._on_notice(OTHER_SECRET)
        elif self._imported and not self._path.exists():
            with change_database(self._path, KEYS, on_notice=self._on_notice) as database:
                database.table(_TABLE).insert_multiple([*map(self._build_row, self._imported.values())])

    def _build_row(self, key: bytes) -> dict[str, str]:
        return {"box": bytes(self._box.encrypt(key)).hex()}

    def remove(self, addresses: Collection[bytes]) -> None:
        """Delete the stored keys of these addresses, also from the file's backup. Raises StorageError."""
        if self._imported.keys().isdisjoint(addresses):
            return
        with change_database(self._path, KEYS, on_notice=self._on_notice, forget_previous=True) as database:
            table = database.table(_TABLE)
            for row in table.all():
                with suppress(CryptoError, KeyError, TypeError, ValueError):
                    if Signer(self._box.decrypt(bytes.fromhex(row["box"]))).address in addresses:
                        table.remove(doc_ids=[row.doc_id])


def find_other_runs(saves: Saves, name: str, record: ClassRecord) -> dict[str, SaveDocument]:
    """Return the present runs of a class that go into an export beside one of its saves."""
    states = list_states(saves)
    present = zip(_RUNS, (find_network(states, record), find_run(states, record, record.lesson)), strict=True)
    name = saves.get_entry(name).name
    return {part: state.document for part, state in present if state is not None and state.entry.name != name}


def export_class(
    saves: Saves,
    name: str,
    target: Path,
    record: ClassRecord,
    keys: ClassKeys,
    password: Secret[str],
    *,
    overwrite: bool,
    edit: Edit | None = None,
) -> tuple[Path, int]:
    """Write a save to a file, with the record, the present runs and the keys of its class.

    Return the file and the number of keys. Raises StorageError.
    """
    check_password(password)
    name = saves.get_entry(name).name
    runs = find_other_runs(saves, name, record)
    if edit is not None:
        runs = {part: edit(document) for part, document in runs.items()}
    documents = [read_run(saves, name), *runs.values()]
    people = {(owner.name, owner.address) for document in documents for owner in _list_owners(document)}
    people.update((student.key_name, student.address) for student in record.students)
    texts = sorted({key.hex() for person in people if (key := keys.find(*person)) is not None})
    vault = encryption.close_box(Secret(json.dumps(texts)), NO_PASSPHRASE, password, encryption.MODERATE)
    more = {CLASS_TABLE: {"1": {"keys": vault, **runs}}}
    return export_save(saves, name, target, record, overwrite=overwrite, more=more, edit=edit), len(texts)


def import_class(
    saves: Saves, source: Path, name: str | None, keys: ClassKeys, password: Secret[str], *, overwrite: bool
) -> str:
    """Import a file of ``export_class``, and return the name of its save. Raises StorageError, InvalidReplay."""
    database = open_save_file(source)
    content = get_document(database, CLASS_TABLE) or {}
    runs = {part: content[part] for part in _RUNS if content.get(part) is not None}
    for document in runs.values():
        read(document)
    carried = _open_keys(content.get("keys"), password, source)
    name = saves.choose_name(source) if name is None else check_lasting_name(name)
    keys.add(carried)  # first, so that the class is never here without them
    import_tables(saves, database, source, name, overwrite=overwrite)
    for part, document in runs.items():
        stem = f"{name[: NAME_LIMIT - len(part) - 5].rstrip()} {part}"
        names = chain([stem], (f"{stem} {number}" for number in count(2)))
        saves.write(next(filter(saves.is_free, names)), document)
    return name


def _open_keys(vault: object, password: Secret[str], source: Path) -> list[bytes]:
    """Decrypt the keys of an exported class. Raises WrongPassword, DamagedFile, StorageError."""
    damaged = DamagedFile("the keys of its class are damaged", source)
    if not isinstance(vault, Mapping):
        raise damaged
    try:
        text, _ = encryption.open_box(vault, password, source)
        keys = [bytes.fromhex(key) for key in json.loads(text.reveal())]
    except WrongPassword:
        raise WrongPassword("this is not the password that the class was exported with", source) from None
    except DamagedFile, KeyError, TypeError, ValueError:
        raise damaged from None
    if any(len(key) != SecretBox.KEY_SIZE for key in keys):
        raise damaged
    return keys


def _list_owners(document: SaveDocument) -> list[TakeNode]:
    return [entry.command for entry in read(document).commands if isinstance(entry.command, TakeNode)]
