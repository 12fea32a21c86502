"""Routes with which the teacher keeps order: who joins under which name, codes, bans, and messages."""

import asyncio
from collections.abc import Sequence
from itertools import islice
from typing import Annotated, Final
from urllib.parse import urlencode

from fastapi import Body, Path
from fastapi.responses import JSONResponse
from pydantic import Base64Bytes, BaseModel, Field
from starlette.requests import HTTPConnection

from app.base.formatting import format_coins
from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import ListText
from app.base.storage.list_table import parse_table
from app.course.homework.class_list import find_students
from app.run.address_holders import Holders
from app.run.classes.students import Removal
from app.server.authentication import is_teacher
from app.server.classroom.controls import MAX_CLASS_NAME, Naming, SavedClass, tidy_class_name
from app.server.classroom.lifecycle import set_ended
from app.server.classroom.naming import MAX_WAITING, fit_names
from app.server.classroom.room import Classroom
from app.server.errors import Problem, Refusal
from app.server.routes.base import build_router, fill
from app.server.routes.classroom import Own, Room, Short, TargetId, check_student, draw_code, get_url
from app.web.payments import is_payout
from chain.ledger.actions import Transfer
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.units import Address

controls = build_router("class")
MAX_MESSAGES: Final = 100
Switch = Annotated[bool | None, Body(strict=True)]


class MessageModel(BaseModel):
    """The message of a student's payment."""

    sender: str
    recipient: str
    amount: str = Field(examples=["2.5 CR"])
    text: str


class ControlsModel(BaseModel):
    """The teacher's settings. They are saved with the class."""

    id: str = Field(description="Identifies the class.")
    name: str
    is_ended: bool = Field(description="Whether the class is closed to all students.")
    naming: Naming = Field(description="How newcomers get their names.")
    class_list: list[str]
    waiting: list[str] = Field(description="Names that wait for approval.")
    other_classes: list[SavedClass]
    is_locked: bool = Field(description="Whether nobody new can join.")
    has_messages: bool = Field(description="Whether payments can have messages.")
    code: str
    banned: list[str]
    left: dict[str, str] = Field(description="The personal codes of those who have left by themselves, by name.")
    absent: dict[str, str] = Field(description="The names of the same students, by id.")


class SlipModel(BaseModel):
    """What a student needs to return on another device, or at another address."""

    name: str
    code: str
    picture: str = Field(description="QR code of a link with both, as a data URI.")


class EncodingModel(BaseModel):
    """An encoding in which a class list can be read."""

    encoding: str = Field(examples=["windows-1252"])
    title: str = Field(examples=["Western European"])
    examples: str = Field(description="A few names as this encoding reads them.")


class ListProblem(Problem):
    """Why a class list was refused."""

    guess: str = Field(default="", description="The likeliest `encoding`, if one has to be chosen.")
    choices: list[EncodingModel] = []


def _describe(room: Classroom) -> ControlsModel:
    settings = room.controls
    return ControlsModel(
        id=room.id,
        name=settings.name,
        is_ended=settings.is_ended,
        naming=settings.naming,
        class_list=settings.class_list,
        waiting=room.members.waiting.list_names() if settings.naming == "approved" else [],
        other_classes=room.other_classes,
        is_locked=settings.is_locked,
        has_messages=settings.has_messages,
        code=room.codes.compute(),
        banned=[student.name for student in room.roster.select("banned")],
        left={student.name: room.codes.compute(student.code_name) for student in room.roster.select("left")},
        absent={student.id: student.name for student in room.roster.select("left")},
    )


@controls.get("/controls", dependencies=is_teacher)
async def get_controls(room: Room) -> ControlsModel:
    """Return the settings."""
    return _describe(room)


@controls.patch("/controls", dependencies=is_teacher)
async def set_controls(
    room: Room,
    is_locked: Switch = None,
    has_messages: Switch = None,
    is_ended: Switch = None,
    name: Annotated[str | None, Body(max_length=MAX_CLASS_NAME)] = None,
    naming: Annotated[Naming | None, Body()] = None,
) -> ControlsModel:
    """Change some of the settings. Those who have joined can return to a locked class, but not to an ended one."""
    if is_ended is not None:
        set_ended(room, is_ended)
    if name is not None:
        room.controls.name = tidy_class_name(name)
    if naming is not None:
        room.controls.naming = naming
        if naming != "listed":  # names that aren't needed aren't kept
            room.controls.class_list = []
    if is_locked is not None:
        room.controls.is_locked = is_locked
    if has_messages is not None:
        room.controls.has_messages = has_messages
    await room.host.store()
    return _describe(room)


def _ask_for_encoding(source: ListText, file_name: str, names: Sequence[str]) -> JSONResponse:
    """Refuse a list whose names depend on a guess, and offer the encodings."""
    problem = ListProblem(
        status=422,
        rule="",
        detail=f"{source.describe_guess(file_name, names)} Choose the encoding that spells the names correctly.",
        field="encoding",
        guess=source.encoding,
        choices=[fill(EncodingModel, choice) for choice in source.list_choices(names)],
    )
    return JSONResponse(problem.model_dump(), problem.status)


@controls.put("/list", dependencies=is_teacher, response_model=list[str], responses={422: {"model": ListProblem}})
async def set_class_list(
    room: Room,
    name: Annotated[str, Body(min_length=1, max_length=255)],
    content: Annotated[Base64Bytes, Body()],
    encoding: Annotated[str, Body(max_length=40, description="Needed if a name's letters are uncertain.")] = "",
) -> list[str] | JSONResponse:
    """Let students pick their names from a file, of which only the names are kept. Return notes on how it was read."""
    settings = room.controls
    try:
        found = await asyncio.to_thread(lambda: find_students(parse_table(content, name, encoding), name))
    except StorageError as error:
        raise Refusal("content", f"{error}.") from None
    if found.uncertain:
        return _ask_for_encoding(found.table.source, name, found.uncertain)
    settings.class_list, notes = fit_names(found.students, room.host.world.setup.rules_version)
    settings.naming = "listed"
    await room.host.store()
    return [*found.note_namesakes(found.students).notes, *notes]


@controls.post("/approvals", dependencies=is_teacher)
async def decide_names(
    room: Room,
    names: Annotated[list[str], Body(max_length=MAX_WAITING)],
    is_approved: Annotated[bool, Body(strict=True)],
) -> ControlsModel:
    """Approve or refuse some of the names that are `waiting`."""
    room.members.waiting.decide(names, is_approved)
    return _describe(room)


@controls.get("/codes", dependencies=is_teacher)
async def list_slips(room: Room, connection: HTTPConnection) -> list[SlipModel]:
    """Return the personal codes of all students, also of those who have left by themselves."""
    slips = []
    for student in sorted(room.roster.select("present", "left"), key=lambda student: student.name.casefold()):
        name = student.name
        code = room.codes.compute(student.code_name)
        link = f"{get_url(room, connection)}/#{urlencode({'code': code, 'name': name})}"
        slips.append(SlipModel(name=name, code=code, picture=draw_code(link)))
        await asyncio.sleep(0)  # the class goes on meanwhile
    return slips


@controls.get("/me/code")
async def get_own_code(room: Room, node: Own) -> str:
    """Return your personal code, with which you can join again on another device or at another address."""
    return room.codes.compute(room.roster.get(node).code_name)


@controls.post("/code", dependencies=is_teacher)
async def change_code(room: Room) -> ControlsModel:
    """Replace the code to join. Those who have joined stay, and their personal codes remain valid."""
    room.controls.code_changes += 1
    await room.host.store()
    return _describe(room)


@controls.post("/participants/{node}/ban", dependencies=is_teacher)
async def ban(room: Room, node: Annotated[int, Path(ge=0)], student_id: TargetId = "") -> ControlsModel:
    """Remove a participant, and keep their device and name from joining again."""
    await check_student(room, node, student_id)
    await room.unseat(node, Removal.BANNED)
    return _describe(room)


@controls.delete("/absent/{student}", dependencies=is_teacher)
async def remove_absent(room: Room, student: str) -> ControlsModel:
    """Remove one of the `absent` students, which takes them off the podium and frees their name."""
    await room.remove_absent(student)
    return _describe(room)


@controls.delete("/bans", dependencies=is_teacher)
async def lift_ban(room: Room, name: Annotated[Short, Body(embed=True)]) -> ControlsModel:
    """Let one of `banned` join again."""
    for student in room.roster.select("banned"):
        if student.name == name:
            room.roster.lift_ban(student)
    await room.host.store()
    return _describe(room)


@controls.get("/messages", dependencies=is_teacher)
async def list_messages(room: Room) -> list[MessageModel]:
    """Return the latest messages in students' payments, newest first."""
    world = room.host.world
    holders = Holders(world)
    names = room.roster.get_key_names() | {student.address: student.name for student in room.roster.list_all()}
    commands = (entry.command for entry in reversed(room.host.session.simulation.log))
    sent = (decode_transaction(command.transaction) for command in commands if isinstance(command, SubmitTransaction))
    payments = (
        (signed.sender, payment)
        for signed in sent
        if not is_payout(signed.transaction.action) and world.transactions.get(signed.id) is not None
        for payment in signed.transaction.action.get_payments()
    )

    def describe(sender: bytes, payment: Transfer) -> MessageModel:
        parties = [
            holders.participants.get(address) or names.get(address) or holders.describe(address)
            for address in map(Address, (sender, payment.recipient))
        ]
        amount = format_coins(payment.amount, world.setup.ledger)
        return MessageModel(sender=parties[0], recipient=parties[1], amount=amount, text=payment.memo)

    return [*islice((describe(*entry) for entry in payments if entry[1].memo), MAX_MESSAGES)]
