"""Notes on keys and events that have no effect, or not the expected one.

A note needs no run, so it comes before the work and costs nothing. It is given only if a key is idle in every run of
the command, whatever the seed. A key in a user's file must also be idle under every protocol, since a scenario is meant
to run under each of them.

A new key that counts only under certain values of other keys needs a line here.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Any, Final

import click
from msgspec.structs import replace

from app.cli.base import note
from app.run.commands.caveats import list_caveats
from chain.consensus.registry import ONE_VOTE_EACH, PROTOCOLS
from chain.errors import InvalidScenario
from chain.scenario import Scenario, get_consensus_parameters, get_public_scenario, to_table
from chain.units import NEVER

Reasons = dict[str, str]
"""By key, the end of the sentence "… has no effect"."""
_MINED: Final = ("ghost", "proof-of-work")
_STAKED: Final = ("delegated-proof-of-stake", "proof-of-stake", "snowman", "tendermint")
_HASH_RATES: Final = "nodes.hash_rate_per_s nodes.hash_rate_deviation_percent"
_STAKES: Final = "nodes.stake_coins nodes.stakes_coins"
_CLIQUE: Final = "consensus.epoch_blocks consensus.wiggle consensus.fork_choice consensus.confirmations"
_REPLACED_BY: Final = {"seed": "seed", "seeds": "seed", "until": "until"}
"""By option, the key that it replaces."""
_ENDLESS: Final = ("play", "serve", "dev")


def note_idle_keys(
    settings: Iterable[str], asked: Scenario, runs: Sequence[Scenario] = (), varied: Iterable[str] = ()
) -> list[str]:
    """Note the keys that have no effect, and return them. ``runs`` are what a command makes of the asked scenario."""
    given = [_tidy(setting.partition("=")[0]) for setting in settings]
    keys = dict.fromkeys([*given, *map(_tidy, varied)])
    context = click.get_current_context(silent=True)
    if not keys or context is None:  # benchmarks read scenarios outside any command
        return []
    unread = _find_unread(context)
    reasons = [_find_replaced(given, asked, run) | find_idle_keys(run) | unread for run in runs or [asked]]
    idle = [key for key in keys if all(key in found for found in reasons)]
    for key in idle:
        note(f"{key} has no effect {reasons[0][key]}.")
    return idle


def note_file_keys(keys: Iterable[str], runs: Sequence[Scenario], settings: Iterable[str]) -> None:
    """Note the keys of a file that have no effect under any protocol, except those that ``settings`` replace."""
    replaced = {_tidy(setting.partition("=")[0]) for setting in settings}
    candidates = find_idle_keys(runs[0]).keys() - replaced
    for key in keys:
        if key in candidates and all(_explain_always_idle(key, run) for run in runs):
            note(f"{key} has no effect {_explain_always_idle(key, runs[0])}.")


def note_events(runs: Iterable[Scenario], until_us: int = NEVER) -> None:
    """Note late events, repeated accounts and disconnected nodes."""
    for caveat in list_caveats(runs, until_us):
        note(caveat)


def _explain_always_idle(key: str, scenario: Scenario) -> str:
    """Return why a key is idle under every protocol; empty if some protocol uses it."""
    if key.startswith("public."):
        reason = _explain_always_idle(key.removeprefix("public."), get_public_scenario(scenario))
        return reason and f"in the public chain {reason}"
    if general := _collect(_iter_conditions(scenario)).get(key):
        return general
    for protocol in PROTOCOLS:
        with suppress(InvalidScenario):  # the scenario doesn't run under this protocol
            if key not in find_idle_keys(replace(scenario, consensus=scenario.consensus | {"protocol": protocol})):
                return ""
    return find_idle_keys(scenario)[key]


def _collect(conditions: Iterable[tuple[str, bool, str]]) -> Reasons:
    return {key: reason for keys, is_idle, reason in conditions if is_idle for key in keys.split()}


def find_idle_keys(scenario: Scenario) -> Reasons:
    """Return the keys that a run of a scenario ignores, because of its other keys."""
    reasons = _collect(_iter_conditions(scenario)) | _collect(_iter_protocol_conditions(scenario))
    if scenario.access.kind == "hybrid":
        public = find_idle_keys(get_public_scenario(scenario))
        reasons |= {f"public.{key}": f"in the public chain {reason}" for key, reason in public.items()}
    return reasons


def _iter_conditions(scenario: Scenario) -> Iterator[tuple[str, bool, str]]:
    """Yield keys, whether they are idle, and why. Of several reasons, the last is told."""
    network = scenario.network
    shape = network.topology
    yield "network.degree", bool(network.degrees) and shape == "random", "while network.degrees is set"
    has_degree = shape in ("random", "regular", "small-world")
    yield "network.degree", not has_degree, "unless network.topology is random, regular or small-world"
    yield "network.degrees", shape != "random", "unless network.topology is random"
    yield "network.rewire_per_mille", shape != "small-world", "unless network.topology is small-world"
    yield "network.edges", shape != "explicit", "unless network.topology is explicit"
    yield "network.shares", bool(network.regions), "while network.regions is set"
    yield "network.year", network.delay_model != "regions", "unless network.delay_model is regions"
    yield "network.delay_us", network.delay_model == "regions", "unless network.delay_model is constant or uniform"
    yield "network.compact_blocks", network.relay != "announce", "unless network.relay is announce"

    yield "access.anchor_every", scenario.access.kind != "hybrid", "unless access.kind is hybrid"
    yield "access.payloads_per_1000_s", scenario.access.kind == "public", "unless access.kind is private or hybrid"
    may_pay = bool(scenario.traffic.rate_per_s or scenario.event)
    yield "traffic.skew traffic.amount_mean_coins", not may_pay, "while traffic.rate_per_s is 0"
    has_subsidy = scenario.ledger.initial_subsidy > 0
    yield "ledger.halving_interval_blocks", not has_subsidy, "while ledger.initial_subsidy is 0"

    nodes = scenario.nodes
    yield _HASH_RATES, bool(nodes.hash_rates_per_s), "while nodes.hash_rates_per_s is set"
    yield "nodes.stake_coins", bool(nodes.stakes_coins), "while nodes.stakes_coins is set"


def _iter_protocol_conditions(scenario: Scenario) -> Iterator[tuple[str, bool, str]]:
    parameters = get_consensus_parameters(scenario)
    protocol = parameters.protocol
    for key in scenario.consensus:
        owners = [name for name, entry in PROTOCOLS.items() if key in entry.parameters.__struct_fields__]
        yield f"consensus.{key}", protocol not in owners, f"unless consensus.protocol is {' or '.join(owners)}"
    if protocol not in (*_MINED, *_STAKED, *ONE_VOTE_EACH):  # nobody knows what its code reads
        return
    has_equal_votes = protocol in ONE_VOTE_EACH and scenario.nodes.stake_coins > 0
    yield "nodes.stake_coins", has_equal_votes, f"under {protocol}, where any stake above 0 gives one vote"
    yield _STAKES, protocol in _MINED, f"under {protocol}, which counts hash rates"
    yield f"{_HASH_RATES} nodes.hash_rates_per_s node", protocol not in _MINED, f"under {protocol}, where nobody mines"
    if protocol == "proof-of-authority":
        yield _STAKES, parameters.signers > 0, "unless consensus.signers is 0"
        yield _CLIQUE, parameters.variant != "clique", "unless consensus.variant is clique"
        yield "consensus.majority", parameters.variant != "aura", "unless consensus.variant is aura"


def _find_unread(context: click.Context) -> Reasons:
    """Return the keys that a command has no use for."""
    options = context.params
    reasons = Reasons()
    if context.parent is None or context.command.name in _ENDLESS:
        reasons["until"] = "here, since this run continues until you stop it"
    elif context.command.name != "check" and not options.get("save"):
        reasons |= dict.fromkeys(("view.speed", "view.layout"), "outside the interface")
    for option, key in _REPLACED_BY.items():
        if options.get(option) is not None:
            reasons[key] = f"here, since --{option} replaces it"
    return reasons


def _find_replaced(keys: Iterable[str], asked: Scenario, run: Scenario) -> Reasons:
    """Return the keys to which a command has given values of its own. To lists and tables, it may only have added."""
    before = to_table(asked)
    after = to_table(run)
    changed = [key for key in keys if _get_value(before, key) != _get_value(after, key)]
    single = [key for key in changed if not isinstance(_get_value(before, key), dict | list | tuple)]
    return dict.fromkeys(single, "here, since this command overrides it")


def _get_value(table: Any, key: str) -> Any:
    for part in key.split("."):
        table = table.get(part) if isinstance(table, dict) else None
    return table


def _tidy(key: str) -> str:
    return ".".join(part.strip() for part in key.split("."))
