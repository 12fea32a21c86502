"""A run's save re-executes to the same digest: here, or in another process, whose sets have another order."""

import atexit
import json
import subprocess
import sys
from dataclasses import astuple
from functools import cache
from typing import Any, Final

from chain.consensus import registry
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.errors import InvalidReplay, ReplayDiverged
from chain.lab.chaos.violation import Violation
from chain.replay import Replay, record
from chain.simulation.simulation import Simulation

_PROGRAM: Final = f"import sys; sys.path[:] = sys.argv[1:]; from {__name__} import serve; serve()"


def check_replay(simulation: Simulation, is_elsewhere: bool = False) -> None:
    """Check that the run's save re-executes to the same digest, without needing any repair."""
    save = record(simulation)
    difference = _ask_other_process(save) if is_elsewhere and sys.platform != "emscripten" else None
    if difference:
        raise Violation("replay", f"in another process: {difference}")
    if difference is None and (difference := _find_difference(save)):
        raise Violation("replay", difference)


def _find_difference(save: dict[str, Any]) -> str:
    try:
        replay = Replay(save)
        while not replay.advance():
            pass
    except (ReplayDiverged, InvalidReplay) as error:
        return str(error)
    return (
        "" if len(replay.simulation.log) == len(save["commands"]) else "the save lacks a command that changed the run"
    )


def _ask_other_process(save: dict[str, Any]) -> str | None:
    """Return what differs there; None if the protocol is registered only in this process."""
    process = _start_process()
    assert process.stdout is not None
    file = registry.PROTOCOLS[save["scenario"]["consensus"]["protocol"]].file
    try:
        print(json.dumps([save, file and astuple(file)]), file=process.stdin, flush=True)
        answer: str | None = json.loads(process.stdout.readline())
    except BaseException:  # after an interruption, its answer would be taken for that to the next save
        process.kill()
        _start_process.cache_clear()
        raise
    return answer


@cache
def _start_process() -> subprocess.Popen[str]:
    """Start one process for all runs. ``-R`` gives it a random hash seed, whatever PYTHONHASHSEED says."""
    process = subprocess.Popen(
        [sys.executable, "-R", "-c", _PROGRAM, *sys.path],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        encoding="utf-8",
    )
    atexit.register(_end_process, process)
    return process


def _end_process(process: subprocess.Popen[str]) -> None:
    process.kill()  # closing its input is not enough: a fork of this process may hold it open
    process.communicate()


def serve() -> None:
    """Be the other process: read a save and its protocol's file from each line, and answer with what differs."""
    answers = sys.stdout
    sys.stdout = sys.stderr  # a protocol may print
    for line in sys.stdin:
        save, file = json.loads(line)
        if file:
            register(ProtocolFile(*file))
        is_known = save["scenario"]["consensus"]["protocol"] in registry.PROTOCOLS
        print(json.dumps(_find_difference(save) if is_known else None), file=answers, flush=True)
