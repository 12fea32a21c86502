"""Routes for participants of a class: the page, joining, and their own node."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Final

from fastapi import APIRouter, Body, HTTPException, Request
from fastapi.responses import HTMLResponse, JSONResponse
from msgspec.structs import replace
from pydantic import BaseModel, Field

from app.base.formatting import format_coins, plural, read_amount
from app.base.storage.paths import get_shipped_site
from app.course.forms import is_plain_payment
from app.run.actions.language import build_contract_action, parse_timed
from app.run.address_holders import find_people
from app.run.attacks.war_game import compute_price, compute_scores, get_team
from app.run.commands.command_words import describe_command
from app.run.faults.syntax import parse_fault
from app.run.payments.signing import sign_action
from app.server.classroom.pace import check_pace
from app.server.classroom.race import Try
from app.server.classroom.recipients import Recipients
from app.server.classroom.room import Classroom
from app.server.classroom.stage import check_control
from app.server.classroom.steps import GONE_ON, find_amount, find_own_step
from app.server.errors import Problem, Refusal
from app.server.routes.base import ERRORS, AddressText, build_router
from app.server.routes.classroom import (
    Entries,
    Own,
    Room,
    Short,
    is_projector,
)
from app.server.routes.own_page import OwnModel, describe_own_page, describe_shown_page, find_step_number
from app.web.files import build_page
from chain.errors import ChainroomError, InvalidInput, RuleBroken, describe_error
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import decode_transaction, encode_transaction
from chain.simulation.commands import AnyFault, Command, LocalFault, MineBlock, SubmitTransaction, TurnByzantine
from chain.units import COIN

page = APIRouter(responses=ERRORS)
participants = build_router("class")
POLICY: Final = (
    "default-src 'none'; connect-src 'self'; img-src data:; script-src 'self'; style-src 'self' 'unsafe-inline'"
)
MAX_UNDER_WAY: Final = 64
"""Maximum pending payments per participant."""
SINCE: Final = (
    "If a response is lost, repeat the request with the number of `commands` from before it: it takes effect only once."
)
Since = Annotated[int | None, Body(ge=0, embed=True, description=SINCE)]


class SentModel(BaseModel):
    """A payment that has been sent."""

    recipient: str = Field(examples=["Ben Okafor"], description="The recipient's name, or else the shortened address.")
    address: AddressText
    is_repeat: bool = Field(default=False, description="Whether it had been sent `since` then, and so was not again.")


class PaymentProblem(Problem):
    """Why a payment was refused."""

    candidates: list[str] = Field(default=[], description="Whom `to` may mean, if it is nobody's full name.")


@page.get("/", include_in_schema=False)
async def get_page(request: Request) -> HTMLResponse:
    """Return the class page, or on a dev chain the page for developers."""
    name = "dev" if request.app.state.service.keys else "class"
    has_site = get_shipped_site().is_dir()
    return HTMLResponse(build_page(name, has_site), headers={"Content-Security-Policy": POLICY})


@participants.get("/me")
async def get_own(room: Room, own: Own) -> OwnModel:
    """Return your page's state."""
    return describe_own_page(room, own)


@participants.delete("/me")
async def leave(room: Room, node: Own) -> str:
    """Leave the class, which ends your token. Return your personal code.

    You keep your points and coins. Join again with the same name and `device`, or on another device with that code.
    """
    code = room.codes.compute(room.roster.get(node).code_name)
    await room.unseat(node)
    return code


@participants.get("/shown", dependencies=is_projector)
async def get_shown(room: Room) -> OwnModel:
    """Return the page of the participant whom the teacher is showing on the projector."""
    if room.shown not in room.host.world.tables.owners:
        raise HTTPException(404, "The teacher is showing nobody's page.")
    return describe_shown_page(room, room.shown)


@contextmanager
def _rewording(field: str, sentence: str) -> Iterator[None]:
    """Replace the message of an input error with one for students."""
    try:
        yield
    except InvalidInput as error:
        raise error if isinstance(error, Refusal) else Refusal(field, sentence) from None


def check_online(room: Classroom, node: int) -> None:
    """Raise Refusal if a participant's node is switched off."""
    world = room.host.world
    if not world.network.links.is_online(world.get_used_node(node), room.host.now_us):
        raise Refusal("node", "Your node is switched off. Wait until it is back, or ask your teacher.")


@contextmanager
def _note_refusal(room: Classroom, node: int) -> Iterator[None]:
    """Show the teacher why a participant's action was refused, until the next one succeeds."""
    check_online(room, node)
    try:
        yield
    except ChainroomError as error:
        room.refused[node] = error.message if isinstance(error, RuleBroken) else describe_error(error)
        raise
    room.refused.pop(node, None)


async def _confirm_repeat(room: Classroom, node: int, since: int | None, order: Command | Action) -> bool:
    """Return whether an order has been followed, once that is on disk. Only then does it wait. Raises NotStored."""
    if is_done := _is_done(room, node, since, order):
        await room.host.store()
    return is_done


def _is_done(room: Classroom, node: int, since: int | None, order: Command | Action) -> bool:
    """Return whether the run has followed an order since its first ``since`` commands."""
    world = room.host.world
    log = room.host.session.simulation.log
    for command in (entry.command for entry in log[since:] if since is not None):
        if (MineBlock(command.node) if isinstance(command, MineBlock) else command) == order:  # whatever its template
            return True
        if isinstance(command, SubmitTransaction) and command.node == world.get_used_node(node):
            signed = decode_transaction(command.transaction)
            is_own = signed.sender == world.tables.owners[node].address
            if is_own and signed.transaction.action == order and world.transactions.get(signed.id) is not None:
                return True
    return False


def _ask_for_recipient(to: str, candidates: list[str]) -> JSONResponse:
    """Refuse a payment to a name that fits others only in part, and offer their full names."""
    question = f"Do you mean {' or '.join(candidates)}?"
    detail = f"Nothing was sent: “{to}” is not the full name of anyone here. {question}"
    problem = PaymentProblem(status=422, rule="", detail=detail, field="to", candidates=candidates)
    return JSONResponse(problem.model_dump(), problem.status)


@participants.post(
    "/me/payments", status_code=201, response_model=SentModel, responses={422: {"model": PaymentProblem}}
)
async def pay(
    room: Room,
    node: Own,
    to: Short,
    amount: Short,
    memo: Annotated[str, Body(max_length=120)] = "",
    since: Since = None,
) -> SentModel | JSONResponse:
    """Pay a person by full name or address. The payment is stored on disk before the response."""
    await room.host.settle()  # no await from here to the submission, or two payments could get the same nonce
    world = room.host.world
    owner = world.tables.owners[node]
    ledger = world.setup.ledger
    recipients = Recipients(room, node)
    if candidates := recipients.suggest(to):
        return _ask_for_recipient(to, candidates)
    with _note_refusal(room, node):
        recipient = recipients.find(to)
        if recipient == owner.address:
            raise Refusal("to", "You can't pay yourself. Choose another person.")
        with _rewording("amount", "Enter a number of coins, such as 2.5."):
            if not (units := read_amount(amount, ledger)):
                raise InvalidInput("amount", amount, "more than 0")
            action = Transfer(recipient, units, memo)
        is_repeat = await _confirm_repeat(room, node, since, action)
        if not is_repeat:
            await _send(room, node, action)
    sent = {"recipient": recipients.describe(recipient), "address": recipient, "is_repeat": is_repeat}
    return SentModel.model_validate(sent)


async def _send(room: Classroom, node: int, action: Action, gas: int | None = None) -> None:
    """Sign and submit an action of a node's owner. Raises Refusal if they can't afford it."""
    room.controls.check_message(action)
    world = room.host.world
    signer = room.members.accounts.get_owner_signer(node)
    open_records = world.transactions.open.values()
    waiting = [record.signed.transaction for record in open_records if record.signed.sender == signer.address]
    if len(waiting) >= MAX_UNDER_WAY:
        verb = "is" if len(waiting) == 1 else "are"
        text = f"{plural(len(waiting), 'payment')} of yours {verb} still pending. Try again after the next block."
        raise Refusal("", text)
    used = world.get_used_node(node)
    signed = sign_action(world, used, action, signer, gas=gas)
    account = world.view(used).get_account_state().get_account(signer.address)
    if account.balance == account.nonce == 0:
        is_playing = room.host.is_playing
        missing = (
            "Try again after the next block." if is_playing else "They come once your teacher resumes the network."
        )
        raise Refusal("coins", f"Your coins have not arrived yet. {missing}")
    debt = room.mining.pools.compute_debt(node)
    if account.balance - debt < sum(transaction.compute_max_cost() for transaction in (*waiting, signed.transaction)):
        text = f"You have {format_coins(account.balance, world.setup.ledger, 3)}"
        text += " and other pending payments." if waiting else "."
        if debt:
            text += f" Of these, {format_coins(debt, world.setup.ledger, 3)} belong to your pool."
        transaction = signed.transaction
        thousandth = COIN // 1000 * world.setup.ledger.gwei
        fee = -(transaction.gas_limit * transaction.max_fee_per_gas // -thousandth) * thousandth  # rounded up
        raise Refusal("amount", f"{text} Send less, and leave {format_coins(fee, world.setup.ledger)} for the fee.")
    await room.host.submit(SubmitTransaction(used, encode_transaction(signed)))


@participants.post("/me/calls", status_code=201)
async def call(room: Room, node: Own, text: Annotated[str, Body(max_length=200)], since: Since = None) -> None:
    """Send one of the lesson's `calls`, signed by you."""
    await room.host.settle()
    calls = room.lessons.list_calls(node)
    if text not in calls:
        raise Refusal("", GONE_ON)
    await _send_call(room, node, calls[text], since)


async def _send_call(room: Classroom, node: int, text: str, since: int | None) -> None:
    world = room.host.world
    with _note_refusal(room, node):
        action = build_contract_action(world, room.members.accounts.get_owner_signer(node).address, text)
        if not await _confirm_repeat(room, node, since, action):
            await _send(room, node, action, world.setup.ledger.gas_limit // 2)


@participants.post("/me/step", status_code=201, response_model=None)
async def press_step(
    room: Room, node: Own, values: Entries, since: Since = None, number: Annotated[int | None, Body(strict=True)] = None
) -> JSONResponse | None:
    """Press the button of `step_form`, with the values of its inputs. What it sends is signed by you.

    With the `step_number` as `number`, it is refused if you have another step by now.
    """
    await room.host.settle()
    step = find_own_step(room, node)
    if step is None or number not in (None, find_step_number(room, step)):
        raise Refusal("", GONE_ON)
    if is_plain_payment(step):
        sent = await pay(room, node, values.get("to", ""), values.get("amount", find_amount(room, step)), since=since)
        return sent if isinstance(sent, JSONResponse) else None
    for action in step.build_actions(values):
        await _send_call(room, node, parse_timed(action)[1], since)
    return None


@participants.post("/me/blocks", status_code=201)
async def mine(room: Room, node: Own, since: Since = None) -> None:
    """Let the server search for your node's next block, if `can_find_blocks` is true. Pages use `/me/taps`.

    While others tap, it tries only as many hashes as taps could have, and refuses the request if none of them wins.
    """
    if not await _confirm_repeat(room, node, since, MineBlock(node)):
        await order_block(room, node)


async def order_block(room: Classroom, node: int) -> Try:
    """Mine for a participant without a button to tap, and return the winning try. Raises ChainroomError."""
    await room.host.settle()
    check_control(room, "mining")
    room.check_order(MineBlock(node))  # no trouble of this person, so the teacher needn't know
    check_pace(room.host.world, MineBlock(node))
    check_online(room, node)
    return await room.mining.work(node)


@participants.post("/me/withholding")
async def withhold(room: Room, node: Own, is_on: Annotated[bool, Body(embed=True, strict=True)]) -> None:
    """Start or stop withholding your node's blocks, as selfish miners do."""
    order = TurnByzantine(node, "selfish" if is_on else "honest")
    if is_on:
        check_control(room, "secret-blocks")
    room.check_order(order)  # a lesson's reason comes first
    check_pace(room.host.world, order)
    await room.order(order)


@participants.post("/me/strikes", status_code=201)
async def strike(room: Room, node: Own, text: Annotated[str, Body(max_length=200)], since: Since = None) -> None:
    """In a war game, pay for a fault at rivals' nodes, such as `partition @Ben for 2m`."""
    with _rewording("what", "Choose a strike from the list."):
        fault = parse_fault(find_people(room.host.world, text))
    await order_strike(room, node, fault, since)


async def order_strike(room: Classroom, node: int, fault: AnyFault, since: int | None = None) -> None:
    """Cause a fault that the team of a node's owner pays for. Raises Refusal."""
    await room.host.settle()  # no await from here to the submission, or two strikes could spend the same coins
    world = room.host.world
    if not (teams := compute_scores(world, room.host.now_us)):
        raise Refusal("", "There is no war game now.")
    team = get_team(world, len(teams), node)
    where = fault.where.split() if isinstance(fault, LocalFault) else []
    rivals = {f"n{owner:02d}" for owner in world.tables.owners if get_team(world, len(teams), owner) != team}
    if not (price := compute_price(fault, len(where))):
        raise Refusal("what", "Choose a strike from the list.")
    if not rivals.issuperset(where):
        raise Refusal("whom", "Choose a person of another team.")
    if await _confirm_repeat(room, node, since, order := replace(fault, team=team)):
        return
    if price > teams[team - 1].coins:
        text = f"This costs {plural(price, 'coin')}. Your team has {teams[team - 1].coins} left."
        raise Refusal("minutes", text)
    room.controls.check_allowance(world, node, price)
    room.controls.note_strike(world, node)
    words = describe_command(world, fault)
    striker = world.tables.owners[node].name
    caption = f"{striker} strikes for {teams[team - 1].team} and pays {price}. {words}"  # the scores stand beside it
    await room.host.submit(order, caption=caption)


@participants.post("/me/vote")
async def vote(
    room: Room,
    node: Own,
    answer: Annotated[int, Body(strict=True, ge=0, lt=4)],
    question: Annotated[str, Body(max_length=1000)] = "",
    round_id: Annotated[str, Body(alias="id", max_length=120)] = "",
) -> None:
    """Answer the question. You can change your answer until the right one is revealed.

    With the `id` or the text of the `question`, the answer is refused if the teacher has just asked another one.
    """
    await room.vote(node, answer, question, round_id)
