"""Scenario files, which the command line and the list of runs read in the same way."""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

from msgspec.structs import replace

from app.base.storage.errors import StorageError
from app.base.storage.file_names import has_suffix, remove_suffix
from app.base.storage.paths import get_shipped_scenarios
from app.base.storage.save_names import SUFFIX
from app.base.storage.texts import read_text
from app.run.saves.starting import Source
from chain.errors import InvalidScenario
from chain.scenario import Scenario, apply_settings, load_scenario
from chain.toml_reader import TomlReader

SCENARIO_LIMIT_BYTES: Final = 1024 * 1024
SCENARIO_SUFFIX: Final = ".toml"


def holds_scenario(path: Path) -> bool:
    """Return whether a file is a scenario rather than a save. Without a known suffix, its content decides."""
    if has_suffix(path.name, SCENARIO_SUFFIX) or has_suffix(path.name, SUFFIX):
        return has_suffix(path.name, SCENARIO_SUFFIX)
    try:
        return not read_text(path, SCENARIO_LIMIT_BYTES).lstrip().startswith("{")
    except StorageError:  # only a save can be that large
        return False


def parse_scenario_file(path: Path, text: str, settings: Sequence[str] = ()) -> Scenario:
    """Return the scenario in a file's text, with settings applied. Raises InvalidScenario."""
    name = remove_suffix(path.name, SCENARIO_SUFFIX if has_suffix(path.name, SCENARIO_SUFFIX) else path.suffix)
    scenario = apply_settings(load_scenario(text, name, file_name=path.name), settings)
    if scenario.kind and (scenario.kind == "lesson" or path.parent != get_shipped_scenarios()):
        return replace(scenario, is_own=True)
    return scenario


def names_chain_id(text: str) -> bool:
    """Return whether a valid scenario names a chain ID, which may be the same as the default."""
    with TomlReader(InvalidScenario, text) as reader:
        return "chain_id" in reader.parse().get("ledger", {})


def read_scenario_source(path: Path) -> Source:
    """Return the source that starts a scenario file. Raises StorageError, InvalidScenario."""
    text = read_text(path, SCENARIO_LIMIT_BYTES)
    scenario = parse_scenario_file(path, text)
    return Source("scenario", scenario.name, scenario, keeps_chain_id=names_chain_id(text))
