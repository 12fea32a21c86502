"""The contracts that come with one in Solidity: those that it creates, and its external libraries.

A library is deployed by itself, and a contract that uses it needs its address.
"""

from collections.abc import Iterable, Mapping, Sequence

from app.run.contracts.contracts import Deployed
from chain.contracts.artifact import Artifact
from chain.units import Address


def list_libraries(contract: Artifact, build: Sequence[Artifact]) -> tuple[Artifact, ...]:
    """Return the libraries in a build that a contract needs, and those that they need."""
    needed = [contract]
    for user in needed:
        names = user.links.keys() - {artifact.name for artifact in needed}
        needed.extend(artifact for artifact in build if artifact.name in names and _is_library(artifact))
    return tuple(needed[1:])


def list_products(factory: Artifact, build: Iterable[Artifact]) -> tuple[Artifact, ...]:
    """Return the contracts that one can create. Their code is part of its own."""
    smaller = (artifact for artifact in build if len(artifact.bytecode) < len(factory.bytecode))
    return tuple(artifact for artifact in smaller if artifact.bytecode in factory.bytecode)


def list_companions(contract: Artifact, build: Sequence[Artifact]) -> tuple[Artifact, ...]:
    """Return a contract's libraries and products."""
    return (*list_libraries(contract, build), *list_products(contract, build))


def _is_library(artifact: Artifact) -> bool:
    """A library with external functions begins with PUSH20 of its own address."""
    return artifact.runtime.startswith(b"\x73")


def find_libraries(contract: Artifact, own: Mapping[str, Artifact], deployed: Iterable[Deployed]) -> dict[str, Address]:
    """Return the latest deployment of each library that a contract needs.

    They are recognized by the code of the user's own copy, because anyone can publish a contract under any name.
    """
    libraries = [own[name] for name in contract.links if name in own]
    return {library.name: found.address for found in deployed for library in libraries if library.is_code(found.code)}


def explain_missing(contract: Artifact, own: Mapping[str, Artifact], found: Mapping[str, Address]) -> str:
    """Return what to do about the first library that a contract lacks; empty if it has them all."""
    name = next((name for name in contract.links if name not in found), None)
    if name is None:
        return ""
    where = "it is in your list" if name in own else "start by opening its artifact or source"
    return f"{contract.name} calls the library {name}. Deploy {name} first: {where}."
