"""Opens the run that ``chainroom serve`` was asked for, and says what became of the one before.

A run that was killed is continued only if it is the requested one. Otherwise it is saved, and the server says where.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

import click
from msgspec.structs import replace

from app.base.formatting import format_clock_seconds, plural
from app.base.storage.errors import StorageError
from app.base.storage.installation import name_command
from app.base.storage.save_names import LAST
from app.base.storage.saves import SaveDocument, Saves
from app.cli.base import note
from app.cli.idle_keys import note_events, note_idle_keys
from app.cli.protocol_files import leave_out_files
from app.cli.scenario_options import list_short_options
from app.cli.sources import is_scenario, link_source, read_save, read_scenario, refuse_changes
from app.run.classes.links import find_class
from app.run.classes.migration import find_class_of, migrate
from app.run.classes.record import ClassIsOpen, ClassRecord, check_is_free, find_record, read_records
from app.run.differences import read_saved_setup
from app.run.saves.last_run import find_save, is_requested, link_continued, open_session, save_killed
from app.run.saves.saved_classes import (
    continue_class,
    describe_later,
    find_later,
    find_network,
    find_run,
    keeps_nodes,
    name_serve,
    open_class,
    seat_class,
)
from app.run.saves.starting import DEFAULT_SCENARIO
from app.run.saves.states import list_states, read_run
from app.run.session import Session
from app.run.tag import NO_LINK
from app.run.work import holds_work
from app.server.rpc.chains import build_dev_chain, give_chain_id
from chain.replay import read
from chain.scenario import Scenario
from chain.simulation.commands import TakeNode

Progress = Callable[[int], None]
_KILLED = "The run left by a session that ended unexpectedly"


class ServeRequest(NamedTuple):
    """The arguments of ``serve`` that choose its run."""

    source: str | None
    seed: int | None
    settings: Sequence[str]
    is_class: bool
    is_new: bool
    class_id: str
    is_dev: bool

    def check(self) -> None:
        """Refuse options that contradict each other. Raises UsageError."""
        if (self.is_new or self.class_id) and not self.is_class:
            raise click.UsageError(f"{'--new' if self.is_new else '--resume'} needs --class")
        if self.class_id and (self.is_new or self.source):
            raise click.UsageError("--resume already selects the class, so leave out --new, the scenario and the save")

    def read_run(self) -> Scenario | SaveDocument | None:
        """Return the requested scenario or save; None for the last run."""
        source = self.source or self._choose_scenario()
        if source is not None and is_scenario(source):
            return read_scenario(source, self.settings, is_final=False)
        refuse_changes(self.seed, self.settings)
        if source is None:
            return None
        document = read_save(source)
        read(document)  # the callers rely on its keys
        return document

    def _choose_scenario(self) -> str | None:
        """Return the scenario for a request that names none; None if the last run continues."""
        if self.is_class:
            return "class"
        return DEFAULT_SCENARIO if leave_out_files(self.settings) and list_short_options() else None


def open_served(
    request: ServeRequest,
    saves: Saves,
    on_progress: Progress,
    to_dev_chain: Callable[[Scenario], Scenario] = build_dev_chain,
) -> Session:
    """Return a live session for a request. Raises ChainroomError, UsageError."""
    try:
        return _open_requested(request, saves, on_progress, to_dev_chain)
    except ClassIsOpen as error:
        other = name_serve(saves, "--class", "--new")
        raise ClassIsOpen(f"{error} Close that one first, or start another class with: {other}") from None


def _open_requested(
    request: ServeRequest, saves: Saves, on_progress: Progress, to_dev_chain: Callable[[Scenario], Scenario]
) -> Session:
    killed = save_killed(saves)  # first, since it changes what the save "last" is
    wanted = request.read_run()
    if isinstance(wanted, Scenario):
        asked = wanted
        wanted = to_dev_chain(asked) if request.is_dev else asked
        note_idle_keys(request.settings, asked, [give_chain_id(wanted)])
        note_events([wanted])
    if request.is_dev and request.source == LAST:
        wanted = _find_dev_chain(saves) or wanted
    resumed = _find_killed(request, wanted, killed)
    for other in killed:
        if other is not resumed:
            _report_killed(request, saves, other)
    if request.is_class and isinstance(wanted, Scenario):
        session = _open_class(request, saves, wanted, on_progress)
    else:
        if resumed is not None and not request.is_class:
            note(f"{_KILLED} continues at {format_clock_seconds(resumed['end_us'])}.")
        elif isinstance(wanted, Scenario):
            wanted = give_chain_id(wanted)
        session = open_session(saves, resumed or wanted, request.seed, on_progress, is_class=request.is_class)
        if request.source is not None and isinstance(wanted, dict) and resumed is None:  # a journal has its own link
            link_continued(saves, session, wanted, link_source(saves, request.source, wanted))
        session = _enter_class(request, saves, session, on_progress)
    if request.is_class and not request.class_id:
        _report_latest_class(saves, session)
    session.tag.is_visit &= bool(session.simulation.scenario.kind)
    return session


def _find_dev_chain(saves: Saves) -> SaveDocument | None:
    """Return the latest development chain. Another run, such as a class, may have been open since."""
    entries = [entry for entry in saves.get_entries() if not (entry.is_shipped or entry.problem)]
    for entry in sorted(entries, key=lambda entry: (entry.name == LAST, entry.changed_at), reverse=True):
        try:
            document = read_run(saves, entry.name)
        except StorageError as error:
            note(f"{error}. It was skipped.")
            continue
        if _is_dev_chain(document):
            if entry.name != LAST:
                note(f"Another run has been opened since then, so the development chain continues from “{entry.name}”.")
            return document
    note("There is no saved development chain, so the last run is resumed.")
    return None


def _is_dev_chain(document: SaveDocument) -> bool:
    ledger = document["scenario"].get("ledger")
    return isinstance(ledger, dict) and bool(ledger.get("is_for_tests"))


def _find_killed(
    request: ServeRequest, wanted: Scenario | SaveDocument | None, killed: Sequence[SaveDocument]
) -> SaveDocument | None:
    """Return the killed run that a request continues. Classes of a scenario are found among all saves instead."""
    if wanted is None:
        return killed[-1] if killed else None
    is_fresh = request.is_new or (request.is_dev and request.source != LAST)
    if is_fresh or (request.is_class and isinstance(wanted, Scenario)):
        return None
    return next((run for run in reversed(killed) if is_requested(run, wanted, request.seed)), None)


def _open_class(request: ServeRequest, saves: Saves, wanted: Scenario, on_progress: Progress) -> Session:
    """Return the run of the class that matches a request, or of a new one. Say if the class has grown."""
    session = open_class(
        saves,
        give_chain_id(wanted),
        request.seed,
        on_progress,
        request.settings,
        class_id=request.class_id,
        is_named=request.source is not None,
        is_new=request.is_new,
    )
    record = find_record(saves, session.tag.class_id)
    if record is None or not record.has_begun:
        return session
    states = list_states(saves, session.simulation.seed)
    earlier = find_run(states, record, record.lesson or record.network)
    world = session.simulation.world
    if earlier is not None and earlier.document["scenario"]["network"]["nodes"] < world.node_count:
        note(
            f"The class now has {plural(world.node_count, 'node')}. Its payments were replayed on the larger network, "
            "where different nodes found the blocks. Rewards may now differ. Your page names any unpaid payment."
        )
        if name := _keep(saves, earlier.document, "The smaller network"):
            note(f"The smaller network is saved as “{name}”.")
    elif earlier is not None and 0 < earlier.document["scenario"].get("seats", 0) < world.seat_count:
        note(f"The class now has room for {world.seat_count}. {_describe_later_growth(saves, record)}".rstrip())
    return session


def _describe_later_growth(saves: Saves, record: ClassRecord) -> str:
    """Return what more places mean for a class's own network; empty if it keeps its nodes."""
    network = find_network(list_states(saves), record)
    if network is None or keeps_nodes(read_saved_setup(network.document)):
        return ""
    return (
        "When the lesson ends, its payments will be replayed on a larger network. "
        "Rewards may then differ, and your page will name any unpaid payment."
    )


def _enter_class(request: ServeRequest, saves: Saves, session: Session, on_progress: Progress) -> Session:
    """Return the run in which a saved run's class goes on, if it has one. Raises ClassIsOpen."""
    record = find_class(saves, session)
    if record is None:
        return session
    if request.is_new:
        return _detach_class(saves, session, record)
    check_is_free(saves, record)
    later = find_later(saves, session, record)
    if later is None:
        return seat_class(session, record)
    present = continue_class(saves, record, later, on_progress)
    note(
        f"The class {record.title} {describe_later(present)}. To take it back to this save, open the save and "
        f"choose “Let others join” in the menu: {name_command('play', request.source or LAST)}"
    )
    present.is_playing |= not request.is_class
    return present


def _detach_class(saves: Saves, session: Session, record: ClassRecord) -> Session:
    """Make a class's run a copy for a new class. Raises UsageError if that would show it the other's students."""
    if any(isinstance(entry.command, TakeNode) for entry in session.simulation.log):
        raise click.UsageError(
            f"This save contains the students of the class {record.title}. Leave out --new to continue that class, "
            f"or start a new one without the save: {name_serve(saves, '--class', '--new')}"
        )
    session.tag = replace(session.tag.copy(), class_id="", class_us=None, save=NO_LINK)
    return session


def _report_latest_class(saves: Saves, session: Session) -> None:
    """Say how to continue the class that was open last, if this is another one."""
    latest = next((record for record in read_records(saves) if record.has_begun), None)
    if latest is not None and latest.id != session.tag.class_id:
        command = name_serve(saves, "--class", "--resume", latest.id)
        note(f"The most recent class was not resumed, but it is still saved. To continue it, run: {command}")


def _report_killed(request: ServeRequest, saves: Saves, document: SaveDocument) -> None:
    """Say where the run of a killed program is. With ``--class``, that of a class is reported with its class."""
    record = find_class_of(migrate(saves, lambda _: None), document)
    class_words = ["--class", "--resume", record.id] if record is not None and record.has_begun else []
    if request.is_class and (class_words or not holds_work(document)):
        return
    if not (class_words or holds_work(document)):
        note(f"{_KILLED} was not resumed, because nothing had been done in it.")
    elif name := _keep(saves, document, _KILLED):
        words = class_words or (["--dev", name] if _is_dev_chain(document) else [name])
        note(f"{_KILLED} was not resumed. It is saved as “{name}”. To continue it, run: {name_serve(saves, *words)}")


def _keep(saves: Saves, document: SaveDocument, what: str) -> str:
    """Return the name of a save for a run that is not continued, or say why it has none."""
    try:
        return find_save(saves, document)
    except StorageError as error:
        note(f"{what} was not resumed, and could not be saved under its own name: {error}")
        return ""
