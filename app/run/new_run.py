"""Form fields for a new run: scenario, protocol, parameters and seed.

The fields are generated from the typed parameters and their docstrings in the source. Input is parsed like ``--set`` on
the command line, so the error messages are the same.
"""

import ast
import inspect
import re
import sys
from contextlib import suppress
from functools import cache
from itertools import pairwise
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.formatting import format_span, plural
from app.run.commands.caveats import is_mined
from app.run.protocols.presentation import find_presentation
from app.run.sharing import find_line_scenario
from chain.consensus.registry import MANY_VOTES, ONE_VOTE_EACH
from chain.errors import InvalidInput, InvalidScenario
from chain.ledger.parameters import TRANSFER_GAS
from chain.network.parameters import MAX_DELAY_US, NetworkParameters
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
from chain.units import SECOND, Span, parse_span

MIN_INTERVAL_US: Final = 3 * SECOND
"""Shortest block interval that is carried over to another protocol. Votes need time to go around the world."""
MAX_SLOTS: Final = 8
"""Slots per epoch for a scenario that wasn't written for proof of stake, so that finality takes minutes."""
_OWN_MEANING: Final = ("fork_choice", "mining")
"""Parameters that are not carried over: protocols share their names, but not their values."""
LATENCY: Final = "latency"
"""The field for ``network.delay_model`` and ``network.delay_us``."""
MEASURED: Final = "measured"
BLOCK_SIZE: Final = "ledger.gas_limit"
HASH_RATE: Final = "nodes.hash_rate_per_s"
OTHER: Final = "other"
"""The field for any keys, as ``--set`` takes them."""
_LABELS: Final = {"access.kind": "access", BLOCK_SIZE: "block size", "traffic.rate_per_s": "traffic"}
_LATENCY_HELP: Final = f"The delay on each link, such as 2s. Or {MEASURED}: that between the nodes' real places."
_OTHER_HELP: Final = "Any keys that --set takes, such as traffic.rate_per_s=8 network.topology=ring"
_NEXT_SETTING: Final = re.compile(r"[\s,;]+(?:--set\s+)?(?=[a-z_][\w.]*\s*=)")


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


def describe_adaptation(before: Scenario, after: Scenario) -> list[str]:
    """Return what a change of the setup has changed besides, as sentences."""
    old = get_consensus_parameters(before)
    new = get_consensus_parameters(after)
    title = find_presentation(new.protocol).title
    notes = []
    if before.network.nodes != after.network.nodes and after.network.topology != "explicit":
        notes.append("With another number of nodes, their links and places are drawn anew.")
    if old.protocol == new.protocol:
        return notes
    is_interval_raised = old.interval < MIN_INTERVAL_US and new.interval == MIN_INTERVAL_US
    if is_interval_raised:
        notes.append(
            f"Blocks are now made every {format_span(new.interval)} instead of every {format_span(old.interval)}."
        )
    was_manual, is_manual = (getattr(parameters, "mining", "") == "manual" for parameters in (old, new))
    if was_manual and not is_manual:
        notes.append("Blocks are now made automatically, not only on request.")
    if is_mined(old) and not is_mined(new) and len(set(compute_hash_rates(before, before.seed).values())) > 1:
        notes.append(f"{title} has no mining, so faster computers gain nothing under it.")
    is_stake_lost = is_mined(new) and not is_mined(old)
    if is_stake_lost and len(set(compute_stakes(before))) > 1:
        notes.append(f"{title} has no deposits, so larger stakes gain nothing under it.")
    return notes


def list_parameters(scenario: Scenario) -> tuple[RunParameter, ...]:
    """Return a scenario's fields: network and resources first, then the protocol's parameters."""
    parameters = get_consensus_parameters(scenario)
    resource_key = "hash_rate_per_s" if is_mined(parameters) else "stake_coins"
    resource = () if parameters.protocol in ONE_VOTE_EACH else (resource_key,)
    common = [
        *_read_struct("access", scenario.access, ("kind",)),
        *_read_struct("network", scenario.network, ("nodes",)),
        *_read_struct("nodes", scenario.nodes, resource),
        RunParameter(LATENCY, LATENCY, describe_latency(scenario.network), _LATENCY_HELP, ""),
        _describe_block_size(scenario.ledger.gas_limit),
        RunParameter(OTHER, "other keys", "", _OTHER_HELP, ""),
    ]
    names = tuple(field.name for field in msgspec.structs.fields(parameters) if field.name != "protocol")
    return (*common, *_read_struct("consensus", parameters, names))


def name_key(key: str) -> str:
    """Return what forms and comparisons call a key: ``interval`` for ``consensus.interval``."""
    if key.startswith("public."):
        return f"public {name_key(key.removeprefix('public.'))}"
    return _LABELS.get(key) or key.rpartition(".")[2].replace("_per_s", "").replace("_", " ")


def describe_latency(network: NetworkParameters) -> str:
    """Return a network's latency as it is typed."""
    if network.delay_model == "regions":
        return MEASURED
    return f"{'about ' if network.delay_model == 'uniform' else ''}{Span(network.delay_us)}"


def _describe_block_size(gas: int) -> RunParameter:
    room = f"{gas} has room for {plural(gas // TRANSFER_GAS, 'plain payment')}"
    help_text = f"The gas in a block: {room}. You can also write: 5 payments"
    return RunParameter(BLOCK_SIZE, name_key(BLOCK_SIZE), str(gas), help_text, "")


def _read_struct(prefix: str, values: Any, names: tuple[str, ...]) -> list[RunParameter]:
    kind: Any = type(values)
    helps = read_helps(kind)
    fields = _describe_fields(kind)
    found = []
    for name in names:
        key = f"{prefix}.{name}"
        help_text = helps.get(name, "").replace("``", "")
        found.append(RunParameter(key, name_key(key), _format(getattr(values, name)), help_text, *fields[name]))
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
    changed = {key: value for key, value in typed.items() if value.strip() != before.get(key)}
    others = list_other_settings(changed.pop(OTHER, ""))  # last, so that they count
    settings = [setting for key, value in changed.items() for setting in _write_settings(key, value.strip())]
    return apply_settings(scenario, [*settings, *others])


def _write_settings(key: str, text: str) -> list[str]:
    if key == LATENCY:
        return _write_latency(text.lower())
    if key == BLOCK_SIZE and (size := re.fullmatch(r"([0-9][0-9 _]{0,19}?) ?(payments?|gas)?", text)):
        count = int(re.sub("[ _]", "", size[1]))
        return [f"{key}={count * TRANSFER_GAS if str(size[2]).startswith('payment') else count}"]
    return [f"{key}={text}"]


def _write_latency(text: str) -> list[str]:
    if text == MEASURED:
        return ["network.delay_model=regions"]
    span = text.removeprefix("about")
    delay_us = 0
    with suppress(InvalidInput):
        delay_us = parse_span(span.strip())
    if not 1 <= delay_us <= MAX_DELAY_US:
        sentence = f"Write a time from 1us to {Span(MAX_DELAY_US)}, such as 2s or 300ms, or the word {MEASURED}."
        raise InvalidScenario(LATENCY, text, f"a time, or {MEASURED}", sentence=sentence)
    return [f"network.delay_model={'constant' if span == text else 'uniform'}", f"network.delay_us={delay_us}"]


def list_other_settings(text: str) -> list[str]:
    """Return the settings in a line that has several. Raises InvalidScenario."""
    text = text.strip().removeprefix("--set").strip()
    settings = []
    start = 0
    for gap in _NEXT_SETTING.finditer(text):
        setting = text[start : gap.start()]
        is_closed = sum(map(setting.count, "[{")) == sum(map(setting.count, "]}")) and not setting.count('"') % 2
        if is_closed:
            settings.append(setting)
            start = gap.end()
    settings += filter(None, [text[start:]])
    if "seed" in map(get_key, settings):
        sentence = "Type the seed into its own field, above."
        raise InvalidScenario(OTHER, "seed", "any key but seed", sentence=sentence)
    return settings


def get_key(setting: str) -> str:
    """Return the key of ``key=value``."""
    return ".".join(part.strip() for part in setting.partition("=")[0].split("."))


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
