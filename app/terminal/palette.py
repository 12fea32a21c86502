"""What a search finds besides the menu's own entries: other pages' commands, lessons, terms, and what dialogs list."""

from collections.abc import Iterator
from functools import cache, partial
from typing import Final

from app.base.commands import COMMANDS, MENU, PAGES, CommandSpec, get_key, name_key, name_keys
from app.base.models import Choice
from app.terminal.shell.menu import Act, MenuEntry
from app.terminal.wallet_dialogs.program import WalletProgram

IN_OTHER_VIEW: Final = 0.85
"""The weight of a command that works, but not here."""
OFFER: Final = 0.8
"""The weight of what is not a command, or can't be done."""
TERM: Final = 0.7
NO_MINING: Final = "Under this protocol, a node can't choose when it makes a block."


def iter_absent(app: WalletProgram) -> Iterator[MenuEntry]:
    """Yield all commands as they are away from their page: they lead to their view, or say where they work."""
    views = [scope for scope in dict.fromkeys(spec.scope for spec in COMMANDS) if app.get_view(scope) is not None]
    for spec in sorted(COMMANDS, key=lambda spec: spec.scope not in views):
        entry = MenuEntry(spec.title, spec.help, partial(app.run_command, spec.id))
        if spec.id in (MENU, "go.back"):  # escape does that here
            continue
        if app.offers(spec.id) and spec.scope in views:
            yield entry._replace(help=spec.help + _describe_keys(spec), weight=IN_OTHER_VIEW)
        elif app.offers(spec.id):
            yield entry._replace(obstacle=_describe_page(spec.scope), weight=OFFER)
        elif spec.id == "do.mine" and app.offers("do.fault"):  # only the protocol is against it
            yield entry._replace(obstacle=NO_MINING)


@cache
def _describe_keys(spec: CommandSpec) -> str:
    return f"\nWithout the menu: {name_key(f'go.{spec.scope}')}, then {get_key(spec)}" if spec.key else ""


@cache
def _describe_page(scope: str) -> str:
    place, *steps = PAGES.get(scope, ("on another page",))
    way = f" To get there, close the menu and press {name_keys(*steps)}." if steps else ""
    return f"It works {place}.{way}"


def list_offers(app: WalletProgram) -> list[MenuEntry]:
    """Return what takes a moment to read, and is therefore asked for only when a search needs it."""
    from app.course.catalogue import list_headings
    from app.course.glossary import read_glossary
    from app.terminal.course.lesson import open_listed

    if not app.offers("go.lesson"):  # a program without a run of its own
        return []
    lessons = (
        _build_offer(f"Lesson: {lesson.title}", partial(open_listed, app, lesson.name), lesson.idea, lesson.words)
        for lesson in list_headings()
    )
    terms = (
        MenuEntry(f"Glossary: {term}", meaning, partial(app.action_glossary, term), words=term, weight=TERM)
        for term, meaning in read_glossary()
    )
    return [*iter_choices(app), *lessons, *terms]


def _build_offer(title: str, act: Act, about: str, words: str) -> MenuEntry:
    return MenuEntry(title, about, act, words=words, weight=OFFER)


def iter_choices(app: WalletProgram) -> Iterator[MenuEntry]:
    """Yield the faults, the attacks, the protocols and the scenarios."""
    from app.run.protocols.presentation import find_presentation
    from app.run.starting import list_scenario_choices, parse_choice
    from app.terminal.timeline.new_run import NewRunScreen
    from app.terminal.timeline.switching import replay_under
    from app.terminal.views.lab.attack_picker import build_choices, start_attack
    from app.terminal.views.network import faults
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
            yield _build_offer(f"Switch to {protocol.title}", switch, about, f"{protocol.title}, {protocol.short}")
    for choices, start in (
        (faults.build_choices(app), partial(faults.start_fault, app)),
        (build_choices(app), partial(start_attack, app)),
        (protocols, lambda key: app.push_screen(NewRunScreen(key))),
        (list_scenario_choices(), lambda key: app.open_run(parse_choice(key))),
    ):
        for choice in choices:
            if choice.key:
                yield _build_offer(choice.title, partial(start, choice.key), choice.detail or choice.note, choice.more)
