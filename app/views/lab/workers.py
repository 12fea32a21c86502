"""Parallel execution on all cores or on a Dask cluster."""

import concurrent.futures
import gc
import os
import signal
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, redirect_stderr
from functools import partial
from multiprocessing import active_children, get_context
from typing import Final

from app.base.background import IS_POSSIBLE
from app.views.lab.cluster import WorkInterrupted, work_on_cluster
from chain.consensus.file_loading import call_with_files
from chain.consensus.registry import list_files
from chain.lab.parent_watch import watch_parent
from chain.lab.sweep import WORKER_KILLED

NEW_OBJECTS: Final = 50_000
"""Objects after which a worker looks for garbage. By default, it would search a long run's history again and again."""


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
    os.environ["PYTHONSAFEPATH"] = "1"  # don't import modules such as random.py from the user's folder
    with redirect_stderr(sys.__stderr__):  # inherited by new processes; Textual's has no file descriptor
        pool = concurrent.futures.ProcessPoolExecutor(mp_context=get_context("spawn"), initializer=_prepare)
    with pool:
        own = []
        try:
            with redirect_stderr(sys.__stderr__), _defer_interrupts():
                pieces = [pool.submit(work, task) for task in tasks]
                own = [child for child in active_children() if child not in others]
            yield from (piece.result() for piece in concurrent.futures.as_completed(pieces))
        except BaseException:
            for child in own:
                child.terminate()  # the remaining results are not needed
            raise


@contextmanager
def _defer_interrupts() -> Iterator[None]:
    """New workers inherit this until they are prepared. Ctrl+C during their imports would print tracebacks."""
    _block_interrupts(is_blocked=True)
    try:
        yield
    finally:
        _block_interrupts(is_blocked=False)


def _block_interrupts(*, is_blocked: bool) -> None:
    if sys.platform != "win32":
        signal.pthread_sigmask(signal.SIG_BLOCK if is_blocked else signal.SIG_UNBLOCK, {signal.SIGINT})


def _prepare() -> None:
    """Make a worker exit when its parent process ends, even if that is killed."""
    gc.set_threshold(NEW_OBJECTS)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    _block_interrupts(is_blocked=False)
    watch_parent()
