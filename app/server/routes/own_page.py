"""What a participant's page shows."""

from typing import Any, Final

from pydantic import Field

from app.course.forms import StepFormModel, build_form
from app.course.lesson import Step
from app.server.classroom import pages
from app.server.classroom.board import BoardModel
from app.server.classroom.game_pages import GameModel, describe_game
from app.server.classroom.lesson_words import describe_own_lesson, list_lines
from app.server.classroom.own_board import describe_own_board
from app.server.classroom.race_pages import MiningModel, can_mine, describe_mining
from app.server.classroom.recipients import Recipients
from app.server.classroom.room import Classroom
from app.server.classroom.scenes import StageModel, describe_stage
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
from app.server.routes.page_version import identify_page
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


def _describe_own(room: Classroom, node: int, shared: dict[str, Any], *, has_messages: bool) -> OwnModel:
    world = room.host.world
    now_us = room.host.now_us
    used = world.get_used_node(node)
    address = world.tables.owners[node].address
    payments = list_payments(world, now_us, used, address, has_messages=has_messages, network=room.share(see_network))
    people = Recipients(room, node).list_names()
    words = describe_own_lesson(room, node, shared["lesson_words"])
    shared = shared | {"lesson": list_lines(words), "lesson_words": words}
    step = find_own_step(room, node)
    return OwnModel(
        **describe_person(room, node),
        **shared,
        stage=describe_stage(room, node),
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
        chain=list_blocks(world, now_us, room.share(find_leader), used),
        sent=payments,
        mining=describe_mining(room, node),
        has_messages=has_messages,
        own_faults=pages.list_own_faults(world, node, shared["broken"]),
    )
