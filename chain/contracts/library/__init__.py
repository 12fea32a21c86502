"""The packaged contracts: documented Vyper sources with their compiled artifacts.

``tools/compile_contracts.py`` writes the artifacts, and a test recompiles and compares them. Artifacts include the
source, so the debugger and the contract library need no compiler. The contracts are for teaching: tested, but not
audited.
"""

from collections.abc import Iterator
from functools import cache
from importlib.resources import files
from typing import NamedTuple

import msgspec

from chain.contracts.artifact import Artifact, read_artifact
from chain.errors import InvalidInput

_PLACE = files(__name__)


@cache
def iter_names() -> tuple[str, ...]:
    """Return the names of all packaged contracts in alphabetical order."""
    return tuple(sorted(_find_names()))


def _find_names() -> Iterator[str]:
    for file in _PLACE.iterdir():
        if file.name.endswith(".json"):
            yield file.name.removesuffix(".json")


@cache
def load_artifact(name: str) -> Artifact:
    """Return a packaged contract by name. Raises InvalidInput with the available names."""
    if name not in iter_names():
        raise InvalidInput("packaged contract", name, f"one of {', '.join(iter_names())}")
    return read_artifact(_PLACE.joinpath(f"{name}.json").read_bytes())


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
    documents = {
        name: msgspec.json.decode(_PLACE.joinpath(f"{name}.json").read_bytes(), type=_Document) for name in iter_names()
    }
    return {
        name: Codes(_read_hex(found.bytecode), _read_hex(found.deployedBytecode)) for name, found in documents.items()
    }


def _read_hex(text: str) -> bytes:
    return bytes.fromhex(text.removeprefix("0x"))
