"""The packaged contracts: documented Vyper sources with their compiled artifacts.

``tools/compile_contracts.py`` writes the artifacts, and a test recompiles and compares them. Artifacts include the
source, so the debugger and the contract library need no compiler. The contracts are for teaching: tested, but not
audited.

A contract's bytecode is part of a run's digest, so any change other than to comments needs a new rules version:

1. Copy the keys ``contractName``, ``abi``, ``bytecode`` and ``deployedBytecode`` of its artifact to
   ``rules_N/NAME.json``, where N is the last rules version that deploys this bytecode.
2. Change the source, and compile it again. The ABI must stay the same, so that only code that deploys or recognises a
   contract has to know about versions.

Earlier runs deploy the copy. It has no source, so their debugger shows opcodes, and their storage has no names.
``rules_6`` has the former pool, router, lending market and stablecoin, under another licence (NOTICE.md).
"""

from collections.abc import Iterator
from functools import cache
from importlib.resources import files
from importlib.resources.abc import Traversable
from typing import NamedTuple

import msgspec

from chain.contracts.artifact import Artifact, read_artifact
from chain.errors import InvalidInput
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION

_PLACE = files(__name__)


@cache
def iter_names() -> tuple[str, ...]:
    """Return the names of all packaged contracts in alphabetical order."""
    return tuple(sorted(_find_names(_PLACE)))


def _find_names(folder: Traversable) -> Iterator[str]:
    for file in folder.iterdir():
        if file.name.endswith(".json"):
            yield file.name.removesuffix(".json")


class _Version(NamedTuple):
    """One form of a packaged contract."""

    name: str
    last_rules_version: int

    def read(self) -> bytes:
        return _get_folder(self.last_rules_version).joinpath(f"{self.name}.json").read_bytes()


def _get_folder(last_rules_version: int) -> Traversable:
    return _PLACE if last_rules_version == RULES_VERSION else _PLACE.joinpath(f"rules_{last_rules_version}")


@cache
def _list_versions() -> tuple[_Version, ...]:
    """Return every form of every contract, oldest first."""
    folders = {version: _get_folder(version) for version in range(OLDEST_RULES_VERSION, RULES_VERSION + 1)}
    return tuple(
        _Version(name, version)
        for version, folder in folders.items()
        if folder.is_dir()
        for name in sorted(_find_names(folder))
    )


@cache
def load_artifact(name: str, rules_version: int = RULES_VERSION) -> Artifact:
    """Return a packaged contract as runs of a rules version deploy it. Raises InvalidInput with the available names."""
    for version in _list_versions():
        if version.name == name and rules_version <= version.last_rules_version:
            return _load(version)
    raise InvalidInput("packaged contract", name, f"one of {', '.join(iter_names())}", choices=iter_names())


@cache
def _load(version: _Version) -> Artifact:
    return read_artifact(version.read())


def iter_matching(code: bytes, *, creates: bool = False) -> Iterator[Artifact]:
    """Yield the packaged contracts of any rules version with which a deployed code, or an initcode, begins."""
    for version in _list_versions():
        codes = _read_codes(version)
        if code.startswith(codes.creation if creates else codes.runtime):
            yield _load(version)


def read_source(name: str) -> str:
    """Return the source of one of the packaged contracts."""
    return _PLACE.joinpath(f"{name}.vy").read_text(encoding="utf-8")


class _Document(msgspec.Struct):
    bytecode: str
    deployedBytecode: str  # noqa: N815 - as compilers call it


class Codes(NamedTuple):
    """The bytecode of a contract, without constructor arguments and immutables."""

    creation: bytes
    runtime: bytes


@cache
def get_codes() -> dict[str, Codes]:
    """Return the bytecode of all packaged contracts by name, without parsing the rest of their artifacts."""
    return {name: _read_codes(_Version(name, RULES_VERSION)) for name in iter_names()}


@cache
def _read_codes(version: _Version) -> Codes:
    document = msgspec.json.decode(version.read(), type=_Document)
    return Codes(_read_hex(document.bytecode), _read_hex(document.deployedBytecode))


def _read_hex(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))
