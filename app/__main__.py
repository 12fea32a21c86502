"""What the command ``chainroom`` and ``python -m app`` run."""

import gc
import os
import sys
from contextlib import suppress

from app.cli.failures import describe_outside_failure
from app.cli.streams import finish_streams, prepare_streams

NEW_OBJECTS = 50_000
"""Objects after which Python looks for garbage. By default, it would do so all the time while a command is imported."""


def main() -> None:
    """Run the command line and exit with its code."""
    prepare_streams()
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # no need for numpy's thread pool
    _set_limits()
    gc.set_threshold(NEW_OBJECTS)
    try:
        from app.cli.root import cli
    except Exception as error:
        text = describe_outside_failure(error)
        if text is None or "--debug" in sys.argv:
            raise
        sys.exit(f"chainroom: {text}")
    try:
        cli.main(prog_name="chainroom")
    finally:
        finish_streams()


def _set_limits() -> None:
    with suppress(ImportError, OSError, ValueError):
        import resource

        # A core dump would contain phrases and passwords.
        resource.setrlimit(resource.RLIMIT_CORE, (0, resource.getrlimit(resource.RLIMIT_CORE)[1]))
        # A server needs a descriptor for each connection.
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, min(hard, 10_000)), hard))


if __name__ == "__main__":
    main()
