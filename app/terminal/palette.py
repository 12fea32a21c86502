"""What a search finds besides commands: lessons, terms, and what some dialogs list."""

from collections.abc import Iterator
from functools import partial
from typing import Final

from app.base.models import Choice
from app.terminal.shell.menu import Act, MenuEntry
from app.terminal.wallet_dialogs.program import WalletProgram

OFFER: Final = 0.8
"""Their weight in a search, which is less than that of commands."""
TERM: Final = 0.7


def list_offers(app: WalletProgram) -> list[MenuEntry]:
    """Return what takes a moment to read, and is therefore asked for only when a search needs it."""
    from app.course.catalogue import get_teaser, list_headings
    from app.course.glossary import read_glossary
    from app.terminal.course.lesson import open_listed

    if not app.offers("go.lesson"):  # a program without a run of its own
        return []
    lessons = (
        _build_offer(
            f"Lesson: {lesson.title}", partial(open_listed, app, lesson.name), get_teaser(lesson), lesson.words
        )
        for lesson in list_headings()
    )
    terms = (
        MenuEntry(f"Glossary: {term}", meaning, partial(app.action_glossary, term), words=term, weight=TERM)
        for term, meaning in read_glossary()
    )
    return [*iter_choices(app), *lessons, *terms]


def read_fault(app: WalletProgram, text: str) -> MenuEntry | None:
    """Return the fault that a text spells out.

    If it has a wrong number, return why, or enter would start a similar fault. Other texts are ordinary searches.
    """
    from app.run.address_holders import find_people
    from app.run.advice import explain_mistake
    from app.run.faults.syntax import parse_fault
    from app.terminal.views.network.faults import build_choice, check_location, start_fault
    from chain.errors import InvalidInput
    from chain.simulation.commands import FAULTS

    if text.lower().partition(" ")[0] not in FAULTS or not (app.offers("go.lesson") and app.offers("do.fault")):
        return None
    try:
        fault = parse_fault(find_people(app.world, text))
        check_location(app.world, fault)
    except InvalidInput as error:
        refusal = MenuEntry(text, act=partial(start_fault, app, text), obstacle=explain_mistake(error))
        return refusal if any(map(str.isdigit, text)) else None
    choice = build_choice(app.world, fault)
    return MenuEntry(choice.title, choice.detail, partial(start_fault, app, choice.key))


def _build_offer(title: str, act: Act, about: str, words: str) -> MenuEntry:
    return MenuEntry(title, about, act, words=words, weight=OFFER)


def iter_choices(app: WalletProgram) -> Iterator[MenuEntry]:
    """Yield the faults, the attacks, the protocols and the scenarios."""
    from app.run.protocols.presentation import find_presentation
    from app.run.saves.starting import list_scenario_choices, parse_choice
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
            about = "Replay the run under this protocol, with your payments and faults."
            switch = partial(app.start, replay_under, app, name)
            yield _build_offer(f"Switch to {protocol.title}", switch, about, f"{protocol.title}, {protocol.short}")
    attacks = [
        choice._replace(title=f"Attack: {choice.title}", more=f"{choice.title},{choice.more}")
        for choice in build_choices(app)
    ]
    for choices, start in (
        (faults.build_choices(app), partial(faults.start_fault, app)),
        (attacks, partial(start_attack, app)),
        (protocols, lambda key: app.push_screen(NewRunScreen(key))),
        (list_scenario_choices(), lambda key: app.open_run(parse_choice(key))),
    ):
        for choice in choices:
            if choice.key:
                yield _build_offer(choice.title, partial(start, choice.key), choice.detail or choice.note, choice.more)
