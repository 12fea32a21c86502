"""Add files from an import or from another tab to the user's, without replacing any.

Wallets and saved runs get a free name. Lists, such as the address book, get the entries that they lack. Any other file,
and any list that can't be added completely, is kept beside the user's own. Throwaway accounts come only from
another tab, never from an import.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from itertools import count
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from typing import Final

from app.base.commands import name_key
from app.base.formatting import plural
from app.base.storage.accounts import LABEL_LIMIT
from app.base.storage.archives import UnreadableArchive, read_archive, unwrap
from app.base.storage.atomic import make_directory, write_new, write_whole
from app.base.storage.database import (
    backup_of,
    change_database,
    get_document,
    get_free_name,
    put_document,
    read_database,
)
from app.base.storage.errors import StorageError
from app.base.storage.file_names import has_suffix, remove_suffix
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_home, get_saves, get_settings_file, get_wallet_file
from app.base.storage.save_names import LAST, NAME_LIMIT, SUFFIX, keep_name
from app.base.storage.saves import RECORD_NAME, Saves
from app.base.storage.settings import SETTINGS, SETTINGS_FILE, Settings
from app.base.storage.throwaway_file import THROWAWAY_FILE, ThrowawayFile, is_throwaway_file, parse_phrases
from app.base.storage.wallet_files import FIRST_FILE, MAX_WALLETS, choose_path, get_free_path, list_wallets
from app.course.history import SavedAttempt, read_attempts
from app.run.contracts import own_contracts
from app.run.saves.journal import take_abandoned
from app.run.saves.last_run import keep_killed, set_last_aside
from app.run.saves.transfer import separate_last
from app.run.tag import holds_lesson
from app.tab.export import EXPORT_NAME
from app.tab.progress import describe_progress
from app.views.wallet import labels
from app.views.wallet.address_book import CONTACTS_FILE, AddressBook
from app.views.wallet.scheduled_payments import SCHEDULE_FILE, Schedule
from chain.errors import ChainroomError, describe_error
from chain.wallet.address import encode_address

POSITION_FILE: Final = "place"
"""File with the view or transaction on the screen, to which the visitor comes back."""
LIMIT_BYTES: Final = 64 << 20
"""Maximum size of an archive's files."""
NO_PROGRESS: Final = "No progress was loaded."
_WALLETS: Final = (FIRST_FILE, *(f"wallet-{number}.json" for number in range(2, MAX_WALLETS + 1)))
_LAST_RUN: Final = f"saves/{LAST}.json"
_SETTINGS: Final = "settings.json"
_BACKUP: Final = ".bak"
_LISTS: Final = {
    CONTACTS_FILE: "contacts",
    labels.LABELS_FILE: "labels",
    SCHEDULE_FILE: "scheduled payments",
    own_contracts.FILE: "contracts",
    _SETTINGS: "settings",
}
_OWN_FOLDERS: Final = {"saves/": ("run", ".json"), "lessons/": ("lesson", ".toml"), "themes/": ("theme", ".toml")}
"""What each folder holds, and the suffix of those files."""


def read_export(content: bytes) -> Mapping[str, bytes]:
    """Return the files of an export, even if it was unpacked and compressed again. Raises UnreadableArchive."""
    files = unwrap(read_archive(content, LIMIT_BYTES), _is_exported)
    if not files:
        raise UnreadableArchive("it contains no files")
    return files


def is_export(content: bytes) -> bool:
    """Return whether a file is an export, whatever its name. Other formats are archives too."""
    with suppress(UnreadableArchive):
        return any(map(_is_exported, read_export(content)))
    return False


def import_file(name: str, content: bytes, *, is_on_map: bool) -> str:
    """Store a file that is no export, for the program to open. Return what happened."""
    merge = Merge("imported")
    merge.add({name: content})
    if name not in merge.paths:
        return merge.describe("")
    path = f"~/{merge.paths[name]}"
    if is_on_map:
        advice = f"Choose the file that Export has saved, such as {EXPORT_NAME}."
        return f"{NO_PROGRESS} “{name}” is not an export. {advice} The program can open this one as {path}"
    merge.notes.append(f"Where the program asks for a file, type {path}")
    return merge.describe("Stored.")


def import_archive(files: Mapping[str, bytes], *, is_on_map: bool = False) -> str:
    """Add an export's files, and choose its run and wallet for the next start. Return what happened."""
    merge = Merge("imported")
    if _LAST_RUN in files:
        merge.make_way_for_run(files[_LAST_RUN])
        write_whole(get_home() / POSITION_FILE, files.get(POSITION_FILE, b""))
    merge.add(files)
    attempts = merge.read_attempts()
    if _LAST_RUN in files:
        with suppress(ChainroomError):  # an unreadable one is reported at the next start
            separate_last(Saves(get_saves()))
    with suppress(ChainroomError):  # unwritable settings leave the choice as it is
        merge.choose_wallet(files)
    progress = describe_progress([*attempts.values()])
    paths = [*merge.paths.values(), *merge.joined]
    if progress:
        others = _describe_contents([path for path in paths if path not in attempts])
        return merge.describe(f"Your progress has arrived: {progress}. {others}".rstrip())
    message = merge.describe(_describe_import(files, paths))
    return f"{NO_PROGRESS} {message}" if is_on_map else message


def _is_exported(name: str) -> bool:
    """Return whether the program reads a file with this path."""
    return name.removesuffix(_BACKUP) in (*_WALLETS, *_LISTS) or name.startswith(tuple(_OWN_FOLDERS))


def _is_record(name: str) -> bool:
    """Return whether a file is the record of a class. One that differs from the user's is merged with that later."""
    return name.startswith("saves/") and RECORD_NAME.fullmatch(PurePosixPath(name).stem) is not None


def _describe_import(files: Mapping[str, bytes], paths: list[str]) -> str:
    """Say what an import has brought. ``paths`` is where its files are now."""
    if not any(map(_is_exported, files)):
        where = f" Its files are stored, the first as ~/{paths[0]}" if paths else ""
        return f"This is not an export: it has no wallet, run or settings.{where}"
    return _describe_contents(paths) or "No wallet or run was loaded."


def _describe_contents(paths: list[str]) -> str:
    """Say what some files are; nothing if the program reads none of them."""
    counts = {"wallet": sum(path in _WALLETS for path in paths)}
    others = [path for path in paths if not _is_record(path)]
    for folder, (noun, suffix) in _OWN_FOLDERS.items():
        counts[noun] = sum(path == folder + PurePosixPath(path).stem + suffix for path in others)
    parts = [plural(number, noun) for noun, number in counts.items() if number]
    parts += [plural(number, "class", "classes")] if (number := len(paths) - len(others)) else []
    parts += [noun for name, noun in _LISTS.items() if name in paths]
    if not parts:
        return ""
    *first, last = parts
    return f"Loaded {', '.join(first)} and {last}." if first else f"Loaded {last}."


class Merge:
    """One addition of files. ``origin`` marks the names of whatever had to be renamed."""

    def __init__(self, origin: str) -> None:
        self._origin = origin
        self._had_wallet = bool(list_wallets(Keystore(get_wallet_file())))
        self._chosen = choose_path(get_home(), Settings(get_settings_file()))
        self.notes: list[str] = []
        """What the user needs to know, in sentences."""
        self.paths: dict[str, str] = {}
        """Where each file is that was stored whole, relative to the home directory."""
        self.joined: list[str] = []
        """The lists whose entries were all added to the user's."""
        self._refused: list[str] = []
        make_directory(get_saves())  # so that no file takes its name

    def describe(self, success: str) -> str:
        """Return the message for the user: what was left out, ``success`` unless that was everything, and the notes."""
        if not self._refused:
            return " ".join((success, *self.notes))
        rest = [success] if self.paths or self.joined else []
        return " ".join((f"Left out: {'; '.join(self._refused)}.", *rest, *self.notes))

    def add(self, files: Mapping[str, bytes]) -> None:
        """Add files by their paths in the home directory. A backup follows its file, or stands in for a missing one."""
        for name, content in files.items():
            original = name.removesuffix(_BACKUP)
            if name == POSITION_FILE or (name != original and original in files):
                continue
            try:
                self._add_file(original if original in _WALLETS else name, content, files.get(name + _BACKUP))
            except (ChainroomError, OSError, ValueError) as error:
                self._refused.append(f"{name} ({describe_error(error)})")

    def read_attempts(self) -> dict[str, SavedAttempt]:
        """Return the saves of lessons among the added files, by their paths."""
        attempts = {f"saves/{attempt.save}{SUFFIX}": attempt for attempt in read_attempts(Saves(get_saves()))}
        return {path: attempt for path, attempt in attempts.items() if path in self.paths.values()}

    def join_throwaway(self, content: bytes) -> None:
        """Add another tab's throwaway accounts to this tab's. A file that can't be read is kept beside them."""
        file = ThrowawayFile(get_home(), self.notes.append)
        try:
            for stored in parse_phrases(content, THROWAWAY_FILE):
                file.store(stored)
            if len(file.read()) > 1:
                self.notes.append("Both tabs' throwaway accounts are kept: e in the wallet switches.")
        except StorageError:
            write_new(get_free_name(file.path, "other-tab"), content)

    def make_way_for_run(self, content: bytes) -> None:
        """Give the last run a name of its own, unless it is the one that is coming."""
        saves = Saves(get_saves())
        list(take_abandoned(saves.directory, partial(keep_killed, saves)))  # they would count as the latest run
        last = get_home() / _LAST_RUN
        if not last.exists() or last.read_bytes() == content:
            return
        with suppress(ChainroomError):  # an unreadable run stays, and the new one gets another name
            name = set_last_aside(saves)
            self.notes.append(f"Your last run is saved as {name}. In the program, {name_key('run.open')} opens it.")

    def choose_wallet(self, files: Mapping[str, bytes]) -> None:
        """Select the wallet that was selected in the export, since it has the coins of its run."""
        with TemporaryDirectory() as folder:
            Path(folder, _SETTINGS).write_bytes(files.get(_SETTINGS, b""))
            wanted = str(Settings(Path(folder, _SETTINGS), lambda _: None)["wallet"])
        path = next((self.paths[name] for name in (wanted, *_WALLETS) if name in self.paths), "")
        if path not in _WALLETS:
            return
        settings = Settings(get_settings_file())
        settings.change("wallet", path)
        if self._had_wallet and path != self._chosen.name:
            self.notes.append(f"{_name_wallet(path)} is open, and your {_name_wallet(self._chosen.name)} is kept.")

    def _add_file(self, name: str, content: bytes, backup: bytes | None) -> None:
        relative = PurePosixPath(name)
        if relative.is_absolute() or ".." in relative.parts or not relative.parts:
            raise ValueError("it is outside the folder of your files")
        if is_throwaway_file(relative):
            raise ValueError("throwaway accounts are never imported")
        path = get_home() / relative
        is_run = path.parent == get_saves() and has_suffix(path.name, SUFFIX) and not _is_record(name)
        if is_run:
            path = path.with_name(keep_name(remove_suffix(path.name, SUFFIX)) + SUFFIX)
        if name in _WALLETS:
            target = self._find_wallet_path(path, content)
        elif _is_free(path) or _holds(path, content):
            target = path
        elif self._add_entries(name, content):
            self.joined.append(name)
            return
        else:
            target = self._find_other_path(path, content)
        if not target.exists():
            make_directory(target.parent)
            write_new(target, content)
            if backup is not None:
                write_new(backup_of(target), backup)
        self.paths[name] = target.relative_to(get_home()).as_posix()
        if is_run and target.name != relative.name and not _holds_lesson(target):  # the course finds those by itself
            self.notes.append(f"The run {relative.name.removesuffix(SUFFIX)} is added as {target.stem}.")
        if name in _WALLETS and target != path:
            self.notes.append(f"The wallet is added as {_name_wallet(target.name)}: e in the wallet switches.")

    def _find_wallet_path(self, path: Path, content: bytes) -> Path:
        keystore = Keystore(path)
        for entry in list_wallets(keystore):
            if _holds(entry.path, content):
                return entry.path
        return get_free_path(keystore) if keystore.exists() else path

    def _find_other_path(self, path: Path, content: bytes) -> Path:
        paths = (path.with_stem(stem) for stem in self._propose_names(path.stem, NAME_LIMIT))
        target = next(other for other in paths if _is_free(other) or _holds(other, content))
        if path.parent != get_saves():
            self.notes.append(f"Your {path.name} is kept, and the other is ~/{target.relative_to(get_home())}.")
        return target

    def _propose_names(self, name: str, limit: int) -> Iterator[str]:
        for number in count(1):
            ending = f"-{self._origin}" if number == 1 else f"-{self._origin}-{number}"
            yield name[: limit - len(ending)] + ending.replace(" ", "-")

    def _choose_name(self, name: str, value: object, known: Mapping[str, object], what: str) -> str:
        """Return the name under which an entry is or can be stored without replacing another."""
        if known.get(name, value) == value:
            return name
        other = next(new for new in self._propose_names(name, LABEL_LIMIT) if known.get(new, value) == value)
        self.notes.append(f"The {what} {name} differs from yours, and is added as {other}.")
        return other

    # Lists -----------------------------------------------------------------------------------------------------------

    def _add_entries(self, name: str, content: bytes) -> bool:
        """Add the entries of a list to the user's. Return whether it is a list, and all of it is there now."""
        adders: dict[str, Callable[[Path, Path], None]] = {
            CONTACTS_FILE: self._add_contacts,
            labels.LABELS_FILE: self._add_labels,
            SCHEDULE_FILE: self._add_scheduled,
            own_contracts.FILE: self._add_contracts,
            _SETTINGS: self._add_settings,
        }
        if name not in adders:
            return False
        with TemporaryDirectory() as folder:
            Path(folder, name).write_bytes(content)
            try:
                adders[name](get_home() / name, Path(folder, name))
            except ChainroomError:
                return False
        return True

    def _add_contacts(self, own: Path, other: Path) -> None:
        book = AddressBook(own, _refuse)
        for contact in AddressBook(other, _refuse).contacts:
            if contact not in book.contacts:
                label = self._choose_name(contact.label, contact.address, dict(book.contacts), "contact")
                book.add(label, encode_address(contact.address))

    def _add_labels(self, own: Path, other: Path) -> None:
        book = labels.LabelBook(own, _refuse)
        known = {labels.get_key(record): record for record in book.records}
        added = []
        joined = 0
        for record in labels.LabelBook(other, _refuse).records:
            mine = known.get(labels.get_key(record), {})
            if any(mine[field] != record[field] for field in mine.keys() & record.keys() - {"label", "ref"}):
                raise StorageError("two records contradict each other")
            parts = [part for side in (mine, record) for part in side.get("label", "").split(" / ") if part]
            text = " / ".join(dict.fromkeys(parts)) if mine.get("label") else record.get("label", "")
            if len(text) > labels.LABEL_LIMIT:
                raise StorageError("two labels are too long to be joined")
            if mine.get("label", text) != text:
                joined += 1
            added.append({**record, "label": text} if text else record)
        book.add(added)
        if joined:
            self.notes.append(f"Labels that differed ({joined}) now show both texts.")

    def _add_scheduled(self, own: Path, other: Path) -> None:
        schedule = Schedule(own, _refuse)
        known = [entry._replace(number=0) for entry in schedule.entries]
        for entry in Schedule(other, _refuse).entries:
            if entry._replace(number=0) not in known:
                schedule.add(
                    entry.chain,
                    entry.sender,
                    entry.payments,
                    entry.fee,
                    at_us=entry.at_us,
                    height=entry.height,
                    token=entry.token,
                )

    def _add_contracts(self, own: Path, other: Path) -> None:
        incoming = read_database(other, own_contracts.CONTRACTS, _refuse)
        with change_database(own, own_contracts.CONTRACTS, on_notice=_refuse) as database:
            for table, what in (("artifacts", "contract"), ("drafts", "draft")):
                known = get_document(database, table) or {}
                for name, value in (get_document(incoming, table) or {}).items():
                    known[self._choose_name(name, value, known, what)] = value
                put_document(database, table, known)

    def _add_settings(self, own: Path, other: Path) -> None:
        """Add the settings that the user hasn't chosen here. Raises StorageError if others differ, to keep the file."""
        mine = get_document(read_database(own, SETTINGS_FILE, _refuse), "settings") or {}
        theirs = get_document(read_database(other, SETTINGS_FILE, _refuse), "settings") or {}
        theirs = {name: value for name, value in theirs.items() if name not in ("wallet", "account")}  # only selections
        settings = Settings(own, _refuse)
        for name in theirs.keys() & SETTINGS.keys() - mine.keys():
            settings.change(name, theirs[name])
        differing = [name for name in theirs if name in mine and mine[name] != theirs[name]]
        for name in differing:
            self.notes.append(f"The setting {name} stays {mine[name]} ({self._origin}: {theirs[name]}).")
        if differing or theirs.keys() - SETTINGS.keys():
            raise StorageError("not all settings apply")


def _refuse(notice: str) -> None:
    """Stop at a file that can be read only in part."""
    raise StorageError(notice)


def _holds_lesson(path: Path) -> bool:
    return holds_lesson(Saves(get_saves()).get_entry(path.stem).summary)


def _is_free(path: Path) -> bool:
    return not path.exists() and not backup_of(path).exists()


def _holds(path: Path, content: bytes) -> bool:
    return path.is_file() and path.read_bytes() == content


def _name_wallet(file_name: str) -> str:
    return next(
        f"“{entry.name}”" for entry in list_wallets(Keystore(get_wallet_file())) if entry.path.name == file_name
    )
