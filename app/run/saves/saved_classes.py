"""Finds the classes among the saved runs, and continues them.

A class has several runs: its own network, lessons, and what was undone. Their notes hold the class's id and when each
run was opened, so the run that was opened last is the class as it is now. Classes of earlier releases have neither, and
are ordered by the times of their saves.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import NamedTuple

from msgspec.structs import replace

from app.base.storage.errors import MissingFile, StorageError, UnknownName
from app.base.storage.saves import LAST, SaveDocument, Saves
from app.run.bookmarks import Bookmarks
from app.run.payments.gifts import can_get_gift
from app.run.saves.class_stamp import ClassStamp, read_stamp
from app.run.saves.last_run import CLASS_NODES, open_session, save_killed
from app.run.saves.states import get_notes, read_run
from app.run.session import Session
from app.run.tag import LESSON, NO_LINK, read_tag
from chain.errors import ChainroomError, CommandRefused, InvalidReplay, InvalidScenario, InvalidTransaction
from chain.replay import read
from chain.rules_version import RULES_VERSION
from chain.scenario import Scenario, apply_settings, build, convert_scenario
from chain.simulation.commands import RequestCoins, TakeNode
from chain.simulation.simulation import Simulation
from chain.units import Address, Span


class ClassRun(NamedTuple):
    """A saved run of a class."""

    document: SaveDocument
    stamp: ClassStamp

    @property
    def class_id(self) -> str:
        """Empty for classes of earlier releases."""
        return self.stamp.id

    @property
    def has_begun(self) -> bool:
        """Whether anyone has joined, or the teacher has prepared the class."""
        return self.stamp.is_prepared or self.has_people

    @property
    def is_lesson(self) -> bool:
        return str(self.document["scenario"].get("name")).startswith(LESSON)

    @property
    def has_people(self) -> bool:
        """Whether anyone has ever joined."""
        return any(entry["command"]["command"] == "take-node" for entry in self.document["commands"])


def to_class_run(document: SaveDocument) -> ClassRun:
    """Return a valid run with what its notes say about its class."""
    return ClassRun(document, read_stamp(get_notes(document)))


def list_class_runs(saves: Saves) -> list[ClassRun]:
    """Return the saved runs of classes, latest first. Gives notice of each save that can't be read."""
    ranked = []
    for entry in saves.get_entries():
        if entry.is_shipped:
            continue
        try:
            run = to_class_run(read_run(saves, entry.name))
        except StorageError as error:
            saves.on_notice(f"This save is skipped: {error}")
            continue
        if run.class_id or run.has_people:
            end_us = run.document["end_us"] if run.class_id else 0  # copies of one run may have been saved later
            ranked.append(((run.stamp.opened_s, entry.name == LAST, end_us, entry.changed_at), run))
    return [run for _, run in sorted(ranked, key=lambda pair: pair[0], reverse=True)]


def find_own_network(runs: Sequence[ClassRun], class_id: str) -> ClassRun | None:
    """Return the latest run of a class that is not a lesson. It has no id if an earlier release saved it."""
    networks = [run for run in runs if not run.is_lesson]
    return next((run for wanted in (class_id, "") for run in networks if run.class_id == wanted), None)


def _identify_class(saves: Saves, session: Session) -> str | None:
    """Return the id of the class that has begun in a run, or None. It is empty if no save knows it."""
    stamp = read_stamp(session.get_notes())
    if not any(isinstance(entry.command, TakeNode) for entry in session.simulation.log):
        return stamp.id if stamp.is_prepared else None
    return stamp.id or read_stamp(find_notes(saves, session.simulation)).id


def has_other_class(saves: Saves, session: Session, served: Session) -> bool:
    """Return whether a run has the students or the preparations of another class than the served one."""
    return _identify_class(saves, session) not in (None, read_stamp(served.get_notes()).id)


def open_latest_of_class(saves: Saves, session: Session) -> Session:
    """Return the run in which a run's class was last, since only that has all its students and answers.

    A run that a class has left before it began is free for a new one. Raises InvalidReplay, StorageError.
    """
    begun_id = _identify_class(saves, session)
    class_id = begun_id or read_stamp(session.get_notes()).id
    latest = next((run for run in list_class_runs(saves) if run.class_id == class_id), None) if class_id else None
    if latest is None or read_tag(latest.document).id == session.tag.id:
        return session
    if begun_id is None:
        session.notes = ""
        return session
    return continue_class(saves, latest.document, lambda _: None)


def find_notes(saves: Saves, simulation: Simulation) -> str:
    """Return the notes of the saved class that a run without notes is a copy or a branch of, or an empty string."""
    first = next(entry for entry in simulation.log if isinstance(entry.command, TakeNode))
    for run in list_class_runs(saves):
        if run.class_id and run.document["seed"] == simulation.seed and first in read(run.document).commands:
            return get_notes(run.document)
    return ""


class ClassRequest(NamedTuple):
    """What a command line says about the class to continue. Empty values match every class."""

    class_id: str = ""
    scenario: Scenario | None = None
    seed: int | None = None
    settings: Sequence[str] = ()

    def count_nodes(self, run: ClassRun) -> int | None:
        """Return how many nodes a class gets with this request, or None if the request is for another class."""
        try:
            scenario = convert_scenario(run.document["scenario"], run.document["rules_version"])
            wanted = apply_settings(scenario, self.settings)
        except ChainroomError:
            return None
        nodes = wanted.network.nodes
        if nodes < scenario.network.nodes or self.seed not in (None, run.document["seed"]):
            return None
        if _resize(wanted, scenario) != scenario:
            return None
        if self.scenario is None:
            return nodes
        if run.document["rules_version"] < RULES_VERSION:  # defaults have changed since, so only names can be compared
            return nodes if self.scenario.name == scenario.name else None
        named = replace(self.scenario, ledger=replace(self.scenario.ledger, chain_id=scenario.ledger.chain_id))
        return max(nodes, named.network.nodes) if _resize(named, scenario) == scenario else None


def _resize(scenario: Scenario, other: Scenario) -> Scenario:
    """Return a scenario with the number of nodes of another one, to compare the two."""
    return replace(scenario, network=replace(scenario.network, nodes=other.network.nodes))


def _find_id(runs: Sequence[ClassRun], wanted: str) -> str:
    """Return the id of the latest class with this id or name, or else the text itself."""
    names = {run.class_id: run.stamp.name.casefold() for run in reversed(runs)}  # a class may have been renamed
    if not wanted or wanted in names:
        return wanted
    return next((run.class_id for run in runs if names[run.class_id] == wanted.casefold()), wanted)


def find_class(runs: Sequence[ClassRun], request: ClassRequest) -> tuple[ClassRun, int] | None:
    """Return the latest run of the latest class that matches a request, and the nodes that it needs.

    Raises MissingFile if the request has an id and there is no such class.
    """
    passed: set[str] = set()
    for run in runs:
        is_candidate = run.class_id == request.class_id if request.class_id else run.has_begun
        if not is_candidate or run.class_id in passed:
            continue
        network = find_own_network(runs, run.class_id) if run.is_lesson else run
        if (nodes := request.count_nodes(network or run)) is not None:
            return run, nodes
        if run.class_id:
            passed.add(run.class_id)  # its other runs are outdated
        if request.class_id:
            raise MissingFile(f"The class {run.class_id} has other settings. Only network.nodes can be raised.")
    if request.class_id:
        fact = f"There is no saved class {request.class_id}"
        raise UnknownName(request.class_id, fact, "Leave out --resume for the latest one.")
    return None


def size_for_class(scenario: Scenario, settings: Sequence[str]) -> Scenario:
    """Return a scenario with enough nodes for a class, unless their number was set."""
    if scenario.network.nodes < CLASS_NODES and "network.nodes" not in "".join(settings):
        with suppress(InvalidScenario):  # it may define a fixed set of nodes
            return apply_settings(scenario, [f"network.nodes={CLASS_NODES}"])
    return scenario


def continue_class(saves: Saves, document: SaveDocument, on_progress: Callable[[int], None]) -> Session:
    """Return a live session at the end of a class's run. Raises InvalidReplay."""
    try:
        return open_session(saves, document, None, on_progress, is_class=True)
    except InvalidReplay as error:
        text = f"The class can't be continued: {error}. It stays saved; 'serve --class --new' begins a new one."
        raise InvalidReplay(text) from None


def grow(session: Session, count: int, *, adds_seats: bool = False) -> Session:
    """Return a copy of a run with room for more people, which repeats all commands.

    It has more nodes, or with ``adds_seats`` more seats, as has a run with seats. Raises InvalidScenario.
    """
    key = "seats" if adds_seats or session.simulation.world.setup.seats else "network.nodes"
    run = _rebuild(session.simulation, f"{key}={count}")
    larger = Session(run, session.speed, session.is_playing, bookmarks=Bookmarks(session.bookmarks))
    larger.tag = replace(session.tag.derive(), save=NO_LINK)  # not even its past is that of the save
    larger.notes = session.notes
    larger.go_live()
    return larger


def _rebuild(run: Simulation, setting: str) -> Simulation:
    assert isinstance(run.scenario, Scenario)
    end_us = run.now_us
    scenario = apply_settings(run.scenario, [setting])
    larger = build(scenario, run.seed, rules_version=run.rules_version)
    members = {entry.command.address for entry in run.log if isinstance(entry.command, TakeNode)}
    requests = Counter[Address]()
    for entry in [*run.log]:
        larger.run_until(Span(entry.time_us))
        if isinstance(entry.command, RequestCoins) and entry.command.address in members:
            address = Address(entry.command.address)
            earlier = requests[address]
            requests[address] += 1
            is_repair = earlier > 0 and not can_get_gift(run.world, address, larger.now_us, among_first=earlier)
            if is_repair and can_get_gift(larger.world, address, larger.now_us):  # nothing was lost in this network
                continue
        with suppress(CommandRefused, InvalidTransaction):  # other nodes find the blocks, at other times
            larger.submit(entry.command)
    larger.run_until(Span(end_us))
    return larger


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
    runs: Sequence[ClassRun] | None = None,
) -> Session:
    """Return a live run: the latest class that matches, with more nodes if the settings ask for them, or a new one.

    With ``is_named``, a class is continued only if it uses this scenario. ``runs`` are those of ``list_class_runs``.

    Raises InvalidReplay if the class cannot be continued, InvalidScenario, StorageError.
    """
    if runs is None:
        save_killed(saves)
        runs = list_class_runs(saves)
    request = ClassRequest(_find_id(runs, class_id), wanted if is_named else None, seed, settings)
    found = None if is_new else find_class(runs, request)
    if found is None:
        return open_session(saves, size_for_class(wanted, settings), seed, on_progress, is_class=True)
    run, nodes = found
    session = continue_class(saves, run.document, on_progress)
    is_growing = (settings or is_named) and nodes > session.simulation.world.seat_count
    return grow(session, nodes) if is_growing else session
