"""Work on a Dask cluster. Its machines are checked first, and what goes wrong with them is explained in a sentence."""

import logging
import pickle
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import CancelledError
from contextlib import contextmanager
from functools import cache
from hashlib import blake2b
from importlib import import_module
from pathlib import Path
from queue import Empty, SimpleQueue
from time import monotonic, sleep
from typing import Any, Final

import chain
from chain.errors import ChainroomError, InvalidInput

WAIT_FOR_WORKERS_S: Final = 10.0
"""Long enough for a worker to start, or to be restarted."""
CHECK_EVERY_S: Final = 1.0
_ENGINE_SUFFIXES: Final = (".py", ".toml", ".json")


class WorkInterrupted(ChainroomError):
    """Something outside the program has stopped the work. The results so far are valid."""


@cache
def compute_engine_hash() -> str:
    """Return a hash of the engine's files. Unlike the version number, it changes with every change of the code."""
    folder = Path(chain.__file__).parent
    names = [path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.suffix in _ENGINE_SUFFIXES]
    digest = blake2b(digest_size=8)
    for name in sorted(names):
        digest.update((folder / name).read_bytes().replace(b"\r\n", b"\n"))  # Git may change line ends on Windows
    return digest.hexdigest()


def work_on_cluster[T, R](tasks: Iterable[T], work: Callable[[T], R], address: str) -> Iterator[R]:
    """Yield results as they complete. Raises WorkInterrupted, and any exception of ``work``."""
    try:
        distributed: Any = import_module("distributed")
    except ImportError:
        sentence = "Dask is not installed. Install it with pip install '.[cluster]'."
        raise InvalidInput(
            "--dask", address, "available only after pip install '.[cluster]'", sentence=sentence
        ) from None
    with _silence_dask(), _connect(distributed, address) as client:
        try:
            yield from _Cluster(client, address).work_on(tasks, work)
        except distributed.KilledWorker:
            raise WorkInterrupted(
                "Several Dask workers crashed while working on the same run, perhaps for lack of memory."
            ) from None
        except CancelledError, OSError, distributed.client.ClosedClientError:
            raise WorkInterrupted(f"The connection to the Dask scheduler at {address} was lost.") from None


@contextmanager
def _silence_dask() -> Iterator[None]:
    """Dask logs a traceback for each lost connection."""
    level = logging.root.manager.disable
    logging.disable(logging.CRITICAL)  # each of its loggers has a level of its own
    try:
        yield
    finally:
        logging.disable(level)


def _connect(distributed: Any, address: str) -> Any:
    try:
        # A client that fails on its address stays open, and may block its thread. WebSocket URLs have no fixed form.
        if not address.startswith(("ws://", "wss://")):
            distributed.comm.get_address_host(address)
        return distributed.Client(address)
    except OSError:
        raise ChainroomError(
            f"There is no Dask scheduler at {address}. Start one with `dask scheduler`, or correct the address."
        ) from None
    except ValueError as error:
        raise InvalidInput("--dask", address, f"the address of a Dask scheduler ({error})", is_key=True) from None


class _Cluster:
    """A connected cluster, whose workers may come and go."""

    def __init__(self, client: Any, address: str) -> None:
        self._client = client
        self._address = address
        self._checked: set[str] = set()

    def work_on[T, R](self, tasks: Iterable[T], work: Callable[[T], R]) -> Iterator[R]:
        self._check_workers()
        self._check_scheduler()
        finished: SimpleQueue[Any] = SimpleQueue()
        jobs = [pickle.dumps((work, task)) for task in tasks]
        futures = [self._client.submit(_run_job, compute_engine_hash(), job, pure=False) for job in jobs]
        for future in futures:
            future.add_done_callback(finished.put)
        for _ in futures:
            yield self._fetch(self._wait_for_next(finished))

    def _wait_for_next(self, finished: SimpleQueue[Any]) -> Any:
        while True:
            try:
                return finished.get(timeout=CHECK_EVERY_S)
            except Empty:
                self._check_workers()

    def _fetch(self, future: Any) -> Any:
        """A result is lost with the worker that holds it, and then waits for another worker."""
        timeout_s = CHECK_EVERY_S
        while True:
            try:
                return future.result(timeout=timeout_s)
            except TimeoutError:
                self._check_workers()
                timeout_s *= 2  # the network may just be slow

    def _check_scheduler(self) -> None:
        """The scheduler computes nothing, but imports the function that it hands out."""
        try:
            self._client.run_on_scheduler(compute_engine_hash)
        except ImportError, AttributeError:
            raise _describe_other_release(f"The Dask scheduler at {self._address}") from None

    def _check_workers(self) -> None:
        unchecked = sorted(self._wait_for_workers() - self._checked)
        answers = self._client.run(compute_engine_hash, workers=unchecked, on_error="return") if unchecked else {}
        for worker, answer in answers.items():
            if isinstance(answer, OSError):  # it has just left
                continue
            if answer != compute_engine_hash():
                raise _describe_other_release(f"The Dask worker at {worker}")
            self._checked.add(worker)

    def _wait_for_workers(self) -> set[str]:
        deadline_s = monotonic() + WAIT_FOR_WORKERS_S
        while not (workers := set(self._client.nthreads())):
            if monotonic() > deadline_s:
                raise WorkInterrupted(
                    f"The Dask scheduler at {self._address} has no workers. "
                    f"Start one with `dask worker {self._address}`."
                )
            sleep(CHECK_EVERY_S)
        return workers


def _run_job(engine_hash: str, job: bytes) -> Any:
    """Run a job, unless this worker has joined since the last check and has another engine."""
    if engine_hash != compute_engine_hash():
        raise _describe_other_release("A Dask worker")
    work, task = pickle.loads(job)
    return work(task)


def _describe_other_release(machine: str) -> WorkInterrupted:
    return WorkInterrupted(
        f"{machine} doesn't have this release of chainroom. Install it there, then restart the process."
    )
