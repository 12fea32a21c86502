"""The last run, which is saved automatically and continued at the next start.

The save named ``last`` contains commands and digests but no state, like all saves. To continue it, the program
re-executes the run, from its snapshot if the cache has one, and compares every digest. If that fails or
would take too long, it explains why and starts a new run. The old save is kept until the new run replaces it.

Before a run with commands or bookmarks is replaced, it is saved under a name of its own.
"""

import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Final

import msgspec

from app.base.commands import name_key
from app.base.models import ExperimentResult
from app.base.storage.database import set_aside
from app.base.storage.errors import DamagedFile, MissingFile, NewerFile, StorageError
from app.base.storage.import_export import read_path
from app.base.storage.installation import name_command, name_program
from app.base.storage.saves import LAST, SaveDocument, Saves, is_left, read_save_file
from app.run.bookmarks import Bookmarks
from app.run.futures.branches import SUFFIX as FUTURE
from app.run.snapshots.checkpoints import Checkpoints
from app.run.saves.class_stamp import read_stamp
from app.run.saves.journal import NOTES, PAUSED, Abandoned, list_pauses, take_abandoned
from app.run.snapshots.run_cache import skip_ahead
from app.run.save_state import NO_LINK, SaveLink, link_file, link_save, put_link, read_link
from app.run.session import Session
from app.run.saves.starting import (
    DEFAULT_SCENARIO,
    FILE,
    LIVE,
    Source,
    build_session,
    is_automatic,
    is_experiment,
    read_family,
    read_own_from,
    read_scheduled,
    record_session,
)
from chain.consensus.protocol_file import MissingProtocol
from chain.errors import ChainroomError, InvalidReplay
from chain.ledger.parameters import MAINNET
from chain.replay import LINE, Replay, read, record
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION
from chain.scenario import Scenario, apply_settings, convert_scenario
from chain.simulation.simulation import Simulation
from chain.snapshot import Report
from chain.units import TimeUs

MAX_EVENTS: Final = 400_000
"""Runs with more events, which take about a minute, are not continued automatically."""
RESULT: Final = "result"
"""Highlight kind that keeps the result of an experiment."""
CLASS_NODES: Final = 40
"""Minimum number of nodes for a class."""
_SLICE_EVENTS: Final = 500
_REPORT_EVERY_S: Final = 0.3


def build_document(session: Session) -> SaveDocument | None:
    """Return a session's run as a document, or None for replays, which are already saved."""
    if session.replay is not None:
        return None
    session.settle()
    document = record_session(session)
    texts = [(RESULT, msgspec.json.encode(result).decode()) for result in session.results.items()]
    texts += [(NOTES, notes)] if (notes := session.get_notes()) else []
    document["highlights"] += tuple({"time_us": session.now_us, "kind": kind, "text": text} for kind, text in texts)
    document["highlights"] += list_pauses(session)
    return put_link(document, session.save.lasting_link)


def extend_document(document: SaveDocument, simulation: Simulation) -> SaveDocument:
    """Return a saved run up to the end of its continuation, with all that the save holds besides the run."""
    earlier = read(document)
    extended = document | record(simulation, earlier.bookmarks)
    recorded = {LINE, *(event.kind for event in simulation.history.records)}
    for highlight in earlier.highlights:
        if highlight.kind not in recorded:
            time_us = simulation.now_us if highlight.time_us == earlier.end_us else highlight.time_us
            extended["highlights"] += ({"time_us": time_us, "kind": highlight.kind, "text": highlight.text},)
    return extended


def read_run(saves: Saves, name: str) -> SaveDocument:
    """Return a saved run that this release can continue. Raises the errors of ``Saves.read``, which name the file."""
    document = saves.read(name)
    try:
        version = read(document).rules_version
    except InvalidReplay as error:
        raise DamagedFile(str(error), saves.get_entry(name).path) from None
    if not OLDEST_RULES_VERSION <= version <= RULES_VERSION:
        known = f"this program has versions {OLDEST_RULES_VERSION} to {RULES_VERSION}"
        raise NewerFile(f"recorded with rules version {version}; {known}", saves.get_entry(name).path)
    return document


def keep_run(saves: Saves, document: SaveDocument, written_s: float = float("inf"), *, is_last: bool = False) -> str:
    """Save a run as the last one, and keep the previous one under its own name. Return an error message or "".

    ``written_s`` is when the run ended. If another run has been saved since then, that one remains the last.
    ``is_last`` means that the save is an earlier state of this run. Bookmarks that only the save has were deleted.
    """
    try:
        with saves.lock(LAST):  # several programs may end at the same time
            other = document
            saved_s = 0.0
            try:
                other = read_run(saves, LAST)
                saved_s = saves.get_entry(LAST).changed_at.timestamp()
            except MissingFile:
                pass
            except NewerFile:
                name = saves.move_aside(LAST, "last of another release")
                saves.on_notice(f"The previous run is from another release. It is kept as the save “{name}”.")
            except DamagedFile:
                kept = set_aside(saves.directory / f"{LAST}.json", "unreadable")
                saves.on_notice(f"The previous run cannot be read. Its file is kept as {kept}")
            if not continues(document, other, has_bookmarks=not is_last):
                if saved_s > written_s:
                    _keep_aside(saves, document, written_s, ())
                    return ""
                is_way_back = is_experiment(document["scenario"]["name"])
                _keep_aside(saves, other, saved_s, (LAST,), is_way_back=is_way_back)
            saves.write(LAST, document, overwrite=True, saved_s=min(written_s, time.time()))
    except ChainroomError as error:
        return f"The run is not saved: {error}."
    return ""


def keep_last(saves: Saves) -> str:
    """Save the last run under its own name too, since the next run replaces it. Return a message."""
    try:
        with saves.lock(LAST):
            left_s = saves.get_entry(LAST).changed_at.timestamp()
            name = _save_aside(saves, saves.read(LAST), left_s, (LAST,))
    except ChainroomError as error:
        return f"Your last run could not be saved under its own name: {error}"
    return f"Your last run is saved as {name}. Press {name_key('run.open')} to open it."


def _keep_aside(
    saves: Saves, document: SaveDocument, left_s: float, names: Sequence[str], *, is_way_back: bool = False
) -> None:
    """Save a run under its own name if the user has done something in it, unless a save besides ``names`` has it.

    With ``is_way_back``, a network that was only watched is saved too, for the key that leads back to it.
    """
    is_watched = is_way_back and not is_experiment(document["scenario"]["name"])
    is_class = read_stamp(get_notes(document)).is_prepared
    is_used = document.get("commands") or document.get("bookmarks") or read_scheduled(document)
    if is_used or is_watched or is_class:
        _save_aside(saves, document, left_s, names)


def _save_aside(saves: Saves, document: SaveDocument, left_s: float, names: Sequence[str]) -> str:
    """Save a run under its own name, unless a save other than ``names`` contains it. Return the name of its save."""
    outdated = []
    for entry in saves.get_entries():
        is_candidate = entry.summary.get("seed") == document.get("seed") and not entry.is_shipped
        if is_candidate and entry.name not in names:
            other = saves.read(entry.name)
            if not _is_comparable(other):
                continue
            if continues(other, document) and get_notes(document) in ("", get_notes(other)):
                return entry.name
            if is_left(entry.name) and continues(document, other):
                outdated.append((entry.name, other))
    name = saves.propose_name(document, left_s, read_stamp(get_notes(document)).name)
    saves.write(name, document)
    for old_name, old in outdated:
        with saves.lock(old_name), suppress(MissingFile):
            if saves.read(old_name) == old:  # no other program has changed it meanwhile
                saves.delete(old_name)
    return name


def _is_comparable(document: SaveDocument) -> bool:
    """Return whether a save is a run at all, so that it may stand in for another one or be replaced by it."""
    try:
        return read(document).rules_version <= RULES_VERSION
    except InvalidReplay:
        return False


def get_notes(document: SaveDocument) -> str:
    """Return what a class has saved besides its run, or an empty string."""
    return "".join(highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == NOTES)


def is_continued(saves: Saves, name: str, document: SaveDocument) -> bool:
    """Return whether a run continues a saved one, or the save is unreadable anyway."""
    try:
        return continues(document, saves.read(name))
    except ChainroomError:
        return True


def update_save(saves: Saves, name: str, document: SaveDocument) -> bool:
    """Write a run over its own earlier save, unless another program has changed that since. Return whether it did.

    Raises StorageError.
    """
    with saves.lock(name):
        other_tables = {}
        with suppress(ChainroomError):  # missing, or unreadable: ``write`` keeps such a file
            if not continues(document, saves.read(name), has_bookmarks=False):
                return False
            other_tables = saves.read_other_tables(name)
        saves.write(name, document, overwrite=True, other_tables=other_tables)
    return True


def continues(document: SaveDocument, other: SaveDocument, *, has_bookmarks: bool = True) -> bool:
    """Return whether a run continues another one. With ``has_bookmarks``, it must also contain the other's bookmarks."""
    try:
        has_same_start = document["seed"] == other["seed"] and _has_same_scenario(document, other)
        is_complete = not has_bookmarks or all(
            bookmark in document.get("bookmarks", ()) for bookmark in other.get("bookmarks", ())
        )
        has_schedule = {*read_scheduled(other)} <= {*read_scheduled(document)}
        is_longer = str(document["digests"]["short"]).startswith(other["digests"]["short"])
    except (KeyError, TypeError):  # unreadable anyway
        return True
    return has_same_start and is_longer and is_complete and has_schedule


def _has_same_scenario(document: SaveDocument, other: SaveDocument) -> bool:
    """Return whether two saves mean the same scenario. That of an earlier release lacks the keys added since."""
    if msgspec.json.encode(document["scenario"]) == msgspec.json.encode(other["scenario"]):
        return True
    try:
        ours, theirs = (convert_scenario(save["scenario"], save["rules_version"]) for save in (document, other))
    except ChainroomError:
        return False
    return ours == theirs


def continue_run(saves: Saves, on_progress: Callable[[int], None], unsaved: Sequence[Abandoned] = ()) -> Session | None:
    """Return a live session at the end of the last run, or None. The time needed depends on the run's length.

    ``unsaved`` are runs that could not be saved. The latest of them is continued if it is newer than the last run.

    Raises InvalidReplay, ReplayDiverged or StorageError if the run cannot be continued.
    """
    latest = max((run for run in unsaved if run.document), key=lambda run: run.written_s, default=None)
    try:
        if latest is not None and latest.written_s > saves.get_entry(LAST).changed_at.timestamp():
            document = latest.document
        else:
            document = saves.read(LAST)
    except MissingFile:
        if latest is None:
            return None
        document = latest.document
    try:
        session = continue_document(document, on_progress, MAX_EVENTS)
    except MissingProtocol as error:
        name = find_save(saves, document)  # the next run replaces the last one
        raise InvalidReplay(error.describe(name_command("play", name))) from None
    session.save.changes_in_last = session.changes
    return session


def continue_document(document: SaveDocument, on_progress: Callable[[int], None], most_events: int) -> Session:
    """Return a live session at the end of a saved run. Raises the same errors as ``continue_run``."""
    replay = Replay(document)
    if not replay.is_comparable:
        raise InvalidReplay("it was recorded under rules that this version does not support")
    skip_ahead(replay, report_percent(on_progress))
    if replay.document.steps - replay.simulation.world.kernel.steps > most_events:
        raise InvalidReplay(f"it is long; to replay it, run '{name_program()} play {LAST}'")
    end_us = max(1, replay.document.end_us)
    checkpoints = Checkpoints()
    while not replay.is_finished:
        on_progress(100 * replay.simulation.now_us // end_us)
        replay.advance(_SLICE_EVENTS, TimeUs(replay.simulation.now_us + 1 + end_us // 20))
        checkpoints.keep(replay.simulation, time.perf_counter())
    speed = replay.simulation.scenario.view.speed  # type: ignore[attr-defined]  # built from a scenario
    session = Session(
        replay.simulation, speed=speed, bookmarks=Bookmarks(replay.document.bookmarks), checkpoints=checkpoints
    )
    session.cursor_us = TimeUs(session.now_us)
    session.own_from = read_own_from(replay.document)
    session.save.family = read_family(document)
    session.scheduled = read_scheduled(document)
    session.save.origin = read_link(document)
    session.is_playing = all(highlight.kind != PAUSED for highlight in replay.document.highlights)
    notes = "".join(highlight.text for highlight in replay.document.highlights if highlight.kind == NOTES)
    session.notes = notes
    with suppress(msgspec.MsgspecError):  # damaged results are left out
        texts = [highlight.text for highlight in replay.document.highlights if highlight.kind == RESULT]
        session.results = dict(msgspec.json.decode(text, type=tuple[str, ExperimentResult]) for text in texts)
    return session


def link_continued(session: Session, link: SaveLink) -> None:
    """Tie a continued run to the save that it was read from. That of an automatic save also keeps its own origin."""
    if is_automatic(link.name):
        session.save.continued = link
        session.save.update(link.identity, link)  # it may be that origin itself
    else:
        session.save.origin = link


def report_percent(on_progress: Callable[[int], None]) -> Report:
    """Pass on the progress of some work, a few times a second."""
    reported_s = time.monotonic()

    def report(share: float) -> None:
        nonlocal reported_s
        if time.monotonic() >= reported_s + _REPORT_EVERY_S:
            on_progress(int(100 * share))
            reported_s = time.monotonic()

    return report


def open_source(source: Source, saves: Saves, on_progress: Callable[[int], None]) -> Session:
    """Return a session for a new run, a lesson, a replay or a continued run. Raises ChainroomError."""
    if source.prepare is not None:
        start = source.prepare(report_percent(on_progress))
        speed = start.scenario.view.speed  # type: ignore[attr-defined]  # built from a scenario
        return Session(start, speed, is_playing=False, cursor_us=start.now_us)
    if source.kind == LIVE:
        saved = saves.read(source.name)
        link = link_save(saves, source.name, saved)
        session = continue_document(saved, on_progress, sys.maxsize)
        link_continued(session, link)
        if link.name != LAST and not is_left(link.name):  # those names say what was done
            session.save.future = link
        return session
    document = None
    link = NO_LINK
    if source.kind == "save":
        document = saves.read(source.name)
        link = link_save(saves, source.name, document)
    elif source.kind == FILE:
        path = read_path(source.name)
        document = read_save_file(path)
        link = link_file(saves, path, document)
    session = build_session(source.scenario or source.name, source.seed, document, report_percent(on_progress))
    session.save.origin = link
    return session


def find_saved_futures(saves: Saves, session: Session, futures: Sequence[Session]) -> list[str]:
    """Return the names of the saves with futures of a run, without those that an open or a later future continues."""
    if not session.save.family:
        return []
    relatives = {}
    for entry in saves.get_own_entries():
        if entry.summary.get("seed") == session.simulation.seed:
            with suppress(ChainroomError):  # deleted or damaged meanwhile
                document = saves.read(entry.name)
                if _is_comparable(document) and read_family(document) == session.save.family:
                    relatives[entry.name] = document
    known = list(filter(None, map(build_document, futures)))
    names = []
    for name in sorted(relatives, key=lambda name: (-relatives[name]["end_us"], FUTURE not in name)):
        if not any(continues(document, relatives[name], has_bookmarks=False) for document in known):
            known.append(relatives[name])
            names.append(name)
    return names


def is_own(session: Session) -> bool:
    """Return whether a run is the user's: not a lesson, an attack, a recording or an untouched demonstration."""
    scenario: Any = session.simulation.scenario
    is_used = scenario.name in (DEFAULT_SCENARIO, "classroom") or session.simulation.log or session.bookmarks
    return session.replay is None and not is_experiment(scenario.name) and bool(is_used)


def find_own(saves: Saves, session: Session | None = None) -> Source:
    """Return the user's latest run that is neither a lesson nor an attack nor this one, or else a new run."""
    shown: object = None
    if session is not None and session.replay is None:
        shown = (session.simulation.scenario.name, session.simulation.seed)
    for entry in sorted(saves.get_entries(), key=lambda entry: entry.changed_at, reverse=True):
        name = str(entry.summary.get("scenario", ""))
        seed = entry.summary.get("seed")
        is_own = not (entry.is_shipped or entry.problem or is_experiment(name))
        if is_own and (name, seed) != shown:
            return Source(LIVE, entry.name)
    return Source("scenario", DEFAULT_SCENARIO)


def choose_own(saves: Saves) -> None:
    """Let the next start continue the user's own run, even if the last one was a lesson. Raises StorageError."""
    save_killed(saves)
    with suppress(MissingFile):
        if not is_experiment(saves.read(LAST)["scenario"]["name"]):
            return
        with saves.lock(LAST):
            keep_last(saves)
            own = find_own(saves)
            if own.kind == LIVE:
                document = saves.read(own.name)
                if not is_automatic(own.name):
                    document = put_link(document, link_save(saves, own.name, document))
                saves.write(LAST, document, overwrite=True)
            else:
                saves.delete(LAST)


def save_killed(saves: Saves) -> list[SaveDocument]:
    """Save and return the runs of killed programs, oldest first. Raises StorageError if one can't be saved."""
    runs = []
    for killed in take_abandoned(saves.directory, partial(keep_run, saves)):
        if not killed.document:
            saves.on_notice(killed.describe())
        elif killed.problem:
            raise StorageError(killed.problem)
        else:
            runs.append(killed.document)
    return runs


def is_requested(document: SaveDocument, wanted: Scenario | SaveDocument, seed: int | None) -> bool:
    """Return whether a run began as the requested one: with the same scenario and settings, or from the same save."""
    if not isinstance(wanted, Scenario):
        return _is_comparable(wanted) and continues(document, wanted)
    try:
        scenario = convert_scenario(document["scenario"], document["rules_version"])
    except ChainroomError:
        return False
    if wanted.ledger.chain_id == MAINNET:  # none was requested, so each start draws one
        wanted = apply_settings(wanted, [f"ledger.chain_id={scenario.ledger.chain_id}"])
    return scenario == wanted and seed in (None, document["seed"])


def find_save(saves: Saves, document: SaveDocument) -> str:
    """Return the name of a save that keeps a run when others follow, and make one if needed. Raises StorageError."""
    with saves.lock(LAST):
        return _save_aside(saves, document, time.time(), (LAST,))


def open_session(
    saves: Saves,
    wanted: Scenario | SaveDocument | None,
    seed: int | None,
    on_progress: Callable[[int], None],
    *,
    is_class: bool = False,
) -> Session:
    """Return a live session for a scenario, a saved run or, with None, the last run if it can be read.

    Raises InvalidScenario, InvalidReplay, StorageError.
    """
    if wanted is None:
        save_killed(saves)
        try:
            wanted = read_run(saves, LAST)
        except MissingFile:
            pass
        except (DamagedFile, NewerFile) as error:
            saves.on_notice(f"{error}. A new run begins.")
    if not isinstance(wanted, dict):
        return build_session(wanted, seed, None)
    session = continue_document(wanted, on_progress, sys.maxsize)
    session.is_playing |= not is_class  # without a teacher, there may be no one to start the clock
    return session
