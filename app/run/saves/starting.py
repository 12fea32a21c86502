"""Opening and saving of runs.

This module imports the engine, so it must only be imported after the first paint.
"""

import re
from collections.abc import Callable
from functools import cache
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_clock
from app.base.models import Choice
from app.base.storage.paths import get_shipped_scenarios
from app.base.storage.saves import LAST, SaveDocument, SaveEntry, Saves, is_left
from app.run.bookmarks import Bookmarks
from app.run.futures.branches import SUFFIX as FUTURE
from app.run.saves.briefs import RECORDING_BRIEFS, SCENARIO_BRIEFS
from app.run.saves.journal import FAMILY, PAUSED, SCHEDULED
from app.run.snapshots.run_cache import skip_ahead
from app.run.session import LESSON, Session
from app.run.sharing import is_line, read_line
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
STARTING_POINTS: Final = (
    f"scenario/{DEFAULT_SCENARIO}",
    "save/payment-taken-back",
    "save/split-and-heal",
    "scenario/classroom-pos",
    "scenario/attack-reentrancy",
)
RETIRED_SCENARIOS: Final = ("war-game",)
"""No menu offers them, but they still open by name."""
FIRST_SCENARIOS: Final = (DEFAULT_SCENARIO, "classroom-pos", "attack-double-spend", "token-launch", "bitcoin-2019")
"""What ``scenario list`` begins with."""
HEADINGS: Final = {
    "saved": "saved by you, to replay",
    "left": "runs you left, to continue",
    "lessons": "lessons and attacks you left",
    "recordings": "more recordings",
    "contracts": "contracts in use",
    "attacks": "attacks",
    "networks": "more networks",
}
"""The groups in the list of runs, in their order."""
FIRST_ID: Final = 2**20
"""Lowest generated chain ID. Real networks use lower ones."""
OWN_FROM: Final = "own from"
"""Highlight kind that keeps ``Session.own_from``."""


class Source(NamedTuple):
    """A scenario or saved run to open."""

    kind: str
    """``scenario``, ``moment``, ``save`` or ``file`` for a replay, or ``live`` to continue a saved run at its end."""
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
        session.save.family = read_family(document)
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
    """Return a session's run with its bookmarks, family and scheduled payments, and which commands are the user's."""
    document = record(session.simulation, tuple(session.bookmarks))
    if session.own_from < len(session.simulation.log):
        document["highlights"] += ({"time_us": session.now_us, "kind": OWN_FROM, "text": str(session.own_from)},)
    if session.save.family:
        document["highlights"] += ({"time_us": session.now_us, "kind": FAMILY, "text": session.save.family},)
    if session.scheduled:
        document["highlights"] += ({"time_us": session.now_us, "kind": SCHEDULED, "text": " ".join(session.scheduled)},)
    return document


def read_scheduled(document: SaveDocument) -> tuple[str, ...]:
    """Return ``Session.scheduled`` of a saved run that is known to be readable."""
    texts = (highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == SCHEDULED)
    return tuple(" ".join(texts).split())


def read_family(document: SaveDocument) -> str:
    """Return ``SaveState.family`` of a saved run that is known to be readable."""
    return "".join(highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == FAMILY)


def read_own_from(document: RunDocument) -> int:
    """Return the position of the user's first command in a saved run. A recording has none, so it is the end."""
    texts = (highlight.text for highlight in document.highlights if highlight.kind == OWN_FROM)
    count = len(document.commands)
    return min(count, next((int(text) for text in texts if re.fullmatch("[0-9]{1,9}", text)), count))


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
    path = get_shipped_scenarios() / f"{name}.toml"
    return load_scenario(path.read_text(encoding="utf-8"), name)


def list_scenarios() -> list[str]:
    """Return the names of the packaged scenarios."""
    return sorted(path.stem for path in get_shipped_scenarios().glob("*.toml"))


def list_offered_scenarios() -> list[str]:
    """Return the names of the packaged scenarios that menus offer, without reading them."""
    return [name for name in list_scenarios() if name not in RETIRED_SCENARIOS]


@cache
def _read_all_scenarios() -> dict[str, Scenario]:
    return {name: read_shipped_scenario(name) for name in list_scenarios()}


@cache
def list_scenario_choices() -> tuple[Choice, ...]:
    """Return the packaged scenarios that menus offer."""
    offered = {name: _read_all_scenarios()[name] for name in list_offered_scenarios()}
    return tuple(
        Choice(f"scenario/{name}", name, describe_scenario(name), more=scenario.title, detail=scenario.description)
        for name, scenario in offered.items()
    )


def describe_scenario(name: str) -> str:
    """Return a packaged scenario's line in a list."""
    return SCENARIO_BRIEFS.get(name) or read_shipped_scenario(name).title


def group_scenarios() -> dict[str, list[str]]:
    """Return the names of the packaged scenarios under headings, beginning with a few to start from."""
    groups = {"start here": [*FIRST_SCENARIOS]}
    for name in list_scenarios():
        if name not in FIRST_SCENARIOS:
            groups.setdefault(HEADINGS[_find_scenario_group(name)], []).append(name)
    return groups


def build_choices(saves: Saves) -> list[Choice]:
    """Return what can be opened: some starting points, then the rest in groups. Damaged saves are disabled."""
    entries = sorted(saves.get_entries(), key=lambda entry: 0 if entry.is_shipped else -entry.changed_at.timestamp())
    groups: dict[str, list[Choice]] = {heading: [] for heading in HEADINGS.values()}
    found = [(_find_group(entry), _build_choice(entry)) for entry in entries]
    found += [(_find_scenario_group(choice.title), choice) for choice in list_scenario_choices()]
    known = {choice.key: choice for group, choice in found if group not in ("saved", "left", "lessons")}
    new = Choice("new/", "a new run …", "choose its protocol, size and seed")
    first = [new, *(known[key] for key in STARTING_POINTS if key in known)]
    for group, choice in found:
        if choice not in first:
            groups[HEADINGS[group]].append(choice)
    choices = [Choice("", "good starting points"), *first]
    for heading, members in groups.items():
        choices += [Choice("", heading), *members] if members else []
    return choices


def is_experiment(scenario: str) -> bool:
    """Return whether a scenario belongs to a lesson or an attack."""
    return scenario.startswith((LESSON, "attack-"))


def is_automatic(name: str) -> bool:
    """Return whether a name is one that the program gives to a run that the user leaves."""
    return is_left(name) or name == LAST or FUTURE in name


def _is_continued(entry: SaveEntry) -> bool:
    """Return whether the program saved a run when the user left it. People continue those, and replay the others."""
    return not entry.is_shipped and is_automatic(entry.name)


def _find_group(entry: SaveEntry) -> str:
    if entry.is_shipped:
        return "recordings"
    if not _is_continued(entry):
        return "saved"
    return "lessons" if is_experiment(str(entry.summary.get("scenario", ""))) else "left"


def _find_scenario_group(name: str) -> str:
    if is_experiment(name):
        return "attacks"
    return "contracts" if _read_all_scenarios()[name].application else "networks"


def _build_choice(entry: SaveEntry) -> Choice:
    kind = LIVE if _is_continued(entry) else "save"
    title = entry.name
    if entry.name == LAST and entry.summary:
        title = f"{LAST}: {entry.summary.get('scenario')}"
    key = f"{kind}/{entry.name}"
    if entry.error is not None:
        return Choice(key, title, f"unreadable · {entry.error.reason}", is_possible=False)
    length = format_clock(int(entry.summary.get("end_us", 0)))[:-4]
    description = str(entry.summary.get("description") or "")
    if entry.is_shipped:
        note = _join("recording", RECORDING_BRIEFS.get(entry.name, ""))
        return Choice(key, title, note, detail=_join(length, description))
    done = str(entry.summary.get("done", ""))
    protocol = str(entry.summary.get("protocol", "")).replace("-", " ")
    note = _join("" if done in entry.name else done, length, protocol)
    return Choice(key, title, note, detail=_join(note, description))


def _join(*parts: str) -> str:
    return " · ".join(filter(None, parts))


def parse_choice(key: str) -> Source:
    """Parse the key of a choice from ``build_choices``."""
    kind, _, name = key.partition("/")
    return Source(kind, name)
