"""The one reader of zip files: homework from a school's platform, a browser's export, and parts of the site.

They come from anybody, and from any program. So names are decoded and made relative, the litter of operating systems is
left out, and what a zip file unpacks to is limited, together with the zip files inside it. Reasons are worded to follow
the name of the zip file or of the entry.
"""

import re
import struct
import zlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from io import SEEK_END, BytesIO
from time import monotonic
from typing import IO, Final
from unicodedata import normalize
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile, ZipInfo

from app.base.storage.errors import StorageError

ZIP_HEAD: Final = b"PK\3\4"
MAX_DEPTH: Final = 4
"""How many zip files may be inside each other."""
MAX_FILES: Final = 20_000
MAX_SECONDS: Final = 300
_CHUNK_BYTES: Final = 2**20
INNER_SHARE: Final = 16
"""A zip file inside another one may use this fraction of the limits, so that one student's can't block the others."""
_LITTER: Final = re.compile(r"\..*|__MACOSX|Thumbs\.db|desktop\.ini|.*\.(lock|tmp)", re.IGNORECASE | re.DOTALL)
_ENCRYPTED_FLAG: Final = 0x1
_UTF_8_FLAG: Final = 0x800
_UNICODE_NAME_FIELD: Final = 0x7075
_ZIP_ERRORS: Final = (BadZipFile, RuntimeError, OSError, EOFError, ValueError, zlib.error)


class UnreadableArchive(StorageError):
    """A zip file, or an entry of one, is damaged."""


class RefusedArchive(UnreadableArchive):
    """A zip file, or an entry of one, is beyond the limits or abilities of this reader. Others may unpack it."""


class Allowance:
    """What a zip file may still unpack to. ``outer`` is that of the zip file around it."""

    def __init__(self, size_bytes: int, outer: Allowance | None = None) -> None:
        share = 1 if outer is None else INNER_SHARE
        self.depth: int = 0 if outer is None else outer.depth + 1
        self._size_bytes = size_bytes // share
        self._files = MAX_FILES // share
        self._deadline_s = monotonic() + MAX_SECONDS / share
        self._outer = outer

    def spend(self, size_bytes: int = 0, files: int = 0) -> None:
        """Use some of it up, here and in the zip files around. Raises RefusedArchive if too little is left."""
        if files > self._files:
            raise RefusedArchive("it contains too many files")
        if size_bytes > self._size_bytes:
            raise RefusedArchive("the zip file is too large")
        if monotonic() > self._deadline_s:
            raise RefusedArchive("the zip file takes too long to unpack")
        if self._outer is not None:
            self._outer.spend(size_bytes, files)
        self._size_bytes -= size_bytes
        self._files -= files


class ArchiveEntry:
    """A file in an open zip file. Its methods raise UnreadableArchive."""

    def __init__(self, archive: ZipFile, member: ZipInfo, allowance: Allowance) -> None:
        self._archive = archive
        self._member = member
        self._allowance = allowance
        self.parts = tuple(part for part in re.split(r"[/\\]", _decode_name(member)) if part not in ("", ".", ".."))
        """The names of its folders, and its own."""
        self.size_bytes = member.file_size
        """When it is unpacked."""

    def read_head(self, size_bytes: int) -> bytes:
        """Return its first bytes, which don't count as unpacked."""
        with self._open(0) as source:
            return source.read(size_bytes)

    def copy_to(self, target: IO[bytes]) -> None:
        """Unpack it. An error of ``target`` is raised as it is, since it says nothing about the zip file."""
        for chunk in self._iter_chunks():
            target.write(chunk)

    def _iter_chunks(self) -> Iterator[bytes]:
        with self._open(self._member.file_size) as source:  # zipfile stops at the declared size
            while chunk := source.read(_CHUNK_BYTES):
                yield chunk

    @contextmanager
    def _open(self, size_bytes: int) -> Iterator[IO[bytes]]:
        if self._member.flag_bits & _ENCRYPTED_FLAG:
            raise RefusedArchive("the zip file is password-protected")
        if self._member.compress_type not in (ZIP_STORED, ZIP_DEFLATED):  # Python unpacks the others without a limit
            raise RefusedArchive("the zip file uses an unusual compression method")
        self._allowance.spend(size_bytes)
        try:
            with self._archive.open(self._member) as source:
                yield source
        except _ZIP_ERRORS:
            raise UnreadableArchive("the zip file is damaged") from None


def list_entries(file: IO[bytes], allowance: Allowance) -> list[ArchiveEntry]:
    """Return the files of a zip file by name, without litter. It must stay open. Raises UnreadableArchive."""
    if allowance.depth >= MAX_DEPTH:
        raise RefusedArchive(f"it is a zip file inside {MAX_DEPTH} others")
    allowance.spend()
    try:
        archive = ZipFile(file)
    except _ZIP_ERRORS:
        raise UnreadableArchive("it is a damaged zip file") from None
    members = archive.infolist()
    allowance.spend(files=len(members))
    if sum(member.compress_size for member in members) > file.seek(0, SEEK_END):  # bytes would be read many times
        raise UnreadableArchive("it is a damaged zip file")
    files = (member for member in members if not member.filename.endswith(("/", "\\")))
    entries = (ArchiveEntry(archive, member, allowance) for member in files)
    return sorted((entry for entry in entries if entry.parts and not is_litter(entry.parts)), key=_get_name)


def read_archive(content: bytes, limit_bytes: int) -> dict[str, bytes]:
    """Return all files of a zip file by their relative paths. Raises UnreadableArchive."""
    files: dict[str, bytes] = {}
    for entry in list_entries(BytesIO(content), Allowance(limit_bytes)):
        target = BytesIO()
        entry.copy_to(target)
        if files.setdefault(_get_name(entry), target.getvalue()) != target.getvalue():
            raise RefusedArchive(f"it contains two different files named {_get_name(entry)}")
    return files


def unwrap(files: Mapping[str, bytes], is_expected: Callable[[str], object]) -> Mapping[str, bytes]:
    """Remove folders around all files until one has an expected path. If none ever does, return them as they are.

    Whoever unpacks a zip file and compresses the result adds such a folder.
    """
    inner = files
    for _ in range(MAX_DEPTH + 1):
        if any(map(is_expected, inner)):
            return inner
        if len({name.partition("/")[:2] for name in inner}) != 1 or not all("/" in name for name in inner):
            break
        inner = {name.partition("/")[2]: content for name, content in inner.items()}
    return files


def is_litter(parts: Sequence[str]) -> bool:
    """Return whether a path is hidden or temporary, or was left by an operating system."""
    return any(_LITTER.fullmatch(part) for part in parts)


def _get_name(entry: ArchiveEntry) -> str:
    return "/".join(entry.parts)


def _decode_name(member: ZipInfo) -> str:
    """Return a name in Unicode. One in an unknown code page stays in that of DOS, in which all bytes are letters."""
    name = member.filename
    if not member.flag_bits & _UTF_8_FLAG:
        with suppress(UnicodeError):  # macOS writes UTF-8 without saying so
            name = (_find_unicode_name(member.extra) or name.encode("cp437")).decode().replace("\0", "")
    return normalize("NFC", name)


def _find_unicode_name(extra: bytes) -> bytes:
    """Return the name that WinZip and Info-ZIP add to one in a local code page (APPNOTE.TXT, 4.6.9)."""
    offset = 0
    while offset + 4 <= len(extra):
        kind, size = struct.unpack_from("<HH", extra, offset)
        if kind == _UNICODE_NAME_FIELD:
            return extra[offset + 9 : offset + 4 + size]  # after a version and a checksum
        offset += 4 + size
    return b""
