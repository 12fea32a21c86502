"""Imports the terminal program, when the worker starts or once a visitor opens it."""

import gc
from functools import cache
from importlib import import_module

USED_LATER = (
    "app.terminal.autosave",
    "app.views.contracts.exploits",
    "app.run.saves.last_run",
    "app.timeline.timeline",
    "numpy.ma",
    "rich._unicode_data.unicode17-0-0",
    "textual.drivers.headless_driver",
    "textual.layouts.factory",
    "textual.layouts.stream",
    "textual.pilot",
    "textual.scrollbar",
)


@cache
def import_terminal() -> None:
    """Import Textual and the program's views."""
    gc.disable()  # until the program has started
    views = [tab.module for tab in import_module("app.terminal.main_screen").TABS]
    for module in ("app.tab.driver", "app.tab.program", *views, *USED_LATER):
        import_module(module)
