"""A queue of the swaps in a pool, in the order of their block."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.course.conditions import format_value
from app.course.subjects.planning import build_ruler
from app.course.subjects.queue._auction import name_person
from app.course.subjects.queue._sent import list_plans
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Part, State
from app.figures.queue import QueueFigure, Row
from app.run.actions.accounts import LEARNER, read_lesson_account
from app.run.actions.swaps import Bot, Pool, Swap, find_bot, list_waiting_swaps, read_swap
from app.run.payments.tokens import Token
from chain.errors import InvalidInput
from chain.theory.amm import compute_amount_out

MAX_ROWS: Final = 4
HEADROOM: Final = 1.1
WATCHER: Final = Row(id="bot", label="The bot", state="pending", size=0, amount="", note="reads every waiting swap")


class _Trade(NamedTuple):
    swap: Swap
    offer: int
    """What it gets, or would have got."""
    is_success: bool


class Subject(BaseSubject, frozen=True):
    """The swaps in the learner's pool, in the order of their block: foreseen, then waiting, then as it has run them.

    The step's `do` has the learner's `swap_exact_in`, perhaps those of others, and a `sandwich`. A line marks the
    learner's minimum.
    """

    drag: str = ""
    """The input on a scale below the block, such as the learner's amount or minimum."""
    hides_bot: bool = False
    """Whether the bot's swaps come as a surprise."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> QueueFigure:
        learner = read_lesson_account(moment.world, LEARNER).address
        planned = [swap for plan in list_plans(moment) if (swap := read_swap(moment.world, plan.signed))]
        own = next((swap for swap in planned if swap.sender == learner), None)
        if own is None:
            raise InvalidInput(
                "do", "; ".join(moment.step.do), "actions in which the learner swaps in one pool", is_key=True
            )
        head = moment.start.head
        pool = moment.remember((own.pool, own.token_in), lambda: Pool(moment.world, head, own.pool, own.token_in))
        bot = moment.remember("bot", lambda: find_bot(moment.world, moment.step.do))
        scene = _Scene(moment, pool, own, bot)
        planned = _order([swap for swap in planned if swap.pool == pool.address])
        attack = bot.plan(pool, planned) if bot and any(swap.sender == bot.victim for swap in planned) else None
        mined = [] if moment.is_open else scene.list_mined()
        foresees = moment.is_open and moment.shows_outcome and not self.hides_bot
        if moment.is_open:
            swaps = _order([*planned, *(attack.swaps if attack and foresees else ())])
        else:
            swaps = [swap for swap in list_waiting_swaps(moment.world, moment.probe.at_us) if swap.pool == pool.address]
        trades = (mined or scene.foresee(swaps))[:MAX_ROWS]
        longest = HEADROOM * max(scene.quote, own.least_out, *map(scene.measure, trades))
        scales = [build_ruler(moment, key) for key in self.iter_inputs()]
        title = f"{pool.bought.unit} traded in the {'new' if mined else 'next'} block"
        shows_result = bool(mined) or foresees
        return QueueFigure(
            sentence=scene.describe(trades, is_mined=bool(mined), shows_result=shows_result),
            controls=tuple(drag for _, drag in scales),
            focus=self.drag or COMMIT,
            box=Part("block", title, "plain" if mined else "pending"),
            room=min(MAX_ROWS, len(planned) + (2 if bot else 0)),
            inside=tuple(scene.build_row(trade, longest) for trade in trades),
            outside=(scene.build_verdict(trades, attack.profit, shows_result=shows_result),) if attack else (),
            outside_label="",
            limit=own.least_out / longest if own.least_out else None,
            ruler=next((ruler for ruler, _ in scales), None),
        )


def _order(swaps: list[Swap]) -> list[Swap]:
    return sorted(swaps, key=lambda swap: -swap.tip)


def _count(token: Token, units: int) -> float:
    return float(units / 10**token.decimal_count)


def _format(token: Token, units: int) -> str:
    """Round down, so that nothing seems to reach a minimum or a profit that it misses."""
    return f"{int(_count(token, units))} {token.unit}"


class _Scene(NamedTuple):
    """Finds the trades, and puts them into words."""

    moment: Moment
    pool: Pool
    own: Swap
    bot: Bot | None

    @property
    def quote(self) -> int:
        """What the learner would get if nobody else traded."""
        return compute_amount_out(self.own.amount_in, *self.pool.reserves)

    def foresee(self, swaps: list[Swap]) -> list[_Trade]:
        """Return what some swaps will do in this order."""
        offers = (offer for offer, _ in self.pool.iter_trades(swaps))
        return [_Trade(swap, offer, offer >= swap.least_out) for swap, offer in zip(swaps, offers, strict=True)]

    def list_mined(self) -> list[_Trade]:
        """Return the swaps in the step's blocks, with what the router has returned."""
        world = self.moment.world
        mined = [
            (swap, receipt)
            for record in reversed([*self.moment.probe.iter_new_blocks()])
            for signed, receipt in zip(record.block.transactions, world.ledger.receipts(record.hash), strict=True)
            if (swap := read_swap(world, signed)) and swap.pool == self.pool.address
        ]
        foreseen = self.foresee([swap for swap, _ in mined])  # a reverted swap doesn't say what it was offered
        return [
            _Trade(swap, int.from_bytes(receipt.output) if receipt.is_success else trade.offer, receipt.is_success)
            for (swap, receipt), trade in zip(mined, foreseen, strict=True)
        ]

    def is_purchase(self, trade: _Trade) -> bool:
        """Return whether a trade goes the same way as the learner's."""
        return trade.swap.token_in == self.own.token_in

    def is_bot(self, trade: _Trade) -> bool:
        """Return whether a trade is the bot's."""
        return self.bot is not None and trade.swap.sender == self.bot.address

    def measure(self, trade: _Trade) -> int:
        """Return a trade's amount of the token that the learner buys."""
        return trade.offer if self.is_purchase(trade) else trade.swap.amount_in

    def build_row(self, trade: _Trade, longest: float) -> Row:
        """Return a trade's row. It keeps its id on the way into the block."""
        verb = "buy" if self.is_purchase(trade) else "sell"
        state: State = "broken" if self.is_bot(trade) else "plain"
        label = f"{'The bot' if self.is_bot(trade) else name_person(self.moment, trade.swap.sender)} {verb}s"
        if trade.swap.sender == self.own.sender:
            state = "yours" if trade.is_success else "faded"
            label = f"You {verb}"
        bought = _count(self.pool.bought, self.measure(trade))
        paid = _count(self.pool.paid, trade.swap.amount_in if self.is_purchase(trade) else trade.offer)
        price = format_value(paid / bought) if bought else "?"
        return Row(
            id=label,
            label=label,
            state=state,
            size=self.measure(trade) / longest,
            amount=str(int(bought)),
            note=f"at {price} {self.pool.paid.unit}" if trade.is_success else "too few: reverted",
        )

    def build_verdict(self, trades: list[_Trade], best: int, *, shows_result: bool) -> Row:
        """Return the row below the block, with what the bot gains."""
        own = [trade for trade in trades if self.is_bot(trade) and trade.is_success]
        gain = sum(-trade.swap.amount_in if self.is_purchase(trade) else trade.offer for trade in own)
        if not shows_result:
            return WATCHER
        if own:
            return replace(WATCHER, state="broken", note=f"gains {_format(self.pool.paid, gain)}")
        return replace(WATCHER, state="holds", note=f"quits: {_format(self.pool.paid, best)} to gain")

    def describe(self, trades: list[_Trade], *, is_mined: bool, shows_result: bool) -> str:
        """Return the figure's sentence."""
        token = self.pool.bought
        quoted = f"Your wallet quotes {_format(token, self.quote)} for {_format(self.pool.paid, self.own.amount_in)}."
        own = next((trade for trade in trades if trade.swap.sender == self.own.sender), None)
        if own is None or not shows_result:
            return quoted
        if own.is_success:
            return f"{quoted} You {'got' if is_mined else 'would get'} {_format(token, own.offer)}."
        return f"{quoted} Your swap {'was' if is_mined else 'would be'} reverted."
