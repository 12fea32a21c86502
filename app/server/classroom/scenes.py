"""Which scene the projector shows, and what only that scene needs."""

from contextlib import suppress
from typing import Any, Final, Literal

import msgspec
from pydantic import BaseModel, Field

from app.course.gestures import list_story_figures
from app.course.story import describe_story
from app.run.attacks import describe_attack, find_robbery
from app.run.attacks.purchase import Purchase
from app.run.attacks.race import build_purchase_figure, measure_race
from app.run.attacks.war_game import compute_scores, describe_winner, find_off, get_team
from app.server.classroom.ledger import LedgerBoxModel, Ledgers
from app.server.classroom.pages import find_game_end
from app.server.classroom.plans import ControlName
from app.server.classroom.podium import (
    PODIUM_STEPS,
    RankModel,
    StandingModel,
    describe_standing,
    list_ranks,
)
from app.server.classroom.room import Classroom
from app.server.classroom.scores import describe_class_score
from app.server.classroom.stage import SCENE_TITLES, get_part, get_stage, list_controls
from app.server.classroom.steps import is_guess, is_guess_in_background
from chain.errors import ChainroomError
from chain.simulation.faults import find_faults
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

SceneName = Literal["lobby", "chain", "mining", "thief", "war-game", "podium", "question", "lesson", "bait", "heading"]
OUTCOME_S: Final = 30
"""Real time for which the end of a robbery is shown, unless a plan has moved on to another scene."""


class RobberyModel(BaseModel):
    """A thief's secret chain and the honest one, counted from the block at which they part."""

    honest: int = Field(description="Blocks of the honest chain.")
    secret: int = Field(description="Blocks of the thief's chain.")
    paid_in: int | None = Field(description="Number of the honest block with the payment, from 1.")
    needed: int = Field(description="Confirmations for which the shop waits.")
    share: int = Field(description="The thief's share of the hash rate, in per cent.")
    phase: Literal["waiting", "delivered", "robbed", "failed"]
    text: str
    figure: dict[str, Any] = Field(description="The same as the figure `blocks`.")


class TeamModel(BaseModel):
    """A team in a war game."""

    name: str = Field(examples=["Red"])
    points: int
    coins: int
    members: list[str]
    hit: list[str] = Field(description="The members whose nodes are off the best chain.")


class StageModel(BaseModel):
    """The projector's scene."""

    scene: SceneName
    title: str
    text: str = Field(default="", description="What stands below a heading or the podium.")
    names: list[str] = Field(default=[], description="In the lobby: all participants, in the order of joining.")
    is_locked: bool = Field(default=False, description="In the lobby: whether nobody new can join.")
    robbery: RobberyModel | None = None
    teams: list[TeamModel] = []
    winner: str = Field(default="", description="The result of the war game, once it is over.")
    podium: list[RankModel] = Field(default=[], description="The best first: by right answers, then by blocks.")
    standing: StandingModel | None = Field(default=None, description="With the podium: your own result.")
    ledger: list[LedgerBoxModel] = Field(default=[], description="While students pay: what waits, then blocks.")
    has_figures: bool = Field(default=False, description="In a lesson: whether it is played on figures.")
    story: dict[str, Any] | None = Field(default=None, description="Beside a lesson's first question: its story.")
    controls: list[ControlName] = Field(default=[], description="What the plan lets students do now.")


def find_scene(room: Classroom) -> SceneName:
    """Return the scene for what the class is doing, or else the one that the plan or the teacher has chosen."""
    if room.bait is not None:
        return "bait"
    progress = room.get_progress()
    is_watching = progress is not None and progress.is_done and progress.shows_outcome(room.host.session)
    if room.question is not None and not (is_guess_in_background(room) or is_watching):
        return "question"
    world = room.host.world
    now_us = room.host.now_us
    if progress is not None:
        has_figures = any(step.figure for step in progress.lesson.step)
        return "lesson" if has_figures or find_robbery(world, now_us) is None else "thief"
    if compute_scores(world, now_us):
        return "war-game"
    chosen = get_stage(room).scene
    if chosen == "heading":
        return "heading" if get_part(room) else "chain"
    lingers = chosen in ("lobby", "chain") or get_part(room) is None
    recent_us = round(OUTCOME_S * SECOND * room.host.session.speed) if lingers else 0
    if (purchase := find_robbery(world, now_us)) is not None:
        before_us = TimeUs(max(purchase.since_us, now_us - recent_us))
        if chosen == "thief" or not describe_attack(world, before_us).is_over:
            return "thief"
    if chosen == "war-game" and find_game_end(world) is not None:
        return "war-game"
    is_eventful = bool(find_faults(world, now_us) or describe_attack(world, now_us, is_recent=True).text)
    return "chain" if chosen in ("thief", "war-game") or (chosen == "lobby" and is_eventful) else chosen


def describe_stage(room: Classroom, ledger: list[LedgerBoxModel], node: int | None = None) -> StageModel:
    """Return the scene with its data, for the projector or for a node's owner."""
    stage = room.share(describe_common_stage).model_copy(update={"ledger": ledger})
    if stage.scene == "question" and node is None:
        stage.story = _describe_story(room)
    elif stage.scene == "podium" and node is not None:
        stage.standing = describe_standing(room, node)
    return stage


def describe_ledger(room: Classroom, node: int | None = None) -> list[LedgerBoxModel]:
    """Return the scene's ledger, if it has one."""
    if not room.share(shows_ledger):
        return []
    is_lesson = room.share(describe_common_stage).scene == "lesson"
    return room.share(_begin_ledgers).describe(room.host.now_us, node, skips_empty=is_lesson)


def shows_ledger(room: Classroom) -> bool:
    """Return whether students pay in this scene, or in the lesson's present or last step."""
    scene = room.share(describe_common_stage).scene
    progress = room.get_progress()
    if scene != "lesson" or progress is None:
        return scene == "chain"
    return progress.is_for_each(progress.lesson.step[-1] if progress.is_done else progress.step)


def describe_common_stage(room: Classroom) -> StageModel:
    """Return what is the same on all pages, for ``Classroom.share``."""
    world = room.host.world
    now_us = room.host.now_us
    stage = StageModel(scene=find_scene(room), title="", controls=[*list_controls(room)])
    stage.title = _name_scene(room, stage.scene)
    ended_us = find_game_end(world)
    if stage.scene == "lobby":
        stage.names = [owner.name for owner in world.tables.owners.values()]
        stage.is_locked = room.controls.is_locked
    elif stage.scene == "thief" and (purchase := find_robbery(world, now_us)) is not None:
        stage.robbery = _describe_robbery(purchase)
    elif stage.scene == "war-game":
        stage.teams = _list_teams(world, now_us if ended_us is None else TimeUs(ended_us - 1))
    elif stage.scene == "heading" and (part := get_part(room)) is not None:
        stage.title = part.heading or ""
        stage.text = part.text or ""
    elif stage.scene == "lesson" and (progress := room.get_progress()) is not None:
        stage.has_figures = any(step.figure for step in progress.lesson.step)
    elif stage.scene == "podium":
        stage.podium = list_ranks(room)[:PODIUM_STEPS]
        stage.text = describe_class_score(room)
    if ended_us is not None and stage.scene in ("war-game", "podium"):
        stage.winner = describe_winner(world, ended_us)
    return stage


def _begin_ledgers(room: Classroom) -> Ledgers:
    return Ledgers(room.host.world)


def _describe_story(room: Classroom) -> dict[str, Any] | None:
    """Return the story of a lesson whose steps haven't begun. Only a cast can be read at the size that it gets."""
    progress = room.get_progress()
    if progress is None or progress.reached or not (room.question and is_guess(room.question, progress.lesson)):
        return None
    story = progress.lesson.story
    if story is None:
        return None
    figures = []
    if story.figure.get("of") == "cast":
        with suppress(ChainroomError):  # “lesson check” tells its author
            figures = list_story_figures(progress.get_driver(room.host.session))
    described: dict[str, Any] = msgspec.to_builtins(describe_story(story, figures))
    return described


def _name_scene(room: Classroom, scene: SceneName) -> str:
    if (progress := room.get_progress()) is not None:
        return progress.lesson.title
    part = get_part(room)
    if part is not None and part.title and scene == ("bait" if part.drill else part.scene or "question"):
        return part.title
    if scene == "question":
        invitation = "Vote on your phone" if room.host.world.tables.owners else "Raise your hand"
        return invitation if room.question and room.question.right is None else "How the class has voted"
    return SCENE_TITLES.get(scene, "")


def _describe_robbery(purchase: Purchase) -> RobberyModel:
    race = measure_race(purchase)
    text = describe_attack(purchase.world, purchase.at_us).text
    return RobberyModel(**race._asdict(), text=text, figure=msgspec.to_builtins(build_purchase_figure(purchase)))


def _list_teams(world: World, at_us: TimeUs) -> list[TeamModel]:
    scores = compute_scores(world, at_us)
    off = find_off(world, at_us)
    teams = []
    for number, score in enumerate(scores, 1):
        members = [owner for node, owner in world.tables.owners.items() if get_team(world, len(scores), node) == number]
        team = TeamModel(
            name=score.team,
            points=score.points,
            coins=score.coins,
            members=[owner.name for owner in members],
            hit=[owner.name for owner in members if world.get_used_node(owner.node) in off],
        )
        teams.append(team)
    return teams
