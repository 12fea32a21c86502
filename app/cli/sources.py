"""Resolve command-line arguments to scenarios and saved runs.

A scenario is an included name or the path of a ``.toml`` file; a saved run is a name or the path of a ``.json`` file.
An argument is a path if it contains a folder, or if a file with this name and suffix exists. So is the name of any
other file, unless a scenario or a save is called that. Without a suffix, its content tells which of the two it is.
"""

import os
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import click

from app.base.storage.errors import MissingFile, StorageError, UnknownName
from app.base.storage.file_names import remove_suffix
from app.base.storage.installation import name_program
from app.base.storage.paths import get_shipped_scenarios
from app.base.storage.save_names import BEFORE, LAST, check_lasting_name
from app.base.storage.saves import SaveDocument, Saves, read_save_file
from app.base.storage.texts import read_text
from app.cli.base import note, open_saves, show_progress
from app.cli.idle_keys import note_events, note_file_keys, note_idle_keys
from app.cli.protocol_files import leave_out_files
from app.cli.scenario_options import SHORT_FOR, list_short_options
from app.run.new_run import warn_of_line, warn_of_memory
from app.run.saves.saving import link_file, link_save
from app.run.saves.scenario_files import (
    SCENARIO_LIMIT_BYTES,
    SCENARIO_SUFFIX,
    holds_scenario,
    names_chain_id,
    parse_scenario_file,
)
from app.run.saves.starting import list_scenarios
from app.run.sharing import describe_failure, is_line, is_link, read_line
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import cache_run
from app.run.tag import NO_LINK, SaveLink
from chain.consensus.protocol_file import find_file_name
from chain.consensus.registry import find_loaded
from chain.errors import InvalidInput, InvalidScenario
from chain.replay import record
from chain.scenario import Scenario
from chain.simulation.simulation import Simulation
from chain.toml_reader import TomlReader
from chain.units import TimeUs

SLICE_EVENTS = 2_000
_CHECKPOINT_SLICE_EVENTS = 100
_SAVE_SUFFIX = ".json"


def read_source(
    source: str, seed: int | None, settings: Sequence[str]
) -> tuple[Scenario | str | None, SaveDocument | None]:
    """Return the scenario, or a moment's or link's line, or the document of a saved run."""
    if warning := warn_of_line(source):
        note(warning)
    if is_link(source) and not os.path.isfile(source):  # a file's name may begin with #
        from app.cli.waiting import wait_or_ask
        from app.course.homework.links import prepare_link, trust_link  # slow to import

        refuse_changes(seed, settings)
        return wait_or_ask(partial(prepare_link, source, open_saves()), partial(trust_link, source))
    if is_line(source):
        read_line(source)  # raises errors before the screen switches
        refuse_changes(seed, settings)
        return source, None
    if is_scenario(source):
        return read_scenario(source, settings), None
    refuse_changes(seed, settings)
    document = read_save(source)
    _check_protocol(document, is_given=bool(settings))
    return None, document


def _name_changes(seed: int | None, settings: Sequence[str]) -> str:
    """Return the given options that only a scenario can follow, or an empty string."""
    keys = [setting.partition("=")[0] for setting in leave_out_files(settings)]
    options = {SHORT_FOR[name]: f"--{name}" for name in list_short_options()} if keys else {}
    names = [options.get(key, "--set") for key in keys]
    if seed is not None:
        names.append("--seed")
    return " and ".join(dict.fromkeys(names))


def refuse_changes(seed: int | None, settings: Sequence[str]) -> None:
    """Raise UsageError if options would change a saved or shared run."""
    if names := _name_changes(seed, settings):
        raise click.UsageError(
            f"A saved or shared run has its own seed and settings. Leave out {names}, or name a scenario"
        )


def _check_protocol(document: SaveDocument, *, is_given: bool) -> None:
    """Raise MissingProtocol if a save needs a file that is not loaded, and UsageError if it has no use for one."""
    match document:
        case {"scenario": {"consensus": {"protocol": str(protocol)}}} if find_file_name(protocol):
            find_loaded(protocol)
        case _ if is_given:
            raise click.UsageError("This saved run uses no protocol file", click.get_current_context())


def find_scenario(source: str) -> Path:
    """Return the file of a scenario. Raises MissingFile with similar names."""
    if is_line(source):
        raise MissingFile("This command needs a scenario. A moment can be opened with play, tell or replay.")
    if is_path(source, SCENARIO_SUFFIX):
        return Path(source)
    names = list_scenarios()
    name = source.removesuffix(SCENARIO_SUFFIX)
    if name in names:
        return get_shipped_scenarios() / f"{name}{SCENARIO_SUFFIX}"
    advice = "Run 'chainroom scenario list' to see the scenarios, or give the path of a .toml file."
    fact = f"There is no scenario '{source}'" if name == source else f"Can't find the file {source}"
    raise UnknownName(source, fact, advice)


def read_scenario(source: str, settings: Sequence[str] = (), *, is_final: bool = True) -> Scenario:
    """Read a scenario and apply settings. Notes if it needs very much memory, and the settings without effect.

    Unless it ``is_final``, the caller changes it further, and then calls ``note_idle_keys`` and ``note_events``.
    Raises MissingFile, StorageError, InvalidScenario.
    """
    scenario, keys = read_scenario_and_keys(source, settings)
    note_file_keys(keys, [scenario], settings)
    if is_final:
        note_idle_keys(settings, scenario)
        note_events([scenario])
    return scenario


def read_scenario_and_keys(source: str, settings: Sequence[str]) -> tuple[Scenario, list[str]]:
    """Return a scenario with its settings applied, and the keys in its file unless it is a shipped one."""
    path = find_scenario(source)
    text = read_text(path, SCENARIO_LIMIT_BYTES)
    scenario = parse_scenario_file(path, text, settings)
    if warning := warn_of_memory(scenario):
        note(warning)
    if path.parent == get_shipped_scenarios():
        return scenario, []
    with TomlReader(InvalidScenario, text) as reader:
        return scenario, list(_iter_keys(reader.parse()))


def _iter_keys(table: dict[str, Any], prefix: str = "") -> Iterator[str]:
    for key, value in table.items():
        yield prefix + key
        if isinstance(value, dict):
            yield from _iter_keys(value, f"{prefix}{key}.")


def sets_chain_id(source: str, settings: Sequence[str]) -> bool:
    """Return whether a valid scenario or its settings name a chain ID, which may be the same as the default."""
    if any("".join(setting.split()).startswith("ledger.chain_id=") for setting in settings):
        return True
    return names_chain_id(read_text(find_scenario(source), SCENARIO_LIMIT_BYTES))


def read_save(source: str) -> SaveDocument:
    """Read a saved run, or rebuild the run up to a moment copied as text.

    Raises MissingFile, DamagedFile, NewerFile, StorageError, InvalidInput, InvalidReplay.
    """
    if is_line(source):
        if warning := warn_of_line(source):
            note(warning)
        line = read_line(source)
        line.skip_ahead()
        checkpoints = Checkpoints()
        run_to(line.simulation, line.at_us, checkpoints)
        line.check()
        cache_run(line.simulation, checkpoints)
        return record(line.simulation)
    return read_save_file(Path(source)) if is_path(source, _SAVE_SUFFIX) else open_saves_for(source).read(source)


def check_new_name(_context: click.Context, _option: click.Parameter, name: str | None) -> str | None:
    """Check an option that names a new save, before its command does any work. Raises ExistingFile, InvalidInput."""
    if name is not None:
        check_lasting_name(name)
    return name


def open_saves_for(name: str) -> Saves:
    """Open the saves to look a name up. The runs of killed programs are saved first, if that changes what it means.

    Otherwise their journals stay, so that a server which is started again continues its run.
    """
    saves = open_saves()
    if remove_suffix(name, _SAVE_SUFFIX) in (LAST, BEFORE):
        from app.run.saves.last_run import save_killed  # slow to import

        try:
            save_killed(saves)
        except StorageError as error:  # the folder may be read-only
            note(str(error))
    return saves


def link_source(saves: Saves, source: str, document: SaveDocument) -> SaveLink:
    """Return the link to the save or file that a run has been read from. A shared run has none."""
    if (is_link(source) or is_line(source)) and not os.path.isfile(source):
        return NO_LINK
    return link_file(saves, Path(source), document) if is_path(source) else link_save(saves, source, document)


def run_to(simulation: Simulation, until_us: TimeUs, checkpoints: Checkpoints | None = None) -> None:
    """Run until a virtual time, with a progress bar on a terminal."""
    slice_events = SLICE_EVENTS if checkpoints is None else _CHECKPOINT_SLICE_EVENTS
    with reporting_failure(simulation), show_progress("running", until_us) as advance:
        while not simulation.run_until(until_us, max_events=slice_events):
            advance(simulation.now_us)
            if checkpoints is not None:
                checkpoints.keep(simulation, time.perf_counter())
        advance(until_us)


@contextmanager
def reporting_failure(simulation: Simulation) -> Iterator[None]:
    """Turn an exception in the engine into an error message with a line that reproduces it."""
    try:
        yield
    except Exception:
        check_is_sound(simulation)
        raise


def check_is_sound(simulation: Simulation) -> None:
    """Raise ClickException if an exception in the engine has stopped the run."""
    if simulation.failure is not None:
        raise click.ClickException(describe_failure(simulation)) from simulation.failure.error


def is_scenario(source: str) -> bool:
    """Return whether an argument is a scenario, not a saved run. Raises MissingFile, InvalidInput."""
    if is_line(source):
        return False
    if source.endswith((SCENARIO_SUFFIX, _SAVE_SUFFIX)):
        return source.endswith(SCENARIO_SUFFIX)
    is_known = source in list_scenarios()
    is_saved = _is_saved(source)
    if is_known and is_saved:
        note(f"Using the scenario {source}. For the saved run, type {source}{_SAVE_SUFFIX}.")
    if is_known or is_saved:
        return is_known
    if os.path.isfile(source):
        return holds_scenario(Path(source))
    advice = f"Run '{name_program()} scenario list' or '{name_program()} saves list' to see the names"
    raise UnknownName(source, f"There is no scenario or saved run '{source}'", advice)


def _is_saved(name: str) -> bool:
    try:
        open_saves_for(name).get_entry(name)
    except MissingFile, InvalidInput:
        return False
    return True


def is_path(source: str, suffix: str = _SAVE_SUFFIX) -> bool:
    """Return whether an argument is the path of a file, not a name. ``suffix`` tells if it is a save or a scenario."""
    if "/" in source or "\\" in source:
        return True
    if not os.path.isfile(source):
        return False
    if source.endswith(suffix):
        return True
    return not (_is_saved(source) if suffix == _SAVE_SUFFIX else source in list_scenarios())
