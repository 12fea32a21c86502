"""A queue of the bids for the next block."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.queue._auction import Auction, find_auction, format_steps, list_mined, name_recipient
from app.course.subjects.queue._controls import build_drag, build_track, offer_slots
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import Caption, Drag, Part, State
from app.figures.queue import QueueFigure, Row
from app.figures.ruler import Ruler
from app.views.mempool.bids import LEGEND, add_hidden, fill_next_block, keep_few, list_held
from app.views.mempool.mempool import get_tip
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters
from chain.ledger.transaction import SignedTransaction

MAX_ROWS: Final = 6
"""The most rows in the block, and also below it."""
NOTES: Final = {
    "new": "new",
    "refused": "refused",
    "held-up": "held up",
    "stuck": "stuck",
    "replaced": "replaced",
    "pushed-out": "pushed out",
}
"""The words for what has become of a payment, by their tags."""


class Subject(BaseSubject, frozen=True):
    """The waiting payments, sorted by their tips into the next block. The learner drags the tip of one more.

    That one is the last ``pay`` of the step's actions. It and its rivals are sent at 0s, and ``mine-block`` follows.

    Tags: a payment may have `new`, `refused`, `held-up`, `stuck`, `replaced` or `pushed-out`, and each of the learner's
    has `own-nonce=`. A caption that ranks the bid has its `offer=`, its `rank=` and the number of `bids=`; once the
    block is mined, also `taken` or `left-out`.
    """

    tip: str
    """The key of the tip's input."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much the tip moves."""
    nonce: str = ""
    """The key of an input for the nonce, with up to six values."""
    earlier_tip: str = ""
    """The input for the tip of the `pay` before the last, if the learner sends two. It gets a scale of its own."""
    waiting: Annotated[int, Meta(ge=1, le=MAX_ROWS)] = MAX_ROWS
    """The most rows below the block."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.tip, self.nonce, self.earlier_tip))

    def build(self, moment: Moment) -> QueueFigure:
        drag = build_drag(moment, self.tip, self.step)
        auction = find_auction(moment, 2 if self.earlier_tip else 1)
        if self.nonce:  # another id takes the cursor on from the nonce that has been picked
            drag = replace(drag, id=f"{self.tip}-for-{auction.bid.transaction.nonce}")
        ledger = moment.world.setup.ledger
        mined = list_mined(moment, auction)
        outcome = _Outcome(
            auction=auction,
            ledger=ledger,
            taken=mined[0].block.transactions if mined else fill_next_block(auction.after, auction.base_fee, ledger),
            taken_before=fill_next_block(auction.before, auction.base_fee, ledger),
            is_shown=moment.shows_outcome,
            is_mined=bool(mined),
        )
        inside, outside = outcome.divide()
        tips = (get_tip(signed, auction.base_fee) / ledger.price_step for signed in (*inside, *outside))
        longest = max(int(drag.stops[-1]), *tips)
        room = ledger.gas_limit // TRANSFER_GAS
        title = f"Block {mined[0].height}: mined" if mined else f"The next block: room for {room}"
        shown_inside = _keep_few(inside[::-1], auction.bid, MAX_ROWS)[::-1]
        shown_outside = _keep_few(outside, auction.bid, self.waiting)
        slots, picks = offer_slots(moment, self.nonce, "Nonce", partial(_explain_nonce, moment, auction))
        ruler, scales = self._offer_earlier_tip(moment)
        caption = outcome.describe()
        return QueueFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(*picks, drag, *scales),
            focus=drag.id,
            box=Part("block", add_hidden(title, len(inside) - len(shown_inside)), "holds" if mined else "pending"),
            room=max(len(shown_inside), min(room, MAX_ROWS)),
            inside=tuple(self._build_row(moment, outcome, signed, longest) for signed in shown_inside),
            outside=tuple(self._build_row(moment, outcome, signed, longest) for signed in shown_outside),
            outside_label=add_hidden("Left out" if mined else "Waiting", len(outside) - len(shown_outside)),
            legend=LEGEND,
            track=build_track(drag, longest),
            slots=slots,
            ruler=ruler,
        )

    def _offer_earlier_tip(self, moment: Moment) -> tuple[Ruler | None, list[Drag]]:
        if not self.earlier_tip:
            return None, []
        drag = build_drag(moment, self.earlier_tip, self.step)
        return Ruler(drag.id, drag.label, "yours", drag.text, position=drag.value, stops=len(drag.stops)), [drag]

    def _build_row(self, moment: Moment, outcome: _Outcome, signed: SignedTransaction, longest: float) -> Row:
        keys = dict(zip((bid.id for bid in outcome.auction.bids[::-1]), (self.tip, self.earlier_tip), strict=False))
        tip = get_tip(signed, outcome.auction.base_fee)
        state, status = outcome.judge(signed)
        tags = [status] if status else []
        if signed.sender == outcome.auction.bid.sender:
            tags.append(f"own-nonce={signed.transaction.nonce}")
        return Row(
            id=keys.get(signed.id, f"{signed.sender.hex()}-{signed.transaction.nonce}"),
            label=self._name(moment, outcome.auction, signed),
            state=state,
            size=max(0, tip) / outcome.ledger.price_step / longest,
            amount=format_steps(tip, outcome.ledger),
            note=NOTES.get(status, ""),
            tags=tuple(tags),
        )

    def _name(self, moment: Moment, auction: Auction, signed: SignedTransaction) -> str:
        """Return the label of one of the learner's payments; nothing for a rival's."""
        if signed.sender != auction.bid.sender:
            return ""
        nonce = signed.transaction.nonce
        if self.earlier_tip or self.nonce:
            return f"Nonce {nonce}: {name_recipient(moment, signed)}"
        return f"Your nonce {nonce}" if signed != auction.bid else "You"


def _explain_nonce(moment: Moment, auction: Auction, entry: str) -> str:
    sender = auction.bid.sender
    used = moment.world.ledger.state(auction.head.hash).get_account(sender).nonce
    if entry in map(str, range(used)):
        return "used"
    waiting = (str(signed.transaction.nonce) for signed in list_held(auction.before) if signed.sender == sender)
    return "waiting" if entry in waiting else "free"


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
        ranked = list_held(auction.after) if self.is_shown else []
        everyone = {signed.id: signed for signed in (*ranked, *list_held(auction.before), *auction.bids)}
        for signed in taken:
            everyone.pop(signed.id, None)
        return list(taken), list(everyone.values())

    def judge(self, signed: SignedTransaction) -> tuple[State, str]:
        """Return the state of a payment's row, and the key of its note, if any."""
        auction = self.auction
        if not self.is_shown:
            return ("yours", "new") if signed in auction.bids else ("plain", "")
        if signed.id in auction.refusals:
            return "broken", "refused"
        if signed in auction.bids:
            return "yours", "held-up" if self._is_held_up(signed) else ""
        if signed in self.taken:
            return "holds", ""
        if signed.sender == auction.bid.sender:
            return ("yours", "stuck") if signed in list_held(auction.after) else ("faded", "replaced")
        return ("broken", "pushed-out") if signed in self.taken_before else ("plain", "")

    def _is_held_up(self, bid: SignedTransaction) -> bool:
        """Return whether an earlier nonce, which may be missing, keeps a bid out of the block."""
        if any(hindrance.signed == bid and hindrance.rule == "ledger/nonce" for hindrance in self.auction.after.queued):
            return True
        left = (signed for signed in list_held(self.auction.after) if signed not in self.taken)
        return any(signed.sender == bid.sender and signed.transaction.nonce < bid.transaction.nonce for signed in left)

    def _describe_offer(self) -> str:
        tips = [get_tip(bid, self.auction.base_fee) for bid in self.auction.bids]
        total = format_steps(sum(tips), self.ledger)
        return f"Your {len(tips)} new payments tip {total} in all." if tips[1:] else f"You offer a tip of {total}."

    def describe(self) -> Caption:
        """Return the figure's caption."""
        auction = self.auction
        tip = format_steps(get_tip(auction.bid, auction.base_fee), self.ledger)
        nonce = auction.bid.transaction.nonce
        if not self.is_shown:
            return Caption(self._describe_offer())
        if auction.refusal:
            return Caption(auction.refusal)
        if len(auction.bids) > 1:
            taken = sum(bid in self.taken for bid in auction.bids)
            verb = "took" if self.is_mined else "would take"
            return Caption(f"{self._describe_offer()} The block {verb} {taken} of them.")
        if self._is_held_up(auction.bid):
            return Caption(f"Nonce {nonce} has to wait for nonce {nonce - 1}, whatever it tips.")
        held = list_held(auction.after)
        if auction.bid not in auction.after.pending:
            return Caption("The mempool has no room for this payment, or your coins don't cover it.")
        position = held.index(auction.bid) + 1
        rank = f"number {position} of {len(held)}"
        tags = (f"offer={tip}", f"rank={position}", f"bids={len(held)}")
        is_taken = auction.bid in self.taken
        if self.is_mined:
            result, tag = ("took you", "taken") if is_taken else ("left you out", "left-out")
            return Caption(f"With a tip of {tip}, you were {rank}. The block {result}.", (*tags, tag))
        prospect = "get into the block" if is_taken else "have to wait"
        return Caption(f"With a tip of {tip}, you are {rank}. You would {prospect}.", tags)


def _keep_few(payments: Sequence[SignedTransaction], bid: SignedTransaction, most: int) -> list[SignedTransaction]:
    """Return the learner's payments and the first of the others, in their order."""
    return keep_few(payments, most, lambda signed: (signed != bid, signed.sender != bid.sender))
