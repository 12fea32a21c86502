"""Rebuilds an earlier state of a run from the cache, from a checkpoint, or from its start."""

from contextlib import suppress

from app.run.blocks.index import get_index
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import find_passed, iter_cached
from chain.simulation.simulation import Simulation
from chain.snapshot import Report
from chain.units import TimeUs


def rebuild(original: Simulation, checkpoints: Checkpoints, at_us: TimeUs, report: Report) -> Simulation:
    """Return a simulation that reproduces a run up to a given time, once it has been run that far."""
    base = checkpoints.find(at_us)
    commands = [entry for entry in original.log if entry.time_us <= at_us]
    done_work = 0 if base is None else base.steps + base.build.commands
    cached = iter_cached(original, commands, at_us, done_work=done_work, report=report)
    if (run := find_passed(cached, original.history.short_digests, original.world.kernel.steps)) is not None:
        return run
    run = base.build() if base is not None else Simulation(original.world.setup, original.scenario)
    run.feed(commands)
    if base is not None and (index := get_index.find(original.world)) is not None:
        with suppress(RuntimeError):  # another thread has added to it; then the branch is indexed anew
            get_index.put(run.world, index.copy_for(run.world))
    return run
