"""A command of chainroom in its own process, forked from one that has imported the server.

Importing takes most of a server's start. Windows can't fork, so there each process imports for itself.
tests/app/server/test_serving.py starts servers in the usual way.
"""

import os
import sys
from multiprocessing import get_all_start_methods, get_context
from multiprocessing.process import BaseProcess
from pathlib import Path

from app.__main__ import main

IMPORTED = ["app.cli.root", "app.cli.serve", "app.cli.served_run", "app.server.api", "app.terminal.widgets.qr_code"]
CONTEXT = get_context("forkserver" if "forkserver" in get_all_start_methods() else "spawn")
CONTEXT.set_forkserver_preload(IMPORTED)


def run_command(words: tuple[str, ...], environment: dict[str, str], output: Path) -> None:
    os.environ.clear()
    os.environ.update(environment)
    sys.argv = ["chainroom", *words]
    with output.open("wb") as file:
        for stream in (sys.stdout, sys.stderr):
            os.dup2(file.fileno(), stream.fileno())
    main()


def fork_command(words: tuple[str, ...], environment: dict[str, str], output: Path) -> BaseProcess:
    """Start a command in the present folder. What it prints goes to ``output``, errors included."""
    output.touch()
    process = CONTEXT.Process(target=run_command, args=(words, environment, output))
    process.start()
    return process
