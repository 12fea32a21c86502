"""Opens the run that ``chainroom serve`` was asked for, and says what became of the one before.

A run that was killed is continued only if it is the requested one. Otherwise it is saved, and the server says where.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

import click

from app.base.formatting import format_clock, plural
from app.base.storage.errors import StorageError
from app.base.storage.saves import LAST, SaveDocument, Saves
from app.cli.base import note
from app.cli.idle_keys import note_idle_keys
from app.cli.protocol_files import leave_out_files
from app.cli.scenario_options import list_short_options
from app.cli.sources import ignore_protocol, is_scenario, link_source, read_save, read_scenario, refuse_changes
from app.run.saves.last_run import find_save, is_requested, link_continued, open_session, save_killed
from app.run.saves.saved_classes import ClassRun, continue_class, list_class_runs, open_class, to_class_run
from app.run.saves.starting import DEFAULT_SCENARIO
from app.run.saves.states import get_notes, read_run
from app.run.session import Session
from app.run.tag import is_experiment
from app.server.classroom.room import name_serve
from app.server.rpc.chains import build_dev_chain, give_chain_id
from chain.replay import read
from chain.scenario import Scenario

Progress = Callable[[int], None]
_KILLED = "The run of a program that did not end properly"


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
            raise click.UsageError("--resume names the class, so leave out --new, the scenario and the save")

    def read_run(self) -> Scenario | SaveDocument | None:
        """Return the requested scenario or save; None for the last run."""
        source = self.source or self._choose_scenario()
        if source is not None and is_scenario(source):
            return read_scenario(source, self.settings, is_final=False)
        refuse_changes(self.seed, ignore_protocol(self.settings))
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
    killed = save_killed(saves)  # first, since it changes what the save "last" is
    wanted = request.read_run()
    if isinstance(wanted, Scenario):
        asked = wanted
        wanted = to_dev_chain(asked) if request.is_dev else asked
        note_idle_keys(request.settings, asked, [wanted])
    if request.is_dev and request.source == LAST:
        wanted = _find_dev_chain(saves) or wanted
    resumed = _find_killed(request, wanted, killed)
    link = None
    if request.source is not None and isinstance(wanted, dict) and resumed is None:  # a journal has its own link
        link = link_source(saves, request.source, wanted)
    if request.is_class:
        assert wanted is not None
        for other in killed:
            if other is not resumed and other["commands"] and not to_class_run(other).has_begun:
                _report_kept(saves, other, _KILLED)
        session = _open_class(request, saves, resumed or wanted, on_progress)
    else:
        if resumed is not None:
            wanted = resumed
            note(f"{_KILLED} continues at {format_clock(resumed['end_us'])[:-4]}.")
        elif isinstance(wanted, Scenario):
            wanted = give_chain_id(wanted)
        for other in killed:
            if other is not resumed:
                _report_kept(saves, other, _KILLED, to_class_run(other).class_id)
        session = open_session(saves, wanted, request.seed, on_progress)
    if link is not None:
        link_continued(saves, session, link)
    session.tag.is_visit &= is_experiment(session.simulation.scenario.name)
    return session


def _find_dev_chain(saves: Saves) -> SaveDocument | None:
    """Return the latest development chain. Another run, such as a class, may have been open since."""
    entries = [entry for entry in saves.get_entries() if not (entry.is_shipped or entry.problem)]
    for entry in sorted(entries, key=lambda entry: (entry.name == LAST, entry.changed_at), reverse=True):
        try:
            document = read_run(saves, entry.name)
        except StorageError as error:
            note(f"{error}. It is skipped.")
            continue
        if _is_dev_chain(document):
            if entry.name != LAST:
                note(f"Another run has been open since, so the development chain continues from “{entry.name}”.")
            return document
    note("No development chain is saved, so the last run continues.")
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


def _open_class(request: ServeRequest, saves: Saves, wanted: Scenario | SaveDocument, on_progress: Progress) -> Session:
    runs = list_class_runs(saves)
    if isinstance(wanted, Scenario):
        session = open_class(
            saves,
            give_chain_id(wanted),
            request.seed,
            on_progress,
            request.settings,
            class_id=request.class_id,
            is_named=request.source is not None,
            is_new=request.is_new,
            runs=runs,
        )
    else:
        session = continue_class(saves, wanted, on_progress)
        if not to_class_run(wanted).has_begun:  # each class that begins from it is another one
            session.notes = ""
    _report_class(saves, session, [run for run in runs if run.has_begun], is_chosen=bool(request.class_id))
    return session


def _report_class(saves: Saves, session: Session, runs: Sequence[ClassRun], *, is_chosen: bool) -> None:
    """Say if the class has grown, or where the latest class is if another run was opened."""
    digest = session.simulation.compute_digest()
    world = session.simulation.world
    notes = session.get_notes()
    same = [run for run in runs if run.document["seed"] == session.simulation.seed and session.simulation.log]
    earlier = next((run for run in same if get_notes(run.document) == notes), None)
    if earlier is not None and earlier.document["scenario"]["network"]["nodes"] < world.node_count:
        note(
            f"The class now has {plural(world.node_count, 'node')}. Its payments were repeated on "
            "the larger network, where other nodes found the blocks. So rewards, and payments from them, may differ."
        )
        _report_kept(saves, earlier.document, "The smaller network")
    elif earlier is not None and 0 < earlier.document["scenario"].get("seats", 0) < world.seat_count:
        note(
            f"The class now has room for {world.seat_count}. When the lesson ends, its payments will be repeated on a "
            "larger network. So rewards, and payments from them, may differ."
        )
    elif runs and not is_chosen and runs[0].document["digest"] != digest:
        is_other = runs[0].class_id not in notes  # then its id leads to its present state, even after it has gone on
        _report_kept(saves, runs[0].document, "The class that was open last", runs[0].class_id if is_other else "")


def _report_kept(saves: Saves, document: SaveDocument, what: str, class_id: str = "") -> None:
    """Say where a run that is not continued is kept."""
    if not (document["commands"] or document["bookmarks"] or to_class_run(document).has_begun):
        note(f"{what} is not continued. Nothing was done in it.")
        return
    try:
        name = find_save(saves, document)
    except StorageError as error:
        note(f"{what} is not continued, and could not be saved under its own name: {error}")
        return
    words = [name]
    if to_class_run(document).has_begun:
        words = ["--class", "--resume", class_id] if class_id else ["--class", name]
    elif _is_dev_chain(document):
        words = ["--dev", name]
    note(f"{what} is not continued. It is saved as “{name}”. To continue it, run: {name_serve(saves, *words)}")
