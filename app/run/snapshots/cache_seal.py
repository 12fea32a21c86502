"""The seal of a file in the cache. Reading a snapshot can execute anything, so only sealed ones are read.

A file consists of the seal, the SHA-256 of the body, the length of the head, the head and the body. The seal is an HMAC
of its name and all but the body, so the head can be trusted without reading a large file. Its key is random, and only
the user can read it. The seal also covers the installation, since a snapshot fits only the code that wrote it.
"""

import hashlib
import hmac
import os
import struct
import sys
import time
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import BinaryIO, Final

import msgspec
import nacl
import numpy as np

import chain
from app.base.storage.atomic import read_whole, write_whole
from app.base.storage.errors import DamagedFile, MissingFile, StorageError
from app.base.storage.paths import get_home
from app.run.blocks import index

KEY_FILE: Final = "cache.key"
_KEY_BYTES: Final = 32
_PREFIX: Final = struct.Struct(">32s32sH")
_STARTED_NS: Final = time.time_ns()


def seal(name: str, head: bytes, body: bytes) -> bytes:
    """Return the content of a file with this name. Raises OSError, StorageError."""
    digest = hashlib.sha256(body).digest()
    prefix = _PREFIX.pack(_compute_seal(_provide_key(), name, digest + head), digest, len(head))
    return b"".join((prefix, head, body))


def read_head(path: Path) -> bytes:
    """Return the head of a sealed file. Raises OSError, StorageError."""
    with _open(path) as file:
        head, _ = _check_seal(file, path)
    return head


def read_body(path: Path, limit_bytes: int) -> bytes:
    """Return the body of a sealed file. Raises OSError, StorageError."""
    with _open(path) as file:
        _, digest = _check_seal(file, path)
        body = file.read(min(limit_bytes, path.stat().st_size))
    if hashlib.sha256(body).digest() != digest:
        raise DamagedFile("is damaged", path)
    return body


def _open(path: Path) -> BinaryIO:
    if not path.is_file():  # a pipe would block
        raise MissingFile("there is no such file", path)
    return path.open("rb")


def _check_seal(file: BinaryIO, path: Path) -> tuple[bytes, bytes]:
    """Read up to the body. Return the head, and the digest that the body must have."""
    found, digest, head_bytes = _PREFIX.unpack(file.read(_PREFIX.size).ljust(_PREFIX.size))
    head = file.read(head_bytes)
    if not hmac.compare_digest(found, _compute_seal(_read_key(), path.name, digest + head)):
        raise StorageError("is damaged, or belongs to another user or installation", path)
    return head, digest


def _compute_seal(key: bytes, name: str, data: bytes) -> bytes:
    return hmac.digest(key, _identify_installation() + f"{name}/".encode() + data, "sha256")


def _read_key() -> bytes:
    """Return the user's key. Raises OSError, or StorageError if it is damaged or others may know it."""
    path = get_home() / KEY_FILE
    status = path.stat()
    if hasattr(os, "getuid") and (status.st_uid != os.getuid() or status.st_mode & 0o077):
        raise StorageError("is not private", path)
    key = read_whole(path, _KEY_BYTES)
    if len(key) != _KEY_BYTES:
        raise StorageError("is cut off", path)
    return key


def _provide_key() -> bytes:
    """Return the user's key, or a new one if there is none that can be trusted. Raises OSError, StorageError."""
    with suppress(OSError, StorageError):
        return _read_key()
    write_whole(get_home() / KEY_FILE, os.urandom(_KEY_BYTES))
    return _read_key()


@cache
def _identify_installation() -> bytes:
    """Return a value that changes with any file of the engine, or with a library whose objects it stores.

    Raises StorageError after an upgrade while this program is running, since the files are then not its code.
    """
    files = [index.__file__]
    for folder, subfolders, names in os.walk(Path(chain.__file__).parent):
        subfolders[:] = sorted(set(subfolders) - {"__pycache__"})
        files += [os.path.join(folder, name) for name in sorted(names)]
    statuses = [os.stat(file) for file in files]
    if any(_STARTED_NS < status.st_mtime_ns <= time.time_ns() for status in statuses):
        raise StorageError("chainroom has changed since it was started")
    stamps = [(status.st_ino, status.st_size, status.st_mtime_ns) for status in statuses]
    versions = (sys.version, np.__version__, msgspec.__version__, nacl.__version__)
    return hashlib.sha256(repr((files, stamps, versions)).encode()).digest()
