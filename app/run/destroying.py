"""The only code that removes or replaces a save, a journal, the record of a class or an export, or deletes a wallet.

A save needs a reason: the user has asked to replace it (``Request``), has confirmed the deletion of this version, or
what remains contains it (``Remains``). The last two are checked here against the files, under the save's lock.
tests/app/run/test_destroying.py keeps all other code from doing the same.
"""

import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from enum import Enum
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from app.base.storage.atomic import (
    SHARED_MODE,
    STANDARD_STREAM,
    explain_errors,
    read_whole,
    remove_file,
    write_new,
    write_together,
    write_whole,
)
from app.base.storage.database import (
    Notice,
    Tables,
    backup_of,
    delete_database,
    get_free_name,
    log_notice,
)
from app.base.storage.errors import ExistingFile, MissingFile, StorageError
from app.base.storage.save_names import LAST, SUFFIX
from app.base.storage.saves import SaveDocument, SaveEntry, Saves
from app.run.work import contains, holds_work
from chain.errors import ChainroomError
from chain.replay import read

if TYPE_CHECKING:
    from app.base.storage.keystore import Keystore
    from app.base.storage.wallet_files import WalletSummary

NOT_DELETED = "Nothing was deleted."


class Request(Enum):
    """What a user can ask for that costs something which was stored."""

    SAVE = "saving a run to its own save, or a hand-in to its file"
    EDIT = "changing a caption"
    RETRY = "retrying a lesson's step"
    PAY = "wallet send --run"
    FORCE = "--force"
    REVERT = "evm_revert or anvil_reset"
    DELETE = "deleting the class that is in a run"


class Remains(NamedTuple):
    """The claim that nothing is lost, because the new content or another save has it, or because it is no work."""

    name: str = ""
    """The other save."""
    dropped: Collection[str] = ()
    """The parts that were edited or removed in a run that is saved without its tag."""


class WouldLoseWork(StorageError):
    """A save holds something that would not remain. It is left as it is."""


def replace_save(saves: Saves, name: str, document: SaveDocument, reason: Request | Remains, **details: Any) -> Path:
    """Write a run, over the save of this name if there is one. The details are those of ``Saves.write``.

    Raises WouldLoseWork, StorageError, InvalidInput.
    """
    with saves.lock(name):
        if isinstance(reason, Remains):
            _check(saves, name, reason, document, details.get("other_tables"))
        return saves.write(name, document, overwrite=True, **details)


def write_save(saves: Saves, name: str, document: SaveDocument, request: Request | None, **details: Any) -> Path:
    """Write a run under a new name, or on request under any. Raises ExistingFile, StorageError, InvalidInput."""
    return saves.write(name, document, overwrite=request is not None, **details)


def delete_confirmed(saves: Saves, confirmed: SaveEntry) -> Path:
    """Delete a save with its backup unless it has changed, and return its file. Raises ChangedFile, StorageError."""
    with saves.hold_unchanged(confirmed, NOT_DELETED):
        return saves.delete(confirmed.name)


def remove_save(saves: Saves, name: str, reason: Remains) -> Path:
    """Delete a spare save with its backup, and return its file. Raises WouldLoseWork, StorageError, InvalidInput."""
    with saves.lock(name):
        _check(saves, name, reason, None, {})
        return saves.delete(name)


def _check(saves: Saves, name: str, reason: Remains, new: SaveDocument | None, new_tables: Tables | None) -> None:
    """Raise WouldLoseWork unless the work of a save remains. Without ``new_tables``, the file keeps its own."""
    if saves.is_free(name):
        return
    with suppress(ChainroomError):  # what can't be read may be anything
        old = saves.read(name)
        read(old)
        lost_tables = {} if new_tables is None else _subtract(saves.read_other_tables(name), new_tables)
        if not lost_tables and (not holds_work(old) or (new is not None and contains(new, old, reason.dropped))):
            return
        is_elsewhere = reason.name not in ("", name) and contains(saves.read(reason.name), old)
        if is_elsewhere and not _subtract(lost_tables, saves.read_other_tables(reason.name)):
            return
    raise WouldLoseWork("contains work that isn't in any other save, so it was not changed", f"the save {name}")


def _subtract(tables: Tables, others: Tables) -> Tables:
    return {name: table for name, table in tables.items() if others.get(name) != table}


def remove_journal(path: Path, document: SaveDocument, request: Request | None = None) -> None:
    """Delete a journal that holds this run, if a save has its work. Otherwise the next start saves it."""
    is_spare = request is not None or not document or not holds_work(document)
    if is_spare or any(contains(save, document) for save in _iter_saves(path.parent, document["seed"])):
        with suppress(OSError):
            path.unlink()


def _iter_saves(directory: Path, seed: int) -> Iterator[SaveDocument]:
    """Yield the saves with a seed. The last run comes first, which usually spares reading the others."""
    saves = Saves(directory, on_notice=lambda _: None)
    with suppress(ChainroomError):
        yield saves.read(LAST)
    with suppress(ChainroomError):
        for entry in saves.get_own_entries():
            if entry.summary.get("seed") == seed:
                with suppress(MissingFile):
                    yield saves.read(entry.name)


def replace_record(path: Path, content: bytes) -> None:
    """Write what was done in a class to its record, and keep the previous one as its backup. Raises StorageError."""
    write_whole(path, content, keep_as=backup_of(path))


def write_file(path: Path, data: bytes, request: Request | None, mode: int = SHARED_MODE) -> None:
    """Write a file for the user: a new one, or on request any. Raises ExistingFile, StorageError."""
    is_replaced = request is not None and str(path) != STANDARD_STREAM
    (write_whole if is_replaced else write_new)(path, data, mode=mode)


def check_writable(path: Path, request: Request | None) -> None:
    """Raise ExistingFile before the work for a file that ``write_file`` would refuse to replace."""
    if request is None and os.path.lexists(path):
        raise ExistingFile("already exists", path)


def renew_files(files: Mapping[Path, bytes | None], request: Request | None) -> dict[Path, Path]:
    """Write files for the user, and return where the earlier ones are now. Raises StorageError.

    An earlier file is moved aside if it differs, unless it is replaced on request. None stands for no new file.
    """
    changed = {path: data for path, data in files.items() if not _holds(path, data)}
    kept = (path for path, data in changed.items() if os.path.isfile(path) and (request is None or data is None))
    moves = {path: get_free_name(path, "earlier") for path in kept}
    write_together({path: data for path, data in changed.items() if data is not None}, moves, mode=SHARED_MODE)
    return moves


def _holds(path: Path, data: bytes | None) -> bool:
    with suppress(StorageError):
        return data is not None and read_whole(path, len(data)) == data
    return False


def erase_wallet(keystore: Keystore, confirmed: WalletSummary) -> None:
    """Delete the wallet that the user has confirmed, unless it has changed since. Raises StorageError."""
    from app.base.storage.wallet_files import read_summary  # slow import

    keystore = keystore.at(confirmed.path)
    with keystore.hold():
        if read_summary(keystore) != confirmed:
            raise StorageError(f"Another program has changed the wallet “{confirmed.name}”. Nothing was deleted.")
        keystore.delete()


def erase_file(path: Path, on_notice: Notice = log_notice) -> None:
    """Delete a file that the caller has found to belong to a deleted save or class. A save takes its backup along.

    Raises StorageError.
    """
    if path.suffix == SUFFIX:
        delete_database(path, on_notice)
    with explain_errors(path, "cannot be deleted: %s"):
        remove_file(path)
