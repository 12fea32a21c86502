"""What a step's button would do, so that a figure can show it beforehand without the lesson saying it twice."""

from collections.abc import Iterator
from typing import Any, Final

from app.course.lesson import StepInput
from app.course.subjects.subject import Moment
from app.figures.model import Drag, Entries
from app.figures.ruler import Ruler
from app.run.actions.language import parse_actions
from chain.contracts.abi import Function
from chain.errors import InvalidInput
from chain.ledger.actions import Call
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import Command, SubmitTransaction
from chain.units import Address, TimeUs

MAX_STOPS: Final = 1000
Planned = tuple[TimeUs, Command]
"""A command, and its time after the commit."""


def list_planned(moment: Moment) -> list[Planned]:
    """Return the commands of the step's ``do`` in their order. An input without an entry counts with its first."""
    entries: Entries = {field.key: find_entry(moment, field) or list_entries(field)[0] for field in moment.step.input}
    actions = tuple(moment.step.build_actions(entries))

    def plan() -> list[Planned]:
        timed = sorted(parse_actions(actions), key=lambda action: action[0])
        return [(at_us, command) for at_us, build in timed for command in build(moment.simulation)]

    return moment.remember(("planned", actions), plan)


def find_entry(moment: Moment, field: StepInput) -> str:
    """Return the entry of an input; empty if it has no valid one."""
    try:
        return field.parse(moment.entries.get(field.key, ""))
    except InvalidInput:
        return ""


def list_entries(field: StepInput) -> tuple[str, ...]:
    """Return all that an input allows. Raises InvalidInput unless that is one of some choices or numbers."""
    if field.letters or field.takes_several or not (field.choices or 0 <= field.max - field.min < MAX_STOPS):
        raise InvalidInput("input", field.key, f"one that takes a single choice, or one of up to {MAX_STOPS} numbers")
    return tuple(field.choices or map(str, range(field.min, field.max + 1)))


def build_ruler(moment: Moment, key: str, unit: str = "") -> tuple[Ruler, Drag]:
    """Return a scale with all that an input allows. ``unit`` follows a number. Raises InvalidInput."""
    field = moment.get_input(key)
    stops = list_entries(field)
    entry = find_entry(moment, field)
    position = stops.index(entry) if entry else 0
    text = field.get_label(stops[position]) if field.choices else f"{stops[position]} {unit}".strip()
    most = len(stops) - 1
    drag = Drag(id=key, label=field.label, key=key, value=position, least=0, most=most, text=text, stops=stops)
    return Ruler(key, field.label, "yours", text, position=position, stops=len(stops)), drag


def iter_calls_of(moment: Moment, contract: Address, function: Function) -> Iterator[tuple[Address, Call]]:
    """Yield each call of a function among those commands, with its sender."""
    for _, command in list_planned(moment):
        if isinstance(command, SubmitTransaction):
            signed = decode_transaction(command.transaction)
            action = signed.transaction.action
            if isinstance(action, Call) and action.contract == contract and action.data.startswith(function.selector):
                yield signed.sender, action


def iter_planned_calls(moment: Moment, contract: Address, function: Function) -> Iterator[tuple[Address, Any]]:
    """Yield the sender and the first argument of each of those calls."""
    for sender, call in iter_calls_of(moment, contract, function):
        yield sender, function.decode_call(call.data)[0]
