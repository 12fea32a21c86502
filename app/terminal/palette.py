"""The command palette: searches titles, descriptions and synonyms of commands and lessons."""

import re
from collections.abc import Callable, Iterator
from functools import cached_property, partial
from typing import Any, NamedTuple

from textual import events
from textual.command import CommandPalette, DiscoveryHit, Hit, Hits, Provider

from app.base.commands import COMMANDS, PALETTE, get_command
from app.base.models import Choice
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.modal import Modal

WORDS = {get_command(command_id).title: words for command_id, words in PALETTE.items()}


class PaletteEntry(NamedTuple):
    """An entry of the palette."""

    title: str
    callback: Callable[[], Any]
    help: str
    words: str
    """Synonyms for the search."""
    weight: float = 1.0
    """Below 1 for entries that must not crowd out the commands."""


class Palette(CommandPalette, Modal[None]):
    """Textual's command palette, dismissed only once."""

    def on_mount(self, event: events.Mount) -> None:
        """Leave out Textual's preparations if another command has closed the palette before it was ready."""
        if self not in self.app.screen_stack:
            event.prevent_default()


def _score(word: str, title: str, description: str) -> int:
    """Return how well a word of the query matches an entry. Both texts begin with a space."""
    if f" {word}" in title:
        return 3
    return 2 if f" {word}" in description else 0


class Commands(Provider):
    """Provides the commands that work here or in another view."""

    @cached_property
    def _offers(self) -> list[PaletteEntry]:
        """The commands, and what the dialogs of some of them list."""
        app = self.app
        commands = self.app.get_system_commands(self.screen)
        offers = [
            PaletteEntry(command.title, command.callback, command.help, WORDS.get(command.title, ""))
            for command in commands
        ]
        if isinstance(app, WalletProgram) and app.session is not None:
            offers.extend(iter_choices(app))
        return offers

    @cached_property
    def _lessons(self) -> list[PaletteEntry]:
        from app.course.catalogue import list_headings
        from app.terminal.course.lesson import open_listed

        begin = partial(partial, open_listed, self.app)  # type: ignore[arg-type]  # Textual knows only App
        return [
            PaletteEntry(f"Lesson: {lesson.title}", begin(lesson.name), lesson.idea, lesson.words)
            for lesson in list_headings()
        ]

    async def discover(self) -> Hits:
        """Yield all commands, the most useful ones first."""
        ranks = {title: rank for rank, title in enumerate(WORDS)}
        for offer in sorted(self._offers, key=lambda offered: ranks.get(offered.title, len(ranks))):
            yield DiscoveryHit(offer.title, offer.callback, help=offer.help)

    async def search(self, query: str) -> Hits:
        """Yield the entries that match the most words of the query. If fewer than half match, search titles loosely."""
        matcher = self.matcher(query)
        hits = list[tuple[int, Hit]]()
        offers = self._offers + self._lessons
        words = [re.sub("(?<=....)(y|ies|s)$", "", word) for word in query.casefold().split()]  # company, companies
        for name, callback, about, others, weight in offers:
            title, rest = (f" {text.casefold()}" for text in (name, f"{about} {others}"))
            found = [_score(word, title, rest) for word in words]
            if any(found):
                hit = Hit(weight * sum(found) / len(found), matcher.highlight(name), callback, help=about)
                hits.append((sum(map(bool, found)), hit))
        most = max((count for count, _ in hits), default=0)
        for count, hit in hits:
            if count == most >= len(words) / 2:
                yield hit
        for name, callback, about, *_ in offers if most < len(words) / 2 else ():
            if (score := min(1.0, matcher.match(name))) > 0:
                yield Hit(score, matcher.highlight(name), callback, help=about)


def iter_choices(app: WalletProgram) -> Iterator[PaletteEntry]:
    """Yield the faults, the attacks, the protocols, the lists, the scenarios, and the wallet's entries of the menu."""
    from app.run.protocols.presentation import find_presentation
    from app.run.starting import list_scenario_choices, parse_choice
    from app.terminal.timeline.new_run import NewRunScreen
    from app.terminal.timeline.switching import replay_under
    from app.terminal.views.explorer.lists import LISTS, open_list
    from app.terminal.views.lab.attack_picker import build_choices, start_attack
    from app.terminal.views.network import faults
    from app.terminal.views.wallet.menu import MENU
    from chain.consensus.registry import PROTOCOLS

    shown = [(protocol, find_presentation(protocol)) for protocol in PROTOCOLS]
    protocols = [
        Choice(name, f"New run: {protocol.title}", protocol.suits[1], more=protocol.suits[0])
        for name, protocol in shown
    ]
    for name, protocol in shown:
        if name != app.world.consensus.name:
            about = "Replay this run under it, with your payments and faults."
            switch = partial(app.start, replay_under, app, name)
            yield PaletteEntry(f"Switch to {protocol.title}", switch, about, "", weight=0.6)
    titles = {spec.title for spec in COMMANDS}
    for choices, start in (
        (faults.build_choices(app), partial(faults.start_fault, app)),
        (build_choices(app), partial(start_attack, app)),
        (protocols, lambda key: app.push_screen(NewRunScreen(key))),
        (LISTS, partial(open_list, app)),
        (list_scenario_choices(), lambda key: app.open_run(parse_choice(key))),
        ([entry for entry in MENU if entry.title not in titles], app.run_in_wallet),
    ):
        for choice in choices:
            if choice.key:
                yield PaletteEntry(choice.title, partial(start, choice.key), choice.detail or choice.note, choice.more)
