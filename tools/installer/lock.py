"""Lets only one installation at a time work in this folder.

The operating system holds the lock, so it ends with the process. It is on the script, since .venv may be replaced.
"""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO, Final

from prepare_venv import PROJECT

from installer.progress import say

SCRIPT: Final = PROJECT / "tools/install.py"
RETRY_S: Final = 0.2
LOCKED_BYTE: Final = 2**30
"""Windows lets nobody else read a locked byte, so it is far beyond the script's end."""


@contextmanager
def lock_folder() -> Iterator[None]:
    """Wait until no other installation is under way, and keep others waiting."""
    with _open_script() as script:
        script.seek(LOCKED_BYTE)
        if _must_wait(script.fileno()):
            say("Waiting for another installation in this folder to finish.")
            while _must_wait(script.fileno()):
                time.sleep(RETRY_S)
        yield


def _open_script() -> BinaryIO:
    """Open it for writing, which NFS needs for a lock, if that is allowed. On Windows, only trying tells."""
    try:
        return SCRIPT.open("r+b", buffering=0)
    except OSError:
        return SCRIPT.open("rb", buffering=0)


def _must_wait(descriptor: int) -> bool:
    """Take the lock, unless another process has it."""
    try:
        if sys.platform == "win32":
            import msvcrt

            msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
        else:
            import fcntl

            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:  # any other error means a file system without locks
        return isinstance(error, PermissionError if sys.platform == "win32" else BlockingIOError)
    return False
