"""Form fields for a new run: scenario, protocol, parameters and seed.

The fields are generated from the typed parameters and their docstrings in the source. Input is parsed like ``--set`` on
the command line, so the error messages are the same.
"""

import ast
import inspect
import sys
from functools import cache
from itertools import pairwise
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.formatting import format_span
from app.run.protocols.presentation import find_presentation
from app.run.sharing import find_line_scenario
from chain.consensus.registry import MANY_VOTES, ONE_VOTE_EACH
from chain.errors import InvalidScenario
from chain.scenario import (
    MAX_SEED,
    NodesParameters,
    Scenario,
    apply_settings,
    compute_hash_rates,
    compute_stakes,
    get_consensus_parameters,
)
from chain.schema_types import describe
from chain.units import SECOND, Span

MIN_INTERVAL_US: Final = 3 * SECOND
"""Shortest block interval that is carried over to another protocol. Votes need time to go around the world."""
MAX_SLOTS: Final = 8
"""Slots per epoch for a scenario that wasn't written for proof of stake, so that finality takes minutes."""
_OWN_MEANING: Final = ("fork_choice", "mining")
"""Parameters that are not carried over: protocols share their names, but not their values."""


class RunParameter(NamedTuple):
    """A form field."""

    key: str
    """Key for ``--set``: ``consensus.interval``."""
    label: str
    value: str
    help: str
    """Description."""
    allowed: str
    choices: tuple[str, ...] = ()
    """Allowed values, if they are a fixed set."""


def set_protocol(scenario: Scenario, protocol: str) -> Scenario:
    """Return the scenario with another protocol, and with parameters under which that finalises blocks.

    The block interval stays if the protocol can keep it. Raises InvalidScenario.
    """
    before = get_consensus_parameters(scenario)
    if protocol == before.protocol:
        return scenario
    table = {key: value for key, value in scenario.consensus.items() if key not in _OWN_MEANING}
    if table.get("confirmations") == 0:  # then nothing would ever be final
        del table["confirmations"]
    table["protocol"] = protocol
    table["interval"] = str(Span(max(before.interval, MIN_INTERVAL_US)))
    changed = apply_settings(replace(scenario, consensus=table, nodes=_give_resources(scenario)), [])
    if hasattr(get_consensus_parameters(changed), "slots_per_epoch") and "slots_per_epoch" not in table:
        validators = sum(stake > 0 for stake in compute_stakes(changed))
        slots = max(2, min(MAX_SLOTS, validators))  # so that every slot has a committee
        changed = apply_settings(changed, [f"consensus.slots_per_epoch={slots}"])
    return changed


def _give_resources(scenario: Scenario) -> NodesParameters:
    """Return the nodes' parameters with the default stake or hash rate, if no node has any."""
    nodes = scenario.nodes
    usual = NodesParameters()
    if not any(compute_stakes(scenario)):
        nodes = replace(nodes, stake_coins=usual.stake_coins, stakes_coins=())
    if not any(compute_hash_rates(scenario, scenario.seed).values()):
        nodes = replace(nodes, hash_rate_per_s=usual.hash_rate_per_s, hash_rates_per_s=())
    return nodes


def _is_mined(parameters: Any) -> bool:
    return hasattr(parameters, "joules_per_terahash")  # only proof of work has this parameter


def describe_adaptation(before: Scenario, after: Scenario) -> list[str]:
    """Return what ``set_protocol`` could not keep, as sentences."""
    old = get_consensus_parameters(before)
    new = get_consensus_parameters(after)
    title = find_presentation(new.protocol).title
    notes = []
    if new.interval != old.interval:
        notes.append(
            f"Blocks are now made every {format_span(new.interval)} instead of every {format_span(old.interval)}."
        )
    if getattr(old, "mining", "") == "manual":
        notes.append("Blocks are now made automatically, not only on request.")
    if _is_mined(old) and not _is_mined(new) and len(set(compute_hash_rates(before, before.seed).values())) > 1:
        notes.append(f"{title} has no mining, so faster computers gain nothing under it.")
    is_stake_lost = _is_mined(new) and not _is_mined(old)
    if is_stake_lost and len(set(compute_stakes(before))) > 1:
        notes.append(f"{title} has no deposits, so larger stakes gain nothing under it.")
    return notes


def list_parameters(scenario: Scenario) -> tuple[RunParameter, ...]:
    """Return a scenario's fields: network and resources first, then the protocol's parameters."""
    parameters = get_consensus_parameters(scenario)
    resource_key = "hash_rate_per_s" if _is_mined(parameters) else "stake_coins"
    resource = () if parameters.protocol in ONE_VOTE_EACH else (resource_key,)
    common = [
        *_read_struct("access", scenario.access, ("kind",)),
        *_read_struct("network", scenario.network, ("nodes",)),
        *_read_struct("nodes", scenario.nodes, resource),
    ]
    names = tuple(field.name for field in msgspec.structs.fields(parameters) if field.name != "protocol")
    return (*common, *_read_struct("consensus", parameters, names))


def _read_struct(prefix: str, values: Any, names: tuple[str, ...]) -> list[RunParameter]:
    kind: Any = type(values)
    helps = read_helps(kind)
    fields = _describe_fields(kind)
    found = []
    for name in names:
        label = "access" if name == "kind" else name.replace("_per_s", "").replace("_", " ")
        help_text = helps.get(name, "").replace("``", "")
        found.append(RunParameter(f"{prefix}.{name}", label, _format(getattr(values, name)), help_text, *fields[name]))
    return found


@cache  # like the helps, the same for every key
def _describe_fields(kind: Any) -> dict[str, tuple[str, tuple[str, ...]]]:
    """Return the allowed values of a struct's fields as text, and one by one if they are a fixed set."""
    from msgspec import inspect as types  # only forms need it

    info = types.type_info(kind)
    assert isinstance(info, types.StructType)
    kinds = {field.name: field.type for field in info.fields}
    choices = {name: info.values if isinstance(info, types.LiteralType) else () for name, info in kinds.items()}
    return {name: (describe(info), tuple(map(str, choices[name]))) for name, info in kinds.items()}


def _format(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


@cache  # parsing the source takes too long to repeat it for every key
def read_helps(kind: Any) -> dict[str, str]:
    """Return the docstrings of a struct's fields; empty if the source is not available."""
    try:  # by name, because a protocol file's table is built at run time, and has no line of its own
        tree = ast.parse(inspect.getsource(sys.modules[kind.__module__]))
    except OSError, TypeError, SyntaxError:
        return {}
    bodies = (node.body for node in ast.walk(tree) if isinstance(node, ast.ClassDef) and node.name == kind.__name__)
    helps: dict[str, str] = {}
    for field, text in pairwise(next(bodies, [])):
        match field, text:
            case ast.AnnAssign(target=ast.Name(id=name)), ast.Expr(value=ast.Constant(value=str(words))):
                helps[name] = " ".join(words.split())
    return helps


def build_scenario(scenario: Scenario, typed: dict[str, str]) -> Scenario:
    """Apply typed values to the scenario, by key. Raises InvalidScenario naming the key."""
    before = {parameter.key: parameter.value for parameter in list_parameters(scenario)}
    changed = [f"{key}={value}" for key, value in typed.items() if value.strip() != before.get(key)]
    return apply_settings(scenario, changed)


def warn_of_memory(scenario: Scenario) -> str:
    """Return a warning if a run will need very much memory, because all its voters send votes to all nodes."""
    protocol = get_consensus_parameters(scenario).protocol
    nodes = scenario.network.nodes
    voters = sum(stake > 0 for stake in compute_stakes(scenario))
    if voters * nodes < MANY_VOTES.get(protocol, sys.maxsize):
        return ""
    return (
        f"Under {protocol}, {voters} voters and {nodes} nodes can use gigabytes of memory. "
        "Reduce network.nodes, or give fewer of them a stake (nodes.stakes_coins)."
    )


def warn_of_line(text: str) -> str:
    """Return the warning about memory for the run of a shared moment; empty for other texts."""
    scenario = find_line_scenario(text)
    return "" if scenario is None else warn_of_memory(scenario)


def read_seed(text: str) -> int:
    """Parse a seed. Raises InvalidScenario."""
    stripped = text.strip()
    if not (stripped.isascii() and stripped.isdecimal() and len(stripped) < 20 and int(stripped) <= MAX_SEED):
        raise InvalidScenario("seed", text, f"a whole number from 0 to {MAX_SEED}")
    return int(stripped)
