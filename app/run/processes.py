"""Work in processes of their own, which end with the program."""

import gc
import os
import signal
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, redirect_stderr
from multiprocessing import get_context
from typing import TYPE_CHECKING, Final, NamedTuple, cast

from app.base.crash_report import OUT_OF_MEMORY
from chain.consensus.file_loading import call_with_files
from chain.consensus.protocol_file import ProtocolFile
from chain.consensus.registry import list_files
from chain.errors import ChainroomError, describe_error
from chain.lab.parent_watch import watch_parent
from chain.snapshot import Report

if TYPE_CHECKING:
    from multiprocessing.connection import Connection

NEW_OBJECTS: Final = 50_000
"""Objects after which a worker looks for garbage. By default, it would search a long run's history again and again."""
POLL_S: Final = 0.1
KILLED: Final = "Its process was ended from outside, perhaps for lack of memory."


class _Outcome(NamedTuple):
    """The last message of a process."""

    result: object = None
    problem: str = ""


@contextmanager
def starting_processes() -> Iterator[None]:
    """Set what new processes inherit. Ctrl+C waits until they are prepared, or their imports would print tracebacks."""
    os.environ["PYTHONSAFEPATH"] = "1"  # don't import modules such as random.py from the user's folder
    _block_interrupts(is_blocked=True)
    try:
        with redirect_stderr(sys.__stderr__):  # Textual's has no file descriptor
            yield
    finally:
        _block_interrupts(is_blocked=False)


def _block_interrupts(*, is_blocked: bool) -> None:
    if sys.platform != "win32":
        signal.pthread_sigmask(signal.SIG_BLOCK if is_blocked else signal.SIG_UNBLOCK, {signal.SIGINT})


def prepare_process() -> None:
    """Make a worker exit when its parent process ends, even if that is killed."""
    gc.set_threshold(NEW_OBJECTS)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    _block_interrupts(is_blocked=False)
    watch_parent()


def work_apart[R](work: Callable[[Report], R], report: Report) -> R:
    """Return the result of work that a new process does. If ``report`` raises an exception, the process ends.

    It has the protocol files that this one has loaded. Raises ChainroomError if the work fails in any way.
    """
    context = get_context("spawn")
    receiver, sender = context.Pipe(duplex=False)
    process = context.Process(target=_serve, args=(work, list_files(), sender))
    with receiver:
        with sender, starting_processes():
            process.start()
        try:
            return cast("R", _follow(receiver, report))
        finally:
            process.kill()
            process.join()


def _follow(receiver: Connection[None, float | _Outcome], report: Report) -> object:
    message: float | _Outcome = 0.0
    while not isinstance(message, _Outcome):
        report(message)
        try:
            message = receiver.recv() if receiver.poll(POLL_S) else message
        except EOFError, OSError:
            raise ChainroomError(KILLED) from None
    if message.problem:
        raise ChainroomError(message.problem)
    return message.result


def _serve(
    work: Callable[[Report], object], files: Sequence[ProtocolFile], sender: Connection[float | _Outcome, None]
) -> None:
    """Do the work, and print nothing: the terminal belongs to the parent."""
    prepare_process()
    with open(os.devnull, "wb") as nowhere:
        os.dup2(nowhere.fileno(), 1)
        os.dup2(nowhere.fileno(), 2)
    try:
        sender.send(_Outcome(call_with_files(files, work, lambda share: sender.send(float(share)))))
    except ChainroomError as error:
        sender.send(_Outcome(problem=describe_error(error)))
    except MemoryError:
        sender.send(_Outcome(problem=OUT_OF_MEMORY))
    except Exception as error:  # its text may contain secrets
        sender.send(_Outcome(problem=f"This is a bug ({type(error).__name__})."))
