"""Whether a run can be replayed under a changed setup, and what the user is told about that beforehand."""

from collections.abc import Iterable

from app.base.formatting import plural
from app.run.differences import NOT_OF_SETUP, list_differences, read_setup
from app.run.new_run import warn_of_memory
from app.run.protocols.idle_keys import find_idle_keys
from chain.scenario import Scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation


def find_obstacle(run: Simulation, scenario: Scenario, seed: int) -> str:
    """Return why a run can't be replayed under a setup; empty if it can."""
    ledger = read_setup(run).ledger
    is_changed = {
        "seed": seed != run.seed,
        "chain ID": scenario.ledger.chain_id != ledger.chain_id,
        "number of decimals": scenario.ledger.decimals != ledger.decimals,
    }
    changed = [name for name, is_other in is_changed.items() if is_other]
    if changed:
        return f"Another {changed[0]} needs a new run, since your signed payments wouldn't be valid. Choose Begin."
    return warn_of_memory(scenario)


def describe_idle_value(before: Scenario, scenario: Scenario, typed: Iterable[str]) -> str:
    """Return which of the changed values has no effect, and why. ``typed`` are keys that were given by name."""
    reasons = find_idle_keys(scenario)
    for key in typed:
        if key.partition(".")[0] in NOT_OF_SETUP:
            return f"{key} has no effect on what happens in a run."
        if key in reasons:
            return f"{key} has no effect {reasons[key]}."
    idle = (change for change in list_differences(before, scenario) if change.key in reasons)
    return next((f"“{change.label}” has no effect {reasons[change.key]}." for change in idle), "")


def describe_replay(run: Simulation, scenario: Scenario) -> str:
    """Return what has been changed, and what a replay carries over."""
    carried = _count_deeds(run)
    replay = f"this run, with its {carried}" if carried else "this run"
    differences = list_differences(read_setup(run), scenario)
    if not differences:
        return f"Change any value. “What if” then replays {replay}."
    return f"Changed: {', '.join(map(str, differences))}. “What if” replays {replay}."


def describe_other_deeds(upper: Simulation, lower: Simulation) -> str:
    """Return a warning if two runs weren't given as many transactions and faults; otherwise an empty string."""
    first, second = (_count_deeds(run) or "no transaction or fault" for run in (upper, lower))
    if first == second:
        return ""
    return f"The runs differ in more than their setup: {first} in the upper one, {second} in the lower."


def _count_deeds(run: Simulation) -> str:
    commands = [entry.command for entry in run.log]
    counts = {
        "transaction": sum(isinstance(command, c.SubmitTransaction) for command in commands),
        "fault": sum(isinstance(command, c.Fault) for command in commands),
    }
    return " and ".join(plural(count, noun) for noun, count in counts.items() if count)
