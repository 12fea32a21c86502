"""Opening and saving of runs.

This module imports the engine, so it must only be imported after the first paint.
"""

import re
from collections.abc import Callable
from functools import cache
from typing import Final, NamedTuple

import tomli
from msgspec.structs import replace

from app.base.models import Choice
from app.base.storage.paths import get_shipped_scenarios
from app.base.storage.saves import SaveDocument
from app.run.bookmarks import Bookmarks
from app.run.saves.briefs import CORRECTED_DESCRIPTIONS, SCENARIO_BRIEFS
from app.run.session import Session
from app.run.sharing import is_line, read_line
from app.run.snapshots.run_cache import skip_ahead
from app.run.tag import RunTag, is_lesson, pin_tag, read_tag
from app.run.work import AUTHOR_FROM, OWN_FROM, PAUSED, SCHEDULED
from chain.ledger.parameters import MAINNET
from chain.randomness import draw_below
from chain.replay import Replay, RunDocument, record
from chain.scenario import Scenario, build, load_scenario
from chain.simulation.commands import Command
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress

DEFAULT_SCENARIO: Final = "sandbox"
LIVE: Final = "live"
FILE: Final = "file"
OWN: Final = "own"
RETIRED_SCENARIOS: Final = ("war-game",)
"""No menu offers them, but they still open by name."""
FIRST_SCENARIOS: Final = (DEFAULT_SCENARIO, "classroom-pos", "attack-double-spend", "token-launch", "bitcoin-2019")
"""What ``scenario list`` begins with."""
CONTRACTS: Final = "contracts in use"
ATTACKS: Final = "attacks"
NETWORKS: Final = "more networks"
"""The headings of scenarios in lists."""
FIRST_ID: Final = 2**20
"""Lowest generated chain ID. Real networks use lower ones."""


class Source(NamedTuple):
    """A scenario or saved run to open."""

    kind: str
    """``scenario``, ``moment``, ``save`` or ``file`` for a replay, ``live`` to continue a saved run at its end, or
    ``own`` to return to the user's own run, whose id is the name."""
    name: str
    scenario: Scenario | None = None
    """A customized scenario, or None for the packaged one."""
    seed: int | None = None
    orders: tuple[Command, ...] = ()
    """Commands to apply at the start of the new run."""
    is_visit: bool = False
    """Whether the user only goes there for one task, so that their own network remains the one they left."""
    prepare: Callable[[Report], Simulation] | None = None
    """Computes the start of a lesson, in place of a scenario."""
    trust: Callable[[], None] | None = None
    """Lifts the limit on the work of ``prepare``, if the user wants to go on with a lesson from a link."""
    is_presented: bool = False
    """Whether it opens as a slide show: paused at its start, and in presenter mode."""
    title: str = ""
    """What the list of runs calls it, if that isn't its name."""
    keeps_chain_id: bool = False
    """Whether the scenario names its chain ID, so that none is derived from the seed."""
    document: SaveDocument | None = None
    """The content of a ``file`` that has been read before. The name is then that of the run."""


def build_session(
    scenario: Scenario | str | None,
    seed: int | None,
    document: SaveDocument | None,
    report: Report = ignore_progress,
    *,
    keeps_chain_id: bool = False,
) -> Session:
    """Build a run, which is the slow part of starting. ``scenario`` may be a line (app/run/sharing.py).

    Raises InvalidScenario, InvalidReplay.
    """
    if document is not None:
        replay = Replay(document)
        skip_ahead(replay, report)
        speed = replay.simulation.scenario.view.speed  # type: ignore[attr-defined]  # built from a scenario
        session = Session(replay.simulation, speed=speed, replay=replay, bookmarks=Bookmarks(replay.document.bookmarks))
        session.own_from = read_own_from(replay.document)
        saved = read_tag(document).share()
        session.tag = replace(session.tag, class_id=saved.class_id, class_us=saved.class_us)
        session.tag.family = saved.family
        session.tag.parent = saved.id
        session.scheduled = read_scheduled(document)
        for highlight in replay.document.highlights:
            if highlight.kind == PAUSED and highlight.time_us < replay.document.end_us:
                session.seek(highlight.time_us)  # the moment on screen when it was saved
                session.is_playing = False
        return session
    if isinstance(scenario, str) and is_line(scenario):
        line = read_line(scenario)
        line.skip_ahead(report)
        speed = line.simulation.scenario.view.speed  # type: ignore[attr-defined]  # built from a scenario
        return Session(
            line.simulation,
            speed,
            is_playing=False,
            catch_up_us=line.at_us,
            check=line.check,
            tag=RunTag(is_visit=True),
            is_story=line.is_story,
            own_from=len(line.commands),
        )
    if not isinstance(scenario, Scenario):
        scenario = read_shipped_scenario(scenario or DEFAULT_SCENARIO)
    return Session(build(scenario if keeps_chain_id else name_chain(scenario, seed), seed), speed=scenario.view.speed)


def rewind(session: Session) -> None:
    """Turn a run into its own replay, which plays from the start and tells all commands as the user's."""
    session.own_from = 0
    replay = Replay(record_session(session))
    replay.skip_to(session.simulation)
    session.simulation = replay.simulation
    session.replay = replay
    session.is_story = False
    session.is_playing = True
    session.seek(0)


def record_session(session: Session) -> SaveDocument:
    """Return a session's run with its bookmarks and scheduled payments, and which commands are the user's."""
    document = record(session.simulation, tuple(session.bookmarks))
    if session.own_from < len(session.simulation.log):
        document["highlights"] += ({"time_us": session.now_us, "kind": OWN_FROM, "text": str(session.own_from)},)
    if session.scheduled:
        document["highlights"] += ({"time_us": session.now_us, "kind": SCHEDULED, "text": " ".join(session.scheduled)},)
    return document


def read_scheduled(document: SaveDocument) -> tuple[str, ...]:
    """Return ``Session.scheduled`` of a saved run that is known to be readable."""
    texts = (highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == SCHEDULED)
    return tuple(" ".join(texts).split())


def read_own_from(document: RunDocument) -> int:
    """Return the position of the user's first command in a saved run. A recording has none, so it is the end."""
    return _read_position(document, OWN_FROM)


def read_author_from(document: RunDocument) -> int:
    """Return the position of the first command of whoever has shared a run. In any other run, it is the end."""
    return _read_position(document, AUTHOR_FROM)


def _read_position(document: RunDocument, kind: str) -> int:
    texts = (highlight.text for highlight in document.highlights if highlight.kind == kind)
    count = len(document.commands)
    return min(count, next((int(text) for text in texts if re.fullmatch("[0-9]{1,9}", text)), count))


def disown(document: SaveDocument) -> SaveDocument:
    """Return a readable run for other people, whose replay doesn't say that they gave its commands.

    A class names its actors, and a lesson addresses whoever takes it, so they stay as they are.
    """
    highlights = document.get("highlights", ())
    if is_lesson(document) or read_tag(document).class_id or all(own["kind"] != OWN_FROM for own in highlights):
        return document
    renamed = [own | {"kind": AUTHOR_FROM} if own["kind"] == OWN_FROM else own for own in highlights]
    return pin_tag(document | {"highlights": renamed}, document)


def name_chain(scenario: Scenario, seed: int | None) -> Scenario:
    """Give a scenario without its own chain ID one derived from the seed.

    With the default, which is mainnet's, transactions signed with real keys would also be valid there.
    """
    if scenario.ledger.chain_id != MAINNET:
        return scenario
    own = FIRST_ID + draw_below(scenario.seed if seed is None else seed, 2**31 - FIRST_ID, "chain-id")
    return replace(scenario, ledger=replace(scenario.ledger, chain_id=own))


def forget_chain(scenario: Scenario, seed: int) -> Scenario:
    """Undo ``name_chain``, so that experiments give the same numbers as in a shell."""
    plain = replace(scenario, ledger=replace(scenario.ledger, chain_id=MAINNET))
    return plain if name_chain(plain, seed) == scenario else scenario


def read_shipped_scenario(name: str) -> Scenario:
    """Return a packaged scenario. Raises InvalidScenario."""
    return load_scenario(_read_shipped_text(name), name)


def _read_shipped_text(name: str) -> str:
    return (get_shipped_scenarios() / f"{name}.toml").read_text(encoding="utf-8")


def list_scenarios() -> list[str]:
    """Return the names of the packaged scenarios."""
    return sorted(path.stem for path in get_shipped_scenarios().glob("*.toml"))


def list_offered_scenarios() -> list[str]:
    """Return the names of the packaged scenarios that menus offer, without reading them."""
    return [name for name in list_scenarios() if name not in RETIRED_SCENARIOS]


@cache
def list_scenario_titles() -> tuple[tuple[str, str], ...]:
    """Return title and name of the offered scenarios, sorted. Loading them would take ten times as long."""
    texts = {name: _read_shipped_text(name) for name in list_offered_scenarios()}
    titles = ((tomli.loads(text)["title"], name) for name, text in texts.items())
    return tuple(sorted(titles, key=lambda pair: pair[0].casefold()))


@cache
def _read_all_scenarios() -> dict[str, Scenario]:
    return {name: read_shipped_scenario(name) for name in list_scenarios()}


@cache
def list_scenario_choices() -> tuple[Choice, ...]:
    """Return the packaged scenarios that menus offer."""
    offered = {name: _read_all_scenarios()[name] for name in list_offered_scenarios()}
    return tuple(
        Choice(f"scenario/{name}", name, describe_scenario(name), more=scenario.title, detail=_describe(scenario))
        for name, scenario in offered.items()
    )


def _describe(shipped: Scenario) -> str:
    return CORRECTED_DESCRIPTIONS.get(shipped.name, shipped.description)


def is_shipped_description(text: str) -> bool:
    """Return whether a text is the stored description of a packaged scenario that menus offer."""
    return any(_read_all_scenarios()[name].description == text for name in list_offered_scenarios())


def find_description(scenario: Scenario) -> str:
    """Return a scenario's description, unless that was written for a packaged one with other nodes or rules."""
    if scenario.name not in list_scenarios():
        return scenario.description
    shipped = read_shipped_scenario(scenario.name)
    if scenario.description != shipped.description:
        return scenario.description
    is_changed = shipped.consensus != scenario.consensus or shipped.network.nodes != scenario.network.nodes
    return "" if is_changed else _describe(shipped)


def describe_scenario(name: str) -> str:
    """Return a packaged scenario's line in a list."""
    return SCENARIO_BRIEFS.get(name) or read_shipped_scenario(name).title


def group_scenarios() -> dict[str, list[str]]:
    """Return the names of the packaged scenarios under headings, beginning with a few to start from."""
    groups = {"start here": [*FIRST_SCENARIOS]}
    for name in list_scenarios():
        if name not in FIRST_SCENARIOS:
            groups.setdefault(find_heading(name), []).append(name)
    return groups


def find_heading(name: str) -> str:
    """Return the heading under which a packaged scenario is listed."""
    if _read_all_scenarios()[name].kind:
        return ATTACKS
    return CONTRACTS if _read_all_scenarios()[name].application else NETWORKS


def parse_choice(key: str) -> Source:
    """Parse the key of a line in the list of runs."""
    kind, _, name = key.partition("/")
    return Source(kind, name)
