"""The button of a lesson's step and its form."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from app.course.lesson import Step, Values
from app.run.actions.language import parse_timed
from chain.errors import InvalidInput


@dataclass
class InputModel:
    """A field of a step's form: one of some choices, a number in a range, or else a text such as an amount."""

    key: str
    label: str
    choices: list[str] = field(default_factory=list)
    """Their labels."""
    keys: list[str] = field(default_factory=list)
    """The key of each choice, which is what a front end sends back."""
    shows: str = ""
    """What the learner has to judge."""
    min: int | None = None
    max: int | None = None


@dataclass
class StepFormModel:
    """The button of a lesson's step, with the fields to fill in first."""

    label: str
    inputs: list[InputModel]


def _list_solution(step: Step) -> list[list[str]]:
    return [parse_timed(action)[1].split() for action in step.show]


def is_plain_payment(step: Step) -> bool:
    """Return whether the program's learner would pay with the wallet's form: ``pay 5 to Ana`` and nothing else."""
    solution = _list_solution(step)
    return len(solution) == 1 and solution[0][0] == "pay" and len(solution[0]) == len(("pay", 5, "to", "Ana"))


def read_amount(step: Step) -> str:
    """Return the coins of a plain payment."""
    [(_, amount, _, _)] = _list_solution(step)
    return amount


def is_offered(step: Step) -> bool:
    """Return whether a page can offer a step. Others are done with the program's own pages, or name its keys."""
    if step.figure:
        return True
    if not step.button or step.goal.get("page") == "tamper":
        return False
    return not step.is_manual or is_plain_payment(step) or _list_solution(step) == [["faucet"]]


def build_form(step: Step, recipients: Iterable[str] | None = None, *, asks_amount: bool = True) -> StepFormModel:
    """Return the form of a step. With ``recipients``, a plain payment has one, too."""
    if recipients is not None and is_plain_payment(step):
        names = sorted(recipients)
        amount = [InputModel("amount", "Coins")] if asks_amount else []
        return StepFormModel(step.button, [InputModel("to", "To", names, names), *amount])
    inputs = []
    for entry in step.input:
        if entry.choices:
            inputs.append(InputModel(entry.key, entry.label, [*entry.labels.values()], [*entry.choices], entry.shows))
        elif entry.letters:
            inputs.append(InputModel(entry.key, entry.label))
        else:
            inputs.append(InputModel(entry.key, entry.label, shows=entry.shows, min=entry.min, max=entry.max))
    return StepFormModel(step.button, inputs)


def write_payment(values: Values) -> str:
    """Return the action for the form of a plain payment. Raises InvalidInput."""
    amount = values.get("amount", "").strip()
    recipient = values.get("to", "").strip()
    if len(amount.split()) != 1:  # further words would be options of the action
        raise InvalidInput("amount", amount, "a number of coins, such as 2.5")
    if len(recipient.split()) != 1:
        raise InvalidInput("to", recipient, "one of the names in the list", is_key=True)
    return f"0s pay {amount} to {recipient}"
