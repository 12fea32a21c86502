"""A queue of one account's payments, in the order of their nonces."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_amount
from app.course.measurements.payments import measure_broken_rule, measure_refusals
from app.course.subjects.queue._auction import explain_refusal, name_recipient
from app.course.subjects.queue._controls import build_drag, build_track, offer_slots
from app.course.subjects.queue._sent import find_own
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Drag, Part, State
from app.figures.queue import QueueFigure, Row
from app.run.actions.accounts import LEARNER, read_lesson_account
from chain.errors import InvalidTransaction
from chain.ledger.transaction import SignedTransaction
from chain.node.mempool import compute_mempool
from chain.units import Address, NodeId

MAX_ROWS: Final = 4
"""The most rows in the ledger, and also below it."""
LEAST_ROOM: Final = 2
NEW: Final = "new"
"""The id of the row with the step's payment."""
HEADROOM: Final = 1.25
"""How much longer the scale is than the largest amount, unless the learner drags one."""
HINDRANCES: Final = {"ledger/nonce": "behind a gap", "ledger/balance": "not covered"}


class Judged(NamedTuple):
    """A payment, with the state and the note of its row."""

    signed: SignedTransaction
    state: State
    note: str = ""
    rule: str = ""
    """The rule that keeps it queued, if any."""


class Subject(BaseSubject, frozen=True):
    """An account's newest payments in the ledger, and those that wait at n00. The step's `pay` or `replay` adds one.

    It shows what the nodes would make of that one; a prediction does so only once it is sent.

    Tags: a payment that has to wait has `queued=` with the rule, such as `ledger/nonce` or `ledger/balance`. One that
    nodes turn away has `refused`.
    """

    account: str = LEARNER
    """Whose payments they are."""
    nonce: str = ""
    """The input for the new payment's nonce, with up to six values."""
    amount: str = ""
    """The input for its amount, which is dragged."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.nonce, self.amount))

    def build(self, moment: Moment) -> QueueFigure:
        ledger = moment.world.setup.ledger
        address = read_lesson_account(moment.world, self.account).address
        new = find_own(moment, address)
        is_preview = moment.is_open and moment.shows_outcome
        refusal = _foresee_refusal(moment, new) if is_preview else _find_refusal(moment)
        is_accepted = moment.shows_outcome and not refusal
        confirmed = _list_confirmed(moment, address)
        waiting = _list_waiting(moment, address, [new] if is_preview and is_accepted else [])
        unaccepted = [Judged(new, "broken", "✗ refused") if refusal else Judged(new, "yours", "not sent yet")]
        slots, picks = offer_slots(moment, self.nonce, "Nonce")
        drags = self._offer_amount(moment, new)
        largest = max(_get_amount(judged.signed) for judged in (*confirmed, *waiting, *unaccepted))
        longest = max(1, largest, int(drags[0].stops[-1]) * ledger.coin if drags else HEADROOM * largest)

        def build_row(judged: Judged, *, is_new: bool) -> Row:
            signed, state, note, rule = judged
            refusal_tags = ("refused",) if state == "broken" else ()
            return Row(
                id=self.amount or NEW if is_new else signed.id.hex(),
                label=f"Nonce {signed.transaction.nonce}: {name_recipient(moment, signed)}",
                state="yours" if is_new and is_accepted else state,
                size=_get_amount(signed) / longest,
                amount=format_amount(_get_amount(signed), ledger, 2),
                note=note,
                tags=(f"queued={rule}",) if rule else refusal_tags,
            )

        inside = [build_row(judged, is_new=is_accepted and judged.signed == new) for judged in confirmed]
        outside = [build_row(judged, is_new=is_accepted and judged.signed == new) for judged in waiting]
        outside += [build_row(judged, is_new=True) for judged in unaccepted if not is_accepted]
        balance = moment.world.ledger.state(moment.probe.head.hash).get_account(address).balance
        is_copy = any(new == judged.signed for judged in confirmed)
        owner = "You" if self.account == LEARNER else self.account
        return QueueFigure(
            sentence=f"Nodes refuse it: {refusal}." if refusal else _describe(moment, new, waiting),
            controls=(*picks, *drags),
            focus=next((control.id for control in (*drags, *(picks if is_copy else ()))), COMMIT),
            box=Part("ledger", f"In the ledger: paid by {self.account}", "plain"),
            room=max(LEAST_ROOM, len(inside)),
            inside=tuple(inside) or (Row(id="nothing", label="No payment yet", state="pending", size=0, amount=""),),
            outside=tuple(outside),
            outside_label="Not in the ledger" if outside else "",
            legend=f"{owner}: {format_amount(balance, ledger, 2)} coins",
            track=build_track(drags[0], longest / ledger.coin) if drags else None,
            slots=slots,
        )

    def _offer_amount(self, moment: Moment, new: SignedTransaction) -> list[Drag]:
        """Return the control for the amount. Its id takes the cursor on from the nonce that has been picked."""
        if not self.amount:
            return []
        return [replace(build_drag(moment, self.amount, 1), id=f"{self.amount}-for-{new.transaction.nonce}")]


def _get_amount(signed: SignedTransaction) -> int:
    return signed.transaction.action.amount


def _find_refusal(moment: Moment) -> str:
    """Return why the step's payment was refused. If it breaks no rule of the ledger, it has met a rival."""
    probe = moment.probe._replace(has_onlookers=True)
    if moment.is_open or not measure_refusals(probe):
        return ""
    return explain_refusal(measure_broken_rule(probe) or "mempool/replacement")


def _foresee_refusal(moment: Moment, new: SignedTransaction) -> str:
    try:
        moment.world.view(NodeId(0), moment.probe.at_us).check_admissible(new)
    except InvalidTransaction as error:
        return explain_refusal(error.rule)
    return ""


def _list_confirmed(moment: Moment, address: Address) -> list[Judged]:
    blocks = reversed([*moment.world.tree.iter_branch(moment.probe.head)])
    payments = (signed for record in blocks for signed in record.block.transactions if signed.sender == address)
    return [Judged(signed, "holds") for signed in payments][-MAX_ROWS:]


def _list_waiting(moment: Moment, address: Address, planned: list[SignedTransaction]) -> list[Judged]:
    at_us = moment.probe.at_us
    view = moment.world.view(NodeId(0), at_us)
    head = view.get_head()
    arrived = [(time_us, record.signed) for time_us, record in view.get_held(head)]
    arrived += [(at_us, signed) for signed in planned]
    mempool = compute_mempool(arrived, moment.world.ledger, head.hash, at_us)
    held = [Judged(signed, "plain", "ready") for signed in mempool.pending]
    held += [
        Judged(queued.signed, "pending", HINDRANCES.get(queued.rule, "queued"), queued.rule)
        for queued in mempool.queued
    ]
    own = (judged for judged in held if judged.signed.sender == address)
    return sorted(own, key=lambda judged: judged.signed.transaction.nonce)[: MAX_ROWS + len(planned)]


def _describe(moment: Moment, new: SignedTransaction, waiting: list[Judged]) -> str:
    if not moment.shows_outcome:
        return f"The new payment has nonce {new.transaction.nonce}."
    if not waiting:
        return "The ledger has taken the payments in the order of their nonces."
    for judged in waiting:
        name = f"Nonce {judged.signed.transaction.nonce}"
        if judged.rule == "ledger/nonce":
            return f"{name} has to wait until all earlier nonces are used."
        if judged.rule == "ledger/balance":
            return f"{name} has to wait: what is left doesn't cover its amount and fee."
    return "No nonce is missing, and the coins cover every waiting payment."
