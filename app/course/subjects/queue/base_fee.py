"""A queue of the next blocks' base fees, against the learner's fee cap."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.subjects.queue._auction import (
    Auction,
    count_mined,
    find_auction,
    format_steps,
    list_mined,
)
from app.course.subjects.queue._controls import build_drag, build_track
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import Part, State
from app.figures.queue import QueueFigure, Row
from app.views.mempool.mempool import get_tip
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters

MAX_BLOCKS: Final = 8
MAX_SEATS: Final = 8


class Subject(BaseSubject, frozen=True):
    """The learner drags a fee cap. Then the base fee moves block by block, and may pass it.

    The payment is the last ``pay`` of the step's actions, as for ``bids``. Each ``mine-block`` gets a row.
    """

    cap: str
    """The key of the cap's input."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much the cap moves."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.cap

    def build(self, moment: Moment) -> QueueFigure:
        drag = build_drag(moment, self.cap, self.step)
        count = count_mined(moment)
        if not 1 <= count <= MAX_BLOCKS:
            raise InvalidInput("do", f"{count} times mine-block", f"1 to {MAX_BLOCKS} times", is_key=True)
        auction = find_auction(moment)
        ledger = moment.world.setup.ledger
        mined = list_mined(moment, auction)[:count]
        next_fee = moment.world.ledger.next_base_fee((mined[-1] if mined else auction.head).hash)
        cap = auction.bid.transaction.max_fee_per_gas
        fees = (record.block.header.base_fee_per_gas for record in mined)
        longest = max(int(drag.stops[-1]) * ledger.price_step, cap, next_fee, *fees)
        rows = [_build_mined_row(record, auction, ledger, longest) for record in mined]
        for index in range(len(mined), count):
            height = auction.head.height + 1 + index
            is_next = index == len(mined)
            row = Row(
                id=f"block-{height}",
                label=f"Block {height}",
                state="pending",
                size=next_fee / longest if is_next else 0,
                amount=format_steps(next_fee, ledger) if is_next else "?",
                seats=_list_seats([], ledger),
            )
            rows.append(row)
        is_refused = bool(auction.refusal) and moment.shows_outcome
        own = Row(
            id=drag.id,
            label="Your cap",
            state="broken" if is_refused else "yours",
            size=cap / longest,
            amount=format_steps(cap, ledger),
            note="refused" if is_refused else "",
        )
        return QueueFigure(
            sentence=_describe(auction, mined, ledger) if moment.shows_outcome else f"Your cap is {own.amount}.",
            controls=(drag,),
            focus=drag.id,
            box=Part("blocks", "The base fee, block by block", "plain"),
            room=count,
            inside=tuple(rows),
            outside=(own,),
            outside_label=_describe_rivals(auction, mined) if moment.shows_outcome else "",
            track=build_track(drag, longest / ledger.price_step),
            limit=own.size,
        )


def _build_mined_row(record: BlockRecord, auction: Auction, ledger: LedgerParameters, longest: int) -> Row:
    base_fee = record.block.header.base_fee_per_gas
    payments = record.block.transactions
    tip = get_tip(auction.bid, base_fee)
    is_taken = auction.bid in payments
    note = "too dear" if tip < 0 else ""
    return Row(
        id=f"block-{record.height}",
        label=f"Block {record.height}",
        state="broken" if tip < 0 else "holds",
        size=base_fee / longest,
        amount=format_steps(base_fee, ledger),
        note=f"tip: {format_steps(tip, ledger)}" if is_taken else note,
        extra=tip / longest if is_taken else 0,
        seats=_list_seats(["yours" if signed == auction.bid else "plain" for signed in payments], ledger),
    )


def _list_seats(taken: list[State], ledger: LedgerParameters) -> tuple[State, ...]:
    """Return a block's seats, the free ones last; none if they are too many to count at a glance."""
    room = ledger.gas_limit // TRANSFER_GAS
    free: list[State] = ["pending"] * (room - len(taken))
    return (*taken, *free) if room <= MAX_SEATS else ()


def _describe_rivals(auction: Auction, mined: Sequence[BlockRecord]) -> str:
    pending = auction.after.pending
    ahead = {signed.id for signed in pending[: pending.index(auction.bid)]} if auction.bid in pending else set()
    ahead -= {signed.id for record in mined for signed in record.block.transactions}
    return f"{plural(len(ahead), 'bid')} ahead of you" if ahead else ""


def _describe(auction: Auction, mined: Sequence[BlockRecord], ledger: LedgerParameters) -> str:
    if auction.refusal:
        return auction.refusal
    bid = auction.bid
    cap = format_steps(bid.transaction.max_fee_per_gas, ledger)
    for record in mined:
        if bid in record.block.transactions:
            base_fee = record.block.header.base_fee_per_gas
            paid = format_steps(base_fee + get_tip(bid, base_fee), ledger)
            return f"Block {record.height} took your payment. With a cap of {cap}, you paid {paid} per gas."
    base_fee = mined[-1].block.header.base_fee_per_gas if mined else auction.base_fee
    price = format_steps(base_fee, ledger)
    if mined:
        relation = "above" if get_tip(bid, base_fee) < 0 else "within"
        return f"Block {mined[-1].height} had a base fee of {price}, {relation} your cap of {cap}."
    return f"Your cap of {cap} covers the present base fee of {price}."
