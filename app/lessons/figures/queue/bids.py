"""A queue of the bids for the next block."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.figures.model import Part, Pick, State
from app.figures.queue import QueueFigure, Row, Slot
from app.lessons.figures.queue._auction import Auction, build_drag, build_track, find_auction, format_steps, list_mined
from app.lessons.figures.subject import BaseSubject, Moment
from app.mempool.mempool import get_tip
from app.run.block_projection import iter_fillings
from chain.errors import InvalidInput
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.node.mempool import NodeMempool

MAX_ROWS: Final = 6
"""In the block, and below it."""
MAX_NONCES: Final = 6


class Subject(BaseSubject, frozen=True):
    """The waiting payments, sorted by their tips into the next block. The learner drags the tip of one more.

    That one is the last ``pay`` of the step's actions. It and its rivals are sent at 0s, and ``mine-block`` follows.
    """

    tip: str
    """The key of the tip's input."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much the tip moves."""
    nonce: str = ""
    """The key of an input for the nonce, with up to six values."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.tip, self.nonce))

    def build(self, moment: Moment) -> QueueFigure:
        drag = build_drag(moment, self.tip, self.step)
        auction = find_auction(moment)
        if self.nonce:  # another id takes the cursor on from the nonce that has been picked
            drag = replace(drag, id=f"{self.tip}-for-{auction.bid.transaction.nonce}")
        ledger = moment.world.setup.ledger
        mined = list_mined(moment, auction)
        outcome = _Outcome(
            auction=auction,
            ledger=ledger,
            taken=mined[0].block.transactions if mined else _fill(auction, auction.after, ledger),
            taken_before=_fill(auction, auction.before, ledger),
            is_shown=moment.shows_outcome,
            is_mined=bool(mined),
        )
        inside, outside = outcome.divide()
        tips = (get_tip(signed, auction.base_fee) / ledger.price_step for signed in (*inside, *outside))
        longest = max(int(drag.stops[-1]), *tips)
        room = ledger.gas_limit // TRANSFER_GAS
        title = f"Block {mined[0].height}: mined" if mined else f"The next block: room for {room}"
        shown_inside = _keep_few(inside[::-1], auction.bid)[::-1]
        shown_outside = _keep_few(outside, auction.bid)
        slots, picks = self._offer_nonces(moment, auction)
        return QueueFigure(
            sentence=outcome.describe(),
            controls=(*picks, drag),
            focus=drag.id,
            box=Part("block", _add_hidden(title, len(inside) - len(shown_inside)), "holds" if mined else "pending"),
            room=max(len(shown_inside), min(room, MAX_ROWS)),
            inside=tuple(self._build_row(outcome, signed, longest) for signed in shown_inside),
            outside=tuple(self._build_row(outcome, signed, longest) for signed in shown_outside),
            outside_label=_add_hidden("Left out" if mined else "Waiting", len(outside) - len(shown_outside)),
            legend="length: tip per gas",
            track=build_track(drag, longest),
            slots=slots,
        )

    def _build_row(self, outcome: "_Outcome", signed: SignedTransaction, longest: float) -> Row:
        bid = outcome.auction.bid
        tip = get_tip(signed, outcome.auction.base_fee)
        state, note = outcome.judge(signed)
        label = ""
        if signed.sender == bid.sender:
            label = f"Your nonce {signed.transaction.nonce}" if self.nonce or signed != bid else "You"
        return Row(
            id=self.tip if signed == bid else f"{signed.sender.hex()}-{signed.transaction.nonce}",
            label=label,
            state=state,
            size=max(0, tip) / outcome.ledger.price_step / longest,
            amount=format_steps(tip, outcome.ledger),
            note=note,
        )

    def _offer_nonces(self, moment: Moment, auction: Auction) -> tuple[tuple[Slot, ...], list[Pick]]:
        if not self.nonce:
            return (), []
        field = moment.get_input(self.nonce)
        if field.choices or not 0 <= field.max - field.min < MAX_NONCES:
            raise InvalidInput("nonce", self.nonce, f"an input for a number with up to {MAX_NONCES} values")
        sender = auction.bid.sender
        used = moment.world.ledger.state(auction.head.hash).get_account(sender).nonce
        waiting = {signed.transaction.nonce for signed in _list_held(auction.before) if signed.sender == sender}
        slots = []
        picks = []
        for nonce in range(field.min, field.max + 1):
            note = "waiting" if nonce in waiting else "free"
            note = "used" if nonce < used else note
            is_on = nonce == auction.bid.transaction.nonce
            slot = Slot(f"{self.nonce}-{nonce}", f"Nonce {nonce}", "yours" if is_on else "plain", note)
            slots.append(slot)
            picks.append(Pick(id=slot.id, label=f"{slot.label}, {note}", sets={self.nonce: str(nonce)}, is_on=is_on))
        return tuple(slots), picks


class _Outcome(NamedTuple):
    """Who gets into the block, with the bid and without it."""

    auction: Auction
    ledger: LedgerParameters
    taken: Sequence[SignedTransaction]
    taken_before: Sequence[SignedTransaction]
    is_shown: bool
    is_mined: bool

    def divide(self) -> tuple[list[SignedTransaction], list[SignedTransaction]]:
        """Return the payments in the block and the others, best first. Refused and replaced ones come last."""
        auction = self.auction
        taken = self.taken if self.is_shown else self.taken_before
        ranked = _list_held(auction.after) if self.is_shown else []
        everyone = {signed.id: signed for signed in (*ranked, *_list_held(auction.before), auction.bid)}
        for signed in taken:
            everyone.pop(signed.id, None)
        return list(taken), list(everyone.values())

    def judge(self, signed: SignedTransaction) -> tuple[State, str]:
        """Return the state of a payment's row, and its note."""
        bid = self.auction.bid
        if not self.is_shown:
            return ("yours", "not sent yet") if signed == bid else ("plain", "")
        if signed == bid:
            if self.auction.refusal:
                return "broken", "refused"
            return "yours", "held up" if self._is_held_up() else ""
        if signed in self.taken:
            return "holds", ""
        if signed.sender == bid.sender:
            is_replaced = signed.transaction.nonce == bid.transaction.nonce and not self.auction.refusal
            return ("faded", "replaced") if is_replaced else ("yours", "stuck")
        return ("broken", "pushed out") if signed in self.taken_before else ("plain", "")

    def _is_held_up(self) -> bool:
        """Return whether an earlier nonce, which may be missing, keeps the bid out of the block."""
        bid = self.auction.bid
        if any(hindrance.signed == bid and hindrance.rule == "ledger/nonce" for hindrance in self.auction.after.queued):
            return True
        left = (signed for signed in _list_held(self.auction.after) if signed not in self.taken)
        return any(signed.sender == bid.sender and signed.transaction.nonce < bid.transaction.nonce for signed in left)

    def describe(self) -> str:
        """Return the figure's sentence."""
        auction = self.auction
        tip = format_steps(get_tip(auction.bid, auction.base_fee), self.ledger)
        nonce = auction.bid.transaction.nonce
        if not self.is_shown:
            return f"You offer a tip of {tip}."
        if auction.refusal:
            return auction.refusal
        if self._is_held_up():
            return f"Nonce {nonce} has to wait for nonce {nonce - 1}, whatever it tips."
        held = _list_held(auction.after)
        if auction.bid not in auction.after.pending:
            return "The mempool has no room for this payment, or your coins don't cover it."
        rank = f"number {held.index(auction.bid) + 1} of {len(held)}"
        is_taken = auction.bid in self.taken
        if self.is_mined:
            return f"With a tip of {tip}, you were {rank}. The block {'took you' if is_taken else 'left you out'}."
        return f"With a tip of {tip}, you are {rank}. You would {'get into the block' if is_taken else 'have to wait'}."


def _fill(auction: Auction, mempool: NodeMempool, ledger: LedgerParameters) -> tuple[SignedTransaction, ...]:
    fillings = iter_fillings(mempool.pending, auction.base_fee, ledger.gas_limit)
    return next((filling.transactions for filling in fillings), ())


def _list_held(mempool: NodeMempool) -> list[SignedTransaction]:
    return [*mempool.pending, *(hindrance.signed for hindrance in mempool.queued)]


def _keep_few(payments: Sequence[SignedTransaction], bid: SignedTransaction) -> list[SignedTransaction]:
    """Return the learner's payments and the first of the others, in their order."""
    by_weight = sorted(payments, key=lambda signed: (signed != bid, signed.sender != bid.sender))
    return [signed for signed in payments if signed in by_weight[:MAX_ROWS]]


def _add_hidden(label: str, hidden: int) -> str:
    return f"{label} ({hidden} not shown)" if hidden else label
