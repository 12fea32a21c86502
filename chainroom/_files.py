"""Scenarios and runs as files, which the program opens too."""

from os import PathLike, fspath
from pathlib import Path

from app.base.storage.errors import DamagedFile, ExistingFile
from app.base.storage.saves import encode_save, read_save_file
from app.run.destroying import Request, write_file
from chain.replay import Replay, record
from chain.scenario import Scenario
from chain.simulation.simulation import Simulation


def read_scenario(source: str | PathLike[str]) -> Scenario:
    """Return a shipped scenario by its name, or the one in a ``.toml`` file. Raises ChainroomError."""
    from app.cli import sources

    return sources.read_scenario(fspath(source))


def save_run(run: Simulation, path: str | PathLike[str]) -> Path:
    """Write a save that ``chainroom replay`` opens, and return its path.

    It replaces an earlier save, but no other kind of file. Raises ChainroomError, with no changes made.
    """
    target = Path(path).expanduser()
    if target.exists() and target.stat().st_size:
        try:
            read_save_file(target)
        except DamagedFile:
            raise ExistingFile("already exists and is not a save; it was not overwritten", target) from None
    write_file(target, encode_save(record(run)), Request.SAVE)
    return target


def load_run(path: str | PathLike[str]) -> Simulation:
    """Execute a save again, verify it, and return the run at its end, ready to continue. Raises ChainroomError."""
    replay = Replay(read_save_file(Path(path).expanduser()))
    replay.check_comparable()
    while not replay.advance():
        pass
    return replay.simulation
