"""The last run, which is saved automatically and continued at the next start.

The save named ``last`` contains commands and digests but no state, like all saves. To continue it, the program
re-executes the run, from its snapshot if the cache has one, and compares every digest. If that fails or
would take too long, it explains why and starts a new run. The old save is kept until the new run replaces it.

Before another run takes its place, a run that was used is set aside under a name of its own. So is the user's own run
during a visit.
"""

import sys
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from typing import Final

import msgspec
from msgspec.structs import replace

from app.base.commands import name_key
from app.base.models import ExperimentResult
from app.base.storage.database import Tables, set_aside
from app.base.storage.errors import DamagedFile, MissingFile, NewerFile, StorageError
from app.base.storage.import_export import read_path
from app.base.storage.installation import name_command, name_program
from app.base.storage.save_names import LAST, is_left
from app.base.storage.saves import SaveDocument, Saves, read_save_file
from app.run.bookmarks import Bookmarks
from app.run.classes.landmarks import store_landmarks
from app.run.classes.links import link_class
from app.run.classes.record import find_record
from app.run.destroying import Remains, remove_save, replace_save
from app.run.saves.journal import Abandoned, is_open, list_pauses, take_abandoned
from app.run.saves.saving import link_file, link_save, take_captions
from app.run.saves.starting import (
    DEFAULT_SCENARIO,
    FILE,
    LIVE,
    OWN,
    Source,
    build_session,
    read_own_from,
    read_scheduled,
    record_session,
)
from app.run.saves.states import (
    SavedState,
    find_own,
    has_later_state,
    is_earlier,
    list_earlier,
    list_states,
    read_run,
)
from app.run.session import SPEEDS, Session
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import skip_ahead
from app.run.tag import NO_LINK, SaveLink, pin_tag, put_tag, read_tag
from app.run.work import PAUSED, RESULT, contains, continues, holds_work
from chain.consensus.protocol_file import MissingProtocol
from chain.errors import ChainroomError, InvalidReplay, describe_error
from chain.ledger.parameters import MAINNET
from chain.replay import LINE, Replay, read, record
from chain.rules_version import RULES_VERSION
from chain.scenario import Scenario, apply_settings, convert_scenario
from chain.simulation.simulation import Simulation
from chain.snapshot import Report
from chain.units import TimeUs
from chain.wording import end_sentence

MAX_EVENTS: Final = 400_000
"""Runs with more events, which take about a minute, are not continued automatically."""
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
    results = session.encode_results()
    document["highlights"] += tuple({"time_us": session.now_us, "kind": RESULT, "text": text} for text in results)
    document["highlights"] += list_pauses(session)
    return put_tag(document, session.stamp())


def extend_document(document: SaveDocument, simulation: Simulation) -> SaveDocument:
    """Return a saved run up to the end of its continuation, with all that the save holds besides the run."""
    earlier = read(document)
    extended = document | record(simulation, earlier.bookmarks)
    recorded = {LINE, *(event.kind for event in simulation.history.records)}
    for highlight in earlier.highlights:
        if highlight.kind not in recorded:
            time_us = simulation.now_us if highlight.time_us == earlier.end_us else highlight.time_us
            extended["highlights"] += ({"time_us": time_us, "kind": highlight.kind, "text": highlight.text},)
    return pin_tag(extended, document)


def keep_run(saves: Saves, document: SaveDocument, written_s: float = float("inf")) -> str:
    """Save a run as the last one, and set the previous one aside. Return an error message or "".

    ``written_s`` is when the run ended. If another run has been saved since then, that one remains the last.
    """
    try:
        with saves.lock(LAST):  # several programs may end at the same time
            previous = _read_previous(saves)
            tag = read_tag(document)
            if tag.is_visit and not tag.home and (own := find_own(list_states(saves))):
                tag.home = own.tag.id
            aside = ""
            tables: Tables | None = None
            if previous is not None:
                is_home = tag.is_visit and tag.home == read_tag(previous).id
                if is_home or not is_earlier(previous, document):
                    saved_s = saves.get_entry(LAST).changed_at.timestamp()
                    if saved_s > written_s:
                        if holds_work(document) and not is_earlier(document, previous):
                            _save_aside(saves, document, written_s)
                        return ""
                    own_tables = saves.read_other_tables(LAST)
                    if is_home or holds_work(previous) or own_tables:
                        aside = _save_aside(saves, previous, saved_s, tables=own_tables)
                    tables = {}
            saved_s = min(written_s, time.time())
            replace_save(saves, LAST, put_tag(document, tag), Remains(aside), saved_s=saved_s, other_tables=tables)
    except ChainroomError as error:
        return end_sentence(f"The run was not saved: {describe_error(error)}")
    return ""


def _read_previous(saves: Saves) -> SaveDocument | None:
    """Return the last run. One that can't be continued is moved out of the way."""
    try:
        return read_run(saves, LAST)
    except MissingFile:
        pass
    except NewerFile:
        name = saves.move_aside(LAST, "last of another release")
        saves.on_notice(f"The previous run is from a different release. It has been saved as “{name}”.")
    except DamagedFile:
        kept = set_aside(saves.directory / f"{LAST}.json", "unreadable")
        saves.on_notice(f"The previous run cannot be read. Its file has been kept as {kept}")
    return None


def keep_future(saves: Saves, document: SaveDocument) -> str:
    """Save a run that is left for another of its futures, even if it was only watched. Return any error message."""
    try:
        with saves.lock(LAST):
            _save_aside(saves, document, time.time(), saves.propose_future(document))
    except ChainroomError as error:
        return describe_error(error)
    return keep_run(saves, document)


def keep_last(saves: Saves) -> str:
    """Save the last run under its own name too, since the next run replaces it. Return a message."""
    try:
        with saves.lock(LAST):
            left_s = saves.get_entry(LAST).changed_at.timestamp()
            name = _save_aside(saves, read_run(saves, LAST), left_s)
    except ChainroomError as error:
        return f"Your last run could not be saved under its own name: {describe_error(error)}"
    return f"Your last run is saved as {name}. Press {name_key('run.open')} to open it."


def _save_aside(
    saves: Saves, document: SaveDocument, left_s: float, name: str = "", tables: Tables | None = None
) -> str:
    """Give a run an automatic save besides ``last``, in place of its earlier ones. Return the name of that save."""
    tag = read_tag(document)
    states = [state for state in list_states(saves, document["seed"]) if state.entry.name != LAST]
    for state in states:
        may_stand_in = not (state.is_named or tables) and (state.tag.id == tag.id or tag.is_visit)
        if may_stand_in and is_earlier(document, state.document):  # a lesson saves itself
            return state.entry.name
    with ExitStack() as locks:
        outdated = []
        for state in list_earlier(states, document):
            locks.enter_context(saves.lock(state.entry.name))
            with suppress(MissingFile):
                is_unchanged = saves.read(state.entry.name) == state.document  # by another program, meanwhile
                if is_unchanged and not (state.entry.is_protected or saves.read_other_tables(state.entry.name)):
                    outdated.append(state.entry.name)
        name = next((old for old in outdated if not is_left(old)), name)  # a future keeps its name
        record = find_record(saves, tag.class_id)
        class_name = record.name if record and record.has_begun else None
        name = name or saves.propose_name(document, left_s, class_name, outdated)
        replace_save(saves, name, document, Remains(), is_automatic=True, other_tables=tables)
        for old in outdated:
            if old != name:
                remove_save(saves, old, Remains(name))
    return name


def set_last_aside(saves: Saves) -> str:
    """Move the last run to a save of its own, and return the name of that. Raises MissingFile, StorageError."""
    with saves.lock(LAST):
        left_s = saves.get_entry(LAST).changed_at.timestamp()
        name = _save_aside(saves, read_run(saves, LAST), left_s, tables=saves.read_other_tables(LAST))
        remove_save(saves, LAST, Remains(name))
    return name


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
    _take_up(saves, session, document)
    return session


def continue_document(
    document: SaveDocument, on_progress: Callable[[int], None], most_events: int, computed: Simulation | None = None
) -> Session:
    """Return a live session at the end of a saved run. Raises the same errors as ``continue_run``.

    ``computed`` is a state of that run which the caller no longer needs.
    """
    replay = Replay(document)
    if not replay.is_comparable:
        raise InvalidReplay("it was recorded under rules that this version does not support")
    if computed is None or not replay.skip_to(computed):
        skip_ahead(replay, report_percent(on_progress))
    if replay.document.steps - replay.simulation.world.kernel.steps > most_events:
        raise InvalidReplay(f"it is too long to replay automatically. To replay it, run '{name_program()} play {LAST}'")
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
    session.tag = read_tag(document)
    session.saved_changes = session.changes
    session.scheduled = read_scheduled(document)
    session.is_playing = all(highlight.kind != PAUSED for highlight in replay.document.highlights)
    with suppress(msgspec.MsgspecError):  # damaged results are left out
        texts = [highlight.text for highlight in replay.document.highlights if highlight.kind == RESULT]
        session.results = dict(msgspec.json.decode(text, type=tuple[str, ExperimentResult]) for text in texts)
    session.known_parts = session.list_parts()
    return session


def link_continued(saves: Saves, session: Session, document: SaveDocument, link: SaveLink) -> None:
    """Tie a continued run to the save that it was read from. Going on from an earlier state begins another run."""
    if has_later_state(list_states(saves, session.simulation.seed), session.tag):
        session.tag = session.tag.copy()
    session.tag.home = ""
    if not link.is_automatic:
        session.tag.save = link
    _take_up(saves, session, document)


def _take_up(saves: Saves, session: Session, document: SaveDocument) -> None:
    """Bring a continued run up to date. If another program has it open, this one goes on with a copy."""
    if is_open(saves.directory, session.tag.id):
        session.tag = session.tag.copy()
    take_captions(saves, session)
    link_class(saves, session, document)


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
    if source.kind == OWN:
        return _open_own(saves, source.name, on_progress)
    if source.kind == LIVE:
        saved = saves.read(source.name)
        session = continue_document(saved, on_progress, sys.maxsize)
        link_continued(saves, session, saved, link_save(saves, source.name, saved))
        session.tag.is_visit &= bool(session.simulation.scenario.kind)
        return session
    document = None
    link = NO_LINK
    if source.kind == "save":
        document = saves.read(source.name)
        link = link_save(saves, source.name, document)
    elif source.document is not None:
        document = source.document
        link = SaveLink(source.name)
    elif source.kind == FILE:
        path = read_path(source.name)
        document = read_save_file(path)
        link = link_file(saves, path, document)
    report = report_percent(on_progress)
    scenario = source.scenario or source.name
    session = build_session(scenario, source.seed, document, report, keeps_chain_id=source.keeps_chain_id)
    session.tag.save = link
    session.tag.is_visit |= source.is_visit
    return session


def _open_own(saves: Saves, own_id: str, on_progress: Callable[[int], None]) -> Session:
    """Return the user's own run at the moment and speed at which it was left, or a new one if there is none."""
    own = find_own(list_states(saves), own_id)
    if own is None:
        if own_id:
            saves.on_notice("Your own network's save no longer exists, so this is a new network.")
        return build_session(DEFAULT_SCENARIO, None, None)
    session = continue_state(saves, own, on_progress)
    session.tag.is_visit = False
    if 0 < session.tag.speed <= SPEEDS[-1]:
        session.speed = session.tag.speed
    if session.tag.cursor_us is not None:
        session.seek(session.tag.cursor_us)
    return session


def continue_state(saves: Saves, state: SavedState, on_progress: Callable[[int], None]) -> Session:
    """Return a live session for a run's latest save. Raises ChainroomError."""
    session = continue_document(_link_named(saves, state), on_progress, sys.maxsize)
    _take_up(saves, session, state.document)
    return session


def _link_named(saves: Saves, state: SavedState) -> SaveDocument:
    """Return a saved run to go on with. That of a named save belongs to this save."""
    if state.entry.is_automatic:
        return state.document
    return put_tag(state.document, replace(state.tag, save=link_save(saves, state.entry.name, state.document)))


def choose_own(saves: Saves, own_id: str = "") -> None:
    """Let the next start continue the user's own run, even if the last one was a visit. Raises StorageError."""
    save_killed(saves)
    with saves.lock(LAST):
        own = find_own(list_states(saves), own_id)
        if own is None:
            with suppress(MissingFile):
                set_last_aside(saves)
        elif own.entry.name != LAST and (problem := keep_run(saves, _link_named(saves, own))):
            raise StorageError(problem)


def keep_killed(saves: Saves, document: SaveDocument, written_s: float) -> str:
    """Save the run of a killed program as ``keep_run`` does, and record how far its class had taken it."""
    problem = keep_run(saves, document, written_s)
    if not problem and holds_work(document):  # any other run may have been dropped
        store_landmarks(saves, read_tag(document).class_id, [document])
    return problem


def save_killed(saves: Saves) -> list[SaveDocument]:
    """Save and return the runs of killed programs, oldest first. Raises StorageError if one can't be saved."""
    runs = []
    for killed in take_abandoned(saves.directory, partial(keep_killed, saves)):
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
        return wanted["rules_version"] <= RULES_VERSION and continues(document, wanted) and contains(document, wanted)
    try:
        scenario = convert_scenario(document["scenario"], document["rules_version"])
    except ChainroomError:
        return False
    if wanted.ledger.chain_id == MAINNET:  # none was requested, so each start draws one
        wanted = apply_settings(wanted, [f"ledger.chain_id={scenario.ledger.chain_id}"])
    wanted = replace(wanted, is_own=scenario.is_own)  # older saves don't record it
    return scenario == wanted and seed in (None, document["seed"])


def find_save(saves: Saves, document: SaveDocument) -> str:
    """Return the name of a save that keeps a run when others follow, and make one if needed. Raises StorageError."""
    with saves.lock(LAST):
        return _save_aside(saves, document, time.time())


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
            saves.on_notice(f"{error}. Starting a new run instead.")
    if not isinstance(wanted, dict):
        return build_session(wanted, seed, None)
    session = continue_document(wanted, on_progress, sys.maxsize)
    _take_up(saves, session, wanted)
    session.is_playing |= not is_class  # without a teacher, there may be no one to start the clock
    return session
