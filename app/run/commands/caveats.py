"""Notes on the events, accounts and links of a scenario that don't do what their author may expect."""

from collections.abc import Iterable
from typing import Final

from app.base.formatting import plural
from app.run.protocols.presentation import find_presentation
from chain.consensus.registry import ONE_VOTE_EACH
from chain.network.topology import find_parts
from chain.scenario import (
    Scenario,
    compute_hash_rates,
    compute_stakes,
    get_consensus_parameters,
    iter_events,
    read_names,
)
from chain.simulation.commands import ClockSkew, Command
from chain.simulation.fault_base import read_span
from chain.simulation.planned_payment import Pay
from chain.simulation.world import World
from chain.units import Span

MAX_NAMED_NODES: Final = 5


def describe_simplification(command: Command, world: World) -> str:
    """Return how the real protocol would react differently to a command; empty if no difference is known."""
    if not isinstance(command, ClockSkew) or world.setup.rules_version >= 9:
        return ""
    protocol = world.consensus.name
    rule = find_presentation(protocol).clock_rule
    if rule is None or abs(read_span(command.by)) <= rule.tolerance_us:
        return ""
    return f"Simplified in {protocol}: {rule.simulated}. {rule.real}."


def list_caveats(runs: Iterable[Scenario], until_us: int) -> list[str]:
    """Return the notes on some runs that end at a time, each note once."""
    notes = []
    for run in runs:
        notes += _describe_repeated_accounts(run)
        notes.append(describe_network(run, run.seed))
        notes.append(_describe_late_events(run, until_us))
    return [note for note in dict.fromkeys(notes) if note]


def _describe_late_events(scenario: Scenario, until_us: int) -> str:
    """Return which events come too late to affect a run; empty if none does."""
    late = [event for event in scenario.event if event.at > until_us]
    if not late:
        return ""
    first = min(late, key=lambda event: event.at)
    name = first.command.__struct_config__.tag
    others = f" and {plural(len(late) - 1, 'further event')}" if len(late) > 1 else ""
    return f"The run ends at {Span(until_us)}, so it never reaches the event '{name}' at {first.at}{others}."


def _describe_repeated_accounts(scenario: Scenario) -> list[str]:
    balances: dict[str, list[int]] = {}
    for account in scenario.account:
        balances.setdefault(account.address.lower(), []).append(account.coins)
    return [
        f"[[account]] lists {address} {len(coins)} times. Only the last balance listed, "
        f"{plural(coins[-1], 'coin')}, is used."
        for address, coins in balances.items()
        if len(coins) > 1
    ]


def describe_network(scenario: Scenario, seed: int) -> str:
    """Return what keeps a scenario's nodes from working together at first; empty if nothing does."""
    notes = _describe_disconnection(scenario), _describe_late_nodes(scenario, seed), _describe_early_payment(scenario)
    return " ".join(filter(None, notes))


def compute_weights(scenario: Scenario, seed: int) -> list[int]:
    """Return what the scenario's protocol counts of each node: its hash rate, its stake or its one vote."""
    parameters = get_consensus_parameters(scenario)
    if is_mined(parameters):
        return [*compute_hash_rates(scenario, seed).values()]
    stakes = compute_stakes(scenario)
    return [int(stake > 0) for stake in stakes] if parameters.protocol in ONE_VOTE_EACH else [*stakes]


def is_mined(parameters: object) -> bool:
    """Return whether these are the parameters of a protocol with hash rates."""
    return hasattr(parameters, "joules_per_terahash")


def _describe_late_nodes(scenario: Scenario, seed: int) -> str:
    late = [entry.index for entry in scenario.node if entry.joins]
    if not late:
        return ""
    weights = compute_weights(scenario, seed)
    share = sum(weights[node] for node in late) / max(1, sum(weights))
    if 3 * share < 1:
        return ""
    return f"Late nodes count with {100 * share:.0f} % from the start, so the chain may slow or halt until they join."


def _describe_early_payment(scenario: Scenario) -> str:
    joining = {entry.index: entry.joins for entry in scenario.node if entry.joins}
    for at_us, command in iter_events(scenario):
        if isinstance(command, Pay) and at_us < joining.get(command.node, 0):
            name = read_names(scenario)[0].get(command.node)
            return f"The payment at {Span(at_us)} goes through {name}, which joins only at {joining[command.node]}."
    return ""


def _describe_disconnection(scenario: Scenario) -> str:
    """Return which nodes an explicit topology leaves apart from its largest part; empty if it is connected."""
    network = scenario.network
    if network.topology != "explicit":
        return ""
    largest, *others = sorted(find_parts(network.nodes, network.edges), key=len, reverse=True)
    if not others:
        return ""
    apart = sorted(node for part in others for node in part)
    name = read_names(scenario)[0].get
    names = ", ".join(map(name, apart[:MAX_NAMED_NODES]))
    if unnamed := apart[MAX_NAMED_NODES:]:
        names += f" and {plural(len(unnamed), 'other node')}"
    hint = " Nodes are numbered from 0." if [0] in others else ""
    lack = f"there is no path from {name(min(largest))} to {names}"
    return f"The links leave the network in {len(others) + 1} parts: {lack}.{hint}"
