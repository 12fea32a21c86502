"""What a participant's page shows."""

from typing import Any, Final, NamedTuple

from pydantic import Field

from app.course.forms import StepFormModel, build_form
from app.course.lesson import Step
from app.run.cache import per_world
from app.server.classroom import pages
from app.server.classroom.board import BoardModel
from app.server.classroom.game_pages import GameModel, describe_game
from app.server.classroom.ledger import LedgerBoxModel
from app.server.classroom.lesson_words import describe_own_lesson, list_lines
from app.server.classroom.own_board import describe_own_board
from app.server.classroom.race_pages import MiningModel, can_mine, describe_mining
from app.server.classroom.recipients import Recipients
from app.server.classroom.room import Classroom
from app.server.classroom.scenes import StageModel, describe_ledger, describe_stage, shows_ledger
from app.server.classroom.stage import get_plan
from app.server.classroom.steps import find_amount, find_own_step
from app.server.routes.classroom import (
    PersonModel,
    SharedModel,
    describe_all,
    describe_person,
    find_leader,
    see_network,
)
from app.server.routes.page_version import identify_chain, identify_page
from app.web.blocks import ClassBlockModel, list_blocks
from app.web.payments import PaymentModel, list_payments
from chain.adversary.byzantine import Byzantine
from chain.units import NodeId

_STEP_MARKS: Final = {-1: "✗", 0: "◌", 1: "✓", 2: "✓"}


class OwnModel(PersonModel, SharedModel):
    """State that a participant sees."""

    stage: StageModel = Field(description="The scene, as on the projector.")
    board: BoardModel | None = Field(default=None, description="The step's figures; during a vote, your own.")
    has_plan: bool = Field(description="Without a plan, the page offers all controls between questions and lessons.")
    is_shown: bool = Field(description="Whether the teacher is showing this page on the projector.")
    notice: str = Field(description="Notice from the teacher's actions.")
    game: GameModel | None
    city: str
    is_online: bool
    is_withholding: bool
    can_find_blocks: bool = Field(description="Whether the protocol and the lesson let you mine.")
    commands: int = Field(description="Number of commands in the run.")
    calls: list[str] = Field(description="Contract calls of the lesson's step that you can send.")
    step_form: StepFormModel | None = Field(default=None, description="The button of your step in the lesson.")
    step_number: int | None = Field(default=None, description="Which step of the lesson `step_form` belongs to.")
    payments: list[str] = Field(examples=[["✓ -2.5 CR · Ben · lunch"]], description="✓: paid in a block; ✗: not paid.")
    people: list[str]
    chain: list[ClassBlockModel]
    sent: list[PaymentModel] = Field(description="Payments with their progress.")
    mining: MiningModel | None = Field(description="The mining game, if `can_find_blocks` is true.")
    has_messages: bool = Field(description="Whether the teacher allows messages in payments.")
    own_faults: list[pages.ActiveFaultModel] = Field(description="Those of `broken` that are aimed at your node.")
    version: str = Field(default="", description="Send it with your taps, to hear whether this page has changed.")


class _Chain(NamedTuple):
    """The part of a page that is read from the chain. It takes most of the work, and changes rarely."""

    person: dict[str, Any]
    payments: list[PaymentModel]
    blocks: list[ClassBlockModel]
    ledger: list[LedgerBoxModel]


_chains = per_world(dict[int, tuple[object, _Chain]])
"""By node, with what each was read for."""


def describe_own_page(room: Classroom, node: int) -> OwnModel:
    """Return the page of a node's owner."""
    version = identify_page(room, node)  # first, so that it is never newer than the page
    shared = describe_all(room, node) | {"board": describe_own_board(room, node), "version": version}
    return _describe_own(room, node, shared, has_messages=room.controls.has_messages)


def describe_shown_page(room: Classroom, node: int) -> OwnModel:
    """Return the same for the projector: without messages, and without the person's answers."""
    return _describe_own(room, node, describe_all(room), has_messages=False)


def find_step_number(room: Classroom, step: Step | None) -> int | None:
    """Return which step of the lesson this is, from 1."""
    progress = room.get_progress()
    steps = progress.lesson.step if progress else ()
    return next((number for number, other in enumerate(steps, 1) if other is step), None)


def _get_chain(room: Classroom, node: int, *, has_messages: bool) -> _Chain:
    known = _chains(room.host.world)
    key = identify_chain(room, node), room.share(shows_ledger), has_messages
    if node not in known or known[node][0] != key:
        known[node] = key, _read_chain(room, node, has_messages=has_messages)
    return known[node][1]


def _read_chain(room: Classroom, node: int, *, has_messages: bool) -> _Chain:
    world = room.host.world
    now_us = room.host.now_us
    used = world.get_used_node(node)
    address = world.tables.owners[node].address
    network = room.share(see_network)
    return _Chain(
        person=describe_person(room, node),
        payments=list_payments(world, now_us, used, address, has_messages=has_messages, network=network),
        blocks=list_blocks(world, now_us, room.share(find_leader), used),
        ledger=describe_ledger(room, node),
    )


def _describe_own(room: Classroom, node: int, shared: dict[str, Any], *, has_messages: bool) -> OwnModel:
    world = room.host.world
    now_us = room.host.now_us
    used = world.get_used_node(node)
    person, payments, blocks, ledger = _get_chain(room, node, has_messages=has_messages)
    people = Recipients(room, node).list_names()
    words = describe_own_lesson(room, node, shared["lesson_words"])
    shared = shared | {"lesson": list_lines(words), "lesson_words": words}
    step = find_own_step(room, node)
    return OwnModel(
        **person,
        **shared,
        stage=describe_stage(room, ledger, node),
        has_plan=get_plan(room) is not None,
        is_shown=node == room.shown,
        notice=room.get_notice(),
        game=describe_game(room, node),
        city=world.network.places[used].city,
        is_online=world.network.links.is_online(used, now_us),
        is_withholding=isinstance(world.consensus.agents.get(NodeId(node)), Byzantine),
        can_find_blocks=can_mine(room, node),
        commands=len(room.host.session.simulation.log),
        calls=[*room.lessons.list_calls(node)],
        step_form=None if step is None else build_form(step, people, asks_amount=not find_amount(room, step)),
        step_number=find_step_number(room, step),
        payments=[f"{_STEP_MARKS[payment.step]} {payment.text}" for payment in payments],
        people=people,
        chain=blocks,
        sent=payments,
        mining=describe_mining(room, node),
        has_messages=has_messages,
        own_faults=pages.list_own_faults(world, node, shared["broken"]),
    )
