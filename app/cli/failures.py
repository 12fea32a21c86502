"""Sentences for failures outside the program: of the disk, the memory, other processes or the installation.

Only names and the system's own messages are shown, because the text of an exception may contain secrets. This module
needs no other package, since it also explains that one is missing.
"""

import errno
import sys
from typing import Final

from app.base.crash_report import OUT_OF_MEMORY

_ADVICE: Final = {
    errno.ENOSPC: "Free some disk space and try again.",
    errno.EDQUOT: "Free some of your disk quota and try again.",
    errno.EACCES: "Check the permissions, or choose another location.",
    errno.EPERM: "Check the permissions, or choose another location.",
    errno.EROFS: "Choose another location.",
    errno.EMFILE: "Raise the system's limit on open files and try again.",
    errno.EPIPE: "The program at the other end has stopped.",
}


def describe_outside_failure(error: BaseException) -> str | None:
    """Return what went wrong outside the program, or None if the error may be a bug."""
    if isinstance(error, BaseExceptionGroup):
        texts = [describe_outside_failure(member) for member in error.exceptions]
        return texts[0] if all(texts) else None
    if isinstance(error, MemoryError) or (isinstance(error, OSError) and error.errno == errno.ENOMEM):
        return OUT_OF_MEMORY
    if isinstance(error, OSError):
        return _describe_system_error(error)
    if isinstance(error, ImportError):
        return _describe_import_error(error)
    if isinstance(error, RuntimeError) and str(error) == "can't start new thread":
        return "The system can't start another thread. Close other programs and try again."
    # Imported only by commands that have workers, and slow to import here.
    if (futures := sys.modules.get("concurrent.futures")) and isinstance(error, futures.BrokenExecutor):
        return "A worker process was stopped, perhaps for lack of memory. Close other programs and try again."
    return None


def _describe_system_error(error: OSError) -> str | None:
    if error.strerror:
        text = f"{error.filename}: {error.strerror}" if error.filename else error.strerror
        advice = _ADVICE.get(error.errno or 0)
        return f"{text.rstrip('.')}. {advice}" if advice else text
    if isinstance(error, ConnectionError):
        return "The connection to another program was lost."
    if isinstance(error, TimeoutError):
        return "Another program did not respond in time."
    return None


def _describe_import_error(error: ImportError) -> str | None:
    package = (error.name or "").partition(".")[0]
    if package in ("app", "chain"):
        return None
    if package and isinstance(error, ModuleNotFoundError):
        return f"The package {package} is missing. Reinstall chainroom."
    return "A package can't be loaded. Either memory is low or the installation is damaged. Use --debug for details."
