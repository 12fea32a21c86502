"""The captions of the Lab's results: what was simulated, and what of the open run was left out."""

from collections.abc import Iterable, Sequence
from typing import Final

from app.base.formatting import (
    format_clock_seconds,
    format_coins,
    format_span,
    insert_names,
    join_names,
    name_node,
    plural,
    to_sentence,
)
from app.run.address_holders import Holders
from app.run.commands.caveats import list_caveats
from app.run.commands.command_counts import join_parts
from app.run.commands.command_words import name_command
from app.run.faults.syntax import write_fault
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import find_token_payment
from app.views.lab.duration import compute_fault_duration
from app.views.lab.scoreboard import name_protocol
from chain.lab.compare import Comparison
from chain.lab.fault_plan import FaultStep, begins_fault, ends_fault
from chain.lab.futures import find_payment, find_thief
from chain.scenario import Scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import DAY, MINUTE, Span

MAX_LISTED: Final = 20
"""Further faults or attacks are only counted."""
_ATTACK_NAMES: Final[dict[type, str]] = {
    c.DoubleSpend: "the double spend",
    c.StartTwin: "the twin attack",
    c.Reorg: "the forced reorganisation",
}


def name_fault(world: World, command: c.Command) -> str:
    """Return a fault as it is typed, or else as its button says it."""
    return insert_names(world, write_fault(command)) if isinstance(command, c.Fault) else name_command(world, command)


def _name_step(world: World, step: FaultStep) -> str:
    name = f"Heal {name_fault(world, step.ended.command)}" if step.ended else name_fault(world, step.command)
    return f"“{name}” at {format_clock_seconds(step.time_us)}"


def _join(names: Sequence[str]) -> str:
    rest = [f"{len(names) - MAX_LISTED} more"] if len(names) > MAX_LISTED else []
    return join_parts([*names[:MAX_LISTED], *rest])


def _list_steps(world: World, steps: Iterable[FaultStep]) -> str:
    return _join([_name_step(world, step) for step in steps])


def join_sentences(*sentences: str) -> str:
    """Return a paragraph that has each sentence once."""
    return " ".join(filter(None, dict.fromkeys(sentences)))


def describe_setup(scenario: Scenario, seed: int, until_us: int) -> str:
    """Return what an experiment runs if it starts from the beginning of a scenario."""
    nodes = plural(scenario.network.nodes, "node")
    return f"Simulated: the first {format_span(until_us)} of “{scenario.name}”, with {nodes} and seed {seed}."


def describe_left_out(world: World, entries: Iterable[c.CommandEntry]) -> str:
    """Name the attacks and faults among the commands that an experiment leaves out, and count the others."""
    attackers: dict[tuple[str, int], list[str]] = {}
    faults = []
    others = 0
    for entry in entries:
        command = entry.command
        if attack := _name_attack(command):
            attackers.setdefault((attack, entry.time_us), []).append(name_node(world, c.get_node(command)))
        elif begins_fault(command) or ends_fault(command):
            faults.append(_name_step(world, FaultStep(entry.time_us, command)))
        else:
            others += 1
    names = [
        f"{name} by {join_names(nodes)} at {format_clock_seconds(at_us)}" for (name, at_us), nodes in attackers.items()
    ]
    names += faults
    if others:
        kind = "other" if names else "manual"
        names.append(plural(others, f"{kind} change or payment", f"{kind} changes or payments"))
    return f"Left out: {_join(names)}." if names else ""


def _name_attack(command: c.Command) -> str:
    if isinstance(command, c.TurnByzantine) and command.behaviour != "honest":
        return f"the “{command.behaviour}” attack"
    return _ATTACK_NAMES.get(type(command), "")


def describe_comparison(world: World, comparison: Comparison, entries: Sequence[c.CommandEntry]) -> str:
    """Return the caption of a comparison. ``world`` and ``entries`` are those of the open run."""
    scenario = comparison.scenario
    seed = scenario.seed if comparison.seed is None else comparison.seed
    applied = [step for index, step in enumerate(comparison.faults) if index in comparison.applied]
    others = (entry for entry in entries if not (begins_fault(entry.command) or ends_fault(entry.command)))
    progress = f"Protocols finished so far: {len(comparison.scores)} of {len(comparison.protocols)}."
    sentences = (
        describe_setup(scenario, seed, comparison.until_us),
        "" if comparison.is_done else progress,
        f"Applied from your run: {_list_steps(world, applied)}." if applied else "",
        describe_left_out(world, others),
        *_describe_late_faults(world, comparison),
        *(to_sentence(insert_names(world, refusal)) for refusal in comparison.refusals),
        *list_caveats(comparison.list_scenarios(), comparison.until_us),
    )
    return join_sentences(*sentences)


def _describe_late_faults(world: World, comparison: Comparison) -> list[str]:
    """Name the faults whose effect has no time to show, and suggest a duration in which it does."""
    late: dict[str, list[FaultStep]] = {}
    for step in comparison.faults:
        left_us = comparison.until_us - step.time_us
        slow = [name_protocol(name) for name, span_us in comparison.judging_us.items() if span_us > left_us]
        if left_us < 0:
            late.setdefault("Too late to be included", []).append(step)
        elif slow and begins_fault(step.command):
            under = f" under {join_parts(slow)}" if len(slow) < len(comparison.protocols) else ""
            late.setdefault(f"Too late to judge fully{under}", []).append(step)
    if not late:
        return []
    minutes = compute_fault_duration(comparison) // MINUTE
    advice = f"Try a duration of {minutes}m."
    if minutes * MINUTE > DAY:
        advice = f"That would take {minutes}m, but the Lab's limit is {Span(DAY)}."
    return [*(f"{lead}: {_list_steps(world, steps)}." for lead, steps in late.items()), advice]


def describe_followed(start: Simulation, holders: Holders) -> str:
    """Return which payment the futures of a run follow; empty if there is none."""
    world = start.world
    payment = find_payment(start)
    record = None if payment is None else world.transactions.get(payment)
    if record is None:
        return ""
    view = TransactionViews(world, world.now_us, record.origin).get(record)
    amount = format_coins(view.action.amount, world.setup.ledger)
    recipients = list(view.recipients)
    if tokens := find_token_payment(view):
        amount = str(tokens.tokens)
        recipients = [tokens.other] if tokens.other else []
    payer = holders.describe(view.sender)
    sent = f"sent at {format_clock_seconds(record.submitted_us)}"
    if not recipients:
        return f"The result is for the transaction that {payer} {sent}."
    payees = join_names([*map(holders.describe, recipients)])
    threat = ", which the attacker is trying to take back" if find_thief(start) else ""
    return f"The result is for the payment of {amount} from {payer} to {payees}, {sent}{threat}."
