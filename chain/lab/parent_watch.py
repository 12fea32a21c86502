"""Ends a worker process with its parent. A pool's workers would otherwise wait for their next task for ever."""

import signal
from multiprocessing import parent_process
from threading import Thread


def watch_parent() -> None:
    """Make this worker end when its parent does, even if that is killed, and in the middle of a task."""
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # a forked worker has the handlers of the user's script
    Thread(target=_end_with_parent, daemon=True).start()


def _end_with_parent() -> None:
    parent = parent_process()
    assert parent is not None
    parent.join()
    signal.raise_signal(signal.SIGTERM)
