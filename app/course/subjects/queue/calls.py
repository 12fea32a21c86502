"""A queue of the calls of a contract, in the order in which blocks take them."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.base.formatting import format_amount
from app.course.subjects.queue._auction import format_steps, name_person
from app.course.subjects.queue._controls import build_drag, build_track, offer_slots
from app.course.subjects.queue._sent import list_plans
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Part, State
from app.figures.queue import QueueFigure, Row
from app.run.actions.accounts import LEARNER, read_lesson_account
from app.run.actions.language import find_account
from chain.contracts.abi import Abi
from chain.errors import InvalidInput
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, NodeId

MAX_ROWS: Final = 6
LEAST_ROOM: Final = 2
HEADROOM: Final = 2.2
"""The scale leaves room for a rival who doubles the highest tip."""
SHOWN_DIGITS: Final = 4
YOU: Final = "You"
BOT: Final = "The bot"
WATCHER: Final = Row(id="watcher", label="A bot", state="pending", size=0, amount="", note="reads everything here")


class _Argument(NamedTuple):
    """The first argument of a call."""

    text: str
    is_quoted: bool

    def __str__(self) -> str:
        return f"“{self.text}”" if self.is_quoted else self.text


class _Call(NamedTuple):
    signed: SignedTransaction
    height: int = 0
    """The height of the call's block; 0 while it waits in the mempool."""
    is_success: bool | None = None
    """Whether the call has succeeded; None until it is in a block."""
    revert_reason: str = ""

    @property
    def tip(self) -> int:
        return self.signed.transaction.max_tip_per_gas


class Subject(BaseSubject, frozen=True):
    """The step's calls of a contract, with their tips and first arguments: planned, in the mempool, then in blocks.

    The plan shows the calls in the step's `do` up to the learner's last one. Blocks come from its `mine-block`.

    Tags: a call has its `function=`, its first `argument=`, and its tip as `offer=`. It may have `by-bot` and, in a
    block, `succeeded` or `reverted`.
    """

    contract: str
    """Its name, as in actions."""
    tip: str = ""
    """The input for the tip of the learner's last call, which is dragged."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much the tip moves."""
    block: str = ""
    """The input for the block of that call, with up to six choices. Their labels are heights."""
    bot: str = ""
    """A person to draw as hostile, and to call “the bot”."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.tip, self.block))

    def build(self, moment: Moment) -> QueueFigure:
        ledger = moment.world.setup.ledger
        address, abi = moment.remember(self.contract, lambda: find_account(moment.world, self.contract))
        names = {read_lesson_account(moment.world, LEARNER).address: YOU}
        if self.bot:
            names[moment.remember(self.bot, lambda: find_account(moment.world, self.bot))[0]] = BOT
        scene = _Scene(moment, abi, names)
        inside = (scene.list_plan(address) if moment.is_open else _list_mined(moment, address, abi))[-MAX_ROWS:]
        outside = [] if moment.is_open else _list_pending(moment, address)[:MAX_ROWS]
        slots, picks = offer_slots(moment, self.block, "Block")
        drags = [build_drag(moment, self.tip, self.step)] if self.tip else []
        tips = [call.tip for call in (*inside, *outside) if scene.name(call) != BOT]
        longest = HEADROOM * max([1, *tips, *(int(drag.stops[-1]) * ledger.price_step for drag in drags)])
        dragged = [call for call in (*inside, *outside) if scene.name(call) == YOU][-1:]

        def build_rows(calls: list[_Call]) -> tuple[Row, ...]:
            return tuple(scene.build_row(call, self.tip if call in dragged else "", longest) for call in calls)

        balance = moment.world.ledger.state(moment.probe.head.hash).get_account(address).balance
        title = f"{'Next' if moment.is_open else 'New'} blocks (contract: {format_amount(balance, ledger, 2)} coins)"
        watchers = (WATCHER,) if self.bot and moment.is_open else ()
        return QueueFigure(
            sentence=scene.describe(inside, outside),
            controls=(*picks, *drags),
            focus=COMMIT if moment.entries.get(self.block) else next((part.id for part in (*picks, *drags)), COMMIT),
            box=Part("blocks", title, "pending" if moment.is_open else "plain"),
            room=max(LEAST_ROOM, len(inside)),
            inside=build_rows(inside),
            outside=(*build_rows(outside), *watchers),
            outside_label="The mempool" if outside or watchers else "",
            legend="longer bar: higher tip",
            track=build_track(drags[0], longest / ledger.price_step) if drags else None,
            slots=slots,
        )


class _Scene(NamedTuple):
    """Puts calls into words."""

    moment: Moment
    abi: Abi
    names: dict[Address, str]

    def name(self, call: _Call) -> str:
        """Return who makes a call."""
        return self.names.get(call.signed.sender) or name_person(self.moment, call.signed.sender)

    def list_plan(self, address: Address) -> list[_Call]:
        """Return the planned calls up to the learner's last. Raises InvalidInput."""
        plans = (plan for plan in list_plans(self.moment) if plan.signed.transaction.action.recipient == address)
        calls = [_Call(plan.signed, plan.height) for plan in plans]
        while calls and self.name(calls[-1]) != YOU:
            calls.pop()
        if not calls:
            raise InvalidInput(
                "do", "; ".join(self.moment.step.do), "actions in which the learner calls the contract", is_key=True
            )
        return calls

    def read(self, call: _Call) -> tuple[str, _Argument]:
        """Return the name of a call's function, and its first argument as anyone can read it."""
        data = getattr(call.signed.transaction.action, "data", b"")
        function = self.abi.find_function(data)
        if function is None:
            return "pay", _Argument("", is_quoted=False)
        first = next(iter(function.decode_call(data)), "")
        if isinstance(first, bytes):
            return function.name, _Argument(f"{first.hex()[:SHOWN_DIGITS]}…", is_quoted=False)
        return function.name, _Argument(str(first), is_quoted=True)

    def build_row(self, call: _Call, row_id: str, longest: float) -> Row:
        """Return a call's row. It keeps its id on the way from the plan into a block."""
        name = self.name(call)
        function, argument = self.read(call)
        states: dict[str, State] = {YOU: "yours", BOT: "broken"}
        verdict = {None: "", True: "succeeded", False: "reverted"}[call.is_success]
        tip = format_steps(call.tip, self.moment.world.setup.ledger)
        tags = [f"function={function}", f"argument={argument.text}", f"offer={tip}"]
        if name == BOT:
            tags.append("by-bot")
        if call.is_success is not None:
            tags.append("succeeded" if call.is_success else "reverted")
        return Row(
            id=row_id or f"{name}-{function}-{argument}",
            label=f"{name}: {function} {argument}".strip(),
            state=states.get(name, "plain"),
            size=min(1, call.tip / longest),
            amount=tip,
            tags=tuple(tags),
            note=", ".join(filter(None, (f"block {call.height}" if call.height else "", verdict))),
        )

    def describe(self, inside: list[_Call], waiting: list[_Call]) -> str:
        """Return the figure's sentence."""
        if self.moment.is_open:
            _, argument = self.read(inside[-1])
            return f"While your transaction waits for its block, anyone can read {argument} in it."
        if waiting:
            return f"{self.name(waiting[0])} would be first in the next block."
        own = [call for call in inside if self.name(call) == YOU]
        if not own:
            return "None of your calls is in a block yet."
        outcome = "succeeded" if own[-1].is_success else f"was reverted: “{own[-1].revert_reason}”"
        return f"In block {own[-1].height}, your “{self.read(own[-1])[0]}” {outcome}."


def _list_mined(moment: Moment, address: Address, abi: Abi) -> list[_Call]:
    calls = []
    for record in reversed([*moment.probe.iter_new_blocks()]):
        for signed, receipt in zip(record.block.transactions, moment.world.ledger.receipts(record.hash), strict=True):
            if signed.transaction.action.recipient == address:
                reason = "" if receipt.is_success else abi.explain_revert(receipt.output)
                calls.append(_Call(signed, record.height, receipt.is_success, reason))
    return calls


def _list_pending(moment: Moment, address: Address) -> list[_Call]:
    view = moment.world.view(NodeId(0), moment.probe.at_us)
    pending = view.compute_mempool(view.get_head()).pending
    return [_Call(signed) for signed in pending if signed.transaction.action.recipient == address]
