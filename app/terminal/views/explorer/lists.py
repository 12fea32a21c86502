"""The choice of one of the explorer's lists."""

from functools import partial
from typing import Final

from app.base.entities import Entity
from app.base.models import Choice
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.program import Program

LISTS: Final = (
    Choice("events", "Events", "everything that happened, newest first"),
    Choice("rich", "Rich list", "all accounts, richest first"),
    Choice("stale", "Stale blocks", "blocks on the losing side of a fork"),
    Choice("doubles", "Reused nonces", "double spends, speed-ups and cancellations"),
    Choice("contracts", "List of contracts", "the code on the chain"),
    Choice("light", "Light client", "stores and checks only headers"),
    Choice("public", "Public chain", "where a hybrid network is anchored"),
)


def ask_list(app: Program) -> None:
    """Ask which list to open."""
    app.push_screen(ChoiceDialog("Lists", LISTS), partial(open_list, app))


def open_list(app: Program, name: str | None) -> None:
    """Open a list, if one was chosen."""
    if name is not None:
        app.open_entity(Entity("list", name.encode()))
