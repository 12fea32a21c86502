"""Sends the transactions of a setup once the user has signed them, and remembers those that are not complete.

A transaction is held back until the contracts that it names exist. Held transactions end with the program, or at the
first step that goes wrong. The setup has then stopped, and going on needs a new review of the remaining steps.
"""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import takewhile
from typing import Final, Protocol

import msgspec

from app.base.storage.errors import StorageError
from app.run.contracts.own_contracts import read_setups, write_own
from app.run.payments.transaction_view import TransactionViews
from app.run.session import Session
from app.views.contracts.cards.plan import Plan, Planned
from app.views.contracts.cards.progress import Progress, Setup, SetupStep, read_progress
from chain.errors import ChainroomError, describe_error
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, NodeId

_TABLE: Final = "setups"


class Funds(Protocol):
    """What a setup needs to know about an account's coins."""

    @property
    def spendable(self) -> int: ...
    @property
    def incoming(self) -> int: ...
    @property
    def next_nonce(self) -> int: ...


class Purse(Protocol):
    """The user's payments in a run. The wallet is another subject, so the screen hands them over."""

    session: Session

    @property
    def node(self) -> NodeId: ...
    def compute_balance(self, address: Address) -> Funds: ...
    def submit(self, signed: SignedTransaction) -> None: ...
    def request_coins(self, recipient: Address) -> object: ...


@dataclass
class _Sending:
    """The signed transactions of the setup that is under way."""

    card: str
    held: list[tuple[Planned, SignedTransaction]]
    sent: list[bytes]


class Setups:
    """The setups of one run that are not complete, by card. Only one at a time holds transactions."""

    def __init__(self, purse: Purse, on_notice: Callable[[str], object]) -> None:
        self._purse = purse
        self._on_notice = on_notice
        self._sending: _Sending | None = None
        self.problems: dict[str, str] = {}
        """Why a setup has stopped, where its transactions don't show that."""
        self.open = {setup.card: setup for setup in self._read_stored()}

    def _read_stored(self) -> list[Setup]:
        """Return the setups that this run has begun, or has inherited with a branch."""
        tag = self._purse.session.tag
        found = []
        for key, document in read_setups().items():
            with suppress(msgspec.ValidationError):
                setup = msgspec.convert(document, Setup)
                if key != self._name(setup.card):
                    continue
                if setup.run_id == tag.id or self._read(setup).count_steps("unsent") < len(setup.steps):
                    found.append(setup)
        return found

    def _name(self, card: str) -> str:
        return f"{self._purse.session.tag.family} {card}"

    def _store(self, card: str, setup: Setup | None) -> None:
        try:
            write_own(_TABLE, self._name(card), None if setup is None else msgspec.to_builtins(setup))
        except StorageError as error:
            self._on_notice(f"The progress of the setup was not saved: {error}")

    def _read(self, setup: Setup) -> Progress:
        session = self._purse.session
        return read_progress(setup, TransactionViews(session.simulation.world, session.cursor_us, self._purse.node))

    def read(self, card: str) -> Progress:
        return self._read(self.open[card])

    @property
    def sending(self) -> str:
        """The card whose transactions are being sent; empty if there is none."""
        return self._sending.card if self._sending else ""

    def is_stopped(self, progress: Progress) -> bool:
        """Return whether a setup needs the user to get any further."""
        return not (progress.is_done or progress.count_steps("waiting") or self.sending == progress.setup.card)

    def begin(
        self,
        card: str,
        texts: Mapping[str, str],
        plan: Plan,
        signed: Sequence[SignedTransaction],
        *,
        needs_faucet: bool,
    ) -> None:
        """Take the signed steps of a new setup, or the remaining ones of an open one. Raises ChainroomError."""
        pairs = list(zip(plan.planned, signed, strict=True))
        steps = [SetupStep(planned.step.words, planned.step.contract, one.id) for planned, one in pairs]
        if card in self.open:
            steps = self._join_earlier(self.read(card), steps)
        self.open[card] = Setup(card, self._purse.session.tag.id, plan.sender, dict(texts), tuple(steps))
        self._store(card, self.open[card])
        self.problems.pop(card, None)
        self._sending = _Sending(card, pairs, [])
        try:
            if needs_faucet:
                self._purse.request_coins(plan.sender)
        except ChainroomError as error:
            self.stop(f"The faucet sent no coins: {describe_error(error)}")
        self.send_due()

    def _join_earlier(self, progress: Progress, remaining: Sequence[SetupStep]) -> list[SetupStep]:
        """Return the steps that are done, with new ones for the others. Raises ChainroomError if those don't fit."""
        is_as_planned = progress.count_steps("done") + len(remaining) == len(progress.steps)
        if not (is_as_planned and self.is_stopped(progress)):
            raise ChainroomError("Nothing was sent, because the chain has changed under an earlier step of the setup.")
        new = iter(remaining)
        return [old.step if old.state == "done" else next(new) for old in progress.steps]

    def stop(self, problem: str = "") -> None:
        """Drop the transactions that are held back."""
        if self._sending is not None:
            self.problems[self._sending.card] = problem
            self._sending = None

    def forget(self, card: str) -> None:
        """End a setup that is complete, or that the user gives up."""
        if self.sending == card:
            self.stop()
        self.problems.pop(card, None)
        del self.open[card]
        self._store(card, None)

    def send_due(self) -> None:
        """Submit the held transactions whose turn has come."""
        sending = self._sending
        session = self._purse.session
        if sending is None or session.explain_not_live() or session.is_busy:
            return
        progress = self.read(sending.card)
        states = {step.state for step in progress.steps if step.step.transaction in sending.sent}
        if "broken" in states:
            self.stop()
        elif states <= {"done"} and sending.held:  # in a class, what was sent arrives in the run a moment later
            self._send_next(sending, progress)
        elif not sending.held and "unsent" not in states:
            self.stop()

    def _send_next(self, sending: _Sending, progress: Progress) -> None:
        existing = set(progress.deployed.values())
        due = list(takewhile(lambda pair: existing.issuperset(pair[0].needs), sending.held))
        funds = self._purse.compute_balance(Address(progress.setup.sender))
        is_short = funds.spendable < sum(planned.transaction.compute_max_cost() for planned, _ in due)
        if funds.next_nonce > sending.held[0][0].transaction.nonce:
            self.stop("This account has sent another transaction meanwhile, so the rest needs new signatures.")
        elif is_short and not funds.incoming and self._purse.session.send is None:
            self.stop("This account doesn't have the coins for it.")
        elif not is_short:
            self._submit(sending, [signed for _, signed in due])

    def _submit(self, sending: _Sending, due: Sequence[SignedTransaction]) -> None:
        try:
            for signed in due:
                self._purse.submit(signed)
                sending.sent.append(signed.id)
                del sending.held[0]
        except ChainroomError as error:
            self.stop(f"It was refused: {describe_error(error)}")
