"""What differs between the setups of two runs, and the names that tell the runs apart by it."""

from collections.abc import Iterator, Sequence, Sized
from contextlib import suppress
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace
from rich.cells import cell_len

from app.base.formatting import format_hashes
from app.base.storage.saves import SaveDocument
from app.base.text import clean, truncate
from app.run.new_run import HASH_RATE, LATENCY, describe_latency, name_key, set_protocol
from app.run.protocols.presentation import find_presentation
from chain.errors import InvalidScenario
from chain.rules_version import RULES_VERSION
from chain.scenario import Scenario, convert_scenario, get_consensus_parameters, read_names, to_table
from chain.simulation.simulation import Simulation

PROTOCOL: Final = "consensus.protocol"
NOT_OF_SETUP: Final = (
    *("name", "title", "description", "seed", "until", "view"),
    *("student", "course_revision", "seats", "is_own"),
)
"""The keys and tables of a scenario that don't change how a run with a given seed goes."""
NAME_CELLS: Final = 18
_VALUE_CELLS: Final = 12
NAMES: Final = "names"
_OLD_AND_NEW: Final = ("old", "new")
"""The values of what is too long to be shown."""
_OWN_WORDS: Final = ("consensus", "node", "event", "traffic.names", "network.delay_model", "network.delay_us")
"""The keys and tables that aren't compared as they are stored."""
_DRAWING_KEYS: Final = tuple(
    f"network.{key}" for key in ("edges", "topology", "regions", "shares", "degree", "degrees", "rewire_per_mille")
)
"""They change when links are written out."""
_NODE_KEYS: Final = {"place": "drawn", "share": "usual", "joins": "0s", "hash_rate_per_s": "usual"}
"""With what each is while it is unset."""


class Difference(NamedTuple):
    """A key with its value in each of two setups."""

    key: str
    values: tuple[str, str]
    """The first is empty if that setup's protocol has no such key."""
    owner: str = ""
    """The node whose key it is."""

    @property
    def label(self) -> str:
        """What forms and comparisons call the key."""
        return f"{self.owner} {name_key(self.key)}".lstrip()

    def describe(self, side: int) -> str:
        """Return it as one of the setups has it: ``interval 3s``."""
        if self.values == _OLD_AND_NEW:
            return f"{self.values[side]} {self.label}"
        return f"{self.label} {self.values[side]}" if self.values[side] else ""

    def __str__(self) -> str:
        if self.values == _OLD_AND_NEW:
            return self.label
        return f"{self.label} {' → '.join(filter(None, self.values))}"


class Side(NamedTuple):
    """The words for one of two setups."""

    name: str
    short: str
    """For a narrow window."""
    spoken: str
    """The name as the subject of a sentence."""
    brief: str
    """All in which it differs, or else what its protocol is like."""


def read_setup(run: Simulation) -> Scenario:
    """Return a run's scenario, with those defaults of its rules version written out that have changed since."""
    assert isinstance(run.scenario, Scenario)
    return _write_out_defaults(run.scenario, run.rules_version)


def read_saved_setup(document: SaveDocument) -> Scenario:
    """Return the same for a saved run. Raises InvalidScenario."""
    version = document["rules_version"]
    return _write_out_defaults(convert_scenario(document["scenario"], version), version)


def _write_out_defaults(scenario: Scenario, rules_version: int) -> Scenario:
    own, present = (_read_parameters(scenario, version) for version in (rules_version, RULES_VERSION))
    earlier = {key: value for key, value in own.items() if value != present[key]}
    return replace(scenario, consensus=scenario.consensus | earlier)


def _read_parameters(scenario: Scenario, rules_version: int = RULES_VERSION) -> dict[str, Any]:
    parameters: dict[str, Any] = msgspec.to_builtins(get_consensus_parameters(scenario, rules_version), enc_hook=str)
    return parameters


def list_differences(one: Scenario, other: Scenario) -> list[Difference]:
    """Return what differs. Another protocol comes first, and stands for all that has to change with it."""
    ours = _read_values(one)
    theirs = _read_values(other)
    usual = ours
    with suppress(InvalidScenario):
        usual = _read_values(set_protocol(one, theirs[PROTOCOL]))
    keys = [key for key in theirs | usual if theirs.get(key) not in (ours.get(key), usual.get(key))]
    found = [Difference(key, (_show(key, ours), _show(key, theirs))) for key in keys if key != PROTOCOL]
    if other.network.topology == "explicit" and ours["network.edges"] != theirs["network.edges"]:
        found = [change for change in found if change.key not in _DRAWING_KEYS]
        found.append(Difference("links", _count_apart(one.network.edges, other.network.edges, "drawn")))
    found += _iter_node_differences(one, other)
    if one.event != other.event:
        found.append(Difference("events", _count_apart(one.event, other.event, "0")))
    if _list_names(one) != _list_names(other):
        found.append(Difference(NAMES, _OLD_AND_NEW))
    if ours[PROTOCOL] == theirs[PROTOCOL]:
        return found
    return [Difference(PROTOCOL, (name_protocol(ours[PROTOCOL]), name_protocol(theirs[PROTOCOL]))), *found]


def _count_apart(one: Sized, other: Sized, none: str) -> tuple[str, str]:
    """Return words for two different lists: their lengths, if those differ too."""
    return _OLD_AND_NEW if len(one) == len(other) else (str(len(one) or none), str(len(other) or none))


def _list_names(scenario: Scenario) -> tuple[object, ...]:
    return read_names(scenario)[0].names, scenario.traffic.names


def _iter_node_differences(one: Scenario, other: Scenario) -> Iterator[Difference]:
    ours = _read_node_values(one)
    theirs = _read_node_values(other)
    names = read_names(other)[0]
    for node, key in sorted(ours.keys() | theirs.keys()):
        values = ours.get((node, key), _NODE_KEYS[key]), theirs.get((node, key), _NODE_KEYS[key])
        if values[0] != values[1] and node < other.network.nodes:
            yield Difference(f"node.{key}", values, clean(names.get(node)))


def _read_node_values(scenario: Scenario) -> dict[tuple[int, str], str]:
    values = {}
    for entry in scenario.node:
        for key in _NODE_KEYS:
            if (value := getattr(entry, key)) not in ("", None):
                values[entry.index, key] = f"{value:g} %" if key == "share" else clean(str(value), 40)
    return values


def _read_values(scenario: Scenario) -> dict[str, Any]:
    """Return the values by key, the protocol's first."""
    table = {"consensus": _read_parameters(scenario)}
    table |= {key: value for key, value in to_table(scenario).items() if key not in (*NOT_OF_SETUP, *_OWN_WORDS)}
    values = {key: value for key, value in _flatten(table) if key not in _OWN_WORDS}
    return values | {LATENCY: describe_latency(scenario.network)}


def _flatten(table: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _flatten(value, f"{prefix}{key}.")
        else:
            yield prefix + key, list(value) if isinstance(value, tuple) else value


def _show(key: str, values: dict[str, Any]) -> str:
    if key not in values:
        return "" if key.startswith("consensus.") else "unset"
    value = values[key]
    if key == HASH_RATE:
        return f"{format_hashes(value)}/s"
    if isinstance(value, float):
        return f"{value:g}"
    text = value if isinstance(value, str) else msgspec.json.encode(value).decode()
    return clean(text, 40) or "none"


def name_protocol(protocol: str) -> str:
    """Return a protocol's title, abbreviated if it is long."""
    presentation = find_presentation(protocol)
    return presentation.title if len(presentation.title) <= NAME_CELLS else presentation.short


def name_sides(one: Scenario, other: Scenario) -> tuple[Side, Side]:
    """Return the words for two setups."""
    differences = list_differences(one, other)
    first, second = (_name_side(scenario, differences, side) for side, scenario in enumerate((one, other)))
    if first.name != second.name:
        return first, second
    return _rename(first, "original"), _rename(second, "changed" if differences else "replay")


def _rename(side: Side, name: str) -> Side:
    return Side(name, name, f"“{name}”", side.brief)


def _name_side(scenario: Scenario, differences: Sequence[Difference], side: int) -> Side:
    presentation = find_presentation(get_consensus_parameters(scenario).protocol)
    described = [text for other in differences if other.key != PROTOCOL and (text := other.describe(side))]
    if not differences:
        return Side("", "", "", presentation.brief)
    first = differences[0]
    value = first.values[side]
    if first.key == PROTOCOL:
        return Side(value, presentation.short, value, ", ".join(described) or presentation.brief)
    value = truncate(value, _VALUE_CELLS)
    more = " etc." if len(differences) > 1 else ""
    label = truncate(first.label, max(1, NAME_CELLS - cell_len(f" {value}{more}")))
    name = f"{value} {label}{more}" if first.values == _OLD_AND_NEW else f"{label} {value}{more}"
    is_whole = described == [name]
    return Side(name, value + more, f"“{name}”", presentation.title if is_whole else ", ".join(described))


def name_change(differences: Sequence[Difference]) -> str:
    """Return what a changed setup is called: ``interval 3s, nodes 6``."""
    parts = (change.values[1] if change.key == PROTOCOL else change.describe(1) for change in differences)
    return ", ".join(filter(None, parts))
