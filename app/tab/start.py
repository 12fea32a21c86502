"""The first module that the worker imports. The browser stores Python's memory afterwards, for later visits."""

import gc
from functools import cache
from importlib import import_module

from app.tab import crypto, on_demand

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


def import_program(has_terminal: bool) -> object:
    """Import what a visit begins with, and return the module that the page calls."""
    gc.disable()  # until a run has started, since nothing of the program is garbage
    crypto.install()
    on_demand.install()
    import_module("app.tab.solidity").install()
    main = import_module("app.tab.main")
    if has_terminal:
        import_terminal()
    gc.freeze()
    return main


@cache
def import_terminal() -> None:
    """Import Textual and the program's views."""
    gc.disable()  # until the program has started
    views = [tab.module for tab in import_module("app.terminal.main_screen").TABS]
    for module in ("app.tab.driver", "app.tab.program", *views, *USED_LATER):
        import_module(module)
