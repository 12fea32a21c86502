"""Atomic file writes: readers see either the complete old content or the complete new one.

Data is written to a temporary file in the same directory (with mode 0600 from the start), synced, and renamed over the
old file. Then the directory is synced. A crash at any point leaves a complete file, and a full disk fails before the
rename.

To keep the previous version, the old file gets a second name before the rename: a hard link, or a copy on file systems
without them.
"""

import contextlib
import errno
import os
import shutil
import stat
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from app.base.storage.errors import DamagedFile, ExistingFile, MissingFile, StorageError

FILE_MODE = 0o600
SHARED_MODE = 0o644
"""Mode of exported files."""
DIRECTORY_MODE = 0o700
STANDARD_STREAM = "-"
"""Stands for standard input when reading, and for standard output when writing."""
BROKEN_LINK = "is a link to a file that is missing"
_TEMPORARY = ".tmp"
_HELPER_BYTES = 230  # of the 255 that a name may have, which leaves room for a mark and a suffix
_ELSEWHERE = "Choose another location, or set CHAINROOM_HOME to a folder that you can write to"
_ADVICE = {
    errno.ENOSPC: "Free some disk space and try again",
    errno.EDQUOT: "Free some of your disk quota and try again",
    errno.EACCES: _ELSEWHERE,
    errno.EPERM: _ELSEWHERE,
    errno.EROFS: _ELSEWHERE,
}
"""What the user can do about an error, by errno."""
_NOT_WRITTEN = "cannot be written: %s. Nothing was changed"
_WAITS_S = (0.01, 0.1, 0.3, 1.0) if os.name == "nt" else ()
_OPEN_FLAGS = getattr(os, "O_BINARY", 0) | getattr(os, "O_CLOEXEC", 0)


@contextlib.contextmanager
def explain_errors(path: Path, failure: str, *, is_writing: bool = False) -> Iterator[None]:
    """Convert an OSError into a StorageError that names the file, the failure and, for writes, a remedy."""
    try:
        yield
    except OSError as error:
        if is_writing and error.errno == errno.ENOENT and not os.path.exists(path.parent):
            raise StorageError(f"cannot be written because the folder '{path.parent}' doesn't exist", path) from None
        advice = _ADVICE.get(error.errno or 0) if is_writing else None
        raise StorageError(failure % error.strerror + (f". {advice}" if advice else ""), path) from None


def make_directory(path: Path) -> None:
    """Create a directory that only its owner can access, unless it exists. Raises StorageError."""
    with explain_errors(path, "cannot be created: %s", is_writing=True):
        for missing in [folder for folder in (path, *path.parents) if not folder.exists()][::-1]:
            missing.mkdir(mode=DIRECTORY_MODE, exist_ok=True)  # "parents=True" would ignore the mode


def read_whole(path: Path, limit_bytes: int) -> bytes:
    """Return the content of a regular file.

    Raises MissingFile, DamagedFile if it is larger than ``limit_bytes``, or StorageError if it is unreadable or not a
    regular file, because reading a pipe or device could block forever.
    """
    with explain_errors(path, "cannot be read: %s"):
        try:
            descriptor = os.open(path, os.O_RDONLY | getattr(os, "O_NONBLOCK", 0) | _OPEN_FLAGS)
        except FileNotFoundError:
            raise MissingFile(BROKEN_LINK if path.is_symlink() else "doesn't exist", path) from None
        with open(descriptor, "rb") as file:
            status = os.fstat(descriptor)
            if not stat.S_ISREG(status.st_mode):
                raise StorageError("is not a regular file", path)
            # Python allocates all of it at once; files in /proc have no size
            data = file.read(min(status.st_size or limit_bytes, limit_bytes) + 1)
    if len(data) > limit_bytes:
        raise DamagedFile(f"is larger than the {limit_bytes:,} bytes allowed", path)
    return data


def write_whole(path: Path, data: bytes, *, keep_as: Path | None = None, mode: int = FILE_MODE) -> None:
    """Replace the content of ``path`` atomically. An old file is kept as ``keep_as``.

    The caller must hold the file's lock if there are other writers. Raises StorageError, with no changes made.
    """
    make_directory(path.parent)
    with explain_errors(path, _NOT_WRITTEN, is_writing=True):
        remove_leftovers(path)
        with _written_temporary(path, data, mode) as temporary:
            if keep_as is not None:
                keep_copy(path, keep_as)
            _replace(temporary, path)
        _sync_directory(path.parent)


def write_new(path: Path, data: bytes, *, mode: int = FILE_MODE) -> None:
    """Write a new file, or to standard output for ``-``.

    Raises ExistingFile, StorageError, with no changes made.
    """
    with explain_errors(path, _NOT_WRITTEN, is_writing=True):
        if str(path) == STANDARD_STREAM:
            sys.stdout.buffer.write(data)
            sys.stdout.buffer.flush()
            return
        with _written_temporary(path, data, mode) as temporary:
            try:
                os.link(temporary, path)
            except (OSError, AttributeError) as error:
                # Without hard links, as in a browser tab, rename: two writers could then race.
                if isinstance(error, FileExistsError) or path.exists():
                    raise ExistingFile("already exists", path) from None
                _replace(temporary, path)
        _sync_directory(path.parent)


def write_together(files: Mapping[Path, bytes], moves: Mapping[Path, Path], *, mode: int = FILE_MODE) -> None:
    """Rename some files, and write others. A full disk fails before anything is changed. Raises StorageError."""
    with contextlib.ExitStack() as stack:
        temporaries = {}
        for path, data in files.items():
            with explain_errors(path, _NOT_WRITTEN, is_writing=True):
                temporaries[path] = stack.enter_context(_written_temporary(path, data, mode))
        for path in {**moves, **files}:
            with explain_errors(path, "cannot be replaced: %s. If another program has it open, close it there"):
                if path in moves:
                    _replace(path, moves[path])
                if path in files:
                    _replace(temporaries[path], path)
            _sync_directory(path.parent)


def name_helper(path: Path) -> str:
    """Return how the names of a file's lock and temporary files begin."""
    return "." + os.fsencode(path.name)[:_HELPER_BYTES].decode(errors="ignore")


def remove_leftovers(path: Path) -> None:
    """Remove temporary files of ``path`` left by killed writers. The caller must hold the lock."""
    for entry in os.listdir(path.parent):
        stem, _, mark = entry.removesuffix(_TEMPORARY).rpartition(".")
        if entry.endswith(_TEMPORARY) and stem == name_helper(path) and mark:
            path.with_name(entry).unlink(missing_ok=True)


@contextlib.contextmanager
def _written_temporary(path: Path, data: bytes, mode: int) -> Iterator[Path]:
    """Yield a synced temporary file beside ``path`` that contains ``data``, and delete it unless it was renamed."""
    temporary = path.with_name(f"{name_helper(path)}.{os.urandom(6).hex()}{_TEMPORARY}")
    try:
        flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | _OPEN_FLAGS
        with open(os.open(temporary, flags, mode), "wb", buffering=0) as file:
            rest = memoryview(data)
            while rest:
                rest = rest[os.write(file.fileno(), rest) :]
            _sync(file.fileno())
        yield temporary
    finally:
        temporary.unlink(missing_ok=True)


def keep_copy(path: Path, keep_as: Path) -> None:
    """Give the file at ``path`` the second name ``keep_as``, replacing any file there. Does nothing without a file.

    The caller must hold the file's lock. Raises OSError.
    """
    second = path.with_name(f"{name_helper(path)}.keep{_TEMPORARY}")
    try:
        os.link(path, second)
    except FileNotFoundError:
        return
    except OSError, AttributeError:
        if not path.exists():  # os.link is missing and can't tell
            return
        shutil.copy2(path, second)
        with open(second, "rb+") as file:
            _sync(file.fileno())
    try:
        _replace(second, keep_as)
    finally:
        second.unlink(missing_ok=True)  # renaming onto another name of the same file leaves both (POSIX)


def _replace(source: Path, target: Path) -> None:
    """Rename a file over another."""
    _retry(lambda: os.replace(source, target))


def remove_file(path: Path) -> None:
    """Delete a file if it exists, even a write-protected one. Raises OSError."""
    if sys.platform == "win32" and not path.is_symlink():  # Windows refuses to delete a read-only file
        with contextlib.suppress(OSError):
            path.chmod(FILE_MODE)
    _retry(lambda: path.unlink(missing_ok=True))


def _retry(change: Callable[[], None]) -> None:
    """Replace or delete a file. On Windows, this fails while another program has the file open."""
    for wait_s in _WAITS_S:
        with contextlib.suppress(PermissionError):
            change()
            return
        time.sleep(wait_s)
    change()


def _sync(descriptor: int) -> None:
    """Flush a file to disk. On macOS, ``fsync`` alone may leave data in the drive's cache (man 2 fsync)."""
    if sys.platform == "darwin":
        import fcntl

        with contextlib.suppress(OSError):
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
            return
    os.fsync(descriptor)


def _sync_directory(path: Path) -> None:
    """Make a rename durable. Where directories cannot be synced, it is still atomic."""
    if not hasattr(os, "O_DIRECTORY"):
        return
    with contextlib.suppress(OSError):
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
