"""Protocols available as ``consensus.protocol``. Users' files are added by ``file_loading.register``.

To ship a protocol file with chainroom:

1. Move it into this folder, import from ``chain``, and list it below. It then has to supply what a file gets for free:
   a field ``protocol`` in ``Parameters``; in each agent, an attribute ``rules`` and a method ``copy`` that copies its
   containers; and ``Rules.wakes_agents``, if the agents have ``on_block``. A message whose bytes equal an earlier
   one's is now dropped, so give each kind of message ``tag=True``, and a field for its sender and its round.
   It is judged as the file was, unless its rules also derive from ``Traits`` (traits.py) and say more.
2. Describe it in app/run/protocols/NAME.py, as raft.py there does, and in docs/protocols/NAME.md. If its rules
   require a block to name its validator's account, set ``has_fixed_coinbase`` there.
3. In app/terminal/shell/rules.toml, explain its own rules, and add its sentence to ``consensus/fork-choice`` and
   ``consensus/finality``.
4. Run ``python tools/generate.py``, and ``pytest -k NAME``: many tests run once for each protocol. Also plant a bug
   in it, in tests/chain/lab/chaos/planted_bugs.toml.
"""

from collections.abc import Callable
from importlib import import_module
from typing import Any, Final, NamedTuple

from chain.consensus.base import Setup
from chain.consensus.protocol_file import MissingProtocol, ProtocolFile


class ProtocolEntry(NamedTuple):
    """A protocol's parameters and factory."""

    parameters: type[Any]
    """The msgspec struct of its ``[consensus]`` table, with ``protocol`` and ``interval``."""
    build: Callable[..., Setup[Any]]
    file: ProtocolFile | None = None
    """The user's file, which another process can register too; None for a shipped protocol."""


def _find(module: str, parameters: str) -> ProtocolEntry:
    """Return the entry of a module in ``chain.consensus``, given the name of its parameters class."""
    protocol = import_module(f"{__package__}.{module}")
    return ProtocolEntry(getattr(protocol, parameters), protocol.build)


PROTOCOLS: dict[str, ProtocolEntry] = {
    "delegated-proof-of-stake": _find("delegated_proof_of_stake", "DelegatedParameters"),
    "ghost": _find("ghost", "GhostParameters"),
    "proof-of-authority": _find("proof_of_authority", "ProofOfAuthorityParameters"),
    "proof-of-stake": _find("proof_of_stake", "ProofOfStakeParameters"),
    "proof-of-work": _find("proof_of_work", "ProofOfWorkParameters"),
    "raft": _find("raft", "RaftParameters"),
    "snowman": _find("snowman", "SnowmanParameters"),
    "tendermint": _find("tendermint", "TendermintParameters"),
}

ONE_VOTE_EACH: Final = ("proof-of-authority", "raft")
"""Protocols whose members need neither stake nor hash rate."""
MANY_VOTES: Final = {"proof-of-stake": 100_000_000, "raft": 25_000_000, "tendermint": 1_000_000}
"""Voters times nodes from which a run can take gigabytes, for protocols in which all voters send votes to all nodes."""


def list_files() -> list[ProtocolFile]:
    """Return the protocol files that this process has loaded."""
    return [entry.file for entry in PROTOCOLS.values() if entry.file is not None]


def find_loaded(protocol: str) -> str:
    """Return the registered value for a protocol file, which may have been renamed. Raises MissingProtocol."""
    if protocol in PROTOCOLS:
        return protocol
    for file in list_files():
        if file.sha256.startswith(protocol.rpartition("@")[2]):
            return file.protocol
    raise MissingProtocol(protocol, list_files())
