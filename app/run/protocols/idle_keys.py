"""The keys of a scenario that have no effect, because of its other keys.

A new key that counts only under certain values of other keys needs a line here.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from chain.consensus.registry import ONE_VOTE_EACH, PROTOCOLS
from chain.errors import InvalidScenario
from chain.scenario import Scenario, get_consensus_parameters, get_public_scenario

Reasons = dict[str, str]
"""By key, the end of the sentence "… has no effect"."""
_MINED: Final = ("ghost", "proof-of-work")
_STAKED: Final = ("delegated-proof-of-stake", "proof-of-stake", "snowman", "tendermint")
_HASH_RATES: Final = "nodes.hash_rate_per_s nodes.hash_rate_deviation_percent"
_STAKES: Final = "nodes.stake_coins nodes.stakes_coins"
_CLIQUE: Final = "consensus.epoch_blocks consensus.wiggle consensus.fork_choice consensus.confirmations"


def explain_always_idle(key: str, scenario: Scenario) -> str:
    """Return why a key is idle under every protocol; empty if some protocol uses it."""
    if key.startswith("public."):
        reason = explain_always_idle(key.removeprefix("public."), get_public_scenario(scenario))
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
    has_only_votes = protocol in ONE_VOTE_EACH and all(entry.share != 0 for entry in scenario.node)
    yield "node.share", has_only_votes, f"under {protocol}, where each validator has one vote"
    rates = f"{_HASH_RATES} nodes.hash_rates_per_s node.hash_rate_per_s"
    rates += " node" if all(entry.is_only_rate for entry in scenario.node) else ""
    yield rates, protocol not in _MINED, f"under {protocol}, where nobody mines"
    if protocol == "proof-of-authority":
        yield _STAKES, parameters.signers > 0, "unless consensus.signers is 0"
        yield _CLIQUE, parameters.variant != "clique", "unless consensus.variant is clique"
        yield "consensus.majority", parameters.variant != "aura", "unless consensus.variant is aura"
