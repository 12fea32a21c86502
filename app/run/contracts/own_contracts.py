"""The user's own contracts and drafts, stored in a file beside the wallets and shared by all runs."""

from collections.abc import Mapping, Set
from dataclasses import replace
from itertools import count
from pathlib import Path
from typing import Any, Final, NamedTuple

from app.base.storage.database import (
    FileKind,
    Notice,
    change_database,
    describe_damage,
    get_document,
    log_notice,
    put_document,
    read_database,
)
from app.base.storage.errors import StorageError
from app.base.storage.paths import get_home
from app.run.contracts.compiler_problem import CompilerProblem
from chain.contracts.artifact import Artifact, read_artifact
from chain.errors import ChainroomError

CONTRACTS: Final = FileKind("contracts", format=1, begins_anew=True)
FILE: Final = "contracts.json"


class NewContract(NamedTuple):
    """What the editor and the dialog for files add to the library."""

    artifact: Artifact
    companions: tuple[Artifact, ...] = ()
    """The libraries that it has to be linked with, and the contracts that it creates."""
    file: Path | None = None
    """The file of its Solidity source, where the imports of later edits start."""
    notes: tuple[str, ...] = ()
    """How it was compiled, where that is not what the source asks for."""
    warnings: tuple[CompilerProblem, ...] = ()

    def avoid_names(self, taken: Set[str]) -> NewContract:
        """Return the same contracts, with numbers after the names that are taken."""
        names: dict[str, str] = {}
        for artifact in (self.artifact, *self.companions):
            names[artifact.name] = find_free_name(artifact.name, {*taken, *names.values()})

        def rename(artifact: Artifact) -> Artifact:
            links = {names.get(name, name): starts for name, starts in artifact.links.items()}
            return replace(artifact, name=names[artifact.name], links=links)

        return self._replace(artifact=rename(self.artifact), companions=tuple(map(rename, self.companions)))


def find_free_name(name: str, taken: Set[str]) -> str:
    """Return the name, with a number if it is taken."""
    names = (f"{name}_{number}" if number > 1 else name for number in count(1))
    return next(name for name in names if name not in taken)


def read_file_path(name: str) -> Path | None:
    """Return the file from which a Solidity contract was compiled, if there was one."""
    try:
        paths = get_document(read_database(get_home() / FILE, CONTRACTS), "files") or {}
    except StorageError:
        return None
    return Path(paths[name]) if isinstance(paths.get(name), str) else None


def read_own(on_notice: Notice = log_notice) -> tuple[dict[str, Artifact], dict[str, str]]:
    """Return contracts and drafts by name. Unreadable entries are skipped but stay in the file."""
    try:
        database = read_database(get_home() / FILE, CONTRACTS)
    except StorageError as error:
        on_notice(describe_damage(error, "your own contracts"))
        return {}, {}
    artifacts = {}
    for name, document in (get_document(database, "artifacts") or {}).items():
        try:
            artifacts[name] = read_artifact(document)
        except ChainroomError:
            continue
    return artifacts, get_document(database, "drafts") or {}


def read_setups() -> dict[str, Any]:
    """Return the cards' setups that are not complete. ``read_own`` has reported a damaged file."""
    try:
        return get_document(read_database(get_home() / FILE, CONTRACTS), "setups") or {}
    except StorageError:
        return {}


def write_own(table: str, name: str, value: Mapping[str, Any] | str | None) -> None:
    """Store an artifact, a draft, a file's path or a setup under a name; None deletes it. Raises StorageError."""
    with change_database(get_home() / FILE, CONTRACTS) as database:
        known = get_document(database, table) or {}
        known.pop(name, None)
        put_document(database, table, known if value is None else known | {name: value})
