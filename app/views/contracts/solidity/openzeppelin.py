"""Which of chainroom's two copies of OpenZeppelin Contracts a source means. Many courses still use version 4."""

import posixpath
import re
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from app.views.contracts.solidity.packages import OPENZEPPELIN, OPENZEPPELIN_4, NpmPackage

_VERSIONS: Final = {"5": OPENZEPPELIN, "4": OPENZEPPELIN_4, "08": OPENZEPPELIN_4}
"""Ethernaut calls version 4 after the Solidity that it is for."""
_SPELLINGS: Final = (
    r"@openzeppelin/contracts(?:@[\^~v]?(?P<major>\d+)[^/]*)?/",
    r"(?:lib/|@)?openzeppelin-contracts(?:-v?(?P<major>\d+)[\d.]*)?/(?:contracts/)?",
    r"openzeppelin/(?:contracts/)?",
    r"(?:https://)?github\.com/OpenZeppelin/openzeppelin-contracts/"
    r"(?:blob/(?:master|(?:release-)?v(?P<major>\d+)[^/]*)/)?contracts/",
)
"""As npm names the package, as Foundry's projects do, and as Remix links to it."""
_ONLY_IN_4: Final = re.compile(
    r"security/|token/ERC777/|token/\w+/presets/|utils/escrow/"
    r"|.*/(Counters|(Signed)?SafeMath|PaymentSplitter|TokenTimelock|ERC20Snapshot|draft-(I?ERC20Permit|EIP712))\.sol"
)
_IDIOMS_OF_4: Final = re.compile(
    r"\b(_(before|after)TokenTransfer|_exists|_isApprovedOrOwner|_requireMinted|_setupRole|_burn(?=\(uint)"
    r"|isContract|safeApprove|toEthSignedMessageHash|(in|de)creaseAllowance)\b"
)
_USE_4: Final = "write “@openzeppelin/contracts@4/” in the imports"


class PackageImport(NamedTuple):
    """An import of a file from OpenZeppelin."""

    path: str
    """Within the package."""
    major: str | None
    """The version, if it is named."""

    @property
    def is_available(self) -> bool:
        return self.major is None or self.major in _VERSIONS


def parse_import(path: str) -> PackageImport | None:
    """Return what an import asks of OpenZeppelin, or None if it is about something else."""
    found = next(filter(None, (re.match(spelling, path) for spelling in _SPELLINGS)), None)
    return None if found is None else PackageImport(path[found.end() :], found.groupdict().get("major"))


def choose_package(imports: Sequence[PackageImport]) -> NpmPackage:
    """Return the version that the imports name, or else the latest that has their files. Versions don't mix."""
    named = next((wanted.major for wanted in imports if wanted.major in _VERSIONS), None)
    if named is not None:
        return _VERSIONS[named]
    return OPENZEPPELIN_4 if any(_ONLY_IN_4.match(wanted.path) for wanted in imports) else OPENZEPPELIN


def explain_missing(package: NpmPackage, path: str, paths: Iterable[str]) -> str:
    """Return what to do about a file that is not among those of a package."""
    title = f"{package.title} {package.version}"
    moved = [other for other in paths if posixpath.basename(other) == posixpath.basename(path)]
    if moved:
        return f"In {title}, this file is at {moved[0]}."
    advice = f" If the source is for version 4, {_USE_4}." if package is OPENZEPPELIN else ""
    return f"{title} has no such file.{advice}"


def advise(package: NpmPackage | None, excerpt: str, lacks_owner: bool) -> str:
    """Return what to do about an error in an excerpt, if version 5 has changed what it uses."""
    if package is not OPENZEPPELIN:
        return ""
    if lacks_owner:
        return f"Since OpenZeppelin 5, Ownable requires an initial owner: write “Ownable(msg.sender)”, or {_USE_4}."
    idiom = _IDIOMS_OF_4.search(excerpt)
    return f"This use of {idiom[0]} is from OpenZeppelin 4: {_USE_4}." if idiom else ""
