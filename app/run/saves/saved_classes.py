"""Finds the runs that the record of a class refers to, and continues the class in them."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from msgspec.structs import replace

from app.base.storage.errors import MissingFile, UnknownName
from app.base.storage.installation import name_command
from app.base.storage.paths import get_saves
from app.base.storage.saves import SaveDocument, Saves
from app.run.bookmarks import Bookmarks
from app.run.classes.growing import Regrowth
from app.run.classes.landmarks import passes_landmark
from app.run.classes.links import find_class, join_class
from app.run.classes.migration import find_class_of, migrate
from app.run.classes.record import ClassRecord, check_is_free
from app.run.saves.last_run import CLASS_NODES, build_document, continue_state, save_killed
from app.run.saves.starting import build_session
from app.run.saves.states import SavedState, list_states
from app.run.session import Session
from app.run.tag import NO_LINK, is_lesson
from app.run.work import has_commands
from chain.errors import ChainroomError, InvalidReplay, InvalidScenario
from chain.replay import Bookmark
from chain.rules_version import SAME_DEFAULTS_SINCE
from chain.scenario import Scenario, apply_settings, build, convert_scenario
from chain.simulation.commands import CommandEntry, SubmitTransaction, TakeNode
from chain.simulation.simulation import Simulation
from chain.units import Span


def name_serve(saves: Saves, *words: str) -> str:
    """Return a ``serve`` command that finds these saves from any folder."""
    return name_with_saves(saves, "serve", *words)


def name_with_saves(saves: Saves, *words: str) -> str:
    """Return any command so that it finds these saves from any folder."""
    folder = () if saves.directory == get_saves(None) else ("--saves", str(saves.directory.absolute()))
    return name_command(*words, *folder)


def find_run(states: Sequence[SavedState], record: ClassRecord, run_id: str) -> SavedState | None:
    """Return the latest save of one of the runs that a class refers to."""
    found = (state for state in states if state.tag.id == run_id and state.tag.class_id in ("", record.id))
    return max(found, key=lambda state: (passes_landmark(state.document, record), state.tag.revision), default=None)


def find_network(states: Sequence[SavedState], record: ClassRecord) -> SavedState | None:
    """Return the save of a class's network. If that is gone, the latest of its other networks."""
    if (network := find_run(states, record, record.network)) is not None:
        return network
    others = (state for state in states if not is_lesson(state.document) and find_class_of([record], state.document))
    return max(others, key=lambda state: state.entry.changed_at, default=None)


def find_later(saves: Saves, session: Session, record: ClassRecord) -> SavedState | None:
    """Return the save from which a class goes on, if another of its networks is behind that.

    It is the lesson that the class is in, or its network, if something was done there that the other one lacks.
    """
    states = list_states(saves)
    if not session.is_lesson and (lesson := find_run(states, record, record.lesson)) is not None:
        return lesson
    network = find_run(states, record, record.network)
    return network if network is not None and is_behind(session, network.document) else None


def describe_later(later: Session) -> str:
    """Return what follows “The class” if it goes on in another run than the requested one."""
    return f"{'is in a lesson' if later.is_lesson else 'has a newer network'}, and continues there"


def is_behind(session: Session, network: SaveDocument) -> bool:
    """Return whether a class would lose something of its network by going on in a live run."""
    return not (session.is_lesson or has_commands(build_document(session) or {}, network))


def has_class_payments(session: Session) -> bool:
    """Return whether anyone has sent a transaction in a run since a class began in it."""
    began_us = session.tag.class_us
    sent_us = (entry.time_us for entry in session.simulation.log if isinstance(entry.command, SubmitTransaction))
    return began_us is not None and any(time_us >= began_us for time_us in sent_us)


def has_other_class(saves: Saves, session: Session, served: Session) -> bool:
    """Return whether a run belongs to another class than the served one."""
    record = find_class(saves, session)
    has_people = any(isinstance(entry.command, TakeNode) for entry in session.simulation.log)
    has_begun = has_people if record is None else record.has_begun
    return has_begun and session.tag.class_id != served.tag.class_id


class ClassRequest(NamedTuple):
    """What a command line says about the class to continue. Empty values match every class."""

    scenario: Scenario | None = None
    seed: int | None = None
    settings: Sequence[str] = ()

    def count_nodes(self, document: SaveDocument) -> int | None:
        """Return how many places a class gets with this request, or None if the request is for another class."""
        try:
            scenario = convert_scenario(document["scenario"], document["rules_version"])
            wanted = apply_settings(scenario, self.settings)
        except ChainroomError:
            return None
        nodes = max(wanted.network.nodes, wanted.seats)
        if wanted.network.nodes < scenario.network.nodes or self.seed not in (None, document["seed"]):
            return None
        if _resize(wanted, scenario) != scenario:
            return None
        if self.scenario is None:
            return nodes
        if document["rules_version"] < SAME_DEFAULTS_SINCE:  # so only names can be compared
            return nodes if self.scenario.name == scenario.name else None
        ledger = replace(self.scenario.ledger, chain_id=scenario.ledger.chain_id)
        named = replace(self.scenario, ledger=ledger, is_own=scenario.is_own)  # older saves don't record it
        return max(nodes, named.network.nodes) if _resize(named, scenario) == scenario else None


def _resize(scenario: Scenario, other: Scenario) -> Scenario:
    """Return a scenario with the numbers of nodes and seats of another one, to compare the two."""
    return replace(scenario, network=replace(scenario.network, nodes=other.network.nodes), seats=other.seats)


def _list_requested(records: Sequence[ClassRecord], wanted: str) -> list[ClassRecord]:
    """Return the classes that have begun, or else the latest one with an id or a name. Raises UnknownName."""
    if not wanted:
        return [record for record in records if record.has_begun]
    by_name = (record for record in records if record.name.casefold() == wanted.casefold())
    found = [*(record for record in records if record.id == wanted), *by_name]
    if not found:
        raise UnknownName(
            wanted, f"There is no saved class {wanted}", "Leave out --resume to continue the latest class."
        )
    return found[:1]


def is_designed(scenario: Scenario) -> bool:
    """Return whether a scenario's author has laid out its network, which more nodes would redraw.

    A lesson decides that by its steps.
    """
    has_own_nodes = not all(entry.is_only_rate for entry in scenario.node)
    return scenario.kind != "lesson" and (has_own_nodes or scenario.network.topology == "explicit")


def keeps_nodes(scenario: Scenario) -> bool:
    """Return whether a scenario makes room for more people with seats, and not with nodes."""
    return bool(scenario.seats) or is_designed(scenario)


def size_for_class(scenario: Scenario, settings: Sequence[str]) -> Scenario:
    """Return a scenario with enough nodes or seats for a class, unless their number was set."""
    key = "seats" if is_designed(scenario) else "network.nodes"
    if max(scenario.network.nodes, scenario.seats) < CLASS_NODES and key not in "".join(settings):
        with suppress(InvalidScenario):  # it may define a fixed set of nodes
            return apply_settings(scenario, [f"{key}={CLASS_NODES}"])
    return scenario


def continue_class(saves: Saves, record: ClassRecord, state: SavedState, on_progress: Callable[[int], None]) -> Session:
    """Return a live session for a class at the end of one of its runs. Raises InvalidReplay."""
    try:
        session = continue_state(saves, state, on_progress)
    except InvalidReplay as error:
        text = (
            f"The class can't be continued: {error}. It is still saved. To start a new one, use 'serve --class --new'."
        )
        raise InvalidReplay(text) from None
    return seat_class(session, record)


def seat_class(session: Session, record: ClassRecord, nodes: int = 0) -> Session:
    """Return a run that refers to a class, and has its members' nodes and at least so many: this one, or a copy."""
    needed = max(nodes, 1 + max((student.node or 0 for student in record.students), default=0))
    if needed > session.simulation.world.seat_count:
        session = grow(session, needed)
    join_class(session, record)
    return session


def grow(session: Session, count: int) -> Session:
    """Return the run of ``prepare_growth``. Raises InvalidScenario."""
    return prepare_growth(session, count)()


def prepare_growth(session: Session, count: int, *, adds_seats: bool = False) -> Callable[[], Session]:
    """Return a function for any thread that builds a copy of a run with room for more people, and all its commands.

    The copy has more nodes, or with ``adds_seats`` more seats, as has a run with seats or a designed network.
    Raises InvalidScenario.
    """
    run = session.simulation
    assert isinstance(run.scenario, Scenario)
    key = "seats" if adds_seats or keeps_nodes(run.scenario) else "network.nodes"
    copy = build(apply_settings(run.scenario, [f"{key}={count}"]), run.seed, rules_version=run.rules_version)
    repeat: Callable[[], list[Bookmark]] = partial(_repeat_exactly, copy, [*run.log], run.now_us)
    if key != "seats":
        repeat = Regrowth(run, copy).repeat_all

    def finish() -> Session:
        bookmarks = sorted([*session.bookmarks, *repeat()], key=lambda bookmark: bookmark.time_us)
        larger = Session(copy, session.speed, session.is_playing, bookmarks=Bookmarks(bookmarks))
        larger.tag = replace(session.tag.derive(), save=NO_LINK)  # not even its past is that of the save
        larger.class_name = session.class_name
        larger.go_live()
        return larger

    return finish


def _repeat_exactly(copy: Simulation, log: Sequence[CommandEntry], end_us: int) -> list[Bookmark]:
    """Repeat commands on the same nodes, where all happens as it did, and so no payment is left behind."""
    for entry in log:
        copy.run_until(Span(entry.time_us))
        with suppress(ChainroomError):
            copy.submit(entry.command)
    copy.run_until(Span(end_us))
    return []


def open_class(
    saves: Saves,
    wanted: Scenario,
    seed: int | None,
    on_progress: Callable[[int], None],
    settings: Sequence[str] = (),
    *,
    class_id: str = "",
    is_named: bool = False,
    is_new: bool = False,
) -> Session:
    """Return a live run: the latest class that matches, with more nodes if the settings ask for them, or a new one.

    With ``is_named``, a class is continued only if it uses this scenario.

    Raises ClassIsOpen, InvalidReplay if the class cannot be continued, InvalidScenario, StorageError.
    """
    save_killed(saves)
    records = migrate(saves, saves.on_notice, is_teaching=True)
    request = ClassRequest(wanted if is_named else None, seed, settings)
    states = list_states(saves)
    for record in () if is_new else _list_requested(records, class_id):
        network = find_network(states, record)
        present = find_run(states, record, record.lesson) or network
        if present is None:
            if class_id or not (is_named or settings or seed is not None):
                return _give_network(saves, record, size_for_class(wanted, settings), seed)
        elif (nodes := request.count_nodes((network or present).document)) is not None:
            check_is_free(saves, record)
            if not passes_landmark(present.document, record):
                gone = f"The latest run of the class {record.title} is no longer saved"
                saves.on_notice(f"{gone}, so the class continues from the save “{present.entry.name}”.")
            session = continue_class(saves, record, present, on_progress)
            return seat_class(session, record, nodes if settings or is_named else 0)
        elif class_id:
            raise MissingFile(f"The class {record.id} has different settings. You can only increase network.nodes.")
    return build_session(size_for_class(wanted, settings), seed, None)


def _give_network(saves: Saves, record: ClassRecord, scenario: Scenario, seed: int | None) -> Session:
    """Return a new network for a class that has no saved run. Raises ClassIsOpen."""
    check_is_free(saves, record)
    if record.has_begun:
        saves.on_notice(f"The class {record.title} has no saved network, so it will get a new one, with new coins.")
    return seat_class(build_session(scenario, seed, None), record)
