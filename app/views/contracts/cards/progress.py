"""How far a setup has come. That is read from the run, so it also holds after a reorg or a restart."""

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple

import msgspec

from app.run.blocks.index import get_index
from app.run.payments.transaction_view import TransactionView, TransactionViews
from chain.units import Address, Hash

StepState = Literal["unsent", "waiting", "done", "broken"]


class SetupStep(msgspec.Struct, frozen=True):
    """A step that the user has signed."""

    words: str
    contract: str
    transaction: bytes
    """Its ID. The signed transaction itself is never stored."""


class Setup(msgspec.Struct, frozen=True):
    """What is kept of a setup until it is complete or given up."""

    card: str
    run_id: str
    sender: bytes
    texts: Mapping[str, str]
    """The form's input, from which the remaining steps are planned again."""
    steps: tuple[SetupStep, ...]


class StepProgress(NamedTuple):
    """A step, with its transaction if the run has it."""

    step: SetupStep
    view: TransactionView | None

    @property
    def state(self) -> StepState:
        return "unsent" if self.view is None else judge(self.view)


def judge(view: TransactionView) -> StepState:
    if view.is_waiting:
        return "waiting"
    return "broken" if view.is_void or view.has_failed else "done"


def follow(views: TransactionViews, transaction: bytes) -> TransactionView | None:
    """Return a transaction, or the copy with a higher fee that has taken its place; None if it was not submitted."""
    view = views.find(Hash(transaction))
    if view is None or view.standing != "replaced":
        return view
    rivals = get_index(views.world).get_sent(view.sender, view.signed.transaction.nonce)
    copies = (views.find(rival.id) for rival in rivals if rival.signed.transaction.action == view.action)
    return next((copy for copy in copies if copy is not None and not copy.is_void), view)


def describe_break(view: TransactionView) -> str:
    """Return what has become of a transaction that had no effect, to follow its name."""
    if view.has_failed:
        return f"failed in block #{view.height}"
    words = {"refused": "was refused by the node", "expired": "waited too long, and was dropped"}
    return words.get(view.standing, "was replaced by another transaction")


class Progress(NamedTuple):
    """A setup as the wallet's node sees it now."""

    setup: Setup
    steps: tuple[StepProgress, ...]

    def count_steps(self, state: StepState) -> int:
        return sum(step.state == state for step in self.steps)

    @property
    def is_done(self) -> bool:
        return self.count_steps("done") == len(self.steps)

    @property
    def next_number(self) -> int:
        """That of the first step that is not done, from 1."""
        return next(number for number, step in enumerate(self.steps, 1) if step.state != "done")

    @property
    def deployed(self) -> dict[str, Address]:
        """The contracts that it has made, by their names in the library."""
        return dict(self._iter_deployed())

    def _iter_deployed(self) -> Iterator[tuple[str, Address]]:
        for step, view in self.steps:
            if view is not None and view.receipt is not None and view.receipt.is_success and view.receipt.created:
                yield step.contract, view.receipt.created


def read_progress(setup: Setup, views: TransactionViews) -> Progress:
    return Progress(setup, tuple(StepProgress(step, follow(views, step.transaction)) for step in setup.steps))
