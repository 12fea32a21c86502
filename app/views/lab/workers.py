"""Parallel execution on all cores or on a Dask cluster."""

import concurrent.futures
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from multiprocessing import active_children, get_context

from app.base.background import IS_POSSIBLE
from app.run.processes import prepare_process, starting_processes
from app.views.lab.cluster import WorkInterrupted, work_on_cluster
from chain.consensus.file_loading import call_with_files
from chain.consensus.registry import list_files
from chain.lab.sweep import WORKER_KILLED


def work_on[T, R](tasks: Iterable[T], work: Callable[[T], R], address: str = "") -> Iterator[R]:
    """Yield results as they complete. ``address`` is that of a Dask scheduler.

    Raises WorkInterrupted if workers are lost or memory runs out, and any other exception of ``work``.
    """
    if files := list_files():
        work = partial(call_with_files, files, work)
    try:
        if not IS_POSSIBLE:
            yield from map(work, tasks)
        elif address:
            yield from work_on_cluster(tasks, work, address)
        else:
            yield from _work_on_cores(tasks, work)
    except concurrent.futures.BrokenExecutor:
        raise WorkInterrupted(WORKER_KILLED) from None
    except MemoryError:
        raise WorkInterrupted(
            "There is not enough memory for one of the runs. Close other programs, or use fewer nodes."
        ) from None


def _work_on_cores[T, R](tasks: Iterable[T], work: Callable[[T], R]) -> Iterator[R]:
    others = active_children()  # belong to other experiments
    with starting_processes():
        pool = concurrent.futures.ProcessPoolExecutor(mp_context=get_context("spawn"), initializer=prepare_process)
    with pool:
        own = []
        try:
            with starting_processes():
                pieces = [pool.submit(work, task) for task in tasks]
                own = [child for child in active_children() if child not in others]
            yield from (piece.result() for piece in concurrent.futures.as_completed(pieces))
        except BaseException:
            for child in own:
                child.terminate()  # the remaining results are not needed
            raise
