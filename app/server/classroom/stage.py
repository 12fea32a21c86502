"""Where a class is in its plan, and going from one part of it to another."""

from collections import Counter
from contextlib import suppress
from typing import Final, Literal, get_args

from pydantic import BaseModel, Field

from app.course.catalogue import find_listed_lesson
from app.course.runs import get_lesson_name
from app.run.attacks.double_spend import build_staged_theft
from app.run.attacks.war_game import PRICES, compute_scores, get_team
from app.run.classes.rounds import Round
from app.server.actions import HEAL_EVERYTHING, perform_action, perform_commands
from app.server.classroom.bait import Bait
from app.server.classroom.closing_drills import close_drills
from app.server.classroom.lessons import LeftLesson
from app.server.classroom.plans import (
    SCENE_CONTROLS,
    ClassPlan,
    ControlName,
    InvalidPlan,
    PlanPart,
    PlanScene,
    check_plan,
    parse_plan,
)
from app.server.classroom.room import Classroom
from app.server.classroom.steps import end_lesson, resume_lesson, start_lesson
from app.server.classroom.timetable import TimeModel, Timetable
from app.server.errors import Refusal
from chain.adversary.selfish_mining import Selfish
from chain.errors import CommandRefused
from chain.simulation.commands import TurnByzantine

Backdrop = Literal["lobby", "chain", "mining", "podium"]
"""The scenes that the projector can show at any time. The others follow from what the class does."""
PartKind = Literal["scene", "question", "lesson", "drill", "heading"]
SCENE_TITLES: Final[dict[str, str]] = {
    "lobby": "Join the class",
    "chain": "The chain, live",
    "mining": "The mining race",
    "thief": "A thief's secret chain",
    "war-game": "Red against Blue",
    "podium": "The podium",
    "bait": "A request to sign",
}
TEAM_COINS: Final = 20
"""The budget of a small team in the war game."""
MAX_TEAM_COINS: Final = 1000
COINS_PER_PLAYER: Final = 2 * max(PRICES.values())
NOT_NOW: Final = {
    "mining": "The mining race isn't on now.",
    "pools": "There are no pools in this part of the plan.",
    "secret-blocks": "Blocks can't be kept secret in this part of the plan.",
}


class StageState(BaseModel):
    """What is saved with the class. It has the plan's text, so that a later change of the file doesn't move parts."""

    text: str = ""
    titles: list[str] = []
    position: int = 0
    has_begun: bool = False
    """Whether the part at ``position`` has been set up. A crash or a refusal may come in between."""
    questions: dict[int, str] = {}
    """The ids of the rounds that parts have asked, by position."""
    drills: dict[int, Bait] = {}
    """The drills of the parts that the class has left, by position. Those without a result are still open."""
    scene: PlanScene | Literal["heading"] = "lobby"
    timetable: Timetable = Timetable()
    podium_us: int | None = None
    """While the podium is the scene, the moment whose blocks and coins count."""


class OutlinePartModel(BaseModel):
    """A part of a plan."""

    title: str
    kind: PartKind
    minute: int = Field(description="When it is due, from the beginning of the plan.")


class OutlineModel(BaseModel):
    """The class's plan, as the teacher sees it."""

    title: str
    parts: list[OutlinePartModel]
    position: int = Field(description="Index of the current part.")
    notes: list[str] = Field(description="The notes of the current part.")
    time: TimeModel


def get_stage(room: Classroom) -> StageState:
    """Return the class's position and scene."""
    return room.keep("stage", StageState)


def get_plan(room: Classroom) -> ClassPlan | None:
    """Return the class's plan, if it has one."""
    stage = get_stage(room)
    with suppress(InvalidPlan):  # the save is damaged
        plan = parse_plan(stage.text) if stage.text else None
        if plan is not None and 0 <= stage.position < len(plan.part) == len(stage.titles):
            return plan
    return None


def get_part(room: Classroom) -> PlanPart | None:
    """Return the part of the plan that the class is in."""
    plan = get_plan(room)
    return None if plan is None else plan.part[get_stage(room).position]


def list_controls(room: Classroom) -> tuple[ControlName, ...]:
    """Return what students may do now. A lesson sets its own limits, and without a plan only the podium sets any."""
    part = get_part(room)
    scene = get_stage(room).scene
    if get_lesson_name(room.host.session.simulation) or (part is None and scene != "podium"):
        return get_args(ControlName)
    if part is None or room.question is not None or room.bait is not None:
        return ()
    if scene != part.scene or part.controls is None:  # the teacher may have chosen another scene
        return SCENE_CONTROLS.get(scene, ())
    is_implied = scene == "mining" and "mining" not in part.controls and bool(part.controls)
    return ("mining", *part.controls) if is_implied else part.controls


def check_control(room: Classroom, control: Literal["mining", "pools", "secret-blocks"]) -> None:
    """Refuse a move in the mining game that the plan doesn't offer now. Raises CommandRefused."""
    if control not in list_controls(room):
        raise CommandRefused("command/moment", NOT_NOW[control])


def set_scene(room: Classroom, scene: PlanScene | Literal["heading"]) -> None:
    """Choose what is shown while there is no question, lesson or drill."""
    stage = get_stage(room)
    stage.scene = scene
    stage.podium_us = room.host.now_us if scene == "podium" else None
    room.forget_shared()


async def _withdraw_controls(room: Classroom) -> None:
    """End secrecy and pools where a part has no buttons to end them."""
    part = get_part(room)
    controls = list_controls(room) if part and part.scene == "mining" else ()
    if "mining" in controls and "pools" not in controls:
        room.mining.pools.notes.chosen.clear()
    if "secret-blocks" not in controls:
        world = room.host.world
        for node, agent in [*world.consensus.agents.items()]:
            if node in world.tables.owners and isinstance(agent, Selfish):
                with suppress(CommandRefused):  # the plan must go on
                    await room.host.submit(TurnByzantine(node, "honest"))


def _get_kind(part: PlanPart) -> PartKind:
    keys: dict[PartKind, str | None] = {
        "scene": part.scene,
        "question": part.ask,
        "lesson": part.lesson,
        "drill": part.drill,
        "heading": part.heading,
    }
    return next(kind for kind, value in keys.items() if value)


def _name_part(part: PlanPart) -> str:
    if part.title:
        return part.title
    if part.scene:
        return SCENE_TITLES[part.scene]
    if part.drill:
        return SCENE_TITLES["bait"]
    return part.ask or part.heading or find_listed_lesson(part.lesson or "").title


def describe_outline(room: Classroom) -> OutlineModel | None:
    """Return the plan for the teacher's page."""
    plan = get_plan(room)
    if plan is None:
        return None
    stage = get_stage(room)
    parts = []
    minute = 0
    for part, title in zip(plan.part, stage.titles, strict=True):
        parts.append(OutlinePartModel(title=title, kind=_get_kind(part), minute=minute))
        minute += part.minutes
    notes = [*plan.part[stage.position].notes]
    time = stage.timetable.describe(plan, stage.position)
    return OutlineModel(title=plan.title, parts=parts, position=stage.position, notes=notes, time=time)


def _build_drill(part: PlanPart | None) -> Bait | None:
    if part is None or part.drill is None:
        return None
    return Bait(name=part.drill, text=part.text or "", why=part.reveal or "")


def _remember_drill(room: Classroom) -> bool:
    """Let the current part remember the drill on the pages, and return True, if it is that part's own."""
    planned = _build_drill(get_part(room))
    shown = room.bait
    if planned is None or shown is None or (shown.name, shown.text) != (planned.name, planned.text):
        return False
    get_stage(room).drills[get_stage(room).position] = shown
    return True


def _list_waiting_drills(room: Classroom) -> list[Bait]:
    """Return the plan's drills that are not on the pages."""
    _remember_drill(room)  # after a restart, the plan has an outdated copy of it
    return [bait for bait in get_stage(room).drills.values() if bait is not room.bait]


def list_drills(room: Classroom) -> list[Bait]:
    """Return the plan's drills, and then the one on the pages."""
    return [*_list_waiting_drills(room), *filter(None, [room.bait])]


def end_drill(room: Classroom) -> None:
    """Close the drill on the pages for good, and take it off them. Raises FewAnswers."""
    if room.bait is not None:
        close_drills(room, [room.bait])
        _remember_drill(room)
        room.show_drill(None)


def end_all_drills(room: Classroom) -> None:
    """Do the same, and also close those that the plan has left open. Raises FewAnswers."""
    close_drills(room, list_drills(room))
    room.show_drill(None)


async def begin_plan(room: Classroom, text: str, file_name: str) -> None:
    """Go to the first part of a plan. A faulty one changes nothing. Raises ChainroomError."""
    plan = check_plan(text, file_name)
    titles = [_name_part(part) for part in plan.part]
    await _check_leaving(room, plan.part[0])
    end_all_drills(room)
    await _clear_stage(room)
    stage = get_stage(room)
    stage.text = text
    stage.titles = titles
    stage.questions = {}
    stage.drills = {}
    room.lessons.left = None
    stage.timetable.restart(plan, 0)
    await _begin_part(room, 0)


async def end_plan(room: Classroom) -> None:
    """Go on without a plan. What is on the pages continues, and the plan's other drills close. Raises FewAnswers."""
    close_drills(room, _list_waiting_drills(room))
    get_stage(room).drills = {}
    get_stage(room).text = ""
    await room.host.store()


async def go_to_part(room: Classroom, position: int, *, resumes: bool = False) -> None:
    """End what the class is doing, and begin a part. Questions and drills keep their votes. Raises ChainroomError.

    With ``resumes``, the lesson that was left last continues where it was.
    """
    plan = get_plan(room)
    if plan is None or not 0 <= position < len(plan.part):
        raise Refusal("position", "The plan has no such part.")
    await _check_leaving(room, plan.part[position])
    await _clear_stage(room)
    left = room.lessons.left
    if left is not None and position < left.position and not resumes:  # the plan is taught again, as after a rehearsal
        room.lessons.left = None
    timetable = get_stage(room).timetable
    if position == 0 and not timetable.has_moved:  # the clock is still that of a rehearsal, or of another day
        timetable.restart(plan, 0)
    await _begin_part(room, position, resumes=resumes)


async def _check_leaving(room: Classroom, following: PlanPart) -> None:
    if following.lesson or get_lesson_name(room.host.session.simulation):
        await room.host.check_leaving()


async def _clear_stage(room: Classroom) -> None:
    if not _remember_drill(room):  # no part would lead back to it
        end_drill(room)
    part = get_part(room)
    stage = get_stage(room)
    if part is not None and stage.has_begun:
        _remember_lesson(room, part, stage)
    stage.has_begun = False
    room.questions.close()
    room.show_drill(None)
    room.shown = None
    if get_lesson_name(room.host.session.simulation):
        await end_lesson(room)
    if compute_scores(room.host.world, room.host.now_us):
        await end_war_game(room)
    if part is not None and part.scene == "thief":
        await perform_action(room.host, HEAL_EVERYTHING)


def _remember_lesson(room: Classroom, part: PlanPart, stage: StageState) -> None:
    session = room.host.session
    if part.lesson and part.lesson == get_lesson_name(session.simulation):
        round_id = "" if room.question is None else room.question.id
        room.lessons.left = LeftLesson(stage.position, session, session.is_playing, round_id)


async def _begin_part(room: Classroom, position: int, *, resumes: bool = False) -> None:
    stage = get_stage(room)
    stage.position = position
    stage.timetable.begin_part()
    stage.has_begun = False
    part = get_part(room)
    assert part is not None
    set_scene(room, "heading" if part.heading else part.scene or "chain")
    await _withdraw_controls(room)
    if part.lesson:
        await _begin_lesson(room, part.lesson, resumes=resumes)
    elif part.ask:
        _ask(room, part)
    elif (fresh := _build_drill(part)) is not None:
        earlier = stage.drills.get(position, fresh)
        room.show_drill(earlier if earlier.has_answers else fresh)  # a rehearsal must not give the result away
    elif part.scene:
        await _begin_scene(room, part.scene)
    stage.has_begun = True
    await room.host.store()


def _find_asked(room: Classroom) -> Round | None:
    """Return the question with which the current part began when the class was last in it."""
    stage = get_stage(room)
    return room.questions.find(stage.questions.get(stage.position, ""))


async def _begin_lesson(room: Classroom, name: str, *, resumes: bool) -> None:
    stage = get_stage(room)
    left = room.lessons.left
    if resumes and left is not None and left.position == stage.position:
        await resume_lesson(room, left)
        return
    await start_lesson(room, name, _find_asked(room))
    if room.question is not None:
        stage.questions[stage.position] = room.question.id


def _ask(room: Classroom, part: PlanPart) -> None:
    stage = get_stage(room)
    if (asked := _find_asked(room)) is not None:
        stage.questions[stage.position] = room.questions.reopen(asked)
        return
    question = Round(
        ask=part.ask or "",
        choices=tuple(part.answers or ()),
        why=part.reveal or "",
        limit_s=part.seconds,
        expected=None if part.right is None else part.right - 1,
        is_poll=part.right is None,
    )
    stage.questions[stage.position] = room.questions.ask(question)


async def _begin_scene(room: Classroom, scene: PlanScene) -> None:
    room.host.session.is_playing = True
    if scene == "thief":
        await perform_commands(room.host, build_staged_theft(room.host.world))
    elif scene == "war-game":
        await begin_war_game(room)


async def begin_war_game(room: Classroom) -> None:
    """Begin a war game with a budget that lets every student strike twice, whatever the strike."""
    world = room.host.world
    sizes = Counter(get_team(world, 2, node) for node in world.tables.owners)
    coins = max(TEAM_COINS, COINS_PER_PLAYER * max(sizes.values(), default=0))
    await perform_action(room.host, f"play-war-game coins={min(coins, MAX_TEAM_COINS)} teams=2")


async def end_war_game(room: Classroom) -> None:
    """End the war game, and the strikes that are still active. The projector keeps the result."""
    set_scene(room, "war-game")
    await perform_action(room.host, f"play-war-game coins={TEAM_COINS} teams=0")
    await perform_action(room.host, HEAL_EVERYTHING)
