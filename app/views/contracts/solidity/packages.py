"""The npm packages with the compiler and OpenZeppelin's contracts. The site has the same (tools/site/packages.txt)."""

import hashlib
import tarfile
from collections.abc import Callable
from io import BytesIO
from typing import Final, NamedTuple


class NpmPackage(NamedTuple):
    """One version of a package."""

    title: str
    name: str
    version: str
    sha256: str
    """Of its archive."""
    size_mb: float
    licence: str

    @property
    def spec(self) -> str:
        """How npm names this version."""
        return f"{self.name}@{self.version}"

    def is_archive(self, content: bytes) -> bool:
        """Return whether a file has the pinned hash."""
        return hashlib.sha256(content).hexdigest() == self.sha256


SOLC: Final = NpmPackage(
    title="the Solidity compiler",
    name="solc",
    version="0.8.39",
    sha256="95014eebdf3f245cf431401d5cbd2304c7b3d2bb6deb7881c508102202d04107",
    size_mb=7.7,
    licence="GPL-3.0",
)
OPENZEPPELIN: Final = NpmPackage(
    title="OpenZeppelin Contracts",
    name="@openzeppelin/contracts",
    version="5.7.0",
    sha256="ab2a1b476b9e2d84225454eca21783805db5754b5f8dfb3d6fca05341b00b8ea",
    size_mb=0.4,
    licence="MIT",
)
OPENZEPPELIN_4: Final = OPENZEPPELIN._replace(
    version="4.9.6", sha256="32b6b5c684c48ad0260baeffe61105b74f390115dbdc0d8853c6ceca8a8610bb", size_mb=0.2
)
SITE_FILES: Final = {OPENZEPPELIN: "openzeppelin.dat", OPENZEPPELIN_4: "openzeppelin-4.dat"}
"""The names under which the site has the archives."""


def read_members(archive: bytes, is_wanted: Callable[[str], bool]) -> dict[str, bytes]:
    """Return files of a package by their paths in it."""
    found = {}
    with tarfile.open(fileobj=BytesIO(archive), mode="r:gz") as package:
        for member in package:
            path = member.name.removeprefix("package/")
            if is_wanted(path) and (file := package.extractfile(member)):
                found[path] = file.read()
    return found
