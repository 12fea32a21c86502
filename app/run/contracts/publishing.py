"""Publishes a contract in a run. Everyone who gets the run can read it, so it names no folder of this computer."""

import re
from dataclasses import replace
from pathlib import PureWindowsPath
from typing import Any, Final

from msgspec.json import encode as encode_json

from chain.contracts.artifact import Artifact
from chain.contracts.compiler_output import get_list, get_table
from chain.simulation.commands import PublishContract
from chain.units import NodeId

_INTERFACE_SUFFIX: Final = re.compile(r"(\.(?:vyi|vy|json))(?=$|[\s\[\],)])")
_FOLDERS: Final = re.compile(r"(?<![^\s\[(])(?=[^\s\[(]*[/\\]).*[/\\]", re.DOTALL)
"""From the first word with a separator up to the last separator. A folder's name may contain spaces and brackets."""


def build_publication(node: NodeId, artifact: Artifact) -> PublishContract:
    """Return the command that publishes a contract. A compiler that was run by hand may have noted absolute paths."""
    folder = PureWindowsPath(artifact.path).parent
    public = replace(
        artifact,
        path=_shorten_path(artifact.path, folder),
        imports=tuple(file._replace(path=_shorten_path(file.path, folder)) for file in artifact.imports),
        reasons={offset: _drop_folders(reason) for offset, reason in artifact.reasons.items()},
        storage_types={name: _drop_origins(kind) for name, kind in artifact.storage_types.items()},
    )
    return PublishContract(node, encode_json(public.to_json()))


def _shorten_path(text: str, folder: PureWindowsPath) -> str:
    """Return a path within a project as it is. Any other begins at the contract's folder, or is only a file's name."""
    path = PureWindowsPath(text)  # it also reads the paths of other systems
    if not path.anchor and ".." not in path.parts:
        return text
    is_below = path.is_relative_to(folder) and ".." not in path.parts[len(folder.parts) :]
    return path.relative_to(folder).as_posix() if is_below and folder.name else path.name


def _drop_folders(reason: str) -> str:
    """Return Vyper's reason for a revert with only the file names of the interfaces that it mentions."""
    *pieces, rest = _INTERFACE_SUFFIX.split(reason)
    return "".join(_FOLDERS.sub("", piece) for piece in pieces) + rest


def _drop_origins(kind: Any) -> Any:
    """Return solc's description of a type without the file that it notes for each member of a struct."""
    members = [
        {key: value for key, value in get_table(member).items() if key != "contract"}
        for member in get_list(kind, "members")
    ]
    return {**kind, "members": members} if members else kind
