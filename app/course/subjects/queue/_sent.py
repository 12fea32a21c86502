"""The transactions of a step: those that it will send, or has sent."""

from typing import NamedTuple

from app.course.subjects.planning import list_planned
from app.course.subjects.subject import Moment
from chain.errors import InvalidInput
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.simulation.commands import MineBlock, SubmitTransaction
from chain.units import Address, TimeUs


class Plan(NamedTuple):
    """A transaction that the button would send."""

    signed: SignedTransaction
    height: int
    """Of the first block that the step mines after it."""


def list_plans(moment: Moment) -> list[Plan]:
    """Return the transactions among the step's actions, in their order."""
    plans = []
    height = moment.start.head.height + 1
    for _, command in list_planned(moment):
        height += isinstance(command, MineBlock)
        if isinstance(command, SubmitTransaction):
            plans.append(Plan(decode_transaction(command.transaction), height))
    return plans


def find_own(moment: Moment, address: Address) -> SignedTransaction:
    """Return the last transaction that an account has sent in the step, or else will send. Raises InvalidInput."""
    probe = moment.probe._replace(at_us=TimeUs(moment.probe.at_us + 1))
    commands = () if moment.is_open else (command for _, command in probe.iter_commands())
    sent = [decode_transaction(command.transaction) for command in commands if isinstance(command, SubmitTransaction)]
    for signed in sent or [plan.signed for plan in reversed(list_plans(moment))]:
        if signed.sender == address:
            return signed
    raise InvalidInput("do", "; ".join(moment.step.do), "actions with a payment from the figure's account", is_key=True)
