"""What Story shows in a run without contracts: a card for each of six things that contracts can do."""

from collections.abc import Collection
from functools import cache
from pathlib import Path
from typing import ClassVar, Final

import tomli
from textual.content import Content

from app.base.commands import name_key
from app.base.formatting import plural
from app.run.contracts.contracts import ContractLibrary
from app.terminal.widgets.gallery import Exhibit, Gallery
from app.terminal.widgets.keys import build_key_link
from app.views.contracts.briefs import CONTRACT_BRIEFS

CARDS_KEY: Final = "C"
CALL_KEY: Final = "u"
TO_CARDS: Final = build_key_link(f"{CARDS_KEY} cards", CARDS_KEY)
UNFINISHED: Final = "unfinished"


@cache
def read_diagrams() -> dict[str, str]:
    """Return the diagrams, by the names of their contracts."""
    return tomli.loads(Path(__file__).with_name("cards.toml").read_text(encoding="utf-8"))


class ContractCards(Gallery):
    """Opening a card leads to the form that sets its contract up."""

    key_titles: ClassVar = {"gallery.open": "deploy"}
    _cards: tuple[Exhibit, ...] = ()
    _unfinished: Collection[str] = ()

    @property
    def chosen_name(self) -> str:
        return [*read_diagrams()][self.cursor]

    def show_library(self, library: ContractLibrary, gas_limit: int | None) -> None:
        """Show the cards, and mark those that don't fit into blocks of this size."""
        exhibits = []
        for name, picture in read_diagrams().items():
            misfit = None if gas_limit is None else library.find_misfit(name, gas_limit)
            exhibits.append(Exhibit(name, picture, CONTRACT_BRIEFS[name], warning=misfit.label if misfit else ""))
        self._cards = tuple(exhibits)
        self._show_exhibits()

    def mark_unfinished(self, names: Collection[str]) -> None:
        """Mark the cards whose setups are not complete."""
        if names != self._unfinished:
            self._unfinished = names
            self._show_exhibits()

    def _show_exhibits(self) -> None:
        marked = (card._replace(warning=UNFINISHED) if card.title in self._unfinished else card for card in self._cards)
        self.show(tuple(marked))

    def follow(self, name: str) -> None:
        """Put the cursor on a contract's card, if it has one."""
        names = [*read_diagrams()]
        if name in names:
            self.cursor = names.index(name)


def describe_run(deployed_count: int, *, is_for_audience: bool) -> str:
    """Return the headline above the cards."""
    state = f"This run has {plural(deployed_count, 'contract')}." if deployed_count else "No contract runs here yet."
    way_on = f"Deploy one of these, or press {name_key('contracts.new')} to write your own."
    return state if is_for_audience else f"{state} {way_on}"


def list_ways(deployed_count: int, library_count: int) -> list[Content]:
    """Return what the border says beside the way to the lists, the least important first."""
    key = name_key("contracts.search")
    return [Content(f"In this run {deployed_count}"), build_key_link(f"{key} search all {library_count}", key)]
