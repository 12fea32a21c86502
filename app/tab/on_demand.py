"""Packages that few visits need. They are downloaded from the site when they are first imported."""

import sys
import sysconfig
from importlib import invalidate_caches
from pathlib import Path
from typing import Final

import js
from pyodide.ffi import JsException

from app.base.storage.archives import UnreadableArchive, read_archive
from chain.errors import ChainroomError

ARCHIVES: Final = {
    "btclib": "bitcoin.dat",
    "ecc": "bitcoin.dat",
    "chardet": "chardet.dat",
    "app.server": "class.dat",
    "fastapi": "fastapi.dat",
    "pydantic": "fastapi.dat",
    "starlette": "fastapi.dat",
}
"""The site's ZIP file for each package, as its build writes them."""
MAX_BYTES: Final = 64 << 20


class DownloadFailed(ChainroomError):
    """A part of the program could not be fetched."""


class _Downloader:
    """Unpacks a package just before Python's own finders look for it."""

    def __init__(self) -> None:
        self._unpacked: set[str] = set()

    def find_spec(self, name: str, *_: object) -> None:
        archive = ARCHIVES.get(name)
        if archive is None or archive in self._unpacked:
            return
        try:
            files = read_archive(js.downloadNow(archive, name.startswith("app.")).to_bytes(), MAX_BYTES)
        except JsException, UnreadableArchive:
            raise DownloadFailed(
                "This needs a small download, which has failed. Try again when you are online."
            ) from None
        for relative, content in files.items():
            path = Path(sysconfig.get_path("purelib"), relative)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
        self._unpacked.add(archive)
        invalidate_caches()


def install() -> None:
    """Let imports download what they need."""
    sys.meta_path.insert(0, _Downloader())
